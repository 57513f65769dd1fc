//! Endpoints that need no token: pages, headers, proofs and reports.

pub(crate) mod handlers;
pub(crate) mod routes;
pub mod service;
pub mod types;
