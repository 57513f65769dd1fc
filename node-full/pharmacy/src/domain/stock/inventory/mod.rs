//! A member's stock, wards, reorder levels and statistics.

pub mod service;
pub mod types;
