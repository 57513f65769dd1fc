//! Adds scans and counted quantities to an open stocktake.

use super::{
    StocktakeId, journal_site, require_open,
    storage::{BATCHES, Count, SCANS, SCOPE, Scan},
};
use crate::{
    domain::{
        scanned,
        stock::{
            counted as bulk,
            inventory::service::{
                book::{Location, StockBook, StockKey},
                holds,
                holds::{EffectiveState, MissingMark},
            },
        },
    },
    workflows::stocktakes::types::{BatchCount, CountRequest, CountResult, RejectedScan, Stocktake},
};
use medproof_basics::{caller::Caller, code::Code, db::Transaction, messages::Language};
use medproof_core::{
    identity::{PackId, Sscc},
    leaf::{Leaf, UnitLocation},
};
use medproof_ledger::{
    index::{LedgerIndex, StockStatus, project::unit_stock_status},
    items::ItemReference,
    node::Node,
};
use medproof_platform::api::{invalid, names, problem::Problem};
use medproof_rules::Rule;
use std::collections::{BTreeMap, BTreeSet, btree_map::Entry};

/// Stores the request's scans and counts. An unusable scan is reported and skipped; an unusable count refuses the
/// whole request.
pub fn add(
    node: &Node,
    id: StocktakeId,
    caller: &Caller,
    request: &CountRequest,
    language: Language,
) -> Result<CountResult, Problem> {
    if !(1..=MAX_ITEMS).contains(&(request.scans.len() + request.batches.len())) {
        return Err(Problem::new(Code::ProofKeys).with("most", MAX_ITEMS));
    }
    let book = StockBook::open(node, id.member)?;
    let mut scans = ScannedPacks::default();
    let mut rejected = Vec::new();
    for (item, scan) in request.scans.iter().enumerate() {
        match scans.add(&book.index(), scan) {
            Err(problem) if problem.is_server_error() => return Err(problem),
            Err(problem) => rejected.push(RejectedScan { item, problem: problem.to_item(language) }),
            Ok(()) => {}
        }
    }
    node.db().write(SCOPE, |tx| {
        let mut record = id.load(tx)?;
        require_open(&record)?;
        count_batches(node, tx, &book, id, &mut record.stocktake, &request.batches)?;
        let mut new = 0;
        for (pack, sscc) in &scans.packs {
            let key = (id, pack.clone());
            let earlier = SCANS.get(tx, &key)?;
            new += u64::from(earlier.is_none());
            // A pack can be moved only with its case, so remember the case even if the pack is scanned again by itself.
            let sscc = sscc.map(|sscc| sscc.digits()).or_else(|| earlier?.sscc);
            SCANS.insert(tx, &key, &Scan { position: book.position(), sscc })?;
            if let Some(mark) = holds::missing_mark(&book, id.member, pack)? {
                MissingMark { is_found: true, ..mark }.save(tx, id.member, pack)?;
            }
        }
        record.stocktake.packs_scanned += new;
        if !record.stocktake.counted_by.contains(&caller.subject) {
            record.stocktake.counted_by.push(caller.subject.clone());
        }
        id.save(tx, &record)?;
        Ok(CountResult { stocktake: record.stocktake, repeated: scans.total - new, rejected })
    })
}

/// The packs that a request's scans stand for.
#[derive(Default)]
struct ScannedPacks {
    /// Each pack, with the case or pallet that was scanned instead of it.
    packs: BTreeMap<PackId, Option<Sscc>>,
    /// The number of packs in each scanned unit.
    units: BTreeMap<Sscc, u64>,
    /// The number of packs, including repeated ones.
    total: u64,
}

impl ScannedPacks {
    fn add(&mut self, index: &LedgerIndex<'_>, scan: &str) -> Result<(), Problem> {
        match scanned::subject(index, scan)? {
            ItemReference::Pack(pack) => {
                self.packs.entry(index.canonical_pack(&pack)?.unwrap_or(pack)).or_default();
                self.total += 1;
            }
            ItemReference::Unit(sscc) => {
                if let Entry::Vacant(unit) = self.units.entry(sscc) {
                    let contents = contents(index, sscc)?;
                    unit.insert(contents.len() as u64);
                    self.packs.extend(contents.into_iter().map(|pack| (pack, Some(sscc))));
                }
                self.total += self.units.get(&sscc).copied().unwrap_or(0);
            }
        }
        Ok(())
    }
}

/// Lists the packs in an unopened case or pallet, without those that were reported stolen from it.
fn contents(index: &LedgerIndex<'_>, sscc: Sscc) -> Result<Vec<PackId>, Problem> {
    let unit = index.unit(sscc)?.ok_or_else(|| Problem::new(Rule::UnitAbsent))?;
    let is_out = match index.leaf(&index.paths().unit(unit))? {
        Some(Leaf::Unit(leaf)) if !matches!(leaf.place, UnitLocation::Dissolved(_)) => {
            unit_stock_status(&leaf) == StockStatus::Out
        }
        _ => return Err(Problem::new(Rule::UnitDissolved)),
    };
    let mut packs = Vec::new();
    for pack in index.packs_in(unit)? {
        if is_out || EffectiveState::of(index, &pack)?.is_some_and(|state| state.standing != StockStatus::Out) {
            packs.push(pack);
        }
    }
    Ok(packs)
}

fn count_batches(
    node: &Node,
    tx: &Transaction<'_>,
    book: &StockBook,
    id: StocktakeId,
    stocktake: &mut Stocktake,
    batches: &[BatchCount],
) -> Result<(), Problem> {
    let index = book.index();
    let mut seen = BTreeSet::new();
    let mut count = |batch: &BatchCount| -> Result<(), Problem> {
        journal_site(node, stocktake.ward).ok_or_else(|| invalid::parameter("batches"))?;
        let (product, lot) = (names::product(&batch.product)?, names::lot(&batch.lot)?);
        let (product, _) = index.product(&product)?.ok_or_else(|| Problem::new(Rule::ProductAbsent))?;
        index.leaf(&index.paths().lot(&product, &lot))?.ok_or_else(|| Problem::new(Rule::LotAbsent))?;
        let key = (id, product.clone(), lot.clone());
        if !seen.insert((product.clone(), lot.clone())) {
            return Err(invalid::value("lot", &batch.lot, "invalid.counted-twice"));
        }
        // Counting packs with serials would book them a second time, as a surplus without serials.
        let has_serials = index.stock(Some(&product), Some(&lot))?.iter().any(|row| row.member == id.member);
        let earlier = BATCHES.get(tx, &key)?;
        let is_counted = !bulk::service::balances(node, id.member, Some(&product), Some(&lot))?.is_empty();
        if has_serials && !is_counted && earlier.is_none() {
            return Err(invalid::value("lot", &batch.lot, "invalid.count-serials"));
        }
        stocktake.batches_counted += u64::from(earlier.is_none_or(|count| count.found.is_none()));
        let booked =
            book.total(&StockKey { product, lot, location: Location::of(stocktake.ward), is_serialised: false })?;
        let (journal_position, found) = (book.journal_position()?, Some(batch.quantity.into()));
        Ok(BATCHES.insert(tx, &key, &Count { booked, journal_position, found })?)
    };
    batches.iter().enumerate().try_for_each(|(item, batch)| count(batch).map_err(|problem| problem.extra("item", item)))
}

/// Maximum number of scans and counts in one request.
const MAX_ITEMS: usize = 10_000;
