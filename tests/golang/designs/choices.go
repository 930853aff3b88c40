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
	// Whether each request has its own goroutine, or one goroutine for each peer waits for the reply or a timeout.
	calls = "parallel" // "parallel" | "one per peer"
	// Whether a leader sends its snapshot as soon as it has compacted a follower's next entry, or first asks the follower.
	snapshotSent = "unasked" // "unasked" | "unasked" | "after a refusal"

	// Where a follower that refuses entries tells the leader to go on.
	hint = "commit index" // "commit index" | "first of the term"
	// What a follower does with entries that begin within its snapshot.
	compactedPrev = "merges" // "merges" | "refuses"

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
	// Whether the applier holds the lock while it sends. Snapshot then leaves its work to a goroutine, to avoid a deadlock.
	appliesLocked = false // false | false | false | true
	// Which goroutine gives an installed snapshot to the service.
	snapshotDeliverer = "applier" // "applier" | "handler"
)

const hasDummy = wantsDummy || base != "fields"
