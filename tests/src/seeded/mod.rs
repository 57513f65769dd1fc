//! Seeded random values of every wire type, and one interface to all their decoders.
//!
//! The encoding hashes, the byte-flipping tests, and the fuzz targets and their seeds are built on this module.

mod leaflets;
mod leaves;
mod messages;
mod parts;
mod safety;

pub use leaves::LEAVES;
pub use messages::MESSAGES;
pub use parts::PARTS;

use crate::rng::Rng;
use medproof_core::encoding::{Message, WireFormat};

/// A type whose values can be generated from a seeded RNG.
pub trait GenerateFromSeed: Sized {
    /// Generates the next value.
    fn seeded(rng: &mut Rng) -> Self;
}

/// A wire format with its generator and decoder.
#[derive(Clone, Copy, Debug)]
pub struct WireFormatCase {
    /// The name used in the shared vectors.
    pub name: &'static str,
    /// Generates a valid encoding.
    pub seeded: fn(&mut Rng) -> Vec<u8>,
    /// Decodes the bytes, and returns true if they are valid.
    pub decode: fn(&[u8]) -> bool,
    /// Decodes and re-encodes. Returns `None` if the bytes are rejected.
    pub reencode: fn(&[u8]) -> Option<Vec<u8>>,
}

impl WireFormatCase {
    const fn message<T: Message + GenerateFromSeed>(name: &'static str) -> Self {
        Self {
            name,
            seeded: |rng| T::seeded(rng).to_bytes(),
            decode: |bytes| T::from_bytes(bytes).is_ok(),
            reencode: |bytes| Some(T::from_bytes(bytes).ok()?.to_bytes()),
        }
    }

    const fn part<T: WireFormat + GenerateFromSeed>(name: &'static str) -> Self {
        Self {
            name,
            seeded: |rng| T::seeded(rng).to_wire(),
            decode: |bytes| T::from_wire(bytes).is_ok(),
            reencode: |bytes| Some(T::from_wire(bytes).ok()?.to_wire()),
        }
    }

    /// Returns true if `bytes` decodes. Panics if re-encoding gives different bytes, because a value must have only one
    /// encoding.
    pub fn accepts(&self, bytes: &[u8]) -> bool {
        let Some(again) = (self.reencode)(bytes) else { return false };
        assert!(again == bytes, "{}: a second encoding is accepted: {bytes:02x?} for {again:02x?}", self.name);
        true
    }
}

/// Returns every wire type: messages, leaves and their parts.
pub fn all() -> impl Iterator<Item = WireFormatCase> {
    MESSAGES.into_iter().chain(LEAVES).chain(PARTS)
}

/// Returns the wire type with the given name.
pub fn named(name: &str) -> WireFormatCase {
    all().find(|known| known.name == name).unwrap_or_else(|| panic!("there is no wire type `{name}`"))
}

impl Rng {
    /// Returns a number in `0..=last`, biased towards small values and `last`.
    fn sized(&mut self, last: u64) -> u64 {
        match self.below(8) {
            0 => 0,
            1 => last,
            2..=5 => self.below(last.min(7) + 1),
            _ => self.next_u64() % last.saturating_add(1).max(1),
        }
    }

    fn number<T: TryFrom<u64>>(&mut self) -> T {
        let bits = 8 * size_of::<T>() as u32;
        let number = self.next_u64() >> (u64::BITS - bits) >> self.below(u64::from(bits));
        T::try_from(number).unwrap_or_else(|_| unreachable!("no more bits than the type has"))
    }

    fn flag(&mut self) -> bool {
        self.below(2) == 1
    }

    fn one_of<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len() as u64) as usize]
    }

    fn bytes(&mut self, len_bytes: u64) -> Vec<u8> {
        (0..len_bytes).map(|_| self.next_u64() as u8).collect()
    }

    /// Returns `min` to `max` characters from `alphabet`.
    fn text(&mut self, alphabet: &str, min: u64, max: u64) -> String {
        let letters: Vec<char> = alphabet.chars().collect();
        let len = min + self.sized(max - min);
        (0..len).map(|_| self.one_of(&letters)).collect()
    }

    fn maybe<T>(&mut self, make: impl FnOnce(&mut Self) -> T) -> Option<T> {
        self.flag().then(|| make(self))
    }

    fn list<T>(&mut self, min: u64, last: u64, mut make: impl FnMut(&mut Self) -> T) -> Vec<T> {
        let len = min + self.sized(last - min);
        (0..len).map(|_| make(self)).collect()
    }
}
