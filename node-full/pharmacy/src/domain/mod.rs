//! The records of a pharmacy and their rules. Each feature owns its tables.

pub mod action;
pub mod alerts;
pub mod catalogue;
pub(crate) mod contract_checks;
pub mod leaflets;
pub mod medicines;
pub mod members;
pub(crate) mod pack_history;
pub mod restrictions;
pub mod scanned;
pub mod stock;
pub mod suspects;
pub mod trade;
