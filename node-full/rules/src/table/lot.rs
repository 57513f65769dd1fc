//! Section 6.3: lots.

use super::{TableCell, cells::*, find};
use medproof_core::leaf::State;

/// An action on a lot: a column of the lot state table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(usize)]
#[non_exhaustive]
pub enum LotColumn {
    /// 501.
    Quarantine,
    /// 502.
    Release,
    /// 503.
    Lock,
    /// 504.
    Unlock,
    /// 505.
    Withdraw,
    /// 506.
    Recall,
    /// 507.
    Lift,
    /// Registering packs (600).
    PackRegister,
}

/// The lot state table, with one row per possible state.
#[rustfmt::skip]
pub const LOT: [(State, [TableCell; 8]); 5] = [
    //                        501   502   503   504   505   506   507   600
    (State::Active,          [B8,   X,    B7,   X,    B9,   BR,   X,    Y]),
    (State::Locked,          [X,    X,    X,    B8,   B9,   BR,   X,    X]),
    (State::Quarantined,     [X,    B1,   B7,   X,    B9,   BR,   X,    Y]),
    (State::Withdrawn,       [X,    X,    X,    X,    X,    BR,   B8,   X]),
    (State::Recalled,        [X,    X,    X,    X,    X,    X,    B8,   X]),
];

/// Returns the cell for a lot in `state`.
pub fn lot_cell(state: State, column: LotColumn) -> TableCell {
    find(&LOT, state, Some(column as usize))
}
