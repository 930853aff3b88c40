//! Finds a solution on disk. This does not need Go.
//!
//! | File | Content |
//! |---|---|
//! | `search` | which solution a user means |
//! | `solution`, `part` | its packages |
//! | `edition` | the table of the course's testers |
//! | `course` | the tests of an edition |
//! | `interface`, `syllabus` | the signatures and the tests of other courses |
//! | `assemble` | single files on top of a skeleton |
//! | `module` | `go.mod` |
//! | `source` | the imports and declarations of a Go file |

#[cfg(all(unix, feature = "grade"))]
pub(crate) mod assemble;
pub(super) mod course;
pub(super) mod edition;
pub(super) mod interface;
mod labs;
pub(super) mod module;
pub(super) mod part;
pub(super) mod search;
pub(super) mod solution;
pub(super) mod source;
mod syllabus;
