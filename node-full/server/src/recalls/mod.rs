//! Recalls and other restrictions on lots and products.

pub(crate) mod handlers;
pub(crate) mod routes;
pub mod service;
pub mod types;
