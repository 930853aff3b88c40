// Package eraftpb has the names of TinyKV's messages that raftlab uses.
package eraftpb

import (
	"encoding/json"

	"github.com/golang/protobuf/proto"
)

type MessageType int32

const (
	MessageType_MsgAppend MessageType = iota
	MessageType_MsgAppendResponse
	MessageType_MsgRequestVote
	MessageType_MsgRequestVoteResponse
	MessageType_MsgSnapshot
	MessageType_MsgHeartbeat
	MessageType_MsgHeartbeatResponse
)

type (
	HardState struct{ Term, Vote, Commit uint64 }
	ConfState struct{ Nodes []uint64 }
	Entry     struct {
		Index, Term uint64
		Data        []byte
	}
	SnapshotMetadata struct {
		Index, Term uint64
		ConfState   *ConfState
	}
	Snapshot struct {
		Data     []byte
		Metadata *SnapshotMetadata
	}
	Message struct {
		MsgType                                MessageType
		From, To, Term, Index, LogTerm, Commit uint64
		Entries                                []Entry
		Snapshot                               *Snapshot
		Reject                                 bool
	}
)

func (m *Message) Marshal() ([]byte, error)        { return json.Marshal(m) }
func (m *Message) Unmarshal(data []byte) error     { return json.Unmarshal(data, m) }
func (m *Message) String() string                  { return proto.CompactTextString(m) }
func (s *Snapshot) GetMetadata() *SnapshotMetadata { return s.Metadata }
func (s *SnapshotMetadata) GetIndex() uint64       { return s.Index }
func (s *SnapshotMetadata) GetTerm() uint64        { return s.Term }
