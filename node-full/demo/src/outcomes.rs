//! The demo's sample scans and the light client's verdicts on them.

use crate::{
    region::{self, SeededRng},
    year::{DemoLot, DemoYearGenerator},
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    encoding::Message,
    header::Height,
    identity::{Day, PackId},
    plain::{Client, Policy},
};
use medproof_ledger::{node::Node, proofs};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A sample scan and its verdict.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub struct SampleVerdict {
    /// The text of the scan.
    pub scan: String,
    /// The role of the person who checks the scan: `holder`, `buyer`, `dispenser` or `receiver`.
    pub purpose: String,
    /// The verdict.
    pub overall: String,
    /// The reason codes of the verdict.
    pub reasons: Vec<String>,
    /// Scans of the packs to check together with this scan, such as the contents of a pallet.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub packs: Vec<String>,
}

/// The name, purpose and expected verdict of each sample. Any other verdict is a bug in the demo.
const EXPECTED: [(&str, &str, &str); 10] = [
    ("ok", "dispenser", "ok"),
    ("recalled", "holder", "do-not-use"),
    ("expired", "dispenser", "do-not-use"),
    ("dispensed", "buyer", "do-not-use"),
    ("absent", "buyer", "do-not-use"),
    ("unknown_product", "buyer", "unknown"),
    ("in_transit", "receiver", "ok"),
    ("quarantined", "dispenser", "do-not-use"),
    ("pallet_1000", "receiver", "ok"),
    ("discrepancy", "receiver", "do-not-use"),
];

/// Returns the sample scans with the light client's verdicts, computed from this node's proofs.
pub fn outcomes(node: &Node, year: &DemoYearGenerator) -> Result<BTreeMap<String, SampleVerdict>> {
    let scans = scans(year)?;
    let mut outcomes = BTreeMap::new();
    for (name, purpose, expected) in EXPECTED {
        let Some((scan, packs)) = scans.get(name) else {
            return Err(NodeError::new(Code::NodeDemoOutcome).with("field", name));
        };
        let (overall, reasons) = verdict(node, scan, purpose)?;
        if overall != expected {
            let error = NodeError::new(Code::NodeDemoOutcome).with("field", name);
            return Err(error.with("cause", format!("{expected} was expected, {overall} {reasons:?} found")));
        }
        let (scan, purpose) = (scan.clone(), purpose.to_owned());
        outcomes.insert(name.to_owned(), SampleVerdict { scan, purpose, overall, reasons, packs: packs.clone() });
    }
    Ok(outcomes)
}

/// Returns the light client's verdict and reasons for a scan, using this node's proof.
pub fn verdict(node: &Node, scan: &str, purpose: &str) -> Result<(String, Vec<String>)> {
    let proof = proofs::prove(&node.view(), &[proofs::keys_for_scan(scan)?], Some(Height(0)))?;
    let failed =
        |problem: medproof_core::plain::Problem| NodeError::new(Code::NodeDemoOutcome).with("cause", problem.code);
    let mut client = Client::new(&node.anchor().to_bytes()).map_err(failed)?;
    let policy = Policy {
        purpose: purpose.to_owned(),
        mode: "online".to_owned(),
        max_age_online_ms: None,
        max_age_carried_ms: None,
        clock_tolerance_ms: None,
    };
    let verdict = client.verify(scan, &proof.to_bytes(), node.clock().now().0, &policy).map_err(failed)?;
    Ok((verdict.overall.to_string(), verdict.reasons.iter().map(ToString::to_string).collect()))
}

/// A scan and the packs to check with it.
type SampleScan = (String, Vec<String>);

fn scans(year: &DemoYearGenerator) -> Result<BTreeMap<&'static str, SampleScan>> {
    let batches = year.batches();
    let batch = |number: usize| batches.get(number).ok_or_else(|| NodeError::new(Code::NodeDemoCode));
    let last = |number: usize| batch(batches.len().saturating_sub(number));
    let pack = |batch: &DemoLot, number: usize| {
        batch
            .packs
            .get(number)
            .map(|pack| scan(batch, pack, batch.lot.as_str()))
            .ok_or_else(|| NodeError::new(Code::NodeDemoCode))
    };
    let usual = batch(3)?;
    let invented = PackId { product: usual.medicine.code.clone(), serial: SeededRng::new("absent").serial()? };
    let wrong_lot = usual.packs.get(SEALED_PACK_INDEX).map(|pack| scan(usual, pack, OTHER_LOT)).unwrap_or_default();
    let unknown = format!("]d201{}21ABC123", region::gtin(999_999));
    let pallet = last(1)?;
    let packs = pallet.packs.iter().map(|pack| scan(pallet, pack, pallet.lot.as_str())).collect();
    let one = |scan: String| (scan, Vec::new());
    Ok(BTreeMap::from([
        ("ok", one(pack(usual, UNPACKED_PACK_INDEX)?)),
        ("recalled", one(pack(batch(0)?, UNPACKED_PACK_INDEX)?)),
        ("expired", one(pack(batch(1)?, UNPACKED_PACK_INDEX)?)),
        ("dispensed", one(pack(batch(2)?, 0)?)),
        ("absent", one(scan(usual, &invented, usual.lot.as_str()))),
        ("unknown_product", one(unknown)),
        ("in_transit", one(pack(last(2)?, 0)?)),
        ("quarantined", one(pack(last(3)?, 0)?)),
        ("pallet_1000", (format!("]C100{}", pallet.pallet.digits()), packs)),
        ("discrepancy", one(wrong_lot)),
    ]))
}

/// Builds the GS1 DataMatrix contents of a pack, with `lot` as its lot.
pub fn scan(batch: &DemoLot, pack: &PackId, lot: &str) -> String {
    label(pack, lot, batch.expiry)
}

/// Builds the GS1 DataMatrix contents of a pack whose product code is a GTIN.
pub(crate) fn label(pack: &PackId, lot: &str, expiry: Day) -> String {
    format!("]d201{}21{}\u{1d}10{lot}\u{1d}17{}", pack.product.code(), pack.serial.as_str(), yymmdd(expiry.0))
}

fn yymmdd(day: u32) -> String {
    let second = jiff::Timestamp::from_second(i64::from(day) * 86_400).unwrap_or_default();
    second.strftime("%y%m%d").to_string()
}

/// The index of a pack that has been taken out of its case but not dispensed.
const UNPACKED_PACK_INDEX: usize = 120;

/// The index of a pack in a sealed case.
pub(crate) const SEALED_PACK_INDEX: usize = 180;

/// The wrong lot number that is printed on the pack at index [`SEALED_PACK_INDEX`].
pub(crate) const OTHER_LOT: &str = "D9999";
