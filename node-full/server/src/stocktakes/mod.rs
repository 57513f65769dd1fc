//! Stocktakes: staff scan or count what is at a location, and the node books the approved differences.

pub(crate) mod handlers;
pub(crate) mod routes;

pub use medproof_pharmacy::workflows::stocktakes::types;
