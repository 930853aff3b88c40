//! Labs, parts and tests.

use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::{Conditions, Grading, Points};
use crate::api::ServiceKind;
use crate::base::Seed;
use crate::cluster::LabKind;
use crate::scenario::{Parameters, Script, Variant};
use crate::trace::Digest;

/// All parts and their tests.
#[derive(Clone, Debug)]
pub struct Lab {
    /// The parts, in the course's order.
    pub parts: Vec<Part>,
}

/// A part of the lab, such as 2C.
#[derive(Clone, Debug)]
pub struct Part {
    /// Name in the numbering of the edition.
    pub name: String,
    /// Title, which names the subject.
    pub title: String,
    /// What the part requires of submissions.
    pub conditions: Conditions,
    /// The tests, in the course's order.
    pub tests: Vec<Arc<Test>>,
}

/// A test.
#[derive(Clone)]
pub struct Test {
    /// Name, title and points.
    pub info: Arc<TestInfo>,
    /// What it does.
    pub script: Script,
    /// Parameters of the scenario.
    pub parameters: Arc<Parameters>,
    /// Number of servers.
    pub servers: usize,
    /// Whether the network is unreliable at the start.
    pub unreliable: bool,
    /// Whether the services take snapshots.
    pub snapshots: bool,
    /// Latency of a message in one direction.
    pub latency: RangeInclusive<Duration>,
    /// Limit of virtual time.
    pub time_limit: Duration,
    /// How the test is graded.
    pub grading: Grading,
}

/// Name, title and points of a test. Reports can use them even if the test itself is not available.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct TestInfo {
    /// Name of the part.
    pub part: String,
    /// Name, unique in the whole lab.
    #[serde(rename = "test")]
    pub name: String,
    /// Name in the course, such as `TestFigure8Unreliable2C`. Empty if the course has no such test.
    pub course_name: String,
    /// What the test checks.
    pub title: String,
    /// Number of whole points. [`Test::points`] also has the decimals.
    pub points: u32,
    /// The seed of all runs, if the test has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seed: Option<Seed>,
}

impl TestInfo {
    /// Returns `part/name`, which users see and type.
    pub fn path(&self) -> String {
        format!("{}/{}", self.part, self.name)
    }

    /// Returns the seed of a run in a campaign. `iteration` is counted from 1.
    pub fn seed_of_run(&self, campaign: Seed, iteration: u64) -> Seed {
        self.seed.unwrap_or_else(|| campaign.of_run(&self.name, iteration))
    }

    /// Returns whether this is a test of the course, and not one that raftlab or a user adds.
    pub fn is_of_course(&self) -> bool {
        !self.course_name.is_empty() && !self.part.ends_with('X')
    }
}

/// The entry of the parameters with the decimals of a test's points. A new field would break programs that create tests.
const HUNDREDTHS: &str = "hundredths of a point";

/// The entry with the number of the [`LabKind`] that a test names.
const SERVICE: &str = "named service";

impl Test {
    /// Returns the points that the test is worth.
    pub fn points(&self) -> Points {
        Points(Points::whole(self.info.points).0 + self.parameters.get(HUNDREDTHS).unwrap_or(&0))
    }

    /// Sets the points that the test is worth.
    #[must_use]
    pub fn with_points(mut self, points: Points) -> Test {
        Arc::make_mut(&mut self.info).points = u32::try_from(points.floor()).unwrap_or(u32::MAX);
        let parameters = Arc::make_mut(&mut self.parameters);
        match points.0 % 100 {
            0 => parameters.remove(HUNDREDTHS),
            decimals => parameters.insert(HUNDREDTHS.to_owned(), decimals),
        };
        self
    }

    /// Returns `part/name`, which users see and type.
    pub fn path(&self) -> String {
        self.info.path()
    }

    /// Returns the service that the test needs, or none if it tests only Raft.
    pub fn service(&self) -> Option<ServiceKind> {
        self.named_lab().map_or(self.script.service(), LabKind::service)
    }

    /// Returns what the test is about.
    pub(crate) fn lab(&self) -> LabKind {
        if let Some(named) = self.named_lab() {
            return named;
        }
        let own = match &self.script {
            Script::Rust(scenario) => scenario.lab(),
            Script::Steps(steps) => LabKind::of_service(steps.service()),
        };
        if self.has(Variant::Versioned) && !own.is_go_only() { LabKind::Replicated } else { own }
    }

    /// Returns the lab that a test with steps names as its `service`.
    pub(crate) fn named_lab(&self) -> Option<LabKind> {
        let number = *self.parameters.get(SERVICE)?;
        LabKind::ALL.into_iter().find(|lab| *lab as u64 == number)
    }

    /// Returns the parameters without the entries that have a key of their own in a lab file.
    pub(crate) fn stated_parameters(&self) -> impl Iterator<Item = (&String, &u64)> {
        self.parameters.iter().filter(|(name, _)| *name != SERVICE && *name != Variant::Optional.key())
    }

    pub(crate) fn with_named_lab(mut self, lab: Option<LabKind>) -> Test {
        Arc::make_mut(&mut self.parameters).extend(lab.map(|lab| (SERVICE.to_owned(), lab as u64)));
        self
    }

    /// Returns whether the test differs from its lab file in this way.
    pub(crate) fn has(&self, variant: Variant) -> bool {
        variant.is_in(&self.parameters)
    }

    pub(crate) fn set(&mut self, variant: Variant) {
        variant.set(Arc::make_mut(&mut self.parameters));
    }

    /// Returns whether Raft must support snapshots: those of the tester's service, or of the implementation's own.
    pub fn needs_snapshots(&self) -> bool {
        self.snapshots || self.parameters.get("max_raft_state").is_some_and(|limit| *limit > 0)
    }

    /// Returns whether Raft must have the course's method for snapshots. A service that hides them does not call it.
    pub(crate) fn needs_snapshot_method(&self, hides_snapshots: bool) -> bool {
        self.needs_snapshots() && (!hides_snapshots || self.lab() == LabKind::Raft)
    }

    /// Returns the name of the scenario. Steps have the name of their test.
    pub fn scenario_name(&self) -> &str {
        match &self.script {
            Script::Rust(scenario) => scenario.name,
            Script::Steps(_) => &self.info.name,
        }
    }

    /// Returns a digest of everything that decides how the test is played, except the seed.
    pub fn digest(&self) -> Digest {
        // Grading does not affect how the test is played.
        let Test { info, script, mut parameters, servers, unreliable, snapshots, latency, time_limit, grading: _ } =
            self.clone().with_points(Points::default());
        Variant::FewHistories.remove(Arc::make_mut(&mut parameters));
        Variant::Optional.remove(Arc::make_mut(&mut parameters));
        let mut digest = Digest::EMPTY;
        let what = (script, parameters, servers, unreliable, snapshots, latency, time_limit);
        digest.bytes(format!("{} {what:?}", info.path()).as_bytes());
        if let Some(seed) = info.seed {
            digest.word(seed.0);
        }
        digest
    }
}

impl std::fmt::Debug for Test {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.path())
    }
}

impl Lab {
    /// Returns all tests, in the course's order.
    pub fn tests(&self) -> impl Iterator<Item = &Arc<Test>> {
        self.parts.iter().flat_map(|part| &part.tests)
    }
}
