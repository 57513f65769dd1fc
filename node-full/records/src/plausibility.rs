//! Facts about a patient from which the node warns of likely mistakes.

use crate::{
    FhirResource, FhirResourceType, PatientRecordStore, ResourceId, SearchParameter, SearchValue, StoredResource,
};
use medproof_basics::error::Result;
use medproof_core::identity::MemberId;

impl PatientRecordStore {
    /// Returns true if a patient of `member`, or the one that it was merged into, is recorded as deceased.
    pub fn is_deceased(&self, member: MemberId, patient: ResourceId) -> Result<bool> {
        let Some(patient) = self.newest(member, self.kept_patient(member, patient)?)? else { return Ok(false) };
        let is_set =
            |path: &str, value: &str| path == "deceasedDateTime" || (path == "deceasedBoolean" && value == "true");
        Ok(patient.elements().any(|element| is_set(&element.path, &element.value)))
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
