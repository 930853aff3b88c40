//! Reads and compiles submissions.
//!
//! | File | Contents |
//! |---|---|
//! | `parsing`, `remarks` | Parse the sources, and find code that a Raft does not need |
//! | `gather`, `embedded` | Read the files of a submission |
//! | `submission` | The files of a submission in Rust |
//! | `library` | The libraries that all submissions in Rust share |
//! | `compiler` | Runs compilers, confined |
//! | `compile` | Compiles submissions in Rust |
//! | `go` | Submissions in Go |
//! | `go_libraries` | Downloads the libraries that they need |

pub(super) mod compile;
pub(super) mod compiler;
pub(super) mod embedded;
pub(super) mod failure;
pub(super) mod gather;
pub(super) mod go;
pub(super) mod go_libraries;
pub(super) mod library;
pub(super) mod parsing;
pub(super) mod remarks;
pub(super) mod submission;
