//! A run as an interactive diagram: one page that contains everything it needs.
//!
//! | file | content |
//! |---|---|
//! | `page.html` | the page, with placeholders |
//! | `style.css`, `scripts` | what the page looks like, and what it does |
//! | `about` | the description of the run |
//! | `records` | what each line of the trace says |
//! | `states` | the states of all servers |
//! | `sources` | the statement behind each event |
//! | `drawing` | the same from another process |
//! | `packed` | gzip and base64 |
//!
//! The scripts are used as they are, without a build step. `SCRIPTS` lists them.
//!
//! The page draws on a canvas without a library. Viewers that create an SVG element for each event are too slow: ShiViz,
//! which uses D3, needs 9 s to draw a run with 15,000 events. This page needs less than 1 s.

mod about;
pub(super) mod drawing;
mod packed;
mod records;
mod sources;
mod states;

use std::path::Path;

use serde::{Deserialize, Serialize};

use self::about::RunDescription;
use self::packed::{packed, packed_output};
use self::records::write_records;
use self::sources::StatementCollector;
use self::states::StateChangeSink;
use super::ReplayCommand;
use crate::analysis::diagnosis::{Diagnosis, Problem};
use crate::analysis::explain::Explanation;
use crate::lang::source::Listing;
use crate::runner::{RunResult, is_finding_line};
use crate::sim::base::{Instant, in_order};
use crate::sim::trace::{Sink, TextSink, TraceEvent};

const PAGE: &str = include_str!("page.html");
const STYLE: &str = include_str!("style.css");
/// The scripts, in the order in which they are loaded.
const SCRIPTS: [&str; 29] = [
    include_str!("scripts/base.js"),
    include_str!("scripts/trace.js"),
    include_str!("scripts/scale.js"),
    include_str!("scripts/history.js"),
    include_str!("scripts/causes.js"),
    include_str!("scripts/words.js"),
    include_str!("scripts/states.js"),
    include_str!("scripts/failure.js"),
    include_str!("scripts/filters.js"),
    include_str!("scripts/folds.js"),
    include_str!("scripts/opening.js"),
    include_str!("scripts/layout.js"),
    include_str!("scripts/lanes.js"),
    include_str!("scripts/messages.js"),
    include_str!("scripts/operations.js"),
    include_str!("scripts/shards.js"),
    include_str!("scripts/callouts.js"),
    include_str!("scripts/diagram.js"),
    include_str!("scripts/minimap.js"),
    include_str!("scripts/logs.js"),
    include_str!("scripts/servers.js"),
    include_str!("scripts/lines.js"),
    include_str!("scripts/sources.js"),
    include_str!("scripts/code.js"),
    include_str!("scripts/search.js"),
    include_str!("scripts/export.js"),
    include_str!("scripts/keys.js"),
    include_str!("scripts/address.js"),
    include_str!("scripts/page.js"),
];

/// A run, and everything that its diagram shows.
pub(crate) struct Diagram {
    about: RunDescription,
    data: DiagramData,
    /// A list of `StepCode` as JSON, or nothing.
    code: String,
}

/// What raftlab observed in a run. The page derives no state of its own.
#[derive(Serialize, Deserialize)]
pub(crate) struct DiagramData {
    trace: String,
    /// Both are empty for a stored trace.
    states: String,
    sources: String,
}

impl DiagramData {
    pub(crate) fn of_trace(trace: &[u8]) -> DiagramData {
        DiagramData {
            trace: String::from_utf8_lossy(trace).into_owned(),
            states: String::new(),
            sources: String::new(),
        }
    }
}

/// The statements that a server has run in one step near the failure.
#[derive(Serialize, Deserialize)]
pub(crate) struct StepCode {
    pub(crate) server: usize,
    pub(crate) began: Instant,
    pub(crate) at: Instant,
    /// The numbers of the calls whose message it has got, and whose request it has sent.
    pub(crate) heard: Option<u64>,
    pub(crate) sent: Option<u64>,
    pub(crate) text: String,
}

/// A sink that records what a diagram shows of a run.
pub(crate) struct DiagramSink {
    trace: TextSink<Vec<u8>>,
    states: StateChangeSink,
    sources: StatementCollector,
    wants_statements: bool,
}

impl DiagramSink {
    /// Returns a sink that is faster, because the page will not show the source line of each event.
    pub(crate) fn without_statements() -> DiagramSink {
        DiagramSink { wants_statements: false, ..DiagramSink::default() }
    }

    pub(crate) fn finish(mut self, listing: &Listing) -> DiagramData {
        let trace = self.trace.finish().ok().flatten().unwrap_or_default();
        DiagramData {
            states: self.states.finish(),
            sources: self.sources.finish(listing),
            ..DiagramData::of_trace(&trace)
        }
    }
}

impl Default for DiagramSink {
    fn default() -> DiagramSink {
        DiagramSink {
            trace: TextSink::new(Vec::new()),
            states: StateChangeSink::default(),
            sources: StatementCollector::default(),
            wants_statements: true,
        }
    }
}

impl Sink for DiagramSink {
    fn event(&mut self, at: Instant, event: &TraceEvent<'_>) {
        self.trace.event(at, event);
        self.states.event(at, event);
        self.sources.event(at, event);
    }

    fn wants_statements(&self) -> bool {
        self.wants_statements
    }
}

impl Diagram {
    /// Creates the diagram of a run with the `diagnosis` of its outcome.
    pub(crate) fn of_run(
        result: &RunResult,
        explanation: Option<&Explanation>,
        diagnosis: &Diagnosis,
        replay: &ReplayCommand,
        data: DiagramData,
    ) -> Diagram {
        let about = RunDescription::run(result, explanation, diagnosis, replay, &data.trace);
        Diagram { about, data, code: String::new() }
    }

    /// Creates the diagram of the run that shows a problem. `block` is the full report.
    pub(crate) fn of_problem(problem: &Problem<'_>, block: &str, replay: &ReplayCommand, data: DiagramData) -> Diagram {
        Diagram { about: RunDescription::problem(problem, block, replay, &data.trace), data, code: String::new() }
    }

    /// Creates the diagram of a file of which nothing else is known.
    pub(crate) fn of_file(path: &Path, data: DiagramData) -> Diagram {
        Diagram { about: RunDescription::stored(path, &data.trace), data, code: String::new() }
    }

    pub(crate) fn with_code(self, steps: &[StepCode]) -> Diagram {
        Diagram { code: serde_json::to_string(steps).expect("steps have only text and numbers"), ..self }
    }

    /// Returns test and seed, such as `2C-persist1-0x74b0ce914b827734`, for the name of a file.
    pub(crate) fn name(&self) -> String {
        let name = format!("{}-{}", self.about.test, self.about.seed);
        let safe = |sign: char| if sign.is_ascii_alphanumeric() || "-_.".contains(sign) { sign } else { '-' };
        name.trim_end_matches('-').chars().map(safe).collect()
    }

    /// Returns the page.
    pub(crate) fn html(&self) -> String {
        let about = serde_json::to_string(&self.about).expect("a description has only text and numbers");
        // Records refer to the ends of lines, so the page must get exactly the text that is parsed.
        let trace = in_order(&without_finding(&self.data.trace)).replace("\r\n", "\n");
        fill(
            PAGE,
            &[
                ("/*STYLE*/", STYLE),
                ("/*SCRIPTS*/", &SCRIPTS.join("\n")),
                // Without this, a text could close the script element.
                ("\"ABOUT\"", &in_order(&about).replace('<', "\\u003c")),
                ("TRACE", &packed(trace.as_bytes())),
                ("RECORDS", &packed_output(|output| write_records(&trace, output))),
                ("STATES", &packed(self.data.states.as_bytes())),
                ("STEPS", &packed(self.code.as_bytes())),
                ("SOURCES", &packed(in_order(&self.data.sources).as_bytes())),
            ],
        )
    }
}

/// Removes the line for programs, because the description already contains the finding.
fn without_finding(trace: &str) -> String {
    trace.split_inclusive('\n').filter(|line| !is_finding_line(line.as_bytes())).collect()
}

/// Replaces each placeholder in the template. Does not search the values, which can contain the same words.
fn fill(template: &str, values: &[(&str, &str)]) -> String {
    let place = |name: &str| template.find(name).expect("the template has every placeholder");
    let mut places: Vec<(usize, usize, &str)> =
        values.iter().map(|(name, value)| (place(name), name.len(), *value)).collect();
    places.sort_unstable();
    let (mut page, mut end) = (String::new(), 0);
    for (start, len, value) in places {
        page.extend([&template[end..start], value]);
        end = start + len;
    }
    page + &template[end..]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_placeholder_is_filled_once() {
        let template = "<b>TRACE</b> /*STYLE*/ STATES";
        let values = [("STATES", "TRACE"), ("TRACE", "/*STYLE*/"), ("/*STYLE*/", "STATES")];
        assert_eq!(fill(template, &values), "<b>/*STYLE*/</b> STATES TRACE");
        for name in ["/*STYLE*/", "/*SCRIPTS*/", "\"ABOUT\"", "TRACE", "RECORDS", "STATES", "SOURCES", "STEPS"] {
            assert_eq!(PAGE.matches(name).count(), 1, "{name}");
        }
    }

    #[test]
    fn the_page_contains_every_script() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/report/diagram/scripts");
        let files = std::fs::read_dir(folder).expect("the folder can be read").flatten();
        let scripts = files.filter(|file| file.path().extension().is_some_and(|ending| ending == "js"));
        assert_eq!(scripts.count(), SCRIPTS.len());
    }

    #[test]
    fn embedded_text_cannot_close_its_element() {
        assert!(!STYLE.contains("</style") && SCRIPTS.iter().all(|script| !script.contains("</script")));
        let hostile = Path::new("</script><script>alert(1)</script>.log");
        let page = Diagram::of_file(hostile, DiagramData::of_trace(b"")).html();
        assert!(page.contains(r"\u003c/script>\u003cscript>alert(1)") && !page.contains("<script>alert(1)"));
    }

    #[test]
    fn diagram_name_comes_from_the_trace_path() {
        let named = |path: &str| Diagram::of_file(Path::new(path), DiagramData::of_trace(b"")).name();
        assert_eq!(named("runs/persist1/000226-0x74b0ce914b827734.log"), "persist1-0x74b0ce914b827734");
        assert_eq!(named("my run.log"), "my-run.log");
    }
}
