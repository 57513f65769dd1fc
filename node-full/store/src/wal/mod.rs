//! The write-ahead log (WAL): two encrypted files beside the store file, which exist while the store is being written.
//!
//! A write is durable once its batch is appended as a record and synced. Records are numbered consecutively. They go to
//! one file until its changes start to be flushed to the store file, and then to the start of the other file.
//!
//! ```text
//! file   = marker 0 (512 bytes) ‖ marker 1 (to 4,096) ‖ record ‖ record ‖ … ‖ remains of earlier records
//! record = length u32 ‖ nonce 24 ‖ XChaCha20-Poly1305(batch) ‖ tag 16, bound to the log's ID and the record's number
//! marker = nonce 24 ‖ XChaCha20-Poly1305(number u64 of a synced record) ‖ tag 16
//! ```
//!
//! A torn record and a damaged one look alike. The markers tell them apart: one is written after each sync, so a log that
//! ends before its marker is damaged. A marker is not synced by itself, so after a power cut the last record may lack one.
//! The two markers alternate, so that one of them is always intact.
//!
//! The table `wal` of the store file holds the log's random ID and key, and the number of the last flushed record. While
//! the log exists, the file header has version 3, which stops programs that would ignore the log.

mod folder;
mod state;

pub(crate) use folder::FileWalFolder;
pub use folder::WalFolder;
pub(crate) use state::WalState;

use crate::{
    batch::Batch,
    disk::Disk,
    error::{DamageKind, StoreError},
    record::RecordId,
    sealed::{PageCipher, PagePosition, SEAL_OVERHEAD_BYTES},
};
use std::{io, sync::Arc};

/// A log that is open for appending.
pub(crate) struct Wal {
    /// The ID and key. The number of the last flushed record is that of the time of opening.
    state: WalState,
    cipher: PageCipher,
    /// The current file, then the other one.
    files: [Arc<dyn Disk>; 2],
    offset_bytes: u64,
    last_record: u64,
}

impl Wal {
    /// Creates the files of an empty log.
    pub(crate) fn create(folder: &dyn WalFolder, state: WalState) -> Result<Self, StoreError> {
        let [first, second] = state.file_names();
        let wal = Self::new(state, [folder.create(&first)?, folder.create(&second)?]);
        for file in &wal.files {
            file.set_len(RECORDS_OFFSET_BYTES)?;
            wal.write_marker(&**file, 0)?;
            wal.write_marker(&**file, 1)?;
            file.sync()?;
        }
        Ok(wal)
    }

    /// Opens a log and passes each batch that is not flushed yet to `apply`, in order. Changes no file.
    pub(crate) fn replay(
        folder: &dyn WalFolder,
        state: WalState,
        apply: &mut dyn FnMut(&Batch),
    ) -> Result<Self, StoreError> {
        let open = |name: &str| match folder.open(name) {
            Err(StoreError::Missing) => Err(damaged(DamageKind::Absent)),
            opened => opened,
        };
        let [first, second] = state.file_names();
        let mut wal = Self::new(state, [open(&first)?, open(&second)?]);
        let mut synced = 0;
        // Either file may hold the older records, so try the first one again after the second.
        for _ in 0..3 {
            synced = synced.max(wal.read_marker()?);
            while let Some(batch) = wal.read_next()? {
                apply(&batch);
            }
            wal.switch_files();
        }
        if wal.last_record < synced { Err(damaged(DamageKind::Contradicts)) } else { Ok(wal) }
    }

    fn new(state: WalState, files: [Arc<dyn Disk>; 2]) -> Self {
        Self { cipher: state.cipher(), last_record: state.flushed, state, files, offset_bytes: RECORDS_OFFSET_BYTES }
    }

    /// Appends a batch and makes it durable.
    pub(crate) fn append(&mut self, batch: &Batch) -> Result<(), StoreError> {
        let ([file, _], number) = (&self.files, self.last_record + 1);
        let sealed = self.cipher.seal_one(PagePosition::WalRecord(number), &batch.to_bytes())?;
        let len_bytes = u32::try_from(sealed.len()).map_err(io::Error::other)?;
        file.write_at(self.offset_bytes, &len_bytes.to_be_bytes())?;
        file.write_at(self.offset_bytes + LENGTH_BYTES, &sealed)?;
        file.sync()?;
        self.last_record = number;
        self.offset_bytes += LENGTH_BYTES + u64::from(len_bytes);
        self.write_marker(&**file, number % 2)
    }

    /// Continues at the start of the other file, whose records must be flushed. Returns the state to save once all
    /// records so far are flushed.
    pub(crate) fn switch_files(&mut self) -> WalState {
        self.files.reverse();
        self.offset_bytes = RECORDS_OFFSET_BYTES;
        WalState { flushed: self.last_record, ..self.state.clone() }
    }

    /// Returns the length of the current file's records, in bytes.
    pub(crate) const fn len_bytes(&self) -> u64 {
        self.offset_bytes - RECORDS_OFFSET_BYTES
    }

    fn read_next(&mut self) -> Result<Option<Batch>, StoreError> {
        let ([file, _], mut length) = (&self.files, [0; LENGTH_BYTES as usize]);
        let Some(available) = file.len_bytes()?.checked_sub(self.offset_bytes + LENGTH_BYTES) else { return Ok(None) };
        file.read_at(self.offset_bytes, &mut length)?;
        let len_bytes = u32::from_be_bytes(length);
        if u64::from(len_bytes) > available {
            return Ok(None);
        }
        let mut sealed = vec![0; len_bytes as usize];
        file.read_at(self.offset_bytes + LENGTH_BYTES, &mut sealed)?;
        let mut plain = vec![0; sealed.len().saturating_sub(SEAL_OVERHEAD_BYTES)];
        if !self.cipher.open(PagePosition::WalRecord(self.last_record + 1), &sealed, &mut plain) {
            return Ok(None);
        }
        self.last_record += 1;
        self.offset_bytes += LENGTH_BYTES + u64::from(len_bytes);
        Batch::from_bytes(&plain).map(Some).ok_or(damaged(DamageKind::Malformed))
    }

    fn write_marker(&self, file: &dyn Disk, slot: u64) -> Result<(), StoreError> {
        let sealed = self.cipher.seal_one(PagePosition::WalMarker, &self.last_record.to_be_bytes())?;
        Ok(file.write_at(slot * MARKER_SLOT_BYTES, &sealed)?)
    }

    /// Returns the highest number in the current file's intact markers.
    fn read_marker(&self) -> Result<u64, StoreError> {
        let ([file, _], mut highest) = (&self.files, None);
        if file.len_bytes()? < RECORDS_OFFSET_BYTES {
            return Err(damaged(DamageKind::Absent));
        }
        for slot in 0..2 {
            let (mut sealed, mut number) = ([0; 8 + SEAL_OVERHEAD_BYTES], [0; 8]);
            file.read_at(slot * MARKER_SLOT_BYTES, &mut sealed)?;
            if self.cipher.open(PagePosition::WalMarker, &sealed, &mut number) {
                highest = highest.max(Some(u64::from_be_bytes(number)));
            }
        }
        highest.ok_or(damaged(DamageKind::Malformed))
    }
}

const fn damaged(kind: DamageKind) -> StoreError {
    StoreError::damaged(RecordId::Wal, kind)
}

const MARKER_SLOT_BYTES: u64 = 512;

const RECORDS_OFFSET_BYTES: u64 = 4096;

const LENGTH_BYTES: u64 = 4;
