//! The line that says how far `raftlab check` is.

use std::sync::Arc;
use std::time::Duration;

use colored::Colorize as _;

use super::answer::parts::name_of;
use super::plain::line;
use super::units::count;
use crate::lab::TestInfo;
use crate::runner::internal::{Activity, Outlook, Summary};

/// An estimate is withdrawn once it is this much overdue.
const PATIENCE: Duration = Duration::from_secs(2);

/// What a check is doing, and how long it will take.
#[derive(Default)]
pub(super) struct CheckProgress {
    tests: Vec<Arc<TestInfo>>,
    /// Numbers of the course's tests that have had a run, of all runs, and of those with errors.
    done: usize,
    played: u64,
    failed: u64,
    pub(super) outlook: Outlook,
    /// The time that the check had taken when it made that estimate.
    pub(super) estimated_at: Duration,
    pub(super) activities: Vec<Activity>,
    /// What the check itself is doing, while its workers may be idle.
    pub(super) own_work: Option<&'static str>,
}

impl CheckProgress {
    pub(super) fn new(summary: &Summary) -> CheckProgress {
        CheckProgress { tests: summary.tests.iter().map(|test| test.test.clone()).collect(), ..Default::default() }
    }

    pub(super) fn count(&mut self, summary: &Summary) {
        self.done = summary.tests.iter().filter(|test| test.test.is_of_course() && test.played > 0).count();
        self.played = summary.played();
        self.failed = summary.failed();
    }

    /// A narrow terminal cuts the line, so the least important part comes last.
    pub(super) fn line(&self, elapsed: Duration) -> String {
        let age = elapsed.saturating_sub(self.estimated_at);
        // Nobody knows how long a run takes that may hang.
        let rest_of = |time: Duration| (age < time + PATIENCE).then(|| rough(time.saturating_sub(age)));
        let time = match self.outlook.until_verdict.map(rest_of) {
            Some(Some(time)) => format!("verdict in about {time}"),
            Some(None) => "verdict later than expected".to_owned(),
            None => match rest_of(self.outlook.in_all) {
                Some(time) => format!("about {time} left"),
                None => "taking longer than expected".to_owned(),
            },
        };
        let mut parts = vec![match self.tests.iter().filter(|test| test.is_of_course()).count() {
            0 => time,
            all => format!("{} of {}, {time}", self.done, count(all as u64, "course test")),
        }];
        parts.extend(self.work());
        let errors = match self.failed {
            0 => String::new(),
            failed => format!(", {}", format!("{failed} with errors").red()),
        };
        parts.push(count(self.played, "run") + &errors);
        parts.join("; ")
    }

    fn work(&self) -> Option<String> {
        if let Some(work) = self.own_work {
            return Some(work.to_owned());
        }
        let mut running = Vec::new();
        for activity in &self.activities {
            match *activity {
                Activity::Compiling(test) => return Some(format!("compiling for {}", line(&self.tests[test].part))),
                Activity::Running(test) if running.contains(&test) => {}
                Activity::Running(test) => running.push(test),
            }
        }
        let others = if running.len() > 1 { format!(" and {} more", running.len() - 1) } else { String::new() };
        Some(format!("running {}{others}", line(&name_of(&self.tests[*running.first()?]))))
    }
}

/// Rounds an estimate up, so that it does not flicker or promise too much.
fn rough(time: Duration) -> String {
    match time.as_secs() + 1 {
        seconds @ ..10 => format!("{seconds} s"),
        seconds @ ..100 => format!("{} s", seconds.next_multiple_of(5)),
        seconds => format!("{} min", seconds.div_ceil(60)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::Seed;
    use crate::lab::{Edition, Lab};

    #[test]
    fn line_has_the_tests_the_time_and_the_work() {
        let lab = Lab::course(Edition::To2023);
        let mut summary = Summary::new(Seed(1), lab.tests().take(3).map(|test| (test.info.clone(), None)));
        summary.tests[0].played = 1;
        summary.tests[0].passed = 1;
        let outlook = Outlook { until_verdict: Some(Duration::from_secs(21)), in_all: Duration::from_secs(130) };
        let activities = [1, 2, 1].map(Activity::Running).into();
        let mut progress = CheckProgress { outlook, activities, ..CheckProgress::new(&summary) };
        progress.count(&summary);
        let expected = "1 of 3 course tests, verdict in about 25 s; running TestReElection2A and 1 more; 1 run";
        assert_eq!(progress.line(Duration::ZERO), expected);
        assert!(progress.line(Duration::from_secs(18)).contains(", verdict in about 4 s; "));
        assert!(progress.line(Duration::from_secs(30)).contains(", verdict later than expected; "));
        progress.outlook.until_verdict = None;
        progress.activities.push(Activity::Compiling(2));
        assert_eq!(progress.line(Duration::ZERO), "1 of 3 course tests, about 3 min left; compiling for 2A; 1 run");
        progress.own_work = Some("explaining a failure");
        assert!(progress.line(Duration::from_secs(200)).contains("longer than expected; explaining a failure; "));
    }
}
