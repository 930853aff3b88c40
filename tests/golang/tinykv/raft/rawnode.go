// Package raft is a small Raft with TinyKV's interface. It has no snapshots and no transfer.
package raft

import (
	"errors"
	"math"

	pb "example.com/tinykv/proto/pkg/eraftpb"
)

var ErrSnapshotTemporarilyUnavailable = errors.New("no snapshot")

type MemoryStorage struct{ log []pb.Entry }

func NewMemoryStorage() *MemoryStorage                           { return new(MemoryStorage) }
func (s *MemoryStorage) ApplySnapshot(pb.Snapshot) error         { return errors.ErrUnsupported }
func (s *MemoryStorage) Compact(uint64) error                    { return errors.ErrUnsupported }
func (s *MemoryStorage) Entries(_, _ uint64) ([]pb.Entry, error) { return s.log, nil }
func (s *MemoryStorage) Append(entries []pb.Entry) error {
	for _, entry := range entries {
		s.log = append(s.log[:entry.Index-1], entry)
	}
	return nil
}

type Config struct {
	ID, Applied                 uint64
	ElectionTick, HeartbeatTick int
	peers                       []uint64
	Storage                     interface {
		InitialState() (pb.HardState, pb.ConfState, error)
		Entries(first, end uint64) ([]pb.Entry, error)
	}
}

type Ready struct {
	pb.HardState
	Snapshot                  pb.Snapshot
	Entries, CommittedEntries []pb.Entry
	Messages                  []pb.Message
}

func IsEmptySnap(s *pb.Snapshot) bool      { return s.Metadata == nil }
func IsEmptyHardState(s pb.HardState) bool { return s == pb.HardState{} }

type RawNode struct{ Raft *Raft }

func NewRawNode(config *Config) (*RawNode, error) {
	saved, members, _ := config.Storage.InitialState()
	entries, err := config.Storage.Entries(1, math.MaxUint64)
	log := &RaftLog{entries: append([]pb.Entry{{}}, entries...), committed: saved.Commit, stabled: uint64(len(entries))}
	r := &Raft{config: config, Term: saved.Term, Vote: saved.Vote, RaftLog: log, members: members.Nodes}
	if len(config.peers) > 0 {
		r.members = config.peers
	}
	r.resetProgress()
	r.resetTimer()
	return &RawNode{r}, err
}

func (n *RawNode) Tick()                 { n.Raft.tick() }
func (n *RawNode) TransferLeader(uint64) {}
func (n *RawNode) HasReady() bool        { return true }

func (n *RawNode) Step(m pb.Message) error {
	n.Raft.step(m)
	return nil
}

func (n *RawNode) Propose(data []byte) error {
	n.Raft.propose(data)
	return nil
}

func (n *RawNode) Ready() Ready {
	r, log := n.Raft, n.Raft.RaftLog
	return Ready{
		HardState:        pb.HardState{Term: r.Term, Vote: r.Vote, Commit: log.committed},
		Entries:          log.entries[log.stabled+1:],
		CommittedEntries: log.entries[log.applied+1 : log.committed+1],
		Messages:         r.outbox,
	}
}

func (n *RawNode) Advance(Ready) {
	log := n.Raft.RaftLog
	n.Raft.outbox, log.stabled, log.applied = nil, log.last().Index, log.committed
}
