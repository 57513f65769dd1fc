//! Encryption of a single page.

use super::key::{StoreKey, fill_random};
use chacha20poly1305::{AeadInOut, KeyInit, XChaCha20Poly1305, aead::inout::InOutBuf};
use std::{fmt, io};

/// Length of a page as the engine sees it, in bytes.
pub(super) const PAGE_BYTES: usize = 4096;

/// Length of a nonce, in bytes.
pub(super) const NONCE_BYTES: usize = 24;

/// Length of an encrypted page, including its nonce and tag, in bytes.
pub(super) const SEALED_BYTES: usize = PAGE_BYTES + SEAL_OVERHEAD_BYTES;

/// Length of the nonce and the tag, in bytes.
pub(crate) const SEAL_OVERHEAD_BYTES: usize = NONCE_BYTES + TAG_BYTES;

const TAG_BYTES: usize = 16;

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
pub(crate) struct PageCipher {
    aead: XChaCha20Poly1305,
    file_id: [u8; 16],
}

impl PageCipher {
    pub(crate) fn new(key: &StoreKey, file_id: [u8; 16]) -> Self {
        Self { aead: XChaCha20Poly1305::new(key.as_bytes().into()), file_id }
    }

    /// Encrypts `plain` into `out`, which must already start with the nonce and have room for the tag.
    pub(super) fn seal(&self, place: PagePosition, plain: &[u8], out: &mut [u8]) -> io::Result<()> {
        let (nonce, text) = out.split_first_chunk_mut::<NONCE_BYTES>().ok_or_else(length_error)?;
        let (text, tag_out) = text.split_last_chunk_mut::<TAG_BYTES>().ok_or_else(length_error)?;
        let buffer = InOutBuf::new(plain, text).map_err(|_| length_error())?;
        let tag = self.aead.encrypt_inout_detached((&*nonce).into(), &self.associated_data(place), buffer);
        *tag_out = tag.map_err(|_| length_error())?.into();
        Ok(())
    }

    /// Decrypts `sealed` into `out`. Returns false if it was not encrypted by this cipher for this position.
    pub(crate) fn open(&self, place: PagePosition, sealed: &[u8], out: &mut [u8]) -> bool {
        let Some((nonce, text)) = sealed.split_first_chunk::<NONCE_BYTES>() else { return false };
        let Some((text, tag)) = text.split_last_chunk::<TAG_BYTES>() else { return false };
        let Ok(buffer) = InOutBuf::new(text, out) else { return false };
        self.aead.decrypt_inout_detached(nonce.into(), &self.associated_data(place), buffer, tag.into()).is_ok()
    }

    /// Encrypts one message with a fresh nonce.
    pub(crate) fn seal_one(&self, place: PagePosition, plain: &[u8]) -> io::Result<Vec<u8>> {
        let mut out = vec![0; plain.len() + SEAL_OVERHEAD_BYTES];
        fill_random(out.get_mut(..NONCE_BYTES).unwrap_or_default())?;
        self.seal(place, plain, &mut out)?;
        Ok(out)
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

impl fmt::Debug for PageCipher {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Cipher")
    }
}

fn length_error() -> io::Error {
    io::Error::other("a sealed page has a fixed length")
}
