//! The on-disk state tree. It is hashed as in `medproof_core`, but inner nodes are stored only for large subtrees.
//!
//! A node row covers four tree levels and holds the hash and leaf count of each of its 16 children. A row exists for
//! every nibble-aligned prefix with more than 32 leaves. A smaller subtree is a *bucket*, which is recomputed from one
//! scan of its leaves. A million leaves need 4,400 rows.
//!
//! ```text
//! row = bitmap u16 (child 0 is the most significant bit) ‖ per child: hash 32 ‖ leaves u64
//! ```

mod cache;
mod key;
mod node;
mod read;
mod stage;
mod subtree;

use crate::error::StoreError;
pub(crate) use cache::{HashedBucket, HashedNode, TreeCache};
pub(crate) use key::NodeKey;
use medproof_core::state::complete_root;
use node::leaf_hash;
pub(crate) use node::{SubtreeSummary, TreeNode};
pub(crate) use read::{LeafRow, StateTreeReader};
pub use stage::StagedChanges;
pub(crate) use stage::{stage, stage_on};
pub(crate) use subtree::StoredSubtree;

/// Recomputes a subtree's summary from its row or, for a bucket, from its leaves.
pub(crate) fn recompute_summary(
    tree: &dyn StateTreeReader,
    key: &NodeKey,
    leaves: u64,
) -> Result<SubtreeSummary, StoreError> {
    if leaves > BUCKET_LEAVES {
        return Ok(tree.node(key)?.summary());
    }
    let leaves = tree.leaves(key)?;
    let hashed: Vec<_> = leaves.iter().map(|(path, value)| (*path, leaf_hash(path, value))).collect();
    Ok(SubtreeSummary { hash: complete_root(&hashed, key.depth()), leaves: hashed.len() as u64 })
}

/// Maximum number of leaves in a bucket.
pub(crate) const BUCKET_LEAVES: u64 = 32;
