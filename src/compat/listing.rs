//! Lists files in Go for programs that have no parser for them. raftlab itself asks Go's.

use std::path::Path;
use std::sync::LazyLock;

use regex::Regex;

use crate::sources::{Declaration, Listing, Syntax};

static HEAD: LazyLock<Regex> = LazyLock::new(|| pattern(r"^\s*func\s+(?:\([^)]*\)\s*)?(\w+)\s*[(\[]|^type\s+(\S+)"));
static BRANCH: LazyLock<Regex> = LazyLock::new(|| pattern(r"\b(if|else|case|default)\b|\bfor\s+[^{\s]"));
static EXIT: LazyLock<Regex> = LazyLock::new(|| pattern(r"\b(return|continue|break|goto)\b"));
static LOGGING: LazyLock<Regex> = LazyLock::new(|| pattern(r"(?i)print|debug|\blog\w*\.|logf|lock\(\)"));

fn pattern(text: &str) -> Regex {
    Regex::new(text).expect("the pattern is valid")
}

impl Listing {
    /// Creates the listing of Go files below `folder`. Each has a name, a text, and this text without comments and strings.
    pub fn of_go(folder: &Path, files: impl Iterator<Item = (String, String, String)>) -> Listing {
        let described = files.map(|(name, text, code)| {
            let syntax = guessed_syntax(&code);
            (name, text, code, syntax)
        });
        Listing::of_described(folder, described)
    }
}

/// Finds what the released methods of `Line` need: the declarations, their sizes, and the guarded lines.
fn guessed_syntax(code: &str) -> Syntax {
    let mut syntax = Syntax::default();
    // For each open block, whether it is a branch.
    let mut blocks: Vec<bool> = vec![];
    let mut is_pending = false;
    let mut has_exit = false;
    for (number, line) in (1..).zip(code.lines()) {
        if let Some(head) = HEAD.captures(line) {
            let name = head.get(1).or(head.get(2)).map_or("", |name| name.as_str()).to_owned();
            let is_function = head.get(1).is_some();
            syntax.declarations.push(Declaration { name, is_function, first: number, ..Declaration::default() });
            (blocks, is_pending, has_exit) = (vec![], false, false);
        }
        let Some(declaration) = syntax.declarations.last_mut() else { continue };
        declaration.last = number;
        syntax.lines.entry(number).or_default().is_guarded =
            has_exit || blocks.contains(&true) || BRANCH.is_match(line);
        if number == declaration.first {
            continue;
        }
        declaration.size += usize::from(line.contains(char::is_alphanumeric) && !LOGGING.is_match(line));
        is_pending |= BRANCH.is_match(line);
        for brace in line.matches(['{', '}']) {
            if brace == "{" { blocks.push(is_pending) } else { _ = blocks.pop() }
        }
        has_exit |=
            EXIT.is_match(line) && (is_pending || blocks.contains(&true)) || line.trim_start().starts_with("case ");
        is_pending &= !line.contains('{');
    }
    syntax
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_know_their_function_and_whether_it_has_decided() {
        const TEXT: &str = "package raft\ntype Log struct {\n\tbase int\n}\nfunc (rf *Raft) set(role int) {\n\trf.role = role\n}\n\
            func (rf *Raft) vote(ok bool) {\n\trf.a = 1\n\tif ok &&\n\t\trf.b {\n\t\trf.c = 1\n\t}\n\trf.d = 1\n\
            \tif !ok {\n\t\treturn\n\t}\n\trf.e = 1\n}\n";
        let file = ("raft/a.go".to_owned(), TEXT.to_owned(), TEXT.to_owned());
        let listing = Listing::of_go(Path::new("/"), [file].into_iter());
        let line = |number: u32| listing.line(&format!("raft/a.go:{number}")).expect("there is such a line");
        assert_eq!([3, 6, 9].map(|number| line(number).function), ["Log", "set", "vote"]);
        assert_eq!([6, 9, 12, 14, 18].map(|number| line(number).is_guarded()), [false, false, true, false, true]);
        assert_eq!([6, 9].map(|number| line(number).is_in_helper()), [true, false]);
        assert_eq!(listing.declaration("raft", "vote").as_deref(), Some("raft/a.go:8"));
    }
}
