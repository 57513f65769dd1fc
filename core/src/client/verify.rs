//! Verification of scans against a proof.

use super::{Client, TrustError, ranges::ValidatorSetRanges};
use crate::{
    disclosure::Disclosure,
    encoding::{Message, MessageType, WireFormat, add_distinct, insertion_index, put},
    facts::{
        self, Found, LeafSource, LedgerDataForScan, PackLeaf, ProofCoverageError, RegisteredPack, UncoveredPathError,
    },
    header::{Header, UnixMillis},
    leaf::{Leaf, LeafPathBuilder, LogisticUnitLeaf, MAX_UNIT_DEPTH, Pack, PackLocation, ParentUnitId, UnitLocation},
    proof::{LookupKey, Proof, QrProof},
    scan::{Scan, ScanInterpretation, ScanTarget},
    state::{Path, StateProof},
    trust_error::BoxedTrustError,
    verdict::{
        BlockHeightAndTime, IdentifierStatus, Policy, TrustStatus, Verdict, VerifiedLedgerData, fits, judge,
        judge_unchecked,
    },
};
use alloc::vec::Vec;

/// The result of [`Client::verify_many`]: verdicts for several scans, all from one proof.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct MultiScanVerdicts {
    /// One verdict per scan, in input order.
    pub verdicts: Vec<Verdict>,
    /// For each scanned SSCC, how much of its contents the scans cover.
    pub contents: Vec<UnitScanCount>,
}

/// A count of how many items in a logistic unit were scanned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct UnitScanCount {
    /// The logistic unit, such as a case or pallet.
    pub unit: ParentUnitId,
    /// Number of direct children on the ledger.
    pub children: u32,
    /// Number of distinct direct children that count as scanned. A child counts if its own code or all of its contents
    /// were scanned.
    pub seen: u32,
}

impl UnitScanCount {
    /// Returns true if the scans cover the whole unit.
    pub const fn is_complete(&self) -> bool {
        self.seen == self.children
    }
}

/// The result of verifying a disclosed record.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RecordVerification {
    /// Whether the fields match the commitment on the ledger, or `None` if the record does not exist.
    pub is_committed: Option<bool>,
    /// The header that the result refers to.
    pub as_of: BlockHeightAndTime,
}

impl Client {
    /// Verifies one scan against a proof in full or QR form.
    ///
    /// For an ambiguous scan, this checks only the interpretation that needed no repairs, and uses its verdict only if
    /// the ledger has a match. An ambiguous scan is therefore never reported as bad here.
    ///
    /// Use [`Self::settle`] to check every interpretation. If a manually typed code is not found, that method asks the
    /// user to check for typos instead of reporting the code as bad.
    pub fn verify(&mut self, scan: &Scan, proof: &[u8], now: UnixMillis, policy: &Policy) -> Verdict {
        let Some(reading) = primary_reading(scan) else { return unchecked_verdict(scan) };
        let mut many = self.verify_many(&[Scan::Read(reading.clone())], proof, now, policy);
        let verdict = many.verdicts.pop();
        verdict_for_scan(
            scan,
            verdict.unwrap_or_else(|| judge_unchecked(TrustStatus::NotChecked, IdentifierStatus::NotProved)),
        )
    }

    /// Verifies several scans against one proof, which must cover exactly these scans.
    ///
    /// Unreadable scans are not part of the proof.
    pub fn verify_many(&mut self, scans: &[Scan], proof: &[u8], now: UnixMillis, policy: &Policy) -> MultiScanVerdicts {
        let mut queries = Vec::new();
        for scan in scans {
            queries.extend(read(scan).map(keys));
        }
        let result = if queries.is_empty() { Ok(Vec::new()) } else { self.check(&queries, proof, now) };
        let (checked, error) = (result.as_deref().unwrap_or_default(), result.as_ref().err());
        let mut rest = checked.iter();
        let mut verdicts = Vec::with_capacity(scans.len());
        for scan in scans {
            let reading = read(scan);
            verdicts.push(match (reading, error, reading.and_then(|_| rest.next())) {
                (Some(reading), None, Some(checked)) => judge(reading, checked, now, policy),
                (Some(_), Some(error), _) => Verdict::from(**error),
                _ => unchecked_verdict(scan),
            });
        }
        MultiScanVerdicts { verdicts, contents: contents(checked) }
    }

    /// Checks disclosed fields of a patient's record against the commitment on the ledger.
    pub fn verify_record(
        &mut self,
        disclosure: &Disclosure,
        proof: &[u8],
        now: UnixMillis,
    ) -> Result<RecordVerification, TrustError> {
        self.check_period(now).map_err(|refusal| *refusal)?;
        let key = LookupKey::Record(*disclosure.record_id());
        let proof = self.decode(proof).map_err(|refusal| *refusal)?;
        let path = LeafPathBuilder::new(self.anchor.chain_id()).record(disclosure.record_id());
        let (checked, leaf) = self.check_single_key(key, &path, &proof).map_err(|refusal| *refusal)?;
        if checked.facts.newer {
            // A leaf exists, but this client is too old to decode it.
            return Err(ProofCoverageError::Newer.into());
        }
        let is_committed = match leaf {
            Some(Leaf::Record(record)) => Some(disclosure.commitment() == Ok(record.commitment)),
            _ => None,
        };
        Ok(RecordVerification { is_committed, as_of: checked.as_of })
    }

    /// Verifies a proof for a single key. Also returns the leaf at `path`, if it exists and this client can decode it.
    pub(super) fn check_single_key(
        &mut self,
        key: LookupKey,
        path: &Path,
        proof: &Proof,
    ) -> Result<(VerifiedLedgerData, Option<Leaf>), BoxedTrustError> {
        let checked = self.check_decoded(&[alloc::vec![key]], proof)?.pop().ok_or(TrustError::OtherScan)?;
        let mut state = proof.state();
        let value = state.find(path).ok().flatten();
        Ok((checked, value.and_then(|value| Leaf::from_value(value).ok())))
    }

    /// Verifies a proof without interpreting its leaves. Returns one `VerifiedLedgerData` per query.
    pub(super) fn check(
        &mut self,
        queries: &[Vec<LookupKey>],
        proof: &[u8],
        now: UnixMillis,
    ) -> Result<Vec<VerifiedLedgerData>, BoxedTrustError> {
        self.check_period(now)?;
        let proof = self.decode(proof)?;
        self.check_decoded(queries, &proof)
    }

    /// Like [`Self::check`], but for a proof that is already decoded.
    pub(super) fn check_decoded(
        &mut self,
        queries: &[Vec<LookupKey>],
        proof: &Proof,
    ) -> Result<Vec<VerifiedLedgerData>, BoxedTrustError> {
        let mut requested = Vec::new();
        queries.iter().flatten().for_each(|key| add_distinct(&mut requested, key.to_wire()));
        if !proof.has_keys(&requested) {
            return Err(TrustError::OtherScan.into());
        }
        let header = proof.header();
        let ranges = self.verify_state(proof.hand_overs(), header, proof.certificate(), proof.state())?;
        let facts = self.facts(queries, proof.state())?;
        Ok(self.accept(ranges, header, facts))
    }

    /// Advances to a fully verified header, and records that the packs in `facts` were seen at its height.
    pub(super) fn accept(
        &mut self,
        ranges: ValidatorSetRanges,
        header: &Header,
        facts: Vec<LedgerDataForScan>,
    ) -> Vec<VerifiedLedgerData> {
        let is_older = header.height() < self.newest.height();
        self.move_forward(ranges, header);
        let as_of = BlockHeightAndTime { height: header.height(), time: header.time() };
        let checked: Vec<_> = facts.into_iter().map(|facts| self.verified_facts(facts, as_of, is_older)).collect();
        checked.iter().for_each(|checked| self.remember(checked));
        checked
    }

    pub(super) fn decode(&self, bytes: &[u8]) -> Result<Proof, BoxedTrustError> {
        if !MessageType::QrProof.is_type_of(bytes) {
            return Ok(Proof::from_bytes(bytes)?);
        }
        let short = QrProof::from_bytes(bytes)?;
        let set_hash = self.set_hash_at(short.height())?;
        Ok(short.expand(self.anchor.chain_id(), set_hash)?)
    }

    fn facts(&self, queries: &[Vec<LookupKey>], state: &StateProof) -> Result<Vec<LedgerDataForScan>, BoxedTrustError> {
        let paths = LeafPathBuilder::new(self.anchor.chain_id());
        let mut recorder = LookupRecorder::new(state);
        let mut facts = Vec::with_capacity(queries.len());
        let mut previous_keys: &[LookupKey] = &[];
        for keys in queries {
            let reused = facts.last().and_then(|previous| {
                facts::derive_like_previous(&paths, keys, (previous_keys, previous), &mut recorder)
            });
            facts.push(reused.map_or_else(|| facts::derive(&paths, keys, &mut recorder), Ok)?);
            previous_keys = keys;
        }
        // A leaf that this client cannot decode might refer to other leaves in the proof, which would then look
        // unneeded. So check for unneeded leaves only if every leaf was decoded.
        if !facts.iter().any(|facts| facts.newer) {
            state.check_exact(&recorder.into_requested()).map_err(TrustError::State)?;
        }
        Ok(facts)
    }

    /// Builds the `VerifiedLedgerData` for one scan. Marks the data as superseded if this client has already seen one
    /// of the scan's packs at a greater height.
    ///
    /// Call this for all scans of a proof before recording any of their packs as seen.
    fn verified_facts(
        &self,
        facts: LedgerDataForScan,
        as_of: BlockHeightAndTime,
        is_older: bool,
    ) -> VerifiedLedgerData {
        let is_newer_known =
            |pack: &RegisteredPack| self.seen.newest(&pack.path).is_some_and(|seen| seen > as_of.height);
        let is_superseded = facts.packs.iter().any(is_newer_known);
        VerifiedLedgerData { facts, as_of, newest: self.newest.time().max(as_of.time), is_older, is_superseded }
    }

    fn remember(&mut self, checked: &VerifiedLedgerData) {
        for pack in &checked.facts.packs {
            self.seen.remember(&pack.path, checked.as_of.height);
        }
    }
}

/// A wrapper that records which paths are looked up in a state proof.
pub(super) struct LookupRecorder<'a> {
    state: &'a StateProof,
    requested: Vec<Path>,
}

impl<'a> LookupRecorder<'a> {
    /// The number of initial paths that are not recorded twice. It exceeds what one pack needs.
    const SHARED_PATHS: usize = 16;

    pub(super) const fn new(state: &'a StateProof) -> Self {
        Self { state, requested: Vec::new() }
    }

    /// Returns the requested paths, possibly with duplicates.
    pub(super) fn into_requested(self) -> Vec<Path> {
        self.requested
    }
}

impl<'a> LeafSource<'a> for LookupRecorder<'a> {
    fn find(&mut self, path: &Path) -> Result<Found<'a>, UncoveredPathError> {
        // The other packs of a pallet need the same product, lot and issuer as the first.
        if !self.requested.iter().take(Self::SHARED_PATHS).any(|known| known == path) {
            self.requested.push(*path);
        }
        let mut state = self.state;
        state.find(path)
    }
}

/// Returns the sorted lookup keys for a parsed scan. There are several if the pack carries several codes.
pub(crate) fn keys(reading: &ScanInterpretation) -> Vec<LookupKey> {
    let mut keys = Vec::new();
    match &reading.target {
        ScanTarget::Pack(packs) => {
            packs.iter().for_each(|pack| insert_sorted(&mut keys, LookupKey::Pack(pack.clone())))
        }
        ScanTarget::Lot { products, lot } => {
            products.iter().for_each(|product| insert_sorted(&mut keys, LookupKey::Lot(product.clone(), lot.clone())));
        }
        ScanTarget::Product(products) => {
            products.iter().for_each(|product| insert_sorted(&mut keys, LookupKey::Product(product.clone())))
        }
        ScanTarget::Unit(sscc) => insert_sorted(&mut keys, LookupKey::Unit(*sscc)),
    }
    keys
}

/// Inserts a key in sorted order.
#[inline(never)]
fn insert_sorted(ascending: &mut Vec<LookupKey>, key: LookupKey) {
    ascending.insert(ascending.partition_point(|before| *before < key), key);
}

fn read(scan: &Scan) -> Option<&ScanInterpretation> {
    match scan {
        Scan::Read(reading) => Some(reading),
        _ => None,
    }
}

/// Returns the interpretation of `scan` that can be verified on its own. For an ambiguous scan, this is the first
/// interpretation, provided that it needed no repairs.
pub(super) fn primary_reading(scan: &Scan) -> Option<&ScanInterpretation> {
    match scan {
        Scan::Read(reading) => Some(reading),
        Scan::Ambiguous(readings) => readings.first().filter(|first| first.repairs.is_empty()),
        Scan::Unreadable(_) => None,
    }
}

/// Returns the verdict for the whole scan, given the `verdict` for its primary interpretation (see `primary_reading`).
/// An ambiguous scan gets that verdict only if the interpretation matches the ledger.
pub(super) fn verdict_for_scan(scan: &Scan, verdict: Verdict) -> Verdict {
    match scan {
        Scan::Read(_) => verdict,
        _ if fits(&verdict) => verdict,
        _ => unchecked_verdict(scan),
    }
}

pub(super) fn unchecked_verdict(scan: &Scan) -> Verdict {
    let identifier = match scan {
        Scan::Unreadable(error) => IdentifierStatus::Unreadable(*error),
        Scan::Ambiguous(_) => IdentifierStatus::Ambiguous,
        Scan::Read(_) => IdentifierStatus::NotProved,
    };
    judge_unchecked(TrustStatus::NotChecked, identifier)
}

/// Returns the current logistic unit for each scanned SSCC, and counts how many of its direct children the scans cover.
///
/// A pack or unit is covered if it was scanned. A unit is also covered if all of its children are.
fn contents(checked: &[VerifiedLedgerData]) -> Vec<UnitScanCount> {
    let mut scanned = Vec::new();
    // The children that the scans cover, as a sorted list of encoded (unit, child) pairs.
    let mut covered = Vec::new();
    for VerifiedLedgerData { facts, .. } in checked {
        // Skip a scan whose codes match several packs, because it is unclear which pack was scanned.
        if let [pack] = facts.packs.as_slice()
            && let PackLeaf::Live(Pack { place: PackLocation::Inside(unit), .. }) = &pack.leaf
        {
            add_pair(&mut covered, unit, pack.path.to_wire());
        }
        // The ledger data for a pack also lists its enclosing units. So count a unit as scanned only if the data has no
        // pack.
        if let ([], [unit, ..]) = (facts.packs.as_slice(), facts.units.as_slice()) {
            scanned.push((unit.0, &unit.1));
            add_unit(&mut covered, unit);
        }
    }
    // A unit is covered once all of its children are. Each pass applies this to one more level of nesting.
    for _ in 1..MAX_UNIT_DEPTH {
        let mut previous = None;
        for VerifiedLedgerData { facts, .. } in checked {
            // The packs of one case all list the same units.
            let innermost = facts.units.first().map(|(id, _)| *id);
            if core::mem::replace(&mut previous, innermost) == innermost {
                continue;
            }
            for unit in &facts.units {
                if covered_from(&covered, &unit.0, unit.1.children.saturating_sub(1)) > 0 {
                    add_unit(&mut covered, unit);
                }
            }
        }
    }
    let of = |&(unit, leaf): &(ParentUnitId, &LogisticUnitLeaf)| UnitScanCount {
        unit,
        children: leaf.children,
        seen: covered_from(&covered, &unit, 0),
    };
    scanned.iter().map(of).collect()
}

fn add_unit(covered: &mut Vec<Vec<u8>>, (child, leaf): &(ParentUnitId, LogisticUnitLeaf)) {
    if let UnitLocation::Inside(unit) = &leaf.place {
        add_pair(covered, unit, child.to_wire());
    }
}

#[inline(never)]
fn add_pair(covered: &mut Vec<Vec<u8>>, unit: &ParentUnitId, child: Vec<u8>) {
    let mut pair = unit.to_wire();
    put(&mut pair, &child);
    add_distinct(covered, pair);
}

/// Counts the covered children of a unit, skipping the first `start`.
#[inline(never)]
fn covered_from(covered: &[Vec<u8>], unit: &ParentUnitId, start: u32) -> u32 {
    let unit = unit.to_wire();
    let remaining = covered.iter().skip(insertion_index(covered, &unit).saturating_add(start as usize));
    remaining.take_while(|pair| pair.starts_with(&unit)).count() as u32
}
