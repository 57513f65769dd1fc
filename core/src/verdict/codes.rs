//! The verdict's reason codes, and their equivalents in the European Medicines Verification System (EMVS) and the
//! Verification Router Service (VRS).
//!
//! Trust codes come from [`crate::client::TrustError`] and scan codes from [`crate::scan::ScanError`]. This module
//! defines the rest. The codes are stable, because clients use them as message keys.

use super::ItemLevel;
use crate::leaf::State;

/// A leaf can only be understood by a newer client.
pub const NEWER_LEAF: &str = "trust.newer-client.leaf";
/// The header is older than the newest trusted one.
pub const OLDER_HEADER: &str = "trust.older-header";
/// The proof was stored earlier instead of being fetched from a node.
pub const CARRIED: &str = "freshness.carried";
/// The proof is too old.
pub const STALE: &str = "freshness.stale";
/// This client has already seen a proof for the pack at a greater height.
pub const SUPERSEDED: &str = "freshness.superseded";
/// The header's time is ahead of the device's clock.
pub const FUTURE: &str = "freshness.future";
/// The serial is not registered, though the product is.
pub const ABSENT_PACK: &str = "identifier.absent-pack";
/// The lot is not registered, though the product is.
pub const ABSENT_LOT: &str = "identifier.absent-lot";
/// The SSCC is not registered.
pub const ABSENT_UNIT: &str = "identifier.absent-unit";
/// The product is not in this registry.
pub const UNKNOWN_PRODUCT: &str = "identifier.unknown-product";
/// No hospital has recorded this serial or lot of a product whose manufacturer did not register its packs.
pub const NOT_RECORDED: &str = "identifier.not-recorded";
/// The scan identifies only a lot.
pub const LOT_ONLY: &str = "identifier.lot-only";
/// The scan identifies only a product.
pub const PRODUCT_ONLY: &str = "identifier.product-only";
/// The scan identifies a case or pallet, whose contents were not checked.
pub const UNIT_ONLY: &str = "identifier.unit-only";
/// The scan can be read in more than one way.
pub const AMBIGUOUS: &str = "identifier.scan.ambiguous";
/// The scan had several possible interpretations, and the one that matches the ledger was used.
pub const READ_AS: &str = "identifier.read-as";
/// The typed code was not found and may contain a typo.
pub const TYPED: &str = "identifier.typed";
/// The lot on the pack differs from the ledger.
pub const LOT_MISMATCH: &str = "agreement.lot-mismatch";
/// The expiry date on the pack differs from the ledger.
pub const EXPIRY_MISMATCH: &str = "agreement.expiry-mismatch";
/// The expiry date on the pack differs from the one that a hospital recorded.
pub const EXPIRY_DIFFERS: &str = "agreement.expiry-differs";
/// Two codes on one pack identify different registered packs.
pub const CODES_DIFFER: &str = "agreement.codes-differ";
/// The pack was found by one of the secondary product codes in the scan, but the scan's main product code is proved not
/// to be registered.
pub const MAIN_CODE_UNKNOWN: &str = "agreement.main-code-unknown";
/// A patient has the pack, but the ledger does not show it as dispensed.
pub const NOT_DISPENSED: &str = "state.not-dispensed";
/// The pack and its enclosing units, lot and product are all in the active state.
pub const ACTIVE: &str = "state.active";
/// The pack expired long ago and its leaf was compacted.
pub const RETIRED_PACK: &str = "state.retired-pack";
/// The unit was unpacked.
pub const DISSOLVED_UNIT: &str = "state.dissolved-unit";
/// On hold because storage limits were exceeded.
pub const EXCURSION: &str = "state.excursion";
/// A hospital or pharmacy has reported a recall of the lot, which a regulator has not yet confirmed or dismissed.
pub const RECALL_REPORTED: &str = "state.recall-reported";
/// The lot has expired.
pub const EXPIRED: &str = "expiry.expired";
/// The expiry date printed on the pack has passed, and no manufacturer has stated one on the ledger.
pub const EXPIRED_ON_PACK: &str = "expiry.expired-on-pack";
/// The issuer's key was compromised before release or registration.
pub const KEY_COMPROMISED: &str = "issuer.key-compromised";
/// The issuer is suspended or excluded now.
pub const ISSUER_NOT_ADMITTED: &str = "issuer.not-admitted";
/// A hospital recorded the item, not its manufacturer.
pub const RECORDED: &str = "issuer.recorded-by-hospital";
/// Hospitals disagree about the name or the strength of a recorded product.
pub const DISPUTED: &str = "issuer.details-disputed";

/// The causes of a reported recall, in the order of their numbers from 1.
pub(super) const RECALL_REASONS: [&str; 8] = [
    "recall.reason.1",
    "recall.reason.2",
    "recall.reason.3",
    "recall.reason.4",
    "recall.reason.5",
    "recall.reason.6",
    "recall.reason.7",
    "recall.reason.8",
];

/// Returns the reason code for an item in `state`, or `None` if the state is active. `level` says whether the item is a
/// pack, unit, lot or product.
pub const fn state(state: State, level: ItemLevel) -> Option<&'static str> {
    macro_rules! of {
        ($level:literal) => {
            match state {
                State::Active => return None,
                State::InTransit => concat!("state.in-transit-", $level),
                State::PartlyDispensed => concat!("state.partly-dispensed-", $level),
                State::Dispensed => concat!("state.dispensed-", $level),
                State::Sample => concat!("state.sample-", $level),
                State::Exported => concat!("state.exported-", $level),
                State::Locked => concat!("state.locked-", $level),
                State::Quarantined => concat!("state.quarantined-", $level),
                State::Withdrawn => concat!("state.withdrawn-", $level),
                State::Recalled => concat!("state.recalled-", $level),
                State::Stolen => concat!("state.stolen-", $level),
                State::Destroyed => concat!("state.destroyed-", $level),
            }
        };
    }
    Some(match level {
        ItemLevel::Pack => of!("pack"),
        ItemLevel::Lot => of!("lot"),
        ItemLevel::Product => of!("product"),
        ItemLevel::Unit => of!("unit"),
    })
}

/// Returns the EMVS alert code for a reason, if there is one.
pub fn emvs_alert(code: &str) -> Option<&'static str> {
    Some(match code {
        UNKNOWN_PRODUCT => "A1",
        ABSENT_LOT => "A2",
        ABSENT_PACK => "A3",
        "state.dispensed-pack" | "state.partly-dispensed-pack" => "A7",
        EXPIRY_MISMATCH => "A52",
        LOT_MISMATCH => "A68",
        _ if is_inactive_pack(code) => "A24",
        _ => return None,
    })
}

/// Returns the VRS (GS1 Lightweight Messaging 1.1) failure reason for a set of reasons.
pub fn vrs_failure_reason(codes: &[&str]) -> Option<&'static str> {
    let has = |code: &str| codes.contains(&code);
    if has(UNKNOWN_PRODUCT) || has(ABSENT_PACK) {
        return Some("No_match_GTIN_Serial");
    }
    match (has(LOT_MISMATCH), has(EXPIRY_MISMATCH)) {
        (true, true) => Some("No_match_GTIN_Serial_Lot_Expiry"),
        (true, false) => Some("No_match_GTIN_Serial_Lot"),
        (false, true) => Some("No_match_GTIN_Serial_Expiry"),
        (false, false) => None,
    }
}

/// Returns the value of the VRS `additionalInfo` field for the most serious of these reason codes.
pub fn vrs_additional_info(codes: &[&str]) -> Option<&'static str> {
    let any = |prefixes: &[&str]| codes.iter().any(|code| prefixes.iter().any(|prefix| code.starts_with(prefix)));
    if any(&["state.stolen-", CODES_DIFFER, KEY_COMPROMISED]) {
        Some("Suspect")
    } else if any(&["state.recalled-", "state.withdrawn-"]) {
        Some("Recalled")
    } else if any(&[EXPIRED]) {
        Some("Expired")
    } else {
        None
    }
}

fn is_inactive_pack(code: &str) -> bool {
    let levels = [ItemLevel::Pack, ItemLevel::Unit];
    let inactive = State::ALL.iter().filter(|state| **state > State::Dispensed);
    inactive.flat_map(|known| levels.map(|level| state(*known, level))).any(|known| known == Some(code))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    const LEVELS: [ItemLevel; 4] = [ItemLevel::Pack, ItemLevel::Unit, ItemLevel::Lot, ItemLevel::Product];

    #[test]
    fn every_state_of_every_level_has_a_code_but_active() {
        let mut codes = BTreeSet::new();
        for known in State::ALL {
            for level in LEVELS {
                let expected = std::format!("state.{}-{}", known.name(), level.name());
                let code = state(known, level);
                assert_eq!(code, (known != State::Active).then_some(expected.as_str()));
                codes.extend(code);
            }
        }
        assert_eq!(codes.len(), 11 * 4);
    }

    #[test]
    fn maps_reasons_to_emvs_alerts() {
        for (code, alert) in [
            (UNKNOWN_PRODUCT, Some("A1")),
            (ABSENT_LOT, Some("A2")),
            (ABSENT_PACK, Some("A3")),
            ("state.dispensed-pack", Some("A7")),
            ("state.partly-dispensed-pack", Some("A7")),
            ("state.dispensed-unit", None),
            ("state.stolen-pack", Some("A24")),
            ("state.exported-unit", Some("A24")),
            ("state.recalled-lot", None),
            ("state.in-transit-pack", None),
            (EXPIRY_MISMATCH, Some("A52")),
            (LOT_MISMATCH, Some("A68")),
            (ACTIVE, None),
            (STALE, None),
        ] {
            assert_eq!(emvs_alert(code), alert, "{code}");
        }
    }

    #[test]
    fn maps_mismatches_to_vrs_reasons() {
        let reason = |codes: &[&str]| vrs_failure_reason(codes);
        assert_eq!(reason(&[ACTIVE]), None);
        assert_eq!(reason(&[UNKNOWN_PRODUCT]), Some("No_match_GTIN_Serial"));
        assert_eq!(reason(&[STALE, ABSENT_PACK, LOT_MISMATCH]), Some("No_match_GTIN_Serial"));
        assert_eq!(reason(&[LOT_MISMATCH]), Some("No_match_GTIN_Serial_Lot"));
        assert_eq!(reason(&[EXPIRY_MISMATCH]), Some("No_match_GTIN_Serial_Expiry"));
        assert_eq!(reason(&[EXPIRY_MISMATCH, LOT_MISMATCH]), Some("No_match_GTIN_Serial_Lot_Expiry"));
    }

    #[test]
    fn vrs_info_reports_the_most_serious_reason() {
        let info = |codes: &[&str]| vrs_additional_info(codes);
        assert_eq!(info(&[ACTIVE]), None);
        assert_eq!(info(&[EXPIRED]), Some("Expired"));
        assert_eq!(info(&[EXPIRED, "state.recalled-lot"]), Some("Recalled"));
        assert_eq!(info(&["state.withdrawn-product"]), Some("Recalled"));
        for suspect in ["state.stolen-pack", "state.stolen-unit", CODES_DIFFER, KEY_COMPROMISED] {
            assert_eq!(info(&[EXPIRED, "state.recalled-lot", suspect]), Some("Suspect"));
        }
    }
}
