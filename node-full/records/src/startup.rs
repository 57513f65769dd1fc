//! Opens the records at startup, and recovers from a lost key file.

use crate::{
    PAGE, PatientRecordStore, ResourceId,
    epoch::EpochSecrets,
    invitation::InvitationStore,
    link::PagingLinkKey,
    storage::RecordKeys,
    tables::{self, METADATA, RecordTransaction, SCOPE},
};
use medproof_basics::{
    code::Code,
    config,
    db::{Database, Readable, Transaction},
    error::{NodeError, Result},
    folder::DataFolder,
    rows::RowStore,
};
use std::{
    sync::{Arc, Mutex, OnceLock},
    thread,
};

impl PatientRecordStore {
    /// Opens the records in `rows`, with the secrets in `folder`. If that fails, patient requests get the error and the
    /// rest of the node keeps running. Records of an earlier release are indexed once, and patient requests wait for it.
    pub fn open(folder: &DataFolder, rows: Arc<dyn RowStore>, config: config::RecordsConfig) -> Arc<Self> {
        let records = Arc::new(Self::unloaded(folder, rows, config));
        let log = |error: NodeError| tracing::error!(fault = %error, "patients' records are not as they should be");
        match records.db.inspect(|tx| records.unchecked(tx).load()).and_then(|()| records.needs_index()) {
            Ok(needs_index) if needs_index || records.keys.unfinished().is_some() => {
                let records = Arc::clone(&records);
                thread::spawn(move || records.resume(needs_index).unwrap_or_else(log));
            }
            Ok(_) => {}
            Err(error) => log(error),
        }
        records
    }

    /// Completes the index and an interrupted erasure.
    fn resume(&self, needs_index: bool) -> Result {
        if needs_index {
            tracing::info!("building the search index of patients' records; requests about patients wait");
            self.prepare()?;
            tracing::info!("the search index of patients' records is complete");
        }
        self.finish_erasure()
    }

    /// Decrypts the newest version of every record with the keys in `folder`, and returns the number of patients.
    /// Changes nothing.
    pub fn verify(folder: &DataFolder, rows: Arc<dyn RowStore>) -> Result<usize> {
        let records = Self::unloaded(folder, rows, config::RecordsConfig::default());
        records.keys.read_files()?;
        records.db.inspect(|tx| records.unchecked(tx).decrypt_all())
    }

    /// Fails if the key file of the first resource in `rows` is missing. Decrypts nothing.
    pub fn require_key(folder: &DataFolder, rows: &impl Readable) -> Result {
        let Some((_, (epoch, _))) = METADATA.all(rows).first()? else { return Ok(()) };
        let path = EpochSecrets::new(folder).file(epoch);
        if path.exists() { Ok(()) } else { Err(NodeError::new(Code::RecordSealed).with("path", path.display())) }
    }

    /// Creates the first key file if there are no records yet, so that a copy of the keys also opens future records.
    pub fn create_first_key(folder: &DataFolder, rows: &dyn RowStore) -> Result {
        if METADATA.all(rows).first()?.is_none() {
            EpochSecrets::new(folder).newest()?;
        }
        Ok(())
    }

    fn unloaded(folder: &DataFolder, rows: Arc<dyn RowStore>, config: config::RecordsConfig) -> Self {
        Self {
            db: Database::new(rows),
            config,
            keys: RecordKeys::new(EpochSecrets::new(folder)),
            renewal: Mutex::default(),
            invitations: InvitationStore::default(),
            links: PagingLinkKey::default(),
            time_zone: OnceLock::new(),
        }
    }

    /// Deletes the patients and records whose epoch key file is lost, and returns their count. They cannot be
    /// decrypted, and they block access to all other records. If loading fails for another reason, nothing is deleted.
    pub fn remove_unreadable(&self) -> Result<usize> {
        let loaded = self.db.write(SCOPE, |tx| self.unchecked(tx).load());
        match loaded.and_then(|()| self.snapshot(|storage| storage.decrypt_all())) {
            Err(error) if error.code() == Code::RecordSealed => self.keys.set_load_error(Some(error)),
            read => return read.map(|_| 0),
        }
        let mut lost_epochs = Vec::new();
        let mut last = None;
        while let Some(id) = self.db.write(SCOPE, |tx| self.remove_lost(tx, last, &mut lost_epochs))? {
            last = Some(id);
        }
        // Start an epoch with a higher number than any lost one. A lost key file may be found again, so its number must
        // never be reused.
        self.db.write(SCOPE, |tx| {
            self.keys.begin_epoch(lost_epochs.iter().copied().fold(self.unchecked(tx).index_epoch()?, u32::max))?;
            self.unchecked(tx).load()
        })?;
        Ok(lost_epochs.len())
    }

    /// Deletes the undecryptable resources in the page after `last`, and adds each one's epoch to `lost_epochs`.
    /// Returns the page's last ID.
    fn remove_lost(
        &self,
        tx: &Transaction<'_>,
        last: Option<ResourceId>,
        lost_epochs: &mut Vec<u32>,
    ) -> Result<Option<ResourceId>> {
        let storage = self.unchecked(tx);
        storage.discard_index()?;
        let page = METADATA.all(tx).after(last.as_ref()).limit(PAGE).collect::<Result<Vec<_>>>()?;
        for (id, (epoch, _)) in page.iter().filter(|(_, (epoch, _))| storage.is_lost(*epoch)) {
            tables::remove_resource(tx, *id)?;
            lost_epochs.push(*epoch);
        }
        Ok(page.last().map(|(id, _)| *id))
    }
}

impl RecordTransaction<'_> {
    /// Loads the key files, and checks that they open the first resource and the index. Requests fail until they do.
    fn load(&self) -> Result {
        let loaded = self.read_files().and_then(|()| {
            METADATA.all(self.tx).first()?.map(|row| self.open(row)).transpose()?;
            self.check_index()
        });
        self.set_load_error(loaded.clone().err());
        loaded
    }

    /// Decrypts the newest version of every resource, and returns the number of patients.
    fn decrypt_all(&self) -> Result<usize> {
        self.check_index()?;
        METADATA.all(self.tx).try_fold(0, |patients, row| {
            let (id, meta) = self.open(row?)?;
            self.version(id, &meta, meta.version)?;
            Ok(patients + usize::from(id.is_patient()))
        })
    }
}
