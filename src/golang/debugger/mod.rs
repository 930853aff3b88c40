//! Answers a user's question about one run: who has changed a field, what the code has done, or what was true at a line.
//!
//! The run is played twice. The first play has the usual program. The second one has a program with *probes*, which
//! `guest/rewriter/probes.go` adds. Equal digests show that the probes have changed nothing.
//!
//! | File | Contents |
//! |---|---|
//! | `sites` | What each probe reports |
//! | `question`, `record` | What the user wants to know, and what the second play has shown |
//! | `session` | What the instances of one play share |
//! | `tape` | Gives the second play the times of the first |
//! | `watcher` | Follows the goroutines of one instance, and passes their probes on to: |
//! | `statements`, `field`, `visits` | One recorder for each question |
//! | `values` | The values of a probe |
//! | `selection` | Which recorded statements belong to a message or an instant |

mod field;
mod question;
mod record;
mod selection;
mod session;
mod sites;
mod statements;
mod tape;
mod values;
mod visits;
mod watcher;

pub(crate) use question::{FieldPath, Question, Topic, Window};
pub(crate) use record::{Cause, Change, Context, Pause, Record, Row, RowKind, Turn};
pub(crate) use selection::{Reported, Selection};
pub(crate) use session::Session;
pub(crate) use sites::{LineProbe, Probes, Refusal};
pub(super) use {session::Shared, tape::Tape, values::Arguments, watcher::Watcher};
