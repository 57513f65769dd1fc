//! The working copy of a pack or unit while an event is applied to it.

use crate::{
    body::EventSalt,
    effect::{ItemId, NewHolder},
    hold,
    overlay::ReadError,
    refusal::{ExecutionError, RefusedObjectKind, Rule, refuse},
    table::{ItemColumn, StateTransition, pack_cell, unit_cell},
};
use medproof_core::{
    custody::{CustodyChainHead, CustodyStep},
    identity::{self, Day, PackId},
    leaf::{LogisticUnitLeaf, Pack, PackLocation, ParentUnitId, PriorState, State, StateCode, UnitLocation},
    state::Path,
};

/// An item's parent unit.
#[derive(Clone, Debug)]
pub(crate) struct ParentUnit {
    pub(crate) unit: ParentUnitId,
    pub(crate) path: Path,
    pub(crate) leaf: LogisticUnitLeaf,
}

impl ParentUnit {
    pub(crate) const fn is_dissolved(&self) -> bool {
        matches!(self.leaf.place, UnitLocation::Dissolved(_))
    }
}

/// A pack or unit with its leaf.
#[derive(Clone, Debug)]
pub(crate) enum ItemLeaf {
    Pack {
        pack: PackId,
        lot: identity::Lot,
        /// The current leaf, except for the fields tracked in [`ItemWorkingCopy`].
        leaf: Pack,
        /// The leaf before this event.
        before: Pack,
    },
    Unit {
        unit: ParentUnitId,
        /// The current leaf, except for the fields tracked in [`ItemWorkingCopy`].
        leaf: LogisticUnitLeaf,
        /// The unit's leaf before this event, or `None` if the event creates this generation of the unit.
        before: Option<LogisticUnitLeaf>,
    },
}

impl ItemLeaf {
    pub(crate) fn name(&self) -> ItemId {
        match self {
            Self::Pack { pack, .. } => ItemId::Pack(pack.clone()),
            Self::Unit { unit, .. } => ItemId::Unit(*unit),
        }
    }
}

/// The working copy of a pack or unit while an event is applied to it.
#[derive(Clone, Debug)]
pub(crate) struct ItemWorkingCopy {
    pub(crate) path: Path,
    pub(crate) leaf: ItemLeaf,
    pub(crate) state: StateCode,
    pub(crate) prior: Option<PriorState>,
    pub(crate) since: Day,
    pub(crate) place: UnitLocation,
    pub(crate) custody: CustodyChainHead,
    /// The state table's cell for this item and event.
    pub(crate) cell: StateTransition,
    /// The item's parent unit, if that unit has been dissolved. The item's leaf keeps naming it as the parent until the
    /// holder next acts on the item.
    pub(crate) dissolved_parent: Option<ParentUnit>,
    pub(crate) held: Option<NewHolder>,
    pub(crate) undo: Option<EventSalt>,
    pub(crate) steps: Vec<CustodyStep>,
}

impl ItemWorkingCopy {
    pub(crate) fn of_pack(pack: PackId, path: Path, leaf: Pack, lot: identity::Lot) -> Self {
        let place = match leaf.place {
            PackLocation::Holder(holder) => UnitLocation::Holder(holder),
            PackLocation::Inside(parent) => UnitLocation::Inside(parent),
        };
        Self {
            path,
            state: leaf.state,
            prior: leaf.prior,
            since: leaf.since,
            place,
            custody: CustodyChainHead { events: leaf.events, hash: leaf.custody },
            cell: StateTransition::Refused,
            dissolved_parent: None,
            held: None,
            undo: None,
            steps: Vec::new(),
            leaf: ItemLeaf::Pack { pack, lot, before: leaf.clone(), leaf },
        }
    }

    /// Creates an item for an existing or newly created unit.
    pub(crate) fn of_unit(
        unit: ParentUnitId,
        path: Path,
        leaf: LogisticUnitLeaf,
        before: Option<LogisticUnitLeaf>,
    ) -> Self {
        Self {
            path,
            state: leaf.state,
            prior: leaf.prior,
            since: leaf.since,
            place: leaf.place,
            custody: CustodyChainHead { events: leaf.events, hash: leaf.custody },
            cell: StateTransition::Refused,
            dissolved_parent: None,
            held: None,
            undo: None,
            steps: Vec::new(),
            leaf: ItemLeaf::Unit { unit, leaf, before },
        }
    }

    /// Returns `RefusedObjectKind::Pack` or `RefusedObjectKind::Unit`, for use in refusals.
    pub(crate) const fn level(&self) -> RefusedObjectKind {
        match self.leaf {
            ItemLeaf::Pack { .. } => RefusedObjectKind::Pack,
            ItemLeaf::Unit { .. } => RefusedObjectKind::Unit,
        }
    }

    /// Returns the quantity left in a pack, or 0 for a unit.
    pub(crate) const fn quantity(&self) -> u16 {
        match &self.leaf {
            ItemLeaf::Pack { leaf, .. } => leaf.quantity_left,
            ItemLeaf::Unit { .. } => 0,
        }
    }

    pub(crate) const fn set_quantity(&mut self, quantity: u16) {
        if let ItemLeaf::Pack { leaf, .. } = &mut self.leaf {
            leaf.quantity_left = quantity;
        }
    }

    /// Returns the state. Fails if these rules do not know it.
    pub(crate) fn known_state(&self) -> Result<State, ExecutionError> {
        self.state.known().ok_or(ExecutionError::Read(ReadError::State(self.state)))
    }

    /// Returns the refusal for an action that is not allowed in `state`.
    pub(crate) fn refuse_state<T>(&self, state: State) -> Result<T, ExecutionError> {
        refuse(Rule::State(state, self.level()))
    }

    /// Sets the state. If the state changes, also sets `since` to `today`.
    pub(crate) fn set_state(&mut self, state: impl Into<StateCode>, today: Day) {
        let state = state.into();
        if self.state != state {
            (self.state, self.since) = (state, today);
        }
    }

    /// Sets the item's holds to exactly `bits`.
    pub(crate) fn set_holds(&mut self, bits: u8, today: Day) {
        let (state, prior) = hold::apply_holds(self.state, self.prior, bits);
        self.prior = prior;
        self.set_state(state, today);
    }

    /// Inherits the holds of the unit that the item is leaving.
    pub(crate) fn inherit_holds(&mut self, unit_prior: Option<PriorState>, today: Day) {
        let bits = hold::bits(unit_prior);
        let takes_holds = [State::Active, State::PartlyDispensed, State::Locked, State::Quarantined];
        if bits != 0 && takes_holds.map(StateCode::from).contains(&self.state) {
            self.set_holds(bits | hold::bits(self.prior), today);
        }
    }

    /// Discards the saved undo data, so that the last event can no longer be undone. Called when the item changes
    /// hands.
    pub(crate) const fn clear_undo(&mut self) {
        if matches!(self.prior, Some(PriorState::Undo { .. })) {
            self.prior = None;
        }
    }

    /// Builds the unit's updated leaf.
    pub(crate) fn unit_leaf(&self, unit: &LogisticUnitLeaf) -> LogisticUnitLeaf {
        LogisticUnitLeaf {
            state: self.state,
            prior: self.prior,
            since: self.since,
            place: self.place,
            events: self.custody.events,
            custody: self.custody.hash,
            ..unit.clone()
        }
    }

    /// Builds the pack's updated leaf.
    pub(crate) fn pack_leaf(&self, pack: &Pack) -> Pack {
        let place = match self.place {
            UnitLocation::Holder(holder) | UnitLocation::Dissolved(holder) => PackLocation::Holder(holder),
            UnitLocation::Inside(parent) => PackLocation::Inside(parent),
        };
        Pack {
            state: self.state,
            prior: self.prior,
            since: self.since,
            place,
            events: self.custody.events,
            custody: self.custody.hash,
            ..pack.clone()
        }
    }

    pub(crate) fn check_state(&mut self, column: ItemColumn) -> Result<(), ExecutionError> {
        // A pack that was handed over under a hold keeps the hold, but can no longer move.
        let is_allowed = matches!(
            column,
            ItemColumn::Lock | ItemColumn::Unlock | ItemColumn::Quarantine | ItemColumn::Release | ItemColumn::Destroy
        );
        if !is_allowed && self.is_dispensed_under_hold() {
            return self.refuse_state(State::Dispensed);
        }
        self.check_cell(self.known_state()?, column)
    }

    /// Like [`Self::check_state`], for the state that the item has without its holds.
    pub(crate) fn check_state_under_holds(&mut self, column: ItemColumn) -> Result<(), ExecutionError> {
        let state = hold::underlying_state(self.state, self.prior);
        self.check_cell(state.known().ok_or(ReadError::State(state))?, column)
    }

    fn is_dispensed_under_hold(&self) -> bool {
        matches!(self.prior, Some(PriorState::Held { state, .. }) if state == State::Dispensed.into())
    }

    fn check_cell(&mut self, state: State, column: ItemColumn) -> Result<(), ExecutionError> {
        self.cell = match self.level() {
            RefusedObjectKind::Unit => unit_cell(state, column),
            _ => pack_cell(state, column),
        };
        match self.cell {
            StateTransition::Refused => self.refuse_state(state),
            StateTransition::NothingToUndo => refuse(Rule::UndoNothing),
            StateTransition::NoHold => refuse(Rule::HoldNone),
            StateTransition::StaysUnlessInTransit
                if hold::underlying_state(self.state, self.prior) == State::InTransit.into() =>
            {
                self.refuse_state(State::InTransit)
            }
            _ => Ok(()),
        }
    }
}
