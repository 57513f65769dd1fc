//! Resolves scans and compares a pack's printed data with the ledger, by applying the verdict rules of `medproof_core`
//! to the node's state.

use medproof_basics::{code::Code, error::Result};
use medproof_core::{
    coverage::LotKey,
    identity::{PackId, ProductCode, Sscc},
    prove::{judge_own, scan_keys},
    scan::{ParseMode, Scan, ScanInterpretation, ScanTarget, parse},
    verdict::{self, Policy, Purpose, Verdict, codes, fits, settle},
};
use medproof_epcis::case_number;
use medproof_ledger::{chain::tip, index::LedgerIndex, items::ItemReference, proofs};
use medproof_platform::api::{invalid::parameter, names::product_text, problem::Problem};
use medproof_rules::Rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::cell::RefCell;

/// Returns the scanned pack or unit.
pub(crate) fn subject(index: &LedgerIndex<'_>, scan: &str) -> std::result::Result<ItemReference, Problem> {
    read(index, scan).map(|(subject, _)| subject)
}

/// Like [`subject`], but takes a typed code that is not registered as it was typed, because somebody has checked it.
pub(crate) fn confirmed_subject(index: &LedgerIndex<'_>, scan: &str) -> std::result::Result<ItemReference, Problem> {
    subject(index, scan).or_else(|problem| match parse(scan, ParseMode::Tolerant).plausible().first() {
        Some(typed) if problem.known() == Some(Code::IdentifierTyped) => subject_of(index, typed)?.ok_or(problem),
        _ => Err(problem),
    })
}

/// Returns the scanned pack or unit, and the data parsed from the scan.
///
/// If the scan can be parsed in several ways, uses the [`ScanInterpretation`] that the core verifier selects. If the
/// scan contains several codes for one pack, uses the first registered code.
pub fn read(index: &LedgerIndex<'_>, scan: &str) -> std::result::Result<(ItemReference, ScanInterpretation), Problem> {
    let none = || Problem::new(Code::RequestBody).with("cause", "a scan names no pack and no unit");
    let mut readings = plausible_readings(scan)?;
    if let Some((sscc, mut reading)) = labelled_case(index, &readings)? {
        reading.target = ScanTarget::Unit(sscc);
        return Ok((ItemReference::Unit(sscc), reading));
    }
    let reading =
        if readings.len() > 1 { select_reading(index, &readings)? } else { readings.pop().ok_or_else(none)? };
    Ok((subject_of(index, &reading)?.ok_or_else(none)?, reading))
}

/// Parses a scan. The last result is cached, because a dispensing tries its scan as each kind of stock in turn.
pub(crate) fn plausible_readings(scan: &str) -> std::result::Result<Vec<ScanInterpretation>, Problem> {
    thread_local! {
        static LAST: RefCell<Option<(String, Vec<ScanInterpretation>)>> = const { RefCell::new(None) };
    }
    LAST.with_borrow_mut(|last| match last {
        Some((text, readings)) if text == scan => Ok(readings.clone()),
        _ => match parse(scan, ParseMode::Tolerant) {
            Scan::Unreadable(error) => Err(Problem::new(error)),
            parsed => Ok(last.insert((scan.to_owned(), parsed.plausible())).1.clone()),
        },
    })
}

/// Like [`read`], for a code that may be new. The ledger cannot settle such a code, so it must have a single reading.
pub(crate) fn read_new(index: &LedgerIndex<'_>, code: &str) -> std::result::Result<ScanInterpretation, Problem> {
    if let Ok((subject, reading)) = read(index, code) {
        let is_known = match &subject {
            ItemReference::Pack(pack) => index.canonical_pack(pack)?.is_some(),
            ItemReference::Unit(sscc) => index.unit(*sscc)?.is_some(),
        };
        if is_known {
            return Ok(reading);
        }
    }
    match parse(code, ParseMode::Tolerant) {
        Scan::Read(reading) => Ok(reading),
        Scan::Unreadable(error) => Err(Problem::new(error)),
        _ => Err(Problem::new(Code::IdentifierScanAmbiguous)),
    }
}

/// Finds the case whose label has a product code and a serial number instead of an SSCC. Returns the case's substitute
/// SSCC and the reading that names it.
///
/// The code of a registered product is never a case, so that nobody can disguise an unregistered pack as one.
pub(crate) fn labelled_case(
    index: &LedgerIndex<'_>,
    readings: &[ScanInterpretation],
) -> Result<Option<(Sscc, ScanInterpretation)>> {
    let mut cases = Vec::new();
    for reading in readings {
        let ScanTarget::Pack(packs) = &reading.target else { continue };
        for pack in packs {
            if index.product(&pack.product)?.is_some() {
                return Ok(None);
            }
        }
        if let Some(sscc) = case_number::of_scan(&reading.target)
            && index.unit(sscc)?.is_some()
        {
            cases.push((sscc, reading));
        }
    }
    let only = cases.first().filter(|(first, _)| cases.iter().all(|(sscc, _)| sscc == first));
    Ok(only.map(|(sscc, reading)| (*sscc, (*reading).clone())))
}

/// Selects one of the possible parses of an ambiguous scan. Fails if the scan could refer to more than one pack, even
/// if their verdicts are the same.
fn select_reading(
    index: &LedgerIndex<'_>,
    readings: &[ScanInterpretation],
) -> std::result::Result<ScanInterpretation, Problem> {
    let verdicts = readings.iter().map(|reading| local_verdict(index, reading)).collect::<Result<Vec<_>>>()?;
    let fitting = readings.iter().zip(&verdicts).filter(|(_, verdict)| fits(verdict));
    let fitting: Vec<&ScanTarget> = fitting.map(|(reading, _)| &reading.target).collect();
    let is_one = fitting.iter().all(|target| fitting.first() == Some(target));
    let settled = settle(readings, &verdicts);
    if settled.verdict.reasons.contains(&codes::TYPED) {
        return Err(Problem::new(Code::IdentifierTyped));
    }
    let chosen = settled.reading.filter(|_| is_one).ok_or_else(|| Problem::new(Code::IdentifierScanAmbiguous))?;
    // A recorded batch fits in any case, so prefer the case that was typed.
    let values = |it: &ScanInterpretation| (it.target.clone(), it.lot.as_ref().map(LotKey::from), it.expiry);
    let typed =
        readings.iter().zip(&verdicts).find(|(reading, verdict)| fits(verdict) && values(reading) == values(&chosen));
    Ok(typed.map_or(chosen, |(reading, _)| reading.clone()))
}

/// Returns the verdict that a client would reach for this parsed scan by verifying a proof.
fn local_verdict(index: &LedgerIndex<'_>, reading: &ScanInterpretation) -> Result<Verdict> {
    let facts = proofs::facts(index.view(), &scan_keys(reading))?;
    let policy = Policy::new(Purpose::Dispenser, verdict::ProofOrigin::Online);
    Ok(judge_own(reading, facts, tip(index.view())?, &policy))
}

fn subject_of(index: &LedgerIndex<'_>, reading: &ScanInterpretation) -> Result<Option<ItemReference>> {
    Ok(match &reading.target {
        ScanTarget::Pack(packs) => first_registered(index, packs)?.map(ItemReference::Pack),
        ScanTarget::Unit(sscc) => Some(ItemReference::Unit(*sscc)),
        _ => None,
    })
}

/// Returns the API representation of a pack or unit.
pub fn item_name(subject: &ItemReference) -> ItemIdentifier {
    match subject {
        ItemReference::Pack(pack) => ItemIdentifier {
            product: Some(product_text(&pack.product)),
            serial: Some(pack.serial.as_str().to_owned()),
            sscc: None,
        },
        ItemReference::Unit(sscc) => ItemIdentifier { sscc: Some(sscc.digits()), ..ItemIdentifier::default() },
    }
}

/// Returns [`item_name`] as JSON.
pub fn item_view(subject: &ItemReference) -> Value {
    json!(item_name(subject))
}

fn first_registered(index: &LedgerIndex<'_>, packs: &[PackId]) -> Result<Option<PackId>> {
    for pack in packs {
        if index.canonical_pack(pack)?.is_some() {
            return Ok(Some(pack.clone()));
        }
    }
    Ok(packs.first().cloned())
}

/// Returns the first mismatch between a pack's printed data and the ledger, checking codes, then lot, then expiry date.
pub(crate) fn printed_data_mismatch(index: &LedgerIndex<'_>, reading: &ScanInterpretation) -> Result<Option<Rule>> {
    let reasons = local_verdict(index, reading)?.reasons;
    let differing = [Rule::CodesDiffer, Rule::LotMismatch, Rule::ExpiryMismatch];
    Ok(differing.into_iter().find(|rule| reasons.contains(&rule.code())))
}

/// The identifier of a pack or unit.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "ItemName")]
pub struct ItemIdentifier {
    /// A pack's product.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub product: Option<String>,
    /// A pack's serial.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub serial: Option<String>,
    /// A unit's SSCC.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sscc: Option<String>,
}

/// Returns the pack's canonical identity if one of its codes is registered, and else its serial under the product.
pub(crate) fn known_pack(index: &LedgerIndex<'_>, packs: &[PackId]) -> std::result::Result<PackId, Problem> {
    for pack in packs {
        if let Some(canonical) = index.canonical_pack(pack)? {
            return Ok(canonical);
        }
    }
    let products: Vec<_> = packs.iter().map(|pack| pack.product.clone()).collect();
    let serial = packs.first().ok_or_else(|| parameter("code"))?.serial.clone();
    Ok(PackId { product: known_product(index, &products)?, serial })
}

/// Returns the canonical code of the first product that is on the ledger, and else the first code.
pub(crate) fn known_product(
    index: &LedgerIndex<'_>,
    codes: &[ProductCode],
) -> std::result::Result<ProductCode, Problem> {
    for code in codes {
        if let Some((canonical, _)) = index.product(code)? {
            return Ok(canonical);
        }
    }
    codes.first().cloned().ok_or_else(|| parameter("code"))
}
