//! Layer 9: builds and grades submissions, and protects itself from them.
//!
//! | File | Contents |
//! |---|---|
//! | `grading` | Grades a class: builds, plays and scores all submissions |
//! | `class` | The submissions of a class, and how to grade them |
//! | `hand_in` | Unpacks downloads, and finds each student's sources |
//! | `student`, `roster` | Whose a hand-in is |
//! | `building` | Builds all submissions, and decides whose fault a failure is |
//! | `job` | Which parts of a solution in Go are built |
//! | `class_folder`, `stored` | The grades of earlier commands |
//! | `score` | The grade of one submission |
//! | `cost` | What each of its mistakes costs |
//! | `ledger` | The results of one submission, on disk and as a summary |
//! | `iterations` | The runs that were played |
//! | `cut` | When a test ends early |
//! | `shown` | Replaces control characters in text of submissions |
//! | `parsing`, `remarks` | Parse the sources, and find code that a Raft does not need |
//! | `crew` | Plays the runs of submissions |
//! | `explaining` | Finds the source lines of the mistakes, and has them drawn |
//! | `sources` | The sources of a submission in any language |
//! | `gather`, `embedded` | Read the files of a submission |
//! | `submission` | The files of a submission in Rust |
//! | `library` | The libraries that all submissions in Rust share |
//! | `compiler` | Runs compilers, confined |
//! | `compile` | Compiles submissions in Rust |
//! | `go` | Submissions in Go |
//! | `go_libraries` | Downloads the libraries that they need |
//! | `task` | What raftlab itself does for a submission in other processes |
//! | `launcher` | Confines a program before it starts |
//! | `protocol` | The messages between the grader and a player process |
//! | `frames` | Sends and receives these messages |
//! | `process` | The grader's side of a player process |
//! | `quota` | Limits the processor time of all runs of a submission |
//! | `watch`, `processor` | Check whether a player process takes too long or too much memory |
//! | `drain` | Reads what a player process writes to stderr |
//! | `death` | The ways in which a player process can end |
//! | `player` | The player's side: plays runs on request |

// Most of these modules use processes and sockets, and exist only on Unix. Each of them has an attribute for this.
mod building;
mod class;
mod class_folder;
mod compile;
mod compiler;
mod cost;
mod crew;
mod cut;
mod death;
mod drain;
mod embedded;
mod explaining;
mod frames;
mod gather;
mod go;
mod go_libraries;
mod grading;
mod hand_in;
mod iterations;
mod job;
mod launcher;
mod ledger;
mod library;
mod parsing;
mod player;
mod process;
mod processor;
mod protocol;
mod quota;
mod remarks;
mod roster;
mod score;
mod shown;
mod sources;
mod stored;
mod student;
mod submission;
mod task;
mod watch;

#[cfg(unix)]
pub(crate) use self::{
    class::Setup,
    class_folder::{ClassFile, ClassFolder},
    explaining::Artist,
    go::own_files,
    go_libraries::download_libraries,
    grading::grade_with,
    hand_in::{Content, HandIn, IntakeError, Unpacker, Upload, uploads},
    job::Job,
    roster::read_roster,
    stored::Details,
};
#[cfg(unix)]
pub use self::{
    class::{Class, SubmissionFolder},
    compile::MODULE,
    go::GoTools,
    grading::{GradeError, Listener, grade_class},
    launcher::become_confined,
    library::{Library, library},
    parsing::parsed_for_a_grader,
    player::Supervised,
    submission::RustSources,
    task::{Language, Task},
};
pub(crate) use cost::Cost;
pub use score::{Grade, Mark, State};
pub(crate) use score::{NOT_STARTED, diagram_of};
pub(crate) use student::{Student, find as find_students};
