//! The audit log.

pub(crate) mod handlers;
pub(crate) mod routes;
pub mod service;
pub(crate) mod types;
