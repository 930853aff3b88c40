//! The editions as a public enum, which cannot get more variants. raftlab itself uses `Year`.

use std::fmt;

use crate::lab::{self, Lab, Year};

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
    /// Each server is a separate process. Later editions have this variant, too.
    Spring2026,
}

impl From<Edition> for Year {
    fn from(edition: Edition) -> Year {
        Year::of(edition.year())
    }
}

impl From<Year> for Edition {
    fn from(year: Year) -> Edition {
        use Edition::*;
        let later = [Spring2026, Spring2025, Spring2024, Spring2023, Spring2022, Spring2021, Spring2020];
        later.into_iter().find(|edition| edition.year() <= year.number()).unwrap_or(Spring2018)
    }
}

impl Edition {
    /// The year.
    pub const fn year(self) -> u32 {
        [2018, 2020, 2021, 2022, 2023, 2024, 2025, 2026][self as usize]
    }

    /// How this edition numbers the labs.
    pub fn numbering(self) -> lab::Edition {
        Year::from(self).numbering()
    }

    /// Whether the service passes snapshots to Raft.
    pub fn has_snapshots(self) -> bool {
        Year::from(self).has_snapshots()
    }

    /// Turns the course's labs into those of this edition. A test that it lacks loses its name in the course.
    pub fn adapt(self, lab: &mut Lab) {
        Year::from(self).adapt(lab);
    }
}

impl fmt::Display for Edition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Year::from(*self).fmt(f)
    }
}
