//! Reads sheets of Excel workbooks.

use crate::{
    budget::TableSizeBudget,
    cell::{Cell, RawRow, RawTable},
    date::end_of_month,
    error::{Code, ListError, Result},
    heading,
    limits::{MAX_CELL_BYTES, MAX_COLUMNS, TableLimits},
    package,
    separated::push,
};
use calamine::{DataRef, DataType, Dimensions, ExcelDateTime, Reader, SheetType, SheetVisible, Style, Xlsx, XlsxError};
use medproof_core::identity::Day;
use std::{collections::HashSet, io::Cursor, mem};

type Workbook<'a> = Xlsx<Cursor<&'a [u8]>>;

/// Reads the named sheet, or else the visible sheet with the most known headings.
pub(crate) fn table(bytes: &[u8], sheet: Option<&str>, limits: TableLimits) -> Result<RawTable> {
    package::check(bytes, limits)?;
    let mut budget = TableSizeBudget::new(limits);
    let mut workbook: Workbook<'_> = Xlsx::new(Cursor::new(bytes)).map_err(damaged)?;
    let visible = workbook.sheets_metadata().iter();
    let visible = visible.filter(|sheet| sheet.typ == SheetType::WorkSheet && sheet.visible == SheetVisible::Visible);
    let names: Vec<String> = visible.map(|sheet| sheet.name.clone()).collect();
    if names.iter().collect::<HashSet<_>>().len() < names.len() {
        return Err(ListError::new(Code::Damaged).with("cause", "two sheets have one name"));
    }
    if let Some(name) = sheet {
        let all = workbook.sheet_names();
        let known = all.iter().find(|known| known.trim() == name.trim());
        let known =
            known.ok_or_else(|| ListError::new(Code::Sheet).with("found", name).with("sheets", all.join(", ")))?;
        let records = records(&mut workbook, known, &mut budget)?;
        return Ok(RawTable { records, is_typed: true, ..RawTable::default() });
    }
    let (mut best, mut filled) = (None, 0);
    for name in names {
        let records = records(&mut workbook, &name, &mut budget)?;
        if records.is_empty() {
            continue;
        }
        filled += 1;
        let headings = records.iter().take(HEADING_SEARCH_ROWS).map(known_headings).max().unwrap_or_default();
        if best.as_ref().is_none_or(|(best_count, _, _)| headings > *best_count) {
            best = Some((headings, name, records));
        }
    }
    let Some((_, name, records)) = best else { return Ok(RawTable::default()) };
    Ok(RawTable { records, is_typed: true, sheet: Some((name, filled - 1)), ..RawTable::default() })
}

fn damaged(cause: XlsxError) -> ListError {
    match cause {
        XlsxError::Password => ListError::new(Code::Old),
        cause => ListError::new(Code::Damaged).with("cause", cause),
    }
}

fn known_headings(record: &RawRow) -> usize {
    let texts = record.cells.iter().filter_map(|cell| if let Cell::Text(text) = cell { Some(&**text) } else { None });
    heading::count(texts)
}

fn records(workbook: &mut Workbook<'_>, sheet: &str, budget: &mut TableSizeBudget) -> Result<Vec<RawRow>> {
    let mut merged = MergedCells::new(workbook.merge_cells_by_sheet_name(sheet).unwrap_or_default());
    let mut reader = workbook.worksheet_cells_reader(sheet).map_err(damaged)?;
    let (mut records, mut open) = (Vec::new(), RawRow { number: 0, cells: Vec::new() });
    while let Some((cell, style)) = reader.next_cell_with_style_id().map_err(damaged)? {
        let (row, column) = cell.get_position();
        let format = number_format(reader.styles().get(style));
        // Count the text against the budget before copying it: one shared string can fill any number of cells, and a
        // number format can add any number of leading zeros.
        budget.charge(0, cell.get_value().get_string().map_or(0, str::len) + padded_digits(format))?;
        let value = value(cell.get_value(), format);
        if value.is_empty() {
            continue;
        }
        if row + 1 != open.number {
            let next = RawRow { number: row + 1, cells: Vec::new() };
            finish(&mut records, mem::replace(&mut open, next), &mut merged, budget)?;
        }
        if column as usize >= MAX_COLUMNS {
            return Err(ListError::new(Code::Wide).with("most", MAX_COLUMNS).in_row(row + 1));
        }
        put(&mut open.cells, column as usize, value, budget)?;
    }
    finish(&mut records, open, &mut merged, budget)?;
    Ok(records)
}

fn finish(
    records: &mut Vec<RawRow>,
    mut record: RawRow,
    merged: &mut MergedCells,
    budget: &mut TableSizeBudget,
) -> Result {
    if record.number > 0 {
        merged.fill(&mut record, budget)?;
        record.cells.shrink_to_fit();
        push(records, record, budget.limits)?;
    }
    Ok(())
}

fn put(cells: &mut Vec<Cell>, column: usize, value: Cell, budget: &mut TableSizeBudget) -> Result {
    budget.charge(column.saturating_sub(cells.len()) + 1, 0)?;
    if cells.len() <= column {
        cells.resize(column + 1, Cell::Text("".into()));
    }
    if let Some(cell) = cells.get_mut(column) {
        *cell = value;
    }
    Ok(())
}

/// A tracker for cells that are merged across rows. It copies the first row's value into the other rows.
struct MergedCells {
    /// The merged regions that the reader has not reached yet, in reverse order.
    regions: Vec<Dimensions>,
    values: Vec<(Dimensions, Cell)>,
}

impl MergedCells {
    fn new(mut regions: Vec<Dimensions>) -> Self {
        regions.retain(|region| region.start.0 < region.end.0);
        regions.sort_by_key(|region| std::cmp::Reverse(region.start));
        Self { regions, values: Vec::new() }
    }

    fn fill(&mut self, record: &mut RawRow, budget: &mut TableSizeBudget) -> Result {
        let row = record.number - 1;
        self.values.retain(|(region, _)| region.end.0 >= row);
        for (region, value) in &self.values {
            budget.charge(0, value.len_bytes())?;
            put(&mut record.cells, region.start.1 as usize, value.clone(), budget)?;
        }
        while let Some(region) = self.regions.pop_if(|region| region.start.0 <= row) {
            let value = record.cells.get(region.start.1 as usize).filter(|_| region.start.0 == row);
            budget.charge(0, value.map_or(0, Cell::len_bytes))?;
            self.values.extend(value.map(|value| (region, value.clone())));
        }
        Ok(())
    }
}

/// Returns a style's number format string, such as `yyyy-mm-dd`.
fn number_format(style: Option<&Style>) -> &str {
    match style.and_then(|style| style.number_format.as_ref()) {
        None => "",
        // Calamine reports built-in formats that depend on the locale as "General", so recognize the Chinese
        // year-and-month formats by their ID.
        Some(format) if format.format_code == "General" => match format.format_id {
            Some(id) if CHINESE_MONTH_FORMATS.contains(&id) => "yyyy\"年\"m\"月\"",
            _ => "",
        },
        Some(format) => &format.format_code,
    }
}

/// Converts a cell to the value that the sheet displays.
fn value(data: &DataRef<'_>, format: &str) -> Cell {
    match data {
        DataRef::Empty => Cell::text(""),
        DataRef::String(text) => text_cell(text),
        DataRef::SharedString(text) => text_cell(text),
        DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => Cell::text(text),
        DataRef::Int(number) => number_cell(*number as f64, format),
        DataRef::Float(number) => number_cell(*number, format),
        DataRef::Bool(is_true) => Cell::text(if *is_true { "TRUE" } else { "FALSE" }),
        DataRef::DateTime(time) => {
            day(time, format).map_or_else(|| Cell::Invalid(time.as_f64().to_string().into()), Cell::Day)
        }
        DataRef::Error(error) => Cell::Invalid(error.to_string().into()),
    }
}

fn text_cell(text: &str) -> Cell {
    if text.len() > MAX_CELL_BYTES { Cell::Invalid(text.into()) } else { Cell::text(text) }
}

/// Converts a number, adding the leading zeros shown by a format such as `00000`.
fn number_cell(number: f64, format: &str) -> Cell {
    let digits = padded_digits(format);
    if digits > 1 && number >= 0.0 && number.fract() == 0.0 && number < MAX_EXACT {
        return Cell::Text(format!("{number:0digits$.0}").into());
    }
    Cell::Number(number)
}

/// Returns the width of a format such as `00000`, and 0 for any other format.
fn padded_digits(format: &str) -> usize {
    if format.bytes().all(|sign| sign == b'0') { format.len() } else { 0 }
}

/// Converts a date, using the last of the month if the format shows no day. Returns `None` if it includes a time.
fn day(time: &ExcelDateTime, format: &str) -> Option<Day> {
    if !time.is_datetime() || time.as_f64().fract() != 0.0 {
        return None;
    }
    let (year, month, day, ..) = time.to_ymd_hms_milli();
    let (year, month) = (u32::from(year), u32::from(month));
    // Skip quoted literals and bracketed locale codes.
    let shown = format.split(['"', '[', ']']).step_by(2).collect::<String>().to_lowercase();
    let shows_month_alone = shown.contains('m') && shown.contains('y') && !shown.contains('d');
    if shows_month_alone { end_of_month(year, month) } else { Day::from_date(year, month, u32::from(day)) }
}

/// The built-in formats that show year and month in Simplified Chinese (ECMA-376 part 1, section 18.8.30).
const CHINESE_MONTH_FORMATS: [u32; 5] = [27, 36, 50, 52, 57];

/// The upper bound for integers that a spreadsheet stores without losing digits.
pub(crate) const MAX_EXACT: f64 = 1e15;

/// Number of rows searched for headings.
const HEADING_SEARCH_ROWS: usize = 30;
