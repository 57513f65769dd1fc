//! Leaflets: preview, publication and history for staff, and proofs for everyone.

pub mod service;
pub mod types;
