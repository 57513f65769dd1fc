//! Leaflets: preview, publication and history for staff, and proofs for everyone.

pub(crate) mod handlers;
pub(crate) mod routes;

pub use medproof_pharmacy::domain::leaflets::types;
