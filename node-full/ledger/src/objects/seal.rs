//! Authenticated encryption of objects, which only the key's holders can read or create.
//!
//! ```text
//! object = version u8 (1) ‖ nonce 24 ‖ XChaCha20-Poly1305(bytes), bound to the object's name
//! ```

use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    keyring,
};
use medproof_core::hash::Digest;
use medproof_store::Cipher;
use ring::hmac;

/// The cipher for one chain's objects.
pub struct ObjectCipher {
    cipher: Cipher,
    names: hmac::Key,
}

impl ObjectCipher {
    /// Derives the key for one chain from a secret.
    pub fn new(secret: &[u8; 32], chain_id: &Digest) -> Self {
        let derived = |purpose: &[u8]| {
            let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret), &[purpose, &chain_id.0].concat());
            let mut key = zeroize::Zeroizing::new([0; 32]);
            key.copy_from_slice(tag.as_ref());
            key
        };
        Self {
            cipher: Cipher::new(&derived(b"medproof objects: seal")),
            names: hmac::Key::new(hmac::HMAC_SHA256, &*derived(b"medproof objects: name")),
        }
    }

    /// Derives an object name from `bytes` with a keyed hash, so that the name reveals nothing about them.
    pub fn name(&self, bytes: &[u8]) -> String {
        keyring::to_hex(hmac::sign(&self.names, bytes).as_ref())
    }

    /// Encrypts an object. Its name is authenticated too, so the result cannot be decrypted under another name.
    pub fn encrypt(&self, name: &str, bytes: &[u8]) -> Result<Vec<u8>> {
        let sealed = self.cipher.seal(name.as_bytes(), bytes);
        Ok([&[VERSION][..], &sealed.map_err(|cause| NodeError::new(Code::NodeStore).caused_by(cause))?].concat())
    }

    /// Decrypts an object. Returns `None` unless it was sealed with this key, for this chain and under this name.
    pub fn open(&self, name: &str, object: &[u8]) -> Option<Vec<u8>> {
        self.cipher.open(name.as_bytes(), object.strip_prefix(&[VERSION])?)
    }
}

const VERSION: u8 = 1;

#[cfg(test)]
#[expect(clippy::unwrap_used, clippy::indexing_slicing, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn rejects_wrong_key_chain_or_name_and_any_tampering() {
        let seal = ObjectCipher::new(&[1; 32], &Digest::ZERO);
        let object = seal.encrypt("a", b"bytes").unwrap();
        assert_eq!(seal.open("a", &object).unwrap(), b"bytes");
        assert_eq!(seal.open("b", &object), None);
        assert_eq!(ObjectCipher::new(&[2; 32], &Digest::ZERO).open("a", &object), None);
        assert_eq!(ObjectCipher::new(&[1; 32], &Digest([1; 32])).open("a", &object), None);
        for bit in 0..8 * object.len() {
            let mut changed = object.clone();
            changed[bit / 8] ^= 1 << (bit % 8);
            assert_eq!((seal.open("a", &changed), seal.open("a", &object[..bit / 8])), (None, None));
        }
    }
}
