//! Accounts, logins, API keys and access tokens.

pub(crate) mod handlers;
pub(crate) mod routes;

/// Accounts, sessions and tokens.
pub mod service {
    pub use medproof_platform::auth::service::*;

    /// First-run set-up
    pub mod setup {
        pub use crate::compat::adapters::setup::{open, remove_link};
    }
}
pub use medproof_platform::auth::types;
