//! Finds records by their identifiers.
//!
//! Indexing them means decrypting every record, and most nodes never search this way. So the first such request builds
//! this part of the index, instead of the startup. Writes keep it up to date, also while it is being built.

use crate::{
    AccessContext, FhirResourceType, FhirSearch, PagingOptions, PatientRecordStore, SearchResults,
    record_filter::RecordFilter, tables::LockedStore,
};
use medproof_basics::error::Result;

impl PatientRecordStore {
    /// Runs `work` in a transaction. With `needs_records`, first completes the index of records' identifiers, one
    /// transaction for each page.
    pub(crate) fn search_transaction<T>(
        &self,
        needs_records: bool,
        work: impl FnOnce(&mut LockedStore<'_>) -> Result<T>,
    ) -> Result<T> {
        let mut work = Some(work);
        loop {
            let done = self.transaction(|storage| {
                if needs_records && !storage.has_all_records {
                    return storage.index_next_page().map(|()| None);
                }
                work.take().map(|work| work(storage)).transpose()
            })?;
            if let Some(done) = done {
                return Ok(done);
            }
        }
    }

    /// Runs a search for records by identifier.
    pub(crate) fn by_identifier(
        &self,
        context: AccessContext<'_>,
        kind: FhirResourceType,
        search: &FhirSearch,
        filter: RecordFilter<'_>,
        paging: &PagingOptions,
    ) -> Result<SearchResults> {
        self.search_transaction(true, |storage| {
            let mut found = Vec::new();
            for id in storage.matches(context.caller.member, kind, search) {
                if context.may_see(storage, id) {
                    found.push((id, storage.visible_metadata(context, kind, id)?));
                }
            }
            storage.page_of_records(context, storage.filtered(found, filter)?, paging)
        })
    }
}

impl LockedStore<'_> {
    fn index_next_page(&mut self) -> Result {
        let page = self.page(self.indexed_until)?;
        for (id, meta) in page.iter().filter(|(id, _)| id.is_record()) {
            let (stored, _) = self.version(*id, meta, meta.version)?;
            self.add_terms(meta.member, *id, stored.resource.search_terms());
        }
        self.indexed_until = page.last().map(|(id, _)| *id);
        self.has_all_records = page.is_empty();
        Ok(())
    }
}
