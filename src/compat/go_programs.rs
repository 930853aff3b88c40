//! Solutions in Go whose programs belong to the process.
//!
//! These functions do not return what they load, and a [`Submission`] consists of plain functions, which cannot own anything.
//! So each solution gets a slot that keeps its [`Programs`] for ever, and each slot has its own copy of the functions.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::rc::Rc;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use super::labs::Target;
use crate::api::{Boot, Clerk, ClerkBoot, ControllerClerk, KvServer, Raft, ShardClerkBoot, Submission};
use crate::cluster::{Factory, Implementation, LabKind, MakeServers, Maker, ServerBoot};
use crate::fact::Terms;
use crate::golang::{Loaded, Loader, Mapping, Programs, Solution, Trouble, compile_lab, default_runs, load_lab};
use crate::sources::Listing;

struct Slots {
    all: Vec<(Solution, Programs)>,
    /// For each lab, the programs that have loaded it last.
    newest: BTreeMap<LabKind, Programs>,
}

fn slots() -> MutexGuard<'static, Slots> {
    static SLOTS: Mutex<Slots> = Mutex::new(Slots { all: vec![], newest: BTreeMap::new() });
    SLOTS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Returns the slot of the solution in this one's folder.
fn slot_of(solution: &Solution) -> usize {
    let all = &mut slots().all;
    all.iter().position(|(known, _)| known.is_in_folder_of(solution)).unwrap_or_else(|| {
        all.push((solution.clone(), Programs::new(solution)));
        all.len() - 1
    })
}

fn in_slot(slot: usize) -> Programs {
    slots().all[slot].1.clone()
}

pub(super) fn newest(lab: LabKind) -> Programs {
    slots().newest.get(&lab).expect("this part is loaded").clone()
}

fn load_with(
    solution: &Solution,
    lab: LabKind,
    load: impl FnOnce(&Programs) -> Result<Loaded, Trouble>,
) -> Result<Loaded, Trouble> {
    let programs = in_slot(slot_of(solution));
    let loaded = load(&programs)?;
    slots().newest.insert(lab, programs);
    Ok(loaded)
}

const fn functions<const N: usize>() -> Submission {
    Submission::raft(|boot| in_slot(N).raft(boot))
        .with_kv(|boot| in_slot(N).server(ServerBoot::KeyValue(boot)), |boot| in_slot(N).clerk(boot))
        .with_controller(
            |boot| in_slot(N).server(ServerBoot::Controller(boot)),
            |boot| in_slot(N).controller_clerk(boot),
        )
        .with_shards(|boot| in_slot(N).server(ServerBoot::Sharded(boot)), |boot| in_slot(N).shard_clerk(boot))
}

macro_rules! functions {
    ($($slot:literal)*) => { [$(functions::<$slot>()),*] };
}

/// A static has one copy of each function, so their addresses can be compared.
static FUNCTIONS: [Submission; 32] =
    functions!(0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29 30 31);

/// A submission, and the programs for the labs that it has no functions for.
struct AllLabs(Submission, Programs);

/// Adds the labs that only exist in Go, if the submission has the key/value service of a slot.
pub(super) fn with_all_labs(submission: Submission) -> Option<Implementation> {
    let server = submission.kv?.server;
    let slot = FUNCTIONS.iter().position(|own| own.kv.is_some_and(|kv| std::ptr::fn_addr_eq(kv.server, server)))?;
    Some(Implementation(Arc::new(AllLabs(submission, in_slot(slot)))))
}

impl Factory for AllLabs {
    fn has(&self, lab: LabKind) -> bool {
        lab.is_go_only() || Factory::has(&self.0, lab)
    }

    fn has_snapshots(&self) -> bool {
        self.0.has_snapshots
    }

    fn terms(&self) -> Terms {
        super::wording::terms()
    }

    fn maker(&self) -> Maker<'_> {
        Maker::Course(self)
    }
}

impl MakeServers for AllLabs {
    fn raft(&self, boot: Boot) -> Rc<dyn Raft> {
        (self.0.raft)(boot)
    }

    fn server(&self, boot: ServerBoot) -> Rc<dyn KvServer> {
        if matches!(boot, ServerBoot::GoOnly(..)) { self.1.server(boot) } else { self.0.server(boot) }
    }

    fn clerk(&self, boot: ClerkBoot) -> Rc<dyn Clerk> {
        self.0.clerk(boot)
    }

    fn controller_clerk(&self, boot: ClerkBoot) -> Rc<dyn ControllerClerk> {
        self.0.controller_clerk(boot)
    }

    fn shard_clerk(&self, boot: ShardClerkBoot) -> Rc<dyn Clerk> {
        self.0.shard_clerk(boot)
    }
}

impl Solution {
    /// Returns how to create the servers and clerks of this solution. Load the parts first that a test needs.
    ///
    /// # Panics
    /// If this process has already used 32 other solutions. [`Loader::programs`] has no limit.
    pub fn submission(&self) -> Submission {
        let all = self.submission_of_all_labs();
        Submission { kv: all.kv.filter(|_| self.has(LabKind::KeyValue)), ..all }
    }

    /// Like [`Solution::submission`], but it can also play the tests of the labs that only exist in Go. These use the
    /// functions of the key/value service, so ask the solution, and not the result, whether it has that service.
    ///
    /// # Panics
    /// As [`Solution::submission`].
    pub fn submission_of_all_labs(&self) -> Submission {
        let all =
            *FUNCTIONS.get(slot_of(self)).expect("only 32 solutions can be a `Submission`; use `Loader::programs`");
        Submission {
            controller: all.controller.filter(|_| self.has(LabKind::Controller)),
            shards: all.shards.filter(|_| self.has(LabKind::Sharded)),
            has_snapshots: self.has_snapshots(),
            ..all
        }
    }

    /// Returns which field raftlab takes for each variable of the paper.
    ///
    /// # Panics
    /// If this part is not loaded.
    pub fn mappings(&self, part: impl Into<Target>) -> Vec<Mapping> {
        in_slot(slot_of(self)).mappings(part.into().lab())
    }

    /// Returns the student's files of all loaded parts, as they were compiled.
    pub fn listing(&self) -> Listing {
        in_slot(slot_of(self)).listing()
    }
}

impl Loader<'_> {
    /// Compiles and loads a part for [`Solution::submission`], or replaces it. `tell` receives notes for the user.
    ///
    /// # Errors
    /// If Go cannot compile the solution, if `raftlab.toml` is invalid, or if the program cannot run.
    pub fn load(&self, part: impl Into<Target>, tell: &mut dyn FnMut(String)) -> Result<Loaded, Trouble> {
        let lab = part.into().lab();
        load_with(self.solution, lab, |programs| self.read(lab, tell)?.load(programs, tell))
    }

    /// Returns the loop variables that goroutines of a loaded part capture, and the locks that it copies: each place with
    /// the message of `go vet`.
    ///
    /// # Errors
    /// If `go vet` fails.
    pub fn vet(&self, part: impl Into<Target>) -> Result<Vec<(String, String)>, Trouble> {
        self.read(part.into().lab(), &mut drop)?.vet(&mut BTreeSet::new())
    }
}

/// Compiles and loads a part of a solution. Reuses the files in `cache` where possible.
///
/// # Errors
/// If Go cannot compile the solution, if `raftlab.toml` is invalid, or if the program cannot run.
pub fn load(solution: &Solution, part: impl Into<Target>, cache: &Path) -> Result<Loaded, Trouble> {
    Loader::new(solution, cache, default_runs())?.load(part, &mut drop)
}

/// Compiles a part of a solution into the folder `out`, for [`load_compiled`].
///
/// # Errors
/// If Go cannot compile the solution, or if `raftlab.toml` is invalid.
pub fn compile_into(solution: &Solution, part: impl Into<Target>, out: &Path) -> Result<(), Trouble> {
    compile_lab(solution, part.into().lab(), out, None).map(drop)
}

/// Loads a part that [`compile_into`] has compiled into `out`. This does not need Go.
///
/// # Errors
/// If `out` does not contain this part, or if it cannot run.
pub fn load_compiled(solution: &Solution, part: impl Into<Target>, out: &Path) -> Result<Loaded, Trouble> {
    let lab = part.into().lab();
    load_with(solution, lab, |programs| load_lab(solution, programs, lab, out))
}
