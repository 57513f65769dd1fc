//! Backing storage for the encrypted bytes: a file, or a test double.

use crate::error::StoreError;
use std::{
    fmt::Debug,
    fs::{File, OpenOptions, TryLockError},
    io,
    os::unix::fs::{FileExt, MetadataExt, OpenOptionsExt},
    path::Path,
    thread::sleep,
    time::Duration,
};

/// Random-access byte storage that can be synced to disk.
///
/// Data written before [`sync`](Self::sync) returns survives a crash. Later writes may be complete, partial or lost.
pub trait Disk: Debug + Send + Sync + 'static {
    /// Returns the length in bytes.
    fn len_bytes(&self) -> io::Result<u64>;

    /// Fills `out` starting at `offset_bytes`. Fails if there are not enough bytes.
    fn read_at(&self, offset_bytes: u64, out: &mut [u8]) -> io::Result<()>;

    /// Writes all of `bytes`.
    fn write_at(&self, offset_bytes: u64, bytes: &[u8]) -> io::Result<()>;

    /// Truncates the storage or extends it with zeros.
    fn set_len(&self, len_bytes: u64) -> io::Result<()>;

    /// Makes all earlier writes durable.
    fn sync(&self) -> io::Result<()>;

    /// Returns true if the storage was deleted while it is open, so that its contents end with this process.
    fn is_deleted(&self) -> io::Result<bool> {
        Ok(false)
    }
}

/// A file, locked for this process while it is open.
#[derive(Debug)]
pub struct FileDisk(File);

impl FileDisk {
    /// Creates an empty file that only its owner can read.
    pub fn create(path: &Path) -> Result<Self, StoreError> {
        let file = OpenOptions::new().read(true).write(true).create_new(true).mode(0o600).open(path)?;
        Self::locked(file)
    }

    /// Opens an existing file.
    pub fn open(path: &Path) -> Result<Self, StoreError> {
        Self::locked(OpenOptions::new().read(true).write(true).open(path)?)
    }

    /// Locks the file, retrying for up to one second. A lock that this process just released can still be held by a
    /// newly forked child until the child calls `exec`.
    fn locked(file: File) -> Result<Self, StoreError> {
        for _ in 0..50 {
            match file.try_lock() {
                Ok(()) => return Ok(Self(file)),
                Err(TryLockError::WouldBlock) => sleep(Duration::from_millis(20)),
                Err(TryLockError::Error(error)) => return Err(error.into()),
            }
        }
        Err(StoreError::InUse)
    }
}

impl Disk for FileDisk {
    fn len_bytes(&self) -> io::Result<u64> {
        Ok(self.0.metadata()?.len())
    }

    fn read_at(&self, offset_bytes: u64, out: &mut [u8]) -> io::Result<()> {
        self.0.read_exact_at(out, offset_bytes)
    }

    fn write_at(&self, offset_bytes: u64, bytes: &[u8]) -> io::Result<()> {
        self.0.write_all_at(bytes, offset_bytes)
    }

    fn set_len(&self, len_bytes: u64) -> io::Result<()> {
        self.0.set_len(len_bytes)
    }

    fn sync(&self) -> io::Result<()> {
        self.0.sync_data()
    }

    fn is_deleted(&self) -> io::Result<bool> {
        Ok(self.0.metadata()?.nlink() == 0)
    }
}

/// Syncs the parent folder so that a new or renamed file survives a crash.
pub(crate) fn sync_folder_of(path: &Path) -> io::Result<()> {
    let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    File::open(folder)?.sync_all()
}
