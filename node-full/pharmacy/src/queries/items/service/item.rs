//! The details of a scanned pack, case or pallet.

use super::{Viewer, journey::Journey, kind_name};
use crate::{
    domain::{
        pack_history, scanned,
        scanned::printed_data_mismatch,
        stock::inventory::service::book::{Location, StockBook},
    },
    queries::items::types::{AllowedItemAction, BatchQuantity, ItemAction, ItemDetails, ItemSummary, UnitContentsView},
    workflows::{
        dispensing::service::{batch_correction, has_reversible},
        goods_in::service::receipts,
        packs::service::{allowed, allowed::Trial, units},
    },
};
use medproof_basics::{code::Code, error};
use medproof_core::{
    event::EventKind,
    identity::PackId,
    leaf::{Leaf, ParentUnitId, UnitLocation},
};
use medproof_ledger::{
    index::{StockStatus, project::unit_stock_status},
    items::{self, CanonicalItem},
};
use medproof_platform::{
    api::problem::Problem,
    permission::{CORRECT_BATCH, UNDO_DISPENSING},
    submit::unpacking::enclosing,
};
use medproof_rules::{
    ItemId,
    body::{Capacity, number},
};

/// Describes the item that `code` names.
pub fn details(viewer: &Viewer<'_>, code: &str) -> Result<ItemDetails, Problem> {
    let index = viewer.index();
    let (subject, reading) = scanned::read(&index, code)?;
    let found = items::resolve(&index, Capacity::Issuer, &[subject])?.found.pop();
    let item = found.ok_or_else(|| Problem::new(Code::NodeIndex))??;
    let (holder, journey) = (viewer.holder(&item)?, Journey::read(viewer, &item)?);
    let status = status(viewer, &item)?;
    let own_status = (holder == viewer.member()).then_some(status);
    let is_on_hand = own_status == Some(StockStatus::Held);
    let location = if is_on_hand { location(viewer, &item)? } else { Location::STORE };
    let (units_left, contents, mismatch) = match &item {
        CanonicalItem::Pack(pack) => (index.quantity_left(pack)?, None, printed_data_mismatch(&index, &reading)?),
        CanonicalItem::Unit(unit) if status != StockStatus::Out && journey.knows(holder) => {
            (None, Some(contents(viewer, *unit)?), None)
        }
        CanonicalItem::Unit(_) => (None, None, None),
    };
    // The rules also accept a second receipt and a second put-away, which change nothing.
    let has_effect = |action| match action {
        ItemAction::Receive => status == StockStatus::InTransit,
        ItemAction::PutAway => location != Location::STORE,
        _ => true,
    };
    let mut actions = Vec::new();
    for (action, kind) in ACTIONS.into_iter().filter(|(action, _)| has_effect(*action)) {
        actions.extend(try_action(viewer, (&item, code), action, kind)?);
    }
    let pack = if let CanonicalItem::Pack(pack) = &item { Some(pack) } else { None };
    Ok(ItemDetails {
        item: ItemSummary { ward: viewer.ward(location), ..viewer.item_with_batch(&item)? },
        units_left,
        quantity_left: pack
            .filter(|_| units_left.is_some())
            .map(|pack| pack_history::quantity_left(&index, viewer.member(), pack))
            .transpose()?,
        receipt: pack.map(|pack| receipts::of_pack(&viewer.view, viewer.member(), pack)).transpose()?.flatten(),
        can_correct_batch: match pack {
            Some(pack) if reading.lot.is_none() && viewer.has(CORRECT_BATCH) => {
                allowed::is_accepted(batch_correction::check(viewer.submitter.node, &viewer.call, pack).map(drop))?
            }
            _ => false,
        },
        holder: journey.name(holder)?,
        is_on_hand,
        inside: enclosing(&index, &item)?.iter().map(|unit| unit.id.sscc.digits()).collect(),
        contents,
        mismatch: mismatch.map(|rule| rule.code().to_owned()),
        waiting: viewer.submitter.outbox.waiting(&item)?.map(kind_name),
        history: journey.entries(holder)?,
        actions,
    })
}

/// Returns the action with its parameters, if the caller may take it.
fn try_action(
    viewer: &Viewer<'_>,
    (item, code): (&CanonicalItem, &str),
    action: ItemAction,
    kind: EventKind,
) -> Result<Option<AllowedItemAction>, Problem> {
    let (node, plain) = (viewer.submitter, AllowedItemAction { action, capacity: None, kind: None });
    let trial = match (action, item) {
        (ItemAction::UndoDispensing, CanonicalItem::Pack(pack)) if viewer.has(UNDO_DISPENSING) => {
            return Ok(has_reversible(node, &viewer.call, pack)?.then_some(plain));
        }
        (ItemAction::Unpack, CanonicalItem::Unit(unit)) if viewer.may_record(kind) => {
            let act = units::unpacking(node.node, &unit.sscc.digits(), &[]);
            return Ok(allowed::is_accepted(act.and_then(|act| viewer.call.check(node.node, act)))?.then_some(plain));
        }
        (ItemAction::UndoDispensing | ItemAction::Unpack, _) => return Ok(None),
        (ItemAction::Undo, _) => Trial { kind: number::UNDO, undone: Some(kind) },
        _ => Trial { kind, undone: None },
    };
    if !viewer.may_record(trial.kind) {
        return Ok(None);
    }
    let capacity = allowed::capacity_for(node, viewer.call, trial, code)?;
    let undone = trial.undone.map(|kind| kind.0);
    Ok(capacity.map(|name| AllowedItemAction { capacity: Some(name.to_owned()), kind: undone, ..plain }))
}

/// Returns the item's stock status, taking the units around it into account. An emptied case counts as out.
fn status(viewer: &Viewer<'_>, item: &CanonicalItem) -> error::Result<StockStatus> {
    let index = viewer.index();
    let path = item.path(&index.paths());
    Ok(match index.leaf(&path)? {
        Some(Leaf::Pack(pack)) => index.pack_standing(&path, &pack)?.status,
        Some(Leaf::Unit(unit)) if !matches!(unit.place, UnitLocation::Dissolved(_)) => {
            let around = enclosing(&index, item)?;
            around.iter().map(|outer| unit_stock_status(&outer.leaf)).fold(unit_stock_status(&unit), Ord::max)
        }
        _ => StockStatus::Out,
    })
}

/// Returns the location of an item on hand. The stock book lists only packs, so a unit is where its packs are.
fn location(viewer: &Viewer<'_>, item: &CanonicalItem) -> error::Result<Location> {
    let Some(pack) = any_pack(viewer, item.clone())? else { return Ok(Location::STORE) };
    let booked = StockBook::open(viewer.submitter.node, viewer.member())?.pack(&pack)?;
    Ok(booked.map_or(Location::STORE, |booked| booked.location))
}

fn any_pack(viewer: &Viewer<'_>, mut item: CanonicalItem) -> error::Result<Option<PackId>> {
    loop {
        match item {
            CanonicalItem::Pack(pack) => return Ok(Some(pack)),
            CanonicalItem::Unit(unit) => match viewer.index().children(unit)?.pop() {
                Some(child) => item = canonical(child.name),
                None => return Ok(None),
            },
        }
    }
}

fn contents(viewer: &Viewer<'_>, unit: ParentUnitId) -> error::Result<UnitContentsView> {
    let index = viewer.index();
    let mut batches = Vec::new();
    for (product, lot, packs) in index.contents(unit)? {
        batches.push(BatchQuantity { batch: viewer.batch(&product, &lot)?, packs: Some(packs.into()) });
    }
    let mut children: Vec<ItemId> = index.children(unit)?.into_iter().map(|child| child.name).collect();
    children.sort();
    let total = children.len();
    let items = children.into_iter().take(MAX_CHILDREN).map(|child| viewer.item_with_batch(&canonical(child)));
    Ok(UnitContentsView { batches, items: items.collect::<error::Result<_>>()?, total })
}

fn canonical(item: ItemId) -> CanonicalItem {
    match item {
        ItemId::Pack(pack) => CanonicalItem::Pack(pack),
        ItemId::Unit(unit) => CanonicalItem::Unit(unit),
    }
}

/// Each action with the kind of event that it records, or for an undo the kind that it reverses. The most likely next
/// step comes first.
const ACTIONS: [(ItemAction, EventKind); 24] = [
    (ItemAction::Receive, number::RECEIVE),
    (ItemAction::Dispense, number::DISPENSE),
    (ItemAction::DispensePartly, number::DISPENSE_PARTLY),
    (ItemAction::UndoDispensing, number::UNDO),
    (ItemAction::Release, number::RELEASE),
    (ItemAction::Unlock, number::UNLOCK),
    (ItemAction::WardIssue, number::WARD_ISSUE),
    (ItemAction::PutAway, number::PUT_AWAY),
    (ItemAction::Unpack, number::DISSOLVE),
    (ItemAction::Quarantine, number::QUARANTINE),
    (ItemAction::Lock, number::LOCK),
    (ItemAction::Ship, number::SHIP),
    (ItemAction::ShipOutside, number::SHIP_OUTSIDE),
    (ItemAction::ShipCancel, number::SHIP_CANCEL),
    (ItemAction::Return, number::RETURN),
    (ItemAction::ReturnOutside, number::RETURN_OUTSIDE),
    (ItemAction::Sample, number::SAMPLE),
    (ItemAction::Export, number::EXPORT),
    (ItemAction::Undo, number::SAMPLE),
    (ItemAction::Undo, number::EXPORT),
    (ItemAction::TakeBack, number::TAKE_BACK),
    (ItemAction::WriteOffPartly, number::WRITE_OFF_PARTLY),
    (ItemAction::Stolen, number::STOLEN),
    (ItemAction::Destroy, number::DESTROY),
];

/// Maximum number of a unit's children in a response.
const MAX_CHILDREN: usize = 200;
