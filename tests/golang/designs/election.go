package raft

import (
	"math/rand"
	"time"
)

// RequestVoteArgs and RequestVoteReply are those of Figure 2.
type (
	RequestVoteArgs struct {
		Term         int
		CandidateId  int
		LastLogIndex int
		LastLogTerm  int
	}
	RequestVoteReply struct {
		Term        int
		VoteGranted bool
		ServerId    int
	}
)

func timeout() time.Duration { return time.Duration(300+rand.Intn(300)) * time.Millisecond }

func (rf *Raft) restartTimer() {
	switch timer {
	case "deadline":
		rf.deadline = time.Now().Add(timeout())
	case "last heard":
		rf.lastHeard = time.Now()
	case "Timer":
		rf.alarm.Reset(timeout())
	case "flag":
		rf.hasHeard = true
	case "ticks":
		rf.ticksLeft = int(timeout() / tick)
	}
}

func (rf *Raft) watchTimer() {
	for !rf.dead.Load() {
		began := time.Now()
		switch timer {
		case "Timer":
			<-rf.alarm.C
		case "last heard", "flag":
			time.Sleep(timeout())
		default:
			time.Sleep(tick)
		}
		rf.mu.Lock()
		if rf.hasTimedOut(began) {
			rf.restartTimer()
			if rf.role != leader {
				rf.campaign()
			}
		}
		rf.hasHeard = false
		rf.mu.Unlock()
	}
}

func (rf *Raft) hasTimedOut(began time.Time) bool {
	switch timer {
	case "deadline":
		return time.Now().After(rf.deadline)
	case "last heard":
		return !rf.lastHeard.After(began)
	case "flag":
		return !rf.hasHeard
	case "ticks":
		rf.ticksLeft--
		return rf.ticksLeft <= 0
	}
	return true
}

// logEnd returns the last entry as vote requests name it.
func (rf *Raft) logEnd() (index, term int) {
	index, term = rf.lastIndex(), rf.termAt(rf.lastIndex())
	switch voteIndex {
	case "length":
		index++
	case "position":
		index--
	case "position or 0":
		index = max(index-1, 0)
	}
	return index, term
}

func voteFor(server int) int { return nobody + 1 + server }

func (rf *Raft) campaign() {
	rf.currentTerm++
	rf.countChange()
	rf.votedFor, rf.role = voteFor(rf.me), candidate
	rf.persist()
	index, term := rf.logEnd()
	args, votes := RequestVoteArgs{rf.currentTerm, rf.me, index, term}, 1
	ask := func(peer int) {
		var reply RequestVoteReply
		if !rf.peers[peer].Call("Raft.RequestVote", &args, &reply) {
			return
		}
		rf.mu.Lock()
		defer rf.mu.Unlock()
		rf.seeTerm(reply.Term)
		isForUs := replyNames == "nobody" || replyNames == "sender" && reply.ServerId == peer || reply.ServerId == rf.me
		if reply.VoteGranted && isForUs && rf.role == candidate && rf.currentTerm == args.Term {
			if votes++; 2*votes > len(rf.peers) {
				rf.lead()
			}
		}
	}
	rf.eachPeer(func(peer int) { go ask(peer) })
}

// RequestVote is the handler of Figure 2.
func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.endHandler()
	rf.seeTerm(args.Term)
	reply.Term = rf.currentTerm
	switch replyNames {
	case "sender":
		reply.ServerId = rf.me
	case "receiver":
		reply.ServerId = args.CandidateId
	}
	index, term := rf.logEnd()
	isUpToDate := args.LastLogTerm > term || args.LastLogTerm == term && args.LastLogIndex >= index
	isFree := rf.votedFor == nobody || rf.votedFor == voteFor(args.CandidateId)
	if args.Term == rf.currentTerm && isFree && isUpToDate {
		rf.votedFor = voteFor(args.CandidateId)
		reply.VoteGranted = true
		rf.persist()
		rf.restartTimer()
	}
}
