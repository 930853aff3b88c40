//! Compiles a Go solution, runs a few tests, and prints what raftlab found out about it.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::time::Duration;

use comfy_table::{Table, presets};

use super::args::DoctorArgs;
use crate::lang::go::{GoSolution, Loader, Programs, UnknownFieldReason, VariableMapping};
use crate::project::dirs::cache;
use crate::project::dirs::cache::CacheLease;
use crate::project::error::{CommandError, Exit};
use crate::project::go_version::choose;
use crate::project::options::LabArgs;
use crate::project::output;
use crate::project::solution::{lab_of, located};
use crate::report::blindness::blind_rules;
use crate::report::console;
use crate::report::vet_text;
use crate::runner::{CampaignResults, RuleSettings, RunConfig, RunResult, run_once};
use crate::sim::base::Seed;
use crate::tester::cluster::LabKind;
use crate::tester::lab::{Edition, Lab, ServiceEdition};
use crate::tester::rules::{RuleNeeds, RuleSet, rules};

/// Fails if a part does not compile, or if rules have to do without a variable.
pub(crate) fn run(args: DoctorArgs) -> Result<Exit, CommandError> {
    let named =
        crate::project::options::SolutionArgs { go: Some(args.go.unwrap_or_else(|| ".".into())), ..Default::default() };
    let solution = crate::project::find_go::solution(&named)?
        .ok_or_else(|| CommandError::usage("there is no Go solution here"))?;
    let print = |text: &str| output::print(text.as_bytes());
    print(&format!("solution   {}\nedition    {}\n", solution.location().display(), solution.origin()))?;
    let differences = differences(&solution)?;
    let cache = cache::dir();
    let _lease = CacheLease::take(&solution.build_dir(&cache))?;
    let go = choose(solution.root(), args.go_version.as_deref())?;
    print(&format!("toolchain  {} in {}\ncache      {}\n", go.version, go.root.display(), cache.display()))?;
    let loader = Loader::with(&solution, go, &cache, 1);
    print(&parts(&solution))?;
    print(&differences)?;
    let mut targets = solution.started();
    targets.retain(|target| solution.is_started || !target.has_raft());
    let mut undefined = BTreeSet::new();
    let print_draft = |undefined: &BTreeSet<String>| {
        solution.draft(undefined).map_or(Ok(Exit::Passed), |draft| print(&format!("\n{draft}")))
    };
    if targets.is_empty() {
        return print_draft(&undefined);
    }
    loader.prepare(console::setting_up_go)?;
    let (mut is_well, mut notes, mut shown) = (true, Vec::new(), None);
    let mut is_complete = true;
    let mut has_seen_all = true;
    let programs = Programs::new(&solution);
    for part in targets {
        let tell = &mut |note| notes.push(format!("note: {note}\n"));
        let loaded = loader.read(part, tell).and_then(|mut prepared| prepared.load(&programs, tell).map(|_| prepared));
        let mut prepared = match loaded {
            Ok(prepared) => prepared,
            Err(trouble) => {
                is_well = false;
                undefined.extend(GoSolution::undefined_in_tester(&trouble.to_string()));
                print(&format!("\n{} does not run: {trouble}\n", part.title()))?;
                continue;
            }
        };
        let mappings = programs.mappings(part);
        is_well &= !mappings.iter().any(VariableMapping::is_missing);
        has_seen_all &= !mappings.iter().any(|mapping| is_unseen(mapping, &solution));
        // A service usually has the same Raft.
        let table = table(&mappings);
        if !mappings.is_empty() && shown.replace(table.clone()).as_ref() != Some(&table) {
            print(&format!(
                "\nHow raftlab reads the {}:\n{table}\n",
                if part == LabKind::Raft { "Raft".to_owned() } else { format!("Raft below the {}", part.title()) }
            ))?;
        }
        if part == LabKind::Raft {
            let summary = sample(&programs);
            print(&format!(
                "\nHow many messages and states each rule has judged in a few runs:\n{}\n",
                counts(&summary)
            ))?;
            notes.extend(blind_rules(&summary, RuleSet::ALL).into_iter().map(|line| line + "\n"));
            // The table of fields explains all other blind rules.
            for rule in summary.not_watched().filter(|rule| summary.known_lack(rule).is_none()) {
                is_complete = false;
                is_well &= !rule.severity.is_error();
            }
        }
        match prepared.vet(&mut BTreeSet::new()) {
            Ok(remarks) => notes.push(vet_text(&located(&programs, &remarks))),
            Err(trouble) => notes.push(format!("note: {trouble}\n")),
        }
    }
    let mut told = BTreeSet::new();
    notes.retain(|note| !note.is_empty() && told.insert(note.clone()));
    let end = if is_well && is_complete && has_seen_all {
        "raftlab can read the state of all the code that you have written"
    } else if is_well && is_complete {
        "raftlab can read the variables that your code used in these runs; the rules cannot use the other variables yet"
    } else {
        "some tests or rules cannot work; the lines above say why"
    };
    print_draft(&undefined)?;
    print(&format!("\n{}{end}\n", notes.concat()))?;
    Ok(if is_well { Exit::Passed } else { Exit::Failed })
}

/// Returns whether the calibration has not come to a variable, which the solution may still have.
fn is_unseen(mapping: &VariableMapping, solution: &GoSolution) -> bool {
    let is_of_edition = solution.has_snapshots() || mapping.variable != "lastIncludedIndex";
    is_of_edition && matches!(mapping.field, Err(UnknownFieldReason::NotWritten(_) | UnknownFieldReason::Unfinished(_)))
}

/// Plays tests with elections, commands and restarts, and one with snapshots if the solution has them.
fn sample(programs: &Programs) -> CampaignResults {
    let mut names = vec!["re-election", "persist1"];
    let is_base = |mapping: &VariableMapping| mapping.owner == "Raft" && mapping.variable == "lastIncludedIndex";
    if programs.mappings(LabKind::Raft).iter().any(|mapping| is_base(mapping) && mapping.field.is_ok()) {
        names.push("snapshot-install");
    }
    let lab = Lab::course(Edition::default());
    let tests = || lab.tests().filter(|test| names.contains(&test.info.name.as_str()));
    let config = RunConfig::new(programs.clone(), RuleSettings { keep_going: true, ..RuleSettings::ALL });
    let seed = Seed(1);
    let mut summary = CampaignResults::new(seed, tests().map(|test| (test.info.clone(), Some(1))));
    for test in tests() {
        let run = run_once(test, &config, seed, None, None);
        let has_failed = run.checks_met != Some(true);
        let test = test.info.clone();
        summary.add(&RunResult {
            test,
            iteration: 1,
            seed,
            run,
            cpu: Duration::ZERO,
            trace: None,
            wording: config.wording(),
        });
        // The later tests build on this one.
        if has_failed {
            break;
        }
    }
    summary
}

/// Lists the rules that depend on how raftlab reads the solution.
fn counts(summary: &CampaignResults) -> String {
    let mut table = Table::new();
    table.load_style(presets::NOTHING);
    for rule in rules().filter(|rule| !matches!(rule.needs, RuleNeeds::Nothing | RuleNeeds::Shards)) {
        let text = match summary.judged.of(rule.name) {
            _ if summary.lack_of(&rule).is_some() => "blind".to_owned(),
            Some(count) if count.blind_us > 0 => format!("{}, but blind at times", count.judged),
            Some(count) => count.judged.to_string(),
            None => "no occasion".to_owned(),
        };
        table.add_row([rule.name, &text]);
    }
    table.trim_fmt()
}

fn differences(solution: &GoSolution) -> Result<String, CommandError> {
    let lab = lab_of(&LabArgs { labs: vec![], edition: None }, Some(solution), ServiceEdition::default())?;
    let contents = solution.contents();
    let tests = lab.tests().filter(|test| contents.iter().any(|(lab, _)| *lab == test.lab()));
    let sentences = solution.differences(&tests.cloned().collect::<Vec<_>>(), |_| true).sentences();
    let line = |(place, sentence)| format!("{:11}{sentence}\n", if place == 0 { "skeleton" } else { "" });
    Ok(sentences.into_iter().enumerate().map(line).collect())
}

fn parts(solution: &GoSolution) -> String {
    let mut text = String::new();
    for (place, (part, is_started)) in solution.contents().into_iter().enumerate() {
        let state = if is_started { "started" } else { "still the course's skeleton" };
        let _ = writeln!(
            text,
            "{:11}{} in {}: {state}",
            if place == 0 { "parts" } else { "" },
            part.title(),
            solution.dir(part).display()
        );
    }
    text
}

fn table(mappings: &[VariableMapping]) -> String {
    let mut table = Table::new();
    table.load_style(presets::NOTHING);
    for mapping in mappings {
        let VariableMapping { owner, variable, field, remark, .. } = mapping;
        let field = match field {
            Ok(field) => field.clone(),
            Err(unknown) if mapping.is_missing() => format!("UNKNOWN: {unknown}"),
            Err(unknown) => format!("none: {unknown}"),
        };
        table.add_row([
            owner.clone(),
            (*variable).to_owned(),
            field + &remark.as_ref().map(|remark| format!(" ({remark})")).unwrap_or_default(),
        ]);
    }
    table.trim_fmt()
}
