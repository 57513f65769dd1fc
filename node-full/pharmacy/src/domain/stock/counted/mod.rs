//! Stock without serials, such as infusion bags: counted by product, batch and location in a hash-chained journal.

pub mod service;
pub mod types;
