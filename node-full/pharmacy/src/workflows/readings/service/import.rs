//! Records a logger's file for packs and units.
//!
//! Only the readings that an item does not have yet are sent. Importing a file again therefore changes nothing, and
//! completes an import that was interrupted.

use super::{MINUTE_MS, counted, file::LoggerFile, find_item, is_quarantined, lookup::ReadingLookup};
use crate::{
    domain::{
        medicines::service::links,
        restrictions::{holds, notices, types::BatchReference},
        scanned::item_name,
        stock::counted::service::{Booking, batch::Batch, scan},
    },
    workflows::readings::types::{ReadingsImport, ReadingsImportResult, TemperaturePeriod},
};
use medproof_basics::{clock::format_time, code::Code, identifiers::product_text};
use medproof_core::{
    hash::{Digest, sha256},
    identity::MemberId,
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, CanonicalItem, ItemReference},
    node::Node,
};
use medproof_lists::Code as ListCode;
use medproof_platform::{
    api::{invalid, problem::Problem},
    submit::{
        Submitter,
        call::{MemberRequest, commit_timeout},
        unpacking,
    },
};
use medproof_rules::{
    Rule,
    body::{self, Act, Capacity, EventBody, Reading, TemperatureRangeOverTime, number},
};
use std::collections::{BTreeMap, BTreeSet};
use tokio::task::block_in_place;

/// Records the file for all items. If the rules would refuse any item, records nothing.
pub async fn import(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    request: &ReadingsImport,
) -> Result<ReadingsImportResult, Problem> {
    if request.items.is_empty() || request.items.len() > MAX_ITEMS {
        return Err(Problem::new(Code::ProofKeys).with("most", MAX_ITEMS));
    }
    let file = block_in_place(|| LoggerFile::read(request))?;
    let range = file.readings.iter().map(TemperaturePeriod::of).reduce(TemperaturePeriod::union);
    let range = range.ok_or_else(|| Problem::new(ListCode::LoggerEmpty))?;
    if let Some(last) = file.readings.last().filter(|last| last.end > submitter.node.clock().now()) {
        return Err(Problem::new(Rule::ReadingFuture)
            .because("invalid.future-reading")
            .with("value", format_time(last.end)));
    }
    let member = call.caller.member;
    let (items, batches) = block_in_place(|| resolve(submitter.node, member, &request.items))?;
    let groups = block_in_place(|| incomplete_groups(submitter.node, &items, &file.readings))?;
    let incomplete: Vec<_> = groups.iter().flat_map(|(_, items)| items.iter().cloned()).collect();
    unpack(submitter, &call, &request.items, &incomplete, &file.readings).await?;
    let (mut recorded, mut held_batches) = (BTreeSet::new(), Vec::new());
    for batch in batches {
        let booking = Booking { member, staff: &call.caller.subject, request: Digest::ZERO };
        recorded.extend(block_in_place(|| counted::record(submitter.node, booking, &batch, &file.readings))?);
        if counted::is_held(&submitter.node.view(), member, &batch)? {
            held_batches
                .push(BatchReference { product: product_text(&batch.product), lot: batch.lot.as_str().to_owned() });
        }
    }
    for (events, group) in &groups {
        let missing = block_in_place(|| {
            let view = submitter.node.view();
            missing(&ReadingLookup::open(submitter.node, LedgerIndex::new(&view))?, events, &file.readings)
        })?;
        for readings in missing.chunks(MAX_READINGS_PER_EVENT) {
            send(submitter, call, group, readings).await?;
        }
        recorded.extend(missing);
    }
    let (view, mut quarantined) = (submitter.node.view(), Vec::new());
    for item in items {
        if is_quarantined(&LedgerIndex::new(&view), &item)? {
            quarantined.push(item_name(&item.into()));
        }
    }
    Ok(ReadingsImportResult {
        measurements: file.measurements,
        recorded: recorded.len(),
        range,
        skipped: file.skipped_rows.len(),
        skipped_rows: file.skipped_rows.into_iter().take(MAX_LISTED_ROWS).collect(),
        gaps: file.gaps_ms.len(),
        gap_minutes: file.gaps_ms.iter().sum::<u64>() / MINUTE_MS,
        quarantined,
        held_batches,
    })
}

/// Looks up the scanned items. Drops an item whose case or pallet is scanned too, because that unit's readings cover it.
fn resolve(node: &Node, member: MemberId, scans: &[String]) -> Result<(Vec<CanonicalItem>, Vec<Batch>), Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut found = BTreeMap::new();
    let mut batches = Vec::new();
    for (position, scan) in scans.iter().enumerate() {
        let items = stock_of(&index, member, scan, &mut batches).map_err(|problem| problem.extra("item", position))?;
        found.extend(items.into_iter().map(|item| (item.path(&index.paths()), item)));
    }
    if found.len() > MAX_PACKS {
        return Err(Problem::new(Code::ProofKeys).with("most", MAX_PACKS));
    }
    let mut items = Vec::new();
    for item in found.values() {
        if !unpacking::enclosing(&index, item)?.iter().any(|unit| found.contains_key(&unit.path)) {
            items.push(item.clone());
        }
    }
    Ok((items, batches))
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
        packs.extend(holds::in_stock(index, member, &product, &lots, |_| true)?.into_iter().map(CanonicalItem::Pack));
    }
    if in_books.is_empty() && packs.is_empty() {
        return Err(invalid::value("items", scan, "invalid.batch-not-in-stock"));
    }
    // The rules refuse a pack without limits. Accepting counted stock would pass it at any temperature.
    for batch in &in_books {
        counted::limits(index, member, batch)?.ok_or_else(|| Problem::new(Rule::ReadingNoLimits))?;
    }
    batches.extend(in_books);
    Ok(packs)
}

/// Items that have the same reading events so far, with the log indexes of those events.
type ItemGroup = (Vec<u64>, Vec<CanonicalItem>);

/// Groups the items that lack any of `readings`.
fn incomplete_groups(
    node: &Node,
    items: &[CanonicalItem],
    readings: &[TemperatureRangeOverTime],
) -> Result<Vec<ItemGroup>, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let lookup = ReadingLookup::open(node, index)?;
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for item in items {
        groups.entry(lookup.events(&item.path(&index.paths()))?).or_default().push(item.clone());
    }
    let mut incomplete = Vec::new();
    for (events, items) in groups {
        if !missing(&lookup, &events, readings)?.is_empty() {
            incomplete.push((events, items));
        }
    }
    Ok(incomplete)
}

/// Returns the readings that none of `events` has.
fn missing(
    lookup: &ReadingLookup<'_>,
    events: &[u64],
    readings: &[TemperatureRangeOverTime],
) -> Result<Vec<TemperatureRangeOverTime>, Problem> {
    let mut missing: BTreeSet<_> = readings.iter().copied().collect();
    for event in events {
        for reading in lookup.readings(*event)? {
            missing.remove(&reading);
        }
    }
    Ok(missing.into_iter().collect())
}

/// Checks that the rules accept readings for each item, and then takes the items out of their units.
async fn unpack(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    scans: &[String],
    items: &[CanonicalItem],
    readings: &[TemperatureRangeOverTime],
) -> Result<(), Problem> {
    let sender = (call.caller.member, call.role(submitter.node, number::READING, Some(Capacity::Holder))?);
    let first = readings.get(..1).unwrap_or_default();
    for item in items {
        let one = std::slice::from_ref(item);
        let outcome =
            block_in_place(|| unpacking::rehearse(submitter.node, sender, one, |index| action(index, one, first)));
        if let Err(problem) = outcome {
            let view = submitter.node.view();
            let is_item = |scan: &String| find_item(&LedgerIndex::new(&view), scan).is_ok_and(|found| found == *item);
            return Err(problem.extra("item", scans.iter().position(is_item)));
        }
    }
    Ok(submitter.outbox.unpack(sender, items, commit_timeout(submitter.node)).await?)
}

async fn send(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    items: &[CanonicalItem],
    readings: &[TemperatureRangeOverTime],
) -> Result<(), Problem> {
    let body = EventBody::new(Digest::ZERO, action(&LedgerIndex::new(&submitter.node.view()), items, readings)?);
    // Derive the request ID from the content, so that concurrent imports of one file record it once.
    let id = body::idempotency(call.caller.member, &sha256(&body.to_bytes()).0, b"readings");
    MemberRequest { id, ..call }.send(submitter, EventBody::new(id, body.act), Some(Capacity::Holder)).await.map(drop)
}

fn action(
    index: &LedgerIndex<'_>,
    items: &[CanonicalItem],
    readings: &[TemperatureRangeOverTime],
) -> Result<Act, Problem> {
    let subjects: Vec<_> = items.iter().cloned().map(ItemReference::from).collect();
    let items = items::resolve(index, Capacity::Holder, &subjects)?.items;
    Ok(Act::Reading(Reading { items, temperatures: readings.to_vec() }))
}

const MAX_ITEMS: usize = 1_000;
/// Maximum number of packs and units, including those that a batch stands for.
const MAX_PACKS: usize = 5_000;
const MAX_READINGS_PER_EVENT: usize = 1_000;
const MAX_LISTED_ROWS: usize = 100;
