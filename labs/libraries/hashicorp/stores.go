package adapter

import (
	"bytes"
	"encoding/binary"
	"io"
	"raftlab/library"

	"github.com/hashicorp/raft"
)

func (n *node) Get(key []byte) ([]byte, error)           { return n.env.Store.Get(string(key)), nil }
func (n *node) GetUint64(key []byte) (uint64, error)     { return number(must(n.Get(key))), nil }
func (n *node) SetUint64(key []byte, value uint64) error { return n.Set(key, []byte(name(value))) }
func (n *node) Set(key, value []byte) error {
	n.show()
	n.env.Store.Set(string(key), value)
	if string(key) == "CurrentTerm" {
		// A candidate's new term only counts together with its vote, if it has one.
		n.declareVote(!n.isStarted.Load() || n.raft.State() != raft.Candidate || !n.isVoter(n.env.ID))
	} else {
		n.declareVote(n.voteWrites.Add(1)%2 == 0)
	}
	return nil
}

// declareVote says which term and vote the library's three keys mean, and syncs them.
func (n *node) declareVote(isComplete bool) {
	store := n.env.Store
	term, vote := number(store.Get("CurrentTerm")), uint64(0)
	if number(store.Get("LastVoteTerm")) == term {
		vote = number(store.Get("LastVoteCand"))
	}
	store.SetVote(term, vote)
	store.Sync()
	if isComplete {
		n.term.Store(term)
		n.vote.Store(vote)
		n.isCampaigning.Store(vote == n.env.ID || n.isStarted.Load() && !n.isVoter(n.env.ID))
		n.show()
	}
}

func (n *node) sync() error {
	n.show()
	n.env.Store.Sync()
	return nil
}

func (n *node) FirstIndex() (uint64, error)    { return n.env.Store.FirstIndex(), nil }
func (n *node) LastIndex() (uint64, error)     { return n.env.Store.LastIndex(), nil }
func (n *node) StoreLog(entry *raft.Log) error { return n.StoreLogs([]*raft.Log{entry}) }
func (n *node) StoreLogs(logs []*raft.Log) error {
	entries := make([]library.Entry, len(logs))
	for i, e := range logs {
		entries[i] = library.Entry{Index: e.Index, Term: e.Term, Kind: uint8(e.Type), Data: e.Data}
	}
	n.env.Store.Append(entries...)
	return n.sync()
}

func (n *node) GetLog(index uint64, log *raft.Log) error {
	e, ok := n.env.Store.Entry(index)
	if !ok {
		return raft.ErrLogNotFound
	}
	*log = raft.Log{Index: e.Index, Term: e.Term, Type: raft.LogType(e.Kind), Data: e.Data}
	return nil
}

func (n *node) DeleteRange(first, last uint64) error {
	n.env.Store.Truncate(first, last)
	return n.sync()
}

type sink struct {
	bytes.Buffer
	node        *node
	index, term uint64
}

func (s *sink) ID() string    { return name(s.index) }
func (s *sink) Cancel() error { return nil }
func (s *sink) Close() error {
	s.node.snapshots.Store(s.ID(), library.Snapshot{Index: s.index, Term: s.term, Data: s.Bytes()})
	s.node.env.Store.SetSnapshot(s.index, s.term, s.Bytes())
	return s.node.sync()
}

func (n *node) Create(_ raft.SnapshotVersion, index, term uint64, members raft.Configuration, since uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	n.env.Store.SetSnapshotMembers(index, append(binary.AppendUvarint(nil, since), raft.EncodeConfiguration(members)...))
	return &sink{node: n, index: index, term: term}, nil
}

func (n *node) List() ([]*raft.SnapshotMeta, error) {
	if newest, _, _ := n.Open(""); newest.Index > 0 {
		return []*raft.SnapshotMeta{newest}, nil
	}
	return nil, nil
}

// Open also finds an older snapshot that has just arrived, as FileSnapshotStore does.
func (n *node) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	s := n.env.Store.Snapshot()
	if known, ok := n.snapshots.Load(id); ok {
		s = known.(library.Snapshot)
	}
	meta := raft.SnapshotMeta{Version: 1, ID: name(s.Index), Index: s.Index, Term: s.Term, Size: int64(len(s.Data))}
	if members := n.env.Store.SnapshotMembers(s.Index); members != nil {
		since, size := binary.Uvarint(members)
		meta.ConfigurationIndex, meta.Configuration = since, raft.DecodeConfiguration(members[size:])
	}
	return &meta, io.NopCloser(bytes.NewReader(s.Data)), nil
}
