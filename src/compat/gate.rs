//! Reads, writes and compares baselines in their released type.

use std::path::Path;

use crate::gate::{Baseline, BaselineError, Comparison, Detailed, Incomparable, Measure, Thresholds, compare_measures};

impl Baseline {
    /// Opens a campaign's folder or a baseline file.
    ///
    /// # Errors
    /// If it cannot be read.
    pub fn open(path: &Path) -> Result<Baseline, BaselineError> {
        Ok(Detailed::open(path)?.released())
    }

    /// Reads a baseline file.
    ///
    /// # Errors
    /// If it cannot be read.
    pub fn read(path: &Path) -> Result<Baseline, BaselineError> {
        Ok(Detailed::read(path)?.released())
    }

    /// Writes the baseline atomically. After an error, the old file is unchanged.
    ///
    /// # Errors
    /// Those of the file system.
    pub fn write(&self, path: &Path) -> Result<(), BaselineError> {
        Detailed::of_released(self).write(path)
    }
}

/// Compares `campaign` with `baseline`. `names` are their names, the baseline first.
///
/// It compares what [`Figure`](crate::gate::Figure) names. The command line also compares the time to apply.
///
/// # Errors
/// If the campaigns did not play the same runs.
pub fn compare(
    baseline: &Baseline,
    campaign: &Baseline,
    names: [&str; 2],
    thresholds: &Thresholds,
) -> Result<Comparison, Incomparable> {
    let released: Vec<Measure> =
        Measure::IN_EACH_RUN.into_iter().filter(|measure| matches!(measure, Measure::Of(_))).collect();
    compare_measures([baseline, campaign].map(Detailed::of_released).each_ref(), names, thresholds, false, &released)
}
