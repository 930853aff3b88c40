//! Only compiles while each released enum has exactly these variants, and each all-public struct exactly these fields.
//!
//! Never change an entry: programs of users would break in the same way. A release only adds its new types.
#![expect(clippy::unsafe_removed_from_name, reason = "`UnsafeCode` is a finding about sources")]

/// Matches each enum without `_` or `..`, and builds each variant.
macro_rules! enums {
    ($($($path:ident)::+ $(<$($argument:ty),*>)? = $($variant:ident $fields:tt)*;)*) => {
        $(const _: () = {
            use raftlab::$($path)::+ as Released;
            let _ = |value: Released$(<$($argument),*>)?| {
                let _: Released$(<$($argument),*>)? = match value {
                    $(Released::$variant $fields => Released::$variant $fields,)*
                };
            };
        };)*
    };
}

/// Takes each struct apart without `..`, and builds it again.
macro_rules! structs {
    ($($($path:ident)::+ $(<$($argument:ty),*>)? = $fields:tt;)*) => {
        $(const _: () = {
            use raftlab::$($path)::+ as Released;
            let _ = |Released $fields: Released$(<$($argument),*>)?| {
                let _ = Released $fields;
            };
        };)*
    };
}

enums! {
    api::ApplyMsg = Command{index, command} Snapshot{index, term, snapshot};
    api::Description = RequestVote{term, candidate, last_log_index, last_log_term}
        AppendEntries{term, prev_log_index, prev_log_term, entries, leader_commit}
        InstallSnapshot{term, last_included_index, last_included_term, size} Other{};
    api::ReplyDescription = RequestVote{term, vote_granted} AppendEntries{term, success} InstallSnapshot{term} Other{};
    api::Role = Follower{} Candidate{} Leader{};
    api::ServiceKind = KeyValue{} Controller{} Sharded{};
    api::ShardState = Absent{} Served{} Awaited{} Kept{};
    base::ControllerRequest = Join(a) Leave(a) Move{shard, gid} Query(a);
    base::Party = Server(a) Client(a);
    cli::Exit = Passed{} Failed{} Usage{} Trouble{} Nothing{} Worse{} Interrupted{};
    cluster::Action = Start(a) Crash(a) Connect(a) Disconnect(a) Pause(a) Resume(a) CrashAtSave(a, b, c)
        CrashAfterSend(a, b, c, d) Spare(a) Died(a) Network{reliable, reordering} Begin(a, b) Drawn(a) Release(a, b)
        Close(a) SlowServices(a) StopSnapshots(a) End(a) Submit(a, b) Agree(a, b, c) FindLeader{} Reach(a, b) Get(a, b)
        Put(a, b, c) Append(a, b, c) Configure(a, b) Stalling(a) Stall(a) DrawnStall(a);
    cluster::MakeAnyClerk = KeyValue(a) Controller(a) Sharded(a);
    cluster::MakeAnyServer = Single(a) Sharded(a);
    cluster::Phase = Start{} Calm{} Faults{} Aftermath{};
    cluster::Retry = Allowed{} Forbidden{};
    cluster::Stalling = None{} Short{} Harsh{};
    disk::Moment = Before{} After{};
    fact::Claim = Term(a) Vote(a, b) Entry(a, b, c);
    fact::Fact = BecameLeader{leader, term, at} LedUntilThen{leader, term} LeadsTerm{leader, term}
        ReportedTerm{server, term, at} NotRestarted{server} TermsRose{rise} LeaderlessSinceStart{at, servers, all}
        LeaderlessSinceFailure{failed, at, servers, all} LeaderlessSinceConnection{connected, at, servers, all}
        LeaderlessSinceReport{server, term, at, servers, all} LeaderlessSinceReliable{at, servers, all}
        StillNobodyServes{seconds, terms} LedUndisturbed{leader, term} WentToTermUndisturbed{server, term, at}
        GaveUpLeadership{server, at} DeadlineWasAhead{deadline} LastAnsweredSnapshot{at}
        HadReportedTerm{server, term, call, sender, at} GrantedOldRequest{at, term}
        RequestArrived{call, sender, server, at, term} IgnoredTerm{server, at, term}
        AnsweredWithTerm{server, call, sender, at, term} WasInTerm{term} ReportedState{at, server, term, leads}
        ShowedState{term, role} WasInRole{server, role, term} TookRoleWithoutOwnVote{at, role, term, voted_for}
        LeaderCampaigned{at, term} CampaignedInSameTerm{at, term} LedWithoutCampaign{at, term} RequestInHand{request}
        AnsweredLeaderInTerm{at, server, term} StillCandidate{term} Vote{voter, candidate, term, at}
        VotesReceived{servers, voters} VotesWithLateOnes{voters} VotesWithEarlierElections{voters}
        GaveVote{at, server, candidate, term} VotedForIs{voted_for}
        CandidateLogIsOlder{candidate, term, index, own_term, own_index} VoteIsGiven{at, server, term, candidate}
        VoteNotAskedFor{candidate, term} WentToTerm{at, server, before, term} VoteKept{candidate, term}
        DeadlineMoved{at, server, before, deadline} HeardNothing{server} RequestInHandInTerm{term, request}
        AnsweredWithoutRestart{at, server, request} DeadlineTooEarly{deadline, shortest}
        SentRequest{sender, to, call, at} SentRequestOfTerm{sender, to, call, term, at} AskedForAnother{candidate}
        SentAsLeader{sender, to, call, term, at} NeverReportedToLead{server, reported, term}
        SentNothing{millis, servers} TooManyHeartbeats{leader, term, to, count, first, last} HeartbeatsAllowed{count}
        HeartbeatWithoutNews{leader, index, accepted_index} TooManyIdleRequests{leader, to, count, first, last, call}
        IdleRequestsAllowed{count} OnlyLeaderMaySend{leader}
        RepeatedAppend{leader, to, entries, index, count, first, last} LatestAnswer{at, success, term, leader_term}
        SentSnapshot{leader, to, index, at} SentSnapshotAgain{at, count}
        SentRequestSaying{sender, call, to, at, request} LogEndedAtElection{term, index} HasAtIndex{term, index}
        AcceptedRequest{server, call, sender, request, at} RefusedRequest{server, call, sender, request, at}
        AnsweredRequest{server, call, sender, request, at} EntryIsNotLeaders{index, term, leader_term}
        ChangedLogInTerm{term} SnapshotCovers{index} HasThatEntry{term} OwnLogEnds{index} LogOfServerEnds{server, index}
        EntryFollowedByEarlierTerm{at, server, term, index} EarlierTermBehind{term, index}
        TermBegan{at, term, index, server, before} TermBeginsElsewhere{at, index, server, before}
        LogEndsWithTerm{at, server, term, index} NoLeaderHadEntry{term} EntryIsGone{at, term, index}
        AppendedForeignTerm{at, term, index} CommittedInEarlierTerm{term, index}
        LedWithoutCommitted{at, leader, term, entry, last_index}
        LeaderBelieves{at, leader, term, match_index, next_index, follower} LeaderLogEnds{index}
        FollowerEntryDiffers{follower, term, leader_term} MessageSaid{server, is_answer, call, at, claim}
        SavedByThen{term, voted_for, base_index, last_index} Acknowledged{server, index, term, at}
        EntryAfterRestart{at, server, term, index} LogEndAfterRestart{at, server, index}
        RemovedAcknowledged{at, term, index, leader_term} SavedLogBegins{at, server, index} NoSnapshotSaved{server}
        SavedSnapshotEnds{index} LeaderCommitted{at, leader, term, index} CountedEarlierTerm{term}
        EntryHeldBy{servers, holders} HasCommitIndex{at, server, commit_index} CommitIndexWas{index}
        CommitIndexIs{commit_index} AppliedUncommitted{index} HasAppliedUncommitted{index} LeadersCommitted{index}
        EntryIsNotCommitted{term, committed_term} AppendInHand{request, last_index, leader_commit}
        LogBegins{at, server, index, term} CommittedEntryThere{term} CommittedEntryIs{index, term}
        LeaderHasAccepted{leader, term, index} StoppedApplying{server, index, seconds}
        Applied{server, command, index, at} AppliedOutOfOrder{server, command, index, at, next_index}
        SnapshotLedBack{server, index, at} AppliedNothing{server} RestoredSnapshot{server, index, at}
        AppliedIndex{server, index, at} AppliedSnapshot{server, index, at}
        SnapshotTaken{server, index, at, bytes, digest} SnapshotApplied{server, index, at, bytes, digest}
        SnapshotRestored{server, index, at, bytes, digest} NobodyTookSnapshot{index}
        SavedTooMuch{server, bytes, at, limit} NoSnapshotSince{grace, commands, index, bytes, allowed}
        GaveSnapshot{server, index, at} SnapshotsAreOff{server} ReturnedWithoutReply{client, called, returned, requests}
        NeverWritten{key} TookEffectTwice{key} LostUpdate{key} MissedWrite{key} StaleRead{key} ImpossibleOrder{key}
        DifferentPasts{key} NoOrder{key} Read{read} Called{operation} OthersLeftOut{count}
        PartRepeated{part, count, written, since_last_put, write} PartNeverWritten{part, byte} CalledOnlyLater{write}
        ReadWithoutPut{read, write} ReadWithoutAppend{read, write} ReadShowsWrite{read} NoReadShowedWrite{write}
        NoLaterRead{write} ReadInWrongOrder{read, first, second} CalledAfterReturn{called, returned}
        ReadLeadsBack{read, earlier} ReadsDiffer{byte, one, other} CannotBeOrdered{count} LinearizabilityUndecided{keys}
        KeyUndecided{key, operations, out_of_memory} NoAgreement{command, servers}
        Attempt{at, leader, index, term, applied_by} NobodyClaimedToLead{servers} StartReturnedNoIndex{server, returned}
        CommittedButNotApplied{index, servers} AppliedDifferently{server, command, index, other, other_command}
        AppliedByTooFew{servers, index, expected} NobodyLed{servers, looks} SeveralLead{servers, term}
        TermsDiffer{terms} NobodyConnected{} LeadsWithoutMajority{leader} LeadsWithoutCommands{leader}
        NoneOfMajorityLed{seconds, servers, beyond, terms} StillLeads{leader, term, seconds} TestNotEnded{limit}
        TermTooLow{term} AppliedWithGap{server, index} AppliedUnexpectedIndex{server, index, next_index}
        AppliedOtherCommand{server, command, index, other, other_command} AppliedImpossibleIndex{server, index}
        GivenEmptySnapshot{server} GivenForeignSnapshot{server, bytes} GivenWrongSnapshot{server, wanted_index, index}
        CommittedTooEarly{servers, command, index} NothingWasSubmitted{} NoMajority{} OnlyEarlierTermThere{}
        OnlyMinorityCanHaveIt{} OtherCommandApplied{command, index, expected} NoLaterLeader{term, looks}
        BackgroundNotEnded{time} InStep{line, step} WrongIndex{index, expected_index} CommandRejected{leader}
        AcceptedAtWrongIndex{leader, index, first_index, last_index} TermKeptChanging{tries}
        AcceptedCommandMissing{command, term, applied} UnknownCommand{command, index}
        AppliedInOtherOrder{submitted, applied} CommittedCommandMissing{command, commands} IndexFellBack{before, index}
        TooManyBytes{bytes, allowed} ElectionCalls{calls, allowed} AgreementCalls{calls, commands, allowed}
        IdleCalls{calls, allowed} LogNotCompacted{bytes, limit} CallNotReturned{client, operation, key, called}
        NorOtherCalls{count} MadeWithoutRaft{server} SavedForeignSnapshot{server, bytes}
        ReadOtherValue{client, value, key, expected} ReadOldValue{client, value, expected}
        ReadOtherThanOwn{client, key, characters, read, written} AppendMissing{value} AppendRepeated{value, count}
        AppendMisplaced{value} MinorityAnswered{operation, minority, majority} UnfinishedAfterPartition{operation, time}
        UnfinishedWithoutFaults{operation, client, time} UnfinishedAfterFaults{time} ReadsUnfinished{client, time}
        TooSlow{operations, time, allowed} SnapshotTooLarge{bytes, allowed} SnapshotUnwanted{bytes}
        StateTooLarge{bytes, allowed} CallsOfClerks{calls, operations, allowed}
        CallsWithoutLeader{clerks, calls, time, allowed} ShowedConfiguration{client, configuration, at}
        ConfigurationChanged{before, configuration} OtherConfiguration{configuration, expected}
        OtherGroups{number, groups, expected} OtherServers{number, gid, servers, expected}
        ShardWithoutGroup{number, shard, gid} ShardsUneven{number, fullest, most, emptiest, fewest}
        ShardsMoved{moved, allowed} ShardNotThere{number, shard, gid, expected} NumberNotRaised{shard, gid, number}
        ShardLeftGroup{shard, before, gid, number} CallReturned{call, result} ResultExpected{expected}
        VersionWrittenTwice{key, version} VersionWithoutPut{key, version} RefusedPutTookEffect{key}
        OldVersionAccepted{key} LockHeldTwice{lock} CountRepeated{} ReplyToOtherRequest{}
        StageTooEarly{client, stage, missing, shard, number, at} PutsCounted{version, successes, maybes}
        NoLeaderKnown{gid} ChangeWithoutEffect{gid, joins} NeverMaybe{} NoSubmitSucceeded{time}
        CountsDiffer{counts, expected, servers} HeapGrew{bytes, allowed} NotEndedInTime{what, time} EndedTooEarly{what}
        AllKeysServed{gid} SnapshotsGrew{before, after, allowed} TooFewReads{reads, least} NoOrderOfRequests{}
        RequestToController{client, request, called, returned, result} ChangeRepeated{request, number}
        ChangeUnexplained{number} ServedShard{server, gid, shard, since} AwaitedShard{server, gid, shard, since}
        KeptShard{server, gid, shard, since} KeysServed{keys, expected} ShardsNotDeleted{bytes, allowed}
        ShardNotServed{key, time} CheckAlsoFailed{check} Panicked{who, restarted, place, message} NotWritten{text}
        WriteThis{place} TaskAtWork{spawned} BorrowHeld{place} CalledBack{place} CalledBackOrHeld{place}
        ClippyNamesBorrows{} TaskIsReady{groups, spawned} TaskWaits{groups, spawned, waits_for, place}
        MoreLeftOut{count} ServersDeadlocked{servers} Blocked{server, task, place} NoticedBy{rule}
        NothingCanHappen{scenario} TaskSpins{spawned, waits_for, place} LimitReached{limit, who}
        TasksSpawned{count, place} CallsInFlight{count, place} StepTooLong{seconds, is_processor_time}
        AtWork{who, spawned, steps} DataRace{variable} Accessed{writes, encodes, place, function, locks}
        CommandChanged{index, before, now, place} NestedLocks{function, outer, inner, place}
        EndedWithLock{function, lock, place} WaitsWithLock{function, waits_for, place, lock, taken}
        WaitsForLock{function, lock, place, count} BusyWaiting{function, place} RunsAfterKill{function, place, time}
        GoroutinesPileUp{count, age, function, place, started} Stalled{server, time, after, place, arrived}
        LowerCaseField{owner, field, place, used} TypeNotRegistered{name, place} ReplyReused{field, place}
        RunsDiffer{first} DifferenceNotRepeated{} LineOfBoth{line} LineOfOne{line} LineOfOther{line} SourcesUnknown{}
        NothingSuspicious{} Suspect{place, reason, does} ProcessExited{code, during_run} ProcessKilled{during_run}
        ProcessSignalled{signal, during_run} ProcessEnded{during_run} ProcessSaid{text} ProcessIdle{seconds, during_run}
        MemoryUsed{mebibytes} GivenUp{seconds, is_processor_time, during_run} InvalidAnswer{problem} NeverPlayed{}
        ProcessorTimeSpent{limit} ServiceMissing{} ControllerMissing{} ShardedServiceMissing{} SnapshotsMissing{}
        LabMissing{name} StateNotShown{} Shortened{text} Migrated{text, instants};
    fact::Value = Nothing{} Number(a) Text(a);
    gate::BaselineError = Io{path, error} Unreadable{path, text} Store(a);
    gate::Figure = Passed{} Clean{} VirtualTime{} Rpcs{} Bytes{} Ops{} Reelection{} LongestReelection{} Cpu{};
    gate::Verdict = Better{} Same{} Worse{};
    golang::Edition = Spring2018{} Spring2020{} Spring2021{} Spring2022{} Spring2023{} Spring2024{} Spring2025{}
        Spring2026{};
    golang::Part = Raft{} Service(a);
    lab::Credit = All{} Share{} Least{passed, of};
    lab::Edition = To2023{} From2024{};
    lab::Inspection = Optional{} Required{};
    lab::Seeds = Public{} Secret{};
    lab::SelectError = Unknown{name, nearest};
    lab::UnsafeCode = Report{} Forbid{};
    lab::Visibility = Visible{} AfterDueDate{} AfterPublished{} Hidden{};
    net::Course = On{} Kept(a) Copied(a) Lost{};
    net::Fault = Partition(a) Cut(a) Lose(a, b) Hold(a) Copy(a) Duplicate(a) Delay(a) SingleCall(a, b, c);
    net::Mishap = RequestLost{} ReplyLost{} RequestLate(a) ReplyLate(a) RequestTwice(a);
    net::rules::OneWay = Into(a) OutOf(a);
    oracle::Needs = Nothing{} Descriptions{} Inspection{} SavedState{} Shards{};
    oracle::Severity = Safety{} Requirement{} Advice{};
    oracle::linearizability::Answer = Linearizable(a) NotLinearizable{} Undecided(a);
    oracle::linearizability::ContradictionKind = NeverWritten{} Duplicate{} LostUpdate{} MissedWrite{} StaleRead{}
        Reordered{} Diverged{} NoOrder{};
    oracle::linearizability::ControllerVerdict = Explained{} Contradicted{at, evidence} Undecided(a);
    oracle::linearizability::KvInput = Get{key} Put{key, value} Append{key, value};
    oracle::linearizability::Limit = Steps{} CacheBytes{};
    oracle::linearizability::RegisterInput = Read{} Write(a) CompareAndSet(a, b);
    oracle::linearizability::RegisterOutput = Value(a) Done{} Differs{};
    oracle::linearizability::Verdict = Linearizable(a) Contradicted(a) Undecided(a);
    runner::Ending = Complete{} TimeBudget{} Failures{} Stuck{} Interrupted{};
    runner::Event<u8> = Report(a) Stuck(a, b) Idle{};
    runner::Inevitable = FromTheStart{} Since{at, lines};
    runner::Keep = All{} Failed{} Nothing{};
    runner::Milestone = Elected(a, b) Accepted(a, b) Applied(a) Compacted(a) Installed(a, b) Failed{};
    runner::Obstacle = Sharded{} Check{} Unfair(a) Other{};
    runner::Order = LongestFirst{} InTurn{} OneByOne{};
    runner::Outcome = Passed{} Failed(a) Violated(a) Panicked(a) Stuck(a) OverLimit(a) Nondeterministic(a) Died(a);
    runner::Patience = RealTime(a) ProcessorTime(a);
    runner::Recording = All{} Failed{} Nothing{};
    runner::Shrunk = Found(a, b) Passes{} NotRepeated(a, b) Unfinished{};
    runner::StoreError = Io{path, error} Unreadable{path, line, text} Another{folder, differences}
        Format{folder, format, raftlab} Missing{folder} Taken{folder};
    scenario::Check = Agreement{} Index(a) Leader{} Completion{};
    scenario::Script = Rust(a) Steps(a);
    sim::End = Finished{} Stopped{} Deadlocked{} OverLimit(a, b);
    sim::Limit = VirtualTime{} PollsPerInstant{} Steps{} Tasks{} Messages{};
    sim::Place = Own(a) Guest(a);
    sources::Form = Path(a) Iteration(a) Type(a) ChangingStatic{} Address{} Unsafe{};
    sources::Raftlab = Published{} Folder(a);
    trace::ClientMessage = Sent{args, bytes} Delivered(a) Answered{server, reply, bytes} Held(a) ReplyDelivered{}
        Lost(a) Failed{};
    trace::Condition = Down{} Paused{} Up{};
    trace::Event = Began{servers} OwnService{max_raft_state} Constructed{} Started{server} Crashed{server}
        Paused{server} Resumed{server} Connected{server} Disconnected{server} NetworkChanged{reliable, reordering}
        Step{text} StepBegan{line, text} RuleBroken{severity, text} RunFailed{text, finding}
        StateChanged{server, term, is_leader} CommandAccepted{server, index, term, command}
        Applied{server, index, command} SnapshotTaken{server, index, snapshot}
        SnapshotApplied{server, index, term, snapshot} SnapshotRestored{server, index, snapshot}
        Saved{server, state_len, snapshot_len} RequestSent{call, computed, description, args, bytes}
        RequestDelivered{call, server, description} ReplySent{call, server, description, reply, bytes}
        ReplyHeld{call, until} ReplyDelivered{call, description} Lost{call, loss} CallFailed{call}
        Inspected{server, inspection, log, progress} Obscured{server} SavedInspected{server, saved, terms, snapshot}
        Client{call, message} OperationBegan{client, operation} OperationEnded{client, operation, value}
        ControllerCalled{client, request} ControllerReturned{client, request, configuration}
        ShardsShown{server, gid, index, shards} Log{server, target, level, text}
        Stalled{server, time, awaits_message, after, place} StallEnded{server} Unread{server, variables}
        Executed{server, act} Invoked{client, invocation, answer} Transferred{client, transfer, is_answered};
    trace::Loss = RequestLost{} ReplyLost{} Unreachable{until} TargetGone{};
    trace::Operation = Get{key} Put{key, value} Append{key, value};
    trace::RpcKind = RequestVote{} AppendEntries{} InstallSnapshot{} Other{};
    trace::Stage = Freeze{} Install{} Delete{};
    trace::Subject = Server(a) Tester{} Unknown{};
    trace::Topic = Timr{} Vote{} Lead{} Term{} Log1{} Log2{} Cmit{} Pers{} Snap{} Drop{} Clnt{} Test{} Info{} Warn{}
        Erro{} Trce{};
}

structs! {
    api::Blocked = {what, place};
    api::Boot = {me, peers, persister, apply, ctx};
    api::ClerkBoot = {servers, ctx};
    api::Configuration = {number, shards, groups};
    api::Died = {message, place};
    api::Incarnation = {server, life};
    api::Inspection = {current_term, voted_for, role, base_index, last_index, commit_index, last_applied,
        election_deadline};
    api::KvBoot = {me, persister, raft, max_raft_state, ctx};
    api::Life = {incarnation, alive, group, service};
    api::MakeController = {server, clerk};
    api::MakeKv = {server, clerk};
    api::MakeShardKv = {server, clerk};
    api::Progress = {next_index, match_index};
    api::SavedState = {current_term, voted_for, base_index, base_term};
    api::ServerState = {term, is_leader};
    api::ShardBoot = {kv, gid, controller, directory};
    api::ShardClerkBoot = {controller, directory};
    api::ShownShards = {index, states};
    api::Started = {index, term};
    api::Submission = {raft, kv, controller, shards, has_snapshots};
    base::ParseInstantError = {};
    base::ParseNameError = {};
    base::ParseSeedError = {};
    base::ParseServerError = {};
    base::Seed = (a);
    cluster::Circumstances = {phase, roles};
    cluster::Deadlocked = {server, tasks, blocked};
    cluster::Failure = {check, at, servers, evidence};
    cluster::Figures = {virtual_time, rpcs, bytes, ops};
    cluster::KvSetup = {server, clerk, max_raft_state};
    cluster::Setup = {servers, unreliable, snapshots, latency, streams, make, kv, first};
    cluster::Stall = {server, place, pass, time};
    fact::CallId = {name, number, request};
    fact::ClientOperation = {client, name, key, value, called, returned};
    fact::References = {instants, calls, servers, indices};
    gate::Baseline = {manifest, tests};
    gate::Comparison = {names, remarks, tests, overall, failures};
    gate::FailedRun = {test, iteration, seed, failure};
    gate::Failures = {new, gone, shared};
    gate::Played = {iteration, digest, failure, virtual_time_us, rpcs, bytes, ops, reelection_us, longest_reelection_us,
        warnings};
    gate::TestComparison = {test, pairs, identical, rows};
    gate::TestRuns = {runs, cpu_us, reelections};
    golang::Service = {kind, folder, is_started};
    lab::Chapter = {name, title, text, sections};
    lab::Conditions = {dependencies, unsafe_code, inspect};
    lab::Grading = {credit, visibility, seeds, iterations};
    lab::Lab = {parts};
    lab::Mistake = {id, title, wrong, paper, look, signs};
    lab::Part = {name, title, conditions, tests};
    lab::Points = (a);
    lab::Section = {name, also, text};
    lab::Test = {info, script, parameters, servers, unreliable, snapshots, latency, time_limit, grading};
    lab::TestInfo = {part, name, course_name, title, points, seed};
    net::Dice = {latency, loss, reorder, unreachable, duplicate, slow};
    net::Fate = {request_delay, request_latency, request_again, request_lost, reply_lost, reply_delay, reply_hold};
    net::Link = {from, to};
    net::Messages = {replies, of_clients, kind, from, to, accepting, with_entries};
    net::Outgoing = {name, description, args, bytes, computed, place};
    net::OutgoingReply = {description, reply, bytes};
    net::Request = {from, args};
    net::rules::Copies = {messages, shelf};
    net::rules::Duplicate = {per_thousand};
    net::rules::Hold = {messages, shelf};
    net::rules::Latency = (a);
    net::rules::LongReordering = {};
    net::rules::SlowRequests = {per_thousand};
    net::rules::Unreachable = (a);
    net::rules::Unreliable = {};
    oracle::Rule = {name, says, source, needs, severity, of_course};
    oracle::Violation = {rule, at, servers, evidence};
    oracle::linearizability::Budget = {steps, cache_bytes, explain_steps};
    oracle::linearizability::Contradiction = {kind, key, at, clients, operations, evidence};
    oracle::linearizability::Operation<u8, u8> = {client, input, called, returned};
    oracle::linearizability::Order = {key, operations};
    oracle::linearizability::Register = {initial};
    oracle::linearizability::Returned<u8> = {at, output};
    oracle::linearizability::Undecided = {key, operations, limit};
    report::Account = {manifest, summary, replay, comparison};
    report::Filter = {topics, servers, from, to};
    report::Origin = {test, seed, run};
    report::UnknownTopic = {name};
    runner::Attempt = {test, player, seed, pulse, suspects};
    runner::BrokenRule = {rule, severity, runs, failed, tests, first, finding};
    runner::Campaign = {tests, player, seed, slice, jobs, check_determinism, max_failures, time_budget, patience};
    runner::Cause = {outcome, rule, place, circumstances};
    runner::Contradiction = {test, iteration, folders};
    runner::Controls = {interrupted, traces};
    runner::Effort = {jobs, time_budget, interrupted};
    runner::Explanation = {cited, scene, tester, servers, otherwise, later, inevitable};
    runner::FailedSteps = {test, steps, seed, run};
    runner::Finding = {rule, at, servers, evidence, place, circumstances};
    runner::FindingRecord = {rule, severity, at_us, servers, facts, evidence, place, phase, roles};
    runner::Group = {cause, count, tests, shortest};
    runner::LastLines = {lines, heartbeats};
    runner::Later = {checks_met, findings};
    runner::Locator = {player, listing, patience, pulse};
    runner::Manifest = {format, raftlab, implementation, program, seed, rules, determinism_checked, options, slice,
        tests, ending};
    runner::Next = {list, item};
    runner::Planned = {test, iterations};
    runner::Played = {run, cpu, trace, error};
    runner::Player = {submission, rules};
    runner::Record = {part, test, course_name, iteration, seed, outcome, digest, events, virtual_time_us, rpcs, bytes,
        ops, reelections_us, cpu_us, gives, trace, failure, checks_met, also};
    runner::Rules = {watching, strict, keep_going};
    runner::Run = {outcome, checks_met, also, digest, events, figures, reelections, shown};
    runner::RunResult = {test, iteration, seed, run, cpu, trace};
    runner::StoredCampaign = {folder, manifest};
    runner::TestPlan = {info, iterations, digest};
    runner::TraceOptions = {keep, folder, budget};
    scenario::Frame = {servers, time_limit};
    scenario::Position = {line, column};
    scenario::Scenario = {name, parameters, service, play};
    scenario::SyntaxError = {at, text};
    sim::Beat = {steps, now, group, task};
    sim::Limits = {virtual_time, polls_per_instant, steps, tasks, messages};
    sim::TaskStatus = {group, spawned, wait, is_ready};
    sim::Wait = {on, place};
    sources::Sighting = {sign, file, line, column};
    sources::Sign = {name, does, form};
    sources::Source = {path, text};
    trace::Call = {number, name, kind, from, to};
    trace::ClientCall = {number, name, from, to};
    trace::Computed = {before, after};
    trace::LogChange = {base_term, kept, terms};
    trace::ServerState = {server, condition, is_connected, reported, applied, shown};
    trace::Wants = {log_lines, inspections};
}

#[cfg(all(target_os = "linux", feature = "grade"))]
enums! {
    golang::Trouble = NoGo{} OldGo(a) GoFailed(a) CannotStart(a) Compile(a) Cache(a, b) Settings(a) Engine(a);
    grade::GradeError = Store(a) System(a);
    grade::Language = Rust{} Go{};
    grade::State = Open{} Cut{} GivenUp{} Lost{} Complete{} NotBuilt{};
    grade::Task = CompileGo{} Prepare(a) Play(a);
    sandbox::Protection = Limits{} Files{} Calls{} User{} Parent{};
}

#[cfg(all(target_os = "linux", feature = "grade"))]
structs! {
    golang::Loaded = {version, digest, missing, names};
    golang::Mapping = {owner, variable, field, remark, is_needed};
    grade::Class = {submissions, library, go, labs, tests, conditions, seed, secret, out, resumes, jobs, deadline, step,
        submission_time, build_time, memory, options, launcher};
    grade::GoTools = {root, cache, modules};
    grade::Grade = {name, build_error, manifest, summary, marks, remarks};
    grade::Mark = {grading, state, score, max};
    grade::SubmissionFolder = {name, path, language};
    report::ClassroomContext = {classroom, assignment, assignment_type, owner, submission, commit, release, review,
        datetime};
    sandbox::Confinement = {reads, writes, starts_programs, memory, file_size, processor_seconds, becomes_nobody};
    sandbox::Gap = {protection, why};
}
