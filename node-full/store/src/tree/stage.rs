//! Computes the state after a block without writing it.

use super::{
    BUCKET_LEAVES,
    key::NodeKey,
    node::{SubtreeSummary, TreeNode, leaf_hash},
    read::{LayeredTree, LeafRow, StateTreeReader},
};
use crate::error::{BlockError, StoreError};
use medproof_core::state::{MAX_VALUE_BYTES, NodeHash, Path, complete_root};
use std::{collections::BTreeMap, thread};

/// Leaf changes and the tree updates that result from them.
///
/// The changes record their base state and can only be committed on top of that state.
#[derive(Clone, Debug)]
pub struct StagedChanges {
    pub(crate) base: SubtreeSummary,
    pub(crate) root: SubtreeSummary,
    pub(crate) leaves: BTreeMap<Path, Option<Vec<u8>>>,
    pub(crate) nodes: BTreeMap<NodeKey, Option<TreeNode>>,
}

impl StagedChanges {
    /// Returns the state root after the changes.
    pub const fn state_root(&self) -> NodeHash {
        self.root.hash
    }

    /// Returns the number of leaves after the changes.
    pub const fn leaf_count(&self) -> u64 {
        self.root.leaves
    }

    /// Returns a leaf's new value: `Some(None)` if it is removed, or `None` if it is unchanged.
    pub fn change(&self, path: &Path) -> Option<Option<&[u8]>> {
        self.leaves.get(path).map(Option::as_deref)
    }
}

/// Computes the state that results from applying `changes` to `tree`. A `None` value removes a leaf.
pub(crate) fn stage(
    tree: &dyn StateTreeReader,
    changes: &BTreeMap<Path, Option<Vec<u8>>>,
) -> Result<StagedChanges, StoreError> {
    let fits = |value: &Vec<u8>| (1..=MAX_VALUE_BYTES).contains(&value.len());
    if !changes.values().flatten().all(fits) {
        return Err(StoreError::Block(BlockError::Value));
    }
    let sorted: Vec<LeafChange<'_>> = changes.iter().map(|(path, value)| (path, value.as_deref())).collect();
    let base = tree.root();
    let (root, writes) = TreeUpdater { tree }.subtree(NodeKey::ROOT, base, &sorted)?;
    Ok(StagedChanges { base, root, leaves: changes.clone(), nodes: writes.into_iter().collect() })
}

/// Like [`stage`], but first applies the staged changes in `below` to `tree`, oldest first.
pub(crate) fn stage_on(
    tree: &dyn StateTreeReader,
    below: &[&StagedChanges],
    changes: &BTreeMap<Path, Option<Vec<u8>>>,
) -> Result<StagedChanges, StoreError> {
    let Some((first, rest)) = below.split_first() else { return stage(tree, changes) };
    if first.base != tree.root() {
        return Err(StoreError::Block(BlockError::Staged));
    }
    stage_on(&LayeredTree { below: tree, top: first }, rest, changes)
}

/// A leaf's path and its new value, or `None` to remove the leaf.
type LeafChange<'a> = (&'a Path, Option<&'a [u8]>);

/// Node rows to write or remove.
type NodeWrites = Vec<(NodeKey, Option<TreeNode>)>;

#[derive(Clone, Copy)]
struct TreeUpdater<'a> {
    tree: &'a dyn StateTreeReader,
}

impl TreeUpdater<'_> {
    fn subtree(
        self,
        key: NodeKey,
        old: SubtreeSummary,
        changes: &[LeafChange<'_>],
    ) -> Result<(SubtreeSummary, NodeWrites), StoreError> {
        if changes.is_empty() {
            return Ok((old, Vec::new()));
        }
        if old.leaves <= BUCKET_LEAVES {
            let leaves = if old.leaves == 0 { Vec::new() } else { self.tree.leaves(&key)? };
            return Ok(build_subtree(key, &merged(&leaves, changes)));
        }
        let mut node = self.tree.node(&key)?;
        let mut writes = self.children(key, &mut node, changes)?;
        let summary = node.summary();
        writes.push((key, (summary.leaves > BUCKET_LEAVES).then_some(node)));
        Ok((summary, writes))
    }

    fn children(self, key: NodeKey, node: &mut TreeNode, changes: &[LeafChange<'_>]) -> Result<NodeWrites, StoreError> {
        let jobs = jobs(key, changes);
        let done = if jobs.len() > 1 && changes.len() >= PARALLEL_CHANGES {
            self.run_in_parallel(key, node, &jobs)?
        } else {
            self.run_sequentially(key, node, &jobs)?
        };
        let mut writes = Vec::new();
        for (nibble, summary, more) in done {
            if let Some(child) = node.0.get_mut(usize::from(nibble)) {
                *child = summary;
            }
            writes.extend(more);
        }
        Ok(writes)
    }

    fn run_sequentially(
        self,
        key: NodeKey,
        node: &TreeNode,
        jobs: &[ChildJob<'_, '_>],
    ) -> Result<Vec<ChildResult>, StoreError> {
        let run = |(nibble, changes): &ChildJob<'_, '_>| {
            let old = node.0.get(usize::from(*nibble)).copied().unwrap_or(SubtreeSummary::EMPTY);
            let (summary, writes) = self.subtree(key.child(*nibble), old, changes)?;
            Ok((*nibble, summary, writes))
        };
        jobs.iter().map(run).collect()
    }

    fn run_in_parallel(
        self,
        key: NodeKey,
        node: &TreeNode,
        jobs: &[ChildJob<'_, '_>],
    ) -> Result<Vec<ChildResult>, StoreError> {
        let (left, right) = jobs.split_at(jobs.len() / 2);
        thread::scope(|scope| {
            let right = scope.spawn(|| self.run_sequentially(key, node, right));
            let mut done = self.run_sequentially(key, node, left)?;
            done.extend(right.join().map_err(|_| StoreError::Stopped)??);
            Ok(done)
        })
    }
}

/// A child's nibble and the leaf changes in that child's subtree.
type ChildJob<'a, 'b> = (u8, &'a [LeafChange<'b>]);

/// A child's nibble, its new summary and the row writes below it.
type ChildResult = (u8, SubtreeSummary, NodeWrites);

fn jobs<'a, 'b>(key: NodeKey, changes: &'a [LeafChange<'b>]) -> Vec<ChildJob<'a, 'b>> {
    let nibble = |change: &LeafChange<'_>| key.next_nibble(change.0);
    let groups = changes.chunk_by(|one, other| nibble(one) == nibble(other));
    groups.filter_map(|group| Some((nibble(group.first()?), group))).collect()
}

/// Applies the changes to a bucket's leaves and hashes the result.
fn merged(leaves: &[LeafRow], changes: &[LeafChange<'_>]) -> Vec<(Path, NodeHash)> {
    let mut out = Vec::with_capacity(leaves.len() + changes.len());
    let mut leaves = leaves.iter().peekable();
    for (path, value) in changes {
        while let Some((before, value)) = leaves.next_if(|(leaf, _)| leaf < path) {
            out.push((*before, leaf_hash(before, value)));
        }
        leaves.next_if(|(leaf, _)| leaf == *path);
        if let Some(value) = value {
            out.push((**path, leaf_hash(path, value)));
        }
    }
    out.extend(leaves.map(|(path, value)| (*path, leaf_hash(path, value))));
    out
}

/// Builds a subtree from these leaves and returns its summary and node rows.
fn build_subtree(key: NodeKey, leaves: &[(Path, NodeHash)]) -> (SubtreeSummary, NodeWrites) {
    let count = leaves.len() as u64;
    if count <= BUCKET_LEAVES {
        return (SubtreeSummary { hash: complete_root(leaves, key.depth()), leaves: count }, Vec::new());
    }
    let mut node = TreeNode::EMPTY;
    let mut writes = Vec::new();
    for group in leaves.chunk_by(|one, other| key.next_nibble(&one.0) == key.next_nibble(&other.0)) {
        let nibble = group.first().map_or(0, |(path, _)| key.next_nibble(path));
        let (summary, more) = build_subtree(key.child(nibble), group);
        if let Some(child) = node.0.get_mut(usize::from(nibble)) {
            *child = summary;
        }
        writes.extend(more);
    }
    let summary = node.summary();
    writes.push((key, Some(node)));
    (summary, writes)
}

/// Minimum number of changes that makes a second thread worthwhile.
const PARALLEL_CHANGES: usize = 512;
