//! Positions of the lines in the page's plots. Lengths are in pixels before the page scales them.

use std::fmt::Write as _;

use crate::report::row::TestRow;
use crate::runner::TestResults;

/// Horizontal position at which a plot begins. Its labels are on the left.
pub(super) const LEFT: f64 = 190.0;
/// Width of a plot.
pub(super) const WIDTH: f64 = 520.0;
/// Distance between two tests.
const STEP: f64 = 34.0;
/// Height of a ridge.
const HEIGHT: f64 = 26.0;
/// Maximum number of ticks on an axis.
const TICKS: usize = 9;

/// Values in ascending order, each with its frequency.
pub(super) type ValueCounts = Vec<(u64, u64)>;

/// The distribution of a value in each test: a histogram per test, all with the same logarithmic axis.
pub(super) struct HistogramPlot {
    pub(super) title: &'static str,
    pub(super) unit: &'static str,
    pub(super) width: f64,
    pub(super) height: f64,
    /// Vertical position of the axis.
    pub(super) base: f64,
    pub(super) ridges: Vec<TestHistogram>,
    pub(super) ticks: Vec<AxisTick>,
}

/// The histogram of one test.
pub(super) struct TestHistogram {
    pub(super) label: String,
    /// Median and range, as text.
    pub(super) told: String,
    pub(super) y: f64,
    pub(super) path: String,
    pub(super) median: f64,
}

/// A labelled position on an axis.
pub(super) struct AxisTick {
    pub(super) x: f64,
    pub(super) label: String,
}

impl HistogramPlot {
    /// Returns none if there are no values.
    pub(super) fn of(
        title: &'static str,
        unit: &'static str,
        tests: Vec<(String, ValueCounts)>,
    ) -> Option<HistogramPlot> {
        let tests: Vec<(String, ValueCounts)> = tests.into_iter().filter(|(_, counts)| !counts.is_empty()).collect();
        let axis = LogAxis::over(tests.iter().flat_map(|(_, counts)| counts.iter().map(|(number, _)| *number)))?;
        let base = STEP * tests.len() as f64 + 6.0;
        let rows = (1..).map(|place: u32| STEP * f64::from(place));
        let ridges = rows.zip(tests).map(|(y, (label, counts))| TestHistogram::of(label, unit, &counts, y, &axis));
        Some(HistogramPlot {
            title,
            unit,
            width: LEFT + WIDTH + 20.0,
            height: base + 24.0,
            base,
            ridges: ridges.collect(),
            ticks: axis.ticks(),
        })
    }
}

impl TestHistogram {
    fn of(label: String, unit: &str, counts: &ValueCounts, y: f64, axis: &LogAxis) -> TestHistogram {
        let median = quantile(counts, 0.5);
        let (least, most) = (quantile(counts, 0.0), quantile(counts, 1.0));
        TestHistogram {
            told: format!("{label}: median {median}, from {least} to {most} {unit}"),
            path: outline(&axis.bins(counts), y),
            median: tenths(axis.x(median)),
            label,
            y,
        }
    }
}

/// Returns the outline of a histogram as an SVG path. `y` is the position of its baseline.
fn outline(bins: &[u64], y: f64) -> String {
    let highest = bins.iter().copied().max().unwrap_or(0).max(1) as f64;
    let width = WIDTH / bins.len() as f64;
    let mut path = format!("M{LEFT:.1} {y:.1}");
    for (number, count) in (1u32..).zip(bins) {
        let top = y - HEIGHT * *count as f64 / highest;
        let _ = write!(path, "V{top:.1}H{:.1}", LEFT + width * f64::from(number));
    }
    let _ = write!(path, "V{y:.1}Z");
    path
}

/// Returns the smallest value that is not exceeded by this share of all values.
fn quantile(counts: &ValueCounts, share: f64) -> u64 {
    let total: u64 = counts.iter().map(|(_, count)| count).sum();
    let rank = (total as f64 * share).ceil().max(1.0) as u64;
    let mut seen = 0;
    let found = counts.iter().find(|(_, count)| {
        seen += count;
        seen >= rank
    });
    found.map_or(0, |(number, _)| *number)
}

/// A logarithmic axis. 0 has the same position as 1. The ends are binary logarithms.
struct LogAxis {
    from: f64,
    to: f64,
}

impl LogAxis {
    /// Creates an axis with room for all values. Returns none if there are none.
    fn over(numbers: impl Iterator<Item = u64>) -> Option<LogAxis> {
        let mut axis: Option<LogAxis> = None;
        for number in numbers.map(logarithm) {
            let LogAxis { from, to } = axis.unwrap_or(LogAxis { from: number, to: number });
            axis = Some(LogAxis { from: from.min(number), to: to.max(number) });
        }
        // Values that hardly differ should not fill the whole axis.
        axis.map(|LogAxis { from, to }| {
            let margin = ((1.0 - (to - from)) / 2.0).max(0.05);
            LogAxis { from: from - margin, to: to + margin }
        })
    }

    fn x(&self, number: u64) -> f64 {
        LEFT + WIDTH * (logarithm(number) - self.from) / (self.to - self.from)
    }

    /// Groups values into bins of equal width on the axis: 16 per factor of two, but 8 to 130 in total.
    fn bins(&self, counts: &ValueCounts) -> Vec<u64> {
        let number = ((self.to - self.from) * 16.0).ceil().clamp(8.0, 130.0);
        let mut bins = vec![0; number as usize];
        for (value, count) in counts {
            let bin = (self.x(*value) - LEFT) / WIDTH * number;
            let last = bins.len() - 1;
            bins[(bin as usize).min(last)] += count;
        }
        bins
    }

    /// Returns ticks at 1, 2 and 5 times powers of ten. If these are too many, returns only the powers of ten.
    fn ticks(&self) -> Vec<AxisTick> {
        let among = |leading: &[u64]| -> Vec<AxisTick> {
            let powers = (0..19).map(|exponent| 10u64.pow(exponent));
            let round = powers.flat_map(|power| leading.iter().map(move |digit| digit.saturating_mul(power)));
            let inside = round.filter(|number| (self.from..=self.to).contains(&logarithm(*number)));
            inside.map(|number| AxisTick { x: tenths(self.x(number)), label: short(number) }).collect()
        };
        let fine = among(&[1, 2, 5]);
        if fine.len() > TICKS { among(&[1]) } else { fine }
    }
}

/// Rounds to tenths. More digits would only make the page larger.
pub(super) fn tenths(length: f64) -> f64 {
    (length * 10.0).round() / 10.0
}

fn logarithm(number: u64) -> f64 {
    (number.max(1) as f64).log2()
}

/// Abbreviates a number, such as `20k` for 20000.
fn short(number: u64) -> String {
    const UNITS: [(u64, &str); 4] = [(1_000_000_000_000, "T"), (1_000_000_000, "G"), (1_000_000, "M"), (1_000, "k")];
    let unit = UNITS.iter().find(|(size, _)| number >= *size);
    unit.map_or_else(|| number.to_string(), |(size, unit)| format!("{}{unit}", number / size))
}

/// The share of each verdict in the runs of each test.
pub(super) struct PassRatePlot {
    pub(super) width: f64,
    pub(super) height: f64,
    pub(super) bars: Vec<PassRateBar>,
}

/// The bar of one test.
pub(super) struct PassRateBar {
    pub(super) label: String,
    pub(super) told: String,
    pub(super) y: f64,
    pub(super) parts: Vec<BarPart>,
    /// Horizontal position of the text.
    pub(super) end: f64,
}

/// The runs of one test with the same verdict.
pub(super) struct BarPart {
    pub(super) kind: &'static str,
    pub(super) x: f64,
    pub(super) width: f64,
}

impl PassRatePlot {
    pub(super) fn of(tests: &[TestResults]) -> PassRatePlot {
        let rows = (0u32..).map(|place| 24.0 * f64::from(place));
        let played = tests.iter().filter(|test| test.played > 0);
        let bars: Vec<PassRateBar> = rows.zip(played).map(|(y, test)| PassRateBar::of(test, y)).collect();
        PassRatePlot { width: LEFT + WIDTH + 20.0, height: 24.0 * bars.len() as f64, bars }
    }
}

impl PassRateBar {
    fn of(test: &TestResults, y: f64) -> PassRateBar {
        const BAR: f64 = 220.0;
        // A single failure among thousands of runs must be visible.
        const NARROWEST: f64 = 3.0;
        let verdicts = [
            ("good", test.passed),
            ("rule", test.checks_met.saturating_sub(test.passed)),
            ("bad", test.checks_failed()),
            ("unknown", test.cut_short),
        ];
        let (mut parts, mut x) = (Vec::new(), LEFT);
        for (kind, runs) in verdicts.into_iter().filter(|(_, runs)| *runs > 0) {
            let width = (BAR * runs as f64 / test.played as f64).max(NARROWEST);
            parts.push(BarPart { kind, x: tenths(x), width: tenths(width) });
            x += width;
        }
        // The text repeats the cells of the table.
        let row = TestRow::of(test);
        let mut told = format!("{} passed", row.passed);
        for (runs, what) in
            [(test.checks_failed(), "failed"), (test.cut_short, "unknown"), (test.runs_with_errors(), "broke a rule")]
        {
            if runs > 0 {
                let _ = write!(told, ", {runs} {what}");
            }
        }
        PassRateBar { label: row.test, told, y, parts, end: LEFT + BAR + 14.0 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn histogram_outline_is_closed_and_uses_full_height() {
        assert_eq!(outline(&[1, 2, 0], 40.0), "M190.0 40.0V27.0H363.3V14.0H536.7V40.0H710.0V40.0Z");
    }

    #[test]
    fn every_number_lies_on_the_axis() {
        let counts = vec![(0, 3), (7, 1), (1_000_000, 2)];
        let axis = LogAxis::over(counts.iter().map(|(number, _)| *number)).expect("there are numbers");
        let bins = axis.bins(&counts);
        assert_eq!((bins.iter().sum::<u64>(), bins.len()), (6, 130));
        assert!(counts.iter().all(|(number, _)| (LEFT..=LEFT + WIDTH).contains(&axis.x(*number))));
        let labels: Vec<String> = axis.ticks().into_iter().map(|tick| tick.label).collect();
        assert_eq!(labels, ["1", "10", "100", "1k", "10k", "100k", "1M"]);
    }

    #[test]
    fn equal_numbers_have_an_axis() {
        let axis = LogAxis::over([80, 80].into_iter()).expect("there are numbers");
        assert!((axis.x(80) - (LEFT + WIDTH / 2.0)).abs() < 1e-9);
        assert_eq!(axis.ticks().len(), 1, "100");
        assert!(LogAxis::over([].into_iter()).is_none());
    }

    #[test]
    fn quantiles_are_observed_numbers() {
        let counts = vec![(5, 1), (6, 8), (100, 1)];
        assert_eq!([0.0, 0.5, 0.95, 1.0].map(|share| quantile(&counts, share)), [5, 6, 100, 100]);
    }
}
