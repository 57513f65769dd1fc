//! Derives a block's index changes from the effects of its events.

use super::tables::{self, CommitmentOpening, CustodyStepRow, ItemRow, LotPackCount, StockStatus};
use crate::state::chain_id;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    encoding::{Reader, WireFormat},
    event::Event,
    hash::Digest,
    identity::{Lot, MemberId, ProductCode},
    leaf::{self, Leaf, LeafPathBuilder, PackLocation, ParentUnitId, PriorState, UnitLocation},
    log::LeafIndex,
    state::Path,
};
use medproof_rules::{
    AppliedEvent, ItemId, LeafEffect, PackEffect, UnitEffect,
    body::{Act, TradeId, TradeStep},
};
use medproof_store::{RowWrite, StoreView};
use std::collections::BTreeMap;

/// The index rows that a block will write, layered over the existing rows.
pub(crate) struct IndexProjection<'a> {
    view: &'a StoreView,
    paths: LeafPathBuilder<'a>,
    rows: BTreeMap<(&'static str, Vec<u8>), Option<Vec<u8>>>,
    /// The unit leaves after the events added so far.
    units: BTreeMap<Path, leaf::LogisticUnitLeaf>,
    has_items: bool,
}

/// An item's holder and stock status.
type HolderAndStatus = (MemberId, StockStatus);

/// An item's parent unit, and the stock status that the item's own leaf records.
#[derive(Clone, Copy)]
struct ItemPlacement {
    parent: Option<ParentUnitId>,
    standing: StockStatus,
}

impl ItemPlacement {
    /// Returns the unit whose content counts include this item. An item that has left circulation is not counted in any
    /// unit.
    fn counted_in(self) -> Option<ParentUnitId> {
        self.parent.filter(|_| self.standing != StockStatus::Out)
    }
}

impl<'a> IndexProjection<'a> {
    pub(crate) fn new(view: &'a StoreView) -> Self {
        let paths = LeafPathBuilder::new(chain_id(view));
        Self { view, paths, rows: BTreeMap::new(), units: BTreeMap::new(), has_items: true }
    }

    /// Creates a projection that neither reads nor writes [`tables::ITEM_TABLES`].
    pub(crate) fn without_items(view: &'a StoreView) -> Self {
        Self { has_items: false, ..Self::new(view) }
    }

    /// Adds the changes of `event`, which is at `index` in the log.
    pub(crate) fn add(&mut self, index: LeafIndex, event: &Event, applied: &AppliedEvent) -> Result {
        let head = event.head();
        let position = index.0.to_be_bytes();
        self.put(tables::SALT, &position, head.salt.to_vec());
        self.put(tables::EVENT, &head.id().0, position.to_vec());
        let kind = tables::pair_key(&head.kind.0.to_be_bytes(), &position);
        self.put(tables::KIND, &kind, head.member.0.to_be_bytes().to_vec());
        if applied.body.idempotency != Digest::ZERO {
            let request_key = tables::request_key(head.member, &applied.body.idempotency);
            if self.view.row(tables::IDEMPOTENCY, &request_key)?.is_none() {
                self.rows.entry((tables::IDEMPOTENCY, request_key)).or_insert_with(|| Some(position.to_vec()));
            }
        }
        if let Some(TradeId(trade)) = trade_of(&applied.body.act) {
            self.put(tables::TRADE, &tables::pair_key(&trade, &position), Vec::new());
        }
        self.leaflet(index, applied);
        self.effects(index, head.member, &applied.effects)
    }

    /// Returns the rows to write.
    pub(crate) fn into_rows(self) -> Vec<RowWrite> {
        self.rows.into_iter().map(|((table, key), value)| RowWrite { table, key, value }).collect()
    }

    /// Applies an event's effects in three passes: read the previous holders, write the item rows, then update contents
    /// and stock. The order matters because an item's holder may depend on a unit that the same event changed.
    fn effects(&mut self, index: LeafIndex, sender: MemberId, effects: &[LeafEffect]) -> Result {
        if !self.has_items {
            let mut others =
                effects.iter().filter(|effect| !matches!(effect, LeafEffect::Pack(_) | LeafEffect::Unit(_)));
            return others.try_for_each(|effect| self.effect(index, sender, effect));
        }
        let before = effects.iter().map(|effect| self.holding_before(effect)).collect::<Result<Vec<_>>>()?;
        effects.iter().try_for_each(|effect| self.effect(index, sender, effect))?;
        let is_unit = |effect: &LeafEffect| matches!(effect, LeafEffect::Unit(_));
        for units in [true, false] {
            for (effect, before) in effects.iter().zip(&before).filter(|(effect, _)| is_unit(effect) == units) {
                self.apply_move(effect, *before)?;
            }
        }
        Ok(())
    }

    /// Returns an item's holder and stock status before the event.
    fn holding_before(&mut self, effect: &LeafEffect) -> Result<Option<HolderAndStatus>> {
        match effect {
            LeafEffect::Pack(PackEffect { path, before: Some(before), .. }) => {
                Ok(Some(self.pack_holding(path, before)?))
            }
            LeafEffect::Unit(UnitEffect { path, before: Some(before), .. }) => {
                Ok(Some(self.unit_holding(path, before)?))
            }
            _ => Ok(None),
        }
    }

    /// Updates contents and stock for an item that moved.
    fn apply_move(&mut self, effect: &LeafEffect, before: Option<HolderAndStatus>) -> Result {
        match effect {
            LeafEffect::Pack(pack) => self.pack_moved(pack, before),
            LeafEffect::Unit(unit) => self.unit_moved(unit, before),
            _ => Ok(()),
        }
    }

    fn effect(&mut self, index: LeafIndex, sender: MemberId, effect: &LeafEffect) -> Result {
        match effect {
            LeafEffect::Member { member, info: Some(info), .. } => {
                self.put(tables::MEMBER, &member.0.to_be_bytes(), info.to_wire());
            }
            LeafEffect::Product { product, info: Some(info), .. } => {
                self.put(tables::PRODUCT, &product.to_wire(), info.to_wire());
            }
            LeafEffect::Product { product, info: None, .. } => {
                // The product's row in PostgreSQL also includes the product's state, which may have changed. Rewrite
                // the local row unchanged, so that it is copied to PostgreSQL again.
                let key = product.to_wire();
                self.rows.insert((tables::PRODUCT, key.clone()), self.get(tables::PRODUCT, &key)?);
            }
            LeafEffect::ProductAlias { alias, canonical } => {
                self.put(tables::ALIAS, &tables::pair_key(&canonical.to_wire(), &alias.to_wire()), Vec::new());
            }
            LeafEffect::Lot { product, after, .. } => {
                self.put(tables::LOT, &tables::lot_key(product, &after.lot), Vec::new());
            }
            LeafEffect::Pack(pack) => self.pack(index, sender, pack)?,
            LeafEffect::Unit(unit) => self.unit(index, sender, unit)?,
            LeafEffect::Contract(contract) => self.contract(index, sender, contract)?,
            _ => {}
        }
        Ok(())
    }

    fn pack(&mut self, index: LeafIndex, sender: MemberId, effect: &PackEffect) -> Result {
        self.change_lot(effect)?;
        let held = effect.held.map(|held| CommitmentOpening { member: held.member, index });
        let row = ItemRow {
            name: ItemId::Pack(effect.pack.clone()),
            lot: Some(effect.lot.clone()),
            held,
            undo: effect.undo.map(|_| CommitmentOpening { member: sender, index }),
        };
        let old = self.write_item_row(&effect.path, row, has_undo(effect.after.prior))?;
        self.steps(&effect.path, index, effect.after.events, &effect.steps);
        if let (None, Some(ItemRow { lot: Some(lot), held: Some(held), .. })) = (&effect.before, old) {
            // The pack is being registered again after a deregistration. Remove the old registration from the stock,
            // and delete the second step of the old custody chain.
            self.change_stock(&effect.pack.product, &lot, (held.member, StockStatus::Out), 1, false)?;
            self.rows.insert((tables::STEP, tables::step_key(&effect.path, 1)), None);
        }
        Ok(())
    }

    /// Moves the counts of a pack whose lot was corrected, before its row changes.
    fn change_lot(&mut self, effect: &PackEffect) -> Result {
        let Some(before) = effect.before.as_ref().filter(|before| before.lot != effect.after.lot) else {
            return Ok(());
        };
        let old = self.item_row(&effect.path)?.and_then(|row| row.lot);
        let old = old.ok_or_else(|| NodeError::new(Code::NodeIndex).with("table", tables::ITEM))?;
        let holding = self.pack_holding(&effect.path, before)?;
        for (lot, is_increase) in [(old, false), (effect.lot.clone(), true)] {
            self.change_stock(&effect.pack.product, &lot, holding, 1, is_increase)?;
            // A pack stays in the counts of a dissolved unit until its next event, which is this one.
            if let Some(unit) = pack_parent(before) {
                let one = LotPackCount { product: effect.pack.product.clone(), lot, count: 1 };
                self.change_contents_upward(unit, &[one], is_increase)?;
            }
        }
        Ok(())
    }

    fn pack_moved(&mut self, effect: &PackEffect, before: Option<HolderAndStatus>) -> Result {
        let one = [LotPackCount { product: effect.pack.product.clone(), lot: effect.lot.clone(), count: 1 }];
        let placement =
            |pack: &leaf::Pack| ItemPlacement { parent: pack_parent(pack), standing: pack_stock_status(pack) };
        self.move_inside(&effect.path, effect.before.as_ref().map(placement), placement(&effect.after), &one)?;
        let after = self.pack_holding(&effect.path, &effect.after)?;
        self.restock(before, after, &one)
    }

    fn unit(&mut self, index: LeafIndex, sender: MemberId, effect: &UnitEffect) -> Result {
        let row = ItemRow {
            name: ItemId::Unit(effect.unit),
            lot: None,
            held: effect.held.map(|held| CommitmentOpening { member: held.member, index }),
            undo: effect.undo.map(|_| CommitmentOpening { member: sender, index }),
        };
        self.write_item_row(&effect.path, row, has_undo(effect.after.prior))?;
        self.steps(&effect.path, index, effect.after.events, &effect.steps);
        self.units.insert(effect.path, effect.after.clone());
        Ok(())
    }

    fn unit_moved(&mut self, effect: &UnitEffect, before: Option<HolderAndStatus>) -> Result {
        let contents = self.contents(&effect.path)?;
        let placement = |unit: &leaf::LogisticUnitLeaf| ItemPlacement {
            parent: unit_parent(unit),
            standing: unit_stock_status(unit),
        };
        self.move_inside(&effect.path, effect.before.as_ref().map(placement), placement(&effect.after), &contents)?;
        // A newly created unit has no previous holder, so there is no stock to move. Each item packed into it has its
        // own effect, which updates the stock.
        let Some(before) = before else { return Ok(()) };
        let after = self.unit_holding(&effect.path, &effect.after)?;
        self.restock(Some(before), after, &contents)
    }

    /// Writes an item's row, preserving its holder unless the event changed it. Returns the previous row.
    fn write_item_row(&mut self, path: &Path, mut row: ItemRow, has_undo: bool) -> Result<Option<ItemRow>> {
        let old = self.item_row(path)?;
        if let Some(before) = &old {
            row.held = row.held.or(before.held);
            row.undo = row.undo.or(before.undo).filter(|_| has_undo);
        }
        self.put(tables::ITEM, path.as_bytes(), row.to_wire());
        Ok(old)
    }

    fn steps(
        &mut self,
        path: &Path,
        index: LeafIndex,
        events_after: u32,
        steps: &[medproof_core::custody::CustodyStep],
    ) {
        let first = events_after.saturating_sub(steps.len() as u32);
        for (position, step) in (first..).zip(steps) {
            self.put(tables::STEP, &tables::step_key(path, position), CustodyStepRow::new(index, step).to_wire());
        }
    }

    /// Updates the child lists and content counts of units when an item enters or leaves a unit, or leaves circulation
    /// while still inside one.
    fn move_inside(
        &mut self,
        child: &Path,
        from: Option<ItemPlacement>,
        to: ItemPlacement,
        counts: &[LotPackCount],
    ) -> Result {
        let (was_in, is_in) = (from.and_then(|placement| placement.parent), to.parent);
        if was_in != is_in {
            for (parent, is_in) in [(was_in, false), (is_in, true)] {
                let Some(parent) = parent else { continue };
                let key = tables::pair_key(self.paths.unit(parent).as_bytes(), child.as_bytes());
                self.rows.insert((tables::INSIDE, key), is_in.then(Vec::new));
            }
        }
        let (was_counted, is_counted) = (from.and_then(ItemPlacement::counted_in), to.counted_in());
        if was_counted != is_counted {
            for (parent, is_increase) in [(was_counted, false), (is_counted, true)] {
                if let Some(parent) = parent {
                    self.change_contents_upward(parent, counts, is_increase)?;
                }
            }
        }
        Ok(())
    }

    /// Adds `counts` to the contents of the unit `first`, or subtracts them if `is_increase` is false. Then does the
    /// same for each enclosing unit, as long as the inner unit is still in circulation.
    fn change_contents_upward(&mut self, first: ParentUnitId, counts: &[LotPackCount], is_increase: bool) -> Result {
        let mut next = Some(first);
        while let Some(parent) = next {
            let path = self.paths.unit(parent);
            let mut contents = self.contents(&path)?;
            counts.iter().for_each(|change| change_count(&mut contents, change, is_increase));
            let bytes: Vec<u8> = contents.iter().flat_map(WireFormat::to_wire).collect();
            self.put(tables::CONTENTS, path.as_bytes(), bytes);
            let unit = self.unit_leaf(&path)?;
            next = ItemPlacement { parent: unit_parent(&unit), standing: unit_stock_status(&unit) }.counted_in();
        }
        Ok(())
    }

    fn restock(&mut self, before: Option<HolderAndStatus>, after: HolderAndStatus, counts: &[LotPackCount]) -> Result {
        if before == Some(after) {
            return Ok(());
        }
        for (holding, is_increase) in [(before, false), (Some(after), true)] {
            let Some((member, standing)) = holding else { continue };
            for LotPackCount { product, lot, count } in counts {
                self.change_stock(product, lot, (member, standing), *count, is_increase)?;
            }
        }
        Ok(())
    }

    fn change_stock(
        &mut self,
        product: &ProductCode,
        lot: &Lot,
        (member, standing): HolderAndStatus,
        count: u32,
        is_increase: bool,
    ) -> Result {
        let key = tables::stock_key(product, lot, member, standing);
        let old = self.get(tables::STOCK, &key)?.and_then(|bytes| Some(u64::from_be_bytes(bytes.try_into().ok()?)));
        let (old, count) = (old.unwrap_or(0), u64::from(count));
        let new = if is_increase { old.saturating_add(count) } else { old.saturating_sub(count) };
        self.rows.insert((tables::STOCK, key), (new > 0).then(|| new.to_be_bytes().to_vec()));
        Ok(())
    }

    fn pack_holding(&mut self, path: &Path, pack: &leaf::Pack) -> Result<HolderAndStatus> {
        self.holding(path, pack_parent(pack), pack_stock_status(pack))
    }

    fn unit_holding(&mut self, path: &Path, unit: &leaf::LogisticUnitLeaf) -> Result<HolderAndStatus> {
        self.holding(path, unit_parent(unit), unit_stock_status(unit))
    }

    /// Returns an item's holder and stock status. The holder is that of the outermost unit, and the status is the
    /// greatest (in [`StockStatus`] order) among the item and the units that enclose it.
    fn holding(&mut self, path: &Path, parent: Option<ParentUnitId>, own: StockStatus) -> Result<HolderAndStatus> {
        let (mut path, mut parent, mut standing) = (*path, parent, own);
        while let Some(above) = parent {
            path = self.paths.unit(above);
            let unit = self.unit_leaf(&path)?;
            standing = standing.max(unit_stock_status(&unit));
            parent = unit_parent(&unit);
        }
        Ok((self.own_holder(&path)?, standing))
    }

    fn own_holder(&self, path: &Path) -> Result<MemberId> {
        let row = self.item_row(path)?;
        row.and_then(|row| row.held)
            .map(|held| held.member)
            .ok_or_else(|| NodeError::new(Code::NodeIndex).with("table", tables::ITEM))
    }

    fn unit_leaf(&mut self, path: &Path) -> Result<leaf::LogisticUnitLeaf> {
        if let Some(unit) = self.units.get(path) {
            return Ok(unit.clone());
        }
        let value = self.view.leaf(path)?;
        match value.map(|value| Leaf::from_value(&value)) {
            Some(Ok(Leaf::Unit(unit))) => {
                self.units.insert(*path, unit.clone());
                Ok(unit)
            }
            _ => Err(NodeError::new(Code::NodeState).with("leaf", "unit")),
        }
    }

    fn contents(&self, path: &Path) -> Result<Vec<LotPackCount>> {
        let Some(bytes) = self.get(tables::CONTENTS, path.as_bytes())? else { return Ok(Vec::new()) };
        let mut reader = Reader::new(&bytes);
        let mut contents = Vec::new();
        while !reader.rest().is_empty() {
            contents.push(super::decoded(tables::CONTENTS, LotPackCount::get(&mut reader))?);
        }
        Ok(contents)
    }

    fn item_row(&self, path: &Path) -> Result<Option<ItemRow>> {
        let bytes = self.get(tables::ITEM, path.as_bytes())?;
        bytes.map(|bytes| super::decoded(tables::ITEM, ItemRow::from_wire(&bytes))).transpose()
    }

    /// Returns a row with the changes so far applied.
    pub(crate) fn get(&self, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        match self.rows.get(&(table, key.to_vec())) {
            Some(value) => Ok(value.clone()),
            None => Ok(self.view.row(table, key)?),
        }
    }

    /// Returns the keys that start with `prefix`, with the changes so far applied.
    pub(crate) fn keys_under(&self, table: &'static str, prefix: &[u8]) -> Result<Vec<Vec<u8>>> {
        let stored = self.view.rows_under(table, prefix)?.into_iter().map(|(key, _)| key);
        let mut keys: Vec<_> = stored.filter(|key| !self.rows.contains_key(&(table, key.clone()))).collect();
        let changed = self.rows.range((table, prefix.to_vec())..);
        let changed = changed.take_while(|((of, key), _)| *of == table && key.starts_with(prefix));
        keys.extend(changed.filter(|(_, value)| value.is_some()).map(|((_, key), _)| key.clone()));
        Ok(keys)
    }

    pub(super) fn put(&mut self, table: &'static str, key: &[u8], value: Vec<u8>) {
        self.rows.insert((table, key.to_vec()), Some(value));
    }

    pub(super) fn delete(&mut self, table: &'static str, key: Vec<u8>) {
        self.rows.insert((table, key), None);
    }
}

/// Returns the trade fields of an action, or `None` if the action is not a trade step.
pub(crate) const fn trade_step(act: &Act) -> Option<&TradeStep> {
    match act {
        Act::Order(step)
        | Act::Confirmation(step)
        | Act::Sale(step)
        | Act::DespatchAdvice(step)
        | Act::Delivery(step)
        | Act::Discrepancy(step) => Some(step),
        _ => None,
    }
}

/// Returns the trade id of a trade step, or of a shipment, return or receipt that refers to a trade.
fn trade_of(act: &Act) -> Option<TradeId> {
    match act {
        Act::Ship(fields) => fields.trade,
        Act::Return(fields) => fields.trade,
        Act::Receive(fields) => fields.trade,
        _ => trade_step(act).map(|step| step.trade),
    }
}

/// Returns true if the last change can still be undone.
const fn has_undo(prior: Option<PriorState>) -> bool {
    matches!(prior, Some(PriorState::Undo { .. }))
}

/// Returns the stock status that a pack's own leaf records, ignoring any enclosing units.
pub fn pack_stock_status(pack: &leaf::Pack) -> StockStatus {
    // Only a dispensed pack is ever marked as recalled.
    let is_marked = pack.state == leaf::State::Recalled.into();
    if is_marked { StockStatus::Dispensed } else { StockStatus::of(pack.state, held_under(pack.prior)) }
}

/// Returns the stock status that a unit's own leaf records, ignoring any enclosing units.
pub fn unit_stock_status(unit: &leaf::LogisticUnitLeaf) -> StockStatus {
    StockStatus::of(unit.state, held_under(unit.prior))
}

const fn held_under(prior: Option<PriorState>) -> Option<leaf::StateCode> {
    match prior {
        Some(PriorState::Held { state, .. }) => Some(state),
        _ => None,
    }
}

pub(crate) const fn pack_parent(pack: &leaf::Pack) -> Option<ParentUnitId> {
    match pack.place {
        PackLocation::Inside(parent) => Some(parent),
        PackLocation::Holder(_) => None,
    }
}

pub(crate) const fn unit_parent(unit: &leaf::LogisticUnitLeaf) -> Option<ParentUnitId> {
    match unit.place {
        UnitLocation::Inside(parent) => Some(parent),
        UnitLocation::Holder(_) | UnitLocation::Dissolved(_) => None,
    }
}

fn change_count(contents: &mut Vec<LotPackCount>, change: &LotPackCount, is_increase: bool) {
    let known = contents.iter_mut().find(|known| known.product == change.product && known.lot == change.lot);
    match known {
        Some(known) if is_increase => known.count = known.count.saturating_add(change.count),
        Some(known) => known.count = known.count.saturating_sub(change.count),
        None if is_increase => contents.push(change.clone()),
        None => {}
    }
    contents.retain(|known| known.count > 0);
}
