//! The ledger explorer: blocks, their signers and their events.

pub mod service;
pub mod types;
