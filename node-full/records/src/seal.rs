//! Row encryption: XChaCha20-Poly1305 with a random nonce, bound to the row's table and key.
//!
//! ```text
//! sealed = nonce 24 ‖ ciphertext ‖ tag 16;  associated data = table ‖ 0 ‖ the row's key
//! ```

use crate::damaged;
use medproof_basics::{
    code::Code,
    db::{Readable, compress, decompress},
    error::{NodeError, Result},
    keyring,
};
use medproof_store::Cipher;
use serde::{Serialize, de::DeserializeOwned};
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
#[derive(Clone, Debug)]
pub(crate) struct RowSecret(Cipher);

impl RowSecret {
    /// Wraps an existing key.
    pub(crate) fn new(bytes: [u8; 32]) -> Self {
        Self(Cipher::new(&bytes))
    }

    /// Generates a random key.
    pub(crate) fn generate() -> Result<Self> {
        keyring::random().map(Self::new)
    }

    /// Returns the key's bytes, for encryption under another key.
    pub(crate) fn as_bytes(&self) -> &[u8; 32] {
        self.0.key()
    }

    /// Encrypts `text` for the row at `location`.
    pub(crate) fn seal(&self, location: RowLocation<'_>, text: &[u8]) -> Result<Vec<u8>> {
        self.0.seal(&location.bytes(), text).map_err(|cause| NodeError::new(Code::NodeRandom).caused_by(cause))
    }

    /// Encrypts `value` as JSON. It is compressed first if `rows` allows that.
    pub(crate) fn seal_json(
        &self,
        rows: &impl Readable,
        location: RowLocation<'_>,
        value: &impl Serialize,
    ) -> Result<Vec<u8>> {
        let text = Zeroizing::new(serde_json::to_vec(value).map_err(|_| damaged())?);
        if rows.allows_compact_rows() {
            self.seal(location, &Zeroizing::new(compress(&text).into_owned()))
        } else {
            self.seal(location, &text)
        }
    }

    /// Decrypts a value from [`Self::seal_json`].
    pub(crate) fn open_json<T: DeserializeOwned>(&self, location: RowLocation<'_>, sealed: &[u8]) -> Result<T> {
        let stored = self.open(location, sealed).ok_or_else(damaged)?;
        let text = Zeroizing::new(decompress(&stored).map_err(|_| damaged())?.into_owned());
        serde_json::from_slice(&text).map_err(|_| damaged())
    }

    /// Decrypts a value. Returns `None` if it was modified or encrypted for another row or key.
    pub(crate) fn open(&self, location: RowLocation<'_>, sealed: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
        self.0.open(&location.bytes(), sealed).map(Zeroizing::new)
    }
}

impl RowLocation<'_> {
    fn bytes(&self) -> Vec<u8> {
        [self.table.as_bytes(), &[0], self.key].concat()
    }
}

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
