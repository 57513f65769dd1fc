//! Adds scans and counted quantities to an open stocktake.

use super::{
    StocktakeId,
    differences::{self, Counts},
    journal_site, require_open,
    storage::{BATCHES, Count, SCANS, SCOPE, Scan},
};
use crate::{
    domain::{
        scanned,
        stock::{
            counted::{
                service::{
                    batch::{Batch, LineStock},
                    journal, returned_boxes,
                    scan::{batches_of_box, unrecorded_pack},
                    surplus::possible_rest,
                },
                types::BatchName,
            },
            inventory::service::{
                book::{BookedPack, Flow, StockBook},
                held_packs::{self, EffectiveState, MissingMark},
            },
        },
    },
    workflows::stocktakes::types::{BatchCount, CountRequest, CountResult, RejectedScan, Stocktake},
};
use medproof_basics::{code::Code, db::Transaction, messages::Language};
use medproof_core::{
    hash::Digest,
    identity::{MemberId, PackId, Sscc},
    leaf::{Leaf, UnitLocation},
};
use medproof_ledger::{
    index::{LedgerIndex, StockStatus, project::unit_stock_status},
    items::ItemReference,
    node::Node,
};
use medproof_platform::{
    api::{invalid, problem::Problem, warning::Warning},
    submit::call::MemberRequest,
};
use medproof_rules::Rule;
use std::collections::{BTreeMap, BTreeSet, btree_map::Entry};

/// Stores the request's scans and counts. An unusable scan is reported and skipped; an unusable count refuses the
/// whole request.
pub fn add(
    node: &Node,
    id: StocktakeId,
    call: &MemberRequest<'_>,
    request: &CountRequest,
    language: Language,
) -> Result<CountResult, Problem> {
    if !(1..=MAX_ITEMS).contains(&(request.scans.len() + request.batches.len() + request.opened.len())) {
        return Err(Problem::new(Code::ProofKeys).with("most", MAX_ITEMS));
    }
    let (caller, book) = (call.caller, StockBook::open(node, id.member)?);
    let mut scans = ScannedPacks::default();
    let mut rejected = Vec::new();
    for (item, scan) in request.scans.iter().enumerate() {
        match scans.add(&book.index(), id.member, scan) {
            Err(problem) if problem.is_server_error() => return Err(problem),
            Err(problem) => rejected.push(RejectedScan { item, problem: problem.to_item(language) }),
            Ok(()) => {}
        }
    }
    let mut contents = BTreeMap::new();
    for (item, opened) in request.opened.iter().enumerate() {
        let (pack, booked) =
            opened_pack(&book, id.member, &opened.code).map_err(|problem| problem.extra("item", item))?;
        scans.add(&book.index(), id.member, &opened.code)?;
        contents.insert(pack, (booked, opened.left));
    }
    node.db().write(SCOPE, |tx| {
        let mut record = id.load(tx)?;
        require_open(&record)?;
        let is_replaced = count_batches(node, tx, (&book, call), (id, &mut record.stocktake), &request.batches)?;
        let mut new = 0;
        for (pack, sscc) in &scans.packs {
            let key = (id, pack.clone());
            let earlier = SCANS.get(tx, &key)?;
            new += u64::from(earlier.is_none());
            let counted = earlier.as_ref().map_or(Ok(None), |it| differences::contents(&book, id, pack, it))?;
            // A pack can be moved only with its case, so remember the case even if the pack is scanned again by itself.
            let contents = contents.get(pack).copied().or(counted);
            let sscc = sscc.map(|sscc| sscc.digits()).or_else(|| earlier?.sscc);
            SCANS.insert(tx, &key, &Scan { position: book.position(), sscc, contents })?;
            if let Some(mark) = held_packs::missing_mark(book.rows(), id.member, pack)? {
                MissingMark { is_found: true, ..mark }.save(tx, id.member, pack)?;
            }
        }
        record.stocktake.packs_scanned += new;
        if !record.stocktake.counted_by.contains(&caller.subject) {
            record.stocktake.counted_by.push(caller.subject.clone());
        }
        id.save(tx, &record)?;
        let warnings = Vec::from_iter(is_replaced.then_some(Warning::CountReplaced));
        Ok(CountResult { stocktake: record.stocktake, repeated: scans.total - new, rejected, warnings })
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
    fn add(&mut self, index: &LedgerIndex<'_>, member: MemberId, scan: &str) -> Result<(), Problem> {
        if let Some((pack, reading)) = unrecorded_pack(index, scan)?
            && !batches_of_box(index, member, &pack, reading.lot.as_ref())?.is_empty()
        {
            return Err(invalid::parameter("scans").because("invalid.count-box"));
        }
        match scanned::subject(index, scan)? {
            ItemReference::Pack(pack) => {
                let pack = index.canonical_pack(&pack)?.unwrap_or(pack);
                if is_counted_stock(index, member, &pack)? {
                    return Err(invalid::parameter("scans").because("invalid.count-returned"));
                }
                self.packs.entry(pack).or_default();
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

/// Returns true if the ledger has the pack as dispensed, while its box holds counted units, such as a patient's return.
fn is_counted_stock(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result<bool, Problem> {
    if EffectiveState::of(index, pack)?.is_none_or(|state| state.standing != StockStatus::Dispensed) {
        return Ok(false);
    }
    Ok(returned_boxes::has_units(index, member, pack)?)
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

/// Returns a pack that the member has on hand, or that only a wrong size has emptied, with its units in the books.
fn opened_pack(book: &StockBook, member: MemberId, code: &str) -> Result<(PackId, u16), Problem> {
    let ItemReference::Pack(pack) = scanned::subject(&book.index(), code)? else {
        return Err(Problem::new(Code::RequestPacksOnly));
    };
    let pack = book.index().canonical_pack(&pack)?.ok_or_else(|| Problem::new(Rule::PackAbsent))?;
    match book.pack(&pack)? {
        Some(booked) if booked.is_on_hand() => Ok((pack, booked.units)),
        Some(BookedPack { left_by: Some(Flow::Dispensed), .. }) if possible_rest(&book.index(), member, &pack)? > 0 => {
            Ok((pack, 0))
        }
        _ => Err(invalid::value("code", code, "invalid.batch-not-in-stock")),
    }
}

/// Stores the counts. Returns true if one of them replaced a different count of another person.
fn count_batches(
    node: &Node,
    tx: &Transaction<'_>,
    (book, call): (&StockBook, &MemberRequest<'_>),
    (id, stocktake): (StocktakeId, &mut Stocktake),
    batches: &[BatchCount],
) -> Result<bool, Problem> {
    let (index, staff) = (book.index(), &call.caller.subject);
    let (mut seen, mut is_replaced) = (BTreeSet::new(), false);
    let is_adding = batches.iter().any(|batch| batch.add);
    let corrected =
        if is_adding { differences::counts(node, tx, (&index, id), stocktake.ward)? } else { Counts::new() };
    let mut count = |counted: &BatchCount| -> Result<(), Problem> {
        let site = journal_site(node, stocktake.ward).ok_or_else(|| invalid::parameter("batches"))?;
        let name = BatchName { code: None, product: Some(&counted.product), lot: Some(&counted.lot) };
        let batch = name.find_counted(&index, id.member, site).map_err(Batch::advise_correction)?.batch;
        let key = (id, batch.product.clone(), batch.lot.clone());
        if !seen.insert(batch.key(id.member)) {
            return Err(invalid::value("lot", &counted.lot, "invalid.counted-twice"));
        }
        // Counting packs with serials would book them a second time, as a surplus without serials.
        let has_serials =
            index.stock(Some(&batch.product), Some(&batch.lot))?.iter().any(|row| row.member == id.member);
        let stock = batch.stock(book.rows(), &index, id.member, site)?;
        let earlier = BATCHES.get(tx, &key)?.map(|count| count.in_units(stock.contents));
        if has_serials && batch.sites(book.rows(), id.member)?.is_empty() && earlier.is_none() {
            return Err(invalid::value("lot", &counted.lot, "invalid.count-serials"));
        }
        let found = units_found(counted, stock)?;
        let earlier = earlier.filter(|count| count.found.is_some());
        stocktake.batches_counted += u64::from(earlier.is_none());
        let present = Count {
            booked: stock.units,
            journal_position: journal::Head::read(book.rows(), id.member)?.count,
            time_ms: node.clock().now().0,
            found: Some(found),
            is_in_units: true,
            ..Count::default()
        };
        // A correction can make the earlier count void, and the report then asks for the whole batch.
        let valid = corrected.get(&(batch.product, batch.lot)).map(|it| &it.0).filter(|it| it.found.is_some());
        let mut count = match (earlier, valid) {
            (Some(earlier), _) if call.id != Digest::ZERO && earlier.request == call.id.0 => earlier,
            (Some(earlier), Some(valid)) if counted.add => sum(earlier, valid.booked, present)
                .ok_or_else(|| invalid::value("lot", &counted.lot, "invalid.count-moved"))?,
            (earlier, _) => {
                is_replaced |= !counted.add
                    && earlier.is_some_and(|it| it.found != Some(found) && it.counted_by.iter().any(|by| by != staff));
                present
            }
        };
        count.request = call.id.0;
        count.counted_by.extend((!count.counted_by.contains(staff)).then(|| staff.clone()));
        Ok(BATCHES.insert(tx, &key, &count)?)
    };
    batches
        .iter()
        .enumerate()
        .try_for_each(|(item, batch)| count(batch).map_err(|problem| problem.extra("item", item)))?;
    Ok(is_replaced)
}

/// Adds two partial counts. `booked` is the quantity in the books at the first, with all corrections since.
///
/// Nobody knows which part a movement between them has changed. Then only a sum that agrees with the books is accepted.
fn sum(first: Count, booked: u64, second: Count) -> Option<Count> {
    let found = first.found? + second.found?;
    if booked == second.booked || found == booked {
        return Some(Count { found: Some(found), ..first });
    }
    (found == second.booked).then_some(Count { found: Some(found), counted_by: first.counted_by, ..second })
}

/// Converts a count to base units. A count of packs alone includes the opened one, with what the books have in it.
fn units_found(counted: &BatchCount, stock: LineStock) -> Result<u64, Problem> {
    let whole = u64::from(counted.quantity) * stock.contents.size();
    match counted.loose_units {
        Some(1..) if stock.contents.per_pack.is_none() => Err(Problem::new(Code::RequestPackSizeNeeded)),
        Some(loose) => Ok(whole + u64::from(loose)),
        None if counted.add => Ok(whole),
        None => Ok(whole.saturating_sub(stock.packs() * stock.contents.size() - stock.units)),
    }
}

/// Maximum number of scans and counts in one request.
const MAX_ITEMS: usize = 10_000;
