//! Tests for packs and cases that leave the network and come back.

use crate::ledger::{CLINIC, HOSPITAL, MANUFACTURER, TestLedger, at_site, receive, ship_to, unit};
use medproof_core::leaf::State;
use medproof_rules::body::{Act, AggregationBody, OUTSIDE};

/// Registers three packs, and puts the last two into a case.
fn packed() -> TestLedger {
    let mut ledger = TestLedger::stocked(&["S1", "S2", "S3"]);
    ledger.force_rules(5);
    let items = ledger.held(&["S2", "S3"]);
    ledger.apply_ok(MANUFACTURER, Act::Aggregate(AggregationBody { unit: unit(1, 1), unit_salt: None, items }));
    ledger
}

#[test]
fn the_first_receiver_gets_each_pack() {
    let mut ledger = packed();
    assert!(ledger.act(HOSPITAL, receive(ledger.held(&["S1"]))).is_err());
    ledger.apply_ok(MANUFACTURER, Act::ShipOutside(at_site(ledger.held(&["S1"]))));
    ledger.apply_ok(MANUFACTURER, Act::ShipOutside(at_site(ledger.held_unit(unit(1, 1)))));
    assert_eq!(ledger.refusal_code(HOSPITAL, receive(ledger.held_unit(unit(1, 1)))), "rules.unit.dissolved");
    for (serial, first, second) in [("S1", HOSPITAL, CLINIC), ("S2", HOSPITAL, CLINIC), ("S3", CLINIC, HOSPITAL)] {
        assert!(ledger.act(first, Act::Dispense(at_site(ledger.held(&[serial])))).is_err());
        assert!(ledger.act(MANUFACTURER, ship_to(first, ledger.held(&[serial]))).is_err());
        let outside = ledger.held(&[serial]);
        ledger.apply_ok(first, receive(outside.clone()));
        assert_eq!(ledger.pack(serial).state, State::Active.into());
        assert!(ledger.act(second, receive(outside)).is_err());
        ledger.apply_ok(first, Act::Dispense(at_site(ledger.held(&[serial]))));
    }
    ledger.check_chains();
}

#[test]
fn only_a_holder_ships_outside_and_only_from_version_5_on() {
    let mut ledger = packed();
    let ship = |ledger: &TestLedger| Act::ShipOutside(at_site(ledger.held(&["S1"])));
    assert_eq!(ledger.refusal_code(HOSPITAL, ship(&ledger)), "rules.holder.other");
    assert_eq!(ledger.refusal_code(MANUFACTURER, ship_to(OUTSIDE.0, ledger.held(&["S1"]))), "rules.member.absent");
    ledger.force_rules(4);
    assert_eq!(ledger.refusal_code(MANUFACTURER, ship(&ledger)), "rules.event.kind");
}

#[test]
fn a_pallet_does_not_leave_as_a_whole() {
    let mut ledger = packed();
    let items = ledger.held_unit(unit(1, 1));
    ledger.apply_ok(MANUFACTURER, Act::Aggregate(AggregationBody { unit: unit(2, 1), unit_salt: None, items }));
    let ship = Act::ShipOutside(at_site(ledger.held_unit(unit(2, 1))));
    assert_eq!(ledger.refusal_code(MANUFACTURER, ship), "rules.unit.too-deep");
}
