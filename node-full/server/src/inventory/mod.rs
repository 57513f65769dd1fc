//! A member's stock, wards, reorder levels and statistics.

pub(crate) mod handlers;
pub(crate) mod routes;
pub mod service;
pub mod types;
