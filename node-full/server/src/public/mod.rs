//! Endpoints that need no token: pages, headers, proofs and reports.

pub(crate) mod handlers;
pub(crate) mod routes;

/// Queries that need no token
pub mod service {
    pub use crate::platform::witnesses;
}

/// Request and response types of the public endpoints.
pub mod types {
    pub use crate::{queries::public::types::*, workflows::reports::submission_types as report};
}
