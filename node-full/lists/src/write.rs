//! Exports lists as CSV or Excel files. Text is never interpreted as a formula, and Excel files also keep leading
//! zeros.

use crate::{
    cell::{CellValue, escape_formula},
    date::format_day,
    error::{Code, ListError, Result},
    xlsx_writer::XlsxWriter,
};
use csv::{Terminator, WriterBuilder};
use std::{error::Error, mem};

/// An output file format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ListFileFormat {
    /// Comma-separated UTF-8 text with a byte-order mark, which Excel needs to display Chinese.
    Csv,
    /// An Excel workbook.
    Xlsx,
}

/// A writer that returns a file in parts, so that neither its rows nor its bytes have to fit in memory.
pub struct ListWriter(Encoder);

enum Encoder {
    /// The bytes that have not been returned yet.
    Csv(Vec<u8>),
    Xlsx(Box<XlsxWriter>),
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

impl ListWriter {
    /// Starts a file. `sample` has some of its rows, which only decide the widths of a workbook's columns.
    pub fn new(format: ListFileFormat, headings: &[&str], sample: &[Vec<CellValue>]) -> Result<Self> {
        let encoder = match format {
            ListFileFormat::Csv => separated("\u{feff}".into(), [headings]).map(Encoder::Csv).map_err(failed)?,
            ListFileFormat::Xlsx => Encoder::Xlsx(Box::new(XlsxWriter::new(headings, sample).map_err(failed)?)),
        };
        Ok(Self(encoder))
    }

    /// Adds rows, and returns the file's next bytes. Fails if a workbook would get more rows than Excel can open.
    pub fn add(&mut self, rows: &[Vec<CellValue>]) -> Result<Vec<u8>> {
        match &mut self.0 {
            Encoder::Csv(start) => {
                separated(mem::take(start), rows.iter().map(|row| row.iter().map(csv_field))).map_err(failed)
            }
            Encoder::Xlsx(writer) => writer.add(rows).map_err(failed),
        }
    }

    /// Returns the file's last bytes.
    pub fn finish(self) -> Result<Vec<u8>> {
        match self.0 {
            Encoder::Csv(rest) => Ok(rest),
            Encoder::Xlsx(writer) => writer.finish().map_err(failed),
        }
    }
}

/// Encodes headings and rows as a file.
pub fn write(format: ListFileFormat, headings: &[&str], rows: &[Vec<CellValue>]) -> Result<Vec<u8>> {
    let mut writer = ListWriter::new(format, headings, rows)?;
    let mut bytes = writer.add(rows)?;
    bytes.extend(writer.finish()?);
    Ok(bytes)
}

fn separated<R>(start: Vec<u8>, records: impl IntoIterator<Item = R>) -> csv::Result<Vec<u8>>
where
    R: IntoIterator<Item: AsRef<[u8]>>,
{
    let mut writer = WriterBuilder::new().terminator(Terminator::CRLF).flexible(true).from_writer(start);
    records.into_iter().try_for_each(|record| writer.write_record(record))?;
    writer.into_inner().map_err(|cause| cause.into_error().into())
}

fn csv_field(value: &CellValue) -> String {
    match value {
        CellValue::Text(text) => escape_formula(text),
        CellValue::Number(number) => number.to_string(),
        CellValue::Day(day) => format_day(*day),
    }
}

fn failed(cause: impl Error) -> ListError {
    ListError::new(Code::Write).with("cause", cause)
}
