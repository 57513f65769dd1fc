//! Adapts the stored tree to core's prover.

use super::{
    BUCKET_LEAVES,
    cache::{HashedBucket, HashedNode},
    key::NodeKey,
    node::SubtreeSummary,
    read::{LeafRow, StateTreeReader},
};
use crate::error::StoreError;
use medproof_core::state::{Fork, NodeHash, Subtree};
use std::{ops::Range, sync::Arc};

/// Part of a stored tree, with at least one leaf.
pub(crate) enum StoredSubtree<'a> {
    /// The whole subtree under a nibble-aligned prefix, not yet loaded.
    Below { tree: &'a dyn StateTreeReader, key: NodeKey, summary: SubtreeSummary },
    /// Two, four or eight adjacent children of a stored node.
    Children { tree: &'a dyn StateTreeReader, key: NodeKey, node: Arc<HashedNode>, range: Range<u8> },
    /// A range of leaves from a bucket (a subtree too small to have a stored node).
    Leaves(Arc<HashedBucket>, Range<usize>),
}

impl<'a> StoredSubtree<'a> {
    /// Returns the whole tree, or `None` if it is empty.
    pub(crate) fn whole(tree: &'a dyn StateTreeReader) -> Option<Self> {
        let summary = tree.root();
        (summary.leaves > 0).then_some(Self::Below { tree, key: NodeKey::ROOT, summary })
    }

    fn children(tree: &'a dyn StateTreeReader, key: NodeKey, node: &Arc<HashedNode>, range: Range<u8>) -> Option<Self> {
        let mut filled = range.clone().zip(part(node, &range)).filter(|(_, child)| child.leaves > 0);
        let (nibble, summary) = filled.next()?;
        if range.len() == 1 || summary.leaves == 1 && filled.next().is_none() {
            return Some(Self::Below { tree, key: key.child(nibble), summary: *summary });
        }
        Some(Self::Children { tree, key, node: Arc::clone(node), range })
    }

    /// Collects up to `limit` leaves from consecutive parts.
    fn first_leaves(parts: impl IntoIterator<Item = Self>, limit: usize) -> Result<Vec<LeafRow>, StoreError> {
        let mut leaves = Vec::new();
        for part in parts {
            if leaves.len() >= limit {
                break;
            }
            leaves.extend(part.leaves(limit - leaves.len())?);
        }
        Ok(leaves)
    }

    fn halves(tree: &'a dyn StateTreeReader, key: NodeKey, node: &Arc<HashedNode>, range: &Range<u8>) -> Fork<Self> {
        let middle = range.start + (range.end - range.start) / 2;
        let half = |range| Self::children(tree, key, node, range);
        (half(range.start..middle), half(middle..range.end))
    }
}

impl Subtree for StoredSubtree<'_> {
    type Error = StoreError;

    fn fork(&self, depth: usize) -> Result<Option<Fork<Self>>, StoreError> {
        match self {
            Self::Below { summary, .. } if summary.leaves == 1 => Ok(None),
            Self::Below { tree, key, summary } if summary.leaves <= BUCKET_LEAVES => {
                let bucket = tree.bucket(key, summary)?;
                Ok(split(&bucket, 0..bucket.leaves.len(), depth))
            }
            Self::Below { tree, key, summary } => {
                Ok(Some(Self::halves(*tree, *key, &tree.hashed(key, summary)?, &(0..16))))
            }
            Self::Children { tree, key, node, range } => Ok(Some(Self::halves(*tree, *key, node, range))),
            Self::Leaves(bucket, range) => Ok(split(bucket, range.clone(), depth)),
        }
    }

    fn hash_at(&self, depth: usize) -> Result<NodeHash, StoreError> {
        Ok(match self {
            Self::Below { summary, .. } => summary.hash,
            Self::Children { node, range, .. } => node.hash_range(range),
            Self::Leaves(bucket, range) => bucket.hash_range(range, depth),
        })
    }

    fn leaves(&self, limit: usize) -> Result<Vec<LeafRow>, StoreError> {
        let mut leaves = match self {
            Self::Below { tree, key, summary } if summary.leaves <= BUCKET_LEAVES => {
                tree.bucket(key, summary)?.leaves.clone()
            }
            Self::Below { tree, key, summary } => {
                Self::first_leaves(Self::children(*tree, *key, &tree.hashed(key, summary)?, 0..16), limit)?
            }
            Self::Children { tree, key, node, range } => {
                let children = range.clone().filter_map(|nibble| Self::children(*tree, *key, node, nibble..nibble + 1));
                Self::first_leaves(children, limit)?
            }
            Self::Leaves(bucket, range) => bucket.leaves.get(range.clone()).unwrap_or_default().to_vec(),
        };
        leaves.truncate(limit);
        Ok(leaves)
    }
}

/// Splits a range of bucket leaves at bit `depth`. Returns `None` for a single leaf.
fn split<'a>(bucket: &Arc<HashedBucket>, range: Range<usize>, depth: usize) -> Option<Fork<StoredSubtree<'a>>> {
    if range.len() < 2 {
        return None;
    }
    let half = |range: Range<usize>| (!range.is_empty()).then(|| StoredSubtree::Leaves(Arc::clone(bucket), range));
    Some(bucket.split(range, depth).map(half).into())
}

fn part<'a>(node: &'a HashedNode, range: &Range<u8>) -> &'a [SubtreeSummary] {
    node.node.0.get(usize::from(range.start)..usize::from(range.end)).unwrap_or_default()
}
