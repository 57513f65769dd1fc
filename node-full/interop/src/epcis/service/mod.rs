//! Capture, queries and subscriptions.

pub mod capture;
pub mod named_queries;
pub mod query;
pub mod subscriptions;
