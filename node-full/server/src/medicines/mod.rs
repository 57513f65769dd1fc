//! Medicines and lots: search, registration, import and export.

pub(crate) mod handlers;
pub(crate) mod routes;

/// Medicine search and product changes.
pub mod service {
    pub use medproof_pharmacy::{
        domain::medicines::service::*,
        workflows::lists::{export, import},
    };
}

/// Medicines and their lots.
pub mod types {
    pub use medproof_pharmacy::{
        domain::medicines::types::*,
        workflows::lists::types::{columns, import},
    };
}
