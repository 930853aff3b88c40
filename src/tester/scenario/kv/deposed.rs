//! Part 3X: leaders that do not know that they are deposed, or that do not know yet what is committed.
//!
//! These tests find services that answer from their local state, that take any command at an index for their own, or
//! that wait for a command that is never applied. In the course, it depends on the timing of partitions whether such
//! a mistake shows.

use std::rc::Rc;
use std::time::Duration;

use super::checks::{check_appends, element, put};
use crate::sim::base::{ServerId, Term};
use crate::sim::evidence::Fact;
use crate::sim::executor::JoinHandle;
use crate::sim::trace::pairs::{Disturbance, Situation};
use crate::tester::cluster::{Check, Client, Step};
use crate::tester::scenario::Tester;
use crate::tester::scenario::steering::{elected_among, term_of};
use crate::tester::scenario::steps::run_pair;

/// Long enough for a request to arrive, and for the leader to replicate the command.
const ARRIVAL: Duration = Duration::from_millis(50);
/// Long enough for a wrong answer to arrive.
const ANSWER: Duration = Duration::from_secs(1);
/// How long a call may take when there are no more obstacles. Like every agreement, it may have to wait for an
/// election.
const COMPLETION: Duration = Duration::from_secs(10);

/// The leader, and the servers that can elect another one.
struct LeaderAndMajority {
    old: ServerId,
    term: Term,
    others: Vec<ServerId>,
    everybody: Vec<ServerId>,
    /// Clients that can only reach the old leader. They have used it before, so that they do not have to search for
    /// it later.
    below: [Rc<Client>; 2],
}

impl LeaderAndMajority {
    async fn find(t: &Tester) -> Step<LeaderAndMajority> {
        let old = t.check_one_leader().await?;
        let everybody: Vec<ServerId> = t.servers().collect();
        let others = everybody.iter().copied().filter(|server| *server != old).collect();
        let below = [served_by(t, old, &everybody).await?, served_by(t, old, &everybody).await?];
        Ok(LeaderAndMajority { old, term: term_of(t, old), others, everybody, below })
    }

    /// Creates a client that can only reach the other servers.
    fn above(&self, t: &Tester) -> Client {
        t.cluster().client(&self.others)
    }
}

/// Creates a client that can only reach this server, and waits until the server has answered it.
async fn served_by(t: &Tester, leader: ServerId, everybody: &[ServerId]) -> Step<Rc<Client>> {
    let client = Rc::new(t.cluster().client(&[leader]));
    let mut reading = ReadInProgress::begin(t, client.clone(), "k");
    if t.within(ANSWER, &mut reading.value).await.is_none() {
        // The server happens not to be the leader any more.
        reading.ends(t, everybody).await?;
    }
    Ok(client)
}

/// A client of a deposed leader reads a value that clients of the other servers have overwritten. First the old
/// leader is cut off from the others. The second time, it is paused and continues.
pub(in crate::tester::scenario) async fn deposed_reads(t: Tester) -> Step {
    let everybody: Vec<ServerId> = t.servers().collect();
    put(&t.cluster().client(&everybody), "k", "old").await;
    for round in 0..t.parameter("rounds") {
        let sides = LeaderAndMajority::find(&t).await?;
        let cut = t.cluster().partition(&[&[sides.old], &sides.others]);
        let reading = overwrite_and_read(&t, &sides, &format!("cut {round}")).await?;
        t.sleep(ANSWER).await;
        drop(cut);
        reading.ends_with(&t, &sides, &format!("cut {round}")).await?;

        let sides = LeaderAndMajority::find(&t).await?;
        let paused = t.cluster().pause(sides.old);
        let reading = overwrite_and_read(&t, &sides, &format!("paused {round}")).await?;
        t.sleep(ARRIVAL).await;
        drop(paused);
        reading.ends_with(&t, &sides, &format!("paused {round}")).await?;
    }
    Ok(())
}

/// Waits until the other servers have elected a leader, and writes the value there. Then starts to read it from the
/// old leader.
async fn overwrite_and_read(t: &Tester, sides: &LeaderAndMajority, value: &str) -> Step<ReadInProgress> {
    elected_among(t, &sides.others, sides.term).await?;
    put(&sides.above(t), "k", value).await;
    Ok(ReadInProgress::begin(t, sides.below[0].clone(), "k"))
}

/// Only the old leader knows that a write is committed. It answers the client, and crashes. The next leader has the
/// write in its log, and is cut off. It must not answer a read before it knows that the write is committed.
pub(in crate::tester::scenario) async fn new_leader_reads(t: Tester) -> Step {
    let rounds = t.parameter("rounds");
    run_pair(t, (Situation::CommitUnknown, Disturbance::CutOff), rounds).await
}

/// A deposed leader accepts commands, and only learns of the others' commands afterwards. With `operations`, these
/// replace its own commands at the same indices. Without them, its own commands stay in its log until a client
/// submits another one.
pub(in crate::tester::scenario) async fn replaced_commands(t: Tester) -> Step {
    let everybody: Vec<ServerId> = t.servers().collect();
    let anybody = t.cluster().client(&everybody);
    put(&anybody, "known", "value").await;
    for round in 0..t.count("rounds") {
        let sides = LeaderAndMajority::find(&t).await?;
        let cut = t.cluster().partition(&[&[sides.old], &sides.others]);
        elected_among(&t, &sides.others, sides.term).await?;
        let above = sides.above(&t);
        for number in 0..t.parameter("operations") {
            put(&above, "other", &number.to_string()).await;
        }
        let mut appending = WriteInProgress::append(&t, sides.below[0].clone(), "k", &element(0, round));
        let reading = ReadInProgress::begin(&t, sides.below[1].clone(), "known");
        t.sleep(ARRIVAL).await;
        drop(cut);
        reading.ends_with(&t, &sides, "value").await?;
        appending.ends(&t, &sides).await?;
        let value = anybody.get("k").await;
        anybody.count();
        check_appends(&t, &value, 0, round + 1)?;
    }
    Ok(())
}

/// A read in progress.
struct ReadInProgress {
    client: Rc<Client>,
    value: JoinHandle<String>,
}

impl ReadInProgress {
    fn begin(t: &Tester, client: Rc<Client>, key: &'static str) -> ReadInProgress {
        let reader = client.clone();
        let value = t.spawn(async move { reader.get(key).await });
        ReadInProgress { client, value }
    }

    /// Lets the client reach all servers, and waits until the read has completed. Returns the value.
    async fn ends(&mut self, t: &Tester, everybody: &[ServerId]) -> Step<String> {
        self.client.connect(everybody);
        match t.within(COMPLETION, &mut self.value).await {
            Some(value) => Ok(value),
            None => not_ended(t, &self.client, "Get"),
        }
    }

    /// Waits until the read has completed, and checks its value.
    async fn ends_with(mut self, t: &Tester, sides: &LeaderAndMajority, expected: &str) -> Step {
        let value = self.ends(t, &sides.everybody).await?;
        self.client.count();
        let client = self.client.id();
        let evidence = || Fact::ReadOldValue { client, value: value.clone(), expected: expected.to_owned() };
        t.require(value == expected, Check::ValueRead, &[], evidence)
    }
}

/// A write in progress.
struct WriteInProgress {
    client: Rc<Client>,
    done: JoinHandle<()>,
}

impl WriteInProgress {
    fn append(t: &Tester, client: Rc<Client>, key: &'static str, value: &str) -> WriteInProgress {
        let (writer, value) = (client.clone(), value.to_owned());
        let done = t.spawn(async move {
            writer.append(key, &value).await;
            writer.count();
        });
        WriteInProgress { client, done }
    }

    /// Lets the client reach all servers, and waits until the write has completed.
    async fn ends(&mut self, t: &Tester, sides: &LeaderAndMajority) -> Step {
        self.client.connect(&sides.everybody);
        match t.within(COMPLETION, &mut self.done).await {
            Some(()) => Ok(()),
            None => not_ended(t, &self.client, "write"),
        }
    }
}

fn not_ended<T>(t: &Tester, client: &Client, what: &str) -> Step<T> {
    let unfinished =
        Fact::UnfinishedWithoutFaults { operation: what.to_owned(), client: client.id(), time: COMPLETION };
    t.fail_check(Check::Completion, vec![], vec![unfinished])
}
