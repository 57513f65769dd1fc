//! Lists a period's dispensings and reversals, with their trace codes and the prices that they had.
//!
//! The replay of the books only notes where each sale is. Its packs, staff and prices take several times as many rows, so they
//! are read for one page or one part of a file at a time.

use super::{
    books::Books,
    handovers::Handover,
    movements::{MedicineHistory, Posting},
    page::{PagePart, Place, SalePage},
    resized::LineSize,
    types::{SaleLine, SaleList},
};
use crate::domain::{
    medicines::service::own,
    money::{UnitValue, format_amount},
    prices::selling::PriceHistory,
    stock::inventory::service::{
        balance::{BalanceQuery, Period, name_with_strength},
        book::{CardRow, StockKey, sale_counts},
    },
};
use medproof_basics::{clock::format_day, identifiers::product_text, messages::Language};
use medproof_core::{
    header::UnixMillis,
    identity::{Lot, MemberId, ProductCode},
};
use medproof_ledger::node::Node;
use medproof_platform::api::{invalid, problem::Problem};
use medproof_records::{AccessContext, DispensingKey, PatientRecordStore};
use std::{
    collections::{BTreeMap, BTreeSet, btree_map::Entry},
    sync::Arc,
};

/// A line with its link to the patient.
pub(super) struct Sale {
    pub(super) line: SaleLine,
    pub(super) link: DispensingKey,
    /// The number in the hospital's own system.
    pub(super) reference: Option<String>,
}

/// The sales of a period.
pub(super) struct Sales {
    pub(super) books: Books,
    /// The rows of the stock cards that dispensed or reversed, oldest first.
    rows: Vec<SaleRow>,
    /// The number of rows that [`Self::next_part`] has returned.
    done: usize,
    prices: BTreeMap<ProductCode, PriceHistory>,
    expiries: BTreeMap<(ProductCode, Lot), String>,
}

/// The place of a row on its stock card, with what only the replay knows.
#[derive(Clone)]
struct SaleRow {
    time: UnixMillis,
    position: u64,
    stock: Arc<SoldStock>,
    units: i64,
    cost: Option<UnitValue>,
}

/// A batch at a location.
struct SoldStock {
    key: StockKey,
    size: LineSize,
    name: String,
}

/// Returns a page of the lines.
pub fn list(
    node: &Node,
    records: &PatientRecordStore,
    member: MemberId,
    query: &BalanceQuery,
) -> Result<SaleList, Problem> {
    let period = Period::new(node, query.from, query.to)?;
    sale_counts::backfill(node, member)?;
    let mut books = Books::without_medicines(node, member, period)?;
    let page = SalePage::find((node, &mut books), period, query.product.as_ref(), query.page)?;
    let mut rows = BTreeMap::new();
    for medicine in books.medicines.keys() {
        let mut wanted: BTreeSet<_> =
            page.parts.iter().map(|it| &it.place).filter(|it| it.medicine == *medicine).collect();
        replay((&books, page.history(&books, medicine)?), medicine, query.language, &mut |place, row| {
            rows.extend(wanted.take(&place).map(|place| (place, row)));
        })?;
    }
    let mut sales = Sales::new(books, Vec::new());
    let mut found = Vec::new();
    for PagePart { place, lines, .. } in &page.parts {
        let Some(row) = rows.get(place) else { continue };
        found.extend(sales.lines(row)?.into_iter().rev().take(lines.end).skip(lines.start));
    }
    add_notes(records, &mut found, None)?;
    Ok(SaleList {
        from: format_day(period.from),
        to: format_day(period.to),
        currency: sales.books.currency,
        total: page.total,
        lines: found.into_iter().map(|sale| sale.line).collect(),
    })
}

impl Sales {
    /// Replays the books of a period. Refuses one with too many lines.
    pub(super) fn read(node: &Node, member: MemberId, period: Period, language: Language) -> Result<Self, Problem> {
        sale_counts::backfill(node, member)?;
        let books = Books::open(node, member, period, None)?;
        if books.book.sale_days(period.from, period.to)?.iter().map(|(_, lines)| lines).sum::<u64>() > MAX_LINES {
            return Err(invalid::parameter("from").because("invalid.period-lines").with("max", MAX_LINES));
        }
        let mut rows = Vec::new();
        for medicine in books.medicines.keys() {
            let history = MedicineHistory::until_opening(&books, medicine)?;
            replay((&books, history), medicine, language, &mut |_, row| rows.push(row))?;
        }
        rows.sort_by_key(|it| it.time);
        Ok(Self::new(books, rows))
    }

    const fn new(books: Books, rows: Vec<SaleRow>) -> Self {
        Self { books, rows, done: 0, prices: BTreeMap::new(), expiries: BTreeMap::new() }
    }

    /// Returns the number of rows that [`Self::next_part`] has read, and the number of all.
    pub(super) const fn progress(&self) -> (usize, usize) {
        (self.done, self.rows.len())
    }

    /// Reads the next few hundred lines, oldest first, with their notes. Returns none at the end.
    pub(super) fn next_part(
        &mut self,
        records: &PatientRecordStore,
        reader: Option<AccessContext<'_>>,
    ) -> Result<Vec<Sale>, Problem> {
        let mut part = Vec::new();
        while let Some(row) = self.rows.get(self.done).filter(|_| part.len() < NOTES_PER_TRANSACTION).cloned() {
            part.extend(self.lines(&row)?);
            self.done += 1;
        }
        add_notes(records, &mut part, reader)?;
        Ok(part)
    }

    fn lines(&mut self, sale: &SaleRow) -> Result<Vec<Sale>, Problem> {
        let Self { books, prices, expiries, .. } = self;
        let SoldStock { key, size, name } = &*sale.stock;
        let (contents, currency) = (size.contents, &books.currency);
        let prices = match prices.entry(key.product.clone()) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(new) => new.insert(books.prices(&key.product)?),
        };
        let row = books.book.card_row(key, sale.time, sale.position)?;
        let per_pack = |value: UnitValue| value.per_pack(contents.size(), currency).to_string();
        let mut found = Vec::new();
        for Handover { kind, pack, lot, units, staff, sold_at, link, .. } in size.handovers(books, &row, sale.units)? {
            let price = books.price(Some(prices), sold_at, contents)?;
            let expiry = match expiries.entry((key.product.clone(), lot.clone())) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(new) => {
                    new.insert(own::expiry_text(&books.book.index(), books.member, &key.product, &lot)?)
                }
            };
            let line = SaleLine {
                time_ms: sale.time.0,
                kind,
                code: pack.as_ref().map(medproof_lists::printed_code),
                product: product_text(&key.product),
                name: name.clone(),
                lot: lot.as_str().to_owned(),
                expiry: expiry.clone(),
                quantity: contents.quantity(units),
                is_split: !units.unsigned_abs().is_multiple_of(contents.size()),
                is_inpatient: false,
                staff,
                price: price.map(per_pack),
                amount: price.map(|price| format_amount(price.times(units), currency)),
                cost: sale.cost.map(per_pack),
            };
            found.push(Sale { line, link, reference: None });
        }
        Ok(found)
    }
}

/// Adds what the patients' records know. Only a `reader` gets the references.
fn add_notes(
    records: &PatientRecordStore,
    sales: &mut [Sale],
    reader: Option<AccessContext<'_>>,
) -> Result<(), Problem> {
    for chunk in sales.chunks_mut(NOTES_PER_TRANSACTION) {
        let keys: Vec<_> = chunk.iter().map(|sale| sale.link.clone()).collect();
        for (sale, notes) in chunk.iter_mut().zip(records.dispensing_notes(&keys, reader)?) {
            sale.line.code = sale.line.code.take().or(notes.trace_code);
            sale.line.is_inpatient = notes.is_inpatient;
            sale.reference = notes.reference;
        }
    }
    Ok(())
}

/// Replays a medicine's history, and passes on each row that dispensed or reversed.
fn replay(
    (books, mut history): (&Books, MedicineHistory<'_>),
    medicine: &ProductCode,
    language: Language,
    visit: &mut dyn FnMut(Place, SaleRow),
) -> Result<(), Problem> {
    let name = name_with_strength(&books.book.index(), books.member, medicine, language)?;
    let mut stocks = BTreeMap::<StockKey, Arc<SoldStock>>::new();
    let mut of_moment = BTreeSet::<Place>::new();
    history.replay(&mut |_, _, posting| {
        let (movement, cost) = match posting {
            Posting::Sale(movement, _, cost) => (movement, cost),
            Posting::VoidSale(movement) => (movement, None),
            _ => return Ok(()),
        };
        let CardRow { time, position, key, .. } = &movement.row;
        let place = Place::of(medicine, &movement.row);
        // An event has a row for each location, but the packs of a batch are read together.
        if of_moment.first().is_some_and(|earlier| earlier.time != *time) {
            of_moment.clear();
        }
        if of_moment.insert(place.clone()) {
            let new = || Arc::new(SoldStock { key: key.clone(), size: movement.size, name: name.clone() });
            let stock = Arc::clone(stocks.entry(key.clone()).or_insert_with(new));
            visit(place, SaleRow { time: *time, position: *position, stock, units: movement.flows.dispensed, cost });
        }
        Ok(())
    })
}

/// Maximum number of lines in an export or a comparison. A workbook has room for them.
const MAX_LINES: u64 = 1_000_000;
const NOTES_PER_TRANSACTION: usize = 500;
