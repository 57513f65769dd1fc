//! The quantity column: the stock of a lot that has no serials.
//!
//! Beside a serial, a bare quantity may mean tablets in the pack or packs in the lot, so it is not used. A note says so.

use crate::{
    assign::Assignment,
    cell::{Cell, RawRow},
    columns::ColumnLayout,
    error::{Code, ListError, Result},
    heading::{ColumnKind, before_brackets, bracketed, normalize},
    row::ParsedRow,
    stock::UNIT_HEADINGS,
    units::amount_unit,
};

/// Assigns the quantity column, or adds a note if there are several or if its unit is unclear.
///
/// Returns false if the column that it assigned counts something other than packs, such as tablets.
pub(crate) fn assign(assignment: &mut Assignment<'_>, notes: &mut Vec<ListError>) -> bool {
    if assignment.has(|field| field == ColumnKind::Quantity) {
        return true;
    }
    let named = |headings: &'static [&'static str]| {
        assignment.free().filter(move |(_, column)| has_heading(column.name, headings))
    };
    let chosen = assignment.columns.iter().filter(|column| column.answer == Some(Ok(ColumnKind::Unit)));
    let has_other_units = UNIT_HEADINGS
        .into_iter()
        .flat_map(named)
        .map(|(_, column)| column)
        .chain(chosen)
        .any(|column| column.values.any(|unit| !is_pack_unit(unit)));
    let found: Vec<(usize, &str)> = named(&HEADINGS).map(|(index, column)| (index, column.name)).collect();
    if let [(index, name)] = found[..]
        && (counts_packs(name) || amount_unit(name).is_some())
    {
        assignment.set(index, ColumnKind::Quantity);
        return counts_packs(name) && !has_other_units;
    }
    let unclear = named(&UNCLEAR_HEADINGS).map(|(_, column)| column.name);
    let names: Vec<&str> = found.into_iter().map(|(_, name)| name).chain(unclear).collect();
    notes.extend((!names.is_empty()).then(|| ListError::new(Code::NoteQuantityColumn).with("found", names.join(", "))));
    true
}

/// The quantity column of a table.
pub(crate) struct QuantityColumn<'a> {
    pub(crate) index: usize,
    name: &'a str,
    /// The first row whose quantity was not used.
    unused: Option<u32>,
}

impl<'a> QuantityColumn<'a> {
    /// Finds the column, if the table has one.
    pub(crate) fn find(columns: &'a ColumnLayout) -> Option<Self> {
        let index = columns.find(ColumnKind::Quantity)?;
        Some(Self { index, name: columns.name(ColumnKind::Quantity), unused: None })
    }

    /// Returns the unit in the heading's brackets, as in `Qty (vials)`.
    pub(crate) fn unit(&self) -> Option<&'a str> {
        amount_unit(self.name).or_else(|| bracketed(self.name).filter(|unit| is_pack_unit(unit)))
    }

    /// Returns a row's quantity, if it is a whole number.
    pub(crate) fn stated(&self, record: &RawRow) -> Option<u64> {
        record.cells.get(self.index).and_then(whole_number)
    }

    /// Returns the quantity to receive for a row: 0 if it has no quantity, a serial or no lot.
    pub(crate) fn read(&mut self, record: &RawRow, row: &ParsedRow, unit: Option<&str>) -> Result<u64> {
        let Some(cell) = record.cells.get(self.index).filter(|cell| !cell.is_empty()) else { return Ok(0) };
        let packs = whole_number(cell);
        if row.serial.is_none() && row.lot.is_some() {
            let error = || ListError::new(Code::Quantity).with("column", self.name).with("found", cell.display_text());
            return packs.ok_or_else(error);
        }
        // One pack beside one serial is no surprise, and neither are the tablets in it.
        let is_contents = row.serial.is_some() && packs > Some(0) && unit.is_some_and(|unit| !is_pack_unit(unit));
        if packs != Some(u64::from(row.serial.is_some())) && !is_contents {
            self.skip(record.number);
        }
        Ok(0)
    }

    /// Returns the quantity and the unit beside a serial, unless they plainly say one pack.
    pub(crate) fn units_in_pack(&self, record: &RawRow, unit: Option<String>) -> Option<(u64, String)> {
        self.stated(record).zip(unit).filter(|(count, unit)| *count > u64::from(is_pack_unit(unit)))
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
pub(crate) fn has_heading(heading: &str, headings: &[&str]) -> bool {
    let name = normalize(before_brackets(heading));
    let (chinese, latin): (String, String) = name.chars().partition(|c| !c.is_ascii());
    headings.contains(&if chinese.is_empty() { latin.as_str() } else { chinese.as_str() })
}

/// Returns true if a heading has no unit, or a unit that means one pack.
fn counts_packs(heading: &str) -> bool {
    let latin: String = normalize(before_brackets(heading)).chars().filter(char::is_ascii).collect();
    let is_harmless = |text: &str| is_pack_unit(text) || has_heading(text, &HEADINGS);
    (latin.is_empty() || is_harmless(&latin)) && bracketed(heading).is_none_or(is_harmless)
}

fn is_pack_unit(unit: &str) -> bool {
    let unit = normalize(unit);
    PACK_UNITS.split_whitespace().any(|known| known == unit || unit.strip_suffix('s') == Some(known))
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

const PACK_UNITS: &str =
    "pack pk package box boxes bottle bag vial tube ampoule ea each pc piece 盒 瓶 袋 支 包 罐 最小包装";
