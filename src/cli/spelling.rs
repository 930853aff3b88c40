//! Other ways to type the arguments of `raftlab test`, `check` and `watch`.

use std::ffi::OsString;
use std::sync::LazyLock;

use clap::Args as _;

use super::args::TestArgs;
use crate::workflow::error::Failed;
use crate::workflow::output;

/// What becomes of an argument of `go test`.
enum Counterpart {
    Option(&'static str),
    /// raftlab does this anyway.
    Default,
    /// The flag and its value are left out, for this reason.
    Needless(&'static str),
    /// With what to do instead.
    Missing(&'static str),
}

fn counterpart(command: &str, name: &str) -> Option<Counterpart> {
    use Counterpart::{Default, Missing, Needless};
    let is_watch = command == "watch";
    Some(match name {
        "-race" | "./..." | "." => Default,
        "-failfast" if is_watch => Default,
        "-count" if is_watch => Needless("`watch` goes on until a run fails"),
        "-json" | "-cover" | "-coverprofile" | "-v" if is_watch => Missing("use it with `raftlab check`"),
        "-run" => Counterpart::Option("--filter"),
        "-count" => Counterpart::Option("--iterations"),
        "-failfast" => Counterpart::Option("--fail-fast"),
        "-parallel" | "-p" => Counterpart::Option("--jobs"),
        "-json" => Counterpart::Option("--message-format=json"),
        "-cover" | "-coverprofile" => Counterpart::Option("--coverage"),
        "-timeout" => Needless("each test has the course's limit, in virtual time. --time-budget limits real time"),
        "-cpu" | "-shuffle" => Needless("the seed decides in which order goroutines run"),
        "-vet" => Needless("raftlab runs `go vet` after a failure"),
        "-list" => Missing("`raftlab list` shows the tests"),
        "-skip" => Missing("name the parts or tests that you want, or select them with -run"),
        "-short" => Missing("-count=1 runs each test once"),
        "-covermode" | "-coverpkg" => Missing("-cover notes which statements of your packages have run"),
        "-bench" | "-benchmem" | "-cpuprofile" | "-memprofile" | "-trace" | "-fuzz" | "-tags" => {
            Missing("raftlab has nothing like it")
        }
        _ => return None,
    })
}

/// Returns the arguments of a command line, with raftlab's options instead of those of `go test`.
pub(super) fn arguments(mut typed: impl Iterator<Item = OsString>) -> Result<Vec<OsString>, Failed> {
    let mut all: Vec<OsString> = typed.by_ref().take(1).collect();
    let mut command = String::new();
    while let Some(argument) = typed.next() {
        let text = argument.to_str().unwrap_or_default();
        let (name, value) = text.split_once('=').map_or((text, None), |(name, value)| (name, Some(value)));
        let is_value = all.last().is_some_and(takes_text);
        if command.is_empty() && !is_value && !text.starts_with('-') {
            text.clone_into(&mut command);
        }
        let is_for_go = matches!(&*command, "test" | "check" | "watch") && !is_value && !all.contains(&"--".into());
        match counterpart(&command, name).filter(|_| is_for_go) {
            None => all.push(argument),
            Some(Counterpart::Option(own)) => {
                // The file of --coverage is optional, so it needs its `=`.
                let value = value.map(OsString::from).or_else(|| (name == "-coverprofile").then(|| typed.next())?);
                let parts: Vec<OsString> = std::iter::once(own.into()).chain(value).collect();
                all.push(parts.join("=".as_ref()));
            }
            Some(Counterpart::Default) => {}
            Some(Counterpart::Needless(reason)) => {
                if value.is_none() {
                    typed.next();
                }
                output::note(&format!("{name} is left out: {reason}"));
            }
            Some(Counterpart::Missing(advice)) => {
                return Err(Failed::usage(format!("`raftlab {command}` lacks the flag {name} of `go test`; {advice}")));
            }
        }
    }
    Ok(all)
}

/// Returns whether an argument is an option whose value follows, such as the `.` of `--go .`.
fn takes_text(argument: &OsString) -> bool {
    static OPTIONS: LazyLock<Vec<String>> = LazyLock::new(|| {
        let test = TestArgs::augment_args(clap::Command::new("test"));
        let options =
            test.get_arguments().filter(|option| option.get_action().takes_values() && !option.is_require_equals_set());
        let names = options.flat_map(|option| {
            [option.get_long().map(|long| format!("--{long}")), option.get_short().map(|short| format!("-{short}"))]
        });
        names.flatten().collect()
    });
    argument == "--color" || OPTIONS.iter().any(|option| argument == option.as_str())
}

/// Splits lists such as `2A,2B`.
pub(super) fn split_lists(names: &[String]) -> Vec<String> {
    names.iter().flat_map(|list| list.trim_matches([',', ' ']).split(',')).map(|name| name.trim().to_owned()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn translated(line: &str) -> String {
        match arguments(format!("raftlab {line}").split(' ').map(OsString::from)) {
            Ok(all) => all[1..].join(" ".as_ref()).display().to_string(),
            Err(failed) => failed.message,
        }
    }

    #[test]
    fn flags_of_go_test_are_translated_or_explained() {
        assert_eq!(translated("check -v -run 3A -count=1 -race ./..."), "check -v --filter 3A --iterations=1");
        assert_eq!(translated("test -timeout 9m -json -coverprofile c"), "test --message-format=json --coverage=c");
        assert_eq!(translated("--color never watch -run . -count 1"), "--color never watch --filter .");
        assert!(translated("test -list .").contains("`raftlab list`"));
        for unchanged in ["test --go . --baseline . -j2", "grep test .", "test -- -run"] {
            assert_eq!(translated(unchanged), unchanged);
        }
    }
}
