//! All kinds of facts, and their sentences.
//!
//! Each entry has the name of the kind, its fields, and its sentence. The sentences are only for people. JSON and
//! `labs/mistakes.toml` contain the kinds and fields, in `kebab-case` and `snake_case`. Stored results depend on
//! them, so add a kind instead of changing one.

use std::time::Duration;

use super::field::FactField;
use super::vocabulary::Vocabulary;
use super::{ClientOperation, RpcId, SenderClaim, words};
use crate::sim::base::{ClientId, Incarnation, Index, Instant, ServerId, Term};
use crate::sim::trace::{Description, Role, RpcKind};

facts! {
    |terms| {
        let task = terms.choose("task", "goroutine");
        let reported_state = terms.choose("`Raft::state`", "`GetState`");
        let shown_state = terms.choose("`Raft::inspect` showed", "its memory contained");
        let endless = terms.choose("a loop without `.await`, or a wait that blocks the thread", "a loop that never sleeps or blocks");
        let vote_name = terms.variable("voted_for");
        let commit_name = terms.variable("commit_index");
        let next_name = terms.variable("next_index");
        let match_name = terms.variable("match_index");
    }

    // Terms and leaders

    BecameLeader { leader: Incarnation, term: Term, at: Instant }
        => "{leader} became the leader of term {term} at {at}";
    LedUntilThen { leader: Incarnation, term: Term }
        => "{leader} led term {term} until then";
    LeadsTerm { leader: Incarnation, term: Term }
        => "{leader} leads term {term}";
    ReportedTerm { server: Incarnation, term: Term, at: Instant }
        => "{server} reported term {term} at {at}";
    NotRestarted { server: Incarnation }
        => "it did not restart in between, so it went back to an earlier term";
    TermsRose { rise: Term }
        => "since then {}", if *rise == 0 { "none of them has begun a new term".to_owned() }
            else { format!("their highest term has risen by {rise}") };
    LeaderlessSinceStart { at: Instant, servers: Vec<ServerId>, all: usize }
        => "all servers were running at {at}; since then {} of {all} servers {servers:?} could communicate, but had \
            no leader", servers.len();
    LeaderlessSinceFailure { failed: ServerId, at: Instant, servers: Vec<ServerId>, all: usize }
        => "{failed} crashed or was disconnected at {at}; since then {} of {all} servers {servers:?} could \
            communicate, but had no leader", servers.len();
    LeaderlessSinceConnection { connected: ServerId, at: Instant, servers: Vec<ServerId>, all: usize }
        => "{connected} was connected at {at}; since then {} of {all} servers {servers:?} could communicate, but had \
            no leader", servers.len();
    LeaderlessSinceReport { server: ServerId, term: Term, at: Instant, servers: Vec<ServerId>, all: usize }
        => "{server} reported term {term} without leading it at {at}; since then {} of {all} servers {servers:?} \
            could communicate, but had no leader", servers.len();
    LeaderlessSinceReliable { at: Instant, servers: Vec<ServerId>, all: usize }
        => "the network became reliable at {at}; since then {} of {all} servers {servers:?} could communicate, but \
            had no leader", servers.len();
    StillNobodyServes { seconds: u64, terms: Vec<(Incarnation, Term)> }
        => "{seconds} s later, none of them leads the newest term: {}", words::in_terms(terms);
    LedUndisturbed { leader: Incarnation, term: Term }
        => "{leader} led term {term}, and every server that could be reached had heard from it";
    WentToTermUndisturbed { server: Incarnation, term: Term, at: Instant }
        => "{server} went to term {term} at {at}, although there was no fault in between: a server must not start an election while its leader's heartbeats arrive";
    GaveUpLeadership { server: Incarnation, at: Instant }
        => "{server} gave up its leadership at {at}, although no server crashed, disconnected or reconnected, and no message was lost";
    DeadlineWasAhead { deadline: Instant }
        => "its election timer was not due until {deadline}";
    LastAnsweredSnapshot { at: Instant }
        => "the last request of the leader that it answered was a snapshot, at {at}";
    HadReportedTerm { server: Incarnation, term: Term, call: RpcId, sender: Incarnation, at: Instant }
        => "{server} had reported term {term} when {call} of {sender} arrived at {at}";
    GrantedOldRequest { at: Instant, term: Term }
        => "it accepted that request at {at}, although the request was from the earlier term {term}";
    RequestArrived { call: RpcId, sender: Incarnation, server: Incarnation, at: Instant, term: Term }
        => "{call} of {sender} reached {server} at {at} with term {term}";
    IgnoredTerm { server: Incarnation, at: Instant, term: Term }
        => "{server} answered at {at} and still reported term {term} after that";
    AnsweredWithTerm { server: Incarnation, call: RpcId, sender: Incarnation, at: Instant, term: Term }
        => "{server} answered {call} of {sender} at {at} with term {term}";
    WasInTerm { term: Term }
        => "it was in term {term} when that request reached it";
    ReportedState { at: Instant, server: Incarnation, term: Term, leads: bool }
        => "at {at} {reported_state} of {server} returned that it is in term {term} and {}",
            if *leads { "leads" } else { "does not lead" };
    ShowedState { term: Term, role: Role }
        => "but {shown_state} term {term} and the role {role:?}";

    // Roles

    WasInRole { server: Incarnation, role: Role, term: Term }
        => "{server} was {} in term {term}", words::role(*role);
    TookRoleWithoutOwnVote { at: Instant, role: Role, term: Term, voted_for: Option<ServerId> }
        => "at {at} it is {} in term {term}: it {}", words::role(*role),
            voted_for.map_or_else(|| "has given its vote to nobody".to_owned(), |other| format!("voted for {other}"));
    LeaderCampaigned { at: Instant, term: Term }
        => "at {at} it is a candidate in term {term}: a leader must not start an election";
    CampaignedInSameTerm { at: Instant, term: Term }
        => "at {at} it is a candidate in term {term}: every election needs a new term";
    LedWithoutCampaign { at: Instant, term: Term }
        => "at {at} it is the leader in term {term}: it was never a candidate in that term";
    RequestInHand { request: Description }
        => "it was handling {}", words::request(request);
    AnsweredLeaderInTerm { at: Instant, server: Incarnation, term: Term }
        => "at {at} {server} answered an AppendEntries from the leader of its own term {term}";
    StillCandidate { term: Term }
        => "but stayed a candidate instead of becoming a follower";

    // Votes

    Vote { voter: Incarnation, candidate: ServerId, term: Term, at: Instant }
        => "{}", if voter.server == *candidate {
            format!("{voter} asked for votes in term {term} at {at}: it voted for itself")
        } else {
            format!("{voter} voted for {candidate} in term {term} at {at}")
        };
    VotesReceived { servers: usize, voters: Vec<ServerId> }
        => "by then it had {} of {servers} votes in that term, including its own: {}",
            voters.len(), words::set(voters);
    VotesWithLateOnes { voters: Vec<ServerId> }
        => "with late votes of an earlier term, which do not count, it had {}: {}", voters.len(),
            words::set(voters);
    VotesWithEarlierElections { voters: Vec<ServerId> }
        => "with the votes of its earlier elections, which do not count, it had {}: {}",
            voters.len(), words::set(voters);
    GaveVote { at: Instant, server: Incarnation, candidate: ServerId, term: Term }
        => "at {at} {server} gave {candidate} its vote in term {term}";
    VotedForIs { voted_for: Option<ServerId> }
        => "its {vote_name} is {}", voted_for.map_or_else(|| "none".to_owned(), |other| other.to_string());
    CandidateLogIsOlder { candidate: ServerId, term: Term, index: Index, own_term: Term, own_index: Index }
        => "the log of {candidate} ends with term {term} at index {index}, but the voter's log ends with term {own_term} at index \
            {own_index}";
    VoteIsGiven { at: Instant, server: Incarnation, term: Term, candidate: ServerId }
        => "at {at} {server} is in term {term}, with its vote given to {candidate}";
    VoteNotAskedFor { candidate: ServerId, term: Term }
        => "{candidate} has not asked it for a vote in term {term}";
    WentToTerm { at: Instant, server: Incarnation, before: Term, term: Term }
        => "at {at} {server} went from term {before} to term {term}";
    VoteKept { candidate: ServerId, term: Term }
        => "its vote is still for {candidate}, which has not asked for it in term {term}";

    // Election timers

    DeadlineMoved { at: Instant, server: Incarnation, before: Instant, deadline: Instant }
        => "at {at} {server} moved its election deadline from {before} to {deadline}";
    HeardNothing { server: Incarnation }
        => "it had heard nothing from the leader of its term, given no vote and started no election";
    RequestInHandInTerm { term: Term, request: Description }
        => "it was in term {term} and was handling {}", words::request(request);
    AnsweredWithoutRestart { at: Instant, server: Incarnation, request: RpcKind }
        => "at {at} {server} answered {}", words::restarting(*request);
    DeadlineTooEarly { deadline: Instant, shortest: Duration }
        => "after that its election deadline is {deadline}; a restarted timer would have run for at least {shortest:?}, its shortest timeout";

    // Messages

    SentRequest { sender: Incarnation, to: ServerId, call: RpcId, at: Instant }
        => "{sender} sent {to} {call} at {at}";
    SentRequestOfTerm { sender: Incarnation, to: ServerId, call: RpcId, term: Term, at: Instant }
        => "{sender} sent {to} {call} of term {term} at {at}";
    AskedForAnother { candidate: ServerId }
        => "it asks for a vote for {candidate}, but only the candidate itself may ask";
    SentAsLeader { sender: Incarnation, to: ServerId, call: RpcId, term: Term, at: Instant }
        => "{sender} sent {to} {call} of term {term} at {at}, which only the leader of that term may do";
    NeverReportedToLead { server: Incarnation, reported: Term, term: Term }
        => "{server} reported term {reported} after that, and has not reported since its start that it leads term \
            {term}";
    SentNothing { millis: u64, servers: Vec<ServerId> }
        => "{millis} ms later it had sent nothing to {}", words::list(servers);
    TooManyHeartbeats { leader: Incarnation, term: Term, to: ServerId, count: usize, first: Instant, last: Instant }
        => "{leader}, leader of term {term}, sent {to} {count} AppendEntries without entries {}",
            words::period(*first, *last);
    HeartbeatsAllowed { count: usize }
        => "a leader may send each peer at most {count} heartbeats per second; one every 100 ms is ideal";
    HeartbeatWithoutNews { leader: Incarnation, index: Index, accepted_index: Index }
        => "the last of them contained no entry after index {index}, although {leader} has accepted index \
            {accepted_index}";
    TooManyIdleRequests {
        leader: Incarnation, to: ServerId, count: usize, first: Instant, last: Instant, call: RpcId
    }
        => "the leader {leader} sent {to} {count} requests {}, the last of them {call}", words::period(*first, *last);
    IdleRequestsAllowed { count: usize }
        => "there was nothing to replicate: an idle leader may send each peer at most {count} requests per second";
    OnlyLeaderMaySend { leader: Incarnation }
        => "there was nothing to replicate, and {leader} led: in an idle cluster, only the leader sends requests";
    RepeatedAppend {
        leader: Incarnation, to: ServerId, entries: usize, index: Index, count: usize, first: Instant, last: Instant
    }
        => "{leader} sent {to} the same AppendEntries, with {entries} entries after index {index}, another {count} times {}, although \
            {to} had answered it", words::period(*first, *last);
    LatestAnswer { at: Instant, success: bool, term: Term, leader_term: Term }
        => "the latest answer, at {at}, {} it and had term {term}; the request had term {leader_term}",
            if *success { "accepted" } else { "refused" };
    SentSnapshot { leader: Incarnation, to: ServerId, index: Index, at: Instant }
        => "{leader} sent {to} its snapshot through index {index} at {at}";
    SentSnapshotAgain { at: Instant, count: usize }
        => "by {at}, less than a second later, it had sent it {count} times";
    SentRequestSaying { sender: Incarnation, call: RpcId, to: ServerId, at: Instant, request: Description }
        => "{sender} sent {call} to {to} at {at}: {}", words::claims(request);
    LogEndedAtElection { term: Term, index: Index }
        => "its log ended with term {term} at index {index} when it began that election";
    HasAtIndex { term: Option<Term>, index: Index }
        => "it has {} at index {index}",
            term.map_or_else(|| "nothing".to_owned(), |term| format!("an entry of term {term}"));
    AcceptedRequest { server: Incarnation, call: RpcId, sender: Incarnation, request: Description, at: Instant }
        => "{server} accepted {call} of {sender} ({}) at {at}", words::term_and_entries(request);
    RefusedRequest { server: Incarnation, call: RpcId, sender: Incarnation, request: Description, at: Instant }
        => "{server} refused {call} of {sender} ({}) at {at}", words::term_and_entries(request);
    AnsweredRequest { server: Incarnation, call: RpcId, sender: Incarnation, request: Description, at: Instant }
        => "{server} answered {call} of {sender} ({}) at {at}", words::term_and_entries(request);
    EntryIsNotLeaders { index: Index, term: Term, leader_term: Term }
        => "its entry at index {index} has term {term}, but the leader's entry has term {leader_term}";
    ChangedLogInTerm { term: Term }
        => "and changed its log or commit index because of it, although it was in term {term}";
    SnapshotCovers { index: Index }
        => "its snapshot covers everything through index {index}";
    HasThatEntry { term: Term }
        => "its log has that entry of term {term}";

    // Logs

    OwnLogEnds { index: Index }
        => "its log ends at index {index}";
    LogOfServerEnds { server: ServerId, index: Index }
        => "the log of {server} ends at index {index}";
    EntryFollowedByEarlierTerm { at: Instant, server: Incarnation, term: Term, index: Index }
        => "at {at} the log of {server} has an entry of term {term} at index {index}";
    EarlierTermBehind { term: Term, index: Index }
        => "but an entry of the earlier term {term} follows at index {index}";
    TermBegan { at: Instant, term: Term, index: Index, server: ServerId, before: Term }
        => "at {at} the entries of term {term} began at index {index} in the log of {server}, after an entry of term {before}";
    TermBeginsElsewhere { at: Instant, index: Index, server: Incarnation, before: Term }
        => "at {at} the entries of that term begin at index {index} in the log of {server}, after an entry of term {before}";
    LogEndsWithTerm { at: Instant, server: Incarnation, term: Term, index: Index }
        => "at {at} the log of {server} ends with an entry of term {term} at index {index}";
    NoLeaderHadEntry { term: Term }
        => "the leader of term {term} never had an entry at that index";
    EntryIsGone { at: Instant, term: Term, index: Index }
        => "at {at} its entry of term {term} at index {index} is gone";
    AppendedForeignTerm { at: Instant, term: Term, index: Index }
        => "at {at} it appended an entry of term {term} at index {index}";
    CommittedInEarlierTerm { term: Term, index: Index }
        => "the entry of term {term} at index {index} was committed in an earlier term";
    LedWithoutCommitted { at: Instant, leader: Incarnation, term: Term, entry: Option<Term>, last_index: Index }
        => "at {at} {leader} became leader of term {term}, and {}", words::entry_or_end(*entry, *last_index);
    LeaderBelieves {
        at: Instant, leader: Incarnation, term: Term, match_index: Index, next_index: Index, follower: ServerId
    }
        => "at {at} {leader}, leader of term {term}, has {match_name} {match_index} and {next_name} {next_index} \
            for {follower}";
    LeaderLogEnds { index: Index }
        => "its own log ends at index {index}";
    FollowerEntryDiffers { follower: ServerId, term: Term, leader_term: Term }
        => "{follower} has an entry of term {term} at that index, but the leader's entry has term {leader_term}";

    // Saved state

    MessageSaid { server: Incarnation, is_answer: bool, call: RpcId, at: Instant, claim: SenderClaim }
        => "{server} {} {call} at {at}, which says {claim}", if *is_answer { "answered" } else { "sent" };
    SavedByThen { term: Term, voted_for: Option<ServerId>, base_index: Index, last_index: Option<Index> }
        => "by then it had saved term {term}, {}, and {}: a crash would lose the rest", words::vote(*voted_for),
            words::saved_log(*base_index, *last_index);
    Acknowledged { server: ServerId, index: Index, term: Term, at: Instant }
        => "{server} acknowledged the entries through index {index} (term {term}) at {at}";
    EntryAfterRestart { at: Instant, server: Incarnation, term: Term, index: Index }
        => "at {at}, after a restart, {server} has an entry of term {term} at index {index}";
    LogEndAfterRestart { at: Instant, server: Incarnation, index: Index }
        => "at {at}, after a restart, the log of {server} ends at index {index}";
    RemovedAcknowledged { at: Instant, term: Term, index: Index, leader_term: Term }
        => "at {at} it removed its entry of term {term} at index {index}, although that entry does not conflict with the log of the leader of term {leader_term}";
    SavedLogBegins { at: Instant, server: Incarnation, index: Index }
        => "at {at} the saved log of {server} begins after index {index}";
    NoSnapshotSaved { server: Incarnation }
        => "no snapshot is saved with it";
    SavedSnapshotEnds { index: Index }
        => "the snapshot saved with it ends at index {index}";

    // Committed and applied entries

    LeaderCommitted { at: Instant, leader: Incarnation, term: Term, index: Index }
        => "at {at} {leader}, leader of term {term}, has committed index {index}";
    CountedEarlierTerm { term: Term }
        => "that entry is from the earlier term {term}, so a majority of copies is not enough to commit it";
    EntryHeldBy { servers: usize, holders: Vec<ServerId> }
        => "{}", words::holders(*servers, holders);
    HasCommitIndex { at: Instant, server: Incarnation, commit_index: Index }
        => "at {at} {server} has {commit_name} {commit_index}";
    CommitIndexWas { index: Index }
        => "it was {index} before";
    CommitIndexIs { commit_index: Index }
        => "its {commit_name} is {commit_index}";
    AppliedUncommitted { index: Index }
        => "it applied index {index}";
    HasAppliedUncommitted { index: Index }
        => "it has applied through index {index}";
    LeadersCommitted { index: Index }
        => "leaders have only committed through index {index}";
    EntryIsNotCommitted { term: Term, committed_term: Term }
        => "its entry at that index has term {term}, but the committed entry has term {committed_term}";
    AppendInHand { request: Description, last_index: Index, leader_commit: Index }
        => "it was handling {}, which goes through index {last_index} and says that index {leader_commit} is \
            committed", words::request(request);
    LogBegins { at: Instant, server: Incarnation, index: Index, term: Term }
        => "at {at} the log of {server} begins after index {index} of term {term}";
    CommittedEntryThere { term: Term }
        => "the committed entry at that index is of term {term}";
    CommittedEntryIs { index: Index, term: Term }
        => "the committed entry at index {index} is of term {term}";
    LeaderHasAccepted { leader: Incarnation, term: Term, index: Index }
        => "{leader} leads term {term} and has accepted, or applied, index {index}";
    StoppedApplying { server: ServerId, index: Index, seconds: u64 }
        => "{server} has applied index {index}, and nothing after it for {seconds} s, although no server crashed, disconnected or reconnected, and no message was lost";
    Applied { server: Incarnation, command: String, index: Index, at: Instant }
        => "{server} applied {command} at index {index} at {at}";
    AppliedOutOfOrder { server: Incarnation, command: String, index: Index, at: Instant, next_index: Index }
        => "{server} applied {command} at index {index} at {at}, but index {next_index} was next";
    SnapshotLedBack { server: Incarnation, index: Index, at: Instant }
        => "{server} applied a snapshot through index {index} at {at}, which is older than its state";
    AppliedNothing { server: Incarnation }
        => "{server} had applied nothing since its start";
    RestoredSnapshot { server: Incarnation, index: Index, at: Instant }
        => "the service of {server} restored a snapshot through index {index} at {at}";
    AppliedIndex { server: Incarnation, index: Index, at: Instant }
        => "{server} applied index {index} at {at}";
    AppliedSnapshot { server: Incarnation, index: Index, at: Instant }
        => "{server} applied a snapshot through index {index} at {at}";

    // Snapshots of services

    SnapshotTaken { server: Incarnation, index: Index, at: Instant, bytes: usize, digest: String }
        => "{server} took a snapshot through index {index} at {at}: {bytes} bytes, digest {digest}";
    SnapshotApplied { server: Incarnation, index: Index, at: Instant, bytes: usize, digest: String }
        => "{server} applied a snapshot through index {index} at {at}: {bytes} bytes, digest {digest}";
    SnapshotRestored { server: Incarnation, index: Index, at: Instant, bytes: usize, digest: String }
        => "{server} restored a snapshot through index {index} at {at}: {bytes} bytes, digest {digest}";
    NobodyTookSnapshot { index: Index }
        => "no service took a snapshot through index {index} before";
    SavedTooMuch { server: Incarnation, bytes: usize, at: Instant, limit: usize }
        => "{server} saved {bytes} bytes of Raft's state at {at}; a snapshot is due at {limit} bytes";
    NoSnapshotSince { grace: Duration, commands: usize, index: Index, bytes: usize, allowed: usize }
        => "its service had applied {commands} commands ({bytes} bytes) since index {index}, and {grace:?} later still had not taken a snapshot; the limit is {allowed} bytes";
    GaveSnapshot { server: Incarnation, index: Index, at: Instant }
        => "the service of {server} gave its Raft a snapshot through index {index} at {at}";
    SnapshotsAreOff { server: Incarnation }
        => "{}, so there must be none", terms.choose("`max_raft_state` is `None`", "`maxraftstate` is -1");

    // Operations of clients

    ReturnedWithoutReply { client: ClientId, called: Instant, returned: Instant, requests: usize }
        => "{client} returned from an operation at {returned}; since the call at {called}, it had sent {} and got no reply",
            match *requests { 0 => "no request".to_owned(), 1 => "a request".to_owned(), _ => format!("{requests} requests") };
    NeverWritten { key: String }
        => "key {key:?} had a value that nobody wrote";
    TookEffectTwice { key: String }
        => "a write to key {key:?} took effect twice";
    LostUpdate { key: String }
        => "a write to key {key:?} was lost";
    MissedWrite { key: String }
        => "a read of key {key:?} missed a completed write";
    StaleRead { key: String }
        => "a read of key {key:?} returned a stale value";
    ImpossibleOrder { key: String }
        => "the writes to key {key:?} took effect in an impossible order";
    DifferentPasts { key: String }
        => "two reads of key {key:?} returned values that contradict each other";
    NoOrder { key: String }
        => "no order of the operations on key {key:?} explains their results";
    Read { read: ClientOperation }
        => "{}", read.as_read();
    Called { operation: ClientOperation }
        => "{operation} was called at {} and returned {}", operation.called, operation.end();
    OthersLeftOut { count: usize }
        => "and {count} earlier operations, some of which may be unrelated to the failure";
    PartRepeated {
        part: String, count: usize, written: usize, since_last_put: bool, write: Option<ClientOperation>
    }
        => "it has {part} {count} times, but was written {}{}{}", words::times(*written),
            if *since_last_put { " since the last Put" } else { "" }, words::writer(write.as_ref());
    PartNeverWritten { part: String, byte: usize }
        => "nothing that was called by then wrote {part}{}",
            if *byte > 0 { format!(", which it has from byte {byte} on") } else { String::new() };
    CalledOnlyLater { write: ClientOperation }
        => "{write} was called only at {}", write.called;
    ReadWithoutPut { read: ClientOperation, write: ClientOperation }
        => "{}, although {write} had returned {} and nothing wrote {} after it",
            read.as_read(), write.end(), read.value;
    ReadWithoutAppend { read: ClientOperation, write: ClientOperation }
        => "{}, without {write}, which had returned {}", read.as_read(), write.end();
    ReadShowsWrite { read: ClientOperation }
        => "{}, which contains that write", read.as_read();
    NoReadShowedWrite { write: ClientOperation }
        => "no read ever returned that write";
    NoLaterRead { write: ClientOperation }
        => "no later read shows whether that write was lost";
    ReadInWrongOrder { read: ClientOperation, first: ClientOperation, second: ClientOperation }
        => "{}, in which {first} comes before {second}", read.as_read();
    CalledAfterReturn { called: Instant, returned: Option<Instant> }
        => "the first of these writes was only called at {called}, but the second had returned {}",
            returned.map_or_else(|| "never".to_owned(), |returned| format!("at {returned}"));
    ReadLeadsBack { read: ClientOperation, earlier: ClientOperation }
        => "{}, although before that {}", read.as_read(), earlier.as_read();
    ReadsDiffer { byte: usize, one: String, other: String }
        => "from byte {byte} on, one value has {one} and the other has {other}";
    CannotBeOrdered { count: usize }
        => "these {count} operations have no order that fits both their times and their results";
    LinearizabilityUndecided { keys: usize }
        => "the search reached its limit before it could decide whether the results are linearizable";
    KeyUndecided { key: String, operations: usize, out_of_memory: bool }
        => "key {key}: {operations} operations, and the search used up its {}",
            if *out_of_memory { "memory" } else { "steps" };

    // The tester's checks of Raft

    NoAgreement { command: String, servers: usize }
        => "failed to reach agreement on {command}: {servers} servers should have applied it";
    Attempt { at: Instant, leader: ServerId, index: Index, term: Term, applied_by: Vec<ServerId> }
        => "at {at} {leader} accepted it at index {index} in term {term}; in the end, it was applied there by {}",
            if applied_by.is_empty() { "no server".to_owned() } else { format!("{applied_by:?}") };
    TesterWaited { time_ms: u64, attempt_ms: Option<u64> }
        => "the tester waited for {}{}", words::seconds(*time_ms),
            attempt_ms.map(|limit| format!(", and allows {} s for each attempt", limit as f64 / 1e3)).unwrap_or_default();
    NobodyClaimedToLead { servers: Vec<ServerId> }
        => "none of the connected servers {servers:?} ever claimed to lead";
    StartReturnedNoIndex { server: ServerId, returned: String }
        => "{server} claims to lead, but its Start returns the index {returned} instead of appending the command";
    CommittedButNotApplied { index: Index, servers: Vec<ServerId> }
        => "{servers:?} did not apply index {index}, although their own {commit_name} covers it";
    AppliedDifferently { server: ServerId, command: String, index: Index, other: ServerId, other_command: String }
        => "{server} has applied {command} at index {index}, where {other} has applied {other_command}";
    AppliedByTooFew { servers: usize, index: Index, expected: usize }
        => "only {servers} servers have applied index {index}; {expected} should have applied it";
    NobodyLed { servers: Vec<ServerId>, looks: usize }
        => "the tester asked the connected servers {servers:?} {looks} times, and {reported_state} never reported a leader";
    SeveralLead { servers: Vec<ServerId>, term: Term }
        => "{servers:?} all lead in term {term}";
    TermsDiffer { terms: Vec<(ServerId, Term)> }
        => "the servers are in different terms: {terms:?}";
    NobodyConnected {}
        => "no server is connected";
    LeadsWithoutMajority { leader: ServerId }
        => "{leader} leads, although it cannot reach a majority";
    LeadsWithoutCommands { leader: ServerId }
        => "{leader} leads, although it lacks commands that were committed before";
    NoneOfMajorityLed { seconds: u64, servers: Vec<ServerId>, beyond: Term, terms: Vec<(ServerId, Term)> }
        => "for {seconds} s none of {servers:?} led a term beyond {beyond}, although they are a majority and can \
            communicate: {}", words::in_terms(terms);
    StillLeads { leader: ServerId, term: Term, seconds: u64 }
        => "{leader} still leads term {term}, {seconds} s after it could hear of a higher one";
    TestNotEnded { limit: Duration }
        => "the test has not ended after {limit:?} of virtual time";
    TermTooLow { term: Term }
        => "the term is {term}, but must be at least 1";
    AppliedWithGap { server: ServerId, index: Index }
        => "{server} applied index {index} out of order: it has not applied index {}", index.saturating_sub(1);
    AppliedUnexpectedIndex { server: ServerId, index: Index, next_index: Index }
        => "{server} applied index {index} out of order: index {next_index} was expected";
    AppliedOtherCommand { server: ServerId, command: String, index: Index, other: ServerId, other_command: String }
        => "{server} applied {command} at index {index}, where {other} had applied {other_command}";
    AppliedImpossibleIndex { server: ServerId, index: Index }
        => "{server} applied index {index}, which no log has";
    GivenEmptySnapshot { server: ServerId }
        => "{server} was given an empty snapshot";
    GivenForeignSnapshot { server: ServerId, bytes: usize }
        => "{server} was given a snapshot of {bytes} bytes that no service made";
    GivenWrongSnapshot { server: ServerId, wanted_index: Index, index: Index }
        => "{server} was given a snapshot for index {wanted_index} that is one for index {index}";
    CommittedTooEarly { servers: usize, command: String, index: Index }
        => "{servers} servers have applied {command} at index {index}";
    NothingWasSubmitted {}
        => "no command had been submitted at that index";
    NoMajority {}
        => "these servers could not reach a majority";
    OnlyEarlierTermThere {}
        => "the leader has only an entry of an earlier term there (§5.4.2)";
    OnlyMinorityCanHaveIt {}
        => "only two of five servers can have that entry";
    OtherCommandApplied { command: String, index: Index, expected: String }
        => "{command} was applied at index {index}; expected {expected}";
    NoLaterLeader { term: Term, looks: usize }
        => "the tester asked {looks} times, and no server was the leader of a term after {term}";
    BackgroundNotEnded { time: Duration }
        => "the test steps in the background have not ended {time:?} later";
    InStep { line: usize, step: String }
        => "the test had reached its step `{step}` (line {line} of the test's script)";
    WrongIndex { index: Index, expected_index: Index }
        => "the command is at index {index}, expected {expected_index}";
    CommandRejected { leader: ServerId }
        => "the leader {leader} rejected a command";
    AcceptedAtWrongIndex { leader: ServerId, index: Index, first_index: Index, last_index: Index }
        => "{leader} accepted the command at index {index}, expected {}", words::range(*first_index, *last_index);
    TermKeptChanging { tries: u64 }
        => "the test tried several times, but the term changed during every attempt";
    AcceptedCommandMissing { command: u64, term: Term, applied: Vec<u64> }
        => "command {command} was accepted in term {term} but is missing in {applied:?}";
    UnknownCommand { command: String, index: Index }
        => "{command}, applied at index {index}, is not one of the integers submitted";
    AppliedInOtherOrder { submitted: Vec<u64>, applied: Vec<u64> }
        => "{submitted:?} were submitted in this order, but {applied:?} were applied";
    CommittedCommandMissing { command: u64, commands: u64 }
        => "a client saw {command} committed, but it is not among the {commands} commands applied in the end";
    IndexFellBack { before: Index, index: Index }
        => "the log ended at index {before} before the crash, and the next command went to index {index}";
    TooManyBytes { bytes: u64, allowed: u64 }
        => "{bytes} bytes were sent; {allowed} are allowed";
    ElectionCalls { calls: u64, allowed: u64 }
        => "{calls} RPCs were handled until the first leader was seen; 1 to {allowed} are allowed";
    AgreementCalls { calls: u64, commands: u64, allowed: u64 }
        => "{calls} RPCs were handled for {commands} commands; {allowed} are allowed";
    IdleCalls { calls: u64, allowed: u64 }
        => "{calls} RPCs were handled in one second without commands; {allowed} are allowed";
    LogNotCompacted { bytes: usize, limit: usize }
        => "a server has saved a state of {bytes} bytes; with its log compacted it must be below {limit}";

    // The tester's checks of the service

    CallNotReturned { client: ClientId, operation: String, key: String, called: Instant }
        => "{client}'s {operation}({}), called at {called}, has not returned",
            if key.is_empty() { String::new() } else { format!("{key:?}") };
    NorOtherCalls { count: usize }
        => "the calls of {count} other clients have not returned either";
    MadeWithoutRaft { server: Incarnation }
        => "{server} was made without a Raft: nobody called `boot.raft.start()`";
    SavedForeignSnapshot { server: ServerId, bytes: usize }
        => "{server} has saved a snapshot of {bytes} bytes that no server's service passed to Raft";
    ReadOtherValue { client: ClientId, value: String, key: String, expected: String }
        => "{client} read {value:?} of key {key:?}; it must be {expected:?}";
    ReadOldValue { client: ClientId, value: String, expected: String }
        => "{client} read {value:?}, but {expected:?} was written before it asked";
    ReadOtherThanOwn { client: ClientId, key: String, characters: usize, read: Option<String>, written: Option<String> }
        => "{client} read its own key {key}, which nobody else writes: after the first {characters} characters, it \
            read {} and had written {}", words::or_nothing(read.as_ref()), words::or_nothing(written.as_ref());
    AppendMissing { value: String }
        => "{value:?} was appended, but is missing in the value that was read";
    AppendRepeated { value: String, count: usize }
        => "{value:?} was appended once, but the value that was read contains it {count} times";
    AppendMisplaced { value: String }
        => "{value:?} was appended after all earlier ones, but comes before one of them";
    MinorityAnswered { operation: String, minority: Vec<ServerId>, majority: Vec<ServerId> }
        => "a {operation} returned although its client could only reach the minority {minority:?}, which cannot know what {majority:?} committed";
    UnfinishedAfterPartition { operation: String, time: Duration }
        => "a {operation} that waited for the end of the partition has not returned {time:?} after it";
    UnfinishedWithoutFaults { operation: String, client: ClientId, time: Duration }
        => "a {operation} of {client} has not returned after {time:?} without faults";
    UnfinishedAfterFaults { time: Duration }
        => "a client's call has not returned {time:?} after the last fault";
    UnfinishedBesideOldFollower { follower: ServerId, time: Duration }
        => "a client's call has not returned after {time:?}, although only the follower {follower} was cut off from its peers; \
            clerks could still reach {follower}";
    ReadsUnfinished { client: ClientId, time: Duration }
        => "{client} has not finished reading its keys after {time:?}";
    TooSlow { operations: usize, time: Duration, allowed: Duration }
        => "{operations} operations took {time:?}, but {allowed:?} is the maximum";
    SnapshotTooLarge { bytes: usize, allowed: usize }
        => "a server has saved a snapshot of {bytes} bytes; the test only stores one short value, and allows {allowed}";
    SnapshotUnwanted { bytes: usize }
        => "a server has saved a snapshot of {bytes} bytes, but there must be none";
    StateTooLarge { bytes: usize, allowed: usize }
        => "a server has saved {bytes} bytes of Raft's state; {allowed} is the maximum";
    CallsOfClerks { calls: u64, operations: u64, allowed: u64 }
        => "clerks made {calls} calls for {operations} operations, although the leader did not change; {allowed} are \
            allowed";
    CallsWithoutLeader { clerks: u64, calls: u64, time: Duration, allowed: u64 }
        => "{clerks} clerks made {calls} calls in {time:?} while nobody led; {allowed} are allowed";

    // The shard controller

    ShowedConfiguration { client: ClientId, configuration: String, at: Instant }
        => "{client} got {configuration} at {at}";
    ConfigurationChanged { before: String, configuration: String }
        => "{before} was followed by {configuration}";
    OtherConfiguration { configuration: String, expected: String }
        => "a Query returned {configuration}; expected {expected}";
    OtherGroups { number: u64, groups: Vec<u64>, expected: Vec<u64> }
        => "configuration {number} has the groups {groups:?}; expected {expected:?}";
    OtherServers { number: u64, gid: u64, servers: Vec<String>, expected: Vec<String> }
        => "in configuration {number}, group {gid} has the servers {servers:?}; expected {expected:?}";
    ShardWithoutGroup { number: u64, shard: usize, gid: u64 }
        => "in configuration {number}, shard {shard} is at group {gid}, which does not exist there";
    ShardsUneven { number: u64, fullest: u64, most: usize, emptiest: u64, fewest: usize }
        => "in configuration {number}, group {fullest} has {most} shards and group {emptiest} has {fewest}: they may \
            differ by at most one";
    ShardsMoved { moved: usize, allowed: usize }
        => "{moved} shards changed their group; {allowed} are enough";
    ShardNotThere { number: u64, shard: usize, gid: u64, expected: u64 }
        => "in configuration {number}, shard {shard} is at group {gid}, and was moved to group {expected}";
    NumberNotRaised { shard: usize, gid: u64, number: u64 }
        => "shard {shard} was moved to group {gid}, and the newest configuration is still {number}";
    ShardLeftGroup { shard: usize, before: u64, gid: u64, number: u64 }
        => "in configuration {number}, shard {shard} is at group {gid}; it was at group {before} before, although neither group needed to gain or lose a shard";
    CallReturned { call: ClientOperation, result: String }
        => "{call} {} returned{}{result}", call.interval(), if result.is_empty() { "" } else { " " };
    ResultExpected { expected: String }
        => "the test expects {expected}";
    VersionWrittenTwice { key: String, version: u64 }
        => "two writes have both made version {version} of key {key:?}";
    VersionWithoutPut { key: String, version: u64 }
        => "no Put has made version {version} of key {key:?} with this value";
    RefusedPutTookEffect { key: String }
        => "a Put of key {key:?} took effect although it was refused: after a second try, ErrVersion must become ErrMaybe";
    OldVersionAccepted { key: String }
        => "a Put of key {key:?} succeeded with a version that the key no longer had";
    LockHeldTwice { lock: String }
        => "two clients hold the lock {lock:?} at once";
    CountRepeated {}
        => "a later increment did not return a higher count: a server has lost state, or returned an old reply";
    ReplyToOtherRequest {}
        => "Submit returned the reply to another request";
    StageTooEarly { client: ClientId, stage: String, missing: String, shard: u64, number: u64, at: Instant }
        => "{client} asked for {stage} of shard {shard} with number {number} at {at}, before any group had answered its {missing}";
    PutsCounted { version: u64, successes: u64, maybes: u64 }
        => "the key has version {version}, after {successes} Puts with OK and {maybes} with ErrMaybe";
    NoLeaderKnown { gid: u64 }
        => "the test cannot find the leader of group {gid}; it asks GetState, or in the 2026 labs the clerk's method Leader";
    ChangeWithoutEffect { gid: u64, joins: bool }
        => "ChangeConfigTo has returned, but Query says that group {gid} has not {}", if *joins { "joined" } else { "left" };
    NeverMaybe {}
        => "no Put has returned ErrMaybe, although replies were lost";
    NoSubmitSucceeded { time: Duration }
        => "for {time:?}, Submit did not return OK on any server";
    CountsDiffer { counts: Vec<u64>, expected: u64, servers: usize }
        => "the servers have the counts {counts:?}, but {servers} of them should have {expected}";
    HeapsGrew { server: u64, clerks: u64 }
        => "{}", words::heap_shares(*server, *clerks);
    HeapGrew { bytes: u64, allowed: u64 }
        => "the live heap grew by {bytes} bytes, but at most {allowed} are allowed";
    NotEndedInTime { what: String, time: Duration }
        => "{what} has not ended within {time:?}";
    EndedTooEarly { what: String }
        => "{what} has ended, although no majority could be reached";
    AllKeysServed { gid: u64 }
        => "all keys could be read while group {gid} was down";
    SnapshotsGrew { before: usize, after: usize, allowed: usize }
        => "the snapshots had {before} bytes before the shards moved, and {after} afterwards, but may only grow by {allowed}";
    TooFewReads { reads: usize, least: usize }
        => "only {reads} reads of shards that do not move have returned; at least {least} are required";
    NoOrderOfRequests {}
        => "no order of the requests explains the configurations";
    RequestToController {
        client: ClientId, request: String, called: Instant, returned: Option<Instant>, result: Option<u64>
    }
        => "{client}'s {request}, called at {called}, {}", words::came_back(*returned, *result);
    ChangeRepeated { request: String, number: u64 }
        => "configuration {number} is the result of {request}, which had already taken effect";
    ChangeUnexplained { number: u64 }
        => "configuration {number} contains a change that no client asked for";

    // The sharded service

    ServedShard { server: Incarnation, gid: u64, shard: usize, since: Instant }
        => "{server} of group {gid} serves shard {shard} since {since}";
    AwaitedShard { server: Incarnation, gid: u64, shard: usize, since: Instant }
        => "{server} of group {gid} has waited for the data of shard {shard} since {since}, although all servers are up";
    KeptShard { server: Incarnation, gid: u64, shard: usize, since: Instant }
        => "{server} of group {gid} has the data of shard {shard}, which it stopped serving at {since}; another group \
            serves it";
    KeysServed { keys: Vec<usize>, expected: usize }
        => "one of two groups is down, and the keys {keys:?} were read; {expected} keys belong to the other group";
    ShardsNotDeleted { bytes: usize, allowed: usize }
        => "all servers together have saved {bytes} bytes; the test allows {allowed}, because groups must delete the \
            shards that they gave away";
    ShardNotServed { key: usize, time: Duration }
        => "key {key} could not be read and written within {time:?}, although its group has its shard";

    // Panics, deadlocks and limits

    CheckAlsoFailed { check: String }
        => "the test's own check `{check}` also failed:";
    Panicked { who: String, restarted: bool, place: String, message: String }
        => "{who} panicked at {place}: {message}";
    NotWritten { text: String }
        => "{text}";
    WriteThis { place: String }
        => "write this at {place}";
    TaskAtWork { spawned: String }
        => "the {task} that was spawned at {spawned} was running";
    BorrowHeld { place: String }
        => "the RefCell that is needed at {place} is held by a task that waits: a borrow lives across an `.await`, \
            which with locks would be a deadlock";
    CalledBack { place: String }
        => "no other task of the server waits, so it is a call back into the server at {place}, while a caller of it \
            still borrows the RefCell";
    CalledBackOrHeld { place: String }
        => "it is either a call back into the server at {place}, while a caller of it still borrows the RefCell, or \
            a borrow that lives across an `.await`, which with locks would be a deadlock";
    ClippyNamesBorrows {}
        => "`cargo clippy` names each borrow that lives across an `.await` (await_holding_refcell_ref)";
    TaskIsReady { groups: Vec<(String, usize)>, spawned: String }
        => "{}: the {task} spawned at {spawned} is ready to continue", words::groups(groups);
    TaskWaits { groups: Vec<(String, usize)>, spawned: String, waits_for: Option<String>, place: Option<String> }
        => "{}: the {task} spawned at {spawned} {}",
            words::groups(groups), words::waits(waits_for.as_ref(), place.as_ref());
    MoreLeftOut { count: usize }
        => "and {count} more";
    ServersDeadlocked { servers: Vec<Incarnation> }
        => "every {task} of {} is blocked: none is ready, sleeps, or waits for a reply, and no timer runs \
            that could start an election", words::list(servers);
    Blocked { server: Incarnation, task: String, place: String }
        => "{server}: {task} at {place}";
    NoticedBy { rule: String }
        => "noticed by: {rule}";
    NothingCanHappen { scenario: String }
        => "the scenario `{scenario}` waits, but nothing can ever happen again: no {task} is ready and no timer runs";
    TaskSpins { spawned: String, waits_for: Option<String>, place: Option<String> }
        => "the {task} that was spawned at {spawned} {} and never lets the clock advance",
            words::spins(waits_for.as_ref(), place.as_ref());
    LimitReached { limit: String, who: String }
        => "{} (limit {limit}, reached while {who} was running)", words::limit(limit);
    TasksSpawned { count: usize, place: String }
        => "{count} {task}s were spawned at {place}";
    CallsInFlight { count: usize, place: String }
        => "{count} calls in flight were made at {place}";
    StepTooLong { seconds: u64, is_processor_time: bool }
        => "the code ran for more than {seconds} s of {} time without waiting, so the run was aborted: look for {endless}",
            if *is_processor_time { "processor" } else { "real" };
    AtWork { who: Option<String>, spawned: Option<String>, steps: u64 }
        => "{} was running, {}, after {steps} polls", who.as_deref().unwrap_or("raftlab itself"),
            spawned.as_ref().map_or_else(|| format!("in a call from outside of any {task}"),
                |place| format!("in the {task} spawned at {place}"));

    // Goroutines

    DataRace { variable: String }
        => "two goroutines use {variable}, and no lock or channel orders their accesses";
    Accessed { writes: bool, encodes: bool, place: String, function: String, locks: Vec<String> }
        => "{} at {place} in {function}, holding {}",
            if *writes { "written" } else if *encodes { "encoded" } else { "read   " },
            if locks.is_empty() { "no lock".to_owned() } else { locks.join(" and ") };
    CommandChanged { index: Index, before: String, now: String, place: String }
        => "the command at index {index} was `{before}`, and is now `{now}`: it shares memory with the service, which \
            takes it at {place}";
    NestedLocks { function: String, outer: String, inner: String, place: String }
        => "{function} takes {inner} at {place}, holding {outer}";
    EndedWithLock { function: String, lock: String, place: String }
        => "{function} took {lock} at {place}, and its goroutine has returned without unlocking";
    WaitsWithLock { function: String, waits_for: String, place: String, lock: String, taken: String }
        => "{function} waits for {waits_for} at {place}, holding {lock} since {taken}";
    TookLockLongAgo { function: String, lock: String, place: String, time: Duration }
        => "{function} took {lock} at {place}, and still has it {:.1} s later", time.as_secs_f64();
    SleepsWithLock { function: String, place: String }
        => "its goroutine now sleeps at {place} in {function}";
    WaitsForLock { function: String, lock: String, place: String, count: usize }
        => "{function} waits for {lock} at {place}{}", if *count > 1 { format!(" ({count} goroutines)") } else { String::new() };
    BusyWaiting { function: String, place: String }
        => "a loop executes {place} in {function} thousands of times without sleeping or blocking";
    RunsAfterKill { function: String, place: String, time: Duration }
        => "{} ms after Kill, a loop still executes {place} in {function}", time.as_millis();
    GoroutinesPileUp { count: usize, age: Duration, function: String, place: String, started: Option<String> }
        => "{count} goroutines{} are older than {age:?}, and wait at {place} in {function}",
            started.as_ref().map_or_else(String::new, |started| format!(" from {started}"));
    Stalled { server: Incarnation, time: Duration, after: Option<String>, place: String, arrived: Option<String> }
        => "{server} waited {:.1} ms {} {place}{}", time.as_secs_f64() * 1e3,
            after.as_ref().map_or_else(|| "at".to_owned(), |after| format!("between {after} and")),
            arrived.as_ref().map_or_else(String::new, |arrived| format!(", and {arrived} arrived"));

    // Gob

    LowerCaseField { owner: String, field: String, place: String, used: Option<String> }
        => "gob leaves out {owner}.{field}, because its name does not begin with a capital letter";
    TypeNotRegistered { name: String, place: String }
        => "gob cannot encode a {name} in an interface: call labgob.Register with a value of this type first";
    ReplyReused { field: String, place: String }
        => "{field} still has its value of an earlier reply: the new value is zero, and gob does not send zeros";

    // The account of a period in which a test waited in vain

    LeadersInPeriod { time_ms: u64, elections: usize, leaders: usize, longest_ms: u64 }
        => "the last {} had {} and {}; no leader lasted more than {}", words::seconds(*time_ms),
            words::count(*elections, "election"), words::count(*leaders, "leader"), words::seconds(*longest_ms);
    PeriodWithoutLeader { time_ms: u64, elections: usize }
        => "the last {} had {} and no leader", words::seconds(*time_ms), words::count(*elections, "election");
    LedWholePeriod { leader: ServerId, term: Term, time_ms: u64 }
        => "{leader} led term {term} for the whole {}", words::seconds(*time_ms);
    DeposedAfterSilence { leaders: usize, shortest_ms: u64, longest_ms: u64 }
        => "{} deposed by a follower that had heard nothing from the leader for {} ms", words::leaders_were(*leaders),
            words::between(*shortest_ms, *longest_ms);
    HeartbeatsApart { gap_ms: u64, timeout_ms: u64 }
        => "heartbeats are {gap_ms} ms apart{}", words::heartbeat_margin(*gap_ms, *timeout_ms);
    DeposedAfterRequest { leaders: usize, refused: usize, shortest_ms: u64, longest_ms: u64 }
        => "{} deposed by a follower only {} ms after it had got a request of the leader{}", words::leaders_were(*leaders),
            words::between(*shortest_ms, *longest_ms), words::refused_share(*refused, *leaders);
    DeposedUnheard { leaders: usize }
        => "{} deposed by a server that no request of the leader had reached yet", words::leaders_were(*leaders);
    MajorityWithoutLeading { elections: usize }
        => "in {}, the candidate got a majority of the votes, but did not lead", words::count(*elections, "election");
    MostVotes { votes: usize, servers: usize }
        => "no candidate got more than {votes} of {servers} votes before its term ended";
    SameRefusals { follower: ServerId, index: Index, refusals: usize, leaders: usize }
        => "{follower} refused {refusals} requests of {} with the same previous index {index}, and accepted no entry from there on",
            words::count(*leaders, "leader");
    BackedUpSlowly { leader: ServerId, follower: ServerId, from: Index, to: Index, steps: usize, usual_step: u64, time_ms: u64 }
        => "for {follower}, {leader} needed {} and {steps} steps to back up from index {from} to {to}, usually by {usual_step} at a time",
            words::seconds(*time_ms);
    WaitedForIndex { index: Index, leader: ServerId, applied: Index }
        => "the tester last waited for index {index}; {leader} has applied the log through index {applied}";
    FollowersStopped { followers: Vec<ServerId>, confirmed: Index, commit: Index, applied: Index }
        => "{} confirmed the log through index {confirmed}, heard of commit index {commit}, and applied through index {applied}",
            words::list(followers);
    FollowerAnswered { follower: ServerId, requests: usize, refused: usize, applied: Index }
        => "{follower} answered {} of this leader{}, and applied through index {applied}", words::count(*requests, "request"),
            if *refused > 0 { format!(", refused {refused} of them") } else { String::new() };
    AppliedTooLate { server: ServerId, index: Index, after_ms: u64 }
        => "{server} applied index {index} only {} after the tester had submitted it, which was too late", words::seconds(*after_ms);

    // Nondeterminism

    RunsDiffer { first: String }
        => "the same seed gave two different runs, so something other than `ctx` affects them; the first one {first}";
    DifferenceNotRepeated {}
        => "two more runs did not differ, so this does not happen every time";
    LineOfBoth { line: String }
        => "both:  {line}";
    LineOfOne { line: Option<String> }
        => "once:  {}", words::line(line.as_ref());
    LineOfOther { line: Option<String> }
        => "again: {}", words::line(line.as_ref());
    SourcesUnknown {}
        => "look for iteration over a HashMap or HashSet, threads, the wall clock, random numbers that do not come \
            from `ctx`, and statics";
    NothingSuspicious {}
        => "no code in `src` is known to cause this; check the libraries that it uses";
    Suspect { place: String, reason: String, does: String }
        => "suspect: {place} {does}";

    // Processes that play submissions

    ProcessExited { code: i32, during_run: bool }
        => "the process ended with exit code {code}{}", words::during(*during_run);
    ProcessKilled { during_run: bool }
        => "the process was killed{}, and not by raftlab: perhaps the system had no memory left",
            words::during(*during_run);
    ProcessSignalled { signal: i32, during_run: bool }
        => "the process was terminated by signal {signal}{}", words::during(*during_run);
    ProcessEnded { during_run: bool }
        => "the process ended{}", words::during(*during_run);
    ProcessSaid { text: String }
        => "it said: {text}";
    ProcessIdle { seconds: u64, during_run: bool }
        => "the process has done nothing for {seconds} s of real time; {} was aborted", words::run(*during_run);
    MemoryUsed { mebibytes: u64 }
        => "the submission used more memory than the limit of {mebibytes} MiB";
    GivenUp { seconds: u64, is_processor_time: bool, during_run: bool }
        => "{} was aborted after {seconds} s of {} time", words::run(*during_run),
            if *is_processor_time { "processor" } else { "real" };
    InvalidAnswer { problem: String }
        => "the process of this run did not send a valid answer: {problem}";
    NeverPlayed {}
        => "the submission failed before its first run";
    ProcessorTimeSpent { limit: String }
        => "all runs of this submission together have used {limit} of processor time; the remaining runs were skipped";
    ServiceMissing {}
        => "this test needs a key/value service, but the submission has none: {}", terms.how_to_add(".with_kv(…)");
    ControllerMissing {}
        => "this test needs a shard controller, but the submission has none: {}", terms.how_to_add(".with_controller(…)");
    ShardedServiceMissing {}
        => "this is a test of a sharded key/value service, and the submission has none: {}",
            terms.how_to_add(".with_controller(…).with_shards(…)");
    SnapshotsMissing {}
        => "this test needs snapshots, but the submission is for an edition without them";
    LabMissing { name: String }
        => "this is a test of the {name} in Go, and the submission has none, or has not started it";
    StateNotShown {}
        => "the servers do not show their state, which this lab requires: in Rust, implement `Raft::inspect`; for a Go solution, `raftlab doctor` says which fields raftlab does not recognise, and why";
    Shortened { text: String }
        => "{text}";
    /// A sentence from a stored result that has no typed facts, with the instants that it mentions.
    Migrated { text: String, instants: Vec<Instant> }
        => "{text}";

    CommittedUpToTerm { term: Term, index: Index }
        => "the leaders up to term {term} have only committed through index {index}";
    HastyElections { elections: u64, since: Instant, at: Instant, term: Term }
        => "it started {elections} elections from {since} to {at}, the last one for term {term}";
    MajorityAcknowledged { index: Index, term: Term, at: Instant }
        => "a majority had acknowledged index {index} of the leader's term {term} at {at}";
    OnlyCommitted { commit_index: Index, at: Instant }
        => "at {at}, the leader has only committed through index {commit_index}";
    LeaderSilent { leader: Incarnation, follower: ServerId, since: Instant, at: Instant }
        => "the leader has sent this follower nothing from {since} to {at}, and was not waiting for a reply from it";
    SnapshotsSince { snapshots: u64, since: Instant, first_index: Index }
        => "its service has taken {snapshots} snapshots since {since}, from index {first_index} on";
    StateNeverShrank { first_size: usize, size: usize }
        => "the saved state has never become smaller, and has grown from {first_size} to {size} bytes";
    SendsSnapshotSince { term: Term, index: Index, since: Instant }
        => "the leader of term {term} has been sending the snapshot through index {index} since {since}";
    SnapshotAnswers { answers: usize, at: Instant }
        => "the follower has answered it {answers} times, last at {at}";
    LeftTermOfCall { server: Incarnation, term: Term, at: Instant }
        => "its server led term {term} then, and has left this term at {at}";
    NothingSubmitted { since: Instant }
        => "it has led since {since}, and its service has not submitted any command to Raft";
    InheritedUncommitted { commit_index: Index, last_index: Index }
        => "so it has only committed through index {commit_index} of {last_index}";
    ClientStillAsks { client: ClientId, since: Instant }
        => "{client} has waited since {since}, and keeps retrying with this leader";
    SnapshotAtOtherIndex { server: Incarnation, index: Index, applied_index: Index }
        => "{server} took a snapshot through index {index}, but has applied through {applied_index}";
    ReplicasDiffer {
        index: Index, path: String, at: Instant,
        server: Incarnation, value: Option<String>, other: Incarnation, other_value: Option<String>
    }
        => "replicas differ after index {index}: {path} is {} on {server}, but {} on {other}",
            value.as_deref().unwrap_or("missing"), other_value.as_deref().unwrap_or("missing");
    FieldNotRestored { server: Incarnation, index: Index, path: String, is_left_over: bool, at: Instant }
        => "{server} restored the snapshot through index {index}, but {} {path}",
            if *is_left_over { "still has" } else { "not" };
    FieldWritten { server: Incarnation, path: String, value: Option<String>, index: Option<Index>, at: Instant }
        => "{server} {}{}",
            value.as_ref().map_or_else(|| format!("removed {path}"), |value| format!("set {path} to {value}")),
            index.map(|index| format!(" at index {index}")).unwrap_or_default();
    Unconfirmed { variables: Vec<String> }
        => "this is only a warning: raftlab could not confirm that it reads {} from the right field; see `raftlab doctor`",
            variables.join(" and ");
    AlreadyCommitted { index: Index }
        => "this is only a warning: entry {index} was already committed, so nothing can be lost this time";
    TimerRestarted { at: Instant, server: Incarnation }
        => "at {at} {server} restarted its election timer";
    TimerKeptRunning {}
        => "it did not restart its election timer";
    SlowMachine { stalls: usize, latency: Duration }
        => "this is a rerun with scheduling delays, as on a busy computer: messages take up to {latency:?}{}",
            if *stalls > 0 { format!(", and goroutines stall ({stalls} so far)") } else { String::new() };
    LastStall { server: ServerId, at: Instant, time: Duration, line: String }
        => "the last stall on {server} began at {at}: a goroutine lost the processor for {:.1} ms at {line}",
            time.as_secs_f64() * 1e3;
    EnvironmentLacks { lacks: String }
        => "the server needed {lacks}, which raftlab does not provide in WebAssembly; the native code may pass";
    AppendContradicts { client: ClientId, key: String, position: usize }
        => "the value that an Append of {client} has returned for {key:?} contradicts an earlier Append's, from byte {position} on";
    RequestStorm { server: Incarnation, to: ServerId, method: String, count: usize, since: Instant }
        => "{server} has sent {to} {count} requests such as {method} since {since}, far more than the submitted commands need";
    GoroutineStorm { count: usize, place: String, started: String }
        => "{count} goroutines have started within a second and not ended, the last one at {started}";
    StormEndedRun {}
        => "raftlab ended the run early; with `--rules none`, it runs until the test passes or fails";
    EvenCluster { servers: usize }
        => "this test has {servers} servers, so a majority is {}; the course never uses an even number", servers / 2 + 1;
    ShardNotDeleted { shard: u64, gid: u64, number: u64, since: Instant }
        => "group {gid} has answered no request to delete shard {shard}, which it gave away for configuration {number} by {since}";
    KillWaits { place: String, time: Duration }
        => "after {} ms, Kill still waits at {place}; the course's tester cannot go on until it returns", time.as_millis();
    DrawnOptions { options: Vec<String> }
        => "this run has the options {}", options.join(", ");
    ReadMissed { server: ServerId, number: u64, began: Instant, index: Index, needed_index: Index }
        => "read {number} on {server} only sees the log through index {index}, but when it began at {began}, a server had applied index {needed_index}";
    ReadNotEnded { server: ServerId, number: u64, time: Duration }
        => "read {number} on {server} has not ended after {time:?} without faults";
    NotTransferred { leader: ServerId, to: ServerId, time: Duration }
        => "{leader} was asked to transfer its leadership, but {to} has not led within {time:?} without faults";
    NotElected { server: ServerId }
        => "{server} should become the leader, but it began no election. It must be up and connected, and a library with \
            pre-votes needs the feature `transfers`";
    MembersNotChanged { wanted: String, time: Duration }
        => "after {time:?} without faults, the members are not the requested ones: {wanted}";
    MembersNotSettled { time: Duration }
        => "after {time:?} without faults, the members have not agreed on one configuration and a command";
    HasMembers { server: ServerId, members: String }
        => "{server} has the members {members}";
    CampaignedWithoutVote { server: ServerId, term: Term }
        => "{server} has begun an election in term {term}, although it knows that it is no voter";
    MostlyComputed { server: Incarnation, time: Duration, of: Duration, function: Option<String> }
        => "{server} was computing for {:.1} s of the last {of:?}{}", time.as_secs_f64(),
            function.as_ref().map(|function| format!(", mostly in {function} and the functions that it calls")).unwrap_or_default();
    AppliedAfterKill { server: Incarnation, index: Index, time: Duration, is_gap: bool }
        => "{server} applied index {index} {:.1} ms after Kill{}", time.as_secs_f64() * 1e3,
            if *is_gap { "; this edition's tester counts that for the restarted server, which has not applied the previous index" } else { "" };
    MissedDuty { duty: String, step: String }
        => "{step}";
    DutyDemands { demand: String, source: String }
        => "{source} requires: {demand}";
    StartedInRole { server: Incarnation }
        => "{server} has just started, but not as a follower";
    ResignedInOwnTerm { at: Instant, term: Term }
        => "at {at} it is a follower, but still in term {term}: only a higher term ends a leadership";
    NothingNew { since: Instant, time: Duration }
        => "for at least {time:?} after {since}, no call returned and the servers' answers did not change, although the tester added no fault";
    TwoReadings { variable: String, field: String, other: String, setting: String }
        => "`{field}` and `{other}` both behave like {variable}, but differ in this run; if `{field}` is right, write \
            `\"{setting}\" = \"{variable}\"` below `[names]` in raftlab.toml";
    GuessedField { variable: String, field: String, setting: String }
        => "raftlab reads {variable} from `{field}` only because of its name; to choose another field, name it below `[names]` in \
            raftlab.toml, as in `\"{setting}\" = \"{variable}\"`";
    HangEndedRun {}
        => "raftlab ended the run here as a hang; plain `raftlab test` lets it run to the test's time limit";
    UsesAtomic { line: String }
        => "{line} uses sync/atomic, which only helps if every access does";
    /// A sentence of a user's own test.
    TestSaid { text: String }
        => "{text}";
}
