//! Performs steps.
//!
//! | File | Contents |
//! |---|---|
//! | `play` | Performs steps one after another, or beside each other |
//! | `act` | Performs a single step |
//! | `cast` | Finds the servers that a step refers to |
//! | `commands` | Submits commands, and checks what servers apply |
//! | `faults` | Faults that last until a later step |
//! | `clients` | Clients of the key/value service and of the shard controller |

pub(super) mod act;
pub(super) mod cast;
pub(super) mod clients;
pub(super) mod commands;
pub(super) mod faults;
pub(super) mod play;
