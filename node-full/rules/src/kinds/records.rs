//! Events that store commitments to patient records, documents and audit logs, and events that report suspicious packs.

use crate::{
    body::{
        EventBody, PackIdList,
        field::{BodyField, ListEntry, fields, words},
    },
    context::ExecutionContext,
    effect::LeafEffect,
    refusal::{ExecutionError, Rule, require},
};
use medproof_core::{
    encoding::{DecodeError, Reader},
    hash::Digest,
    leaf::{Leaf, PatientRecordLeaf},
};

words! {
    /// The reason for a suspicion report.
    SuspicionReason {
        /// Not stated.
        NotStated = 0,
        /// Dispensed twice.
        DispensedTwice = 1,
        /// Not registered.
        NotRegistered = 2,
        /// The printed lot or expiry date differs from the ledger.
        LotOrExpiry = 3,
        /// Looks falsified.
        LooksFalsified = 4,
        /// A patient's report.
        PatientsReport = 5,
    }
}

fields! {
    /// A commitment to a patient's record. It does not identify any pack. To correct a record, commit a new one.
    RecordCommit {
        /// The record's random id.
        record: [u8; 32],
        /// The commitment to its fields.
        commitment: Digest,
    }
}

fields! {
    /// Commitments to several records of one member.
    RecordCommits {
        /// The commitments, 1 to 1,000, each with another record id.
        records: Vec<RecordCommit>,
    }
}

fields! {
    /// Commitments to standalone documents, which are not attached to any other event.
    DocumentStore {
        /// Their commitments, 1 to 10,000.
        documents: Vec<Digest>,
    }
}

/// A commitment to a member's audit log: the head of its hash chain after a range of entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a kind has these fields in rules version 0")]
pub struct AuditLogCommitment {
    /// The sequence number of the first log entry after the previous commitment.
    pub first: u64,
    /// The sequence number of the last entry, which must be at least `first`.
    pub last: u64,
    /// The head of the hash chain after the last entry.
    pub head: Digest,
}

fields! {
    /// A report of suspicious packs. The packs do not have to be registered.
    Suspicion {
        /// The reason for the suspicion.
        reason: SuspicionReason,
        /// The suspicious packs.
        packs: PackIdList,
    }
}

impl ListEntry for RecordCommit {
    const MIN_LEN_BYTES: usize = 64;
    const MAX_COUNT: usize = 1_000;

    fn before(&self, other: &Self) -> bool {
        self.record < other.record
    }
}

impl BodyField for AuditLogCommitment {
    fn put(&self, out: &mut Vec<u8>) {
        self.first.put(out);
        self.last.put(out);
        self.head.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let anchor = Self { first: reader.u64()?, last: reader.u64()?, head: BodyField::get(reader)? };
        if anchor.first <= anchor.last { Ok(anchor) } else { Err(DecodeError::Value) }
    }
}

pub(crate) fn commit(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    fields: &RecordCommit,
) -> Result<(), ExecutionError> {
    require(body.documents.is_empty(), Rule::RecordDocument)?;
    let path = context.paths.record(&fields.record);
    require(context.leaves.leaf(&path)?.is_none(), Rule::RecordPresent)?;
    let issuer = context.holder_commitment(&path, context.sender());
    context.put(path, Leaf::Record(PatientRecordLeaf { commitment: fields.commitment, issuer }));
    context.effects.push(LeafEffect::Record { record: fields.record, commitment: fields.commitment });
    Ok(())
}
