//! The search index of patients, medications and records. It is written in the same transaction as its resource.
//!
//! ```text
//! key = member u32 ‖ parameter u8 ‖ is exact u8 ‖ term, UTF-8 ‖ 0xff ‖ resource ID
//! ```

mod build;
mod sealed_set;
#[cfg(test)]
mod tests;

use crate::{
    FhirResource, FhirResourceType, ResourceId, SearchParameter, SearchValue, damaged,
    search_terms::{IndexedTerm, SearchTerms},
    tables::RecordTransaction,
};
use medproof_basics::{error::Result, keyring::to_hex};
use medproof_core::{coverage::LotKey, hash::sha256, identity::MemberId};
use sealed_set::{Changes, SealedSet};
use std::collections::BTreeSet;

/// A property by which the node finds records. Clients cannot search by it.
#[derive(Clone, Debug)]
pub(crate) enum RecordTag {
    /// The record states this lot number.
    Lot(LotKey),
    /// The record's medicine has this search key and this lot number, which may be empty.
    Medicine(String, LotKey),
    /// The record references this standalone medication.
    Medication(ResourceId),
    /// The record is a call to its patient.
    Call,
}

impl RecordTransaction<'_> {
    /// Finds the member's resources of `kind` that match at least one value in each group.
    pub(crate) fn find(
        &self,
        member: MemberId,
        kind: FhirResourceType,
        search: &[Vec<SearchValue>],
    ) -> Result<BTreeSet<ResourceId>> {
        let mut found: Option<BTreeSet<ResourceId>> = None;
        for alternatives in search {
            let mut matches = Vec::new();
            for value in alternatives {
                matches.extend(self.having(member, value)?);
            }
            let is_wanted = |id: &ResourceId| id.fits(kind) && found.as_ref().is_none_or(|found| found.contains(id));
            found = Some(matches.into_iter().filter(is_wanted).collect());
        }
        Ok(found.unwrap_or_default())
    }

    /// Returns the member's patients whose `parameter` is the ID `other`.
    pub(crate) fn linked(
        &self,
        member: MemberId,
        parameter: SearchParameter,
        other: ResourceId,
    ) -> Result<BTreeSet<ResourceId>> {
        self.find(member, FhirResourceType::Patient, &[vec![SearchValue::whole(parameter, &other.to_string())]])
    }

    /// Returns all patients of the member who have a `replaced-by` link, or `None` if there are over `limit` links.
    pub(crate) fn duplicates(&self, member: MemberId, limit: usize) -> Result<Option<BTreeSet<ResourceId>>> {
        let ids = self.ids_under(&term_prefix(member, SearchParameter::Link as u8, false, ""), &[], limit + 1)?;
        Ok((ids.len() <= limit).then(|| ids.into_iter().collect()))
    }

    /// Returns up to `limit` records with a tag in the order of their IDs, starting after `after`.
    pub(crate) fn tagged(
        &self,
        member: MemberId,
        tag: &RecordTag,
        after: Option<ResourceId>,
        limit: usize,
    ) -> Result<Vec<ResourceId>> {
        let from = after.map(|id| [id.to_bytes(), vec![0]].concat()).unwrap_or_default();
        self.ids_under(&tag.prefix(member), &from, limit)
    }

    /// Returns the records and medications with a search key whose lot number `is_wanted`. Skips over the other lots.
    pub(crate) fn of_medicine(
        &self,
        member: MemberId,
        key: &str,
        is_wanted: &dyn Fn(&str) -> bool,
    ) -> Result<Vec<ResourceId>> {
        let prefix = medicine_prefix(member, key);
        let mut ids = Vec::new();
        let mut wanted = None;
        let mut next = Some(Vec::new());
        while let Some(from) = next.take() {
            SealedSet(self).scan(&prefix, &from, &mut |key| {
                let (term, id) = decode(key)?;
                let lot = term.get(prefix.len() - TERM_OFFSET..).unwrap_or_default();
                if wanted.as_deref() == Some(lot) || is_wanted(&String::from_utf8_lossy(lot)) {
                    wanted = Some(lot.to_vec());
                    ids.push(id);
                } else {
                    next = Some([lot, &[TERM_END; MAX_TERM_BYTES]].concat());
                }
                Ok(next.is_none())
            })?;
        }
        Ok(ids)
    }

    /// Returns each search key that starts with `start`, with one record or medication that has it.
    pub(crate) fn medicine_keys(&self, member: MemberId, start: &str) -> Result<Vec<(String, ResourceId)>> {
        let mut prefix = medicine_prefix(member, start);
        prefix.pop();
        let mut found = Vec::new();
        let mut next = Some(Vec::new());
        while let Some(from) = next.take() {
            SealedSet(self).scan(&prefix, &from, &mut |entry| {
                let (term, id) = decode(entry)?;
                let key = term.split(|byte| *byte == 0).next().unwrap_or_default();
                next = Some([key.get(start.len()..).unwrap_or_default(), &[1]].concat());
                found.push((String::from_utf8_lossy(key).into(), id));
                Ok(false)
            })?;
        }
        Ok(found)
    }

    /// Returns one patient's records with a tag.
    pub(crate) fn tagged_about(
        &self,
        member: MemberId,
        tag: &RecordTag,
        patient: ResourceId,
    ) -> Result<Vec<ResourceId>> {
        self.ids_under(&[tag.prefix(member), patient.to_bytes()].concat(), &[], usize::MAX)
    }

    /// Replaces the entries of a resource's `old` version with those of its `new` one.
    pub(crate) fn reindex(
        &self,
        (member, id): (MemberId, ResourceId),
        old: Option<&FhirResource>,
        new: Option<&FhirResource>,
    ) -> Result {
        let mut changes = Changes::new();
        changes.extend(old.into_iter().flat_map(|old| all_keys(member, id, old)).map(|key| (key, false)));
        changes.extend(new.into_iter().flat_map(|new| all_keys(member, id, new)).map(|key| (key, true)));
        SealedSet(self).apply(changes)
    }

    /// Adds or removes search terms of a resource that the transaction will write later.
    pub(crate) fn set_terms(
        &self,
        (member, id): (MemberId, ResourceId),
        terms: SearchTerms,
        is_present: bool,
    ) -> Result {
        SealedSet(self).apply(term_keys(member, id, terms).into_iter().map(|key| (key, is_present)).collect())
    }

    /// Encrypts the next pages after `last` with the newest epoch's secret, and returns the number of the last one.
    pub(crate) fn renew_index(&self, last: Option<u64>) -> Result<Option<u64>> {
        SealedSet(self).renew(last)
    }

    fn having(&self, member: MemberId, value: &SearchValue) -> Result<Vec<ResourceId>> {
        let mut prefix = search_prefix(member, value.parameter(), &value.first());
        if value.is_contiguous() {
            prefix.extend(value.is_whole().then_some(TERM_END));
            return self.ids_under(&prefix, &[], usize::MAX);
        }
        let mut ids = Vec::new();
        SealedSet(self).scan(&prefix, &[], &mut |key| {
            let (term, id) = decode(key)?;
            ids.extend(value.matches(&IndexedTerm::Normalized(String::from_utf8_lossy(term).into())).then_some(id));
            Ok(true)
        })?;
        Ok(ids)
    }

    fn ids_under(&self, prefix: &[u8], from: &[u8], limit: usize) -> Result<Vec<ResourceId>> {
        let mut ids = Vec::new();
        SealedSet(self).scan(prefix, from, &mut |key| {
            ids.push(decode(key)?.1);
            Ok(ids.len() < limit)
        })?;
        Ok(ids)
    }
}

impl RecordTag {
    /// Returns the start of the tag's keys, up to the ID. The numbers are above those of [`SearchParameter`].
    fn prefix(&self, member: MemberId) -> Vec<u8> {
        let mut prefix = match self {
            Self::Lot(lot) => term_prefix(member, 128, true, lot.as_str()),
            Self::Medicine(key, lot) => {
                let lot = lot.as_str().bytes().take(MAX_TERM_BYTES);
                medicine_prefix(member, key).into_iter().chain(lot).collect()
            }
            Self::Medication(id) => term_prefix(member, 129, true, &id.to_string()),
            Self::Call => term_prefix(member, 130, true, ""),
        };
        prefix.push(TERM_END);
        prefix
    }
}

fn medicine_prefix(member: MemberId, key: &str) -> Vec<u8> {
    [term_prefix(member, 131, true, key), vec![0]].concat()
}

fn all_keys(member: MemberId, id: ResourceId, resource: &FhirResource) -> Vec<Vec<u8>> {
    let mut keys = term_keys(member, id, resource.search_terms());
    let call = (resource.kind() == FhirResourceType::Communication).then_some(RecordTag::Call);
    let tags = resource.lot_tags().chain(call).chain(resource.medicine_tags());
    keys.extend(tags.map(|tag| [tag.prefix(member), id.to_bytes()].concat()));
    keys
}

/// Returns the keys of search terms, including a patient's or medication's ID and a merge's reverse link.
fn term_keys(member: MemberId, id: ResourceId, SearchTerms(terms): SearchTerms) -> Vec<Vec<u8>> {
    let key = |parameter, term: &IndexedTerm, id: ResourceId| {
        [&search_prefix(member, parameter, term)[..], &[TERM_END], &id.to_bytes()].concat()
    };
    let own = || IndexedTerm::Normalized(id.to_string());
    let mut keys = Vec::from_iter((!id.is_record()).then(|| key(SearchParameter::Id, &own(), id)));
    for (parameter, term) in &terms {
        keys.push(key(*parameter, term, id));
        if let (SearchParameter::Link, IndexedTerm::Normalized(kept)) = (parameter, term) {
            keys.extend(kept.parse().ok().map(|kept| key(SearchParameter::Replaces, &own(), kept)));
        }
    }
    keys
}

fn search_prefix(member: MemberId, parameter: SearchParameter, term: &IndexedTerm) -> Vec<u8> {
    match term {
        IndexedTerm::Normalized(term) => term_prefix(member, parameter as u8, false, term),
        IndexedTerm::Exact(term) => term_prefix(member, parameter as u8, true, term),
    }
}

/// Encodes a key up to the end of its term. The end of a long term is replaced by its hash, so the term is found as a
/// whole or by its first [`MAX_TERM_BYTES`].
fn term_prefix(member: MemberId, parameter: u8, is_exact: bool, term: &str) -> Vec<u8> {
    let (start, end) = term.as_bytes().split_at(term.len().min(MAX_TERM_BYTES));
    // The high bit makes the digits invalid text, so that no substring search matches them.
    let hash = (!end.is_empty()).then(|| to_hex(&sha256(end).0).bytes().map(|digit| digit & 0x3f | 0x80).collect());
    [&member.0.to_be_bytes()[..], &[parameter, is_exact.into()], start, &hash.unwrap_or_else(Vec::new)].concat()
}

/// Returns the term and the ID of a key.
fn decode(key: &[u8]) -> Result<(&[u8], ResourceId)> {
    let mut parts = key.get(TERM_OFFSET..).unwrap_or_default().splitn(2, |byte| *byte == TERM_END);
    parts.next().zip(parts.next().and_then(ResourceId::from_bytes)).ok_or_else(damaged)
}

const TERM_OFFSET: usize = 6;

/// The byte after a term. UTF-8 never contains it.
const TERM_END: u8 = 0xff;

const MAX_TERM_BYTES: usize = 192;
