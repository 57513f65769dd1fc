//! Parses the cells of one row.

use crate::{
    cell::{Cell, RawRow},
    columns::ColumnLayout,
    date::format_day,
    error::{Code, ListError, Result},
    expiry::DateParser,
    heading::ColumnKind,
    options::ListReadOptions,
    sample::{has_chinese, is_number},
    scan::{self, ScannedCode},
    storage, strength,
    terms::own_product,
    units::{self, TemperatureScale, decicelsius},
    value::{self, product_text},
};
use medproof_core::{
    identity::{Day, Lot, ProductCode, ProductCodeScheme, Serial},
    info::ProductInfo,
    leaf::StorageLimits,
};

/// The parsed values of one row.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ParsedRow {
    pub(crate) product: ProductCode,
    pub(crate) info: Option<ProductInfo>,
    pub(crate) lot: Option<Lot>,
    pub(crate) printed_lot: Option<String>,
    pub(crate) expiry: Option<Day>,
    pub(crate) serial: Option<Serial>,
}

/// A parser for the rows of one table.
pub(crate) struct RowParser<'a> {
    pub(crate) columns: &'a ColumnLayout,
    pub(crate) options: &'a ListReadOptions,
    pub(crate) dates: Option<DateParser>,
}

impl RowParser<'_> {
    /// Parses a row. An error names the column that caused it.
    pub(crate) fn read(&self, record: &RawRow) -> Result<ParsedRow> {
        if let Some(extra) = record.cells.iter().skip(self.columns.fields.len()).find(|cell| !cell.is_empty()) {
            return Err(ListError::new(Code::Cells).with("found", extra.display_text()));
        }
        let code = self.code(record)?;
        let product = self.product(record, code.as_ref())?;
        let has_serial = self.value(record, ColumnKind::Serial, |_| Ok(()))?.is_some();
        let is_in_gs1_code = has_serial && product.scheme() == ProductCodeScheme::Gtin;
        let (lot, printed) = self.value(record, ColumnKind::Lot, |cell| value::lot(cell, is_in_gs1_code))?.unzip();
        let expiry = self.value(record, ColumnKind::Expiry, |cell| match self.dates {
            Some(dates) => dates.read(cell),
            None => Err(ListError::new(Code::Date).with("found", cell.display_text())),
        })?;
        let (code_lot, code_expiry, code_serial) =
            code.map(|code| (code.lot, code.expiry, code.serial)).unwrap_or_default();
        let serial = self.serial(record, code_serial)?;
        let lot = reconcile(self.columns.name(ColumnKind::Lot), lot, code_lot, |lot| lot.as_str().to_owned())?;
        let expiry = reconcile(self.columns.name(ColumnKind::Expiry), expiry, code_expiry, |day| format_day(*day))?;
        let lot = lot.or_else(|| self.options.lot.clone());
        let expiry = expiry.or(self.options.expiry);
        Ok(ParsedRow { product, info: self.info(record)?, lot, printed_lot: printed.flatten(), expiry, serial })
    }

    /// Parses the row's complete pack code, from the code column or else the serial column.
    fn code(&self, record: &RawRow) -> Result<Option<ScannedCode>> {
        let own = self.value(record, ColumnKind::Code, |cell| scan::read(&value::code_text(cell)?))?;
        let in_serial_column = self.value(record, ColumnKind::Serial, |cell| {
            let text = value::code_text(cell)?;
            if scan::is_whole_code(&text) { scan::read(&text).map(Some) } else { Ok(None) }
        })?;
        Ok(own.or(in_serial_column.flatten()))
    }

    fn serial(&self, record: &RawRow, from_code: Option<Serial>) -> Result<Option<Serial>> {
        let own = self.value(record, ColumnKind::Serial, |cell| {
            let text = value::code_text(cell)?;
            if scan::is_whole_code(&text) { Ok(None) } else { value::serial(&text).map(Some) }
        })?;
        reconcile(self.columns.name(ColumnKind::Serial), own.flatten(), from_code, |serial| serial.as_str().to_owned())
    }

    fn product(&self, record: &RawRow, code: Option<&ScannedCode>) -> Result<ProductCode> {
        let has_none =
            |cell: &Cell| self.columns.find(ColumnKind::OwnCode).is_some() && NO_CODE.contains(&&*cell.display_text());
        let gtin = self
            .value(record, ColumnKind::Product, |cell| (!has_none(cell)).then(|| value::product(cell)).transpose())?
            .flatten();
        let pzn = self.value(record, ColumnKind::Pzn, value::pzn)?;
        let from_code = code.map(|code| code.product.clone());
        // A Chinese trace code contains its own product code, which differs from the retail barcode in the product
        // column. If the row has both, ignore the column instead of reporting a mismatch.
        let own = match (gtin.or(pzn), &from_code) {
            (Some(_), Some(code)) if code.scheme() == ProductCodeScheme::China => None,
            (own, _) => own,
        };
        let found = reconcile(self.columns.name(ColumnKind::Product), own, from_code, product_text)?;
        if let Some(product) = found.or_else(|| self.options.product.clone()) {
            return Ok(product);
        }
        let own = self.own_code(record)?.ok_or_else(|| ListError::new(Code::NoProduct))?;
        own_product(&own)
    }

    pub(crate) fn own_code(&self, record: &RawRow) -> Result<Option<String>> {
        self.value(record, ColumnKind::OwnCode, |cell| text(cell).and_then(|_| value::code_text(cell)))
    }

    /// Parses the product's names and details, if the row has a name.
    fn info(&self, record: &RawRow) -> Result<Option<ProductInfo>> {
        let text = |field| self.value(record, field, text).map(Option::unwrap_or_default);
        let names = both_names(text(ColumnKind::Name)?, text(ColumnKind::NameZh)?, text(ColumnKind::NameEn)?);
        let Some((name_zh, name_en)) = names else { return Ok(None) };
        let (strength, pack_size) = self.strength_and_pack_size(record)?;
        Ok(Some(ProductInfo {
            name_zh,
            name_en,
            holder: text(ColumnKind::Holder)?,
            form: text(ColumnKind::Form)?,
            strength,
            pack_size,
            approval_number: text(ColumnKind::ApprovalNumber)?,
            atc: text(ColumnKind::Atc)?,
            limits: self.limits(record)?,
        }))
    }

    /// Parses the strength and the pack size. A row without a pack size may have it in its strength.
    fn strength_and_pack_size(&self, record: &RawRow) -> Result<(String, String)> {
        let strength = self.amount(record, ColumnKind::Strength)?;
        let pack_size = self.amount(record, ColumnKind::PackSize)?;
        if let Some((strength, pack_size)) = strength::split(&strength).filter(|_| pack_size.is_empty()) {
            return Ok((strength.to_owned(), pack_size.to_owned()));
        }
        Ok((strength, pack_size))
    }

    /// Parses a strength or pack size. A bare number gets the unit that its heading names.
    fn amount(&self, record: &RawRow, field: ColumnKind) -> Result<String> {
        let amount = self.value(record, field, |cell| {
            let amount = text(cell)?;
            match units::amount_unit(self.columns.name(field)).filter(|_| is_number(&amount)) {
                Some(unit) => text(&Cell::text(&format!("{amount} {unit}"))),
                None => Ok(amount),
            }
        });
        amount.map(Option::unwrap_or_default)
    }

    fn limits(&self, record: &RawRow) -> Result<Option<StorageLimits>> {
        let read = |field, scale| self.value(record, field, |cell| decicelsius(cell, scale));
        let either = |celsius, fahrenheit| -> Result<Option<i16>> {
            Ok(read(celsius, TemperatureScale::Celsius)?.or(read(fahrenheit, TemperatureScale::Fahrenheit)?))
        };
        let minutes = self.value(record, ColumnKind::OutsideMinutes, |cell| {
            cell.display_text().parse().map_err(|_| ListError::new(Code::Number).with("found", cell.display_text()))
        })?;
        let min = either(ColumnKind::MinCelsius, ColumnKind::MinFahrenheit)?;
        let max = either(ColumnKind::MaxCelsius, ColumnKind::MaxFahrenheit)?;
        let in_words = self.value(record, ColumnKind::Storage, |cell| Ok(storage::range(&cell.display_text())))?;
        Ok(min.zip(max).or(in_words.flatten()).map(|(min_decicelsius, max_decicelsius)| StorageLimits {
            min_decicelsius,
            max_decicelsius,
            cumulative_minutes: minutes.unwrap_or_default(),
        }))
    }

    /// Parses the cell for `field`. Returns `None` if there is no such column or the cell is empty.
    fn value<T>(&self, record: &RawRow, field: ColumnKind, read: impl Fn(&Cell) -> Result<T>) -> Result<Option<T>> {
        let cell = self.columns.find(field).and_then(|index| record.cells.get(index)).filter(|cell| !cell.is_empty());
        cell.map(|cell| read(cell).map_err(|error| error.with("column", self.columns.name(field)))).transpose()
    }
}

/// Returns the Chinese and the English name, if there is any name. `name` is in either language. A name that is given in
/// only one language is used for both.
pub(crate) fn both_names(name: String, mut zh: String, mut en: String) -> Option<(String, String)> {
    let target = if has_chinese(&name) { &mut zh } else { &mut en };
    if target.is_empty() {
        *target = name;
    }
    match (zh.is_empty(), en.is_empty()) {
        (true, true) => None,
        (true, false) => Some((en.clone(), en)),
        (false, true) => Some((zh.clone(), zh)),
        (false, false) => Some((zh, en)),
    }
}

/// Merges a value from a column with the same value from the pack code. Fails if they differ.
fn reconcile<T: PartialEq>(
    column: &str,
    own: Option<T>,
    from_code: Option<T>,
    shown: impl Fn(&T) -> String,
) -> Result<Option<T>> {
    match (&own, &from_code) {
        (Some(own), Some(code)) if own != code => Err(ListError::new(Code::Differs)
            .with("column", column)
            .with("found", shown(own))
            .with("other", shown(code))),
        _ => Ok(own.or(from_code)),
    }
}

/// Returns a cell's text on one line. Fails for an error value or a long text.
pub(crate) fn text(cell: &Cell) -> Result<String> {
    let text = cell.display_text();
    if matches!(cell, Cell::Invalid(_)) {
        return Err(ListError::new(Code::Broken).with("found", text));
    }
    let line = text.split_whitespace().collect::<Vec<_>>().join(" ");
    if line.len() > MAX_TEXT_BYTES { Err(ListError::new(Code::Text).with("found", line)) } else { Ok(line) }
}

/// The texts that stand in for a missing barcode.
const NO_CODE: [&str; 6] = ["无", "无条码", "-", "/", "—", "none"];

/// Maximum length of a product information field, in bytes.
pub(crate) const MAX_TEXT_BYTES: usize = 200;
