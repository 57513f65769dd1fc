//! Stocktakes: staff scan or count what is at a location, and the node books the approved differences.

pub(crate) mod handlers;
pub(crate) mod routes;

/// Requests and responses.
pub mod types {
    pub use crate::compat::bodies::{BatchCount, CountRequest, NewStocktake};
    pub use medproof_pharmacy::workflows::stocktakes::types::*;
}
