//! Turns other members' reports on the ledger into alerts for the regulators, issuers and holders that this node
//! serves.
//!
//! ```text
//! log ─► one queue for each recipient and reporter ─► at most 100 open alerts for each queue
//! ```
//!
//! A member that sends too many reports fills only its own queue. No report is dropped: closing an alert admits the next.
//!
//! | table | key | value |
//! |---|---|---|
//! | suspect-cursor | nothing | log index of the first unread event, u64 |
//! | suspect-queue | recipient u32 ‖ reporter u32 ‖ log index u64 | nothing |
//! | suspect-open | recipient u32 ‖ reporter u32 ‖ alert ID | nothing |

use super::{lock_alerts, suspect_pack};
use crate::{packs::service::scanned::item_name, services::Services, suspects::types::SuspectReason};
use clap::ValueEnum;
use medproof_basics::{
    alert::Alert,
    code::Code,
    error::{NodeError, Result},
    rows::{RowChange, RowStore},
};
use medproof_core::{
    identity::{MemberId, PackId},
    leaf::Leaf,
    log::LeafIndex,
};
use medproof_ledger::{genesis_file::Role, index::LedgerIndex, items::ItemReference};
use medproof_rules::body::{Act, EventBody, Suspicion, number};
use serde_json::json;
use std::collections::BTreeSet;

/// Queues the reports that are new on the ledger, and raises the alerts for which there is room.
pub(super) fn catch_up(services: &Services) -> Result {
    let view = services.node.view();
    let index = LedgerIndex::new(&view);
    while queue_batch(services, &index)? {}
    let mut from = Vec::new();
    while let Some((key, _)) = services.rows.from(QUEUE, &from, 1)?.pop() {
        let queue = key.first_chunk::<8>().ok_or_else(damaged)?;
        admit(services, &index, queue)?;
        from = [&queue[..], &[u8::MAX; 9]].concat();
    }
    Ok(())
}

/// Returns the change that makes room for the reporter's next report, if `alert` came from the ledger.
pub(super) fn close_row(alert: &Alert) -> Option<RowChange> {
    queue_of(alert).map(|queue| RowChange { table: OPEN, key: [&queue, alert.id.as_bytes()].concat(), value: None })
}

/// Counts the reports that wait behind `alert`.
pub(super) fn waiting(rows: &dyn RowStore, alert: &Alert) -> Result<usize> {
    queue_of(alert).map_or(Ok(0), |queue| Ok(rows.under(QUEUE, &queue, &queue, MAX_COUNTED)?.len()))
}

/// Queues the next reports in the log. Returns false if there are none.
fn queue_batch(services: &Services, index: &LedgerIndex<'_>) -> Result<bool> {
    let cursor = services.rows.get(CURSOR, &[])?.and_then(|bytes| bytes.try_into().ok()).map_or(0, u64::from_be_bytes);
    let batch = index.of_kinds_since(&[number::SUSPICION], LeafIndex(cursor), BATCH_SIZE)?;
    let Some(last) = batch.last() else { return Ok(false) };
    let served = services.node.author().members();
    let mut regulators = BTreeSet::new();
    for member in &served {
        if is_regulator(index, *member)? {
            regulators.insert(*member);
        }
    }
    let mut changes =
        vec![RowChange { table: CURSOR, key: Vec::new(), value: Some((last.0 + 1).to_be_bytes().into()) }];
    for position in &batch {
        let (reporter, report) = read(index, *position)?;
        let mut recipients = regulators.clone();
        for pack in &report.packs.0 {
            recipients.extend(concerned(index, pack)?.into_iter().filter(|member| served.contains(member)));
        }
        // The reporter already has the alert that led to its report.
        recipients.remove(&reporter);
        changes.extend(recipients.into_iter().map(|recipient| RowChange {
            table: QUEUE,
            key: [&queue_key(recipient, reporter)[..], &position.0.to_be_bytes()].concat(),
            value: Some(Vec::new()),
        }));
    }
    services.rows.put(changes)?;
    Ok(true)
}

/// Raises alerts for the oldest reports of a queue, until it has [`MAX_OPEN`] open ones.
fn admit(services: &Services, index: &LedgerIndex<'_>, queue: &[u8; 8]) -> Result {
    let _lock = lock_alerts();
    let room = MAX_OPEN.saturating_sub(services.rows.under(OPEN, queue, queue, MAX_OPEN)?.len());
    let recipient = MemberId(u32::from_be_bytes(*queue.first_chunk().ok_or_else(damaged)?));
    let mut changes = Vec::new();
    for (key, _) in services.rows.under(QUEUE, queue, queue, room)? {
        let position = LeafIndex(u64::from_be_bytes(*key.last_chunk().ok_or_else(damaged)?));
        let alert = alert(services, index, recipient, position)?;
        changes.extend(alert.changes()?);
        changes.push(RowChange { table: OPEN, key: [queue, alert.id.as_bytes()].concat(), value: Some(Vec::new()) });
        changes.push(RowChange { table: QUEUE, key, value: None });
    }
    if changes.is_empty() { Ok(()) } else { services.rows.put(changes) }
}

/// Builds the alert for one report. An issuer's or holder's alert lists only its own packs.
fn alert(services: &Services, index: &LedgerIndex<'_>, recipient: MemberId, position: LeafIndex) -> Result<Alert> {
    let (reporter, report) = read(index, position)?;
    let (sees_all, mut packs) = (is_regulator(index, recipient)?, Vec::new());
    for pack in &report.packs.0 {
        if sees_all || concerned(index, pack)?.contains(&recipient) {
            packs.push(pack.clone());
        }
    }
    if packs.is_empty() {
        // The recipient passed the packs on while the report was waiting.
        packs = report.packs.0;
    }
    let count = packs.len();
    packs.truncate(MAX_LISTED);
    let reason = SuspectReason::value_variants().iter().find(|reason| **reason as u8 == report.reason as u8);
    let reason = reason.copied().unwrap_or(SuspectReason::Other);
    let mut suspects = Vec::new();
    for pack in &packs {
        let is_elsewhere =
            reason == SuspectReason::Other && holder(index, pack)?.is_some_and(|holder| holder != reporter);
        suspects.push(suspect_pack(pack, if is_elsewhere { SuspectReason::HeldElsewhere } else { reason }));
    }
    let items: Vec<_> = packs.into_iter().map(|pack| item_name(&ItemReference::Pack(pack))).collect();
    let details =
        json!({ "reporter": reporter.0, "index": position.0, "count": count, "items": items, "suspects": suspects });
    Ok(Alert::new(CAUSE, Code::NodeSuspectPack.as_str(), services.node.clock().now(), details)?.for_member(recipient))
}

fn read(index: &LedgerIndex<'_>, position: LeafIndex) -> Result<(MemberId, Suspicion)> {
    let event = index.event(position)?.ok_or_else(damaged)?;
    match EventBody::decode(event.head().kind, event.body()) {
        Ok(EventBody { act: Act::Suspicion(report), .. }) => Ok((event.head().member, report)),
        _ => Err(damaged()),
    }
}

/// Returns the issuers of a pack's product and lot, and the member that holds or has dispensed it.
fn concerned(index: &LedgerIndex<'_>, pack: &PackId) -> Result<Vec<MemberId>> {
    let of_product = index.product(&pack.product)?.map(|(_, product)| product.issuer);
    let lot = index.canonical_pack(pack)?.map(|pack| index.lot_of(&pack)).transpose()?.flatten();
    Ok(of_product.into_iter().chain(lot.map(|lot| lot.issuer)).chain(holder(index, pack)?).collect())
}

fn holder(index: &LedgerIndex<'_>, pack: &PackId) -> Result<Option<MemberId>> {
    let Some(pack) = index.canonical_pack(pack)? else { return Ok(None) };
    let path = index.paths().pack(&pack);
    let Some(Leaf::Pack(leaf)) = index.leaf(&path)? else { return Ok(None) };
    Ok(Some(index.pack_whereabouts(&path, &leaf)?.member))
}

fn is_regulator(index: &LedgerIndex<'_>, member: MemberId) -> Result<bool> {
    let leaf = index.leaf(&index.paths().member(member))?;
    Ok(matches!(leaf, Some(Leaf::Member(leaf)) if Role::of_bits(leaf.roles).contains(&Role::Regulator)))
}

fn queue_of(alert: &Alert) -> Option<Vec<u8>> {
    let reporter = alert.details.get("reporter").filter(|_| alert.cause == CAUSE)?.as_u64()?;
    Some(queue_key(MemberId(alert.member?), MemberId(reporter.try_into().ok()?)))
}

fn queue_key(recipient: MemberId, reporter: MemberId) -> Vec<u8> {
    [recipient.0, reporter.0].map(u32::to_be_bytes).concat()
}

fn damaged() -> NodeError {
    NodeError::new(Code::NodeIndex).with("table", QUEUE)
}

/// The cause of an alert about another member's report.
pub(super) const CAUSE: &str = "suspicion";

const CURSOR: &str = "suspect-cursor";
const QUEUE: &str = "suspect-queue";
const OPEN: &str = "suspect-open";

/// Maximum number of open alerts for one recipient from one reporter.
const MAX_OPEN: usize = 100;
/// Maximum number of packs that an alert lists.
const MAX_LISTED: usize = 100;
const MAX_COUNTED: usize = 1_000;
const BATCH_SIZE: usize = 200;
