//! Updates to an item: leaving a dissolved unit, changing its holder, extending its custody chain and writing its leaf.

use crate::{
    body::SiteId,
    context::ExecutionContext,
    effect::{LeafEffect, PackEffect, UnitEffect},
    exposure,
    item::{ItemLeaf, ItemWorkingCopy},
    refusal::ExecutionError,
};
use medproof_core::{
    custody::{CustodyChainHead, CustodyStep},
    identity::MemberId,
    leaf::{Leaf, ParentUnitId, PriorState, StateCode, TemperatureExposure, UnitLocation},
    state::Path,
};
use std::mem;

impl ExecutionContext<'_, '_> {
    /// Detaches an item from its dissolved parent unit, if it has one. This happens the first time the holder acts on
    /// the item. The item inherits the unit's temperature exposure.
    pub(crate) fn leave_dissolved_unit(&mut self, item: &mut ItemWorkingCopy) -> Result<(), ExecutionError> {
        let Some(parent) = item.dissolved_parent.take() else { return Ok(()) };
        self.inherit_exposure(item, parent.unit)?;
        self.set_holder(item, self.sender());
        let unit = CustodyChainHead { events: parent.leaf.events, hash: parent.leaf.custody };
        self.append_unit_step(item, &parent.path, unit);
        Ok(())
    }

    /// Merges a unit's temperature exposure into the exposure of an item that is leaving the unit.
    pub(crate) fn inherit_exposure(
        &mut self,
        item: &ItemWorkingCopy,
        unit: ParentUnitId,
    ) -> Result<(), ExecutionError> {
        let of_unit = self.exposure_at(&self.paths.exposure(unit))?;
        if of_unit.is_none() {
            return Ok(());
        }
        let path = self.exposure_path(&item.leaf);
        let own = self.exposure_at(&path)?;
        let merged = exposure::merge(own.as_ref(), of_unit.as_ref());
        if let Some(merged) = merged.filter(|merged| Some(merged) != own.as_ref()) {
            self.put_exposure(item.leaf.name(), path, merged);
        }
        Ok(())
    }

    /// Returns the item's exposure. If the item is still attached to a dissolved unit, includes that unit's exposure.
    pub(crate) fn exposure_with_inherited(
        &mut self,
        item: &ItemWorkingCopy,
    ) -> Result<Option<TemperatureExposure>, ExecutionError> {
        let own = self.exposure_at(&self.exposure_path(&item.leaf))?;
        let Some(parent) = &item.dissolved_parent else { return Ok(own) };
        let of_unit = self.exposure_at(&self.paths.exposure(parent.unit))?;
        Ok(exposure::merge(own.as_ref(), of_unit.as_ref()))
    }

    /// Makes `member` the item's holder.
    pub(crate) fn set_holder(&self, item: &mut ItemWorkingCopy, member: MemberId) {
        item.place = UnitLocation::Holder(self.holder_commitment(&item.path, member));
        item.held = Some(self.held_by(member));
    }

    /// Marks the unit as dissolved, with the sender as the holder of its contents.
    pub(crate) fn mark_dissolved(&self, item: &mut ItemWorkingCopy) {
        item.place = UnitLocation::Dissolved(self.holder_commitment(&item.path, self.sender()));
        item.held = Some(self.held_by(self.sender()));
    }

    /// Places the item inside `unit`.
    pub(crate) const fn put_inside(&self, item: &mut ItemWorkingCopy, unit: ParentUnitId) {
        item.place = UnitLocation::Inside(unit);
        item.held = None;
    }

    /// Saves the item's current state, so that the event can be undone at `site`.
    pub(crate) fn save_undo(&self, item: &mut ItemWorkingCopy, site: SiteId) {
        let (state, quantity) = (item.state, item.quantity());
        self.save_undo_as(item, state, quantity, site);
    }

    /// Like [`Self::save_undo`], but with an explicit state and quantity to restore.
    pub(crate) fn save_undo_as(&self, item: &mut ItemWorkingCopy, state: StateCode, quantity: u16, site: SiteId) {
        item.prior = Some(PriorState::Undo { state, quantity, place: self.place_commitment(&item.path, site) });
        item.undo = Some(self.salt());
    }

    /// Appends the event to the item's custody chain.
    pub(crate) fn append(&self, item: &mut ItemWorkingCopy) {
        item.custody = item.custody.after(&self.entry);
        item.steps.push(CustodyStep::Own(self.entry));
    }

    /// Appends the event to the item's custody chain, as a step in which the item joins or leaves a unit.
    pub(crate) fn append_unit_step(&self, item: &mut ItemWorkingCopy, unit_path: &Path, unit: CustodyChainHead) {
        item.custody = item.custody.after_unit(unit_path, &unit, &self.entry);
        item.steps.push(CustodyStep::Unit(*unit_path, unit, self.entry));
    }

    /// Appends the event to the item's custody chain, unless it has already been appended.
    pub(crate) fn append_once(&self, item: &mut ItemWorkingCopy) {
        if item.steps.is_empty() {
            self.append(item);
        }
    }

    /// Writes the item's leaf and records the effect. First appends the event to the custody chain, if it is not there
    /// yet.
    pub(crate) fn write_item(&mut self, mut item: ItemWorkingCopy) {
        self.append_once(&mut item);
        let undo = item.undo.filter(|_| matches!(item.prior, Some(PriorState::Undo { .. })));
        let (path, held, steps) = (item.path, item.held, mem::take(&mut item.steps));
        match &item.leaf {
            ItemLeaf::Pack { pack, lot, leaf, before } => {
                let (after, before) = (item.pack_leaf(leaf), Some(before.clone()));
                let (pack, lot) = (pack.clone(), lot.clone());
                self.put(path, Leaf::Pack(after.clone()));
                self.effects.push(LeafEffect::Pack(PackEffect { pack, path, lot, before, after, held, undo, steps }));
            }
            ItemLeaf::Unit { unit, leaf, before } => {
                let (after, before) = (item.unit_leaf(leaf), before.clone());
                self.put(path, Leaf::Unit(after.clone()));
                self.effects.push(LeafEffect::Unit(UnitEffect { unit: *unit, path, before, after, held, undo, steps }));
            }
        }
    }
}
