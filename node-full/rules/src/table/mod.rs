//! The state tables of `docs/events.md` section 6, transcribed cell by cell.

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

/// A state table entry: the result of an action in a given state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum TableCell {
    /// `×`: refused with the state's code.
    Refused,
    /// `=`: allowed, and the state is unchanged.
    Stays,
    /// `= t`: allowed without a state change, unless the prior state is in transit.
    StaysUnlessInTransit,
    /// `= a`: allowed for a regulator, or if neither the issuer nor a regulator has locked the item.
    StaysByAuthority,
    /// A number: the next state.
    Becomes(State),
    /// A number with `a`: the next state. Allowed for a regulator, or if neither the issuer nor a regulator has locked
    /// the item.
    BecomesByAuthority(State),
    /// `p`: restores the prior state.
    Prior,
    /// `u`: there is nothing to undo.
    NothingToUndo,
    /// `H`: the hold rule determines the state.
    Hold,
    /// `h`: there is no hold to lift.
    NoHold,
    /// `yes`: allowed. The event kind determines what changes.
    Yes,
}

impl TableCell {
    /// Returns the cell's notation in `docs/events.md`.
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

/// A column of the pack and unit tables: an event kind, or an item's role in it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(usize)]
#[non_exhaustive]
pub enum ItemColumn {
    /// Adding a pack alias (601).
    Alias,
    /// Being the target unit of an aggregation (700).
    AggregateParent,
    /// Joining a unit (700).
    AggregateChild,
    /// Being the source unit of a disaggregation (701).
    DisaggregateParent,
    /// Leaving a unit (701).
    DisaggregateChild,
    /// 702.
    Dissolve,
    /// 900.
    Ship,
    /// 901.
    ShipCancel,
    /// 902.
    Return,
    /// 903.
    Receive,
    /// 904.
    PutAway,
    /// 905.
    WardIssue,
    /// 1000.
    Dispense,
    /// 1001.
    DispensePartly,
    /// 1002.
    Sample,
    /// 1003.
    Export,
    /// 1004.
    Destroy,
    /// 1005.
    Stolen,
    /// 1006.
    Undo,
    /// 1100.
    Lock,
    /// 1101.
    Unlock,
    /// 1102.
    Quarantine,
    /// 1103.
    Release,
    /// 1200, with readings beyond the limit.
    Reading,
}

/// Looks up a cell by state and column index. A missing row or column means refused.
fn find<const N: usize>(rows: &[(State, [TableCell; N])], state: State, index: Option<usize>) -> TableCell {
    let row = rows.iter().find(|(of, _)| *of == state).map(|(_, row)| row);
    row.zip(index).and_then(|(row, index)| row.get(index)).copied().unwrap_or(TableCell::Refused)
}

/// Abbreviations that make the tables in code resemble those in the documentation.
mod cells {
    use super::TableCell;
    use medproof_core::leaf::State;

    pub(super) const X: TableCell = TableCell::Refused;
    pub(super) const S: TableCell = TableCell::Stays;
    pub(super) const ST: TableCell = TableCell::StaysUnlessInTransit;
    pub(super) const SA: TableCell = TableCell::StaysByAuthority;
    pub(super) const P: TableCell = TableCell::Prior;
    pub(super) const U: TableCell = TableCell::NothingToUndo;
    pub(super) const H: TableCell = TableCell::Hold;
    pub(super) const NH: TableCell = TableCell::NoHold;
    pub(super) const Y: TableCell = TableCell::Yes;
    pub(super) const B1: TableCell = TableCell::Becomes(State::Active);
    pub(super) const B2: TableCell = TableCell::Becomes(State::InTransit);
    pub(super) const B3: TableCell = TableCell::Becomes(State::PartlyDispensed);
    pub(super) const B4: TableCell = TableCell::Becomes(State::Dispensed);
    pub(super) const B5: TableCell = TableCell::Becomes(State::Sample);
    pub(super) const B6: TableCell = TableCell::Becomes(State::Exported);
    pub(super) const B7: TableCell = TableCell::Becomes(State::Locked);
    pub(super) const B8: TableCell = TableCell::Becomes(State::Quarantined);
    pub(super) const B9: TableCell = TableCell::Becomes(State::Withdrawn);
    pub(super) const BR: TableCell = TableCell::Becomes(State::Recalled);
    pub(super) const BS: TableCell = TableCell::Becomes(State::Stolen);
    pub(super) const BD: TableCell = TableCell::Becomes(State::Destroyed);
    pub(super) const DA: TableCell = TableCell::BecomesByAuthority(State::Destroyed);
}
