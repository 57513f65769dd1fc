//! Stocktakes: staff scan or count what is at a location, and the node books the approved differences.

pub mod service;
pub mod types;
