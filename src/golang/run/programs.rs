//! The loaded programs of each solution.
//!
//! A [`Submission`] consists of plain functions, which cannot own anything. So each solution gets a number, and its own
//! copy of these functions, which finds its programs by this number.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use super::engine::Program;
use super::{controller, kv, raft, shards};
use crate::api::{ServiceKind, Submission};
use crate::golang::{Part, Solution, Target};

struct Loaded {
    /// The folders of the solutions' Raft packages, by number.
    solutions: Vec<PathBuf>,
    programs: BTreeMap<(usize, Target), Arc<Program>>,
    /// For each part, the solution that has loaded it last.
    newest: BTreeMap<Target, usize>,
}

fn loaded() -> MutexGuard<'static, Loaded> {
    static LOADED: Mutex<Loaded> =
        Mutex::new(Loaded { solutions: vec![], programs: BTreeMap::new(), newest: BTreeMap::new() });
    LOADED.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The programs of one solution.
#[derive(Clone, Copy)]
pub(in crate::golang) struct Programs(usize);

impl Programs {
    pub(in crate::golang) fn of(solution: &Solution) -> Programs {
        let (solutions, folder) = (&mut loaded().solutions, solution.root.join(&solution.package));
        Programs(solutions.iter().position(|known| *known == folder).unwrap_or_else(|| {
            solutions.push(folder);
            solutions.len() - 1
        }))
    }

    /// Returns the program of this part that was loaded last.
    pub(in crate::golang) fn newest(part: Part) -> Arc<Program> {
        let number = loaded().newest.get(&part.into()).copied();
        Programs(number.expect("this part is loaded")).get(part)
    }

    /// Adds or replaces a program. Running instances keep theirs.
    pub(in crate::golang) fn set(self, program: Program) {
        let mut loaded = loaded();
        loaded.newest.insert(program.part, self.0);
        loaded.programs.insert((self.0, program.part), Arc::new(program));
    }

    pub(in crate::golang) fn all(self) -> Vec<Arc<Program>> {
        loaded()
            .programs
            .iter()
            .filter(|((number, _), _)| *number == self.0)
            .map(|(_, program)| program.clone())
            .collect()
    }

    pub(in crate::golang) fn get(self, part: impl Into<Target>) -> Arc<Program> {
        loaded().programs.get(&(self.0, part.into())).expect("servers are made after the program was loaded").clone()
    }
}

const fn functions<const N: usize>() -> Submission {
    Submission::raft(|boot| raft::make(Programs(N), boot))
        .with_kv(|boot| kv::make_server(Programs(N), boot), |boot| kv::make_clerk(Programs(N), boot))
        .with_controller(
            |boot| controller::make_server(Programs(N), boot),
            |boot| controller::make_clerk(Programs(N), boot),
        )
        .with_shards(|boot| shards::make_server(Programs(N), boot), |boot| shards::make_clerk(Programs(N), boot))
}

macro_rules! functions {
    ($($number:literal)*) => { [$(functions::<$number>()),*] };
}

impl Solution {
    /// Returns how to create the servers and clerks of this solution. Load the parts first that a test needs.
    ///
    /// # Panics
    /// If this process has already used 16 other solutions.
    pub fn submission(&self) -> Submission {
        let all = self.functions();
        Submission {
            raft: all.raft,
            kv: all.kv.filter(|_| self.has_started(ServiceKind::KeyValue)),
            controller: all.controller.filter(|_| self.has_started(ServiceKind::Controller)),
            shards: all.shards.filter(|_| self.has_started(ServiceKind::Sharded)),
            has_snapshots: self.edition.has_snapshots(),
        }
    }

    /// Like [`Solution::submission`], but it can also play the tests of the labs that only exist in Go. These use the
    /// functions of the key/value service, so ask the solution, and not the result, whether it has that service.
    ///
    /// # Panics
    /// If this process has already used 16 other solutions.
    pub fn submission_of_all_labs(&self) -> Submission {
        Submission { kv: self.functions().kv, ..self.submission() }
    }

    fn functions(&self) -> Submission {
        const ALL: [Submission; 16] = functions!(0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15);
        *ALL.get(Programs::of(self).0).expect("a process runs at most 16 solutions")
    }
}
