//! The details of one pack, case, batch or medicine: its history, and the actions that the caller may take on it.

pub(crate) mod handlers;
pub(crate) mod routes;

pub use medproof_pharmacy::queries::items::types;
