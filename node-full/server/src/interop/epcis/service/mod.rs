//! Capture, queries and subscriptions.

pub mod capture;
pub(crate) mod named_queries;
pub(crate) mod query;
pub mod subscriptions;
