//! The state table for lots (`docs/reference/events.md` section 6.3).

use super::{StateTransition, cells::*, find};
use medproof_core::leaf::State;

/// An action on a lot: a column of the lot state table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(usize)]
#[non_exhaustive]
pub enum LotColumn {
    /// Quarantining the lot (event kind 501).
    Quarantine,
    /// Releasing the lot from quarantine (event kind 502).
    Release,
    /// Locking the lot (event kind 503).
    Lock,
    /// Unlocking the lot (event kind 504).
    Unlock,
    /// Withdrawing the lot (event kind 505).
    Withdraw,
    /// Recalling the lot (event kind 506).
    Recall,
    /// Lifting a withdrawal or recall (event kind 507).
    Lift,
    /// Registering packs (event kind 600).
    PackRegister,
}

/// The lot state table, with one row per possible state.
#[rustfmt::skip]
pub const LOT: [(State, [StateTransition; 8]); 5] = [
    //                        501   502   503   504   505   506   507   600
    (State::Active,          [B8,   X,    B7,   X,    B9,   BR,   X,    Y]),
    (State::Locked,          [X,    X,    X,    B8,   B9,   BR,   X,    X]),
    (State::Quarantined,     [X,    B1,   B7,   X,    B9,   BR,   X,    Y]),
    (State::Withdrawn,       [X,    X,    X,    X,    X,    BR,   B8,   X]),
    (State::Recalled,        [X,    X,    X,    X,    X,    X,    B8,   X]),
];

/// Returns the cell for a lot in `state`.
pub fn lot_cell(state: State, column: LotColumn) -> StateTransition {
    find(&LOT, state, Some(column as usize))
}
