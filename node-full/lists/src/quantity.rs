//! The quantity column: the number of packs of a lot that has no serials.
//!
//! Beside a serial, a quantity may mean tablets in the pack or packs in the lot, so it is never used. A note says so.

use crate::{
    cell::{Cell, RawRow},
    columns::ColumnLayout,
    error::{Code, ListError, Result},
    heading::normalize,
    row::ParsedRow,
};

/// The quantity column of a table, if it has one.
pub(crate) struct QuantityColumn<'a> {
    index: usize,
    name: &'a str,
    /// The first row whose quantity was not used.
    unused: Option<u32>,
}

impl<'a> QuantityColumn<'a> {
    /// Finds the column. Adds a note instead if there are several, or if the heading may mean something else.
    pub(crate) fn find(columns: &'a ColumnLayout, notes: &mut Vec<ListError>) -> Option<Self> {
        let named = |headings: &[&str]| -> Vec<(usize, &'a str)> {
            let names = columns.names.iter().map(String::as_str).enumerate();
            names.filter(|(_, name)| has_heading(name, headings)).collect()
        };
        let mut found = named(&HEADINGS);
        if let [(index, name)] = found[..]
            && !OTHER_UNITS.iter().any(|unit| normalize(name).contains(unit))
        {
            return Some(Self { index, name, unused: None });
        }
        found.extend(named(&UNCLEAR_HEADINGS));
        let names: Vec<&str> = found.into_iter().map(|(_, name)| name).collect();
        notes.extend(
            (!names.is_empty()).then(|| ListError::new(Code::NoteQuantityColumn).with("found", names.join(", "))),
        );
        None
    }

    /// Returns the packs to receive for a row: 0 if it has no quantity, a serial or no lot.
    pub(crate) fn read(&mut self, record: &RawRow, row: &ParsedRow) -> Result<u64> {
        let Some(cell) = record.cells.get(self.index).filter(|cell| !cell.is_empty()) else { return Ok(0) };
        let packs = whole_number(cell);
        if row.serial.is_none() && row.lot.is_some() {
            let error = || ListError::new(Code::Quantity).with("column", self.name).with("found", cell.display_text());
            return packs.ok_or_else(error);
        }
        // One pack beside one serial is no surprise.
        if packs != Some(u64::from(row.serial.is_some())) {
            self.skip(record.number);
        }
        Ok(0)
    }

    /// Records that the quantity in `row` is not used.
    pub(crate) fn skip(&mut self, row: u32) {
        self.unused = Some(self.unused.map_or(row, |first| first.min(row)));
    }

    /// Returns the note about quantities that were not used.
    pub(crate) fn note(&self) -> Option<ListError> {
        self.unused.map(|row| ListError::new(Code::NoteQuantityUnused).with("column", self.name).in_row(row))
    }
}

/// Returns true if a heading is one of `headings`, apart from a unit in brackets or a translation.
fn has_heading(heading: &str, headings: &[&str]) -> bool {
    let name = normalize(heading.split(['(', '（', '[', '【']).next().unwrap_or_default());
    let (chinese, latin): (String, String) = name.chars().partition(|c| !c.is_ascii());
    headings.contains(&if chinese.is_empty() { latin.as_str() } else { chinese.as_str() })
}

/// Parses `600` or `600.00`. Refuses `1,200` and `1.000`, whose meaning depends on the country.
fn whole_number(cell: &Cell) -> Option<u64> {
    let text = cell.display_text();
    let digits = [".00", ".0"].iter().find_map(|zeros| text.strip_suffix(zeros)).unwrap_or(&text);
    digits.parse().ok().filter(|packs| *packs <= MAX_QUANTITY)
}

/// The largest quantity of one lot.
pub const MAX_QUANTITY: u64 = 1_000_000_000;

const HEADINGS: [&str; 8] = ["qty", "quantity", "stock", "stockquantity", "数量", "库存", "库存数量", "入库数量"];

/// Headings that may hold something else. The stock export uses the first two, also for dispensed packs.
const UNCLEAR_HEADINGS: [&str; 5] = ["packs", "盒数", "count", "amount", "units"];

const OTHER_UNITS: [&str; 9] = ["case", "carton", "pallet", "tablet", "capsule", "箱", "件", "片", "粒"];
