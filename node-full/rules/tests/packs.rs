//! The pack lifecycle: registration, shipping, receipt, dispensing and undo, with their refusals.

#![allow(clippy::expect_used, reason = "tests")]

use crate::ledger::{
    CLINIC, DAY_MS, HOSPITAL, MANUFACTURER, REGULATOR, SITE, TestLedger, WHOLESALER, at_site, pack, public_key,
    receive, register_packs, release_lot, ship_to, sign, signing_key,
};
use medproof_core::{
    hash::Digest,
    leaf::{Leaf, PackLocation, PriorState, State},
};
use medproof_rules::{
    BlockExecutor, ItemId, VerifiedEvent,
    body::{
        Act, Capacity, Destroy, DestroyReason, DispensedPortion, EventBody, PartialDispenseBody, TakeBack, Undo, number,
    },
};
use std::num::NonZeroU16;

#[test]
fn a_pack_goes_from_the_manufacturer_to_a_patient() {
    let mut ledger = TestLedger::stocked_at(HOSPITAL, &["S1", "S2"]);
    let before = ledger.pack("S1");
    assert_eq!((before.state, before.quantity_left, before.events), (State::Active.into(), 30, 3));
    let items = ledger.held(&["S1"]);
    ledger.apply_ok(HOSPITAL, Act::Dispense(at_site(items)));
    let after = ledger.pack("S1");
    assert_eq!((after.state, after.quantity_left, after.events), (State::Dispensed.into(), 0, 4));
    assert!(matches!(after.prior, Some(PriorState::Undo { quantity: 30, .. })));
    let again = ledger.held(&["S1"]);
    assert_eq!(ledger.refusal_code(HOSPITAL, Act::Dispense(at_site(again.clone()))), "rules.state.dispensed-pack");
    // A counterfeit copy scanned at another hospital is refused as already dispensed, because the state is checked
    // before the holder.
    assert_eq!(ledger.refusal_code(CLINIC, Act::Dispense(at_site(again))), "rules.state.dispensed-pack");
    let other = ledger.held(&["S2"]);
    assert_eq!(ledger.refusal_code(CLINIC, Act::Dispense(at_site(other))), "rules.holder.other");
    ledger.check_chains();
}

#[test]
fn only_the_consignee_receives_and_the_sender_may_cancel() {
    let mut ledger = TestLedger::stocked(&["S1", "S2"]);
    let items = ledger.held(&["S1", "S2"]);
    ledger.apply_ok(MANUFACTURER, ship_to(WHOLESALER, items));
    assert_eq!(ledger.pack("S1").state, State::InTransit.into());
    let items = ledger.held(&["S1", "S2"]);
    assert_eq!(ledger.refusal_code(HOSPITAL, receive(items.clone())), "rules.holder.other");
    let undo = ledger.undoable(&["S2"]);
    assert_eq!(ledger.refusal_code(WHOLESALER, Act::ShipCancel(at_site(undo.clone()))), "rules.undo.place");
    ledger.apply_ok(MANUFACTURER, Act::ShipCancel(at_site(undo)));
    assert_eq!((ledger.pack("S2").state, ledger.pack("S2").prior), (State::Active.into(), None));
    let items = ledger.held(&["S1"]);
    ledger.apply_ok(WHOLESALER, receive(items));
    let late = ledger.undoable(&["S1"]);
    assert_eq!(ledger.refusal_code(MANUFACTURER, Act::ShipCancel(at_site(late))), "rules.state.active-pack");
    let back = ledger.held(&["S2"]);
    ledger.apply_ok(MANUFACTURER, ship_to(WHOLESALER, back));
    ledger.check_chains();
}

#[test]
fn undo_requires_same_site_and_undo_period() {
    let mut ledger = TestLedger::stocked_at(HOSPITAL, &["S1"]);
    let items = ledger.held(&["S1"]);
    ledger.apply_ok(HOSPITAL, Act::Dispense(at_site(items)));
    let undo =
        |ledger: &TestLedger, site| Act::Undo(Undo { undone: number::DISPENSE, site, items: ledger.undoable(&["S1"]) });
    let elsewhere = undo(&ledger, medproof_rules::body::SiteId(1));
    assert_eq!(ledger.refusal_code(HOSPITAL, elsewhere), "rules.undo.place");
    let by_other = undo(&ledger, SITE);
    assert_eq!(ledger.refusal_code(CLINIC, by_other), "rules.undo.place");
    let items = ledger.undoable(&["S1"]);
    let wrong = Act::Undo(Undo { undone: number::SAMPLE, site: SITE, items });
    assert_eq!(ledger.refusal_code(HOSPITAL, wrong), "rules.undo.kind");
    let mut late = ledger.clone();
    late.pass_days(10);
    let in_time = undo(&late, SITE);
    late.clone().apply_ok(HOSPITAL, in_time.clone());
    late.now.0 += DAY_MS;
    assert_eq!(late.refusal_code(HOSPITAL, in_time), "rules.undo.days");
    let act = undo(&ledger, SITE);
    ledger.apply_ok(HOSPITAL, act.clone());
    let pack = ledger.pack("S1");
    assert_eq!((pack.state, pack.quantity_left, pack.prior), (State::Active.into(), 30, None));
    assert_eq!(ledger.refusal_code(HOSPITAL, act), "rules.undo.nothing");
    ledger.check_chains();
}

#[test]
fn taken_back_serials_can_be_registered_again() {
    let mut ledger = TestLedger::stocked(&["S1", "S2", "S3"]);
    let take_back = |ledger: &TestLedger, serials| Act::TakeBack(TakeBack { items: ledger.held(serials) });
    let act = take_back(&ledger, &["S1", "S2"]);
    assert_eq!(ledger.refusal_code(MANUFACTURER, act.clone()), "rules.event.kind");
    let path = ledger.paths().rules();
    ledger.values.insert(path, Leaf::Rules(1).to_value());
    assert_eq!(ledger.refusal_code(WHOLESALER, act.clone()), "rules.holder.other");
    ledger.apply_ok(MANUFACTURER, act.clone());
    assert_eq!(ledger.refusal_code(MANUFACTURER, act), "rules.state.destroyed-pack");
    let items = ledger.held(&["S1"]);
    assert_eq!(ledger.refusal_code(MANUFACTURER, ship_to(HOSPITAL, items)), "rules.state.destroyed-pack");

    ledger.apply_ok(MANUFACTURER, release_lot(1, "L2", ledger.today().0 + 9));
    ledger.apply_ok(MANUFACTURER, register_packs(1, "L2", &["S1"]));
    let pack = ledger.pack("S1");
    assert_eq!((pack.state, pack.quantity_left, pack.events), (State::Active.into(), 30, 1));
    assert_eq!(ledger.refusal_code(MANUFACTURER, register_packs(1, "L2", &["S1"])), "rules.pack.present");
    let act = take_back(&ledger, &["S1"]);
    ledger.clone().apply_ok(MANUFACTURER, act);
    ledger.deliver(HOSPITAL, &["S1"]);
    ledger.check_chains();

    // A registration cannot be cancelled if the pack has a later event or its lot is recalled. Destroying a pack in the
    // normal way does not free its serial.
    let items = ledger.held(&["S3"]);
    ledger.apply_ok(MANUFACTURER, Act::PutAway(at_site(items)));
    let act = take_back(&ledger, &["S3"]);
    assert_eq!(ledger.refusal_code(MANUFACTURER, act), "rules.pack.moved");
    ledger.apply_ok(MANUFACTURER, register_packs(1, "L1", &["S4", "S5"]));
    let items = ledger.held(&["S5"]);
    let destroy = Destroy { reason: DestroyReason::Damaged, site: SITE, items };
    ledger.apply_ok(MANUFACTURER, Act::Destroy(destroy));
    assert_eq!(ledger.refusal_code(MANUFACTURER, register_packs(1, "L1", &["S5"])), "rules.pack.present");
    ledger.force_lot("L1", |lot| lot.state = State::Recalled.into());
    let act = take_back(&ledger, &["S4"]);
    assert_eq!(ledger.refusal_code(MANUFACTURER, act), "rules.state.recalled-lot");
}

fn dispense_portion(ledger: &TestLedger, amount: u16) -> Act {
    let (pack, amount) = (pack(1, "S1"), NonZeroU16::new(amount).expect("not 0"));
    let salt = ledger.salt(&ItemId::Pack(pack.clone()));
    Act::DispensePartly(PartialDispenseBody { site: SITE, portions: vec![DispensedPortion { pack, salt, amount }] })
}

#[test]
fn regulator_can_undo_its_sample() {
    let mut ledger = TestLedger::stocked_at(HOSPITAL, &["S1"]);
    let items = ledger.unsalted(Capacity::Regulator, &["S1"]);
    ledger.apply_ok(REGULATOR, Act::Sample(at_site(items)));
    let items = ledger.undoable(&["S1"]);
    let undo = Act::Undo(Undo { undone: number::SAMPLE, site: SITE, items });
    assert_eq!(ledger.refusal_code(HOSPITAL, undo.clone()), "rules.undo.place");
    ledger.apply_ok(REGULATOR, undo);
    let items = ledger.held(&["S1"]);
    ledger.apply_ok(HOSPITAL, Act::Dispense(at_site(items)));
}

#[test]
fn each_portion_restarts_the_undo_period() {
    let mut ledger = TestLedger::stocked_at(HOSPITAL, &["S1"]);
    for _ in 0..2 {
        ledger.pass_days(20);
        let act = dispense_portion(&ledger, 10);
        ledger.apply_ok(HOSPITAL, act);
        assert_eq!(ledger.pack("S1").since, ledger.today());
    }
    ledger.pass_days(10);
    let items = ledger.undoable(&["S1"]);
    ledger.apply_ok(HOSPITAL, Act::Undo(Undo { undone: number::DISPENSE_PARTLY, site: SITE, items }));
    assert_eq!(ledger.pack("S1").quantity_left, 20);
}

#[test]
fn preverified_signature_must_use_the_registered_key() {
    let mut ledger = TestLedger::stocked_at(HOSPITAL, &["S1"]);
    let act = Act::PutAway(at_site(ledger.held(&["S1"])));
    let head = ledger.head(HOSPITAL, 4, &act);
    let body = EventBody::new(Digest::ZERO, act).to_bytes();
    let [own, other] = ["member 4", "member 6"].map(signing_key);
    let (signed, forged) = (sign(head.clone(), body.clone(), &own), sign(head, body, &other));
    let apply = |signed: &VerifiedEvent<'_>| {
        let mut executor = BlockExecutor::new(ledger.chain_id, &ledger, ledger.now);
        executor.apply_signed(signed).map(|applied| applied.effects.len()).map_err(|error| error.to_string())
    };
    assert!(VerifiedEvent::check(&forged, public_key(&own)).is_none());
    assert_eq!(VerifiedEvent::check(&signed, public_key(&own)).map(|signed| apply(&signed)), Some(Ok(1)));
    let forged = VerifiedEvent::check(&forged, public_key(&other)).expect("it is that key's");
    assert_eq!(apply(&forged), Err("rules.event.signature".to_string()));
}

#[test]
fn dry_run_assumes_only_the_registered_key() {
    let mut ledger = TestLedger::stocked_at(HOSPITAL, &["S1"]);
    let act = Act::PutAway(at_site(ledger.held(&["S1"])));
    let head = ledger.head(HOSPITAL, 4, &act);
    let [own, other] = ["member 4", "member 6"].map(signing_key);
    let forged = sign(head, EventBody::new(Digest::ZERO, act).to_bytes(), &other);
    let apply = |key| {
        let mut executor = BlockExecutor::new(ledger.chain_id, &ledger, ledger.now).assuming_signer(key);
        executor.apply(&forged).map(drop).map_err(|error| error.to_string())
    };
    assert_eq!(apply(Some(public_key(&own))), Ok(()));
    for key in [None, Some(public_key(&other))] {
        assert_eq!(apply(key), Err("rules.event.signature".to_string()));
    }
}

#[test]
fn partial_dispense_must_leave_a_remainder() {
    let mut ledger = TestLedger::stocked_at(HOSPITAL, &["S1", "S2"]);
    let act = dispense_portion(&ledger, 10);
    ledger.apply_ok(HOSPITAL, act);
    let act = dispense_portion(&ledger, 20);
    assert_eq!(ledger.refusal_code(HOSPITAL, act), "rules.quantity.short");
    let act = dispense_portion(&ledger, 19);
    ledger.apply_ok(HOSPITAL, act);
    assert_eq!((ledger.pack("S1").state, ledger.pack("S1").quantity_left), (State::PartlyDispensed.into(), 1));
    // Only the last portion is undone.
    let items = ledger.undoable(&["S1"]);
    ledger.apply_ok(HOSPITAL, Act::Undo(Undo { undone: number::DISPENSE_PARTLY, site: SITE, items }));
    assert_eq!((ledger.pack("S1").state, ledger.pack("S1").quantity_left), (State::PartlyDispensed.into(), 20));
    ledger.check_chains();
}

#[test]
fn refusal_reports_the_item_index() {
    let mut ledger = TestLedger::stocked(&["S1", "S2", "S3"]);
    let items = ledger.held(&["S3"]);
    ledger.apply_ok(MANUFACTURER, ship_to(WHOLESALER, items));
    let refusal = ledger.act(MANUFACTURER, ship_to(WHOLESALER, ledger.held(&["S1", "S2", "S3"]))).err();
    assert_eq!(refusal.map(|refusal| (refusal.code(), refusal.item)), Some(("rules.state.in-transit-pack", Some(2))));
    assert_eq!(ledger.pack("S1").state, State::Active.into());
    let refusal = ledger.act(MANUFACTURER, register_packs(1, "L1", &["S0", "S2"])).err();
    assert_eq!(refusal.map(|refusal| (refusal.code(), refusal.item)), Some(("rules.pack.present", Some(1))));
}

#[test]
fn a_new_pack_is_held_by_its_issuer() {
    let ledger = TestLedger::stocked(&["S1"]);
    let leaf = ledger.pack("S1");
    let path = ledger.paths().pack(&pack(1, "S1"));
    let salt = ledger.salt(&ItemId::Pack(pack(1, "S1")));
    let salt = medproof_core::custody::holder_salt(&salt.0, &path);
    let holder = medproof_core::custody::holder(&salt, medproof_core::identity::MemberId(MANUFACTURER));
    assert_eq!(leaf.place, PackLocation::Holder(holder));
    assert_eq!((leaf.since, leaf.registered, leaf.events), (ledger.today(), ledger.today(), 1));
}
