//! The queue of record commitments that are waiting to be sent to the ledger. Each is sent at a random full minute
//! within a window, so that observers cannot match it to a dispensed pack by its timing, and one event carries many.

use crate::{AccessContext, PatientRecordStore, commitment::CommitmentKey, resource::FhirResource};
use medproof_basics::{
    db::{Table, Transaction},
    error::Result,
    keyring,
};
use medproof_core::{hash::Digest, header::UnixMillis, identity::MemberId};
use std::collections::BTreeSet;

/// A commitment that is waiting to be sent to the ledger.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PendingCommitment {
    /// The member that owns the record.
    pub member: MemberId,
    /// The random ID under which the record's commitment is stored on the ledger.
    pub record: [u8; 32],
    /// The commitment to its fields.
    pub commitment: Digest,
    due_at: UnixMillis,
}

impl PatientRecordStore {
    /// Returns a page of commitments that are due at `now`, starting after `after`.
    pub fn due(&self, now: UnixMillis, after: Option<&PendingCommitment>) -> Result<Vec<PendingCommitment>> {
        let cursor = after.map(|due| (due.due_at, due.record));
        let mut due = Vec::new();
        for row in PENDING.all(&self.db.read()).after(cursor.as_ref()).limit(PAGE) {
            let ((due_at, record), (member, commitment)) = row?;
            if due_at > now {
                break;
            }
            due.push(PendingCommitment { member, record, commitment, due_at });
        }
        Ok(due)
    }

    /// Removes a commitment from the queue once it is on the ledger.
    pub fn committed(&self, due: PendingCommitment) -> Result {
        self.all_committed(&[due])
    }

    /// Like [`Self::committed`], for several commitments in one write.
    pub fn all_committed(&self, due: &[PendingCommitment]) -> Result {
        self.db.write(PENDING.name(), |tx| due.iter().try_for_each(|due| PENDING.remove(tx, &(due.due_at, due.record))))
    }
}

/// Queues a record's commitment, for a random one of the next `window_minutes` full minutes.
pub(crate) fn enqueue(
    tx: &Transaction<'_>,
    context: AccessContext<'_>,
    commitment_key: &CommitmentKey,
    resource: &FhirResource,
    window_minutes: u32,
) -> Result {
    let random = u64::from_be_bytes(*keyring::random()?.first_chunk().unwrap_or(&[0; 8]));
    let minute = random.checked_rem(window_minutes.into()).map(|later| context.now.0 / MINUTE_MS + 1 + later);
    let time = minute.map_or(context.now.0, |minute| minute.saturating_mul(MINUTE_MS));
    PENDING.insert(
        tx,
        &(UnixMillis(time), *commitment_key.record()),
        &(context.caller.member, commitment_key.digest(resource)),
    )
}

/// Removes the commitments with these ledger IDs from the queue.
pub(crate) fn cancel(tx: &Transaction<'_>, records: &BTreeSet<[u8; 32]>) -> Result {
    for key in PENDING.all(tx).keys() {
        let key = key?;
        if records.contains(&key.1) {
            PENDING.remove(tx, &key)?;
        }
    }
    Ok(())
}

/// The pending commitments, by due time and ledger ID.
pub(crate) const PENDING: Table<(UnixMillis, [u8; 32]), (MemberId, Digest)> = Table::new("record-due");

const PAGE: usize = 64;
const MINUTE_MS: u64 = 60_000;
