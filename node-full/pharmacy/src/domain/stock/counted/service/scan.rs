//! Finds the batch that a request names, by a scan without a serial or by typed codes.

use super::{batch::Batch, journal::BALANCES};
use crate::domain::restrictions::boxes;
use crate::domain::{
    medicines::service::{links, own},
    scanned,
    stock::counted::types::BatchName,
};
use medproof_basics::code::Code;
use medproof_core::{
    identity::{Day, Lot, MemberId, PackId, ProductCode},
    scan::{ScanInterpretation, ScanTarget},
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::{invalid, names, problem::Problem};
use medproof_rules::{Rule, body::SiteId};

/// A batch, and the expiry date in the scan that named it.
pub struct NamedBatch {
    pub(crate) batch: Batch,
    pub(crate) printed_expiry: Option<Day>,
}

/// A counted box that was scanned by its serial.
pub(crate) struct CountedBox {
    /// The box's identity, which is not on the ledger.
    pub(crate) pack: PackId,
    pub(crate) named: NamedBatch,
}

impl BatchName<'_> {
    /// Finds the counted batch of a box whose scan has an unrecorded serial. Prefers a batch with stock at `site`. Asks
    /// for the batch number if the scan has none, and the box was never scanned with one.
    pub(crate) fn find_box(
        self,
        index: &LedgerIndex<'_>,
        member: MemberId,
        site: SiteId,
    ) -> Result<Option<CountedBox>, Problem> {
        self.find_box_among(index, (member, site), in_stock)
    }

    /// Like [`Self::find_box`], for a late entry. Its batch may have been used up or sent back since.
    pub(crate) fn find_past_box(
        self,
        index: &LedgerIndex<'_>,
        member: MemberId,
        site: SiteId,
    ) -> Result<Option<CountedBox>, Problem> {
        match self.find_box(index, member, site)? {
            None => self.find_box_among(index, (member, site), received),
            found => Ok(found),
        }
    }

    fn find_box_among(
        self,
        index: &LedgerIndex<'_>,
        (member, site): (MemberId, SiteId),
        list: BatchLister,
    ) -> Result<Option<CountedBox>, Problem> {
        let Some((pack, reading)) = self.code.map(|code| unrecorded_pack(index, code)).transpose()?.flatten() else {
            return Ok(None);
        };
        let typed = self.lot.map(names::lot).transpose()?;
        if reading.lot.as_ref().zip(typed.as_ref()).is_some_and(|(printed, typed)| !printed.is_same(typed)) {
            return Err(invalid::parameter("lot").because("invalid.scan-and-lot"));
        }
        let lot = match (reading.lot.or(typed), boxes::batch(index, member, &pack)?) {
            (Some(stated), Some(known)) if !stated.is_same(&known) => return Err(boxes::other_batch(&known, &stated)),
            (stated, known) => stated.or(known),
        };
        let mut batches = box_batches_among(index, member, (&pack, lot.as_ref()), list)?;
        if lot.is_none() && !batches.is_empty() {
            let lots: Vec<_> = batches.iter().map(|batch| batch.lot.as_str()).collect();
            return Err(Problem::new(Code::RequestBatchNeeded).with("expected", lots.join(", ")).extra("lots", lots));
        }
        batches.sort_by_cached_key(|batch| !batch.sites(index.view(), member).is_ok_and(|sites| sites.contains(&site)));
        let named = batches.into_iter().next().map(|batch| NamedBatch { batch, printed_expiry: reading.expiry });
        Ok(named.map(|named| CountedBox { pack, named }))
    }

    /// Finds counted stock by the code of its batch or of one of its boxes.
    pub(crate) fn find_counted(
        self,
        index: &LedgerIndex<'_>,
        member: MemberId,
        site: SiteId,
    ) -> Result<NamedBatch, Problem> {
        match self.find_box(index, member, site)? {
            Some(found) => Ok(found.named),
            None => self.find(index, member)?.ok_or_else(has_serial_error),
        }
    }

    /// Finds the batch, under any of the member's codes for its medicine. Returns `None` for the scan of a pack with a
    /// serial or of a case.
    pub fn find(self, index: &LedgerIndex<'_>, member: MemberId) -> Result<Option<NamedBatch>, Problem> {
        let lot = self.lot.map(names::lot).transpose()?;
        match (self.code, self.product) {
            (Some(_), Some(_)) => Err(invalid::parameter("product").because("invalid.scan-and-product")),
            (Some(code), None) => scanned(index, member, code, lot.as_ref()),
            (None, Some(product)) => {
                let batch = own_batch(index, member, &names::product(product)?, &lot.ok_or_else(no_lot)?)?;
                Ok(Some(NamedBatch { batch, printed_expiry: None }))
            }
            (None, None) => Err(invalid::missing("code")),
        }
    }
}

/// Chooses among the readings of a scan. A scanner may drop separators, so the batch number `202103` also reads as the
/// batch `20` with the serial `03`. The reading that is on the ledger wins.
fn scanned(
    index: &LedgerIndex<'_>,
    member: MemberId,
    code: &str,
    typed_lot: Option<&Lot>,
) -> Result<Option<NamedBatch>, Problem> {
    let (mut found, mut refusal) = (Vec::<NamedBatch>::new(), None);
    let (mut has_serial, mut is_registered) = (false, false);
    for reading in scanned::plausible_readings(code)? {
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
        match batch_of(index, member, &reading, products, typed_lot) {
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
    member: MemberId,
    reading: &ScanInterpretation,
    products: &[ProductCode],
    typed_lot: Option<&Lot>,
) -> Result<Batch, Problem> {
    if reading.lot.as_ref().zip(typed_lot).is_some_and(|(printed, typed)| !printed.is_same(typed)) {
        return Err(invalid::parameter("lot").because("invalid.scan-and-lot"));
    }
    let lot = reading.lot.as_ref().or(typed_lot).ok_or_else(no_lot)?;
    for product in products {
        if index.product(&links::main_code(index, member, product)?)?.is_some() {
            return own_batch(index, member, product, lot);
        }
    }
    Err(Problem::new(Rule::ProductAbsent))
}

/// Finds a batch. Prefers the code and the spelling under which the member has counted it.
fn own_batch(index: &LedgerIndex<'_>, member: MemberId, product: &ProductCode, lot: &Lot) -> Result<Batch, Problem> {
    let named = Batch::find(index, product, lot);
    match &named {
        Ok(batch) if !batch.sites(index.view(), member)?.is_empty() => return named,
        Err(problem) if problem.is_server_error() => return named,
        _ => {}
    }
    in_stock(index, member, product, Some(lot))?.into_iter().next().map_or(named, Ok)
}

/// Lists the member's counted batches of a medicine, under any of its codes. `lot` matches in any case.
pub(crate) fn in_stock(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
    lot: Option<&Lot>,
) -> Result<Vec<Batch>, Problem> {
    let mut batches = Vec::<Batch>::new();
    for product in links::products(index, member, product)? {
        for key in BALANCES.under(index.view(), &(member, product.clone())).keys() {
            let (_, _, number, _) = key?;
            let is_new = batches.last().is_none_or(|last| (&last.product, &last.lot) != (&product, &number));
            if is_new && lot.is_none_or(|lot| lot.is_same(&number)) {
                batches.push(Batch::find(index, &product, &number)?);
            }
        }
    }
    Ok(batches)
}

/// Like [`in_stock`], with the batches of which nothing is left.
fn received(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
    lot: Option<&Lot>,
) -> Result<Vec<Batch>, Problem> {
    let mut batches = Vec::new();
    for product in links::products(index, member, product)? {
        for number in super::journal::received_lots(index.view(), member, &product)? {
            if lot.is_none_or(|lot| lot.is_same(&number)) {
                batches.push(Batch::find(index, &product, &number)?);
            }
        }
    }
    Ok(batches)
}

/// A function that lists a medicine's counted batches.
type BatchLister = fn(&LedgerIndex<'_>, MemberId, &ProductCode, Option<&Lot>) -> Result<Vec<Batch>, Problem>;

/// Reads the scan of a pack whose serial is not on the ledger. Returns `None` for any other scan.
pub(crate) fn unrecorded_pack(
    index: &LedgerIndex<'_>,
    code: &str,
) -> Result<Option<(PackId, ScanInterpretation)>, Problem> {
    let Ok(reading) = scanned::read_new(index, code) else { return Ok(None) };
    let ScanTarget::Pack(packs) = &reading.target else { return Ok(None) };
    let pack = scanned::known_pack(index, packs)?;
    Ok(index.canonical_pack(&pack)?.is_none().then_some((pack, reading)))
}

/// Lists the counted batches from which a box with this unrecorded serial may be. A batch of a member manufacturer is
/// never among them, because its serials must be registered.
pub(crate) fn batches_of_box(
    index: &LedgerIndex<'_>,
    member: MemberId,
    pack: &PackId,
    lot: Option<&Lot>,
) -> Result<Vec<Batch>, Problem> {
    box_batches_among(index, member, (pack, lot), in_stock)
}

fn box_batches_among(
    index: &LedgerIndex<'_>,
    member: MemberId,
    (pack, lot): (&PackId, Option<&Lot>),
    list: BatchLister,
) -> Result<Vec<Batch>, Problem> {
    let product = links::canonical(index, &pack.product)?;
    let is_owned = index.product(&product)?.is_some() && own::product_recorder(index, &product)?.is_none();
    if index.canonical_pack(pack)?.is_some() {
        return Ok(Vec::new());
    }
    let mut batches = Vec::new();
    for batch in list(index, member, &product, lot)? {
        let is_recorded = own::batch_recorder(index, &batch.product, &batch.lot)?.is_some();
        if is_recorded && (!is_owned || batch.product == product) {
            batches.push(batch);
        }
    }
    Ok(batches)
}

/// Builds the error for a scan with a serial in a request about stock without serials.
pub(crate) fn has_serial_error() -> Problem {
    invalid::parameter("code").because("invalid.has-serial")
}

fn no_lot() -> Problem {
    invalid::parameter("lot").because("invalid.no-lot")
}
