//! A cache of recently read tree nodes and buckets, with their intermediate hashes.
//!
//! Both are keyed by hash, so one cache serves every view: equal hashes mean equal subtrees. Each node is verified
//! against the hash in its parent before it is cached. A bucket is verified as part of each proof.

use super::{
    key::NodeKey,
    node::{SubtreeSummary, TreeNode, combined, leaf_hash},
    read::LeafRow,
};
use crate::error::{DamageKind, StoreError};
use medproof_core::state::{NodeHash, Path};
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

/// The leaves of a bucket with their hashes.
#[derive(Debug)]
pub(crate) struct HashedBucket {
    pub(crate) leaves: Vec<LeafRow>,
    pub(crate) hashes: Vec<(Path, NodeHash)>,
}

impl HashedBucket {
    pub(crate) fn new(leaves: Vec<LeafRow>) -> Self {
        Self { hashes: leaves.iter().map(|(path, value)| (*path, leaf_hash(path, value))).collect(), leaves }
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
        hash: &NodeHash,
        read: impl FnOnce() -> Result<HashedNode, StoreError>,
    ) -> Result<Arc<HashedNode>, StoreError> {
        self.nodes.get(hash, MAX_NODE_BYTES, || Ok((read()?, size_of::<HashedNode>())))
    }

    /// Returns the bucket with this hash, calling `read` on a cache miss.
    pub(crate) fn bucket(
        &self,
        hash: &NodeHash,
        read: impl FnOnce() -> Result<Vec<LeafRow>, StoreError>,
    ) -> Result<Arc<HashedBucket>, StoreError> {
        self.buckets.get(hash, MAX_BUCKET_BYTES, || {
            let leaves = read()?;
            let len_bytes = leaves.iter().map(|(_, value)| LEAF_OVERHEAD_BYTES + value.len()).sum();
            Ok((HashedBucket::new(leaves), len_bytes))
        })
    }
}

/// Values by hash, and their total size in bytes.
#[derive(Debug)]
struct HashCache<T>(RwLock<(HashMap<NodeHash, Arc<T>>, usize)>);

impl<T> Default for HashCache<T> {
    fn default() -> Self {
        Self(RwLock::default())
    }
}

impl<T> HashCache<T> {
    /// Returns the value with this hash. On a cache miss, `read` returns the value and its size.
    fn get(
        &self,
        hash: &NodeHash,
        max_bytes: usize,
        read: impl FnOnce() -> Result<(T, usize), StoreError>,
    ) -> Result<Arc<T>, StoreError> {
        if let Some(value) = self.0.read().unwrap_or_else(PoisonError::into_inner).0.get(hash) {
            return Ok(Arc::clone(value));
        }
        let (value, len_bytes) = read().map(|(value, len_bytes)| (Arc::new(value), len_bytes))?;
        let (values, total_bytes) = &mut *self.0.write().unwrap_or_else(PoisonError::into_inner);
        // Clear the whole cache when it is full. This is the only eviction, so values that later blocks have replaced
        // stay cached until then.
        if *total_bytes >= max_bytes {
            values.clear();
            *total_bytes = 0;
        }
        values.insert(*hash, Arc::clone(&value));
        *total_bytes += len_bytes;
        Ok(value)
    }
}

/// Maximum size of the cached nodes: enough for a million leaves.
const MAX_NODE_BYTES: usize = 18 << 20;

/// Maximum size of the cached buckets. It is small, because it is meant for the leaves that many proofs share: members,
/// products and lots.
const MAX_BUCKET_BYTES: usize = 1 << 20;

/// The memory of a cached leaf apart from its value.
const LEAF_OVERHEAD_BYTES: usize = 160;
