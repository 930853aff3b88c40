//! Follows a guide of the manual as its reader would.
//!
//! A line `$ COMMAND` in an indented block is a command, and the rest of the block is its output. A block `diff` changes the file
//! that its first line names. A block `toml` is written to the file that its first line names.

use std::fs;
use std::path::Path;

use regex::Regex;

use super::Ended;

/// Runs the commands of a page with `shell`, and changes its files in `folder`. Returns the number of commands.
pub(crate) fn follow(page: &str, folder: &Path, shell: impl Fn(&str) -> Ended) -> usize {
    let mut lines = page.lines().peekable();
    let mut commands = 0;
    while let Some(line) = lines.next() {
        if let Some(command) = line.strip_prefix("    $ ") {
            let is_output = |line: &&str| line.is_empty() || line.starts_with("    ") && !line.starts_with("    $ ");
            let sample: Vec<&str> = std::iter::from_fn(|| lines.next_if(is_output)).collect();
            let ended = shell(&format!("raftlab() {{ \"$PROGRAM\" \"$@\"; }}; {command} 2>&1"));
            assert_prints(command, &sample.join("\n"), ended.text());
            commands += 1;
        } else if let Some(language @ ("diff" | "toml")) = line.strip_prefix("```") {
            let block: Vec<&str> = lines.by_ref().take_while(|line| *line != "```").collect();
            let file = folder.join(block[0].strip_prefix("# ").expect("the block names its file"));
            let text = if language == "diff" { changed(&file, &block[1..]) } else { block.join("\n") };
            fs::write(file, text).expect("it can be written");
        }
    }
    commands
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

/// Asserts that the output has the sample's words in their order. `…` stands for anything. Servers, terms and times depend on
/// the version of Go, so numbers can differ.
fn assert_prints(command: &str, sample: &str, printed: &str) {
    let printed = printed.replace(env!("CARGO_BIN_EXE_raftlab"), "raftlab");
    let numbers = Regex::new(r"0x[0-9a-f]+|\d+").expect("it is a pattern");
    let words = |text: &str| numbers.replace_all(text, "0").split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(!sample.trim().is_empty(), "the page must show what `{command}` prints");
    let mut rest = &*words(&printed);
    for piece in sample.split('…').map(words) {
        let found = rest.split_once(&piece);
        (_, rest) = found.unwrap_or_else(|| panic!("the page has\n{piece}\nbut `{command}` prints\n{printed}"));
    }
}
