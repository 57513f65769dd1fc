//! Tests of state proofs that falsely claim a key is absent, and of proofs with missing or extra content.

#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic, reason = "tests")]

use medproof_core::{
    encoding::WireFormat,
    state::{InMemoryTree, NodeHash, Path, PathLookupResult, StateProof, StateProofError},
};
use medproof_tests::naive::{LeafMap, NaiveTree, Rng, random_leaves, random_queries};
use std::collections::BTreeSet;

fn tree_of(leaves: &LeafMap) -> InMemoryTree {
    let mut tree = InMemoryTree::new();
    tree.update(leaves.iter().map(|(path, value)| (*path, Some(value.clone()))).collect()).unwrap();
    tree
}

/// Makes `key` look absent: moves its leaf one level down to the wrong side, so that the key's path leads to an empty
/// node.
fn forge_absence(naive: &mut NaiveTree, key: &Path) {
    let (node, depth) = naive.find(key);
    let leaf = std::mem::replace(node, NaiveTree::Empty);
    assert!(matches!(&leaf, NaiveTree::Leaf(path, _) if path == key));
    let children = if key.bit(depth) { (leaf, NaiveTree::Empty) } else { (NaiveTree::Empty, leaf) };
    *node = NaiveTree::Node(Box::new(children));
}

/// Computes the root without checking the tree's shape, as a careless verifier would. A forged tree then has the same
/// root as the honest one.
fn careless_root(naive: &NaiveTree) -> NodeHash {
    NodeHash::from_bytes(naive.root())
}

#[test]
fn absence_forged_in_single_proofs_is_refused() {
    let mut rng = Rng(11);
    let mut refused = 0;
    while refused < 1000 {
        let count = 1 + rng.below(200);
        let leaves = random_leaves(&mut rng, count);
        let root = tree_of(&leaves).root();
        for key in leaves.keys().take(20) {
            let mut naive = NaiveTree::from_leaves(&leaves);
            forge_absence(&mut naive, key);
            assert_eq!(careless_root(&naive), root);
            let forged = StateProof::from_wire(&naive.prove(&[*key])).unwrap();
            assert_eq!(forged.lookup(key), PathLookupResult::Absent);
            assert_eq!(forged.root(), Err(StateProofError::Forged));
            refused += 1;
        }
    }
    println!("state\tforged absence refused, single proofs\t{refused} of {refused}");
}

#[test]
fn absence_forged_in_multiproofs_is_refused() {
    let mut rng = Rng(12);
    let mut refused = 0;
    while refused < 1000 {
        let count = 1 + rng.below(200);
        let leaves = random_leaves(&mut rng, count);
        let root = tree_of(&leaves).root();
        let count = 1 + rng.below(30);
        let mut queried: BTreeSet<Path> = random_queries(&mut rng, &leaves, count).into_iter().collect();
        let key = *leaves.keys().nth(rng.below(leaves.len() as u64) as usize).unwrap();
        let mut naive = NaiveTree::from_leaves(&leaves);
        // Drop the other queried paths that reach the key's leaf, because the forgery moves that leaf.
        let (_, depth) = naive.find(&key);
        queried.retain(|path| !path.shares_prefix(&key, depth));
        queried.insert(key);
        for _ in 0..=rng.below(3) {
            forge_deeper(&mut naive, &key);
        }
        assert_eq!(careless_root(&naive), root);
        let sorted: Vec<Path> = queried.into_iter().collect();
        // A proof with too many levels does not even decode.
        let Ok(forged) = StateProof::from_wire(&naive.prove(&sorted)) else { continue };
        assert_eq!(forged.lookup(&key), PathLookupResult::Absent);
        assert_eq!(forged.root(), Err(StateProofError::Forged));
        refused += 1;
    }
    println!("state\tforged absence refused, multiproofs\t{refused} of {refused}");
}

/// Makes `key` look absent. If an earlier call already did that, moves the empty node at the end of the key's path one
/// level deeper.
fn forge_deeper(naive: &mut NaiveTree, key: &Path) {
    let (node, _) = naive.find(key);
    if matches!(node, NaiveTree::Leaf(_, _)) {
        forge_absence(naive, key);
        return;
    }
    // The key's path already leads to a forged empty node. Replace that node with a pair of empty nodes.
    *node = NaiveTree::Node(Box::new((NaiveTree::Empty, NaiveTree::Empty)));
}

#[test]
fn a_leaf_moved_down_is_refused() {
    let mut rng = Rng(13);
    let mut refused = 0;
    while refused < 1000 {
        let count = 1 + rng.below(100);
        let leaves = random_leaves(&mut rng, count);
        let key = *leaves.keys().nth(rng.below(count.min(leaves.len() as u64)) as usize).unwrap();
        let mut naive = NaiveTree::from_leaves(&leaves);
        let (node, depth) = naive.find(&key);
        let leaf = std::mem::replace(node, NaiveTree::Empty);
        let children = if key.bit(depth) { (NaiveTree::Empty, leaf) } else { (leaf, NaiveTree::Empty) };
        *node = NaiveTree::Node(Box::new(children));
        let moved = StateProof::from_wire(&naive.prove(&[key])).unwrap();
        assert_eq!(moved.root(), Err(StateProofError::Forged));
        refused += 1;
    }
}

#[test]
fn missing_and_superfluous_paths_are_reported() {
    let mut rng = Rng(14);
    let (mut incomplete, mut superfluous) = (0, 0);
    for _ in 0..200 {
        let leaves = random_leaves(&mut rng, 100);
        let tree = tree_of(&leaves);
        let queried = random_queries(&mut rng, &leaves, 20);
        let proof = tree.prove(&queried).unwrap();
        for (left_out, path) in queried.iter().enumerate() {
            let fewer: Vec<Path> =
                queried.iter().enumerate().filter(|(at, _)| *at != left_out).map(|(_, path)| *path).collect();
            // Leave one path out of the list, and check the original proof against the shorter list. `check_exact` must
            // accept the proof only if both lists have the same proof.
            let of_fewer = tree.prove(&fewer).unwrap();
            let exact = proof.check_exact(&fewer);
            assert_eq!(exact.is_ok(), of_fewer == proof);
            superfluous += usize::from(exact == Err(StateProofError::Superfluous));
            match of_fewer.check_exact(&queried) {
                Ok(()) => assert_eq!(of_fewer, proof),
                Err(StateProofError::Incomplete) => {
                    assert_eq!(of_fewer.lookup(path), PathLookupResult::Missing);
                    incomplete += 1;
                }
                Err(StateProofError::Withheld) => assert_eq!(of_fewer.lookup(path), PathLookupResult::Missing),
                Err(other) => panic!("{other}"),
            }
        }
    }
    println!("state\tleft out: incomplete {incomplete}, superfluous {superfluous}");
    assert!(incomplete > 1000 && superfluous > 1000);
}

#[test]
fn queried_leaf_given_only_by_hash_is_withheld() {
    let mut rng = Rng(15);
    let leaves = random_leaves(&mut rng, 50);
    let tree = tree_of(&leaves);
    for present in leaves.keys() {
        // Query an absent path that leads to this leaf, so that the proof includes only the hash of the leaf's value.
        let mut neighbour = *present.as_bytes();
        neighbour[31] ^= 1;
        let neighbour = Path::new(neighbour);
        if leaves.contains_key(&neighbour) {
            continue;
        }
        let proof = tree.prove(&[neighbour]).unwrap();
        assert_eq!(proof.lookup(&neighbour), PathLookupResult::Absent);
        assert_eq!(proof.lookup(present), PathLookupResult::Missing);
        assert_eq!(proof.check_exact(&[neighbour]), Ok(()));
        assert_eq!(proof.check_exact(&[*present]), Err(StateProofError::Withheld));
        assert_eq!(proof.check_exact(&[neighbour, *present]), Err(StateProofError::Withheld));
    }
}
