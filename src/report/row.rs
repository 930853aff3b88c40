//! The row of a test in the summary, as text. Metrics are means per run. `summary/table`, `markdown` and `html` choose the
//! columns that they show.

use super::totals::bound;
use super::units::percent;
use crate::runner::TestResults;

/// The cells of one test.
pub(super) struct TestRow {
    pub(super) test: String,
    /// The worst of its runs: `failed`, `rule` or `passed`.
    pub(super) kind: &'static str,
    /// The verdict of the test's own checks.
    pub(super) passed: String,
    pub(super) failed: String,
    /// Number of runs with an error of raftlab's rules.
    pub(super) rule_errors: String,
    /// Upper bound of the failure rate, with 95 % confidence.
    pub(super) bound: String,
    pub(super) virtual_seconds: String,
    pub(super) rpcs: String,
    pub(super) bytes: String,
    pub(super) ops: String,
    /// Re-election times in milliseconds: median, 99th percentile and maximum.
    pub(super) reelections: String,
}

impl TestRow {
    pub(super) fn of(test: &TestResults) -> TestRow {
        let runs = test.played.max(1);
        let mean = |sum: u64| (sum / runs).to_string();
        let percentile =
            |percent| test.reelections.percentile(percent).map_or_else(|| "-".to_owned(), |millis| millis.to_string());
        TestRow {
            test: test.test.path(),
            kind: match (test.checks_failed(), test.failed()) {
                (0, 0) => "passed",
                (0, _) => "rule",
                _ => "failed",
            },
            passed: format!("{}/{}", test.checks_met, test.played),
            failed: match test.cut_short {
                0 => test.checks_failed().to_string(),
                unknown => format!("{}, {unknown} unknown", test.checks_failed()),
            },
            rule_errors: test.runs_with_errors().to_string(),
            bound: bound(test).map_or_else(|| "-".to_owned(), percent),
            virtual_seconds: format!("{:.1}", test.virtual_time.as_secs_f64() / runs as f64),
            rpcs: mean(test.rpcs),
            bytes: mean(test.bytes),
            ops: mean(test.ops),
            reelections: [50, 99, 100].map(percentile).join("/"),
        }
    }
}
