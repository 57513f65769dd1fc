//! Recalls and other restrictions on lots and products.

pub(crate) mod handlers;
pub(crate) mod routes;

/// Recalls and other restrictions on lots and products.
pub mod service {
    pub use crate::workflows::recalls::service::*;
    // ADAPT recalls::service
}

/// Recalls and other restrictions on lots and products.
pub mod types {
    pub use crate::{domain::restrictions::types as notice, workflows::recalls::types::*};
}
