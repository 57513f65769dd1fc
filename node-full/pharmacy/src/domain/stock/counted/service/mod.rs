//! Books and reads stock without serials.
//!
//! Each member has an append-only journal. Every entry changes one balance, so a balance is the sum of the changes of
//! its entries. A booking writes all of its entries and balances in one transaction, or nothing.
//!
//! The synchronous functions block on the store: call them inside `block_in_place` from asynchronous code.

mod anchor;
pub mod batch;
pub mod book_holds;
mod booking;
pub(crate) mod box_contents;
mod box_lines;
pub(crate) mod box_units;
mod corrected_holds;
pub(crate) mod corrections;
pub(crate) mod delivery_note;
pub mod destroyed_boxes;
pub mod dispensing;
pub mod disputed_batches;
mod held_units;
pub mod journal;
pub(crate) mod location;
pub(crate) mod missing_holds;
pub(crate) mod mixes;
mod off_book_holds;
pub mod overview;
pub(crate) mod pack_counts;
mod quantities;
mod removed_holds;
pub mod repeats;
mod replacements;
pub mod requests;
pub(crate) mod restatement;
pub(crate) mod retraces;
pub(crate) mod return_orders;
pub(crate) mod returned_boxes;
mod returned_units;
pub(crate) mod reversal;
pub mod sales;
pub(crate) mod scan;
pub(crate) mod scanned_boxes;
mod set_aside;
pub(crate) mod surplus;
pub(crate) mod surplus_boxes;
pub(crate) mod suspect_boxes;
pub(crate) mod totals;
mod verify;
pub(crate) mod writer;
pub(crate) mod wrong_batch;

// The released name.
pub use book_holds as holds;

pub use anchor::{anchor, anchor_due};
pub use booking::{
    Adjustment, BookedLine, Delivery, Line, StockLine, adjust, check_receipt, receive, return_to_supplier,
    text as checked_text, transfer, write_off,
};
pub(crate) use booking::{Arrival, HELD_RETURNS, adjust_units, append_move, append_receipt};
pub use journal::{Balance, balances, entries};
pub use location::{location, ward, ward_warning};
pub use verify::verify;
pub use writer::Booking;
pub(crate) use writer::{append_once, received_under};
