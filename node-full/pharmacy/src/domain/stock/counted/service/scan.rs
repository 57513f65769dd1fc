//! Finds the batch that a request names, by a scan without a serial or by typed codes.

use super::batch::Batch;
use crate::domain::stock::counted::types::BatchName;
use medproof_basics::code::Code;
use medproof_core::{
    identity::{Day, Lot, ProductCode},
    scan::{ParseMode, Scan, ScanInterpretation, ScanTarget, parse},
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::{invalid, names, problem::Problem};
use medproof_rules::Rule;

/// A batch, and the expiry date in the scan that named it.
pub struct NamedBatch {
    pub(crate) batch: Batch,
    pub(crate) printed_expiry: Option<Day>,
}

impl BatchName<'_> {
    /// Finds the batch. Returns `None` for the scan of a pack with a serial or of a case.
    pub fn find(self, index: &LedgerIndex<'_>) -> Result<Option<NamedBatch>, Problem> {
        let lot = self.lot.map(names::lot).transpose()?;
        match (self.code, self.product) {
            (Some(_), Some(_)) => Err(invalid::parameter("product").because("invalid.scan-and-product")),
            (Some(code), None) => scanned(index, code, lot.as_ref()),
            (None, Some(product)) => {
                let batch = Batch::find(index, &names::product(product)?, &lot.ok_or_else(no_lot)?)?;
                Ok(Some(NamedBatch { batch, printed_expiry: None }))
            }
            (None, None) => Err(invalid::missing("code")),
        }
    }
}

/// Chooses among the readings of a scan. A scanner may drop separators, so the batch number `202103` also reads as the
/// batch `20` with the serial `03`. The reading that is on the ledger wins.
fn scanned(index: &LedgerIndex<'_>, code: &str, typed_lot: Option<&Lot>) -> Result<Option<NamedBatch>, Problem> {
    let scan = parse(code, ParseMode::Tolerant);
    if let Scan::Unreadable(error) = scan {
        return Err(Problem::new(error));
    }
    let (mut found, mut refusal) = (Vec::<NamedBatch>::new(), None);
    let (mut has_serial, mut is_registered) = (false, false);
    for reading in scan.plausible() {
        let products = match &reading.target {
            ScanTarget::Lot { products, .. } | ScanTarget::Product(products) => products,
            ScanTarget::Pack(packs) => {
                has_serial = true;
                for pack in packs {
                    is_registered |= index.canonical_pack(pack)?.is_some();
                }
                continue;
            }
            _ => continue,
        };
        match batch_of(index, &reading, products, typed_lot) {
            Ok(batch) => found.push(NamedBatch { batch, printed_expiry: reading.expiry }),
            Err(problem) if problem.is_server_error() => return Err(problem),
            Err(problem) => refusal = refusal.or(Some(problem)),
        }
    }
    found.dedup_by_key(|named| (named.batch.product.clone(), named.batch.lot.clone(), named.printed_expiry));
    match (found.pop(), refusal) {
        (Some(named), _) if found.is_empty() && !is_registered => Ok(Some(named)),
        (Some(_), _) => Err(Problem::new(Code::IdentifierScanAmbiguous)),
        (None, Some(problem)) if !has_serial => Err(problem),
        (None, _) if typed_lot.is_some() => Err(has_serial_error()),
        (None, _) => Ok(None),
    }
}

fn batch_of(
    index: &LedgerIndex<'_>,
    reading: &ScanInterpretation,
    products: &[ProductCode],
    typed_lot: Option<&Lot>,
) -> Result<Batch, Problem> {
    if reading.lot.as_ref().zip(typed_lot).is_some_and(|(printed, typed)| printed != typed) {
        return Err(invalid::parameter("lot").because("invalid.scan-and-lot"));
    }
    let lot = reading.lot.as_ref().or(typed_lot).ok_or_else(no_lot)?;
    for product in products {
        if index.product(product)?.is_some() {
            return Batch::find(index, product, lot);
        }
    }
    Err(Problem::new(Rule::ProductAbsent))
}

/// Builds the error for a scan with a serial in a request about stock without serials.
pub(super) fn has_serial_error() -> Problem {
    invalid::parameter("code").because("invalid.has-serial")
}

fn no_lot() -> Problem {
    invalid::parameter("lot").because("invalid.no-lot")
}
