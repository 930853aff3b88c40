package raft

// The design of this Raft. designs.rs draws each value from those in its comment. Public solutions have all of them, and
// every combination is correct.
const (
	// What sends a new command, apart from the next heartbeat.
	sender = "nothing" // "nothing" | "Start" | "goroutine" | "queue" | "replicator"
	// How many loops send heartbeats, and their pause in milliseconds.
	heartbeats = "per term" // "per term" | "per peer" | "per server"
	interval   = 100        // 100 | 100 | 110 | 125
	// What makes a leader send again before its next heartbeat.
	retry           = "nothing" // "nothing" | "rejection" | "missing entries"
	retriesFailure  = false     // false | true
	announcesCommit = false     // false | true

	timer = "deadline" // "deadline" | "last heard" | "Timer" | "flag" | "ticks"

	// What a vote request has as its index, and what AppendEntries adds to its own.
	voteIndex  = "index" // "index" | "length" | "position" | "position or 0"
	prevOffset = 0       // 0 | -1 | 1
	// The value of votedFor without a vote. The servers follow it.
	nobody = -1 // -1 | 0

	// Which entry AppendEntries carries besides the new ones, so that the request has a second field called Term.
	extraEntry = "none" // "none" | "previous" | "newest"
	// What designs.rs calls the term of that request.
	termName = "Term" // "Term" | "LeaderTerm" | "Epoch"
	// Which server a reply names.
	replyNames = "nobody" // "nobody" | "sender" | "receiver"
	// Whether a second mutex is taken between the new term and the new role.
	hasSecondLock = false // false | true

	// What tells where the log begins. With "both", a field that a restart loses also does.
	base       = "fields"  // "fields" | "entry" | "both"
	wantsDummy = true      // true | false
	overwrite  = "copy"    // "copy" | "truncate" | "in place"
	saves      = "changes" // "changes" | "always"

	commit  = "sort" // "sort" | "count"
	applier = "Cond" // "Cond" | "channel" | "polling"
	batch   = 1      // 1 | 1000
)

const hasDummy = wantsDummy || base != "fields"
