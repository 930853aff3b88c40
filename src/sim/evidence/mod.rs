//! Facts about a run, as typed data. The evidence of each finding consists of them.
//!
//! Rules and checks create facts. Explanations, likely mistakes, files and diagrams read their fields. Only people read
//! the sentences. So a sentence can be reworded without any other effect.
//!
//! | File | Contents |
//! |---|---|
//! | `table` | All kinds of facts, their fields, and their sentences |
//! | `define` | The macro that creates `Fact` from this table |
//! | `field` | What all types of fields have in common |
//! | `json` | Reads and writes facts as JSON |
//! | `access` | Reads and changes the fields of any fact |
//! | `call`, `operation` | RPCs, and operations of clients |
//! | `words` | Parts of sentences |
//! | `vocabulary` | Terms that differ between Rust and Go |

#[macro_use]
mod define;
mod access;
mod call;
mod field;
mod json;
mod operation;
mod table;
mod vocabulary;
mod words;

pub(crate) use access::race_in;
#[cfg(test)]
pub(crate) use access::sentences;
pub(crate) use call::{RpcId, SenderClaim};
pub(crate) use field::{FactReferences, FactValue};
pub(crate) use operation::{ClientOperation, CompletedCall};
pub(crate) use table::Fact;
pub(crate) use vocabulary::{MarkedText, Vocabulary};

impl table::Fact {
    pub(crate) fn has_delayed_schedule(&self) -> bool {
        matches!(self, Self::SlowMachine { .. } | Self::LastStall { .. })
    }

    /// Returns whether it says how to take a finding, and not what has happened.
    pub(crate) fn is_note(&self) -> bool {
        self.has_delayed_schedule()
            || matches!(self, Self::Unconfirmed { .. } | Self::EvenCluster { .. } | Self::DrawnOptions { .. })
            || matches!(
                self,
                Self::MostlyComputed { .. }
                    | Self::TwoReadings { .. }
                    | Self::GuessedField { .. }
                    | Self::AlreadyCommitted { .. }
            )
    }
}
