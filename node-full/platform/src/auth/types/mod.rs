//! Request and response types for accounts and API keys.

pub mod account;
pub mod api_key;
pub mod demo;
pub mod setup;
