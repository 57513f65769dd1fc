//! Records a logger's file for packs and units.
//!
//! Only the readings that an item does not have yet are sent. Importing a file again therefore changes nothing, and
//! completes an import that was interrupted.

use super::{MINUTE_MS, file::LoggerFile, find_item, is_quarantined, lookup::ReadingLookup};
use crate::{
    domain::scanned::item_name,
    workflows::readings::types::{ReadingsImport, ReadingsImportResult, TemperaturePeriod},
};
use medproof_basics::{clock::format_time, code::Code};
use medproof_core::hash::{Digest, sha256};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, CanonicalItem, ItemReference},
    node::Node,
};
use medproof_lists::Code as ListCode;
use medproof_platform::{
    api::problem::Problem,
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
    let items = block_in_place(|| resolve(submitter.node, &request.items))?;
    let groups = block_in_place(|| incomplete_groups(submitter.node, &items, &file.readings))?;
    let incomplete: Vec<_> = groups.iter().flat_map(|(_, items)| items.iter().cloned()).collect();
    unpack(submitter, &call, &request.items, &incomplete, &file.readings).await?;
    let mut recorded = BTreeSet::new();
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
    })
}

/// Looks up the scanned items. Drops an item whose case or pallet is scanned too, because that unit's readings cover it.
fn resolve(node: &Node, scans: &[String]) -> Result<Vec<CanonicalItem>, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut found = BTreeMap::new();
    for (position, scan) in scans.iter().enumerate() {
        let item = find_item(&index, scan).map_err(|problem| problem.extra("item", position))?;
        found.insert(item.path(&index.paths()), item);
    }
    let mut items = Vec::new();
    for item in found.values() {
        if !unpacking::enclosing(&index, item)?.iter().any(|unit| found.contains_key(&unit.path)) {
            items.push(item.clone());
        }
    }
    Ok(items)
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
const MAX_READINGS_PER_EVENT: usize = 1_000;
const MAX_LISTED_ROWS: usize = 100;
