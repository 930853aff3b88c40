//! Reads, writes and compares baselines without the details of their runs.

use std::path::Path;

use crate::gate::{Baseline, BaselineError, Comparison, Detailed, Incomparable, Thresholds, compare_detailed};

impl Detailed {
    fn plain(baseline: &Baseline) -> Detailed {
        Detailed { baseline: baseline.clone(), details: None }
    }
}

impl Baseline {
    /// Opens a campaign's folder or a baseline file.
    ///
    /// # Errors
    /// If it cannot be read.
    pub fn open(path: &Path) -> Result<Baseline, BaselineError> {
        Ok(Detailed::open(path)?.baseline)
    }

    /// Reads a baseline file.
    ///
    /// # Errors
    /// If it cannot be read.
    pub fn read(path: &Path) -> Result<Baseline, BaselineError> {
        Ok(Detailed::read(path)?.baseline)
    }

    /// Writes the baseline atomically. After an error, the old file is unchanged.
    ///
    /// A `Baseline` has no field for the `details` that `--save-baseline` stores. To keep them, copy the file instead.
    ///
    /// # Errors
    /// Those of the file system.
    pub fn write(&self, path: &Path) -> Result<(), BaselineError> {
        Detailed::plain(self).write(path)
    }
}

/// Compares `campaign` with `baseline`. `names` are their names, the baseline first.
///
/// # Errors
/// If the campaigns did not play the same runs.
pub fn compare(
    baseline: &Baseline,
    campaign: &Baseline,
    names: [&str; 2],
    thresholds: &Thresholds,
) -> Result<Comparison, Incomparable> {
    compare_detailed([&Detailed::plain(baseline), &Detailed::plain(campaign)], names, thresholds, false)
}
