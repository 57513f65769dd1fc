//! Replicates the ledger to PostgreSQL and object storage. An unavailable server delays only its own copy.

pub mod objects;
pub mod postgres;
mod sealed_events;
mod shared_events;

pub(super) use shared_events::events;

use super::capture::{self, Kept};
use crate::{
    api::fault::Result,
    ledger::{postgres::Sent, rows::Rows},
};
use medproof_core::identity::MemberId;

/// Returns the member's EPCIS events after number `last`. Stops at 200 events, or once they exceed 4 MiB.
fn arrived_after(rows: &dyn Rows, member: MemberId, last: u64) -> Result<Vec<(Sent, Kept)>> {
    capture::count_earlier(rows, member)?;
    let (mut events, mut len_bytes) = (Vec::new(), 0);
    for (number, key) in capture::arrived(rows, member, last + 1, 200)? {
        let kept = capture::kept(rows, member, &key)?.ok_or_else(capture::broken)?;
        len_bytes += kept.bytes.len();
        events.push(((number, key), kept));
        if len_bytes > 4 << 20 {
            break;
        }
    }
    Ok(events)
}
