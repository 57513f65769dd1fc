//! Reads and writes lists of medicines, lots and packs as workbooks and text files.
//!
//! ```text
//! bytes ─┬─ workbook ──────────────┬─ table ── columns ── rows ── List: products, lots, packs
//!        └─ decode ── separated ───┘           mapping, then headings and values
//! ```
//!
//! Each value is either parsed as its author intended or rejected with its row, column and expected format. Nothing is
//! guessed: unclear columns and ambiguous dates need the user's choice, and digits lost by a spreadsheet are never invented.
//!
//! ```
//! let list = medproof_lists::read(b"GTIN;Lot;EXP;Serial\r\n9504000059101;L1;31.05.2030;A1\r\n", &Default::default());
//! assert!(list.is_ok_and(|list| list.packs.len() == 1 && list.products[0].code.code() == "09504000059101"));
//! ```

#![forbid(unsafe_code)]

mod assign;
mod batch_text;
mod budget;
mod catalogue;
mod cell;
mod codes;
mod columns;
mod compat;
mod content;
mod date;
mod decode;
mod error;
mod expiry;
mod field;
mod heading;
mod hidden;
mod judge;
mod limits;
mod list;
mod logger;
mod mapping;
mod merged;
mod notes;
mod numbers;
mod ods;
mod options;
mod package;
mod packing;
mod quantity;
mod recall_table;
mod row;
mod sample;
mod scan;
mod separated;
mod serial_text;
mod several;
mod sheets;
mod status;
mod stock;
mod storage;
mod strength;
mod term_columns;
mod terms;
mod tidy;
mod time_of_day;
mod units;
mod uploaded;
mod value;
mod workbook;
mod write;
mod xls;
mod xlsx_writer;

pub use batch_text::{BatchPart, BatchText, read_batch_text};
pub use catalogue::{CatalogueField, CatalogueOptions, CatalogueRow, ParsedCatalogue, ndc_base_gtin, read_catalogue};
pub use cell::CellValue;
pub use codes::{codes, gtin};
#[doc(hidden)]
pub use compat::*;
pub use date::{DateOrder, day, format_day as written_day};
pub use error::{Code, ListError, Result};
pub use expiry::order_of_heading;
pub use field::ColumnKind;
pub use limits::{MAX_CATALOGUE_BYTES, MAX_CATALOGUE_ROWS, MAX_FILE_BYTES, MAX_ROWS};
pub use list::{ListedLot, ListedPack, ListedProduct, ParsedList};
pub use logger::{
    LogField, LoggerAlarm, LoggerOptions, MAX_LOGGER_BYTES, MIN_GAP_MINUTES, MappedLog, OFF_SCALE_MILLICELSIUS,
    TemperatureLog, TemperatureSample, TemperatureSpan, TemperatureUnit, read_log, read_temperatures, time_zone,
};
pub use mapping::{ColumnChoice, ColumnMapping, ListColumn, MappedList};
pub use options::ListReadOptions;
pub use packing::{ListedCase, MAX_CASE_CONTENTS, printed_code};
pub use quantity::MAX_QUANTITY;
pub use recall_table::{RecallRow, read_recall_table};
pub use serial_text::read_serial_text;
pub use stock::ListedQuantity;
pub use terms::{ListedPrice, ListedTerms, own_product, plain_price};
pub use uploaded::{UploadField, UploadedCode, UploadedList, uploaded_codes, uploaded_list};
pub use value::{product_code, product_text};
pub use write::{ListFileFormat, ListWriter, write};

use cell::RawTable;
use columns::{ColumnLayout, Purpose};
use limits::TableLimits;
use sheets::SheetChoice;

/// Reads a list of medicines, lots or packs.
pub fn read(bytes: &[u8], options: &ListReadOptions) -> Result<ParsedList> {
    read_mapped(bytes, options, &ColumnMapping::default())?.list
}

/// Reads a list with the user's choices of columns, and describes how each column is read.
///
/// Fails if the file has no readable table, or lacks a column that `mapping` names.
pub fn read_mapped(bytes: &[u8], options: &ListReadOptions, mapping: &ColumnMapping) -> Result<MappedList> {
    if packing::is_xml(bytes) {
        let list = Ok(packing::read_relations(bytes, options)?);
        return Ok(MappedList { columns: Vec::new(), heading_row: 0, mapping: ColumnMapping::default(), list });
    }
    let mut table = table(bytes, options)?;
    hidden::add_rows(bytes, &mut table)?;
    let packing = packing::PackingColumns::take(&mut table)?;
    let layout = ColumnLayout::detect(&mut table, options, mapping, Purpose::Import)?;
    let list = match layout.questions.first() {
        Some((_, question)) => Err(question.clone()),
        None => ParsedList::from_table(&table, &layout, options)
            .and_then(|mut list| packing.add_to(&mut list).map(|()| list)),
    };
    Ok(MappedList { columns: layout.columns, heading_row: layout.heading_row, mapping: layout.mapping, list })
}

/// Reads the rows of a list.
fn table(bytes: &[u8], options: &ListReadOptions) -> Result<RawTable> {
    table_within(bytes, options.sheet.as_deref(), TableLimits::LIST)
}

/// Reads the rows of a text file, or of one sheet.
fn table_within(bytes: &[u8], sheet: Option<&str>, limits: TableLimits) -> Result<RawTable> {
    Ok(tables(bytes, sheet.map_or(SheetChoice::Best, SheetChoice::Named), limits)?.pop().unwrap_or_default())
}

/// Reads the tables of a file, detecting its format from its first bytes.
fn tables(bytes: &[u8], sheet: SheetChoice<'_>, limits: TableLimits) -> Result<Vec<RawTable>> {
    if bytes.len() > limits.file_bytes {
        return Err(ListError::new(Code::Large).with("most", limits.file_bytes >> 20));
    }
    match bytes {
        [b'P', b'K', 3 | 5, ..] => workbook::tables(bytes, sheet, limits),
        [0xd0, 0xcf, 0x11, 0xe0, ..] => xls::tables(bytes, sheet, limits),
        [b'%', b'P', b'D', b'F', ..] | [0x89, b'P', b'N', b'G', ..] | [0xff, 0xd8, ..] => {
            Err(ListError::new(Code::Kind))
        }
        _ => {
            let (text, encoding) = decode::text(bytes)?;
            let start = text.trim_start().chars().take(16).collect::<String>().to_lowercase();
            if ["<!doctype", "<html", "<?xml", "<table", "{\\rtf"].iter().any(|tag| start.starts_with(tag)) {
                return Err(ListError::new(Code::Kind));
            }
            Ok(vec![RawTable { encoding, ..separated::table(&text, limits)? }])
        }
    }
}
