//! The state table for logistic units (`docs/reference/events.md` section 6.2). Each generation of a unit has its own
//! state.

use super::{ItemColumn, StateTransition, cells::*, find};
use medproof_core::leaf::State;

/// The unit state table, with one row per possible state.
#[rustfmt::skip]
pub const UNIT: [(State, [StateTransition; 20]); 7] = [
    //                        700   700c  701   701c  702   900   901   902   903   904   905   1003  1004  1005  1006  1100  1101  1102  1103  1200
    (State::Active,          [S,    S,    S,    S,    S,    B2,   X,    B2,   X,    S,    S,    B6,   BD,   BS,   U,    H,    NH,   H,    NH,   H]),
    (State::InTransit,       [X,    X,    X,    X,    X,    X,    B1,   B2,   B1,   X,    X,    X,    X,    BS,   U,    H,    NH,   H,    NH,   H]),
    (State::Exported,        [X,    X,    X,    X,    X,    X,    X,    X,    X,    X,    X,    X,    X,    X,    P,    X,    X,    X,    X,    X]),
    (State::Locked,          [X,    X,    ST,   S,    ST,   X,    X,    X,    S,    ST,   X,    X,    DA,   BS,   U,    H,    H,    H,    NH,   H]),
    (State::Quarantined,     [X,    X,    ST,   S,    ST,   X,    X,    SA,   S,    ST,   X,    X,    DA,   BS,   U,    H,    H,    H,    H,    H]),
    (State::Stolen,          [X; 20]),
    (State::Destroyed,       [X; 20]),
];

/// Returns the cell for a unit in `state`. Pack-only kinds are always refused.
pub fn unit_cell(state: State, column: ItemColumn) -> StateTransition {
    let index = column as usize;
    let index = match column {
        ItemColumn::Alias | ItemColumn::Dispense | ItemColumn::DispensePartly | ItemColumn::Sample => None,
        _ if index < ItemColumn::Dispense as usize => index.checked_sub(ItemColumn::AggregateParent as usize),
        _ => index.checked_sub(ItemColumn::Export as usize).map(|index| index + 11),
    };
    find(&UNIT, state, index)
}
