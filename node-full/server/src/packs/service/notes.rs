//! The reasons that staff give for releasing packs. The ledger has no field for them, so they stay on this node.

use crate::inventory::service::member_key;
use medproof_basics::{
    error::Result,
    rows::{RowChange, RowStore},
};
use medproof_core::identity::MemberId;

/// Stores `note` for the event at `index` in the log.
pub(crate) fn save(rows: &dyn RowStore, member: MemberId, index: u64, note: String) -> Result {
    rows.put(vec![RowChange { table: NOTES, key: member_key(member, &index.to_be_bytes()), value: Some(note.into()) }])
}

/// Returns the note that `member` gave for the event at `index`.
pub(crate) fn read(rows: &dyn RowStore, member: MemberId, index: u64) -> Result<Option<String>> {
    let value = rows.get(NOTES, &member_key(member, &index.to_be_bytes()))?;
    Ok(value.map(|bytes| String::from_utf8_lossy(&bytes).into_owned()))
}

/// The table of notes. The key is the member ID followed by the event's index.
const NOTES: &str = "event-note";
