//! Health checks and monitoring.

pub mod service;
pub mod types;
