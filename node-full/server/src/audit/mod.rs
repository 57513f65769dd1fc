//! The audit log.

pub(crate) mod handlers;
pub(crate) mod routes;

pub use medproof_platform::audit::service;
