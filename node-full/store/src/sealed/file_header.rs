//! The file header: magic bytes, format version and wrapped file key.
//!
//! ```text
//! file header = "MPRFSTOR" ‖ version u16 ‖ file id 16 ‖ wrapped key 72 ‖ SHA-256 of these ‖ zeros to 4,096
//! ```
//!
//! The header is stored twice so that one flipped bit cannot make the whole file unreadable. The checksum distinguishes
//! a damaged header from a wrong key. The version is unencrypted so that an older binary can report that the file is
//! too new for it.

use super::{
    key::{StoreKey, fill_random},
    page::{PageCipher, PagePosition},
};
use crate::{
    disk::Disk,
    error::{DamageKind, StoreError, StoreVersion},
    record::RecordId,
};
use medproof_core::hash::sha256;

/// Length of one copy of the header, in bytes.
pub(crate) const HEADER_BYTES: u64 = 4096;

/// A file's header.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FileHeader {
    pub(crate) version: StoreVersion,
    file_id: [u8; 16],
    wrapped_key: Vec<u8>,
}

impl FileHeader {
    /// Builds the header of a new file. Generates a random file key for encrypting pages, and wraps it with `key`.
    pub(crate) fn generate(version: StoreVersion, key: &StoreKey) -> Result<Self, StoreError> {
        let mut file_id = [0; 16];
        fill_random(&mut file_id)?;
        let page_key = StoreKey::generate()?;
        let wrapped_key = PageCipher::new(key, file_id).seal_one(PagePosition::FileKey, page_key.as_bytes())?;
        Ok(Self { version, file_id, wrapped_key })
    }

    /// Writes both copies.
    pub(crate) fn write(&self, disk: &dyn Disk) -> Result<(), StoreError> {
        let bytes = self.to_bytes();
        disk.write_at(0, &bytes)?;
        disk.write_at(HEADER_BYTES, &bytes)?;
        Ok(disk.sync()?)
    }

    /// Changes the version in place. A copy is overwritten only while the other one is intact and synced.
    pub(crate) fn set_version(disk: &dyn Disk, version: StoreVersion) -> Result<(), StoreError> {
        let bytes = Self { version, ..Self::read(disk)? }.to_bytes();
        let is_first_intact = Self::read_copy(disk, 0).is_ok();
        for offset_bytes in if is_first_intact { [HEADER_BYTES, 0] } else { [0, HEADER_BYTES] } {
            disk.write_at(offset_bytes, &bytes)?;
            disk.sync()?;
        }
        Ok(())
    }

    /// Reads the first intact copy.
    pub(crate) fn read(disk: &dyn Disk) -> Result<Self, StoreError> {
        let first = Self::read_copy(disk, 0);
        if first.is_ok() { first } else { Self::read_copy(disk, HEADER_BYTES).or(first) }
    }

    /// Reads one of the copies.
    pub(crate) fn read_copy(disk: &dyn Disk, offset_bytes: u64) -> Result<Self, StoreError> {
        let mut bytes = [0; TEXT_BYTES + 32];
        if disk.len_bytes()? < offset_bytes + HEADER_BYTES {
            return Err(StoreError::NotAStore);
        }
        disk.read_at(offset_bytes, &mut bytes)?;
        let (text, sum) = bytes.split_at(TEXT_BYTES);
        let Some(rest) = text.strip_prefix(MAGIC) else { return Err(StoreError::NotAStore) };
        if sha256(text).0 != sum {
            return Err(StoreError::damaged(RecordId::FileHeader, DamageKind::Contradicts));
        }
        let parsed = rest.split_first_chunk().and_then(|(version, rest)| Some((version, rest.split_first_chunk()?)));
        let (version, (file_id, wrapped_key)) =
            parsed.ok_or(StoreError::damaged(RecordId::FileHeader, DamageKind::Malformed))?;
        let version = StoreVersion(u16::from_be_bytes(*version));
        Ok(Self { version, file_id: *file_id, wrapped_key: wrapped_key.to_vec() })
    }

    /// Unwraps the file key with the store key and returns the cipher for the file's pages.
    pub(super) fn unwrap(&self, key: &StoreKey) -> Result<PageCipher, StoreError> {
        let mut page_key = StoreKey::new([0; 32]);
        let opened =
            PageCipher::new(key, self.file_id).open(PagePosition::FileKey, &self.wrapped_key, page_key.bytes_mut());
        if opened { Ok(PageCipher::new(&page_key, self.file_id)) } else { Err(StoreError::WrongKey) }
    }

    fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = [MAGIC, &self.version.0.to_be_bytes(), &self.file_id, &self.wrapped_key].concat();
        let sum = sha256(&bytes);
        bytes.extend_from_slice(&sum.0);
        bytes.resize(HEADER_BYTES as usize, 0);
        bytes
    }
}

const MAGIC: &[u8] = b"MPRFSTOR";

const TEXT_BYTES: usize = 8 + 2 + 16 + 72;
