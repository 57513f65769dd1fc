//! Orders, sales and deliveries.

pub mod service;
pub mod types;
