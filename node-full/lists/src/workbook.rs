//! Reads the sheets of Excel workbooks (.xlsx), and builds the rows of a sheet of any format.

use crate::{
    budget::TableSizeBudget,
    cell::{Cell, RawRow, RawTable},
    date::{end_of_month, format_day},
    error::{Code, ListError, Result},
    limits::{MAX_CELL_BYTES, MAX_COLUMNS, MAX_NAME_BYTES, TableLimits},
    ods,
    package::{self, PackageKind},
    separated::push,
    sheets::{SheetChoice, read_sheets},
};
use calamine::{DataRef, DataType, Dimensions, ExcelDateTime, Reader, SheetType, SheetVisible, Style, Xlsx, XlsxError};
use medproof_core::identity::Day;
use std::{collections::HashSet, io::Cursor, mem};

type Workbook<'a> = Xlsx<Cursor<&'a [u8]>>;

/// Reads the chosen sheets of an .xlsx or .ods file.
pub(crate) fn tables(bytes: &[u8], sheet: SheetChoice<'_>, limits: TableLimits) -> Result<Vec<RawTable>> {
    if package::check(bytes, limits)? == PackageKind::OpenDocument {
        return ods::tables(bytes, sheet, limits);
    }
    let mut budget = TableSizeBudget::new(limits);
    let mut workbook: Workbook<'_> = Xlsx::new(Cursor::new(bytes)).map_err(damaged)?;
    let sheets = workbook.sheets_metadata().iter();
    let sheets =
        sheets.map(|own| (own.name.clone(), own.typ == SheetType::WorkSheet && own.visible == SheetVisible::Visible));
    read_sheets(&sheets.collect::<Vec<_>>(), sheet, |_, name| records(&mut workbook, name, &mut budget))
}

fn damaged(cause: XlsxError) -> ListError {
    match cause {
        XlsxError::Password => ListError::new(Code::Old),
        cause => ListError::new(Code::Damaged).with("cause", cause),
    }
}

fn records(workbook: &mut Workbook<'_>, sheet: &str, budget: &mut TableSizeBudget) -> Result<RawTable> {
    let mut rows = SheetRows::new(workbook.merge_cells_by_sheet_name(sheet).unwrap_or_default());
    let mut reader = workbook.worksheet_cells_reader(sheet).map_err(damaged)?;
    let mut marked = HashSet::new();
    while let Some((cell, style)) = reader.next_cell_with_style_id().map_err(damaged)? {
        let style = reader.styles().get(style);
        let is_struck = style.and_then(|it| it.font.as_ref()).is_some_and(|font| font.strikethrough);
        marked.extend((is_struck && !cell.get_value().is_empty()).then(|| cell.get_position().0.saturating_add(1)));
        rows.add_data(cell.get_position(), cell.get_value(), number_format(style), budget)?;
    }
    Ok(RawTable { marked, ..rows.finish(budget)? })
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
    pub(crate) fn finish(mut self, budget: &mut TableSizeBudget) -> Result<RawTable> {
        self.start_row(0, budget)?;
        Ok(RawTable { records: self.records, merged: self.merged.reached, is_typed: true, ..RawTable::default() })
    }

    fn start_row(&mut self, number: u32, budget: &mut TableSizeBudget) -> Result {
        let mut record = mem::replace(&mut self.open, RawRow { number, cells: Vec::new() });
        if record.number > 0 {
            budget.charge_row()?;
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
    reached: Vec<Dimensions>,
    values: Vec<(Dimensions, Cell)>,
}

impl MergedCells {
    fn new(mut regions: Vec<Dimensions>) -> Self {
        regions.retain(|region| region.start.0 < region.end.0);
        regions.sort_by_key(|region| std::cmp::Reverse(region.start));
        Self { regions, reached: Vec::new(), values: Vec::new() }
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
            self.reached.push(region);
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
            date_cell(time, format).unwrap_or_else(|| Cell::Invalid(time.as_f64().to_string().into()))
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
    // A quantity that shows as `48 tablets` must not count as 48 packs.
    let unit = SHOWN_UNITS.iter().find(|unit| format.len() <= MAX_NAME_BYTES && format.contains(**unit));
    unit.map_or(Cell::Number(number), |unit| Cell::text(&format!("{number} {unit}")))
}

/// Returns the width of a format such as `00000`, and 0 for any other format.
fn padded_digits(format: &str) -> usize {
    if format.bytes().all(|sign| sign == b'0') { format.len() } else { 0 }
}

/// Converts a date, using the last of the month if the format shows no day. One with a time becomes ISO 8601 text.
fn date_cell(time: &ExcelDateTime, format: &str) -> Option<Cell> {
    if !time.is_datetime() || !(0.0..MAX_DATE).contains(&time.as_f64()) {
        return None;
    }
    let (year, month, day, hour, minute, second, _) = time.to_ymd_hms_milli();
    let (year, month) = (u32::from(year), u32::from(month));
    let shown = shown_parts(format);
    let shows_month_alone = shown.contains('m') && shown.contains('y') && !shown.contains('d');
    if shows_month_alone {
        return end_of_month(year, month).map(Cell::Day);
    }
    let day = Day::from_date(year, month, u32::from(day))?;
    Some(match (hour, minute, second) {
        (0, 0, 0) => Cell::Day(day),
        _ => Cell::text(&format!("{}T{hour:02}:{minute:02}:{second:02}", format_day(day))),
    })
}

/// The built-in formats that show year and month in Simplified Chinese (ECMA-376 part 1, section 18.8.30).
const CHINESE_MONTH_FORMATS: [u32; 5] = [27, 36, 50, 52, 57];

/// The upper bound for integers that a spreadsheet stores without losing digits.
pub(crate) const MAX_EXACT: f64 = 1e15;

/// Units in a number format that are smaller or larger than a pack.
const SHOWN_UNITS: [&str; 10] = ["粒", "片", "板", "箱", "件", "tablet", "capsule", "dose", "case", "carton"];

/// The day after 31 December 9999, which is Excel's last date.
pub(crate) const MAX_DATE: f64 = 2_958_466.0;
