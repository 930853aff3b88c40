package raft

import (
	"bytes"
	"slices"

	"6.5840/labgob"
)

// Entry only has an Index if the design needs it.
type Entry struct {
	Term    int
	Index   int
	Command interface{}
}

func newEntry(index, term int, command interface{}) Entry {
	if base == "fields" {
		return Entry{Term: term, Command: command}
	}
	return Entry{term, index, command}
}

func (rf *Raft) baseIndex() int {
	if base == "fields" {
		return rf.lastIncludedIndex
	}
	return rf.log[0].Index
}

func (rf *Raft) position(index int) int {
	if hasDummy {
		return index - rf.baseIndex()
	}
	return index - rf.baseIndex() - 1
}

func (rf *Raft) lastIndex() int { return len(rf.log) - 1 - rf.position(0) }

func (rf *Raft) termAt(index int) int {
	if base == "fields" && index == rf.lastIncludedIndex {
		return rf.lastIncludedTerm
	}
	return rf.log[rf.position(index)].Term
}

func (rf *Raft) has(index, term int) bool { return index <= rf.lastIndex() && rf.termAt(index) == term }

func (rf *Raft) merge(prev int, entries []Entry) {
	for len(entries) > 0 && (prev < rf.baseIndex() || rf.has(prev+1, entries[0].Term)) {
		prev, entries = prev+1, entries[1:]
	}
	if len(entries) == 0 {
		return
	}
	first := rf.position(prev + 1)
	switch overwrite {
	case "copy":
		rf.log = slices.Concat(rf.log[:first], entries)
	case "truncate":
		rf.log = append(rf.log[:first], entries...)
	case "in place":
		copied := copy(rf.log[first:], entries)
		rf.log = append(rf.log, entries[copied:]...)[:first+len(entries)]
	}
	rf.persist()
}

func (rf *Raft) compact(index, term int, snapshot []byte) {
	var kept []Entry
	if hasDummy {
		kept = append(kept, newEntry(index, term, nil))
	}
	if rf.has(index, term) {
		kept = append(kept, rf.log[rf.position(index+1):]...)
	}
	rf.log, rf.snapshot = kept, snapshot
	if base != "entry" {
		rf.lastIncludedIndex, rf.lastIncludedTerm = index, term
	}
	rf.persist()
}

// Snapshot replaces the entries through index.
func (rf *Raft) Snapshot(index int, snapshot []byte) {
	if appliesLocked {
		go rf.takeSnapshot(index, snapshot)
	} else {
		rf.takeSnapshot(index, snapshot)
	}
}

func (rf *Raft) takeSnapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > max(rf.baseIndex(), rf.lastIncludedIndex) {
		rf.compact(index, rf.termAt(index), snapshot)
	}
}

func (rf *Raft) eachPersistent(code func(interface{}) error) {
	fields := []interface{}{&rf.currentTerm, &rf.votedFor, &rf.log}
	if base == "fields" {
		fields = append(fields, &rf.lastIncludedIndex, &rf.lastIncludedTerm)
	}
	for _, field := range fields {
		if err := code(field); err != nil {
			panic(err)
		}
	}
}

func (rf *Raft) persist() {
	var buffer bytes.Buffer
	rf.eachPersistent(labgob.NewEncoder(&buffer).Encode)
	rf.persister.Save(buffer.Bytes(), rf.snapshot)
}

func (rf *Raft) restore() {
	if state := rf.persister.ReadRaftState(); len(state) > 0 {
		rf.eachPersistent(labgob.NewDecoder(bytes.NewBuffer(state)).Decode)
		rf.snapshot = rf.persister.ReadSnapshot()
		rf.commitIndex, rf.lastApplied = rf.baseIndex(), rf.baseIndex()
		return
	}
	rf.votedFor = nobody
	if hasDummy {
		rf.log = []Entry{{}}
	}
}
