//! Turns other members' reports on the ledger into alerts for the regulators, issuers and holders that this node
//! serves.
//!
//! ```text
//! log ─► one queue for each recipient and reporter ─► at most 100 open alerts for each queue
//! ```
//!
//! A member that sends too many reports fills only its own queue. No report is dropped: closing an alert admits the next.
//! A member that gets a reported pack later is alerted then.

use super::suspect_pack;
use crate::domain::{restrictions::reported_serials, scanned::item_name, suspects::types::SuspectReason};
use clap::ValueEnum;
use medproof_basics::{
    alert::{Alert, storage as alert},
    code::Code,
    db::{Readable, Table, Transaction},
    error::{NodeError, Result},
};
use medproof_core::{
    event::Event,
    identity::{MemberId, PackId},
    leaf::Leaf,
    log::LeafIndex,
};
use medproof_ledger::{
    genesis_file::Role,
    index::LedgerIndex,
    items::{self, ItemReference},
    node::Node,
};
use medproof_platform::{
    history, projection,
    projection::{Cursor, Projection, events_of},
};
use medproof_rules::body::{Act, EventBody, Suspicion, SuspicionReason, number};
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
    let seen: BTreeSet<_> = alerts.iter().filter_map(reported_serials::report_of).collect();
    let end = IncomingReports(node).cursor().get(&view)?.unwrap_or(0);
    let mut earlier = events_of(&index, &[number::SUSPICION], 0, usize::MAX)?;
    earlier.retain(|position| *position < end && !seen.contains(&LeafIndex(*position)));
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
        let oldest = index.of_kinds_since(&[number::SUSPICION], LeafIndex(0), 1)?.into_iter().next();
        let Some(oldest) = oldest else { return Ok(Vec::new()) };
        events_of(
            index,
            &[number::SUSPICION, number::RECEIVE, number::PACK_RECORD, number::RETURN],
            first.max(oldest.0),
            limit,
        )
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        let event = history::event_at(index, LeafIndex(position))?;
        if event.head().kind != number::SUSPICION {
            return self.queue_for_receiver(tx, index, (&event, LeafIndex(position)));
        }
        let (reporter, report) = read(index, LeafIndex(position))?;
        let mut concerned_members = BTreeSet::new();
        for pack in &report.packs.0 {
            reported_serials::note_report(tx, pack, LeafIndex(position), reporter)?;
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

impl IncomingReports<'_> {
    /// Queues the earlier reports on the packs that an event has brought to a member of this node.
    fn queue_for_receiver(
        &self,
        tx: &Transaction<'_>,
        index: &LedgerIndex<'_>,
        (event, position): (&Event, LeafIndex),
    ) -> Result {
        let act = history::act_of(event)?;
        // Opened and quarantined goods come back without a receipt.
        let member = if let Act::Return(fields) = &act { fields.consignee } else { event.head().member };
        if !self.0.author().members().contains(&member) {
            return Ok(());
        }
        let packs = match &act {
            Act::PackRecord(fields) => Vec::from_iter(
                fields.serials.iter().cloned().map(|serial| PackId { product: fields.product.clone(), serial }),
            ),
            _ => history::packs_at(index, items::affected_by(&act), position)?,
        };
        for pack in &packs {
            for (report, reporter) in reported_serials::unseen(tx, index, member, pack)? {
                QUEUE.insert(tx, &((member, reporter), report), &())?;
            }
        }
        Ok(())
    }
}

/// Follows the packs of the reports that an earlier release has read.
pub(super) fn migrate(node: &Node) -> Result {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    for position in events_of(&index, &[number::SUSPICION], 0, usize::MAX)?.into_iter().map(LeafIndex) {
        let (reporter, report) = read(&index, position)?;
        node.db().write(QUEUE.name(), |tx| {
            report.packs.0.iter().try_for_each(|pack| reported_serials::note_report(tx, pack, position, reporter))
        })?;
    }
    for member in node.author().members() {
        let filter = alert::AlertFilter { member, cause: Some(CAUSE), only_open: false, before: None };
        for found in alert::newest(&view, filter, usize::MAX)? {
            let Some(position) = reported_serials::report_of(&found) else { continue };
            let packs = listed_packs(&index, member, read(&index, position)?.1)?;
            node.db().write(alert::SCOPE, |tx| {
                packs.iter().try_for_each(|pack| reported_serials::note_alert(tx, member, pack, &found.id))
            })?;
        }
    }
    Ok(())
}

/// Raises alerts for the oldest reports of a queue, until it has [`MAX_OPEN`] open ones.
fn admit(node: &Node, tx: &Transaction<'_>, queue: QueueId) -> Result {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let room = MAX_OPEN - OPEN.under(tx, &queue).limit(MAX_OPEN).total()?;
    for key in QUEUE.under(tx, &queue).limit(room).keys().collect::<Result<Vec<_>>>()? {
        let (reporter, report) = read(&index, key.1)?;
        let (reason, packs) = (report.reason, listed_packs(&index, queue.0, report)?);
        let alert = alert(node, &index, (reporter, key.1), reason, &packs)?.for_member(queue.0);
        alert.save(tx)?;
        packs.iter().try_for_each(|pack| reported_serials::note_alert(tx, queue.0, pack, &alert.id))?;
        if is_regulator(&index, queue.0)? {
            CONTENTS_DUE.insert(tx, &(key.1, alert.id.clone()), &queue.0)?;
        }
        OPEN.insert(tx, &(queue, alert.id), &())?;
        QUEUE.remove(tx, &key)?;
    }
    Ok(())
}

/// Selects the packs of a report that concern a recipient. An issuer or holder sees only its own.
fn listed_packs(index: &LedgerIndex<'_>, recipient: MemberId, report: Suspicion) -> Result<Vec<PackId>> {
    let (sees_all, mut packs) = (is_regulator(index, recipient)?, Vec::new());
    for pack in &report.packs.0 {
        if sees_all || concerned(index, pack)?.contains(&recipient) {
            packs.push(pack.clone());
        }
    }
    // The recipient may have passed the packs on while the report was waiting.
    Ok(if packs.is_empty() { report.packs.0 } else { packs })
}

/// Builds the alert for one report.
fn alert(
    node: &Node,
    index: &LedgerIndex<'_>,
    (reporter, position): (MemberId, LeafIndex),
    reported: SuspicionReason,
    packs: &[PackId],
) -> Result<Alert> {
    let count = packs.len();
    let packs = Vec::from_iter(packs.iter().take(MAX_LISTED).cloned());
    let reason = SuspectReason::value_variants().iter().find(|reason| **reason as u8 == reported as u8);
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
    Alert::new(CAUSE, Code::NodeSuspectPack.as_str(), node.clock().now(), details)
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
