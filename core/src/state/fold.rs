//! Computes the root hash from a proof's terminal nodes and sibling hashes.
//!
//! A proof lists its siblings in pre-order: node before children, left before right. A walk from the last terminal node
//! to the first needs them in exactly the reverse order. The root can therefore be computed in one pass, with a stack
//! of finished right subtrees.

use super::{error::StateProofError, node::NodeHash, path::Path};
use alloc::vec::Vec;

/// A reader that yields a proof's sibling hashes from last to first, using the bitmap to tell which are empty.
///
/// Once the bitmap is exhausted, every further sibling is empty. A complete subtree has no bitmap at all.
#[derive(Default)]
pub(super) struct SiblingReader<'a> {
    bitmap: &'a [u8],
    levels: usize,
    hashes: &'a [[u8; 32]],
}

impl<'a> SiblingReader<'a> {
    /// Creates a reader for `levels` siblings. The bitmap has one bit per sibling. A set bit marks a non-empty sibling.
    pub(super) const fn new(bitmap: &'a [u8], levels: usize, hashes: &'a [[u8; 32]]) -> Self {
        Self { bitmap, levels, hashes }
    }

    fn previous(&mut self) -> NodeHash {
        let Some(level) = self.levels.checked_sub(1) else { return NodeHash::EMPTY };
        self.levels = level;
        let present = self.bitmap.get(level / 8).is_some_and(|byte| byte >> (7 - level % 8) & 1 == 1);
        match self.hashes.split_last() {
            Some((hash, before)) if present => {
                self.hashes = before;
                NodeHash::from_bytes(*hash)
            }
            _ => NodeHash::EMPTY,
        }
    }
}

/// The state of a root hash computation, which proceeds from a proof's last terminal node to its first.
#[derive(Default)]
pub(super) struct RootHasher<'a> {
    siblings: SiblingReader<'a>,
    /// Finished right subtrees and their root depths, waiting for their left siblings.
    pending: Vec<(usize, NodeHash)>,
}

impl<'a> RootHasher<'a> {
    /// Starts a root hash computation that takes its sibling hashes from `siblings`.
    pub(super) const fn new(siblings: SiblingReader<'a>) -> Self {
        Self { siblings, pending: Vec::new() }
    }

    /// Hashes `node` with its siblings along `path`, from depth `from` up to depth `to`, and returns the result.
    ///
    /// # Precondition
    /// All subtrees to the right of `node` have already been hashed and pushed onto the stack.
    pub(super) fn climb(
        &mut self,
        path: &Path,
        mut node: NodeHash,
        from: usize,
        to: usize,
    ) -> Result<NodeHash, StateProofError> {
        for depth in (to..from).rev() {
            let sibling = match self.pending.pop_if(|(root_depth, _)| *root_depth == depth + 1) {
                Some((_, right)) => right,
                None => self.siblings.previous(),
            };
            node =
                if path.bit(depth) { NodeHash::folded(&sibling, &node)? } else { NodeHash::folded(&node, &sibling)? };
        }
        Ok(node)
    }

    /// Pushes a finished right subtree whose root is at `depth`.
    pub(super) fn push(&mut self, depth: usize, node: NodeHash) {
        self.pending.push((depth, node));
    }
}

/// Computes the root hash of a subtree that holds exactly these leaves. `depth` is the depth of the subtree's root.
///
/// # Precondition
/// The leaves ascend strictly and share their first `depth` bits.
pub(super) fn complete_root(leaves: &[(Path, NodeHash)], depth: usize) -> NodeHash {
    let mut fold = RootHasher::default();
    let mut shared_after = None;
    let mut rest = leaves;
    let mut root = NodeHash::EMPTY;
    while let Some(((path, leaf), before)) = rest.split_last() {
        let shared_before = before.last().map(|(previous, _)| previous.shared_bits(path));
        let from = shared_before.max(shared_after).map_or(depth, |shared| shared + 1);
        let to = shared_before.map_or(depth, |shared| shared + 1);
        // `climb` fails only if a leaf has an empty sibling. That cannot happen here, because each leaf starts one
        // level below the point where it diverges from its nearest neighbour.
        root = fold.climb(path, *leaf, from, to).unwrap_or(NodeHash::EMPTY);
        fold.push(to, root);
        shared_after = shared_before;
        rest = before;
    }
    root
}
