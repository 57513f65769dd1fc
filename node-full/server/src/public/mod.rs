//! Endpoints that need no token: pages, headers, proofs and reports.

pub(crate) mod handlers;
pub(crate) mod routes;

/// Queries that need no token
pub mod service {
    pub use medproof_platform::witnesses;
}

/// Request and response types of the public endpoints.
pub mod types {
    pub use medproof_pharmacy::{queries::public::types::*, workflows::reports::submission_types as report};
}
