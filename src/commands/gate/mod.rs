//! `raftlab gate`: compares the solution with its *base*, which is normally the most recent version that passed.
//!
//! [`run`] has the steps. The module `analysis::compare` has the statistics, which baselines use too.
//!
//! | File | Contents |
//! |---|---|
//! | `args` | The options that only the gate has |
//! | `request` | What the user asked for, and the commands that the summary suggests |
//! | `version` | The version under test: a snapshot of its files, and the digests of its programs |
//! | `history`, `ancestry` | Which versions passed, and from which of them the current version descends |
//! | `choice`, `other_code` | Chooses the base of each test; finds the most recent commit with different code |
//! | `base`, `old_program` | One base, and the program that plays its runs |
//! | `parts` | Which tests run, and how often at first |
//! | `sides`, `round` | The runs of both versions; further runs beside the campaign |
//! | `decision`, `uncovered` | Repeats tests until it is clear whether a problem is new; excuses old bugs that a new part uncovers |
//! | `coverage`, `search` | Which runs executed the changed code; chooses more such runs |
//! | `save_verdict` | Adds the verdict to the history |

mod ancestry;
pub(crate) mod args;
mod base;
mod choice;
mod coverage;
mod decision;
mod history;
pub(crate) mod old_program;
mod other_code;
mod parts;
mod request;
mod round;
mod save_verdict;
mod search;
mod sides;
mod uncovered;
mod version;

use std::ffi::OsString;

use self::args::GateArgs;
use self::choice::ChosenBases;
use self::coverage::CoverageCounter;
use self::decision::RetestLoop;
use self::history::GateHistory;
use self::request::GateRequest;
use self::save_verdict::JudgedVersion;
use self::search::ChangedCodeSearch;
use self::sides::{CampaignRuns, OldAndNewRuns};
use self::version::CurrentVersion;
use super::campaign::recorder::{AttemptedExtent, CampaignRecorder};
use super::campaign::resolve::{CampaignCommand, CampaignRequest, resolve};
use super::conclusion::Conclusion;
use super::test::run_iterations;
use crate::analysis::verdict::{Verdict, VerdictContext};
use crate::commands::campaign::plan::Plan;
use crate::commands::campaign::steps::PreparedCampaign;
use crate::commands::campaign::thresholds;
use crate::project::dirs::repository::Repository;
use crate::project::error::{CommandError, Exit};
use crate::project::solution::BuiltIn;
use crate::report::console::HeldOutput;
use crate::report::{GateChanges, Notice};

pub(crate) fn run(args: GateArgs, arguments: &[OsString], own: BuiltIn<'_>) -> Result<Exit, CommandError> {
    let request = &GateRequest::of(&args, arguments);
    // The first line names the base, so all earlier messages wait for it.
    let held = HeldOutput::begin();
    let mut plan = resolve(
        CampaignRequest { split: args.split, ..CampaignRequest::new(CampaignCommand::Gate, args.campaign) },
        own,
    )?;

    // Choose the base.
    let (version, mut history) = open_repository(&plan, request)?;
    let thresholds = thresholds::read(request.thresholds.as_deref(), Some(&version.folder))?;
    let bases = ChosenBases::choose(&plan, request, &version, &history)?;
    save_verdict::keep_bases(&mut history, request, &bases)?;
    held.release_after(|| plan.reporter.notice(Notice::Text(bases.announcement(&plan))));
    if !request.accepts {
        bases.check_no_lab_is_lost(&plan)?;
    }

    // Run the current version.
    parts::plan_first_runs(&mut plan, request, &bases);
    let unchanged = parts::leave_out_unchanged_labs(&mut plan, request, &bases);
    let mut prepared = PreparedCampaign::new(plan)?;
    prepared.plan.cache = version.results(&prepared.plan);
    let change = bases.change(&prepared.plan);
    parts::leave_out_unstarted_parts(&mut prepared.plan, request, &bases, &unchanged)?;
    let mut runs = CampaignRuns::new(&prepared.plan);
    let (campaign, start) = prepared.open(&mut |result| runs.add(result))?;
    let plan = &campaign.plan;
    let (mut recorder, progress) = CampaignRecorder::begin(plan, start);
    let (mut finished, mut lines) = run_iterations(&campaign, progress, &mut recorder, &mut |run| runs.add(run))?;

    // Run the base with the same seeds. Without its runs, every error counts.
    let sides = OldAndNewRuns::with_base_runs(&campaign, &finished.summary, &bases, runs, thresholds);
    let mut sides = recorder.unless_failed(plan, sides).flatten();

    // Decide whether each difference is a regression. While there is none, search the changed code for more differences.
    let mut coverage = None;
    if let Some(sides) = &mut sides {
        let coverage = coverage.insert(CoverageCounter::of(change));
        let (mut decision, mut search) = (RetestLoop::new(plan, request), ChangedCodeSearch::new(plan, request));
        loop {
            let decided = decision.decide(&campaign, sides, &coverage.reach.change, &mut lines);
            if recorder.unless_failed(plan, decided).is_none()
                || campaign.is_interrupted()
                || !sides.show_no_regression()
            {
                break;
            }
            coverage.count(&campaign, sides.take_unmeasured());
            let Some(round) = search.next_round(plan, &coverage.reach, sides, decision.optional_work()) else { break };
            finished = search.run(&campaign, &round, finished, sides, &mut recorder)?;
        }
    }

    // The comparison decides which runs show the problems, so it comes before the search for their lines.
    let compared = sides.as_ref().map(|sides| sides.conclude(&campaign, &mut finished.summary));
    let mut comparison = recorder.unless_failed(plan, compared.transpose()).flatten().flatten();
    recorder.store(plan, |results| results.set_regressions(&finished.summary));
    recorder.diagnose(&campaign, &mut finished.summary, lines, AttemptedExtent::Whole);
    let has_same_code = comparison.as_mut().is_some_and(|comparison| bases.note_same_code(plan, comparison));

    // Judge the version, and record the verdict.
    let has_old_course_errors = bases.have_course_errors_of(plan, &finished.summary);
    let context = VerdictContext { has_old_course_errors, ..campaign.verdict_context() };
    let mut verdict = Verdict::new(&finished.summary, VerdictContext { comparison: comparison.as_ref(), ..context });
    let reach = coverage.map(|coverage| coverage.with_reported_run(&campaign, &verdict));
    recorder.add_to_history(&campaign, &mut verdict, AttemptedExtent::Whole);
    if request.accepts && save_verdict::needs_acceptance(&campaign, &verdict, &bases) {
        comparison.iter_mut().for_each(|comparison| comparison.accept());
        verdict.judge(VerdictContext { comparison: comparison.as_ref(), is_accepted: true, ..context });
    }
    let judged = JudgedVersion { campaign: &campaign, verdict: &verdict, request, version: &version, bases: &bases };
    let recorded = judged.save(&mut history, sides.as_ref(), recorder.lost_something);
    recorder.unless_failed(plan, recorded);
    history.prune(&version.repository);

    let changes =
        comparison.as_ref().map(|comparison| GateChanges { comparison, has_same_code, reach: reach.as_ref() });
    let next_gate = request.next_command(&campaign, verdict.status);
    Conclusion { changes, next_gate, ..Conclusion::new(&campaign, &finished) }.report(verdict, recorder)
}

fn open_repository(plan: &Plan, request: &GateRequest) -> Result<(CurrentVersion, GateHistory), CommandError> {
    let Some(folder) = plan.solution.sources() else {
        return Err(CommandError::usage(
            "no solution found in this directory. Run `raftlab gate` inside your Rust crate or Go lab repository, or compare with saved results using `raftlab test --baseline FILE`",
        ));
    };
    let repository = Repository::around(&folder)?;
    let history = GateHistory::open(&repository, request.needs_history())?;
    Ok((CurrentVersion::take(plan, repository, &history.objects(), &folder)?, history))
}
