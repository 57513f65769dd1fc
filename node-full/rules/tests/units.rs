//! Tests for logistic units: packing, shipping, unpacking, dissolving, inherited state and custody chains.
//!
//! After a unit is dissolved, its contents still name it as their parent. Each item "settles" (detaches from that unit)
//! the next time its holder acts on it.

#![allow(clippy::expect_used, clippy::panic, reason = "tests")]

use crate::ledger::{
    DAY_MS, GENESIS_MS, HOSPITAL, MANUFACTURER, REGULATOR, SITE, TestLedger, at_site, pack, receive, ship_to, unit,
};
use medproof_core::{
    custody::CustodyStep,
    header::UnixMillis,
    identity::MemberId,
    leaf::{HoldFlags, Leaf, PackLocation, ParentUnitId, PriorState, State, TemperatureExposure, UnitLocation},
};
use medproof_rules::{
    ItemId, LeafEffect,
    body::{
        Act, AggregationBody, Capacity, DisaggregationBody, DispensedPortion, Dissolve, EventItems, Lock,
        PackHoldReason, PartialDispenseBody, Quarantine, Reading, Release, Return, ReturnReason,
        TemperatureRangeOverTime, Undo, number,
    },
};

fn pack_into(ledger: &mut TestLedger, member: u32, unit: ParentUnitId, items: EventItems) {
    let salt = ledger.index.units.contains_key(&unit).then(|| ledger.salt(&ItemId::Unit(unit)));
    ledger.apply_ok(member, Act::Aggregate(AggregationBody { unit, unit_salt: salt, items }));
}

fn take_out(ledger: &TestLedger, unit: ParentUnitId, serials: &[&str]) -> Act {
    let unit_salt = ledger.salt(&ItemId::Unit(unit));
    Act::Disaggregate(DisaggregationBody { unit, unit_salt, items: ledger.unsalted(Capacity::Holder, serials) })
}

fn dissolve(ledger: &TestLedger, unit: ParentUnitId) -> Act {
    Act::Dissolve(Dissolve { unit, salt: ledger.salt(&ItemId::Unit(unit)) })
}

/// Builds a pallet of two cases with two packs each, shipped to the hospital and received.
fn pallet() -> (TestLedger, ParentUnitId, [ParentUnitId; 2]) {
    let mut ledger = TestLedger::stocked(&["A1", "A2", "B1", "B2"]);
    let (pallet, cases) = (unit(9, 1), [unit(1, 1), unit(2, 1)]);
    let items = ledger.held(&["A1", "A2"]);
    pack_into(&mut ledger, MANUFACTURER, cases[0], items);
    let items = ledger.held(&["B1", "B2"]);
    pack_into(&mut ledger, MANUFACTURER, cases[1], items);
    let both = cases
        .iter()
        .fold(EventItems::new(Capacity::Holder), |items, case| items.unit(*case, ledger.salt(&ItemId::Unit(*case))));
    pack_into(&mut ledger, MANUFACTURER, pallet, both);
    let items = ledger.held_unit(pallet);
    let shipped = ledger.apply_ok(MANUFACTURER, ship_to(HOSPITAL, items));
    assert_eq!(shipped.effects.len(), 1, "shipping a pallet changes one leaf");
    let items = ledger.held_unit(pallet);
    ledger.apply_ok(HOSPITAL, receive(items));
    (ledger, pallet, cases)
}

#[test]
fn a_pallet_is_packed_shipped_and_unpacked() {
    let (mut ledger, pallet, cases) = pallet();
    assert_eq!((ledger.unit(pallet).children, ledger.unit(pallet).levels, ledger.unit(pallet).events), (2, 2, 3));
    let items = EventItems::new(Capacity::Holder).unit(cases[0], None);
    let unit_salt = ledger.salt(&ItemId::Unit(pallet));
    ledger.apply_ok(HOSPITAL, Act::Disaggregate(DisaggregationBody { unit: pallet, unit_salt, items }));
    assert_eq!(ledger.unit(pallet).children, 1);
    let act = take_out(&ledger, cases[0], &["A2"]);
    ledger.apply_ok(HOSPITAL, act);
    assert_eq!(ledger.unit(cases[0]).children, 1);
    let items = ledger.held(&["A2"]);
    ledger.apply_ok(HOSPITAL, Act::Dispense(at_site(items)));
    ledger.check_chains();
    // Pack A2 has four events: registration, packing, unpacking and dispensing. Its unpacking step commits to the
    // pallet's history.
    assert_eq!(ledger.pack("A2").events, 4);
    assert_eq!(ledger.pack("A1").events, 2);
}

#[test]
fn packs_of_a_dissolved_case_settle_with_the_holder_on_first_use() {
    let (mut ledger, pallet, cases) = pallet();
    // Dissolving the case first removes it from the pallet.
    let act = dissolve(&ledger, cases[1]);
    let done = ledger.apply_ok(HOSPITAL, act);
    assert_eq!(done.effects.len(), 2);
    assert_eq!(ledger.unit(pallet).children, 1);
    assert!(matches!(ledger.unit(cases[1]).place, UnitLocation::Dissolved(_)));
    let before = ledger.unit(cases[1]);
    assert_eq!(ledger.pack("B1").place, PackLocation::Inside(cases[1]));
    let items = ledger.held(&["B1"]);
    ledger.apply_ok(HOSPITAL, Act::Dispense(at_site(items)));
    let pack_leaf = ledger.pack("B1");
    assert!(matches!(pack_leaf.place, PackLocation::Holder(_)));
    assert_eq!(pack_leaf.state, State::Dispensed.into());
    assert_eq!(ledger.unit(cases[1]), before, "a dissolved generation never changes again");
    // This event detaches a pack from a dissolved unit and repacks it. It therefore adds two custody steps: one for the
    // old unit and one for the new.
    let items = ledger.held(&["B2"]);
    pack_into(&mut ledger, HOSPITAL, unit(2, 2), items);
    let steps = ledger.index.chains.get(&ItemId::Pack(pack(1, "B2"))).expect("a chain");
    let through: Vec<_> = steps.iter().filter(|step| matches!(step, CustodyStep::Unit(..))).collect();
    assert_eq!((steps.len(), through.len(), ledger.pack("B2").events), (4, 3, 4));
    ledger.check_chains();
    let items = ledger.held_unit(cases[1]);
    assert_eq!(ledger.refusal_code(HOSPITAL, ship_to(MANUFACTURER, items)), "rules.unit.generation");
}

#[test]
fn rejects_unpacking_a_deeply_nested_unit() {
    let (mut ledger, pallet, cases) = pallet();
    let items = ledger.held_unit(pallet);
    pack_into(&mut ledger, HOSPITAL, unit(20, 1), items);
    let act = dissolve(&ledger, cases[0]);
    assert_eq!(ledger.refusal_code(HOSPITAL, act), "rules.unit.inside-unit");
    let act = take_out(&ledger, cases[0], &["A1"]);
    assert_eq!(ledger.refusal_code(HOSPITAL, act), "rules.unit.inside-unit");
    let act = dissolve(&ledger, pallet);
    ledger.apply_ok(HOSPITAL, act);
    assert_eq!(ledger.unit(unit(20, 1)).children, 0, "an empty unit lives on");
    // The cases still name the dissolved pallet as their parent. Unpacking or dissolving a case detaches it.
    let act = take_out(&ledger, cases[0], &["A1"]);
    ledger.apply_ok(HOSPITAL, act);
    assert!(matches!(ledger.unit(cases[0]).place, UnitLocation::Holder(_)));
    let act = dissolve(&ledger, cases[1]);
    ledger.apply_ok(HOSPITAL, act);
    let items = ledger.held(&["B1", "A1"]);
    ledger.apply_ok(HOSPITAL, Act::PutAway(at_site(items)));
    ledger.check_chains();
}

#[test]
fn a_unit_under_a_dissolved_one_settles_as_a_parent_too() {
    let (mut ledger, pallet, cases) = pallet();
    let items = ledger.held_unit(pallet);
    pack_into(&mut ledger, HOSPITAL, unit(20, 1), items);
    let act = dissolve(&ledger, unit(20, 1));
    ledger.apply_ok(HOSPITAL, act);
    // The pallet still names the dissolved outer unit as its parent. Dissolving a case on the pallet detaches the
    // pallet from that unit. The case's custody chain still includes the pallet.
    let mut apart = ledger.clone();
    let act = dissolve(&apart, cases[0]);
    apart.apply_ok(HOSPITAL, act);
    assert!(matches!(apart.unit(pallet).place, UnitLocation::Holder(_)));
    apart.check_chains();
    // A unit also detaches from its dissolved parent when an item is packed into it.
    let act = dissolve(&ledger, pallet);
    let mut opened = ledger.clone();
    opened.apply_ok(HOSPITAL, act);
    let items = opened.held_unit(cases[0]);
    let act = Act::Aggregate(AggregationBody {
        unit: cases[1],
        unit_salt: Some(opened.salt(&ItemId::Unit(cases[1]))),
        items,
    });
    opened.apply_ok(HOSPITAL, act);
    assert!(matches!(opened.unit(cases[1]).place, UnitLocation::Holder(_)));
    assert_eq!((opened.unit(cases[1]).children, opened.unit(cases[1]).levels), (3, 2));
    opened.check_chains();
}

#[test]
fn a_stolen_case_is_not_dissolved_inside_its_pallet() {
    let (mut ledger, _, cases) = pallet();
    let items = ledger.held_unit(cases[0]);
    ledger.apply_ok(HOSPITAL, Act::Stolen(at_site(items)));
    let act = dissolve(&ledger, cases[0]);
    assert_eq!(ledger.refusal_code(HOSPITAL, act), "rules.state.stolen-unit");
    let act = dissolve(&ledger, cases[1]);
    ledger.apply_ok(HOSPITAL, act);
}

fn holds(prior: Option<PriorState>) -> u8 {
    match prior {
        Some(PriorState::Held { holds, .. }) => holds.bits(),
        _ => 0,
    }
}

#[test]
fn items_leaving_a_unit_inherit_its_holds() {
    let (mut ledger, pallet, cases) = pallet();
    let items = ledger.held_unit(pallet);
    ledger.apply_ok(HOSPITAL, Act::Quarantine(Quarantine { reason: PackHoldReason::Temperature, items }));
    let by_regulator = EventItems::new(Capacity::Regulator).unit(pallet, None);
    ledger.apply_ok(REGULATOR, Act::Lock(Lock { reason: PackHoldReason::Inspection, items: by_regulator }));
    let act = dissolve(&ledger, pallet);
    ledger.apply_ok(HOSPITAL, act);
    let act = take_out(&ledger, cases[0], &["A1"]);
    ledger.apply_ok(HOSPITAL, act);
    for (state, prior) in
        [(ledger.unit(cases[0]).state, ledger.unit(cases[0]).prior), (ledger.pack("A1").state, ledger.pack("A1").prior)]
    {
        assert_eq!((state, holds(prior)), (State::Quarantined.into(), HoldFlags::QUARANTINE | HoldFlags::REGULATOR));
    }
    // A pack in a dissolved unit is checked as if it had already inherited that unit's holds.
    let act = dissolve(&ledger, cases[0]);
    ledger.apply_ok(HOSPITAL, act);
    let items = ledger.held(&["A2"]);
    assert_eq!(ledger.pack("A2").state, State::Active.into());
    assert_eq!(ledger.refusal_code(HOSPITAL, Act::Dispense(at_site(items))), "rules.state.quarantined-pack");
    // A regulator's lock does not detach the pack from its dissolved unit.
    let items = ledger.unsalted(Capacity::Regulator, &["A2"]);
    ledger.apply_ok(REGULATOR, Act::Lock(Lock { reason: PackHoldReason::Inspection, items }));
    assert_eq!(ledger.pack("A2").place, PackLocation::Inside(cases[0]));
    ledger.check_chains();
}

#[test]
fn a_lock_reaches_a_pack_in_a_closed_pallet() {
    let (mut ledger, _, cases) = pallet();
    let items = ledger.unsalted(Capacity::Issuer, &["A1"]);
    ledger.apply_ok(MANUFACTURER, Act::Lock(Lock { reason: PackHoldReason::RecallExpected, items }));
    assert_eq!(
        (ledger.pack("A1").state, ledger.pack("A1").place),
        (State::Locked.into(), PackLocation::Inside(cases[0]))
    );
    // To place a hold on a nested pack, the holder needs the salt of the outermost unit.
    let items = ledger.held(&["A1"]);
    ledger.apply_ok(HOSPITAL, Act::Quarantine(Quarantine { reason: PackHoldReason::Quality, items }));
    let stolen = ledger.held(&["A2"]);
    ledger.apply_ok(HOSPITAL, Act::Stolen(at_site(stolen)));
    let act = take_out(&ledger, cases[0], &["A2"]);
    assert_eq!(ledger.refusal_code(HOSPITAL, act), "rules.unit.inside-unit");
    ledger.check_chains();
}

#[test]
fn rejects_events_on_a_stolen_pallet_and_its_contents() {
    let (mut ledger, pallet, _) = pallet();
    let items = ledger.held_unit(pallet);
    ledger.apply_ok(HOSPITAL, Act::Stolen(at_site(items)));
    let items = ledger.unsalted(Capacity::Regulator, &["A1"]);
    let act = Act::Lock(Lock { reason: PackHoldReason::Inspection, items });
    assert_eq!(ledger.refusal_code(REGULATOR, act), "rules.state.stolen-unit");
    let act = dissolve(&ledger, pallet);
    assert_eq!(ledger.refusal_code(HOSPITAL, act), "rules.state.stolen-unit");
}

fn warm(first_hour: u64, hours: u64) -> TemperatureRangeOverTime {
    let start = GENESIS_MS + first_hour * 3_600_000;
    TemperatureRangeOverTime {
        start: UnixMillis(start),
        end: UnixMillis(start + hours * 3_600_000),
        lowest_decicelsius: 50,
        highest_decicelsius: 81,
    }
}

fn exposure(ledger: &TestLedger, item: &ItemId) -> Option<TemperatureExposure> {
    let path = match item {
        ItemId::Pack(pack) => ledger.paths().pack_exposure(pack),
        ItemId::Unit(unit) => ledger.paths().exposure(*unit),
    };
    match ledger.leaf(path) {
        Some(Leaf::Exposure(exposure)) => Some(exposure),
        None => None,
        other => panic!("{other:?}"),
    }
}

#[test]
fn readings_in_any_order_and_number_give_one_exposure() {
    let (ledger, pallet, _) = pallet();
    let spans = [warm(0, 4), warm(3, 3), warm(10, 4)];
    let mut ends = Vec::new();
    for order in [[0, 1, 2], [2, 1, 0], [1, 2, 0]] {
        let mut ledger = ledger.clone();
        ledger.now = UnixMillis(GENESIS_MS + DAY_MS);
        for at in order.into_iter().chain(order) {
            let (items, before) = (ledger.held_unit(pallet), ledger.unit(pallet).events);
            let temperatures = spans.get(at).copied().into_iter().collect();
            let applied = ledger.apply_ok(HOSPITAL, Act::Reading(Reading { items, temperatures }));
            // A temperature reading that changes nothing is logged but not appended to any custody chain.
            assert_eq!(applied.effects.is_empty(), ledger.unit(pallet).events == before);
        }
        assert_eq!(ledger.unit(pallet).events, 3 + 3);
        ends.push((exposure(&ledger, &ItemId::Unit(pallet)), ledger.unit(pallet).state, ledger.unit(pallet).prior));
        ledger.check_chains();
    }
    assert!(ends.windows(2).all(|pair| pair.first() == pair.last()));
    let exposure = ends.first().and_then(|(exposure, ..)| exposure.clone()).expect("an exposure");
    let hours: Vec<u64> = exposure.intervals().iter().map(|of| (of.end.0 - of.start.0) / 3_600_000).collect();
    assert_eq!(hours, [6, 4]);
    assert_eq!(ends.first().map(|(_, state, _)| *state), Some(State::Active.into()), "ten hours are allowed");
}

#[test]
fn exceeding_the_limit_by_a_millisecond_quarantines_until_released() {
    let (mut ledger, pallet, cases) = pallet();
    ledger.now = UnixMillis(GENESIS_MS + 2 * DAY_MS);
    let read =
        |ledger: &TestLedger, span| Act::Reading(Reading { items: ledger.held_unit(pallet), temperatures: vec![span] });
    let act = read(&ledger, warm(0, 10));
    ledger.apply_ok(HOSPITAL, act);
    assert_eq!(ledger.unit(pallet).state, State::Active.into());
    let more = TemperatureRangeOverTime { end: UnixMillis(warm(0, 10).end.0 + 1), ..warm(0, 10) };
    let act = read(&ledger, more);
    ledger.apply_ok(HOSPITAL, act);
    assert_eq!(holds(ledger.unit(pallet).prior), HoldFlags::EXCURSION);
    assert_eq!(ledger.unit(pallet).state, State::Quarantined.into());
    let items = ledger.held_unit(pallet);
    ledger.apply_ok(HOSPITAL, Act::Release(Release { allowance_minutes: 60, items }));
    assert_eq!(ledger.unit(pallet).state, State::Active.into());
    let accepted = exposure(&ledger, &ItemId::Unit(pallet)).map(|exposure| exposure.accepted_minutes());
    assert_eq!(accepted, Some(601 + 60));
    // A later temperature reading quarantines the pallet again only if it exceeds the allowance.
    let act = read(&ledger, warm(20, 1));
    ledger.apply_ok(HOSPITAL, act);
    assert_eq!(ledger.unit(pallet).state, State::Active.into());
    let act = read(&ledger, warm(30, 1));
    ledger.apply_ok(HOSPITAL, act);
    assert_eq!(ledger.unit(pallet).state, State::Quarantined.into());
    // Items leaving the unit inherit its exposure, accepted minutes and holds, down to pack level.
    let act = dissolve(&ledger, pallet);
    ledger.apply_ok(HOSPITAL, act);
    let act = dissolve(&ledger, cases[0]);
    ledger.apply_ok(HOSPITAL, act);
    let items = ledger.held(&["A1"]);
    let put_away = ledger.apply_ok(HOSPITAL, Act::PutAway(at_site(items)));
    assert!(put_away.effects.iter().any(|effect| matches!(effect, LeafEffect::Exposure { item: ItemId::Pack(_), .. })));
    let of = |item| exposure(&ledger, &item);
    assert_eq!(of(ItemId::Pack(pack(1, "A1"))), of(ItemId::Unit(pallet)));
    assert_eq!(holds(ledger.pack("A1").prior), HoldFlags::EXCURSION);
    assert_eq!(of(ItemId::Pack(pack(1, "A2"))), None, "untouched contents are not walked");
    ledger.check_chains();
}

/// Checks the holds and exposure of an item after each way of leaving a quarantined, overheated pallet.
#[test]
fn every_way_out_of_a_unit_inherits_holds_and_exposure() {
    let (mut ledger, pallet, cases) = pallet();
    ledger.now = UnixMillis(GENESIS_MS + 2 * DAY_MS);
    let own = ledger.held_unit(pallet);
    ledger.apply_ok(HOSPITAL, Act::Quarantine(Quarantine { reason: PackHoldReason::Quality, items: own.clone() }));
    ledger.apply_ok(HOSPITAL, Act::Reading(Reading { items: own, temperatures: vec![warm(0, 11)] }));
    let all = HoldFlags::QUARANTINE | HoldFlags::EXCURSION;
    assert_eq!(holds(ledger.unit(pallet).prior), all, "an excursion keeps what is there");
    // One pack already has its own hold, placed by its issuer.
    let items = ledger.unsalted(Capacity::Issuer, &["A1"]);
    ledger.apply_ok(MANUFACTURER, Act::Lock(Lock { reason: PackHoldReason::RecallExpected, items }));
    let of = |ledger: &TestLedger, item| exposure(ledger, &item);
    let pallet_exposure = of(&ledger, ItemId::Unit(pallet));
    assert!(pallet_exposure.is_some());
    // First way: the case is disaggregated from the pallet.
    let mut out = ledger.clone();
    let unit_salt = out.salt(&ItemId::Unit(pallet));
    let items = EventItems::new(Capacity::Holder).unit(cases[0], None);
    out.apply_ok(HOSPITAL, Act::Disaggregate(DisaggregationBody { unit: pallet, unit_salt, items }));
    // Second way: the case is dissolved while inside the pallet.
    let mut dissolved = ledger.clone();
    let act = dissolve(&dissolved, cases[0]);
    dissolved.apply_ok(HOSPITAL, act);
    // Third way: the pallet is dissolved, and then the case.
    let mut settled = ledger;
    let act = dissolve(&settled, pallet);
    settled.apply_ok(HOSPITAL, act);
    for ledger in [&mut out, &mut dissolved, &mut settled] {
        if !matches!(ledger.unit(cases[0]).place, UnitLocation::Dissolved(_)) {
            let act = dissolve(ledger, cases[0]);
            ledger.apply_ok(HOSPITAL, act);
        }
        assert_eq!(holds(ledger.unit(cases[0]).prior), all);
        assert_eq!(of(ledger, ItemId::Unit(cases[0])), pallet_exposure);
        let items = ledger.held(&["A1", "A2"]);
        ledger.apply_ok(HOSPITAL, Act::PutAway(at_site(items)));
        assert_eq!(holds(ledger.pack("A1").prior), all | HoldFlags::ISSUER);
        assert_eq!(holds(ledger.pack("A2").prior), all);
        assert_eq!(of(ledger, ItemId::Pack(pack(1, "A2"))), pallet_exposure);
        ledger.check_chains();
    }
}

#[test]
fn receiving_or_returning_an_item_prevents_undo() {
    let portion = |ledger: &TestLedger| {
        let (pack, amount) = (pack(1, "S1"), std::num::NonZeroU16::MIN);
        let salt = ledger.salt(&ItemId::Pack(pack.clone()));
        Act::DispensePartly(PartialDispenseBody { site: SITE, portions: vec![DispensedPortion { pack, salt, amount }] })
    };
    let mut ledger = TestLedger::stocked_at(HOSPITAL, &["S1"]);
    let act = portion(&ledger);
    ledger.apply_ok(HOSPITAL, act);
    let undo = Act::Undo(Undo { undone: number::DISPENSE_PARTLY, site: SITE, items: ledger.undoable(&["S1"]) });
    ledger.clone().apply_ok(HOSPITAL, undo.clone());
    // After a partial dispense, its undo salt cannot be used to report the rest of the pack as stolen.
    let by_place = ledger.undoable(&["S1"]);
    assert_eq!(ledger.refusal_code(HOSPITAL, Act::Stolen(at_site(by_place))), "rules.undo.place");
    let items = ledger.held(&["S1"]);
    let (reason, consignee) = (ReturnReason::Surplus, MemberId(HOSPITAL));
    let takes: [Act; 2] =
        [receive(items.clone()), Act::Return(Return { reason, consignee, site: SITE, trade: None, items })];
    for act in takes {
        let mut ledger = ledger.clone();
        ledger.apply_ok(HOSPITAL, act);
        assert_eq!(ledger.pack("S1").prior, None);
        assert_eq!(ledger.refusal_code(HOSPITAL, undo.clone()), "rules.undo.nothing");
    }
}

/// Locked, quarantined and opened items cannot be packed. Otherwise they could be shipped inside an active unit,
/// bypassing their own restrictions.
#[test]
fn rejects_packing_held_or_opened_items() {
    let mut ledger = TestLedger::stocked_at(HOSPITAL, &["S1", "S2", "S3"]);
    let wrap = |ledger: &TestLedger, serial| {
        Act::Aggregate(AggregationBody { unit: unit(7, 1), unit_salt: None, items: ledger.held(&[serial]) })
    };
    let locked = ledger.unsalted(Capacity::Regulator, &["S1"]);
    ledger.apply_ok(REGULATOR, Act::Lock(Lock { reason: PackHoldReason::Inspection, items: locked }));
    let items = ledger.held(&["S2"]);
    ledger.apply_ok(HOSPITAL, Act::Quarantine(Quarantine { reason: PackHoldReason::Quality, items }));
    let salt = ledger.salt(&ItemId::Pack(pack(1, "S3")));
    let portion = DispensedPortion { pack: pack(1, "S3"), salt, amount: std::num::NonZeroU16::MIN };
    ledger.apply_ok(HOSPITAL, Act::DispensePartly(PartialDispenseBody { site: SITE, portions: vec![portion] }));
    for (serial, code) in [
        ("S1", "rules.state.locked-pack"),
        ("S2", "rules.state.quarantined-pack"),
        ("S3", "rules.state.partly-dispensed-pack"),
    ] {
        let act = wrap(&ledger, serial);
        assert_eq!(ledger.refusal_code(HOSPITAL, act), code);
    }
    let (mut ledger, pallet, _) = pallet();
    let items = ledger.held_unit(pallet);
    ledger.apply_ok(HOSPITAL, Act::Quarantine(Quarantine { reason: PackHoldReason::Quality, items }));
    let act = Act::Aggregate(AggregationBody { unit: unit(70, 1), unit_salt: None, items: ledger.held_unit(pallet) });
    assert_eq!(ledger.refusal_code(HOSPITAL, act), "rules.state.quarantined-unit");
}

/// An excursion accepted for one pack must not apply to other packs in the same unit.
#[test]
fn accepted_excursion_does_not_extend_to_other_packs() {
    let mut ledger = TestLedger::stocked_at(HOSPITAL, &["S1", "S2"]);
    ledger.now = UnixMillis(GENESIS_MS + 2 * DAY_MS);
    let items = ledger.held(&["S1"]);
    ledger.apply_ok(HOSPITAL, Act::Reading(Reading { items: items.clone(), temperatures: vec![warm(0, 11)] }));
    ledger.apply_ok(HOSPITAL, Act::Release(Release { allowance_minutes: 6_000, items }));
    let wrap = |ledger: &TestLedger, serials: &[&str], unit_salt| {
        Act::Aggregate(AggregationBody { unit: unit(7, 1), unit_salt, items: ledger.held(serials) })
    };
    let both = wrap(&ledger, &["S1", "S2"], None);
    assert_eq!(ledger.refusal_code(HOSPITAL, both), "rules.unit.exposure");
    let alone = wrap(&ledger, &["S1"], None);
    ledger.apply_ok(HOSPITAL, alone);
    let of = |ledger: &TestLedger| exposure(ledger, &ItemId::Unit(unit(7, 1)));
    assert_eq!(of(&ledger), exposure(&ledger, &ItemId::Pack(pack(1, "S1"))));
    let later = wrap(&ledger, &["S2"], Some(ledger.salt(&ItemId::Unit(unit(7, 1)))));
    assert_eq!(ledger.refusal_code(HOSPITAL, later), "rules.unit.exposure");
}

#[test]
fn a_reading_within_the_range_leaves_a_settling_pack_where_it_is() {
    let (mut ledger, _, cases) = pallet();
    let act = dissolve(&ledger, cases[0]);
    ledger.apply_ok(HOSPITAL, act);
    ledger.now = UnixMillis(GENESIS_MS + DAY_MS);
    let cool = TemperatureRangeOverTime { highest_decicelsius: 80, ..warm(0, 20) };
    let read =
        |ledger: &TestLedger, span| Act::Reading(Reading { items: ledger.held(&["A1"]), temperatures: vec![span] });
    let act = read(&ledger, cool);
    assert!(ledger.apply_ok(HOSPITAL, act).effects.is_empty());
    assert_eq!(ledger.pack("A1").place, PackLocation::Inside(cases[0]));
    let act = read(&ledger, warm(0, 11));
    ledger.apply_ok(HOSPITAL, act);
    assert!(matches!(ledger.pack("A1").place, PackLocation::Holder(_)));
    assert_eq!(ledger.pack("A1").state, State::Quarantined.into());
    ledger.check_chains();
}

#[test]
fn hold_in_transit_prevents_cancelling_and_persists_after_arrival() {
    let mut ledger = TestLedger::stocked(&["S1"]);
    let items = ledger.held(&["S1"]);
    ledger.apply_ok(MANUFACTURER, ship_to(HOSPITAL, items));
    let undo = ledger.undoable(&["S1"]);
    let items = ledger.unsalted(Capacity::Regulator, &["S1"]);
    ledger.apply_ok(REGULATOR, Act::Lock(Lock { reason: PackHoldReason::Inspection, items }));
    assert_eq!(ledger.refusal_code(MANUFACTURER, Act::ShipCancel(at_site(undo.clone()))), "rules.state.locked-pack");
    let items = ledger.held(&["S1"]);
    assert_eq!(ledger.refusal_code(HOSPITAL, Act::PutAway(at_site(items.clone()))), "rules.state.in-transit-pack");
    ledger.apply_ok(HOSPITAL, receive(items));
    assert_eq!(ledger.pack("S1").state, State::Locked.into());
    let items = ledger.unsalted(Capacity::Regulator, &["S1"]);
    ledger.apply_ok(REGULATOR, Act::Unlock(medproof_rules::body::Unlock { items }));
    assert_eq!((ledger.pack("S1").state, ledger.pack("S1").prior), (State::Active.into(), None));
    assert_eq!(ledger.refusal_code(MANUFACTURER, Act::ShipCancel(at_site(undo))), "rules.state.active-pack");
    ledger.check_chains();
}
