//! Facts about past events that the newest state no longer shows, reconstructed from custody chains.

use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    custody::CustodyStep,
    event::{Event, EventKind},
    header::UnixMillis,
    identity::{Lot, PackId, ProductCode},
    leaf,
    leaf::{Leaf, ParentUnitId, PriorState, State},
    log::LeafIndex,
    state::Path,
};
use medproof_ledger::{
    index::{
        LedgerIndex, StockStatus,
        project::{pack_stock_status, unit_stock_status},
    },
    items::{self, CanonicalItem},
};
use medproof_rules::{
    ItemId,
    body::{Act, EventBody, number},
    kind::KINDS,
};
use std::collections::BTreeSet;

/// Returns the event at `position`, which the index has listed.
pub fn event_at(index: &LedgerIndex<'_>, position: LeafIndex) -> Result<Event> {
    index.event(position)?.ok_or_else(damaged)
}

/// Decodes the action of an event from the log.
pub fn act_of(event: &Event) -> Result<Act> {
    Ok(body_of(event)?.act)
}

/// Returns the body of the event at `position`, which also has its request's ID.
pub fn body_at(index: &LedgerIndex<'_>, position: LeafIndex) -> Result<EventBody> {
    body_of(&event_at(index, position)?)
}

fn body_of(event: &Event) -> Result<EventBody> {
    EventBody::decode(event.head().kind, event.body()).map_err(|cause| damaged().with_source(cause))
}

/// Returns the action of the event at `position`.
pub fn act_at(index: &LedgerIndex<'_>, position: LeafIndex) -> Result<Act> {
    act_of(&event_at(index, position)?)
}

/// Returns the product that an action names, with its lot if it names one.
pub fn product_and_lot(act: &Act) -> Option<(&ProductCode, Option<&Lot>)> {
    Some(match act {
        Act::ProductRegister(fields) => (&fields.product, None),
        Act::ProductChange(fields) => (&fields.product, None),
        Act::ProductWithdraw(fields) | Act::ProductRecall(fields) => (&fields.product, None),
        Act::ProductLift(fields) => (&fields.product, None),
        Act::ProductAlias(fields) => (&fields.canonical, None),
        Act::ProductRecallReason(fields) => (&fields.measure.product, None),
        Act::ProductRecord(fields) | Act::ProductTakeOver(fields) => (&fields.product, None),
        Act::ProductConsent(fields) => (&fields.product, None),
        Act::RecallClose(fields) => (&fields.product, fields.lot.as_ref()),
        Act::ProductGiveUp(fields) => (&fields.product, fields.lot.as_ref()),
        Act::ProductDispute(fields) => (&fields.product, fields.info.is_none().then_some(&fields.lot)),
        Act::LotReport(fields) => (&fields.product, Some(&fields.lot)),
        Act::LeafletFile(fields) => (&fields.product, None),
        Act::LeafletPublish(fields) => (&fields.product, None),
        Act::LeafletWithdraw(fields) => (&fields.product, None),
        Act::LotRelease(fields) | Act::LotRecord(fields) => (&fields.product, Some(&fields.lot)),
        Act::LotQuarantine(fields)
        | Act::LotReleaseQuarantine(fields)
        | Act::LotLock(fields)
        | Act::LotUnlock(fields)
        | Act::LotReportWithdraw(fields)
        | Act::LotReportDismiss(fields)
        | Act::LotLift(fields) => (&fields.product, Some(&fields.lot)),
        Act::LotWithdraw(fields) | Act::LotRecall(fields) => (&fields.product, Some(&fields.lot)),
        Act::LotRecallReason(fields) => (&fields.measure.product, Some(&fields.measure.lot)),
        Act::LotCorrect(fields) => (&fields.product, Some(&fields.lot)),
        Act::PackRegister(fields) | Act::PackRecord(fields) => (&fields.product, Some(&fields.lot)),
        _ => return None,
    })
}

/// Returns the kinds of events that change products and lots. Leaflets are not included.
pub fn goods_kinds() -> Vec<EventKind> {
    let range = number::PRODUCT_REGISTER..number::PACK_REGISTER;
    let leaflets = number::LEAFLET_FILE..=number::LEAFLET_WITHDRAW;
    KINDS.iter().map(|kind| kind.number).filter(|kind| range.contains(kind) && !leaflets.contains(kind)).collect()
}

/// Returns the log indexes of up to `limit` events from `first` on that have a contract's run.
pub fn events_with_runs(index: &LedgerIndex<'_>, mut first: u64, limit: usize) -> Result<Vec<u64>> {
    let mut events = Vec::new();
    while events.len() < limit {
        let runs = index.runs_since(LeafIndex(first), limit - events.len())?;
        let Some(last) = runs.last() else { break };
        first = last.index.0 + 1;
        events.extend(runs.iter().map(|run| run.index.0));
        events.dedup();
    }
    Ok(events)
}

/// Returns the time of the block that contains the event at `position`.
pub fn block_time(index: &LedgerIndex<'_>, position: LeafIndex) -> Result<UnixMillis> {
    let height = index.view().height_of(position)?.ok_or_else(damaged)?;
    Ok(index.view().header(height)?.ok_or_else(damaged)?.time())
}

/// Returns the packs that `items` stood for just before the event at `position`. A case or pallet stands for its
/// contents at that time, without those that had been reported stolen or lost.
pub fn packs_at(index: &LedgerIndex<'_>, mut items: Vec<CanonicalItem>, position: LeafIndex) -> Result<Vec<PackId>> {
    let mut packs = Vec::new();
    while let Some(item) = items.pop() {
        match item {
            CanonicalItem::Pack(pack) => packs.push(pack),
            CanonicalItem::Unit(unit) => {
                for child in children_at(index, unit, position)? {
                    if !was_lost(index, &child, position)? {
                        items.push(child);
                    }
                }
            }
        }
    }
    Ok(packs)
}

/// Returns the batch under which the event at `position` booked a pack. It may have been corrected since.
pub fn lot_at(index: &LedgerIndex<'_>, pack: &PackId, position: u64) -> Result<Option<Lot>> {
    let steps = index.custody(&index.paths().pack(pack))?;
    let is_corrected = steps.iter().any(|(at, step)| at.0 > position && step.entry().kind == number::PACK_LOT_CORRECT);
    if !is_corrected {
        return Ok(index.item(&index.paths().pack(pack))?.and_then(|row| row.lot));
    }
    let names_lot = |kind| matches!(kind, number::PACK_RECORD | number::PACK_LOT_CORRECT);
    let last = steps.iter().rfind(|(at, step)| at.0 < position && names_lot(step.entry().kind));
    Ok(match last.map(|(at, _)| act_at(index, *at)).transpose()? {
        Some(Act::PackRecord(fields)) => Some(fields.lot),
        Some(Act::PackLotCorrect(fields)) => Some(fields.lot),
        _ => None,
    })
}

/// Lists the single packs that an action names.
pub fn packs_of(act: &Act) -> Vec<PackId> {
    let pack = |item| if let CanonicalItem::Pack(pack) = item { Some(pack) } else { None };
    items::affected_by(act).into_iter().filter_map(pack).collect()
}

/// Returns true if the return at `position` put `item` into the consignee's stock without a receipt. The rules do so
/// for opened and quarantined goods, which cannot be in transit.
///
/// The item's state at that time is gone, so this looks at what happened to it next, and else at its earlier events.
pub fn arrived_with_return(index: &LedgerIndex<'_>, item: &CanonicalItem, position: LeafIndex) -> Result<bool> {
    let path = item.path(&index.paths());
    let steps = index.custody(&path)?;
    let earlier = || steps.iter().filter(|(at, _)| *at < position).map(|(_, step)| step.entry().kind);
    for (_, step) in steps.iter().filter(|(at, _)| *at > position) {
        match step.entry().kind {
            number::RETURN | number::RECEIVE | number::STOLEN | number::LOST if is_opened_or_quarantined(earlier()) => {
                return Ok(true);
            }
            number::LOCK | number::UNLOCK | number::QUARANTINE | number::RELEASE | number::READING | number::RETURN => {
            }
            number::RECEIVE | number::SHIP_CANCEL | number::STOLEN | number::LOST => return Ok(false),
            _ => return Ok(true),
        }
    }
    Ok(match index.leaf(&path)? {
        Some(Leaf::Pack(pack)) => pack_stock_status(&pack) == StockStatus::Held,
        Some(Leaf::Unit(unit)) => unit_stock_status(&unit) == StockStatus::Held,
        _ => false,
    })
}

/// Returns true if these events of an item leave it opened, or quarantined at its holder.
fn is_opened_or_quarantined(kinds: impl Iterator<Item = EventKind>) -> bool {
    let [mut is_opened, mut was_opened, mut is_quarantined, mut is_in_transit] = [false; 4];
    for kind in kinds {
        match kind {
            number::DISPENSE | number::DISPENSE_PARTLY | number::DISPENSE_RETURN | number::WRITE_OFF_PARTLY => {
                was_opened = std::mem::replace(&mut is_opened, true);
            }
            number::UNDO => is_opened = was_opened,
            number::QUARANTINE | number::RELEASE => is_quarantined = kind == number::QUARANTINE,
            number::RECEIVE | number::SHIP_CANCEL | number::PACK_RECORD => is_in_transit = false,
            _ => is_in_transit |= is_sending(kind) && !is_quarantined,
        }
    }
    is_opened || (is_quarantined && !is_in_transit)
}

/// Returns the log index and the kind of the last event before `end` that sent the item away.
pub fn last_journey(index: &LedgerIndex<'_>, item: &Path, end: LeafIndex) -> Result<Option<(LeafIndex, EventKind)>> {
    let steps = index.custody(item)?;
    let mut kinds = steps.iter().filter(|(at, _)| at.0 < end.0).map(|(at, step)| (*at, step.entry().kind));
    Ok(kinds.rfind(|(_, kind)| is_sending(*kind)))
}

/// Returns the log indexes that [`last_journey`] finds for several items.
pub fn last_journeys(index: &LedgerIndex<'_>, items: &[CanonicalItem], end: LeafIndex) -> Result<BTreeSet<LeafIndex>> {
    let last = |item: &CanonicalItem| last_journey(index, &item.path(&index.paths()), end).transpose();
    items.iter().filter_map(last).map(|found| Ok(found?.0)).collect()
}

/// Returns true for the kinds with which a holder sends goods away.
pub const fn is_sending(kind: EventKind) -> bool {
    matches!(kind, number::SHIP | number::SHIP_OUTSIDE | number::RETURN | number::RETURN_OUTSIDE)
}

/// Returns true if the item's last journey before `end` was a return to a member.
pub fn is_returned(index: &LedgerIndex<'_>, item: &Path, end: LeafIndex) -> Result<bool> {
    Ok(last_journey(index, item, end)?.is_some_and(|(_, kind)| kind == number::RETURN))
}

/// Lists the log indexes of the receipts with which a pack has come back into the network, oldest first.
pub fn receipts_from_outside(index: &LedgerIndex<'_>, pack: &Path) -> Result<Vec<LeafIndex>> {
    let mut receipts = Vec::new();
    let mut is_outside = false;
    for (at, step) in index.custody(pack)? {
        let kind = step.entry().kind;
        if kind == number::RECEIVE && (is_outside || is_from_outside_case(index, &step)?) {
            receipts.push(at);
        }
        if is_sending(kind) || matches!(kind, number::RECEIVE | number::SHIP_CANCEL | number::PACK_RECORD) {
            is_outside = matches!(kind, number::SHIP_OUTSIDE | number::RETURN_OUTSIDE);
        }
    }
    Ok(receipts)
}

fn is_from_outside_case(index: &LedgerIndex<'_>, step: &CustodyStep) -> Result<bool> {
    let CustodyStep::Unit(case, ..) = step else { return Ok(false) };
    Ok(last_journey(index, case, LeafIndex(u64::MAX))?.is_some_and(|(_, kind)| kind == number::SHIP_OUTSIDE))
}

/// Returns the state that a pack has once its holds are lifted.
pub fn state_without_holds(pack: &leaf::Pack) -> Option<State> {
    if let Some(PriorState::Held { state, .. }) = pack.prior { state.known() } else { pack.state.known() }
}

/// Replays the packing and unpacking of `unit` up to `position`.
fn children_at(index: &LedgerIndex<'_>, unit: ParentUnitId, position: LeafIndex) -> Result<Vec<CanonicalItem>> {
    let mut children = BTreeSet::new();
    for (at, step) in index.custody(&index.paths().unit(unit))? {
        let is_packing = matches!(step.entry().kind, number::AGGREGATE | number::DISAGGREGATE | number::DISSOLVE);
        if at.0 >= position.0 || !is_packing {
            continue;
        }
        let act = act_at(index, at)?;
        let named = items::affected_by(&act).into_iter().map(|item| match item {
            CanonicalItem::Pack(pack) => ItemId::Pack(pack),
            CanonicalItem::Unit(unit) => ItemId::Unit(unit),
        });
        match &act {
            Act::Aggregate(packing) if packing.unit == unit => children.extend(named),
            Act::Disaggregate(unpacking) if unpacking.unit == unit => {
                for child in named {
                    children.remove(&child);
                }
            }
            Act::Dissolve(inner) => {
                children.remove(&ItemId::Unit(inner.unit));
            }
            _ => {}
        }
    }
    let canonical = |child| match child {
        ItemId::Pack(pack) => CanonicalItem::Pack(pack),
        ItemId::Unit(unit) => CanonicalItem::Unit(unit),
    };
    Ok(children.into_iter().map(canonical).collect())
}

/// Returns true if `item` was reported stolen or lost before `position`. That state is final, so the report is its last event.
fn was_lost(index: &LedgerIndex<'_>, item: &CanonicalItem, position: LeafIndex) -> Result<bool> {
    let path = item.path(&index.paths());
    let state = match index.leaf(&path)? {
        Some(Leaf::Pack(pack)) => pack.state.known(),
        Some(Leaf::Unit(unit)) => unit.state.known(),
        _ => None,
    };
    let is_earlier_report = |(at, step): &(LeafIndex, CustodyStep)| {
        at.0 < position.0 && matches!(step.entry().kind, number::STOLEN | number::LOST)
    };
    Ok(matches!(state, Some(State::Stolen | State::Destroyed))
        && index.custody(&path)?.last().is_some_and(is_earlier_report))
}

fn damaged() -> NodeError {
    NodeError::new(Code::NodeIndex).with("table", "event")
}
