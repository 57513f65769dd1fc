//! Inclusion proofs, which show that an entry is in the log at a given index (RFC 6962, section 2.1.1).

use super::{
    LeafIndex, TreeSize,
    hash::LogHash,
    proof::{LogError, LogProof, climb, climb_border, levels},
};

/// Computes the log's root from an inclusion proof. The log has `size` entries, and `leaf` is the hash of the entry at
/// `index`.
///
/// # Precondition
/// `index < size`, and the proof has exactly the number of hashes these values require.
pub fn root_from_inclusion(
    leaf: &LogHash,
    index: LeafIndex,
    size: TreeSize,
    proof: &LogProof,
) -> Result<LogHash, LogError> {
    if index.0 >= size.0 {
        return Err(LogError::Index);
    }
    let (inner, border) = levels(index.0, size.0);
    if proof.hashes().len() != inner + border {
        return Err(LogError::Length);
    }
    let (inner, border) = proof.hashes().split_at_checked(inner).unwrap_or_default();
    Ok(climb_border(climb(*leaf, inner, index.0), border))
}

/// Checks that the entry with hash `leaf` is at `index` in the log with `root`.
pub fn verify_inclusion(
    leaf: &LogHash,
    index: LeafIndex,
    size: TreeSize,
    proof: &LogProof,
    root: &LogHash,
) -> Result<(), LogError> {
    if root_from_inclusion(leaf, index, size, proof)? == *root { Ok(()) } else { Err(LogError::Root) }
}
