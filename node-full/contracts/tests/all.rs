//! The integration tests of this crate, as one program.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::indexing_slicing, clippy::panic, reason = "tests")]

mod authoring;
mod hostile;
mod random_modules;
mod specification;
mod standard;
mod values;
