// Package raft is a complete Raft for labs 3A to 3D of the course's 2024 edition. Read it beside Figures 2 and 13 of
// the extended paper.
//
// One mutex guards all state. It is never held while waiting for the network or for the service. Persistent state is
// saved before it becomes visible to others.
package raft

import (
	"math/rand"
	"sync"
	"sync/atomic"
	"time"

	"6.5840/labrpc"
)

// ApplyMsg is what Raft delivers to its service: a committed command, or a snapshot from the leader.
type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int

	SnapshotValid bool
	Snapshot      []byte
	SnapshotTerm  int
	SnapshotIndex int
}

// Role is the current role of a server.
type Role int

const (
	Follower Role = iota
	Candidate
	Leader
)

const (
	// The labs allow no more than ten heartbeats a second.
	heartbeatInterval = 40 * time.Millisecond

	// Two heartbeats at least may be lost or late, and a split vote is unlikely.
	electionTimeoutMin = 300 * time.Millisecond
	electionTimeoutMax = 600 * time.Millisecond
)

// Raft is one server.
type Raft struct {
	mu        sync.Mutex
	peers     []*labrpc.ClientEnd
	persister *Persister
	me        int
	dead      int32
	applyCh   chan ApplyMsg

	// Persistent state on all servers.
	currentTerm int
	votedFor    int // -1 for none
	log         Log
	snapshot    []byte

	// Volatile state on all servers.
	commitIndex      int
	lastApplied      int
	role             Role
	electionDeadline time.Time
	canApply         *sync.Cond // signalled when there may be something to apply

	// Volatile state on leaders.
	nextIndex  []int
	matchIndex []int
	underWay   []flight
}

// Make starts a server from its saved state.
func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{peers: peers, persister: persister, me: me, applyCh: applyCh, votedFor: -1, log: newLog()}
	rf.canApply = sync.NewCond(&rf.mu)
	rf.restore()
	rf.restartTimer()
	go rf.watchTimer()
	go rf.apply()
	return rf
}

// GetState returns the current term, and whether this server believes that it is the leader.
func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.currentTerm, rf.role == Leader
}

// Start appends a command to the leader's log. It returns the index that the command will have if it is committed.
func (rf *Raft) Start(command interface{}) (index int, term int, isLeader bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role != Leader {
		return -1, rf.currentTerm, false
	}
	index = rf.log.append(LogEntry{Term: rf.currentTerm, Command: command})
	rf.persist()
	for peer := range rf.peers {
		rf.replicate(peer)
	}
	return index, rf.currentTerm, true
}

// Kill tells all goroutines to stop.
func (rf *Raft) Kill() {
	atomic.StoreInt32(&rf.dead, 1)
	rf.canApply.Broadcast()
}

func (rf *Raft) killed() bool { return atomic.LoadInt32(&rf.dead) == 1 }

// seeTerm makes this server a follower if term is higher than its own. It returns whether there is something to save.
func (rf *Raft) seeTerm(term int) bool {
	if term <= rf.currentTerm {
		return false
	}
	rf.currentTerm, rf.votedFor, rf.role = term, -1, Follower
	return true
}

func (rf *Raft) restartTimer() {
	timeout := electionTimeoutMin + time.Duration(rand.Int63n(int64(electionTimeoutMax-electionTimeoutMin)))
	rf.electionDeadline = time.Now().Add(timeout)
}

// apply delivers committed entries and snapshots in order.
func (rf *Raft) apply() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	for !rf.killed() {
		if rf.lastApplied == rf.commitIndex {
			rf.canApply.Wait()
			continue
		}
		message := rf.nextToApply()
		rf.mu.Unlock()
		rf.applyCh <- message
		rf.mu.Lock()
	}
}

func (rf *Raft) nextToApply() ApplyMsg {
	if base := rf.log.baseIndex(); rf.lastApplied < base {
		rf.lastApplied = base
		return ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotTerm: rf.log.term(base), SnapshotIndex: base}
	}
	rf.lastApplied++
	return ApplyMsg{CommandValid: true, Command: rf.log.at(rf.lastApplied).Command, CommandIndex: rf.lastApplied}
}
