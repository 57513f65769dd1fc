//! Puts a member's packs on an order after their receipt, by their codes.

use crate::{
    domain::{
        prices::{
            Price,
            costs::{AMENDMENTS, Amendment, RECEIPT_COSTS, event_receipt},
        },
        scanned, settings,
        stock::notes::{CORRECTED_ORDERS, MovementNote},
        trade::{
            service::orders::{self, ReceivedPacks, receipts::Purchase},
            types::orders::{OrderAssignment, PurchaseOrder},
        },
    },
    workflows::recalls::service::journeys::Journeys,
};
use medproof_basics::db::Transaction;
use medproof_core::{hash::Digest, identity::MemberId, log::LeafIndex};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, CanonicalItem, ItemReference},
    local_changes::LocalChange,
    node::Node,
};
use medproof_platform::{
    api::{invalid, problem::Problem},
    history,
};
use medproof_rules::body::{Capacity, number};
use std::collections::BTreeSet;

/// Puts packs on the order with this number or ID, or takes them off again. They get the order's price as their cost.
pub fn assign(node: &Node, member: MemberId, name: &str, request: &OrderAssignment) -> Result<PurchaseOrder, Problem> {
    let purchase = Purchase::find(node, member, name)?;
    let view = node.view();
    let index = &LedgerIndex::new(&view);
    let named = named_packs(index, member, &request.codes)?;
    let events = BTreeSet::from_iter(named.iter().map(|(at, _)| *at));
    let (min_packs, packs) = if request.only { (named.len(), named) } else { (1, packs_of(index, &events)?) };
    node.db().write(member, |tx| {
        for at in &events {
            let order =
                goods_receipt_of(index, member, *at)?.map_or(Ok(None), |id| CORRECTED_ORDERS.get(tx, &(member, id)))?;
            if let Some(order) = order.filter(|it| !it.is_empty()) {
                return Err(invalid::value("codes", &order, "invalid.order-assign-receipt"));
            }
        }
        if request.undo {
            let is_done = purchase.unassign(tx, &packs)? >= min_packs;
            return is_done.then_some(()).ok_or_else(|| purchase.refusal("invalid.order-unassign"));
        }
        if purchase.assign(tx, &packs, request.override_reason.as_deref())? < min_packs {
            return Err(purchase.refusal("invalid.order-assign"));
        }
        events.iter().try_for_each(|at| save_costs((node, tx), member, &purchase, *at))
    })?;
    node.local_changes().note(member, LocalChange::Orders);
    orders::show(node, member, name)
}

/// Lists all packs that the `events` have received.
pub(super) fn packs_of(index: &LedgerIndex<'_>, events: &BTreeSet<LeafIndex>) -> Result<ReceivedPacks, Problem> {
    let mut packs = ReceivedPacks::new();
    for at in events.iter().copied() {
        let items = items::affected_by(&history::act_at(index, at)?);
        packs.extend(history::packs_at(index, items, at)?.into_iter().map(|pack| (at, pack)));
    }
    Ok(packs)
}

/// Returns the ID of the member's goods receipt that has sent the event `at`.
pub(super) fn goods_receipt_of(
    index: &LedgerIndex<'_>,
    member: MemberId,
    at: LeafIndex,
) -> Result<Option<Digest>, Problem> {
    let note = MovementNote::find(index.view(), member, &history::body_at(index, at)?.idempotency)?;
    Ok(if let Some(MovementNote::Receipt(_, id)) = note { Some(Digest(id)) } else { None })
}

/// Finds the member's last receipt of each pack or case, other than of a return. A case stands for the packs that it had then.
fn named_packs(index: &LedgerIndex<'_>, member: MemberId, codes: &[String]) -> Result<ReceivedPacks, Problem> {
    if !(1..=MAX_CODES).contains(&codes.len()) {
        return Err(invalid::parameter("codes").because("invalid.stock-lines").with("max", MAX_CODES));
    }
    let mut journeys = Journeys::new(index);
    let mut packs = ReceivedPacks::new();
    for code in codes {
        let unknown = || invalid::value("codes", code, "invalid.order-assign-pack");
        let item = match scanned::subject(index, code).map_err(|_| unknown())? {
            ItemReference::Pack(pack) => index.canonical_pack(&pack)?.map(CanonicalItem::Pack),
            case => items::resolve(index, Capacity::Holder, &[case])?.found.pop().and_then(Result::ok),
        };
        let item = item.ok_or_else(unknown)?;
        let mut last = None;
        let mut is_return = false;
        for (at, kind) in journeys.events(&item.path(&index.paths()))? {
            if history::is_sending(kind) {
                is_return = kind == number::RETURN;
            } else if kind == number::RECEIVE && !is_return && index.sender(kind, at)? == member {
                last = Some(at);
            }
        }
        let at = last.ok_or_else(unknown)?;
        packs.extend(history::packs_at(index, vec![item], at)?.into_iter().map(|pack| (at, pack)));
    }
    Ok(packs)
}

/// Gives the batches of the receipt `at` their orders' prices, unless staff have entered one with the goods.
fn save_costs(
    (node, tx): (&Node, &Transaction<'_>),
    member: MemberId,
    purchase: &Purchase,
    at: LeafIndex,
) -> Result<(), Problem> {
    let view = node.view();
    let index = &LedgerIndex::new(&view);
    let currency = settings::read(tx, member)?.currency;
    let id = goods_receipt_of(index, member, at)?.unwrap_or_else(|| event_receipt(at));
    let received_ms = history::block_time(index, at)?.0;
    for ((product, lot), cost) in purchase.batch_costs(tx, &BTreeSet::from([at]), &currency)? {
        if !RECEIPT_COSTS.contains(tx, &(member, id, product.clone()))? {
            let amendment = Amendment { received_ms, price: Some(Price::new(cost, &currency, None)) };
            AMENDMENTS.insert(tx, &(member, product, (node.clock().now(), 0), id, lot), &amendment)?;
        }
    }
    Ok(())
}

const MAX_CODES: usize = 1_000;
