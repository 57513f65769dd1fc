//! Reads a patient's access log, together with the logs of the patients who were merged with them.

use crate::{
    ACCESS, AccessContext, AccessLogEntry, FhirResourceType, PAGE, PagingOptions, PatientRecordStore, ResourceId,
    damaged,
    seal::{RowLocation, RowSecret},
};
use medproof_basics::{
    error::Result,
    rows::{KeyValuePair, RowStore},
};
use std::collections::VecDeque;

/// A position in one patient's log, which moves from the newest entry to the oldest.
struct LogCursor {
    prefix: Vec<u8>,
    secret: RowSecret,
    /// The next rows. Empty only at the end of the log.
    rows: VecDeque<KeyValuePair>,
}

impl PatientRecordStore {
    /// Returns a patient's access log, newest first.
    pub fn accesses(
        &self,
        context: AccessContext<'_>,
        patient: ResourceId,
        paging: &PagingOptions,
    ) -> Result<Vec<AccessLogEntry>> {
        let storage = self.lock()?;
        let mut cursors = Vec::new();
        for patient in self.visible_group(&storage, context, patient)? {
            let secret = self.metadata(&storage, context, FhirResourceType::Patient, patient)?.secret;
            let mut cursor = LogCursor { prefix: patient.to_bytes(), secret, rows: VecDeque::new() };
            cursor.load_before(&self.rows, &[&patient.to_bytes()[..], &[u8::MAX; 17]].concat())?;
            cursors.push(cursor);
        }
        let mut found = Vec::new();
        for position in 0..paging.from.saturating_add(paging.most) {
            let Some(cursor) = cursors.iter_mut().max_by(|one, other| one.time().cmp(&other.time())) else { break };
            let Some((key, value)) = cursor.rows.pop_front() else { break };
            if cursor.rows.is_empty() {
                cursor.load_before(&self.rows, &key)?;
            }
            if position >= paging.from {
                let text = cursor.secret.open(RowLocation { table: ACCESS, key: &key }, &value);
                found.push(text.and_then(|text| serde_json::from_slice(&text).ok()).ok_or_else(damaged)?);
            }
        }
        Ok(found)
    }
}

impl LogCursor {
    /// Returns the part of the next row's key that sorts by time.
    fn time(&self) -> Option<&[u8]> {
        self.rows.front()?.0.get(self.prefix.len()..)
    }

    fn load_before(&mut self, store: &dyn RowStore, end: &[u8]) -> Result {
        let page = store.last(ACCESS, Some(end), PAGE)?;
        self.rows = page.into_iter().filter(|(key, _)| key.starts_with(&self.prefix)).collect();
        Ok(())
    }
}
