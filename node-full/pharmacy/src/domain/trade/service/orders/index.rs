//! An index of orders by member, number and trade step. It has the ledger's orders and this node's outside orders.

use super::{
    document::OrderDocument,
    store::{ASSIGNED, Booking, OUTSIDE_ORDERS, OutsideOrder, REASSIGNMENTS},
};
use crate::domain::trade::service::{parties, parties::KINDS};
use medproof_basics::{
    clock,
    db::{Readable, Table, Transaction},
    error::Result,
    keyring::{from_hex, to_hex},
    struct_codec,
};
use medproof_core::{
    event::Event,
    hash::{Digest, sha256},
    header::UnixMillis,
    identity::{Day, MemberId, PackId},
    log::LeafIndex,
};
use medproof_ledger::{documents, index::LedgerIndex, items::affected_by, node::Node};
use medproof_platform::{
    history,
    projection::{Cursor, Projected, Projection, events_of},
};
use medproof_rules::body::{Act, Receive, TradeId, TradeStep, number};
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeSet;

/// The orders and the ledger at one moment.
pub(crate) struct Orders {
    pub(super) rows: Projected,
    pub(super) today: Day,
}

/// The projection of trade steps, receipts and returns into the index.
pub struct OrderIndex;

/// The facts about an order that the index holds. The lines are loaded on demand.
#[derive(Clone, Debug)]
pub(super) struct OrderHead {
    pub(super) id: TradeId,
    pub(super) buyer: MemberId,
    /// The supplier, if it is a member.
    pub(super) seller: Option<MemberId>,
    pub(super) time_ms: u64,
    pub(super) day: Day,
    /// The commitment to the document of an order between members.
    pub(super) commitment: Option<Digest>,
    /// The IDs of the order and of the steps that follow it.
    pub(super) steps: Vec<TradeId>,
    /// The log index of the step that cancelled an order between members.
    pub(super) cancelled_at: Option<LeafIndex>,
    /// The seller's `sale` steps that have a document, oldest first.
    pub(super) sales: Vec<SaleStep>,
}

/// A `sale` step, which may be an invoice.
#[derive(Clone, Copy, Debug)]
pub(super) struct SaleStep {
    pub(super) id: TradeId,
    pub(super) day: Day,
    pub(super) commitment: Digest,
}

/// The stored part of an [`OrderHead`].
struct StoredHead {
    buyer: MemberId,
    seller: Option<MemberId>,
    time_ms: u64,
    day: Day,
    commitment: Option<Digest>,
    cancelled_at: Option<LeafIndex>,
}

struct_codec!(StoredHead { buyer, seller, time_ms, day, commitment, cancelled_at });

impl Orders {
    /// Brings the index up to date.
    pub(crate) fn read(node: &Node) -> Result<Self> {
        node.db().backfill(HEADS.name(), || node.db().write(SCOPE, backfill))?;
        Ok(Self { rows: Projected::read(node, &[&OrderIndex])?, today: node.today() })
    }

    pub(crate) fn index(&self) -> LedgerIndex<'_> {
        self.rows.index()
    }

    /// Returns the order that a trade step belongs to.
    pub(super) fn of_step(&self, step: TradeId) -> Result<Option<OrderHead>> {
        order_of(&self.rows, step)
    }

    /// Returns the ID of the order that a trade step belongs to.
    pub(crate) fn id_of(&self, step: TradeId) -> Result<Option<TradeId>> {
        ORDER_OF_STEP.get(&self.rows, &step)
    }

    /// Returns the member's purchases and sales whose number contains `part`.
    pub(super) fn with_number_part(&self, member: MemberId, part: &str) -> Result<Vec<OrderHead>> {
        let part = part.to_uppercase();
        let rows = BY_NUMBER.under(&self.rows, &member);
        let matching = rows.filter(|row| row.as_ref().map_or(true, |(_, number)| number.contains(&part)));
        matching.map(|row| head(&self.rows, row?.0.2)).collect()
    }

    /// Iterates over the member's purchases and sales that are older than `before`, newest first.
    pub(super) fn newest(
        &self,
        member: MemberId,
        before: Option<&OrderHead>,
    ) -> impl Iterator<Item = Result<OrderHead>> + use<'_> {
        let cursor = before.map(|head| (member, head.time_ms, head.id));
        BY_MEMBER
            .under(&self.rows, &member)
            .descending()
            .after(cursor.as_ref())
            .keys()
            .map(|key| head(&self.rows, key?.2))
    }

    /// Returns the log indexes of the returns and take-backs that `member` sent after `first`, oldest first.
    pub(super) fn returns_after(&self, member: MemberId, first: LeafIndex) -> Result<Vec<LeafIndex>> {
        RETURNS.under(&self.rows, &member).after(Some(&(member, first))).keys().map(|key| Ok(key?.1)).collect()
    }

    /// Counts the later steps of an order whose documents are missing.
    pub(super) fn missing_steps(&self, head: &OrderHead) -> Result<usize> {
        let steps = LATER_STEPS.under(&self.rows, &head.id).keys();
        steps.map(|key| MISSING.contains(&self.rows, &(head.buyer, key?.1)).map(usize::from)).sum()
    }

    /// Returns the log indexes of the member's steps whose documents are missing, newest first.
    pub(super) fn missing(&self, member: MemberId) -> Result<Vec<LeafIndex>> {
        MISSING.under(&self.rows, &member).descending().keys().map(|key| Ok(key?.1)).collect()
    }
}

/// Returns the ID of the step that cancels `order`.
///
/// The ledger has no event kind for cancellations. A cancellation is a discrepancy step with this derived ID, so the
/// other party's node recognises it without needing its document.
pub(crate) fn cancellation_id(order: TradeId) -> TradeId {
    TradeId(sha256(&[&b"medproof order cancellation"[..], &order.0].concat()).0)
}

impl OrderHead {
    pub(super) fn has_party(&self, member: MemberId) -> bool {
        self.buyer == member || self.seller == Some(member)
    }

    /// Returns the buyer and, if it is a member, the seller.
    pub(super) fn parties(&self) -> impl Iterator<Item = MemberId> + use<> {
        self.seller.into_iter().chain([self.buyer])
    }

    /// Returns the number in `document`, or else one that is derived from the order's day and ID.
    pub(super) fn number(&self, document: &OrderDocument) -> String {
        let [a, b, c, d, ..] = self.id.0;
        let generated =
            || format!("PO-{}-{}", clock::format_day(self.day).replace('-', ""), to_hex(&[a, b, c, d]).to_uppercase());
        document.number.clone().unwrap_or_else(generated)
    }

    /// Loads the document of an order between members, if this node has it.
    pub(super) fn document(&self, rows: &impl Readable) -> Result<Option<OrderDocument>> {
        let document = self.commitment.map(|commitment| documents::read(rows, &commitment)).transpose()?;
        Ok(document.flatten().as_ref().map(OrderDocument::read))
    }
}

impl Projection for OrderIndex {
    fn cursor(&self) -> Cursor {
        Cursor::new("order-cursor", SCOPE)
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        let kinds =
            [&KINDS[..], &[number::RECEIVE, number::RETURN, number::RETURN_OUTSIDE, number::TAKE_BACK]].concat();
        events_of(index, &kinds, first, limit)
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        let position = LeafIndex(position);
        let event = history::event_at(index, position)?;
        if let Some((step, commitments)) = parties::read(&event) {
            note_if_missing(tx, position, &event)?;
            return add_step(tx, position, &event, &step, commitments.first().copied());
        }
        if event.head().kind == number::RECEIVE {
            return add_receipt(tx, index, position, &event);
        }
        RETURNS.insert(tx, &(event.head().member, position), &())?;
        reopen_for_return(tx, index, position, &event)
    }
}

/// Reads the head of an order that the index has.
pub(super) fn head(rows: &impl Readable, id: TradeId) -> Result<OrderHead> {
    let StoredHead { buyer, seller, time_ms, day, commitment, cancelled_at } = HEADS.require(rows, &id)?;
    let mut head =
        OrderHead { id, buyer, seller, time_ms, day, commitment, steps: vec![id], cancelled_at, sales: Vec::new() };
    for step in LATER_STEPS.under(rows, &id).values() {
        let (id, sale) = step?;
        head.steps.push(id);
        head.sales.extend(sale.map(|(day, commitment)| SaleStep { id, day, commitment }));
    }
    Ok(head)
}

/// Adds an outside order to the index. `tx` must have the scope [`SCOPE`].
pub(super) fn add_outside(tx: &Transaction<'_>, id: TradeId, order: &OutsideOrder) -> Result {
    let stored = StoredHead {
        buyer: MemberId(order.buyer),
        seller: None,
        time_ms: order.time_ms,
        day: clock::day_of(UnixMillis(order.time_ms)),
        commitment: None,
        cancelled_at: None,
    };
    let head = add_head(tx, id, &stored)?;
    add_number(tx, &head, &order.document)
}

/// Notes that the document of the step at `position` has been stored. `tx` must have the scope [`SCOPE`].
pub(super) fn document_arrived(
    tx: &Transaction<'_>,
    parties: &[MemberId],
    position: LeafIndex,
    commitment: &Digest,
) -> Result {
    for party in parties.iter().copied() {
        let Some(id) = MISSING.get(tx, &(party, position))? else { continue };
        MISSING.remove(tx, &(party, position))?;
        let Some(head) = order_of(tx, id)? else { continue };
        if parties::is_statement(id) {
            mark_open(tx, &head, Digest(id.0))?;
            FLOW_CHANGES.insert(tx, &(head.id, None), &Digest(id.0))?;
            note_assigned(tx, &head, position, documents::read(tx, commitment)?)?;
        }
        head.document(tx)?.map_or(Ok(()), |document| add_number(tx, &head, &document))?;
    }
    Ok(())
}

/// Notes the missing documents of the steps that an earlier release has indexed. It fetched only some kinds.
pub(super) fn backfill_missing(node: &Node, orders: &Orders) -> Result {
    let index = &orders.index();
    node.db().backfill(MISSING.name(), || {
        let mut steps = index.of_kinds_since(&KINDS, LeafIndex(0), usize::MAX)?.into_iter();
        node.db().write(SCOPE, |tx| steps.try_for_each(|at| note_if_missing(tx, at, &history::event_at(index, at)?)))
    })
}

fn note_if_missing(tx: &Transaction<'_>, position: LeafIndex, event: &Event) -> Result {
    if let Some((step, commitments)) = parties::read(event)
        && let Some(commitment) = commitments.first()
        && documents::read(tx, commitment)?.is_none()
    {
        for party in [event.head().member, step.counterparty] {
            MISSING.insert(tx, &(party, position), &step.trade)?;
        }
    }
    Ok(())
}

/// Adds what an earlier release has stored: outside orders, and returns that may have reopened any order.
fn backfill(tx: &Transaction<'_>) -> Result {
    OUTSIDE_ORDERS.all(tx).try_for_each(|row| row.and_then(|(id, order)| add_outside(tx, id, &order)))?;
    HEADS.all(tx).keys().try_for_each(|id| mark_open(tx, &head(tx, id?)?, Digest::ZERO))
}

/// Finds an order by the ID of one of its steps, or the member's purchases and sales with a number.
pub(super) fn named(rows: &impl Readable, member: MemberId, name: &str) -> Result<Vec<OrderHead>> {
    if let Some(step) = from_hex(name.trim()).map(TradeId) {
        return order_of(rows, step).map(Vec::from_iter);
    }
    let digest = sha256(name.trim().to_uppercase().as_bytes());
    BY_NUMBER.under(rows, &(member, digest)).keys().map(|key| head(rows, key?.2)).collect()
}

pub(super) fn order_of(rows: &impl Readable, step: TradeId) -> Result<Option<OrderHead>> {
    ORDER_OF_STEP.get(rows, &step)?.map(|id| head(rows, id)).transpose()
}

fn add_step(
    tx: &Transaction<'_>,
    position: LeafIndex,
    event: &Event,
    step: &TradeStep,
    commitment: Option<Digest>,
) -> Result {
    let header = event.head();
    let parties = [header.member, step.counterparty];
    let document = commitment.map(|commitment| documents::read(tx, &commitment)).transpose()?.flatten();
    let order = step.follows.map(|follows| order_of(tx, follows)).transpose()?.flatten();
    match order.filter(|head| parties.iter().all(|party| head.has_party(*party))) {
        Some(head) if step.trade == cancellation_id(head.id) => {
            let mut stored = HEADS.require(tx, &head.id)?;
            stored.cancelled_at.get_or_insert(position);
            HEADS.insert(tx, &head.id, &stored)
        }
        // The first use of an ID counts, so that nobody can take over another order's steps.
        _ if ORDER_OF_STEP.contains(tx, &step.trade)? => Ok(()),
        _ if header.kind == number::ORDER => {
            let stored = StoredHead {
                buyer: header.member,
                seller: Some(step.counterparty),
                time_ms: header.time.0,
                day: header.day,
                commitment,
                cancelled_at: None,
            };
            let head = add_head(tx, step.trade, &stored)?;
            document.iter().try_for_each(|document| add_number(tx, &head, &OrderDocument::read(document)))
        }
        // A despatch advice from the buyer announces a return, not a delivery of the order.
        Some(head) if header.kind != number::DESPATCH_ADVICE || head.seller == Some(header.member) => {
            note_assigned(tx, &head, position, document.filter(|_| parties::is_statement(step.trade)))?;
            let is_sale = header.kind == number::SALE && head.seller == Some(header.member);
            let sale = commitment.filter(|_| is_sale).map(|commitment| (header.day, commitment));
            LATER_STEPS.insert(tx, &(head.id, position), &(step.trade, sale))?;
            ORDER_OF_STEP.insert(tx, &step.trade, &head.id)
        }
        _ => Ok(()),
    }
}

/// Notes the receipts that the statement `at` puts on its order or takes off, so that the seller finds them.
fn note_assigned(tx: &Transaction<'_>, head: &OrderHead, at: LeafIndex, statement: Option<Value>) -> Result {
    let bookings = statement.and_then(|it| Vec::<Booking>::deserialize(it.get("bookings")?).ok());
    let Some((seller, bookings)) = head.seller.zip(bookings) else { return Ok(()) };
    for receipt in bookings.into_iter().flat_map(|it| it.assigned).map(|it| LeafIndex(it.receipt)).filter(|it| *it < at)
    {
        ASSIGNED.insert(tx, &(receipt, head.id), &())?;
        REASSIGNMENTS.insert(tx, &(seller, at, receipt), &())?;
    }
    Ok(())
}

/// Notes a receipt that names an order, unless all its shipments do so too.
fn add_receipt(tx: &Transaction<'_>, index: &LedgerIndex<'_>, at: LeafIndex, event: &Event) -> Result {
    let act @ Act::Receive(Receive { trade: Some(step), .. }) = &history::act_of(event)? else { return Ok(()) };
    let Some(seller) = order_of(tx, *step)?.and_then(|head| head.seller) else { return Ok(()) };
    for shipment in history::last_journeys(index, &affected_by(act), at)? {
        if let Act::Ship(ship) = history::act_at(index, shipment)?
            && !ship.trade.map_or(Ok(false), |step| ORDER_OF_STEP.contains(tx, &step))?
        {
            return REASSIGNMENTS.insert(tx, &(seller, at, at), &());
        }
    }
    Ok(())
}

fn add_head(tx: &Transaction<'_>, id: TradeId, stored: &StoredHead) -> Result<OrderHead> {
    HEADS.insert(tx, &id, stored)?;
    ORDER_OF_STEP.insert(tx, &id, &id)?;
    let head = head(tx, id)?;
    head.parties().try_for_each(|party| BY_MEMBER.insert(tx, &(party, head.time_ms, id), &()))?;
    mark_open(tx, &head, Digest::ZERO)?;
    Ok(head)
}

fn add_number(tx: &Transaction<'_>, head: &OrderHead, document: &OrderDocument) -> Result {
    let number = head.number(document).to_uppercase();
    head.parties().try_for_each(|party| BY_NUMBER.insert(tx, &(party, sha256(number.as_bytes()), head.id), &number))
}

/// Marks an order as possibly open. Each cause adds its own mark, so that a list cannot remove one that it has not seen.
pub(super) fn mark_open(tx: &Transaction<'_>, head: &OrderHead, cause: Digest) -> Result {
    head.parties().try_for_each(|party| OPEN_MARKS.insert(tx, &(party, head.time_ms, head.id, cause), &()))
}

/// Marks the closed orders whose packs `event` returns or takes back.
fn reopen_for_return(tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: LeafIndex, event: &Event) -> Result {
    let buyer = event.head().member;
    if CLOSED_PACKS.under(tx, &buyer).first()?.is_none() {
        return Ok(());
    }
    let mut ids = BTreeSet::new();
    for pack in history::packs_at(index, affected_by(&history::act_of(event)?), position)? {
        for key in CLOSED_PACKS.under(tx, &(buyer, pack)).keys() {
            ids.insert(key?.2);
        }
    }
    ids.into_iter().try_for_each(|id| mark_open(tx, &head(tx, id)?, event.head().id()))
}

/// The scope in which the index and the outside orders change.
pub(crate) const SCOPE: &str = "orders";

const HEADS: Table<TradeId, StoredHead> = Table::new("order-head");

/// A step's ID and, for a `sale`, its day and the commitment to its document.
type LaterStep = (TradeId, Option<(Day, Digest)>);

/// The steps that follow each order, by log index.
pub(super) const LATER_STEPS: Table<(TradeId, LeafIndex), LaterStep> = Table::new("order-step");
const ORDER_OF_STEP: Table<TradeId, TradeId> = Table::new("order-of-step");

/// Each member's purchases and sales, by time.
const BY_MEMBER: Table<(MemberId, u64, TradeId), ()> = Table::new("order-by-member");

/// Each member's order numbers in upper case, by their digests.
const BY_NUMBER: Table<(MemberId, Digest, TradeId), String> = Table::new("order-by-number");

/// The marks of the orders that may be open, by party, the order's time and ID, and cause.
pub(super) const OPEN_MARKS: Table<(MemberId, u64, TradeId, Digest), ()> = Table::new("order-open");

/// The packs of closed orders, by buyer.
pub(super) const CLOSED_PACKS: Table<(MemberId, PackId, TradeId), ()> = Table::new("order-closed-pack");

/// The log indexes of returns and take-backs, by sender.
pub(super) const RETURNS: Table<(MemberId, LeafIndex), ()> = Table::new("order-return");

/// For each party, the steps whose documents this node lacks, each with its own or its order's ID.
const MISSING: Table<(MemberId, LeafIndex), TradeId> = Table::new("order-missing-document");

/// The orders whose batches must be compared again, each with the ID of its newest change. The member has changed its own
/// figures, in its own scope. Without one, the other party's have arrived.
pub(crate) const FLOW_CHANGES: Table<(TradeId, Option<MemberId>), Digest> = Table::new("order-flow-change");
