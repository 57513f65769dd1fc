//! The ledger explorer: blocks, their signers and their events.

pub(crate) mod service;
pub mod types;
