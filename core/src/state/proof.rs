//! State tree proofs, which show the value or absence of each of a set of paths under one root.
//!
//! ```text
//! state proof = count u16 (1..=32,768) ‖ end… ‖ bitmap ‖ siblings
//! ```

use super::{
    MAX_BUCKET_LEVELS, MAX_ENDS,
    end::{ProofTerminalNode, TerminalNodeContents, get_leaf},
    error::StateProofError,
    fold::{RootHasher, SiblingReader},
    node::NodeHash,
    path::Path,
};
use crate::encoding::{DecodeError, DecodeField, Reader, WireFormat, put};
use alloc::vec::Vec;
use core::cmp::Ordering;

/// The result of looking up a path in a proof.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum PathLookupResult<'a> {
    /// The leaf is in the tree, with this value.
    Present(&'a [u8]),
    /// The tree has no leaf at the path.
    Absent,
    /// The proof is inconclusive: it does not cover the path, or it omits the leaf's value.
    Missing,
}

/// A Merkle proof for one or more paths. Unlike a [`BucketProof`], it contains no complete subtrees.
///
/// Every instance is well-formed. Its terminal nodes ([`ProofTerminalNode`]) are in strictly ascending order, and no node's prefix
/// contains another's. The bitmap has exactly one bit per sibling, and no empty sibling is encoded explicitly. The
/// number of siblings is limited in proportion to the number of terminal nodes.
///
/// Use [`verify_root`](Self::verify_root) to check the proof against a root, and [`check_exact`](Self::check_exact) to
/// check that it has no extra terminal nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StateProof {
    /// The encoded proof.
    bytes: Vec<u8>,
    /// The offset of each terminal node in `bytes`.
    ends: Vec<u32>,
    /// The offset of each present leaf's path, including leaves in subtrees.
    leaves: Vec<u32>,
    /// The offset of the bitmap.
    bitmap_at: usize,
    /// Number of tree levels at which the proof supplies a sibling. The bitmap has one bit for each.
    levels: usize,
}

impl StateProof {
    /// Computes the root hash from the terminal nodes and their siblings.
    pub fn root(&self) -> Result<NodeHash, StateProofError> {
        let mut fold = RootHasher::new(self.siblings());
        let mut root = NodeHash::EMPTY;
        let mut rest = self.ends.as_slice();
        while let [before @ .., at] = rest {
            let end = self.end_at(*at);
            let to = before.last().map_or(0, |at| self.end_at(*at).path.shared_bits(&end.path) + 1);
            root = fold.climb(&end.path, end.hash(), end.depth(), to)?;
            fold.push(to, root);
            rest = before;
        }
        Ok(root)
    }

    /// Compares the proof's root with that of a header.
    pub fn verify_root(&self, expected: &NodeHash) -> Result<(), StateProofError> {
        if self.root()? == *expected { Ok(()) } else { Err(StateProofError::Root) }
    }

    /// Looks up `path` in the proof.
    ///
    /// # Precondition
    /// The result is valid only for the tree whose root is [`root`](Self::root).
    pub fn lookup(&self, path: &Path) -> PathLookupResult<'_> {
        // An encoded leaf starts with its path, so the search can compare it in place.
        let found =
            self.leaves.binary_search_by(|at| self.from(*at as usize).first_chunk().cmp(&Some(path.as_bytes())));
        if let Some(at) = found.ok().and_then(|index| self.leaves.get(index)) {
            return PathLookupResult::Present(self.leaf_at(*at).1);
        }
        match self.covering(path) {
            Some((_, end)) if !end.names(path) => PathLookupResult::Absent,
            _ => PathLookupResult::Missing,
        }
    }

    /// Iterates over the terminal nodes in ascending order.
    pub fn ends(&self) -> impl DoubleEndedIterator<Item = ProofTerminalNode<'_>> {
        self.ends.iter().map(|at| self.end_at(*at))
    }

    /// Iterates over all leaves whose values are included, in ascending order.
    pub fn leaves(&self) -> impl DoubleEndedIterator<Item = (Path, &[u8])> {
        self.leaves.iter().map(|at| self.leaf_at(*at))
    }

    /// Returns the number of terminal nodes.
    pub const fn end_count(&self) -> usize {
        self.ends.len()
    }

    /// Returns the encoded length, in bytes.
    pub const fn len_bytes(&self) -> usize {
        self.bytes.len()
    }

    /// Returns the terminal node that covers `path`, with its index.
    pub(super) fn covering(&self, path: &Path) -> Option<(usize, ProofTerminalNode<'_>)> {
        let index = self
            .ends
            .binary_search_by(|at| {
                let end = self.end_at(*at);
                if end.covers(path) { Ordering::Equal } else { end.path.cmp(path) }
            })
            .ok()?;
        Some((index, self.end_at(*self.ends.get(index)?)))
    }

    /// Returns the encoded bitmap and siblings.
    pub(crate) fn siblings_bytes(&self) -> &[u8] {
        self.from(self.bitmap_at)
    }

    fn siblings(&self) -> SiblingReader<'_> {
        let (bitmap, hashes) = self.siblings_bytes().split_at_checked(self.levels.div_ceil(8)).unwrap_or_default();
        SiblingReader::new(bitmap, self.levels, hashes.as_chunks().0)
    }

    fn end_at(&self, at: u32) -> ProofTerminalNode<'_> {
        ProofTerminalNode::read(&mut Reader::new(self.from(at as usize)))
    }

    fn leaf_at(&self, at: u32) -> (Path, &[u8]) {
        get_leaf(&mut Reader::new(self.from(at as usize)))
    }

    fn from(&self, at: usize) -> &[u8] {
        self.bytes.get(at..).unwrap_or_default()
    }
}

impl WireFormat for StateProof {
    fn put(&self, out: &mut Vec<u8>) {
        put(out, &self.bytes);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for StateProof {
    fn read(reader: &mut Reader<'_>) -> Self {
        let proof = read_with_subtrees(reader, 0);
        let max_levels = MAX_LEVELS_PER_END * proof.ends.len() + MAX_EXTRA_LEVELS;
        reader.require(proof.levels <= max_levels, DecodeError::Bounds);
        proof
    }
}

/// A proof that may hold one complete subtree: all leaves under a prefix.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BucketProof(pub(super) StateProof);

impl BucketProof {
    /// Returns the underlying state proof.
    pub const fn as_state_proof(&self) -> &StateProof {
        &self.0
    }
}

impl WireFormat for BucketProof {
    fn put(&self, out: &mut Vec<u8>) {
        self.0.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for BucketProof {
    fn read(reader: &mut Reader<'_>) -> Self {
        let proof = read_with_subtrees(reader, 1);
        reader.require(proof.levels <= MAX_BUCKET_LEVELS, DecodeError::Bounds);
        Self(proof)
    }
}

/// Reads a proof with at most `max_subtrees` complete subtrees.
fn read_with_subtrees(reader: &mut Reader<'_>, max_subtrees: usize) -> StateProof {
    let mut scan = ProofIndexer::new(reader.rest());
    let count = reader.count(2, 1, MAX_ENDS, MIN_END_BYTES);
    scan.ends.reserve_exact(count);
    for _ in 0..count {
        scan.end(reader);
    }
    let bitmap_at = scan.at(reader);
    // Every internal node needs one sibling, except where the proof covers both of its children. There are `count - 1`
    // such nodes: one for each terminal node after the first.
    let levels = (scan.nodes + 1).saturating_sub(count);
    let (_, count_siblings) = reader.bitmap(levels);
    let siblings = reader.next(count_siblings * 32);
    reader.require(!siblings.as_chunks().0.contains(&[0; 32]), DecodeError::EmptySibling);
    reader.require(scan.subtrees <= max_subtrees, DecodeError::Subtree);
    let bytes = scan.start.get(..scan.at(reader)).unwrap_or_default().to_vec();
    StateProof { bytes, ends: scan.ends, leaves: scan.leaves, bitmap_at, levels }
}

/// Decoder state that collects the offsets of a proof's terminal nodes and leaves, and counts its internal nodes.
struct ProofIndexer<'a> {
    start: &'a [u8],
    ends: Vec<u32>,
    leaves: Vec<u32>,
    last: Option<ProofTerminalNode<'a>>,
    subtrees: usize,
    nodes: usize,
}

impl<'a> ProofIndexer<'a> {
    const fn new(start: &'a [u8]) -> Self {
        Self { start, ends: Vec::new(), leaves: Vec::new(), last: None, subtrees: 0, nodes: 0 }
    }

    const fn at(&self, reader: &Reader<'a>) -> usize {
        self.start.len() - reader.rest().len()
    }

    fn offset(&self, reader: &mut Reader<'a>) -> u32 {
        let at = u32::try_from(self.at(reader));
        reader.require(at.is_ok(), DecodeError::Bounds);
        at.unwrap_or_default()
    }

    fn end(&mut self, reader: &mut Reader<'a>) {
        let at = self.offset(reader);
        let end = ProofTerminalNode::read(reader);
        if reader.check(()).is_err() {
            return;
        }
        self.ends.push(at);
        let first_own_depth = self.first_own_depth(&end, reader);
        self.nodes += end.depth().saturating_sub(first_own_depth);
        match &end.terminal {
            TerminalNodeContents::Leaf(_) => self.leaves.push(at + PATH_OFFSET_BYTES),
            TerminalNodeContents::Subtree(leaves) => self.subtree(&end, leaves.len(), reader),
            TerminalNodeContents::Nothing | TerminalNodeContents::Other(_) => {}
        }
        self.last = Some(end);
    }

    /// Returns the depth of the first node that `end` does not share with the previous terminal node, going down from
    /// the root.
    fn first_own_depth(&self, end: &ProofTerminalNode<'_>, reader: &mut Reader<'a>) -> usize {
        let Some(last) = &self.last else { return 0 };
        let shared = last.path.shared_bits(&end.path);
        let is_apart = shared < last.depth().min(end.depth()) && last.path <= end.path;
        reader.require(is_apart, DecodeError::Order);
        shared + 1
    }

    fn subtree(&mut self, end: &ProofTerminalNode<'_>, count: usize, reader: &mut Reader<'a>) {
        self.subtrees += 1;
        let mut last = None;
        for _ in 0..count {
            let at = self.offset(reader);
            let (path, _) = get_leaf(reader);
            reader.require(end.covers(&path), DecodeError::Value);
            reader.require(last < Some(path), DecodeError::Order);
            if reader.check(()).is_err() {
                return;
            }
            self.leaves.push(at);
            last = Some(path);
        }
    }
}

/// Maximum number of siblings per terminal node. A proof may have `MAX_EXTRA_LEVELS` more in total. Even with the
/// largest realistic number of packs, terminal nodes are only about forty levels deep.
const MAX_LEVELS_PER_END: usize = 64;
const MAX_EXTRA_LEVELS: usize = 256;

/// Offset of a leaf's path within an encoded terminal node, after the kind and depth bytes.
const PATH_OFFSET_BYTES: u32 = 2;

const MIN_END_BYTES: usize = 2;
