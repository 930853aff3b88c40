//! Reports about released results.

mod campaign;
#[cfg(feature = "grade")]
mod grades;
mod run;

pub use campaign::*;
#[cfg(feature = "grade")]
pub use grades::*;
pub use run::*;
