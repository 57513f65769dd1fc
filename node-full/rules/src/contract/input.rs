//! Sums an event's packs by lot, looking into its cases and pallets.

use super::{ContractAttachment, TriggerLot};
use crate::{context::ExecutionContext, effect::LeafEffect, overlay::ReadError, refusal::ExecutionError};
use medproof_core::{
    identity::ProductCode,
    leaf::{Leaf, MAX_UNIT_DEPTH, Pack, PackLocation, ParentUnitId, State, UnitLocation},
    state::Path,
};
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// The lots of an event, in the order in which they first appear.
#[derive(Default)]
pub(super) struct EventLots {
    pub(super) lots: Vec<TriggerLot>,
    /// For each lot, the indexes of the items that contain it.
    pub(super) items: Vec<BTreeSet<usize>>,
    /// The position of each item's effect.
    pub(super) effects: Vec<usize>,
    /// The index of each lot by its path, or `None` if the lot is recalled or withdrawn.
    known: BTreeMap<Path, Option<usize>>,
}

/// A unit whose contents are being checked.
struct OpenUnit {
    /// The index of the event's item, or the enclosing unit.
    place: Result<usize, ParentUnitId>,
    /// The number of children that the attachment has not listed yet.
    missing: u32,
}

impl EventLots {
    /// Collects the lots from the event's effects. Returns `None` unless `attachment` lists exactly the contents of the
    /// event's units.
    pub(super) fn collect(
        context: &mut ExecutionContext<'_, '_>,
        effects: &[LeafEffect],
        attachment: &ContractAttachment,
    ) -> Result<Option<Self>, ExecutionError> {
        let (mut lots, mut units) = (Self::default(), BTreeMap::new());
        for (position, effect) in effects.iter().enumerate() {
            let item = lots.effects.len();
            match effect {
                LeafEffect::Pack(pack) => lots.add(context, &pack.pack.product, (&pack.path, &pack.after), item)?,
                LeafEffect::Unit(unit) => {
                    units.insert(unit.unit, OpenUnit { place: Ok(item), missing: unit.after.children });
                }
                LeafEffect::Lot { product, after, .. } => {
                    lots.index_of(context, product, context.paths.lot(product, &after.lot))?;
                    continue;
                }
                _ => continue,
            }
            lots.effects.push(position);
        }
        let is_listed = add_inner_units(context, &mut units, &attachment.units)?
            && lots.add_contents(context, &mut units, attachment)?
            && units.values().all(|unit| unit.missing == 0);
        Ok(is_listed.then_some(lots))
    }

    /// Returns true if the event has lots, and all of them are recalled or withdrawn.
    pub(super) fn are_all_recalled(&self) -> bool {
        self.lots.is_empty() && !self.known.is_empty()
    }

    fn add_contents(
        &mut self,
        context: &mut ExecutionContext<'_, '_>,
        units: &mut BTreeMap<ParentUnitId, OpenUnit>,
        attachment: &ContractAttachment,
    ) -> Result<bool, ExecutionError> {
        let mut seen = HashSet::new();
        for pack in &attachment.packs {
            let path = context.paths.pack(pack);
            let Some(Leaf::Pack(leaf)) = context.leaves.leaf(&path)?.cloned() else { return Ok(false) };
            let PackLocation::Inside(parent) = leaf.place else { return Ok(false) };
            let Some(item) = count_child(units, parent).filter(|_| seen.insert(path)) else { return Ok(false) };
            if !matches!(leaf.state.known(), Some(State::Stolen | State::Destroyed)) {
                self.add(context, &pack.product, (&path, &leaf), item)?;
            }
        }
        Ok(true)
    }

    fn add(
        &mut self,
        context: &mut ExecutionContext<'_, '_>,
        product: &ProductCode,
        (path, pack): (&Path, &Pack),
        item: usize,
    ) -> Result<(), ExecutionError> {
        if let Some(index) = self.index_of(context, product, pack.lot.path(path))?
            && let Some((lot, items)) = self.lots.get_mut(index).zip(self.items.get_mut(index))
        {
            lot.packs += 1;
            lot.units = lot.units.saturating_add(pack.quantity_left.into());
            items.insert(item);
        }
        Ok(())
    }

    /// Returns the index of the lot at `path`, and adds the lot if it is new.
    fn index_of(
        &mut self,
        context: &mut ExecutionContext<'_, '_>,
        product: &ProductCode,
        path: Path,
    ) -> Result<Option<usize>, ExecutionError> {
        if let Some(index) = self.known.get(&path) {
            return Ok(*index);
        }
        let leaf = context.lot_at(&path)?.ok_or(ReadError::Tree(path))?;
        let states = [leaf.state, context.product(product)?.state];
        let is_recalled = states.iter().any(|state| matches!(state.known(), Some(State::Recalled | State::Withdrawn)));
        let index = (!is_recalled).then_some(self.lots.len());
        if !is_recalled {
            self.lots.push(TriggerLot {
                product: product.clone(),
                lot: leaf.lot,
                expiry: leaf.expiry,
                packs: 0,
                units: 0,
            });
            self.items.push(BTreeSet::new());
        }
        self.known.insert(path, index);
        Ok(index)
    }
}

/// Adds the listed units. Returns false if one is listed twice or is not inside the event's units.
fn add_inner_units(
    context: &mut ExecutionContext<'_, '_>,
    units: &mut BTreeMap<ParentUnitId, OpenUnit>,
    inner: &[ParentUnitId],
) -> Result<bool, ExecutionError> {
    let mut parents = Vec::new();
    for id in inner {
        let Some(leaf) = context.unit_at(&context.paths.unit(*id))? else { return Ok(false) };
        let UnitLocation::Inside(parent) = leaf.place else { return Ok(false) };
        if units.insert(*id, OpenUnit { place: Err(parent), missing: leaf.children }).is_some() {
            return Ok(false);
        }
        parents.push(parent);
    }
    Ok(parents.into_iter().all(|parent| count_child(units, parent).is_some()))
}

/// Counts one child of `parent`, and returns the index of the event's item that contains it.
fn count_child(units: &mut BTreeMap<ParentUnitId, OpenUnit>, parent: ParentUnitId) -> Option<usize> {
    let unit = units.get_mut(&parent)?;
    unit.missing = unit.missing.checked_sub(1)?;
    let mut place = unit.place;
    for _ in 0..MAX_UNIT_DEPTH {
        if let Err(outer) = place {
            place = units.get(&outer)?.place;
        }
    }
    place.ok()
}
