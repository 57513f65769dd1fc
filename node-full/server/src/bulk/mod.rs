//! Stock without serials, such as infusion bags: counted by product, batch and location in a hash-chained journal.

pub(crate) mod handlers;
pub(crate) mod routes;
pub mod service;
pub mod types;
