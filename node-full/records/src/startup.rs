//! Loads the records at startup, and recovers from a lost key file.

use crate::{
    PAGE, PatientRecordStore, ResourceId,
    epoch::EpochSecrets,
    invitation::InvitationStore,
    link::PagingLinkKey,
    storage::RecordStoreState,
    tables::{self, METADATA, SCOPE, read_version},
};
use medproof_basics::{
    code::Code,
    config,
    db::{Database, Readable, Transaction},
    error::Result,
    folder::DataFolder,
    rows::RowStore,
};
use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError, mpsc},
    thread,
};

impl PatientRecordStore {
    /// Opens the records in `rows`, with the secrets in `folder`. The search index is built in the background, and
    /// patient requests wait for it. If loading fails, those requests get the error and the rest of the node keeps
    /// running.
    pub fn open(folder: &DataFolder, rows: Arc<dyn RowStore>, config: config::RecordsConfig) -> Arc<Self> {
        let records = Arc::new(Self::unloaded(folder, rows, config));
        let (loader, (locked_sender, locked_receiver)) = (Arc::clone(&records), mpsc::channel());
        thread::spawn(move || {
            let mut storage = loader.guard();
            // Tell `open` that this thread holds the lock, so that it can return. Requests will then wait on the lock
            // until loading finishes.
            let _ = locked_sender.send(());
            let read = load(&loader.db.read(), &mut storage);
            drop(storage);
            if let Err(error) = read.and_then(|()| loader.finish_erasure()) {
                tracing::error!(fault = %error, "patients' records are not as they should be");
            }
        });
        // Wait until the loading thread holds the lock. Receiving fails only if that thread has already ended, in which
        // case there is nothing to wait for.
        let _ = locked_receiver.recv();
        records
    }

    /// Decrypts the newest version of every record with the keys in `folder`, and returns the number of patients.
    /// Changes nothing.
    pub fn verify(folder: &DataFolder, rows: Arc<dyn RowStore>) -> Result<usize> {
        let records = Self::unloaded(folder, rows, config::RecordsConfig::default());
        let snapshot = records.db.read();
        let mut storage = records.guard();
        storage.read_files()?;
        let mut patients = 0;
        for row in METADATA.all(&snapshot) {
            let (id, meta) = storage.open(row?)?;
            read_version(&snapshot, id, &meta, meta.version)?;
            patients += usize::from(id.is_patient());
        }
        Ok(patients)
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
            storage: Mutex::new(RecordStoreState::new(EpochSecrets::new(folder))),
            invitations: InvitationStore::default(),
            links: PagingLinkKey::default(),
        }
    }

    /// Deletes the patients and records whose epoch key file is lost, and returns their count. They cannot be
    /// decrypted, and they block access to all other records. If loading fails for another reason, nothing is deleted.
    pub fn remove_unreadable(&self) -> Result<usize> {
        match self.reload() {
            Err(error) if error.code() == Code::RecordSealed => {}
            read => return read.map(|()| 0),
        }
        let mut lost_epochs = Vec::new();
        let mut last = None;
        while let Some(id) = self.db.write(SCOPE, |tx| self.remove_lost(tx, last, &mut lost_epochs))? {
            last = Some(id);
        }
        // Start an epoch with a higher number than any lost one. A lost key file may be found again, so its number must
        // never be reused.
        self.db.write(SCOPE, |tx| {
            let mut storage = self.guard();
            storage.begin_epoch(lost_epochs.iter().copied().max().unwrap_or(0))?;
            load(tx, &mut storage)
        })?;
        Ok(lost_epochs.len())
    }

    /// Loads the key files and builds the search index again.
    pub(crate) fn reload(&self) -> Result {
        self.db.write(SCOPE, |tx| load(tx, &mut self.guard()))
    }

    /// Deletes the undecryptable resources in the page after `last`, and adds each one's epoch to `lost_epochs`.
    /// Returns the page's last ID.
    fn remove_lost(
        &self,
        tx: &Transaction<'_>,
        last: Option<ResourceId>,
        lost_epochs: &mut Vec<u32>,
    ) -> Result<Option<ResourceId>> {
        let storage = self.guard();
        let page = METADATA.all(tx).after(last.as_ref()).limit(PAGE).collect::<Result<Vec<_>>>()?;
        for (id, (epoch, _)) in page.iter().filter(|(_, (epoch, _))| storage.is_lost(*epoch)) {
            tables::remove_resource(tx, *id)?;
            lost_epochs.push(*epoch);
        }
        Ok(page.last().map(|(id, _)| *id))
    }

    /// Locks the storage even if it failed to load.
    pub(crate) fn guard(&self) -> MutexGuard<'_, RecordStoreState> {
        self.storage.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Loads the key files and builds the search index. Requests fail until both succeed.
fn load(source: &impl Readable, storage: &mut RecordStoreState) -> Result {
    storage.clear_index();
    let read = storage.read_files().and_then(|()| build_index(source, storage));
    storage.set_load_error(read.clone().err());
    read
}

fn build_index(source: &impl Readable, storage: &mut RecordStoreState) -> Result {
    for row in METADATA.all(source) {
        let (id, meta) = storage.open(row?)?;
        storage.add_lot_filter(id, &meta);
        if id.is_patient() || id.is_medicine() {
            let (stored, _) = read_version(source, id, &meta, meta.version)?;
            storage.add_terms(meta.member, id, stored.resource.search_terms());
        }
    }
    Ok(())
}
