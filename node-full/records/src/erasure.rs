//! Patient erasure: deletes the rows, re-encrypts all other secrets, and destroys the old epoch's file.
//!
//! ```text
//! create the next epoch ─► delete the patient's rows ─► re-encrypt other secrets in batches ─► destroy the old file
//! ```
//!
//! Afterwards neither the ledger's freed pages nor its backups reveal the erased data. Older backups can be decrypted
//! only with a copy of the old epoch's key file. An erasure that is interrupted after the first step resumes at the
//! next start.

use crate::{
    AccessContext, PatientRecordStore, ResourceId, due,
    tables::{self, METADATA, RecordTransaction},
};
use medproof_basics::{
    clock,
    code::Code,
    db::Table,
    error::{NodeError, Result},
};
use medproof_core::header::UnixMillis;
use std::collections::BTreeSet;

impl PatientRecordStore {
    /// Erases a patient, the patients merged with them, and all their data. Fails while a record is within its retention period.
    pub fn erase(&self, context: AccessContext<'_>, patient: ResourceId) -> Result {
        self.transaction(|storage| {
            if storage.was_erased(patient)? {
                return Ok(());
            }
            for patient in storage.visible_group(context, patient)? {
                self.remove_patient(storage, context, patient)?;
            }
            storage.begin_epoch(0)?;
            // With the root of the index in the new epoch, a start notices if that key file is missing.
            storage.renew_index(None).map(drop)
        })?;
        self.finish_erasure()
    }

    /// Re-encrypts the index and all secrets from older epochs, then destroys the older files. Other requests can run between
    /// batches.
    pub(crate) fn finish_erasure(&self) -> Result {
        let Some(epoch) = self.keys.unfinished() else { return Ok(()) };
        let mut last = None;
        while let Some(page) = self.transaction(|storage| storage.renew_index(last))? {
            last = Some(page);
        }
        let mut last = None;
        while let Some(id) = self.transaction(|storage| storage.renew(METADATA, last.as_ref()))? {
            last = Some(id);
        }
        let mut last = None;
        while let Some(key) = self.transaction(|storage| storage.renew_links(last.as_ref()))? {
            last = Some(key);
        }
        self.keys.end_before(epoch)
    }

    /// Deletes a patient's rows. Fails while a record is within its retention period.
    fn remove_patient(
        &self,
        storage: &RecordTransaction<'_>,
        context: AccessContext<'_>,
        patient: ResourceId,
    ) -> Result {
        let erased = storage.all_about(patient)?;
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
                let (stored, committed) = storage.version(*id, meta, version)?;
                names.extend(committed.map(|committed| *committed.record()));
                storage.reindex((meta.member, *id), Some(&stored.resource), None)?;
            }
        }
        due::cancel(storage.tx, &names)?;
        tables::remove_resource(storage.tx, patient)?;
        ERASED.insert(storage.tx, &patient, &context.now)
    }
}

impl RecordTransaction<'_> {
    /// Returns true if a patient with this ID was erased.
    pub(crate) fn was_erased(&self, patient: ResourceId) -> Result<bool> {
        Ok(self.erased_at(patient)?.is_some())
    }

    /// Returns the time at which a patient was erased.
    pub(crate) fn erased_at(&self, patient: ResourceId) -> Result<Option<UnixMillis>> {
        ERASED.get(self.tx, &patient)
    }
}

/// The table of erased patients' IDs. The IDs are random, so keeping them reveals nothing about the patients.
const ERASED: Table<ResourceId, UnixMillis> = Table::new("record-erased");

const DAY_MS: u64 = 86_400_000;
