//! Checks the order of directories in `ARCHITECTURE.md`, and four other rules about what a source file may use.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use proc_macro2::{Delimiter, TokenStream, TokenTree};

/// The directories of `src`, from the bottom to the top. Each one only imports from those before it.
const LAYERS: [&str; 12] =
    ["support", "sim", "api", "tester", "lang", "runner", "analysis", "report", "project", "commands", "grade", "cli"];

/// What `lib.rs` defines or exports, and the directory to which it belongs.
const IN_ROOT: [(&str, &str); 5] = [
    ("OWN_SOURCES", "support"),
    ("trace_println", "api"),
    ("trace_dbg", "api"),
    ("probes", "lang"),
    ("__probe", "lang"),
];

/// The files and directories in `src` that may print. The macros of `api` do so in their callers.
const PRINTERS: [&str; 8] = [
    "api/prints.rs",
    "report/",
    "project/output.rs",
    "commands/",
    "grade/command/show.rs",
    "grade/command/start.rs",
    "grade/report/",
    "cli/",
];

#[test]
fn directories_only_import_from_those_below() {
    let mut directories = BTreeSet::new();
    for (file, text) in sources("src") {
        let Some((directory, _)) = file.split_once('/') else { continue };
        directories.insert(directory.to_owned());
        let upward = upward_imports(&file, &text);
        assert!(upward.is_empty(), "src/{file} imports {upward:?}, which is not below {directory}");
    }
    assert_eq!(directories, LAYERS.map(str::to_owned).into());
}

#[test]
fn check_finds_each_form_of_an_upward_import() {
    for text in [
        "use crate::{sim::base::Instant, api::{Ctx}};",
        "fn f() { assert!(g(0..crate::runner::size::<u8>())) }",
        "use super::super::super::tester::cluster;",
        "#[cfg(test)] mod tests { use super::super::super::super::tester; }",
        "macro_rules! m { () => { use $crate::cli; } }",
        "use crate::unheard_of;",
        "use crate::*;",
    ] {
        assert_eq!(upward_imports("sim/executor/task.rs", text).len(), 1, "{text}");
    }
    for text in [
        "use crate::{sim::base::Clock, support::sandbox}; pub(crate) fn f() {}",
        "use super::super::net; mod tests { use super::super::super::net; }",
        "/// See [`crate::runner`].\nconst TEXT: &str = \"use crate::cli;\";",
    ] {
        assert_eq!(upward_imports("sim/executor/task.rs", text), [""; 0], "{text}");
    }
}

#[test]
fn binary_and_labs_only_use_the_public_api() {
    const ALLOWED: [&str; 6] =
        ["api", "trace_println", "trace_dbg", "cli::main", "cli::main_of", "cli::main_of_raftlab"];
    let mut files = [sources("labs/reference/src"), sources("labs/skeleton/src")].concat();
    files.extend(sources("src").into_iter().filter(|(file, _)| file == "main.rs"));
    for (file, text) in files {
        for path in paths_in(&text) {
            let Some(inside) = path.text.trim_end_matches('!').strip_prefix("raftlab::") else { continue };
            assert!(inside.starts_with("api::") || ALLOWED.contains(&inside), "{file} uses {}", path.text);
        }
    }
}

#[test]
fn only_reports_and_commands_print() {
    let prints =
        regex::Regex::new(r"(^|::)(print!|println|eprint|eprintln|dbg|Stdout|Stderr)!?$|::std(out|err)$").unwrap();
    for (file, text) in sources("src") {
        if !PRINTERS.iter().any(|printer| file.starts_with(printer)) {
            for path in paths_in(&text) {
                assert!(!prints.is_match(&path.text), "src/{file} uses {}", path.text);
            }
        }
    }
}

#[test]
fn campaigns_only_print_through_the_reporter() {
    let prints = regex::Regex::new(r"(^|::)(console::[a-z_]+|e?print(ln)?!)$").unwrap();
    for directory in ["campaign", "check", "conclusion", "gate", "test"] {
        for (file, text) in sources(&format!("src/commands/{directory}")) {
            for path in paths_in(&text) {
                assert!(!prints.is_match(&path.text), "src/commands/{directory}/{file} uses {}", path.text);
            }
        }
    }
}

/// `tests/golang` breaks the rules in the directory `go`.
#[test]
fn every_rule_is_tested_in_its_file_or_by_an_impostor() {
    let impostors = include_str!("rules.rs");
    let name = regex::Regex::new(r#"const RULE: &str = ("[^"]+")"#).expect("valid regex");
    for (file, text) in sources("src/tester/rules/catalog") {
        // Other modules check these rules, and have their tests.
        let is_only_a_name = file.starts_with("go/") || file == "duties/wrong_step.rs";
        if file != "mod.rs" && !is_only_a_name {
            let has_impostor =
                name.captures(&text).is_some_and(|found| impostors.contains(&format!("rule: {}", &found[1])));
            assert!(text.contains("#[test]") || has_impostor, "the rule in {file} needs a test");
        }
    }
}

/// Returns the paths in a file below `src` that lead to a higher directory, or to an unknown one.
fn upward_imports(file: &str, text: &str) -> Vec<String> {
    let layer = |name: &str| LAYERS.iter().position(|layer| *layer == name);
    let module: Vec<&str> = file.trim_end_matches("/mod.rs").split('/').collect();
    let mut upward = Vec::new();
    for path in paths_in(text) {
        let to_root = "super::".repeat(module.len() + path.inline_modules);
        let Some(from_root) = path.text.strip_prefix("crate::").or(path.text.strip_prefix(&to_root)) else { continue };
        let name = from_root.split([':', '!']).next().unwrap();
        let directory = IN_ROOT.iter().find(|(item, _)| *item == name).map_or(name, |(_, directory)| directory);
        if layer(directory).is_none() || layer(directory) > layer(module[0]) {
            upward.push(path.text);
        }
    }
    upward
}

/// A path such as `crate::sim::net`. That of a macro ends with `!`.
struct UsedPath {
    text: String,
    /// The number of `mod name { … }` blocks around it.
    inline_modules: usize,
}

/// Returns all paths outside of comments and strings. `a::{b, c}` gives `a::b` and `a::c`.
fn paths_in(text: &str) -> Vec<UsedPath> {
    let mut paths = Vec::new();
    add_paths(text.parse().expect("it is Rust"), "", 0, &mut paths);
    paths
}

fn add_paths(tokens: TokenStream, prefix: &str, inline_modules: usize, paths: &mut Vec<UsedPath>) {
    let mut current = String::new();
    let mut last_words = [String::new(), String::new()];
    for token in tokens {
        let word = if let TokenTree::Group(_) = token { String::new() } else { token.to_string() };
        let is_open = current.ends_with("::");
        match token {
            TokenTree::Group(group) if is_open && group.delimiter() == Delimiter::Brace => {
                add_paths(group.stream(), &std::mem::take(&mut current), inline_modules, paths);
            }
            TokenTree::Punct(_) if !current.is_empty() && (word == ":" || word == "!") => current += &word,
            _ if is_open => current += &word,
            token => {
                paths.push(UsedPath { text: std::mem::take(&mut current), inline_modules });
                match token {
                    TokenTree::Ident(_) => current = format!("{prefix}{word}"),
                    TokenTree::Group(group) => {
                        add_paths(group.stream(), "", inline_modules + usize::from(last_words[0] == "mod"), paths);
                    }
                    _ => {}
                }
            }
        }
        last_words = [std::mem::take(&mut last_words[1]), word];
    }
    paths.push(UsedPath { text: current, inline_modules });
}

/// Returns the Rust files below a directory of the repository, with their paths in it.
fn sources(directory: &str) -> Vec<(String, String)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join(directory);
    let mut files = Vec::new();
    for entry in walkdir::WalkDir::new(&root) {
        let path = entry.expect("the directory can be read").into_path();
        if path.extension().is_some_and(|ending| ending == "rs") {
            let file = path.strip_prefix(&root).unwrap().to_string_lossy().replace('\\', "/");
            files.push((file, fs::read_to_string(&path).expect("the source can be read")));
        }
    }
    assert!(!files.is_empty(), "{directory} has no sources");
    files
}
