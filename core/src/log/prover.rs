//! Proof generation for any log storage backend.

use super::{LeafIndex, TreeSize, hash::LogHash, proof::LogProof};
use alloc::vec::Vec;

/// Access to the roots of a log's complete subtrees, in memory or in a store.
pub trait LogNodeSource {
    /// The error returned when a hash cannot be read.
    type Error;

    /// Returns the number of entries.
    fn size(&self) -> TreeSize;

    /// Returns the root of the 2^`level` entries starting at `index` · 2^`level`.
    ///
    /// # Precondition
    /// The log has all these entries.
    fn node(&self, level: u32, index: u64) -> Result<LogHash, Self::Error>;
}

/// Returns the root of the first `size` entries, or `None` if the log is shorter.
pub fn root_at<L: LogNodeSource>(log: &L, size: TreeSize) -> Result<Option<LogHash>, L::Error> {
    match size {
        TreeSize(0) => Ok(Some(LogHash::empty_root())),
        TreeSize(to) if size <= log.size() => subtree_root(log, 0, to).map(Some),
        _ => Ok(None),
    }
}

/// Builds an inclusion proof for entry `index`, using the log's first `size` entries. Returns `None` if `index` or
/// `size` is out of range.
pub fn inclusion_proof<L: LogNodeSource>(
    log: &L,
    index: LeafIndex,
    size: TreeSize,
) -> Result<Option<LogProof>, L::Error> {
    if index.0 >= size.0 || size > log.size() {
        return Ok(None);
    }
    let mut hashes = Vec::new();
    let (mut from, mut to) = (0, size.0);
    while to - from > 1 {
        let middle = from + split_point(to - from);
        if index.0 < middle {
            hashes.push(subtree_root(log, middle, to)?);
            to = middle;
        } else {
            hashes.push(subtree_root(log, from, middle)?);
            from = middle;
        }
    }
    hashes.reverse();
    Ok(LogProof::new(hashes))
}

/// Builds a consistency proof from `size1` to `size2` entries.
///
/// Returns `None` unless `1 <= size1 <= size2` and the log has at least `size2` entries.
pub fn consistency_proof<L: LogNodeSource>(
    log: &L,
    size1: TreeSize,
    size2: TreeSize,
) -> Result<Option<LogProof>, L::Error> {
    if size1.0 == 0 || size1 > size2 || size2 > log.size() {
        return Ok(None);
    }
    let mut hashes = Vec::new();
    let (mut from, mut to) = (0, size2.0);
    while to != size1.0 {
        let middle = from + split_point(to - from);
        if size1.0 <= middle {
            hashes.push(subtree_root(log, middle, to)?);
            to = middle;
        } else {
            hashes.push(subtree_root(log, from, middle)?);
            from = middle;
        }
    }
    if from > 0 {
        hashes.push(subtree_root(log, from, to)?);
    }
    hashes.reverse();
    Ok(LogProof::new(hashes))
}

/// Returns the root of the entries `from..to`.
///
/// # Precondition
/// The range is a non-empty subtree: `from` is a multiple of the length rounded up to a power of two.
fn subtree_root<L: LogNodeSource>(log: &L, from: u64, to: u64) -> Result<LogHash, L::Error> {
    let mut roots = Vec::new();
    let mut at = from;
    while at < to {
        let level = (to - at).ilog2();
        roots.push(log.node(level, at >> level)?);
        at += 1 << level;
    }
    let root = roots.into_iter().rev().reduce(|right, left| LogHash::node(&left, &right));
    Ok(root.unwrap_or_else(LogHash::empty_root))
}

/// Returns the largest power of two below `len`. `len` must be at least 2.
const fn split_point(len: u64) -> u64 {
    1 << (len - 1).ilog2()
}
