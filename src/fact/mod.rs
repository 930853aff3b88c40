//! Layer 2: facts about a run, as typed data. The evidence of each finding consists of them.
//!
//! Rules and checks create facts. Explanations, likely mistakes, files and diagrams read their fields. Only people read
//! the sentences. So a sentence can be reworded without any other effect.
//!
//! | File | Contents |
//! |---|---|
//! | `table` | All kinds of facts, their fields, and their sentences |
//! | `define` | The macro that creates [`Fact`] from this table |
//! | `field` | What all types of fields have in common |
//! | `json` | Reads facts from JSON |
//! | `access` | Reads and changes the fields of any fact |
//! | `call`, `operation` | RPCs, and operations of clients |
//! | `words` | Parts of sentences |
//! | `terms` | Terms that differ between Rust and Go |

#[macro_use]
mod define;
mod access;
mod call;
mod field;
mod json;
mod operation;
mod table;
mod terms;
mod words;

pub use call::{CallId, Claim};
pub use field::{Field, References, Value};
pub use operation::ClientOperation;
pub(crate) use operation::Completed;
pub use table::Fact;
#[cfg(feature = "grade")]
pub(crate) use terms::about_go;
pub use terms::{Text, in_language, speak_go};

/// Returns the sentence of each fact.
pub fn sentences(facts: &[Fact]) -> Vec<String> {
    facts.iter().map(Fact::to_string).collect()
}

/// Returns the two lines of a data race in a fixed order, if that is what this evidence describes.
pub(crate) fn race_in(evidence: &[Fact]) -> Option<[&str; 2]> {
    match evidence {
        [Fact::DataRace { .. }, Fact::Accessed { place: one, .. }, Fact::Accessed { place: other, .. }, ..] => {
            Some([one.min(other), one.max(other)])
        }
        _ => None,
    }
}
