//! Checks the layers of `ARCHITECTURE.md`. A module only imports from lower layers. The binary, the reference and the
//! skeleton only use `api` and the `main` functions of `cli`. Only `report`, `cli` and one file of `workflow` print.
//!
//! The check reads the sources as tokens, without comments and strings. A macro could hide an import from it, but
//! none here should.

use std::fs;
use std::path::{Path, PathBuf};

/// The layer of every module. Modules in the same layer do not import from each other.
const LAYERS: [(&str, u32); 23] = [
    ("base", 0),
    ("trace", 1),
    ("fact", 2),
    ("sim", 2),
    ("net", 3),
    ("disk", 3),
    ("api", 4),
    ("cluster", 5),
    ("guest", 5),
    ("oracle", 5),
    ("scenario", 6),
    ("lab", 7),
    ("sandbox", 7),
    ("sources", 7),
    ("golang", 8),
    ("runner", 8),
    ("wasm", 8),
    ("gate", 9),
    ("grade", 9),
    ("report", 10),
    ("workflow", 11),
    ("cli", 12),
    ("compat", 13),
];

/// The modules that may print.
const PRINTERS: [&str; 2] = ["report", "cli"];

/// Names that print, or could be used to print.
const PRINTING: [&str; 9] = ["print", "println", "eprint", "eprintln", "dbg", "stdout", "stderr", "Stdout", "Stderr"];

#[test]
fn modules_only_import_from_lower_layers() {
    let sources = sources_below("src").into_iter().filter(|source| source.module.len() > 1 || source.is_module_head());
    let mut checked = 0;
    for source in sources {
        // The head of a module gives the adapters for earlier releases their old paths.
        let text =
            if source.is_module_head() { source.text.replace("pub use crate::compat::", "") } else { source.text };
        let wrong = upward_imports(&source.module, &text);
        assert!(wrong.is_empty(), "{}: {}", source.path.display(), wrong.join("; "));
        checked += 1;
    }
    assert!(checked > LAYERS.len(), "only {checked} files were found");
}

#[test]
fn every_module_has_a_layer() {
    for source in sources_below("src") {
        assert!(source.is_crate_root() || layer_of(&source.module[0]).is_some(), "{}", source.path.display());
    }
}

#[test]
fn binary_and_labs_only_use_the_public_api() {
    const MAINS: [[&str; 2]; 3] = [["cli", "main"], ["cli", "main_of"], ["cli", "main_of_raftlab"]];
    for source in submissions().into_iter().chain(sources_below("src")) {
        let is_main = source.path.ends_with("main.rs");
        for path in paths_from("raftlab", &tokens(&source.text)) {
            let is_door = path[0] == "api" || (is_main && MAINS.iter().any(|main| path == *main));
            assert!(is_door, "{} names raftlab::{}", source.path.display(), path.join("::"));
        }
    }
}

#[test]
fn only_report_and_cli_print() {
    for source in sources_below("src").into_iter().chain(submissions()) {
        let may_print = PRINTERS.contains(&source.module.first().map_or("", String::as_str))
            || source.module == ["workflow", "output"];
        let printing = printing(&source.text);
        assert!(may_print || printing.is_empty(), "{}: {}", source.path.display(), printing.join(", "));
    }
}

#[test]
fn no_folder_has_more_than_25_files() {
    let mut folders = vec![Path::new(env!("CARGO_MANIFEST_DIR")).join("src")];
    while let Some(folder) = folders.pop() {
        let entries = fs::read_dir(&folder).expect("the folder can be read").flatten().map(|entry| entry.path());
        let (inner, files): (Vec<PathBuf>, Vec<PathBuf>) = entries.partition(|path| path.is_dir());
        assert!(
            files.len() <= 25,
            "{} has {} files; move those of one subject to a folder",
            folder.display(),
            files.len()
        );
        folders.extend(inner);
    }
}

/// `tests/golang` breaks the rules in the folder `go`.
#[test]
fn every_rule_is_tested_in_its_file_or_by_an_impostor() {
    let impostors = include_str!("rules.rs");
    let name = regex::Regex::new(r#"const RULE: &str = ("[^"]+")"#).expect("valid regex");
    for source in
        sources_below("src/oracle/rules").iter().filter(|source| source.module.len() == 2 && source.module[0] != "go")
    {
        let has_impostor =
            name.captures(&source.text).is_some_and(|found| impostors.contains(&format!("rule: {}", &found[1])));
        assert!(source.text.contains("#[test]") || has_impostor, "{} needs a test", source.path.display());
    }
}

/// A source file, and the path of its module.
struct Source {
    path: PathBuf,
    module: Vec<String>,
    text: String,
}

impl Source {
    fn is_crate_root(&self) -> bool {
        self.module.is_empty()
    }

    fn is_module_head(&self) -> bool {
        self.path.ends_with("mod.rs")
    }
}

/// Returns the sources that only use the public API: the reference and the skeleton.
fn submissions() -> Vec<Source> {
    ["labs/reference/src", "labs/skeleton/src"].into_iter().flat_map(sources_below).collect()
}

/// Returns all sources below a folder of the repository.
fn sources_below(folder: &str) -> Vec<Source> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join(folder);
    let mut sources = Vec::new();
    let mut folders = vec![root.clone()];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(&folder).expect("the folder can be read") {
            let path = entry.expect("the folder can be read").path();
            if path.is_dir() {
                folders.push(path);
            } else if path.extension().is_some_and(|ending| ending == "rs") {
                let module = module_of(path.strip_prefix(&root).expect("it is below the root"));
                let text = fs::read_to_string(&path).expect("the source can be read");
                sources.push(Source { path, module, text });
            }
        }
    }
    sources
}

/// Returns the path of a file's module. `net/rules/cut.rs` is `net::rules::cut`, and `net/mod.rs` is `net`. For
/// `lib.rs` and `main.rs`, the path is empty.
fn module_of(path: &Path) -> Vec<String> {
    let mut module: Vec<String> = path.iter().map(|part| part.to_string_lossy().into_owned()).collect();
    let file = module.pop().unwrap_or_default();
    match file.strip_suffix(".rs") {
        Some("mod" | "lib" | "main") | None => {}
        Some(name) => module.push(name.to_owned()),
    }
    module
}

fn layer_of(module: &str) -> Option<u32> {
    LAYERS.iter().find(|(name, _)| *name == module).map(|(_, layer)| *layer)
}

/// Returns a message for each import in the source of `module` that is not allowed.
fn upward_imports(module: &[String], text: &str) -> Vec<String> {
    let own = layer_of(&module[0]);
    let imported = roots_of_crate(module.len(), &tokens(text));
    imported
        .into_iter()
        .filter(|other| *other != module[0] && layer_of(other).is_none_or(|other| own.is_none_or(|own| other >= own)))
        .map(|other| format!("`{}` must not import `{other}`", module[0]))
        .collect()
}

/// Returns the first segments of all paths that start at the crate's root. Such a path starts with `crate`, or with
/// enough `super`s to leave all inline modules and the file's module. `depth` is the depth of the file's module.
fn roots_of_crate(depth: usize, tokens: &[String]) -> Vec<String> {
    let mut roots: Vec<String> = paths_from("crate", tokens).into_iter().map(|path| path[0].clone()).collect();
    // For every open brace, whether it belongs to an inline module.
    let mut braces: Vec<bool> = Vec::new();
    let mut at = 0;
    while at < tokens.len() {
        match tokens[at].as_str() {
            "{" => braces.push(at >= 2 && tokens[at - 2] == "mod"),
            "}" => drop(braces.pop()),
            "super" => {
                let steps = tokens[at..].chunks(2).take_while(|pair| *pair == ["super", "::"]).count();
                let inline = braces.iter().filter(|is_module| **is_module).count();
                if steps >= depth + inline {
                    roots.extend(tree(&tokens[at + 2 * steps..]).into_iter().map(|path| path[0].clone()));
                }
                at += 2 * steps.saturating_sub(1);
            }
            _ => {}
        }
        at += 1;
    }
    roots
}

/// Returns all paths that start with `root::`, without that prefix.
fn paths_from(root: &str, tokens: &[String]) -> Vec<Vec<String>> {
    let starts = (0..tokens.len().saturating_sub(2)).filter(|at| tokens[*at] == root && tokens[*at + 1] == "::");
    starts.flat_map(|at| tree(&tokens[at + 2..])).collect()
}

/// Returns the paths of a use tree: a single path, or all paths in its braces.
fn tree(tokens: &[String]) -> Vec<Vec<String>> {
    let Some(first) = tokens.first() else { return Vec::new() };
    if first != "{" {
        let segments = tokens.chunks(2).scan(true, |goes_on, pair| {
            let segment = goes_on.then(|| pair[0].clone());
            *goes_on = pair.get(1).is_some_and(|next| next == "::");
            segment
        });
        return vec![segments.take_while(|segment| segment != "{").collect()];
    }
    let mut paths = Vec::new();
    let mut depth = 0;
    for (at, token) in tokens.iter().enumerate() {
        match token.as_str() {
            "{" => depth += 1,
            "}" => depth -= 1,
            _ => {}
        }
        if depth == 0 {
            break;
        }
        if depth == 1 && (token == "{" || token == ",") && tokens.get(at + 1).is_some_and(|next| next != "}") {
            paths.extend(tree(&tokens[at + 1..]));
        }
    }
    paths
}

/// Returns every name in a source that prints.
fn printing(text: &str) -> Vec<String> {
    let tokens = tokens(text);
    let is_printing = |at: &usize| match tokens[*at].as_str() {
        "stdout" | "stderr" => is_own_stream(&tokens, *at),
        // Functions can have the name of the macro.
        "print" => tokens.get(at + 1).is_some_and(|next| next == "!"),
        token => PRINTING.contains(&token),
    };
    (0..tokens.len()).filter(is_printing).map(|at| tokens[at].clone()).collect()
}

/// Returns whether `stdout` or `stderr` refers to this process. Child processes have fields and methods with the same
/// names.
fn is_own_stream(tokens: &[String], at: usize) -> bool {
    let before = |token: &str| at > 0 && tokens[at - 1] == token;
    let is_called = tokens.get(at + 1).is_some_and(|next| next == "(") && !before(".");
    let statement = tokens[..at].iter().rev().find(|token| ["use", ";"].contains(&token.as_str()));
    is_called || before("::") || statement.is_some_and(|token| token == "use")
}

/// Splits a source into words, `::`s and single characters. Omits comments, strings and whitespace.
fn tokens(text: &str) -> Vec<String> {
    let mut tokens = Vec::new();
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let len = if let Some(len) = ignored(rest) {
            len
        } else {
            let len = token_len(rest, first);
            if !first.is_whitespace() {
                tokens.push(rest[..len].to_owned());
            }
            len
        };
        rest = &rest[len..];
    }
    tokens
}

fn token_len(rest: &str, first: char) -> usize {
    let is_word = |sign: char| sign.is_alphanumeric() || sign == '_';
    if is_word(first) {
        rest.find(|sign| !is_word(sign)).unwrap_or(rest.len())
    } else if rest.starts_with("::") {
        2
    } else {
        first.len_utf8()
    }
}

/// Returns the length of the comment, string or character literal at the start of `rest`, or none if `rest` starts
/// with code.
fn ignored(rest: &str) -> Option<usize> {
    if rest.starts_with("//") {
        return Some(rest.find('\n').unwrap_or(rest.len()));
    }
    if rest.starts_with("/*") {
        return Some(block_comment(rest));
    }
    let raw = rest.strip_prefix("br").or_else(|| rest.strip_prefix('r'));
    if let Some(raw) = raw {
        let signs = raw.len() - raw.trim_start_matches('#').len();
        if raw[signs..].starts_with('"') {
            let end = format!("\"{}", "#".repeat(signs));
            let start = rest.len() - raw.len() + signs + 1;
            return Some(rest[start..].find(&end).map_or(rest.len(), |len| start + len + end.len()));
        }
    }
    if rest.starts_with('"') {
        return Some(quoted(rest, '"'));
    }
    // This is a character literal if an escape follows, or if the quote is closed after one character. Otherwise, it
    // is a lifetime.
    let mut signs = rest.strip_prefix('\'')?.chars();
    let is_character = signs.next() == Some('\\') || signs.next() == Some('\'');
    is_character.then(|| quoted(rest, '\''))
}

/// Returns the length of a block comment. Block comments can be nested.
fn block_comment(rest: &str) -> usize {
    let mut depth = 0;
    for (at, _) in rest.char_indices() {
        if rest[at..].starts_with("/*") {
            depth += 1;
        } else if at > 1 && rest[..at].ends_with("*/") {
            depth -= 1;
            if depth == 0 {
                return at;
            }
        }
    }
    rest.len()
}

fn quoted(rest: &str, quote: char) -> usize {
    let mut escaped = false;
    for (at, sign) in rest.char_indices().skip(1) {
        match sign {
            _ if escaped => escaped = false,
            '\\' => escaped = true,
            sign if sign == quote => return at + 1,
            _ => {}
        }
    }
    rest.len()
}

mod the_check_itself {
    use super::*;

    /// Returns the number of forbidden imports in a file of `sim`.
    fn found(text: &str) -> usize {
        upward_imports(&["sim".to_owned(), "task".to_owned()], text).len()
    }

    #[test]
    fn finds_upward_and_sibling_imports() {
        for text in [
            "use crate::net::Network;",
            "use crate::{base::Instant, net::{Network, Service}};",
            "fn f() -> crate::runner::Run { todo!() }",
            "use super::super::net::Network;",
            "mod tests { use super::super::super::cluster; }",
            "fn f() { let _ = '\"'; crate::cli::main() } // \"",
            "fn f<'a>(x: &'a str) -> &'a str { crate::cli::x(x) }",
            "use crate::unheard_of;",
            "use crate as everything; use crate::*;",
        ] {
            assert_eq!(found(text), 1, "{text}");
        }
        assert_eq!(found("use crate::{net, disk}; use crate::api::{Ctx, Peers};"), 3);
        assert_eq!(upward_imports(&["net".to_owned()], "use crate::disk::Persister;").len(), 1, "a sibling");
        assert_eq!(upward_imports(&["net".to_owned()], "use super::disk::Persister;").len(), 1, "by its other name");
    }

    #[test]
    fn accepts_legal_imports_comments_and_strings() {
        for text in [
            "use crate::base::{Clock, Instant}; use crate::trace::Digest;",
            "use crate::sim::Limits; use super::timer::Timers; pub(crate) fn f() {}",
            "mod tests { use super::super::timer; use super::*; } use super::timer;",
            "/// See [`crate::runner`].\n// use crate::net;\n/* use crate::net; /* crate::cli */ crate::net */",
            "const TEXT: &str = \"use crate::net;\\\" crate::net\";",
            "const TEXT: &str = r#\"\" crate::net\"#;",
            "fn f(mycrate: ()) { mycrate::net::x() }",
        ] {
            assert_eq!(found(text), 0, "{text}");
        }
    }

    #[test]
    fn finds_code_that_prints() {
        for text in [
            "println!(\"x\")",
            "std::io::stderr().write_all(x)",
            "use std::io::{self, stdout};",
            "use x; stdout().lock()",
            "let out = io::stdout;",
        ] {
            assert_eq!(printing(text).len(), 1, "{text}");
        }
        for text in [
            "// println!\nlet stdout_len = \"stdout\"; fingerprint()",
            "use std::io; cargo.stdout(Stdio::piped()).stderr(file); child.stdout.take()",
            "struct Process { stdout: Drain<ChildStdout> } let (stdout, stderr) = x;",
        ] {
            assert!(printing(text).is_empty(), "{text}");
        }
    }

    #[test]
    fn reads_use_trees() {
        let paths = paths_from("raftlab", &tokens("use raftlab::{api::{Ctx, Peers}, cli::main}; raftlab::lab::Lab"));
        assert_eq!(paths, [&["api"][..], &["cli", "main"], &["lab", "Lab"]]);
    }
}
