//! The last screen of `raftlab check`, which says what to do next. It fits a terminal of 80 by 24.
//!
//! | File | Contents |
//! |---|---|
//! | `screen` | The whole screen |
//! | `parts` | How far each part is |
//! | `problem` | One problem, which `watch` and `replay` show, too |

pub(super) mod parts;
pub(super) mod problem;
pub(super) mod screen;
