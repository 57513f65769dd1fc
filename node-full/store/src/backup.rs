//! Online backup and restore.
//!
//! ```text
//! folder/store.mpstore   a complete store: same store key, new file key, no free pages
//! folder/manifest.json   summary of the contents, and the file's SHA-256
//! ```
//!
//! A backup is copied record by record from a single view, so it is consistent and every record is authenticated. The
//! manifest is written last, so a folder without one is an incomplete backup.

use crate::{
    disk::{FileDisk, sync_folder_of},
    error::{HeaderRef, StoreError, StoreVersion},
    migrate::migrate,
    sealed::StoreKey,
    store::{STORE_VERSION, Store, StoreOptions},
    view::StoreView,
};
use medproof_core::{hash::Digest, header::Height};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::{
    fs::{self, File},
    io::Read,
    path::{Path, PathBuf},
    sync::Arc,
};

/// A summary of a backup's contents.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BackupManifest {
    /// The version of the store file.
    pub version: StoreVersion,
    /// The newest header; `None` in a store without blocks.
    pub newest: Option<HeaderRef>,
    /// The chain ID; `None` in a store without blocks.
    pub chain_id: Option<Digest>,
    /// Number of log entries.
    pub entries: u64,
    /// Number of leaves in the state tree.
    pub leaves: u64,
    /// Length of the file, in bytes.
    pub file_bytes: u64,
    /// SHA-256 of the file.
    pub file_hash: Digest,
}

impl StoreView {
    /// Backs up this view into a new folder, calling `progress` with the number of rows copied.
    ///
    /// `key` encrypts the backup and should be the store's own key.
    pub fn backup_to(
        &self,
        folder: &Path,
        key: &StoreKey,
        progress: &mut dyn FnMut(u64),
    ) -> Result<BackupManifest, StoreError> {
        fs::create_dir(folder)?;
        let file = folder.join(STORE_FILE);
        copy(self, &file, key, progress)?;
        let (file_bytes, file_hash) = hash_file(&file)?;
        let manifest = BackupManifest::from_view(self, file_bytes, file_hash)?;
        write_atomically(&folder.join(MANIFEST_FILE), manifest.to_json().as_bytes())?;
        Ok(manifest)
    }
}

impl Store {
    /// Backs up the current view; see [`StoreView::backup_to`].
    pub fn backup_to(
        &self,
        folder: &Path,
        key: &StoreKey,
        progress: &mut dyn FnMut(u64),
    ) -> Result<BackupManifest, StoreError> {
        self.view().backup_to(folder, key, progress)
    }

    /// Verifies a backup and restores it to a new store at `path`.
    pub fn restore(folder: &Path, path: &Path, key: &StoreKey) -> Result<BackupManifest, StoreError> {
        let manifest = BackupManifest::read(folder)?;
        if !folder.join(STORE_FILE).try_exists()? {
            return Err(StoreError::Manifest);
        }
        if path.try_exists()? {
            return Err(StoreError::Exists);
        }
        if manifest.version > STORE_VERSION {
            return Err(StoreError::NewerVersion { found: manifest.version, known: STORE_VERSION });
        }
        // Work on a temporary file with its own base name: migrating an older store creates sibling files, which must
        // not collide with those of `path`.
        let unfinished = path.with_file_name(RESTORE_TEMP_FILE);
        for leftover in [&unfinished, &unfinished.with_extension("v1")] {
            if leftover.try_exists()? {
                fs::remove_file(leftover)?;
            }
        }
        fs::copy(folder.join(STORE_FILE), &unfinished)?;
        if hash_file(&unfinished)? != (manifest.file_bytes, manifest.file_hash) {
            fs::remove_file(&unfinished)?;
            return Err(StoreError::Manifest);
        }
        if let Some(migrated) = migrate(&unfinished, key, &mut |_| {})? {
            fs::remove_file(migrated.backup)?;
        }
        let store = Self::open_on(Arc::new(FileDisk::open(&unfinished)?), key, &StoreOptions::default())?;
        if store.view().mark() != manifest.newest {
            return Err(StoreError::Manifest);
        }
        drop(store);
        File::open(&unfinished)?.sync_all()?;
        fs::rename(&unfinished, path)?;
        sync_folder_of(path)?;
        Ok(manifest)
    }
}

impl BackupManifest {
    /// Reads the manifest of a backup.
    pub fn read(folder: &Path) -> Result<Self, StoreError> {
        let text = match fs::read(folder.join(MANIFEST_FILE)) {
            Err(cause) if cause.kind() == std::io::ErrorKind::NotFound => return Err(StoreError::Manifest),
            text => text?,
        };
        let json: ManifestJson = serde_json::from_slice(&text).map_err(|_| StoreError::Manifest)?;
        json.parse().ok_or(StoreError::Manifest)
    }

    fn from_view(view: &StoreView, file_bytes: u64, file_hash: Digest) -> Result<Self, StoreError> {
        let counts = view.counts()?;
        Ok(Self {
            version: STORE_VERSION,
            newest: view.mark(),
            chain_id: view.tip().map(|tip| *tip.chain_id()),
            entries: counts.entries,
            leaves: counts.leaves,
            file_bytes,
            file_hash,
        })
    }

    fn to_json(&self) -> String {
        let json = ManifestJson {
            format: FORMAT.into(),
            version: self.version.0,
            height: self.newest.map(|mark| mark.height.0),
            header_hash: self.newest.map(|mark| hex::encode(mark.hash.0)),
            chain_id: self.chain_id.map(|id| hex::encode(id.0)),
            entries: self.entries,
            leaves: self.leaves,
            file_bytes: self.file_bytes,
            file_sha256: hex::encode(self.file_hash.0),
        };
        serde_json::to_string_pretty(&json).unwrap_or_default()
    }
}

/// The JSON representation of the manifest.
#[derive(Serialize, Deserialize)]
struct ManifestJson {
    format: String,
    version: u16,
    height: Option<u64>,
    header_hash: Option<String>,
    chain_id: Option<String>,
    entries: u64,
    leaves: u64,
    file_bytes: u64,
    file_sha256: String,
}

impl ManifestJson {
    fn parse(self) -> Option<BackupManifest> {
        let newest = match (self.height, &self.header_hash) {
            (Some(height), Some(hash)) => Some(HeaderRef { height: Height(height), hash: digest(hash)? }),
            (None, None) => None,
            _ => return None,
        };
        let chain_id = match &self.chain_id {
            Some(id) => Some(digest(id)?),
            None => None,
        };
        (self.format == FORMAT).then_some(BackupManifest {
            version: StoreVersion(self.version),
            newest,
            chain_id,
            entries: self.entries,
            leaves: self.leaves,
            file_bytes: self.file_bytes,
            file_hash: digest(&self.file_sha256)?,
        })
    }
}

/// Copies every table of a view into a new store at `path`.
fn copy(view: &StoreView, path: &Path, key: &StoreKey, progress: &mut dyn FnMut(u64)) -> Result<(), StoreError> {
    let copy = Store::create(path, key, &StoreOptions::default())?;
    let mut rows = 0;
    for table in view.layers().table_names() {
        copy.copy_table(view.layers(), table, &mut || {
            rows += 1;
            progress(rows);
        })?;
    }
    Ok(())
}

fn hash_file(path: &Path) -> Result<(u64, Digest), StoreError> {
    let mut file = File::open(path)?;
    let (mut sha, mut len_bytes) = (Sha256::new(), 0);
    let mut buffer = vec![0; 1 << 20];
    loop {
        let read = file.read(&mut buffer)?;
        if read == 0 {
            return Ok((len_bytes, Digest(sha.finalize().into())));
        }
        sha.update(buffer.get(..read).unwrap_or_default());
        len_bytes += read as u64;
    }
}

/// Writes a file atomically.
fn write_atomically(path: &Path, bytes: &[u8]) -> Result<(), StoreError> {
    let unfinished: PathBuf = path.with_extension("unfinished");
    fs::write(&unfinished, bytes)?;
    File::open(&unfinished)?.sync_all()?;
    fs::rename(&unfinished, path)?;
    Ok(sync_folder_of(path)?)
}

fn digest(text: &str) -> Option<Digest> {
    hex::FromHex::from_hex(text).ok().map(Digest)
}

/// The files of a backup, in the order in which they are written.
pub const BACKUP_FILES: [&str; 2] = [STORE_FILE, MANIFEST_FILE];

const STORE_FILE: &str = "store.mpstore";

const MANIFEST_FILE: &str = "manifest.json";

const FORMAT: &str = "medproof-store-backup";

/// Name of the temporary file used during a restore, in the same folder as the target.
const RESTORE_TEMP_FILE: &str = "restoring.redb";

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;
    use crate::{RowWrite, downgrade::downgrade_store, migrate::PREVIOUS_VERSION};

    #[test]
    fn restore_migrates_an_older_backup() {
        let folder = tempfile::tempdir().unwrap();
        let at = |name: &str| folder.path().join(name);
        let (path, backup, key) = (at("ledger.redb"), at("backup"), StoreKey::new([5; 32]));
        let store = Store::create(&path, &key, &StoreOptions::default()).unwrap();
        store.put_rows(&[RowWrite { table: "a", key: vec![1], value: Some(vec![2]) }]).unwrap();
        let manifest = store.backup_to(&backup, &key, &mut |_| {}).unwrap();
        drop(store);
        let file = backup.join(STORE_FILE);
        downgrade_store(&file, &key).unwrap();
        let (file_bytes, file_hash) = hash_file(&file).unwrap();
        let older = BackupManifest { version: PREVIOUS_VERSION, file_bytes, file_hash, ..manifest };
        fs::write(backup.join(MANIFEST_FILE), older.to_json()).unwrap();
        fs::remove_file(&path).unwrap();
        // Create two files next to the store: a backup left by `migrate`, and a leftover from an interrupted restore.
        fs::write(at("ledger.v1"), b"kept").unwrap();
        fs::write(at("restoring.v1"), b"left").unwrap();
        assert_eq!(Store::restore(&backup, &path, &key), Ok(older));
        let store = Store::open(&path, &key, &StoreOptions::default()).unwrap();
        assert_eq!(store.view().row("a", &[1]).unwrap(), Some(vec![2]));
        let mut names: Vec<_> = fs::read_dir(folder.path()).unwrap().map(|entry| entry.unwrap().file_name()).collect();
        names.sort();
        assert_eq!(names, ["backup", "ledger.redb", "ledger.v1"]);
    }
}
