//! Other ways to type the arguments of `raftlab test`, `check` and `watch`.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::sync::LazyLock;

use clap::Args as _;

use crate::commands::test::args::TestArgs;
use crate::project::error::CommandError;
use crate::report::console;

/// What becomes of a flag of `go test`.
enum FlagTranslation {
    /// An option with a value.
    Option(&'static str),
    /// An option without a value. The flag can have a boolean one.
    Switch(&'static str),
    /// raftlab does this anyway. It cannot follow a `=false`, for this reason.
    Default(&'static str),
    /// The flag and its value are left out, for this reason.
    Needless(&'static str),
    /// With what to do instead.
    Missing(&'static str),
}

fn counterpart(command: &str, name: &str) -> Option<FlagTranslation> {
    use FlagTranslation::{Default, Missing, Needless, Switch};
    const UNTIL_FAILURE: &str = "`watch` goes on until a run fails";
    let is_watch = command == "watch";
    Some(match name {
        "race" => Default("--rules all,-data-race turns the race detector off"),
        "failfast" if is_watch => Default(UNTIL_FAILURE),
        "count" if is_watch => Needless(UNTIL_FAILURE),
        "json" | "cover" | "coverprofile" | "v" if is_watch => Missing("use it with `raftlab check`"),
        "v" => Switch("--verbose"),
        "run" => FlagTranslation::Option("--filter"),
        "count" => FlagTranslation::Option("--iterations"),
        "failfast" => Switch("--fail-fast"),
        "parallel" | "p" => FlagTranslation::Option("--jobs"),
        "json" => Switch("--message-format=json"),
        "cover" => Switch(COVERAGE),
        "coverprofile" => FlagTranslation::Option(COVERAGE),
        "timeout" => Needless("each test has the course's limit, in virtual time. --time-budget limits real time"),
        "cpu" | "shuffle" => Needless("the seed decides in which order goroutines run"),
        "vet" => Needless("raftlab runs `go vet` after a failure"),
        "list" => Missing("`raftlab list` shows the tests"),
        "skip" => Missing("name the parts or tests that you want, or select them with -run"),
        "short" => Missing("-count=1 runs each test once"),
        "covermode" | "coverpkg" => Missing("-cover notes which statements of your packages have run"),
        "bench" | "benchmem" | "cpuprofile" | "memprofile" | "trace" | "fuzz" | "tags" => {
            Missing("raftlab has nothing like it")
        }
        _ => return None,
    })
}

const COVERAGE: &str = "--coverage";

/// A flag as Go's package `flag` reads it: with one or two dashes, and perhaps with `=` and a value.
struct GoTestFlag<'a> {
    /// As the user has typed it, without the value.
    typed: &'a str,
    /// Without the dashes, and without the `test.` that a compiled test needs.
    name: &'a str,
    value: Option<&'a str>,
}

impl GoTestFlag<'_> {
    fn of(text: &str) -> Option<GoTestFlag<'_>> {
        let (typed, value) = text.split_once('=').map_or((text, None), |(typed, value)| (typed, Some(value)));
        let name = typed.strip_prefix("--").or_else(|| typed.strip_prefix('-'))?;
        Some(GoTestFlag { typed, name: name.strip_prefix("test.").unwrap_or(name), value })
    }

    fn is_on(&self) -> Result<bool, CommandError> {
        match self.value {
            None | Some("1" | "t" | "T" | "true" | "TRUE" | "True") => Ok(true),
            Some("0" | "f" | "F" | "false" | "FALSE" | "False") => Ok(false),
            Some(other) => {
                Err(CommandError::usage(format!("{} can be `true` or `false`, but not `{other}`", self.typed)))
            }
        }
    }

    /// Returns its value, which can be the next argument.
    fn value(&self, rest: &mut impl Iterator<Item = OsString>) -> Result<OsString, CommandError> {
        let value = self.value.map(OsString::from).or_else(|| rest.next());
        value.ok_or_else(|| CommandError::usage(format!("{0} needs a value, as in {0}=VALUE", self.typed)))
    }
}

/// raftlab's options for the flags of `go test`. As in Go, a repeated flag replaces the earlier one.
#[derive(Default)]
struct TranslatedFlags {
    switches: BTreeSet<&'static str>,
    values: BTreeMap<&'static str, OsString>,
}

impl TranslatedFlags {
    fn add(
        &mut self,
        command: &str,
        flag: &GoTestFlag<'_>,
        counterpart: FlagTranslation,
        rest: &mut impl Iterator<Item = OsString>,
    ) -> Result<(), CommandError> {
        let typed = flag.typed;
        match counterpart {
            FlagTranslation::Option(own) => _ = self.values.insert(own, flag.value(rest)?),
            FlagTranslation::Switch(own) if flag.is_on()? => _ = self.switches.insert(own),
            FlagTranslation::Switch(own) => _ = self.switches.remove(own),
            FlagTranslation::Default(_) if flag.is_on()? => {}
            FlagTranslation::Default(reason) => console::note(&format!("{typed}=false is left out: {reason}")),
            FlagTranslation::Needless(reason) => {
                flag.value(rest)?;
                console::note(&format!("{typed} is left out: {reason}"));
            }
            FlagTranslation::Missing(advice) => {
                return Err(CommandError::usage(format!(
                    "`raftlab {command}` lacks the flag {typed} of `go test`; {advice}"
                )));
            }
        }
        Ok(())
    }

    /// The values come last, so that the file of `-coverprofile` replaces that of `-cover`.
    fn options(self) -> impl Iterator<Item = OsString> {
        let values = self.values.into_iter().map(|(own, value)| [own.into(), value].join("=".as_ref()));
        self.switches.into_iter().map(OsString::from).chain(values)
    }
}

/// Returns the arguments of a command line, with raftlab's options instead of the flags of `go test`.
pub(super) fn arguments(mut typed: impl Iterator<Item = OsString>) -> Result<Vec<OsString>, CommandError> {
    let mut all: Vec<OsString> = typed.by_ref().take(1).collect();
    let mut command = String::new();
    let mut translated = TranslatedFlags::default();
    while let Some(argument) = typed.next() {
        let text = argument.to_str().unwrap_or_default();
        if text == "--" {
            all.extend(translated.options().chain([argument]).chain(typed));
            return Ok(all);
        }
        let is_value = all.last().is_some_and(takes_text);
        if command.is_empty() && !is_value && !text.starts_with('-') {
            text.clone_into(&mut command);
        }
        if is_value || !matches!(&*command, "test" | "check" | "watch") {
            all.push(argument);
        } else if let Some(flag) = GoTestFlag::of(text)
            && let Some(counterpart) = counterpart(&command, flag.name)
        {
            translated.add(&command, &flag, counterpart, &mut typed)?;
        } else if !matches!(text, "." | "./" | "./...") {
            all.push(argument);
        }
    }
    all.extend(translated.options());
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
        assert_eq!(translated("check -v -run 3A -count=1 -race ./..."), "check --verbose --filter=3A --iterations=1");
        assert_eq!(translated("test -timeout 9m -json -coverprofile c"), "test --message-format=json --coverage=c");
        assert_eq!(translated("--color never watch -run . -count 1"), "--color never watch --filter=.");
        assert!(translated("test -list .").contains("`raftlab list`"));
        for unchanged in ["test --go . --baseline . -j2", "grep test .", "test -- -run"] {
            assert_eq!(translated(unchanged), unchanged);
        }
    }

    #[test]
    fn flags_are_read_like_those_of_go() {
        for (typed, meant) in [
            ("--race --run 3A --count=1", "--filter=3A --iterations=1"),
            ("-v=true -failfast=T", "--fail-fast --verbose"),
            ("-v -json=1 -v=false", "--message-format=json"),
            ("-test.run=3A -test.v --test.count 2", "--verbose --filter=3A --iterations=2"),
            ("-run 3A ./raft1 -run -race", "./raft1 --filter=-race"),
            ("-coverprofile c -cover", "--coverage --coverage=c"),
            ("-count 2 -- -run", "--iterations=2 -- -run"),
        ] {
            assert_eq!(translated(&format!("test {typed}")), format!("test {meant}"));
        }
        assert_eq!(translated("test -v=yes"), "-v can be `true` or `false`, but not `yes`");
        assert_eq!(translated("test --run"), "--run needs a value, as in --run=VALUE");
        assert!(translated("test --short").contains("lacks the flag --short"));
    }

    #[test]
    fn no_own_option_is_taken_for_a_flag_of_go() {
        let test = TestArgs::augment_args(clap::Command::new("test"));
        let watch = crate::commands::watch::args::WatchArgs::augment_args(clap::Command::new("watch"));
        for long in test.get_arguments().chain(watch.get_arguments()).filter_map(clap::Arg::get_long) {
            assert!(counterpart("test", long).is_none(), "--{long}");
        }
    }
}
