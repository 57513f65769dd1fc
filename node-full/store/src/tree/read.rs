//! Read access to a stored tree, optionally with staged changes on top.

use super::{
    cache::{HashedBucket, HashedNode},
    key::NodeKey,
    node::{SubtreeSummary, TreeNode},
    stage::StagedChanges,
};
use crate::error::StoreError;
use medproof_core::state::Path;
use std::sync::Arc;

/// A leaf with its value.
pub(crate) type LeafRow = (Path, Vec<u8>);

/// Read access to the nodes and leaves of one version of the tree.
pub(crate) trait StateTreeReader: Sync {
    /// Returns the summary of the whole tree.
    fn root(&self) -> SubtreeSummary;

    /// Returns the node row of a subtree with more than 32 leaves.
    fn node(&self, key: &NodeKey) -> Result<TreeNode, StoreError>;

    /// Like [`node`](Self::node), but hashes the node and verifies it against `expected`.
    fn hashed(&self, key: &NodeKey, expected: &SubtreeSummary) -> Result<Arc<HashedNode>, StoreError> {
        HashedNode::new(self.node(key)?, key, expected).map(Arc::new)
    }

    /// Returns the leaves under a prefix, in ascending order.
    fn leaves(&self, key: &NodeKey) -> Result<Vec<LeafRow>, StoreError>;

    /// Like [`leaves`](Self::leaves), but hashes a bucket and verifies it against `expected`.
    fn bucket(&self, key: &NodeKey, expected: &SubtreeSummary) -> Result<Arc<HashedBucket>, StoreError> {
        HashedBucket::new(self.leaves(key)?, key, expected).map(Arc::new)
    }
}

/// A tree with staged changes on top.
pub(crate) struct LayeredTree<'a> {
    pub(crate) below: &'a dyn StateTreeReader,
    pub(crate) top: &'a StagedChanges,
}

impl StateTreeReader for LayeredTree<'_> {
    fn root(&self) -> SubtreeSummary {
        self.top.root
    }

    fn node(&self, key: &NodeKey) -> Result<TreeNode, StoreError> {
        match self.top.nodes.get(key) {
            Some(Some(node)) => Ok(node.clone()),
            _ => self.below.node(key),
        }
    }

    fn leaves(&self, key: &NodeKey) -> Result<Vec<LeafRow>, StoreError> {
        let mut changes = self.top.leaves.range(*key.first()..=key.last()).peekable();
        if changes.peek().is_none() {
            return self.below.leaves(key);
        }
        let mut merged: std::collections::BTreeMap<Path, Vec<u8>> = self.below.leaves(key)?.into_iter().collect();
        for (path, value) in changes {
            match value {
                Some(value) => merged.insert(*path, value.clone()),
                None => merged.remove(path),
            };
        }
        Ok(merged.into_iter().collect())
    }
}
