//! The reasons that staff give for releasing packs. The ledger has no field for them, so they stay on this node.

use medproof_basics::{
    db::{Database, Readable, Table},
    error::Result,
};
use medproof_core::identity::MemberId;

/// Stores `note` for the event at `index` in the log.
pub fn save(db: &Database, member: MemberId, index: u64, note: String) -> Result {
    db.write(member, |tx| NOTES.insert(tx, &(member, index), &note))
}

/// Returns the note that `member` gave for the event at `index`.
pub fn read(rows: &impl Readable, member: MemberId, index: u64) -> Result<Option<String>> {
    NOTES.get(rows, &(member, index))
}

/// Notes by member and log index.
const NOTES: Table<(MemberId, u64), String> = Table::new("event-note");
