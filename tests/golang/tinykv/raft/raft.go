package raft

import (
	"math/rand"

	pb "example.com/tinykv/proto/pkg/eraftpb"
)

const (
	StateFollower uint64 = iota
	StateCandidate
	StateLeader
)

type Progress struct{ Match, Next uint64 }

type RaftLog struct {
	entries                     []pb.Entry
	committed, applied, stabled uint64
}

func (l *RaftLog) last() pb.Entry { return l.entries[len(l.entries)-1] }
func (l *RaftLog) has(index, term uint64) bool {
	return index <= l.last().Index && l.entries[index].Term == term
}

type Raft struct {
	Term, Vote, State uint64
	RaftLog           *RaftLog
	Prs               map[uint64]*Progress
	config            *Config
	members           []uint64
	votes             map[uint64]bool
	outbox            []pb.Message
	timer             int
}

func (r *Raft) resetTimer() { r.timer = r.config.ElectionTick + rand.Intn(r.config.ElectionTick) }

func (r *Raft) send(to uint64, m pb.Message) {
	if m.From, m.To, m.Term = r.config.ID, to, r.Term; to != m.From {
		r.outbox = append(r.outbox, m)
	}
}

func (r *Raft) tick() {
	if r.timer--; r.timer > 0 {
		return
	}
	if r.State == StateLeader {
		r.replicate()
		return
	}
	r.Term, r.Vote, r.State, r.votes = r.Term+1, r.config.ID, StateCandidate, map[uint64]bool{}
	r.resetTimer()
	last := r.RaftLog.last()
	for _, id := range r.members {
		r.send(id, pb.Message{MsgType: pb.MessageType_MsgRequestVote, Index: last.Index, LogTerm: last.Term})
	}
}

func (r *Raft) replicate() {
	r.timer = r.config.HeartbeatTick
	for id, progress := range r.Prs {
		tail := r.RaftLog.entries[progress.Next-1:]
		r.send(id, pb.Message{Index: tail[0].Index, LogTerm: tail[0].Term, Entries: tail[1:], Commit: r.RaftLog.committed})
	}
}

func (r *Raft) propose(data []byte) {
	if log := r.RaftLog; r.State == StateLeader {
		log.entries = append(log.entries, pb.Entry{Index: log.last().Index + 1, Term: r.Term, Data: data})
		r.replicate()
	}
}

func (r *Raft) step(m pb.Message) {
	if m.Term > r.Term {
		r.Term, r.Vote, r.State = m.Term, 0, StateFollower
		r.resetTimer()
	}
	switch last := r.RaftLog.last(); {
	case m.Term < r.Term:
	case m.MsgType == pb.MessageType_MsgRequestVote:
		if r.Vote == 0 && (m.LogTerm > last.Term || m.LogTerm == last.Term && m.Index >= last.Index) {
			r.Vote = m.From
		}
		r.send(m.From, pb.Message{MsgType: pb.MessageType_MsgRequestVoteResponse, Reject: r.Vote != m.From})
	case m.MsgType == pb.MessageType_MsgRequestVoteResponse && r.State == StateCandidate && !m.Reject:
		if r.votes[m.From] = true; len(r.votes) >= len(r.members)/2 {
			r.lead()
		}
	case m.MsgType == pb.MessageType_MsgAppend:
		r.follow(m)
	case m.MsgType == pb.MessageType_MsgAppendResponse && r.State == StateLeader:
		r.count(m)
	}
}

func (r *Raft) resetProgress() {
	r.Prs = map[uint64]*Progress{}
	for _, id := range r.members {
		r.Prs[id] = &Progress{Next: r.RaftLog.last().Index + 1}
	}
}

func (r *Raft) lead() {
	r.State = StateLeader
	r.resetProgress()
	r.propose(nil)
}

func (r *Raft) follow(m pb.Message) {
	r.State = StateFollower
	r.resetTimer()
	log, end := r.RaftLog, m.Index+uint64(len(m.Entries))
	fits := log.has(m.Index, m.LogTerm)
	if fits {
		for _, entry := range m.Entries {
			if !log.has(entry.Index, entry.Term) {
				log.entries, log.stabled = append(log.entries[:entry.Index], entry), min(log.stabled, entry.Index-1)
			}
		}
		log.committed = max(log.committed, min(m.Commit, end))
	}
	r.send(m.From, pb.Message{MsgType: pb.MessageType_MsgAppendResponse, Index: end, Reject: !fits})
}

func (r *Raft) count(m pb.Message) {
	progress, copies := r.Prs[m.From], 1
	if !m.Reject {
		progress.Match = max(progress.Match, m.Index)
	}
	progress.Next = progress.Match + 1
	for _, other := range r.Prs {
		if other.Match >= progress.Match {
			copies++
		}
	}
	if copies > len(r.members)/2 && r.RaftLog.has(progress.Match, r.Term) {
		r.RaftLog.committed = max(r.RaftLog.committed, progress.Match)
	}
}
