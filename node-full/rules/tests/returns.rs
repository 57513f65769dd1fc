//! Tests for the `DispenseReturn` event, which puts dispensed dose units back into their pack, and for late dispensings.

use crate::ledger::{CLINIC, HOSPITAL, REGULATOR, SITE, TestLedger, at_site, lot_name, pack, product};
use medproof_core::{hash::Digest, leaf::State};
use medproof_rules::{
    ItemId,
    body::{
        Act, DispenseReturn, DispensedPortion, EventBody, HANDED_OVER, LotRestriction, PackHoldReason,
        PartialDispenseBody, Quarantine, RecallClose, RecallDepth, Severity, Undo, number,
    },
};
use std::num::NonZeroU16;

/// Creates a ledger at rules version 3, in which the hospital holds packs S1 and S2 with 30 dose units each.
pub(crate) fn stocked() -> TestLedger {
    let mut ledger = TestLedger::stocked_at(HOSPITAL, &["S1", "S2"]);
    ledger.force_rules(3);
    ledger
}

pub(crate) fn dispense(ledger: &mut TestLedger, amount: u16) {
    let (pack, amount) = (pack(1, "S1"), NonZeroU16::new(amount).unwrap());
    let salt = ledger.salt(&ItemId::Pack(pack.clone()));
    ledger.apply_ok(
        HOSPITAL,
        Act::DispensePartly(PartialDispenseBody {
            site: SITE,
            portions: vec![DispensedPortion { pack, salt, amount }],
        }),
    );
}

fn fields(ledger: &TestLedger, amount: u16) -> DispenseReturn {
    let leaf = ledger.pack("S1");
    DispenseReturn {
        site: SITE,
        dispensing: Digest([1; 32]),
        events: leaf.events,
        left: leaf.quantity_left,
        amount: NonZeroU16::new(amount).unwrap(),
        items: ledger.held(&["S1"]),
    }
}

pub(crate) fn put_back(ledger: &TestLedger, amount: u16) -> Act {
    Act::DispenseReturn(fields(ledger, amount))
}

#[test]
fn an_earlier_dispensing_is_returned_and_the_later_one_stays() {
    let mut ledger = stocked();
    dispense(&mut ledger, 2);
    dispense(&mut ledger, 5);
    let undo = Act::Undo(Undo { undone: number::DISPENSE_PARTLY, site: SITE, items: ledger.undoable(&["S1"]) });
    ledger.apply_ok(HOSPITAL, put_back(&ledger, 2));
    assert_eq!((ledger.pack("S1").state, ledger.pack("S1").quantity_left), (State::PartlyDispensed.into(), 25));
    assert_eq!(ledger.refusal_code(HOSPITAL, undo), "rules.undo.nothing", "an undo would drop the return");
    ledger.check_chains();
}

#[test]
fn a_return_never_makes_a_pack_whole() {
    let mut ledger = stocked();
    ledger.apply_ok(HOSPITAL, Act::Dispense(at_site(ledger.held(&["S1"]))));
    assert_eq!(ledger.refusal_code(HOSPITAL, put_back(&ledger, 30)), "rules.quantity.over");
    ledger.apply_ok(HOSPITAL, put_back(&ledger, 2));
    ledger.apply_ok(HOSPITAL, put_back(&ledger, 28));
    assert_eq!((ledger.pack("S1").state, ledger.pack("S1").quantity_left), (State::PartlyDispensed.into(), 30));
    assert_eq!(ledger.refusal_code(HOSPITAL, put_back(&ledger, u16::MAX)), "rules.quantity.over");
}

#[test]
fn a_return_counts_once_even_if_the_quantity_is_the_same_again() {
    let mut ledger = stocked();
    dispense(&mut ledger, 6);
    let act = put_back(&ledger, 2);
    ledger.apply_ok(HOSPITAL, act.clone());
    dispense(&mut ledger, 2);
    assert_eq!(ledger.refusal_code(HOSPITAL, act), "rules.undo.changed");
}

#[test]
fn a_return_does_not_extend_the_undo_days() {
    let mut ledger = stocked();
    ledger.apply_ok(HOSPITAL, Act::Dispense(at_site(ledger.held(&["S1"]))));
    ledger.pass_days(10);
    ledger.apply_ok(HOSPITAL, put_back(&ledger, 1));
    ledger.pass_days(1);
    assert_eq!(ledger.refusal_code(HOSPITAL, put_back(&ledger, 1)), "rules.undo.days");
}

#[test]
fn from_version_5_on_a_late_return_refills_a_pack_but_leaves_it_opened() {
    let mut ledger = stocked();
    ledger.apply_ok(HOSPITAL, Act::Dispense(at_site(ledger.held(&["S1"]))));
    ledger.pass_days(11);
    ledger.force_rules(4);
    assert_eq!(ledger.refusal_code(HOSPITAL, put_back(&ledger, 30)), "rules.undo.days");
    ledger.force_rules(5);
    let undo = Act::Undo(Undo { undone: number::DISPENSE, site: SITE, items: ledger.undoable(&["S1"]) });
    assert_eq!(ledger.refusal_code(HOSPITAL, undo), "rules.undo.days");
    assert_eq!(ledger.refusal_code(HOSPITAL, put_back(&ledger, 31)), "rules.quantity.over");
    ledger.apply_ok(HOSPITAL, put_back(&ledger, 30));
    assert_eq!((ledger.pack("S1").state, ledger.pack("S1").quantity_left), (State::PartlyDispensed.into(), 30));
}

#[test]
fn a_return_needs_version_3_the_holder_and_one_dispensed_pack() {
    let mut ledger = stocked();
    assert_eq!(ledger.refusal_code(HOSPITAL, put_back(&ledger, 1)), "rules.undo.nothing");
    dispense(&mut ledger, 6);
    assert_eq!(ledger.refusal_code(CLINIC, put_back(&ledger, 1)), "rules.holder.other");
    let two = DispenseReturn { items: ledger.held(&["S1", "S2"]), ..fields(&ledger, 1) };
    assert_eq!(ledger.refusal_code(HOSPITAL, Act::DispenseReturn(two)), "rules.event.body");
    ledger.force_rules(2);
    assert_eq!(ledger.refusal_code(HOSPITAL, put_back(&ledger, 1)), "rules.event.kind");
    ledger.force_rules(3);
    ledger.apply_ok(HOSPITAL, Act::Sample(at_site(ledger.held(&["S1"]))));
    assert_eq!(ledger.refusal_code(HOSPITAL, put_back(&ledger, 1)), "rules.undo.kind");
}

#[test]
fn a_handed_over_pack_passes_a_recall_from_version_5_on() {
    for (version, is_held, is_recorded) in [(4, false, false), (4, true, false), (5, true, true), (5, false, true)] {
        let mut ledger = stocked();
        let close = || Act::RecallClose(RecallClose { product: product(1), lot: Some(lot_name("L1")) });
        let recall = LotRestriction {
            product: product(1),
            lot: lot_name("L1"),
            severity: Severity::NotStated,
            depth: RecallDepth::Patients,
        };
        ledger.apply_ok(REGULATOR, Act::LotRecall(recall));
        if is_held {
            ledger.apply_ok(
                HOSPITAL,
                Act::Quarantine(Quarantine { reason: PackHoldReason::Quality, items: ledger.held(&["S1"]) }),
            );
        }
        ledger.force_rules(version);
        assert_eq!(ledger.act(REGULATOR, close()).is_ok(), version == 5);
        assert!(ledger.act(HOSPITAL, close()).is_err());
        let body = EventBody::new(Digest::ZERO, Act::Dispense(at_site(ledger.held(&["S1"]))));
        assert!(ledger.send(HOSPITAL, 4, body.clone()).is_err());
        assert_eq!(ledger.send(HOSPITAL, 4, body.with_documents(vec![HANDED_OVER])).is_ok(), is_recorded);
    }
}

#[test]
fn a_handed_over_pack_keeps_its_hold_and_cannot_move_again() {
    let mut ledger = stocked();
    ledger.force_rules(5);
    let quarantine = Quarantine { reason: PackHoldReason::Quality, items: ledger.held(&["S1"]) };
    ledger.apply_ok(HOSPITAL, Act::Quarantine(quarantine));
    let dispense = |ledger: &TestLedger| {
        EventBody::new(Digest::ZERO, Act::Dispense(at_site(ledger.held(&["S1"])))).with_documents(vec![HANDED_OVER])
    };
    ledger.send(HOSPITAL, 4, dispense(&ledger)).unwrap();
    assert_eq!((ledger.pack("S1").state, ledger.pack("S1").quantity_left), (State::Quarantined.into(), 0));
    assert!(ledger.send(HOSPITAL, 4, dispense(&ledger)).is_err());
    for act in [Act::PutAway, Act::Lost, Act::Dispense] {
        assert_eq!(ledger.refusal_code(HOSPITAL, act(at_site(ledger.held(&["S1"])))), "rules.state.dispensed-pack");
    }
    ledger.apply_ok(
        HOSPITAL,
        Act::Release(medproof_rules::body::Release { allowance_minutes: 0, items: ledger.held(&["S1"]) }),
    );
    assert_eq!(ledger.pack("S1").state, State::Dispensed.into());
    ledger.check_chains();
}
