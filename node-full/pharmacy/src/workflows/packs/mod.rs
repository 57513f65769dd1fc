//! Packs and units: registration, actions and verdicts.

pub mod service;
pub mod types;
