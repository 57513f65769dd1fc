//! The terminal nodes ("ends") of a state proof. Each describes the contents of the tree under one prefix.
//!
//! ```text
//! end  = kind u8 ‖ depth u8 ‖ fields
//! leaf = path 32 ‖ value (u16 length, 1..=1,024)
//!
//!   kind 0 nothing : prefix, ceil(depth/8) bytes, padding bits zero
//!   kind 1 leaf    : leaf
//!   kind 2 other   : path 32 ‖ value hash 32
//!   kind 3 subtree : prefix ‖ count u16 (2..=1,024) ‖ leaf…, strictly ascending, all under the prefix
//! ```

use super::{
    MAX_SUBTREE_LEAVES, MAX_VALUE_BYTES, fold,
    node::{NodeHash, ValueHash},
    path::{Path, Prefix},
};
use crate::encoding::{
    DecodeError, DecodeField, Reader, WireFormat, bytes32, put, put_bytes16, put_count16, put_number,
};
use alloc::vec::Vec;

/// The contents of the state tree under the prefix of a terminal node ([`ProofTerminalNode`]).
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum TerminalNodeContents<'a> {
    /// No leaf.
    Nothing,
    /// One leaf, with its value.
    Leaf(&'a [u8]),
    /// One leaf that was not requested, with the hash of its value.
    Other(ValueHash),
    /// A complete subtree: all leaves under the prefix, of which there are two or more.
    Subtree(SubtreeLeafIter<'a>),
}

/// A terminal node of a state proof: the point where a path down from the root ends.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ProofTerminalNode<'a> {
    /// The leaf's path or, for an empty node or a subtree, the zero-padded prefix.
    pub path: Path,
    /// Length of the prefix that this node covers, in bits.
    pub depth_bits: u8,
    /// The contents under the prefix.
    pub terminal: TerminalNodeContents<'a>,
}

impl<'a> ProofTerminalNode<'a> {
    /// Returns the prefix that this node covers.
    pub fn prefix(&self) -> Prefix {
        Prefix::new(&self.path, self.depth_bits)
    }

    /// Returns true if `path` is under this node's prefix.
    pub fn covers(&self, path: &Path) -> bool {
        self.path.shares_prefix(path, self.depth())
    }

    /// Returns true if this node is the leaf at `path`, whether it holds the value or only the value's hash.
    pub fn names(&self, path: &Path) -> bool {
        matches!(self.terminal, TerminalNodeContents::Leaf(_) | TerminalNodeContents::Other(_)) && self.path == *path
    }

    pub(super) fn depth(&self) -> usize {
        usize::from(self.depth_bits)
    }

    /// Returns the hash of this node's contents.
    pub(super) fn hash(&self) -> NodeHash {
        match &self.terminal {
            TerminalNodeContents::Nothing => NodeHash::EMPTY,
            TerminalNodeContents::Leaf(value) => NodeHash::leaf(&self.path, &ValueHash::of(value)),
            TerminalNodeContents::Other(value) => NodeHash::leaf(&self.path, value),
            TerminalNodeContents::Subtree(leaves) => {
                let nodes: Vec<_> =
                    leaves.clone().map(|(path, value)| (path, NodeHash::leaf(&path, &ValueHash::of(value)))).collect();
                fold::complete_root(&nodes, self.depth())
            }
        }
    }

    /// Appends the encoding.
    pub(super) fn put(&self, out: &mut Vec<u8>) {
        let kind = match self.terminal {
            TerminalNodeContents::Nothing => 0,
            TerminalNodeContents::Leaf(_) => 1,
            TerminalNodeContents::Other(_) => 2,
            TerminalNodeContents::Subtree(_) => 3,
        };
        put_number(out, kind, 1);
        match &self.terminal {
            TerminalNodeContents::Nothing => self.prefix().put(out),
            TerminalNodeContents::Leaf(value) => {
                put_number(out, u64::from(self.depth_bits), 1);
                put_leaf(out, &self.path, value);
            }
            TerminalNodeContents::Other(value) => {
                put_number(out, u64::from(self.depth_bits), 1);
                self.path.put(out);
                put(out, value.as_bytes());
            }
            TerminalNodeContents::Subtree(leaves) => {
                self.prefix().put(out);
                put_count16(out, leaves.remaining);
                leaves.clone().for_each(|(path, value)| put_leaf(out, &path, value));
            }
        }
    }

    /// Reads a terminal node. For a subtree, stops after the leaf count, so the caller must still read the leaves.
    #[inline(never)]
    pub(super) fn read(reader: &mut Reader<'a>) -> Self {
        let kind = reader.number(1);
        reader.require(kind <= 3, DecodeError::Value);
        let (path, depth_bits) = if matches!(kind, 0 | 3) {
            let prefix = Prefix::read(reader);
            (*prefix.first(), prefix.len_bits())
        } else {
            let depth_bits = reader.number(1) as u8;
            (Path::read(reader), depth_bits)
        };
        let terminal = match kind {
            0 => TerminalNodeContents::Nothing,
            1 => TerminalNodeContents::Leaf(reader.vector(2, 1, MAX_VALUE_BYTES)),
            2 => TerminalNodeContents::Other(ValueHash::from_bytes(bytes32(reader))),
            _ => {
                let left = reader.count(2, 2, MAX_SUBTREE_LEAVES, MIN_LEAF_BYTES);
                TerminalNodeContents::Subtree(SubtreeLeafIter { reader: reader.clone(), remaining: left })
            }
        };
        Self { path, depth_bits, terminal }
    }
}

/// An iterator over the leaves of a complete subtree, in ascending order of path.
#[derive(Clone, Debug)]
pub struct SubtreeLeafIter<'a> {
    reader: Reader<'a>,
    remaining: usize,
}

#[cfg(feature = "prove")]
impl<'a> SubtreeLeafIter<'a> {
    /// Creates an iterator over the `count` leaves encoded in `bytes`.
    pub(super) const fn encoded(bytes: &'a [u8], count: usize) -> Self {
        Self { reader: Reader::new(bytes), remaining: count }
    }
}

impl<'a> Iterator for SubtreeLeafIter<'a> {
    type Item = (Path, &'a [u8]);

    fn next(&mut self) -> Option<Self::Item> {
        self.remaining = self.remaining.checked_sub(1)?;
        Some(get_leaf(&mut self.reader))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        (self.remaining, Some(self.remaining))
    }
}

impl ExactSizeIterator for SubtreeLeafIter<'_> {}

/// Reads a leaf's path and value.
#[inline(never)]
pub(super) fn get_leaf<'a>(reader: &mut Reader<'a>) -> (Path, &'a [u8]) {
    (Path::read(reader), reader.vector(2, 1, MAX_VALUE_BYTES))
}

/// Appends a leaf's path and value.
pub(super) fn put_leaf(out: &mut Vec<u8>, path: &Path, value: &[u8]) {
    path.put(out);
    put_bytes16(out, value);
}

const MIN_LEAF_BYTES: usize = 32 + 2 + 1;
