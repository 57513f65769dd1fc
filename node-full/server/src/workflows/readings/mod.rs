//! Temperature readings: importing loggers' files, and reading an item's series back.

pub(crate) mod service;
pub mod types;
