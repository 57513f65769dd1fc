//! HTTP handlers for logins, accounts and API keys.

pub(crate) mod api_keys;
pub(crate) mod demo;
pub(crate) mod login;
pub(crate) mod me;
pub(crate) mod setup;
