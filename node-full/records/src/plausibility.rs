//! Facts about a patient from which the node warns of likely mistakes.

use crate::{FhirResource, FhirResourceType, PatientRecordStore, SearchParameter, SearchValue, StoredResource};
use medproof_basics::error::Result;
use medproof_core::identity::MemberId;

impl PatientRecordStore {
    /// Returns true if `stored` is a patient with an identifier that has no system, and another patient of `member` has
    /// that value too. Identifiers with a system are always unique.
    pub fn shares_identifier(&self, member: MemberId, stored: &StoredResource) -> Result<bool> {
        let patient = &stored.resource;
        let is_plain = |path: &str| {
            let parent = path.strip_suffix(".value").filter(|parent| parent.starts_with("identifier["));
            parent.is_some_and(|parent| !parent.contains('.') && patient.value(&format!("{parent}.system")).is_none())
        };
        let plain = patient.elements().filter(|element| stored.id.is_patient() && is_plain(&element.path));
        let values: Vec<_> =
            plain.map(|element| SearchValue::whole(SearchParameter::Identifier, &element.value)).collect();
        if values.is_empty() {
            return Ok(false);
        }
        let storage = self.lock()?;
        let own = storage.kept(member, stored.id);
        Ok(storage.find_kept(member, FhirResourceType::Patient, &[values]).into_iter().any(|other| other != own))
    }
}

impl FhirResource {
    /// Returns a patient's date of birth: `YYYY-MM-DD`, `YYYY-MM` or `YYYY`.
    pub fn birth_date(&self) -> Option<&str> {
        self.value("birthDate")
    }
}
