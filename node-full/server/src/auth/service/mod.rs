//! Accounts, sessions and tokens.

pub mod accounts;
pub(crate) mod login;
pub mod token;
