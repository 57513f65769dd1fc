//! A cache of recently read tree nodes and their intermediate hashes.
//!
//! Nodes are keyed by hash, so one cache serves every view: equal hashes mean equal subtrees. Each node is verified
//! against the hash in its parent before it is cached.

use super::{
    key::NodeKey,
    node::{SubtreeSummary, TreeNode, combined},
};
use crate::error::{DamageKind, StoreError};
use medproof_core::state::NodeHash;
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

/// The nodes visited by recent proofs.
#[derive(Debug, Default)]
pub(crate) struct NodeCache(RwLock<HashMap<NodeHash, Arc<HashedNode>>>);

impl NodeCache {
    /// Returns the node with this hash, calling `read` on a cache miss.
    pub(crate) fn get(
        &self,
        hash: &NodeHash,
        read: impl FnOnce() -> Result<HashedNode, StoreError>,
    ) -> Result<Arc<HashedNode>, StoreError> {
        if let Some(node) = self.0.read().unwrap_or_else(PoisonError::into_inner).get(hash) {
            return Ok(Arc::clone(node));
        }
        let node = Arc::new(read()?);
        let mut nodes = self.0.write().unwrap_or_else(PoisonError::into_inner);
        // Clear the whole cache when it is full. This is the only eviction, so nodes that later blocks have replaced
        // stay cached until then.
        if nodes.len() >= MAX_NODES {
            nodes.clear();
        }
        nodes.insert(*hash, Arc::clone(&node));
        Ok(node)
    }
}

/// Maximum number of cached nodes: about 20 MB, enough for a million leaves.
const MAX_NODES: usize = 16_384;
