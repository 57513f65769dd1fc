//! Holds on an item, one bit per party, and the state that results from them (`docs/events.md` section 3, holds).
//!
//! ```text
//! state = 8 if quarantined or an excursion, else 7 if locked by anyone, else the prior state
//! ```

use medproof_core::leaf::{Holds, Prior, State, StateCode};

/// Bits that quarantine: the holder's own, and a cold-chain excursion.
pub(crate) const QUARANTINES: u8 = Holds::QUARANTINE | Holds::EXCURSION;
/// Bits that lock: the holder's, the issuer's, the regulator's.
pub(crate) const LOCKS: u8 = Holds::HOLDER | Holds::ISSUER | Holds::REGULATOR;
/// Locks by the issuer or a regulator, which the holder cannot bypass.
pub(crate) const AUTHORITIES: u8 = Holds::ISSUER | Holds::REGULATOR;

/// Returns the hold bits in `prior`, or 0 if there are none.
pub(crate) const fn bits(prior: Option<Prior>) -> u8 {
    match prior {
        Some(Prior::Held { holds, .. }) => holds.bits(),
        _ => 0,
    }
}

/// Returns the state without holds: the one saved in `prior`, or `state` if there are no holds.
pub(crate) const fn underlying_state(state: StateCode, prior: Option<Prior>) -> StateCode {
    match prior {
        Some(Prior::Held { state, .. }) => state,
        _ => state,
    }
}

/// Returns the new state and prior after setting the item's holds to exactly `bits`.
pub(crate) fn apply_holds(state: StateCode, prior: Option<Prior>, bits: u8) -> (StateCode, Option<Prior>) {
    let under = underlying_state(state, prior);
    let Ok(holds) = Holds::new(bits) else { return (under, None) };
    let held = if bits & QUARANTINES != 0 { State::Quarantined } else { State::Locked };
    (held.into(), Some(Prior::Held { state: under, holds }))
}
