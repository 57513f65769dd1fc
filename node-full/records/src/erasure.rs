//! Patient erasure: deletes the rows, re-encrypts all other secrets, and destroys the old epoch's file.
//!
//! ```text
//! create the next epoch ─► delete the patient's rows ─► re-encrypt other secrets in batches ─► destroy the old file
//! ```
//!
//! Afterwards neither the ledger's freed pages nor its backups reveal the erased data. Older backups can be decrypted
//! only with a copy of the old epoch's key file. An erasure that is interrupted after the first step resumes at the
//! next start.

use crate::{ACCESS, AccessContext, PAGE, PatientRecordStore, RECORD, ResourceId, due, storage};
use medproof_basics::{
    clock,
    code::Code,
    error::{NodeError, Result},
    rows::{RowChange, RowStore},
};
use medproof_core::header::UnixMillis;
use std::collections::BTreeSet;

impl PatientRecordStore {
    /// Erases a patient, the patients merged with them, and all their data. Fails while a record is within its retention period.
    pub fn erase(&self, context: AccessContext<'_>, patient: ResourceId) -> Result {
        let mut storage = self.lock()?;
        if !self.was_erased(patient)? {
            let (mut changes, mut indexed) = (Vec::new(), Vec::new());
            for patient in self.visible_group(&storage, context, patient)? {
                changes.extend(self.erasure_changes(&mut storage, context, patient)?);
                for (id, meta) in self.all_about(&mut storage, patient)? {
                    indexed.push((id, self.version(id, &meta, meta.version)?.0.resource.search_terms()));
                }
            }
            storage.begin_epoch(0)?;
            self.rows.put(changes)?;
            for (id, terms) in indexed {
                storage.remove_terms(context.caller.member, id, terms);
                storage.remove_lot_filter(id);
            }
        }
        drop(storage);
        self.finish_erasure()
    }

    /// Re-encrypts all secrets from older epochs, then destroys the older files. Other requests can run between
    /// batches.
    pub(crate) fn finish_erasure(&self) -> Result {
        let Some(epoch) = self.lock()?.unfinished()? else { return Ok(()) };
        let mut from = Some(Vec::new());
        while let Some(start) = from {
            from = self.lock()?.renew(&self.rows, &start)?;
        }
        let mut from = Some(Vec::new());
        while let Some(start) = from {
            from = self.renew_links(&start)?;
        }
        self.lock()?.end_before(epoch)
    }

    /// Returns the changes that erase a patient.
    fn erasure_changes(
        &self,
        storage: &mut storage::RecordStoreState,
        context: AccessContext<'_>,
        patient: ResourceId,
    ) -> Result<Vec<RowChange>> {
        let erased = self.all_about(storage, patient)?;
        let records = erased.iter().filter(|(id, _)| !id.is_patient());
        if let Some(newest) = records.map(|(_, meta)| meta.since.0).max() {
            let until = newest.saturating_add(u64::from(self.config.keep_days) * DAY_MS);
            if until > context.now.0 {
                let day: String = clock::format_time(UnixMillis(until)).chars().take(10).collect();
                return Err(NodeError::new(Code::RecordRetention).with("day", day));
            }
        }
        let mut names = BTreeSet::new();
        for (id, meta) in &erased {
            for version in 1..=meta.version {
                names.extend(self.version(*id, meta, version)?.1.map(|committed| committed.record().to_vec()));
            }
        }
        let mut changes = self.removals(due::TABLE, &[])?;
        changes.retain(|change| names.contains(due::record_in(&change.key)));
        for table in [storage::TABLE, RECORD, ACCESS] {
            changes.extend(self.removals(table, &patient.to_bytes())?);
        }
        changes.push(RowChange {
            table: ERASED,
            key: patient.to_bytes(),
            value: Some(context.now.0.to_be_bytes().into()),
        });
        Ok(changes)
    }

    /// Returns true if a patient with this ID was erased.
    pub(crate) fn was_erased(&self, patient: ResourceId) -> Result<bool> {
        Ok(self.erased_at(patient)?.is_some())
    }

    /// Returns the time at which a patient was erased.
    pub(crate) fn erased_at(&self, patient: ResourceId) -> Result<Option<UnixMillis>> {
        let time = |bytes: Vec<u8>| UnixMillis(bytes.try_into().map_or(u64::MAX, u64::from_be_bytes));
        Ok(self.rows.get(ERASED, &patient.to_bytes())?.map(time))
    }

    /// Returns the changes that delete all rows under `prefix`.
    pub(crate) fn removals(&self, table: &'static str, prefix: &[u8]) -> Result<Vec<RowChange>> {
        let (mut from, mut changes) = (prefix.to_vec(), Vec::new());
        loop {
            let mut page = self.rows.from(table, &from, PAGE)?;
            page.retain(|(key, _)| key.starts_with(prefix));
            let Some((last, _)) = page.last() else { return Ok(changes) };
            from = [&last[..], &[0]].concat();
            changes.extend(page.into_iter().map(|(key, _)| RowChange { table, key, value: None }));
        }
    }
}

/// The table of erased patients' IDs. The IDs are random, so keeping them reveals nothing about the patients.
const ERASED: &str = "record-erased";

const DAY_MS: u64 = 86_400_000;
