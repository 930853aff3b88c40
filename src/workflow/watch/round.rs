//! What happens after a save: build, repeat what has failed, confirm what seems fixed, check, and search.
#![expect(clippy::disallowed_types, reason = "the screen is updated in real time, which no run sees")]

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use super::process::{Known, Task};
use crate::base::Seed;
use crate::diagnosis::Sighting;
use crate::lab::Test;
use crate::report::internal::{Origin, Page, ReplayCommand, scenario_file};
use crate::report::watch::{Activity, Status, Symptom};
use crate::runner::internal::{
    CampaignSpec, Controls, Effort, Listener, Locations, Planned, Progress, RunResult, Shrunk, Summary, TraceFolder,
    run_with, shrink, story, write_whole,
};
use crate::trace::Digest;
use crate::workflow::campaign::locate::diagnose;
use crate::workflow::campaign::plan;
use crate::workflow::campaign::plan::{Budget, Plan};
use crate::workflow::error::{Exit, Failed};
use crate::workflow::options::LabArgs;
use crate::workflow::output;

/// Maximum number of failures that are remembered.
const KNOWN: usize = 10;

/// The rate of a failure is measured with this many runs, unless this many fail before, or the time is over.
const SAMPLE: u64 = 100;
const ENOUGH: u64 = 5;
const STUDY_TIME: Duration = Duration::from_secs(15);

/// Number of new seeds for a shrunk test, whose own seed may pass by luck after an edit.
const SHRUNK_RUNS: u64 = 20;

/// Time between two updates of a count.
const INTERVAL: Duration = Duration::from_millis(200);

/// A run that has failed, and the summary of its campaign.
struct Failure {
    result: RunResult,
    summary: Summary,
    /// Whether its seed was new, so that the summary says something about the rate.
    is_fresh: bool,
}

struct Round {
    /// Its tests and its seed change with each campaign.
    plan: Plan,
    /// All tests, as `raftlab check` plans them.
    tests: Vec<Planned>,
    budget: Budget,
    task: Task,
    status: Status,
    /// Number of seeds that this round has drawn.
    seeds: u64,
}

pub(crate) fn play(mut plan: Plan, task: Task) -> Result<Exit, Failed> {
    plan.schedule.is_watching = true;
    let tests = plan.selection.tests.clone();
    let mut round = Round { budget: plan.schedule.budget, plan, tests, task, status: Status::default(), seeds: 0 };
    round.play()?;
    Ok(Exit::Passed)
}

impl Round {
    fn play(&mut self) -> Result<(), Failed> {
        let mut known = self.task.failures.clone();
        known.retain(|known| self.test_of(&known.symptom).is_some());
        let urgent: Vec<Arc<Test>> = known.iter().filter_map(|known| self.test_of(&known.symptom)).collect();
        self.plan.build(&urgent)?;
        for known in &known {
            self.tell(Activity::Repeating(known.symptom.clone()));
            if let Some(failure) = self.repeat(known)? {
                return self.pursue(failure);
            }
            if self.fails_shrunk(known)? {
                self.wait(known);
                return Ok(());
            }
        }
        for known in &known {
            if let Some(failure) = self.confirm(known)? {
                return self.pursue(failure);
            }
        }
        self.search()?.map_or(Ok(()), |failure| self.pursue(failure))
    }

    /// Plays the runs of `raftlab check`, and then the most promising ones with new seeds, until one fails.
    fn search(&mut self) -> Result<Option<Failure>, Failed> {
        // The number of runs of each test in earlier campaigns.
        let mut earlier = vec![0; self.tests.len()];
        for budget in [self.budget, Budget::Iterations] {
            self.prepare(self.tests.clone().into_iter().map(|planned| planned.test), None);
            if budget != Budget::Iterations {
                self.plan.schedule.budget = budget;
                self.plan.selection.tests = self.tests.clone();
                self.plan.schedule.seed = plan::SEED;
            }
            let mut played = earlier.clone();
            let failure = self.until_failure(None, |summary| {
                played = summary.tests.iter().zip(&earlier).map(|(test, earlier)| test.played + earlier).collect();
                Activity::Searching {
                    passed: played.iter().sum(),
                    fewest: played.iter().copied().min().unwrap_or_default(),
                }
            })?;
            if failure.is_some() {
                return Ok(failure);
            }
            earlier = played;
        }
        Ok(None)
    }

    fn test_of(&self, symptom: &Symptom) -> Option<Arc<Test>> {
        self.tests.iter().find(|planned| planned.test.path() == symptom.test).map(|planned| planned.test.clone())
    }

    /// Plays the seed that has failed last.
    fn repeat(&mut self, known: &Known) -> Result<Option<Failure>, Failed> {
        self.prepare(self.test_of(&known.symptom), Some(0));
        self.plan.schedule.seed = known.sighting.seed;
        self.until_failure(Some(known.sighting.iteration), |_| Activity::Repeating(known.symptom.clone()))
    }

    /// Plays the shrunk test, if there is one, and shows its failure. Only the same problem counts, because its steps name
    /// servers that may have other roles now.
    fn fails_shrunk(&mut self, known: &Known) -> Result<bool, Failed> {
        let lab = LabArgs { edition: None, labs: known.shrunk.iter().cloned().collect() };
        let selected = known.shrunk.as_ref().and_then(|_| self.plan.subject.select(&lab, &[], None).ok());
        let Some(own) = selected.and_then(|mut tests| tests.pop()) else { return Ok(false) };
        let mut unseeded = (*own).clone();
        Arc::make_mut(&mut unseeded.info).seed = None;
        for (test, runs) in [(own, 1), (Arc::new(unseeded), SHRUNK_RUNS)] {
            self.prepare([test], Some(runs));
            let mut found = None;
            self.campaign(None, |_, result, _| {
                found = found.take().or_else(|| known.symptom.has_ended(result).then(|| result.clone()));
                found.is_none()
            })?;
            if let Some(result) = found {
                self.plan.output.replay =
                    ReplayCommand::of_this_program(&[self.plan.selection.options.clone(), lab.options()].concat());
                self.show_cause(&result);
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Plays enough new seeds for the rate of a failure. It is fixed if they all pass.
    fn confirm(&mut self, known: &Known) -> Result<Option<Failure>, Failed> {
        let needed = known.sighting.needed();
        self.prepare(self.test_of(&known.symptom), Some(needed));
        let count = |summary: &Summary| Activity::Confirming {
            symptom: known.symptom.clone(),
            passed: summary.played(),
            needed,
        };
        let failure = self.until_failure(None, count)?;
        if failure.is_none() {
            self.task.failures.retain(|other| other.symptom != known.symptom);
            known.shrunk.iter().for_each(|file| _ = std::fs::remove_file(file));
            self.status.fixed.push((known.symptom.clone(), needed));
        }
        Ok(failure)
    }

    /// Shows a failure, and learns what the next rounds need to confirm its fix.
    fn pursue(&mut self, Failure { result, summary, is_fresh }: Failure) -> Result<(), Failed> {
        let symptom = Symptom::of(&result).expect("the run has failed");
        let is_same = |known: &mut Known| known.symptom.test == symptom.test && known.symptom.has_ended(&result);
        let earlier = self.task.failures.extract_if(.., is_same).last();
        let passed = if is_fresh { summary.tests[summary.place_of(&result)].passed } else { 0 };
        let mut sighting = Sighting::of_run(&result, self.plan.schedule.seed, passed);
        let known = match earlier {
            Some(earlier) if !is_fresh => earlier,
            Some(earlier) => {
                sighting.keep_safer_rate(&earlier.sighting);
                Known { symptom, sighting, is_studied: false, shrunk: earlier.shrunk }
            }
            None => Known { symptom, sighting, is_studied: false, shrunk: None },
        };
        self.task.failures.insert(0, known);
        let forgotten = self.task.failures.split_off(KNOWN.min(self.task.failures.len()));
        forgotten.iter().flat_map(|known| &known.shrunk).for_each(|file| _ = std::fs::remove_file(file));
        self.show_cause(&result);
        if !self.task.failures[0].is_studied {
            self.tell(Activity::Studying);
            self.measure()?;
            self.shrink(&result)?;
            self.task.failures[0].is_studied = true;
        }
        self.wait(&self.task.failures[0].clone());
        Ok(())
    }

    /// Measures the rate of the latest failure. Runs that end with another one say nothing about it.
    fn measure(&mut self) -> Result<(), Failed> {
        self.prepare(self.test_of(&self.task.failures[0].symptom), Some(SAMPLE));
        let began = Instant::now();
        self.campaign(None, |round, result, _| {
            let known = &mut round.task.failures[0];
            let is_alike = known.symptom.has_ended(result);
            known.sighting.failed += u64::from(is_alike);
            known.sighting.played += u64::from(is_alike || result.run.outcome.passed());
            let goes_on = known.sighting.failed < ENOUGH && began.elapsed() < STUDY_TIME;
            round.tell(Activity::Studying);
            goes_on
        })
        .map(drop)
    }

    fn shrink(&mut self, result: &RunResult) -> Result<(), Failed> {
        let symptom = &self.task.failures[0].symptom;
        let (Some(test), config) = (self.test_of(symptom), &self.plan.config()) else { return Ok(()) };
        let effort = Effort { jobs: self.plan.schedule.jobs, time_budget: STUDY_TIME, interrupted: Arc::default() };
        let Shrunk::Found(found, run) = shrink(test, config, result.seed, &effort, |_, _| ()) else { return Ok(()) };
        let mut name = Digest::EMPTY;
        name.bytes(format!("{} {}", symptom.test, symptom.names.join(" ")).as_bytes());
        let file = self.task.folder.join(format!("shrunk-{name}.toml"));
        let origin = Origin { test: &result.test, seed: result.seed, run: &run, wording: result.wording.clone() };
        write_whole(&file, scenario_file(&found, &story(&found, config), &origin).as_bytes())
            .map_err(Failed::trouble)?;
        self.task.failures[0].shrunk = Some(file);
        Ok(())
    }

    fn show_cause(&mut self, result: &RunResult) {
        let summary = diagnose(&self.plan, result, Locations::default(), &AtomicBool::new(false));
        let page = Page::new(self.task.width, &self.plan.subject.listing());
        self.status.cause = Some(page.first_problem(&summary, &self.plan.output.replay));
    }

    fn wait(&mut self, Known { sighting, shrunk, .. }: &Known) {
        self.tell(Activity::Waiting {
            failed: sighting.failed,
            played: sighting.played,
            needed: sighting.needed(),
            is_shrunk: shrunk.is_some(),
        });
    }

    /// Sets the tests of the next campaign, and gives it a seed that no earlier one has had.
    fn prepare(&mut self, tests: impl IntoIterator<Item = Arc<Test>>, iterations: Option<u64>) {
        self.plan.selection.tests = tests.into_iter().map(|test| Planned { test, iterations }).collect();
        self.plan.schedule.budget = Budget::Iterations;
        self.seeds += 1;
        self.plan.schedule.seed = Seed::of_run(plan::SEED, &format!("watch {}", self.task.number), self.seeds);
    }

    /// Plays the prepared campaign, after the iteration `first`, until a run fails.
    fn until_failure(
        &mut self,
        first: Option<u64>,
        mut count: impl FnMut(&Summary) -> Activity,
    ) -> Result<Option<Failure>, Failed> {
        let (mut found, mut told) = (None, None::<Instant>);
        let summary = self.campaign(first, |round, result, summary| {
            if !result.run.outcome.passed() {
                found.get_or_insert_with(|| result.clone());
            } else if found.is_none() {
                let activity = count(summary);
                if told.is_none_or(|told| told.elapsed() >= INTERVAL) {
                    told = Some(Instant::now());
                    round.tell(activity);
                }
            }
            found.is_none()
        })?;
        Ok(found.map(|result| Failure { result, summary, is_fresh: first.is_none() }))
    }

    /// Plays the prepared campaign for as long as `goes_on` returns true for its runs.
    fn campaign(
        &mut self,
        first: Option<u64>,
        mut goes_on: impl FnMut(&mut Round, &RunResult, &Summary) -> bool,
    ) -> Result<Summary, Failed> {
        let campaign = CampaignSpec { max_failures: None, ..self.plan.campaign() };
        let mut progress = Progress::new(&campaign);
        first.iter().for_each(|iteration| progress.put_first(0, *iteration));
        let ended = Arc::<AtomicBool>::default();
        let traces = Arc::new(TraceFolder::create(self.plan.storage.traces.clone()).map_err(Failed::trouble)?);
        let controls = Controls { interrupted: ended.clone(), traces };
        let options = self.plan.run_options(None);
        let mut listener = EachRun(|result: &RunResult, summary: &Summary| {
            let is_over = !goes_on(self, result, summary) || self.plan.subject.failed_build().is_some();
            ended.fetch_or(is_over, Ordering::Relaxed);
        });
        let summary = run_with(campaign, progress, controls, options, &mut listener).map_err(Failed::trouble)?;
        self.plan.subject.failed_build().map_or(Ok(summary), Err)
    }

    fn tell(&mut self, activity: Activity) {
        self.status.activity = activity;
        let news = (&self.status, &self.task.failures, self.plan.subject.used_files());
        let line = serde_json::to_string(&news).unwrap_or_default() + "\n";
        // Without its parent, this process is about to end.
        let _ = output::print(line.as_bytes());
    }
}

struct EachRun<F>(F);

impl<F: FnMut(&RunResult, &Summary)> Listener for EachRun<F> {
    fn run_finished(&mut self, result: &RunResult, summary: &Summary) {
        self.0(result, summary);
    }

    fn trace_failed(&mut self, _: &io::Error) {}
}
