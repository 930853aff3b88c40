//! A user's query about one run, and the record that answers it. `lang::go` and `lang::rust::probes` fill that record.
//!
//! A task in Rust counts as a goroutine here.
//!
//! | File | Contents |
//! |---|---|
//! | `query`, `result` | What the user wants to know, and what a play with probes has shown |
//! | `probe` | What a probe reports |
//! | `tracer` | Follows the goroutines of one server |
//! | `statements` | Records their statements |
//! | `value` | A value of the solution, and how it has changed |
//! | `selection` | Which recorded statements belong to a message or an instant |

mod probe;
mod query;
mod result;
mod selection;
mod statements;
mod tracer;
mod value;

pub(crate) use probe::{ProbeEvent, ReachedProbe};
pub(crate) use query::{FieldPath, PathSegment, Query, QueryTopic, RootStruct, TimeWindow};
pub(crate) use result::{
    ExecutedStatement, FieldPresence, FieldWrite, GoroutineTurn, LineVisit, PauseReason, QueryResult, RowKind,
    TurnCause, WriteContext,
};
pub(crate) use selection::{ReportedStatement, SelectedTurns};
pub(crate) use tracer::GoroutineTracer;
pub(crate) use value::{Notation, RecordedValue, brief, describe_change};
