//! Packs and units: registration, actions and verdicts.

pub(crate) mod handlers;
pub(crate) mod routes;

pub use crate::workflows::packs::types;
