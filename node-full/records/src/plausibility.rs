//! Facts about a patient from which the node warns of likely mistakes.

use crate::{FhirResource, FhirResourceType, PatientRecordStore, SearchParameter, SearchValue, StoredResource};
use medproof_basics::error::Result;
use medproof_core::identity::MemberId;

impl PatientRecordStore {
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
