//! What each kind of step of a server or a clerk has to do. The duties in `docs/reference/rules.md` are made from this table.

use crate::tester::rules::RaftStage;
use crate::tester::rules::RaftStage::{Elections, Log, Persistence, Snapshots};

/// One duty, and how raftlab checks it.
#[derive(Clone, Copy)]
pub(crate) struct DutyDefinition {
    pub(crate) demand: &'static str,
    pub(crate) source: &'static str,
    /// The rules that watch it, or a part of it, in every run.
    pub(crate) rules: &'static [&'static str],
    /// The first part in which a proven miss is a warning by itself. Otherwise, a miss only explains a failure.
    pub(crate) warns_from: Option<RaftStage>,
    /// An entry of `labs/mistakes.toml` that is true of every step that misses the duty.
    mistake: Option<&'static str>,
    /// Why raftlab cannot see it.
    #[cfg(test)]
    unseen: Option<&'static str>,
}

const fn row(demand: &'static str, source: &'static str) -> DutyDefinition {
    DutyDefinition {
        demand,
        source,
        rules: &[],
        warns_from: None,
        mistake: None,
        #[cfg(test)]
        unseen: None,
    }
}

impl DutyDefinition {
    const fn rules(self, rules: &'static [&'static str]) -> DutyDefinition {
        DutyDefinition { rules, ..self }
    }

    const fn warns(self, first_part: RaftStage) -> DutyDefinition {
        DutyDefinition { warns_from: Some(first_part), ..self }
    }

    const fn known_bug(self, id: &'static str) -> DutyDefinition {
        DutyDefinition { mistake: Some(id), ..self }
    }

    #[cfg(test)]
    const fn unseen(self, reason: &'static str) -> DutyDefinition {
        DutyDefinition { unseen: Some(reason), ..self }
    }
}

/// Each kind of step has its duties, with the names under which results store them. The `others` have no check in
/// `diagnosis`: a rule watches them, or raftlab cannot see them.
macro_rules! duties {
    ($($step:literal { $($duty:ident $name:literal: $row:expr;)* } $(others { $($other:expr;)* })?)*) => {
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
        pub(crate) enum Duty { $($($duty,)*)* }

        impl Duty {
            pub(crate) const ALL: &[Duty] = &[$($(Duty::$duty,)*)*];

            pub(crate) const fn name(self) -> &'static str {
                match self { $($(Duty::$duty => $name,)*)* }
            }

            pub(crate) const fn row(self) -> DutyDefinition {
                match self { $($(Duty::$duty => $row,)*)* }
            }
        }

        #[cfg(test)]
        const STEPS: &[(&str, &[Duty], &[DutyDefinition])] = &[$(($step, &[$(Duty::$duty),*], &[$($($other),*)?])),*];
    };
}

duties! {
    "Any message" {
        AdoptTerm "adopt the term": row("A server that hears of a higher term moves to that term.", "Figure 2")
            .rules(&["term rule"]).warns(Elections);
        BecomeFollower "become a follower":
            row("A server becomes a follower when it hears of a higher term, or from the leader of its own.", "Figure 2")
            .rules(&["role transitions", "quorum certificate"]).warns(Elections);
        ClearVote "clear the vote": row("A server begins a new term without a vote.", "Figure 2")
            .rules(&["vote reset"]).known_bug("vote-not-cleared-on-new-term");
        RefuseStaleRequest "refuse a stale request": row("A request of an earlier term changes nothing.", "§5.1")
            .rules(&["term rule"]).warns(Elections);
        IgnoreStaleReply "ignore a stale reply": row("The reply to a request of an earlier term does not count.", "§5.1")
            .rules(&["quorum certificate", "match truth"]);
        KeepTerm "keep the term": row("A server's term never decreases.", "Figure 2")
            .rules(&["term monotonicity"]).warns(Elections);
        KeepVote "keep the vote": row("A server keeps its vote until its term ends.", "§5.2")
            .rules(&["vote uniqueness"]).warns(Elections);
        KeepLeading "keep leading": row("A request only ends a leadership if it has a higher term.", "Figure 4")
            .rules(&["role transitions", "stable leader"]).warns(Elections);
        Answer "answer": row("A handler returns.", "Figure 2");
        TellTerm "tell the term": row("A reply contains its sender's term.", "Figure 2").rules(&["reply term"]);
    }

    "The election timeout" {
        TimeOut "time out": row("A server without a leader starts an election after each timeout.", "§5.2")
            .rules(&["re-election"]);
        WaitForTimeout "wait for the timeout": row("A server starts no election before its timeout.", "§5.2")
            .rules(&["stable leader", "campaign pace"]);
        OutlastHeartbeats "outlast the heartbeats":
            row("An election timeout is several times as long as the time between two heartbeats.", "§5.6");
        LeadWithoutElections "lead without elections": row("A leader starts no election.", "Figure 4")
            .rules(&["role transitions"]).known_bug("leader-starts-elections");
        BecomeCandidate "become a candidate":
            row("A server that starts an election becomes a candidate, and votes for itself.", "Figure 2")
            .rules(&["role transitions"]);
        AskForVotes "ask for votes": row("A candidate asks the other servers for their votes.", "Figure 2")
            .rules(&["re-election"]);
    } others {
        row("A candidate restarts its election timer.", "Figure 2").rules(&["timer rule", "campaign pace"]);
        row("Election timeouts are random.", "§5.2").unseen("One step cannot show it. The tests `timer-ties` fail without it.");
    }

    "Sending a request" {
        CallOthers "call the others": row("A server sends no request to itself.", "§5.2");
        AskInNewTerm "ask in a new term": row("A server only asks for votes in a term whose election it has started.", "§5.2")
            .rules(&["vote uniqueness"]).warns(Elections);
        AskForItself "ask for itself": row("A candidate asks for votes for itself.", "Figure 2")
            .rules(&["message roles"]).warns(Elections);
        SendAsLeader "send as the leader": row("Only the leader of a term sends entries and snapshots with that term.", "§5.1")
            .rules(&["message roles"]).warns(Elections);
        DescribeLog "describe the log":
            row("A request describes the log that its sender had as the candidate or the leader of that term.", "Figures 2 and 13")
            .rules(&["request truth"]).warns(Log);
        SendHeartbeats "send heartbeats": row("A leader sends each follower a request at once, and then regularly.", "Figure 2")
            .rules(&["first heartbeat", "leader silence"]);
        LimitSenders "limit the senders": row("A leader does not send the same entries many times at once.", "the course's tests of speed")
            .rules(&["repeated request"]);
        WaitBetweenHeartbeats "wait between heartbeats": row("A leader sends at most ten heartbeats per second.", "the handout")
            .rules(&["heartbeat rate", "idle traffic", "request storm"]);
        SendEntries "send the entries": row("A leader sends a follower the entries that it lacks.", "Figure 2").rules(&["catch-up"]);
        AnnounceCommit "announce the commit": row("A leader tells its followers its commit index.", "Figure 2").rules(&["catch-up"]);
    } others {
        row("A request contains the commands of its sender's entries.", "§5.3")
            .unseen("raftlab only counts the entries of a request. `state machine safety` compares the commands that are applied.");
        row("A request names its leader.", "Figure 2").unseen("Nothing in the labs depends on `leaderId`.");
        row("A leader sends a snapshot in chunks.", "Figure 13").unseen("The handout asks for the whole snapshot in one request.");
    }

    "RequestVote" {
        VoteOnce "vote once": row("A server votes for at most one candidate in a term.", "§5.2")
            .rules(&["vote uniqueness"]).warns(Elections).known_bug("several-votes-per-term");
        CompareLogs "compare the logs": row("A server only votes for a candidate whose log is as up to date as its own.", "§5.4.1")
            .rules(&["grant rule"]).warns(Log);
        RememberVote "remember the vote": row("A server stores the vote that it gives.", "Figure 2")
            .rules(&["grant rule"]).warns(Elections);
        GiveVote "give the vote": row("A server gives its vote if nothing forbids that.", "Figure 2").rules(&["re-election"]);
        KeepTimer "keep the timer": row("A refused vote does not restart the election timer.", "Figure 2")
            .rules(&["timer rule"]).known_bug("timer-reset-by-any-vote-request");
        RestartForVote "restart the timer for a vote": row("A granted vote restarts the election timer.", "Figure 2")
            .rules(&["timer rule"]);
    }

    "The reply to RequestVote" {
        GetVotes "get votes": row("Some candidate gets the votes of a majority.", "§5.2").rules(&["re-election"]);
        CountVotes "count the votes": row("A candidate with the votes of a majority becomes the leader.", "§5.2")
            .rules(&["re-election"]);
        WinWithMajority "win with a majority": row("A candidate needs the votes of a majority in its term.", "§5.2")
            .rules(&["quorum certificate"]).warns(Elections);
        HaveCommittedEntries "have the committed entries":
            row("A new leader is the only one of its term, and has all committed entries.", "Figure 3")
            .rules(&["election safety", "leader completeness"]);
    } others {
        row("A new leader sets `nextIndex` to the end of its log.", "Figure 2")
            .unseen("Any index within the log is correct, and only costs requests.");
    }

    "Start" {
        AcceptCommand "accept the command": row("A leader accepts commands.", "the handout");
        AppendCommand "append the command":
            row("Only a leader accepts a command. It returns the index at which it has stored this command.", "the handout").warns(Log);
        AddOnlyCommands "add only commands": row("In the tests of Raft, only `Start` adds entries to a leader's log.", "the course's tester");
        OnlyAppend "only append": row("A leader only appends to its log, and only entries of its own term.", "Figure 3")
            .rules(&["leader append-only"]).warns(Log);
        PassCommandsOnAtOnce "pass commands on at once":
            row("A command is sent, committed and applied without waiting for a heartbeat.", "the course's tests of speed");
    }

    "AppendEntries" {
        RestartTimer "restart the timer": row("A request of the current leader restarts the election timer.", "Figure 2")
            .rules(&["timer rule"]).known_bug("timer-not-reset-by-append");
        LetTimerRun "let the timer run": row("A server only restarts its election timer when it hears from the current leader, grants a vote, or starts an election.", "Figure 2")
            .rules(&["timer rule"]);
        CheckPreviousEntry "check the previous entry": row("A follower refuses entries if it lacks the one before them.", "Figure 2")
            .rules(&["reply truth"]).warns(Log);
        AcceptMatchingEntries "accept matching entries": row("A follower accepts entries if it has the one before them.", "Figure 2")
            .rules(&["needless refusal"]);
        StoreEntries "store the entries": row("A follower appends new entries, and only removes those that conflict.", "Figure 2")
            .rules(&["reply truth", "durable acknowledgements", "log matching"]).warns(Log);
        AdoptCommit "adopt the commit": row("A follower raises its commit index to that of its leader.", "Figure 2").rules(&["catch-up"]);
        CommitWhatRequestCovers "commit what the request covers":
            row("A follower only commits entries that its leader has committed, and that match the leader's.", "Figure 2")
            .rules(&["commit rule"]).warns(Log);
    }

    "The reply to AppendEntries or InstallSnapshot" {
        CountReply "count the reply": row("A success raises `nextIndex` and `matchIndex`.", "Figure 2")
            .rules(&["repeated request", "snapshot progress"]);
        CountConfirmedEntries "count confirmed entries":
            row("`matchIndex` only covers the entries or the snapshot of a request that the follower has accepted.", "Figure 2")
            .rules(&["match truth"]).warns(Log);
        BackUp "back up": row("After a refusal, a leader tries an earlier index, even if the request was empty.", "§5.3")
            .rules(&["catch-up", "repeated request"]).warns(Log);
        SkipConflicts "skip the conflicts":
            row("After a refusal, a leader skips all entries that conflict in one term, or that the follower lacks.", "§5.3; the handout");
        KeepNextIndexInLog "keep nextIndex in the log": row("`nextIndex` stays between 1 and the end of the log.", "Figure 2");
        TransferEntries "transfer the entries": row("A leader's requests bring each follower further.", "§5.3").rules(&["catch-up"]);
        Commit "commit": row("A leader commits an entry of its term that a majority has.", "Figure 2").rules(&["commit duty"]);
        CommitWithMajority "commit with a majority": row("A leader only commits what a majority has.", "§5.3")
            .rules(&["commit certificate"]).warns(Log).known_bug("commit-with-minority");
        CommitInOwnTerm "commit in the own term": row("A leader only counts the copies of entries of its own term.", "§5.4.2")
            .rules(&["commit certificate"]).warns(Log).known_bug("commit-prior-term-by-counting");
    }

    "Snapshot and InstallSnapshot" {
        TakeSnapshot "take the snapshot": row("A server discards the entries that its service's snapshot covers.", "§7")
            .rules(&["log compaction"]);
        IgnoreOldSnapshot "ignore an old snapshot":
            row("A server ignores its service's snapshot if the leader has sent a newer one meanwhile.", "§7");
        InstallSnapshot "install the snapshot": row("A follower installs a snapshot that is ahead of its log.", "Figure 13")
            .rules(&["catch-up"]);
        CompactLog "compact the log":
            row("A server keeps the entries after a snapshot if they match it, and never goes back to an older one.", "Figure 13")
            .rules(&["durable acknowledgements", "snapshot pair"]).warns(Snapshots);
        SkipSnapshot "skip the snapshot": row("`commitIndex` and `lastApplied` reach the snapshot, also after a restart.", "Figure 13");
    }

    "Applying" {
        Apply "apply": row("A server gives its service each committed entry.", "Figure 2").rules(&["catch-up"]);
        ApplyCommittedEntries "apply committed entries": row("`lastApplied` does not pass `commitIndex`.", "Figure 2")
            .rules(&["commit rule"]);
        DeliverInOrder "deliver in order": row("The service gets each entry once, in order, and no older snapshot.", "Figure 2")
            .rules(&["apply order", "state machine safety", "snapshot"]);
        NeverGoBack "never go back": row("`commitIndex` and `lastApplied` never decrease.", "Figure 2")
            .rules(&["falling commit index"]);
        CommitWithinLog "commit within the log": row("`commitIndex` does not pass the end of the log.", "Figure 2")
            .rules(&["commit rule"]);
    }

    "Saving and restarting" {
        Save "save": row("A server saves its term, its vote and its log before a message depends on them.", "Figure 2")
            .rules(&["durable before visible"]);
        SaveAll "save all": row("The saved state contains the term, the vote, the log, and where the log begins.", "Figure 2")
            .rules(&["durable before visible"]);
        SaveSnapshot "save the snapshot": row("A server saves its snapshot together with the log that follows it.", "the handout")
            .rules(&["snapshot pair"]);
        Restore "restore": row("After a restart, a server has the term, the vote and the log that it has saved.", "Figure 2")
            .rules(&["term monotonicity", "durable acknowledgements"]).warns(Persistence);
        BootAsFollower "start as a follower": row("A server starts as a follower.", "§5.2")
            .rules(&["role transitions"]).warns(Elections);
    }

    "Waiting" {
        ReleaseLock "release the lock": row("A goroutine does not sleep, or wait for others, while it holds a lock that they need.", "the lab's locking advice");
    } others {
        row("A loop that waits for something sleeps or blocks.", "the handout").rules(&["busy waiting"]);
        row("`GetState` returns the term, and whether the server leads.", "the handout").rules(&["state truth"]);
        row("Loops end after `Kill`.", "the handout").rules(&["loop after kill", "blocked kill"]);
    }

    "An operation of a service" {
        TryAgain "try again": row("A clerk tries again until a server has executed its operation.", "§8")
            .rules(&["unconfirmed result"]).known_bug("clerk-gives-up");
        NumberOperations "number the operations": row("Each operation has its own identity, which its copies share.", "§8")
            .rules(&["exactly once"]);
        WaitForCommand "wait for the command": row("A handler only reports a success after its own command is applied.", "§8")
            .rules(&["linearizability"]);
        WaitBeforeApply "wait before it is applied": row("A call is ready for its result before its command can be applied.", "the course's tests of speed");
        WakeHandler "wake the handler": row("A handler returns after its command is applied.", "§8");
        StoreValue "store the value": row("The service executes each new write.", "§8").rules(&["exactly once"]);
        RecogniseCopy "recognise a copy": row("The service does not execute the copy of a write.", "§8")
            .rules(&["exactly once"]).known_bug("no-duplicate-detection");
        MoveShard "move the shard": row("A group only serves a shard after it has got its keys.", "the handout").rules(&["stale read"]);
        ReturnValue "return the value": row("A read returns the value that the service has stored.", "§8").rules(&["stale read"]);
    }

    "The state machine, since 2025" {
        ExecuteEntry "execute the entry": row("Each submitted command that Raft delivers gets one call of `DoOp`.", "lab 4A");
        RestoreSnapshot "restore the snapshot": row("`Restore` gets the saved snapshot at the start, and each one that Raft delivers.", "lab 4C");
        MatchSnapshot "match the snapshot": row("A snapshot contains exactly the entries through its index.", "§7");
        KeepState "keep the state": row("After `Restore`, a server answers as the one that made the snapshot.", "§7")
            .rules(&["replica state"]);
        RecogniseEntry "recognise the entry": row("`Submit` only succeeds if its own command is committed at its index.", "§8")
            .rules(&["own reply"]).known_bug("request-without-identity");
        ReturnResult "return the result": row("While its server leads, `Submit` returns what `DoOp` has returned for its command.", "lab 4A")
            .rules(&["own reply"]);
        EndCall "end the call": row("`Submit` returns an error if its server does not lead, or no longer does.", "lab 4A")
            .rules(&["open call"]);
        EndCallAtShutdown "end the call at a shutdown": row("In 2025, `Submit` returns after its Raft is killed.", "lab 4A")
            .known_bug("submit-outlasts-kill");
    }

    "Keys and clerks, since 2025" {
        FollowVersions "follow the versions":
            row("A Put with the key's version stores its value and the next version. A Get returns the last of these.", "lab 2")
            .rules(&["version order"]);
        PassResultOn "pass the result on": row("A handler submits its request, and answers with the result.", "lab 4B");
        SendArguments "send the arguments": row("A clerk's request contains the arguments of its call.", "lab 2");
        FindServer "find the server": row("A clerk tries the other servers, and reads the configuration again.", "§8");
        ReturnReply "return the reply": row("A clerk returns the first result that reaches it.", "lab 2");
        SayMaybe "say ErrMaybe": row("A Put that may have written its key returns `ErrMaybe`, and not `ErrVersion`.", "lab 2")
            .rules(&["version order"]).known_bug("repeated-put-reported-as-refused");
    }

    "The lock, since 2025" {
        TakeLock "take the lock": row("`Acquire` writes the key of a free lock, and then returns.", "lab 2").rules(&["lock owner"]);
        ConfirmMaybe "confirm ErrMaybe": row("After `ErrMaybe`, `Acquire` finds out who has written the key.", "lab 2")
            .rules(&["lock owner"]).known_bug("maybe-taken-for-success");
        RecogniseLock "recognise the lock": row("`Acquire` returns if a Put without a reply has taken the lock.", "lab 2")
            .known_bug("lock-not-recognised");
        FreeLock "free the lock": row("`Release` writes the key, and then returns.", "lab 2");
    }

    "Moving a shard, since 2025" {
        AnnounceChange "announce the change": row("A controller stores the next configuration before it moves a shard.", "lab 5B");
        YieldToRival "yield to a rival": row("Only the first configuration with a number moves shards.", "lab 5C");
        MoveInOrder "move in order": row("A shard is frozen, installed and deleted, in this order.", "lab 5A")
            .rules(&["transfer order"]).known_bug("shard-deleted-before-install");
        DoStep "do the step": row("A group accepts the next step of a move, and a copy of the last one.", "lab 5A");
        RefuseOldNumber "refuse an old number": row("A step with an old number changes nothing.", "lab 5B")
            .known_bug("old-transfer-accepted");
        FreezeShard "freeze the shard": row("A group executes no Put for a frozen shard.", "lab 5A").known_bug("frozen-shard-still-written");
        CopyShard "copy the shard": row("The new group gets each key of the shard, with its version.", "lab 5A");
        ServeShard "serve the shard": row("A group serves the shards that it has got, and no others.", "lab 5A");
        DeleteShard "delete the shard": row("The old group forgets the keys of the shard.", "lab 5A");
        PublishChange "publish the change":
            row("A controller moves all shards and stores the configuration, so that `Query` returns it.", "lab 5A")
            .rules(&["change effect"]);
    }
}

impl Duty {
    pub(crate) fn named(name: &str) -> Option<Duty> {
        Duty::ALL.iter().copied().find(|duty| duty.name() == name)
    }

    /// Returns the rules that a server breaks by missing this duty.
    pub(crate) fn rules(self) -> &'static [&'static str] {
        self.row().rules
    }

    pub(crate) fn known_bug(self) -> Option<&'static str> {
        self.row().mistake
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FIRST_HEADING: &str = "\n### Any message\n";

    fn line(duty: Option<Duty>, row: DutyDefinition) -> String {
        let DutyDefinition { demand, source, rules, .. } = row;
        assert!(rules.iter().all(|rule| crate::tester::rules::rule_named(rule).is_some()), "{rules:?}");
        assert!(duty.is_some() || !rules.is_empty() || row.unseen.is_some(), "{demand} needs a check or a reason");
        let mark = if row.warns_from.is_some() { "**" } else { "" };
        let name = duty.map(|duty| format!("{mark}{}:{mark} ", duty.name())).unwrap_or_default();
        let unseen = row.unseen.map(|reason| format!(" *Not checked:* {reason}")).unwrap_or_default();
        format!("- {name}{} ({source}).{unseen}\n", demand.trim_end_matches('.'))
    }

    /// With `UPDATE_DOCS=1`, this writes the lists.
    #[test]
    fn docs_list_all_duties() {
        let file = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/reference/rules.md");
        let page = std::fs::read_to_string(&file).expect("the page is there");
        let mut wanted = page.split(FIRST_HEADING).next().expect("it has an introduction").to_owned();
        for (step, duties, others) in STEPS {
            wanted += &format!("\n### {step}\n\n");
            wanted.extend(duties.iter().map(|duty| line(Some(*duty), duty.row())));
            wanted.extend(others.iter().map(|row| line(None, *row)));
        }
        if std::env::var_os("UPDATE_DOCS").is_some() {
            std::fs::write(&file, &wanted).expect("the page can be written");
        } else {
            assert!(page == wanted, "run this test with UPDATE_DOCS=1 to update docs/reference/rules.md");
        }
    }
}
