//! `raftlab test --failed`: plays the failures of an earlier campaign first.

use std::collections::BTreeSet;
use std::path::Path;

use super::args::TestArgs;
use crate::commands::campaign::args::StoredOptions;
use crate::project::dirs::history::newest_campaign;
use crate::project::dirs::runs::RUNS;
use crate::project::error::CommandError;
use crate::project::options::{PartitionOption, SeedChoice, SolutionArgs};
use crate::report::Notice;
use crate::runner::{PlannedTest, RuleSettings, Slice, StoreError, StoredCampaign};
use crate::sim::base::Seed;

/// An earlier campaign and its failures.
pub(crate) struct EarlierFailures {
    campaign: StoredCampaign,
    /// Failed runs. Each is a test's index in that campaign, and an iteration.
    failures: BTreeSet<(usize, u64)>,
}

impl EarlierFailures {
    /// Opens the campaign in `folder`, or else the newest one. Returns none if there is none.
    pub(crate) fn find(folder: Option<&Path>) -> Result<Option<EarlierFailures>, CommandError> {
        let Some(newest) = folder.map(Path::to_owned).or_else(|| newest_campaign(Path::new(RUNS))) else {
            return Ok(None);
        };
        let campaign = match StoredCampaign::open(&newest) {
            // The user has not named this folder, so it does not have to contain a campaign.
            Err(StoreError::Missing { .. }) if folder.is_none() => return Ok(None),
            other => other.map_err(CommandError::usage)?,
        };
        let mut failures = BTreeSet::new();
        let read = campaign.read_runs(|result| {
            let test = campaign.manifest.tests.iter().position(|test| test.info == result.test);
            failures.extend(test.filter(|_| !result.run.outcome.passed()).map(|test| (test, result.iteration)));
        });
        read.map_err(CommandError::usage)?;
        Ok(Some(EarlierFailures { campaign, failures }))
    }

    /// Returns whether its options select a solution.
    pub(crate) fn names_solution(&self) -> Result<bool, CommandError> {
        Ok(!StoredOptions::of(&self.campaign)?.solution.options().is_empty())
    }

    /// Fills in the options that the user has not set, so that the campaign is repeated as it was.
    pub(super) fn fill(&self, args: &mut TestArgs) -> Result<(), CommandError> {
        let manifest = &self.campaign.manifest;
        let StoredOptions { solution, lab, rules } = StoredOptions::of(&self.campaign)?;
        // With another Raft, the failures would appear to be fixed.
        if args.campaign.solution.reference_raft && !solution.reference_raft {
            return Err(self.refused("that campaign ran without --reference-raft; omit --failed, and name the tests"));
        }
        args.campaign.solution.reference_raft = solution.reference_raft;
        if args.campaign.solution.go.is_none() && !args.campaign.solution.reference {
            args.campaign.solution = SolutionArgs {
                go_version: args.campaign.solution.go_version.take().or(solution.go_version),
                ..solution
            };
        }
        if args.campaign.lab.options().is_empty() {
            args.campaign.lab = lab;
        }
        if args.campaign.rules.is_default() {
            args.campaign.rules = rules;
        }
        if args.campaign.names.is_empty() {
            args.campaign.names = manifest.tests.iter().map(|test| test.info.path()).collect();
        }
        // A check can have played iterations beyond its number of runs.
        let highest = self.failures.iter().map(|(_, iteration)| *iteration).max().unwrap_or_default();
        let iterations =
            manifest.tests.iter().map(|test| test.iterations).max().flatten().map(|runs| runs.max(highest));
        if args.campaign.iterations.is_none() && !args.until_failure {
            (args.campaign.iterations, args.until_failure) = (iterations, iterations.is_none());
        }
        args.campaign.seed = args.campaign.seed.or(Some(SeedChoice::Given(manifest.seed())));
        args.campaign.check_determinism |= manifest.determinism_checked;
        if manifest.slice() != Slice::WHOLE {
            args.split.partition = args.split.partition.or(Some(PartitionOption::Given(manifest.slice())));
        }
        Ok(())
    }

    /// Returns the earlier failures that are part of the new campaign. Fails if one of them cannot be repeated,
    /// because it would otherwise appear to be fixed.
    pub(super) fn among(
        &self,
        tests: &[PlannedTest],
        seed: Seed,
        slice: Slice,
        rules: RuleSettings,
    ) -> Result<Vec<(usize, u64)>, CommandError> {
        if !self.failures.is_empty() {
            self.compare(seed, rules)?;
        }
        let mut first = Vec::new();
        for (place, iteration) in &self.failures {
            let before = &self.campaign.manifest.tests[*place];
            let Some(place) = tests.iter().position(|planned| planned.test.info.name == before.info.name) else {
                continue;
            };
            let PlannedTest { test, iterations } = &tests[place];
            if test.digest().to_string() != before.digest {
                let why = format!(
                    "the test {} has changed since then, because its lab file or raftlab is different",
                    before.info.path()
                );
                return Err(self.refused(&why));
            }
            if *iteration == 0 {
                return Err(
                    self.refused("one of its failed runs has the seed of another campaign; `raftlab check` repeats it")
                );
            }
            if iterations.is_some_and(|iterations| iterations < *iteration) {
                let path = before.info.path();
                let why = format!(
                    "iteration {iteration} of the test {path} failed in that campaign; omit --iterations, or use a higher number"
                );
                return Err(self.refused(&why));
            }
            if slice.has(*iteration) {
                first.push((place, *iteration));
            }
        }
        Ok(first)
    }

    /// Returns the earlier failures of these tests, whether or not they can be repeated exactly.
    pub(super) fn suspected(&self, tests: &[PlannedTest]) -> Vec<(usize, u64)> {
        let place_of = |before: usize| {
            let name = &self.campaign.manifest.tests[before].info.name;
            tests.iter().position(|planned| planned.test.info.name == *name)
        };
        // A test that has failed all the time must not keep the others waiting.
        let is_early =
            |&&(test, iteration): &&(usize, u64)| self.failures.range((test, 0)..(test, iteration)).nth(2).is_none();
        self.failures
            .iter()
            .filter(is_early)
            .filter_map(|(before, iteration)| Some((place_of(*before)?, *iteration)))
            .collect()
    }

    /// Checks that seed and rules are the same. A run depends on the seed, and its outcome also on the rules.
    fn compare(&self, seed: Seed, rules: RuleSettings) -> Result<(), CommandError> {
        let manifest = &self.campaign.manifest;
        if seed != manifest.seed() {
            return Err(self.refused(&format!("its seed is {}, not {seed}; omit --seed", manifest.seed())));
        }
        let before = manifest.failing_rules();
        if before != (RuleSettings { keep_going: false, ..rules }).to_string() {
            return Err(self.refused(&format!("that campaign used --rules {before}; omit all options for rules")));
        }
        Ok(())
    }

    fn refused(&self, why: &str) -> CommandError {
        let folder = self.campaign.folder.display();
        CommandError::usage(format!("cannot repeat the failures in {folder} first: {why}"))
    }

    /// `first` is the number of earlier failures that are played first.
    pub(super) fn notice(&self, first: usize) -> Notice {
        Notice::EarlierFailures {
            folder: self.campaign.folder.clone(),
            failed: self.failures.len() as u64,
            first: first as u64,
        }
    }
}
