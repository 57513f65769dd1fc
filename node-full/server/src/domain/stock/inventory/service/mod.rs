//! A member's internal inventory: wards and their packs, reorder levels, the stock balance and packs on hold.
//!
//! The ledger records which member holds a pack, and its events record the ward it was issued to. Projections read each
//! event once and store the results, so queries do not slow down as the log grows.

pub(crate) mod balance;
pub(crate) mod book;
pub(crate) mod holds;
pub(crate) mod levels;
pub(crate) mod opened;
pub(crate) mod overview;
pub(crate) mod quarantine;
pub(crate) mod stock;
pub(crate) mod wards;
