//! Orders, sales and deliveries.

pub(crate) mod handlers;
pub(crate) mod routes;
pub mod service;
pub mod types;
