//! Backups in object storage. The backup file is already encrypted.
//!
//! ```text
//! SHA-256 of the file/00000000 …   the file, in parts of 8 MiB
//! manifest.json                    written last: without it there is no backup
//! ```

use super::ObjectStorageClient;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    folder,
    keyring::to_hex,
};
use medproof_store::{BACKUP_FILES, BackupManifest};
use std::{
    fs::{self, File},
    io::{Read, Write},
    path::Path,
};

/// Fails if the location already holds a backup or is unreachable.
pub fn require_free(objects: &ObjectStorageClient) -> Result {
    objects.get(MANIFEST)?.map_or(Ok(()), |_| Err(objects.error(Code::NodeObjectsTaken, MANIFEST)))
}

/// Uploads the backup in the folder `from`.
pub fn send(objects: &ObjectStorageClient, from: &Path) -> Result {
    send_under(objects, "", from)
}

/// Like [`send`], but puts `prefix` before each object's name.
pub fn send_under(objects: &ObjectStorageClient, prefix: &str, from: &Path) -> Result {
    let path = from.join(FILE);
    let io_error = |cause| NodeError::file(&path, &cause);
    let file = File::open(&path).map_err(io_error)?;
    for name in parts(&BackupManifest::read(from)?) {
        let mut part = Vec::new();
        (&file).take(PART_BYTES).read_to_end(&mut part).map_err(io_error)?;
        objects.create(&format!("{prefix}{name}"), part)?;
    }
    let (name, manifest) = (format!("{prefix}{MANIFEST}"), folder::read(&from.join(MANIFEST))?);
    // If the manifest already exists with the same content, an earlier attempt of this upload stored it.
    let is_stored =
        objects.create(&name, manifest.clone())? || objects.get(&name)?.is_some_and(|found| found == manifest);
    if is_stored { Ok(()) } else { Err(objects.error(Code::NodeObjectsTaken, &name)) }
}

/// Downloads a backup into the new folder `to`. The backup is not verified until it is restored.
pub fn fetch(objects: &ObjectStorageClient, to: &Path) -> Result {
    fetch_under(objects, "", to)
}

/// Like [`fetch`], but for a backup from [`send_under`].
pub fn fetch_under(objects: &ObjectStorageClient, prefix: &str, to: &Path) -> Result {
    let get = |name: &str| {
        let name = format!("{prefix}{name}");
        objects.get(&name)?.ok_or_else(|| objects.error(Code::NodeObjectsAbsent, &name))
    };
    let io_error = |cause| NodeError::file(to, &cause);
    fs::create_dir(to).map_err(io_error)?;
    folder::write_private(&to.join(MANIFEST), &get(MANIFEST)?)?;
    folder::write_private(&to.join(FILE), &[])?;
    let mut file = File::create(to.join(FILE)).map_err(io_error)?;
    parts(&BackupManifest::read(to)?).try_for_each(|name| file.write_all(&get(&name)?).map_err(io_error))
}

fn parts(manifest: &BackupManifest) -> impl Iterator<Item = String> {
    (0..manifest.file_bytes.div_ceil(PART_BYTES)).map(|number| format!("{}/{number:08}", to_hex(&manifest.file_hash.0)))
}

const FILE: &str = BACKUP_FILES[0];
const MANIFEST: &str = BACKUP_FILES[1];
const PART_BYTES: u64 = 8 << 20;
