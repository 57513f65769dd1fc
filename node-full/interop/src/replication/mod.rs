//! Replicates the ledger to PostgreSQL and object storage. An unavailable server delays only its own copy.

mod compat;
pub mod objects;
pub mod postgres;
mod sealed_events;
mod stock_journal;

use crate::epcis::service::{capture, capture::CapturedEvent};
pub use compat::events;
use medproof_basics::{error::Result, rows::RowStore};
use medproof_core::identity::MemberId;
use medproof_ledger::postgres::EventCursor;

/// Returns the member's EPCIS events that arrived after sequence number `last`. Stops at 200 events, or once they
/// exceed 4 MiB.
fn arrived_after(rows: &dyn RowStore, member: MemberId, last: u64) -> Result<Vec<(EventCursor, CapturedEvent)>> {
    capture::number_legacy_events(rows, member)?;
    let (mut events, mut len_bytes) = (Vec::new(), 0);
    for (number, key) in capture::events_since(rows, member, last + 1, 200)? {
        let stored = capture::load_event(rows, member, &key)?.ok_or_else(capture::corrupt_event)?;
        len_bytes += stored.bytes.len();
        events.push(((number, key), stored));
        if len_bytes > 4 << 20 {
            break;
        }
    }
    Ok(events)
}
