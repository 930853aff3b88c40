//! All steps.
//!
//! Steps that begin with the same words are sorted: those with more words come first.

use super::SyntaxError;
use super::block::{AlternativeBlocks, StepBlock};
use super::controller::{Gids, GroupNumber, Number, Shard};
use super::define::{ClauseSyntax, GuideEntry, GuideTopic};
use super::library::Changes;
use super::messages::{CrashPoint, Filter, Lost, OneMessage, Share};
use super::names::{FaultName, Keeper, KeptMessages, KnownFault, MessagesName, ServerName};
use super::part::{Clause, StepPrinter};
use super::servers::{Client, Count, Direction, Server, ServerSelector, Sides};
use super::value::{
    Chance, Commands, Connecting, Content, IndexValue, NetworkMode, Range, Retry, Text, Time, Times, Unwritten, Value,
};
use super::words::Words;
use crate::sim::trace::CounterRequest;
use crate::tester::cluster::GoroutineStallLevel;
use crate::tester::cluster::library::Feature;

steps! {
    "Commands" {
        /// Submits a command to the leader, and waits up to 10 s until all servers, or the given number, have applied it.
        /// Without a command, submits a random number. If a command is not applied within 2 s, submits it again, unless
        /// there is `without retry`. With `at index`, the test fails if the command is applied at another index.
        One("one") {
            "" command: Option<Value>, "on" count: Option<Count>, "at index" index: Option<IndexValue>,
            "without" once: Option<Retry>
        }
        /// Submits a command, or several random ones, to each of these servers, and does not wait. Servers that do not lead
        /// refuse it. With `at index`, the test fails if a server refuses it or returns another index.
        Start("start") { "" commands: Commands, "on" servers: ServerSelector, "at index" index: Option<Range> }
        /// Checks that no server has applied a command at this index.
        ExpectNothing("expect nothing") { "at index" index: IndexValue }
        /// Checks that there is a leader. Waits up to 5 s for it.
        ExpectLeader("expect a leader") {}
        /// Checks that no connected server leads.
        ExpectNoLeader("expect no leader") {}
        /// Checks that all connected servers are in the same term.
        ExpectSameTerm("expect the same term") {}
        /// Waits until all servers, or the given number, have applied a command at this index. Checks that it is this command.
        /// The default time is 20 to 30 s.
        Expect("expect") {
            "" content: Content, "at index" index: IndexValue, "on" count: Option<Count>, "within" limit: Option<Time>
        }
    }
    "Servers" {
        /// Gives a name to a server, so that later steps can refer to it when roles have changed.
        Let("let") { "" name: ServerName, "=" server: Server }
        /// Cuts servers off from all others.
        Disconnect("disconnect") { "" servers: ServerSelector }
        /// Connects servers to all others that are connected.
        Connect("connect") { "" servers: ServerSelector }
        /// Crashes servers, which also disconnects them. They lose everything that they have not saved. With `before` or
        /// `after`, they crash at that moment instead, for example `after its next save` or `after its 2nd reply to S1`. A
        /// restart cancels this.
        Crash("crash") { "" servers: ServerSelector, "" point: Option<CrashPoint> }
        /// Starts and connects servers. Crashes them first if they are up.
        Restart("restart") { "" servers: ServerSelector, "without" apart: Option<Connecting> }
        /// Stops servers like a long garbage collection. Their messages and timers wait.
        Pause("pause") { "" servers: ServerSelector }
        /// Lets paused servers continue.
        Resume("resume") { "" servers: ServerSelector }
        /// Tries to make a server the leader: pauses all others until it requests votes. It may lose, but the test fails if it
        /// begins no election. A library with the feature `transfers` gets a transfer instead.
        Elect("elect") { "" server: Server }
        /// Asks a library's leader to transfer its leadership, and does not wait. The course's interface has no transfer, so
        /// there this is `elect`.
        Transfer("transfer leadership") { "to" server: Server }
        /// Lets the tester's services take up to this time for each command or snapshot, so that Raft has to wait for them.
        /// Keep it to a few ms if your Raft holds its lock while it applies. Otherwise, its leaders miss heartbeats.
        SlowServices("slow services") { "to" time: Time }
        /// Lets the services of these servers take this time for each command or snapshot. It also works with your own service.
        /// Like the next two faults, it lasts until `end`, `heal` or a crash.
        SlowService("slow service") { "on" servers: ServerSelector, "to" time: Time, "as" name: Option<FaultName> }
        /// Lets each save take this time. The server does nothing else meanwhile.
        SlowSaves("slow saves") { "on" servers: ServerSelector, "to" time: Time, "as" name: Option<FaultName> }
        /// Lets the clocks of these servers lose this time in each second.
        SlowClock("slow clock") { "on" servers: ServerSelector, "by" time: Time, "as" name: Option<FaultName> }
        /// Lets the tester's services on these servers take no more snapshots.
        StopSnapshots("stop snapshots") { "on" servers: ServerSelector }
        /// Sets how goroutines lose the processor at random: never, for up to 3 ms, which is the default, or as in the X
        /// parts. Tasks in Rust never stall at random.
        Stalls("stalls") { "" stalling: GoroutineStallLevel }
        /// Stalls the next goroutine that reaches a line such as `"raft.go:101"`, or the N-th one. The line must lock, use a
        /// channel or a `Cond`, start a goroutine or send a request. Without a line, it stalls the next goroutine that does
        /// so while Raft's lock is free, or the next task in Rust. The others go on. More than 50 ms count as a fault.
        /// The place `"timeout"` stands for a handler in Go that goes on 40 ms or more after its call of `Start`.
        Stall("stall") { "" servers: ServerSelector, "at" place: Option<Text>, "for" time: Time, "on pass" pass: Option<IndexValue> }
    }
    "Network" {
        /// Makes the network `reliable`, `unreliable` (it loses a tenth of the messages and delays requests) or `reordering` (it
        /// delays most replies).
        Network("network") { "" network: NetworkMode }
        /// Cuts servers on different sides off from each other. Clients still reach all of them.
        Partition("partition") { "" sides: Sides, "as" name: Option<FaultName> }
        /// Cuts requests in one direction. Requests in the other direction and their replies still arrive.
        Cut("cut requests") { "" direction: Direction, "as" name: Option<FaultName> }
        /// Loses one message.
        LoseOne("lose the") { "" message: OneMessage }
        /// Lets one message arrive later.
        DelayOne("delay the") { "" message: OneMessage, "by" time: Time }
        /// Lets one request arrive a second time.
        DuplicateOne("duplicate the") { "" message: OneMessage, "after" time: Time }
        /// Loses messages: the next ones, or all until the fault ends.
        Lose("lose") { "" messages: Lost, "as" name: Option<FaultName> }
        /// Holds messages back until they are released.
        Hold("hold") { "" messages: Filter, "as" name: Option<MessagesName> }
        /// Keeps copies of requests. When they are released, they arrive again.
        Copy("copy") { "" messages: Filter, "as" name: Option<MessagesName> }
        /// Delivers the messages that a fault has kept until now: all of them, or only the `first`, `2nd`, `3rd` and so on.
        Release("release") { "" messages: KeptMessages }
        /// Stops a fault from holding back further messages. Unlike `end`, it does not deliver the messages that it already holds.
        Close("close") { "" name: Keeper }
        /// Lets random requests arrive twice.
        Duplicate("duplicate") { "" share: Share, "as" name: Option<FaultName> }
        /// Lets random requests arrive 0.2 to 3 s late.
        Delay("delay") { "" share: Share, "as" name: Option<FaultName> }
        /// Ends a fault. Messages that it has kept are delivered.
        End("end") { "" name: KnownFault }
        /// Ends all faults, starts all servers that are down, and connects all.
        Heal("heal") {}
    }
    "Libraries" {
        /// Begins a read on each of these servers, and does not wait. It must see all commands that were applied before. With
        /// the number of an earlier read, it repeats that request.
        Read("read") { "" number: Option<Number>, "on" servers: ServerSelector }
        /// Asks the leader to change the members, and does not wait.
        ChangeMembers("change members") { "" changes: Changes }
        /// Heals, and checks that all members get the same configuration and apply a command. With a change, it also asks for
        /// that, and checks that it takes effect. Like the next two steps, it disconnects removed servers.
        ExpectMembers("check members") { "after" changes: Option<Changes> }
        /// Heals, and checks that a read ends on the leader, or on all members if the library offers that.
        ExpectReads("check reads") {}
        /// Heals, and checks that the leader can transfer its leadership to this voter.
        ExpectTransfer("check a transfer") { "to" server: Server }
    }
    "Clients of the key/value service" {
        /// Replaces the value of a key: first the key, then the value.
        /// If keys have versions, it reads the version and tries until it succeeds. With `at version`, it only calls `Put` once.
        Put("put") {
            "" key: Text, "" value: Text, "at version" version: Option<Number>, "by" client: Option<Client>,
            "within" limit: Option<Time>
        }
        /// Appends to the value of a key.
        Append("append") { "" key: Text, "" value: Text, "by" client: Option<Client>, "within" limit: Option<Time> }
        /// Reads the value of a key. With `expecting`, the test fails if it is another one.
        Get("get") {
            "" key: Text, "expecting" value: Option<Text>, "by" client: Option<Client>, "within" limit: Option<Time>
        }
        /// Lets a client write and read a key without a pause, until all other steps have ended. The rules check the results.
        KeepWriting("keep writing") { "" key: Text, "by" client: Option<Client> }
        /// Lets a client reach no server. The test no longer waits for its operations in the background.
        Isolate("isolate") { "" client: Client }
        /// Lets a client reach only these servers. Every further step of this kind adds servers. Without one, a client reaches
        /// all servers.
        Reach("client") { "" client: Client, "reaches" servers: ServerSelector }
    }
    "Locks and the replicated state machine" {
        /// Takes a lock, unless the client holds it.
        Lock("lock") { "" name: Text, "by" client: Option<Client> }
        /// Releases a lock, if the client holds it.
        Unlock("unlock") { "" name: Text, "by" client: Option<Client> }
        /// Calls `Submit` on a server. Without one, tries all servers until one succeeds. The rules check the reply.
        Submit("submit") { "" request: CounterRequest, "on" server: Option<Server>, "by" client: Option<Client> }
    }
    "Configurations" {
        /// Lets a controller of `shardkv1` call `InitController`. All except `C0` also do this before their first step.
        TakeOver("take over") { "by" client: Client }
        /// Adds groups. In `shardkv1`, this starts their servers, and waits until the shards have moved.
        Join("join") { "" groups: Gids, "by" client: Option<Client> }
        /// Removes groups. In `shardkv1`, their servers then stay down until they join again, and the last group does not leave.
        Leave("leave") { "" groups: Gids, "by" client: Option<Client> }
        /// Assigns a shard to a group. In `shardkv1`, nothing happens unless that group has joined.
        Move("move shard") { "" shard: Shard, "to" group: GroupNumber, "by" client: Option<Client> }
        /// Reads the newest configuration, or the one with this number. The rules check it.
        Query("query") { "" number: Option<Number>, "by" client: Option<Client> }
    }
    "Load and aimed faults" {
        /// Submits a command or begins a call after each pause, and does not wait for answers. Each of `C1` to `C8` makes one
        /// call at a time. The test continues meanwhile.
        KeepSubmitting("keep submitting") { "every" pause: Time, "for" time: Time }
        /// Injects targeted faults in rounds for this time, and at least once. Each round brings about a situation, disturbs the servers at that instant, heals, and leaves
        /// them idle. All open calls must then return. It needs at least three servers. `without crashes` suits a Raft that
        /// saves nothing yet. `without commands` also leaves out crashes, and only needs elections. With a library, reads or
        /// changes of membership can go on during the rounds. Except with a library, a few fixed rounds follow, unless the time is 0.
        AimFaults("aim faults") { "for" time: Time, "without" without: Option<Unwritten>, "with" with: Option<Feature> }
        /// Like `aim faults`, but each round blocks some work, lets the servers move on, forces a snapshot, restarts them, and
        /// only then unblocks the work. Clients are idle otherwise, so the rounds are cheap.
        ChainFaults("chain faults") { "for" time: Time }
    }
    "Time, repetition and chance" {
        /// Waits.
        Sleep("sleep") { "" time: Time }
        /// Performs steps several times.
        Repeat("repeat") { "" times: Times, "" steps: StepBlock }
        /// Performs one of these blocks, which are equally likely. A block can be empty.
        Either("either") { "" choices: AlternativeBlocks }
        /// Performs steps in some of the cases.
        WithChance("with chance") { "" chance: Chance, "" steps: StepBlock }
        /// Performs steps while the test continues. The test waits for them before it ends.
        Background("background") { "" steps: StepBlock }
        /// Waits until all steps in the background have ended.
        AwaitBackground("wait for background") { "within" limit: Option<Time> }
    }
}
