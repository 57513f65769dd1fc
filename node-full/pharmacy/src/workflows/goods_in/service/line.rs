//! Reads the code and the typed fields of a delivery line.

use crate::{domain::scanned, workflows::goods_in::types::DeliveryLine};
use medproof_basics::clock::format_day;
use medproof_core::{
    identity::{Day, Lot, PackId, ProductCode, Serial, Sscc},
    scan::{ScanInterpretation, ScanTarget},
};
use medproof_ledger::index::LedgerIndex;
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
    /// The box that was scanned for a counted quantity.
    pub(super) sample: Option<PackId>,
}

impl Goods {
    pub(super) fn pack(&self) -> Option<PackId> {
        Some(PackId { product: self.product.clone(), serial: self.serial.clone()? })
    }
}

/// Parses a line. Refuses a typed value that contradicts the code.
pub(super) fn parse_line(index: &LedgerIndex<'_>, line: &DeliveryLine) -> Result<ParsedLine, Problem> {
    let (target, lot, expiry) = match (scanned::read_new(index, &line.code), names::product(line.code.trim())) {
        (Ok(reading), _) => {
            check_case_quantity(&reading, line)?;
            (reading.target, reading.lot, reading.expiry)
        }
        (Err(_), Ok(product)) => (ScanTarget::Product(vec![product]), None, None),
        (Err(problem), Err(_)) => return Err(problem),
    };
    let (target, sample) = match with_typed_serial(target, line)? {
        ScanTarget::Pack(packs) if line.without_serials => {
            let sample = scanned::known_pack(index, &packs)?;
            (ScanTarget::Product(packs.into_iter().map(|pack| pack.product).collect()), Some(sample))
        }
        target => (target, None),
    };
    let is_counted = matches!(target, ScanTarget::Lot { .. } | ScanTarget::Product(_));
    if !is_counted && (line.quantity.is_some_and(|quantity| quantity.get() != 1) || line.loose_units.is_some()) {
        return Err(parameter("quantity").because("invalid.serial-quantity"));
    }
    let (product, serial) = match target {
        ScanTarget::Unit(sscc) => return Ok(ParsedLine::Unit(sscc)),
        ScanTarget::Pack(packs) => {
            let PackId { product, serial } = scanned::known_pack(index, &packs)?;
            (product, Some(serial))
        }
        ScanTarget::Lot { products, .. } | ScanTarget::Product(products) => {
            (scanned::known_product(index, &products)?, None)
        }
        _ => return Err(parameter("code")),
    };
    let typed_lot = line.lot.as_deref().map(|text| names::lot(text.trim())).transpose()?;
    let typed_lot = typed_lot.filter(|typed| !lot.as_ref().is_some_and(|scanned| scanned.is_same(typed)));
    let typed_expiry = line.expiry.as_deref().map(|text| names::day(text.trim())).transpose()?;
    Ok(ParsedLine::Goods(Goods {
        product,
        serial,
        sample,
        lot: agreed("lot", lot, typed_lot, |lot| lot.as_str().to_owned())?,
        expiry: agreed("expiry", expiry, typed_expiry, |day| format_day(*day))?,
        case: line.case.as_deref().map(|text| names::sscc(text.trim())).transpose()?,
    }))
}

/// Adds the line's serial to a product code.
fn with_typed_serial(target: ScanTarget, line: &DeliveryLine) -> Result<ScanTarget, Problem> {
    let serial = line.serial.as_deref().map(|text| Serial::new(text.trim()).map_err(|_| parameter("serial")));
    Ok(match (target, serial.transpose()?) {
        (target, None) => target,
        (ScanTarget::Lot { products, .. } | ScanTarget::Product(products), Some(serial)) => {
            ScanTarget::Pack(products.into_iter().map(|product| PackId { product, serial: serial.clone() }).collect())
        }
        (_, Some(_)) => return Err(parameter("serial")),
    })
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
