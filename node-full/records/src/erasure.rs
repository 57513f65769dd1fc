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
    AccessContext, DispensingKey, GivenBatch, PatientRecordStore, ResourceId, due,
    storage::ResourceMeta,
    tables::{self, METADATA, RecordTransaction},
};
use medproof_basics::{
    clock,
    code::Code,
    db::Table,
    error::{NodeError, Result},
};
use medproof_core::header::UnixMillis;
use std::{collections::BTreeSet, sync::PoisonError};

/// The table that a pass is re-encrypting, with the last key that it has done.
#[derive(Clone)]
pub(crate) enum RenewalStep {
    Index(Option<u64>),
    Secrets(Option<ResourceId>),
    Links(Option<DispensingKey>),
}

impl PatientRecordStore {
    /// Erases a patient, the patients merged with them, and all their data. Fails while a record is within its retention period.
    pub fn erase(&self, context: AccessContext<'_>, patient: ResourceId) -> Result {
        self.begin_erasure(context, patient)?;
        self.finish_erasure()
    }

    /// Like [`Self::erase`], but only deletes the patient's rows. Their copies in freed pages and in backups can be
    /// decrypted until [`Self::continue_erasure`] has returned false.
    pub fn begin_erasure(&self, context: AccessContext<'_>, patient: ResourceId) -> Result {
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
        })
    }

    /// Lists the doses that [`Self::erase`] would remove, or fails as it would.
    pub fn erasable_doses(
        &self,
        context: AccessContext<'_>,
        patient: ResourceId,
    ) -> Result<Vec<(ResourceId, GivenBatch)>> {
        let resources = self.snapshot(|storage| {
            let group =
                if storage.was_erased(patient)? { Vec::new() } else { storage.visible_group(context, patient)? };
            group.into_iter().map(|it| self.past_retention(storage, context, it)).collect::<Result<Vec<_>>>()
        })?;
        let dose = |(id, _)| self.given_in(context.caller.member, id).map(|it| Some((id, it?.0))).transpose();
        resources.into_iter().flatten().filter_map(dose).collect()
    }

    /// Re-encrypts the next rows of older epochs, and after the last ones destroys their files. Returns false if there is
    /// nothing to do. All erasures that begin during one pass over the rows share the next.
    pub fn continue_erasure(&self) -> Result<bool> {
        let mut pass = self.renewal.lock().unwrap_or_else(PoisonError::into_inner);
        let first = || self.keys.unfinished().map(|epoch| (epoch, RenewalStep::Index(None)));
        let Some((epoch, step)) = pass.clone().or_else(first) else { return Ok(false) };
        let next = self.transaction(|storage| step.run(storage))?;
        if next.is_none() {
            self.keys.end_before(epoch)?;
        }
        *pass = next.map(|step| (epoch, step));
        Ok(true)
    }

    /// Completes the erasures that have begun. Other requests can run meanwhile.
    pub(crate) fn finish_erasure(&self) -> Result {
        while self.continue_erasure()? {}
        Ok(())
    }

    /// Lists a patient's resources. Fails while a record is within its retention period.
    fn past_retention(
        &self,
        storage: &RecordTransaction<'_>,
        context: AccessContext<'_>,
        patient: ResourceId,
    ) -> Result<Vec<(ResourceId, ResourceMeta)>> {
        let resources = storage.all_about(patient)?;
        let records = resources.iter().filter(|(id, _)| !id.is_patient());
        if let Some(newest) = records.map(|(_, meta)| meta.since.0).max() {
            let until = newest.saturating_add(u64::from(self.config.keep_days) * DAY_MS);
            if until > context.now.0 {
                let day: String = clock::format_time(UnixMillis(until)).chars().take(10).collect();
                return Err(NodeError::new(Code::RecordRetention).with("day", day));
            }
        }
        Ok(resources)
    }

    /// Deletes a patient's rows. Fails while a record is within its retention period.
    fn remove_patient(
        &self,
        storage: &RecordTransaction<'_>,
        context: AccessContext<'_>,
        patient: ResourceId,
    ) -> Result {
        let erased = self.past_retention(storage, context, patient)?;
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

impl RenewalStep {
    /// Re-encrypts one batch of rows, and returns the next step.
    fn run(&self, storage: &RecordTransaction<'_>) -> Result<Option<Self>> {
        Ok(match self {
            Self::Index(last) => {
                Some(storage.renew_index(*last)?.map_or(Self::Secrets(None), |it| Self::Index(Some(it))))
            }
            Self::Secrets(last) => {
                Some(storage.renew(METADATA, last.as_ref())?.map_or(Self::Links(None), |it| Self::Secrets(Some(it))))
            }
            Self::Links(last) => storage.renew_links(last.as_ref())?.map(|it| Self::Links(Some(it))),
        })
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
