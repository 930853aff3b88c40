//! The text of a submission's files, so that reports can show its lines.
//!
//! A place comes from the submission, which can invent any. So a listing only looks in memory, and never opens a file.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock};

use regex::Regex;

use super::Source;
use super::line::{Line, pattern};

static HEAD: LazyLock<Regex> = LazyLock::new(|| pattern(r"^\s*func\s+(?:\([^)]*\)\s*)?(\w+)\s*[(\[]|\bfn\s+(\w+)"));

fn in_repository(folder: &Path) -> PathBuf {
    let folder = Path::new(".").join(folder).canonicalize().unwrap_or_default();
    let top = folder.ancestors().find(|top| top.is_absolute() && top.join(".git").exists());
    top.and_then(|top| folder.strip_prefix(top).ok()).map(Path::to_owned).unwrap_or_default()
}

/// The files of a submission, by their names in places such as `raft/raft.go:88`.
#[derive(Clone, Default, Debug)]
pub struct Listing {
    /// The folder to which the names are relative, from the top of its repository.
    folder: PathBuf,
    /// The same folder, as this process finds it.
    root: PathBuf,
    files: BTreeMap<String, Arc<File>>,
}

#[derive(Debug)]
struct File {
    text: String,
    /// The same lines without comments and strings.
    code: String,
}

impl Listing {
    /// Creates the listing of Go files below `folder`. Each has a name, a text, and this text without comments and strings.
    pub fn of_go(folder: &Path, files: impl Iterator<Item = (String, String, String)>) -> Listing {
        Listing {
            folder: in_repository(folder),
            root: folder.to_owned(),
            files: files.map(|(name, text, code)| (name, Arc::new(File { text, code }))).collect(),
        }
    }

    /// Creates the listing of a Rust package in `folder`.
    pub fn of_rust(folder: &Path, sources: Vec<Source>) -> Listing {
        let file = |Source { path, text }| {
            let code = text.lines().flat_map(|line| [line.split("//").next().unwrap_or(line), "\n"]).collect();
            (path.to_string_lossy().replace('\\', "/"), Arc::new(File { text, code }))
        };
        Listing {
            folder: in_repository(folder),
            root: folder.to_owned(),
            files: sources.into_iter().map(file).collect(),
        }
    }

    /// Returns the files of both listings, which have the same folder.
    #[must_use]
    pub fn and(mut self, other: &Listing) -> Listing {
        self.files.extend(other.files.clone());
        Listing { folder: other.folder.clone(), root: other.root.clone(), ..self }
    }

    /// Returns the names of all files.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.files.keys().map(String::as_str)
    }

    /// Returns the text of a file without comments.
    pub fn code(&self, name: &str) -> Option<&str> {
        Some(&self.files.get(name)?.code)
    }

    /// Returns the path of a file from the top of its Git repository, as GitHub needs it. Without one, returns its name.
    pub fn path_in_repository(&self, name: &str) -> String {
        self.folder.join(name).to_string_lossy().replace('\\', "/")
    }

    /// Returns the path of a file from the current folder, so that a terminal or an editor can open it.
    pub(crate) fn path_from_here(&self, name: &str) -> PathBuf {
        let (Ok(root), Ok(here)) = (dunce::canonicalize(&self.root), dunce::canonicalize(".")) else {
            return self.root.join(name);
        };
        let file = root.join(name);
        let mut way = PathBuf::new();
        for shared in here.ancestors().filter(|folder| folder.parent().is_some()) {
            match file.strip_prefix(shared) {
                Ok(below) => return way.join(below),
                Err(_) => way.push(".."),
            }
        }
        file
    }

    /// Returns the line at a place such as `raft/raft.go:88` or `src/log.rs:3:9`, or none if that is no line of the
    /// submission.
    pub fn line(&self, place: &str) -> Option<Line<'_>> {
        let (name, rest) = [".go:", ".rs:"].iter().find_map(|end| Some(place.split_at(place.rfind(end)? + 3)))?;
        let number: u32 = rest.split(':').nth(1)?.parse().ok()?;
        // Cargo names the files of a workspace's member from the workspace's folder.
        let is_end = |known: &String| name.ends_with(".rs") && name.ends_with(&format!("/{known}"));
        let (file, File { text, code }) = (self.files.get_key_value(name))
            .or_else(|| self.files.iter().find(|(known, _)| is_end(known)))
            .map(|(name, file)| (name, &**file))?;
        let at = (number as usize).checked_sub(1)?;
        let (text, lines) = (text.lines().nth(at)?, code.lines().collect::<Vec<_>>());
        let is_head = |line: &&str| HEAD.is_match(line) || line.starts_with("type ");
        let first = lines.get(..=at)?.iter().rposition(is_head).unwrap_or(at);
        let last = lines[at + 1..].iter().position(is_head).map_or(lines.len(), |after| at + 1 + after);
        let function = match HEAD.captures(lines[first]) {
            Some(head) => head.get(1).or(head.get(2)).map(|name| name.as_str()),
            None => lines[first].strip_prefix("type ").and_then(|rest| rest.split_whitespace().next()),
        };
        let (body, function) = (lines[first..last].to_vec(), function.unwrap_or_default());
        Some(Line { file, number, text, function, body, position: at - first })
    }

    /// Returns the place of the first function with this name, in a file whose name contains `folder`.
    pub fn declaration(&self, folder: &str, function: &str) -> Option<String> {
        let is_it = |line: &str| {
            HEAD.captures(line).is_some_and(|head| head.iter().flatten().any(|name| name.as_str() == function))
        };
        let is_within = |name: &str| name.starts_with(folder) || name.split('/').any(|part| part.starts_with(folder));
        let mut files = self.files.iter().filter(|(name, _)| is_within(name));
        files.find_map(|(name, file)| Some(format!("{name}:{}", file.code.lines().position(is_it)? + 1)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "package raft\ntype Log struct {\n\tbase int\n}\nfunc (rf *Raft) set(role int) {\n\trf.role = role\n}\n\
        func (rf *Raft) vote(ok bool) {\n\trf.a = 1\n\tif ok &&\n\t\trf.b {\n\t\trf.c = 1\n\t}\n\trf.d = 1\n\
        \tif !ok {\n\t\treturn\n\t}\n\trf.e = 1\n}\n";

    fn listing() -> Listing {
        Listing::of_go(Path::new("/"), [("raft/a.go".to_owned(), TEXT.to_owned(), TEXT.to_owned())].into_iter())
    }

    #[test]
    fn lines_know_their_function_and_whether_it_has_decided() {
        let listing = listing();
        let line = |number: u32| listing.line(&format!("raft/a.go:{number}")).expect("there is such a line");
        assert_eq!([3, 6, 9].map(|number| line(number).function), ["Log", "set", "vote"]);
        assert_eq!([6, 9, 12, 14, 18].map(|number| line(number).is_guarded()), [false, false, true, false, true]);
        assert_eq!([6, 9].map(|number| line(number).is_in_helper()), [true, false]);
        assert_eq!([6, 9].map(|number| line(number).is_in_setter()), [true, false]);
        assert_eq!(listing.declaration("raft", "vote").as_deref(), Some("raft/a.go:8"));
    }

    #[test]
    fn first_line_of_a_block_stands_for_its_bare_end() {
        let listing = listing();
        let telling = |number: u32| listing.line(&format!("raft/a.go:{number}")).expect("it exists").telling_place();
        assert_eq!([16, 18, 19].map(telling), ["raft/a.go:15", "raft/a.go:18", "raft/a.go:8"]);
    }

    #[test]
    fn invented_places_have_no_line() {
        for place in ["raft/a.go:0", "raft/a.go:20", "raft/a.go", "raft/a.go:x", "../raft/a.go:1", "/etc/passwd:1", ""]
        {
            assert!(listing().line(place).is_none(), "{place}");
        }
    }
}
