//! Works out the changes that importing a list would make.

use super::{differences, origin::Importer, receiving::PlannedQuantity};
use crate::domain::{
    medicines::service::{own, units_of_product, units_per_pack},
    prices::Price,
};
pub use crate::workflows::lists::types::import::{OutcomeCounts, RowOutcome};
use medproof_basics::{error::Result, text::unsafe_in_product};
use medproof_core::{
    identity::{Day, Lot, MemberId, PackId, ProductCode},
    info::ProductInfo,
    leaf::{Leaf, LeafPathBuilder, State},
};
use medproof_epcis::text::code_point;
use medproof_ledger::index::{LedgerIndex, StockStatus};
use medproof_lists::{
    Code as ListCode, ListError, ListedLot, ListedPack, ListedProduct, ParsedList, product_text, written_day,
};
use medproof_platform::api::problem::Problem;
use medproof_rules::was_taken_back;
use std::{
    collections::{BTreeMap, HashSet},
    num::NonZeroU16,
};

/// The planned outcome for each product, lot and pack of a list, by index.
#[derive(Debug)]
pub struct ImportPlan {
    pub(super) list: ParsedList,
    /// The products' canonical codes.
    pub(super) codes: Vec<ProductCode>,
    /// The ledger's description of each product that the list describes differently.
    pub(super) registered: BTreeMap<ProductCode, ProductInfo>,
    /// The number of units in a pack of each product.
    pub(super) units: Vec<NonZeroU16>,
    pub(super) products: Vec<RowOutcome>,
    pub(super) lots: Vec<RowOutcome>,
    pub(super) packs: Vec<RowOutcome>,
    /// The ledger's expiry date of each lot that the list corrects.
    pub(super) corrected: BTreeMap<(ProductCode, Lot), Day>,
    /// The receipts of stock without serials.
    pub(super) quantities: Vec<PlannedQuantity>,
    /// Whether each product is another company's.
    pub(super) outside: Vec<bool>,
    pub(super) is_origin_assumed: bool,
    /// The refusals of goods-in, with their rows.
    pub(super) problems: Vec<(u32, Problem)>,
    pub(super) cases: Vec<RowOutcome>,
    pub(super) terms: PlannedTerms,
    pub(super) is_opening: bool,
}

/// The preview of one row.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a row preview has exactly these fields")]
pub struct RowPreview<'a> {
    /// The row number.
    pub row: u32,
    /// The product.
    pub product: &'a ProductCode,
    /// The lot, if the row has one.
    pub lot: Option<&'a ListedLot>,
    /// The serial, if the row describes a pack.
    pub serial: Option<&'a str>,
    /// The planned outcome.
    pub fate: RowOutcome,
}

/// The state, member and date against which a list is checked.
#[derive(Clone, Copy)]
struct ImportContext<'a> {
    index: &'a LedgerIndex<'a>,
    member: MemberId,
    today: Day,
}

/// The prices of one pack, and the codes that are not mapped yet.
#[derive(Debug, Default)]
pub(super) struct PlannedTerms {
    /// By the index of the lot.
    pub(super) costs: BTreeMap<usize, Price>,
    /// By the index of the product.
    pub(super) prices: BTreeMap<usize, Price>,
    pub(super) codes: Vec<(usize, String)>,
}

impl ImportPlan {
    /// Checks the list against the newest state.
    pub fn of(index: &LedgerIndex<'_>, member: MemberId, today: Day, list: ParsedList) -> Result<Self> {
        Self::of_importer(index, (member, &Importer::default()), today, list)
    }

    /// Like [`Self::of`], for a member that may list other companies' goods.
    pub(super) fn of_importer(
        index: &LedgerIndex<'_>,
        (member, importer): (MemberId, &Importer),
        today: Day,
        list: ParsedList,
    ) -> Result<Self> {
        let context = ImportContext { index, member, today };
        let (codes, units) = (Vec::new(), Vec::new());
        let mut plan = Self {
            list,
            codes,
            registered: BTreeMap::new(),
            units,
            products: Vec::new(),
            lots: Vec::new(),
            packs: Vec::new(),
            corrected: BTreeMap::new(),
            quantities: Vec::new(),
            outside: Vec::new(),
            is_origin_assumed: false,
            problems: Vec::new(),
            cases: Vec::new(),
            terms: PlannedTerms::default(),
            is_opening: importer.is_opening,
        };
        let mut errors = Vec::new();
        for product in &plan.list.products {
            let (code, found) = context.product(product)?;
            let new_info = product.info.as_ref().filter(|_| found == Ok(RowOutcome::New));
            plan.units.push(new_info.map_or_else(|| units_of_product(index, &code), |info| Ok(units_per_pack(info)))?);
            plan.outside.push(importer.is_outside(index, &code, product.info.as_ref())?);
            plan.is_origin_assumed |= new_info.is_some() && importer.is_undecided();
            plan.codes.push(code);
            plan.products.push(outcome_or_record_error(found, product.row, &mut errors));
        }
        plan.plan_lots(context, &mut errors)?;
        plan.plan_packs(context, &mut errors)?;
        plan.list.refused_rows += errors.len();
        let room = MAX_ERRORS.saturating_sub(plan.list.faults.len());
        plan.list.faults.extend(errors.into_iter().take(room));
        plan.note_differences(index)?;
        plan.note_origin();
        Ok(plan)
    }

    /// Returns true if the product at this index is another company's.
    pub(super) fn is_outside(&self, product: usize) -> bool {
        self.outside.get(product).is_some_and(|is_outside| *is_outside)
    }

    /// Counts the new products that are other companies', or the member's own.
    pub(super) fn new_products(&self, is_outside: bool) -> usize {
        self.products.iter().zip(&self.outside).filter(|row| row == &(&RowOutcome::New, &is_outside)).count()
    }

    /// Warns a hospital that has not chosen before it becomes the manufacturer of a medicine.
    fn note_origin(&mut self) {
        let count = self.new_products(false);
        if self.is_origin_assumed && count > 0 {
            self.list.notes.push(ListError::new(ListCode::NoteOwnGoods).with("count", count));
        }
    }

    fn plan_lots(&mut self, context: ImportContext<'_>, errors: &mut Vec<ListError>) -> Result {
        let counted: HashSet<_> = self.list.stock.iter().map(|listed| listed.lot).collect();
        for (position, lot) in self.list.lots.iter().enumerate() {
            let is_tolerated = self.is_opening && self.is_outside(lot.product) && counted.contains(&position);
            let expired = lot.expiry.filter(|day| is_tolerated && *day < context.today);
            let note = |day| ListError::new(ListCode::NoteExpired).with("found", written_day(day)).in_row(lot.row);
            self.list.notes.extend(expired.map(|day| note(day).with("lot", lot.lot.as_str())));
            let context = ImportContext { today: expired.unwrap_or(context.today), ..context };
            // An issuer's own number goes into barcodes.
            let unfit = self.list.printed_lots.get(&position).filter(|_| !self.is_outside(lot.product));
            let found = match (self.products.get(lot.product), self.codes.get(lot.product)) {
                _ if unfit.is_some() => Err(ListError::new(ListCode::Lot)
                    .with("column", "lot")
                    .with("found", unfit.map_or("", String::as_str))),
                (Some(RowOutcome::Refused), _) | (None, _) | (_, None) => Ok(RowOutcome::Refused),
                (Some(product), Some(code)) => match context.date_to_correct(lot, code)? {
                    Some((previous, note)) => {
                        self.corrected.insert((code.clone(), lot.lot.clone()), previous);
                        self.list.notes.push(note);
                        Ok(RowOutcome::New)
                    }
                    None => context.lot(lot, code, *product, self.is_outside(lot.product))?,
                },
            };
            self.lots.push(outcome_or_record_error(found, lot.row, errors));
        }
        Ok(())
    }

    fn plan_packs(&mut self, context: ImportContext<'_>, errors: &mut Vec<ListError>) -> Result {
        // Goods-in checks the batches of outside goods.
        let closed_reason = |lot: &ListedLot| {
            let code = self.codes.get(lot.product).filter(|_| !self.is_outside(lot.product));
            code.map_or(Ok(None), |code| context.closed_reason(&lot.lot, code))
        };
        let closed = self.list.lots.iter().map(closed_reason).collect::<Result<Vec<_>>>()?;
        for pack in &self.list.packs {
            let lot = pack
                .lot
                .and_then(|place| Some((self.list.lots.get(place)?, self.lots.get(place)?, closed.get(place)?)));
            let product = self.codes.get(pack.product).zip(self.products.get(pack.product));
            let found = match (product, lot) {
                (None | Some((_, RowOutcome::Refused)), _) | (_, Some((_, RowOutcome::Refused, _))) => {
                    Ok(RowOutcome::Refused)
                }
                (_, None) => Err(ListError::new(ListCode::NoLot).with("found", pack.serial.as_str())),
                // A new product cannot have any registered packs.
                (Some((_, RowOutcome::New)), _) => Ok(RowOutcome::New),
                (Some((code, RowOutcome::Known)), Some((lot, _, closed))) => {
                    context.pack(pack, &lot.lot, *closed, code)?
                }
            };
            self.packs.push(outcome_or_record_error(found, pack.row, errors));
        }
        Ok(())
    }

    /// Adds a note for each registered product that the list describes differently. An import never changes it.
    fn note_differences(&mut self, index: &LedgerIndex<'_>) -> Result {
        for ((listed, code), outcome) in self.list.products.iter().zip(&self.codes).zip(&self.products) {
            let Some(info) = listed.info.as_ref().filter(|_| *outcome == RowOutcome::Known) else { continue };
            let Some(registered) = index.product_info(code)? else { continue };
            let Some(note) = differences::note(info, &registered) else { continue };
            if self.registered.len() < MAX_ERRORS {
                self.list.notes.push(note.with("first", product_text(code)).in_row(listed.row));
            }
            self.registered.insert(code.clone(), registered);
        }
        Ok(())
    }

    /// Returns the list, with the rejected rows added to its errors.
    pub const fn list(&self) -> &ParsedList {
        &self.list
    }

    /// Counts the products, lots and packs by outcome.
    pub fn counts(&self) -> [OutcomeCounts; 3] {
        [&self.products, &self.lots, &self.packs].map(|row_outcomes| OutcomeCounts::of(row_outcomes.iter().copied()))
    }

    /// Returns the outcome of each product and each lot, in list order.
    pub fn row_outcomes(&self) -> [&[RowOutcome]; 2] {
        [&self.products, &self.lots]
    }

    /// Returns row previews, sorted by row number. A row is included if a product, lot or pack first appears in it.
    pub fn outcomes(&self) -> Vec<RowPreview<'_>> {
        let mut outcomes: Vec<RowPreview<'_>> = Vec::new();
        for (pack, row_outcome) in self.list.packs.iter().zip(&self.packs) {
            let lot = pack.lot.and_then(|place| self.list.lots.get(place));
            outcomes.extend(self.outcome(pack.row, pack.product, lot, Some(pack.serial.as_str()), *row_outcome));
        }
        let has_pack: HashSet<u32> = outcomes.iter().map(|outcome| outcome.row).collect();
        for (lot, row_outcome) in self.list.lots.iter().zip(&self.lots).filter(|(lot, _)| !has_pack.contains(&lot.row))
        {
            outcomes.extend(self.outcome(lot.row, lot.product, Some(lot), None, *row_outcome));
        }
        let has_lot: HashSet<u32> = outcomes.iter().map(|outcome| outcome.row).collect();
        for (place, (product, row_outcome)) in self.list.products.iter().zip(&self.products).enumerate() {
            if !has_lot.contains(&product.row) {
                outcomes.extend(self.outcome(product.row, place, None, None, *row_outcome));
            }
        }
        outcomes.sort_by_key(|outcome| outcome.row);
        outcomes
    }

    fn outcome<'a>(
        &'a self,
        row: u32,
        product: usize,
        lot: Option<&'a ListedLot>,
        serial: Option<&'a str>,
        row_outcome: RowOutcome,
    ) -> Option<RowPreview<'a>> {
        Some(RowPreview { row, product: self.codes.get(product)?, lot, serial, fate: row_outcome })
    }

    /// Returns a product's information as given in the list.
    pub fn info(&self, product: &ProductCode) -> Option<&ProductInfo> {
        let place = self.codes.iter().position(|code| code == product)?;
        self.list.products.get(place)?.info.as_ref()
    }
}

impl std::ops::AddAssign for OutcomeCounts {
    fn add_assign(&mut self, other: Self) {
        self.new += other.new;
        self.known += other.known;
        self.refused += other.refused;
    }
}

impl OutcomeCounts {
    /// Counts the rows by outcome.
    pub fn of(row_outcomes: impl Iterator<Item = RowOutcome>) -> Self {
        row_outcomes.fold(Self::default(), |mut count, row_outcome| {
            match row_outcome {
                RowOutcome::New => count.new += 1,
                RowOutcome::Known => count.known += 1,
                RowOutcome::Refused => count.refused += 1,
            }
            count
        })
    }
}

type CheckResult = std::result::Result<RowOutcome, ListError>;

impl ImportContext<'_> {
    fn product(self, listed: &ListedProduct) -> Result<(ProductCode, CheckResult)> {
        let Some((code, _)) = self.index.product(&listed.code)? else {
            let found = match listed.info.as_ref().map(unsafe_in_product) {
                Some(None) => Ok(RowOutcome::New),
                Some(Some((field, c))) => {
                    Err(ListError::new(ListCode::Character).with("column", field).with("found", code_point(c)))
                }
                None => Err(ListError::new(ListCode::ProductAbsent).with("found", product_text(&listed.code))),
            };
            return Ok((listed.code.clone(), found));
        };
        Ok((code, Ok(RowOutcome::Known)))
    }

    fn lot(self, listed: &ListedLot, code: &ProductCode, product: RowOutcome, is_outside: bool) -> Result<CheckResult> {
        let leaf = match product {
            RowOutcome::New => None,
            _ => self.index.leaf(&self.index.paths().lot(code, &listed.lot))?,
        };
        let of_lot = |code: ListCode| ListError::new(code).with("lot", listed.lot.as_str());
        if let Some(Leaf::Lot(leaf)) = leaf {
            return Ok(match listed.expiry {
                Some(expiry)
                    if expiry != leaf.expiry
                        && expiry != own::printed_expiry(self.index, self.member, code, &leaf)?
                        && leaf.expiry != own::UNKNOWN_EXPIRY =>
                {
                    let days = of_lot(ListCode::ExpiryRegistered).with("first", written_day(leaf.expiry));
                    Err(days.with("second", written_day(expiry)))
                }
                _ => Ok(RowOutcome::Known),
            });
        }
        if !is_outside
            && product != RowOutcome::New
            && self.index.product(code)?.is_some_and(|(_, leaf)| leaf.issuer != self.member)
        {
            return Ok(Err(of_lot(ListCode::IssuerOther)));
        }
        Ok(match listed.expiry {
            None => Err(of_lot(ListCode::NoExpiry)),
            Some(expiry) if expiry < self.today => Err(of_lot(ListCode::Expired).with("found", written_day(expiry))),
            Some(_) => Ok(RowOutcome::New),
        })
    }

    /// Returns the ledger's expiry date and a note if the list corrects that date. It does so only for an own lot whose
    /// packs were all taken back before they moved.
    fn date_to_correct(self, listed: &ListedLot, code: &ProductCode) -> Result<Option<(Day, ListError)>> {
        let path = self.index.paths().lot(code, &listed.lot);
        let (Some(Leaf::Lot(leaf)), Some(expiry)) = (self.index.leaf(&path)?, listed.expiry) else { return Ok(None) };
        if leaf.issuer != self.member || expiry == leaf.expiry || expiry < self.today {
            return Ok(None);
        }
        let stock = self.index.stock(Some(code), Some(&listed.lot))?;
        let is_taken_back = !stock.is_empty() && stock.iter().all(|row| row.standing == StockStatus::Out);
        let is_unmoved = self.index.leaf(&LeafPathBuilder::lot_moved(&path))? == Some(Leaf::LotMoved(false));
        let note = ListError::new(ListCode::NoteExpiry).in_row(listed.row).with("lot", listed.lot.as_str());
        let note = note.with("first", written_day(leaf.expiry)).with("second", written_day(expiry));
        Ok((is_taken_back && is_unmoved).then_some((leaf.expiry, note)))
    }

    fn pack(self, listed: &ListedPack, lot: &Lot, closed: Option<ListCode>, code: &ProductCode) -> Result<CheckResult> {
        let path = self.index.paths().pack(&PackId { product: code.clone(), serial: listed.serial.clone() });
        let free =
            || Ok(closed.map_or(Ok(RowOutcome::New), |code| Err(ListError::new(code).with("lot", lot.as_str()))));
        let path = match self.index.leaf(&path)? {
            Some(Leaf::PackAlias(canonical)) => self.index.paths().pack(&canonical),
            Some(Leaf::Pack(leaf)) if was_taken_back(&leaf) => return free(),
            Some(_) => path,
            None => return free(),
        };
        let registered = self.index.item(&path)?.and_then(|row| row.lot);
        Ok(match registered {
            Some(other) if other != *lot => {
                let error = ListError::new(ListCode::LotRegistered).with("found", listed.serial.as_str());
                Err(error.with("first", other.as_str()).with("second", lot.as_str()))
            }
            _ => Ok(RowOutcome::Known),
        })
    }

    /// Checks whether this member may add packs to a registered lot. If not, returns the reason.
    fn closed_reason(self, lot: &Lot, code: &ProductCode) -> Result<Option<ListCode>> {
        Ok(match self.index.leaf(&self.index.paths().lot(code, lot))? {
            Some(Leaf::Lot(leaf)) if leaf.issuer != self.member => Some(ListCode::IssuerOther),
            Some(Leaf::Lot(leaf)) if !matches!(leaf.state.known(), Some(State::Active | State::Quarantined)) => {
                Some(ListCode::LotHeld)
            }
            _ => None,
        })
    }
}

fn outcome_or_record_error(found: CheckResult, row: u32, errors: &mut Vec<ListError>) -> RowOutcome {
    found.unwrap_or_else(|error| {
        errors.push(error.in_row(row));
        RowOutcome::Refused
    })
}

/// Maximum number of rejected rows reported with a reason.
pub(super) const MAX_ERRORS: usize = 1_000;
