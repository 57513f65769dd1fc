//! A copy-on-write disk that keeps all writes in memory and never saves them.
//!
//! The storage engine writes to a database file even when it only opens and closes it. This disk lets an integrity
//! check open a damaged file without modifying it.

use crate::disk::Disk;
use std::{
    collections::BTreeMap,
    io,
    sync::{Mutex, MutexGuard, PoisonError},
};

/// A read-only disk with an in-memory overlay for writes.
#[derive(Debug)]
pub(crate) struct CopyOnWriteDisk<D> {
    below: D,
    written: Mutex<WriteOverlay>,
}

#[derive(Debug)]
struct WriteOverlay {
    len_bytes: u64,
    /// The 4 KiB disk blocks that were written, by block index.
    blocks: BTreeMap<u64, Vec<u8>>,
}

impl<D: Disk> CopyOnWriteDisk<D> {
    pub(crate) fn over(below: D) -> io::Result<Self> {
        let len_bytes = below.len_bytes()?;
        Ok(Self { below, written: Mutex::new(WriteOverlay { len_bytes, blocks: BTreeMap::new() }) })
    }

    fn written(&self) -> MutexGuard<'_, WriteOverlay> {
        self.written.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Reads a block from the underlying disk, padding with zeros past its end.
    fn block_below(&self, number: u64) -> io::Result<Vec<u8>> {
        let mut block = vec![0; BLOCK_BYTES as usize];
        let available = self.below.len_bytes()?.saturating_sub(number * BLOCK_BYTES).min(BLOCK_BYTES);
        if let Some(part) = block.get_mut(..usize::try_from(available).unwrap_or(0)) {
            self.below.read_at(number * BLOCK_BYTES, part)?;
        }
        Ok(block)
    }
}

impl<D: Disk> Disk for CopyOnWriteDisk<D> {
    fn len_bytes(&self) -> io::Result<u64> {
        Ok(self.written().len_bytes)
    }

    fn read_at(&self, offset_bytes: u64, out: &mut [u8]) -> io::Result<()> {
        let written = self.written();
        if offset_bytes + out.len() as u64 > written.len_bytes {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        let mut at = offset_bytes;
        let mut rest = out;
        while !rest.is_empty() {
            let (number, block_offset) = (at / BLOCK_BYTES, (at % BLOCK_BYTES) as usize);
            let block = match written.blocks.get(&number) {
                Some(block) => block.clone(),
                None => self.block_below(number)?,
            };
            let (now, later) = rest.split_at_mut(rest.len().min(block.len() - block_offset));
            now.iter_mut().zip(block.iter().skip(block_offset)).for_each(|(to, from)| *to = *from);
            at += now.len() as u64;
            rest = later;
        }
        Ok(())
    }

    fn write_at(&self, offset_bytes: u64, bytes: &[u8]) -> io::Result<()> {
        let mut written = self.written();
        let mut at = offset_bytes;
        let mut rest = bytes;
        while !rest.is_empty() {
            let (number, block_offset) = (at / BLOCK_BYTES, (at % BLOCK_BYTES) as usize);
            let mut block = match written.blocks.remove(&number) {
                Some(block) => block,
                None => self.block_below(number)?,
            };
            let (now, later) = rest.split_at(rest.len().min(block.len() - block_offset));
            block.iter_mut().skip(block_offset).zip(now).for_each(|(to, from)| *to = *from);
            written.blocks.insert(number, block);
            at += now.len() as u64;
            rest = later;
        }
        written.len_bytes = written.len_bytes.max(at);
        Ok(())
    }

    fn set_len(&self, len_bytes: u64) -> io::Result<()> {
        let mut written = self.written();
        // Truncating only changes the recorded length. If the disk is later extended, the old bytes reappear instead of
        // zeros. That is harmless, because the storage engine writes a page before it reads it again.
        written.len_bytes = len_bytes;
        Ok(())
    }

    fn sync(&self) -> io::Result<()> {
        Ok(())
    }
}

const BLOCK_BYTES: u64 = 4096;
