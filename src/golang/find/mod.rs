//! Finds a solution on disk. This does not need Go.
//!
//! | File | Content |
//! |---|---|
//! | `search` | which solution a user means |
//! | `solution`, `part` | its packages |
//! | `edition` | the table of the course's testers |
//! | `course` | the tests of an edition |
//! | `module` | `go.mod` |
//! | `source` | the imports and declarations of a Go file |

mod course;
pub(super) mod edition;
pub(super) mod module;
pub(super) mod part;
pub(super) mod search;
pub(super) mod solution;
pub(super) mod source;
