//! The course's testers, year by year.

use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

use super::course::Change::{self, LongestLatency, Missing, PrecedesRejection, Servers, Unreliable, Variant};
use super::source::{Source, is_test};
use crate::api::SnapshotFormat;
use crate::lab;
use crate::scenario::Variant::{
    AnyTerm, CrashesAtOnce, FewHistories, FixedBursts, FreshRecord, KeepsLeader, OneProcess, OnlyCourseChecks,
    RestartConnectsAll,
};

/// The tester of one year. `lab-spec/go.md`, §3, lists the differences.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Edition {
    /// The oldest edition that raftlab recognises.
    Spring2018,
    /// The tester counts the bytes of RPCs.
    Spring2020,
    /// Adds part D. The service calls `CondInstallSnapshot` before it installs a snapshot.
    Spring2021,
    /// Adds a test of part D that crashes all servers.
    Spring2022,
    /// The service no longer calls `CondInstallSnapshot`.
    Spring2023,
    /// Raft becomes lab 3.
    Spring2024,
    /// The package is `raft1`, and the tester has its own packages.
    Spring2025,
    /// Each server is a separate process.
    Spring2026,
}

/// Something that only some editions have.
#[derive(Clone, Copy)]
enum Trait {
    /// A test whose name contains this text first appears in this edition.
    Mark(&'static str),
    /// A behaviour that the code in `guest` asks for by this name.
    Guest(&'static str),
    /// Solutions have no `go.mod`, and were written for this version of the language or an earlier one.
    Language(&'static str),
    Snapshots(SnapshotFormat),
    RaftIsLab3,
    /// The tester and the persister have their own package, and the services have another interface.
    TesterPackage,
    /// A difference in the tests whose names begin with this text.
    Test(&'static str, Change),
}

/// All differences between the editions, each with its first and last year. `lab-spec` has the details.
const TRAITS: &[(u32, u32, Trait)] = &[
    (2018, 2018, Trait::Mark("TestInitialElection")),
    (2020, 2020, Trait::Mark("TestRPCBytes")),
    (2021, 2021, Trait::Mark("TestSnapshotBasic")),
    (2022, 2022, Trait::Mark("TestSnapshotAllCrash")),
    (2023, 2023, Trait::Mark("TestSnapshotInit")),
    (2024, 2024, Trait::Mark("TestSnapshotInit3D")),
    // The last version in which all iterations of a loop share their variables.
    (2018, 2020, Trait::Language("1.21")),
    (2024, 2026, Trait::RaftIsLab3),
    (2025, 2026, Trait::TesterPackage),
    (2021, 2021, Trait::Snapshots(SnapshotFormat::GobCommand)),
    (2022, 2026, Trait::Snapshots(SnapshotFormat::GobLog)),
    (2021, 2026, Trait::Guest("snapshots")),
    (2021, 2022, Trait::Guest("asks-before-installing")),
    (2018, 2020, Trait::Guest("ignores-encoding-errors")),
    (2026, 2026, Trait::Guest("processes")),
    (2018, 2026, Trait::Test("", Variant(OnlyCourseChecks))),
    // On a real machine, this test's burst of requests queues for the processors. So replies come late and out of order, and a
    // leader commits in fewer steps. With the usual latency, one that announces each step would fail far too often.
    (2018, 2026, Trait::Test("count", LongestLatency(Duration::from_millis(2)))),
    (2018, 2018, Trait::Test("initial-election", Variant(AnyTerm))),
    (2018, 2020, Trait::Test("many-elections", Missing)),
    (2018, 2018, Trait::Test("basic-agree", Servers(5))),
    (2018, 2018, Trait::Test("rpc-bytes", Missing)),
    (2018, 2022, Trait::Test("follower-failure", Missing)),
    (2018, 2022, Trait::Test("leader-failure", Missing)),
    (2025, 2025, Trait::Test("", Variant(FreshRecord))),
    (2025, 2026, Trait::Test("persist1", Variant(CrashesAtOnce))),
    (2025, 2026, Trait::Test("persist2", Variant(CrashesAtOnce))),
    (2025, 2025, Trait::Test("reliable-churn", Variant(RestartConnectsAll))),
    (2025, 2025, Trait::Test("unreliable-churn", Variant(RestartConnectsAll))),
    (2018, 2020, Trait::Test("snapshot", Missing)),
    (2021, 2021, Trait::Test("snapshot", Variant(FixedBursts))),
    (2021, 2021, Trait::Test("snapshot-all-crash", Missing)),
    (2021, 2022, Trait::Test("snapshot-init", Missing)),
    (2025, 2026, Trait::Test("snapshot-all-crash", Unreliable)),
    (2025, 2026, Trait::Test("snapshot-init", Unreliable)),
    (2018, 2020, Trait::Test("kv-", Variant(FewHistories))),
    (2018, 2020, Trait::Test("kv-speed", Missing)),
    (2018, 2020, Trait::Test("kv-snapshot-speed", Missing)),
    (2018, 2020, Trait::Test("controller-multi", Variant(KeepsLeader))),
    (2018, 2023, Trait::Test("controller-minimal", Missing)),
    (2024, 2024, Trait::Test("shards-static", PrecedesRejection)),
    (2025, 2025, Trait::Test("server-memory", Variant(OneProcess))),
    (2025, 2025, Trait::Test("lock-", Variant(OneProcess))),
    (2025, 2025, Trait::Test("lock-basic", Missing)),
    (2025, 2025, Trait::Test("lock-nested", Missing)),
    (2025, 2025, Trait::Test("rsm-leader-partition", Variant(OneProcess))),
    (2025, 2025, Trait::Test("kv-one-partition", Variant(OneProcess))),
    (2025, 2025, Trait::Test("kv-speed", Variant(OneProcess))),
    (2025, 2025, Trait::Test("kv-snapshot-speed", Variant(OneProcess))),
    (2025, 2025, Trait::Test("shards-one-group", Variant(OneProcess))),
];

impl Edition {
    /// Returns the edition of the Raft package that has these files.
    pub(super) fn of(files: &[(PathBuf, Source)]) -> Edition {
        use Edition::*;
        let imports = || files.iter().flat_map(|(_, source)| &source.imports).map(|import| &import.path);
        if imports().any(|path| path.ends_with("/tester1")) {
            return if files.iter().any(|(file, _)| file.ends_with("proxy.go")) { Spring2026 } else { Spring2025 };
        }
        let has_test = |name| files.iter().any(|(file, source)| is_test(file) && source.text.contains(name));
        let is_marked =
            |edition: &Edition| edition.traits().any(|one| matches!(one, Trait::Mark(name) if has_test(name)));
        let has = |method| files.iter().any(|(_, source)| source.names().any(|name| name == method));
        match [Spring2024, Spring2023, Spring2022, Spring2021, Spring2020, Spring2018].into_iter().find(is_marked) {
            Some(edition) => edition,
            // Without the course's tests, only the methods that the service calls tell the edition.
            None if has("Raft.CondInstallSnapshot") => Spring2022,
            None if has("Raft.Snapshot") => Spring2024,
            None => Spring2020,
        }
    }

    /// The year.
    pub const fn year(self) -> u32 {
        [2018, 2020, 2021, 2022, 2023, 2024, 2025, 2026][self as usize]
    }

    fn traits(self) -> impl Iterator<Item = Trait> {
        TRAITS.iter().filter(move |(first, last, _)| (*first..=*last).contains(&self.year())).map(|(.., one)| *one)
    }

    /// How this edition numbers the labs.
    pub fn numbering(self) -> lab::Edition {
        if self.traits().any(|one| matches!(one, Trait::RaftIsLab3)) {
            lab::Edition::From2024
        } else {
            lab::Edition::To2023
        }
    }

    /// Whether the service passes snapshots to Raft.
    pub fn has_snapshots(self) -> bool {
        self.snapshot_format().is_some()
    }

    pub(in crate::golang) fn snapshot_format(self) -> Option<SnapshotFormat> {
        self.traits().find_map(|one| if let Trait::Snapshots(format) = one { Some(format) } else { None })
    }

    /// Whether each server is a process, which ends without a call of `Kill`.
    pub(in crate::golang) fn has_processes(self) -> bool {
        self.guest_traits().contains(&"processes")
    }

    pub(in crate::golang) fn has_tester_package(self) -> bool {
        self.traits().any(|one| matches!(one, Trait::TesterPackage))
    }

    /// The version of the language, in editions without `go.mod`.
    pub(in crate::golang) fn language(self) -> Option<&'static str> {
        self.traits().find_map(|one| if let Trait::Language(version) = one { Some(version) } else { None })
    }

    pub(in crate::golang) fn guest_traits(self) -> Vec<&'static str> {
        self.traits().filter_map(|one| if let Trait::Guest(name) = one { Some(name) } else { None }).collect()
    }

    /// How the test with this name differs from its lab file.
    pub(super) fn changes(self, test: &str) -> impl Iterator<Item = Change> {
        self.traits().filter_map(move |one| match one {
            Trait::Test(name, change) if test.starts_with(name) => Some(change),
            _ => None,
        })
    }
}

impl fmt::Display for Edition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} edition", self.year())
    }
}
