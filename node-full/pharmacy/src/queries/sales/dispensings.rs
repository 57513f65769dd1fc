//! Lists a period's dispensings and reversals, with their trace codes and the prices that they had.
//!
//! The replay of the books only notes where each sale is. Its packs, staff and prices take several times as many rows, so they
//! are read for one page or one part of a file at a time.

use super::{
    handovers::{self, Handover},
    movements::{Books, MedicineHistory, Posting},
    resized::LineSize,
    types::{SaleLine, SaleList},
};
use crate::domain::{
    medicines::service::own,
    money::{UnitValue, format_amount},
    prices::selling::PriceHistory,
    stock::inventory::service::{
        balance::{BalanceQuery, Period, name_with_strength},
        book::{CardRow, StockKey},
    },
};
use medproof_basics::{clock::format_day, identifiers::product_text, messages::Language};
use medproof_core::{
    header::UnixMillis,
    identity::{Lot, MemberId, ProductCode},
};
use medproof_ledger::node::Node;
use medproof_platform::api::{invalid, page::Page, problem::Problem};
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
    /// The number of lines.
    pub(super) total: usize,
    /// The rows of the stock cards that have lines, oldest first.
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
    lines: usize,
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
    let mut sales = Sales::read(Books::open(node, member, period, query.product.as_ref())?, query.language)?;
    let mut page = sales.newest(query.page)?;
    add_notes(records, &mut page, None)?;
    Ok(SaleList {
        from: format_day(period.from),
        to: format_day(period.to),
        currency: sales.books.currency,
        total: sales.total,
        lines: page.into_iter().map(|sale| sale.line).collect(),
    })
}

impl Sales {
    /// Replays the books.
    pub(super) fn read(books: Books, language: Language) -> Result<Self, Problem> {
        let mut rows = Vec::new();
        let mut total = 0;
        for medicine in books.medicines.keys() {
            let found = rows_of(&books, medicine, language)?;
            total += found.iter().map(|it| it.lines).sum::<usize>();
            if total > MAX_LINES {
                return Err(invalid::parameter("from").because("invalid.period-lines").with("max", MAX_LINES));
            }
            rows.extend(found);
        }
        rows.sort_by_key(|it| it.time);
        Ok(Self { books, total, rows, done: 0, prices: BTreeMap::new(), expiries: BTreeMap::new() })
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

    /// Reads a page of the lines, newest first.
    fn newest(&mut self, page: Page) -> Result<Vec<Sale>, Problem> {
        let places = self.rows.iter().rev().flat_map(|row| (0..row.lines).rev().map(move |line| (row, line)));
        let places: Vec<_> = page.of(places).map(|(row, line)| (row.clone(), line)).collect();
        let mut found = Vec::new();
        // The last line of each row comes first, so a row's lines end at 0 or with the page.
        for of_row in places.chunk_by(|(_, line), _| *line > 0) {
            let Some((row, newest)) = of_row.first() else { continue };
            found.extend(self.lines(row)?.into_iter().take(newest + 1).rev().take(of_row.len()));
        }
        Ok(found)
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
        for Handover { kind, pack, lot, units, staff, sold_at, link, .. } in
            handovers::read(books, &row, *size, sale.units)?
        {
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

fn rows_of(books: &Books, medicine: &ProductCode, language: Language) -> Result<Vec<SaleRow>, Problem> {
    let name = name_with_strength(&books.book.index(), books.member, medicine, language)?;
    let mut stocks = BTreeMap::<StockKey, Arc<SoldStock>>::new();
    let mut seen = BTreeSet::new();
    let mut rows = Vec::<SaleRow>::new();
    MedicineHistory::until_opening(books, medicine)?.replay(&mut |_, _, posting| {
        let Posting::Sale(movement, _, cost) = posting else { return Ok(()) };
        let CardRow { time, position, key, .. } = &movement.row;
        // An event has a row for each location, but the packs of a batch are read together.
        if rows.last().is_some_and(|last| last.time != *time) {
            seen.clear();
        }
        if key.is_serialised && !seen.insert((*position, key.product.clone(), key.lot.clone())) {
            return Ok(());
        }
        let new = || Arc::new(SoldStock { key: key.clone(), size: movement.size, name: name.clone() });
        rows.push(SaleRow {
            time: *time,
            position: *position,
            stock: Arc::clone(stocks.entry(key.clone()).or_insert_with(new)),
            units: movement.flows.dispensed,
            cost,
            lines: handovers::count(books, movement)?,
        });
        Ok(())
    })?;
    Ok(rows)
}

/// Maximum number of lines in a period. A workbook has room for them.
const MAX_LINES: usize = 1_000_000;
const NOTES_PER_TRANSACTION: usize = 500;
