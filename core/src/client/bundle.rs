//! Verification of one scan against a bundle, including the bundle's names and timeline.

use super::{
    Client,
    verify::{keys, primary_reading, unchecked_verdict, verdict_for_scan},
};
use crate::{
    bundle::Bundle,
    custody::CustodyChainHead,
    encoding::Message,
    event::LogEntry,
    facts::{LedgerDataForScan, PackLeaf},
    header::UnixMillis,
    info::{MemberInfo, ProductInfo},
    leaf::LeafPathBuilder,
    scan::{Scan, ScanInterpretation},
    state::Path,
    timeline::build_timeline,
    trust_error::BoxedTrustError,
    verdict::{Policy, TrustStatus, Verdict, VerifiedLedgerData, flag_possible_typo, judge},
};
use alloc::vec::Vec;

/// The result of [`Client::verify_bundle`]: a verdict and the parts of the bundle that passed verification.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BundleVerification {
    /// The verdict on the scan.
    pub verdict: Verdict,
    /// The product information, if it matches the hash in the product's leaf.
    pub product: Option<ProductInfo>,
    /// Display information about the member organisation that released the lot. Present only if it matches the hash in
    /// that member's leaf.
    pub issuer: Option<MemberInfo>,
    /// The history of the pack or unit, sorted by day. Present only if it matches the running hash in the item's leaf.
    pub timeline: Option<Vec<LogEntry>>,
    /// Parts of the bundle that do not match the proved leaves. They do not affect the verdict.
    pub refused: Vec<BundlePart>,
}

/// An optional part of a bundle.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum BundlePart {
    /// The product information.
    Product,
    /// The issuer's member information.
    Issuer,
    /// The custody chains.
    Timeline,
}

impl BundlePart {
    /// Returns the stable reason code.
    pub const fn code(self) -> &'static str {
        match self {
            Self::Product => "bundle.product-refused",
            Self::Issuer => "bundle.issuer-refused",
            Self::Timeline => "bundle.timeline-refused",
        }
    }
}

impl Client {
    /// Verifies a scan against the bundle's proof, like [`Self::verify`], and checks the bundle's other parts against
    /// the proved leaves.
    pub fn verify_bundle(
        &mut self,
        scan: &Scan,
        bundle: &[u8],
        now: UnixMillis,
        policy: &Policy,
    ) -> BundleVerification {
        let Some(reading) = primary_reading(scan) else { return BundleVerification::bare(unchecked_verdict(scan)) };
        match self.check_bundle(reading, bundle, now) {
            Ok((bundle, checked)) => {
                let verdict =
                    verdict_for_scan(scan, flag_possible_typo(reading, judge(reading, &checked, now, policy)));
                if verdict.trust == TrustStatus::NotChecked {
                    return BundleVerification::bare(verdict);
                }
                BundleVerification::new(verdict, bundle, &checked.facts, &LeafPathBuilder::new(self.anchor.chain_id()))
            }
            Err(refusal) => BundleVerification::bare(verdict_for_scan(scan, Verdict::from(*refusal))),
        }
    }

    fn check_bundle(
        &mut self,
        reading: &ScanInterpretation,
        bundle: &[u8],
        now: UnixMillis,
    ) -> Result<(Bundle, VerifiedLedgerData), BoxedTrustError> {
        self.check_period(now)?;
        let bundle = Bundle::from_bytes(bundle)?;
        let mut checked = self.check(&[keys(reading)], &bundle.proof, now)?;
        let checked = checked.pop().ok_or(super::TrustError::OtherScan)?;
        Ok((bundle, checked))
    }
}

impl BundleVerification {
    const fn bare(verdict: Verdict) -> Self {
        Self { verdict, product: None, issuer: None, timeline: None, refused: Vec::new() }
    }

    fn new(verdict: Verdict, bundle: Bundle, facts: &LedgerDataForScan, paths: &LeafPathBuilder<'_>) -> Self {
        let mut opened = Self::bare(verdict);
        if let Some(info) = bundle.product {
            let hash = info.hash();
            let is_proved = facts.products.iter().any(|(_, product)| product.info_hash == hash);
            opened.product = opened.accept_part(is_proved.then_some(info), BundlePart::Product);
        }
        if let Some(info) = bundle.issuer {
            let hash = info.hash();
            let is_proved =
                facts.issuers.iter().filter_map(|issuer| issuer.leaf.as_ref()).any(|leaf| leaf.info_hash == hash);
            opened.issuer = opened.accept_part(is_proved.then_some(info), BundlePart::Issuer);
        }
        if !bundle.chains.is_empty() {
            let above: Vec<_> = facts
                .units
                .iter()
                .map(|(unit, leaf)| (paths.unit(*unit), CustodyChainHead { events: leaf.events, hash: leaf.custody }))
                .collect();
            let timeline = timeline_subject(facts, &above)
                .and_then(|(path, head)| build_timeline(&bundle.chains, &path, head, &above));
            opened.timeline = opened.accept_part(timeline, BundlePart::Timeline);
        }
        opened
    }

    /// Returns `part` unchanged. If `part` is `None`, also adds `name` to the list of refused parts.
    fn accept_part<T>(&mut self, part: Option<T>, name: BundlePart) -> Option<T> {
        if part.is_none() {
            self.refused.push(name);
        }
        part
    }
}

/// Returns the path and custody chain head of the scanned pack or unit, or `None` unless there is exactly one.
fn timeline_subject(facts: &LedgerDataForScan, units: &[(Path, CustodyChainHead)]) -> Option<(Path, CustodyChainHead)> {
    match facts.packs.as_slice() {
        [] => units.first().copied(),
        [pack] => match &pack.leaf {
            PackLeaf::Live(leaf) => Some((pack.path, CustodyChainHead { events: leaf.events, hash: leaf.custody })),
            PackLeaf::Retired(leaf) => Some((pack.path, CustodyChainHead { events: leaf.events, hash: leaf.custody })),
            PackLeaf::Unread => None,
        },
        _ => None,
    }
}
