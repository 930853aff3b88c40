//! Reports a campaign as JSON lines while it runs.

use std::collections::BTreeSet;
use std::io::{self, Write};

use serde_json::{Value, json};

use crate::analysis::compare::{CampaignComparison, ComparisonVerdict, FailedRun, MetricComparison, TestComparison};
use crate::analysis::diagnosis::{DiagnosedResults, Problem, hint};
use crate::analysis::history::{ChangedProblem, ProblemChange};
use crate::analysis::verdict;
use crate::analysis::verdict::CampaignStatus;
use crate::report::headline::headline;
use crate::report::shortfalls::course_error;
use crate::report::{ReplayCommand, full_name};
use crate::runner::{
    BrokenRule, CampaignEnding, CampaignResults, FailureGroup, RunRecord, RunResult, TestResults, failure_rate_upper_95,
};
use crate::tester::rules::{Severity, severity};

/// Writes JSON lines for another program. After an error, writes nothing more. The campaign still continues, because
/// its exit code matters.
pub(crate) struct JsonLinesWriter {
    output: Box<dyn Write>,
    replay: ReplayCommand,
    error: Option<io::Error>,
}

impl JsonLinesWriter {
    /// Creates a writer of lines to `output`.
    pub(crate) fn new(output: Box<dyn Write>, replay: ReplayCommand) -> JsonLinesWriter {
        JsonLinesWriter { output, replay, error: None }
    }

    /// Writes a finished run.
    pub(crate) fn write_run(&mut self, result: &RunResult) {
        let line = self.run_object(result);
        self.write(&line);
    }

    /// Writes the results of a finished campaign: a line for each test, cause and broken rule, and then the summary.
    pub(crate) fn write_summary(&mut self, summary: &DiagnosedResults, verdict: &verdict::Verdict<'_>) {
        for test in &summary.tests {
            self.write(&test_object(test));
        }
        for group in summary.symptoms.groups() {
            let line = self.cause_object(&group, summary);
            self.write(&line);
        }
        for broken in summary.symptoms.broken_rules() {
            self.write(&rule_object(&broken, summary));
        }
        let mut problems = Vec::new();
        for (problem, changed) in verdict.problems.iter().zip(&verdict.changes.current) {
            let mut object = self.problem_object(problem, summary);
            object["name"] = json!(full_name(&changed.name, &summary.terms));
            object["change"] = json!(changed.change.map(change_name));
            problems.push(object);
        }
        let earlier: Vec<Value> =
            verdict.changes.earlier.iter().map(|changed| earlier_object(changed, summary)).collect();
        let mut line = json!({
            "type": "summary",
            "status": status_name(verdict.status),
            "mode": summary.mode,
            "earlier_problems": earlier,
            "seed": summary.seed.to_string(),
            "runs": summary.run_count(),
            "failed": summary.failed(),
            "failure_rate_upper_95": rounded(failure_rate_upper_95(summary.failed(), summary.run_count())),
            "interrupted": summary.is_incomplete(),
            "ending": summary.ending.map(CampaignEnding::name),
            "digest": summary.digest().to_string(),
            "problems": problems,
            "most_heartbeats_per_second": summary.measured.heartbeats_per_second,
            "longest_limited_election_us": summary.measured.limited_election_us,
            "vet": summary.diagnoses.vet(),
            "rules_judged": summary.judged,
            "slow_machine_errors": summary.measured.slow_runs,
            "rules_not_watched": summary.not_watched().map(|rule| rule.name).collect::<Vec<_>>(),
        });
        if !verdict.course_errors.is_empty() {
            line["course_errors"] = json!(Vec::from_iter(verdict.course_errors.iter().map(course_error)));
        }
        if !summary.differences.is_empty() {
            line["skeleton"] = json!(summary.differences);
        }
        self.write(&line);
    }

    /// Writes the comparison with another campaign: a line for each figure and each failure, and then the verdict.
    pub(crate) fn comparison(&mut self, comparison: &CampaignComparison) {
        for (test, row) in comparison.rows() {
            self.write(&figure_object(test, row));
        }
        let failures = &comparison.failures;
        for (change, runs) in [("new", &failures.new), ("gone", &failures.gone), ("shared", &failures.shared)] {
            for run in runs {
                let line = self.failure_object(change, run);
                self.write(&line);
            }
        }
        self.write(&json!({
            "type": "comparison",
            "baseline": comparison.names[0],
            "campaign": comparison.names[1],
            "verdict": comparison.verdict().name(),
            "paired": comparison.is_paired(),
            "pairs": comparison.pairs(),
            "identical": comparison.identical(),
            "new_failures": failures.new.len(),
            "gone_failures": failures.gone.len(),
            "shared_failures": failures.shared.len(),
            "remarks": comparison.remarks,
        }));
    }

    /// Returns the error that stopped the output, if there was one.
    pub(crate) fn error(&self) -> Option<&io::Error> {
        self.error.as_ref()
    }

    fn run_object(&self, result: &RunResult) -> Value {
        let mut record = json!(RunRecord::of(result));
        record["type"] = json!("run");
        if let Some(failure) = record["failure"].as_object_mut() {
            failure.insert("replay".to_owned(), json!(self.replay.of_run(result)));
        }
        record
    }

    fn cause_object(&self, group: &FailureGroup, summary: &DiagnosedResults) -> Value {
        let FailureGroup { cause, count, tests, shortest } = group;
        let played = summary.runs_of_tests(tests);
        let circumstances = cause.circumstances.as_ref();
        json!({
            "type": "cause",
            "outcome": cause.outcome,
            "rule": cause.rule,
            "severity": severity(&cause.rule).unwrap_or(Severity::Safety).name(),
            "place": cause.place,
            "locations": summary.locations_like(shortest),
            "phase": circumstances.map(|circumstances| circumstances.phase),
            "roles": circumstances.map(|circumstances| &circumstances.roles),
            "failed": count,
            "played": played,
            "failure_rate_upper_95": rounded(failure_rate_upper_95(*count, played)),
            "tests": tests.iter().map(|place| summary.tests[*place].test.path()).collect::<Vec<String>>(),
            "shortest": {
                "part": shortest.test.part,
                "test": shortest.test.name,
                "iteration": shortest.iteration,
                "seed": shortest.seed.to_string(),
                "replay": self.replay.of_run(shortest),
            },
        })
    }

    /// Returns a mistake with all its symptoms.
    fn problem_object(&self, problem: &Problem<'_>, summary: &CampaignResults) -> Value {
        let path = |test: &usize| summary.tests[*test].test.path();
        let (lead, runs) = (problem.lead(), problem.runs());
        let diagnosis = problem.diagnosis();
        let step = diagnosis.step.as_ref();
        let also: BTreeSet<&str> = problem.symptoms.iter().map(|(symptom, _)| &*symptom.finding.rule).collect();
        json!({
            "rule": lead.finding.rule,
            "rank": problem.rank,
            "severity": if problem.is_error { "error" } else { "warning" },
            "runs": runs.values().sum::<u64>(),
            "tests": runs.keys().map(path).collect::<Vec<_>>(),
            "fails": problem.failed_tests().iter().map(path).collect::<Vec<_>>(),
            "also": also.into_iter().filter(|rule| *rule != lead.finding.rule).collect::<Vec<_>>(),
            "causes": problem.consequences.iter().map(|symptom| &symptom.finding.rule).collect::<BTreeSet<_>>(),
            "locations": problem.locations(),
            "notes": diagnosis.why(),
            "duty": step.map(|step| step.duty.name()),
            "certainty": step.map(|step| step.certainty),
            "values": step.map_or(&[][..], |step| &step.values),
            "headline": headline(&lead.finding, diagnosis, &lead.result.wording.terms),
            "facts": lead.finding.evidence,
            "evidence": lead.result.wording.terms.sentences(&lead.finding.evidence),
            "account": diagnosis.account,
            "account_sentences": lead.result.wording.terms.sentences(&diagnosis.account),
            "hint": hint(&lead.result, &lead.finding, diagnosis).map(|bug| &bug.id),
            "replay": self.replay.of_run(&lead.result),
        })
    }

    fn failure_object(&self, change: &str, run: &FailedRun) -> Value {
        json!({
            "type": "failure",
            "change": change,
            "part": run.test.part,
            "test": run.test.name,
            "iteration": run.iteration,
            "seed": run.seed.to_string(),
            "failure": run.failure,
            "replay": self.replay.of_seed(&run.test.path(), run.seed, run.is_nondeterministic()),
        })
    }

    fn write(&mut self, line: &Value) {
        if self.error.is_some() {
            return;
        }
        self.error = writeln!(self.output, "{line}").and_then(|()| self.output.flush()).err();
    }
}

fn status_name(status: CampaignStatus) -> &'static str {
    match status {
        CampaignStatus::Passed => "passed",
        CampaignStatus::Incomplete | CampaignStatus::Untested => "incomplete",
        CampaignStatus::Unsupported | CampaignStatus::Undecided => "undecided",
        CampaignStatus::Failed => "failed",
        CampaignStatus::Worse => "worse",
        CampaignStatus::NotCompiled => "not-compiled",
    }
}

fn change_name(change: ProblemChange) -> &'static str {
    match change {
        ProblemChange::Fixed { .. } => "fixed",
        ProblemChange::Unconfirmed { .. } | ProblemChange::NotRepeated => "not-seen",
        ProblemChange::NotReached
        | ProblemChange::NotExecuted { .. }
        | ProblemChange::Unchecked
        | ProblemChange::TestChanged
        | ProblemChange::Hidden => "not-checked",
        ProblemChange::Unchanged | ProblemChange::StepRemains { .. } | ProblemChange::LineReported { .. } => {
            "still-open"
        }
        ProblemChange::StillThere => "still-there",
        ProblemChange::Back => "back",
        ProblemChange::New => "new",
    }
}

/// Returns a problem of the record that is not among those of the campaign.
fn earlier_object(ChangedProblem { name, change, .. }: &ChangedProblem, summary: &CampaignResults) -> Value {
    json!({ "name": full_name(name, &summary.terms), "rule": name.finding.rule, "change": change.map(change_name) })
}

/// Rounds to nine decimals, because mathematical libraries differ in the last ones.
fn rounded(rate: Option<f64>) -> Option<f64> {
    rate.map(|rate| (rate * 1e9).round() / 1e9)
}

/// Returns a figure of a test. `part` and `test` are null for all tests together. Times are in microseconds.
fn figure_object(test: Option<&TestComparison>, row: &MetricComparison) -> Value {
    let mut object = json!({
        "type": "figure",
        "part": test.map(|test| &test.test.part),
        "test": test.map(|test| &test.test.name),
        "pairs": test.map(|test| test.pairs),
        "identical": test.map(|test| test.identical),
        "figure": row.figure.key(),
        "baseline": row.baseline,
        "campaign": row.campaign,
        "change": row.change,
        "chance": row.chance,
        "verdict": row.verdict.map(ComparisonVerdict::name),
    });
    if let Some(problem) = &row.problem {
        object["figure"] = json!("without_problem");
        object["problem"] = json!(problem);
    }
    object
}

/// Returns a broken rule, whether or not a run failed because of it.
fn rule_object(broken: &BrokenRule<'_>, summary: &DiagnosedResults) -> Value {
    let BrokenRule { rule, severity, runs, failed, tests, first, finding, .. } = broken;
    json!({
        "type": "rule",
        "rule": rule,
        "severity": severity.name(),
        "runs": runs,
        "locations": summary.locations_for(first, finding),
        "failed": failed,
        "played": summary.runs_of_tests(tests),
        "tests": tests.iter().map(|place| summary.tests[*place].test.path()).collect::<Vec<String>>(),
        "first": { "part": first.test.part, "test": first.test.name, "iteration": first.iteration, "seed": first.seed.to_string() },
    })
}

fn test_object(summary: &TestResults) -> Value {
    let micros = |percent| summary.reelections.percentile(percent).map(|millis| millis * 1_000);
    json!({
        "type": "test",
        "not_applicable": summary.not_applicable,
        "part": summary.test.part,
        "test": summary.test.name,
        "course_name": summary.test.course_name,
        "points": summary.test.points,
        "planned": summary.planned,
        "played": summary.played,
        "passed": summary.passed,
        "failed": summary.failed(),
        "checks_met": summary.checks_met,
        "checks_failed": summary.checks_failed(),
        "cut_short": summary.cut_short,
        "rule_errors": summary.runs_with_errors(),
        "failure_rate_upper_95": rounded(summary.failure_rate_upper_95()),
        "virtual_time_us": summary.virtual_time.as_micros(),
        "rpcs": summary.rpcs,
        "bytes": summary.bytes,
        "ops": summary.ops,
        "reelections": {
            "count": summary.reelections.total(),
            "p50_us": micros(50),
            "p99_us": micros(99),
            "max_us": micros(100),
        },
    })
}
