//! The audit log.

pub mod service;
pub(crate) mod summary;
pub(crate) mod types;
