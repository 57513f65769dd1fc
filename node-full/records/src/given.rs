//! Finds the dispensings and vaccinations of a medicine, whichever batch they state.

use crate::{
    AccessAction, AccessContext, FhirResource, FhirResourceType, PatientRecordStore, ResourceId, StoredResource,
    coding::product_in,
    index::RecordTag,
    lot::{is_lot, lot_tag},
    tables::RecordTransaction,
};
use medproof_basics::{error::Result, keyring::to_hex, search::medicine_keys};
use medproof_core::{coverage::LotKey, coverage::is_same_lot, hash::sha256, header::UnixMillis, identity::MemberId};
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// The medicine that a record says a patient got.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct GivenBatch {
    /// The product codes, as a GTIN or as `scheme:code`.
    pub codes: Vec<String>,
    /// The batch number. Empty if the record has none.
    pub lot: String,
    /// The identifiers of the medicine, such as a pack's code.
    pub identifiers: Vec<String>,
    /// The day on which it was given, `YYYY-MM-DD`.
    pub date: Option<String>,
    /// The time at which it was given, as the record states it.
    pub time: String,
    /// The system and code of each coding that is not printed on packs.
    pub other_codes: Vec<(String, String)>,
    /// The medicine's names.
    pub names: Vec<String>,
    /// The expiry date, as the record states it.
    pub expiry: Option<String>,
    /// The other batch numbers that a correction could not rule out.
    pub possible_lots: Vec<String>,
}

impl GivenBatch {
    /// Describes the dose under each of its other possible batches.
    pub fn alternatives(&self) -> impl Iterator<Item = Self> {
        self.possible_lots.iter().map(|lot| Self {
            lot: lot.clone(),
            expiry: None,
            possible_lots: Vec::new(),
            ..self.clone()
        })
    }

    /// Returns the keys of the medicine's names and NDCs.
    pub fn medicine_keys(&self) -> Vec<String> {
        let names = self.names.iter().flat_map(|name| medicine_keys::of_name(name));
        names.chain(self.other_codes.iter().flat_map(medicine_keys::of_coding)).collect()
    }

    /// Returns the medicine's first name, or else its first code, or else `?`.
    pub fn stated_name(&self) -> &str {
        let codes = self.codes.iter().chain(self.other_codes.iter().map(|(_, code)| code));
        self.names.iter().chain(codes).next().map_or("?", String::as_str)
    }

    /// Returns the search key that records share if they have the same codings and names.
    fn statement_key(&self) -> String {
        let (system, code) = self.other_codes.first().cloned().unwrap_or_default();
        let codings = self.other_codes.iter().map(|(system, code)| coding_key(system, code));
        let packs = self.identifiers.iter().filter_map(|text| product_of_pack(text)).map(String::from);
        let all: Vec<_> =
            self.names.iter().map(|name| medicine_keys::label(name)).chain(codings).chain(packs).collect();
        format!("{}/{}", coding_key(&system, &code), fingerprint(&all.join("\n")))
    }
}

/// The candidates of a search, by patient. A merged duplicate counts as the patient that was kept.
pub type RecordsByPatient = BTreeMap<ResourceId, BTreeSet<ResourceId>>;

/// Returns the search key of a medicine's code, in any code system.
pub fn code_key(code: &str) -> String {
    format!("{CODE}{}", code.trim().trim_start_matches('0').to_ascii_uppercase())
}

/// Returns the key of a code in one code system, for [`PatientRecordStore::stated_medicines`].
pub fn coding_key(system: &str, code: &str) -> String {
    format!("{STATEMENT}{}", fingerprint(&format!("{system}\n{code}")))
}

impl PatientRecordStore {
    /// Returns each way in which the member's records state a medicine: its search key, and an example. Leaves out those
    /// whose product's [`code_key`] or first [`coding_key`] is `known`.
    pub fn stated_medicines(&self, member: MemberId, known: &HashSet<String>) -> Result<Vec<(String, GivenBatch)>> {
        self.snapshot(|storage| {
            let mut found = Vec::new();
            for (key, id) in [storage.medicine_keys(member, CODE)?, storage.medicine_keys(member, STATEMENT)?].concat()
            {
                if !known.contains(key.split('/').next().unwrap_or_default())
                    && let Some(meta) = storage.metadata(id)?
                {
                    let given = storage.version(id, &meta, meta.version)?.0.resource.stated_batch();
                    // A hospital's own code has both kinds of key.
                    found.extend((key.starts_with(STATEMENT) || !given.codes.is_empty()).then_some((key, given)));
                }
            }
            Ok(found)
        })
    }

    /// Finds the records that state one of `lots`, and those with one of `keys` whose batch number `is_wanted`. A key is a
    /// [`code_key`] or the key of a name. Reads only the index.
    pub fn find_given(
        &self,
        member: MemberId,
        (keys, lots): (&BTreeSet<String>, &BTreeSet<String>),
        is_wanted: &dyn Fn(&str) -> bool,
    ) -> Result<RecordsByPatient> {
        self.snapshot(|storage| {
            let mut ids = Vec::new();
            for key in keys {
                ids.extend(storage.of_medicine(member, key, is_wanted)?);
            }
            for lot in lots {
                ids.extend(storage.tagged(member, &lot_tag(lot), None, usize::MAX)?);
            }
            let mut found = RecordsByPatient::new();
            while let Some(id) = ids.pop() {
                if id.is_record() {
                    found.entry(storage.kept(member, id.patient())?).or_default().insert(id);
                } else {
                    ids.extend(storage.tagged(member, &RecordTag::Medication(id), None, usize::MAX)?);
                }
            }
            Ok(found)
        })
    }

    /// Returns the batch that a dispensing or vaccination of `member` names, itself or in its standalone medication.
    pub fn given_batch(&self, member: MemberId, record: &FhirResource) -> Result<Option<GivenBatch>> {
        if !record.is_dose() {
            return Ok(None);
        }
        self.snapshot(|storage| storage.given_batch(member, record)).map(Some)
    }

    /// Like [`Self::given_batch`], by the record's ID, and with the time since which it has stated its batch. This is
    /// for the node's own checks, so it leaves no entry in the access log.
    pub fn given_in(&self, member: MemberId, id: ResourceId) -> Result<Option<(GivenBatch, UnixMillis)>> {
        self.snapshot(|storage| {
            let Some(meta) = storage.metadata(id)?.filter(|meta| meta.member == member) else { return Ok(None) };
            let StoredResource { resource: record, time: mut since, .. } = storage.version(id, &meta, meta.version)?.0;
            if !record.is_dose() {
                return Ok(None);
            }
            let lot = record.stated_batch().lot;
            for version in (1..meta.version).rev() {
                let earlier = storage.version(id, &meta, version)?.0;
                if !is_same_lot(&earlier.resource.stated_batch().lot, &lot) {
                    return Ok(Some((storage.given_batch(member, &record)?, since)));
                }
                since = earlier.time;
            }
            Ok(Some((storage.given_batch(member, &record)?, meta.since)))
        })
    }

    /// Returns true if the resource exists and the caller may read it.
    pub fn is_visible(&self, context: AccessContext<'_>, id: ResourceId) -> Result<bool> {
        self.snapshot(|storage| {
            Ok(storage.metadata(id)?.is_some_and(|meta| storage.visible_metadata(context, meta.kind, id).is_ok()))
        })
    }

    /// Reads resources of any kind, and logs each access. Leaves out those that have been erased.
    pub fn read_all(&self, context: AccessContext<'_>, ids: &[ResourceId]) -> Result<Vec<StoredResource>> {
        self.transaction(|storage| {
            let mut found = Vec::new();
            for &id in ids {
                let Some(meta) = storage.metadata(id)? else { continue };
                let meta = storage.visible_metadata(context, meta.kind, id)?;
                found.push(storage.under_kept_patient(meta.member, storage.version(id, &meta, meta.version)?.0)?);
                storage.log_access(context, &[(id, &meta)], AccessAction::Read)?;
            }
            Ok(found)
        })
    }
}

impl RecordTransaction<'_> {
    fn given_batch(&self, member: MemberId, record: &FhirResource) -> Result<GivenBatch> {
        let mut given = record.stated_batch();
        if let Some(id) = record.medicine()
            && let Some(meta) = self.metadata(id)?.filter(|meta| meta.member == member)
        {
            given = self.version(id, &meta, meta.version)?.0.resource.stated_batch();
        }
        let time = record.value("whenHandedOver").or_else(|| record.value("occurrenceDateTime"));
        let date = time.map(|time| time.chars().take("YYYY-MM-DD".len()).collect());
        Ok(GivenBatch { date, time: time.unwrap_or_default().into(), ..given })
    }
}

impl FhirResource {
    /// Returns the tags by which [`PatientRecordStore::find_given`] finds a record or a standalone medication.
    pub(crate) fn medicine_tags(&self) -> Vec<RecordTag> {
        if !self.is_dose() && self.kind() != FhirResourceType::Medication {
            return Vec::new();
        }
        let given = self.stated_batch();
        let mut keys: BTreeSet<_> =
            given.codes.iter().map(|code| code_key(code.rsplit(':').next().unwrap_or_default())).collect();
        let texts = given.identifiers.iter().chain(given.other_codes.iter().map(|(_, code)| code));
        if keys.is_empty() {
            keys.extend(texts.filter_map(|text| product_of_pack(text)).map(code_key));
            keys.extend(given.other_codes.iter().map(|(_, code)| code_key(code)));
            keys.extend(given.medicine_keys());
            keys.extend(self.medicine().is_none().then(|| given.statement_key()));
        }
        let lots: BTreeSet<_> = given.possible_lots.iter().chain([&given.lot]).collect();
        keys.iter().flat_map(|key| lots.iter().map(|lot| RecordTag::Medicine(key.clone(), LotKey::new(lot)))).collect()
    }

    pub(crate) fn is_dose(&self) -> bool {
        matches!(self.kind(), FhirResourceType::MedicationDispense | FhirResourceType::Immunization) && self.was_given()
    }

    fn stated_batch(&self) -> GivenBatch {
        let values = |is_wanted: fn(&str) -> bool| {
            self.elements().filter(move |element| is_wanted(&element.path)).map(|element| element.value.clone())
        };
        let others = self.medicine_codings().filter(|(system, code)| product_in(system, code).is_none());
        GivenBatch {
            codes: self.medicine_codings().filter_map(|(system, code)| product_in(system, code)).collect(),
            other_codes: others.map(|(system, code)| (system.into(), code.into())).collect(),
            lot: Vec::from_iter(values(is_lot).map(without_expiry).collect::<BTreeSet<_>>()).join(","),
            identifiers: values(|path| path.contains("identifier[") && path.ends_with("].value")).collect(),
            possible_lots: self.possible_lots().map(String::from).collect(),
            names: values(is_name).collect(),
            expiry: values(|path| path.ends_with("expirationDate")).next(),
            ..GivenBatch::default()
        }
    }
}

/// Returns the product code in a pack's GS1 code or trace code. Stored tags must not change with the scan parser.
fn product_of_pack(code: &str) -> Option<&str> {
    let gtin = ["(01)", "01"].iter().find_map(|start| code.strip_prefix(start)?.get(..14));
    gtin.or_else(|| code.get(..7).filter(|_| code.len() == 20 && code.starts_with('8')))
}

fn fingerprint(text: &str) -> String {
    to_hex(sha256(text.as_bytes()).0.get(..6).unwrap_or_default())
}

/// Removes an expiry date that was typed into the batch field: `AB123 exp 03/29`.
fn without_expiry(mut lot: String) -> String {
    let lower = lot.to_ascii_lowercase();
    if let Some(end) = [" exp", "(exp", ",exp", "有效期", "效期"].iter().filter_map(|label| lower.find(label)).min()
    {
        lot.truncate(end);
        lot.truncate(lot.trim_end_matches([' ', ',', ';', '(', '，', '（']).len());
    }
    lot
}

fn is_name(path: &str) -> bool {
    let path = path.strip_prefix("contained[").and_then(|rest| rest.split_once("].")).map_or(path, |(_, rest)| rest);
    let concept = path.split('.').next().unwrap_or_default();
    ["code", "vaccineCode", "medicationCodeableConcept", "medicationReference"].contains(&concept)
        && (path.ends_with(".text") || path.ends_with(".display"))
}

const CODE: &str = "code ";
const STATEMENT: &str = "stated ";
