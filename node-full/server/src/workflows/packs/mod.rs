//! Packs and units: registration, actions and verdicts.

pub(crate) mod service;
pub mod types;
