// Package raft is a correct Raft for the tester of 2024, whose design is in choices.go.
package raft

import (
	"sync"
	"sync/atomic"
	"time"

	"6.5840/labrpc"
)

// ApplyMsg is the course's.
type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int

	SnapshotValid bool
	Snapshot      []byte
	SnapshotTerm  int
	SnapshotIndex int
}

const (
	follower = iota
	candidate
	leader
)

const tick = 10 * time.Millisecond

// Raft has the fields of all designs.
type Raft struct {
	mu        sync.Mutex
	peers     []*labrpc.ClientEnd
	persister *Persister
	me        int
	dead      atomic.Bool

	currentTerm       int
	votedFor          int
	log               []Entry
	lastIncludedIndex int
	lastIncludedTerm  int
	snapshot          []byte

	role        int
	commitIndex int
	lastApplied int
	nextIndex   []int
	matchIndex  []int
	hasRefused  []bool

	deadline  time.Time
	lastHeard time.Time
	alarm     *time.Timer
	hasHeard  bool
	ticksLeft int

	hasCommands *sync.Cond
	commands    chan bool
	hasCommits  *sync.Cond
	commits     chan bool
	requests    []chan bool

	// deliveryMu keeps the messages in order if a handler sends some of them.
	deliveryMu sync.Mutex
	applyCh    chan ApplyMsg

	statsMu sync.Mutex
	changes int
}

// Make starts a server.
func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{peers: peers, persister: persister, me: me, commands: make(chan bool, 100), commits: make(chan bool, 1)}
	rf.hasCommands, rf.hasCommits = sync.NewCond(&rf.mu), sync.NewCond(&rf.mu)
	rf.applyCh = applyCh
	rf.restore()
	if timer == "Timer" {
		rf.alarm = time.NewTimer(timeout())
	}
	rf.restartTimer()
	rf.startSenders()
	go rf.watchTimer()
	go rf.apply()
	return rf
}

// GetState returns the term, and whether the server leads.
func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.currentTerm, rf.role == leader
}

// Start appends a command.
func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role != leader {
		return -1, rf.currentTerm, false
	}
	rf.log = append(rf.log, newEntry(rf.lastIndex()+1, rf.currentTerm, command))
	rf.persist()
	switch sender {
	case "Start":
		rf.eachPeer(rf.send)
	case "goroutine":
		go rf.round()
	case "queue":
		signal(rf.commands)
	case "replicator":
		rf.hasCommands.Broadcast()
	}
	return rf.lastIndex(), rf.currentTerm, true
}

// Kill ends the loops.
func (rf *Raft) Kill() { rf.dead.Store(true) }

func signal(channel chan bool) {
	select {
	case channel <- true:
	default:
	}
}

func (rf *Raft) eachPeer(do func(int)) {
	for peer := range rf.peers {
		if peer != rf.me {
			do(peer)
		}
	}
}

func (rf *Raft) seeTerm(term int) {
	if term > rf.currentTerm {
		rf.currentTerm = term
		rf.countChange()
		rf.votedFor, rf.role = nobody, follower
		rf.persist()
	}
}

// countChange lets the goroutine stall halfway through a change.
func (rf *Raft) countChange() {
	if hasSecondLock {
		rf.statsMu.Lock()
		rf.changes++
		rf.statsMu.Unlock()
	}
}

func (rf *Raft) endHandler() {
	if saves == "always" {
		rf.persist()
	}
	rf.mu.Unlock()
}

func (rf *Raft) commitThrough(index int) {
	if index > rf.commitIndex {
		rf.commitIndex = index
		rf.hasCommits.Signal()
		signal(rf.commits)
	}
}

func (rf *Raft) apply() {
	for !rf.dead.Load() {
		if rf.deliver() {
			continue
		}
		switch applier {
		case "Cond":
			rf.mu.Lock()
			for rf.lastApplied == rf.commitIndex {
				rf.hasCommits.Wait()
			}
			rf.mu.Unlock()
		case "channel":
			<-rf.commits
		case "polling":
			time.Sleep(tick)
		}
	}
}

// deliver gives the next messages to the service, and returns whether there were any.
func (rf *Raft) deliver() bool {
	if snapshotDeliverer == "handler" {
		rf.deliveryMu.Lock()
		defer rf.deliveryMu.Unlock()
	}
	rf.mu.Lock()
	messages := rf.takeCommitted()
	if appliesLocked {
		defer rf.mu.Unlock()
	} else {
		rf.mu.Unlock()
	}
	for _, message := range messages {
		rf.applyCh <- message
	}
	return len(messages) > 0
}

func (rf *Raft) takeCommitted() (messages []ApplyMsg) {
	if index := rf.baseIndex(); rf.lastApplied < index {
		rf.lastApplied = index
		return []ApplyMsg{{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotTerm: rf.termAt(index), SnapshotIndex: index}}
	}
	for rf.lastApplied < rf.commitIndex && len(messages) < batch {
		rf.lastApplied++
		command := rf.log[rf.position(rf.lastApplied)].Command
		messages = append(messages, ApplyMsg{CommandValid: true, Command: command, CommandIndex: rf.lastApplied})
	}
	return messages
}
