//! Turns runs into grades, and stores them.
//!
//! | File | Contents |
//! |---|---|
//! | `score` | The grade of one submission |
//! | `cost` | What each of its mistakes costs |
//! | `adjustment` | An instructor's change of a score |
//! | `ledger` | The results of one submission, on disk and as a summary |
//! | `iterations` | The runs that were played |
//! | `auto` | How many runs `-n auto` gives a test |
//! | `resume` | Which stored runs `--resume` keeps |
//! | `cut` | When a test ends early |

pub(super) mod adjustment;
pub(crate) mod auto;
pub(super) mod cost;
pub(super) mod cut;
pub(super) mod iterations;
pub(super) mod ledger;
pub(super) mod resume;
pub(super) mod score;
