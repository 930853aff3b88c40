//! What a teacher has decided about a class. `class.json` stores it.
//!
//! | File | Contents |
//! |---|---|
//! | `current` | The terms: the tests, their points and runs, and the policy |
//! | `decision` | One value that a command can change without new runs |
//! | `history` | What earlier commands have stated |
//! | `class_file` | All of these, with the roster |
//! | `applying` | Compares a stored grade with the terms, and computes it again |
#![cfg(unix)]

mod applying;
pub(super) mod class_file;
pub(super) mod current;
pub(super) mod decision;
pub(super) mod history;
