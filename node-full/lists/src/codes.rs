//! Lists of scanned codes, for receiving, dispensing or moving packs.

use crate::{
    cell::Cell,
    columns::{ColumnLayout, Purpose},
    date::format_day,
    error::{Code, ListError, Result},
    heading::ColumnKind,
    list::{ListedPack, ParsedList},
    mapping::ColumnMapping,
    options::ListReadOptions,
    table,
    value::code_text,
};
use medproof_core::{
    identity::{ProductCode, ProductCodeScheme},
    scan::write::with_check_digit,
};

/// Reads a list and returns each row's number and pack code, in the form that a scanner produces. Codes come from a
/// code column, or are built from the product, lot and serial columns.
pub fn codes(bytes: &[u8], options: &ListReadOptions) -> Result<Vec<(u32, String)>> {
    let mut table = table(bytes, options)?;
    let mut columns = ColumnLayout::detect(&mut table, options, &ColumnMapping::default(), Purpose::Codes)?;
    let is_needed = |field: ColumnKind| field.is_identifier() || matches!(field, ColumnKind::Serial | ColumnKind::Lot);
    let (code, serial) = (columns.find(ColumnKind::Code), columns.find(ColumnKind::Serial));
    let is_open = |field: ColumnKind| is_needed(field) && (code.is_none() || columns.heading_row == 0);
    if let Some((_, question)) = columns.questions.iter().find(|(field, _)| is_open(*field)) {
        return Err(question.clone());
    }
    if code.is_none()
        && columns.find(ColumnKind::Product).or(columns.find(ColumnKind::Pzn)).is_some()
        && serial.is_some()
    {
        // A list of packs to destroy or return may well call them expired.
        columns
            .fields
            .iter_mut()
            .filter(|field| **field == ColumnKind::Status)
            .for_each(|field| *field = ColumnKind::Other);
        let list = ParsedList::from_table(&table, &columns, options)?;
        return match list.faults.first() {
            Some(error) => Err(error.clone()),
            None => list.packs.iter().map(|pack| Ok((pack.row, scan_of(&list, pack)?))).collect(),
        };
    }
    // Plain GTINs under a heading such as "Code" are scans too.
    let scans = columns
        .find(ColumnKind::Product)
        .filter(|_| ColumnKind::from_heading(columns.name(ColumnKind::Product)) == Some(ColumnKind::Code));
    let index = code.or(serial).or(scans).ok_or_else(|| ListError::new(Code::NoCodes))?;
    let name = columns.names.get(index).map_or("", String::as_str);
    let cells = table.records.iter().filter_map(|record| Some((record.number, record.cells.get(index)?)));
    let cells = cells.filter(|(_, cell): &(u32, &Cell)| !cell.is_empty());
    let text = |(row, cell)| {
        let with_location = |error: ListError| error.in_row(row).with("column", name);
        code_text(cell).map(|text| (row, text)).map_err(with_location)
    };
    cells.map(text).collect()
}

/// Builds the code that a scanner would read from this pack.
fn scan_of(list: &ParsedList, pack: &ListedPack) -> Result<String> {
    let product = list.products.get(pack.product).map(|product| &product.code);
    if let Some(china) = product.filter(|product| product.scheme() == ProductCodeScheme::China) {
        return Ok(format!("{}{}", china.code(), pack.serial.as_str()));
    }
    let gtin = product.and_then(gtin).ok_or_else(|| ListError::new(Code::NoProduct).in_row(pack.row))?;
    let lot = pack.lot.and_then(|index| list.lots.get(index));
    let expiry = lot.and_then(|lot| lot.expiry).map(|day| format_day(day).replace('-', ""));
    let expiry = expiry.and_then(|digits| digits.get(2..).map(|day| format!("17{day}"))).unwrap_or_default();
    let lot = lot.map(|lot| format!("10{}\u{1d}", lot.lot.as_str())).unwrap_or_default();
    Ok(format!("]d201{gtin}{expiry}{lot}21{}", pack.serial.as_str()))
}

/// Returns the GTIN-14 that stands for a product in a GS1 barcode: its GTIN, or the NTIN of its PZN.
pub fn gtin(product: &ProductCode) -> Option<String> {
    match product.scheme() {
        ProductCodeScheme::Gtin => Some(product.code().to_owned()),
        ProductCodeScheme::Pzn => with_check_digit(&format!("04150{}", product.code())),
        _ => None,
    }
}
