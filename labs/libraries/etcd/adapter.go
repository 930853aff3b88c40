// Package adapter runs etcd's Raft under raftlab, with pre-vote and check-quorum.
package adapter

import (
	"raftlab/library"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

var kinds = map[pb.MessageType]library.Kind{
	pb.MsgVote: library.Vote, pb.MsgVoteResp: library.VoteReply,
	pb.MsgPreVote: library.PreVote, pb.MsgPreVoteResp: library.PreVoteReply,
	pb.MsgApp: library.Append, pb.MsgSnap: library.InstallSnapshot, pb.MsgAppResp: library.AppendReply,
	pb.MsgHeartbeat: library.Heartbeat, pb.MsgHeartbeatResp: library.HeartbeatReply,
}

// configure lets async.go change a node. Versions before 3.6 do without that file.
var configure = func(*node, *raft.Config) {}

type node struct {
	*raft.MemoryStorage
	env   *library.Env
	raw   *raft.RawNode
	ticks int
	// finish handles a Ready whose writes have begun.
	finish func(*raft.Ready)
}

// Start makes one incarnation of a server.
func Start(env *library.Env) library.Node {
	n := &node{MemoryStorage: raft.NewMemoryStorage(), env: env}
	n.finish = n.finishAtOnce
	if saved := env.Store.Snapshot(); saved.Index > 0 {
		metadata := pb.SnapshotMetadata{Index: saved.Index, Term: saved.Term, ConfState: pb.ConfState{Voters: env.IDs}}
		must(n.ApplySnapshot(pb.Snapshot{Data: saved.Data, Metadata: metadata}))
		env.Restore(saved.Data)
	}
	for _, e := range env.Store.Log() {
		must(n.Append([]pb.Entry{{Index: e.Index, Term: e.Term, Data: e.Data}}))
	}
	config := raft.Config{
		ID: env.ID, Storage: n, ElectionTick: 10, HeartbeatTick: 2,
		PreVote: true, CheckQuorum: true, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256,
	}
	configure(n, &config)
	raw, err := raft.NewRawNode(&config)
	must(err)
	n.raw = raw
	env.Watch(library.Variables{
		Term:   library.Field[uint64](raw, "raft", "Term"),
		Role:   library.Field[raft.StateType](raw, "raft", "state"),
		Commit: library.Field[uint64](raw, "raft", "raftLog", "committed"),
	})
	n.show()
	return n
}

// InitialState does not restore the commit index, which the leader sends again.
func (n *node) InitialState() (pb.HardState, pb.ConfState, error) {
	term, vote := n.env.Store.Vote()
	return pb.HardState{Term: term, Vote: vote, Commit: n.env.Store.Snapshot().Index}, pb.ConfState{Voters: n.env.IDs}, nil
}

func (n *node) Receive(message library.Message) {
	var m pb.Message
	must(m.Unmarshal(message.Data))
	must(n.raw.Step(m))
	n.advance()
}

func (n *node) Propose(command []byte) {
	// A server that has just been deposed would forward it. A leader drops it during a transfer.
	if n.raw.BasicStatus().RaftState == raft.StateLeader && n.raw.Propose(command) == nil {
		n.advance()
	}
}

func (n *node) Tick() {
	// A snapshot without an answer has failed. For other followers, this has no effect.
	if n.ticks++; n.ticks%10 == 0 {
		for _, id := range n.env.IDs {
			n.raw.ReportSnapshot(id, raft.SnapshotFailure)
		}
	}
	n.raw.Tick()
	n.advance()
}

func (n *node) Transfer(to uint64) {
	n.raw.TransferLeader(to)
	n.advance()
}

func (n *node) advance() {
	for n.raw.HasReady() {
		ready := n.raw.Ready()
		n.write(&ready)
		n.show()
		n.finish(&ready)
	}
}

func (n *node) write(ready *raft.Ready) {
	if !raft.IsEmptyHardState(ready.HardState) {
		n.env.Store.SetVote(ready.Term, ready.Vote)
	}
	if snapshot := &ready.Snapshot; snapshot.Metadata.Index > 0 {
		n.env.Store.Compact(snapshot.Metadata.Index, snapshot.Metadata.Term, snapshot.Data)
		must(n.ApplySnapshot(*snapshot))
		n.env.Restore(snapshot.Data)
	}
	entries := make([]library.Entry, len(ready.Entries))
	for i, e := range ready.Entries {
		entries[i] = library.Entry{Index: e.Index, Term: e.Term, Data: e.Data}
	}
	n.env.Store.Append(entries...)
	must(n.Append(ready.Entries))
}

func (n *node) show() {
	status := n.raw.BasicStatus()
	state := library.State{Term: status.Term, Vote: status.Vote, Commit: status.Commit}
	state.IsCandidate, state.IsLeader = status.RaftState == raft.StateCandidate, status.RaftState == raft.StateLeader
	if state.IsLeader {
		n.raw.WithProgress(func(_ uint64, _ raft.ProgressType, p tracker.Progress) {
			state.Progress = append(state.Progress, library.Progress{Match: p.Match, Next: p.Next})
		})
	}
	n.env.Show(state)
}

func (n *node) finishAtOnce(ready *raft.Ready) {
	n.env.Store.Sync()
	n.apply(ready.CommittedEntries)
	n.raw.Advance(*ready)
	for i := range ready.Messages {
		n.send(&ready.Messages[i])
	}
}

func (n *node) send(m *pb.Message) {
	meaning := library.Meaning{Kind: kinds[m.Type], Term: m.Term, Index: m.Index, LogTerm: m.LogTerm, Commit: m.Commit}
	meaning.Entries, meaning.Reject = len(m.Entries), m.Reject
	if m.Type == pb.MsgSnap {
		meaning.Index, meaning.LogTerm = m.Snapshot.Metadata.Index, m.Snapshot.Metadata.Term
	}
	data, err := m.Marshal()
	must(err)
	n.env.Send(m.To, meaning, data)
}

func (n *node) apply(entries []pb.Entry) {
	for _, e := range entries {
		n.env.Apply(e.Index, e.Data)
		if e.Index >= n.env.Store.Snapshot().Index+n.env.SnapshotInterval {
			snapshot, err := n.CreateSnapshot(e.Index, &pb.ConfState{Voters: n.env.IDs}, n.env.Snapshot(e.Index))
			must(err)
			must(n.Compact(e.Index))
			n.env.Store.Compact(e.Index, e.Term, snapshot.Data)
		}
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
