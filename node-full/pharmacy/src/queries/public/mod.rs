//! Endpoints that need no token: pages, headers, proofs and reports.

pub mod service;
pub mod types;
