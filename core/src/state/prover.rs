//! Proof generation for any state tree storage backend.

use super::{
    MAX_ENDS, MAX_SUBTREE_LEAVES,
    end::{ProofTerminalNode, SubtreeLeafIter, TerminalNodeContents, put_leaf},
    fold,
    node::{NodeHash, ValueHash},
    path::{Path, Prefix},
    proof::{BucketProof, StateProof},
    tree::{InMemoryTree, Node},
};
use crate::encoding::{WireFormat, put_count16};
use alloc::vec::Vec;
use core::convert::Infallible;

/// A non-empty subtree of a tree in memory or in a store.
pub trait Subtree: Sized {
    /// The error returned when a node cannot be read.
    type Error;

    /// Splits the subtree at bit `depth`. Returns `None` if it is a single leaf.
    ///
    /// # Precondition
    /// The subtree's root is at `depth`.
    fn fork(&self, depth: usize) -> Result<Option<Fork<Self>>, Self::Error>;

    /// Returns the hash of the subtree.
    ///
    /// # Precondition
    /// The subtree's root is at `depth`.
    fn hash_at(&self, depth: usize) -> Result<NodeHash, Self::Error>;

    /// Returns up to `limit` leaves in ascending order.
    fn leaves(&self, limit: usize) -> Result<Vec<(Path, Vec<u8>)>, Self::Error>;
}

/// The left and right halves of a subtree. An empty half is `None`.
pub type Fork<S> = (Option<S>, Option<S>);

/// Builds the unique minimal proof for the paths `requested`, given in any order, from the tree rooted at `tree`.
///
/// Returns `None` if there are no paths, a leaf is at depth 256, or the proof would have too many terminal nodes or
/// levels (format.md, section 6).
pub fn prove<S: Subtree>(tree: Option<S>, requested: &[Path]) -> Result<Option<StateProof>, S::Error> {
    let bytes = Prover::run(tree, requested.to_vec(), None)?;
    Ok(bytes.and_then(|bytes| StateProof::from_wire(&bytes).ok()))
}

/// Builds the unique minimal proof for all leaves under `bucket` and the paths `requested`.
///
/// Returns `None` in the same cases as [`prove`], or if there are more than 1,024 leaves under `bucket`.
pub fn prove_bucket<S: Subtree>(
    tree: Option<S>,
    bucket: &Prefix,
    requested: &[Path],
) -> Result<Option<BucketProof>, S::Error> {
    let mut paths: Vec<Path> = requested.iter().copied().filter(|path| !bucket.contains(path)).collect();
    paths.push(*bucket.first());
    let bytes = Prover::run(tree, paths, Some(bucket))?;
    Ok(bytes.and_then(|bytes| BucketProof::from_wire(&bytes).ok()))
}

/// Computes the root hash of a subtree that holds exactly these leaves. `depth` is the depth of the subtree's root.
///
/// # Precondition
/// The leaves ascend strictly and share their first `depth` bits.
pub fn complete_root(leaves: &[(Path, NodeHash)], depth: usize) -> NodeHash {
    fold::complete_root(leaves, depth)
}

impl InMemoryTree {
    /// Builds the unique minimal proof for the paths `requested`, given in any order.
    ///
    /// Returns `None` if there are no paths, a leaf is at depth 256, or the proof would have too many terminal nodes or
    /// levels (format.md, section 6).
    pub fn prove(&self, requested: &[Path]) -> Option<StateProof> {
        let Ok(proof) = prove(self.top(), requested);
        proof
    }

    /// Builds the unique minimal proof for all leaves under `bucket` and the paths `requested`.
    ///
    /// Returns `None` in the same cases as [`prove`](Self::prove), or if there are more than 1,024 leaves under
    /// `bucket`.
    pub fn prove_bucket(&self, bucket: &Prefix, requested: &[Path]) -> Option<BucketProof> {
        let Ok(proof) = prove_bucket(self.top(), bucket, requested);
        proof
    }
}

impl Subtree for &Node {
    type Error = Infallible;

    fn fork(&self, depth: usize) -> Result<Option<Fork<Self>>, Infallible> {
        let Node::Branch(branch) = self else { return Ok(None) };
        Ok(Some(if branch.depth == depth {
            (Some(branch.child(false)), Some(branch.child(true)))
        } else if branch.path.bit(depth) {
            (None, Some(self))
        } else {
            (Some(self), None)
        }))
    }

    fn hash_at(&self, depth: usize) -> Result<NodeHash, Infallible> {
        Ok(Node::hash_at(self, depth))
    }

    fn leaves(&self, limit: usize) -> Result<Vec<(Path, Vec<u8>)>, Infallible> {
        let mut leaves = Vec::new();
        self.for_each_leaf(&mut |leaf| {
            if leaves.len() < limit {
                leaves.push((leaf.path, leaf.value.clone()));
            }
        });
        Ok(leaves)
    }
}

/// A subtree still to be visited, with its depth and the requested paths in it.
type PendingSubtree<'a, S> = (Option<S>, usize, &'a [Path]);

/// The reason a walk ended early: a proof limit or a storage error.
enum WalkError<E> {
    Limit,
    Tree(E),
}

impl<E> From<E> for WalkError<E> {
    fn from(error: E) -> Self {
        Self::Tree(error)
    }
}

#[derive(Default)]
struct Prover<'a> {
    bucket: Option<&'a Prefix>,
    count: usize,
    ends: Vec<u8>,
    bits: Vec<bool>,
    siblings: Vec<u8>,
}

impl<'a> Prover<'a> {
    fn run<S: Subtree>(
        tree: Option<S>,
        mut requested: Vec<Path>,
        bucket: Option<&'a Prefix>,
    ) -> Result<Option<Vec<u8>>, S::Error> {
        if requested.is_empty() {
            return Ok(None);
        }
        requested.sort_unstable();
        requested.dedup();
        let mut prover = Prover { bucket, ..Prover::default() };
        let mut open: Vec<PendingSubtree<'_, S>> = alloc::vec![(tree, 0, &requested)];
        while let Some((node, depth, requested)) = open.pop() {
            match prover.walk(node, depth, requested, &mut open) {
                Ok(()) => {}
                Err(WalkError::Limit) => return Ok(None),
                Err(WalkError::Tree(error)) => return Err(error),
            }
        }
        Ok((prover.count <= MAX_ENDS).then(|| prover.finish()))
    }

    /// Descends to the next terminal node. Where the requested paths diverge, it goes left and pushes the right side
    /// onto `open`.
    fn walk<'b, S: Subtree>(
        &mut self,
        mut node: Option<S>,
        mut depth: usize,
        mut requested: &'b [Path],
        open: &mut Vec<PendingSubtree<'b, S>>,
    ) -> Result<(), WalkError<S::Error>> {
        while let Some(subtree) = &node
            && !self.is_bucket(depth, requested)
            && let Some((left, right)) = subtree.fork(depth)?
        {
            let (requested_left, requested_right) =
                requested.split_at(requested.partition_point(|path| !path.bit(depth)));
            depth += 1;
            (node, requested) = match (requested_left, requested_right) {
                ([], _) => {
                    self.sibling(left, depth)?;
                    (right, requested_right)
                }
                (_, []) => {
                    self.sibling(right, depth)?;
                    (left, requested_left)
                }
                _ => {
                    open.push((right, depth, requested_right));
                    (left, requested_left)
                }
            };
        }
        self.add_terminal_node(node, depth, requested)
    }

    fn is_bucket(&self, depth: usize, requested: &[Path]) -> bool {
        self.bucket.is_some_and(|bucket| {
            depth == usize::from(bucket.len_bits()) && requested.first().is_some_and(|path| bucket.contains(path))
        })
    }

    fn sibling<S: Subtree>(&mut self, node: Option<S>, depth: usize) -> Result<(), S::Error> {
        self.bits.push(node.is_some());
        if let Some(node) = node {
            self.siblings.extend_from_slice(node.hash_at(depth)?.as_bytes());
        }
        Ok(())
    }

    fn add_terminal_node<S: Subtree>(
        &mut self,
        node: Option<S>,
        depth: usize,
        requested: &[Path],
    ) -> Result<(), WalkError<S::Error>> {
        self.count += 1;
        let depth_bits = u8::try_from(depth).map_err(|_| WalkError::Limit)?;
        let leaves = match node {
            Some(node) => node.leaves(MAX_SUBTREE_LEAVES + 1)?,
            None => Vec::new(),
        };
        if leaves.len() > MAX_SUBTREE_LEAVES {
            return Err(WalkError::Limit);
        }
        let first = *requested.first().ok_or(WalkError::Limit)?;
        let mut subtree = Vec::new();
        let (path, terminal) = match leaves.as_slice() {
            [] => (first, TerminalNodeContents::Nothing),
            [(path, value)] => (*path, self.leaf(path, value, requested)),
            many => {
                many.iter().for_each(|(path, value)| put_leaf(&mut subtree, path, value));
                (first, TerminalNodeContents::Subtree(SubtreeLeafIter::encoded(&subtree, many.len())))
            }
        };
        ProofTerminalNode { path, depth_bits, terminal }.put(&mut self.ends);
        Ok(())
    }

    fn leaf<'b>(&self, path: &Path, value: &'b [u8], requested: &[Path]) -> TerminalNodeContents<'b> {
        let in_bucket = self.bucket.is_some_and(|bucket| bucket.contains(path));
        if in_bucket || requested.contains(path) {
            TerminalNodeContents::Leaf(value)
        } else {
            TerminalNodeContents::Other(ValueHash::of(value))
        }
    }

    fn finish(self) -> Vec<u8> {
        let mut out = Vec::new();
        put_count16(&mut out, self.count);
        out.extend_from_slice(&self.ends);
        out.extend(self.bits.chunks(8).map(|bits| {
            let byte = bits.iter().fold(0_u8, |byte, bit| byte << 1 | u8::from(*bit));
            byte << (8 - bits.len())
        }));
        out.extend_from_slice(&self.siblings);
        out
    }
}
