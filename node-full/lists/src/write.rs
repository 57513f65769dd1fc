//! Exports lists as CSV or Excel files. Text is never interpreted as a formula, and Excel files also keep leading
//! zeros.

use crate::{
    cell::escape_formula,
    date::format_day,
    error::{Code, ListError, Result},
};
use csv::{Terminator, WriterBuilder};
use medproof_core::identity::Day;
use rust_xlsxwriter::{ExcelDateTime, Format as Style, Workbook, Worksheet, XlsxError};

/// An output file format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ListFileFormat {
    /// Comma-separated UTF-8 text with a byte-order mark, which Excel needs to display Chinese.
    Csv,
    /// An Excel workbook.
    Xlsx,
}

/// The value of a cell in an exported list.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::exhaustive_enums, reason = "these are all the cell types")]
pub enum CellValue {
    /// Text. Codes are always written as text, even if they have only digits.
    Text(String),
    /// A numeric value.
    Number(f64),
    /// A date.
    Day(Day),
}

impl ListFileFormat {
    /// Returns the format for a file name's extension.
    pub fn of_name(name: &str) -> Option<Self> {
        let ending = name.rsplit('.').next().unwrap_or_default().to_ascii_lowercase();
        match ending.as_str() {
            "csv" => Some(Self::Csv),
            "xlsx" => Some(Self::Xlsx),
            _ => None,
        }
    }
}

/// Encodes headings and rows as a file.
pub fn write(format: ListFileFormat, headings: &[&str], rows: &[Vec<CellValue>]) -> Result<Vec<u8>> {
    match format {
        ListFileFormat::Csv => {
            separated(headings, rows).map_err(|cause| ListError::new(Code::Write).with("cause", cause))
        }
        ListFileFormat::Xlsx => {
            workbook(headings, rows).map_err(|cause| ListError::new(Code::Write).with("cause", cause))
        }
    }
}

fn separated(headings: &[&str], rows: &[Vec<CellValue>]) -> csv::Result<Vec<u8>> {
    let bytes = "\u{feff}".as_bytes().to_vec();
    let mut writer = WriterBuilder::new().terminator(Terminator::CRLF).flexible(true).from_writer(bytes);
    writer.write_record(headings)?;
    for row in rows {
        writer.write_record(row.iter().map(|value| match value {
            CellValue::Text(text) => escape_formula(text),
            CellValue::Number(number) => number.to_string(),
            CellValue::Day(day) => format_day(*day),
        }))?;
    }
    writer.into_inner().map_err(|cause| cause.into_error().into())
}

fn workbook(headings: &[&str], rows: &[Vec<CellValue>]) -> std::result::Result<Vec<u8>, XlsxError> {
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    let (text, day) = (Style::new().set_num_format("@"), Style::new().set_num_format("yyyy-mm-dd"));
    let bold = Style::new().set_bold();
    for (heading, column) in headings.iter().zip(0..) {
        sheet.write_string_with_format(0, column, *heading, &bold)?;
        let widest = rows.iter().take(SAMPLE_ROWS).filter_map(|row| row.get(usize::from(column))).map(width).max();
        sheet.set_column_width(column, widest.unwrap_or_default().max(heading.chars().count()).min(60) as f64 + 2.0)?;
    }
    sheet.set_freeze_panes(1, 0)?;
    for (row, number) in rows.iter().zip(1..) {
        for (value, column) in row.iter().zip(0..) {
            put(sheet, (number, column), value, (&text, &day))?;
        }
    }
    workbook.save_to_buffer()
}

fn put(
    sheet: &mut Worksheet,
    (row, column): (u32, u16),
    value: &CellValue,
    (text_style, day_style): (&Style, &Style),
) -> std::result::Result<(), XlsxError> {
    match value {
        CellValue::Text(text) if text.is_empty() => return Ok(()),
        CellValue::Text(text) => sheet.write_string_with_format(row, column, text, text_style)?,
        CellValue::Number(number) => sheet.write_number(row, column, *number)?,
        CellValue::Day(day) => {
            let date = ExcelDateTime::from_serial_datetime(f64::from(day.0) + DAYS_BEFORE_1970)?;
            sheet.write_datetime_with_format(row, column, &date, day_style)?
        }
    };
    Ok(())
}

/// Estimates a value's display width, in characters.
fn width(value: &CellValue) -> usize {
    match value {
        CellValue::Text(text) => text.chars().map(|c| if c.is_ascii() { 1 } else { 2 }).sum(),
        _ => 10,
    }
}

/// Number of rows sampled for a column's width.
const SAMPLE_ROWS: usize = 200;

/// Excel's serial number for 1970-01-01. Excel counts days from 1900 and includes the nonexistent 29 February 1900.
const DAYS_BEFORE_1970: f64 = 25_569.0;
