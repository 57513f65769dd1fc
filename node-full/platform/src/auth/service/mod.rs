//! Accounts, sessions and tokens.

pub mod accounts;
pub mod demo;
pub mod login;
pub mod setup;
pub mod token;
