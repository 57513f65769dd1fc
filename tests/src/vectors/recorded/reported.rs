//! Test vectors for recalls that a hospital has reported, and for disputed details.

use super::{
    ACTIVE, BAD, Fixture, HOSPITAL, LOT_RECALLED, MEMBERS, NOT_RECORDED, OUTSIDE, RECORDED, lot_number, now,
    recorded_product, scan,
};
use crate::{
    ledger::parse_unambiguous,
    stock::{self, LOT, pack_id, pack_scan, product_code},
    vectors::case::VectorCase,
};
use medproof_core::{
    encoding::Message,
    leaf::{self, Leaf, Pack, RecordedProduct, ReportedLot, State, StateCode},
    proof::Proof,
    prove::scan_keys,
};
use serde_json::Value;

const REPORTED: &str = "state.recall-reported";
const CAUSE: &str = "recall.reason.2";

pub(super) fn cases(before: &Fixture) -> Vec<Value> {
    let after = with_reports(before);
    let case = |name: &str, scan: String| VectorCase { name: format!("reported/{name}"), ..after.case(name, &scan) };
    let held = |name: &str, scan: String| case(name, scan).policy("holder", "online");
    let mut cases = vec![
        held("marked-pack", pack_scan(OUTSIDE, "MARKED"))
            .gives(BAD, &["state.recalled-pack", REPORTED, CAUSE, RECORDED]),
        held("dispensed-elsewhere", pack_scan(OUTSIDE, "DISPENSED"))
            .gives("warn", &["state.dispensed-pack", REPORTED, CAUSE, RECORDED]),
        case("pack-in-stock", pack_scan(OUTSIDE, "ACTIVE")).gives("warn", &[ACTIVE, REPORTED, CAUSE, RECORDED]),
        case("batch-code", scan(OUTSIDE, "", LOT, ""))
            .gives("warn", &["identifier.lot-only", REPORTED, CAUSE, RECORDED]),
        case("unrecorded-serial", pack_scan(OUTSIDE, "NONE")).gives("unknown", &[NOT_RECORDED, REPORTED]),
        case("members-pack", pack_scan(MEMBERS, "ACTIVE")).gives("warn", &[ACTIVE, REPORTED, CAUSE]),
        held("members-marked-pack", pack_scan(MEMBERS, "MARKED")).gives(BAD, &["state.recalled-pack", REPORTED, CAUSE]),
    ];
    cases.extend(hidden(before, &after));
    cases.extend(listed(before));
    cases
}

/// Builds the proofs with which a node could try to hide a report.
fn hidden(before: &Fixture, after: &Fixture) -> Vec<Value> {
    let scan = pack_scan(OUTSIDE, "DISPENSED");
    let keys = scan_keys(&parse_unambiguous(&scan));
    let paths = after.ledger.paths();
    let [product, lot, pack] = [
        paths.product(&product_code(OUTSIDE)),
        paths.lot(&product_code(OUTSIDE), &lot_number(LOT)),
        paths.pack(&pack_id(OUTSIDE, "DISPENSED")),
    ];
    let forged = |name: &str, source: &Fixture, mut proved: Vec<_>| {
        proved.sort();
        let state = source.ledger.tree.prove(&proved).expect("few paths");
        let proof =
            Proof::new(keys.clone(), Vec::new(), after.block.header.clone(), after.block.certificate.clone(), state);
        let case = after.case(name, &scan).policy("holder", "online");
        VectorCase { name: format!("reported/hidden/{name}"), proof: proof.expect("a proof").to_bytes(), ..case }
    };
    let replayed = VectorCase {
        name: "reported/hidden/earlier-block".into(),
        now_ms: now(&after.block),
        ..before.case("", &scan)
    };
    vec![
        forged("earlier-leaves", before, vec![product, lot, pack]).fails("trust.state.root"),
        forged("without-the-lot", after, vec![product, pack]).fails("trust.proof.incomplete"),
        replayed
            .policy("holder", "online")
            .gives("cannot-tell", &["freshness.stale", "state.dispensed-pack", RECORDED]),
    ]
}

/// Builds the cases in which only the product's list has the finding.
fn listed(before: &Fixture) -> Vec<Value> {
    let with_entry = |name: &str, state: StateCode, lot: &str| {
        let product =
            Leaf::RecordedProduct(RecordedProduct { restricted: vec![(state, lot_number(lot))], ..recorded_product() });
        before.with_value(name, before.ledger.paths().product(&product_code(OUTSIDE)), product.to_value())
    };
    vec![
        with_entry("disputed", RecordedProduct::DISPUTED, "OTHER")
            .gives("warn", &[ACTIVE, "issuer.details-disputed", RECORDED]),
        with_entry("recalled-in-other-case", State::Recalled.into(), &LOT.to_lowercase())
            .gives(BAD, &[LOT_RECALLED, RECORDED]),
    ]
}

/// Returns the ledger an hour later, when [`LOT`] is reported for a recorded product and for a member's.
fn with_reports(before: &Fixture) -> Fixture {
    let mut ledger = before.ledger.clone();
    for (n, is_recorded) in [(OUTSIDE, true), (MEMBERS, false)] {
        let lot = if is_recorded { leaf::Lot { issuer: HOSPITAL, ..stock::lot() } } else { stock::lot() };
        ledger.put(
            ledger.paths().lot(&product_code(n), &lot.lot),
            &Leaf::ReportedLot(ReportedLot { lot, is_recorded, reason: 2 }),
        );
        let active = stock::pack(&ledger, n, HOSPITAL);
        ledger.put_pack(n, "MARKED", Pack { state: State::Recalled.into(), quantity_left: 0, ..active.clone() });
        ledger.put_pack(n, "ACTIVE", active);
    }
    let product =
        RecordedProduct { restricted: vec![(RecordedProduct::REPORTED, lot_number(LOT))], ..recorded_product() };
    ledger.put(ledger.paths().product(&product_code(OUTSIDE)), &Leaf::RecordedProduct(product));
    let block = ledger.seal(3_600_000);
    Fixture { ledger, anchor: before.anchor.clone(), block }
}
