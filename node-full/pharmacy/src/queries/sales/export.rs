//! Writes a period's dispensings with their trace codes as a spreadsheet. Nothing is sent to an insurer.

use super::{
    dispensings::{Sale, Sales},
    types::SaleKind,
};
use crate::domain::stock::inventory::service::balance::Period;
use jiff::Timestamp;
use medproof_basics::{caller::Caller, messages::Language, phrases::phrase};
use medproof_ledger::node::Node;
use medproof_lists::{CellValue, ListError, ListFileFormat, ListWriter};
use medproof_platform::api::{invalid, problem::Problem};
use medproof_records::{AccessContext, PatientRecordStore};
use std::mem;

/// A file that is written in parts. A reference can identify its patient, so each one is entered in that patient's access
/// log before its part is returned.
pub struct SalesExport {
    sales: Sales,
    caller: Caller,
    language: Language,
    /// The writer, until the file is complete.
    writer: Option<ListWriter>,
    /// The rows of the next part.
    rows: Vec<Vec<CellValue>>,
}

impl SalesExport {
    /// Finds the period's sales, and reads the first of them.
    pub fn start(
        (node, records): (&Node, &PatientRecordStore),
        caller: &Caller,
        period: Period,
        (language, format): (Language, ListFileFormat),
    ) -> Result<Self, Problem> {
        let sales = Sales::read(node, caller.member, period, language)?;
        let headings = phrase("columns.trace-export", &[("currency", &sales.books.currency)], language);
        let mut export = Self { sales, caller: caller.clone(), language, writer: None, rows: Vec::new() };
        export.rows = export.read_rows(node, records)?;
        let writer = ListWriter::new(format, &Vec::from_iter(headings.split('|')), &export.rows);
        Ok(Self { writer: Some(writer.map_err(write_error)?), ..export })
    }

    /// Returns the file's next bytes, or `None` at its end. After an error, the bytes so far are not a whole file.
    pub fn next_part(&mut self, (node, records): (&Node, &PatientRecordStore)) -> Result<Option<Vec<u8>>, Problem> {
        let Some(mut writer) = self.writer.take() else { return Ok(None) };
        let rows = mem::take(&mut self.rows);
        if rows.is_empty() {
            return writer.finish().map(Some).map_err(write_error);
        }
        let bytes = writer.add(&rows).map_err(write_error)?;
        self.rows = self.read_rows(node, records)?;
        self.writer = Some(writer);
        Ok(Some(bytes))
    }

    /// Returns all remaining bytes.
    pub fn into_bytes(mut self, stores: (&Node, &PatientRecordStore)) -> Result<Vec<u8>, Problem> {
        let mut bytes = Vec::new();
        while let Some(part) = self.next_part(stores)? {
            bytes.extend(part);
        }
        Ok(bytes)
    }

    fn read_rows(&mut self, node: &Node, records: &PatientRecordStore) -> Result<Vec<Vec<CellValue>>, Problem> {
        let reader = AccessContext { caller: &self.caller, now: node.clock().now() };
        let part = self.sales.next_part(records, Some(reader))?;
        Ok(part.into_iter().map(|sale| cells(node, sale, self.language)).collect())
    }
}

/// Builds the whole file in memory.
pub fn file(
    stores: (&Node, &PatientRecordStore),
    caller: &Caller,
    period: Period,
    options: (Language, ListFileFormat),
) -> Result<Vec<u8>, Problem> {
    SalesExport::start(stores, caller, period, options)?.into_bytes(stores)
}

fn write_error(cause: ListError) -> Problem {
    invalid::to_node_error(&cause).into()
}

fn cells(node: &Node, Sale { line, reference, .. }: Sale, language: Language) -> Vec<CellValue> {
    let text = |text: Option<String>| CellValue::Text(text.unwrap_or_default());
    let word = |key| CellValue::Text(phrase(key, &[], language));
    let flag = |is_set| word(if is_set { "word.yes" } else { "word.no" });
    let number =
        |digits: Option<String>| digits.and_then(|digits| digits.parse().ok()).map_or(text(None), CellValue::Number);
    let money = |amount: Option<String>| if amount.is_some() { number(amount) } else { word("word.missing") };
    let time = line.time_ms.try_into().ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
    let contents = line.quantity.contents;
    vec![
        text(time.map(|time| node.time_zone().to_datetime(time).strftime("%Y-%m-%d %H:%M:%S").to_string())),
        word(match line.kind {
            SaleKind::Dispensing => "sale.dispensing",
            SaleKind::Undo => "sale.undo",
            SaleKind::Return => "sale.return",
        }),
        text(line.code),
        text(line.product.rsplit(':').next().map(str::to_owned)),
        text(Some(line.name)),
        text(Some(line.lot)),
        text(Some(line.expiry)),
        number(Some(line.quantity.value.to_string())),
        text(Some(contents.unit.name(1, language).to_owned())),
        number(contents.per_pack.map(|size| size.to_string())),
        flag(line.is_split),
        flag(line.is_inpatient),
        money(line.price),
        money(line.amount),
        money(line.cost),
        text(line.staff),
        text(reference),
    ]
}
