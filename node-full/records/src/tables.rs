//! The tables of patient records, and the transactions over them.

use crate::{
    PatientRecordStore, ResourceId, ResourceVersion, StoredResource,
    commitment::CommitmentKey,
    damaged,
    resource::FhirResource,
    seal::RowLocation,
    storage::{RecordStoreState, ResourceMeta},
};
use medproof_basics::{
    db::{Codec, Prefix, Readable, Scope, Table, Transaction, Value},
    error::Result,
};
use medproof_core::header::UnixMillis;
use std::{
    ops::{Deref, DerefMut},
    sync::MutexGuard,
};

/// A transaction, together with the lock on the epoch secrets and the search index.
pub(crate) struct LockedStore<'a> {
    pub(crate) tx: &'a Transaction<'a>,
    state: MutexGuard<'a, RecordStoreState>,
}

/// A value that is encrypted with an epoch's secret: the epoch's number and the ciphertext.
pub(crate) type EpochSealed = (u32, Vec<u8>);

impl PatientRecordStore {
    /// Runs `work` in a transaction that also covers the search index. The lock is released before the disk write.
    pub(crate) fn transaction<T>(&self, work: impl FnOnce(&mut LockedStore<'_>) -> Result<T>) -> Result<T> {
        let mut has_changed_index = false;
        let result = self.db.write(SCOPE, |tx| {
            let mut storage = LockedStore { tx, state: self.lock()? };
            storage.begin();
            let result = work(&mut storage);
            has_changed_index = storage.end(result.is_ok());
            result
        });
        // Later transactions may have built on the index changes of a failed write, so undoing them is not enough.
        if result.is_err()
            && has_changed_index
            && let Err(error) = self.reload()
        {
            tracing::error!(code = error.code().as_str(), "the search index of patients could not be rebuilt");
        }
        result
    }
}

impl LockedStore<'_> {
    /// Returns the metadata of a resource, if it exists.
    pub(crate) fn metadata(&self, id: ResourceId) -> Result<Option<ResourceMeta>> {
        self.read_metadata(self.tx, id)
    }

    /// Stores a resource's metadata, encrypted with the newest epoch's secret.
    pub(crate) fn save_metadata(&mut self, id: ResourceId, meta: &ResourceMeta) -> Result {
        self.add_lot_filter(id, meta);
        let sealed = self.seal(METADATA.name(), &id.encoded(), &meta.to_bytes())?;
        METADATA.insert(self.tx, &id, &sealed)
    }

    /// Returns the metadata of the next [`PAGE`](crate::PAGE) resources after `last`.
    pub(crate) fn page(&self, last: Option<ResourceId>) -> Result<Vec<(ResourceId, ResourceMeta)>> {
        METADATA.all(self.tx).after(last.as_ref()).limit(crate::PAGE).map(|row| self.open(row?)).collect()
    }

    /// Returns the metadata of a patient and all their records.
    pub(crate) fn all_about(&self, patient: ResourceId) -> Result<Vec<(ResourceId, ResourceMeta)>> {
        METADATA.under(self.tx, &patient).map(|row| self.open(row?)).collect()
    }

    /// Reads one version of a resource, with its commitment's ID and secret.
    pub(crate) fn version(
        &self,
        id: ResourceId,
        meta: &ResourceMeta,
        version: u32,
    ) -> Result<(StoredResource, Option<CommitmentKey>)> {
        read_version(self.tx, id, meta, version)
    }
}

impl Deref for LockedStore<'_> {
    type Target = RecordStoreState;

    fn deref(&self) -> &RecordStoreState {
        &self.state
    }
}

impl DerefMut for LockedStore<'_> {
    fn deref_mut(&mut self) -> &mut RecordStoreState {
        &mut self.state
    }
}

/// Like [`LockedStore::version`], for any source.
pub(crate) fn read_version(
    source: &impl Readable,
    id: ResourceId,
    meta: &ResourceMeta,
    version: u32,
) -> Result<(StoredResource, Option<CommitmentKey>)> {
    let key = (id, version);
    let sealed = VERSIONS.get(source, &key)?.ok_or_else(damaged)?;
    let location = RowLocation { table: VERSIONS.name(), key: &key.encoded() };
    let text = meta.secret.open(location, &sealed).ok_or_else(damaged)?;
    let ResourceVersion { time_ms, text, committed } = serde_json::from_slice(&text).map_err(|_| damaged())?;
    let resource = FhirResource::stored(meta.kind, &text)?;
    Ok((StoredResource { id, version, time: UnixMillis(time_ms), resource }, committed))
}

/// Deletes a resource. For a patient, also deletes their records and their access log.
pub(crate) fn remove_resource(tx: &Transaction<'_>, id: ResourceId) -> Result {
    remove_under(tx, METADATA, &id)?;
    remove_under(tx, VERSIONS, &id)?;
    if id.is_patient() { remove_under(tx, ACCESSES, &id.patient_bytes()) } else { Ok(()) }
}

fn remove_under<K: Codec, V: Value>(tx: &Transaction<'_>, table: Table<K, V>, prefix: &impl Prefix<K>) -> Result {
    table.under(tx, prefix).keys().try_for_each(|key| table.remove(tx, &key?))
}

/// The scope of all transactions that use the epoch secrets or the search index.
pub(crate) const SCOPE: Scope = Scope::Named("records");

/// Each resource's secret and metadata.
pub(crate) const METADATA: Table<ResourceId, EpochSealed> = Table::new("record-key");

/// Each version's [`ResourceVersion`], encrypted with the resource's secret.
pub(crate) const VERSIONS: Table<(ResourceId, u32), Vec<u8>> = Table::new("record");

/// Access log entries by patient, time and a random suffix, encrypted with the patient's secret.
pub(crate) const ACCESSES: Table<([u8; 16], UnixMillis, [u8; 8]), Vec<u8>> = Table::new("record-access");
