//! Counts a member's stock without serials in a recall.
//!
//! A box can be in two parts: the pack with its serial, and counted units that a patient has brought back from it or that a
//! stocktake has found in it. It counts under the way in which its serial has left, or else its first units, and stays there.
//! While a part is in stock, it counts there too, so nothing that must be collected drops out of the figures.
//! A box that was dispensed in full also counts as dispensed, until all of it has come back.

use super::{journeys::Journeys, scope::Scope, shelf::Shelf, surplus};
use crate::{
    domain::{
        pack_history::{HistoryReader, has_loose_returns},
        restrictions::quarantines::is_in_stock,
        stock::counted::service::{
            batch::Batch,
            box_units::{BoxTracker, BoxUnits, Exit},
            surplus::of_pack as surplus_of_pack,
            totals::{self, PackTotals},
        },
    },
    workflows::recalls::types::progress::RecallCounts,
};
use medproof_core::{
    identity::{MemberId, PackId},
    leaf::State,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::problem::Problem;
use medproof_rules::ItemId;
use std::collections::BTreeSet;

/// The figures of the stock without serials.
#[derive(Default)]
pub(super) struct CountedStock {
    pub(super) counts: RecallCounts,
    /// The boxes whose counted units nobody has set aside.
    pub(super) on_shelf: BTreeSet<PackId>,
    /// The number of boxes that count as in stock, and also as returned or destroyed.
    pub(super) partly_collected: u64,
}

/// The place of a box's serial.
#[derive(Clone, Copy, PartialEq, Eq)]
enum SerialPlace {
    InStock,
    Dispensed,
    /// Destroyed after it was dispensed in full.
    EmptiedAndDestroyed,
    Collected,
    Elsewhere,
}

/// Counts the stock, and corrects `packs` for the dispensed boxes whose units have come back.
pub(super) fn count(
    node: &Node,
    (member, scope): (MemberId, &Scope),
    packs: &mut RecallCounts,
    in_transit: u64,
) -> Result<CountedStock, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let (mut tracker, places) = split_boxes(&index, member, scope)?;
    let mut stock = CountedStock::default();
    stock.counts.in_transit = in_transit;
    for (product, lot) in scope.lots() {
        let totals = PackTotals::read(&index, (member, product.clone(), lot.clone()), &mut tracker)?;
        for (exit, count) in totals.removed {
            *stock.counts.left_by(exit) += count;
        }
        if totals.on_hand > 0 || !totals.boxes.is_empty() {
            stock.add_on_hand(&totals, &tracker, &Shelf::read(&index, member, &Batch::find(&index, product, lot)?)?);
        }
    }
    let boxes = tracker.finish();
    for (units, place) in boxes.iter().zip(places) {
        stock.add_box(units, place, packs);
    }
    let returned_boxes = boxes.iter().filter(|it| it.has_left(Exit::Returned)).count() as u64;
    if stock.counts.returned + returned_boxes > 0 {
        let returns = surplus::counted(node, member, scope)?;
        // Units that are outside the network must be followed up, even if their box counts elsewhere.
        stock.counts.returned += returns.surplus.saturating_sub(stock.counts.returned).min(returned_boxes);
        stock.counts.split_returns(returns);
    }
    Ok(stock)
}

impl CountedStock {
    /// Shares out the units on a batch's shelves: to boxes without a hold, to the other stock, and last to boxes on hold.
    fn add_on_hand(&mut self, totals: &PackTotals, tracker: &BoxTracker, shelf: &Shelf) {
        let boxes = totals.boxes.iter().filter_map(|at| tracker.boxes.get(*at));
        let (held, free): (Vec<_>, Vec<_>) = boxes.partition(|it| shelf.held_boxes.contains(&it.pack));
        let rest = self.shelve(&free, shelf.units);
        let packs = if totals.boxes.is_empty() { shelf.packs } else { rest.div_ceil(shelf.size) }.min(totals.on_hand);
        self.shelve(&held, rest.saturating_sub(totals.units));
        self.counts.on_hand += packs;
        self.counts.quarantined += totals.on_hand - packs;
    }

    /// Notes that the first of these boxes have `units` on a shelf. Returns those that are left over.
    fn shelve(&mut self, boxes: &[&BoxUnits], units: u64) -> u64 {
        boxes.iter().fold(units, |rest, it| {
            self.on_shelf.extend((rest > 0).then(|| it.pack.clone()));
            rest.saturating_sub(it.in_stock.unsigned_abs())
        })
    }

    fn add_box(&mut self, units: &BoxUnits, place: SerialPlace, packs: &mut RecallCounts) {
        let is_stocked = units.in_stock > 0 && place != SerialPlace::InStock;
        let exit = match place {
            SerialPlace::Dispensed => units.exit(),
            SerialPlace::EmptiedAndDestroyed => units.exit().filter(|it| *it != Exit::WrittenOff),
            _ => None,
        };
        if let Some(exit) = exit {
            *self.counts.left_by(exit) += 1;
        }
        let is_with_patient = units.with_patients > 0;
        if place == SerialPlace::EmptiedAndDestroyed {
            packs.destroyed = packs.destroyed.saturating_sub(exit.is_some().into());
            packs.dispensed += u64::from(is_with_patient);
        } else if place == SerialPlace::Dispensed && !is_with_patient && (is_stocked || exit.is_some()) {
            packs.dispensed = packs.dispensed.saturating_sub(1);
        }
        if is_stocked {
            let RecallCounts { on_hand, quarantined, .. } = &mut self.counts;
            *(if self.on_shelf.contains(&units.pack) { on_hand } else { quarantined }) += 1;
            let has_left = matches!(place, SerialPlace::Collected | SerialPlace::EmptiedAndDestroyed);
            self.partly_collected += u64::from(exit.map_or(has_left, |it| it != Exit::Lost));
        }
    }
}

impl RecallCounts {
    fn left_by(&mut self, exit: Exit) -> &mut u64 {
        match exit {
            Exit::Returned => &mut self.returned,
            Exit::WrittenOff => &mut self.destroyed,
            Exit::Lost => &mut self.other,
            Exit::Dispensed => &mut self.dispensed,
        }
    }
}

/// Finds the boxes that may have counted units, and the place of each one's serial.
fn split_boxes(
    index: &LedgerIndex<'_>,
    member: MemberId,
    scope: &Scope,
) -> Result<(BoxTracker, Vec<SerialPlace>), Problem> {
    let (mut tracker, mut places) = (BoxTracker::default(), Vec::new());
    let mut entries =
        scope.lots().flat_map(|(code, lot)| totals::of_batch(index.view(), (member, code.clone(), lot.clone())));
    if entries.next().is_none() {
        return Ok((tracker, places));
    }
    let mut journeys = Journeys::new(index);
    let mut histories = HistoryReader::new(index);
    for (product, lots) in &scope.batches {
        index.each_pack(product, lots, |path, leaf| {
            if leaf.state == State::Active.into() || leaf.is_taken_back() {
                return Ok(());
            }
            let Some(ItemId::Pack(pack)) = index.item(path)?.map(|row| row.name) else { return Ok(()) };
            if surplus_of_pack(index.view(), &(member, pack.clone()))? == 0 && !has_loose_returns(index.view(), &pack)?
            {
                return Ok(());
            }
            let (standing, journey) = (index.pack_standing(path, leaf)?, journeys.read(path)?);
            let mut figures = RecallCounts::default();
            if standing.holder == member {
                *figures.column(standing, &journey) += 1;
            }
            let history = histories.read(&pack)?;
            places.push(if is_in_stock(index, member, path, leaf)? {
                SerialPlace::InStock
            } else if figures.dispensed > 0 {
                SerialPlace::Dispensed
            } else if figures.destroyed > 0 && history.is_emptied() {
                SerialPlace::EmptiedAndDestroyed
            } else if figures.returned + figures.destroyed > 0 || journey.returned_by.contains(&member) {
                SerialPlace::Collected
            } else {
                SerialPlace::Elsewhere
            });
            tracker.add(member, pack, &history);
            Ok(())
        })?;
    }
    Ok((tracker, places))
}
