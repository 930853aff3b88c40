//! Follows a guide of the manual as its reader would.
//!
//! A line `$ COMMAND` in an indented block is a command, and the rest of the block is its output. A block `diff` changes the file
//! that its first line names. A block `toml` is written to the file that its first line names.

use std::fs;
use std::path::Path;

use regex::Regex;

use super::Ended;

/// Runs the commands of a page with `shell`, and changes its files in `folder`. Returns the exit code of each command.
pub(crate) fn follow(page: &str, folder: &Path, shell: impl Fn(&str) -> Ended) -> Vec<i32> {
    let mut lines = page.lines().peekable();
    let mut codes = Vec::new();
    while let Some(line) = lines.next() {
        if let Some(command) = line.strip_prefix("    $ ") {
            let is_output = |line: &&str| line.is_empty() || line.starts_with("    ") && !line.starts_with("    $ ");
            let sample: Vec<&str> = std::iter::from_fn(|| lines.next_if(is_output)).collect();
            let ended = shell(&format!("raftlab() {{ \"$PROGRAM\" \"$@\"; }}; {command} 2>&1"));
            assert_prints(command, &sample.join("\n"), ended.text());
            codes.push(ended.code.expect("no signal has ended it"));
        } else if let Some(language @ ("diff" | "toml")) = line.strip_prefix("```") {
            let block: Vec<&str> = lines.by_ref().take_while(|line| *line != "```").collect();
            let file = folder.join(block[0].strip_prefix("# ").expect("the block names its file"));
            let text = if language == "diff" { changed(&file, &block[1..]) } else { block.join("\n") };
            fs::write(file, text).expect("it can be written");
        }
    }
    codes
}

/// Returns the text of a file after a change. `diff` must fit exactly one place.
fn changed(file: &Path, diff: &[&str]) -> String {
    let without = |sign: char| -> String {
        diff.iter().filter(|line| !line.starts_with(sign)).map(|line| format!("{}\n", &line[1..])).collect()
    };
    let (before, after) = (without('+'), without('-'));
    let text = fs::read_to_string(file).expect("it is text");
    assert_eq!(text.matches(&before).count(), 1, "{} must have this once:\n{before}", file.display());
    text.replace(&before, &after)
}

fn assert_prints(command: &str, sample: &str, printed: &str) {
    let printed = printed.replace(env!("CARGO_BIN_EXE_raftlab"), "raftlab");
    assert!(sample.contains(char::is_alphanumeric), "the page must show what `{command}` prints");
    if let Some(piece) = missing_piece(sample, &printed) {
        panic!("the page has\n{piece}\nbut `{command}` prints\n{printed}");
    }
}

/// Returns the first piece of a sample that the output lacks. `…` separates the pieces, and stands for anything. A page uses it
/// for all that varies, such as real time. Otherwise, only white space may differ.
pub(crate) fn missing_piece<'a>(sample: &'a str, printed: &str) -> Option<&'a str> {
    let printed = tokens(printed);
    let mut rest = &printed[..];
    for piece in sample.split('…').filter(|piece| !piece.trim().is_empty()) {
        let wanted = tokens(piece);
        let Some(place) = rest.windows(wanted.len()).position(|found| found == wanted) else { return Some(piece) };
        rest = &rest[place + wanted.len()..];
    }
    None
}

/// Splits a text into whole numbers, words and signs, so that `5` matches neither `15` nor `5.5`.
fn tokens(text: &str) -> Vec<&str> {
    let token = Regex::new(r"-?\d+([.,]\d+)*|\w+|\S").expect("it is a pattern");
    token.find_iter(text).map(|found| found.as_str()).collect()
}
