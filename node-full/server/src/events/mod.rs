//! Signing, submitting, queueing and streaming ledger events.

pub(crate) mod handlers;
pub(crate) mod routes;
pub mod service;
pub mod types;
