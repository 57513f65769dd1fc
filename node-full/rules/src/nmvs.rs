//! Mapping of refusals to the alerts of the European Medicines Verification System (EMVS) and the return codes of its
//! national systems (NMVS). See `docs/reference/events.md` section 9.
//!
//! An alert means only that a pack is suspected of being falsified. Refused events leave no trace on the ledger.

#[doc(hidden)]
pub use crate::compat::in_nmvs::*;
use crate::{RefusedObjectKind, Rule, body::number};
use medproof_core::{event::EventKind, leaf::State};

/// The EMVS alert and NMVS return code for a group of refusals.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct AlertMapping {
    /// The rules that this mapping applies to.
    pub rules: &'static [Rule],
    /// The event kinds that it applies to. Empty means all.
    pub kinds: &'static [EventKind],
    /// The EMVS alert code, if these refusals raise an alert.
    pub alert: Option<&'static str>,
    /// The alert code to use instead if the refused event conflicts with this node's own last event.
    pub own_alert: Option<&'static str>,
    /// The return code, if there is one.
    pub return_code: Option<&'static str>,
}

/// Returns the mapping for a refused event of `kind`, if there is one.
pub fn find(rule: Rule, kind: EventKind) -> Option<&'static AlertMapping> {
    let fits = |row: &&AlertMapping| row.rules.contains(&rule) && (row.kinds.is_empty() || row.kinds.contains(&kind));
    ROWS.iter().find(fits)
}

const fn row(rules: &'static [Rule], kinds: &'static [EventKind], alert: &'static str) -> AlertMapping {
    AlertMapping { rules, kinds, alert: Some(alert), own_alert: None, return_code: None }
}

const fn row_without_alert(rules: &'static [Rule], kinds: &'static [EventKind]) -> AlertMapping {
    AlertMapping { rules, kinds, alert: None, own_alert: None, return_code: None }
}

impl AlertMapping {
    const fn returns(self, code: &'static str) -> Self {
        Self { return_code: Some(code), ..self }
    }
}

const fn pack(state: State) -> Rule {
    Rule::State(state, RefusedObjectKind::Pack)
}

const fn unit(state: State) -> Rule {
    Rule::State(state, RefusedObjectKind::Unit)
}

const fn lot(state: State) -> Rule {
    Rule::State(state, RefusedObjectKind::Lot)
}

const fn product(state: State) -> Rule {
    Rule::State(state, RefusedObjectKind::Product)
}

const ALL: &[EventKind] = &[];
const LOTS: &[EventKind] = &[
    number::LOT_QUARANTINE,
    number::LOT_RELEASE_QUARANTINE,
    number::LOT_LOCK,
    number::LOT_UNLOCK,
    number::LOT_WITHDRAW,
    number::LOT_RECALL,
    number::LOT_LIFT,
    number::LOT_RECALL_REASON,
    number::PACK_REGISTER,
];
const OUTCOMES: &[EventKind] = &[number::DISPENSE, number::DISPENSE_PARTLY, number::SAMPLE, number::EXPORT];
const FORWARD: &[EventKind] = &[
    number::SHIP,
    number::WARD_ISSUE,
    number::SHIP_OUTSIDE,
    number::DISPENSE,
    number::DISPENSE_PARTLY,
    number::EXPORT,
];
const ALREADY_SET: &str = "NMVS_NC_PCK_19";

/// The mappings, in the order of `docs/reference/events.md`. The first match applies.
pub const ROWS: [AlertMapping; 17] = [
    row(&[Rule::ProductAbsent], ALL, "A1"),
    row(&[Rule::LotAbsent], LOTS, "A2").returns("NMVS_FE_LOT_03"),
    row(&[Rule::PackAbsent], ALL, "A3").returns("NMVS_NC_PC_02"),
    row(&[Rule::ExpiryMismatch], OUTCOMES, "A52").returns("NMVS_FE_LOT_12"),
    row(&[Rule::LotMismatch], OUTCOMES, "A68").returns("NMVS_FE_LOT_13"),
    AlertMapping {
        own_alert: Some("A10"),
        ..row(&[pack(State::Dispensed)], &[number::DISPENSE, number::DISPENSE_PARTLY], "A7").returns(ALREADY_SET)
    },
    row(&[pack(State::Sample)], &[number::SAMPLE], "A7").returns(ALREADY_SET),
    row(&[pack(State::Exported)], &[number::EXPORT], "A7").returns(ALREADY_SET),
    row(&[pack(State::Destroyed)], &[number::DESTROY], "A7").returns(ALREADY_SET),
    row(&[pack(State::Stolen)], &[number::STOLEN], "A7").returns(ALREADY_SET),
    row(&[Rule::HoldAlready], &[number::LOCK, number::QUARANTINE], "A7").returns(ALREADY_SET),
    row(
        &[
            pack(State::Dispensed),
            pack(State::Sample),
            pack(State::Exported),
            pack(State::Locked),
            pack(State::Quarantined),
            pack(State::Stolen),
            pack(State::Destroyed),
            unit(State::Exported),
            unit(State::Locked),
            unit(State::Quarantined),
            unit(State::Stolen),
            unit(State::Destroyed),
        ],
        ALL,
        "A24",
    )
    .returns("NMVS_NC_PCK_22"),
    row_without_alert(&[pack(State::InTransit), Rule::PackInsideUnit, Rule::HolderOther], ALL),
    row_without_alert(
        &[
            lot(State::Locked),
            lot(State::Quarantined),
            lot(State::Withdrawn),
            lot(State::Recalled),
            product(State::Withdrawn),
            product(State::Recalled),
            Rule::Expired,
        ],
        FORWARD,
    ),
    row(&[Rule::UndoDays], &[number::UNDO], "A4").returns("NMVS_NC_PCK_20"),
    row(&[Rule::UndoPlace], &[number::SHIP_CANCEL, number::UNDO], "A24").returns("NMVS_NC_PCK_21"),
    row(&[Rule::UndoKind, Rule::UndoNothing], &[number::UNDO], "A24").returns("NMVS_NC_PCK_06"),
];
