//! The last screen of `raftlab check` and of a gate, which says what to do next.
//!
//! | File | Contents |
//! |---|---|
//! | `screen` | The whole screen |
//! | `parts` | How far each part is |
//! | `gate` | What has become worse or better |
//! | `problem` | One problem, which `watch` and `replay` show, too |

pub(super) mod gate;
pub(super) mod parts;
pub(super) mod problem;
pub(super) mod screen;
