//! The queue of record commitments that are waiting to be sent to the ledger. Each is sent at a random time within a
//! window, so that observers cannot match it to a dispensed pack by its timing.

use crate::{AccessContext, PatientRecordStore, commitment::CommitmentKey, resource::FhirResource};
use medproof_basics::{error::Result, keyring, rows::RowChange};
use medproof_core::{hash::Digest, header::UnixMillis, identity::MemberId};

/// A commitment that is waiting to be sent to the ledger.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PendingCommitment {
    /// The member that owns the record.
    pub member: MemberId,
    /// The random ID under which the record's commitment is stored on the ledger.
    pub record: [u8; 32],
    /// The commitment to its fields.
    pub commitment: Digest,
    key: Vec<u8>,
}

impl PatientRecordStore {
    /// Returns a page of commitments that are due at `now`, starting after `after`.
    pub fn due(&self, now: UnixMillis, after: Option<&PendingCommitment>) -> Result<Vec<PendingCommitment>> {
        let from = after.map_or_else(Vec::new, |due| [&due.key[..], &[0]].concat());
        let rows = self.rows.committed().from(TABLE, &from, PAGE)?;
        let due = rows.into_iter().map_while(|(key, value)| {
            let (time, record) = key.split_first_chunk()?;
            let (member, commitment) = value.split_first_chunk()?;
            let due = PendingCommitment {
                member: MemberId(u32::from_be_bytes(*member)),
                record: record.try_into().ok()?,
                commitment: Digest(commitment.try_into().ok()?),
                key: key.clone(),
            };
            (u64::from_be_bytes(*time) <= now.0).then_some(due)
        });
        Ok(due.collect())
    }

    /// Removes a commitment from the queue once it is on the ledger.
    pub fn committed(&self, due: PendingCommitment) -> Result {
        self.rows.committed().put(vec![RowChange { table: TABLE, key: due.key, value: None }])
    }
}

/// Builds the queue row for a record's commitment, with a random due time in the next `window_minutes`.
pub(crate) fn row(
    context: AccessContext<'_>,
    commitment_key: &CommitmentKey,
    resource: &FhirResource,
    window_minutes: u32,
) -> Result<RowChange> {
    let random = u64::from_be_bytes(*keyring::random()?.first_chunk().unwrap_or(&[0; 8]));
    let window_ms = u64::from(window_minutes) * 60_000;
    let time = context.now.0.saturating_add(random % (window_ms + 1));
    let key = [&time.to_be_bytes()[..], commitment_key.record()].concat();
    let value = [&context.caller.member.0.to_be_bytes()[..], &commitment_key.digest(resource).0].concat();
    Ok(RowChange { table: TABLE, key, value: Some(value) })
}

/// Extracts the record's ledger ID from a row key.
pub(crate) fn record_in(key: &[u8]) -> &[u8] {
    key.get(8..).unwrap_or_default()
}

/// The table of pending commitments.
pub(crate) const TABLE: &str = "record-due";

const PAGE: usize = 64;
