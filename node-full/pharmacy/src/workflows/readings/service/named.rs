//! Looks up the packs, cases and batches that a request names.

use super::{counted, find_item, limits, monitored::Monitored, periods::Periods};
use crate::domain::{
    medicines::service::links,
    restrictions::{notices, quarantines},
    stock::{
        counted::service::{batch::Batch, scan},
        inventory::service::book::StockBook,
    },
};
use medproof_basics::code::Code;
use medproof_core::identity::MemberId;
use medproof_ledger::{index::LedgerIndex, items::CanonicalItem, node::Node};
use medproof_platform::{
    api::{invalid, problem::Problem},
    submit::unpacking,
};
use medproof_rules::Rule;
use std::collections::BTreeMap;

/// Lists the named stock. Drops an item whose case or pallet is named too, because that unit's readings cover it.
pub(super) fn stock(
    node: &Node,
    book: &StockBook,
    member: MemberId,
    scans: &[String],
) -> Result<Vec<Monitored>, Problem> {
    if scans.is_empty() || scans.len() > MAX_ITEMS {
        return Err(Problem::new(Code::ProofKeys).with("most", MAX_ITEMS));
    }
    let index = book.index();
    let mut found = BTreeMap::new();
    let mut batches = Vec::new();
    for (position, scan) in scans.iter().enumerate() {
        let items = stock_of(&index, member, scan, &mut batches).map_err(|problem| problem.extra("item", position))?;
        found.extend(items.into_iter().map(|item| (item.path(&index.paths()), item)));
    }
    if found.len() > MAX_PACKS {
        return Err(Problem::new(Code::ProofKeys).with("most", MAX_PACKS));
    }
    let mut stock = Vec::new();
    for item in found.values() {
        if !unpacking::enclosing(&index, item)?.iter().any(|unit| found.contains_key(&unit.path)) {
            stock.push(Monitored::named(book, item.clone())?);
        }
    }
    for batch in batches.into_iter().map(|batch| (batch.key(member), batch)).collect::<BTreeMap<_, _>>().values() {
        stock.extend(counted::on_hand(node, book.rows(), &index, (member, batch), |_| Periods::always())?);
    }
    Ok(stock)
}

/// Lists the batches that a request names as a whole.
pub(super) fn batches(index: &LedgerIndex<'_>, member: MemberId, scans: &[String]) -> Result<Vec<Batch>, Problem> {
    let others = scans.iter().filter(|scan| find_item(index, scan).is_err());
    others.filter_map(|scan| counted::find_batch(index, member, scan).transpose()).collect()
}

/// Returns the scanned item or, for a batch, the member's packs of it. Adds its counted stock to `batches`.
fn stock_of(
    index: &LedgerIndex<'_>,
    member: MemberId,
    scan: &str,
    batches: &mut Vec<Batch>,
) -> Result<Vec<CanonicalItem>, Problem> {
    let named = match find_item(index, scan) {
        Ok(item) => return Ok(vec![item]),
        Err(problem) => counted::find_batch(index, member, scan)?.ok_or(problem)?,
    };
    let in_books = scan::in_stock(index, member, &named.product, Some(&named.lot))?;
    let mut packs = Vec::new();
    for product in links::products(index, member, &named.product)? {
        let lots = notices::matching_lots(index, &product, Some(&named.lot))?;
        packs.extend(
            quarantines::in_stock(index, member, &product, &lots, |_| true)?.into_iter().map(CanonicalItem::Pack),
        );
    }
    if in_books.is_empty() && packs.is_empty() {
        return Err(invalid::value("items", scan, "invalid.batch-not-in-stock"));
    }
    // The rules refuse a pack without limits. Accepting counted stock would pass it at any temperature.
    for batch in &in_books {
        limits::of_product(index, member, &batch.product)?.ok_or_else(|| Problem::new(Rule::ReadingNoLimits))?;
    }
    batches.extend(in_books);
    Ok(packs)
}

const MAX_ITEMS: usize = 1_000;
/// Maximum number of packs and units, including those that a batch stands for.
const MAX_PACKS: usize = 5_000;
