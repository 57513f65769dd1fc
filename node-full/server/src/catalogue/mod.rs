//! Catalogues: a member's reference lists of medicines, which fill in the form when an unknown code is scanned. They
//! are stored on this node only, never on the ledger.

pub(crate) mod handlers;
pub(crate) mod routes;

/// Imports catalogues and looks medicines up in them.
pub mod service {
    pub use crate::compat::adapters::catalogue::find;
}
pub use medproof_pharmacy::domain::catalogue::types;
