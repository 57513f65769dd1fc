//! Dispensing to patients, and its reversal.

pub(crate) mod handlers;
pub(crate) mod routes;
pub mod service;
pub mod types;
