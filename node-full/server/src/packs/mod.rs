//! Packs and units: registration, actions and verdicts.

pub(crate) mod handlers;
pub(crate) mod routes;

pub use medproof_pharmacy::workflows::packs::types;
