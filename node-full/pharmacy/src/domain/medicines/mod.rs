//! Medicines and lots: search, registration, import and export.

pub mod service;
pub mod types;
