//! Diagnoses the findings of a run. Unless their evidence names their lines, this plays the run once more, and records what
//! each statement does. The run and its digest stay the same.

use std::sync::Arc;
use std::time::Duration;

use super::cause::causes;
use super::chain::{ProgressChain, SEVERAL_FLAWS};
use super::explainer::StepLocator;
use super::hints::mistake_of_rule;
use super::loss::{has_reached, losses_before};
use super::named::is_race_in_encoder;
use super::panic::PanicContext;
use super::replay::{ReplayResult, StepsBeforeFinding};
use super::services::ServiceReplay;
use super::standstill::{Wait, before_wait, wait_after};
use super::unwritten::lacks_timer;
use super::words::field_name;
use super::wrong_step::WrongStep;
use crate::analysis::diagnosis::duty::Duty;
use crate::analysis::diagnosis::location::Location;
use crate::analysis::diagnosis::piece::LabPiece;
use crate::analysis::diagnosis::stored::{Diagnosis, SearchEnd};
use crate::lang::source::Listing;
use crate::runner::{DataRef, Finding, Run, RunConfig, RunOutcome, RunProgress};
use crate::sim::base::{OrderBy as _, Seed};
use crate::sim::evidence::{Fact, Vocabulary};
use crate::tester::lab::Test;
use crate::tester::rules::RuleTopic;

/// Diagnoses the runs of one implementation.
#[derive(Clone, Copy)]
pub(crate) struct Diagnoser<'a> {
    /// The implementation and the rules, as in the run.
    pub(crate) config: &'a RunConfig,
    /// Its files.
    pub(crate) listing: &'a Listing,
    /// Real time that one step of native code can take before the play is given up.
    pub(crate) step_timeout: Duration,
    /// Advances with every step of a play, if another thread watches it.
    pub(crate) pulse: Option<&'a RunProgress>,
    /// For a crate in Rust, its copy with probes.
    pub(crate) probed: Option<&'a dyn ProbedCopy>,
}

/// The diagnoses of some findings, and the digest of their replay if they have had one.
pub(crate) type ReplayDiagnoses = (Vec<Diagnosis>, Option<u64>);

/// Another program of the same solution, which shows its statements.
pub(crate) trait ProbedCopy: Sync {
    /// Calls [`Diagnoser::in_this_program`] there.
    fn explain(
        &self,
        test: &Arc<Test>,
        config: &RunConfig,
        seed: Seed,
        run: &Run,
        findings: &[&Finding],
        gives_up: &dyn Fn() -> bool,
    ) -> std::io::Result<ReplayDiagnoses>;
}

/// A replay does not show the steps of a killed server, so it would find the line of another one.
fn is_after_kill(finding: &Finding) -> bool {
    finding.evidence.iter().any(|fact| matches!(fact, Fact::AppliedAfterKill { .. }))
}

/// Moves a finding about a hang to an instant soon after its start. A replay of the rest would take long, and show nothing new.
fn at_start_of_hang(finding: &Finding) -> Finding {
    let mut oldest_call = finding.at.unwrap_or_default();
    let mut hang = None;
    for fact in &finding.evidence {
        match *fact {
            Fact::CallNotReturned { called, .. } => oldest_call = oldest_call.min(called),
            Fact::NothingNew { since, time } => hang = Some((since, time)),
            _ => {}
        }
    }
    let Some((since, time)) = hang else { return finding.clone() };
    // What is repeated in the second half of a call explains it. So that half must belong to the hang.
    let at = since + (time / 2).max(since.since(oldest_call.min(since)));
    Finding { at: finding.at.map(|end| end.min(at)), ..finding.clone() }
}

impl Diagnoser<'_> {
    pub(crate) fn failure(&self, test: &Arc<Test>, seed: Seed, run: &Run) -> Diagnosis {
        let Some(own) = run.outcome.finding() else { return Diagnosis::UNKNOWN };
        self.findings(test, seed, run, &[own], &|| false).remove(0)
    }

    /// Diagnoses several findings of a run. It ends as soon as `gives_up` returns true.
    pub(crate) fn findings(
        &self,
        test: &Arc<Test>,
        seed: Seed,
        run: &Run,
        findings: &[&Finding],
        gives_up: &dyn Fn() -> bool,
    ) -> Vec<Diagnosis> {
        let (mut own, digest) = self.in_this_program(test, seed, run, findings, gives_up);
        // A warning that already has a line is not worth the seconds that the copy needs to compile.
        if run.outcome.passed() && own.iter().all(|diagnosis| !diagnosis.locations.is_empty()) {
            return own;
        }
        // The statements of a library are not in the crate of its adapter.
        let Some(probed) = self.probed.filter(|_| digest.is_some() && run.profile.has_course_interface) else {
            return own;
        };
        let reason = match probed.explain(test, self.config, seed, run, findings, gives_up) {
            Ok((found, theirs)) if theirs == digest => return found,
            Ok((found, _)) if found.iter().any(|one| one.search == SearchEnd::GivenUp) => {
                "the run is too long".to_owned()
            }
            Ok(_) => "the copy behaved differently from your program".to_owned(),
            Err(_) if gives_up() => {
                return own.into_iter().map(|one| Diagnosis { search: SearchEnd::GivenUp, ..one }).collect();
            }
            Err(error) => error.to_string(),
        };
        own.iter_mut().for_each(|one| one.without_probes = Some(reason.clone()));
        own
    }

    /// Does the same without a copy, and with at most one replay.
    pub(crate) fn in_this_program(
        &self,
        test: &Arc<Test>,
        seed: Seed,
        run: &Run,
        findings: &[&Finding],
        gives_up: &dyn Fn() -> bool,
    ) -> ReplayDiagnoses {
        let shortened: Vec<Finding> = findings.iter().map(|finding| at_start_of_hang(finding)).collect();
        let findings: Vec<&Finding> = shortened.iter().collect();
        let mut wanted: Vec<&Finding> =
            findings.iter().copied().filter(|finding| self.needs_replay(finding, test, run)).collect();
        for wait in findings.iter().filter_map(|finding| wait_after(finding, test, run)) {
            if !wanted.contains(&wait) && self.needs_replay(wait, test, run) {
                wanted.push(wait);
            }
        }
        let replayed = if wanted.is_empty() {
            Ok(ReplayResult::default())
        } else {
            self.replay(test, seed, run, &wanted, gives_up)
        };
        let diagnose = |finding: &&Finding| {
            let place = wanted.iter().position(|other| other == finding);
            let diagnosis = match (place, &replayed) {
                (None, _) if is_after_kill(finding) => Diagnosis::UNKNOWN,
                (None, _) if self.is_go() && lacks_timer(finding, run) => {
                    self.unwritten(LabPiece::Elections, Diagnosis::UNKNOWN)
                }
                (None, _) => self.without_replay(finding, test),
                // Without sources, the replay only gives the account.
                (Some(_), Ok(_)) if !self.has_sources() => self.without_replay(finding, test),
                (Some(place), Ok(ReplayResult { histories, service, .. })) => {
                    let diagnosis = self.read(finding, test, &histories[place], service.as_ref());
                    match self.missing_piece(finding, test, run, &histories[place]) {
                        Some(piece) => self.unwritten(piece, diagnosis),
                        None => diagnosis,
                    }
                }
                (Some(_), Err(search)) => Diagnosis { search: *search, ..self.without_replay(finding, test) },
            };
            let history = place.zip(replayed.as_ref().ok()).map(|(place, replayed)| &replayed.histories[place]);
            let standstill = history.and_then(|history| history.standstill.as_ref());
            let account = standstill.map(|standstill| standstill.account.clone()).unwrap_or_default();
            let diagnosis = Diagnosis { account, ..diagnosis };
            let is_mistake = diagnosis.unwritten.is_none() && finding.severity_in(&test.info).is_error();
            let mut losses = losses_before(run, finding).into_iter();
            match losses.find(|loss| is_mistake && has_reached(loss, &diagnosis, history, self.listing)) {
                Some(loss) => {
                    self.with_loss(diagnosis, loss, test, replayed.as_ref().ok().and_then(|all| all.service.as_ref()))
                }
                None => diagnosis,
            }
        };
        let with_wait = |finding: &&Finding| match wait_after(finding, test, run) {
            Some(wait) => before_wait(finding, diagnose(finding), wait, diagnose(&wait)),
            None => diagnose(finding),
        };
        let digest = replayed.as_ref().ok().filter(|_| !wanted.is_empty()).map(|replayed| replayed.digest);
        (findings.iter().map(with_wait).collect(), digest)
    }

    pub(super) fn is_go(&self) -> bool {
        self.config.factory.terms() != Vocabulary::Rust
    }

    fn has_sources(&self) -> bool {
        self.listing.names().next().is_some()
    }

    fn needs_replay(&self, finding: &Finding, test: &Test, run: &Run) -> bool {
        let can_be_repeated = run.events > 0 && !matches!(run.outcome, RunOutcome::Nondeterministic(_));
        if !can_be_repeated || finding.at.is_none() || is_after_kill(finding) {
            return false;
        }
        let has_waited = Wait::of(finding, test.servers).is_some();
        if has_waited || !self.has_sources() {
            return has_waited;
        }
        // Only a replay shows where the values of a panic or of a request come from.
        let has_value = finding.is_panic() || is_race_in_encoder(finding);
        let has_value = has_value || unregistered_type_of_service(finding, test).is_some();
        has_value || self.without_replay(finding, test).locations.is_empty()
    }

    fn without_replay(&self, finding: &Finding, test: &Test) -> Diagnosis {
        self.read(finding, test, &StepsBeforeFinding::default(), None)
    }

    /// Puts the line first at which gob has lost a value.
    fn with_loss(
        &self,
        mut diagnosis: Diagnosis,
        loss: &Finding,
        test: &Test,
        service: Option<&ServiceReplay>,
    ) -> Diagnosis {
        let of_loss = self.read(loss, test, &StepsBeforeFinding::default(), service);
        diagnosis.locations.splice(..0, of_loss.locations);
        // The later step can be correct, given the value that it has got. So it must not head the report.
        if let Some(step) = diagnosis.step.take() {
            diagnosis.notes.insert(0, format!("later, {}", step.sentence));
        }
        Diagnosis { hint: of_loss.hint, server: None, field: None, ..diagnosis }
    }

    /// Describes what the evidence names itself, or else the first wrong step.
    fn read(
        &self,
        finding: &Finding,
        test: &Test,
        history: &StepsBeforeFinding,
        service: Option<&ServiceReplay>,
    ) -> Diagnosis {
        let evidence = finding.evidence.iter().filter(|fact| !fact.is_note()).cloned().collect();
        let finding = &Finding { evidence, ..finding.clone() };
        let explainer = StepLocator {
            steps: &history.steps,
            wrong: history.wrong.as_deref().unwrap_or_default(),
            terms: &self.config.factory.terms(),
            listing: self.listing,
            lines: Default::default(),
            encodes_state: self.config.factory.profile().has_course_interface,
            service,
            standstill: history.standstill.as_ref(),
        };
        let mut found = Diagnosis::UNKNOWN;
        if let Some(name) = unregistered_type_of_service(finding, test) {
            let says = format!("this function started the server, and nothing had registered {name}");
            found = found.line(explainer.at_constructor(None, &says));
        }
        found = found.and(explainer.held_borrow(finding, &history.parked));
        if !finding.is_panic() {
            found = found.and(explainer.named_lines(finding));
        }
        if found.locations.is_empty() {
            found = found.and(explainer.of_service(finding, finding.at.unwrap_or_default()));
        }
        if found.locations.is_empty() && found.step.is_none() {
            found = found.and(of_raft(&explainer, finding, test, history));
        } else if let Some(panic) = PanicContext::of(finding, history, self.listing) {
            found.locations.truncate(2);
            found = found.and(explainer.lines_of_panic(&panic, finding));
        }
        // Such a timer fails alike in each run, so the check for nondeterminism does not notice it.
        if !self.is_go()
            && finding.is_standstill()
            && let Some(place) = self.listing.use_of_wall_clock()
        {
            found = found.note(format!(
                "{place} reads the wall clock, which hardly moves during a run; a timer must use `ctx.now()`"
            ));
        }
        let of_duty = found.step.as_ref().and_then(|step| step.duty.known_bug());
        let of_duty = of_duty.filter(|_| !explainer.blames_other_code(&found));
        Diagnosis { hint: of_duty.or_else(|| mistake_of_rule(finding, self.listing)).map(str::to_owned), ..found }
    }

    /// Returns what the student has not written yet, if that explains a finding.
    fn missing_piece(
        &self,
        finding: &Finding,
        test: &Test,
        run: &Run,
        history: &StepsBeforeFinding,
    ) -> Option<LabPiece> {
        // The skeleton in Rust marks what is missing with `todo!`.
        let has_skeleton = self.is_go() && run.profile.has_course_interface;
        history.activity.missing_piece(finding, run, test, self.listing).filter(|_| has_skeleton)
    }

    /// Replaces what the steps have shown. They would blame correct code for the absence of other code.
    fn unwritten(&self, piece: LabPiece, found: Diagnosis) -> Diagnosis {
        let locations = match piece.function() {
            Some(function) => {
                let place = self.listing.declared("raft", function);
                let line = place.and_then(|place| Location::at(self.listing, &place, None, "begin here"));
                line.into_iter().collect()
            }
            // A wrong step can keep finished code from running.
            None if found.is_proven() && matches!(piece, LabPiece::Elections | LabPiece::Heartbeats) => return found,
            // These lines would be those of the election that has replaced the leader.
            None if piece == LabPiece::Heartbeats => vec![],
            None => found.locations.into_iter().map(|line| Location { is_wrong: false, ..line }).collect(),
        };
        Diagnosis { locations, unwritten: Some(piece), ..Diagnosis::UNKNOWN }
    }
}

/// Raft encodes the commands, but their types belong to the layer above it.
fn unregistered_type_of_service<'f>(finding: &'f Finding, test: &Test) -> Option<&'f str> {
    let Fact::TypeNotRegistered { name, .. } = finding.evidence.first()? else { return None };
    let is_of_raft = name.trim_start_matches('*').starts_with("raft");
    (test.lab().has_contracts() && !is_of_raft).then_some(name)
}

/// Returns the first wrong step, and then the lines at which it has become visible.
fn of_raft(explainer: &StepLocator<'_>, finding: &Finding, test: &Test, history: &StepsBeforeFinding) -> Diagnosis {
    let chain = ProgressChain::new(&history.steps, finding, test.servers, explainer.terms).during(explainer.standstill);
    let link = history.wrong.as_ref().and_then(|_| chain.missing_link(finding));
    let panic = PanicContext::of(finding, history, explainer.listing);
    let old_snapshot = panic.as_ref().and_then(|panic| explainer.panic_at_old_snapshot(panic));
    let wrong = explainer.wrong;
    let at = finding.at.unwrap_or_default();
    let mut steps = match (&link, &panic) {
        (Some(link), _) => {
            let last = wrong.iter().rposition(|other| other.step.number <= link.step.number);
            causes(&wrong[..last.map_or(0, |last| last + 1)], &link.uses, link.step.at)
        }
        (None, None) if finding.missed_duty().is_some() => {
            let is_it = |step: &&WrongStep| {
                Some(step.duty.name()) == finding.missed_duty() && step.step.end == at && step.is_certain
            };
            wrong.iter().find(is_it).into_iter().collect()
        }
        (None, Some(_)) if old_snapshot.is_some() => vec![],
        (None, Some(panic)) => {
            let mut steps = causes(wrong, &panic.data(&chain.servers), at);
            steps.retain(|wrong| wrong.is_certain || !panic.has_ended(&wrong.step));
            steps
        }
        (None, None) => {
            let is_of_entries = [RuleTopic::Log, RuleTopic::Commits, RuleTopic::Applying]
                .into_iter()
                .any(|subject| finding.is_about(subject));
            let data: Vec<DataRef> =
                finding.data().into_iter().chain(is_of_entries.then_some(DataRef::LeaderLogs)).collect();
            causes(wrong, &data, at)
        }
    };
    steps.extend(&link);
    let mut found = old_snapshot.unwrap_or(Diagnosis::UNKNOWN);
    if let [first, ..] = steps[..] {
        found.step = Some(first.missed_duty());
        found.field = first.variable_that_was_read().and_then(|variable| field_name(variable, explainer.terms));
        found = explainer
            .lines_of_step(first, found.note(explainer.beginning_of(&first.step)).note(first.note.map(str::to_owned)));
    }
    if link.is_some() && explainer.standstill.is_some_and(|standstill| standstill.has_several_flaws) {
        found = found.note(SEVERAL_FLAWS.to_owned());
    }
    // The reader also needs to see where it has shown.
    if steps.len() > 1 || panic.is_some() {
        found.locations.truncate(2);
    }
    if let [first, .., last] = steps[..] {
        let then = (first.duty != last.duty).then(|| format!("then, at {}, {}", last.step.end, last.sentence));
        found = found.note(then);
        if !found.locations.is_empty() || !explainer.lacks_statements(&first.step) {
            found = explainer.lines_of_step(last, found);
        }
    }
    found = found.and(panic.as_ref().and_then(|panic| explainer.lines_of_panic(panic, finding)));
    // Without statements, the origins of the finding's data are only the lines that have passed them on.
    if steps.first().is_some_and(|first| explainer.lacks_statements(&first.step)) {
        return found;
    }
    // The state that contradicts such a request is correct.
    if steps
        .first()
        .is_some_and(|first| first.is_certain && matches!(first.duty, Duty::AskInNewTerm | Duty::SendAsLeader))
    {
        return found;
    }
    with_origins(explainer, found, finding, panic.and_then(|panic| panic.last_index()))
}

/// Adds the statements that have produced the data of a finding. A panic has none, but can have read an `index`.
fn with_origins(
    explainer: &StepLocator<'_>,
    mut found: Diagnosis,
    finding: &Finding,
    index: Option<DataRef>,
) -> Diagnosis {
    let mut data = finding.data();
    // Without the writes, a save or a delivery would take the blame for any value. A library has no other lines.
    if explainer.encodes_state && explainer.steps.iter().all(|step| explainer.lacks_statements(step)) {
        data.retain(|datum| matches!(datum, DataRef::Request(_)));
    }
    // A save is right more often than the value that it gets.
    data.order_by_key(|datum| matches!(datum, DataRef::Saved(..)));
    for mut origin in data.iter().filter_map(|datum| explainer.origin_of(*datum, finding.at.unwrap_or_default())) {
        found = if found.locations.is_empty() { found.and(origin) } else { found.function(origin.locations.pop()) };
    }
    if !found.is_proven() && !found.locations.is_empty() {
        found = found.function(explainer.at_unchecked(&finding.servers));
    }
    if found.step.is_none()
        && let Some((notes, field)) = data.into_iter().chain(index).find_map(|datum| explainer.history_of(datum))
    {
        found.notes.extend(notes);
        found.field = Some(field);
    }
    found
}
