//! The calls to patients about a recall.
//!
//! A call to a patient is a `Communication` whose `topic.text` is `recall PRODUCT LOT`, or `recall PRODUCT` for all lots.
//! The patient is reached if the last call has the status `completed`.

use crate::{FhirResource, PatientRecordStore, ResourceId, damaged, index::RecordTag};
use medproof_basics::error::Result;
use medproof_core::{coverage::is_same_lot, header::UnixMillis, identity::MemberId};
use std::collections::{BTreeMap, BTreeSet};

/// The numbers of one member's patients in a recall.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ContactCounts {
    /// The patients who received any of the lots.
    pub affected: u64,
    /// The patients who were reached about each lot that they received.
    pub reached: u64,
}

/// A call to a patient.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Call {
    /// Its `topic.text`.
    pub topic: String,
    /// Whether it reached the patient.
    pub is_reached: bool,
    /// Its time, as the record states it.
    pub sent: Option<String>,
    /// The time at which it was stored.
    pub stored: UnixMillis,
}

impl Call {
    /// Returns true for a call about a recall of `lot` or of all lots. `codes` are the product's, without their scheme.
    pub fn is_about(&self, codes: &[String], lot: &str) -> bool {
        let mut words = self.topic.splitn(3, ' ');
        let (Some(TOPIC), Some(product)) = (words.next(), words.next()) else { return false };
        let code = product.split_once(':').map_or(product, |(_, code)| code);
        codes.iter().any(|known| known == code) && words.next().is_none_or(|named| is_same_lot(named, lot))
    }
}

impl PatientRecordStore {
    /// Counts each member's patients who received any of `lots`. `codes` are the product's codes, without their scheme.
    ///
    /// It finds only records that state one of these lots. The result names no patient,
    /// so it leaves no entry in their access logs.
    pub fn count_contacts(
        &self,
        members: &BTreeSet<MemberId>,
        codes: &[String],
        lots: &[&str],
    ) -> Result<BTreeMap<MemberId, ContactCounts>> {
        let mut counts = BTreeMap::<MemberId, ContactCounts>::new();
        for ((member, patient), received) in self.patients_with_lots(members, codes, lots)? {
            let calls = self.calls(member, patient)?;
            let is_reached = |lot: &&str| {
                let last = calls.iter().rfind(|call| call.is_about(codes, lot));
                last.is_some_and(|call| call.is_reached)
            };
            let count = counts.entry(member).or_default();
            count.affected += 1;
            count.reached += u64::from(received.iter().all(is_reached));
        }
        Ok(counts)
    }

    /// Returns the calls to a patient and to the duplicates merged into them, oldest first.
    pub fn calls(&self, member: MemberId, patient: ResourceId) -> Result<Vec<Call>> {
        let mut calls = self.snapshot(|storage| {
            let mut calls = Vec::new();
            for patient in storage.merged_group(member, patient)? {
                for id in storage.tagged_about(member, &RecordTag::Call, patient)? {
                    let meta = storage.metadata(id)?.ok_or_else(damaged)?;
                    calls.push((meta.since, storage.version(id, &meta, meta.version)?.0.resource));
                }
            }
            Ok(calls)
        })?;
        calls.retain(|(_, call)| call.value("status") != Some("entered-in-error"));
        calls.sort_by_cached_key(|(since, call)| (call.value("sent").map(str::to_owned), *since));
        let read = |(stored, call): (_, FhirResource)| Call {
            topic: call.value("topic.text").unwrap_or_default().into(),
            is_reached: call.value("status") == Some("completed"),
            sent: call.value("sent").map(String::from),
            stored,
        };
        Ok(calls.into_iter().map(read).collect())
    }
}

/// Returns the `topic.text` of a call about a recall. `product` has the form `scheme:code`.
pub fn recall_topic(product: &str, lot: Option<&str>) -> String {
    [TOPIC, product].into_iter().chain(lot).collect::<Vec<_>>().join(" ")
}

const TOPIC: &str = "recall";
