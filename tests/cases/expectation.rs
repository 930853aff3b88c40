//! What a case demands of a report.

use std::ops::Range;
use std::path::Path;

use regex::{Regex, RegexBuilder};

use crate::common::Ended;

#[derive(Clone)]
pub(crate) enum Expectation {
    /// The exit code is one of these, and raftlab itself does not panic.
    Exit(Vec<i32>),
    Says(Regex),
    Never(Regex),
    /// A problem has a finding of a rule with such a name. Only JSON shows those names.
    Rule(Regex),
    /// One of the report's first `among` locations is in the declaration around one of the `places`.
    PointsAt {
        among: usize,
        places: Vec<Place>,
    },
    /// The first line of code that the report shows is this one.
    BeginsAt(Place),
    AllRulesWatch,
}

/// A line of the patched solution.
#[derive(Clone)]
pub(crate) struct Place {
    file: String,
    line: usize,
}

impl Expectation {
    pub(crate) fn parse(key: &str, value: &str) -> Result<Expectation, String> {
        let pattern = || RegexBuilder::new(value).case_insensitive(true).build().map_err(|error| error.to_string());
        let places = || value.split(' ').map(Place::parse).collect::<Result<Vec<_>, _>>();
        let code = |word: &str| word.parse().map_err(|_| format!("`{word}` is not an exit code"));
        match (key, value) {
            ("exit", _) => Ok(Expectation::Exit(value.split(' ').map(code).collect::<Result<_, _>>()?)),
            ("says", _) => Ok(Expectation::Says(pattern()?)),
            ("never", _) => Ok(Expectation::Never(pattern()?)),
            ("rule", _) => Ok(Expectation::Rule(pattern()?)),
            ("first", _) => Ok(Expectation::PointsAt { among: 1, places: places()? }),
            ("line", _) => Ok(Expectation::PointsAt { among: 3, places: places()? }),
            ("at", _) => Ok(Expectation::BeginsAt(Place::parse(value)?)),
            ("rules", "all") => Ok(Expectation::AllRulesWatch),
            _ => Err(format!("the header `{key}: {value}` is unknown or repeated")),
        }
    }

    /// Returns how a report misses this expectation. `sources` is the solution's folder `src`.
    pub(crate) fn check(&self, ended: &Ended, sources: &Path) -> Result<(), String> {
        let report = &ended.stderr;
        match self {
            Expectation::Exit(_) if report.contains("thread '") => Err("raftlab has panicked".into()),
            Expectation::Exit(codes) => match ended.code {
                Some(code) if codes.contains(&code) => Ok(()),
                Some(code) => Err(format!("the exit code is {code}, and not one of {codes:?}")),
                None => Err("raftlab was killed by a signal, or because it hung".into()),
            },
            Expectation::Says(pattern) if pattern.is_match(report) => Ok(()),
            Expectation::Says(pattern) => Err(format!("the report does not say /{pattern}/")),
            Expectation::Never(pattern) => match pattern.find(&format!("{report}\n{}", names_in_json(ended))) {
                Some(found) => Err(format!("the report must never say /{pattern}/, but says {:?}", found.as_str())),
                None => Ok(()),
            },
            Expectation::Rule(pattern) if pattern.is_match(&names_in_json(ended)) => Ok(()),
            Expectation::Rule(pattern) => Err(format!("no problem has the rule /{pattern}/")),
            Expectation::PointsAt { among, places } => points_at(&locations(report, *among), places, sources),
            Expectation::BeginsAt(Place { file, line }) => match first_line(report) {
                Some(found) if Path::new(found).ends_with(format!("{file}:{line}")) => Ok(()),
                found => Err(format!("the report begins at {found:?}, and not at {file}:{line}")),
            },
            Expectation::AllRulesWatch => {
                let summary = ended.json_of("summary").pop().ok_or("there is no summary")?;
                match &summary["rules_not_watched"] {
                    rules if *rules == serde_json::json!([]) => Ok(()),
                    rules => Err(format!("these rules could not check anything: {rules}")),
                }
            }
        }
    }
}

impl Place {
    fn parse(text: &str) -> Result<Place, String> {
        let error = || format!("`{text}` is not a place such as raft/raft.go:12");
        let (file, line) = text.split_once(':').ok_or_else(error)?;
        Ok(Place { file: file.into(), line: line.parse().map_err(|_| error())? })
    }

    /// Returns the lines from the beginning of the function or type around this place to that of the next one.
    fn declaration(&self, sources: &Path) -> Result<Range<usize>, String> {
        let Place { file, line } = self;
        let text = std::fs::read_to_string(sources.join(file)).map_err(|error| format!("src/{file}: {error}"))?;
        let mut bounds = Vec::new();
        for (number, text) in (1..).zip(text.lines()) {
            if text.starts_with("func ") || text.starts_with("type ") {
                bounds.push(number);
            }
        }
        bounds.push(text.lines().count() + 1);
        let mut declarations = bounds.windows(2).map(|pair| pair[0]..pair[1]);
        declarations.find(|lines| lines.contains(line)).ok_or_else(|| format!("{file}:{line} is in no declaration"))
    }
}

/// Returns the names of the rules and the hints of all problems, one in each line.
fn names_in_json(ended: &Ended) -> String {
    let mut names = String::new();
    for summary in ended.json_of("summary") {
        for problem in summary["problems"].as_array().into_iter().flatten() {
            let lists = ["also", "causes"].into_iter().flat_map(|key| problem[key].as_array().into_iter().flatten());
            for name in lists.chain([&problem["rule"], &problem["hint"]]).filter_map(|name| name.as_str()) {
                names += &format!("{name}\n");
            }
        }
    }
    names
}

/// Returns the place of the first line of code that a report shows.
pub(crate) fn first_line(report: &str) -> Option<&str> {
    let arrow = Regex::new(r"--> (\S+\.go:\d+)").expect("it is a pattern");
    Some(arrow.captures(report)?.get(1)?.as_str())
}

/// Returns the first different locations in a report, each as the name of a file without its folder, and a line.
fn locations(report: &str, most: usize) -> Vec<(&str, usize)> {
    let mut locations = Vec::new();
    for found in Regex::new(r"(\w+\.go):([0-9]+)").expect("it is a pattern").captures_iter(report) {
        let (_, [name, line]) = found.extract();
        let location = (name, line.parse().expect("it is a number"));
        if !locations.contains(&location) {
            locations.push(location);
        }
    }
    locations.truncate(most);
    locations
}

fn points_at(locations: &[(&str, usize)], places: &[Place], sources: &Path) -> Result<(), String> {
    let mut expected = Vec::new();
    for place in places {
        let lines = place.declaration(sources)?;
        if locations.iter().any(|(name, line)| Path::new(&place.file).ends_with(name) && lines.contains(line)) {
            return Ok(());
        }
        expected.push(format!("{}:{}-{}", place.file, lines.start, lines.end - 1));
    }
    Err(format!("the report points at {locations:?}, and not into {}", expected.join(" or ")))
}
