//! Loads the records at startup, and recovers from a lost key file.

use crate::{
    ACCESS, PatientRecordStore, RECORD,
    epoch::EpochSecrets,
    invitation::InvitationStore,
    link::PagingLinkKey,
    staged::StagedRows,
    storage::{self, RecordStoreState},
};
use medproof_basics::{code::Code, config, error::Result, folder::DataFolder, rows::RowStore};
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
            let read = loader.load(&mut storage);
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
        let (mut storage, mut patients) = (records.guard(), 0);
        storage.read_files()?;
        storage.each(&records.rows, &[], |_, id, meta| {
            patients += usize::from(id.is_patient());
            records.version(id, &meta, meta.version).map(drop)
        })?;
        Ok(patients)
    }

    /// Creates the first key file if there are no records yet, so that a copy of the keys also opens future records.
    pub fn create_first_key(folder: &DataFolder, rows: &dyn RowStore) -> Result {
        if rows.from(storage::TABLE, &[], 1)?.is_empty() {
            EpochSecrets::new(folder).newest()?;
        }
        Ok(())
    }

    fn unloaded(folder: &DataFolder, rows: Arc<dyn RowStore>, config: config::RecordsConfig) -> Self {
        Self {
            rows: StagedRows::new(rows),
            config,
            storage: Mutex::new(RecordStoreState::new(EpochSecrets::new(folder))),
            invitations: InvitationStore::default(),
            links: PagingLinkKey::default(),
        }
    }

    /// Deletes the patients and records whose epoch key file is lost, and returns their count. They cannot be
    /// decrypted, and they block access to all other records. If loading fails for another reason, nothing is deleted.
    pub fn remove_unreadable(&self) -> Result<usize> {
        let mut storage = self.guard();
        match self.load(&mut storage) {
            Err(error) if error.code() == Code::RecordSealed => {}
            read => return read.map(|()| 0),
        }
        let (mut from, mut count, mut newest) = (Some(Vec::new()), 0, 0);
        while let Some(start) = from {
            let page = storage.lost(&self.rows, &start)?;
            let mut changes = Vec::new();
            for (id, epoch) in &page.lost {
                for table in [storage::TABLE, RECORD, ACCESS] {
                    changes.extend(self.removals(table, &id.to_bytes())?);
                }
                newest = newest.max(*epoch);
            }
            self.rows.put(changes)?;
            (from, count) = (page.next, count + page.lost.len());
        }
        // Start an epoch with a higher number than any lost one. A lost key file may be found again, so its number must
        // never be reused.
        storage.begin_epoch(newest)?;
        self.load(&mut storage)?;
        Ok(count)
    }

    /// Loads the key files and builds the search index. Requests fail until both succeed.
    fn load(&self, storage: &mut RecordStoreState) -> Result {
        storage.clear_index();
        let read = storage.read_files().and_then(|()| {
            storage.each(&self.rows, &[], |storage, id, meta| {
                storage.add_lot_filter(id, &meta);
                if id.is_patient() || id.is_medicine() {
                    let (stored, _) = self.version(id, &meta, meta.version)?;
                    storage.add_terms(meta.member, id, stored.resource.search_terms());
                }
                Ok(())
            })
        });
        storage.set_load_error(read.clone().err());
        read
    }

    /// Locks the storage even if it failed to load.
    pub(crate) fn guard(&self) -> MutexGuard<'_, RecordStoreState> {
        self.storage.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
