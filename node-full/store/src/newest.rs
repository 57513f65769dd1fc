//! A file that records the height and hash of the newest block header. It is separate from the store and excluded from
//! backups.
//!
//! An old copy of a store is still intact and correctly signed, so a rollback can only be detected with a record
//! outside the store. The recorded header is passed in [`StoreOptions`](crate::StoreOptions) and compared with the
//! store when it is opened.
//!
//! ```text
//! file = "MPRFNEW1" ‖ height u64 ‖ header hash 32 ‖ SHA-256 of these
//! ```

use crate::{
    disk::sync_folder_of,
    error::{DamageKind, HeaderRef, StoreError},
    record::RecordId,
};
use medproof_core::{
    hash::{Digest, sha256},
    header::Height,
};
use std::{
    fs::{self, File},
    io::{ErrorKind, Write},
    path::Path,
};

/// Reads the newest header seen. Returns `None` if none has been saved yet.
pub fn read_newest(path: &Path) -> Result<Option<HeaderRef>, StoreError> {
    match fs::read(path) {
        Ok(bytes) => decode(&bytes).map(Some).ok_or(StoreError::damaged(RecordId::Newest, DamageKind::Malformed)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error.into()),
    }
}

/// Atomically and durably replaces the saved newest header.
pub fn write_newest(path: &Path, mark: &HeaderRef) -> Result<(), StoreError> {
    let text = [MAGIC, &mark.height.0.to_be_bytes(), &mark.hash.0].concat();
    let unfinished = path.with_extension("unfinished");
    let mut file = File::create(&unfinished)?;
    file.write_all(&text)?;
    file.write_all(&sha256(&text).0)?;
    file.sync_all()?;
    fs::rename(&unfinished, path)?;
    Ok(sync_folder_of(path)?)
}

fn decode(bytes: &[u8]) -> Option<HeaderRef> {
    let (text, sum) = bytes.split_last_chunk::<32>()?;
    let (height, hash) = text.strip_prefix(MAGIC)?.split_first_chunk()?;
    let mark = HeaderRef { height: Height(u64::from_be_bytes(*height)), hash: Digest(hash.try_into().ok()?) };
    (sha256(text).0 == *sum).then_some(mark)
}

const MAGIC: &[u8] = b"MPRFNEW1";
