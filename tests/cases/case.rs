//! Reads the file of a case.

use regex::Regex;

use crate::expectation::Expectation;

/// The options that each command gets, unless its case has them. With several workers, timing would decide which runs
/// end before `--fail-fast` stops a campaign.
const DEFAULTS: [(&str, &str); 4] =
    [("--seed", "0x5eed"), ("-j", "1"), ("--color", "never"), ("--message-format", "json")];

/// How much of a report must stay as it is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Snapshot {
    None,
    Outline,
    OutlineAndScreen,
}

#[derive(Clone)]
pub(crate) struct Case {
    pub(crate) what: String,
    /// The folder of the reference, below the root of the repository.
    pub(crate) base: String,
    /// The name of a patch in the reference's folder `bugs`.
    pub(crate) bug: Option<String>,
    pub(crate) diff: String,
    /// The oldest version of Go that compiles the solution.
    pub(crate) go: String,
    /// The arguments of a command that runs first.
    pub(crate) before: Option<String>,
    /// The arguments of the command whose report is checked.
    pub(crate) command: String,
    pub(crate) snapshot: Snapshot,
    pub(crate) expectations: Vec<Expectation>,
    /// The first line after a rewrite, if that is known to move it.
    pub(crate) moved_line: Option<Expectation>,
}

impl Case {
    /// Returns the expectation of the header `at`.
    pub(crate) fn first_line(&self) -> Option<&Expectation> {
        self.expectations.iter().find(|expectation| matches!(expectation, Expectation::BeginsAt(_)))
    }

    /// Returns the same case with another seed for its main command.
    pub(crate) fn with_seed(&self, seed: u64) -> Case {
        let option = Regex::new(r"--seed[ =]\S+").expect("it is a pattern");
        Case { command: option.replace(&self.command, format!("--seed {seed}")).into_owned(), ..self.clone() }
    }

    pub(crate) fn parse(text: &str) -> Result<Case, String> {
        let (header, diff) = text.split_once("\n\n").unwrap_or((text, ""));
        let mut header = Header::parse(header)?;
        let what = header.take("what").ok_or("`what` is missing")?;
        let base = header.take("base").unwrap_or("labs/go");
        let bug = header.take("bug");
        let go = header.take("go").unwrap_or("1.22");
        let before = header.take("before");
        let subcommand = header.take("command").unwrap_or("test");
        let arguments = header.take("run").ok_or("`run` is missing")?;
        let snapshot = match header.take("snapshot") {
            None => Snapshot::Outline,
            Some("none") => Snapshot::None,
            Some("screen") => Snapshot::OutlineAndScreen,
            Some(other) => return Err(format!("`snapshot` is `{other}`, but can only be `none` or `screen`")),
        };

        let moved_line = header.take("rewritten").map(|place| Expectation::parse("at", place)).transpose()?;

        // All remaining lines must be expectations.
        let expectations = header.0.iter().map(|(key, value)| Expectation::parse(key, value));
        let expectations: Vec<Expectation> = expectations.collect::<Result<_, _>>()?;
        if !expectations.iter().any(|expectation| matches!(expectation, Expectation::Exit(_))) {
            return Err("`exit` is missing".into());
        }
        if bug.is_none() && diff.trim().is_empty() {
            return Err("there is neither a diff nor a `bug`".into());
        }

        let mut command = with_defaults(&format!("{subcommand} {arguments}"))?;
        if subcommand == "test" {
            command.push_str(" --traces none");
        }
        Ok(Case {
            what: what.into(),
            base: base.into(),
            bug: bug.map(String::from),
            diff: diff.into(),
            go: go.into(),
            before: before.map(with_defaults).transpose()?,
            command,
            snapshot,
            expectations,
            moved_line,
        })
    }
}

fn with_defaults(arguments: &str) -> Result<String, String> {
    let words: Vec<&str> = arguments.split([' ', '=']).collect();
    if words.windows(2).any(|pair| pair == ["--seed", "random"]) {
        return Err("the seed must be a number".into());
    }
    let mut command = format!("{arguments} --no-progress");
    for (option, value) in DEFAULTS {
        if !words.contains(&option) {
            command.push_str(&format!(" {option} {value}"));
        }
    }
    Ok(command)
}

/// The keys and values that are not read yet.
struct Header<'a>(Vec<(&'a str, &'a str)>);

impl<'a> Header<'a> {
    fn parse(text: &'a str) -> Result<Header<'a>, String> {
        let split = |line: &'a str| line.split_once(": ").ok_or_else(|| format!("`{line}` is not `key: value`"));
        Ok(Header(text.lines().map(split).collect::<Result<_, _>>()?))
    }

    /// Removes the first line with this key, and returns its value.
    fn take(&mut self, key: &str) -> Option<&'a str> {
        let position = self.0.iter().position(|(other, _)| *other == key)?;
        Some(self.0.remove(position).1)
    }
}
