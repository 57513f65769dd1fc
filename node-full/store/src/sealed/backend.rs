//! The `redb` storage backend, which presents an encrypted file as plaintext pages.

use super::{
    blank_pages::BlankPages,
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
use redb::BackendError;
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
    blank_pages: Mutex<BlankPages>,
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
        Self {
            disk,
            cipher,
            writer,
            page_zero: Mutex::new(page_zero),
            blank_pages: Mutex::default(),
            health: Arc::default(),
        }
    }

    /// Returns the tracker of damaged pages.
    pub(crate) fn health(&self) -> Arc<DamageTracker> {
        Arc::clone(&self.health)
    }

    fn blank_pages(&self) -> MutexGuard<'_, BlankPages> {
        self.blank_pages.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn page_zero(&self) -> MutexGuard<'_, PageZero> {
        self.page_zero.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl redb::StorageBackend for EncryptedDisk {
    fn len(&self) -> Result<u64, BackendError> {
        let pages = self.disk.len_bytes()?.saturating_sub(PAGES_OFFSET_BYTES) / SEALED_BYTES as u64;
        // `pages` excludes page 0, which is stored separately, so add one for it. The exception is a new file, which
        // must be reported as empty.
        Ok(if pages == 0 { 0 } else { (pages + 1) * PAGE_BYTES as u64 })
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> Result<(), BackendError> {
        let Some(first) = page_at(offset) else {
            let inside = usize::try_from(offset).ok().and_then(|offset| self.page_zero().get(offset, out));
            return inside.ok_or_else(unaligned_error);
        };
        let mut sealed = vec![0; out.len() / PAGE_BYTES * SEALED_BYTES];
        self.writer.flush_if_buffered(first..first + (out.len() / PAGE_BYTES) as u64)?;
        let (pages, []) = out.as_chunks_mut::<PAGE_BYTES>() else { return Err(unaligned_error()) };
        self.disk.read_at(page_offset(first), &mut sealed)?;
        for ((index, sealed), page) in (first..).zip(sealed.as_chunks::<SEALED_BYTES>().0).zip(pages) {
            if !self.cipher.open(PagePosition::Page(index), sealed, page) {
                if !self.blank_pages().contains(index) {
                    return Err(self.health.damaged(PageIndex(index)).into());
                }
                page.fill(0);
            }
        }
        Ok(())
    }

    fn set_len(&self, len: u64) -> Result<(), BackendError> {
        self.writer.drain()?;
        let [old_end, end] = [self.len()?, len].map(|len| (len / PAGE_BYTES as u64).max(1));
        self.disk.set_len(page_offset(end))?;
        let mut blank_pages = self.blank_pages();
        blank_pages.remove(end..u64::MAX);
        blank_pages.insert(old_end..end);
        Ok(())
    }

    fn sync_data(&self) -> Result<(), BackendError> {
        // Hold the lock so that a concurrent write to page 0 is not mistakenly marked as durable.
        let mut page_zero = self.page_zero();
        self.writer.drain()?;
        self.disk.sync()?;
        page_zero.mark_synced();
        Ok(())
    }

    fn write(&self, offset: u64, data: &[u8]) -> Result<(), BackendError> {
        let Some(first) = page_at(offset) else {
            let offset = usize::try_from(offset).map_err(|_| unaligned_error())?;
            return Ok(self.page_zero().put(&*self.disk, &self.cipher, SLOTS_OFFSET_BYTES, offset, data)?);
        };
        if !data.len().is_multiple_of(PAGE_BYTES) {
            return Err(unaligned_error());
        }
        self.blank_pages().remove(first..first + (data.len() / PAGE_BYTES) as u64);
        Ok(self.writer.write(first, data)?)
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

fn unaligned_error() -> BackendError {
    io::Error::new(io::ErrorKind::InvalidInput, "reads and writes are of whole pages").into()
}

const SLOTS_OFFSET_BYTES: u64 = 2 * HEADER_BYTES;

const PAGES_OFFSET_BYTES: u64 = SLOTS_OFFSET_BYTES + SLOTS_BYTES;

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;
    use crate::disk::FileDisk;
    use redb::StorageBackend;

    #[test]
    fn new_pages_are_zero_but_a_zeroed_page_is_damage() {
        let folder = tempfile::tempdir().unwrap();
        let file = Arc::new(FileDisk::create(&folder.path().join("store")).unwrap());
        let cipher = Arc::new(PageCipher::new(&StoreKey::new([1; 32]), [2; 16]));
        let sealed = EncryptedDisk::start(file, cipher, PageZero::blank());
        let offset = |page: u64| page * PAGE_BYTES as u64;
        let read = |page| {
            let mut bytes = [9; PAGE_BYTES];
            sealed.read(offset(page), &mut bytes).ok().and(bytes.into_iter().max())
        };
        sealed.set_len(offset(5)).unwrap();
        sealed.write(offset(2), &[7; 2 * PAGE_BYTES]).unwrap();
        assert_eq!([1, 2, 3, 4].map(read), [0, 7, 7, 0].map(Some));
        sealed.set_len(offset(3)).unwrap();
        sealed.set_len(offset(5)).unwrap();
        sealed.disk.write_at(page_offset(2), &[0; SEALED_BYTES]).unwrap();
        assert_eq!([1, 2, 3, 4].map(read), [Some(0), None, Some(0), Some(0)]);
    }
}
