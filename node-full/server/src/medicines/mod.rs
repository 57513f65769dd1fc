//! Medicines and lots: search, registration, import and export.

pub(crate) mod handlers;
pub(crate) mod routes;
pub mod service;
pub mod types;
