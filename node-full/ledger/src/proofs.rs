//! Builds proofs for client queries against the newest header.

use crate::chain::{chain_id, tip};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    bucket::{Bucket, MAX_BITS, MIN_BITS},
    certificate::Certificate,
    client::{ConsistencyProof, Update, scan_keys},
    encoding::DecodeError,
    facts::{Found, LeafSource, LedgerDataForScan, ProofCoverageError, UncoveredPathError, derive, derive_pack},
    handover::{MAX_HAND_OVERS, ValidatorSetChange},
    header::{Header, Height},
    identity::ProductCode,
    leaf::{LeafPathBuilder, SafetySlice},
    log::TreeSize,
    proof::{LookupKey, MAX_KEYS, Proof},
    safety::{SafetyProof, prove_slices},
    scan::{ParseMode, Scan, parse},
    state::{BucketProof, Path, Prefix},
};
use medproof_store::{StoreError, StoreView};
use std::collections::BTreeSet;
use typed_arena::Arena;

/// Parses a scanned code and returns the keys to prove.
///
/// If the code can be parsed in several ways, uses the interpretation that needed no repairs, because older clients
/// know only that one. Newer clients request [each interpretation separately](medproof_core::plain::scan_codes).
pub fn keys_for_scan(scan: &str) -> Result<Vec<LookupKey>> {
    match parse(scan, ParseMode::Tolerant) {
        Scan::Read(reading) => Ok(scan_keys(&reading)),
        Scan::Ambiguous(readings) => match readings.first() {
            Some(reading) if reading.repairs.is_empty() => Ok(scan_keys(reading)),
            _ => Err(NodeError::new(Code::ScanAmbiguous)),
        },
        Scan::Unreadable(error) => Err(NodeError::new(error)),
        _ => Err(NodeError::new(Code::ScanUnreadable)),
    }
}

/// Rejects a request with too many scans. Call this before parsing any of them.
pub fn check_scan_count(count: usize) -> Result {
    if count > MAX_KEYS { Err(NodeError::new(Code::ProofKeys).with("most", MAX_KEYS)) } else { Ok(()) }
}

/// Builds one proof for several scanned codes. `key_sets` has the keys of each code, and `known_height` is the height
/// of the client's newest header.
pub fn prove(view: &StoreView, key_sets: &[Vec<LookupKey>], known_height: Option<Height>) -> Result<Proof> {
    let keys: BTreeSet<LookupKey> = key_sets.iter().flatten().cloned().collect();
    if keys.is_empty() || keys.len() > MAX_KEYS {
        return Err(NodeError::new(Code::ProofKeys).with("most", MAX_KEYS));
    }
    let (paths, values) = (LeafPathBuilder::new(chain_id(view)), Arena::new());
    let mut proof_paths = RecordingSource::new(view, &values);
    for keys in key_sets {
        let derived = derive(&paths, keys, &mut proof_paths);
        proof_paths.check(derived)?;
    }
    let proof_paths: Vec<Path> = proof_paths.paths.into_iter().collect();
    let state = view.prove(&proof_paths)?.ok_or_else(|| NodeError::new(Code::ProofSize))?;
    let (hand_overs, (header, certificate)) = (hand_overs(view, known_height)?, newest(view)?);
    Proof::new(keys.into_iter().collect(), hand_overs, header, certificate, state).map_err(malformed)
}

/// Looks up the keys of one parsed scan in the newest state, without building a proof.
pub fn facts(view: &StoreView, keys: &[LookupKey]) -> Result<LedgerDataForScan> {
    let (paths, values) = (LeafPathBuilder::new(chain_id(view)), Arena::new());
    let mut source = RecordingSource::new(view, &values);
    let derived = derive(&paths, keys, &mut source);
    source.check(derived)
}

/// Builds a proof for a bucket: all packs of `product` (a canonical code) whose paths start with `prefix`. A client
/// requests a bucket so that the node cannot tell which pack it scanned.
///
/// Fails if the product's serials are guessable, or if the bucket is larger than is needed to hide one pack. In the
/// second case, the error gives the prefix length in bits to retry with.
pub fn bucket(view: &StoreView, product: &ProductCode, prefix: Prefix, known_height: Option<Height>) -> Result<Bucket> {
    let (paths, values) = (LeafPathBuilder::new(chain_id(view)), Arena::new());
    let mut proof_paths = RecordingSource::new(view, &values);
    let derived = derive(&paths, &[LookupKey::Product(product.clone())], &mut proof_paths);
    proof_paths.check(derived)?;
    let whole = view.prove_bucket(&prefix, &[])?.filter(|whole| packs_in(whole, &prefix) <= 2 * ANONYMITY_SET_SIZE);
    let Some(whole) = whole else { return Err(too_large(suggested_bits(view, &prefix)?)) };
    for (path, value) in whole.as_state_proof().leaves().filter(|(path, _)| prefix.contains(path)) {
        let value: &[u8] = values.alloc(value.to_vec());
        let derived = derive_pack(&paths, &path, value, &mut proof_paths);
        proof_paths.check(derived)?;
    }
    let proof_paths: Vec<Path> = proof_paths.paths.into_iter().collect();
    let (header, certificate) = newest(view)?;
    Ok(Bucket {
        product: product.clone(),
        prefix,
        hand_overs: hand_overs(view, known_height)?,
        header,
        certificate,
        state: view
            .prove_bucket(&prefix, &proof_paths)?
            .ok_or_else(|| too_large(prefix.len_bits().saturating_add(4)))?,
    })
}

/// Proves the directory of the safety list, and as many of the `slices` as fit one response.
pub fn safety_list(view: &StoreView, slices: &[SafetySlice], known_height: Option<Height>) -> Result<SafetyProof> {
    let (header, certificate) = newest(view)?;
    let directory = view.prove(&[LeafPathBuilder::new(chain_id(view)).safety_directory()])?;
    let parts = prove_slices(slices, MAX_SAFETY_LEAVES, |prefix| view.prove_bucket(prefix, &[]))?;
    let (directory, parts) = directory.zip(parts).ok_or_else(|| NodeError::new(Code::ProofSize))?;
    Ok(SafetyProof { hand_overs: hand_overs(view, known_height)?, header, certificate, directory, parts })
}

/// Builds the update that brings a client to the newest header. The client's newest header is at `from` and its log has
/// `size` entries.
pub fn update(view: &StoreView, from: Height, size: Option<TreeSize>) -> Result<Update> {
    let (header, certificate) = newest(view)?;
    let size = match size {
        Some(size) => Some(size),
        None => view.header(from)?.and_then(|header| header.log()).map(|(size, _)| size),
    };
    let consistency = match size {
        Some(first_size) if first_size.0 > 0 => {
            let proof = view.consistency(first_size, view.log_size())?;
            proof.map(|proof| ConsistencyProof { first_size, proof })
        }
        _ => None,
    };
    Ok(Update { hand_overs: hand_overs(view, Some(from))?, header, certificate, consistency })
}

/// Returns the validator set changes after `known_height`, or none if the client sent no height.
fn hand_overs(view: &StoreView, known_height: Option<Height>) -> Result<Vec<ValidatorSetChange>> {
    known_height
        .map_or_else(|| Ok(Vec::new()), |have| Ok(view.hand_overs(Height(have.0.saturating_add(1)), MAX_HAND_OVERS)?))
}

/// Returns the newest header and its certificate. Fails before the first block.
fn newest(view: &StoreView) -> Result<(Header, Certificate)> {
    let header = tip(view)?.clone();
    let certificate = view.certificate(header.height())?;
    Ok((header, certificate.ok_or_else(|| NodeError::new(Code::ProofNoBlock))?))
}

fn too_large(fitting_bits: u8) -> NodeError {
    NodeError::new(Code::ProofBucketSize).with("bits", fitting_bits.clamp(MIN_BITS, MAX_BITS))
}

/// Estimates the prefix length that selects about [`ANONYMITY_SET_SIZE`] packs, so a client needs only one retry however
/// large the product is.
fn suggested_bits(view: &StoreView, prefix: &Prefix) -> Result<u8> {
    let mut bits = prefix.len_bits();
    while bits < MAX_BITS {
        // Paths are hashes, so packs are spread evenly under the prefix.
        let part = Prefix::new(prefix.first(), bits);
        if let Some(proof) = view.prove_bucket(&part, &[])? {
            let halvings = packs_in(&proof, &part).div_ceil(ANONYMITY_SET_SIZE).next_power_of_two().ilog2();
            return Ok(bits.saturating_add(halvings.max(1) as u8));
        }
        bits += 4;
    }
    Ok(MAX_BITS)
}

fn packs_in(bucket: &BucketProof, prefix: &Prefix) -> usize {
    bucket.as_state_proof().leaves().filter(|(path, _)| prefix.contains(path)).count()
}

/// Target number of packs in a bucket, which hides the queried pack. A bucket has between half and twice this number.
/// Each pack adds about 370 bytes.
const ANONYMITY_SET_SIZE: usize = 64;

/// The number of leaves after which a response starts no further slice.
const MAX_SAFETY_LEAVES: usize = 4_000;

fn malformed(cause: DecodeError) -> NodeError {
    NodeError::new(Code::ProofSize).with("cause", cause.code())
}

/// A leaf source that reads from the store and records every path it reads.
struct RecordingSource<'a> {
    view: &'a StoreView,
    values: &'a Arena<Vec<u8>>,
    paths: BTreeSet<Path>,
    failed: Option<StoreError>,
}

impl<'a> RecordingSource<'a> {
    const fn new(view: &'a StoreView, values: &'a Arena<Vec<u8>>) -> Self {
        Self { view, values, paths: BTreeSet::new(), failed: None }
    }

    /// Returns the store's error if any read from this source failed. Otherwise returns `derived`, the result that was
    /// computed from those reads.
    fn check<T>(&mut self, derived: std::result::Result<T, ProofCoverageError>) -> Result<T> {
        if let Some(cause) = self.failed.take() {
            return Err(cause.into());
        }
        derived.map_err(|gap| NodeError::new(Code::NodeState).with("cause", gap.code()))
    }
}

impl<'a> LeafSource<'a> for RecordingSource<'a> {
    fn find(&mut self, path: &Path) -> std::result::Result<Found<'a>, UncoveredPathError> {
        self.paths.insert(*path);
        match self.view.leaf(path) {
            Ok(value) => Ok(value.map(|value| &**self.values.alloc(value))),
            Err(cause) => {
                self.failed = Some(cause);
                Err(UncoveredPathError)
            }
        }
    }
}
