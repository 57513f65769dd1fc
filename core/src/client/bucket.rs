//! Verification of one pack against a bucket.

use super::{
    Client, TrustError,
    verify::{LookupRecorder, keys, primary_reading, unchecked_verdict, verdict_for_scan},
};
use crate::{
    bucket::{Bucket, MAX_BITS, MIN_BITS},
    encoding::Message,
    facts::{self, LedgerDataForScan},
    header::UnixMillis,
    leaf::{Leaf, LeafPathBuilder},
    proof::LookupKey,
    scan::{Scan, ScanInterpretation},
    state::{Path, Prefix},
    trust_error::BoxedTrustError,
    verdict::{Policy, Verdict, VerifiedLedgerData, flag_possible_typo, judge},
};
use alloc::vec::Vec;

impl Client {
    /// Returns the bucket prefix to request for a scanned pack: the first `len_bits` bits of its path.
    ///
    /// Returns `None` unless the scan identifies exactly one pack key and `len_bits` is a valid prefix length.
    pub fn bucket_prefix(&self, scan: &Scan, len_bits: u8) -> Option<Prefix> {
        let Scan::Read(reading) = scan else { return None };
        let keys = keys(reading);
        let [LookupKey::Pack(pack)] = keys.as_slice() else { return None };
        let is_allowed = (MIN_BITS..=MAX_BITS).contains(&len_bits);
        is_allowed.then(|| Prefix::new(&LeafPathBuilder::new(self.anchor.chain_id()).pack(pack), len_bits))
    }

    /// Verifies one scanned pack against a bucket.
    ///
    /// The scan must identify exactly one pack key, and the bucket must be for the same product. As in
    /// [`Self::verify`], only one interpretation of an ambiguous scan is checked. If a manually typed code is not
    /// found, the verdict asks the user to check it for typos.
    pub fn verify_bucket(&mut self, scan: &Scan, bucket: &[u8], now: UnixMillis, policy: &Policy) -> Verdict {
        let Some(reading) = primary_reading(scan) else { return unchecked_verdict(scan) };
        let verdict = match self.check_bucket(reading, bucket, now) {
            Ok(checked) => flag_possible_typo(reading, judge(reading, &checked, now, policy)),
            Err(refusal) => Verdict::from(*refusal),
        };
        verdict_for_scan(scan, verdict)
    }

    fn check_bucket(
        &mut self,
        reading: &ScanInterpretation,
        bucket: &[u8],
        now: UnixMillis,
    ) -> Result<VerifiedLedgerData, BoxedTrustError> {
        self.check_period(now)?;
        let bucket = Bucket::from_bytes(bucket)?;
        let keys = keys(reading);
        let chain_id = *self.anchor.chain_id();
        let paths = LeafPathBuilder::new(&chain_id);
        check_covers_scan(&paths, &keys, &bucket)?;
        let header = &bucket.header;
        let ranges =
            self.verify_state(&bucket.hand_overs, header, &bucket.certificate, bucket.state.as_state_proof())?;
        let facts = bucket_facts(&paths, &keys, &bucket)?;
        let mut checked = self.accept(ranges, header, alloc::vec![facts]);
        Ok(checked.pop().ok_or(TrustError::OtherScan)?)
    }
}

/// Checks that the scan identifies one pack of the bucket's product, and that the pack's path starts with the bucket's
/// prefix.
fn check_covers_scan(paths: &LeafPathBuilder<'_>, keys: &[LookupKey], bucket: &Bucket) -> Result<(), BoxedTrustError> {
    let [LookupKey::Pack(pack)] = keys else { return Err(TrustError::OtherScan.into()) };
    let is_covered = bucket.prefix.len_bits() >= MIN_BITS && bucket.prefix.contains(&paths.pack(pack));
    if pack.product == bucket.product && is_covered { Ok(()) } else { Err(TrustError::OtherScan.into()) }
}

/// Derives the scan's [`LedgerDataForScan`] from the bucket's proof, and checks that the proof has no missing or extra leaves.
fn bucket_facts(
    paths: &LeafPathBuilder<'_>,
    keys: &[LookupKey],
    bucket: &Bucket,
) -> Result<LedgerDataForScan, BoxedTrustError> {
    let proof = bucket.state.as_state_proof();
    let mut recorder = LookupRecorder::new(proof);
    let facts = facts::derive(paths, keys, &mut recorder)?;
    match facts.products.as_slice() {
        [(code, product)] if *code == bucket.product && product.random_serials => {}
        [] => {}
        _ => return Err(TrustError::BucketRefused.into()),
    }
    let mut is_newer = facts.newer;
    let mut derived = Vec::new();
    for (path, value) in proof.leaves().filter(|(path, _)| bucket.prefix.contains(path)) {
        if let Ok(Leaf::Pack(pack)) = Leaf::from_value(value) {
            if derived.iter().take(MAX_COMPARED_PACKS).any(|known| facts::needs_same_leaves(&pack, known)) {
                continue;
            }
            derived.push(pack);
        }
        is_newer |= facts::derive_pack(paths, &path, value, &mut recorder)?.newer;
    }
    if !is_newer {
        let requested: Vec<Path> = recorder.into_requested();
        bucket.state.check_exact(&bucket.prefix, &requested).map_err(TrustError::State)?;
    }
    Ok(facts)
}

/// Maximum number of earlier packs that a pack is compared with, so that the time stays linear.
const MAX_COMPARED_PACKS: usize = 32;
