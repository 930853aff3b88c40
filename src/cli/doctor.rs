//! `raftlab doctor`: shows how raftlab builds and reads a solution in Go.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use comfy_table::{Table, presets};

use super::args::DoctorArgs;
use crate::cluster::LabKind;
use crate::golang::{Loader, Mapping, Programs, Solution, go_root};
use crate::report::vet_text;
use crate::workflow::campaign::subject::located;
use crate::workflow::error::{Exit, Failed};
use crate::workflow::folders::cache::{self, Lease};
use crate::workflow::output;

/// Fails if a part does not compile, or if rules have to do without a variable.
pub(super) fn run(args: DoctorArgs) -> Result<Exit, Failed> {
    let subject =
        crate::workflow::options::SubjectArgs { go: Some(args.go.unwrap_or_else(|| ".".into())), ..Default::default() };
    let solution = crate::workflow::campaign::solution::solution(&subject)?
        .ok_or_else(|| Failed::usage("there is no Go solution here"))?;
    let print = |text: &str| output::print(text.as_bytes());
    print(&format!("solution   {}\nedition    {}\n", solution.place().display(), solution.origin()))?;
    let cache = cache::folder();
    let _lease = Lease::take(&solution.build_folder(&cache))?;
    let loader = Loader::new(&solution, &cache, 1)?;
    print(&format!(
        "toolchain  {} in {}\ncache      {}\n",
        loader.version(),
        go_root(&solution.place())?.display(),
        cache.display()
    ))?;
    print(&parts(&solution))?;
    let mut targets = solution.started();
    targets.retain(|target| solution.is_started || !target.has_raft());
    if targets.is_empty() {
        return Ok(Exit::Passed);
    }
    loader.prepare(output::setting_up_go)?;
    let (mut is_well, mut notes, mut shown) = (true, Vec::new(), None);
    let programs = Programs::new(&solution);
    for part in targets {
        let tell = &mut |note| notes.push(format!("note: {note}\n"));
        let loaded = loader.read(part, tell).and_then(|mut prepared| prepared.load(&programs, tell).map(|_| prepared));
        let mut prepared = match loaded {
            Ok(prepared) => prepared,
            Err(trouble) => {
                is_well = false;
                print(&format!("\n{} does not run: {trouble}\n", part.title()))?;
                continue;
            }
        };
        let mappings = programs.mappings(part);
        is_well &= !mappings.iter().any(Mapping::is_missing);
        // A service usually has the same Raft.
        let table = table(&mappings);
        if !mappings.is_empty() && shown.replace(table.clone()).as_ref() != Some(&table) {
            print(&format!(
                "\nHow raftlab reads the {}:\n{table}\n",
                if part == LabKind::Raft { "Raft".to_owned() } else { format!("Raft below the {}", part.title()) }
            ))?;
        }
        match prepared.vet(&mut BTreeSet::new()) {
            Ok(remarks) => notes.push(vet_text(&located(&programs, &remarks))),
            Err(trouble) => notes.push(format!("note: {trouble}\n")),
        }
    }
    let mut told = BTreeSet::new();
    notes.retain(|note| !note.is_empty() && told.insert(note.clone()));
    let end = if is_well {
        "raftlab can read all that is written"
    } else {
        "some tests or rules cannot work; the lines above say why"
    };
    print(&format!("\n{}{end}\n", notes.concat()))?;
    Ok(if is_well { Exit::Passed } else { Exit::Failed })
}

fn parts(solution: &Solution) -> String {
    let mut text = String::new();
    for (place, (part, is_started)) in solution.contents().into_iter().enumerate() {
        let state = if is_started { "started" } else { "still the course's skeleton" };
        let _ = writeln!(
            text,
            "{:11}{} in {}: {state}",
            if place == 0 { "parts" } else { "" },
            part.title(),
            solution.folder(part).display()
        );
    }
    text
}

fn table(mappings: &[Mapping]) -> String {
    let mut table = Table::new();
    table.load_style(presets::NOTHING);
    for mapping in mappings {
        let Mapping { owner, variable, field, remark, .. } = mapping;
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
