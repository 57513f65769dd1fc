//! Page 0, which holds the roots of the engine's trees.
//!
//! ```text
//! slot = two copies of sealed(sequence u64 ‖ the first 4,088 bytes of page 0)
//! ```

use super::page::{PAGE_BYTES, PageCipher, PagePosition, SEALED_BYTES};
use crate::disk::Disk;
use std::io;

/// Length of both slots together, in bytes.
pub(super) const SLOTS_BYTES: u64 = 4 * SEALED_BYTES as u64;

/// The most recently written contents of page 0.
#[derive(Debug)]
pub(super) struct PageZero {
    sequence: u64,
    slot: u8,
    /// Whether the slot was written since the last sync.
    pending: bool,
    page: Vec<u8>,
}

impl PageZero {
    /// Creates an empty page 0 for a new file.
    pub(super) fn blank() -> Self {
        Self { sequence: 0, slot: 0, pending: false, page: vec![0; PAGE_BYTES - 8] }
    }

    /// Reads the newest intact copy. Returns `None` if all copies are damaged.
    pub(super) fn read(disk: &dyn Disk, cipher: &PageCipher, at_bytes: u64) -> io::Result<Option<Self>> {
        let mut newest: Option<Self> = None;
        for copy in 0..4_u8 {
            let slot = copy / 2;
            let mut sealed = vec![0; SEALED_BYTES];
            disk.read_at(at_bytes + u64::from(copy) * SEALED_BYTES as u64, &mut sealed)?;
            let mut plain = vec![0; PAGE_BYTES];
            if !cipher.open(PagePosition::PageZero { slot }, &sealed, &mut plain) {
                continue;
            }
            let Some((sequence, page)) = plain.split_first_chunk() else { continue };
            let sequence = u64::from_be_bytes(*sequence);
            if newest.as_ref().is_none_or(|newest| newest.sequence < sequence) {
                newest = Some(Self { sequence, slot, pending: false, page: page.to_vec() });
            }
        }
        Ok(newest)
    }

    /// Fills `out` with the bytes of page 0 that start at `offset`. Returns `None` if they are out of range.
    pub(super) fn get(&self, offset: usize, out: &mut [u8]) -> Option<()> {
        out.copy_from_slice(self.page.get(offset..offset.checked_add(out.len())?)?);
        Some(())
    }

    /// Writes `bytes` into page 0 at `offset`, then saves both copies of one slot to disk. The slot with the last
    /// synced contents is left untouched.
    pub(super) fn put(
        &mut self,
        disk: &dyn Disk,
        cipher: &PageCipher,
        at_bytes: u64,
        offset: usize,
        bytes: &[u8],
    ) -> io::Result<()> {
        let end = offset.saturating_add(bytes.len());
        let part = self.page.get_mut(offset..end).ok_or_else(|| io::Error::other("page 0 has 4,088 bytes"))?;
        part.copy_from_slice(bytes);
        self.sequence += 1;
        if !self.pending {
            self.slot = 1 - self.slot;
            self.pending = true;
        }
        let plain = [&self.sequence.to_be_bytes()[..], &self.page].concat();
        for copy in 0..2 {
            let sealed = cipher.seal_one(PagePosition::PageZero { slot: self.slot }, &plain)?;
            let number = u64::from(self.slot * 2 + copy);
            disk.write_at(at_bytes + number * SEALED_BYTES as u64, &sealed)?;
        }
        Ok(())
    }

    /// Marks the current slot as durable.
    pub(super) const fn mark_synced(&mut self) {
        self.pending = false;
    }
}
