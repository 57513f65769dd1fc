//! Corrections that reach from a receipt to its stock, its money and its patients.

pub mod assignment;
mod batch;
pub mod expiry;
pub mod late_move;
mod lines;
mod order;
pub mod pack_size;
pub mod receipt;
pub(crate) mod recorded_size;
pub mod removal;
mod restated;
pub mod scanned;
