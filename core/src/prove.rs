//! Proof generation for test vectors and tests, and the reference implementation for the node's prover.
//!
//! The prover uses the same derivation as the verifier ([`crate::facts::derive`]), so both agree on the required
//! leaves.

use crate::{
    bucket::Bucket,
    certificate::Certificate,
    encoding::DecodeError,
    facts::{Found, LeafSource, LedgerDataForScan, ProofCoverageError, UncoveredPathError, derive, derive_pack},
    handover::ValidatorSetChange,
    header::Header,
    identity::ProductCode,
    leaf::LeafPathBuilder,
    proof::{LookupKey, Proof},
    scan::ScanInterpretation,
    state::{InMemoryTree, Path, Prefix},
    verdict::{BlockHeightAndTime, Policy, Verdict, VerifiedLedgerData, judge},
};
use alloc::{collections::BTreeSet, vec::Vec};

pub use crate::client::scan_keys;

/// An error in building a proof.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ProveError {
    /// The tree's leaves are inconsistent.
    Leaves(ProofCoverageError),
    /// There are too many paths for one proof.
    TooMany,
    /// The parts do not form a valid proof.
    Parts(DecodeError),
}

impl core::fmt::Display for ProveError {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        match self {
            Self::Leaves(gap) => write!(f, "the leaves do not hang together: {gap}"),
            Self::TooMany => f.write_str("more paths than one proof may have"),
            Self::Parts(error) => write!(f, "the parts make no proof: {error}"),
        }
    }
}

impl core::error::Error for ProveError {}

/// Computes a verdict directly from the ledger state at `header`. This is for nodes, which trust their own state and
/// need no proof.
pub fn judge_own(reading: &ScanInterpretation, facts: LedgerDataForScan, header: &Header, policy: &Policy) -> Verdict {
    let as_of = BlockHeightAndTime { height: header.height(), time: header.time() };
    let checked = VerifiedLedgerData { facts, as_of, newest: as_of.time, is_older: false, is_superseded: false };
    judge(reading, &checked, as_of.time, policy)
}

/// Returns every path a verifier will look up. `questions` holds the keys of each scan.
pub fn required_paths(
    paths: &LeafPathBuilder<'_>,
    tree: &InMemoryTree,
    questions: &[Vec<LookupKey>],
) -> Result<BTreeSet<Path>, ProofCoverageError> {
    let mut required = RecordingSource { tree, paths: BTreeSet::new() };
    questions.iter().try_for_each(|keys| derive(paths, keys, &mut required).map(|_| ()))?;
    Ok(required.paths)
}

/// Builds a proof against `header`, whose state is `tree`. `questions` holds the keys of each scan.
pub fn prove(
    tree: &InMemoryTree,
    questions: &[Vec<LookupKey>],
    hand_overs: Vec<ValidatorSetChange>,
    header: &Header,
    certificate: &Certificate,
) -> Result<Proof, ProveError> {
    let paths = LeafPathBuilder::new(header.chain_id());
    let required = required_paths(&paths, tree, questions).map_err(ProveError::Leaves)?;
    let required: Vec<Path> = required.into_iter().collect();
    let state = tree.prove(&required).ok_or(ProveError::TooMany)?;
    let keys: BTreeSet<LookupKey> = questions.iter().flatten().cloned().collect();
    let keys = keys.into_iter().collect();
    Proof::new(keys, hand_overs, header.clone(), certificate.clone(), state).map_err(ProveError::Parts)
}

/// Builds the bucket of all packs of `product` (a canonical code) whose paths start with `prefix`.
pub fn prove_bucket(
    tree: &InMemoryTree,
    product: &ProductCode,
    prefix: Prefix,
    header: &Header,
    certificate: &Certificate,
) -> Result<Bucket, ProveError> {
    let paths = LeafPathBuilder::new(header.chain_id());
    let mut required = RecordingSource { tree, paths: BTreeSet::new() };
    derive(&paths, &[LookupKey::Product(product.clone())], &mut required).map_err(ProveError::Leaves)?;
    let whole = tree.prove_bucket(&prefix, &[]).ok_or(ProveError::TooMany)?;
    for (path, value) in whole.as_state_proof().leaves().filter(|(path, _)| prefix.contains(path)) {
        let value = tree.get(&path).unwrap_or(value);
        derive_pack(&paths, &path, value, &mut required).map_err(ProveError::Leaves)?;
    }
    let required: Vec<Path> = required.paths.into_iter().collect();
    Ok(Bucket {
        product: product.clone(),
        prefix,
        hand_overs: Vec::new(),
        header: header.clone(),
        certificate: certificate.clone(),
        state: tree.prove_bucket(&prefix, &required).ok_or(ProveError::TooMany)?,
    })
}

struct RecordingSource<'a> {
    tree: &'a InMemoryTree,
    paths: BTreeSet<Path>,
}

impl<'a> LeafSource<'a> for RecordingSource<'a> {
    fn find(&mut self, path: &Path) -> Result<Found<'a>, UncoveredPathError> {
        self.paths.insert(*path);
        Ok(self.tree.get(path))
    }
}
