//! EPCIS 2.0: capture, queries and subscriptions.

pub(crate) mod handlers;
pub(crate) mod routes;

pub use medproof_interop::epcis::service;
