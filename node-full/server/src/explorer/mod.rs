//! The ledger explorer: blocks, their signers and their events.

pub(crate) mod handlers;
pub(crate) mod routes;

pub use medproof_pharmacy::queries::explorer::types;
