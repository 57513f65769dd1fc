//! The store file's record of its write-ahead log.
//!
//! ```text
//! state = ID 16 ‖ key 32 ‖ number u64 of the last flushed record
//! ```

use crate::{
    engine::EngineWriter,
    error::{DamageKind, StoreError},
    layers::Layers,
    record::RecordId,
    sealed::{PageCipher, StoreKey, fill_random},
    tables,
};

/// The identity of a log and the progress of flushing it.
#[derive(Clone)]
pub(crate) struct WalState {
    pub(super) id: [u8; 16],
    pub(super) key: StoreKey,
    /// The number of the last record whose changes are all in the store file.
    pub(super) flushed: u64,
}

impl WalState {
    /// Generates the state of a new log.
    pub(crate) fn generate() -> Result<Self, StoreError> {
        let mut id = [0; 16];
        fill_random(&mut id)?;
        Ok(Self { id, key: StoreKey::generate()?, flushed: 0 })
    }

    /// Reads the state, if the store file has one.
    pub(crate) fn read(layers: &Layers) -> Result<Option<Self>, StoreError> {
        let decode = |bytes: &[u8]| {
            let (id, rest) = bytes.split_first_chunk()?;
            let (key, flushed) = rest.split_first_chunk()?;
            Some(Self { id: *id, key: StoreKey::new(*key), flushed: u64::from_be_bytes(flushed.try_into().ok()?) })
        };
        let bytes = layers.get(tables::WAL, KEY, || RecordId::Engine)?;
        bytes.map(|bytes| decode(&bytes).ok_or(StoreError::damaged(RecordId::Wal, DamageKind::Malformed))).transpose()
    }

    /// Saves the state in a transaction.
    pub(crate) fn write(&self, writer: &EngineWriter<'_>) -> Result<(), StoreError> {
        let bytes = [&self.id[..], self.key.as_bytes(), &self.flushed.to_be_bytes()].concat();
        writer.write_sorted(tables::WAL, &[(KEY, Some(&bytes))])
    }

    /// Returns the names of the two files. They contain the ID, so that a restored store file never meets, or
    /// overwrites, the log of the file that it replaced.
    pub(crate) fn file_names(&self) -> [String; 2] {
        [0, 1].map(|number| format!("{}-{number}.wal", hex::encode(self.id)))
    }

    pub(super) fn cipher(&self) -> PageCipher {
        PageCipher::new(&self.key, self.id)
    }
}

const KEY: &[u8] = b"state";
