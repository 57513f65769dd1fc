//! Packs and units: registration, actions and verdicts.

pub(crate) mod handlers;
pub(crate) mod routes;

/// Requests and responses.
pub mod types {
    pub use crate::compat::bodies::{OpenedPack, OpenedPacks};
    pub use medproof_pharmacy::workflows::packs::types::*;
}
