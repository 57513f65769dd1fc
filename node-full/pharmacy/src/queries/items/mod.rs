//! The details of one pack, case, batch or medicine: its history, and the actions that the caller may take on it.

pub mod service;
pub mod types;
