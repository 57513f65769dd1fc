//! The audit log.

pub(crate) mod handlers;
pub(crate) mod routes;
pub mod service;
pub(crate) mod summary;
pub(crate) mod types;
