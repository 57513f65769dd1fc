//! Contracts: their code, switching them on and off, their state and what they did.

pub(crate) mod handlers;
pub(crate) mod routes;

pub use medproof_pharmacy::automation::contracts::types;
