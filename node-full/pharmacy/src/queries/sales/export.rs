//! Writes a period's dispensings with their trace codes as a spreadsheet. Nothing is sent to an insurer.

use super::{
    dispensings::{self, Sale},
    movements::Books,
    types::SaleKind,
};
use crate::domain::stock::inventory::service::balance::Period;
use jiff::Timestamp;
use medproof_basics::{caller::Caller, messages::Language, phrases::phrase};
use medproof_ledger::node::Node;
use medproof_lists::{CellValue, ListFileFormat};
use medproof_platform::api::{invalid, problem::Problem};
use medproof_records::{AccessContext, PatientRecordStore};

/// Builds the file. A reference can identify its patient, so each one is entered in that patient's access log.
pub fn file(
    (node, records): (&Node, &PatientRecordStore),
    caller: &Caller,
    period: Period,
    (language, format): (Language, ListFileFormat),
) -> Result<Vec<u8>, Problem> {
    let books = Books::open(node, caller.member, period, None)?;
    let mut sales = dispensings::read(&books, language)?;
    dispensings::add_notes(records, &mut sales, Some(AccessContext { caller, now: node.clock().now() }))?;
    let headings = phrase("columns.trace-export", &[("currency", &books.currency)], language);
    let rows: Vec<_> = sales.into_iter().map(|sale| cells(node, sale, language)).collect();
    let written = medproof_lists::write(format, &headings.split('|').collect::<Vec<_>>(), &rows);
    Ok(written.map_err(|cause| invalid::to_node_error(&cause))?)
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
