//! The part of `compat` that submissions have in WebAssembly.

pub(crate) mod trace;
mod variants;
mod view;
