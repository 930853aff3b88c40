//! `raftlab gate`, and `raftlab test` with a commit or a baseline: plays the tests, and compares them with the other side.

use super::recorder::{Extent, Outcome, Recorder};
use super::test::play_iterations;
use crate::runner::internal::{CampaignEvent, Locations, extend};
use crate::workflow::campaign::gate::{Gate, Opened};
use crate::workflow::campaign::plan::Plan;
use crate::workflow::campaign::round::display;
use crate::workflow::campaign::steps::{Campaign, Finished, Prepared};
use crate::workflow::error::Failed;
use crate::workflow::output;

/// Returns none if no test had to run, because the same code has already passed.
pub(crate) fn run(plan: Plan) -> Result<Option<Outcome>, Failed> {
    let mut prepared = Prepared::new(plan)?;
    // A wrong baseline must not leave an empty folder behind.
    let gate = match Gate::open(&mut prepared.plan)? {
        Opened::Gate(gate) => *gate,
        Opened::AlreadyPassed(verdict) => {
            prepared.plan.output.say(
                "The gate passes. The same code has already passed it, so no test ran. --no-cache runs the tests again.",
            );
            output::say(&format!("{verdict} · tested {}", prepared.plan.subject.full_name()));
            return Ok(None);
        }
    };
    let (campaign, start) = prepared.open(Some(gate))?;
    let (plan, interrupted) = (&campaign.plan, &campaign.interrupted);
    let (mut recorder, progress) = Recorder::begin(plan, start);
    let (mut finished, mut lines) = play_iterations(&campaign, progress, &mut recorder)?;

    // The comparison decides which runs show the problems, so it comes before the search for their lines.
    let mut gate = recorder.results.take_gate().expect("the campaign was opened with a gate");
    recorder.human.bar().finish_and_clear();
    let begun = gate.begin(plan, &finished.summary, &mut lines, interrupted);
    recorder.unless_failed(begun);
    finished = test_changed_code(&campaign, finished, &mut gate, &mut recorder, &mut lines)?;
    let compared = gate.compare(&mut finished.summary);
    let comparison = recorder.unless_failed(compared).flatten();
    recorder.store(|results| results.set_regressions(&finished.summary));
    recorder.locate(&campaign, &mut finished.summary, lines);
    let first_regression = finished.summary.problems().into_iter().next().filter(|first| first.is_regression());
    let reach = gate.take_reach(plan, first_regression.map(|first| &first.lead().result), interrupted);

    let mut outcome = recorder.conclude(campaign, finished, Extent::Whole);
    let saved = gate.save(&outcome.campaign.plan, &outcome.finished.summary, outcome.recorder.memory.known_findings());
    outcome.recorder.unless_failed(saved);
    Ok(Some(Outcome { comparison, has_same_code: gate.has_same_code, reach, pass_record: gate.pass_record, ..outcome }))
}

/// Adds the runs that the gate asks for to the campaign. So they have traces, and reports can show them.
fn test_changed_code(
    campaign: &Campaign,
    mut finished: Finished,
    gate: &mut Gate,
    recorder: &mut Recorder,
    lines: &mut Locations,
) -> Result<Finished, Failed> {
    let (plan, interrupted) = (&campaign.plan, &campaign.interrupted);
    let mut round = gate.next_round(plan, interrupted);
    if round.is_none() {
        return Ok(finished);
    }
    let mut human = display(plan, None);
    human.begin("no regression so far; running more seeds of the tests that execute your change");
    while let Some(runs) = round {
        let settings = (campaign.controls(), campaign.options(human.bar()));
        let played = extend(plan.campaign(), &mut finished.summary, &runs, settings, &mut |event| {
            recorder.keep(plan, &event);
            if let CampaignEvent::RunFinished(result, _) = event {
                gate.add(result);
                human.count_run(result);
            }
        });
        let work = played.map_err(Failed::trouble)?;
        let judged = human.bar().suspend(|| gate.end_round(plan, (&runs, &work), lines, interrupted));
        recorder.unless_failed(judged);
        round = if finished.summary.is_incomplete() { None } else { gate.next_round(plan, interrupted) };
    }
    human.bar().finish_and_clear();
    let mut longer = recorder.end_runs(campaign, Ok(finished.summary))?;
    longer.manifest.set_iterations(&longer.summary);
    Ok(longer)
}
