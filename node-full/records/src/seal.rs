//! Row encryption: XChaCha20-Poly1305 with a random nonce, bound to the row's table and key.
//!
//! ```text
//! sealed = nonce 24 ‖ ciphertext ‖ tag 16;  associated data = table ‖ 0 ‖ the row's key
//! ```

use chacha20poly1305::{
    KeyInit, XChaCha20Poly1305,
    aead::{Aead, Payload},
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    keyring,
};
use zeroize::Zeroizing;

/// The table and key of the row that a ciphertext is bound to. The ciphertext cannot be decrypted in any other row.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RowLocation<'a> {
    /// The table.
    pub(crate) table: &'static str,
    /// The row's key.
    pub(crate) key: &'a [u8],
}

/// A row encryption key. It is wiped from memory when dropped.
#[derive(Clone)]
pub(crate) struct RowSecret(Zeroizing<[u8; 32]>);

impl RowSecret {
    /// Wraps an existing key.
    pub(crate) fn new(bytes: [u8; 32]) -> Self {
        Self(Zeroizing::new(bytes))
    }

    /// Generates a random key.
    pub(crate) fn generate() -> Result<Self> {
        keyring::random().map(Self::new)
    }

    /// Returns the key's bytes, for encryption under another key.
    pub(crate) fn as_bytes(&self) -> &[u8; 32] {
        &self.0
    }

    /// Encrypts `text` for the row at `location`.
    pub(crate) fn seal(&self, location: RowLocation<'_>, text: &[u8]) -> Result<Vec<u8>> {
        let mut nonce = [0; NONCE_BYTES];
        getrandom::fill(&mut nonce).map_err(|cause| NodeError::new(Code::NodeRandom).caused_by(cause))?;
        let payload = Payload { msg: text, aad: &location.bytes() };
        let sealed = self.cipher().encrypt(&nonce.into(), payload).map_err(|_| NodeError::new(Code::RecordDamaged))?;
        Ok([&nonce[..], &sealed].concat())
    }

    /// Decrypts a value. Returns `None` if it was modified or encrypted for another row or key.
    pub(crate) fn open(&self, location: RowLocation<'_>, sealed: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
        let (nonce, sealed) = sealed.split_first_chunk::<NONCE_BYTES>()?;
        let payload = Payload { msg: sealed, aad: &location.bytes() };
        self.cipher().decrypt(nonce.into(), payload).ok().map(Zeroizing::new)
    }

    fn cipher(&self) -> XChaCha20Poly1305 {
        XChaCha20Poly1305::new((&*self.0).into())
    }
}

impl std::fmt::Debug for RowSecret {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("Secret")
    }
}

impl RowLocation<'_> {
    fn bytes(&self) -> Vec<u8> {
        [self.table.as_bytes(), &[0], self.key].concat()
    }
}

const NONCE_BYTES: usize = 24;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn decryption_needs_the_same_row_key_and_ciphertext() {
        let (mine, other) = (RowSecret::generate().expect("random"), RowSecret::generate().expect("random"));
        let location = RowLocation { table: "records", key: b"1" };
        let sealed = mine.seal(location, b"text").expect("sealed");
        assert_eq!(mine.open(location, &sealed).as_deref().map(Vec::as_slice), Some(&b"text"[..]));
        assert_ne!(mine.seal(location, b"text").expect("sealed"), sealed, "a nonce is used once");
        assert!(other.open(location, &sealed).is_none());
        for elsewhere in [RowLocation { key: b"2", ..location }, RowLocation { table: "record", key: b"s\x001" }] {
            assert!(mine.open(elsewhere, &sealed).is_none(), "{elsewhere:?}");
        }
        for index in 0..sealed.len() {
            let mut changed = sealed.clone();
            changed.iter_mut().skip(index).take(1).for_each(|byte| *byte ^= 1);
            assert!(mine.open(location, &changed).is_none(), "{index}");
        }
        assert!(mine.open(location, b"too short").is_none());
    }
}
