//! Accounts, logins, API keys and access tokens.

pub mod service;
pub mod types;
