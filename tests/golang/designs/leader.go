package raft

import (
	"slices"
	"time"
)

const pause = interval * time.Millisecond

// startSenders starts the loops that last as long as the server.
func (rf *Raft) startSenders() {
	if calls == "one per peer" {
		for range rf.peers {
			rf.requests = append(rf.requests, make(chan bool, 1))
		}
		rf.eachPeer(func(peer int) { go rf.sendInTurn(peer) })
	}
	if heartbeats == "per server" {
		go func() {
			for ; !rf.dead.Load(); time.Sleep(pause) {
				rf.round()
			}
		}()
	}
	switch sender {
	case "queue":
		go func() {
			for ; <-rf.commands && !rf.dead.Load(); time.Sleep(time.Millisecond) {
				rf.round()
			}
		}()
	case "replicator":
		rf.eachPeer(func(peer int) { go rf.replicate(peer) })
	}
}

func (rf *Raft) lead() {
	rf.role = leader
	rf.nextIndex, rf.matchIndex = make([]int, len(rf.peers)), make([]int, len(rf.peers))
	rf.hasRefused = make([]bool, len(rf.peers))
	rf.eachPeer(func(peer int) { rf.nextIndex[peer] = rf.lastIndex() + 1 })
	switch heartbeats {
	case "per term":
		go rf.beat(rf.currentTerm, func() { rf.eachPeer(rf.send) })
	case "per peer":
		rf.eachPeer(func(peer int) { go rf.beat(rf.currentTerm, func() { rf.send(peer) }) })
	case "per server":
		rf.eachPeer(rf.send)
	}
}

func (rf *Raft) leads(term int) bool {
	return rf.role == leader && rf.currentTerm == term && !rf.dead.Load()
}

func (rf *Raft) beat(term int, send func()) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	for rf.leads(term) {
		send()
		rf.mu.Unlock()
		time.Sleep(pause)
		rf.mu.Lock()
	}
}

func (rf *Raft) round() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role == leader {
		rf.eachPeer(rf.send)
	}
}

// replicate has one call open at a time.
func (rf *Raft) replicate(peer int) {
	for !rf.dead.Load() {
		rf.mu.Lock()
		for rf.role != leader || rf.nextIndex[peer] > rf.lastIndex() {
			rf.hasCommands.Wait()
		}
		call := rf.request(peer)
		rf.mu.Unlock()
		if !call() {
			time.Sleep(tick)
		}
	}
}

// sendInTurn makes all calls to a peer. A lost call can take seconds to fail, so it only waits for one heartbeat interval.
func (rf *Raft) sendInTurn(peer int) {
	for <-rf.requests[peer] && !rf.dead.Load() {
		rf.mu.Lock()
		if rf.role != leader {
			rf.mu.Unlock()
			continue
		}
		call, returned := rf.request(peer), make(chan bool, 1)
		rf.mu.Unlock()
		go func() { returned <- call() }()
		select {
		case <-returned:
		case <-time.After(pause):
		}
	}
}

func (rf *Raft) send(peer int) {
	if calls == "one per peer" {
		signal(rf.requests[peer])
		return
	}
	call := rf.request(peer)
	go func() {
		if !call() && retriesFailure && !rf.dead.Load() {
			call()
		}
	}()
}

// request returns a function that makes the next call, and tells whether a reply has come.
func (rf *Raft) request(peer int) func() bool {
	if snapshotSent == "after a refusal" && !rf.hasRefused[peer] {
		rf.nextIndex[peer] = max(rf.nextIndex[peer], rf.baseIndex()+1)
	}
	rf.hasRefused[peer] = false
	term, prev, last := rf.currentTerm, rf.nextIndex[peer]-1, rf.lastIndex()
	if index := rf.baseIndex(); prev < index {
		args := InstallSnapshotArgs{term, index, rf.termAt(index), rf.snapshot}
		return func() bool {
			var reply InstallSnapshotReply
			ok := rf.peers[peer].Call("Raft.InstallSnapshot", &args, &reply)
			if ok {
				rf.hear(peer, term, prev, index, AppendEntriesReply{Term: reply.Term, Success: true})
			}
			return ok
		}
	}
	entries := slices.Clone(rf.log[rf.position(prev+1):])
	args := AppendEntriesArgs{term, prev + prevOffset, rf.termAt(prev), entries, rf.commitIndex, Entry{}}
	switch extraEntry {
	case "previous":
		args.PrevLogTerm, args.Extra = 0, newEntry(prev, rf.termAt(prev), nil)
	case "newest":
		args.Extra = newEntry(last, rf.termAt(last), nil)
	}
	return func() bool {
		var reply AppendEntriesReply
		ok := rf.peers[peer].Call("Raft.AppendEntries", &args, &reply)
		if ok && replyNames == "sender" {
			rf.hear(reply.ServerId, term, prev, last, reply)
		} else if ok {
			rf.hear(peer, term, prev, last, reply)
		}
		return ok
	}
}

func (rf *Raft) hear(peer, term, prev, last int, reply AppendEntriesReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.seeTerm(reply.Term)
	switch {
	case !rf.leads(term):
	case reply.Success && last > rf.matchIndex[peer]:
		rf.matchIndex[peer], rf.nextIndex[peer] = last, last+1
		before := rf.commitIndex
		if index := rf.replicated(); index > before && rf.termAt(index) == term {
			rf.commitThrough(index)
		}
		if announcesCommit && rf.commitIndex > before {
			rf.eachPeer(rf.send)
		} else if retry == "missing entries" && last < rf.lastIndex() {
			rf.send(peer)
		}
	case !reply.Success && prev+1 == rf.nextIndex[peer] && (prev > rf.matchIndex[peer] || reply.ConflictIndex > prev):
		rf.nextIndex[peer] = max(reply.ConflictIndex, rf.matchIndex[peer]+1)
		rf.hasRefused[peer] = true
		if retry != "nothing" {
			rf.send(peer)
		}
	}
}

// replicated returns the highest index that a majority has.
func (rf *Raft) replicated() int {
	if commit == "sort" {
		sorted := slices.Clone(rf.matchIndex)
		sorted[rf.me] = rf.lastIndex()
		slices.Sort(sorted)
		return sorted[(len(sorted)-1)/2]
	}
	for index := rf.lastIndex(); index > rf.commitIndex; index-- {
		count := 1
		for _, matched := range rf.matchIndex {
			if matched >= index {
				count++
			}
		}
		if 2*count > len(rf.peers) {
			return index
		}
	}
	return rf.commitIndex
}
