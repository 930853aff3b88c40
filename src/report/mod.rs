//! All text and files for people and for other programs.
//!
//! People read stderr, programs read stdout. Lower layers do not print.
//!
//! | file | content |
//! |---|---|
//! | `event`, `notice` | what a campaign tells the reporter |
//! | `terminal` | the reporter |
//! | `console` | writes to stderr |
//! | `checklist`, `progress` | the results of `raftlab check` as they come, and how far it is |
//! | `summary` | the summary with which `test`, `check` and `gate` end |
//! | `watch` | the screen of `raftlab watch` |
//! | `formats`, `html` | a campaign as JSON lines, JUnit, Markdown, annotations for GitHub, and HTML |
//! | `input` | the input of reports |
//! | `description`, `finding`, `explanation` | the description of a finding, short or full |
//! | `headline` | a finding in plain words |
//! | `lines`, `wrap` | the lines of a description, and the width of a terminal |
//! | `list` | one row for each problem, with its number |
//! | `prints` | what a solution has printed |
//! | `problems` | what a problem adds to the description of its finding |
//! | `failure` | single runs and broken rules |
//! | `fixes` | the four answers about a fix |
//! | `experiment` | a failed test with the reference Raft |
//! | `limits` | the handout's two limits, and the rules that were not checked |
//! | `blindness` | where the rules were blind |
//! | `shortfalls` | why a campaign does not pass although its runs do |
//! | `snippet` | lines of a submission |
//! | `fields` | the fields of a service during a run |
//! | `debugger` | the changes of a field, the statements of a step, and the variables at a line |
//! | `pairs`, `coverage` | the targeted faults and the code that a campaign has reached |
//! | `comparison`, `side_by_side` | comparisons of two campaigns |
//! | `totals`, `row`, `units` | results and numbers as text |
//! | `plain` | texts of implementations without colours and control characters |
//! | `scenario` | a shrunk scenario as a test |
//! | `replay`, `suggested_query` | the commands that repeat a run, draw it, and ask about its problem |
//! | `view` | views of a trace as text |
//! | `diagram` | a run as an interactive page |

pub(crate) mod blindness;
mod checklist;
mod comparison;
pub(crate) mod console;
#[cfg(feature = "go")]
pub(crate) mod coverage;
pub(crate) mod debugger;
pub(crate) mod description;
mod diagram;
mod event;
mod experiment;
mod explanation;
pub(crate) mod failure;
mod fields;
mod finding;
mod fixes;
pub(crate) mod formats;
pub(crate) mod headline;
mod html;
pub(crate) mod input;
mod limits;
mod lines;
pub(crate) mod list;
mod notice;
mod pairs;
pub(crate) mod plain;
mod prints;
pub(crate) mod problems;
mod progress;
mod replay;
mod row;
mod scenario;
mod shortfalls;
mod side_by_side;
mod snippet;
mod suggested_query;
mod summary;
mod terminal;
pub(crate) mod totals;
pub(crate) mod units;
mod view;
pub(crate) mod watch;
mod wrap;

pub(crate) use comparison::comparison_text;
#[cfg(all(unix, feature = "grade"))]
pub(crate) use diagram::drawing::drawing_of;
pub(crate) use diagram::{Diagram, DiagramData, DiagramSink, StepCode};
pub(crate) use event::ReportEvent;
pub(crate) use experiment::{experiment_line, experiment_text};
pub(crate) use failure::failure_title;
pub(crate) use fields::FieldsSink;
pub(crate) use formats::github::annotations;
pub(crate) use formats::json::JsonLinesWriter;
pub(crate) use formats::junit::junit;
pub(crate) use formats::markdown::markdown;
pub(crate) use headline::full_name;
pub(crate) use html::{html, shown_problems};
pub(crate) use input::ReportInput;
pub(crate) use notice::Notice;
pub(crate) use plain::{link, without_commands};
pub(crate) use prints::LastPrints;
pub(crate) use problems::{EXPLAINED, ProblemPage, vet_text};
pub(crate) use replay::{ReplayCommand, TYPED_PROGRAM, program as typed_program, quoted};
pub(crate) use scenario::{ShrinkOrigin, fewer_faults_file, scenario_file, scenario_name};
pub(crate) use suggested_query::SuggestedQuery;
pub(crate) use summary::gate::{GateChanges, suspicion_line};
pub(crate) use summary::next::{NextGate, NextSteps};
pub(crate) use summary::parts::PartsOutline;
pub(crate) use summary::results::SummaryResults;
pub(crate) use summary::screen::{Heading, NewProblem, Summary};
pub(crate) use terminal::{TerminalReporter, Verbosity};
pub(crate) use units::count;
pub(crate) use view::{LineFilter, UnknownTopic, View, topics_named};
pub(crate) use wrap::{terminal_width, wrap};
