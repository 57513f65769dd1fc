//! Health checks and monitoring.

pub(crate) mod handlers;
pub(crate) mod routes;
pub mod service;
pub mod types;
