//! The state table for products (`docs/reference/events.md` section 6.4).

use super::{StateTransition, cells::*, find};
use medproof_core::leaf::State;

/// An action on a product: a column of the product state table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(usize)]
#[non_exhaustive]
pub enum ProductColumn {
    /// Changing the product's information or issuer (event kind 401).
    Change,
    /// Withdrawing the product (event kind 402).
    Withdraw,
    /// Recalling the product (event kind 403).
    Recall,
    /// Lifting a withdrawal or recall (event kind 404).
    Lift,
    /// Adding a product alias (event kind 405).
    Alias,
    /// Releasing a lot (event kind 500).
    LotRelease,
    /// Registering packs (event kind 600).
    PackRegister,
}

/// The product state table, with one row per possible state.
#[rustfmt::skip]
pub const PRODUCT: [(State, [StateTransition; 7]); 3] = [
    //                        401   402   403   404   405   500   600
    (State::Active,          [S,    B9,   BR,   X,    Y,    Y,    Y]),
    (State::Withdrawn,       [S,    X,    BR,   B1,   X,    X,    X]),
    (State::Recalled,        [S,    X,    X,    B1,   X,    X,    X]),
];

/// Returns the cell for a product in `state`.
pub fn product_cell(state: State, column: ProductColumn) -> StateTransition {
    find(&PRODUCT, state, Some(column as usize))
}
