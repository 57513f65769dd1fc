//! A row of the stored tree.

use medproof_core::state::{NodeHash, Path, ValueHash};

/// The hash and leaf count of a subtree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SubtreeSummary {
    pub(crate) hash: NodeHash,
    pub(crate) leaves: u64,
}

impl SubtreeSummary {
    pub(crate) const EMPTY: Self = Self { hash: NodeHash::EMPTY, leaves: 0 };

    /// Encodes the summary as 40 bytes.
    pub(crate) fn to_bytes(self) -> [u8; SUMMARY_BYTES] {
        let mut bytes = [0; SUMMARY_BYTES];
        let (hash, leaves) = bytes.split_at_mut(32);
        hash.copy_from_slice(self.hash.as_bytes());
        leaves.copy_from_slice(&self.leaves.to_be_bytes());
        bytes
    }

    /// Decodes a 40-byte summary.
    pub(crate) fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (hash, leaves) = bytes.split_first_chunk()?;
        let hash = NodeHash::from_bytes(*hash);
        let leaves = u64::from_be_bytes(leaves.try_into().ok()?);
        (leaves > 0 && !hash.is_empty()).then_some(Self { hash, leaves })
    }
}

/// A stored tree node: the summaries of its 16 child subtrees, one for each value of the next nibble.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TreeNode(pub(crate) [SubtreeSummary; 16]);

impl TreeNode {
    pub(crate) const EMPTY: Self = Self([SubtreeSummary::EMPTY; 16]);

    /// Returns the hash and leaf count of the whole subtree under this node.
    pub(crate) fn summary(&self) -> SubtreeSummary {
        SubtreeSummary { hash: combined(&self.0), leaves: self.0.iter().map(|child| child.leaves).sum() }
    }

    /// Encodes the node as a row value.
    pub(crate) fn to_bytes(&self) -> Vec<u8> {
        let present = |child: &&SubtreeSummary| child.leaves > 0;
        let bitmap = self.0.iter().fold(0_u16, |bitmap, child| bitmap << 1 | u16::from(child.leaves > 0));
        let mut bytes = Vec::with_capacity(2 + 16 * SUMMARY_BYTES);
        bytes.extend(bitmap.to_be_bytes());
        self.0.iter().filter(present).for_each(|child| bytes.extend_from_slice(&child.to_bytes()));
        bytes
    }

    /// Decodes a row value.
    pub(crate) fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (bitmap, children) = bytes.split_first_chunk()?;
        let bitmap = u16::from_be_bytes(*bitmap);
        let mut children = children.chunks(SUMMARY_BYTES);
        let mut node = Self::EMPTY;
        for (index, child) in node.0.iter_mut().enumerate() {
            if bitmap & 0x8000 >> index != 0 {
                *child = SubtreeSummary::from_bytes(children.next()?)?;
            }
        }
        children.next().is_none().then_some(node)
    }
}

/// Computes the hash over adjacent subtrees, in the same way as `medproof_core` computes a root. The number of subtrees
/// must be a power of two.
pub(crate) fn combined(children: &[SubtreeSummary]) -> NodeHash {
    match children {
        [] => NodeHash::EMPTY,
        [child] => child.hash,
        _ => {
            let (left, right) = children.split_at(children.len() / 2);
            combine(combined(left), combined(right))
        }
    }
}

fn combine(left: NodeHash, right: NodeHash) -> NodeHash {
    if left.is_empty() && (right.is_empty() || right.is_leaf()) {
        right
    } else if right.is_empty() && left.is_leaf() {
        left
    } else {
        NodeHash::internal(&left, &right)
    }
}

/// Returns the hash of a leaf.
pub(crate) fn leaf_hash(path: &Path, value: &[u8]) -> NodeHash {
    NodeHash::leaf(path, &ValueHash::of(value))
}

const SUMMARY_BYTES: usize = 40;
