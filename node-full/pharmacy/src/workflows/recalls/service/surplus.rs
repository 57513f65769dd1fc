//! Finds the returned goods that went to a supplier outside the network.
//!
//! Surplus from before the recall may have been sold again, so it is not collected. Nor are a member's goods that left without
//! its knowledge, as after a mistyped name. The rest is, and no member counts it again.

use super::{
    journeys::{Journey, Journeys},
    scope::Scope,
};
use crate::{
    domain::{
        medicines::service::goods_events::{self, GoodsEvents},
        restrictions::{letters::store, notices},
        stock::counted::{
            service::{
                HELD_RETURNS,
                corrections::{Correction, Moment},
                journal, return_orders, totals,
            },
            types::EntryKind,
        },
        trade::service::{orders::receipts::Purchase, returns::came_from_member},
    },
    workflows::goods_in::service::receipts::{BY_PACK, RECEIPTS},
};
use medproof_core::identity::{Lot, MemberId, ProductCode};
use medproof_ledger::{index::LedgerIndex, node::Node, notices::RECALL_KINDS};
use medproof_platform::{api::problem::Problem, history, projection::Projected};
use medproof_rules::{
    ItemId,
    body::{OUTSIDE, number},
};
use std::collections::BTreeMap;

/// The returned packs that no member has got back.
#[derive(Clone, Copy, Default)]
pub(super) struct OutsideReturns {
    /// Sent back before the recall and without a fault, or to a company that did not supply them.
    pub(super) surplus: u64,
    pub(super) collected: u64,
}

/// Counts a member's packs with serials. The ledger's own figures already have the packs that are in transit outside.
pub(super) fn recorded(node: &Node, member: MemberId, scope: &Scope) -> Result<OutsideReturns, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut journeys = Journeys::new(&index);
    let recalled_ms = recalled_ms(node, member, scope)?;
    let mut counts = OutsideReturns::default();
    let mut returns = Vec::new();
    for (product, lots) in &scope.batches {
        index.each_pack(product, lots, |path, leaf| {
            let Journey { returned_outside_by, left_network, .. } = journeys.read(path)?;
            let is_in_transit = left_network.is_some() && index.pack_standing(path, leaf)?.holder == OUTSIDE;
            if returned_outside_by == Some(member)
                && !is_in_transit
                && let Some(ItemId::Pack(pack)) = index.item(path)?.map(|row| row.name)
            {
                let resalable = left_network.filter(|_| leaf.is_returned_outside());
                let time = resalable.map(|(_, at)| history::block_time(&index, at)).transpose()?;
                if came_from_member(&index, member, path)? {
                    counts.surplus += 1;
                } else {
                    returns.push((pack, time.is_some_and(|time| time.0 < recalled_ms)));
                }
            }
            Ok(())
        })?;
    }
    for (pack, is_surplus) in returns {
        let receipt = BY_PACK.get(&view, &(member, pack))?.map(|it| RECEIPTS.require(&view, &(member, it)));
        let order = receipt.transpose()?.and_then(|it| it.receipt.order);
        let count = if is_surplus { &mut counts.surplus } else { &mut counts.collected };
        *count += u64::from(!is_from_member(node, member, order.as_deref())?);
    }
    Ok(counts)
}

/// Counts a member's packs without serials.
pub(super) fn counted(node: &Node, member: MemberId, scope: &Scope) -> Result<OutsideReturns, Problem> {
    let view = node.view();
    let recalled_ms = recalled_ms(node, member, scope)?;
    let mut surplus = 0;
    let mut collected = 0;
    for (product, lot) in scope.lots() {
        let batch = (member, product.clone(), lot.clone());
        let mut without_order = BTreeMap::new();
        for entry in totals::of_batch(&view, batch.clone()) {
            let entry = entry?;
            if entry.kind != EntryKind::SupplierReturn || entry.sale().is_some() {
                continue;
            }
            let original = journal::entry(&view, member, Correction::root(&view, member, entry.number)?)?;
            if !is_from_member(node, member, original.details.order.as_deref())? {
                let is_surplus = Moment::time_of(&view, member, &entry)? < recalled_ms
                    && !HELD_RETURNS.contains(&view, &(member, original.number))?;
                *(if is_surplus { &mut surplus } else { &mut collected }) -= entry.change;
                if !is_surplus && original.details.order.is_none() {
                    *without_order.entry(original.details.supplier).or_default() -= entry.change;
                }
            }
        }
        let unannounced = return_orders::unannounced(node, batch, without_order)?;
        surplus += unannounced;
        collected -= unannounced;
    }
    let [surplus, collected] = [surplus, collected].map(|count| u64::try_from(count).unwrap_or(0));
    Ok(OutsideReturns { surplus, collected })
}

/// Returns true if a member takes the order's goods back by count. It then reports the returned goods itself.
fn is_from_member(node: &Node, member: MemberId, order: Option<&str>) -> Result<bool, Problem> {
    let purchase = order.and_then(|order| Purchase::find(node, member, order).ok());
    purchase.map_or(Ok(false), |it| it.takes_counted_returns(None))
}

/// Returns the time of the member's letter or of the recall on the ledger, whichever came first, or else `u64::MAX`.
fn recalled_ms(node: &Node, member: MemberId, scope: &Scope) -> Result<u64, Problem> {
    let rows = Projected::read(node, &[&GoodsEvents])?;
    let (product, lot) = (&scope.target.0, scope.target.1.as_ref());
    let letter = notices::covering(&rows.index(), member, (product, lot))?;
    let mut times =
        Vec::from_iter(letter.map(|id| store::require(&rows, member, &id)).transpose()?.map(|it| it.time_ms));
    for (product, known) in scope.lots() {
        times.extend(ordered_ms(&rows, product, None)?);
        times.extend(lot.map(|_| ordered_ms(&rows, product, Some(known))).transpose()?.flatten());
    }
    Ok(times.into_iter().min().unwrap_or(u64::MAX))
}

/// Returns the time of the first recall or withdrawal of a lot or product that has not been lifted.
fn ordered_ms(rows: &Projected, product: &ProductCode, lot: Option<&Lot>) -> Result<Option<u64>, Problem> {
    let mut first = None;
    for at in goods_events::of_subject(rows, product, lot)?.into_iter().rev() {
        match history::event_at(&rows.index(), at)?.head().kind {
            number::LOT_LIFT | number::PRODUCT_LIFT => break,
            kind if RECALL_KINDS.contains(&kind) => first = Some(at),
            _ => {}
        }
    }
    Ok(first.map(|at| history::block_time(&rows.index(), at)).transpose()?.map(|time| time.0))
}
