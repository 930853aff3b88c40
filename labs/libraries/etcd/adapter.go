// Package adapter runs etcd's Raft under raftlab.
package adapter

import (
	"raftlab/library"
	"strconv"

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
	env     *library.Env
	raw     *raft.RawNode
	ticks   int
	members *pb.ConfState
	// finish handles a Ready whose writes have begun.
	finish func(*raft.Ready)
}

// Start makes one incarnation of a server.
func Start(env *library.Env) library.Node {
	n := &node{MemoryStorage: raft.NewMemoryStorage(), env: env}
	n.finish = n.finishAtOnce
	n.restore()
	config := raft.Config{
		ID: env.ID, Storage: n, ElectionTick: 10, HeartbeatTick: 2,
		PreVote: env.Option("pre_vote") == "true", CheckQuorum: env.Option("check_quorum") == "true",
		MaxSizePerMsg: number(env.Option("max_size_per_msg")), MaxInflightMsgs: int(number(env.Option("max_inflight_msgs"))),
	}
	if env.Option("lease_reads") == "true" {
		config.ReadOnlyOption, config.CheckQuorum = raft.ReadOnlyLeaseBased, true
		env.Assume(library.NoPauses)
		env.Assume(library.NoClockDrift)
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

func (n *node) Receive(received library.Message) {
	n.step(pass(decode(received.Data, &pb.Message{})))
	n.advance()
}

func (n *node) step(m message) {
	// A removed server can still answer.
	if err := n.raw.Step(m); err != raft.ErrStepPeerNotFound {
		must(err)
	}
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

func (n *node) Read(id uint64) {
	n.raw.ReadIndex(strconv.AppendUint(nil, id, 10))
	n.advance()
}

func (n *node) Change(change library.Change) {
	request := &pb.ConfChangeV2{}
	add := func(kind pb.ConfChangeType, ids []uint64) {
		for _, id := range ids {
			request.Changes = append(request.Changes, single(kind, id))
		}
	}
	add(pb.ConfChangeAddNode, change.Voters)
	add(pb.ConfChangeAddLearnerNode, change.Learners)
	add(pb.ConfChangeRemoveNode, change.Removed)
	if n.raw.BasicStatus().RaftState == raft.StateLeader && n.raw.ProposeConfChange(pass(request)) == nil {
		n.advance()
	}
}

func (n *node) advance() {
	for n.raw.HasReady() {
		ready := n.raw.Ready()
		n.write(&ready)
		n.show()
		for _, read := range ready.ReadStates {
			n.env.FinishRead(number(string(read.RequestCtx)), read.Index)
		}
		n.finish(&ready)
	}
}

func (n *node) show() {
	status := n.raw.BasicStatus()
	state := library.State{Term: get(status.Term), Vote: get(status.Vote), Commit: get(status.Commit)}
	state.IsCandidate, state.IsLeader = status.RaftState == raft.StateCandidate, status.RaftState == raft.StateLeader
	if state.IsLeader {
		for range n.env.IDs {
			state.Progress = append(state.Progress, library.Progress{Next: 1})
		}
		n.raw.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) {
			state.Progress[id-1] = library.Progress{Match: p.Match, Next: p.Next}
		})
	}
	n.env.Show(state)
}

func (n *node) finishAtOnce(ready *raft.Ready) {
	n.env.Store.Sync()
	for _, m := range ready.Messages {
		n.send(pointer(m))
	}
	n.apply(ready.CommittedEntries)
	n.raw.Advance(*ready)
}

func (n *node) send(m *pb.Message) {
	meaning := library.Meaning{Kind: kinds[get(m.Type)], Term: get(m.Term), Index: get(m.Index), LogTerm: get(m.LogTerm)}
	meaning.Commit, meaning.Entries, meaning.Reject = get(m.Commit), len(m.Entries), get(m.Reject)
	if meaning.Kind == library.InstallSnapshot {
		meaning.Index, meaning.LogTerm = get(m.Snapshot.Metadata.Index), get(m.Snapshot.Metadata.Term)
	}
	data := encode(m)
	n.built(m)
	n.env.Send(get(m.To), meaning, data)
}

func number(text string) uint64 {
	value, err := strconv.ParseUint(text, 10, 64)
	must(err)
	return value
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
