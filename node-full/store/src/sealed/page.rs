//! Encryption of a single page.

use super::key::StoreKey;
use crate::cipher::{Cipher, NONCE_BYTES, TAG_BYTES};
use std::io;

/// Length of a page as the engine sees it, in bytes.
pub(super) const PAGE_BYTES: usize = 4096;

/// Length of an encrypted page, including its nonce and tag, in bytes.
pub(super) const SEALED_BYTES: usize = PAGE_BYTES + SEAL_OVERHEAD_BYTES;

/// Length of the nonce and the tag, in bytes.
pub(crate) const SEAL_OVERHEAD_BYTES: usize = NONCE_BYTES + TAG_BYTES;

/// The position of a page, used as associated data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PagePosition {
    /// The wrapped file key in the file header.
    FileKey,
    /// A slot of page 0.
    PageZero { slot: u8 },
    /// Any other page.
    Page(u64),
    /// A record of the write-ahead log, by its number.
    WalRecord(u64),
    /// A marker of the write-ahead log.
    WalMarker,
}

/// The cipher that encrypts and decrypts the pages of one file.
#[derive(Debug)]
pub(crate) struct PageCipher {
    aead: Cipher,
    file_id: [u8; 16],
}

impl PageCipher {
    pub(crate) fn new(key: &StoreKey, file_id: [u8; 16]) -> Self {
        Self { aead: Cipher::new(key.as_bytes()), file_id }
    }

    /// Encrypts `plain` into `out`, which must already start with the nonce and have room for the tag.
    pub(super) fn seal(&self, place: PagePosition, plain: &[u8], out: &mut [u8]) -> io::Result<()> {
        self.aead.seal_into(&self.associated_data(place), plain, out)
    }

    /// Decrypts `sealed` into `out`. Returns false if it was not encrypted by this cipher for this position.
    pub(crate) fn open(&self, place: PagePosition, sealed: &[u8], out: &mut [u8]) -> bool {
        self.aead.open_into(&self.associated_data(place), sealed, out).is_some()
    }

    /// Encrypts one message with a fresh nonce.
    pub(crate) fn seal_one(&self, place: PagePosition, plain: &[u8]) -> io::Result<Vec<u8>> {
        self.aead.seal(&self.associated_data(place), plain)
    }

    fn associated_data(&self, place: PagePosition) -> [u8; 25] {
        let (kind, number) = match place {
            PagePosition::FileKey => (0, 0),
            PagePosition::PageZero { slot } => (1, u64::from(slot)),
            PagePosition::Page(index) => (2, index),
            PagePosition::WalRecord(number) => (3, number),
            PagePosition::WalMarker => (4, 0),
        };
        let mut bound = [kind; 25];
        let parts = self.file_id.into_iter().chain(number.to_be_bytes());
        bound.iter_mut().skip(1).zip(parts).for_each(|(to, from)| *to = from);
        bound
    }
}
