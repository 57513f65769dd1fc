//! Suspect packs: alerts about them, and reports to the regulator and the issuer.

pub mod service;
pub mod types;
