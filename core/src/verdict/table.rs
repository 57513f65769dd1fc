//! The verdict table, which maps an item's worst state and the purpose of the check to an overall result. The proof's
//! age is taken into account afterwards.
//!
//! The table is documented in `docs/reference/format.md`, and the shared test vectors cover every cell.

use super::{Freshness, Overall, Purpose};
use crate::leaf::State;
use Overall::{DoNotUse, Ok, Warn};

/// One row per state, in order of increasing severity. The columns are holder, buyer, dispenser and receiver.
pub const TABLE: [(State, [Overall; 4]); 12] = [
    (State::Active, [Warn, Ok, Ok, Ok]),
    (State::InTransit, [Warn, Warn, Warn, Ok]),
    (State::PartlyDispensed, [Ok, DoNotUse, Warn, DoNotUse]),
    (State::Dispensed, [Ok, DoNotUse, DoNotUse, DoNotUse]),
    (State::Sample, [DoNotUse; 4]),
    (State::Exported, [DoNotUse; 4]),
    (State::Locked, [DoNotUse; 4]),
    (State::Quarantined, [DoNotUse; 4]),
    (State::Withdrawn, [DoNotUse; 4]),
    (State::Recalled, [DoNotUse; 4]),
    (State::Stolen, [DoNotUse; 4]),
    (State::Destroyed, [DoNotUse; 4]),
];

/// Returns the result for an effective state and purpose, assuming the proof is current.
pub fn cell(state: State, purpose: Purpose) -> Overall {
    let row = TABLE.iter().find(|(of, _)| *of == state);
    row.and_then(|(_, row)| row.get(purpose as usize)).copied().unwrap_or(Overall::CannotTell)
}

/// Adjusts `overall` for the proof's age: `ok` and `warn` become `cannot-tell` if the proof is not current. Other
/// results are unchanged.
pub const fn aged(overall: Overall, freshness: &Freshness) -> Overall {
    match overall {
        Ok | Warn if !freshness.is_current() => Overall::CannotTell,
        overall => overall,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_state_has_a_row() {
        assert!(TABLE.iter().map(|(state, _)| *state).eq(State::ALL));
        for (state, row) in TABLE {
            assert_eq!(Purpose::ALL.map(|purpose| cell(state, purpose)), row);
        }
    }

    #[test]
    fn states_worse_than_dispensed_are_always_do_not_use() {
        let worse = State::ALL.into_iter().filter(|state| *state > State::Dispensed);
        assert!(worse.into_iter().all(|state| Purpose::ALL.iter().all(|purpose| cell(state, *purpose) == DoNotUse)));
    }

    #[test]
    fn only_ok_and_warn_need_a_current_proof() {
        let all = [Ok, Warn, DoNotUse, Overall::Unknown, Overall::CannotTell];
        for current in [Freshness::Fresh { age_ms: 0 }, Freshness::Carried { age_ms: 9 }] {
            assert_eq!(all.map(|overall| aged(overall, &current)), all);
        }
        for old in [Freshness::Stale { age_ms: 9 }, Freshness::Future { ahead_ms: 9 }] {
            let expected = [Overall::CannotTell, Overall::CannotTell, DoNotUse, Overall::Unknown, Overall::CannotTell];
            assert_eq!(all.map(|overall| aged(overall, &old)), expected);
        }
    }
}
