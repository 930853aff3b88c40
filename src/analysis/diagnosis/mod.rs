//! Finds out why a run has failed, and which findings of a campaign are one problem.
//!
//! A finding goes in, and a [`Diagnosis`] comes out. It only says what the run shows. The names in a
//! student's code are no evidence; those of the course's interface are.
//!
//! | File | Contents |
//! |---|---|
//! | `stored`, `location` | A diagnosis, its source lines, and their file in a campaign |
//! | `results` | The results of a campaign together with their diagnoses |
//! | `duty`, `piece` | What a step must do; what a student may not have written yet |
//! | `identity` | Decides whether two findings are the same problem |
//! | `diagnoser` | Diagnoses the findings of a run |
//! | `named` | The lines that their evidence names |
//! | `replay` | Plays the run once for all findings, up to the last one |
//! | `tracer/` | Turns that play into steps |
//! | `compare/` | Compares each step with what Raft allows |
//! | `step_checker` | Does the same while a run is played, and warns of a wrong step without a symptom |
//! | `standstill/` | Sums up the period in which a test waited in vain, and decides what dominated it |
//! | `chain/` | Finds the missing link when nothing happens |
//! | `unwritten` | Recognises that a piece of the lab is not written yet |
//! | `wrong_step`, `words` | Describe what both have found |
//! | `cause`, `panic` | Follow the data of a finding back to the first wrong step |
//! | `selectors`, `path`, `saves`, `restore`, `explainer` | Turn steps into lines |
//! | `tasks` | Where a step in Rust has begun, and who holds a borrow |
//! | `origin` | Follows a value back to its write in an earlier step |
//! | `loss` | Decides whether a value that gob has lost has reached the wrong step |
//! | `underline` | Decides whether a line has made a wrong value |
//! | `services/` | Calls that do not return, and wrong results |
//! | `hints` | The known mistakes that belong to a diagnosis |
//! | `titles` | Plain words for the names of rules and checks |
//! | `problems` | The problems of a campaign, in the order in which to fix them |

mod cause;
mod chain;
mod compare;
mod diagnoser;
mod duty;
mod explainer;
mod hints;
mod identity;
mod location;
mod loss;
mod named;
mod origin;
mod panic;
mod path;
mod piece;
mod problems;
mod replay;
mod restore;
mod results;
mod saves;
mod selectors;
mod services;
mod standstill;
mod step_checker;
mod stored;
mod tasks;
#[cfg(test)]
mod tests;
mod titles;
mod tracer;
mod underline;
mod unwritten;
mod words;
mod wrong_step;

pub(crate) use diagnoser::{Diagnoser, ProbedCopy, ReplayDiagnoses};
#[cfg(test)]
pub(crate) use hints::supported;
pub(crate) use hints::{hint, likely, needs_patterns, possible_bugs};
pub(crate) use identity::ProblemId;
pub(crate) use location::Location;
pub(crate) use piece::LabPiece;
pub(crate) use problems::{Problem, ProblemHarm, origins};
pub(crate) use replay::run_with_statements;
pub(crate) use results::DiagnosedResults;
pub(crate) use step_checker::step_checker;
pub(crate) use stored::{Diagnoses, Diagnosis, SearchEnd};
pub(crate) use titles::{sentence_of, title_of, title_of_ending};
