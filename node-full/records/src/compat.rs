//! Deprecated names from earlier releases. New code must not use them.

use crate::{FhirResourceType, PatientRecordStore, bundle::FhirBundle, search::FhirSearch};
use medproof_basics::error::Result;

#[doc(hidden)]
impl FhirBundle {
    #[deprecated(note = "renamed to `query_url`")]
    pub fn question(&self, at: usize) -> Option<&str> {
        self.query_url(at)
    }
}

#[doc(hidden)]
impl PatientRecordStore {
    #[deprecated(note = "renamed to `remove_unreadable`")]
    pub fn give_up_lost(&self) -> Result<usize> {
        self.remove_unreadable()
    }
}

#[doc(hidden)]
impl FhirSearch {
    #[deprecated(note = "renamed to `if_none_exist`")]
    pub fn unless(kind: FhirResourceType, search: &str) -> Result<Self> {
        Self::if_none_exist(kind, search)
    }
}
