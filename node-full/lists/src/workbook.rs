//! Reads the sheets of Excel workbooks (.xlsx), and chooses the sheet in a workbook of any format.

use crate::{
    budget::TableSizeBudget,
    cell::{Cell, RawRow, RawTable},
    date::end_of_month,
    error::{Code, ListError, Result},
    heading,
    limits::{MAX_CELL_BYTES, MAX_COLUMNS, TableLimits},
    ods,
    package::{self, PackageKind},
    separated::push,
};
use calamine::{DataRef, DataType, Dimensions, ExcelDateTime, Reader, SheetType, SheetVisible, Style, Xlsx, XlsxError};
use medproof_core::identity::Day;
use std::{collections::HashSet, io::Cursor, mem};

type Workbook<'a> = Xlsx<Cursor<&'a [u8]>>;

/// Reads a sheet of an .xlsx or .ods file.
pub(crate) fn table(bytes: &[u8], sheet: Option<&str>, limits: TableLimits) -> Result<RawTable> {
    if package::check(bytes, limits)? == PackageKind::OpenDocument {
        return ods::table(bytes, sheet, limits);
    }
    let mut budget = TableSizeBudget::new(limits);
    let mut workbook: Workbook<'_> = Xlsx::new(Cursor::new(bytes)).map_err(damaged)?;
    let sheets = workbook.sheets_metadata().iter();
    let sheets =
        sheets.map(|own| (own.name.clone(), own.typ == SheetType::WorkSheet && own.visible == SheetVisible::Visible));
    choose_sheet(&sheets.collect::<Vec<_>>(), sheet, |_, name| records(&mut workbook, name, &mut budget))
}

/// Reads the `wanted` sheet, or else the visible sheet with the most known headings. `sheets` has each sheet's name and
/// whether it is visible, and `read` reads a sheet by its index and name.
pub(crate) fn choose_sheet(
    sheets: &[(String, bool)],
    wanted: Option<&str>,
    mut read: impl FnMut(usize, &str) -> Result<Vec<RawRow>>,
) -> Result<RawTable> {
    let names: Vec<&str> = sheets.iter().map(|(name, _)| name.as_str()).collect();
    if names.iter().collect::<HashSet<_>>().len() < names.len() {
        return Err(ListError::new(Code::Damaged).with("cause", "two sheets have one name"));
    }
    if let Some(name) = wanted {
        let known = names.iter().enumerate().find(|(_, known)| known.trim() == name.trim());
        let (index, known) =
            known.ok_or_else(|| ListError::new(Code::Sheet).with("found", name).with("sheets", names.join(", ")))?;
        return Ok(RawTable { records: read(index, known)?, is_typed: true, ..RawTable::default() });
    }
    let (mut best, mut filled) = (None, 0);
    for (index, (name, _)) in sheets.iter().enumerate().filter(|(_, (_, is_visible))| *is_visible) {
        let records = read(index, name)?;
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
    Ok(RawTable { records, is_typed: true, sheet: Some((name.clone(), filled - 1)), ..RawTable::default() })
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
    let mut rows = SheetRows::new(workbook.merge_cells_by_sheet_name(sheet).unwrap_or_default());
    let mut reader = workbook.worksheet_cells_reader(sheet).map_err(damaged)?;
    while let Some((cell, style)) = reader.next_cell_with_style_id().map_err(damaged)? {
        rows.add_data(cell.get_position(), cell.get_value(), number_format(reader.styles().get(style)), budget)?;
    }
    rows.finish(budget)
}

/// A builder for the rows of a sheet, which takes cells in row order.
pub(crate) struct SheetRows {
    records: Vec<RawRow>,
    open: RawRow,
    merged: MergedCells,
}

impl SheetRows {
    /// Starts a sheet with these merged ranges.
    pub(crate) fn new(merged: Vec<Dimensions>) -> Self {
        Self { records: Vec::new(), open: RawRow { number: 0, cells: Vec::new() }, merged: MergedCells::new(merged) }
    }

    /// Adds a value as the number format `format` displays it.
    pub(crate) fn add_data(
        &mut self,
        position: (u32, u32),
        data: &DataRef<'_>,
        format: &str,
        budget: &mut TableSizeBudget,
    ) -> Result {
        // Count the text against the budget before copying it: one shared string can fill any number of cells, and a
        // number format can add any number of leading zeros.
        budget.charge(0, data.get_string().map_or(0, str::len) + padded_digits(format))?;
        self.add(position, value(data, format), budget)
    }

    /// Adds the cell at a zero-based row and column.
    pub(crate) fn add(&mut self, (row, column): (u32, u32), value: Cell, budget: &mut TableSizeBudget) -> Result {
        if value.is_empty() {
            return Ok(());
        }
        let number = row.saturating_add(1);
        if number != self.open.number {
            self.start_row(number, budget)?;
        }
        if column as usize >= MAX_COLUMNS {
            return Err(ListError::new(Code::Wide).with("most", MAX_COLUMNS).in_row(number));
        }
        put(&mut self.open.cells, column as usize, value, budget)
    }

    /// Returns the rows that are not empty.
    pub(crate) fn finish(mut self, budget: &mut TableSizeBudget) -> Result<Vec<RawRow>> {
        self.start_row(0, budget)?;
        Ok(self.records)
    }

    fn start_row(&mut self, number: u32, budget: &mut TableSizeBudget) -> Result {
        let mut record = mem::replace(&mut self.open, RawRow { number, cells: Vec::new() });
        if record.number > 0 {
            self.merged.fill(&mut record, budget)?;
            record.cells.shrink_to_fit();
            push(&mut self.records, record, budget.limits)?;
        }
        Ok(())
    }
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
        // Calamine reports built-in formats that depend on the locale as "General".
        Some(format) if format.format_code == "General" => format.format_id.map_or("", built_in_format),
        Some(format) => &format.format_code,
    }
}

/// Returns a format that shows the same parts of a date as the built-in format `id`, or an empty one if it is no date.
pub(crate) fn built_in_format(id: u32) -> &'static str {
    match id {
        _ if id == 17 || CHINESE_MONTH_FORMATS.contains(&id) => "yyyy-mm",
        14..=22 | 27..=36 | 45..=47 | 50..=58 => "yyyy-mm-dd",
        _ => "",
    }
}

/// Returns a number format in lower case, without quoted literals and bracketed locale codes.
pub(crate) fn shown_parts(format: &str) -> String {
    format.split(['"', '[', ']']).step_by(2).collect::<String>().to_lowercase()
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

/// Converts a text, which is invalid if it is too long.
pub(crate) fn text_cell(text: &str) -> Cell {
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
    let shown = shown_parts(format);
    let shows_month_alone = shown.contains('m') && shown.contains('y') && !shown.contains('d');
    if shows_month_alone { end_of_month(year, month) } else { Day::from_date(year, month, u32::from(day)) }
}

/// The built-in formats that show year and month in Simplified Chinese (ECMA-376 part 1, section 18.8.30).
const CHINESE_MONTH_FORMATS: [u32; 5] = [27, 36, 50, 52, 57];

/// The upper bound for integers that a spreadsheet stores without losing digits.
pub(crate) const MAX_EXACT: f64 = 1e15;

/// Number of rows searched for headings.
const HEADING_SEARCH_ROWS: usize = 30;
