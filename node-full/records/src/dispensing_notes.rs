//! The facts about a dispensing that neither the ledger nor the stock journal has. They are stored with its link, so
//! that a record that is written after a crash has them too, and they are erased with the patient.

use crate::{
    AccessAction, AccessContext, DispensingKey, FhirResource, PatientRecordStore, ResourceId,
    tables::{DISPENSING_NOTES, RecordTransaction},
};
use medproof_basics::error::Result;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The notes of one dispensing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(default)]
#[expect(clippy::exhaustive_structs, reason = "the dispensing workflow sets every field")]
pub struct DispensingNotes {
    /// The ID of the prescription that it fills.
    pub prescription: Option<String>,
    /// The result of the prescription check.
    pub check: Option<String>,
    /// The reason for dispensing despite that result.
    pub override_reason: Option<String>,
    /// The number under which the hospital's own system knows it.
    pub reference: Option<String>,
    /// The base units in a full pack, if the pack can be split.
    pub pack_size: Option<u16>,
    /// The scanned code of a counted box that is not on the ledger.
    pub trace_code: Option<String>,
    /// Whether the patient had a ward at the time.
    pub is_inpatient: bool,
}

impl PatientRecordStore {
    /// Returns the notes of the dispensing whose record the caller has just written.
    pub fn notes_of_record(&self, record: ResourceId) -> Result<Option<DispensingNotes>> {
        self.snapshot(|storage| storage.dispensing_notes(record))
    }

    /// Returns the notes of several dispensings. A reference can identify its patient, so it is returned only to a
    /// `reader`, and that is logged.
    pub fn dispensing_notes(
        &self,
        keys: &[DispensingKey],
        reader: Option<AccessContext<'_>>,
    ) -> Result<Vec<DispensingNotes>> {
        let read = |storage: &RecordTransaction<'_>| keys.iter().map(|key| storage.linked_notes(key, reader)).collect();
        if reader.is_some() { self.transaction(read) } else { self.snapshot(read) }
    }
}

impl RecordTransaction<'_> {
    pub(crate) fn dispensing_notes(&self, record: ResourceId) -> Result<Option<DispensingNotes>> {
        let Some(sealed) = DISPENSING_NOTES.get(self.tx, &record)? else { return Ok(None) };
        self.metadata(record.patient())?.map(|meta| meta.open_row(DISPENSING_NOTES, record, &sealed)).transpose()
    }

    fn linked_notes(&self, key: &DispensingKey, reader: Option<AccessContext<'_>>) -> Result<DispensingNotes> {
        let Some(record) = self.read_link(key)?.map(|link| link.record) else { return Ok(DispensingNotes::default()) };
        let notes = self.dispensing_notes(record)?.unwrap_or_default();
        if let Some(context) = reader.filter(|_| notes.reference.is_some())
            && let Some(meta) = self.metadata(record)?
        {
            self.log_access(context, &[(record, &meta)], AccessAction::Read)?;
            return Ok(notes);
        }
        Ok(DispensingNotes { reference: None, ..notes })
    }
}

impl DispensingNotes {
    /// Returns true if staff overrode the check, unless an open line had the medicine and only could not be compared.
    pub(crate) fn is_unordered(&self) -> bool {
        self.override_reason.is_some() && (self.prescription.is_none() || self.check.as_deref() != Some("not-compared"))
    }

    pub(crate) fn prescription_id(&self) -> Option<ResourceId> {
        self.prescription.as_deref()?.parse().ok()
    }

    /// Adds the notes to a new `MedicationDispense` or `Immunization`.
    pub(crate) fn add_to(&self, record: &mut Value) {
        let Value::Object(members) = record else { return };
        let is_vaccine = members.contains_key("vaccineCode");
        let mut push = |list: &str, element: Value| {
            if let Value::Array(elements) = members.entry(list).or_insert_with(|| json!([])) {
                elements.push(element);
            }
        };
        match self.prescription.as_ref().map(|id| json!({ "reference": format!("MedicationRequest/{id}") })) {
            // An `Immunization` has no element for its prescription.
            Some(reference) if is_vaccine => {
                push("extension", json!({ "url": PRESCRIPTION_EXTENSION, "valueReference": reference }));
            }
            Some(reference) => push("authorizingPrescription", reference),
            None => {}
        }
        if let Some(result) = &self.check {
            push("extension", json!({ "url": CHECK_EXTENSION, "valueCode": result }));
        }
        if let Some(reason) = &self.override_reason {
            push("note", json!({ "text": reason }));
        }
        if let Some(reference) = &self.reference {
            push("identifier", json!({ "system": REFERENCE_SYSTEM, "value": reference }));
        }
    }
}

impl FhirResource {
    /// Returns true if the patient is on a ward.
    pub(crate) fn has_ward(&self) -> bool {
        self.extensions(WARD_EXTENSION).next().is_some()
    }

    /// Returns the path of each of the resource's own extensions with this URL.
    pub(crate) fn extensions(&self, url: &'static str) -> impl Iterator<Item = &str> {
        let urls =
            self.elements().filter(move |element| element.value == url && element.path.starts_with("extension["));
        urls.filter_map(|element| element.path.strip_suffix(".url"))
    }
}

/// The extension of a `Patient` that names their ward.
pub const WARD_EXTENSION: &str = "urn:medproof:ward";
/// The URL of the `Patient` extension whose `valueString` is the bed.
pub const BED_EXTENSION: &str = "urn:medproof:bed";
pub(crate) const PRESCRIPTION_EXTENSION: &str = "urn:medproof:prescription";
const CHECK_EXTENSION: &str = "urn:medproof:prescription-check";
const REFERENCE_SYSTEM: &str = "urn:medproof:dispensing-reference";
