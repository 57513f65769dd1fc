//! A part: all leaves of the list under one prefix. It is a [`BucketProof`] without the paths, which the values determine.
//!
//! ```text
//! part = prefix (4..=64 bits) ‖ count u16 ‖ count × value bytes16 ‖ rest bytes16
//! rest = bitmap and siblings, or the whole bucket proof if the prefix has fewer than two leaves and the count is 0
//! ```

use super::list_prefix;
use crate::{
    encoding::{DecodeError, Reader, WireFormat, put, put_bytes16, put_count16},
    facts::ProofCoverageError,
    leaf::{Leaf, LeafError, LeafPathBuilder, SafetySlice},
    state::{BucketProof, MAX_SUBTREE_LEAVES, MAX_VALUE_BYTES, NodeHash, Path, Prefix},
    trust_error::{BoxedTrustError, TrustError},
};
use alloc::vec::Vec;
use core::ops::Range;

/// A verified part.
pub(super) struct Part {
    /// The first 64 bits of the paths that it covers.
    pub(super) span: Range<u64>,
    pub(super) leaves: Vec<(Path, Leaf)>,
}

impl Part {
    /// Reads one part, and checks that it has exactly the leaves of the tree with this `root`.
    pub(super) fn verify(
        reader: &mut Reader<'_>,
        paths: &LeafPathBuilder<'_>,
        root: &NodeHash,
    ) -> Result<Self, BoxedTrustError> {
        let prefix = Prefix::get(reader)?;
        let list = list_prefix();
        reader.require((list.len_bits()..=MAX_BITS).contains(&prefix.len_bits()), DecodeError::Bounds);
        reader.require(list.contains(prefix.first()), DecodeError::Value);
        let count = reader.count16(0..=MAX_SUBTREE_LEAVES, 2)?;
        let mut bytes = if count == 0 { Vec::new() } else { subtree_head(&prefix, count) };
        let mut leaves = Vec::new();
        for _ in 0..count {
            let value = reader.bytes16(1..=MAX_VALUE_BYTES)?;
            let (path, leaf) = locate(paths, value)?;
            path.put(&mut bytes);
            put_bytes16(&mut bytes, value);
            leaves.push((path, leaf));
        }
        put(&mut bytes, reader.bytes16(0..=u16::MAX.into())?);
        let proof = BucketProof::from_wire(&bytes)?;
        proof.as_state_proof().verify_root(root).map_err(TrustError::State)?;
        proof.check_exact(&prefix, &[]).map_err(TrustError::State)?;
        for (path, value) in proof.as_state_proof().leaves().filter(|_| count == 0) {
            let found = locate(paths, value)?;
            if found.0 != path || !leaves.is_empty() {
                return Err(DecodeError::Value.into());
            }
            leaves.push(found);
        }
        Ok(Self { span: span(&prefix), leaves })
    }
}

/// Encodes the parts of the `wanted` slices in ascending order, given a prover of buckets. It starts no slice after
/// `max_leaves` leaves, so the client may have to ask for the rest.
///
/// Returns `None` if a slice exceeds the limits of the format.
#[cfg(feature = "prove")]
pub fn prove_slices<E>(
    wanted: &[SafetySlice],
    max_leaves: usize,
    mut prove: impl FnMut(&Prefix) -> Result<Option<BucketProof>, E>,
) -> Result<Option<Vec<u8>>, E> {
    let mut out = Vec::new();
    let mut count = 0;
    let mut open = Vec::from([list_prefix()]);
    while let Some(prefix) = open.pop() {
        let bits = prefix.len_bits();
        let first = SafetySlice::of(prefix.first()).0;
        let slices = || (first..=u8::MAX).take(1 << SafetySlice::PREFIX_BITS.saturating_sub(bits)).map(SafetySlice);
        if (count >= max_leaves && bits <= SafetySlice::PREFIX_BITS) || !slices().any(|it| wanted.contains(&it)) {
            continue;
        }
        if slices().all(|it| wanted.contains(&it))
            && let Some(proof) = prove(&prefix)?
        {
            count += put_part(&mut out, &prefix, &proof);
        } else if bits < MAX_BITS {
            let Range { start, end } = span(&prefix);
            open.extend([start.midpoint(end), start].map(|half| {
                let mut path = [0; 32];
                path[..8].copy_from_slice(&half.to_be_bytes());
                Prefix::new(&Path::new(path), bits + 1)
            }));
        } else {
            return Ok(None);
        }
        if out.len() > super::SafetyProof::MAX_PARTS_BYTES {
            return Ok(None);
        }
    }
    Ok(Some(out))
}

/// Appends a part, and returns its count.
#[cfg(feature = "prove")]
fn put_part(out: &mut Vec<u8>, prefix: &Prefix, proof: &BucketProof) -> usize {
    let state = proof.as_state_proof();
    let count = Some(state.leaves().count()).filter(|count| *count > 1).unwrap_or(0);
    prefix.put(out);
    put_count16(out, count);
    state.leaves().take(count).for_each(|(_, value)| put_bytes16(out, value));
    put_bytes16(out, &if count == 0 { proof.to_wire() } else { state.siblings_bytes().to_vec() });
    count
}

/// Returns the first 64 bits of the paths in a slice.
pub(super) fn slice_span(slice: SafetySlice) -> Range<u64> {
    span(&slice.prefix())
}

pub(super) fn decode_leaf(value: &[u8]) -> Result<Leaf, ProofCoverageError> {
    Leaf::from_value(value).map_err(|error| match error {
        LeafError::Newer => ProofCoverageError::Newer,
        LeafError::Malformed(error) => ProofCoverageError::Leaf(error),
    })
}

/// Decodes a leaf of the list, and derives its path.
fn locate(paths: &LeafPathBuilder<'_>, value: &[u8]) -> Result<(Path, Leaf), ProofCoverageError> {
    let leaf = decode_leaf(value)?;
    match &leaf {
        Leaf::SafetyEntry(entry) => Ok((paths.safety_entry(&entry.key), leaf)),
        Leaf::SafetyAlias(alias, _) => Ok((paths.safety_alias(alias), leaf)),
        Leaf::SafetyName(product, _) => Ok((paths.safety_name(product), leaf)),
        _ => Err(ProofCoverageError::LeafType),
    }
}

/// Encodes the start of a state proof whose only end is a subtree.
fn subtree_head(prefix: &Prefix, count: usize) -> Vec<u8> {
    let mut bytes = Vec::from([0, 1, 3]);
    prefix.put(&mut bytes);
    put_count16(&mut bytes, count);
    bytes
}

/// Returns the first 64 bits of the paths under a prefix, which must be in the list and no longer than that.
fn span(prefix: &Prefix) -> Range<u64> {
    let start = u64::from_be_bytes(prefix.first().as_bytes().first_chunk().copied().unwrap_or_default());
    start..start + (1 << (MAX_BITS - prefix.len_bits()))
}

const MAX_BITS: u8 = 64;
