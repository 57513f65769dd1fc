//! Sealing rows: XChaCha20-Poly1305 with a random nonce, bound to the row in which the text is kept.
//!
//! ```text
//! sealed = nonce 24 ‖ ciphertext ‖ tag 16;  associated data = table ‖ 0 ‖ the row's key
//! ```

use crate::{
    api::{
        code::Code,
        fault::{Fault, Result},
    },
    ledger::keyring,
};
use chacha20poly1305::{
    KeyInit, XChaCha20Poly1305,
    aead::{Aead, Payload},
};
use zeroize::Zeroizing;

/// Where a sealed text is kept: in another row it does not open.
#[derive(Clone, Copy, Debug)]
pub(super) struct Place<'a> {
    /// The table.
    pub(super) table: &'static str,
    /// The row's key.
    pub(super) key: &'a [u8],
}

/// What seals and opens rows; wiped from memory when it is dropped.
#[derive(Clone)]
pub(super) struct Secret(Zeroizing<[u8; 32]>);

impl Secret {
    /// A secret that was kept.
    pub(super) fn new(bytes: [u8; 32]) -> Self {
        Self(Zeroizing::new(bytes))
    }

    /// A new secret from the system's randomness.
    pub(super) fn generate() -> Result<Self> {
        keyring::random().map(Self::new)
    }

    /// The 32 bytes, to be sealed by another.
    pub(super) fn as_bytes(&self) -> &[u8; 32] {
        &self.0
    }

    /// The text as it is kept at `place`.
    pub(super) fn seal(&self, place: Place<'_>, text: &[u8]) -> Result<Vec<u8>> {
        let mut nonce = [0; NONCE_BYTES];
        getrandom::fill(&mut nonce).map_err(|cause| Fault::new(Code::NodeRandom).caused_by(cause))?;
        let payload = Payload { msg: text, aad: &place.bytes() };
        let sealed = self.cipher().encrypt(&nonce.into(), payload).map_err(|_| Fault::new(Code::RecordDamaged))?;
        Ok([&nonce[..], &sealed].concat())
    }

    /// The text that was sealed for `place`; nothing if it was changed, or sealed for another.
    pub(super) fn open(&self, place: Place<'_>, sealed: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
        let (nonce, sealed) = sealed.split_first_chunk::<NONCE_BYTES>()?;
        let payload = Payload { msg: sealed, aad: &place.bytes() };
        self.cipher().decrypt(nonce.into(), payload).ok().map(Zeroizing::new)
    }

    fn cipher(&self) -> XChaCha20Poly1305 {
        XChaCha20Poly1305::new((&*self.0).into())
    }
}

impl std::fmt::Debug for Secret {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("Secret")
    }
}

impl Place<'_> {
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
    fn a_text_opens_in_its_own_row_with_its_own_secret_and_unchanged() {
        let (mine, other) = (Secret::generate().expect("random"), Secret::generate().expect("random"));
        let place = Place { table: "records", key: b"1" };
        let sealed = mine.seal(place, b"text").expect("sealed");
        assert_eq!(mine.open(place, &sealed).as_deref().map(Vec::as_slice), Some(&b"text"[..]));
        assert_ne!(mine.seal(place, b"text").expect("sealed"), sealed, "a nonce is used once");
        assert!(other.open(place, &sealed).is_none());
        for elsewhere in [Place { key: b"2", ..place }, Place { table: "record", key: b"s\x001" }] {
            assert!(mine.open(elsewhere, &sealed).is_none(), "{elsewhere:?}");
        }
        for place_of_byte in 0..sealed.len() {
            let mut changed = sealed.clone();
            changed.iter_mut().skip(place_of_byte).take(1).for_each(|byte| *byte ^= 1);
            assert!(mine.open(place, &changed).is_none(), "{place_of_byte}");
        }
        assert!(mine.open(place, b"too short").is_none());
    }
}
