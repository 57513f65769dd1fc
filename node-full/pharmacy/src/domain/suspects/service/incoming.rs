//! Turns other members' reports on the ledger into alerts for the regulators, issuers and holders that this node
//! serves.
//!
//! ```text
//! log ─► one queue for each recipient and reporter ─► at most 100 open alerts for each queue
//! ```
//!
//! A member that sends too many reports fills only its own queue. No report is dropped: closing an alert admits the next.

use super::suspect_pack;
use crate::domain::{restrictions::boxes, scanned::item_name, suspects::types::SuspectReason};
use clap::ValueEnum;
use medproof_basics::{
    alert::{Alert, storage as alert},
    code::Code,
    db::{Readable, Table, Transaction},
    error::{NodeError, Result},
};
use medproof_core::{
    identity::{MemberId, PackId},
    leaf::Leaf,
    log::LeafIndex,
};
use medproof_ledger::{genesis_file::Role, index::LedgerIndex, items::ItemReference, node::Node};
use medproof_platform::{
    history, projection,
    projection::{Cursor, Projection, events_of},
};
use medproof_rules::body::{Act, EventBody, Suspicion, number};
use serde_json::json;
use std::collections::BTreeSet;

/// Queues the reports that are new on the ledger, and raises the alerts for which there is room.
pub(super) fn catch_up(node: &Node) -> Result {
    projection::catch_up(node, &IncomingReports(node))?;
    node.author().members().into_iter().try_for_each(|member| inherit(node, member))?;
    let view = node.view();
    let mut last = None;
    while let Some(((queue, _), ())) = QUEUE.all(&view).after(last.as_ref()).first()? {
        node.db().write(alert::SCOPE, |tx| admit(node, tx, queue))?;
        last = Some((queue, LeafIndex(u64::MAX)));
    }
    Ok(())
}

/// Queues the earlier reports for a member that has become a regulator, or may have taken a product over.
fn inherit(node: &Node, member: MemberId) -> Result {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let before = INHERITED.get(&view, &member)?.unwrap_or_default();
    let takeovers = events_of(&index, &[number::PRODUCT_TAKE_OVER], before.1, usize::MAX)?;
    let duties @ (sees_all, _) = (is_regulator(&index, member)?, takeovers.last().map_or(before.1, |last| last + 1));
    if duties == before {
        return Ok(());
    }
    let filter = alert::AlertFilter { member, cause: Some(CAUSE), only_open: false, before: None };
    let alerts = alert::newest(&view, filter, usize::MAX)?;
    let seen: BTreeSet<_> = alerts.iter().filter_map(|it| it.details.get("index")?.as_u64()).collect();
    let end = IncomingReports(node).cursor().get(&view)?.unwrap_or(0);
    let mut earlier = events_of(&index, &[number::SUSPICION], 0, usize::MAX)?;
    earlier.retain(|position| *position < end && !seen.contains(position));
    node.db().write(QUEUE.name(), |tx| {
        for position in earlier.into_iter().map(LeafIndex) {
            let (reporter, report) = read(&index, position)?;
            let mut is_concerned = sees_all;
            for pack in &report.packs.0 {
                is_concerned |= index.product(&pack.product)?.is_some_and(|(_, product)| product.issuer == member);
            }
            if is_concerned && member != reporter {
                QUEUE.insert(tx, &((member, reporter), position), &())?;
            }
        }
        INHERITED.insert(tx, &member, &duties)
    })
}

/// Makes room for the reporter's next report, if `alert` came from the ledger.
pub(super) fn close(tx: &Transaction<'_>, alert: &Alert) -> Result {
    queue_of(alert).map_or(Ok(()), |queue| OPEN.remove(tx, &(queue, alert.id.clone())))
}

/// Counts the reports that wait behind `alert`.
pub(super) fn waiting(rows: &impl Readable, alert: &Alert) -> Result<usize> {
    queue_of(alert).map_or(Ok(0), |queue| QUEUE.under(rows, &queue).limit(MAX_COUNTED).total())
}

/// The projection of reports into their recipients' queues.
struct IncomingReports<'a>(&'a Node);

impl Projection for IncomingReports<'_> {
    fn cursor(&self) -> Cursor {
        Cursor::new("suspect-cursor", QUEUE.name())
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        events_of(index, &[number::SUSPICION], first, limit)
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        let (reporter, report) = read(index, LeafIndex(position))?;
        let mut concerned_members = BTreeSet::new();
        for pack in &report.packs.0 {
            concerned_members.extend(concerned(index, pack)?);
        }
        for member in self.0.author().members() {
            // The reporter already has the alert that led to its report.
            if member != reporter && (concerned_members.contains(&member) || is_regulator(index, member)?) {
                QUEUE.insert(tx, &((member, reporter), LeafIndex(position)), &())?;
            }
        }
        Ok(())
    }
}

/// Raises alerts for the oldest reports of a queue, until it has [`MAX_OPEN`] open ones.
fn admit(node: &Node, tx: &Transaction<'_>, queue: QueueId) -> Result {
    let view = node.view();
    let room = MAX_OPEN - OPEN.under(tx, &queue).limit(MAX_OPEN).total()?;
    for key in QUEUE.under(tx, &queue).limit(room).keys().collect::<Result<Vec<_>>>()? {
        let alert = alert(node, &LedgerIndex::new(&view), queue.0, key.1)?;
        alert.save(tx)?;
        for pack in read(&LedgerIndex::new(&view), key.1)?.1.packs.0 {
            if holder(&LedgerIndex::new(&view), &pack)? == Some(queue.0) {
                boxes::note_report(tx, queue.0, &pack, &alert.id)?;
            }
        }
        if is_regulator(&LedgerIndex::new(&view), queue.0)? {
            CONTENTS_DUE.insert(tx, &(key.1, alert.id.clone()), &queue.0)?;
        }
        OPEN.insert(tx, &(queue, alert.id), &())?;
        QUEUE.remove(tx, &key)?;
    }
    Ok(())
}

/// Builds the alert for one report. An issuer's or holder's alert lists only its own packs.
fn alert(node: &Node, index: &LedgerIndex<'_>, recipient: MemberId, position: LeafIndex) -> Result<Alert> {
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
    Ok(Alert::new(CAUSE, Code::NodeSuspectPack.as_str(), node.clock().now(), details)?.for_member(recipient))
}

pub(crate) fn read(index: &LedgerIndex<'_>, position: LeafIndex) -> Result<(MemberId, Suspicion)> {
    let event = index.event(position)?.ok_or_else(damaged)?;
    match EventBody::decode(event.head().kind, event.body()) {
        Ok(EventBody { act: Act::Suspicion(report), .. }) => Ok((event.head().member, report)),
        _ => Err(damaged()),
    }
}

/// Returns the issuers of a pack's product and lot, the member that holds or has dispensed it, and those that have received it
/// from outside the network.
fn concerned(index: &LedgerIndex<'_>, pack: &PackId) -> Result<Vec<MemberId>> {
    let of_product = index.product(&pack.product)?.map(|(_, product)| product.issuer);
    let lot = index.canonical_pack(pack)?.map(|pack| index.lot_of(&pack)).transpose()?.flatten();
    let mut members =
        Vec::from_iter(of_product.into_iter().chain(lot.map(|lot| lot.issuer)).chain(holder(index, pack)?));
    for at in history::receipts_from_outside(index, &index.paths().pack(pack))? {
        members.push(index.sender(number::RECEIVE, at)?);
    }
    Ok(members)
}

fn holder(index: &LedgerIndex<'_>, pack: &PackId) -> Result<Option<MemberId>> {
    let Some(pack) = index.canonical_pack(pack)? else { return Ok(None) };
    let path = index.paths().pack(&pack);
    let Some(Leaf::Pack(leaf)) = index.leaf(&path)? else { return Ok(None) };
    Ok(Some(index.pack_whereabouts(&path, &leaf)?.member))
}

pub(crate) fn is_regulator(index: &LedgerIndex<'_>, member: MemberId) -> Result<bool> {
    let leaf = index.leaf(&index.paths().member(member))?;
    Ok(matches!(leaf, Some(Leaf::Member(leaf)) if Role::of_bits(leaf.roles).contains(&Role::Regulator)))
}

fn queue_of(alert: &Alert) -> Option<QueueId> {
    let reporter = alert.details.get("reporter").filter(|_| alert.cause == CAUSE)?.as_u64()?;
    Some((MemberId(alert.member?), MemberId(reporter.try_into().ok()?)))
}

fn damaged() -> NodeError {
    QUEUE.damaged()
}

/// A recipient and a reporter.
type QueueId = (MemberId, MemberId);

/// The cause of an alert about another member's report.
pub(super) const CAUSE: &str = "suspicion";

/// The log indexes of the reports that wait for an alert.
const QUEUE: Table<(QueueId, LeafIndex), ()> = Table::new("suspect-queue");

/// Whether each member was a regulator when it last inherited reports, and the position after the newest takeover.
const INHERITED: Table<MemberId, (bool, u64)> = Table::new("suspect-inherited");

/// The regulators' alerts that lack the reporter's details, by the report's log index and the alert's ID.
pub(crate) const CONTENTS_DUE: Table<(LeafIndex, String), MemberId> = Table::new("suspect-contents-due");

/// The IDs of the open alerts.
const OPEN: Table<(QueueId, String), ()> = Table::new("suspect-open");

/// Maximum number of open alerts for one recipient from one reporter.
const MAX_OPEN: usize = 100;
/// Maximum number of packs that an alert lists.
const MAX_LISTED: usize = 100;
const MAX_COUNTED: usize = 1_000;
