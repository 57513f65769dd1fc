//! Paths and prefixes in the state tree.

use crate::encoding::{DecodeError, DecodeField, Reader, WireFormat, bytes32, put, put_number};
use alloc::vec::Vec;

/// The 256-bit path of a leaf. Bit 0 is the most significant bit of the first byte.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Path([u8; 32]);

impl Path {
    /// Length of a path, in bits.
    pub const LEN_BITS: usize = 256;

    /// Creates a path from 32 bytes.
    pub const fn new(bytes: [u8; 32]) -> Self {
        Self(bytes)
    }

    /// Returns the 32 bytes.
    pub const fn as_bytes(&self) -> &[u8; 32] {
        &self.0
    }

    /// Returns bit `index`: false means left, true means right. Bits beyond 255 are false.
    pub fn bit(&self, index: usize) -> bool {
        self.0.get(index / 8).is_some_and(|byte| byte >> (7 - index % 8) & 1 == 1)
    }

    /// Returns the number of leading bits the paths share, or 256 if they are equal.
    pub fn shared_bits(&self, other: &Self) -> usize {
        let pairs = self.0.iter().zip(&other.0);
        let mut shared = 0;
        for (left, right) in pairs {
            shared += (left ^ right).leading_zeros() as usize;
            if left != right {
                break;
            }
        }
        shared
    }

    /// Returns true if the first `depth_bits` bits are equal.
    pub fn shares_prefix(&self, other: &Self, depth_bits: usize) -> bool {
        self.shared_bits(other) >= depth_bits
    }

    /// Returns the first `depth_bits` bits, padded with zeros.
    pub fn truncated(&self, depth_bits: usize) -> Self {
        let mut bytes = self.0;
        for (index, byte) in bytes.iter_mut().enumerate() {
            let prefix_bits = depth_bits.saturating_sub(8 * index).min(8);
            let [_, mask] = (0xff00_u16 >> prefix_bits).to_be_bytes();
            *byte &= mask;
        }
        Self(bytes)
    }
}

impl WireFormat for Path {
    fn put(&self, out: &mut Vec<u8>) {
        put(out, &self.0);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for Path {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self(bytes32(reader))
    }
}

/// A path prefix of 0 to 255 bits.
///
/// It is encoded as `bits u8 ‖ the bits`, zero-padded to whole bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Prefix {
    path: Path,
    len_bits: u8,
}

impl Prefix {
    /// Creates a prefix from the first `len_bits` bits of `path`.
    pub fn new(path: &Path, len_bits: u8) -> Self {
        Self { path: path.truncated(usize::from(len_bits)), len_bits }
    }

    /// Returns the lowest path under the prefix: its bits followed by zeros.
    pub const fn first(&self) -> &Path {
        &self.path
    }

    /// Returns the length in bits.
    pub const fn len_bits(&self) -> u8 {
        self.len_bits
    }

    /// Returns true if `path` starts with the prefix.
    pub fn contains(&self, path: &Path) -> bool {
        self.path.shares_prefix(path, usize::from(self.len_bits))
    }
}

impl WireFormat for Prefix {
    fn put(&self, out: &mut Vec<u8>) {
        put_number(out, u64::from(self.len_bits), 1);
        put(out, self.path.0.get(..usize::from(self.len_bits).div_ceil(8)).unwrap_or_default());
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for Prefix {
    fn read(reader: &mut Reader<'_>) -> Self {
        let len_bits = reader.number(1) as u8;
        let mut path = Path([0; 32]);
        reader.fill(path.0.get_mut(..usize::from(len_bits).div_ceil(8)).unwrap_or_default());
        let prefix = Self::new(&path, len_bits);
        reader.require(prefix.path == path, DecodeError::Padding);
        prefix
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn path(first: u8, second: u8) -> Path {
        let mut bytes = [0; 32];
        bytes[0] = first;
        bytes[1] = second;
        Path::new(bytes)
    }

    #[test]
    fn bits_count_from_the_first_byte() {
        let path = path(0b1000_0001, 0b0100_0000);
        let set: Vec<usize> = (0..300).filter(|index| path.bit(*index)).collect();
        assert_eq!(set, [0, 7, 9]);
    }

    #[test]
    fn shared_bits_stop_at_the_first_difference() {
        assert_eq!(path(0, 0).shared_bits(&path(0, 0)), 256);
        assert_eq!(path(0xff, 0).shared_bits(&path(0x7f, 0)), 0);
        assert_eq!(path(1, 0b0010_0000).shared_bits(&path(1, 0b0011_0000)), 11);
        assert!(path(1, 0x20).shares_prefix(&path(1, 0x30), 11));
        assert!(!path(1, 0x20).shares_prefix(&path(1, 0x30), 12));
    }

    #[test]
    fn truncation_keeps_leading_bits() {
        let ones = Path::new([0xff; 32]);
        assert_eq!(ones.truncated(0), Path::new([0; 32]));
        assert_eq!(ones.truncated(11), path(0xff, 0b1110_0000));
        assert_eq!(ones.truncated(256), ones);
    }

    #[test]
    fn a_prefix_has_one_encoding() {
        assert_eq!(Prefix::new(&path(0xff, 0xff), 11).to_wire(), [11, 0xff, 0xe0]);
        assert_eq!(Prefix::from_wire(&[11, 0xff, 0xe0]), Ok(Prefix::new(&path(0xff, 0xff), 11)));
        assert_eq!(Prefix::from_wire(&[11, 0xff, 0xf0]), Err(DecodeError::Padding));
        assert_eq!(Prefix::from_wire(&[0]), Ok(Prefix::new(&path(9, 9), 0)));
    }
}
