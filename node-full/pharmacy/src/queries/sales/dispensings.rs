//! Lists a period's dispensings and reversals, with their trace codes and the prices that they had.

use super::{
    handovers::{self, Handover},
    movements::{Books, MedicineHistory, Posting},
    types::{SaleLine, SaleList},
};
use crate::domain::{
    medicines::service::own,
    money::{UnitValue, format_amount},
    stock::inventory::service::balance::{BalanceQuery, Period, name_with_strength},
};
use medproof_basics::{clock::format_day, identifiers::product_text, messages::Language};
use medproof_core::identity::{MemberId, ProductCode};
use medproof_ledger::node::Node;
use medproof_platform::api::{invalid, problem::Problem};
use medproof_records::{AccessContext, DispensingKey, PatientRecordStore};
use std::collections::{BTreeMap, BTreeSet};

/// A line with its link to the patient.
pub(super) struct Sale {
    pub(super) line: SaleLine,
    pub(super) link: DispensingKey,
    /// The number in the hospital's own system.
    pub(super) reference: Option<String>,
}

/// Returns a page of the lines.
pub fn list(
    node: &Node,
    records: &PatientRecordStore,
    member: MemberId,
    query: &BalanceQuery,
) -> Result<SaleList, Problem> {
    let period = Period::new(node, query.from, query.to)?;
    let books = Books::open(node, member, period, query.product.as_ref())?;
    let all = read(&books, query.language)?;
    let total = all.len();
    let mut page: Vec<_> = query.page.of(all.into_iter().rev()).collect();
    add_notes(records, &mut page, None)?;
    let lines = page.into_iter().map(|sale| sale.line).collect();
    Ok(SaleList { from: format_day(period.from), to: format_day(period.to), currency: books.currency, total, lines })
}

/// Reads all lines, oldest first.
pub(super) fn read(books: &Books, language: Language) -> Result<Vec<Sale>, Problem> {
    let mut sales = Vec::new();
    for medicine in books.medicines.keys() {
        add_medicine(books, medicine, language, &mut sales)?;
    }
    sales.sort_by_key(|sale| sale.line.time_ms);
    Ok(sales)
}

/// Adds what the patients' records know. Only a `reader` gets the references.
pub(super) fn add_notes(
    records: &PatientRecordStore,
    sales: &mut [Sale],
    reader: Option<AccessContext<'_>>,
) -> Result<(), Problem> {
    for chunk in sales.chunks_mut(NOTES_PER_TRANSACTION) {
        let keys: Vec<_> = chunk.iter().map(|sale| sale.link.clone()).collect();
        for (sale, notes) in chunk.iter_mut().zip(records.dispensing_notes(&keys, reader)?) {
            sale.line.code = sale.line.code.take().or(notes.trace_code);
            sale.line.is_inpatient = notes.is_inpatient;
            sale.reference = notes.reference;
        }
    }
    Ok(())
}

fn add_medicine(
    books: &Books,
    medicine: &ProductCode,
    language: Language,
    sales: &mut Vec<Sale>,
) -> Result<(), Problem> {
    let (index, currency) = (books.book.index(), &books.currency);
    let name = name_with_strength(&index, books.member, medicine, language)?;
    let (mut seen, mut expiries) = (BTreeSet::new(), BTreeMap::new());
    MedicineHistory::until_opening(books, medicine)?.replay(&mut |_, prices, posting| {
        let Posting::Sale(movement, _, cost) = posting else { return Ok(()) };
        let (row, contents) = (&movement.row, movement.size.contents);
        // An event has a row for each location, but the packs of a batch are read together.
        if row.key.is_serialised && !seen.insert((row.position, row.key.product.clone(), row.key.lot.clone())) {
            return Ok(());
        }
        for Handover { kind, pack, lot, units, staff, sold_at, link, .. } in handovers::read(books, movement)? {
            let price = books.price(prices, sold_at, contents)?;
            let per_pack = |value: UnitValue| value.per_pack(contents.size(), currency).to_string();
            let batch = (row.key.product.clone(), lot.clone());
            if !expiries.contains_key(&batch) {
                expiries.insert(batch.clone(), own::expiry_text(&index, books.member, &batch.0, &lot)?);
            }
            let line = SaleLine {
                time_ms: row.time.0,
                kind,
                code: pack.as_ref().map(medproof_lists::printed_code),
                product: product_text(&row.key.product),
                name: name.clone(),
                lot: lot.as_str().to_owned(),
                expiry: expiries.get(&batch).cloned().unwrap_or_default(),
                quantity: contents.quantity(units),
                is_split: !units.unsigned_abs().is_multiple_of(contents.size()),
                is_inpatient: false,
                staff,
                price: price.map(per_pack),
                amount: price.map(|price| format_amount(price.times(units), currency)),
                cost: cost.map(per_pack),
            };
            sales.push(Sale { line, link, reference: None });
        }
        if sales.len() > MAX_LINES {
            return Err(invalid::parameter("from").because("invalid.period-lines").with("max", MAX_LINES));
        }
        Ok(())
    })
}

/// Maximum number of lines in a period. An uploaded list has the same limit.
const MAX_LINES: usize = medproof_lists::MAX_ROWS;
const NOTES_PER_TRANSACTION: usize = 500;
