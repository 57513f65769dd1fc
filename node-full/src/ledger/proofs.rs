//! Answering questions with proofs: what a client asks, proved against the newest header.

use crate::{
    api::{
        code::Code,
        fault::{Fault, Result},
    },
    ledger::chain::{chain_id, tip},
};
use medproof_core::{
    bucket::{Bucket, MAX_BITS, MIN_BITS},
    certificate::Certificate,
    client::{Consistency, Update, scan_keys},
    encoding::DecodeError,
    facts::{Facts, Found, Gap, ProofGap, Source, derive, derive_pack},
    handover::{HandOver, MAX_HAND_OVERS},
    header::{Header, Height},
    identity::ProductCode,
    leaf::Paths,
    log::TreeSize,
    proof::{Key, MAX_KEYS, Proof},
    scan::{Mode, Scan, parse},
    state::{BucketProof, Path, Prefix},
};
use medproof_store::{StoreError, View};
use std::collections::BTreeSet;
use typed_arena::Arena;

/// What the text of a scan asks for: the keys of its reading.
///
/// Of several readings that of the scan as it stands, if there is one: clients read it so that know no others, and those that
/// do ask for [each by itself](medproof_core::plain::scan_codes).
pub fn questions(scan: &str) -> Result<Vec<Key>> {
    match parse(scan, Mode::Tolerant) {
        Scan::Read(reading) => Ok(scan_keys(&reading)),
        Scan::Ambiguous(readings) => match readings.first() {
            Some(reading) if reading.repairs.is_empty() => Ok(scan_keys(reading)),
            _ => Err(Fault::new(Code::ScanAmbiguous)),
        },
        Scan::Unreadable(error) => Err(Fault::new(error)),
        _ => Err(Fault::new(Code::ScanUnreadable)),
    }
}

/// Refuses more scans than one call takes. Callers check this before they parse any of them.
pub(crate) fn check_scan_count(count: usize) -> Result {
    if count > MAX_KEYS { Err(Fault::new(Code::ProofKeys).with("most", MAX_KEYS)) } else { Ok(()) }
}

/// The proof about `questions`, the keys of each scan, for a client whose newest header is at `have`.
pub fn prove(view: &View, questions: &[Vec<Key>], have: Option<Height>) -> Result<Proof> {
    let keys: BTreeSet<Key> = questions.iter().flatten().cloned().collect();
    if keys.is_empty() || keys.len() > MAX_KEYS {
        return Err(Fault::new(Code::ProofKeys).with("most", MAX_KEYS));
    }
    let (paths, values) = (Paths::new(chain_id(view)), Arena::new());
    let mut asked = Asked::new(view, &values);
    for keys in questions {
        let derived = derive(&paths, keys, &mut asked);
        asked.check(derived)?;
    }
    let asked: Vec<Path> = asked.paths.into_iter().collect();
    let state = view.prove(&asked)?.ok_or_else(|| Fault::new(Code::ProofSize))?;
    let (hand_overs, (header, certificate)) = (hand_overs(view, have)?, newest(view)?);
    Proof::new(keys.into_iter().collect(), hand_overs, header, certificate, state).map_err(malformed)
}

/// What the newest state has about the keys of one reading.
pub(crate) fn facts(view: &View, keys: &[Key]) -> Result<Facts> {
    let (paths, values) = (Paths::new(chain_id(view)), Arena::new());
    let mut asked = Asked::new(view, &values);
    let derived = derive(&paths, keys, &mut asked);
    asked.check(derived)
}

/// All packs of `product`, a canonical code, whose paths begin with `prefix`.
///
/// Refused for a product whose serials can be guessed, and for more packs than are needed to hide one: the fault says how
/// many bits to use.
pub fn bucket(view: &View, product: &ProductCode, prefix: Prefix, have: Option<Height>) -> Result<Bucket> {
    let (paths, values) = (Paths::new(chain_id(view)), Arena::new());
    let mut asked = Asked::new(view, &values);
    let derived = derive(&paths, &[Key::Product(product.clone())], &mut asked);
    asked.check(derived)?;
    let whole = view.prove_bucket(&prefix, &[])?.filter(|whole| packs_in(whole, &prefix) <= 2 * HIDING_PACKS);
    let Some(whole) = whole else { return Err(too_large(fitting_bits(view, &prefix)?)) };
    for (path, value) in whole.as_state_proof().leaves().filter(|(path, _)| prefix.contains(path)) {
        let value: &[u8] = values.alloc(value.to_vec());
        let derived = derive_pack(&paths, &path, value, &mut asked);
        asked.check(derived)?;
    }
    let asked: Vec<Path> = asked.paths.into_iter().collect();
    let (header, certificate) = newest(view)?;
    Ok(Bucket {
        product: product.clone(),
        prefix,
        hand_overs: hand_overs(view, have)?,
        header,
        certificate,
        state: view.prove_bucket(&prefix, &asked)?.ok_or_else(|| too_large(prefix.len_bits().saturating_add(4)))?,
    })
}

/// What a client whose newest header is at `from`, and whose log has `size` entries, needs to reach
/// the newest header.
pub fn update(view: &View, from: Height, size: Option<TreeSize>) -> Result<Update> {
    let (header, certificate) = newest(view)?;
    let size = match size {
        Some(size) => Some(size),
        None => view.header(from)?.and_then(|header| header.log()).map(|(size, _)| size),
    };
    let consistency = match size {
        Some(first_size) if first_size.0 > 0 => {
            let proof = view.consistency(first_size, view.log_size())?;
            proof.map(|proof| Consistency { first_size, proof })
        }
        _ => None,
    };
    Ok(Update { hand_overs: hand_overs(view, Some(from))?, header, certificate, consistency })
}

/// The changes of the set after `have`; none for a client that did not say where it is.
fn hand_overs(view: &View, have: Option<Height>) -> Result<Vec<HandOver>> {
    have.map_or_else(|| Ok(Vec::new()), |have| Ok(view.hand_overs(Height(have.0.saturating_add(1)), MAX_HAND_OVERS)?))
}

/// The newest header with its certificate, which the first block brings.
fn newest(view: &View) -> Result<(Header, Certificate)> {
    let header = tip(view)?.clone();
    let certificate = view.certificate(header.height())?;
    Ok((header, certificate.ok_or_else(|| Fault::new(Code::ProofNoBlock))?))
}

fn too_large(fitting_bits: u8) -> Fault {
    Fault::new(Code::ProofBucketSize).with("bits", fitting_bits.clamp(MIN_BITS, MAX_BITS))
}

/// How long a prefix must be for about [`HIDING_PACKS`]: whoever is told so asks once more, however large the product is.
fn fitting_bits(view: &View, prefix: &Prefix) -> Result<u8> {
    let mut bits = prefix.len_bits();
    while bits < MAX_BITS {
        // Paths are hashes: one part of the prefix has about as many packs as any other.
        let part = Prefix::new(prefix.first(), bits);
        if let Some(proof) = view.prove_bucket(&part, &[])? {
            let halvings = packs_in(&proof, &part).div_ceil(HIDING_PACKS).next_power_of_two().ilog2();
            return Ok(bits.saturating_add(halvings.max(1) as u8));
        }
        bits += 4;
    }
    Ok(MAX_BITS)
}

fn packs_in(bucket: &BucketProof, prefix: &Prefix) -> usize {
    bucket.as_state_proof().leaves().filter(|(path, _)| prefix.contains(path)).count()
}

/// Among how many packs the one that somebody asks about is hidden, at least half as many and at most twice: each is about
/// 370 bytes to load.
const HIDING_PACKS: usize = 64;

fn malformed(cause: DecodeError) -> Fault {
    Fault::new(Code::ProofSize).with("cause", cause.code())
}

/// The store as what leaves are derived from: remembers which paths were asked.
struct Asked<'a> {
    view: &'a View,
    values: &'a Arena<Vec<u8>>,
    paths: BTreeSet<Path>,
    failed: Option<StoreError>,
}

impl<'a> Asked<'a> {
    const fn new(view: &'a View, values: &'a Arena<Vec<u8>>) -> Self {
        Self { view, values, paths: BTreeSet::new(), failed: None }
    }

    /// A failed read first, then what is wrong with the leaves.
    fn check<T>(&mut self, derived: std::result::Result<T, ProofGap>) -> Result<T> {
        if let Some(cause) = self.failed.take() {
            return Err(cause.into());
        }
        derived.map_err(|gap| Fault::new(Code::NodeState).with("cause", gap.code()))
    }
}

impl<'a> Source<'a> for Asked<'a> {
    fn find(&mut self, path: &Path) -> std::result::Result<Found<'a>, Gap> {
        self.paths.insert(*path);
        match self.view.leaf(path) {
            Ok(value) => Ok(value.map(|value| &**self.values.alloc(value))),
            Err(cause) => {
                self.failed = Some(cause);
                Err(Gap)
            }
        }
    }
}
