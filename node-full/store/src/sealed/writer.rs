//! Buffers the pages of a commit, then encrypts and writes them in file order.
//!
//! The engine writes pages one at a time in arbitrary order. This module merges adjacent pages into a single write and
//! splits large commits across two threads. Nothing is durable until [`PageWriter::drain`] and a sync have completed.

use super::{
    key::fill_random,
    page::{PAGE_BYTES, PageCipher, PagePosition, SEALED_BYTES},
};
use crate::{cipher::NONCE_BYTES, disk::Disk};
use std::{
    collections::BTreeMap,
    io,
    ops::Range,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    thread,
};

#[derive(Debug)]
pub(super) struct PageWriter {
    disk: Arc<dyn Disk>,
    cipher: Arc<PageCipher>,
    /// Maps a page index to its file offset.
    at_bytes: fn(u64) -> u64,
    waiting: Mutex<WriteBuffer>,
}

#[derive(Debug, Default)]
struct WriteBuffer {
    pages: BTreeMap<u64, Vec<u8>>,
    /// The first I/O error. Nothing is written after it.
    first_error: Option<(io::ErrorKind, String)>,
}

/// A page's index and bytes.
type BufferedPage = (u64, Vec<u8>);

impl PageWriter {
    pub(super) fn new(disk: Arc<dyn Disk>, cipher: Arc<PageCipher>, at_bytes: fn(u64) -> u64) -> Self {
        Self { disk, cipher, at_bytes, waiting: Mutex::default() }
    }

    /// Buffers whole pages, starting at page `first`.
    pub(super) fn write(&self, first: u64, bytes: &[u8]) -> io::Result<()> {
        let mut waiting = self.waiting()?;
        waiting.pages.extend((first..).zip(bytes.chunks(PAGE_BYTES).map(<[u8]>::to_vec)));
        if waiting.pages.len() < MAX_BUFFERED_PAGES { Ok(()) } else { self.flush(&mut waiting) }
    }

    /// Flushes the buffer if it holds any of these pages, so that a read sees their latest contents.
    pub(super) fn flush_if_buffered(&self, pages: Range<u64>) -> io::Result<()> {
        let mut waiting = self.waiting()?;
        if waiting.pages.range(pages).next().is_none() { Ok(()) } else { self.flush(&mut waiting) }
    }

    /// Writes all buffered pages.
    pub(super) fn drain(&self) -> io::Result<()> {
        self.flush(&mut *self.waiting()?)
    }

    fn waiting(&self) -> io::Result<MutexGuard<'_, WriteBuffer>> {
        let waiting = self.waiting.lock().unwrap_or_else(PoisonError::into_inner);
        match &waiting.first_error {
            Some((kind, text)) => Err(io::Error::new(*kind, text.clone())),
            None => Ok(waiting),
        }
    }

    fn flush(&self, waiting: &mut WriteBuffer) -> io::Result<()> {
        let pages = Vec::from_iter(std::mem::take(&mut waiting.pages));
        let written =
            if pages.len() <= PAGES_PER_CHUNK { self.write_chunk(&pages) } else { self.write_in_parallel(&pages) };
        written.inspect_err(|error| waiting.first_error = Some((error.kind(), error.to_string())))
    }

    fn write_in_parallel(&self, pages: &[BufferedPage]) -> io::Result<()> {
        let work = |first: usize| {
            pages.chunks(PAGES_PER_CHUNK).skip(first).step_by(2).try_for_each(|share| self.write_chunk(share))
        };
        thread::scope(|scope| {
            let second = scope.spawn(|| work(1));
            work(0).and(second.join().map_err(|_| io::Error::other("a thread that writes pages has ended"))?)
        })
    }

    fn write_chunk(&self, pages: &[BufferedPage]) -> io::Result<()> {
        let mut nonces = vec![[0; NONCE_BYTES]; pages.len()];
        fill_random(nonces.as_flattened_mut())?;
        let (mut nonces, mut sealed) = (nonces.iter(), Vec::new());
        for run in pages.chunk_by(|one, next| one.0 + 1 == next.0).flat_map(|run| run.chunks(MAX_PAGES_PER_WRITE)) {
            sealed.resize(run.len() * SEALED_BYTES, 0);
            for (((index, page), frame), nonce) in
                run.iter().zip(sealed.as_chunks_mut::<SEALED_BYTES>().0).zip(&mut nonces)
            {
                frame.iter_mut().zip(nonce).for_each(|(to, from)| *to = *from);
                self.cipher.seal(PagePosition::Page(*index), page, frame)?;
            }
            run.first().map_or(Ok(()), |(first, _)| self.disk.write_at((self.at_bytes)(*first), &sealed))?;
        }
        Ok(())
    }
}

/// Maximum number of buffered pages (32 MiB).
const MAX_BUFFERED_PAGES: usize = 8_192;

/// Number of pages that one thread processes at a time.
const PAGES_PER_CHUNK: usize = 512;

/// Maximum number of pages per write, chosen to fit in a CPU core's cache.
const MAX_PAGES_PER_WRITE: usize = 64;
