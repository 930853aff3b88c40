//! The summary with which `raftlab test`, `check` and `gate` end.
//!
//! | File | Contents |
//! |---|---|
//! | `screen` | The whole summary |
//! | `results` | The verdict of the course's tests, and the two limits |
//! | `parts` | How far each part is, for a check |
//! | `gate` | What has become worse or better, for a gate |
//! | `change` | Which code has changed, and which runs have executed it |
//! | `table` | The table of tests |
//! | `next` | The commands to run next |

mod change;
pub(super) mod gate;
pub(super) mod next;
pub(super) mod parts;
pub(super) mod results;
pub(super) mod screen;
mod table;
