//! One query about a run.

use std::cell::RefCell;
use std::rc::Rc;

use crate::analysis::diagnosis::{Diagnosis, Location};
use crate::analysis::verdict::Verdict;
use crate::commands::campaign::locate::summary_of;
use crate::commands::replay::args::ReplayArgs;
use crate::commands::single_run::SingleRun;
use crate::lang::debugger::{Query, QueryResult, ReportedStatement, TimeWindow};
use crate::project::error::Exit;
use crate::project::probed::ProbedSolution;
use crate::project::probed_crate::order;
use crate::report::console;
use crate::runner::{Finding, Run, RunConfig, run_with_watchdog};
use crate::sim::base::{Instant, ServerId, SourceLocation};
use crate::sim::evidence::Fact;
use crate::sim::trace::{Digest, Sink};

pub(super) const FOR_EVER: Instant = Instant::from_micros(u64::MAX);

pub(super) struct QueryRun<'a> {
    single: &'a SingleRun,
    pub(super) probed: Box<dyn ProbedSolution>,
    /// The first play, and the digest of the second one.
    run: Run,
    second: Option<Digest>,
}

/// Where a report begins.
pub(super) struct ReportStart {
    pub(super) at: Instant,
    pub(super) servers: Vec<ServerId>,
    pub(super) place: Option<ReportedStatement>,
}

impl ReportStart {
    pub(super) fn of(finding: &Finding, diagnosis: &Diagnosis) -> Option<ReportStart> {
        let first = diagnosis.locations.first();
        let reported = |line: &Location| {
            let own = line.source();
            let is_unlocked = |fact: &Fact| match fact {
                Fact::Accessed { place, locks, .. } => locks.is_empty() && SourceLocation::parse(place) == own,
                _ => false,
            };
            let goroutine = line.actor.and_then(|actor| Some((actor.goroutine?, actor.step[0])));
            ReportedStatement { goroutine, lacks_lock: finding.evidence.iter().any(is_unlocked), place: own }
        };
        let server = first.and_then(|line| line.actor).map(|actor| actor.server.server).or(diagnosis.server);
        Some(ReportStart {
            at: first.and_then(|line| line.at).or(finding.at)?,
            servers: server.map_or_else(|| finding.servers.clone(), |server| vec![server]),
            place: first.map(reported),
        })
    }

    /// Returns the beginning of the statement around its line.
    pub(super) fn statement(&self, probed: &dyn ProbedSolution) -> Option<ReportedStatement> {
        let line = self.place.as_ref()?;
        Some(ReportedStatement { place: probed.statement_at(&line.place)?.clone(), ..*line })
    }
}

pub(super) fn run_with_sink(single: &SingleRun, config: &RunConfig, sink: Option<Rc<RefCell<dyn Sink>>>) -> Run {
    run_with_watchdog(&single.test, config, single.seed, sink, single.step_timeout, |_| {
        console::error("a step of this run does not end in time; a longer --stuck-after waits for it");
        std::process::exit(Exit::Failed as i32);
    })
}

/// Returns the problem that the user has asked for, or else all problems of the run.
pub(super) fn problems_of(single: &SingleRun, run: &Run) -> Vec<(Finding, Diagnosis)> {
    if let Some(finding) = single.wanted(run) {
        let diagnosis = single.diagnosis.clone().unwrap_or_else(|| single.locate(&run.focused_on(finding)));
        return vec![(finding.clone(), diagnosis)];
    }
    let summary = single.diagnose(&single.result(run.clone()));
    summary.problems().iter().map(|problem| (problem.lead().finding.clone(), problem.diagnosis().clone())).collect()
}

pub(super) fn exit_of(single: &SingleRun, run: Run) -> Exit {
    if single.is_error && single.wanted(&run).is_some() {
        return Exit::Failed;
    }
    Exit::of(Verdict::of_runs(&summary_of(&single.result(run))).status)
}

/// In Rust, even the first play has a program with probes.
pub(super) fn original_digest(first: &Run) -> Digest {
    order().map_or(first.digest, |order| Digest::from_bits(order.digest))
}

impl<'a> QueryRun<'a> {
    /// Plays the run with the usual program.
    pub(super) fn begin(
        single: &'a SingleRun,
        probed: Box<dyn ProbedSolution>,
        sink: Option<Rc<RefCell<dyn Sink>>>,
    ) -> QueryRun<'a> {
        let run = run_with_sink(single, &probed.first_play(&single.config), sink);
        QueryRun { single, probed, run, second: None }
    }

    pub(super) fn spots(&self) -> Vec<ReportStart> {
        problems_of(self.single, &self.run)
            .iter()
            .filter_map(|(finding, diagnosis)| ReportStart::of(finding, diagnosis))
            .collect()
    }

    /// Returns the servers and the time that the user has chosen, and otherwise those of the problem.
    pub(super) fn window(&self, args: &ReplayArgs) -> TimeWindow {
        let from = args.view.from.unwrap_or_default();
        let mut to = args.view.to.or(args.until);
        let mut servers = args.view.server.clone();
        if (to.is_none() || servers.is_empty())
            && let Some(spot) = self.spots().into_iter().next()
        {
            to = to.or(Some(spot.at).filter(|at| from < *at));
            if servers.is_empty() {
                servers = spot.servers;
            }
        }
        TimeWindow { servers, time: from..=to.unwrap_or(FOR_EVER) }
    }

    /// Plays the run with probes.
    pub(super) fn ask(&mut self, question: Query) -> QueryResult {
        let config = self.single.config.clone().with_step_checker(None);
        let (run, record) =
            self.probed.second_play(&config, question, &|config, sink| run_with_sink(self.single, config, sink));
        self.second = Some(run.digest);
        record
    }

    pub(super) fn is_same_run(&self) -> bool {
        self.second == Some(original_digest(&self.run))
    }

    /// Says whether the answer is about the right run, and returns the exit code of that run.
    pub(super) fn conclude(self, has_expressions: bool) -> Exit {
        let (digest, second) = (original_digest(&self.run), self.second.unwrap_or(Digest::EMPTY));
        self.single.warn_if_changed(&self.run);
        if self.is_same_run() {
            console::say(&format!("recording has not changed the run (digest {digest})"));
        } else {
            let (cause, advice) = if has_expressions {
                ("an expression or its recording", "; use an expression that changes nothing and takes no lock")
            } else {
                ("recording the statements", "")
            };
            console::warning(&format!(
                "{cause} has changed the run (digest {second} instead of {digest}), so the answer may not fit the report{advice}"
            ));
        }
        exit_of(self.single, self.run)
    }
}

/// Such as `on S1, up to 004.102305`.
pub(super) fn scope(TimeWindow { servers, time }: &TimeWindow) -> String {
    let names: Vec<String> = servers.iter().map(ServerId::to_string).collect();
    let mut text = if names.is_empty() { "on any server".to_owned() } else { format!("on {}", names.join(" and ")) };
    if *time.start() > Instant::START {
        text += &format!(" from {}", time.start());
    }
    if *time.end() < FOR_EVER {
        text += &format!(" up to {}", time.end());
    }
    text
}
