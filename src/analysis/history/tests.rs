//! Campaigns of one test with invented results.

use std::sync::Arc;
use std::time::Duration;

use super::{CodeVersion, EnabledChecks, ProblemChange, ProblemHistory, ProblemTracker, RerunOutcome};
use crate::analysis::diagnosis::{DiagnosedResults, Diagnosis};
use crate::runner::{CampaignMode, CampaignResults, Finding, Run, RunOutcome, RunResult};
use crate::sim::base::{Instant, Seed};
use crate::tester::lab::{Edition, Lab, TestInfo, Wording};
use crate::tester::rules::{REPLICA_STATE, RuleSet, WRONG_STEP};

#[derive(Clone, Copy)]
struct Campaign {
    program: &'static str,
    /// The code of the function `vote`.
    vote: &'static str,
    /// The code of the function `grant`. An empty function does not exist.
    grant: &'static str,
    /// The content of the test.
    test: &'static str,
    seed: u64,
    rule: &'static str,
    /// The function that the diagnosis blames.
    blamed: &'static str,
    is_sampled: bool,
}

const LINE: &str = "rf.votedFor = args.Candidate";

const WRONG: Campaign = Campaign {
    program: "a",
    vote: "wrong",
    grant: "",
    test: "crash",
    seed: 1,
    rule: "one",
    blamed: "vote",
    is_sampled: false,
};
const REPAIRED: Campaign = Campaign { program: "b", vote: "right", ..WRONG };

impl Campaign {
    fn tracker(self, record: &mut ProblemHistory) -> ProblemTracker {
        let path = first_test().path();
        let mut code = CodeVersion::default();
        code.programs.insert(path.clone(), self.program.to_owned());
        code.add_function("a.go", "vote", self.vote);
        code.add_function("b.go", "grant", self.grant);
        code.tests.insert(path, self.test.to_owned());
        record.reopen(&code);
        let checks = EnabledChecks { rules: RuleSet::ALL, mode: CampaignMode::Check, repeats_all_runs: false };
        ProblemTracker::new(record.clone(), code, checks, Seed(self.seed))
    }

    fn finding(self) -> Finding {
        Finding { at: Some(Instant::from_millis(5)), ..Finding::new(self.rule, vec![]) }
    }

    fn result(self, iteration: u64, fails: bool) -> RunResult {
        let test = first_test();
        let seed = test.seed_of_run(Seed(self.seed), iteration);
        let outcome = if fails { RunOutcome::Failed(self.finding()) } else { RunOutcome::Passed };
        let mut run = Run { checks_met: Some(!fails), ..Run::without_end(outcome) };
        if self.is_sampled {
            run.judged.note_sample(self.rule);
        }
        RunResult { test, iteration, seed, run, cpu: Duration::ZERO, trace: None, wording: Wording::default() }
    }

    /// Returns the changes of the earlier problems, and then those of its own.
    fn run(
        self,
        record: &mut ProblemHistory,
        iterations: impl IntoIterator<Item = u64>,
        failing: &[u64],
    ) -> Vec<ProblemChange> {
        let mut tracker = self.tracker(record);
        let code = tracker.code().clone();
        let mut summary =
            DiagnosedResults::from(CampaignResults::new(Seed(self.seed), std::iter::once((first_test(), None))));
        for iteration in iterations {
            let result = self.result(iteration, failing.contains(&iteration));
            summary.diagnoses.add_diagnosis(result.seed, &self.finding(), self.diagnosis());
            summary.add(&result);
            tracker.add(&result);
        }
        let (after, changes) = tracker.conclude(&summary, &summary.problems(), &code, true, &|_, _| ());
        *record =
            serde_json::from_str(&serde_json::to_string(&after).expect("it can be written")).expect("it can be read");
        assert_eq!(*record, after);
        changes.earlier.iter().chain(&changes.current).filter_map(|changed| changed.change).collect()
    }

    fn diagnosis(self) -> Diagnosis {
        let file = if self.blamed == "grant" { "b.go" } else { "a.go" };
        let line = serde_json::json!({ "file": file, "path": "", "line": 1, "function": self.blamed, "text": LINE, "says": "" });
        let stored = serde_json::json!({ "locations": [line], "notes": [""], "duty": "vote once", "is_certain": true });
        serde_json::from_value(stored).expect("it is a diagnosis")
    }

    /// Finds a problem in 3 of 30 runs, which needs 33 new ones. The reported one is 7.
    fn rare(self) -> ProblemHistory {
        let mut record = ProblemHistory::default();
        self.run(&mut record, 1..=30, &[7, 12, 30]);
        record
    }
}

fn first_test() -> Arc<TestInfo> {
    Lab::course(Edition::To2023).tests().next().expect("there are tests").info.clone()
}

fn open(record: &ProblemHistory) -> usize {
    record.problems.iter().filter(|entry| entry.is_open()).count()
}

#[test]
fn same_program_is_never_fixed() {
    assert_eq!(WRONG.run(&mut WRONG.rare(), 1..=500, &[]), [ProblemChange::Unchanged]);
}

#[test]
fn runs_that_have_passed_before_confirm_nothing() {
    assert_eq!(REPAIRED.run(&mut WRONG.rare(), 1..=40, &[]), [ProblemChange::Unconfirmed { runs: 13, needed: 33 }]);

    // These have passed before the problem was found.
    let mut record = ProblemHistory::default();
    Campaign { seed: 2, ..WRONG }.run(&mut record, 1..=40, &[]);
    WRONG.run(&mut record, 1..=30, &[7, 12, 30]);
    assert_eq!(
        Campaign { seed: 2, ..REPAIRED }.run(&mut record, 1..=40, &[]),
        [ProblemChange::Unconfirmed { runs: 0, needed: 33 }]
    );
}

#[test]
fn fix_needs_the_reported_run() {
    let mut record = WRONG.rare();
    assert_eq!(Campaign { seed: 2, ..REPAIRED }.run(&mut record, 1..=40, &[]), [ProblemChange::NotRepeated]);
    assert_eq!(REPAIRED.run(&mut record, [7], &[]), [ProblemChange::Fixed { runs: 41 }]);
    assert_eq!(open(&record), 0);
}

#[test]
fn each_run_counts_once() {
    let mut record = WRONG.rare();
    REPAIRED.run(&mut record, 31..=50, &[]);
    Campaign { seed: 2, ..REPAIRED }.run(&mut record, [1], &[]);
    assert_eq!(REPAIRED.run(&mut record, 31..=50, &[]), [ProblemChange::Unconfirmed { runs: 21, needed: 33 }]);
}

#[test]
fn runs_add_up_over_edits_but_the_reported_one_must_pass_after_the_last() {
    let mut record = Campaign { grant: "a\nb\nc\nd", ..WRONG }.rare();
    Campaign { grant: "a\nb\nc\nd", ..REPAIRED }.run(&mut record, [7].into_iter().chain(31..=50), &[]);
    let later = Campaign { program: "c", grant: "first\nb\nc\nd", ..REPAIRED };
    assert_eq!(later.run(&mut record, 41..=55, &[]), [ProblemChange::Unconfirmed { runs: 26, needed: 33 }]);
    let last = Campaign { program: "d", grant: "first\nb\nc\nlast", ..REPAIRED };
    assert_eq!(last.run(&mut record, 56..=65, &[]), [ProblemChange::NotRepeated]);
    assert_eq!(last.run(&mut record, [7], &[]), [ProblemChange::Fixed { runs: 36 }]);
}

#[test]
fn runs_no_longer_count_once_the_problem_or_its_old_code_has_returned() {
    // The fix is in a function that the report has not named.
    let wrong = Campaign { grant: "a\nb\nc\nd\ne", ..WRONG };
    let repaired = Campaign { program: "b", grant: "fix\nb\nc\nd\ne", ..wrong };
    let mut record = wrong.rare();
    repaired.run(&mut record, 31..=50, &[]);
    let runs_after = |mut record: ProblemHistory, grant| match (Campaign { program: "z", grant, ..wrong }).run(
        &mut record,
        [99],
        &[],
    )[..]
    {
        [ProblemChange::Unconfirmed { runs, .. }] => runs,
        ref other => panic!("{other:?}"),
    };
    assert_eq!(runs_after(record.clone(), "fix\nb\nc\nd\nother"), 21);
    assert_eq!(runs_after(record.clone(), "a\nb\nc\nd\nother"), 1);

    // A print comes and goes. Only its own runs are lost.
    let mut printed = record.clone();
    Campaign { program: "c", grant: "fix\nb\nc\nd\ne\nprint", ..wrong }.run(&mut printed, 51..=55, &[]);
    assert_eq!(runs_after(printed, repaired.grant), 21);

    for blamed in ["vote", "campaign"] {
        let mut seen = record.clone();
        Campaign { blamed, ..repaired }.run(&mut seen, [60], &[60]);
        seen.problems.retain(|entry| entry.name.id().function_of_step() == Some("vote"));
        assert_eq!(runs_after(seen, "fix\nb\nc\nd\nother"), 1);
    }
}

#[test]
fn runs_only_add_up_over_edits_that_are_known() {
    // Only a library has changed.
    let mut record = WRONG.rare();
    Campaign { program: "b", ..WRONG }.run(&mut record, 31..=50, &[]);
    let edited = Campaign { program: "c", grant: "more", ..WRONG };
    assert_eq!(edited.run(&mut record, [51], &[]), [ProblemChange::Unconfirmed { runs: 1, needed: 99 }]);

    // A library changes after an edit, which may remove the fix.
    let mut record = WRONG.rare();
    REPAIRED.run(&mut record, 31..=50, &[]);
    let edited = Campaign { program: "c", grant: "more", ..REPAIRED };
    assert_eq!(edited.run(&mut record, [51], &[]), [ProblemChange::Unconfirmed { runs: 21, needed: 33 }]);
    let other_library = Campaign { program: "d", ..edited };
    assert_eq!(other_library.run(&mut record, [52], &[]), [ProblemChange::Unconfirmed { runs: 1, needed: 33 }]);

    // Release 0.1.6 has stored no edits.
    let mut record = WRONG.rare();
    record.problems[0].edits = None;
    REPAIRED.run(&mut record, 31..=50, &[]);
    let edited = Campaign { program: "c", grant: "more", ..REPAIRED };
    assert_eq!(edited.run(&mut record, [51], &[]), [ProblemChange::Unconfirmed { runs: 1, needed: 33 }]);
}

#[test]
fn edit_in_another_function_needs_more_runs() {
    let elsewhere = Campaign { program: "b", ..WRONG };
    assert_eq!(elsewhere.run(&mut WRONG.rare(), 1..=70, &[]), [ProblemChange::Unconfirmed { runs: 43, needed: 99 }]);
}

#[test]
fn sampled_rule_only_counts_the_runs_that_it_has_judged() {
    for rule in [WRONG_STEP, REPLICA_STATE] {
        let mut record = Campaign { rule, is_sampled: true, ..WRONG }.rare();
        assert_eq!(Campaign { rule, ..REPAIRED }.run(&mut record, 1..=70, &[]), [ProblemChange::Unchecked]);
        let sampled = Campaign { rule, is_sampled: true, ..REPAIRED };
        assert_eq!(sampled.run(&mut record, 1..=70, &[]), [ProblemChange::Fixed { runs: 43 }]);
    }
}

#[test]
fn problem_returns_with_its_program_or_its_function() {
    let mut fixed = WRONG.rare();
    REPAIRED.run(&mut fixed, 1..=70, &[]);
    assert_eq!(REPAIRED.run(&mut fixed.clone(), [1], &[]), []);
    assert_eq!(REPAIRED.run(&mut fixed.clone(), [99], &[99]), [ProblemChange::Back]);
    assert_eq!(WRONG.run(&mut fixed.clone(), [1], &[]), [ProblemChange::Unchanged]);
    Campaign { program: "c", ..WRONG }.run(&mut fixed, [], &[]);
    assert_eq!(open(&fixed), 1);
}

#[test]
fn same_rule_in_another_function_is_another_problem_that_can_hide_it() {
    let mut record = WRONG.rare();
    assert_eq!(Campaign { blamed: "campaign", ..REPAIRED }.run(&mut record, 1..=99, &[50]), [ProblemChange::Hidden]);
    assert_eq!(open(&record), 2);
}

#[test]
fn repeated_runs_do_not_make_a_rare_problem_a_frequent_one() {
    let mut record = WRONG.rare();
    assert_eq!(WRONG.run(&mut record, [7, 12, 30], &[7, 12, 30]), [ProblemChange::StillThere]);
    assert_eq!(REPAIRED.run(&mut record, [7], &[]), [ProblemChange::Unconfirmed { runs: 1, needed: 33 }]);
}

#[test]
fn two_commands_at_once_lose_nothing_in_either_order() {
    let base = WRONG.rare();
    let [mut fixes, mut finds_other, mut sees_again] = [base.clone(), base.clone(), base.clone()];
    REPAIRED.run(&mut fixes, 1..=70, &[]);
    Campaign { rule: "wait", blamed: "apply", ..REPAIRED }.run(&mut finds_other, [80], &[80]);
    Campaign { seed: 2, ..REPAIRED }.run(&mut sees_again, [1], &[1]);
    for (other, rule) in [(&finds_other, "wait"), (&sees_again, "one")] {
        for (first, second) in [(&fixes, other), (other, &fixes)] {
            let mut merged = second.clone();
            merged.merge(&base, first);
            let open = merged.problems.iter().filter(|entry| entry.is_open());
            assert_eq!(Vec::from_iter(open.map(|entry| &entry.name.finding.rule)), [rule]);
        }
    }
}

#[test]
fn repeated_run_only_lacks_a_problem_if_it_gets_far_enough() {
    let answer = |campaign: Campaign, result: &RunResult| campaign.tracker(&mut WRONG.rare()).repetition(0, result);
    assert_eq!(answer(REPAIRED, &REPAIRED.result(7, false)), Some(RerunOutcome::Passes));
    assert_eq!(answer(WRONG, &WRONG.result(7, false)), None);
    assert_eq!(answer(REPAIRED, &REPAIRED.result(7, true)), Some(RerunOutcome::FailsAlike));
    let mut other_failure = Campaign { rule: "index", ..REPAIRED }.result(7, true);
    assert_eq!(answer(REPAIRED, &other_failure), Some(RerunOutcome::EndsEarly));
    other_failure.run.figures.virtual_time = Duration::from_secs(1);
    assert_eq!(answer(REPAIRED, &other_failure), Some(RerunOutcome::HasOtherError));
}

#[test]
fn other_known_error_does_not_spoil_the_answer() {
    let mut record = WRONG.rare();
    Campaign { rule: "index", blamed: "grant", ..WRONG }.run(&mut record, [7], &[7]);
    let mut other_failure = Campaign { rule: "index", ..REPAIRED }.result(7, true);
    other_failure.run.figures.virtual_time = Duration::from_secs(1);
    let tracker = REPAIRED.tracker(&mut record);
    let (place, _) = tracker.open().find(|(_, entry)| entry.name.finding.rule == WRONG.rule).unwrap();
    assert_eq!(tracker.repetition(place, &other_failure), Some(RerunOutcome::Passes));
}

#[test]
fn known_problem_that_ctrl_c_leaves_undiagnosed_stays_one_problem() {
    let edited = Campaign { program: "b", grant: "new", ..WRONG };
    let mut tracker = edited.tracker(&mut WRONG.rare());
    let mut summary = DiagnosedResults::from(CampaignResults::new(Seed(1), std::iter::once((first_test(), Some(30)))));
    let failure = edited.result(7, true);
    summary.add(&failure);
    tracker.add(&failure);
    let (record, changes) = tracker.conclude(&summary, &summary.problems(), &tracker.code().clone(), false, &|_, _| ());
    assert_eq!((open(&record), changes.current.len(), changes.earlier.len()), (1, 1, 0));
    assert_eq!(record.entries_behind_undiagnosed(&summary.problems(), &summary), [record.problems[0].id]);
}

#[test]
fn reported_run_must_get_as_far_as_before() {
    let other_failure = Campaign { rule: "wait", blamed: "apply", ..REPAIRED };
    assert_eq!(other_failure.run(&mut WRONG.rare(), 1..=70, &[7]), [ProblemChange::NotReached, ProblemChange::New]);
}

#[test]
fn fix_does_not_hold_if_another_command_has_had_a_run_that_can_hide_the_problem() {
    let base = WRONG.rare();
    let [mut fixes, mut doubts] = [base.clone(), base.clone()];
    REPAIRED.run(&mut fixes, 1..=70, &[]);
    Campaign { blamed: "campaign", ..REPAIRED }.run(&mut doubts, [80], &[80]);
    for (first, mut second) in [(&fixes, doubts.clone()), (&doubts, fixes.clone())] {
        second.merge(&base, first);
        assert_eq!(open(&second), 2);
    }
}

#[test]
fn problem_follows_its_code_there_and_back() {
    let original = Campaign { vote: LINE, ..WRONG };
    for (rest, is_of_earlier_release) in [("", false), ("rf.grant()", false), ("", true), ("rf.grant()", true)] {
        let mut record = original.rare();
        if is_of_earlier_release {
            record.bodies = Default::default();
        }
        let moved = Campaign { program: "b", vote: rest, grant: LINE, blamed: "grant", ..WRONG };
        for campaign in [moved, original] {
            assert_eq!(campaign.run(&mut record, 1..=99, &[50]), [ProblemChange::StillThere], "{rest:?}");
            let functions = record.problems.iter().map(|entry| entry.name.id().function_of_step());
            assert_eq!(Vec::from_iter(functions), [Some(campaign.blamed)]);
        }
    }
}

#[test]
fn problem_can_stay_behind_or_be_fixed_when_code_moves() {
    let record = Campaign { vote: LINE, ..WRONG }.rare();
    let split = Campaign { program: "b", vote: "rf.grant()", grant: LINE, ..WRONG };
    assert_eq!(split.run(&mut record.clone(), [7], &[7]), [ProblemChange::StillThere]);
    assert_eq!(split.run(&mut record.clone(), 1..=70, &[]), [ProblemChange::Fixed { runs: 43 }]);
}

#[test]
fn edited_test_confirms_no_fix_and_keeps_no_problem_open() {
    for campaign in [WRONG, REPAIRED] {
        let mut record = WRONG.rare();
        let edited = Campaign { test: "no crash", ..campaign };
        assert_eq!(edited.run(&mut record, 1..=99, &[]), [ProblemChange::TestChanged]);
        assert_eq!(edited.run(&mut record, 1..=99, &[]), []);
        assert_eq!(open(&record), 0);
        assert_eq!(edited.run(&mut record.clone(), [1], &[1]), [ProblemChange::StillThere]);
        assert_eq!(REPAIRED.run(&mut record, [7], &[]), [ProblemChange::Unconfirmed { runs: 1, needed: 33 }]);
    }
}
