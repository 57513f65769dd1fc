//! Dispensing to patients, and its reversal.

pub mod service;
pub mod types;
