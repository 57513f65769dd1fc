//! Reads the code and the typed fields of a delivery line.

use crate::{domain::scanned, workflows::goods_in::types::DeliveryLine};
use medproof_basics::{clock::format_day, code::Code};
use medproof_core::{
    identity::{Day, Lot, PackId, ProductCode, Serial, Sscc},
    scan::{ParseMode, Scan, ScanInterpretation, ScanTarget, parse},
};
use medproof_ledger::{index::LedgerIndex, items::ItemReference};
use medproof_platform::api::{invalid, names, names::parameter, problem::Problem};
use std::num::NonZeroU32;

/// The goods that a line names.
#[derive(Clone, Debug)]
pub(super) enum ParsedLine {
    /// A case or pallet.
    Unit(Sscc),
    /// One pack, or packs without serials.
    Goods(Goods),
}

/// A product with the values that the code or the line gives for it.
#[derive(Clone, Debug)]
pub(super) struct Goods {
    /// The canonical code, if the product is on the ledger.
    pub(super) product: ProductCode,
    pub(super) serial: Option<Serial>,
    pub(super) lot: Option<Lot>,
    pub(super) expiry: Option<Day>,
    pub(super) case: Option<Sscc>,
}

impl Goods {
    pub(super) fn pack(&self) -> Option<PackId> {
        Some(PackId { product: self.product.clone(), serial: self.serial.clone()? })
    }
}

/// Parses a line. Refuses a typed value that contradicts the code.
pub(super) fn parse_line(index: &LedgerIndex<'_>, line: &DeliveryLine) -> Result<ParsedLine, Problem> {
    let (target, lot, expiry) = match (read(index, &line.code), names::product(line.code.trim())) {
        (Ok(reading), _) => {
            check_case_quantity(&reading, line)?;
            (reading.target, reading.lot, reading.expiry)
        }
        (Err(_), Ok(product)) => (ScanTarget::Product(vec![product]), None, None),
        (Err(problem), Err(_)) => return Err(problem),
    };
    let is_counted = matches!(target, ScanTarget::Lot { .. } | ScanTarget::Product(_));
    if !is_counted && line.quantity.is_some_and(|quantity| quantity.get() != 1) {
        return Err(parameter("quantity").because("invalid.serial-quantity"));
    }
    let (product, serial) = match target {
        ScanTarget::Unit(sscc) => return Ok(ParsedLine::Unit(sscc)),
        ScanTarget::Pack(packs) => {
            let PackId { product, serial } = known_pack(index, &packs)?;
            (product, Some(serial))
        }
        ScanTarget::Lot { products, .. } | ScanTarget::Product(products) => (known_product(index, &products)?, None),
        _ => return Err(parameter("code")),
    };
    let typed_lot = line.lot.as_deref().map(|text| names::lot(text.trim())).transpose()?;
    let typed_expiry = line.expiry.as_deref().map(|text| names::day(text.trim())).transpose()?;
    Ok(ParsedLine::Goods(Goods {
        product,
        serial,
        lot: agreed("lot", lot, typed_lot, |lot| lot.as_str().to_owned())?,
        expiry: agreed("expiry", expiry, typed_expiry, |day| format_day(*day))?,
        case: line.case.as_deref().map(|text| names::sscc(text.trim())).transpose()?,
    }))
}

/// Refuses the label of a case's contents (AI 02) unless the quantity is that of whole cases, so that one scan of a case
/// is not booked as one pack.
fn check_case_quantity(reading: &ScanInterpretation, line: &DeliveryLine) -> Result<(), Problem> {
    let is_contents = reading.elements.get("02").is_some() && !matches!(reading.target, ScanTarget::Unit(_));
    let per_case = reading.elements.get("37").and_then(|count| count.parse::<u32>().ok());
    let quantity = line.quantity.map_or(1, NonZeroU32::get);
    if !is_contents || per_case.map_or(quantity > 1, |per_case| quantity.is_multiple_of(per_case)) {
        return Ok(());
    }
    Err(parameter("quantity").because("invalid.case-quantity"))
}

/// Reads a scan. The ledger cannot settle a code that it has never seen, so a new code must have a single reading.
fn read(index: &LedgerIndex<'_>, code: &str) -> Result<ScanInterpretation, Problem> {
    if let Ok((subject, reading)) = scanned::read(index, code) {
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

/// Returns the pack's canonical identity if one of its codes is registered, and else its serial under the product.
fn known_pack(index: &LedgerIndex<'_>, packs: &[PackId]) -> Result<PackId, Problem> {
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
fn known_product(index: &LedgerIndex<'_>, codes: &[ProductCode]) -> Result<ProductCode, Problem> {
    for code in codes {
        if let Some((canonical, _)) = index.product(code)? {
            return Ok(canonical);
        }
    }
    codes.first().cloned().ok_or_else(|| parameter("code"))
}

fn agreed<T: PartialEq>(
    name: &str,
    scanned: Option<T>,
    typed: Option<T>,
    show: fn(&T) -> String,
) -> Result<Option<T>, Problem> {
    match (scanned, typed) {
        (Some(scanned), Some(typed)) if scanned != typed => {
            Err(invalid::value(name, &show(&typed), "invalid.differs-from-code").with("expected", show(&scanned)))
        }
        (scanned, typed) => Ok(scanned.or(typed)),
    }
}
