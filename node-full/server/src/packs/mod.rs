//! Packs and units: registration, actions and verdicts.

pub(crate) mod handlers;
pub(crate) mod routes;
pub(crate) mod service;
pub mod types;
