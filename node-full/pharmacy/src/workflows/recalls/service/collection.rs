//! Tells the recalled packs that are only blocked from those that staff have collected, and from the missing ones.

use super::{journeys::Journeys, scope::Scope};
use crate::{
    domain::{
        restrictions::{
            quarantines::{is_in_stock, is_only_blocked},
            stock_holds,
            types::HoldReason,
        },
        stock::{
            counted::service::batch::Batch,
            inventory::service::{
                book::StockBook,
                held_packs::{EffectiveState, missing_mark},
            },
        },
    },
    workflows::recalls::types::progress::{Collection, RecallCounts},
};
use medproof_basics::error::NodeError;
use medproof_core::{
    identity::{MemberId, PackId},
    leaf::{Leaf, State},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::problem::Problem;
use medproof_rules::ItemId;

/// Counts a member's packs of these batches. Its counted stock is left out unless its figures are given, with the
/// number of boxes that are in both stocks.
pub(super) fn of_member(
    node: &Node,
    member: MemberId,
    scope: &Scope,
    packs: RecallCounts,
    counted: Option<(RecallCounts, u64)>,
) -> Result<Collection, Problem> {
    let book = StockBook::open(node, member)?;
    let index = book.index();
    let mut journeys = Journeys::new(&index);
    let mut counts = Collection::default();
    for (product, lots) in &scope.batches {
        index.each_pack(product, lots, |path, leaf| {
            let standing = index.pack_standing(path, leaf)?;
            if !is_in_stock(&index, member, path, leaf)? {
                let is_lost = match standing.state.known().filter(|_| standing.holder == member) {
                    Some(State::Destroyed) => journeys.read(path)?.is_lost,
                    state => state == Some(State::Stolen),
                };
                counts.missing += u64::from(is_lost);
                return Ok(());
            }
            let is_held = matches!(standing.state.known(), Some(State::Quarantined | State::Locked));
            match index.item(path)?.map(|row| row.name).filter(|_| is_held) {
                Some(ItemId::Pack(pack))
                    if missing_mark(book.rows(), member, &pack)?.is_some_and(|mark| !mark.is_found) =>
                {
                    counts.missing += 1
                }
                Some(ItemId::Pack(pack)) if is_set_aside(&book, member, &pack)? => counts.collected += 1,
                _ => counts.uncollected += 1,
            }
            Ok(())
        })?;
    }
    if let Some((counted, split)) = counted {
        let on_hand = of_counted(&index, member, scope)?;
        counts.uncollected += on_hand.uncollected;
        counts.collected += on_hand.collected;
        // Such a box is collected once both parts are.
        let set_aside = split.min(counts.collected);
        counts.collected -= set_aside;
        counts.uncollected = counts.uncollected.saturating_sub(split - set_aside);
        counts.collected += counted.returned + counted.destroyed;
        counts.uncollected += counted.in_transit;
        counts.missing += counted.other;
    }
    counts.collected += packs.returned + packs.destroyed;
    Ok(counts)
}

/// Returns true if the member holds a pack, and has not set it aside.
pub(super) fn is_on_shelf(book: &StockBook, member: MemberId, pack: &PackId) -> Result<bool, NodeError> {
    let index = book.index();
    let path = index.paths().pack(pack);
    let Some(Leaf::Pack(leaf)) = index.leaf(&path)? else { return Ok(false) };
    Ok(is_in_stock(&index, member, &path, &leaf)? && !is_set_aside(book, member, pack)?)
}

/// Returns true if the pack is in quarantine for more than a notice. An excursion or a lock leaves it on its shelf.
fn is_set_aside(book: &StockBook, member: MemberId, pack: &PackId) -> Result<bool, NodeError> {
    let is_quarantined = EffectiveState::of(&book.index(), pack)?.is_some_and(|state| state.is_quarantined());
    Ok(is_quarantined && !is_only_blocked(book.rows(), member, pack)?)
}

/// Counts the packs without serials that a member has on hand.
pub(super) fn of_counted(index: &LedgerIndex<'_>, member: MemberId, scope: &Scope) -> Result<Collection, Problem> {
    let mut counts = Collection::default();
    for (product, lot) in scope.lots() {
        let batch = Batch::find(index, product, lot)?;
        for site in batch.sites(index.view(), member)? {
            let stock = batch.stock(index.view(), index, member, site)?;
            let mut holds = stock_holds::at_site(index.view(), &batch.key(member), site, stock.contents.size())?;
            // The node places these by itself, so nobody has touched the shelf.
            holds.retain(|(hold, _)| !matches!(hold.reason, HoldReason::Temperature | HoldReason::Contract));
            let on_shelf = stock.units.saturating_sub(stock_holds::total(&holds)).div_ceil(stock.contents.size());
            counts.uncollected += on_shelf;
            counts.collected += stock.packs() - on_shelf;
        }
    }
    Ok(counts)
}
