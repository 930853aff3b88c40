//! Decides what remains of the course's tester in a build.
//!
//! The tester is a part of the student's packages. So solutions use its helpers and constants, and add their own to its
//! files. These remain, unless they need the course's network or the package `testing`.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use crate::golang::find::source::{Declaration, Edit, Source, blank, is_test, pattern};

/// The files of one package.
#[derive(Default)]
pub(super) struct Package {
    /// The student's.
    pub(super) own: Vec<(PathBuf, Source)>,
    /// The course's.
    pub(super) tester: Vec<(PathBuf, Source)>,
    /// Raftlab's.
    pub(super) added: Vec<(PathBuf, Source)>,
}

/// Names that only the course's files declare.
const OF_TESTER: [&str; 9] =
    ["make_config", "makeConfig", "makeTest", "MakeTest", "MakeTestKV", "rfsrv", "newRfproxy", "rsmSrv", "newRSMproxy"];

/// Returns whether a file in one of the student's packages belongs to the tester.
pub(super) fn contains(file: &Path, source: &Source) -> bool {
    // Students rename these files, and use their names for others.
    let is_of_tester = |name: &str| OF_TESTER.contains(&name);
    let uses_its_types = pattern!(r"\(\s*\w+ \*(config|Test)\)").is_match(&source.code) && needs_tester(&source.code);
    is_test(file) || source.names().any(is_of_tester) || source.code.contains("labrpc.MakeNetwork(") || uses_its_types
}

fn needs_tester(code: &str) -> bool {
    pattern!(
        r"\b(testing|porcupine|models|linearizability|sockrpc|demux)\.[A-Z]|\blabrpc\.(Make|Network|Serv)|\btester\.(Config|Daemon|Tester|ServerGrp)|\bclnt\.(mu|net|ends|srvs)\b|\.RPCMarshall\("
    )
    .is_match(code)
}

/// Returns the names in code. Those after a point keep it, and also appear with the name before it.
pub(super) fn mentions(code: &str) -> BTreeSet<&str> {
    let words = pattern!(r"\.\.\.|\.?\w+").find_iter(code);
    words.chain(pattern!(r"\w+\.\w+").find_iter(code)).map(|word| word.as_str()).collect()
}

/// Returns the tester's files of the package in `folder`, reduced to what the student uses. `everything` is the
/// student's code in all packages.
pub(super) fn remains(package: &Package, folder: &Path, everything: &str) -> Vec<(PathBuf, Source)> {
    let (own, added) = (names(&package.own), names(&package.added));
    let mut candidates = usable(package, &added);
    let qualifier = format!("{}.", folder.file_name().unwrap_or_default().to_string_lossy().trim_end_matches('1'));
    let elsewhere = mentions(if candidates.is_empty() { "" } else { everything }).into_iter();
    let mut wanted: BTreeSet<&str> =
        elsewhere.filter_map(|name| name.strip_prefix(&qualifier).or(name.starts_with('.').then_some(name))).collect();
    wanted.extend(package.own.iter().flat_map(|(_, source)| mentions(&source.code)).chain([".String"]));
    let (mut present, mut kept) = (&own | &added, BTreeSet::new());
    loop {
        let is_used = |candidate: &mut Candidate<'_>| {
            candidate.declaration.names.iter().any(|name| match name.find('.') {
                Some(point) => present.contains(&name[..point]) && wanted.contains(&name[point..]),
                None if name == "init" => added.is_empty() && !is_test(candidate.file),
                None => name != "_" && wanted.contains(name.as_str()),
            })
        };
        let used: Vec<_> = candidates.extract_if(.., is_used).collect();
        if used.is_empty() {
            break;
        }
        for Candidate { file, declaration, mentions, .. } in used {
            present.extend(declaration.names.iter().map(String::as_str));
            wanted.extend(mentions);
            kept.insert((file, declaration.range.start));
        }
    }
    let reduce = |(file, source): &(PathBuf, Source)| {
        let reduced = reduced(source, |declaration| kept.contains(&(&**file, declaration.range.start)), &own);
        let file = if is_test(file) { file.with_extension("course.go") } else { file.clone() };
        (!reduced.declarations.is_empty()).then_some((file, reduced))
    };
    package.tester.iter().filter_map(reduce).collect()
}

fn names(files: &[(PathBuf, Source)]) -> BTreeSet<&str> {
    files.iter().flat_map(|(_, source)| source.names()).collect()
}

/// A declaration of the tester.
struct Candidate<'a> {
    file: &'a Path,
    declaration: &'a Declaration,
    code: &'a str,
    mentions: BTreeSet<&'a str>,
}

/// Returns the declarations that compile without the rest of the tester, and that raftlab does not replace.
fn usable<'a>(package: &'a Package, replaced: &BTreeSet<&str>) -> Vec<Candidate<'a>> {
    let all = package.tester.iter().flat_map(|(file, source)| {
        source.declarations.iter().map(move |declaration| {
            let code = source.code_of(declaration);
            Candidate { file, declaration, code, mentions: mentions(code) }
        })
    });
    let is_replaced =
        |candidate: &Candidate<'_>| candidate.declaration.names.iter().any(|name| replaced.contains(&**name));
    let (mut lost, mut usable): (Vec<_>, Vec<_>) =
        all.filter(|one| !is_replaced(one)).partition(|one| needs_tester(one.code));
    while let Some(Candidate { declaration, .. }) = lost.pop() {
        let names = || declaration.names.iter().filter(|name| *name != "_");
        lost.extend(usable.extract_if(.., |other| names().any(|name| other.mentions.contains(&**name))));
    }
    usable
}

/// Removes declarations from a file, and the imports that only they need. If the student declares one of their names,
/// too, the name stays, so that Go rejects it as `go test` does.
pub(super) fn reduced(source: &Source, is_kept: impl Fn(&Declaration) -> bool, students: &BTreeSet<&str>) -> Source {
    let remove = |declaration: &Declaration| -> Edit {
        let collides = |name: &&String| students.contains(name.as_str()) && !name.contains('.') && *name != "init";
        let name = declaration.names.iter().find(collides).map(|name| format!("var {name} int"));
        (declaration.range.clone(), name.unwrap_or_default() + &blank(&source.text[declaration.range.clone()]))
    };
    let source = source.edited(source.declarations.iter().filter(|one| !is_kept(one)).map(remove).collect());
    let used = mentions(&source.code);
    let unused = source.imports.iter().filter(|import| {
        let own = import.path.trim_end_matches("/v2").rsplit('/').next().unwrap_or_default();
        let names = if import.name.is_empty() { [own, own.trim_end_matches('1')] } else { [&*import.name; 2] };
        !used.iter().filter_map(|word| word.split_once('.')).any(|(package, _)| names.contains(&package))
    });
    // An import cannot be empty.
    source.edited(unused.map(|import| (import.range.clone(), "_ \"errors\"".to_owned())).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    const CONFIG: &str = "package raft
import (\"testing\"; \"strings\"; \"time\")
type config struct{ t *testing.T }
func (cfg *config) Start() {}
func check(cfg *config) { time.Sleep(1) }
func randstring(n int) string { return strings.Repeat(letter, n) }
const letter = `x`
const Interval = 10
func unused() {}
func (rf *Raft) Print() {}
";

    fn remaining(own: &str, elsewhere: &str) -> Source {
        let file = |text: &str| vec![(PathBuf::from("raft/config.go"), Source::new(text.to_owned()))];
        let package = Package { own: file(own), tester: file(CONFIG), added: vec![] };
        remains(&package, Path::new("raft"), elsewhere).remove(0).1
    }

    #[test]
    fn used_helpers_remain_on_their_lines() {
        let source = remaining(
            "type Raft int\nfunc f(check, config int) { randstring(1); x.unused(); x.Start() }",
            "raft.Interval, rf.Print()",
        );
        assert_eq!(source.names().collect::<Vec<_>>(), ["randstring", "letter", "Interval", "Raft.Print"]);
        assert_eq!(
            source.imports.iter().map(|import| &import.path).collect::<Vec<_>>(),
            ["errors", "strings", "errors"]
        );
        assert_eq!(source.text.lines().nth(5), CONFIG.lines().nth(5));
    }

    #[test]
    fn names_that_collide_remain() {
        assert_eq!(remaining("type config int", "").names().collect::<Vec<_>>(), ["config"]);
    }
}
