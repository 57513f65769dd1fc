//! The hashes of the state tree.

use super::{error::StateProofError, path::Path};
use sha2::{Digest, Sha256, block_api::compress256};

/// The hash of a node: empty, a leaf (first bit 1) or an internal node (first bit 0).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeHash([u8; 32]);

impl NodeHash {
    /// The hash of an empty subtree: 32 zero bytes.
    pub const EMPTY: Self = Self([0; 32]);

    /// Wraps an existing hash, such as a header's state root.
    pub const fn from_bytes(bytes: [u8; 32]) -> Self {
        Self(bytes)
    }

    /// Returns the 32 bytes.
    pub const fn as_bytes(&self) -> &[u8; 32] {
        &self.0
    }

    /// Hashes a leaf: SHA-256(path ‖ value hash) with the first bit set to 1.
    pub fn leaf(path: &Path, value: &ValueHash) -> Self {
        let mut node = Self::of_pair(path.as_bytes(), &value.0);
        if let Some(first) = node.0.first_mut() {
            *first |= 0x80;
        }
        node
    }

    /// Hashes an internal node: SHA-256(left ‖ right) with the first bit set to 0.
    pub fn internal(left: &Self, right: &Self) -> Self {
        let mut node = Self::of_pair(&left.0, &right.0);
        if let Some(first) = node.0.first_mut() {
            *first &= 0x7f;
        }
        node
    }

    /// Hashes an internal node while verifying a proof.
    ///
    /// Fails if one child is empty and the other is empty or a leaf.
    pub fn folded(left: &Self, right: &Self) -> Result<Self, StateProofError> {
        let is_collapsible = |one: &Self, other: &Self| one.is_empty() && (other.is_empty() || other.is_leaf());
        if is_collapsible(left, right) || is_collapsible(right, left) {
            return Err(StateProofError::Forged);
        }
        Ok(Self::internal(left, right))
    }

    /// Returns true for the hash of an empty subtree.
    pub fn is_empty(&self) -> bool {
        *self == Self::EMPTY
    }

    /// Returns true for the hash of a leaf.
    pub fn is_leaf(&self) -> bool {
        self.0.first().is_some_and(|first| first & 0x80 != 0)
    }

    fn of_pair(first: &[u8; 32], second: &[u8; 32]) -> Self {
        // The input is exactly one block. Skipping the hasher's buffer saves a quarter of the time in WebAssembly.
        let mut blocks = [[0; 64], PADDING_AFTER_ONE_BLOCK];
        let (left, right) = blocks[0].split_at_mut(32);
        left.copy_from_slice(first);
        right.copy_from_slice(second);
        let mut state = INITIAL_STATE;
        compress256(&mut state, &blocks);
        let mut hash = [0; 32];
        for (bytes, word) in hash.as_chunks_mut().0.iter_mut().zip(&state) {
            *bytes = word.to_be_bytes();
        }
        Self(hash)
    }
}

/// SHA-256 of a leaf's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ValueHash([u8; 32]);

impl ValueHash {
    /// Hashes a value.
    pub fn of(value: &[u8]) -> Self {
        Self(Sha256::digest(value).into())
    }

    /// Wraps an existing hash.
    pub const fn from_bytes(bytes: [u8; 32]) -> Self {
        Self(bytes)
    }

    /// Returns the 32 bytes.
    pub const fn as_bytes(&self) -> &[u8; 32] {
        &self.0
    }
}

/// The initial hash value of SHA-256 (FIPS 180-4, section 5.3.3).
const INITIAL_STATE: [u32; 8] =
    [0x6a09_e667, 0xbb67_ae85, 0x3c6e_f372, 0xa54f_f53a, 0x510e_527f, 0x9b05_688c, 0x1f83_d9ab, 0x5be0_cd19];

/// The padding of a 512-bit message: a one bit, zeros, and the length (FIPS 180-4, section 5.1.1).
const PADDING_AFTER_ONE_BLOCK: [u8; 64] = {
    let mut block = [0; 64];
    block[0] = 0x80;
    block[62] = 2;
    block
};

#[cfg(test)]
mod tests {
    use super::*;
    use std::{format, string::String};

    fn hex(bytes: &[u8; 32]) -> String {
        bytes.iter().map(|byte| format!("{byte:02x}")).collect()
    }

    /// Returns the hash of the leaf with path `[1; 32]` and value `v`.
    fn leaf() -> NodeHash {
        NodeHash::leaf(&Path::new([1; 32]), &ValueHash::of(b"v"))
    }

    #[test]
    fn hashes_match_known_values() {
        assert_eq!(
            hex(ValueHash::of(b"v").as_bytes()),
            "4c94485e0c21ae6c41ce1dfe7b6bfaceea5ab68e40a2476f50208e526f506080"
        );
        assert_eq!(hex(leaf().as_bytes()), "f32e430b00df9cd141041ee4e606b36d9b1602d8696bfcc52204e622912e6dec");
        assert_eq!(
            hex(NodeHash::internal(&NodeHash::EMPTY, &leaf()).as_bytes()),
            "0b2dbc615beb2fe89be6e8043d1f1c8d108c361b16f50049f85e58547d1d76e7"
        );
    }

    #[test]
    fn a_pair_hashes_as_its_64_bytes() {
        let (mut first, mut second) = ([0; 32], [0xff; 32]);
        for _ in 0..20 {
            let expected: [u8; 32] = Sha256::digest([first, second].concat()).into();
            assert_eq!(NodeHash::of_pair(&first, &second).0, expected);
            first = second;
            second = expected;
        }
    }

    #[test]
    fn first_bit_marks_a_leaf() {
        let internal = NodeHash::internal(&leaf(), &leaf());
        assert!(leaf().is_leaf() && !leaf().is_empty());
        assert!(!internal.is_leaf() && !internal.is_empty());
        assert!(NodeHash::EMPTY.is_empty() && !NodeHash::EMPTY.is_leaf());
    }

    #[test]
    fn fold_rejects_collapsible_nodes() {
        let (empty, leaf) = (NodeHash::EMPTY, leaf());
        let internal = NodeHash::internal(&leaf, &leaf);
        for (left, right) in [(&empty, &empty), (&empty, &leaf), (&leaf, &empty)] {
            assert_eq!(NodeHash::folded(left, right), Err(StateProofError::Forged));
        }
        for (left, right) in [(&empty, &internal), (&internal, &empty), (&leaf, &leaf), (&leaf, &internal)] {
            assert_eq!(NodeHash::folded(left, right), Ok(NodeHash::internal(left, right)));
        }
    }
}
