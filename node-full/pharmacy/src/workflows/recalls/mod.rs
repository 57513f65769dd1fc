//! Recalls and other restrictions on lots and products.

pub mod service;
pub mod types;
