//! Facts about a patient from which the node warns of likely mistakes.

use crate::{
    FhirResource, FhirResourceType, PatientRecordStore, ResourceId, SearchParameter, SearchValue, StoredResource,
    coding::product_in, lot::is_lot,
};
use medproof_basics::error::Result;
use medproof_core::identity::MemberId;

/// The batch that a record says a patient got.
#[derive(Clone, Debug)]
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
}

impl PatientRecordStore {
    /// Returns true if a patient of `member`, or the one that it was merged into, is recorded as deceased.
    pub fn is_deceased(&self, member: MemberId, patient: ResourceId) -> Result<bool> {
        let Some(patient) = self.newest(member, self.kept_patient(member, patient)?)? else { return Ok(false) };
        let is_set =
            |path: &str, value: &str| path == "deceasedDateTime" || (path == "deceasedBoolean" && value == "true");
        Ok(patient.elements().any(|element| is_set(&element.path, &element.value)))
    }

    /// Returns the batch that a dispensing or vaccination of `member` names, itself or in its standalone medication.
    pub fn given_batch(&self, member: MemberId, record: &FhirResource) -> Result<Option<GivenBatch>> {
        let is_record = matches!(record.kind(), FhirResourceType::MedicationDispense | FhirResourceType::Immunization);
        if !is_record || !record.was_given() {
            return Ok(None);
        }
        let standalone = record.medicine().map(|id| self.newest(member, id)).transpose()?.flatten();
        let medicine = standalone.as_ref().unwrap_or(record);
        let lot = medicine.elements().find(|element| is_lot(&element.path));
        let identifiers = medicine
            .elements()
            .filter(|element| element.path.contains("identifier[") && element.path.ends_with("].value"));
        let date = record.value("whenHandedOver").or_else(|| record.value("occurrenceDateTime"));
        Ok(Some(GivenBatch {
            codes: medicine.medicine_codings().filter_map(|(system, code)| product_in(system, code)).collect(),
            lot: lot.map(|lot| lot.value.clone()).unwrap_or_default(),
            identifiers: identifiers.map(|element| element.value.clone()).collect(),
            date: date.map(|time| time.chars().take("YYYY-MM-DD".len()).collect()),
        }))
    }

    /// Reads a resource for one of the node's own checks. Nobody sees it, so this is no access.
    fn newest(&self, member: MemberId, id: ResourceId) -> Result<Option<FhirResource>> {
        self.snapshot(|storage| {
            let meta = storage.metadata(id)?.filter(|meta| meta.member == member);
            meta.map(|meta| Ok(storage.version(id, &meta, meta.version)?.0.resource)).transpose()
        })
    }

    /// Returns true if `stored` is a patient, and another patient of `member` has one of its identifiers in upper or
    /// lower case. An identifier without a system is compared with those of all systems.
    pub fn shares_identifier(&self, member: MemberId, stored: &StoredResource) -> Result<bool> {
        let search_value = |(system, value): (&str, &str)| {
            let token = if system.is_empty() { value.to_owned() } else { format!("{system}|{value}") };
            SearchValue::whole(SearchParameter::IdentifierIgnoreCase, &token)
        };
        let values: Vec<_> =
            stored.resource.identifiers().filter(|_| stored.id.is_patient()).map(search_value).collect();
        if values.is_empty() {
            return Ok(false);
        }
        let search = [values];
        self.snapshot(|storage| {
            let own = storage.kept(member, stored.id)?;
            Ok(storage.find_kept(member, FhirResourceType::Patient, &search)?.into_iter().any(|other| other != own))
        })
    }
}

impl FhirResource {
    /// Returns a patient's date of birth: `YYYY-MM-DD`, `YYYY-MM` or `YYYY`.
    pub fn birth_date(&self) -> Option<&str> {
        self.value("birthDate")
    }
}
