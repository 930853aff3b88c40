// Package adapter runs HashiCorp's Raft under raftlab. A node is its transport, its stores and its state machine.
package adapter

import (
	"bytes"
	"io"
	"raftlab/library"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

type node struct {
	*raft.InmemTransport
	env       *library.Env
	raft      *raft.Raft
	latest    *atomic.Value
	rpcs      chan raft.RPC
	heartbeat func(raft.RPC)
	commit    *uint64
	applied   uint64
	snapshots sync.Map
	// The library reads its vote from the store. These change when it has finished all writes of a term or a vote.
	term, vote, voteWrites   atomic.Uint64
	isStarted, isCampaigning atomic.Bool
}

// prevote.go replaces this.
var setPreVote = func(*raft.Config, bool) {}

func name(id uint64) string { return strconv.FormatUint(id, 10) }

func number[T ~string | ~[]byte](text T) uint64 {
	value, _ := strconv.ParseUint(string(text), 10, 64)
	return value
}

// Start makes one incarnation of a server.
func Start(env *library.Env) library.Node {
	n := &node{env: env, rpcs: make(chan raft.RPC)}
	_, n.InmemTransport = raft.NewInmemTransport(raft.ServerAddress(name(env.ID)))
	var members raft.Configuration
	for _, id := range env.FirstVoters() {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(name(id)), Address: raft.ServerAddress(name(id))})
	}
	config, timeout := raft.DefaultConfig(), env.ElectionTimeout
	config.LocalID, config.LogLevel = raft.ServerID(name(env.ID)), "OFF"
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout, config.CommitTimeout = timeout, timeout, timeout/2, timeout/5
	config.SnapshotInterval, config.SnapshotThreshold, config.TrailingLogs = timeout/5, env.SnapshotInterval, number(env.Option("trailing_logs"))
	config.MaxAppendEntries = int(number(env.Option("max_append_entries")))
	setPreVote(config, env.Option("pre_vote") == "true")
	// Tests add removed servers again.
	config.ShutdownOnRemove = false
	// This refuses stores that are not empty.
	_ = raft.BootstrapCluster(config, n, n, n, n, members)
	n.declareVote(true)
	n.raft = must(raft.NewRaft(config, n, n, n, n, n))
	n.commit = library.Field[uint64](n.raft, "commitIndex")
	n.latest = library.Field[atomic.Value](n.raft, "latestConfiguration")
	env.Watch(library.Variables{Term: library.Field[uint64](n.raft, "currentTerm"), Role: library.Field[raft.RaftState](n.raft, "state"), Commit: n.commit})
	n.isStarted.Store(true)
	n.show()
	return n
}

func (n *node) Propose(command []byte) { go n.raft.Apply(command, 0) }
func (n *node) Tick()                  { n.show() }
func (n *node) Transfer(to uint64) {
	// The library would also let a server without a vote campaign.
	if n.isVoter(to) {
		go n.raft.LeadershipTransferToServer(raft.ServerID(name(to)), raft.ServerAddress(name(to)))
	}
}

// Read lets VerifyLeader confirm a commit index of the leader's own term.
func (n *node) Read(id uint64) {
	term, index := n.term.Load(), atomic.LoadUint64(n.commit)
	entry, _ := n.env.Store.Entry(index)
	if max(entry.Term, n.env.Store.Snapshot().Term) != term {
		return
	}
	go func() {
		if n.raft.VerifyLeader().Error() == nil && n.term.Load() == term {
			n.env.FinishRead(id, index)
		}
	}()
}

func (n *node) show() {
	if n.isStarted.Load() {
		n.showMembers()
		role := n.raft.State()
		n.isCampaigning.CompareAndSwap(role != raft.Candidate, false)
		n.env.Show(library.State{Term: n.term.Load(), Vote: n.vote.Load(), Commit: atomic.LoadUint64(n.commit),
			IsCandidate: n.isCampaigning.Load(), IsLeader: role == raft.Leader})
	}
}

func (n *node) Apply(entry *raft.Log) any {
	n.show()
	n.applied = entry.Index
	n.env.Apply(entry.Index, entry.Data)
	return nil
}

func (n *node) Snapshot() (raft.FSMSnapshot, error) { return snapshot(n.env.Snapshot(n.applied)), nil }
func (n *node) Restore(source io.ReadCloser) error {
	n.applied = n.env.Restore(must(io.ReadAll(source)))
	return nil
}

type snapshot []byte

func (s snapshot) Release() {}
func (s snapshot) Persist(sink raft.SnapshotSink) error {
	_, err := io.Copy(sink, bytes.NewReader(s))
	return err
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
