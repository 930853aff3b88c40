package raft

// These are the messages of Figures 2 and 13.
type (
	AppendEntriesArgs struct {
		Term         int
		PrevLogIndex int
		PrevLogTerm  int
		Entries      []Entry
		LeaderCommit int
		Extra        Entry
	}
	AppendEntriesReply struct {
		Term          int
		Success       bool
		ConflictIndex int
		ServerId      int
	}
	InstallSnapshotArgs struct {
		Term              int
		LastIncludedIndex int
		LastIncludedTerm  int
		Data              []byte
	}
	InstallSnapshotReply struct {
		Term int
	}
)

// follow returns whether a request comes from the current leader.
func (rf *Raft) follow(term int) bool {
	rf.seeTerm(term)
	if term == rf.currentTerm {
		rf.role = follower
		rf.restartTimer()
	}
	return term == rf.currentTerm
}

// AppendEntries is the handler of Figure 2.
func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) {
	rf.mu.Lock()
	defer rf.endHandler()
	isCurrent := rf.follow(args.Term)
	reply.Term = rf.currentTerm
	if replyNames == "sender" {
		reply.ServerId = rf.me
	}
	prevTerm := args.PrevLogTerm
	if extraEntry == "previous" {
		prevTerm = args.Extra.Term
	}
	switch prev := args.PrevLogIndex - prevOffset; {
	case !isCurrent:
	case extraEntry == "newest" && args.Extra.Term > rf.currentTerm:
		panic("a leader has an entry of a later term")
	case prev < rf.baseIndex() && compactedPrev == "refuses":
		reply.ConflictIndex = rf.baseIndex() + 1
	case prev < rf.baseIndex() || rf.has(prev, prevTerm):
		rf.merge(prev, args.Entries)
		rf.commitThrough(min(args.LeaderCommit, prev+len(args.Entries)))
		reply.Success = true
	default:
		reply.ConflictIndex = rf.conflictIndex(prev)
	}
}

func (rf *Raft) conflictIndex(prev int) int {
	if hint == "commit index" {
		return rf.commitIndex + 1
	}
	if prev > rf.lastIndex() {
		return rf.lastIndex() + 1
	}
	first := prev
	for first > rf.commitIndex+1 && rf.termAt(first-1) == rf.termAt(prev) {
		first--
	}
	return first
}

// InstallSnapshot is the handler of Figure 13.
func (rf *Raft) InstallSnapshot(args *InstallSnapshotArgs, reply *InstallSnapshotReply) {
	if snapshotDeliverer == "handler" {
		defer rf.deliver()
	}
	rf.mu.Lock()
	defer rf.endHandler()
	if rf.follow(args.Term) && args.LastIncludedIndex > rf.commitIndex {
		rf.compact(args.LastIncludedIndex, args.LastIncludedTerm, args.Data)
		rf.commitThrough(args.LastIncludedIndex)
	}
	reply.Term = rf.currentTerm
}
