//! The released kinds of facts.

use std::time::Duration;

use crate::base::{ClientId, Incarnation, Index, Instant, ServerId, Term};
use crate::fact::{CallId, Claim, ClientOperation, internal as own};
use crate::trace::{Description, Role, RpcKind};

macro_rules! released {
    ($($kind:ident { $($field:ident: $type:ty),* })*) => {
        /// A statement about a run, with typed fields. Its `Display` form is a sentence for people.
        #[derive(Clone, PartialEq, Eq)]
        #[expect(missing_docs, reason = "the sentences describe the kinds and their fields")]
        pub enum Fact {
            $($kind { $($field: $type),* },)*
        }

        impl Fact {
            /// Every kind of fact, with the names of its fields and of their parts.
            pub const KINDS: &'static [(&'static str, &'static [(&'static str, &'static [&'static str])])] =
                own::Fact::KINDS.split_at([$(stringify!($kind)),*].len()).0;
        }

        impl From<own::Fact> for Fact {
            fn from(fact: own::Fact) -> Fact {
                match fact.downgraded() {
                    $(own::Fact::$kind { $($field),* } => Fact::$kind { $($field),* },)*
                    later => unreachable!("{} must follow `Migrated` in the table of facts", later.kind()),
                }
            }
        }

        impl From<Fact> for own::Fact {
            fn from(fact: Fact) -> own::Fact {
                match fact {
                    $(Fact::$kind { $($field),* } => own::Fact::$kind { $($field),* },)*
                }
            }
        }
    };
}

released! {
    BecameLeader { leader: Incarnation, term: Term, at: Instant }
    LedUntilThen { leader: Incarnation, term: Term }
    LeadsTerm { leader: Incarnation, term: Term }
    ReportedTerm { server: Incarnation, term: Term, at: Instant }
    NotRestarted { server: Incarnation }
    TermsRose { rise: Term }
    LeaderlessSinceStart { at: Instant, servers: Vec<ServerId>, all: usize }
    LeaderlessSinceFailure { failed: ServerId, at: Instant, servers: Vec<ServerId>, all: usize }
    LeaderlessSinceConnection { connected: ServerId, at: Instant, servers: Vec<ServerId>, all: usize }
    LeaderlessSinceReport { server: ServerId, term: Term, at: Instant, servers: Vec<ServerId>, all: usize }
    LeaderlessSinceReliable { at: Instant, servers: Vec<ServerId>, all: usize }
    StillNobodyServes { seconds: u64, terms: Vec<(Incarnation, Term)> }
    LedUndisturbed { leader: Incarnation, term: Term }
    WentToTermUndisturbed { server: Incarnation, term: Term, at: Instant }
    GaveUpLeadership { server: Incarnation, at: Instant }
    DeadlineWasAhead { deadline: Instant }
    LastAnsweredSnapshot { at: Instant }
    HadReportedTerm { server: Incarnation, term: Term, call: CallId, sender: Incarnation, at: Instant }
    GrantedOldRequest { at: Instant, term: Term }
    RequestArrived { call: CallId, sender: Incarnation, server: Incarnation, at: Instant, term: Term }
    IgnoredTerm { server: Incarnation, at: Instant, term: Term }
    AnsweredWithTerm { server: Incarnation, call: CallId, sender: Incarnation, at: Instant, term: Term }
    WasInTerm { term: Term }
    ReportedState { at: Instant, server: Incarnation, term: Term, leads: bool }
    ShowedState { term: Term, role: Role }
    WasInRole { server: Incarnation, role: Role, term: Term }
    TookRoleWithoutOwnVote { at: Instant, role: Role, term: Term, voted_for: Option<ServerId> }
    LeaderCampaigned { at: Instant, term: Term }
    CampaignedInSameTerm { at: Instant, term: Term }
    LedWithoutCampaign { at: Instant, term: Term }
    RequestInHand { request: Description }
    AnsweredLeaderInTerm { at: Instant, server: Incarnation, term: Term }
    StillCandidate { term: Term }
    Vote { voter: Incarnation, candidate: ServerId, term: Term, at: Instant }
    VotesReceived { servers: usize, voters: Vec<ServerId> }
    VotesWithLateOnes { voters: Vec<ServerId> }
    VotesWithEarlierElections { voters: Vec<ServerId> }
    GaveVote { at: Instant, server: Incarnation, candidate: ServerId, term: Term }
    VotedForIs { voted_for: Option<ServerId> }
    CandidateLogIsOlder { candidate: ServerId, term: Term, index: Index, own_term: Term, own_index: Index }
    VoteIsGiven { at: Instant, server: Incarnation, term: Term, candidate: ServerId }
    VoteNotAskedFor { candidate: ServerId, term: Term }
    WentToTerm { at: Instant, server: Incarnation, before: Term, term: Term }
    VoteKept { candidate: ServerId, term: Term }
    DeadlineMoved { at: Instant, server: Incarnation, before: Instant, deadline: Instant }
    HeardNothing { server: Incarnation }
    RequestInHandInTerm { term: Term, request: Description }
    AnsweredWithoutRestart { at: Instant, server: Incarnation, request: RpcKind }
    DeadlineTooEarly { deadline: Instant, shortest: Duration }
    SentRequest { sender: Incarnation, to: ServerId, call: CallId, at: Instant }
    SentRequestOfTerm { sender: Incarnation, to: ServerId, call: CallId, term: Term, at: Instant }
    AskedForAnother { candidate: ServerId }
    SentAsLeader { sender: Incarnation, to: ServerId, call: CallId, term: Term, at: Instant }
    NeverReportedToLead { server: Incarnation, reported: Term, term: Term }
    SentNothing { millis: u64, servers: Vec<ServerId> }
    TooManyHeartbeats { leader: Incarnation, term: Term, to: ServerId, count: usize, first: Instant, last: Instant }
    HeartbeatsAllowed { count: usize }
    HeartbeatWithoutNews { leader: Incarnation, index: Index, accepted_index: Index }
    TooManyIdleRequests { leader: Incarnation, to: ServerId, count: usize, first: Instant, last: Instant, call: CallId }
    IdleRequestsAllowed { count: usize }
    OnlyLeaderMaySend { leader: Incarnation }
    RepeatedAppend {
        leader: Incarnation, to: ServerId, entries: usize, index: Index, count: usize, first: Instant, last: Instant
    }
    LatestAnswer { at: Instant, success: bool, term: Term, leader_term: Term }
    SentSnapshot { leader: Incarnation, to: ServerId, index: Index, at: Instant }
    SentSnapshotAgain { at: Instant, count: usize }
    SentRequestSaying { sender: Incarnation, call: CallId, to: ServerId, at: Instant, request: Description }
    LogEndedAtElection { term: Term, index: Index }
    HasAtIndex { term: Option<Term>, index: Index }
    AcceptedRequest { server: Incarnation, call: CallId, sender: Incarnation, request: Description, at: Instant }
    RefusedRequest { server: Incarnation, call: CallId, sender: Incarnation, request: Description, at: Instant }
    AnsweredRequest { server: Incarnation, call: CallId, sender: Incarnation, request: Description, at: Instant }
    EntryIsNotLeaders { index: Index, term: Term, leader_term: Term }
    ChangedLogInTerm { term: Term }
    SnapshotCovers { index: Index }
    HasThatEntry { term: Term }
    OwnLogEnds { index: Index }
    LogOfServerEnds { server: ServerId, index: Index }
    EntryFollowedByEarlierTerm { at: Instant, server: Incarnation, term: Term, index: Index }
    EarlierTermBehind { term: Term, index: Index }
    TermBegan { at: Instant, term: Term, index: Index, server: ServerId, before: Term }
    TermBeginsElsewhere { at: Instant, index: Index, server: Incarnation, before: Term }
    LogEndsWithTerm { at: Instant, server: Incarnation, term: Term, index: Index }
    NoLeaderHadEntry { term: Term }
    EntryIsGone { at: Instant, term: Term, index: Index }
    AppendedForeignTerm { at: Instant, term: Term, index: Index }
    CommittedInEarlierTerm { term: Term, index: Index }
    LedWithoutCommitted { at: Instant, leader: Incarnation, term: Term, entry: Option<Term>, last_index: Index }
    LeaderBelieves {
        at: Instant, leader: Incarnation, term: Term, match_index: Index, next_index: Index, follower: ServerId
    }
    LeaderLogEnds { index: Index }
    FollowerEntryDiffers { follower: ServerId, term: Term, leader_term: Term }
    MessageSaid { server: Incarnation, is_answer: bool, call: CallId, at: Instant, claim: Claim }
    SavedByThen { term: Term, voted_for: Option<ServerId>, base_index: Index, last_index: Option<Index> }
    Acknowledged { server: ServerId, index: Index, term: Term, at: Instant }
    EntryAfterRestart { at: Instant, server: Incarnation, term: Term, index: Index }
    LogEndAfterRestart { at: Instant, server: Incarnation, index: Index }
    RemovedAcknowledged { at: Instant, term: Term, index: Index, leader_term: Term }
    SavedLogBegins { at: Instant, server: Incarnation, index: Index }
    NoSnapshotSaved { server: Incarnation }
    SavedSnapshotEnds { index: Index }
    LeaderCommitted { at: Instant, leader: Incarnation, term: Term, index: Index }
    CountedEarlierTerm { term: Term }
    EntryHeldBy { servers: usize, holders: Vec<ServerId> }
    HasCommitIndex { at: Instant, server: Incarnation, commit_index: Index }
    CommitIndexWas { index: Index }
    CommitIndexIs { commit_index: Index }
    AppliedUncommitted { index: Index }
    HasAppliedUncommitted { index: Index }
    LeadersCommitted { index: Index }
    EntryIsNotCommitted { term: Term, committed_term: Term }
    AppendInHand { request: Description, last_index: Index, leader_commit: Index }
    LogBegins { at: Instant, server: Incarnation, index: Index, term: Term }
    CommittedEntryThere { term: Term }
    CommittedEntryIs { index: Index, term: Term }
    LeaderHasAccepted { leader: Incarnation, term: Term, index: Index }
    StoppedApplying { server: ServerId, index: Index, seconds: u64 }
    Applied { server: Incarnation, command: String, index: Index, at: Instant }
    AppliedOutOfOrder { server: Incarnation, command: String, index: Index, at: Instant, next_index: Index }
    SnapshotLedBack { server: Incarnation, index: Index, at: Instant }
    AppliedNothing { server: Incarnation }
    RestoredSnapshot { server: Incarnation, index: Index, at: Instant }
    AppliedIndex { server: Incarnation, index: Index, at: Instant }
    AppliedSnapshot { server: Incarnation, index: Index, at: Instant }
    SnapshotTaken { server: Incarnation, index: Index, at: Instant, bytes: usize, digest: String }
    SnapshotApplied { server: Incarnation, index: Index, at: Instant, bytes: usize, digest: String }
    SnapshotRestored { server: Incarnation, index: Index, at: Instant, bytes: usize, digest: String }
    NobodyTookSnapshot { index: Index }
    SavedTooMuch { server: Incarnation, bytes: usize, at: Instant, limit: usize }
    NoSnapshotSince { grace: Duration, commands: usize, index: Index, bytes: usize, allowed: usize }
    GaveSnapshot { server: Incarnation, index: Index, at: Instant }
    SnapshotsAreOff { server: Incarnation }
    ReturnedWithoutReply { client: ClientId, called: Instant, returned: Instant, requests: usize }
    NeverWritten { key: String }
    TookEffectTwice { key: String }
    LostUpdate { key: String }
    MissedWrite { key: String }
    StaleRead { key: String }
    ImpossibleOrder { key: String }
    DifferentPasts { key: String }
    NoOrder { key: String }
    Read { read: ClientOperation }
    Called { operation: ClientOperation }
    OthersLeftOut { count: usize }
    PartRepeated { part: String, count: usize, written: usize, since_last_put: bool, write: Option<ClientOperation> }
    PartNeverWritten { part: String, byte: usize }
    CalledOnlyLater { write: ClientOperation }
    ReadWithoutPut { read: ClientOperation, write: ClientOperation }
    ReadWithoutAppend { read: ClientOperation, write: ClientOperation }
    ReadShowsWrite { read: ClientOperation }
    NoReadShowedWrite { write: ClientOperation }
    NoLaterRead { write: ClientOperation }
    ReadInWrongOrder { read: ClientOperation, first: ClientOperation, second: ClientOperation }
    CalledAfterReturn { called: Instant, returned: Option<Instant> }
    ReadLeadsBack { read: ClientOperation, earlier: ClientOperation }
    ReadsDiffer { byte: usize, one: String, other: String }
    CannotBeOrdered { count: usize }
    LinearizabilityUndecided { keys: usize }
    KeyUndecided { key: String, operations: usize, out_of_memory: bool }
    NoAgreement { command: String, servers: usize }
    Attempt { at: Instant, leader: ServerId, index: Index, term: Term, applied_by: Vec<ServerId> }
    NobodyClaimedToLead { servers: Vec<ServerId> }
    StartReturnedNoIndex { server: ServerId, returned: String }
    CommittedButNotApplied { index: Index, servers: Vec<ServerId> }
    AppliedDifferently { server: ServerId, command: String, index: Index, other: ServerId, other_command: String }
    AppliedByTooFew { servers: usize, index: Index, expected: usize }
    NobodyLed { servers: Vec<ServerId>, looks: usize }
    SeveralLead { servers: Vec<ServerId>, term: Term }
    TermsDiffer { terms: Vec<(ServerId, Term)> }
    NobodyConnected {}
    LeadsWithoutMajority { leader: ServerId }
    LeadsWithoutCommands { leader: ServerId }
    NoneOfMajorityLed { seconds: u64, servers: Vec<ServerId>, beyond: Term, terms: Vec<(ServerId, Term)> }
    StillLeads { leader: ServerId, term: Term, seconds: u64 }
    TestNotEnded { limit: Duration }
    TermTooLow { term: Term }
    AppliedWithGap { server: ServerId, index: Index }
    AppliedUnexpectedIndex { server: ServerId, index: Index, next_index: Index }
    AppliedOtherCommand { server: ServerId, command: String, index: Index, other: ServerId, other_command: String }
    AppliedImpossibleIndex { server: ServerId, index: Index }
    GivenEmptySnapshot { server: ServerId }
    GivenForeignSnapshot { server: ServerId, bytes: usize }
    GivenWrongSnapshot { server: ServerId, wanted_index: Index, index: Index }
    CommittedTooEarly { servers: usize, command: String, index: Index }
    NothingWasSubmitted {}
    NoMajority {}
    OnlyEarlierTermThere {}
    OnlyMinorityCanHaveIt {}
    OtherCommandApplied { command: String, index: Index, expected: String }
    NoLaterLeader { term: Term, looks: usize }
    BackgroundNotEnded { time: Duration }
    InStep { line: usize, step: String }
    WrongIndex { index: Index, expected_index: Index }
    CommandRejected { leader: ServerId }
    AcceptedAtWrongIndex { leader: ServerId, index: Index, first_index: Index, last_index: Index }
    TermKeptChanging { tries: u64 }
    AcceptedCommandMissing { command: u64, term: Term, applied: Vec<u64> }
    UnknownCommand { command: String, index: Index }
    AppliedInOtherOrder { submitted: Vec<u64>, applied: Vec<u64> }
    CommittedCommandMissing { command: u64, commands: u64 }
    IndexFellBack { before: Index, index: Index }
    TooManyBytes { bytes: u64, allowed: u64 }
    ElectionCalls { calls: u64, allowed: u64 }
    AgreementCalls { calls: u64, commands: u64, allowed: u64 }
    IdleCalls { calls: u64, allowed: u64 }
    LogNotCompacted { bytes: usize, limit: usize }
    CallNotReturned { client: ClientId, operation: String, key: String, called: Instant }
    NorOtherCalls { count: usize }
    MadeWithoutRaft { server: Incarnation }
    SavedForeignSnapshot { server: ServerId, bytes: usize }
    ReadOtherValue { client: ClientId, value: String, key: String, expected: String }
    ReadOldValue { client: ClientId, value: String, expected: String }
    ReadOtherThanOwn { client: ClientId, key: String, characters: usize, read: Option<String>, written: Option<String> }
    AppendMissing { value: String }
    AppendRepeated { value: String, count: usize }
    AppendMisplaced { value: String }
    MinorityAnswered { operation: String, minority: Vec<ServerId>, majority: Vec<ServerId> }
    UnfinishedAfterPartition { operation: String, time: Duration }
    UnfinishedWithoutFaults { operation: String, client: ClientId, time: Duration }
    UnfinishedAfterFaults { time: Duration }
    ReadsUnfinished { client: ClientId, time: Duration }
    TooSlow { operations: usize, time: Duration, allowed: Duration }
    SnapshotTooLarge { bytes: usize, allowed: usize }
    SnapshotUnwanted { bytes: usize }
    StateTooLarge { bytes: usize, allowed: usize }
    CallsOfClerks { calls: u64, operations: u64, allowed: u64 }
    CallsWithoutLeader { clerks: u64, calls: u64, time: Duration, allowed: u64 }
    ShowedConfiguration { client: ClientId, configuration: String, at: Instant }
    ConfigurationChanged { before: String, configuration: String }
    OtherConfiguration { configuration: String, expected: String }
    OtherGroups { number: u64, groups: Vec<u64>, expected: Vec<u64> }
    OtherServers { number: u64, gid: u64, servers: Vec<String>, expected: Vec<String> }
    ShardWithoutGroup { number: u64, shard: usize, gid: u64 }
    ShardsUneven { number: u64, fullest: u64, most: usize, emptiest: u64, fewest: usize }
    ShardsMoved { moved: usize, allowed: usize }
    ShardNotThere { number: u64, shard: usize, gid: u64, expected: u64 }
    NumberNotRaised { shard: usize, gid: u64, number: u64 }
    ShardLeftGroup { shard: usize, before: u64, gid: u64, number: u64 }
    CallReturned { call: ClientOperation, result: String }
    ResultExpected { expected: String }
    VersionWrittenTwice { key: String, version: u64 }
    VersionWithoutPut { key: String, version: u64 }
    RefusedPutTookEffect { key: String }
    OldVersionAccepted { key: String }
    LockHeldTwice { lock: String }
    CountRepeated {}
    ReplyToOtherRequest {}
    StageTooEarly { client: ClientId, stage: String, missing: String, shard: u64, number: u64, at: Instant }
    PutsCounted { version: u64, successes: u64, maybes: u64 }
    NoLeaderKnown { gid: u64 }
    ChangeWithoutEffect { gid: u64, joins: bool }
    NeverMaybe {}
    NoSubmitSucceeded { time: Duration }
    CountsDiffer { counts: Vec<u64>, expected: u64, servers: usize }
    HeapGrew { bytes: u64, allowed: u64 }
    NotEndedInTime { what: String, time: Duration }
    EndedTooEarly { what: String }
    AllKeysServed { gid: u64 }
    SnapshotsGrew { before: usize, after: usize, allowed: usize }
    TooFewReads { reads: usize, least: usize }
    NoOrderOfRequests {}
    RequestToController {
        client: ClientId, request: String, called: Instant, returned: Option<Instant>, result: Option<u64>
    }
    ChangeRepeated { request: String, number: u64 }
    ChangeUnexplained { number: u64 }
    ServedShard { server: Incarnation, gid: u64, shard: usize, since: Instant }
    AwaitedShard { server: Incarnation, gid: u64, shard: usize, since: Instant }
    KeptShard { server: Incarnation, gid: u64, shard: usize, since: Instant }
    KeysServed { keys: Vec<usize>, expected: usize }
    ShardsNotDeleted { bytes: usize, allowed: usize }
    ShardNotServed { key: usize, time: Duration }
    CheckAlsoFailed { check: String }
    Panicked { who: String, restarted: bool, place: String, message: String }
    NotWritten { text: String }
    WriteThis { place: String }
    TaskAtWork { spawned: String }
    BorrowHeld { place: String }
    CalledBack { place: String }
    CalledBackOrHeld { place: String }
    ClippyNamesBorrows {}
    TaskIsReady { groups: Vec<(String, usize)>, spawned: String }
    TaskWaits { groups: Vec<(String, usize)>, spawned: String, waits_for: Option<String>, place: Option<String> }
    MoreLeftOut { count: usize }
    ServersDeadlocked { servers: Vec<Incarnation> }
    Blocked { server: Incarnation, task: String, place: String }
    NoticedBy { rule: String }
    NothingCanHappen { scenario: String }
    TaskSpins { spawned: String, waits_for: Option<String>, place: Option<String> }
    LimitReached { limit: String, who: String }
    TasksSpawned { count: usize, place: String }
    CallsInFlight { count: usize, place: String }
    StepTooLong { seconds: u64, is_processor_time: bool }
    AtWork { who: Option<String>, spawned: Option<String>, steps: u64 }
    DataRace { variable: String }
    Accessed { writes: bool, encodes: bool, place: String, function: String, locks: Vec<String> }
    CommandChanged { index: Index, before: String, now: String, place: String }
    NestedLocks { function: String, outer: String, inner: String, place: String }
    EndedWithLock { function: String, lock: String, place: String }
    WaitsWithLock { function: String, waits_for: String, place: String, lock: String, taken: String }
    WaitsForLock { function: String, lock: String, place: String, count: usize }
    BusyWaiting { function: String, place: String }
    RunsAfterKill { function: String, place: String, time: Duration }
    GoroutinesPileUp { count: usize, age: Duration, function: String, place: String, started: Option<String> }
    Stalled { server: Incarnation, time: Duration, after: Option<String>, place: String, arrived: Option<String> }
    LowerCaseField { owner: String, field: String, place: String, used: Option<String> }
    TypeNotRegistered { name: String, place: String }
    ReplyReused { field: String, place: String }
    RunsDiffer { first: String }
    DifferenceNotRepeated {}
    LineOfBoth { line: String }
    LineOfOne { line: Option<String> }
    LineOfOther { line: Option<String> }
    SourcesUnknown {}
    NothingSuspicious {}
    Suspect { place: String, reason: String, does: String }
    ProcessExited { code: i32, during_run: bool }
    ProcessKilled { during_run: bool }
    ProcessSignalled { signal: i32, during_run: bool }
    ProcessEnded { during_run: bool }
    ProcessSaid { text: String }
    ProcessIdle { seconds: u64, during_run: bool }
    MemoryUsed { mebibytes: u64 }
    GivenUp { seconds: u64, is_processor_time: bool, during_run: bool }
    InvalidAnswer { problem: String }
    NeverPlayed {}
    ProcessorTimeSpent { limit: String }
    ServiceMissing {}
    ControllerMissing {}
    ShardedServiceMissing {}
    SnapshotsMissing {}
    LabMissing { name: String }
    StateNotShown {}
    Shortened { text: String }
    Migrated { text: String, instants: Vec<Instant> }
}

#[cfg(test)]
mod tests {
    #[test]
    fn table_begins_with_the_released_kinds() {
        let last = super::Fact::KINDS.last().map(|(kind, _)| *kind);
        assert_eq!(last, Some("Migrated"), "add new kinds at the end of fact/table.rs");
    }
}
