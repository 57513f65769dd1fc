//! Holds (locks and quarantines) on an item, stored as one bit each, and the item state that results from them
//! (`docs/reference/events.md` section 3). State 8 is quarantined and state 7 is locked.
//!
//! ```text
//! state = 8 if quarantined or an excursion, else 7 if locked by anyone, else the prior state
//! ```

use medproof_core::leaf::{HoldFlags, PriorState, State, StateCode};

/// The bits that put an item in quarantine: a quarantine by the holder, and a cold-chain excursion.
pub(crate) const QUARANTINES: u8 = HoldFlags::QUARANTINE | HoldFlags::EXCURSION;
/// The bits that lock an item: one each for the holder, the issuer and a regulator.
pub(crate) const LOCKS: u8 = HoldFlags::HOLDER | HoldFlags::ISSUER | HoldFlags::REGULATOR;
/// Locks by the issuer or a regulator, which the holder cannot bypass.
pub(crate) const AUTHORITIES: u8 = HoldFlags::ISSUER | HoldFlags::REGULATOR;

/// Returns the hold bits in `prior`, or 0 if there are none.
pub(crate) const fn bits(prior: Option<PriorState>) -> u8 {
    match prior {
        Some(PriorState::Held { holds, .. }) => holds.bits(),
        _ => 0,
    }
}

/// Returns the state that the item would have without its holds. While it has holds, that state is saved in `prior`.
pub(crate) const fn underlying_state(state: StateCode, prior: Option<PriorState>) -> StateCode {
    match prior {
        Some(PriorState::Held { state, .. }) => state,
        _ => state,
    }
}

/// Sets the item's holds to exactly `bits`. Returns the new values of its `state` and `prior` fields.
pub(crate) fn apply_holds(state: StateCode, prior: Option<PriorState>, bits: u8) -> (StateCode, Option<PriorState>) {
    let under = underlying_state(state, prior);
    let Ok(holds) = HoldFlags::new(bits) else { return (under, None) };
    let held = if bits & QUARANTINES != 0 { State::Quarantined } else { State::Locked };
    (held.into(), Some(PriorState::Held { state: under, holds }))
}
