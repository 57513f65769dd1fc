//! The records of a pharmacy and their rules. Each feature owns its tables.

pub mod action;
pub mod alerts;
pub mod catalogue;
pub(crate) mod contract_checks;
pub mod controlled;
pub(crate) mod doses;
pub mod exchange;
pub mod leaflets;
pub mod medicines;
pub mod members;
pub(crate) mod money;
pub(crate) mod pack_history;
pub mod prescriptions;
pub mod prices;
pub mod restrictions;
pub mod scanned;
pub mod settings;
pub mod stock;
pub mod suspects;
pub mod trade;

/// The time within which a second entry may be a repeat of the first.
pub(crate) const REPEAT_WINDOW_MS: u64 = 10 * 60_000;
