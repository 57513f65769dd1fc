//! The state tables of `docs/reference/events.md` section 6, transcribed cell by cell.

mod lot;
mod market;
mod pack;
mod product;
mod unit;

#[doc(hidden)]
pub use crate::compat::in_table::*;
pub use lot::{LOT, LotColumn, lot_cell};
pub use market::{MARKET, RestrictionRow, goes_forward};
pub use pack::{PACK, pack_cell};
pub use product::{PRODUCT, ProductColumn, product_cell};
pub use unit::{UNIT, unit_cell};

use medproof_core::leaf::State;

/// A state table entry: the result of an action in a given state. Each variant's description starts with its notation
/// in `docs/reference/events.md`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum StateTransition {
    /// `×`: refused with the state's code.
    Refused,
    /// `=`: allowed, and the state is unchanged.
    Stays,
    /// `= t`: allowed, and the state is unchanged. Refused if the item was in transit when it was put on hold.
    StaysUnlessInTransit,
    /// `= a`: allowed, and the state is unchanged. If the issuer or a regulator has locked the item, only a regulator
    /// may act.
    StaysByAuthority,
    /// A state number: allowed, and the state changes to this one.
    Becomes(State),
    /// A state number followed by `a`: allowed, and the state changes to this one. If the issuer or a regulator has
    /// locked the item, only a regulator may act.
    BecomesByAuthority(State),
    /// `p`: restores the prior state.
    Prior,
    /// `u`: there is nothing to undo.
    NothingToUndo,
    /// `H`: allowed, and the item's remaining locks and quarantines determine its new state.
    Hold,
    /// `h`: there is no hold to lift.
    NoHold,
    /// `yes`: allowed. The event kind determines what changes.
    Yes,
}

impl StateTransition {
    /// Returns the cell's notation in `docs/reference/events.md`.
    pub fn notation(self) -> String {
        match self {
            Self::Refused => "×".into(),
            Self::Stays => "=".into(),
            Self::StaysUnlessInTransit => "= t".into(),
            Self::StaysByAuthority => "= a".into(),
            Self::Becomes(state) => (state as u8).to_string(),
            Self::BecomesByAuthority(state) => format!("{} a", state as u8),
            Self::Prior => "p".into(),
            Self::NothingToUndo => "u".into(),
            Self::Hold => "H".into(),
            Self::NoHold => "h".into(),
            Self::Yes => "yes".into(),
        }
    }
}

/// A column of the pack and unit state tables. Each event kind has one column, except that aggregation and
/// disaggregation have one for the parent unit and one for the children.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(usize)]
#[non_exhaustive]
pub enum ItemColumn {
    /// Adding a pack alias (event kind 601).
    Alias,
    /// Being the target unit of an aggregation (event kind 700).
    AggregateParent,
    /// Joining a unit (event kind 700).
    AggregateChild,
    /// Being the source unit of a disaggregation (event kind 701).
    DisaggregateParent,
    /// Leaving a unit (event kind 701).
    DisaggregateChild,
    /// Dissolving a unit (event kind 702).
    Dissolve,
    /// Shipping (event kind 900).
    Ship,
    /// Cancelling a shipment (event kind 901).
    ShipCancel,
    /// Returning goods (event kind 902).
    Return,
    /// Receiving goods (event kind 903).
    Receive,
    /// Putting goods away in storage (event kind 904).
    PutAway,
    /// Issuing goods to a ward (event kind 905).
    WardIssue,
    /// Dispensing a pack (event kind 1000).
    Dispense,
    /// Dispensing part of a pack (event kind 1001).
    DispensePartly,
    /// Taking a pack as a sample (event kind 1002).
    Sample,
    /// Exporting (event kind 1003).
    Export,
    /// Destroying (event kind 1004).
    Destroy,
    /// Reporting a theft (event kind 1005).
    Stolen,
    /// Undoing an event (event kind 1006).
    Undo,
    /// Locking (event kind 1100).
    Lock,
    /// Unlocking (event kind 1101).
    Unlock,
    /// Quarantining (event kind 1102).
    Quarantine,
    /// Releasing from quarantine (event kind 1103).
    Release,
    /// Recording temperatures beyond the storage limits (event kind 1200).
    Reading,
}

/// Looks up a cell by state and column index. Returns `StateTransition::Refused` if the row or column is missing.
fn find<const N: usize>(rows: &[(State, [StateTransition; N])], state: State, index: Option<usize>) -> StateTransition {
    let row = rows.iter().find(|(of, _)| *of == state).map(|(_, row)| row);
    row.zip(index).and_then(|(row, index)| row.get(index)).copied().unwrap_or(StateTransition::Refused)
}

/// Abbreviations that make the tables in code resemble those in the documentation.
mod cells {
    use super::StateTransition;
    use medproof_core::leaf::State;

    pub(super) const X: StateTransition = StateTransition::Refused;
    pub(super) const S: StateTransition = StateTransition::Stays;
    pub(super) const ST: StateTransition = StateTransition::StaysUnlessInTransit;
    pub(super) const SA: StateTransition = StateTransition::StaysByAuthority;
    pub(super) const P: StateTransition = StateTransition::Prior;
    pub(super) const U: StateTransition = StateTransition::NothingToUndo;
    pub(super) const H: StateTransition = StateTransition::Hold;
    pub(super) const NH: StateTransition = StateTransition::NoHold;
    pub(super) const Y: StateTransition = StateTransition::Yes;
    pub(super) const B1: StateTransition = StateTransition::Becomes(State::Active);
    pub(super) const B2: StateTransition = StateTransition::Becomes(State::InTransit);
    pub(super) const B3: StateTransition = StateTransition::Becomes(State::PartlyDispensed);
    pub(super) const B4: StateTransition = StateTransition::Becomes(State::Dispensed);
    pub(super) const B5: StateTransition = StateTransition::Becomes(State::Sample);
    pub(super) const B6: StateTransition = StateTransition::Becomes(State::Exported);
    pub(super) const B7: StateTransition = StateTransition::Becomes(State::Locked);
    pub(super) const B8: StateTransition = StateTransition::Becomes(State::Quarantined);
    pub(super) const B9: StateTransition = StateTransition::Becomes(State::Withdrawn);
    pub(super) const BR: StateTransition = StateTransition::Becomes(State::Recalled);
    pub(super) const BS: StateTransition = StateTransition::Becomes(State::Stolen);
    pub(super) const BD: StateTransition = StateTransition::Becomes(State::Destroyed);
    pub(super) const DA: StateTransition = StateTransition::BecomesByAuthority(State::Destroyed);
}
