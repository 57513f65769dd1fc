//! Tells the recalled packs that are only blocked from those that staff have collected, and from the missing ones.

use super::{journeys::Journeys, scope::Scope, without_serials::CountedStock};
use crate::{
    domain::{
        restrictions::quarantines::{is_in_stock, is_only_blocked},
        stock::inventory::service::{
            book::StockBook,
            held_packs::{EffectiveState, missing_mark},
        },
    },
    workflows::recalls::types::progress::{Collection, RecallCounts},
};
use medproof_basics::error::NodeError;
use medproof_core::{
    identity::{MemberId, PackId},
    leaf::{Leaf, State},
};
use medproof_ledger::node::Node;
use medproof_platform::api::problem::Problem;
use medproof_rules::ItemId;

/// Counts a member's packs of these batches, together with its `counted` stock.
pub(super) fn of_member(
    node: &Node,
    member: MemberId,
    scope: &Scope,
    packs: RecallCounts,
    counted: &CountedStock,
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
                Some(ItemId::Pack(pack)) if counted.on_shelf.contains(&pack) => counts.uncollected += 1,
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
    let CountedStock { counts: loose, partly_collected, .. } = counted;
    counts.uncollected += loose.on_hand + loose.in_transit;
    counts.missing += loose.other;
    // A box is collected once, when all of its parts are.
    let left = packs.returned + packs.destroyed + loose.returned + loose.destroyed;
    counts.collected += loose.quarantined + left.saturating_sub(*partly_collected);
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
