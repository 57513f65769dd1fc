//! Leaflets: preview, publication and history for staff, and proofs for everyone.

pub(crate) mod service;
pub mod types;
