//! The audit log.

pub mod service;
pub mod summary;
pub mod types;
