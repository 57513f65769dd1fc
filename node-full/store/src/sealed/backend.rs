//! The `redb` storage backend, which presents an encrypted file as plaintext pages.

use super::{
    file_header::{FileHeader, HEADER_BYTES},
    health::DamageTracker,
    key::StoreKey,
    page::{PAGE_BYTES, PageCipher, PagePosition, SEALED_BYTES},
    page_zero::{PageZero, SLOTS_BYTES},
    writer::PageWriter,
};
use crate::{
    disk::Disk,
    error::{DamageKind, PageIndex, StoreError},
    record::RecordId,
};
use std::{
    io,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

/// A disk whose pages are encrypted and authenticated.
#[derive(Debug)]
pub(crate) struct EncryptedDisk {
    disk: Arc<dyn Disk>,
    cipher: Arc<PageCipher>,
    writer: PageWriter,
    page_zero: Mutex<PageZero>,
    health: Arc<DamageTracker>,
}

impl EncryptedDisk {
    /// Initializes encryption on an empty disk.
    pub(crate) fn create(disk: Arc<dyn Disk>, header: &FileHeader, key: &StoreKey) -> Result<Self, StoreError> {
        let cipher = Arc::new(header.unwrap(key)?);
        disk.set_len(PAGES_OFFSET_BYTES)?;
        header.write(&*disk)?;
        let mut page_zero = PageZero::blank();
        page_zero.put(&*disk, &cipher, SLOTS_OFFSET_BYTES, 0, &[])?;
        Ok(Self::start(disk, cipher, page_zero))
    }

    /// Opens a disk that was encrypted with `key`.
    pub(crate) fn open(disk: Arc<dyn Disk>, header: &FileHeader, key: &StoreKey) -> Result<Self, StoreError> {
        let cipher = Arc::new(header.unwrap(key)?);
        if disk.len_bytes()? < PAGES_OFFSET_BYTES {
            return Err(StoreError::damaged(RecordId::Engine, DamageKind::Absent));
        }
        let page_zero = PageZero::read(&*disk, &cipher, SLOTS_OFFSET_BYTES)?;
        let page_zero = page_zero.ok_or(StoreError::damaged(RecordId::Engine, DamageKind::Page(PageIndex(0))))?;
        Ok(Self::start(disk, cipher, page_zero))
    }

    fn start(disk: Arc<dyn Disk>, cipher: Arc<PageCipher>, page_zero: PageZero) -> Self {
        let writer = PageWriter::new(Arc::clone(&disk), Arc::clone(&cipher), page_offset);
        Self { disk, cipher, writer, page_zero: Mutex::new(page_zero), health: Arc::default() }
    }

    /// Returns the tracker of damaged pages.
    pub(crate) fn health(&self) -> Arc<DamageTracker> {
        Arc::clone(&self.health)
    }

    fn page_zero(&self) -> MutexGuard<'_, PageZero> {
        self.page_zero.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl redb::StorageBackend for EncryptedDisk {
    fn len(&self) -> io::Result<u64> {
        let pages = self.disk.len_bytes()?.saturating_sub(PAGES_OFFSET_BYTES) / SEALED_BYTES as u64;
        // `pages` excludes page 0, which is stored separately, so add one for it. The exception is a new file, which
        // must be reported as empty.
        Ok(if pages == 0 { 0 } else { (pages + 1) * PAGE_BYTES as u64 })
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        let Some(first) = page_at(offset) else {
            let inside = usize::try_from(offset).ok().and_then(|offset| self.page_zero().get(offset, out));
            return inside.ok_or_else(unaligned_error);
        };
        let mut sealed = vec![0; out.len() / PAGE_BYTES * SEALED_BYTES];
        self.writer.flush_if_buffered(first..first + (out.len() / PAGE_BYTES) as u64)?;
        let (pages, []) = out.as_chunks_mut::<PAGE_BYTES>() else { return Err(unaligned_error()) };
        self.disk.read_at(page_offset(first), &mut sealed)?;
        for ((index, sealed), page) in (first..).zip(sealed.chunks_exact(SEALED_BYTES)).zip(pages) {
            if !self.cipher.open(PagePosition::Page(index), sealed, page) {
                return Err(self.health.damaged(PageIndex(index)));
            }
        }
        Ok(())
    }

    fn set_len(&self, len: u64) -> io::Result<()> {
        self.writer.drain()?;
        let pages = (len / PAGE_BYTES as u64).saturating_sub(1);
        self.disk.set_len(PAGES_OFFSET_BYTES + pages * SEALED_BYTES as u64)
    }

    fn sync_data(&self) -> io::Result<()> {
        // Hold the lock so that a concurrent write to page 0 is not mistakenly marked as durable.
        let mut page_zero = self.page_zero();
        self.writer.drain()?;
        self.disk.sync()?;
        page_zero.mark_synced();
        Ok(())
    }

    fn write(&self, offset: u64, data: &[u8]) -> io::Result<()> {
        let Some(first) = page_at(offset) else {
            let offset = usize::try_from(offset).map_err(|_| unaligned_error())?;
            return self.page_zero().put(&*self.disk, &self.cipher, SLOTS_OFFSET_BYTES, offset, data);
        };
        if !data.len().is_multiple_of(PAGE_BYTES) {
            return Err(unaligned_error());
        }
        self.writer.write(first, data)
    }
}

/// Returns the index of the page at `offset`, or `None` for an offset within page 0.
fn page_at(offset: u64) -> Option<u64> {
    (offset >= PAGE_BYTES as u64).then(|| offset / PAGE_BYTES as u64)
}

/// Returns the file offset of a page other than page 0.
const fn page_offset(page: u64) -> u64 {
    PAGES_OFFSET_BYTES + (page - 1) * SEALED_BYTES as u64
}

fn unaligned_error() -> io::Error {
    io::Error::new(io::ErrorKind::InvalidInput, "reads and writes are of whole pages")
}

const SLOTS_OFFSET_BYTES: u64 = 2 * HEADER_BYTES;

const PAGES_OFFSET_BYTES: u64 = SLOTS_OFFSET_BYTES + SLOTS_BYTES;
