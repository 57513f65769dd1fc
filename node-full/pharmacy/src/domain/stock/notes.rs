//! The person and the document behind a movement of packs with serials. The ledger stores neither.

use medproof_basics::{
    db::{Database, Json, Readable, Table},
    error::Result,
};
use medproof_core::{hash::Digest, identity::MemberId};
use medproof_platform::submit::{actor::RequestActor, call::MemberRequest};
use serde::{Deserialize, Serialize};

/// The cause of an event, as the stock card shows it.
#[derive(Debug, Deserialize, Serialize)]
pub(crate) enum MovementNote {
    /// The papers or the reason, such as a supplier and a delivery note.
    Document(Vec<String>),
    /// The papers of a goods receipt, and the ID under which its costs are stored.
    Receipt(Vec<String>, [u8; 32]),
    /// A counted box gets its serial. Nothing moves, so the card leaves the event out.
    Identification,
}

impl MovementNote {
    /// Stores the note and the caller of a request. Call this before sending its event.
    pub(crate) async fn save(&self, db: &Database, call: &MemberRequest<'_>) -> Result {
        db.append(|tx| {
            RequestActor::insert(tx, call, false)?;
            NOTES.insert(tx, &(call.caller.member, call.id), self)
        })
        .await
    }

    /// Reads the note of a request.
    pub(crate) fn find(rows: &impl Readable, member: MemberId, request: &Digest) -> Result<Option<Self>> {
        NOTES.get(rows, &(member, *request))
    }
}

/// The reason in the journal entries that follow the correction of a pack's batch.
pub(crate) const BATCH_CORRECTED: &str = "batch-corrected";

const NOTES: Table<(MemberId, Digest), Json<MovementNote>> = Table::new("movement-note");
/// The ID of the goods receipt that a journal entry belongs to.
pub(crate) const RECEIPT_OF_ENTRY: Table<(MemberId, u64), Digest> = Table::new("stock-entry-receipt");
/// The right supplier of each corrected goods receipt, by its ID.
pub(crate) const CORRECTED_SUPPLIERS: Table<(MemberId, Digest), String> = Table::new("receipt-supplier");
/// The right order of each corrected goods receipt, by its ID. Empty if it has none.
pub(crate) const CORRECTED_ORDERS: Table<(MemberId, Digest), String> = Table::new("receipt-order");
