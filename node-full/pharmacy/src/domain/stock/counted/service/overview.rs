//! Lists of balances and journal entries, and their share in the member's whole stock.

use super::{
    batch::Batch,
    journal,
    journal::{BATCH_ENTRIES, PAGE_SIZE},
    location,
};
use crate::domain::{
    medicines::service::own,
    restrictions::usability::Purpose,
    stock::{
        counted::types::{CountedBalance, CountedBalances, JournalEntry, JournalPage},
        inventory::types::stock::{OwnStockRow, StockRow},
    },
};
use medproof_basics::{clock::format_day, db::Readable, error};
use medproof_core::identity::{Lot, MemberId, ProductCode};
use medproof_ledger::{
    index::{LedgerIndex, StockStatus},
    node::Node,
};
use medproof_platform::api::{
    names::{product_text, state_name},
    problem::Problem,
};
use medproof_rules::Rule;
use std::collections::HashMap;

/// The product and the batch number to list. `None` matches all.
pub struct Filter {
    /// Any code of the product.
    pub product: Option<ProductCode>,
    /// The batch number.
    pub lot: Option<Lot>,
}

/// Lists the balances of `member`, at all locations or only at `place`.
pub fn list(node: &Node, member: MemberId, filter: &Filter, place: Option<&str>) -> Result<CountedBalances, Problem> {
    let site = place.map(|place| location(node, member, Some(place))).transpose()?;
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut balances = Vec::new();
    for balance in journal::balances(node, member, filter.product.as_ref(), filter.lot.as_ref())? {
        if site.is_some_and(|site| site != balance.site) {
            continue;
        }
        let batch = Batch::find(&index, &balance.product, &balance.lot)?;
        let stock = batch.stock(&view, &index, member, balance.site)?;
        let info = own::info(&index, member, &batch.product)?;
        let (name_zh, name_en) = info.map(|info| (info.name_zh, info.name_en)).unwrap_or_default();
        balances.push(CountedBalance {
            product: product_text(&batch.product),
            name_zh,
            name_en,
            lot: batch.lot.as_str().to_owned(),
            expiry: format_day(batch.expiry(&index, member)?),
            state: state_name(batch.state()).to_owned(),
            is_usable: stock.free() > 0 && batch.require_usable(node, member, Purpose::HandOut, None).is_ok(),
            site: balance.site.0,
            quantity: balance.quantity,
            on_hand: stock.contents.quantity(stock.units),
            held: stock.contents.quantity(stock.held),
            set_aside: stock.contents.quantity(stock.set_aside),
        });
    }
    Ok(CountedBalances { store: location::store(node).0, balances })
}

/// Adds the balances of `member` to the rows of its packs on hand. A batch keeps one such row for each location, so
/// clients that know only packs with serials get the right totals.
pub(crate) fn add_to_stock(
    node: &Node,
    member: MemberId,
    product: Option<&ProductCode>,
    is_by_ward: bool,
    stock: &mut Vec<OwnStockRow>,
) -> Result<(), Problem> {
    let (held, view) = (StockStatus::Held.name(), node.view());
    let key = |row: &StockRow| (row.product.clone(), row.lot.clone(), row.ward);
    let on_hand = stock.iter().map(|own| &own.row).enumerate().filter(|(_, row)| row.standing == held);
    let mut positions: HashMap<_, _> = on_hand.map(|(position, row)| (key(row), position)).collect();
    for balance in journal::balances(node, member, product, None)? {
        let index = LedgerIndex::new(&view);
        let batch = Batch::find(&index, &balance.product, &balance.lot)?;
        let line = batch.stock(&view, &index, member, balance.site)?;
        let empty = StockRow {
            product: product_text(&batch.product),
            lot: batch.lot.as_str().to_owned(),
            member: member.0,
            standing: held.to_owned(),
            packs: 0,
            expiry: Some(format_day(batch.expiry(&index, member)?)),
            state: Some(state_name(batch.state()).to_owned()),
            ward: (is_by_ward && balance.site != location::store(node)).then_some(balance.site.0),
        };
        let position = *positions.entry(key(&empty)).or_insert_with(|| {
            stock.push(OwnStockRow { row: empty, quarantined: 0 });
            stock.len() - 1
        });
        if let Some(own) = stock.get_mut(position) {
            own.row.packs += balance.quantity;
            own.quarantined += balance.quantity.saturating_sub(line.free().div_ceil(line.contents.size()));
        }
    }
    Ok(())
}

/// Returns a page of the journal of `member`, newest first.
pub fn journal_page(
    node: &Node,
    member: MemberId,
    filter: &Filter,
    before: Option<u64>,
    limit: Option<usize>,
) -> Result<JournalPage, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let canonical = |product: &ProductCode| -> Result<String, Problem> {
        Ok(product_text(&index.product(product)?.ok_or_else(|| Problem::new(Rule::ProductAbsent))?.0))
    };
    let product = filter.product.as_ref().map(canonical).transpose()?;
    let both = filter.product.as_ref().zip(filter.lot.as_ref());
    let batch = both.map(|(product, lot)| Batch::find(&index, product, lot)).transpose()?;
    let limit = limit.unwrap_or(DEFAULT_LIMIT).clamp(1, PAGE_SIZE);
    page(&node.view(), member, batch.as_ref(), before, limit, |entry| {
        product.as_ref().is_none_or(|product| *product == entry.product)
            && filter.lot.as_ref().is_none_or(|lot| lot.as_str() == entry.lot)
    })
}

/// Returns up to `limit` entries that `keep` accepts, newest first. It reads a limited number of entries, so a short
/// page may have a next one.
pub(super) fn page(
    rows: &impl Readable,
    member: MemberId,
    batch: Option<&Batch>,
    before: Option<u64>,
    limit: usize,
    keep: impl Fn(&JournalEntry) -> bool,
) -> Result<JournalPage, Problem> {
    let mut before = before.unwrap_or(u64::MAX);
    let numbers: Box<dyn Iterator<Item = error::Result<u64>>> = match batch {
        Some(batch) => {
            let end = (member, batch.product.clone(), batch.lot.clone(), before);
            Box::new(
                BATCH_ENTRIES.under(rows, &batch.key(member)).before(&end).descending().keys().map(|key| Ok(key?.3)),
            )
        }
        None => Box::new((1..before.min(journal::Head::read(rows, member)?.count + 1)).rev().map(Ok)),
    };
    let mut entries = Vec::new();
    for (examined, number) in numbers.enumerate() {
        if entries.len() == limit || examined == MAX_EXAMINED {
            return Ok(JournalPage { entries, next: Some(before) });
        }
        before = number?;
        entries.extend(Some(journal::entry(rows, member, before)?).filter(&keep));
    }
    Ok(JournalPage { entries, next: None })
}

pub(super) const DEFAULT_LIMIT: usize = 100;

/// Maximum number of entries that one request reads.
const MAX_EXAMINED: usize = 20_000;
