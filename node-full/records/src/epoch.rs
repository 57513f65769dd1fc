//! Epoch secrets, which encrypt the record keys. An epoch is the period between two erasures, and its secret is one
//! file in the node's key folder.
//!
//! To erase a patient, the node re-encrypts all other record keys under the next epoch's secret and deletes the old
//! file. Freed ledger pages and backups may still hold the erased record keys in encrypted form. Those copies can no
//! longer be decrypted, because backups do not include the epoch files.

use crate::seal::RowSecret;
use medproof_basics::{
    error::{NodeError, Result},
    folder::DataFolder,
    keyring,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    io::Write,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

/// The secrets of all epochs whose key files exist.
#[derive(Debug)]
pub(crate) struct EpochSecrets {
    folder: DataFolder,
    secrets: BTreeMap<u32, RowSecret>,
}

impl EpochSecrets {
    /// Creates an empty set. Call [`Self::read`] to load it.
    pub(crate) fn new(folder: &DataFolder) -> Self {
        Self { folder: folder.clone(), secrets: BTreeMap::new() }
    }

    /// Loads the secrets from the key folder. If a secret is already in memory but its file is missing, the file is
    /// rewritten, because the copy in memory may be the last one.
    pub(crate) fn read(&mut self) -> Result {
        let keys = self.folder.keys();
        let mut found = BTreeMap::new();
        for entry in fs::read_dir(&keys).map_err(|cause| NodeError::file(&keys, &cause))? {
            let path = entry.map_err(|cause| NodeError::file(&keys, &cause))?.path();
            if let Some(epoch) = path.file_name().and_then(|name| epoch_in_file_name(name.to_str()?)) {
                found.insert(epoch, RowSecret::new(keyring::read_secret(&path)?));
            }
        }
        for (epoch, secret) in self.secrets.iter().filter(|(epoch, _)| !found.contains_key(epoch)) {
            keyring::write_secret(&self.file(*epoch), secret.as_bytes())?;
        }
        for (epoch, secret) in found {
            self.secrets.entry(epoch).or_insert(secret);
        }
        Ok(())
    }

    /// Returns the secret of an epoch, if its file was found.
    pub(crate) fn secret(&self, epoch: u32) -> Option<&RowSecret> {
        self.secrets.get(&epoch)
    }

    /// Returns the number of epochs that have a secret. There is more than one only while an erasure is unfinished.
    pub(crate) fn count(&self) -> usize {
        self.secrets.len()
    }

    /// Returns the newest epoch, creating the first one if needed.
    pub(crate) fn newest(&mut self) -> Result<(u32, RowSecret)> {
        if self.secrets.is_empty() {
            // Setting up a backup creates the first file ahead of time.
            self.read()?;
        }
        self.last().map_or_else(|| self.begin(0), Ok)
    }

    /// Returns the newest epoch, if there is one.
    pub(crate) fn last(&self) -> Option<(u32, RowSecret)> {
        self.secrets.last_key_value().map(|(epoch, secret)| (*epoch, secret.clone()))
    }

    /// Starts the next epoch, with a number above `min`. Its file is on disk when this returns.
    pub(crate) fn begin(&mut self, min: u32) -> Result<(u32, RowSecret)> {
        let epoch = self.secrets.last_key_value().map_or(min, |(epoch, _)| min.max(*epoch)) + 1;
        let secret = RowSecret::generate()?;
        keyring::write_secret(&self.file(epoch), secret.as_bytes())?;
        tracing::warn!(file = %self.file(epoch).display(), "a new key for patients' records: only a new recovery kit or copy has it");
        self.secrets.insert(epoch, secret.clone());
        Ok((epoch, secret))
    }

    /// Destroys the files of all epochs before `epoch`.
    pub(crate) fn end_before(&mut self, epoch: u32) -> Result {
        let ended: Vec<u32> = self.secrets.range(..epoch).map(|(old, _)| *old).collect();
        for old in ended {
            // Drop the secret from memory only after its file is gone, so that a retry still tries to delete the file.
            destroy(&self.file(old))?;
            self.secrets.remove(&old);
        }
        Ok(())
    }

    /// Returns the path of an epoch's file.
    pub(crate) fn file(&self, epoch: u32) -> PathBuf {
        self.folder.keys().join(format!("{FILE_PREFIX}{epoch}{FILE_SUFFIX}"))
    }
}

/// Overwrites a file and then deletes it. Disks that remap writes may retain the old contents for a while.
///
/// A crash between the two steps leaves a file of 64 zeros. The next start treats it as an old epoch and deletes it.
pub fn destroy(path: &Path) -> Result {
    let destroyed = || {
        if !path.exists() {
            return Ok(());
        }
        fs::set_permissions(path, fs::Permissions::from_mode(0o600))?;
        let mut file = fs::OpenOptions::new().write(true).open(path)?;
        file.write_all(&[b'0'; 64])?;
        file.sync_all()?;
        fs::remove_file(path)?;
        path.parent().map_or(Ok(()), |folder| fs::File::open(folder)?.sync_all())
    };
    destroyed().map_err(|cause| NodeError::file(path, &cause))
}

/// Returns true if the folder still has the key of an older epoch, which an erasure has yet to destroy.
pub fn is_erasure_running(folder: &DataFolder) -> bool {
    key_epochs(folder).len() > 1
}

/// Lists the epochs whose key files are in the folder.
pub fn key_epochs(folder: &DataFolder) -> BTreeSet<u32> {
    let names = fs::read_dir(folder.keys()).into_iter().flatten().flatten().map(|entry| entry.file_name());
    names.filter_map(|name| epoch_in_file_name(name.to_str()?)).collect()
}

/// Returns the epoch of a key file with this name, or `None` if it is not a key of patient records.
pub fn epoch_in_file_name(name: &str) -> Option<u32> {
    name.strip_prefix(FILE_PREFIX)?.strip_suffix(FILE_SUFFIX)?.parse().ok()
}

const FILE_PREFIX: &str = "records-";
const FILE_SUFFIX: &str = ".key";
