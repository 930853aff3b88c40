//! Computes the verdicts. `mod.rs` explains the method.

use std::sync::Arc;

use super::baseline::{Baseline, RunMetrics};
use super::each_test::chance_of;
use super::judgement::{Judgement, JudgementKind, JudgementRow, Judgements};
use super::metric::Metric;
use super::pairing::{Incomparable, PairedFailures, PairedRuns, bytes_agree, is_identical, pair, seeds_agree};
use super::problems::judge_changes;
use super::stats::{holm, paired_t_test, sign_test, signed_rank_test, t_test};
use super::thresholds::Thresholds;
use super::unpaired;
use crate::sim::base::{OrderBy as _, Seed};
use crate::tester::lab::TestInfo;

/// A metric of a single test is shown if chance alone makes it look so much worse at most this often, before Holm's
/// correction.
const SUSPECT: f64 = 0.005;

/// Two runs are a tie if a metric differs by less than this share of its threshold.
const TIE_SHARE: f64 = 0.1;

/// How a metric or a whole campaign has changed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum ComparisonVerdict {
    /// It improved. The change is significant and large enough to matter.
    Better,
    /// Neither better nor worse.
    Same,
    /// It got worse. The change is significant and large enough to matter.
    Worse,
}

impl ComparisonVerdict {
    /// Returns the verdict's name.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            ComparisonVerdict::Better => "better",
            ComparisonVerdict::Same => "same",
            ComparisonVerdict::Worse => "worse",
        }
    }
}

/// The comparison of two campaigns.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct CampaignComparison {
    /// The names of the campaigns, the baseline first.
    pub names: [String; 2],
    /// Remarks that help to interpret the verdicts.
    pub remarks: Vec<String>,
    /// One comparison per test.
    pub tests: Vec<TestComparison>,
    /// The metrics of all tests together. Empty if there is only one test.
    pub overall: Vec<MetricComparison>,
    /// The runs that failed in one or both campaigns.
    pub failures: PairedFailures,
}

/// The comparison of one test.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct TestComparison {
    /// The test.
    pub test: Arc<TestInfo>,
    /// Number of runs that both campaigns have.
    pub pairs: u64,
    /// Number of pairs whose two runs are identical.
    pub identical: u64,
    /// One row per metric.
    pub rows: Vec<MetricComparison>,
}

/// The comparison of one metric.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct MetricComparison {
    /// The metric.
    pub figure: Metric,
    /// Mean of the baseline's runs. None if the row combines several tests whose means cannot be combined.
    pub baseline: Option<f64>,
    /// Mean of the new campaign's runs.
    pub campaign: Option<f64>,
    /// The relative change of the mean. None if the baseline's mean is 0 and the new one is not. For all tests
    /// together, this is the mean of their changes.
    pub change: Option<f64>,
    /// Probability that chance alone causes such a clear change, after Holm's correction. None if nothing has
    /// changed.
    pub chance: Option<f64>,
    /// The verdict, or none if the metric is only shown.
    pub verdict: Option<ComparisonVerdict>,
    /// If this is set, the row counts the runs without this problem instead of those that pass.
    pub(crate) problem: Option<String>,
    pub(crate) judgement: Judgement,
    /// Whether chance alone hardly explains the change.
    pub(crate) is_significant: bool,
    /// Whether a single test looks worse, although that is not certain among so many metrics.
    pub(crate) is_suspect: bool,
    evidence: PValues,
    /// The evidence of the t-test, for a measured metric of a single test.
    distance: PValues,
    is_paired: bool,
}

/// The probabilities that chance alone explains a change. A small value is strong evidence.
#[derive(Clone, Copy, PartialEq, Debug)]
struct PValues {
    worse: f64,
    better: f64,
    /// Number of pairs that differ.
    pairs: u64,
    /// The change proves a mistake without statistics.
    is_proof: bool,
}

impl CampaignComparison {
    /// Returns `Worse` if any metric is worse. Otherwise, returns `Better` if any metric is better.
    pub(crate) fn verdict(&self) -> ComparisonVerdict {
        let verdicts = || self.rows().filter_map(|(_, row)| row.verdict);
        match verdicts().max() {
            Some(ComparisonVerdict::Worse) => ComparisonVerdict::Worse,
            _ => verdicts().min().unwrap_or(ComparisonVerdict::Same),
        }
    }

    /// Returns all rows with their tests. Rows for all tests together come first, and have no test.
    pub(crate) fn rows(&self) -> impl Iterator<Item = (Option<&TestComparison>, &MetricComparison)> {
        let tests = self.tests.iter().flat_map(|test| test.rows.iter().map(move |row| (Some(test), row)));
        self.overall.iter().map(|row| (None, row)).chain(tests)
    }

    /// Returns the number of runs that both campaigns have.
    pub(crate) fn pairs(&self) -> u64 {
        self.tests.iter().map(|test| test.pairs).sum()
    }

    /// Returns the number of pairs whose two runs are identical.
    pub(crate) fn identical(&self) -> u64 {
        self.tests.iter().map(|test| test.identical).sum()
    }

    /// Returns whether runs with the same seed were compared with each other.
    pub(crate) fn is_paired(&self) -> bool {
        self.rows().all(|(_, row)| row.is_paired)
    }

    /// Returns whether runs fail more often than in the baseline, or in a new way.
    pub(crate) fn has_more_problems(&self) -> bool {
        self.regressions().iter().any(|(_, row)| row.figure == Metric::Passed)
    }

    /// Returns the rows that fail the gate: first those of tests, then those of problems, and then the metrics.
    pub(crate) fn regressions(&self) -> Vec<(Option<&TestComparison>, &MetricComparison)> {
        let mut rows = Vec::from_iter(self.rows());
        rows.retain(|(_, row)| {
            row.verdict == Some(ComparisonVerdict::Worse) || row.judgement.kind == JudgementKind::NewTest
        });
        rows.order_by_key(|(_, row)| (!row.judgement.is_failed_test(), row.problem.is_none()));
        rows
    }

    /// Returns the rows of the tests and problems that may be regressions, but have had too few runs to tell.
    pub(crate) fn undecided(&self) -> Vec<(Option<&TestComparison>, &MetricComparison)> {
        self.rows().filter(|(_, row)| row.judgement.is_undecided()).collect()
    }

    /// Returns the rows that keep the gate from passing: its regressions, or else those that it could not decide.
    pub(crate) fn obstacles(&self) -> Vec<(Option<&TestComparison>, &MetricComparison)> {
        let regressions = self.regressions();
        if regressions.is_empty() { self.undecided() } else { regressions }
    }

    pub(crate) fn is_undecided(&self) -> bool {
        !self.undecided().is_empty()
    }

    /// Lets all regressions pass, and all differences that may be regressions.
    pub(crate) fn accept(&mut self) {
        for row in self.rows_mut() {
            if row.verdict == Some(ComparisonVerdict::Worse)
                || row.judgement.is_failed_test()
                || row.judgement.is_undecided()
            {
                (row.judgement.kind, row.verdict) = (JudgementKind::Accepted, None);
            }
        }
    }

    fn rows_mut(&mut self) -> impl Iterator<Item = &mut MetricComparison> {
        self.overall.iter_mut().chain(self.tests.iter_mut().flat_map(|test| &mut test.rows))
    }
}

/// Compares all metrics of two campaigns. With `allows_known`, a problem is only worse if it is new or more frequent.
pub(crate) fn compare(
    sides: [&Baseline; 2],
    names: [&str; 2],
    thresholds: &Thresholds,
    allows_known: bool,
) -> Result<CampaignComparison, Incomparable> {
    let lacking = sides.into_iter().zip(names).filter(|(side, _)| side.lacks_times_to_apply());
    let lacking: Vec<&str> = lacking.map(|(_, name)| name).collect();
    let mut figures = Metric::IN_EACH_RUN.to_vec();
    figures.retain(|figure| *figure != Metric::TimeToApply || lacking.is_empty());
    let [baseline, campaign] = sides;
    let (mut paired, mut remarks) = pair(sides, names, allows_known)?;
    if !baseline.manifest.is_of_same_release(&campaign.manifest) {
        remarks.extend(without_metrics_of_x_tests(&mut paired));
    }
    let seed = baseline.manifest.seed.parse().unwrap_or(Seed(0));
    let failures = PairedFailures::of(&paired, seed);
    let tests: Vec<TestComparison> = paired.iter().map(|paired| test(paired, &figures, thresholds)).collect();
    let overall = if tests.len() > 1 { overall(&paired, &tests, &figures, thresholds) } else { Vec::new() };
    let mut comparison = CampaignComparison { names: names.map(str::to_owned), remarks, tests, overall, failures };
    if !seeds_agree(&baseline.manifest, &campaign.manifest) && comparison.identical() < comparison.pairs() {
        without_pairs(&mut comparison, &paired);
    }
    if !bytes_agree(&baseline.manifest, &campaign.manifest) {
        without_bytes(&mut comparison);
    }
    if allows_known {
        add_problems(&mut comparison, judge_changes(sides, names[0], thresholds));
    }
    judge(&mut comparison, thresholds);
    if have_same_program(sides, &paired) {
        withdraw_verdicts(&mut comparison);
    }
    match lacking[..] {
        [] => {}
        [name] => comparison.remarks.push(format!(
            "the time to apply is not compared, because {name} does not contain it; release 0.1.3 and earlier ones did not measure it"
        )),
        _ => comparison.remarks.push("the time to apply is not compared, because neither campaign contains it".to_owned()),
    }
    Ok(comparison)
}

fn have_same_program([baseline, campaign]: [&Baseline; 2], paired: &[PairedRuns<'_>]) -> bool {
    if baseline.program.has_code_of(&campaign.program) {
        return true;
    }
    // A program can also depend on files and variables, which only its runs show.
    let has_same_runs = |test: &PairedRuns<'_>| {
        test.runs.iter().all(|pair| {
            let iteration = pair.0.iteration;
            is_identical(pair)
                && baseline.detail(test.places[0], iteration) == campaign.detail(test.places[1], iteration)
        })
    };
    baseline.manifest.has_program_of(&campaign.manifest) && paired.iter().all(has_same_runs)
}

/// A program is neither better nor worse than itself. Processor time also judges the machine, so it keeps its verdict.
fn withdraw_verdicts(comparison: &mut CampaignComparison) {
    let mut has_differed = false;
    for row in comparison.rows_mut().filter(|row| row.figure != Metric::Cpu) {
        has_differed |= row.verdict != Some(ComparisonVerdict::Same);
        row.verdict = Some(ComparisonVerdict::Same);
    }
    if has_differed {
        let remark = "both campaigns tested the same program, so any difference between them is chance";
        comparison.remarks.push(remark.to_owned());
    }
    let failed = comparison.overall.iter().filter(|row| row.judgement.kind == JudgementKind::NewTest);
    let failed = failed.flat_map(|row| &row.problem);
    comparison.remarks.extend(failed.map(|problem| format!("the baseline does not allow {problem}")));
}

/// Another release can give an X test more rounds, so that the same code needs more time and messages. Returns a remark if that
/// can be the case.
fn without_metrics_of_x_tests(paired: &mut [PairedRuns<'_>]) -> Option<String> {
    let mut remark = None;
    for test in paired.iter_mut().filter(|test| test.test.is_x_test() && !test.runs.iter().all(is_identical)) {
        test.measured.clear();
        remark = Some("the X tests change between releases, so only their failures are compared; save a new baseline");
    }
    remark.map(str::to_owned)
}

fn without_bytes(comparison: &mut CampaignComparison) {
    comparison
        .remarks
        .push("bytes are not compared, because raftlab 0.1.0 encoded messages in Go differently".to_owned());
    for rows in comparison.tests.iter_mut().map(|test| &mut test.rows).chain([&mut comparison.overall]) {
        rows.retain(|row| row.figure != Metric::Bytes);
    }
}

/// Adds a row for each problem, and leaves the proofs to these rows.
fn add_problems(comparison: &mut CampaignComparison, judgements: Judgements) {
    for row in comparison.rows_mut() {
        // Any edit can move a known problem to other runs, also to those of a test that had none.
        row.evidence.is_proof = false;
        // Without persistence, some runs have only passed by luck. The rows of the problems leave these out.
        let is_sum_of_errors = row.figure == Metric::Passed && judgements.lacks_persistence;
        let is_sum_of_warnings = row.figure == Metric::Clean && judgements.excuses_warnings;
        let is_cost_of_new_part = !row.figure.is_share() && judgements.delivers_part;
        if is_sum_of_errors || is_sum_of_warnings || is_cost_of_new_part {
            row.judgement.kind = JudgementKind::Excused;
        }
    }
    let is_paired = comparison.is_paired();
    for JudgementRow { problem, test, judgement, is_free } in judgements.all {
        let mut row = if is_free.is_empty() { decided(&judgement) } else { share(Metric::Passed, &is_free) };
        row.evidence.is_proof = false;
        if !is_paired {
            (row.evidence.worse, row.evidence.better) = unpaired::chances_of_share(&is_free);
        }
        let own = test.and_then(|test| comparison.tests.iter_mut().find(|own| own.test.path() == test.path()));
        let rows = own.map_or(&mut comparison.overall, |own| &mut own.rows);
        rows.push(MetricComparison { problem: Some(problem), judgement, is_paired, ..row });
    }
    comparison.remarks.extend(judgements.remarks);
}

/// Returns the row of a judgement that needs no further statistical test.
fn decided(judgement: &Judgement) -> MetricComparison {
    let [old, new] = judgement.counts;
    let chance = chance_of([old, new]).min(chance_of([new, old]));
    let means = (1.0 - old.share(), 1.0 - new.share());
    MetricComparison { chance: Some(chance), ..MetricComparison::new(Metric::Passed, Some(means), PValues::NONE) }
}

/// Replaces the evidence of all rows by that of tests for independent runs.
fn without_pairs(comparison: &mut CampaignComparison, paired: &[PairedRuns<'_>]) {
    let remark = "seeds give other runs with another version of raftlab or Go, so the runs are compared without pairs";
    comparison.remarks.push(remark.to_owned());
    let single = comparison.tests.iter_mut().map(|test| &mut test.rows).zip(paired.chunks(1));
    for (rows, tests) in single.chain([(&mut comparison.overall, paired)]) {
        for row in rows.iter_mut() {
            (row.evidence.worse, row.evidence.better) = unpaired::chances(row.figure, tests);
            row.is_paired = false;
        }
    }
}

fn test(paired: &PairedRuns<'_>, figures: &[Metric], thresholds: &Thresholds) -> TestComparison {
    let identical = paired.runs.iter().filter(|pair| is_identical(pair)).count() as u64;
    let mut rows = vec![passed(&paired.runs), clean(&paired.runs)];
    for &figure in figures {
        let distance = distance(figure, paired);
        let is_suspect = distance.worse <= SUSPECT || is_worse_in_pairs(figure, paired);
        rows.push(MetricComparison {
            distance,
            is_suspect,
            ..measured(figure, std::slice::from_ref(paired), thresholds)
        });
    }
    rows.push(MetricComparison::new(Metric::Cpu, Some(paired.cpu_us), PValues::NONE));
    TestComparison { test: paired.test.clone(), pairs: paired.runs.len() as u64, identical, rows }
}

/// Compares all tests together. The means of different tests cannot be combined, but their relative changes can.
fn overall(
    paired: &[PairedRuns<'_>],
    tests: &[TestComparison],
    figures: &[Metric],
    thresholds: &Thresholds,
) -> Vec<MetricComparison> {
    let all: Vec<(&RunMetrics, &RunMetrics)> = paired.iter().flat_map(|test| test.runs.iter().copied()).collect();
    let mut rows = vec![passed(&all), clean(&all)];
    // A proof belongs to a single test, whose own row already shows it.
    rows.iter_mut().for_each(|row| row.evidence.is_proof = false);
    rows.extend(figures.iter().map(|&figure| {
        let own = tests.iter().flat_map(|test| &test.rows).filter(|row| row.figure == figure);
        let changes: Vec<f64> = own.filter_map(|row| row.change).collect();
        let change = (!changes.is_empty()).then(|| changes.iter().sum::<f64>() / changes.len() as f64);
        MetricComparison {
            change,
            ..MetricComparison::new(figure, None, measured(figure, paired, thresholds).evidence)
        }
    }));
    let runs = all.len() as f64;
    let cpu = paired.iter().map(|test| (test.cpu_us, test.runs.len() as f64 / runs));
    let cpu = cpu.fold((0.0, 0.0), |sum, (cpu, share)| (sum.0 + cpu.0 * share, sum.1 + cpu.1 * share));
    rows.push(MetricComparison::new(Metric::Cpu, Some(cpu), PValues::NONE));
    rows
}

fn passed(runs: &[(&RunMetrics, &RunMetrics)]) -> MetricComparison {
    let is_good: Vec<_> = runs.iter().map(|(one, other)| (one.failure.is_none(), other.failure.is_none())).collect();
    share(Metric::Passed, &is_good)
}

/// Compares the share of runs that broke no rule, among the pairs in which both runs passed.
fn clean(runs: &[(&RunMetrics, &RunMetrics)]) -> MetricComparison {
    let passed = |(one, other): &&(&RunMetrics, &RunMetrics)| one.failure.is_none() && other.failure.is_none();
    let is_good: Vec<_> =
        runs.iter().filter(passed).map(|(one, other)| (one.warnings == 0, other.warnings == 0)).collect();
    share(Metric::Clean, &is_good)
}

/// Compares the share of good runs, and tests whether the runs that changed did so by chance.
fn share(figure: Metric, is_good: &[(bool, bool)]) -> MetricComparison {
    let count = |before: bool, now: bool| is_good.iter().filter(|pair| **pair == (before, now)).count() as u64;
    let (lost, won, bad_before) = (count(true, false), count(false, true), count(false, true) + count(false, false));
    let evidence = PValues {
        worse: sign_test(lost, won),
        better: sign_test(won, lost),
        pairs: lost + won,
        is_proof: bad_before == 0 && lost > 0,
    };
    let total = is_good.len() as f64;
    let (before, now) = (bad_before as f64, (bad_before + lost - won) as f64);
    MetricComparison::new(figure, (total > 0.0).then(|| ((total - before) / total, (total - now) / total)), evidence)
}

/// Compares a measured metric of these tests.
fn measured(figure: Metric, tests: &[PairedRuns<'_>], thresholds: &Thresholds) -> MetricComparison {
    // A further call, such as `persist`, delays every run by microseconds. Ranks ignore size, so these delays would be
    // significant, and vouch for a mean that a few noisy runs have moved. Such small differences therefore count as ties.
    let tie = thresholds.least_change(figure) * TIE_SHARE;
    let (mut before, mut now, mut differences) = (Vec::new(), Vec::new(), Vec::new());
    for (one, other) in tests.iter().flat_map(|test| &test.measured) {
        let (Some(old), Some(new)) = (figure.of(one), figure.of(other)) else { continue };
        before.push(old);
        now.push(new);
        if !is_identical(&(&one.run, &other.run)) && (new - old).abs() > tie * old.min(new) {
            // This relative difference only changes its sign if both values are swapped.
            differences.push((new - old) / (new + old));
        }
    }
    let mean = |values: &[f64]| values.iter().sum::<f64>() / values.len() as f64;
    let means = (!before.is_empty()).then(|| (mean(&before), mean(&now)));
    let opposite: Vec<f64> = differences.iter().map(|difference| -difference).collect();
    let (more, fewer) = (signed_rank_test(&differences), signed_rank_test(&opposite));
    let (worse, better) = if figure.more_is_better() { (fewer, more) } else { (more, fewer) };
    MetricComparison::new(figure, means, PValues { worse, better, pairs: differences.len() as u64, is_proof: false })
}

/// Tests how far a metric of one test has moved, compared with how much its runs vary.
fn distance(figure: Metric, test: &PairedRuns<'_>) -> PValues {
    let [before, now] = test.values(figure);
    let Some(more) = t_test(&now, &before).filter(|_| before != now) else { return PValues::NONE };
    let fewer = t_test(&before, &now).unwrap_or(1.0);
    let (worse, better) = if figure.more_is_better() { (fewer, more) } else { (more, fewer) };
    PValues { worse, better, pairs: now.len() as u64, is_proof: false }
}

/// Returns whether a metric of one test is suspect if each run is compared with its partner.
fn is_worse_in_pairs(figure: Metric, test: &PairedRuns<'_>) -> bool {
    let pairs = test.measured.iter().filter_map(|(one, other)| figure.of(one).zip(figure.of(other)));
    let higher_if_worse = |(before, now)| if figure.more_is_better() { (before, now) } else { (now, before) };
    paired_t_test(&pairs.map(higher_if_worse).collect::<Vec<_>>()).is_some_and(|chance| chance <= SUSPECT)
}

impl PValues {
    const NONE: PValues = PValues { worse: 1.0, better: 1.0, pairs: 0, is_proof: false };
}

impl MetricComparison {
    fn new(figure: Metric, means: Option<(f64, f64)>, evidence: PValues) -> MetricComparison {
        let (baseline, campaign) = means.unzip();
        let change = means.and_then(|(before, now)| match (before == now, before == 0.0) {
            (true, _) => Some(0.0),
            (false, true) => None,
            (false, false) => Some(now / before - 1.0),
        });
        MetricComparison {
            figure,
            baseline,
            campaign,
            change,
            chance: None,
            verdict: None,
            problem: None,
            judgement: Judgement::default(),
            is_significant: false,
            is_suspect: false,
            evidence,
            distance: PValues::NONE,
            is_paired: true,
        }
    }

    /// Returns whether it is a measured metric that has become worse, but passes.
    pub(crate) fn is_excused_cost(&self) -> bool {
        self.judgement.kind == JudgementKind::Excused
            && self.verdict.is_none()
            && self.is_significant
            && !self.figure.is_share()
    }

    /// Replaces the verdict of the statistical tests, unless they decide.
    fn apply_judgement(&mut self) {
        self.verdict = match self.judgement.kind {
            JudgementKind::Counted | JudgementKind::UnclearTest => self.verdict,
            JudgementKind::Excused => self.verdict.filter(|verdict| *verdict != ComparisonVerdict::Worse),
            JudgementKind::NotJudged
            | JudgementKind::OnlyReported
            | JudgementKind::UndecidedProblem
            | JudgementKind::UndecidedTest
            | JudgementKind::Accepted => None,
            JudgementKind::NewProblem | JudgementKind::NewTest | JudgementKind::BrokenTest => {
                Some(ComparisonVerdict::Worse)
            }
            JudgementKind::RepairedTest => Some(ComparisonVerdict::Better),
        };
    }

    /// Returns whether the mean has changed in this direction by enough to matter.
    fn has_moved(&self, to: ComparisonVerdict, thresholds: &Thresholds) -> bool {
        let more_is = if self.figure.more_is_better() { ComparisonVerdict::Better } else { ComparisonVerdict::Worse };
        // The baseline's mean is 0, so there is no relative change. Any increase matters.
        let Some(change) = self.change else { return self.campaign.is_some() && more_is == to };
        let change = if more_is == to { change } else { -change };
        change > 0.0 && change >= thresholds.least_change(self.figure)
    }
}

/// Returns for each row the probabilities that chance alone makes it look as much worse, and as much better, after
/// Holm's correction. They are 1 for a row without this kind of evidence.
fn corrected(comparison: &CampaignComparison, kind: fn(&MetricComparison) -> PValues) -> Vec<(f64, f64)> {
    let all: Vec<PValues> = comparison.rows().map(|(_, row)| kind(row)).collect();
    let questions = || all.iter().filter(|evidence| evidence.pairs > 0);
    let worse = holm(&questions().map(|evidence| evidence.worse).collect::<Vec<f64>>());
    let better = holm(&questions().map(|evidence| evidence.better).collect::<Vec<f64>>());
    let mut answers = worse.into_iter().zip(better);
    let answer = |evidence: &PValues| if evidence.pairs > 0 { answers.next() } else { None };
    all.iter().map(answer).map(|chances| chances.unwrap_or((1.0, 1.0))).collect()
}

/// Gives every metric its verdict.
fn judge(comparison: &mut CampaignComparison, thresholds: &Thresholds) {
    let by_ranks = corrected(comparison, |row| row.evidence);
    let by_distance = corrected(comparison, |row| row.distance);
    for ((row, ranks), distance) in comparison.rows_mut().zip(by_ranks).zip(by_distance) {
        if row.figure == Metric::Cpu {
            continue;
        }
        if row.evidence.pairs == 0 {
            row.verdict = Some(ComparisonVerdict::Same);
            continue;
        }
        let (worse, better) = (ranks.0.min(distance.0), ranks.1.min(distance.1));
        row.chance = Some(worse.min(better));
        let is_sure = |chance: f64| chance <= thresholds.false_alarms;
        row.is_significant = is_sure(worse.min(better));
        row.verdict =
            Some(if row.evidence.is_proof || is_sure(worse) && row.has_moved(ComparisonVerdict::Worse, thresholds) {
                ComparisonVerdict::Worse
            } else if is_sure(better) && row.has_moved(ComparisonVerdict::Better, thresholds) {
                ComparisonVerdict::Better
            } else {
                ComparisonVerdict::Same
            });
    }
    comparison.rows_mut().for_each(MetricComparison::apply_judgement);
    keep_hidden_suspects(comparison, thresholds);
    judge_cpu(comparison, thresholds);
    remark_on_certainty(comparison, thresholds);
}

/// Only keeps the suspects whose change would matter, and which no verdict shows.
fn keep_hidden_suspects(comparison: &mut CampaignComparison, thresholds: &Thresholds) {
    let worse = comparison.overall.iter().filter(|row| row.verdict == Some(ComparisonVerdict::Worse));
    let worse: Vec<Metric> = worse.map(|row| row.figure).collect();
    for row in comparison.rows_mut() {
        let is_hidden = row.verdict == Some(ComparisonVerdict::Same) && !worse.contains(&row.figure);
        row.is_suspect &= is_hidden && row.has_moved(ComparisonVerdict::Worse, thresholds);
    }
}

/// Judges processor time over all runs together, and only if the user has set a ratio.
fn judge_cpu(comparison: &mut CampaignComparison, thresholds: &Thresholds) {
    if thresholds.cpu_ratio.is_none() {
        return;
    }
    let rows = match &mut comparison.tests[..] {
        [single] => &mut single.rows,
        _ => &mut comparison.overall,
    };
    for row in rows.iter_mut().filter(|row| row.figure == Metric::Cpu) {
        let is_worse = row.has_moved(ComparisonVerdict::Worse, thresholds);
        row.verdict = Some(if is_worse { ComparisonVerdict::Worse } else { ComparisonVerdict::Same });
    }
}

/// Adds a remark if so few pairs differ that the tests of ranks cannot give a verdict other than `Same`.
fn remark_on_certainty(comparison: &mut CampaignComparison, thresholds: &Thresholds) {
    let differing: Vec<u64> = comparison.rows().map(|(_, row)| row.evidence.pairs).filter(|pairs| *pairs > 0).collect();
    let Some(&most) = differing.iter().max() else { return };
    let surest = f64::powf(0.5, most as f64) * differing.len() as f64;
    if surest > thresholds.false_alarms && (comparison.is_paired() || comparison.verdict() == ComparisonVerdict::Same) {
        let other = if comparison.verdict() == ComparisonVerdict::Same { "" } else { " other" };
        let sees_large_changes = comparison.rows().any(|(_, row)| row.distance.pairs > 0);
        let what = if sees_large_changes {
            "judge small changes".to_owned()
        } else {
            format!("call any{other} metric better or worse")
        };
        comparison.remarks.push(format!("too few runs differ to {what} ({most} at most); use more --iterations"));
    } else if comparison.rows().any(|(_, row)| row.is_suspect) {
        let remark = "to find out whether a change of a single test is chance, run both sides with more --iterations";
        comparison.remarks.push(remark.to_owned());
    }
}
