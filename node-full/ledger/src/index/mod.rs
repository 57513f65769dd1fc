//! The index of data that is not in the ledger's leaves: names, holders, custody steps and stock.
//!
//! All of it is derived from the events in the log, and is written in the same transaction as their block. A node
//! configured to read from PostgreSQL reads the pack and unit tables from there instead.

mod contracts;
mod leaflets;
mod lot_packs;
pub mod project;
mod read;
pub(crate) mod tables;

pub use contracts::LoggedRun;
pub use leaflets::LeafletRecord;
pub use lot_packs::PackStanding;
pub use read::{HolderAndLocation, LedgerIndex, NO_ISSUER, StockEntry};
pub(crate) use read::{IndexOverlay, as_ordinary, stock_row};
pub use tables::{CommitmentOpening, ItemRow, StockStatus};

use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::encoding::DecodeError;

/// Converts a row's decode error into an index error that names the table.
pub(crate) fn decoded<T>(table: &'static str, value: std::result::Result<T, DecodeError>) -> Result<T> {
    value.map_err(|cause| {
        NodeError::new(Code::NodeIndex).with("table", table).with("cause", cause.code()).with_source(cause)
    })
}
