//! Accounts, logins, API keys and access tokens.

pub(crate) mod handlers;
pub(crate) mod routes;
pub mod service;
pub mod types;
