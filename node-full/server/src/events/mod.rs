//! Signing, submitting, queueing and streaming ledger events.

pub(crate) mod handlers;
pub(crate) mod routes;

/// Submitting events that members have already signed, and reading committed and pending events.
pub mod service {
    pub use medproof_platform::submit::{in_flight, outbox, role};
}
pub use medproof_platform::submit::types;
