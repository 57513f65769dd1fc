//! The checks on packs and logistic units that all event kinds share (`docs/reference/events.md` section 4).
//!
//! They run in this order: the item's existence, its location, its state, its lot and product, and the sender's
//! relationship to it (holder, issuer and so on).

use crate::{
    body::{Capacity, EventItems, EventSalt, OUTSIDE, SiteId},
    context::ExecutionContext,
    hold,
    item::{ItemLeaf, ItemWorkingCopy, ParentUnit},
    kinds::lots,
    overlay::ReadError,
    refusal::{ExecutionError, RefusedObjectKind, Rule, refuse, require},
    table::{ItemColumn, StateTransition, goes_forward},
};
use medproof_core::{
    custody,
    event::EventKind,
    hash::Digest,
    identity::{MemberId, PackId},
    leaf::{Leaf, MAX_UNIT_DEPTH, ParentUnitId, PriorState, State, StateCode, UnitLocation},
    state::Path,
};

/// The requirements that an event kind places on its items.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ItemRequirements {
    pub(crate) column: ItemColumn,
    pub(crate) capacity: Capacity,
    /// The event's site, for actions that are only allowed at the site where the item was last changed.
    pub(crate) site: Option<SiteId>,
    /// The kind of event being undone.
    pub(crate) undone: Option<EventKind>,
    /// Whether the event reports a fact that a hold, or a restricted or expired lot, cannot prevent any more.
    pub(crate) is_handed_over: bool,
}

impl ItemRequirements {
    pub(crate) const fn new(column: ItemColumn, capacity: Capacity) -> Self {
        Self { column, capacity, site: None, undone: None, is_handed_over: false }
    }

    pub(crate) const fn at(self, site: SiteId) -> Self {
        Self { site: Some(site), ..self }
    }

    pub(crate) const fn undoing(self, kind: EventKind) -> Self {
        Self { undone: Some(kind), ..self }
    }

    /// Returns true if the event kind takes a pack out of its issuer's store. Packing counts, because the rules do not
    /// look into a unit when it is shipped.
    fn moves_pack(self) -> bool {
        goes_forward(self.column)
            || matches!(self.column, ItemColumn::AggregateChild | ItemColumn::Return | ItemColumn::Sample)
    }

    /// Returns true if the event kind can act on an item that is still packed inside a unit.
    const fn acts_in_place(self) -> bool {
        matches!(
            self.column,
            ItemColumn::Lock | ItemColumn::Unlock | ItemColumn::Quarantine | ItemColumn::Release | ItemColumn::Stolen
        )
    }
}

/// An item's parent unit and effective holder.
#[derive(Clone, Debug)]
pub(crate) struct ItemLocation {
    /// The item's direct parent.
    pub(crate) parent: Option<ParentUnit>,
    /// The state of an enclosing unit that was stolen or destroyed.
    lost: Option<State>,
    /// The path of the leaf that stores the holder commitment: the item's own leaf, or that of an enclosing unit.
    holder_path: Path,
    holder: Digest,
}

impl ItemLocation {
    /// Returns true if the item is inside a unit that has not been dissolved.
    pub(crate) fn is_inside(&self) -> bool {
        self.parent.as_ref().is_some_and(|parent| !parent.is_dissolved())
    }

    /// Returns true if `salt` opens the holder commitment to `member`.
    fn is_held_by(&self, member: MemberId, salt: Option<EventSalt>) -> bool {
        salt.is_some_and(|EventSalt(salt)| {
            custody::holder(&custody::holder_salt(&salt, &self.holder_path), member) == self.holder
        })
    }
}

impl ExecutionContext<'_, '_> {
    /// Returns true if goods can leave and enter the network. Earlier rules let a real member take the number of [`OUTSIDE`].
    pub(crate) fn is_network_open(&mut self) -> Result<bool, ExecutionError> {
        Ok(self.rules_version()? >= 5 && self.member_at(&self.paths.member(OUTSIDE))?.is_none())
    }

    /// Checks each item, calls `act` on it, appends this event to its custody chain and writes its leaf.
    pub(crate) fn update_items(
        &mut self,
        items: &EventItems,
        check: ItemRequirements,
        mut act: impl FnMut(&mut Self, &mut ItemWorkingCopy) -> Result<(), ExecutionError>,
    ) -> Result<(), ExecutionError> {
        self.for_each_checked(items, check, |context, mut item| {
            context.leave_dissolved_unit(&mut item)?;
            act(context, &mut item)?;
            context.write_item(item);
            Ok(())
        })
    }

    /// Checks each item and passes it to `act`.
    pub(crate) fn for_each_checked(
        &mut self,
        items: &EventItems,
        check: ItemRequirements,
        mut act: impl FnMut(&mut Self, ItemWorkingCopy) -> Result<(), ExecutionError>,
    ) -> Result<(), ExecutionError> {
        for (index, item) in items.units.iter().enumerate() {
            let opened = self.load_checked_unit(item.unit, item.salt, &check);
            opened.and_then(|item| act(self, item)).map_err(|error| error.at_item(index))?;
        }
        for (index, item) in (items.units.len()..).zip(&items.packs) {
            let opened = self.load_checked_pack(&item.pack, item.salt, &check);
            opened.and_then(|item| act(self, item)).map_err(|error| error.at_item(index))?;
        }
        Ok(())
    }

    /// Loads a pack and runs all checks on it.
    pub(crate) fn load_checked_pack(
        &mut self,
        pack: &PackId,
        salt: Option<EventSalt>,
        check: &ItemRequirements,
    ) -> Result<ItemWorkingCopy, ExecutionError> {
        let item = self.find_pack(pack)?;
        self.check(item, salt, check)
    }

    /// Loads a unit and runs all checks on it.
    pub(crate) fn load_checked_unit(
        &mut self,
        unit: ParentUnitId,
        salt: Option<EventSalt>,
        check: &ItemRequirements,
    ) -> Result<ItemWorkingCopy, ExecutionError> {
        let item = self.find_unit(unit)?;
        self.check(item, salt, check)
    }

    /// Loads a registered pack by its canonical identity.
    pub(crate) fn find_pack(&mut self, pack: &PackId) -> Result<ItemWorkingCopy, ExecutionError> {
        let path = self.paths.pack(pack);
        let leaf = match self.leaves.leaf(&path)? {
            Some(Leaf::Pack(leaf)) => leaf.clone(),
            Some(Leaf::PackAlias(_)) => return refuse(Rule::AliasNotCanonical),
            Some(Leaf::RetiredPack(_)) => return refuse(Rule::PackRetired),
            Some(_) => return Err(ReadError::Tree(path).into()),
            None => {
                self.product(&pack.product)?;
                return refuse(Rule::PackAbsent);
            }
        };
        let lot_path = leaf.lot.path(&path);
        let lot = self.lot_at(&lot_path)?.ok_or(ReadError::Tree(lot_path))?;
        let mut item = ItemWorkingCopy::of_pack(pack.clone(), path, leaf, lot.lot);
        // "Recalled" is only a mark on a dispensed pack, and ends with the pack's next event.
        if item.state == State::Recalled.into() {
            item.state = State::Dispensed.into();
        }
        Ok(item)
    }

    /// Loads a unit, which must be the current generation and not dissolved.
    pub(crate) fn find_unit(&mut self, unit: ParentUnitId) -> Result<ItemWorkingCopy, ExecutionError> {
        let Some(generation) = self.unit_head(unit.sscc)? else { return refuse(Rule::UnitAbsent) };
        require(generation == unit.generation, Rule::UnitGeneration)?;
        let (path, leaf) = self.referenced_unit(unit)?;
        require(!matches!(leaf.place, UnitLocation::Dissolved(_)), Rule::UnitDissolved)?;
        Ok(ItemWorkingCopy::of_unit(unit, path, leaf.clone(), Some(leaf)))
    }

    /// Returns the item's location, walking up the enclosing units until one of them stores a holder commitment.
    pub(crate) fn locate(&mut self, item: &ItemWorkingCopy) -> Result<ItemLocation, ExecutionError> {
        let (mut parent, mut lost, mut holder_path, mut place) = (None, None, item.path, item.place);
        for _ in 0..=MAX_UNIT_DEPTH {
            let unit = match place {
                UnitLocation::Holder(holder) | UnitLocation::Dissolved(holder) => {
                    return Ok(ItemLocation { parent, lost, holder_path, holder });
                }
                UnitLocation::Inside(unit) => unit,
            };
            let (path, leaf) = self.referenced_unit(unit)?;
            lost = lost.max(leaf.state.known().filter(|state| matches!(state, State::Stolen | State::Destroyed)));
            (holder_path, place) = (path, leaf.place);
            parent.get_or_insert(ParentUnit { unit, path, leaf });
        }
        Err(ReadError::Tree(item.path).into())
    }

    /// Checks the item's location, state, lot and product, and the sender's relationship to the item. These are checks
    /// 2 to 5 of `docs/reference/events.md` section 4.
    fn check(
        &mut self,
        mut item: ItemWorkingCopy,
        salt: Option<EventSalt>,
        check: &ItemRequirements,
    ) -> Result<ItemWorkingCopy, ExecutionError> {
        let location = self.locate(&item)?;
        let inside = match item.level() {
            RefusedObjectKind::Unit => Rule::UnitInsideUnit,
            _ => Rule::PackInsideUnit,
        };
        require(!location.is_inside() || check.acts_in_place(), inside)?;
        if check.capacity == Capacity::Holder && !location.is_inside() {
            item.dissolved_parent = location.parent.clone();
        }
        if let Some(above) = &item.dissolved_parent {
            item.inherit_holds(above.leaf.prior, self.today);
        }
        let is_outside =
            check.column == ItemColumn::Receive && location.is_held_by(OUTSIDE, salt) && self.is_network_open()?;
        if is_outside && item.state == State::Active.into() {
            // Only the leaf of its dissolved case says that the pack is in transit.
            item.set_state(State::InTransit, self.today);
        }
        if check.is_handed_over {
            item.check_state_under_holds(check.column)?;
        } else {
            item.check_state(check.column)?;
        }
        if let Some(lost) = location.lost {
            return refuse(Rule::State(lost, RefusedObjectKind::Unit));
        }
        self.check_authorities(&item)?;
        self.check_undo(&item, check)?;
        if !check.is_handed_over {
            self.check_market(&item, check.column)?;
        }
        if !is_outside {
            self.check_capacity(&item, &location, salt, check)?;
        }
        if let (ItemLeaf::Pack { leaf, .. }, true) = (&item.leaf, check.moves_pack()) {
            lots::mark_moved(self, &leaf.lot.path(&item.path))?;
        }
        Ok(item)
    }

    /// Rejects actions that would bypass a lock by the issuer or a regulator.
    fn check_authorities(&self, item: &ItemWorkingCopy) -> Result<(), ExecutionError> {
        let is_free = hold::bits(item.prior) & hold::AUTHORITIES == 0 || self.is_regulator();
        match item.cell {
            StateTransition::StaysByAuthority | StateTransition::BecomesByAuthority(_) => {
                require(is_free, Rule::HoldAuthority)
            }
            _ => Ok(()),
        }
    }

    fn check_undo(&mut self, item: &ItemWorkingCopy, check: &ItemRequirements) -> Result<(), ExecutionError> {
        let (StateTransition::Prior, Some(undone)) = (item.cell, check.undone) else { return Ok(()) };
        require(matches!(item.prior, Some(PriorState::Undo { .. })), Rule::UndoNothing)?;
        require(undoable_kind_for(item.known_state()?) == Some(undone.0), Rule::UndoKind)?;
        self.require_within_undo_period(item)
    }

    /// Rejects the event if the item's last change is older than the undo period in the chain parameters.
    pub(crate) fn require_within_undo_period(&mut self, item: &ItemWorkingCopy) -> Result<(), ExecutionError> {
        let last = item.since.0.saturating_add(self.parameters()?.undo_days.into());
        require(self.today.0 <= last, Rule::UndoDays)
    }

    /// Rejects shipping, ward issue, dispensing and export of restricted or expired packs (`docs/reference/events.md`
    /// section 6.5). Other actions, such as returning or destroying them, remain allowed.
    fn check_market(&mut self, item: &ItemWorkingCopy, column: ItemColumn) -> Result<(), ExecutionError> {
        let ItemLeaf::Pack { leaf, pack, .. } = &item.leaf else { return Ok(()) };
        if !goes_forward(column) {
            return Ok(());
        }
        let lot_path = leaf.lot.path(&item.path);
        let lot = self.lot_at(&lot_path)?.ok_or(ReadError::Tree(lot_path))?;
        refuse_unless_active(lot.state, RefusedObjectKind::Lot)?;
        let product = self.product(&pack.product)?;
        refuse_unless_active(product.state, RefusedObjectKind::Product)?;
        require(self.now.0 < lot.expiry.end_ms(), Rule::Expired)
    }

    fn check_capacity(
        &mut self,
        item: &ItemWorkingCopy,
        location: &ItemLocation,
        salt: Option<EventSalt>,
        check: &ItemRequirements,
    ) -> Result<(), ExecutionError> {
        match check.capacity {
            Capacity::Holder => require(location.is_held_by(self.sender(), salt), Rule::HolderOther),
            Capacity::Issuer => {
                let issuers = self.issuers(item)?;
                self.require_issuer(&issuers)
            }
            Capacity::Regulator => require(self.is_regulator(), Rule::RegulatorOnly),
            Capacity::Shipper => require(self.opens_place(item, salt, check), Rule::UndoPlace),
        }
    }

    fn opens_place(&self, item: &ItemWorkingCopy, salt: Option<EventSalt>, check: &ItemRequirements) -> bool {
        let (Some(PriorState::Undo { place, .. }), Some(EventSalt(salt)), Some(site)) = (item.prior, salt, check.site)
        else {
            return false;
        };
        // A shipper can report goods as stolen only while they are in transit. If they were dispensed, sampled or
        // exported, that event must be undone first.
        let is_applicable = check.column != ItemColumn::Stolen || item.state == State::InTransit.into();
        is_applicable && custody::place(&custody::holder_salt(&salt, &item.path), self.sender(), site.0) == place
    }

    /// Returns the issuers of a pack's lot and product.
    pub(crate) fn issuers(&mut self, item: &ItemWorkingCopy) -> Result<Vec<MemberId>, ExecutionError> {
        let ItemLeaf::Pack { leaf, pack, .. } = &item.leaf else {
            return Ok(Vec::new());
        };
        self.lot_issuers(&pack.product, &leaf.lot.path(&item.path))
    }
}

/// Returns the event kind that puts an item in `state`, or `None` if that state cannot be undone.
const fn undoable_kind_for(state: State) -> Option<u16> {
    match state {
        State::PartlyDispensed => Some(1001),
        State::Dispensed => Some(1000),
        State::Sample => Some(1002),
        State::Exported => Some(1003),
        _ => None,
    }
}

pub(crate) fn refuse_unless_active(state: StateCode, level: RefusedObjectKind) -> Result<(), ExecutionError> {
    match state.known() {
        Some(State::Active) => Ok(()),
        Some(state) => refuse(Rule::State(state, level)),
        None => Err(ReadError::State(state).into()),
    }
}
