//! Temperature readings: importing loggers' files, and reading an item's series back.

pub mod service;
pub mod types;
