//! A cache of recently read tree nodes and buckets, with their intermediate hashes.
//!
//! An entry is used only for the same hash, so one cache serves every view: equal hashes mean equal subtrees. Each
//! is verified against the hash in its parent before it is cached, so a proof that is made of them leads to the root.

use super::{
    key::NodeKey,
    node::{SubtreeSummary, TreeNode, combined, leaf_hash},
    read::LeafRow,
};
use crate::error::{DamageKind, StoreError};
use medproof_core::state::{NodeHash, Path, complete_root};
use std::{
    collections::HashMap,
    ops::Range,
    sync::{Arc, PoisonError, RwLock},
};

/// A node with precomputed hashes over groups of two, four and eight children.
#[derive(Debug)]
pub(crate) struct HashedNode {
    pub(crate) node: TreeNode,
    pairs: [NodeHash; 8],
    fours: [NodeHash; 4],
    eights: [NodeHash; 2],
}

impl HashedNode {
    /// Hashes a node and verifies it against `expected`.
    pub(crate) fn new(node: TreeNode, key: &NodeKey, expected: &SubtreeSummary) -> Result<Self, StoreError> {
        let mut hashed =
            Self { pairs: [NodeHash::EMPTY; 8], fours: [NodeHash::EMPTY; 4], eights: [NodeHash::EMPTY; 2], node };
        fill(&mut hashed.pairs, &hashed.node.0);
        let summaries = |hashes: &[NodeHash]| -> Vec<SubtreeSummary> {
            hashes.iter().map(|hash| SubtreeSummary { hash: *hash, leaves: 0 }).collect()
        };
        fill(&mut hashed.fours, &summaries(&hashed.pairs));
        fill(&mut hashed.eights, &summaries(&hashed.fours));
        let root = combined(&summaries(&hashed.eights));
        if root == expected.hash { Ok(hashed) } else { Err(StoreError::damaged(key.record(), DamageKind::Contradicts)) }
    }

    /// Returns the hash over 1, 2, 4 or 8 adjacent children.
    pub(crate) fn hash_range(&self, range: &Range<u8>) -> NodeHash {
        let at = |hashes: &[NodeHash]| hashes.get(usize::from(range.start) / range.len().max(1)).copied();
        let hash = match range.len() {
            1 => self.node.0.get(usize::from(range.start)).map(|child| child.hash),
            2 => at(&self.pairs),
            4 => at(&self.fours),
            _ => at(&self.eights),
        };
        hash.unwrap_or(NodeHash::EMPTY)
    }
}

fn fill(hashes: &mut [NodeHash], below: &[SubtreeSummary]) {
    hashes.iter_mut().zip(below.chunks(2)).for_each(|(hash, pair)| *hash = combined(pair));
}

/// The leaves of a bucket with the hashes of all its subtrees.
#[derive(Debug)]
pub(crate) struct HashedBucket {
    pub(crate) leaves: Vec<LeafRow>,
    hashes: Vec<(Path, NodeHash)>,
    /// The first leaf, the depth and the hash of each subtree with several leaves.
    inner: Vec<(usize, usize, NodeHash)>,
}

impl HashedBucket {
    /// Hashes the leaves under `key` and verifies them against `expected`.
    pub(crate) fn new(leaves: Vec<LeafRow>, key: &NodeKey, expected: &SubtreeSummary) -> Result<Self, StoreError> {
        let hashes = leaves.iter().map(|(path, value)| (*path, leaf_hash(path, value))).collect();
        let mut bucket = Self { inner: Vec::with_capacity(2 * leaves.len()), hashes, leaves };
        let hash = bucket.add_subtree(0..bucket.leaves.len(), key.depth());
        let is_expected = SubtreeSummary { hash, leaves: bucket.leaves.len() as u64 } == *expected;
        if is_expected { Ok(bucket) } else { Err(StoreError::damaged(key.record(), DamageKind::Contradicts)) }
    }

    /// Returns the hash of the subtree at `depth` that has the leaves in `range`.
    pub(crate) fn hash_range(&self, range: &Range<usize>, depth: usize) -> NodeHash {
        let known = self.inner.iter().find(|it| range.len() > 1 && (it.0, it.1) == (range.start, depth));
        known.map_or_else(|| complete_root(self.hashes.get(range.clone()).unwrap_or_default(), depth), |it| it.2)
    }

    /// Splits the leaves in `range` by their bit at `depth`.
    pub(crate) fn split(&self, range: Range<usize>, depth: usize) -> [Range<usize>; 2] {
        let leaves = self.hashes.get(range.clone()).unwrap_or_default();
        let middle = range.start + leaves.partition_point(|(path, _)| !path.bit(depth));
        [range.start..middle, middle..range.end]
    }

    fn add_subtree(&mut self, range: Range<usize>, depth: usize) -> NodeHash {
        if range.len() < 2 {
            return self.hash_range(&range, depth);
        }
        let [left, right] = self.split(range.clone(), depth).map(|half| self.add_subtree(half, depth + 1));
        let hash = NodeHash::internal(&left, &right);
        self.inner.push((range.start, depth, hash));
        hash
    }
}

/// The nodes and buckets visited by recent proofs.
#[derive(Debug, Default)]
pub(crate) struct TreeCache {
    nodes: HashCache<HashedNode>,
    buckets: HashCache<HashedBucket>,
}

impl TreeCache {
    /// Returns the node with this hash, calling `read` on a cache miss.
    pub(crate) fn node(
        &self,
        (key, hash): (&NodeKey, &NodeHash),
        read: impl FnOnce() -> Result<HashedNode, StoreError>,
    ) -> Result<Arc<HashedNode>, StoreError> {
        self.nodes.get((key, hash), MAX_NODE_BYTES, || Ok((read()?, size_of::<HashedNode>())))
    }

    /// Returns the bucket with this hash, calling `read` on a cache miss.
    pub(crate) fn bucket(
        &self,
        (key, hash): (&NodeKey, &NodeHash),
        read: impl FnOnce() -> Result<HashedBucket, StoreError>,
    ) -> Result<Arc<HashedBucket>, StoreError> {
        self.buckets.get((key, hash), MAX_BUCKET_BYTES, || {
            let bucket = read()?;
            let leaf_bytes: usize = bucket.leaves.iter().map(|(_, value)| LEAF_OVERHEAD_BYTES + value.len()).sum();
            let len_bytes = leaf_bytes + bucket.inner.capacity() * size_of::<(usize, usize, NodeHash)>();
            Ok((bucket, len_bytes))
        })
    }
}

/// The last version of each subtree that was read, and their total size in bytes. Older versions would pile up with
/// every block.
#[derive(Debug)]
struct HashCache<T>(RwLock<(HashMap<NodeKey, Cached<T>>, usize)>);

#[derive(Debug)]
struct Cached<T> {
    hash: NodeHash,
    value: Arc<T>,
    len_bytes: usize,
}

impl<T> Default for HashCache<T> {
    fn default() -> Self {
        Self(RwLock::default())
    }
}

impl<T> HashCache<T> {
    /// Returns the value with this hash. On a cache miss, `read` returns the value and its size.
    fn get(
        &self,
        (key, hash): (&NodeKey, &NodeHash),
        max_bytes: usize,
        read: impl FnOnce() -> Result<(T, usize), StoreError>,
    ) -> Result<Arc<T>, StoreError> {
        if let Some(cached) = self.0.read().unwrap_or_else(PoisonError::into_inner).0.get(key)
            && cached.hash == *hash
        {
            return Ok(Arc::clone(&cached.value));
        }
        let (value, len_bytes) = read().map(|(value, len_bytes)| (Arc::new(value), len_bytes))?;
        let (values, total_bytes) = &mut *self.0.write().unwrap_or_else(PoisonError::into_inner);
        if *total_bytes >= max_bytes {
            values.clear();
            *total_bytes = 0;
        }
        let replaced = values.insert(*key, Cached { hash: *hash, value: Arc::clone(&value), len_bytes });
        *total_bytes = *total_bytes + len_bytes - replaced.map_or(0, |it| it.len_bytes);
        Ok(value)
    }
}

/// Maximum size of the cached nodes: enough for a million leaves.
const MAX_NODE_BYTES: usize = 18 << 20;

/// Maximum size of the cached buckets. It is small, because it is meant for the leaves that many proofs share: members,
/// products and lots.
const MAX_BUCKET_BYTES: usize = 2 << 20;

/// The memory of a cached leaf apart from its value.
const LEAF_OVERHEAD_BYTES: usize = 160;

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn a_new_version_of_a_subtree_replaces_the_old_one() {
        let cache = HashCache::<u8>::default();
        let get = |version: u8, read: u8| {
            let place = (&NodeKey::ROOT, &NodeHash::from_bytes([version; 32]));
            *cache.get(place, 1_000, || Ok((read, 10))).unwrap()
        };
        assert_eq!([get(1, 1), get(1, 9), get(2, 2), get(2, 9), get(1, 3)], [1, 1, 2, 2, 3]);
        assert_eq!(cache.0.read().unwrap().1, 10);
    }
}
