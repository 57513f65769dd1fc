//! Checks that a proof covers exactly the requested paths.

use super::{
    end::{ProofTerminalNode, TerminalNodeContents},
    error::StateProofError,
    path::{Path, Prefix},
    proof::{BucketProof, StateProof},
};
use alloc::vec;

impl StateProof {
    /// Checks that the proof covers every requested path and has no unneeded terminal nodes.
    ///
    /// A leaf with its value is needed if its own path was requested. An empty node or a hash-only leaf is needed if a
    /// requested path is under its prefix. `requested` may be unsorted and may contain duplicates.
    pub fn check_exact(&self, requested: &[Path]) -> Result<(), StateProofError> {
        check(self, None, requested)
    }
}

impl BucketProof {
    /// Checks that the proof contains all leaves under `bucket`, covers every requested path, and has no unneeded
    /// terminal nodes.
    ///
    /// Two or more leaves under `bucket` must form a subtree with exactly that prefix. If there is one leaf or none,
    /// the proof uses an ordinary terminal node, whose prefix may be shorter than `bucket`.
    pub fn check_exact(&self, bucket: &Prefix, requested: &[Path]) -> Result<(), StateProofError> {
        check(&self.0, Some(bucket), requested)
    }
}

fn check(proof: &StateProof, bucket: Option<&Prefix>, requested: &[Path]) -> Result<(), StateProofError> {
    let mut used = vec![false; proof.end_count()];
    for path in bucket.map(Prefix::first).into_iter().chain(requested) {
        let (index, end) = proof.covering(path).ok_or(StateProofError::Incomplete)?;
        if matches!(end.terminal, TerminalNodeContents::Other(_)) && end.path == *path {
            return Err(StateProofError::Withheld);
        }
        if let Some(used) = used.get_mut(index) {
            *used |= !matches!(end.terminal, TerminalNodeContents::Leaf(_)) || end.path == *path;
        }
    }
    for (end, used) in proof.ends().zip(used) {
        let used = match bucket {
            Some(bucket) => check_bucket(&end, bucket)? || used,
            None => used,
        };
        if !used {
            return Err(StateProofError::Superfluous);
        }
    }
    Ok(())
}

/// Returns true if the terminal node `end` is needed because it covers the whole of `bucket`.
fn check_bucket(end: &ProofTerminalNode<'_>, bucket: &Prefix) -> Result<bool, StateProofError> {
    let prefix = end.prefix();
    if prefix.len_bits() > bucket.len_bits() && bucket.contains(&end.path) {
        return Err(StateProofError::Incomplete);
    }
    let inside = prefix.contains(bucket.first());
    match end.terminal {
        TerminalNodeContents::Subtree(_) if prefix != *bucket => Err(StateProofError::Superfluous),
        TerminalNodeContents::Other(_) if inside && bucket.contains(&end.path) => Err(StateProofError::Withheld),
        TerminalNodeContents::Leaf(_) => Ok(inside && bucket.contains(&end.path)),
        _ => Ok(inside),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        encoding::WireFormat,
        state::{NodeHash, PathLookupResult, ValueHash},
    };
    use alloc::vec::Vec;

    const LEFT: Path = Path::new([0x44; 32]);
    const ABSENT: Path = Path::new([0x88; 32]);
    const RIGHT: Path = Path::new([0x99; 32]);

    /// Builds a proof with the leaf `c` at `LEFT` and a hash-only leaf at `RIGHT`, both at depth 1.
    fn proof() -> StateProof {
        let mut bytes = Vec::from([0, 2, 1, 1]);
        LEFT.put(&mut bytes);
        bytes.extend([0, 1, b'c', 2, 1]);
        RIGHT.put(&mut bytes);
        bytes.extend(ValueHash::of(b"b").as_bytes());
        StateProof::from_wire(&bytes).unwrap_or_else(|error| unreachable!("{error}"))
    }

    #[test]
    fn the_root_is_that_of_two_leaves() {
        let leaf = |path: &Path, value: &[u8]| NodeHash::leaf(path, &ValueHash::of(value));
        let root = NodeHash::internal(&leaf(&LEFT, b"c"), &leaf(&RIGHT, b"b"));
        assert_eq!(proof().verify_root(&root), Ok(()));
        assert_eq!(proof().verify_root(&NodeHash::EMPTY), Err(StateProofError::Root));
    }

    #[test]
    fn a_path_is_present_absent_or_missing() {
        let proof = proof();
        assert_eq!(proof.lookup(&LEFT), PathLookupResult::Present(b"c"));
        assert_eq!(proof.lookup(&ABSENT), PathLookupResult::Absent);
        assert_eq!(proof.lookup(&Path::new([0; 32])), PathLookupResult::Absent);
        assert_eq!(proof.lookup(&RIGHT), PathLookupResult::Missing);
    }

    #[test]
    fn each_end_is_needed_and_each_path_answered() {
        let proof = proof();
        assert_eq!(proof.check_exact(&[LEFT, ABSENT]), Ok(()));
        assert_eq!(proof.check_exact(&[ABSENT, LEFT, Path::new([0; 32])]), Ok(()));
        assert_eq!(proof.check_exact(&[LEFT]), Err(StateProofError::Superfluous));
        assert_eq!(proof.check_exact(&[ABSENT]), Err(StateProofError::Superfluous));
        assert_eq!(proof.check_exact(&[LEFT, RIGHT]), Err(StateProofError::Withheld));
    }

    #[test]
    fn a_path_under_no_end_is_incomplete() {
        let mut bytes = Vec::from([0, 1, 0, 1, 0, 0x80]);
        bytes.extend([0x7f; 32]);
        let nothing = StateProof::from_wire(&bytes).unwrap_or_else(|error| unreachable!("{error}"));
        assert_eq!(nothing.check_exact(&[LEFT]), Ok(()));
        assert_eq!(nothing.check_exact(&[LEFT, RIGHT]), Err(StateProofError::Incomplete));
        assert_eq!(nothing.lookup(&RIGHT), PathLookupResult::Missing);
    }
}
