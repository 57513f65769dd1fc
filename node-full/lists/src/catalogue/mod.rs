//! Reads a catalogue: a reference list of medicines with headings, such as a national register or an insurance list.
//!
//! A catalogue only suggests values for a form, so it is read more leniently than a list for the ledger. A row needs a
//! name but no code, and long texts are shortened.

mod layout;
mod row;

pub use layout::CatalogueField;

use crate::{
    error::{Code, ListError, Result},
    limits::{MAX_CATALOGUE_ROWS, TableLimits},
    list::is_total,
    notes, table_within,
};
use layout::CatalogueLayout;
use medproof_core::{identity::ProductCode, info::ProductInfo};
use row::RowReader;

/// Hints for reading a catalogue.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CatalogueOptions {
    /// The name of the workbook sheet to read.
    pub sheet: Option<String>,
    /// The heading, number or letters of each column that the user chose. It replaces the columns recognized for that field.
    pub columns: Vec<(CatalogueField, String)>,
}

/// The contents of a catalogue.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ParsedCatalogue {
    /// The rows that were kept, in file order. There is at least one.
    pub rows: Vec<CatalogueRow>,
    /// The heading of each column that was read, with its field.
    pub columns: Vec<(CatalogueField, String)>,
    /// The number of rows that were left out.
    pub refused_rows: usize,
    /// The causes of the first 1,000 rows that were left out.
    pub refusals: Vec<ListError>,
    /// The number of invalid or repeated codes. Their rows were kept without them.
    pub ignored_codes: usize,
    /// The causes of the first 1,000 ignored codes.
    pub code_errors: Vec<ListError>,
    /// Notes for the user, such as unused columns.
    pub notes: Vec<ListError>,
}

/// One medicine in a catalogue.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct CatalogueRow {
    /// The row number in the file.
    pub row: u32,
    /// The codes that a scan can contain. No other row has them.
    pub codes: Vec<ProductCode>,
    /// The list's own code, such as an insurance code. May be empty.
    pub list_code: String,
    /// The names and details, each within the ledger's length limit.
    pub info: ProductInfo,
}

/// Reads a catalogue. Rows with a character for which `is_unsafe` returns true are left out. Fails if no row remains.
pub fn read_catalogue(
    bytes: &[u8],
    options: &CatalogueOptions,
    is_unsafe: fn(char) -> bool,
) -> Result<ParsedCatalogue> {
    let too_long = || ListError::new(Code::Rows).with("most", MAX_CATALOGUE_ROWS);
    let table = table_within(bytes, options.sheet.as_deref(), TableLimits::CATALOGUE)
        .map_err(|error| if error.code() == Code::Rows { too_long() } else { error })?;
    let layout = CatalogueLayout::detect(&table.records, &options.columns)?;
    if table.records.len() - layout.first_row > MAX_CATALOGUE_ROWS {
        return Err(too_long());
    }
    let notes = notes::of_source(&table, &layout.unknown);
    let mut reader = RowReader::new(&layout, is_unsafe);
    // Consume the table, so that each row's memory is freed as soon as it has been read.
    let records = table.records.into_iter().skip(layout.first_row);
    for record in records.filter(|record| record.cells != layout.headings && !is_total(record)) {
        reader.add(&record);
    }
    let mut catalogue = reader.finish();
    if catalogue.rows.is_empty() {
        return Err(catalogue.refusals.into_iter().next().unwrap_or_else(|| ListError::new(Code::Empty)));
    }
    catalogue.notes.extend(notes);
    catalogue.columns = layout.columns.iter().map(|column| (column.field, column.heading.clone())).collect();
    Ok(catalogue)
}
