//! Functions for baselines that several commands share.

use std::path::{Path, PathBuf};

use crate::gate::{BaselineError, Collector, Comparison, Detailed, Thresholds, check, compare_detailed};
use crate::runner::internal::{Manifest, RunResult};
use crate::workflow::error::Failed;
use crate::workflow::options::GateArgs;
use crate::workflow::output;

/// Default file for thresholds.
const THRESHOLDS: &str = "ci/gate.toml";

/// The name of the current campaign in messages.
pub(crate) const HERE: &str = "this campaign";

/// What to compare and save after all runs have finished.
pub(crate) struct Gate {
    baseline: Option<(Detailed, String)>,
    allows_known: bool,
    thresholds: Thresholds,
    save: Option<PathBuf>,
    played: Collector,
}

impl Gate {
    /// Reads the baseline and the thresholds, so that errors are reported before any run is played. Returns none if
    /// there is nothing to compare or save.
    pub(crate) fn open(args: &GateArgs, manifest: &Manifest) -> Result<Option<Gate>, Failed> {
        if args.baseline.is_none() && args.save_baseline.is_none() {
            return Ok(None);
        }
        let thresholds = thresholds(args.gate.as_deref())?;
        let mut baseline = None;
        if let Some(path) = &args.baseline {
            let (read, name) = (open(path)?, path.display().to_string());
            check(&read.baseline.manifest, manifest, [&name, HERE]).map_err(Failed::usage)?;
            baseline = Some((read, name));
        }
        if let Some(path) = &args.save_baseline {
            if path.is_dir() {
                return Err(Failed::usage(format!("--save-baseline needs a file, but {} is a folder", path.display())));
            }
            let folder = path.parent().unwrap_or(Path::new(""));
            std::fs::create_dir_all(folder).map_err(|error| {
                Failed::usage(format!("--save-baseline cannot create the folder {}: {error}", folder.display()))
            })?;
        }
        Ok(Some(Gate {
            baseline,
            allows_known: args.allow_known,
            thresholds,
            save: args.save_baseline.clone(),
            played: Collector::new(manifest.clone()),
        }))
    }

    pub(crate) fn add(&mut self, result: &RunResult) {
        self.played.add_run(result);
    }

    /// Compares and saves the campaign. Does neither if the campaign is incomplete, because the missing runs could be
    /// those that have become worse.
    pub(crate) fn close(self, is_incomplete: bool) -> Result<Option<Comparison>, Failed> {
        if is_incomplete {
            self.not_done();
            return Ok(None);
        }
        let mut played = self.played.detailed();
        played.baseline = played.baseline.ended();
        let comparison = match &self.baseline {
            Some((baseline, name)) => Some(
                compare_detailed([baseline, &played], [name, HERE], &self.thresholds, self.allows_known)
                    .map_err(Failed::usage)?,
            ),
            None => None,
        };
        if let Some(path) = &self.save {
            save(&played, path)?;
        }
        Ok(comparison)
    }

    fn not_done(&self) {
        if let Some((_, name)) = &self.baseline {
            output::warning(&format!("not compared with {name}: the campaign is incomplete"));
        }
        if let Some(path) = &self.save {
            output::warning(&format!("{} is not written: the campaign is incomplete", path.display()));
        }
    }
}

fn save(played: &Detailed, path: &Path) -> Result<(), Failed> {
    played.write(path).map_err(|error| Failed::trouble(format!("cannot save the baseline: {error}")))?;
    let failed = played.baseline.failed();
    if failed > 0 {
        output::warning(&format!(
            "{failed} runs of the baseline failed: with --allow-known, later campaigns can also fail them"
        ));
    }
    Ok(())
}

/// Compares two finished campaigns. `names` are their names in messages. Also returns the second campaign's manifest.
pub(crate) fn compare_stored(
    paths: [&Path; 2],
    names: [&str; 2],
    thresholds: Option<&Path>,
    allows_known: bool,
) -> Result<(Comparison, Manifest), Failed> {
    let thresholds = self::thresholds(thresholds)?;
    let (baseline, campaign) = (open(paths[0])?, open(paths[1])?);
    let comparison =
        compare_detailed([&baseline, &campaign], names, &thresholds, allows_known).map_err(Failed::usage)?;
    Ok((comparison, campaign.baseline.manifest))
}

/// Opens a campaign's folder or a baseline file.
fn open(path: &Path) -> Result<Detailed, Failed> {
    Detailed::open(path).map_err(|error| match error {
        BaselineError::Io { error, .. } if error.kind() == std::io::ErrorKind::NotFound => {
            Failed::usage(format!("there is no {}; `raftlab test --save-baseline {0}` writes it", path.display()))
        }
        BaselineError::Io { .. } => Failed::trouble(error),
        _ => Failed::usage(error),
    })
}

/// Reads the thresholds from `path`, or else from `ci/gate.toml` if it exists. Otherwise, returns the defaults.
fn thresholds(path: Option<&Path>) -> Result<Thresholds, Failed> {
    let usual = Path::new(THRESHOLDS);
    match path.or_else(|| usual.exists().then_some(usual)) {
        Some(path) => Thresholds::read(path).map_err(Failed::usage),
        None => Ok(Thresholds::default()),
    }
}
