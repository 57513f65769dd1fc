//! Finds the patients who received packs of a lot, as needed for a recall.

use crate::{
    AccessAction, AccessContext, FhirResource, FhirResourceType, MAX_RESPONSE_BYTES, PatientRecordStore, ResourceId,
    SearchParameter, SearchResults, SearchValue,
    coding::{is_pack_system, is_same_code},
    damaged,
    index::RecordTag,
    record_filter::RecordFilter,
    storage::ResourceMeta,
    tables::RecordTransaction,
};
use jiff::Timestamp;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    coverage::{LotKey, is_same_lot},
    header::UnixMillis,
    identity::MemberId,
};
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, BTreeSet};

/// A lot to search for: its lot number and its product's codes.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::exhaustive_structs, reason = "a lot belongs to a product")]
pub struct LotQuery<'a> {
    /// The product's codes, any of which a record may use. If empty, the lot number matches for all products.
    pub codes: &'a [String],
    /// The lot number.
    pub lot: &'a str,
}

/// A matcher that tests whether a record is about a lot. The record may state the lot itself, or reference a standalone
/// medication from that lot.
struct LotMatcher<'a> {
    batch: LotQuery<'a>,
    medicines: BTreeSet<ResourceId>,
}

impl PatientRecordStore {
    /// Finds up to `limit` records of `kind` about a lot, starting after `from`. Each request reads a limited number of
    /// records, so the result includes a cursor for the next request.
    pub fn with_lot(
        &self,
        context: AccessContext<'_>,
        kind: FhirResourceType,
        batch: LotQuery<'_>,
        from: Option<ResourceId>,
        limit: usize,
    ) -> Result<SearchResults> {
        let filter = RecordFilter { lot: Some(batch.lot), product_codes: batch.codes, ..RecordFilter::default() };
        self.across_patients(context, kind, filter, from, limit)
    }

    /// Like [`Self::with_lot`], for any filter. A search by lot finds only what was given, unless it asks for a status.
    pub(crate) fn across_patients(
        &self,
        context: AccessContext<'_>,
        kind: FhirResourceType,
        filter: RecordFilter<'_>,
        from: Option<ResourceId>,
        limit: usize,
    ) -> Result<SearchResults> {
        if context.caller.own_patient().is_some() {
            // Patients may not run this search, because it covers all patients' records.
            return Err(NodeError::new(Code::AccessStaffRole));
        }
        let member = context.caller.member;
        self.transaction(|storage| {
            let batch = filter.lot.map(|lot| LotQuery { codes: filter.product_codes, lot });
            let matcher = batch.map(|batch| storage.medicines(member, batch).map(|ids| LotMatcher::new(batch, ids)));
            let matcher = matcher.transpose()?;
            let is_match = |record: &FhirResource| match &matcher {
                Some(matcher) if filter.has_status() => matcher.is_about_lot(record),
                Some(matcher) => matcher.matches(record),
                None => filter.is_medicine(record),
            };
            let (candidates, mut last) = match &matcher {
                Some(matcher) => storage.candidates_of_lot(member, matcher, from, MAX_CANDIDATES)?,
                None => storage.candidates_of_kind(member, kind, from)?,
            };
            let (mut resources, mut seen, mut len_bytes) = (Vec::new(), Vec::new(), 0);
            for id in candidates {
                let meta = storage.metadata(id)?;
                let Some(meta) = meta.filter(|meta| (meta.kind, meta.member) == (kind, member)) else { continue };
                let (found, _) = storage.version(id, &meta, meta.version)?;
                if !(is_match(&found.resource) && filter.meets_criteria(&found.resource)) {
                    continue;
                }
                len_bytes += found.resource.text().len();
                seen.push((id, meta));
                resources.push(storage.under_kept_patient(member, found)?);
                if resources.len() >= limit || len_bytes > MAX_RESPONSE_BYTES {
                    last = Some(id);
                    break;
                }
            }
            if !seen.is_empty() {
                let seen: Vec<_> = seen.iter().map(|(id, meta)| (*id, meta)).collect();
                storage.log_access(context, &seen, AccessAction::Read)?;
            }
            Ok(SearchResults { total: None, kept: resources, behind: last })
        })
    }

    /// Returns the patients of `members` who received any of `lots`, each with the lots that they received.
    pub(crate) fn patients_with_lots<'a>(
        &self,
        members: &BTreeSet<MemberId>,
        codes: &'a [String],
        lots: &[&'a str],
    ) -> Result<BTreeMap<(MemberId, ResourceId), BTreeSet<&'a str>>> {
        let mut found = BTreeMap::<_, BTreeSet<_>>::new();
        for (member, lot) in members.iter().flat_map(|member| lots.iter().map(move |lot| (*member, *lot))) {
            for patient in self.snapshot(|storage| storage.patients_with_lot(member, LotQuery { codes, lot }))? {
                found.entry((member, patient)).or_default().insert(lot);
            }
        }
        Ok(found)
    }

    /// Returns true if the patient of `record` has another record with this lot number, written at `since` or later.
    pub fn has_other_of_lot(&self, member: MemberId, record: ResourceId, lot: &str, since: UnixMillis) -> Result<bool> {
        self.snapshot(|storage| {
            for id in storage.tagged_about(member, &lot_tag(lot), record.patient())? {
                if id != record && storage.metadata(id)?.is_some_and(|meta| meta.since >= since) {
                    return Ok(true);
                }
            }
            Ok(false)
        })
    }

    /// Returns true if the patient of `record` got more of `batch` at most `window_ms` apart from it, and still has some.
    pub fn has_dose_near(
        &self,
        member: MemberId,
        record: ResourceId,
        batch: LotQuery<'_>,
        window_ms: u64,
    ) -> Result<bool> {
        self.snapshot(|storage| {
            let read = |id| -> Result<_> {
                let meta = storage.metadata(id)?.ok_or_else(damaged)?;
                let resource = storage.version(id, &meta, meta.version)?.0.resource;
                Ok((time_of(&resource, &meta), resource))
            };
            let (time_ms, _) = read(record)?;
            for id in storage.tagged_about(member, &lot_tag(batch.lot), record.patient())? {
                let (other_ms, other) = read(id)?;
                let is_returned = other.elements().any(|it| it.path == "quantity.value" && it.value == "0");
                let is_near = id != record && other_ms.abs_diff(time_ms) <= window_ms;
                if is_near && other.is_dose() && other.was_given() && !is_returned && other.mentions_lot(batch) {
                    return Ok(true);
                }
            }
            Ok(false)
        })
    }
}

/// Returns the time of a dispensing or vaccination. A day without a time counts from its noon in UTC.
pub(crate) fn time_of(record: &FhirResource, meta: &ResourceMeta) -> u64 {
    let text = record.value("whenHandedOver").or_else(|| record.value("occurrenceDateTime")).unwrap_or_default();
    let time = text.parse::<Timestamp>().or_else(|_| format!("{text}T12:00Z").parse());
    time.ok().and_then(|time| time.as_millisecond().try_into().ok()).unwrap_or(meta.since.0)
}

/// The records to examine in one request, and the cursor for the next if more remain.
type Candidates = (Vec<ResourceId>, Option<ResourceId>);

impl RecordTransaction<'_> {
    /// Returns the member's patients who received a lot.
    fn patients_with_lot(&self, member: MemberId, batch: LotQuery<'_>) -> Result<BTreeSet<ResourceId>> {
        let matcher = LotMatcher::new(batch, self.medicines(member, batch)?);
        let mut patients = BTreeSet::new();
        for id in self.candidates_of_lot(member, &matcher, None, usize::MAX)?.0 {
            if !patients.contains(&id.patient())
                && let Some(meta) = self.metadata(id)?.filter(|meta| GIVEN.contains(&meta.kind))
                && matcher.matches(&self.version(id, &meta, meta.version)?.0.resource)
            {
                patients.insert(id.patient());
            }
        }
        patients.into_iter().map(|patient| self.kept(member, patient)).collect()
    }

    /// Returns the next `limit` records that have the lot number, or reference one of the lot's medications.
    fn candidates_of_lot(
        &self,
        member: MemberId,
        matcher: &LotMatcher<'_>,
        from: Option<ResourceId>,
        limit: usize,
    ) -> Result<Candidates> {
        let mut ids = BTreeSet::new();
        for tag in matcher.medicines.iter().copied().map(RecordTag::Medication).chain([lot_tag(matcher.batch.lot)]) {
            ids.extend(self.tagged(member, &tag, from, limit)?);
        }
        let candidates: Vec<_> = ids.into_iter().take(limit).collect();
        let last = candidates.last().copied().filter(|_| candidates.len() == limit);
        Ok((candidates, last))
    }

    /// Returns the member's next records of `kind`. The index has no entry for that, so this reads the key rows.
    fn candidates_of_kind(
        &self,
        member: MemberId,
        kind: FhirResourceType,
        mut last: Option<ResourceId>,
    ) -> Result<Candidates> {
        let mut candidates = Vec::new();
        for _ in 0..MAX_SCANNED_PAGES {
            let page = self.page(last)?;
            if page.is_empty() {
                return Ok((candidates, None));
            }
            for (id, meta) in page {
                last = Some(id);
                candidates.extend(((meta.kind, meta.member) == (kind, member)).then_some(id));
                if candidates.len() == MAX_CANDIDATES {
                    return Ok((candidates, last));
                }
            }
        }
        Ok((candidates, last))
    }

    /// Returns the standalone medications of a lot. Records may reference these instead of stating the lot.
    fn medicines(&self, member: MemberId, batch: LotQuery<'_>) -> Result<BTreeSet<ResourceId>> {
        let criteria = [vec![SearchValue::whole(SearchParameter::LotNumber, &normalize_lot(batch.lot))]];
        let mut found = BTreeSet::new();
        for id in self.find(member, FhirResourceType::Medication, &criteria)? {
            let meta = self.metadata(id)?.ok_or_else(damaged)?;
            if self.version(id, &meta, meta.version)?.0.resource.mentions_lot(batch) {
                found.insert(id);
            }
        }
        Ok(found)
    }
}

impl<'a> LotMatcher<'a> {
    fn new(batch: LotQuery<'a>, medicines: BTreeSet<ResourceId>) -> Self {
        Self { batch, medicines }
    }

    /// Returns true if the record says that the patient received medicine from the lot.
    fn matches(&self, record: &FhirResource) -> bool {
        record.was_given() && self.is_about_lot(record)
    }

    /// Returns true if the record is about the lot, whatever its status.
    fn is_about_lot(&self, record: &FhirResource) -> bool {
        let has_medicine = record.medicine().is_some_and(|medicine| self.medicines.contains(&medicine));
        has_medicine || record.mentions_lot(self.batch)
    }
}

impl FhirResource {
    /// Returns the tags of the record's lot numbers, and of the standalone medication that it references. The
    /// medication's own lot number is not used, because it may be corrected later.
    pub(crate) fn lot_tags(&self) -> impl Iterator<Item = RecordTag> {
        let lots = self.elements().filter(|element| is_lot(&element.path)).map(|element| lot_tag(&element.value));
        lots.chain(self.possible_lots().map(lot_tag)).chain(self.medicine().map(RecordTag::Medication))
    }

    /// Lists the other batch numbers that a correction could not rule out.
    pub(crate) fn possible_lots(&self) -> impl Iterator<Item = &str> {
        let urls = self.elements().filter(|element| element.value == POSSIBLE_BATCH);
        urls.filter_map(|url| self.value(&url.path.replace(".url", ".valueString")))
    }

    /// Builds the Bloom filter of the same facts, by which earlier releases find the record.
    pub(crate) fn lot_filter(&self) -> u64 {
        let lots = self.elements().filter(|element| is_lot(&element.path)).flat_map(|element| lot_bits(&element.value));
        lots.chain(self.medicine().map(|medicine| filter_bits(&medicine.to_string())))
            .fold(0, |masks, mark| masks | mark)
    }

    /// Returns true if the resource states this lot number.
    pub(crate) fn has_lot(&self, lot: &str) -> bool {
        self.elements().any(|element| is_lot(&element.path) && is_same_lot(&element.value, lot))
    }

    /// Returns true if the resource refers to the lot. A resource without a pack code, such as a vaccine given by name
    /// or national code, matches any product: contacting one patient too many is safer than missing one.
    fn mentions_lot(&self, batch: LotQuery<'_>) -> bool {
        let is_known = |code: &str| batch.codes.iter().any(|known| is_same_code(code, known));
        let codings = || self.elements().filter(|element| element.path.contains("oding["));
        let has_code = codings().any(|element| element.path.ends_with("].code") && is_known(&element.value));
        let has_other = codings().any(|element| element.path.ends_with("].system") && is_pack_system(&element.value));
        (self.has_lot(batch.lot) || self.possible_lots().any(|lot| is_same_lot(lot, batch.lot)))
            && (batch.codes.is_empty() || has_code || !has_other)
    }
}

/// The URL of the extension with a batch that the patient may have got.
pub const POSSIBLE_BATCH: &str = "urn:medproof:possible-batch";

/// The kinds of record that say a patient received a medicine.
const GIVEN: [FhirResourceType; 2] = [FhirResourceType::MedicationDispense, FhirResourceType::Immunization];

pub(crate) fn is_lot(path: &str) -> bool {
    matches!(path, "lotNumber" | "batch.lotNumber") || path.ends_with("].batch.lotNumber")
}

pub(crate) fn lot_tag(lot: &str) -> RecordTag {
    RecordTag::Lot(LotKey::new(lot))
}

/// Returns a record's lot number as the ledger would have it: without spaces, and with ASCII for the full-width characters
/// of a Chinese keyboard.
pub fn normalize_lot(lot: &str) -> String {
    let narrow = |character: char| match character {
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(u32::from(character) - 0xfee0).unwrap_or(character),
        _ => character,
    };
    lot.chars().filter(|character| !character.is_whitespace()).map(narrow).collect()
}

/// Returns the filter bits of a lot number as it is and normalized. Records of earlier releases have only the first.
fn lot_bits(lot: &str) -> [u64; 2] {
    [filter_bits(lot), filter_bits(&normalize_lot(lot))]
}

/// Returns the Bloom filter bits for a lot number. It sets three of the 64 bits, which keeps false positives below
/// about one in a thousand.
fn filter_bits(lot: &str) -> u64 {
    let hash = Sha256::digest(lot.trim().to_ascii_uppercase());
    hash.iter().take(3).fold(0, |mark, byte| mark | 1 << (byte % 64))
}

/// Maximum number of records to decrypt while holding the lock. This many take about 100 ms.
const MAX_CANDIDATES: usize = 1_000;

/// Maximum number of pages of key rows that a search without a lot reads while holding the lock.
const MAX_SCANNED_PAGES: usize = 20;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn a_lot_is_found_by_its_number_and_any_code_of_the_product() {
        let record = |status: &str, system: &str| {
            let text = format!(
                r##"{{"resourceType":"MedicationDispense","status":"{status}",
                "contained":[{{"resourceType":"Medication","id":"pack","batch":{{"lotNumber":"L1"}},
                "code":{{"coding":[{{"system":"{system}","code":"09504000059101"}}]}}}}],
                "medicationReference":{{"reference":"#pack"}},
                "subject":{{"reference":"Patient/000102030405060708090a0b0c0d0e0f"}}}}"##
            );
            FhirResource::read(FhirResourceType::MedicationDispense, &text).expect("a record")
        };
        fn is_of(record: &FhirResource, batch: LotQuery<'_>) -> bool {
            LotMatcher::new(batch, BTreeSet::new()).matches(record)
        }
        let given = record("completed", "https://id.gs1.org/01");
        for (codes, lot, is_found) in [
            (&["09504000059101"][..], "L1", true),
            (&["8123456", "9504000059101"], " l1", true),
            (&[], "L1", true),
            (&[], "Ｌ１", true),
            (&["09504000059118"], "L1", false),
            (&["09504000059101"], "L2", false),
        ] {
            let codes: Vec<String> = codes.iter().map(ToString::to_string).collect();
            assert_eq!(is_of(&given, LotQuery { codes: &codes, lot }), is_found, "{codes:?} {lot}");
            assert!(!is_found || given.lot_filter() & lot_bits(lot)[1] == lot_bits(lot)[1]);
        }
        assert_ne!(given.lot_filter(), 0);
        let other = LotQuery { codes: &["09504000059118".to_owned()], lot: "L1" };
        assert!(is_of(&record("completed", "http://hl7.org/fhir/sid/cvx"), other), "no code of a pack");
        assert!(!is_of(&record("completed", "https://www.gs1.org/gtin"), other), "the GTIN of another product");
        assert!(!is_of(&record("entered-in-error", "https://id.gs1.org/01"), LotQuery { codes: &[], lot: "L1" }));
    }
}
