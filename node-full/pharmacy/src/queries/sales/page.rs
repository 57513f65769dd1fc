//! Finds one page of a period's dispensings, newest first, without reading the rest of the period.

use super::{
    books::Books,
    handovers,
    movements::{MedicineHistory, batch_key},
    resized::LineSize,
};
use crate::domain::stock::inventory::service::{
    balance::{self, Period},
    book::{CardRow, sale_counts::DaySales},
};
use medproof_core::{
    header::UnixMillis,
    identity::{Day, Lot, ProductCode},
};
use medproof_ledger::node::Node;
use medproof_platform::api::{page::Page, problem::Problem};
use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

/// The place of an event's or journal entry's lines for one batch. Places sort like the list, oldest first.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Place {
    pub(super) time: UnixMillis,
    /// The medicine's main code.
    pub(super) medicine: ProductCode,
    position: u64,
    product: ProductCode,
    lot: Lot,
    is_serialised: bool,
}

/// The part of a page that one row of a stock card supplies.
pub(super) struct PagePart {
    pub(super) place: Place,
    row: CardRow,
    /// The row's lines on the page, counted from its newest.
    pub(super) lines: Range<usize>,
}

/// The rows of a page, and the number of lines on all pages.
pub(super) struct SalePage {
    pub(super) parts: Vec<PagePart>,
    pub(super) total: usize,
}

impl Place {
    pub(super) fn of(medicine: &ProductCode, row: &CardRow) -> Self {
        let CardRow { time, position, key, .. } = row;
        let (medicine, product, lot) = (medicine.clone(), key.product.clone(), key.lot.clone());
        Self { time: *time, medicine, position: *position, product, lot, is_serialised: key.is_serialised }
    }
}

impl SalePage {
    /// Finds a page for all medicines or for one, and adds the closing stock of the page's medicines to `books`.
    pub(super) fn find(
        (node, books): (&Node, &mut Books),
        period: Period,
        only: Option<&ProductCode>,
        page: Page,
    ) -> Result<Self, Problem> {
        let codes = only.map(|product| books.medicine(product)).transpose()?.map(|main| books.links.products(&main));
        let mut found = Self { parts: Vec::new(), total: 0 };
        for (day, all_lines) in books.book.sale_days(period.from, period.to)? {
            let products = || books.book.sales_on(day, codes.as_deref());
            let lines = if codes.is_some() { products()?.iter().map(|it| it.lines).sum() } else { all_lines } as usize;
            let wanted = part_of(page.start()..page.end(), found.total, lines);
            found.total += lines;
            if !wanted.is_empty() {
                found.add_day(newest_rows((node, books), (day, products()?), wanted.end)?, wanted);
            }
        }
        found.add_closing_stock(books, period)?;
        Ok(found)
    }

    /// Reads the history that decides the costs of one medicine's lines on this page.
    pub(super) fn history<'a>(&self, books: &'a Books, medicine: &ProductCode) -> Result<MedicineHistory<'a>, Problem> {
        let mut sizes = BTreeMap::new();
        let mut start = books.times.end;
        for PagePart { row, .. } in self.parts.iter().filter(|it| it.place.medicine == *medicine) {
            let size = sizes.get(&row.key).map_or_else(|| LineSize::of(books, &row.key), |known| Ok(*known))?;
            sizes.insert(&row.key, size);
            let units = row.movements.units(&row.key, size.contents).dispensed;
            start = if handovers::refers_back(books, row, units)? { books.times.start } else { start.min(row.time) };
        }
        let batches = sizes.into_iter().map(|(key, size)| batch_key(key, size.contents)).collect();
        MedicineHistory::until(books, medicine, start, Some(batches))
    }

    fn add_day(&mut self, rows: BTreeMap<Place, (CardRow, usize)>, wanted: Range<usize>) {
        let mut passed = 0;
        for (place, (row, count)) in rows.into_iter().rev() {
            let lines = part_of(wanted.clone(), passed, count);
            passed += count;
            self.parts.extend((!lines.is_empty()).then_some(PagePart { place, row, lines }));
        }
    }

    fn add_closing_stock(&self, books: &mut Books, period: Period) -> Result<(), Problem> {
        let medicines: BTreeSet<_> = self.parts.iter().map(|it| &it.place.medicine).collect();
        let products = medicines.into_iter().flat_map(|main| books.links.products(main)).collect();
        let mut stock = balance::closing_units(&books.book, &products, period.to)?;
        for part in &self.parts {
            stock.entry(part.row.key.clone()).or_default();
        }
        for (key, units) in stock {
            books.medicines.entry(books.links.main_code(&key.product).clone()).or_default().push((key, units));
        }
        Ok(())
    }
}

/// Returns a day's newest `limit` places, each with a row and its number of lines.
fn newest_rows(
    (node, books): (&Node, &Books),
    (day, mut products): (Day, Vec<DaySales>),
    limit: usize,
) -> Result<BTreeMap<Place, (CardRow, usize)>, Problem> {
    let mut times = Period { from: day, to: day }.times(node);
    let mut found = BTreeMap::<Place, (CardRow, usize)>::new();
    products.sort_by_key(|it| Reverse(it.newest));
    for DaySales { product, newest, .. } in products {
        if newest < times.start {
            break;
        }
        for row in books.book.card_before(&product, times.end) {
            let row = row?;
            if row.time < times.start {
                break;
            }
            let lines = books.book.sale_lines(&row)? as usize;
            if lines > 0 {
                found.entry(Place::of(books.links.main_code(&product), &row)).or_insert((row, 0)).1 += lines;
            }
            if found.len() > limit {
                found.pop_first();
                times.start = found.keys().next().map_or(times.start, |oldest| oldest.time);
            }
        }
    }
    Ok(found)
}

/// Returns the `wanted` ones of the `len` lines from `first` on, counted from `first`.
fn part_of(wanted: Range<usize>, first: usize, len: usize) -> Range<usize> {
    wanted.start.saturating_sub(first)..wanted.end.saturating_sub(first).min(len)
}
