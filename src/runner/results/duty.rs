//! What a step of a server or a clerk has to do.

/// Each row has the name under which results store a duty. It can also name an entry of `labs/mistakes.toml`, but only if
/// that entry is true of every step that misses the duty.
macro_rules! duties {
    ($($duty:ident: $name:literal $(=> $mistake:literal)?;)*) => {
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
        pub(crate) enum Duty { $($duty),* }

        impl Duty {
            pub(crate) const ALL: &[Duty] = &[$(Duty::$duty),*];

            pub(crate) const fn name(self) -> &'static str {
                match self { $(Duty::$duty => $name),* }
            }

            pub(crate) fn mistake(self) -> Option<&'static str> {
                match self { $($(Duty::$duty => Some($mistake),)?)* _ => None }
            }
        }
    };
}

duties! {
    // Terms, votes and roles
    AdoptTerm: "adopt the term";
    RefuseStaleRequest: "refuse a stale request";
    IgnoreStaleReply: "ignore a stale reply";
    KeepTerm: "keep the term";
    BecomeFollower: "become a follower";
    ClearVote: "clear the vote" => "vote-not-cleared-on-new-term";
    LeadWithoutElections: "lead without elections" => "leader-starts-elections";
    BecomeCandidate: "become a candidate";
    VoteOnce: "vote once" => "several-votes-per-term";
    CompareLogs: "compare the logs";
    RememberVote: "remember the vote";
    GiveVote: "give the vote";
    KeepVote: "keep the vote";
    TellTerm: "tell the term";
    WinWithMajority: "win with a majority";
    KeepLeading: "keep leading";
    HaveCommittedEntries: "have the committed entries";

    // A follower
    CheckPreviousEntry: "check the previous entry";
    AcceptMatchingEntries: "accept matching entries";
    StoreEntries: "store the entries";
    RestartTimer: "restart the timer" => "timer-not-reset-by-append";
    CommitWhatRequestCovers: "commit what the request covers";

    // A leader
    AppendCommand: "append the command";
    OnlyAppend: "only append";
    CountConfirmedEntries: "count confirmed entries";
    KeepNextIndexInLog: "keep nextIndex in the log";
    CommitWithMajority: "commit with a majority" => "commit-with-minority";
    CommitInOwnTerm: "commit in the own term" => "commit-prior-term-by-counting";

    // Requests
    CallOthers: "call the others";
    AskInNewTerm: "ask in a new term";
    SendAsLeader: "send as the leader";
    DescribeLog: "describe the log";
    AskForItself: "ask for itself";

    // Storage
    Save: "save";
    SaveAll: "save all";
    SaveSnapshot: "save the snapshot";
    Restore: "restore";
    CompactLog: "compact the log";
    TakeSnapshot: "take the snapshot";
    InstallSnapshot: "install the snapshot";

    // Applying
    NeverGoBack: "never go back";
    CommitWithinLog: "commit within the log";
    SkipSnapshot: "skip the snapshot";
    ApplyCommittedEntries: "apply committed entries";
    DeliverInOrder: "deliver in order";

    // The links of an election
    TimeOut: "time out";
    KeepTimer: "keep the timer" => "timer-reset-by-any-vote-request";
    AskForVotes: "ask for votes";
    Answer: "answer";
    GetVotes: "get votes";
    CountVotes: "count the votes";
    WaitForTimeout: "wait for the timeout";
    SendHeartbeats: "send heartbeats";
    WaitBetweenHeartbeats: "wait between heartbeats";

    // The links of a command
    AcceptCommand: "accept the command";
    SendEntries: "send the entries";
    BackUp: "back up";
    TransferEntries: "transfer the entries";
    CountReply: "count the reply";
    Commit: "commit";
    AnnounceCommit: "announce the commit";
    AdoptCommit: "adopt the commit";
    Apply: "apply";
    PassCommandsOnAtOnce: "pass commands on at once";

    // A service
    TryAgain: "try again" => "clerk-gives-up";
    NumberOperations: "number the operations";
    WaitForCommand: "wait for the command";
    StoreValue: "store the value";
    RecogniseCopy: "recognise a copy" => "no-duplicate-detection";
    WakeHandler: "wake the handler";
    MoveShard: "move the shard";
    ReturnValue: "return the value";
}

impl Duty {
    pub(super) fn named(name: &str) -> Option<Duty> {
        Duty::ALL.iter().copied().find(|duty| duty.name() == name)
    }
}
