//! A member's internal inventory: wards and their packs, reorder levels, the stock balance and packs on hold.
//!
//! The ledger records which member holds a pack, and its events record the ward it was issued to. Projections read each
//! event once and store the results, so queries do not slow down as the log grows.

pub mod balance;
pub mod book;
pub mod held_packs;
mod incoming;
pub mod levels;
pub mod opened;
pub mod overview;
pub mod quarantine;
pub mod stock;
pub mod wards;

// The released name.
pub use held_packs as holds;
