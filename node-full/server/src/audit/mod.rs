//! The audit log.

pub(crate) mod handlers;
pub(crate) mod routes;

pub use crate::platform::audit::service;
