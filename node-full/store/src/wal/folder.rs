//! The place for the files of the write-ahead log: a folder, or a test double.

use crate::{
    disk::{Disk, FileDisk, sync_folder_of},
    error::StoreError,
};
use std::{
    fs, io,
    path::{Path, PathBuf},
    sync::Arc,
};

/// Named disks for the write-ahead log.
pub trait WalFolder: Send + Sync + 'static {
    /// Creates an empty disk whose name survives a crash.
    fn create(&self, name: &str) -> Result<Arc<dyn Disk>, StoreError>;

    /// Opens a disk. Fails with [`StoreError::Missing`] if there is none.
    fn open(&self, name: &str) -> Result<Arc<dyn Disk>, StoreError>;

    /// Removes a disk, if it exists.
    fn remove(&self, name: &str) -> Result<(), StoreError>;
}

/// The folder that contains a store file.
pub(crate) struct FileWalFolder(PathBuf);

impl FileWalFolder {
    /// Returns the folder of an existing store file. It follows links, so every path to the file finds the same log.
    pub(crate) fn of(store: &Path) -> Result<Arc<dyn WalFolder>, StoreError> {
        let mut folder = fs::canonicalize(store)?;
        folder.pop();
        Ok(Arc::new(Self(folder)))
    }
}

impl WalFolder for FileWalFolder {
    fn create(&self, name: &str) -> Result<Arc<dyn Disk>, StoreError> {
        let path = self.0.join(name);
        let disk = FileDisk::create(&path)?;
        sync_folder_of(&path)?;
        Ok(Arc::new(disk))
    }

    fn open(&self, name: &str) -> Result<Arc<dyn Disk>, StoreError> {
        Ok(Arc::new(FileDisk::open(&self.0.join(name))?))
    }

    fn remove(&self, name: &str) -> Result<(), StoreError> {
        match fs::remove_file(self.0.join(name)) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error.into()),
            _ => Ok(()),
        }
    }
}
