//! Recalls and other restrictions on lots and products.

pub(crate) mod handlers;
pub(crate) mod routes;

/// Recalls and other restrictions on lots and products.
pub mod service {
    pub use crate::compat::adapters::recalls::require_no_notice;
}

/// Recalls and other restrictions on lots and products.
pub mod types {
    pub use medproof_pharmacy::{domain::restrictions::types as notice, workflows::recalls::types::*};
}
