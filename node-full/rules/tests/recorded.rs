//! Tests for products, lots and packs that hospitals record, and for corrections of expiry dates.

use crate::{
    ledger::{
        CLINIC, HOSPITAL, MANUFACTURER, PHARMACY, REGULATOR, SITE, TestLedger, WHOLESALER, at_site, lot_name, product,
        product_info, register_packs, register_product, release_lot, ship_to, unit,
    },
    proofs::verify_scan,
};
use medproof_core::{
    identity::{Day, MemberId},
    leaf::{Leaf, RecordedProduct},
    verdict::{Overall, Purpose, codes},
};
use medproof_rules::body::{
    Act, AggregationBody, Capacity, HoldReason, Lock, LotCorrection, LotHold, LotRestriction, PackHoldReason,
    ProductChange, ProductRecord, ProductRestriction, Quarantine, RecallDepth, ReturnOutside, ReturnReason, Severity,
    TakeBack,
};

/// The expiry date of the test lots: 2027-01-01.
pub(crate) const EXPIRY: u32 = 20_819;

/// Creates a chain on which the hospital has recorded product 1, its lot `L1` and the pack `S1`.
pub(crate) fn recorded() -> TestLedger {
    recorded_under(3)
}

pub(crate) fn recorded_under(rules_version: u32) -> TestLedger {
    let mut ledger = TestLedger::new();
    ledger.force_rules(rules_version);
    for act in [Act::ProductRecord(details()), record_lot("L1"), record_packs("L1", &["S1"])] {
        ledger.apply_ok(HOSPITAL, act);
    }
    ledger
}

/// Creates a chain on which the manufacturer has released the lot `L1` under `rules_version`, with the pack `S1`.
fn released(rules_version: u32) -> TestLedger {
    let mut ledger = TestLedger::new();
    ledger.force_rules(rules_version);
    for act in [register_product(1, None), release_lot(1, "L1", EXPIRY), register_packs(1, "L1", &["S1"])] {
        ledger.apply_ok(MANUFACTURER, act);
    }
    ledger.force_rules(3);
    ledger
}

pub(crate) fn details() -> ProductRecord {
    ProductRecord { product: product(1), info: product_info(None) }
}

fn record_lot(lot: &str) -> Act {
    let Act::LotRelease(fields) = release_lot(1, lot, EXPIRY) else { panic!("a release") };
    Act::LotRecord(fields)
}

fn record_packs(lot: &str, serials: &[&str]) -> Act {
    let Act::PackRegister(fields) = register_packs(1, lot, serials) else { panic!("a registration") };
    Act::PackRecord(fields)
}

pub(crate) fn correct(previous: u32, expiry: u32) -> Act {
    let (product, lot, reason) = (product(1), lot_name("L1"), HoldReason::Mistake);
    Act::LotCorrect(LotCorrection { product, lot, previous: Day(previous), expiry: Day(expiry), reason })
}

fn recall(lot: &str) -> Act {
    let (severity, depth) = (Severity::One, RecallDepth::Patients);
    Act::LotRecall(LotRestriction { product: product(1), lot: lot_name(lot), severity, depth })
}

pub(crate) fn change(new_issuer: Option<u32>) -> Act {
    let ProductRecord { product, info } = details();
    Act::ProductChange(ProductChange { product, info, random_serials: false, new_issuer: new_issuer.map(MemberId) })
}

fn return_outside(ledger: &TestLedger) -> Act {
    Act::ReturnOutside(ReturnOutside { reason: ReturnReason::NotStated, site: SITE, items: ledger.held(&["S1"]) })
}

fn quarantine(ledger: &TestLedger) -> Act {
    Act::Quarantine(Quarantine { reason: PackHoldReason::NotStated, items: ledger.held(&["S1"]) })
}

/// Returns a dispenser's verdict on the code that follows the GTIN.
fn verdict(ledger: &TestLedger, rest: &str) -> (Overall, Vec<&'static str>) {
    let verdict = verify_scan(ledger, &format!("]d201{}{rest}", product(1).code()), Purpose::Dispenser);
    (verdict.overall, verdict.reasons)
}

#[test]
fn two_hospitals_share_a_batch_but_not_a_serial() {
    let mut ledger = recorded();
    ledger.apply_ok(CLINIC, record_packs("L1", &["S2"]));
    ledger.apply_ok(CLINIC, record_lot("L2"));
    assert_eq!(ledger.refusal_code(CLINIC, record_packs("L2", &["S1"])), "rules.pack.present");
    assert_eq!(verdict(&ledger, "21S2"), (Overall::Ok, vec![codes::ACTIVE, codes::RECORDED]));
    ledger.apply_ok(HOSPITAL, Act::Dispense(at_site(ledger.held(&["S1"]))));
    let again = Act::Dispense(at_site(ledger.held(&["S1"])));
    assert_eq!(ledger.refusal_code(CLINIC, again), "rules.state.dispensed-pack");
    ledger.check_chains();
}

#[test]
fn recording_gives_no_power_over_other_hospitals() {
    let mut ledger = recorded();
    ledger.apply_ok(CLINIC, record_packs("L1", &["S2"]));
    let (severity, depth) = (Severity::One, RecallDepth::Patients);
    let refused = [
        recall("L1"),
        Act::ProductRecall(ProductRestriction { product: product(1), severity, depth }),
        Act::LotQuarantine(LotHold { product: product(1), lot: lot_name("L1"), reason: HoldReason::Quality }),
        Act::Lock(Lock { reason: PackHoldReason::NotStated, items: ledger.unsalted(Capacity::Issuer, &["S2"]) }),
        release_lot(1, "L9", EXPIRY),
        change(Some(HOSPITAL)),
    ];
    for act in refused {
        assert_eq!(ledger.refusal_code(HOSPITAL, act.clone()), "rules.issuer.other", "{act:?}");
    }
    assert_eq!(ledger.refusal_code(CLINIC, change(None)), "rules.issuer.other");
    ledger.apply_ok(HOSPITAL, change(None));
    assert_eq!(verdict(&ledger, "").1, [codes::PRODUCT_ONLY, codes::RECORDED]);
}

#[test]
fn only_hospitals_record_and_never_a_members_goods() {
    let mut ledger = recorded();
    for member in [MANUFACTURER, WHOLESALER, PHARMACY] {
        assert_eq!(ledger.refusal_code(member, record_packs("L1", &["S2"])), "rules.event.sender");
        assert!(ledger.act(member, record_lot("L2")).is_err());
    }
    let mut ledger = released(3);
    assert_eq!(ledger.refusal_code(HOSPITAL, Act::ProductRecord(details())), "rules.product.present");
    for act in [record_lot("L2"), record_packs("L1", &["S2"])] {
        assert_eq!(ledger.refusal_code(HOSPITAL, act), "rules.product.owned");
    }
    assert_eq!(ledger.refusal_code(MANUFACTURER, return_outside(&ledger)), "rules.product.owned");
    ledger.force_rules(2);
    assert_eq!(ledger.refusal_code(HOSPITAL, record_lot("L2")), "rules.event.kind");
}

#[test]
fn a_recall_reaches_serials_that_nobody_recorded() {
    let mut ledger = recorded();
    assert_eq!(verdict(&ledger, "10L1\u{1d}21S9"), (Overall::Unknown, vec![codes::NOT_RECORDED]));
    ledger.apply_ok(REGULATOR, recall("L1"));
    assert_eq!(verdict(&ledger, "21S1").0, Overall::DoNotUse);
    assert_eq!(
        verdict(&ledger, "10L1\u{1d}21S9"),
        (Overall::DoNotUse, vec![codes::NOT_RECORDED, "state.recalled-lot"])
    );
    assert_eq!(verdict(&ledger, "10L2\u{1d}21S9").0, Overall::Unknown);
    assert_eq!(ledger.refusal_code(CLINIC, record_packs("L1", &["S9"])), "rules.state.recalled-lot");
}

#[test]
fn a_recall_is_never_refused_for_lack_of_room() {
    let mut ledger = recorded();
    for number in 0..=RecordedProduct::MAX_RESTRICTED {
        ledger.apply_ok(REGULATOR, record_lot(&format!("R{number}")));
        ledger.apply_ok(REGULATOR, recall(&format!("R{number}")));
    }
    assert_eq!(verdict(&ledger, "10R0\u{1d}21S9").0, Overall::Unknown);
    assert_eq!(verdict(&ledger, "10R0").0, Overall::DoNotUse);
    assert_eq!(verdict(&ledger, "10R1\u{1d}21S9").0, Overall::DoNotUse);
}

#[test]
fn a_manufacturer_takes_the_product_over() {
    let mut ledger = recorded();
    assert_eq!(ledger.refusal_code(HOSPITAL, Act::ProductTakeOver(details())), "rules.event.sender");
    ledger.apply_ok(MANUFACTURER, Act::ProductTakeOver(details()));
    ledger.apply_ok(MANUFACTURER, release_lot(1, "N1", EXPIRY + 400));
    ledger.apply_ok(MANUFACTURER, register_packs(1, "N1", &["M1"]));
    assert_eq!(verdict(&ledger, "21M1"), (Overall::Ok, vec![codes::ACTIVE]));
    assert_eq!(verdict(&ledger, "21S1"), (Overall::Ok, vec![codes::ACTIVE, codes::RECORDED]));
    assert_eq!(verdict(&ledger, "1727010110L1\u{1d}21S9").0, Overall::Unknown);
    assert_eq!(verdict(&ledger, "1728020510N1\u{1d}21M9"), (Overall::DoNotUse, vec![codes::ABSENT_PACK]));

    ledger.apply_ok(CLINIC, record_packs("L1", &["S2"]));
    for act in [record_lot("L2"), record_packs("N1", &["M2"])] {
        assert_eq!(ledger.refusal_code(CLINIC, act), "rules.product.owned");
    }
    assert_eq!(ledger.refusal_code(HOSPITAL, change(None)), "rules.issuer.other");
    ledger.apply_ok(MANUFACTURER, record_lot("L2"));
    ledger.apply_ok(MANUFACTURER, recall("L1"));
    assert_eq!(verdict(&ledger, "21S2").0, Overall::DoNotUse);
}

#[test]
fn a_regulator_assigns_the_product_to_a_manufacturer() {
    let mut ledger = recorded();
    ledger.apply_ok(REGULATOR, change(Some(MANUFACTURER)));
    let Some(Leaf::RecordedProduct(leaf)) = ledger.leaf(ledger.paths().product(&product(1))) else { panic!() };
    assert_eq!(leaf.owner(), Some(MemberId(MANUFACTURER)));
}

#[test]
fn a_pack_returned_to_an_outside_supplier_can_reach_another_hospital() {
    let mut ledger = recorded();
    ledger.apply_ok(HOSPITAL, return_outside(&ledger));
    assert_eq!(verdict(&ledger, "21S1"), (Overall::Unknown, vec![codes::NOT_RECORDED]));
    ledger.apply_ok(CLINIC, record_lot("L2"));
    assert_eq!(ledger.refusal_code(CLINIC, record_packs("L2", &["S1"])), "rules.pack.present");
    ledger.apply_ok(CLINIC, record_packs("L1", &["S1"]));
    ledger.apply_ok(CLINIC, Act::Dispense(at_site(ledger.held(&["S1"]))));
    assert_eq!(ledger.pack("S1").events, 4);
    ledger.check_chains();
}

#[test]
fn a_quarantined_pack_stays_unusable_after_its_return() {
    let mut ledger = recorded();
    ledger.apply_ok(HOSPITAL, quarantine(&ledger));
    ledger.apply_ok(HOSPITAL, return_outside(&ledger));
    assert_eq!(verdict(&ledger, "21S1").0, Overall::DoNotUse);
    assert_eq!(ledger.refusal_code(CLINIC, record_packs("L1", &["S1"])), "rules.pack.present");

    let mut ledger = recorded();
    ledger.apply_ok(HOSPITAL, ship_to(CLINIC, ledger.held(&["S1"])));
    assert_eq!(ledger.refusal_code(CLINIC, return_outside(&ledger)), "rules.state.in-transit-pack");
}

#[test]
fn a_record_that_was_taken_back_does_not_condemn_the_pack() {
    let mut ledger = recorded();
    ledger.apply_ok(HOSPITAL, Act::TakeBack(TakeBack { items: ledger.held(&["S1"]) }));
    assert_eq!(verdict(&ledger, "21S1"), (Overall::Unknown, vec![codes::NOT_RECORDED]));
    ledger.apply_ok(CLINIC, record_packs("L1", &["S1"]));
}

#[test]
fn an_issuer_extends_a_date_only_until_a_pack_moves() {
    let moves: [fn(&TestLedger) -> Act; 2] = [
        |ledger| ship_to(HOSPITAL, ledger.held(&["S1"])),
        |ledger| Act::Aggregate(AggregationBody { unit: unit(1, 1), unit_salt: None, items: ledger.held(&["S1"]) }),
    ];
    for first_move in moves {
        let mut ledger = released(3);
        assert_eq!(ledger.refusal_code(HOSPITAL, correct(EXPIRY, EXPIRY - 1)), "rules.issuer.other");
        ledger.apply_ok(MANUFACTURER, correct(EXPIRY, EXPIRY + 1));
        assert_eq!(verdict(&ledger, "1727010221S1").0, Overall::Ok);
        ledger.apply_ok(MANUFACTURER, first_move(&ledger));
        assert_eq!(ledger.refusal_code(MANUFACTURER, correct(EXPIRY + 1, EXPIRY + 2)), "rules.lot.moved");
        ledger.apply_ok(MANUFACTURER, correct(EXPIRY + 1, EXPIRY - 5));
        assert_eq!(ledger.refusal_code(MANUFACTURER, correct(EXPIRY - 5, EXPIRY)), "rules.lot.moved");
        ledger.apply_ok(REGULATOR, correct(EXPIRY - 5, EXPIRY + 9));
    }
}

#[test]
fn a_quarantine_is_no_move_and_older_lots_count_as_moved() {
    let mut ledger = released(3);
    ledger.apply_ok(MANUFACTURER, quarantine(&ledger));
    ledger.apply_ok(MANUFACTURER, correct(EXPIRY, EXPIRY + 1));
    assert_eq!(released(2).refusal_code(MANUFACTURER, correct(EXPIRY, EXPIRY + 1)), "rules.lot.moved");
}

#[test]
fn a_hospital_corrects_its_record_until_another_relies_on_it() {
    let mut ledger = recorded();
    assert_eq!(ledger.refusal_code(CLINIC, correct(EXPIRY, EXPIRY + 1)), "rules.issuer.other");
    ledger.apply_ok(HOSPITAL, correct(EXPIRY, EXPIRY + 1));
    ledger.apply_ok(CLINIC, record_packs("L1", &["S2"]));
    assert_eq!(ledger.refusal_code(HOSPITAL, correct(EXPIRY + 1, EXPIRY)), "rules.lot.moved");
    ledger.apply_ok(REGULATOR, correct(EXPIRY + 1, EXPIRY));
    assert_eq!(verdict(&ledger, "1727010121S2"), (Overall::Ok, vec![codes::ACTIVE, codes::RECORDED]));
}

#[test]
fn wholesalers_and_pharmacies_record_and_correct_from_rules_version_5_on() {
    for member in [WHOLESALER, PHARMACY] {
        let mut ledger = TestLedger::new();
        for act in [Act::ProductRecord(details()), record_lot("L1"), record_packs("L1", &["S1"])] {
            ledger.force_rules(4);
            assert_eq!(ledger.refusal_code(member, act.clone()), "rules.event.sender");
            ledger.force_rules(5);
            ledger.apply_ok(member, act);
        }
        ledger.apply_ok(member, correct(EXPIRY, EXPIRY - 1));
    }
}
