//! The tables of patient records, and the transactions over them.

use crate::{
    PatientRecordStore, ResourceId, ResourceVersion, StoredResource,
    commitment::CommitmentKey,
    damaged,
    resource::FhirResource,
    seal::RowLocation,
    storage::{RecordKeys, ResourceMeta},
};
use medproof_basics::{
    code::Code,
    db::{Codec, Prefix, Scope, Table, Transaction, Value},
    error::{NodeError, Result},
};
use medproof_core::header::UnixMillis;
use serde::{Serialize, de::DeserializeOwned};
use std::ops::Deref;

/// A transaction, together with the keys of its rows.
pub(crate) struct RecordTransaction<'a> {
    pub(crate) tx: &'a Transaction<'a>,
    pub(crate) keys: &'a RecordKeys,
}

/// A value that is encrypted with an epoch's secret: the epoch's number and the ciphertext.
pub(crate) type EpochSealed = (u32, Vec<u8>);

impl PatientRecordStore {
    /// Runs `work` in a transaction.
    pub(crate) fn transaction<T>(&self, work: impl FnOnce(&RecordTransaction<'_>) -> Result<T>) -> Result<T> {
        self.prepare()?;
        self.db.write(SCOPE, |tx| work(&self.begin(tx)?))
    }

    /// Like [`Self::transaction`], for short work. Waits without occupying a thread.
    pub(crate) async fn transaction_async<T>(
        &self,
        work: impl FnOnce(&RecordTransaction<'_>) -> Result<T>,
    ) -> Result<T> {
        self.prepare()?;
        self.db.write_async(SCOPE, |tx| work(&self.begin(tx)?)).await
    }

    /// Runs `work` on a snapshot, without waiting for other requests. It must not write, so it logs no access.
    pub(crate) fn snapshot<T>(&self, work: impl Fn(&RecordTransaction<'_>) -> Result<T>) -> Result<T> {
        self.prepare()?;
        match self.db.inspect(|tx| work(&self.begin(tx)?)) {
            // An erasure may have destroyed the key of the snapshot's rows meanwhile.
            Err(error) if error.code() == Code::RecordSealed => self.transaction(work),
            result => result,
        }
    }

    /// Adds the keys to a transaction, without checking them or the index.
    pub(crate) const fn unchecked<'a>(&'a self, tx: &'a Transaction<'a>) -> RecordTransaction<'a> {
        RecordTransaction { tx, keys: &self.keys }
    }

    /// Completes the index, unless there are no resources yet.
    pub(crate) fn prepare(&self) -> Result {
        self.keys.check()?;
        while self.needs_index()? {
            self.db.write(SCOPE, |tx| self.unchecked(tx).build_index())?;
        }
        Ok(())
    }

    /// Returns true if there are rows that the index does not cover.
    pub(crate) fn needs_index(&self) -> Result<bool> {
        self.db.inspect(|tx| Ok(!self.unchecked(tx).is_indexed()? && !self.unchecked(tx).is_empty()?))
    }

    fn begin<'a>(&'a self, tx: &'a Transaction<'a>) -> Result<RecordTransaction<'a>> {
        self.keys.check()?;
        let storage = self.unchecked(tx);
        // An empty store gets its index here. Otherwise it is incomplete only if it was discarded a moment ago.
        if storage.build_index()? { Ok(storage) } else { Err(NodeError::new(Code::NodeBusy)) }
    }
}

impl RecordTransaction<'_> {
    /// Returns the metadata of a resource, if it exists.
    pub(crate) fn metadata(&self, id: ResourceId) -> Result<Option<ResourceMeta>> {
        METADATA.get(self.tx, &id)?.map(|sealed| Ok(self.open((id, sealed))?.1)).transpose()
    }

    /// Stores a resource's metadata, encrypted with the newest epoch's secret.
    pub(crate) fn save_metadata(&self, id: ResourceId, meta: &ResourceMeta) -> Result {
        let sealed = self.seal(METADATA.name(), &id.encoded(), &meta.to_bytes())?;
        METADATA.insert(self.tx, &id, &sealed)
    }

    /// Encrypts the page of rows after `last` with the newest epoch's secret, and returns its last key.
    pub(crate) fn renew<K: Codec>(&self, table: Table<K, EpochSealed>, last: Option<&K>) -> Result<Option<K>> {
        let (epoch, _) = self.newest_epoch()?;
        let mut page = table.all(self.tx).after(last).limit(crate::PAGE).collect::<Result<Vec<_>>>()?;
        for (key, sealed) in page.iter().filter(|(_, sealed)| sealed.0 != epoch) {
            let row = key.encoded();
            table.insert(self.tx, key, &self.seal(table.name(), &row, &self.unseal(table.name(), &row, sealed)?)?)?;
        }
        Ok(page.pop().map(|(key, _)| key))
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
        let key = (id, version);
        let sealed = VERSIONS.get(self.tx, &key)?.ok_or_else(damaged)?;
        let location = RowLocation { table: VERSIONS.name(), key: &key.encoded() };
        let ResourceVersion { time_ms, text, committed } = meta.secret.open_json(location, &sealed)?;
        let resource = FhirResource::stored(meta.kind, &text)?;
        Ok((StoredResource { id, version, time: UnixMillis(time_ms), resource }, committed))
    }
}

impl ResourceMeta {
    /// Stores a row about this patient as encrypted JSON. It needs no new encryption when another patient is erased.
    pub(crate) fn save_row(
        &self,
        tx: &Transaction<'_>,
        table: PatientTable,
        id: ResourceId,
        value: &impl Serialize,
    ) -> Result {
        let location = RowLocation { table: table.name(), key: &id.encoded() };
        table.insert(tx, &id, &self.secret.seal_json(tx, location, value)?)
    }

    /// Decrypts a row from [`Self::save_row`].
    pub(crate) fn open_row<T: DeserializeOwned>(
        &self,
        table: PatientTable,
        id: ResourceId,
        sealed: &[u8],
    ) -> Result<T> {
        self.secret.open_json(RowLocation { table: table.name(), key: &id.encoded() }, sealed)
    }
}

impl Deref for RecordTransaction<'_> {
    type Target = RecordKeys;

    fn deref(&self) -> &RecordKeys {
        self.keys
    }
}

/// Deletes a resource. For a patient, also deletes their records and their access log.
pub(crate) fn remove_resource(tx: &Transaction<'_>, id: ResourceId) -> Result {
    remove_under(tx, METADATA, &id)?;
    remove_under(tx, VERSIONS, &id)?;
    remove_under(tx, PRESCRIPTIONS, &id)?;
    remove_under(tx, DISPENSING_NOTES, &id)?;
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

/// A table whose values are encrypted with the patient's secret.
pub(crate) type PatientTable = Table<ResourceId, Vec<u8>>;

/// The terms and fills of each prescription.
pub(crate) const PRESCRIPTIONS: PatientTable = Table::new("record-prescription");

/// The notes of each dispensing that has any, by the ID of its record.
pub(crate) const DISPENSING_NOTES: PatientTable = Table::new("record-dispensing-notes");
