//! Checks a version of Go that is newer than raftlab. Its patches can apply and still not work. So the reference must pass, raftlab
//! must read its state, and a planted race must be found.
#![cfg(feature = "go")]

use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::{fs, io};

use crate::lang::go::{GoError, GoSolution, IN_GO, Loader, Programs, Toolchain};
use crate::project::dirs::cache::CACHE;
use crate::report::blindness::blind_rules;
use crate::report::console;
use crate::runner::{CampaignResults, StoredCampaign};
use crate::tester::cluster::LabKind;
use crate::tester::rules::RuleSet;
use crate::tester::rules::goroutines::DATA_RACE;

/// Together they have elections, a log, crashes, snapshots and lost messages.
const TESTS: [&str; 4] = ["re-election", "unreliable-agree", "persist1", "snapshot-basic"];

/// The only test with seven servers, so that one program serves for all.
const WITH_RACE: &str = "many-elections";

/// Replacements in the reference. They add the race, and two maps. Go stores those for more than eight elements in another way.
const PLANTED: [(&str, &str); 6] = [
    (
        "\trf.restore()\n",
        "\trf.restore()\n\tif n := new(int); len(peers) == 7 {\n\t\tgo func() { *n++ }()\n\t\tgo func() { *n++ }()\n\t}\n",
    ),
    ("nextIndex  []int", "nextIndex map[int]int"),
    ("rf.nextIndex = make([]int, len(rf.peers))", "rf.nextIndex = map[int]int{}"),
    ("matchIndex []int", "matchIndex map[int]int"),
    (
        "rf.matchIndex = make([]int, len(rf.peers))",
        "rf.matchIndex = make(map[int]int, 64)\n\tfor peer := range rf.peers {\n\t\trf.matchIndex[peer] = 0\n\t}",
    ),
    (
        "sorted := append([]int{}, rf.matchIndex...)",
        "var sorted []int\n\tfor _, index := range rf.matchIndex {\n\t\tsorted = append(sorted, index)\n\t}",
    ),
];

const UNREADABLE: &str = "raftlab cannot read the state of its own reference with it";

/// The variable that tells the check's own process not to check again.
const IS_CHECK: &str = "RAFTLAB_CHECKS_GO";

/// Builds the compiler of a Go, and returns that Go with the cache that has it.
pub(crate) type SetUp<'a> = &'a dyn Fn(&Toolchain) -> Result<Toolchain, GoError>;

/// Why a version does not work.
pub(super) struct GoVersionFlaw {
    pub(super) summary: String,
    pub(super) details: String,
}

impl GoVersionFlaw {
    fn new(summary: &str, details: impl ToString) -> GoVersionFlaw {
        GoVersionFlaw { summary: summary.to_owned(), details: details.to_string().trim_end().to_owned() }
    }
}

fn note(go: &Toolchain, result: &str) -> PathBuf {
    go.note(&format!("{result}-by-{}", env!("CARGO_PKG_VERSION")))
}

/// Returns the summary of what the last check has found, unless it has passed.
pub(super) fn earlier_flaw(go: &Toolchain) -> Option<String> {
    fs::read_to_string(note(go, "rejected")).ok().filter(|_| !note(go, "checked").exists())
}

/// Checks an untested Go unless it has passed before, and warns about it.
pub(super) fn check(go: &Toolchain, set_up: SetUp<'_>) -> Result<(), GoVersionFlaw> {
    if !go.is_untested() || std::env::var_os(IS_CHECK).is_some() {
        return Ok(());
    }
    let version = &go.version;
    if !note(go, "checked").exists() {
        go.try_patches().map_err(|trouble| GoVersionFlaw::new("raftlab cannot patch its sources", trouble))?;
        let ready =
            set_up(go).map_err(|trouble| GoVersionFlaw::new("raftlab cannot build its race detector", trouble))?;
        if !note(&ready, "checked").exists() {
            console::say(&format!("checking {version} with raftlab's own reference; this happens once"));
            let verdict = verdict_of(&ready)?;
            let (name, text) = verdict.as_ref().map_or(("checked", ""), |flaw| ("rejected", &flaw.summary));
            for go in [go, &ready] {
                // Without the note, the next command only checks again.
                let _ = fs::write(note(go, name), text);
            }
            verdict.map_or(Ok(()), Err)?;
        }
    }
    console::warning(&format!(
        "{version} is newer than this raftlab. A short check has passed, but raftlab is not tested with it"
    ));
    Ok(())
}

/// Fails if the check does not come to its end. That can be the machine's fault, so it is not worth a note.
fn verdict_of(go: &Toolchain) -> Result<Option<GoVersionFlaw>, GoVersionFlaw> {
    let unfinished =
        |details: &dyn std::fmt::Display| GoVersionFlaw::new("raftlab cannot run its own reference with it", details);
    let folder = tempfile::tempdir().map_err(|error| unfinished(&error))?;
    let played = play(go, folder.path()).map_err(|error| unfinished(&error))?;
    let said = String::from_utf8_lossy(&played.stderr);
    let progress = StoredCampaign::open(&folder.path().join("out")).and_then(|campaign| campaign.read_progress());
    if progress.is_err() && !builds_reference(go, folder.path()) {
        return Ok(Some(unfinished(&said)));
    }
    let progress =
        progress.ok().filter(|progress| !progress.summary.is_incomplete()).ok_or_else(|| unfinished(&said))?;
    if let Some(summary) = flaw_in(&progress.summary) {
        return Ok(Some(GoVersionFlaw::new(summary, said)));
    }
    let unread = unread_variables(go, folder.path()).map_err(|trouble| unfinished(&trouble))?;
    Ok((!unread.is_empty()).then(|| GoVersionFlaw::new(UNREADABLE, format!("not recognised: {}", unread.join(", ")))))
}

/// Returns false if Go reports errors, which the next command would get again.
fn builds_reference(go: &Toolchain, folder: &Path) -> bool {
    let Some(solution) = GoSolution::find(folder) else { return true };
    let (programs, cache) = (Programs::new(&solution), folder.join("cache"));
    let loader = Loader::with(&solution, go.clone(), &cache, 1);
    let loaded = loader.read(LabKind::Raft, &mut drop).and_then(|mut raft| raft.load(&programs, &mut drop));
    !matches!(loaded, Err(GoError::Compile(_) | GoError::GoFailed(_)))
}

/// Rules do without some variables, so the runs do not show all that raftlab cannot read. The cache still has their program.
fn unread_variables(go: &Toolchain, folder: &Path) -> Result<Vec<&'static str>, GoError> {
    let solution = GoSolution::find(folder).expect("the runs have had it");
    let (programs, cache) = (Programs::new(&solution), folder.join("cache"));
    Loader::with(&solution, go.clone(), &cache, 1).read(LabKind::Raft, &mut drop)?.load(&programs, &mut drop)?;
    let unread = programs.mappings(LabKind::Raft).into_iter().filter(|mapping| mapping.field.is_err());
    Ok(unread.map(|mapping| mapping.variable).collect())
}

fn flaw_in(summary: &CampaignResults) -> Option<&'static str> {
    let (racy, others): (Vec<_>, Vec<_>) = summary.tests.iter().partition(|test| test.test.name == WITH_RACE);
    let mut findings = racy.iter().flat_map(|test| &test.failures).flat_map(|failure| failure.run.findings());
    if others.iter().any(|test| test.failed() > 0) {
        Some("raftlab's own reference fails with it")
    } else if !blind_rules(summary, RuleSet::ALL).is_empty() {
        Some(UNREADABLE)
    } else if !findings.any(|finding| finding.rule == DATA_RACE) {
        Some("raftlab misses a planted data race with it")
    } else {
        None
    }
}

fn play(go: &Toolchain, folder: &Path) -> io::Result<Output> {
    for (name, text) in IN_GO {
        let (file, text) =
            (folder.join(name), PLANTED.iter().fold(text.to_owned(), |text, (from, to)| text.replace(from, to)));
        file.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| fs::write(&file, text))?;
    }
    let mut raftlab = Command::new(std::env::current_exe()?);
    raftlab.arg("test").args(TESTS).arg(WITH_RACE).current_dir(folder);
    raftlab.args(["-n", "2", "--verdict-only", "--traces", "none", "--out", "out", "--no-progress"]);
    raftlab
        .env("PATH", go.root.join("bin"))
        .env("GOROOT", &go.root)
        .env("GOCACHE", &go.cache)
        .env(CACHE, folder.join("cache"));
    raftlab.envs([("GOTOOLCHAIN", "local"), ("GOWORK", "off"), (IS_CHECK, "1")]).output()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::base::Seed;
    use crate::tester::lab::{Edition, Lab};

    #[test]
    fn each_replacement_has_its_place() {
        for (from, _) in PLANTED {
            assert_eq!(IN_GO.iter().map(|(_, text)| text.matches(from).count()).sum::<usize>(), 1, "{from}");
        }
    }

    #[test]
    fn failure_or_hidden_state_is_a_flaw() {
        let tests = Lab::course(Edition::default()).select(&TESTS.map(str::to_owned), None).expect("they exist");
        let mut summary = CampaignResults::new(Seed(1), tests.iter().map(|test| (test.info.clone(), Some(1))));
        assert_eq!(flaw_in(&summary), Some(UNREADABLE));
        summary.tests[0].played = 1;
        assert_eq!(flaw_in(&summary), Some("raftlab's own reference fails with it"));
    }
}
