//! Tests for reported recalls, disputes and changes of a product's owner (rules version 4).

use crate::{
    ledger::{
        CLINIC, HOSPITAL, MANUFACTURER, REGULATOR, TestLedger, WHOLESALER, at_site, lot_name, product, product_info,
        register_packs, register_product, release_lot,
    },
    proofs::verify_scan,
    recorded::{EXPIRY, correct, details, recorded},
};
use medproof_core::{
    identity::{Day, MemberId},
    verdict::{Overall, Purpose, codes},
};
use medproof_rules::body::{
    Act, DestroyReason, HoldReason, LotHold, LotRelease, LotReport, LotRestriction, PackLotCorrection, PackRecall,
    PackSizeCorrection, PartialWriteOff, ProductConsent, ProductDispute, ProductGiveUp, RecallDepth, RecallReason,
    Severity,
};

fn ledger() -> TestLedger {
    let mut ledger = recorded();
    ledger.force_rules(4);
    ledger
}

pub(crate) fn report() -> Act {
    Act::LotReport(LotReport {
        product: product(1),
        lot: lot_name("L1"),
        severity: Severity::One,
        reason: RecallReason::NotStated,
    })
}

pub(crate) fn lot() -> LotHold {
    LotHold { product: product(1), lot: lot_name("L1"), reason: HoldReason::Cleared }
}

fn recall() -> Act {
    Act::LotRecall(LotRestriction {
        product: product(1),
        lot: lot_name("L1"),
        severity: Severity::One,
        depth: RecallDepth::Patients,
    })
}

fn consent(member: u32) -> Act {
    Act::ProductConsent(ProductConsent { product: product(1), member: MemberId(member) })
}

fn overall(ledger: &TestLedger, serial: &str, purpose: Purpose) -> Overall {
    verify_scan(ledger, &format!("]d201{}21{serial}", product(1).code()), purpose).overall
}

#[test]
fn a_warning_lasts_while_any_report_is_open() {
    assert_eq!(recorded().refusal_code(HOSPITAL, report()), "rules.event.kind");
    let mut ledger = ledger();
    assert_eq!(ledger.refusal_code(WHOLESALER, report()), "rules.event.sender");
    for member in [HOSPITAL, CLINIC] {
        ledger.apply_ok(member, report());
    }
    assert_eq!(ledger.refusal_code(CLINIC, report()), "rules.hold.already");
    ledger.apply_ok(HOSPITAL, Act::LotReportWithdraw(lot()));
    assert_eq!(ledger.refusal_code(HOSPITAL, Act::LotReportWithdraw(lot())), "rules.hold.none");
    assert_eq!(overall(&ledger, "S1", Purpose::Dispenser), Overall::Warn);
    assert_eq!(ledger.refusal_code(HOSPITAL, Act::LotReportDismiss(lot())), "rules.event.sender");
    ledger.apply_ok(REGULATOR, Act::LotReportDismiss(lot()));
    assert_eq!(overall(&ledger, "S1", Purpose::Dispenser), Overall::Ok);
    assert_eq!(ledger.refusal_code(CLINIC, report()), "rules.hold.already");
}

#[test]
fn a_report_blocks_nobody_and_a_recall_replaces_it() {
    let mut ledger = ledger();
    ledger.apply_ok(CLINIC, report());
    ledger.apply_ok(HOSPITAL, Act::Dispense(at_site(ledger.held(&["S1"]))));
    ledger.apply_ok(REGULATOR, recall());
    let verdict = verify_scan(&ledger, &format!("]d201{}21S1", product(1).code()), Purpose::Holder);
    assert!(verdict.overall == Overall::DoNotUse && !verdict.reasons.contains(&codes::RECALL_REPORTED), "{verdict:?}");
    ledger.check_chains();
}

#[test]
fn only_the_dispenser_marks_a_dispensed_pack() {
    let mut ledger = ledger();
    let fields = |ledger: &TestLedger| PackRecall { items: ledger.held(&["S1"]) };
    assert!(ledger.act(HOSPITAL, Act::PackRecall(fields(&ledger))).is_err());
    ledger.apply_ok(HOSPITAL, Act::Dispense(at_site(ledger.held(&["S1"]))));
    assert_eq!(ledger.refusal_code(CLINIC, Act::PackRecall(fields(&ledger))), "rules.holder.other");
    ledger.apply_ok(HOSPITAL, Act::PackRecall(fields(&ledger)));
    assert_eq!(overall(&ledger, "S1", Purpose::Holder), Overall::DoNotUse);
    assert_eq!(
        ledger.refusal_code(HOSPITAL, Act::Dispense(at_site(ledger.held(&["S1"])))),
        "rules.state.dispensed-pack"
    );
    ledger.apply_ok(HOSPITAL, Act::PackRecallLift(fields(&ledger)));
    assert_eq!(overall(&ledger, "S1", Purpose::Holder), Overall::Ok);
    ledger.check_chains();
}

#[test]
fn a_pack_moves_into_a_recalled_lot_but_not_out_of_one() {
    let mut ledger = ledger();
    let move_to = |ledger: &TestLedger, lot| {
        Act::PackLotCorrect(PackLotCorrection { lot: lot_name(lot), items: ledger.held(&["S1"]) })
    };
    assert_eq!(ledger.refusal_code(HOSPITAL, move_to(&ledger, "L2")), "rules.lot.absent");
    ledger.apply_ok(
        HOSPITAL,
        Act::LotRecord(LotRelease { product: product(1), lot: lot_name("L2"), expiry: Day(EXPIRY) }),
    );
    ledger.apply_ok(HOSPITAL, Act::Dispense(at_site(ledger.held(&["S1"]))));
    assert_eq!(ledger.refusal_code(CLINIC, move_to(&ledger, "L2")), "rules.holder.other");
    ledger.apply_ok(CLINIC, report());
    assert_eq!(ledger.refusal_code(HOSPITAL, move_to(&ledger, "L2")), "rules.state.recalled-lot");
    ledger.apply_ok(CLINIC, Act::LotReportWithdraw(lot()));
    ledger.apply_ok(HOSPITAL, move_to(&ledger, "L2"));
    ledger.apply_ok(REGULATOR, recall());
    assert_eq!(overall(&ledger, "S1", Purpose::Holder), Overall::Ok);
    ledger.apply_ok(HOSPITAL, move_to(&ledger, "L1"));
    assert_eq!(overall(&ledger, "S1", Purpose::Holder), Overall::DoNotUse);
    assert_eq!(ledger.refusal_code(HOSPITAL, move_to(&ledger, "L2")), "rules.state.recalled-lot");
    ledger.check_chains();
}

#[test]
fn only_the_holder_of_a_recorded_pack_corrects_its_size_and_only_once() {
    let resize = |ledger: &TestLedger, [size, before, after]: [u16; 3]| {
        let [size, before] = [size, before].map(|it| it.try_into().unwrap());
        Act::PackSizeCorrect(PackSizeCorrection { size, before, after, items: ledger.held(&["S1"]) })
    };
    let mut ledger = ledger();
    let full = ledger.pack("S1").quantity_left;
    assert_eq!(ledger.refusal_code(HOSPITAL, resize(&ledger, [99, full, 99])), "rules.event.kind");
    ledger.force_rules(5);
    assert_eq!(ledger.refusal_code(CLINIC, resize(&ledger, [99, full, 99])), "rules.holder.other");
    assert_eq!(ledger.refusal_code(HOSPITAL, resize(&ledger, [99, full, 98])), "rules.event.body");
    ledger.apply_ok(HOSPITAL, resize(&ledger, [99, full, 99]));
    assert_eq!(ledger.refusal_code(HOSPITAL, resize(&ledger, [99, full, 99])), "rules.quantity.short");
    let (reason, amount) = (DestroyReason::Damaged, 9.try_into().unwrap());
    ledger.apply_ok(HOSPITAL, Act::WriteOffPartly(PartialWriteOff { reason, amount, items: ledger.held(&["S1"]) }));
    assert_eq!(ledger.refusal_code(HOSPITAL, resize(&ledger, [50, 90, 51])), "rules.event.body");
    ledger.apply_ok(HOSPITAL, resize(&ledger, [50, 90, 41]));
    assert_eq!(ledger.pack("S1").quantity_left, 41);
    ledger.apply_ok(HOSPITAL, resize(&ledger, [9, 41, 0]));
    assert_eq!(ledger.refusal_code(HOSPITAL, resize(&ledger, [50, 41, 50])), "rules.state.dispensed-pack");
    ledger.check_chains();

    let mut ledger = TestLedger::new();
    ledger.force_rules(5);
    for act in [register_product(1, None), release_lot(1, "L1", EXPIRY), register_packs(1, "L1", &["S1"])] {
        ledger.apply_ok(HOSPITAL, act);
    }
    assert_eq!(ledger.refusal_code(HOSPITAL, resize(&ledger, [99, full, 99])), "rules.product.owned");
}

#[test]
fn a_consent_is_for_one_member_and_one_change() {
    let mut ledger = ledger();
    ledger.apply_ok(REGULATOR, consent(HOSPITAL));
    assert_eq!(ledger.refusal_code(MANUFACTURER, Act::ProductTakeOver(details())), "rules.product.consent");
    assert_eq!(ledger.refusal_code(MANUFACTURER, consent(MANUFACTURER)), "rules.event.sender");
    ledger.apply_ok(REGULATOR, consent(MANUFACTURER));
    ledger.apply_ok(MANUFACTURER, Act::ProductTakeOver(details()));
}

#[test]
fn a_product_that_is_given_up_keeps_its_recalls() {
    let mut ledger = TestLedger::new();
    ledger.force_rules(4);
    for act in [register_product(1, None), release_lot(1, "L1", EXPIRY), register_packs(1, "L1", &["S1"]), recall()] {
        ledger.apply_ok(HOSPITAL, act);
    }
    let give_up = |lot: Option<&str>| Act::ProductGiveUp(ProductGiveUp { product: product(1), lot: lot.map(lot_name) });
    assert_eq!(ledger.refusal_code(HOSPITAL, give_up(Some("L1"))), "rules.product.owned");
    ledger.apply_ok(REGULATOR, consent(HOSPITAL));
    assert_eq!(ledger.refusal_code(CLINIC, give_up(None)), "rules.issuer.other");
    ledger.apply_ok(HOSPITAL, give_up(None));
    ledger.apply_ok(HOSPITAL, give_up(Some("L1")));
    assert_eq!(
        [overall(&ledger, "S1", Purpose::Holder), overall(&ledger, "S9", Purpose::Holder)],
        [Overall::DoNotUse, Overall::Unknown]
    );
}

#[test]
fn the_recorder_shortens_a_date_only_while_nobody_else_has_packs() {
    let mut earlier = ledger();
    earlier.apply_ok(HOSPITAL, Act::Dispense(at_site(earlier.held(&["S1"]))));
    assert_eq!(earlier.refusal_code(HOSPITAL, correct(EXPIRY, EXPIRY - 1)), "rules.lot.moved");
    let mut ledger = crate::recorded::recorded_under(4);
    ledger.apply_ok(HOSPITAL, Act::Dispense(at_site(ledger.held(&["S1"]))));
    assert_eq!(ledger.refusal_code(HOSPITAL, correct(EXPIRY, EXPIRY + 1)), "rules.lot.moved");
    ledger.apply_ok(HOSPITAL, correct(EXPIRY, EXPIRY - 1));
    let Act::PackRegister(packs) = register_packs(1, "L1", &["S2"]) else { panic!("a registration") };
    ledger.apply_ok(CLINIC, Act::PackRecord(packs));
    assert_eq!(ledger.refusal_code(HOSPITAL, correct(EXPIRY - 1, EXPIRY - 2)), "rules.lot.moved");
}

#[test]
fn a_dispute_warns_until_the_details_are_corrected() {
    let mut ledger = ledger();
    let dispute =
        |info| Act::ProductDispute(ProductDispute { product: product(1), lot: lot_name("L1"), expiry: None, info });
    assert_eq!(ledger.refusal_code(CLINIC, dispute(None)), "rules.event.body");
    ledger.apply_ok(CLINIC, dispute(Some(product_info(None))));
    assert_eq!(overall(&ledger, "S1", Purpose::Dispenser), Overall::Warn);
    ledger.apply_ok(REGULATOR, crate::recorded::change(None));
    assert_eq!(overall(&ledger, "S1", Purpose::Dispenser), Overall::Ok);
}
