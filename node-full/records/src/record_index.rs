//! Finds records by their identifiers.
//!
//! Indexing them means decrypting every record, and most nodes never search this way. So the first such request builds
//! this part of the index, instead of the startup. Writes keep it up to date, also while it is being built.

use crate::{
    AccessContext, FhirResourceType, FhirSearch, PagingOptions, PatientRecordStore, SearchResults,
    storage::{RecordStoreState, after},
};
use medproof_basics::error::Result;
use std::sync::MutexGuard;

impl PatientRecordStore {
    /// Locks the storage. With `needs_records`, first completes the index of records' identifiers, releasing the lock
    /// between pages.
    pub(crate) fn lock_for_search(&self, needs_records: bool) -> Result<MutexGuard<'_, RecordStoreState>> {
        loop {
            let mut storage = self.lock()?;
            let Some(from) = storage.unindexed_from.clone().filter(|_| needs_records) else { return Ok(storage) };
            let page = storage.page(&self.rows, &[], &from)?;
            for (id, meta) in page.iter().filter(|(id, _)| id.is_record()) {
                let (stored, _) = self.version(*id, meta, meta.version)?;
                storage.add_terms(meta.member, *id, stored.resource.search_terms());
            }
            storage.unindexed_from = page.last().map(|(id, _)| after(*id));
        }
    }

    /// Runs a search for records by identifier.
    pub(crate) fn by_identifier(
        &self,
        context: AccessContext<'_>,
        kind: FhirResourceType,
        search: &FhirSearch,
        paging: &PagingOptions,
    ) -> Result<SearchResults> {
        let storage = self.lock_for_search(true)?;
        let mut found = Vec::new();
        for id in storage.matches(context.caller.member, kind, search) {
            if context.may_see(&storage, id) {
                found.push((id, self.metadata(&storage, context, kind, id)?));
            }
        }
        self.page_of_records(&storage, context, found, paging)
    }
}
