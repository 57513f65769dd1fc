//! XChaCha20-Poly1305 (draft-irtf-cfrg-xchacha, section 2), for pages, patients' records and archived objects.
//!
//! ```text
//! frame = nonce 24 ‖ ciphertext ‖ tag 16
//! ```
//!
//! `ring` has the fastest ChaCha20-Poly1305, but no long nonces. So `chacha20` derives the key of each frame.

use crate::sealed::fill_random;
use chacha20::{R20, hchacha};
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, Nonce, UnboundKey};
use std::{fmt, io};
use zeroize::Zeroizing;

/// A key for authenticated encryption. It is wiped from memory when dropped.
#[derive(Clone)]
pub struct Cipher(Zeroizing<[u8; 32]>);

impl Cipher {
    /// Creates a cipher with this key.
    pub fn new(key: &[u8; 32]) -> Self {
        Self(Zeroizing::new(*key))
    }

    /// Returns the key, for encryption under another one.
    pub fn key(&self) -> &[u8; 32] {
        &self.0
    }

    /// Encrypts `plain` with a random nonce.
    pub fn seal(&self, associated: &[u8], plain: &[u8]) -> io::Result<Vec<u8>> {
        let mut frame = vec![0; NONCE_BYTES + plain.len() + TAG_BYTES];
        fill_random(frame.get_mut(..NONCE_BYTES).unwrap_or_default())?;
        self.seal_into(associated, plain, &mut frame).map(|()| frame)
    }

    /// Decrypts a frame. Returns `None` if it was changed, or has another key or other associated data.
    pub fn open(&self, associated: &[u8], frame: &[u8]) -> Option<Vec<u8>> {
        let mut plain = vec![0; frame.len().checked_sub(NONCE_BYTES + TAG_BYTES)?];
        self.open_into(associated, frame, &mut plain).map(|()| plain)
    }

    /// Like [`Self::seal`], into a frame of the right length that already starts with a fresh nonce.
    pub(crate) fn seal_into(&self, associated: &[u8], plain: &[u8], frame: &mut [u8]) -> io::Result<()> {
        let mut seal = || {
            let (nonce, rest) = frame.split_first_chunk_mut()?;
            let (text, tag) = rest.split_last_chunk_mut::<TAG_BYTES>().filter(|(text, _)| text.len() == plain.len())?;
            let (key, nonce) = self.derive(nonce)?;
            text.copy_from_slice(plain);
            tag.copy_from_slice(key.seal_in_place_separate_tag(nonce, Aad::from(associated), text).ok()?.as_ref());
            Some(())
        };
        seal().ok_or_else(|| io::Error::other("a frame has the wrong length"))
    }

    /// Like [`Self::open`], into a buffer of the right length.
    pub(crate) fn open_into(&self, associated: &[u8], frame: &[u8], plain: &mut [u8]) -> Option<()> {
        let (nonce, rest) = frame.split_first_chunk()?;
        let (text, tag) = rest.split_last_chunk::<TAG_BYTES>().filter(|(text, _)| text.len() == plain.len())?;
        let (key, nonce) = self.derive(nonce)?;
        plain.copy_from_slice(text);
        key.open_in_place_separate_tag(nonce, Aad::from(associated), (*tag).into(), plain, 0..).ok().map(drop)
    }

    /// Derives the key and the short nonce of a frame.
    fn derive(&self, nonce: &[u8; NONCE_BYTES]) -> Option<(LessSafeKey, Nonce)> {
        let (head, tail) = nonce.split_first_chunk::<16>()?;
        let key = Zeroizing::new(hchacha::<R20>(self.key().into(), head.into()).0);
        let mut short = [0; 12];
        short[4..].copy_from_slice(tail);
        Some((LessSafeKey::new(UnboundKey::new(&CHACHA20_POLY1305, &*key).ok()?), Nonce::assume_unique_for_key(short)))
    }
}

impl fmt::Debug for Cipher {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Cipher")
    }
}

pub(crate) const NONCE_BYTES: usize = 24;
pub(crate) const TAG_BYTES: usize = 16;

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;
    use chacha20poly1305::{
        KeyInit, XChaCha20Poly1305,
        aead::{Aead, Payload},
    };

    #[test]
    fn frames_equal_those_of_an_independent_implementation() {
        for len in (0..600_usize).chain([4_096, 70_001]) {
            let mut key = [0; 32];
            fill_random(&mut key).unwrap();
            let plain: Vec<u8> = (0..len).map(|at| (at * 7) as u8).collect();
            let associated = vec![9; len % 70];
            let cipher = Cipher::new(&key);
            let frame = cipher.seal(&associated, &plain).unwrap();
            let (nonce, rest) = frame.split_first_chunk::<NONCE_BYTES>().unwrap();
            let payload = Payload { msg: &plain, aad: &associated };
            assert_eq!(XChaCha20Poly1305::new(&key.into()).encrypt(nonce.into(), payload).unwrap(), rest);
            assert_eq!(cipher.open(&associated, &frame), Some(plain));
            assert_eq!(cipher.open(b"other", &frame), None);
        }
    }
}
