//! Scenarios that together trigger every refusal code.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

mod contracts;
mod governance;
mod leaflets;

use crate::{
    ledger,
    ledger::{
        ALL_ROLES, CLINIC, DAY_MS, HOSPITAL, LIMITS, MANUFACTURER, PHARMACY, REGULATOR, SITE, TestLedger, WHOLESALER,
        at_site, lot_name, pack, product, product_info, receive, register_packs, register_product, release_lot,
        ship_to, sign, signing_key, unit,
    },
};
use governance::{approval_expiry, approvals, governance, keys, members, stolen_key_recovery};
use medproof_core::{
    event::{EventHeader, EventKind, MemberRole},
    hash::Digest,
    header::UnixMillis,
    identity::{Day, MemberId},
    keys::KeyNumber,
    leaf::{self, Leaf, ParentUnitId, StorageLimits},
    state::Path,
};
use medproof_rules::{
    AppliedEvent, CODES, ItemId, Refusal,
    body::{
        Act, AggregationBody, AliasPair, Capacity, Destroy, DestroyReason, DisaggregationBody, DispensedPortion,
        Dissolve, EventBody, EventItems, EventSalt, Export, HoldReason, ItemsAtSite, Lock, LotHold, LotRestriction,
        MemberReason, MemberStatusChange, PackAlias, PackHoldReason, PartialDispenseBody, ProductAlias, ProductChange,
        ProductLift, ProductRestriction, Quarantine, Reading, RecallDepth, RecordCommit, RecordCommits, Release,
        Return, ReturnReason, Severity, SiteId, TakeBack, TemperatureRangeOverTime, TradeId, TradeStep, Undo, Unlock,
        approval_of, number,
    },
};
use std::{collections::BTreeSet, num::NonZeroU16};

/// The refusal codes that the scenarios have triggered.
#[derive(Default)]
struct TriggeredRefusalCodes(BTreeSet<&'static str>);

impl TriggeredRefusalCodes {
    fn expect_code(&mut self, expected: &'static str, found: &'static str) {
        assert_eq!(found, expected);
        self.0.insert(expected);
    }

    fn expect_refusal(&mut self, expected: &'static str, found: Result<AppliedEvent, Refusal>) {
        self.expect_code(expected, found.err().unwrap_or_else(|| panic!("{expected}: accepted")).code());
    }
}

#[test]
fn every_code_is_reached() {
    let mut coverage = TriggeredRefusalCodes::default();
    let scenarios: [fn(&mut TriggeredRefusalCodes); 23] = [
        envelope,
        numbers,
        members,
        keys,
        governance::last_key,
        approvals,
        stolen_key_recovery,
        approval_expiry,
        governance,
        products,
        lots,
        packs,
        aliases,
        units,
        contents,
        movement_and_outcome,
        returns,
        recorded_goods,
        holds_and_readings,
        trade_and_records,
        contracts::contracts,
        leaflets::leaflets,
        safety_list,
    ];
    scenarios.iter().for_each(|scenario| scenario(&mut coverage));
    let missing: Vec<_> = CODES.iter().filter(|code| !coverage.0.contains(*code)).collect();
    // Ignore the `rules.state.*` refusal codes, because the state table tests cover them.
    let missing: Vec<_> = missing.into_iter().filter(|code| !code.starts_with("rules.state.")).collect();
    assert_eq!(missing, Vec::<&&str>::new());
}

fn safety_list(coverage: &mut TriggeredRefusalCodes) {
    use crate::safety::{activated, end, prune, reports, set};
    let mut ledger = activated(TestLedger::stocked(&[]));
    let report = |numbers| set(reports(numbers), medproof_rules::body::RecallReason::Quality);
    ledger.apply_ok(HOSPITAL, report(0..1_000));
    ledger.apply_ok(HOSPITAL, report(1_000..2_000));
    ledger.pass_days(29);
    coverage.expect_refusal("rules.safety.quota", ledger.act(HOSPITAL, report(2_000..2_001)));
    ledger.apply_ok(CLINIC, report(2_000..2_001));
    ledger.apply_ok(HOSPITAL, report(2_000..2_001));
    ledger.pass_days(1);
    ledger.apply_ok(HOSPITAL, report(2_001..2_002));
    coverage.expect_refusal(
        "rules.safety.link",
        ledger.act(CLINIC, set(crate::safety::link(1), medproof_rules::body::RecallReason::Quality)),
    );
    coverage.expect_refusal("rules.safety.upkeep", ledger.act(CLINIC, prune(reports(0..1))));
    ledger.apply_ok(HOSPITAL, crate::reports::report());
    coverage.expect_refusal("rules.safety.state", ledger.act(REGULATOR, end(reports(1..2), true)));
}

/// Builds an event in which the hospital receives pack S1. Lets `change` modify the event's header, then applies the
/// event to a copy of the ledger.
fn with_head(ledger: &mut TestLedger, change: impl FnOnce(&mut EventHeader)) -> Result<AppliedEvent, Refusal> {
    let act = receive(ledger.held(&["S1"]));
    let mut head = ledger.head(HOSPITAL, 4, &act);
    change(&mut head);
    let key = signing_key(&format!("member {HOSPITAL}"));
    ledger.clone().apply(&sign(head, EventBody::new(Digest::ZERO, act).to_bytes(), &key))
}

fn shipped() -> TestLedger {
    let mut ledger = TestLedger::stocked(&["S1"]);
    let items = ledger.held(&["S1"]);
    ledger.apply_ok(MANUFACTURER, ship_to(HOSPITAL, items));
    ledger
}

fn envelope(coverage: &mut TriggeredRefusalCodes) {
    let mut ledger = shipped();
    with_head(&mut ledger, |_| ()).expect("accepted unchanged");
    let now = ledger.now.0;
    coverage.expect_refusal("rules.event.chain", with_head(&mut ledger, |head| head.chain_id.0[0] ^= 1));
    coverage.expect_refusal("rules.event.member", with_head(&mut ledger, |head| head.member = MemberId(99)));
    coverage.expect_refusal("rules.event.key", with_head(&mut ledger, |head| head.key_number = KeyNumber(2)));
    coverage.expect_refusal("rules.event.signature", with_head(&mut ledger, |head| head.member = MemberId(CLINIC)));
    coverage.expect_refusal("rules.event.role", with_head(&mut ledger, |head| head.role = MemberRole(5)));
    coverage.expect_refusal("rules.event.late", with_head(&mut ledger, |head| head.not_after = UnixMillis(now - 1)));
    with_head(&mut ledger, |head| head.not_after = UnixMillis(now)).expect("to the millisecond");
    with_head(&mut ledger, |head| head.not_after = UnixMillis(now + 7 * DAY_MS)).expect("seven days");
    coverage.expect_refusal(
        "rules.event.early",
        with_head(&mut ledger, |head| head.not_after = UnixMillis(now + 7 * DAY_MS + 1)),
    );
    for (day, is_near) in [(-8, false), (-7, true), (1, true), (2, false)] {
        let result = with_head(&mut ledger, |head| head.day = Day(head.day.0.wrapping_add_signed(day)));
        assert_eq!(result.is_ok(), is_near, "{day}");
        if let Err(refusal) = result {
            coverage.expect_code("rules.event.day", refusal.code());
        }
    }
    coverage.expect_refusal("rules.event.kind", with_head(&mut ledger, |head| head.kind = EventKind(999)));
    coverage.expect_refusal("rules.event.sender", with_head(&mut ledger, |head| head.kind = number::EXPORT));
    coverage.expect_refusal("rules.event.body", with_head(&mut ledger, |head| head.kind = number::SHIP));

    let status_change =
        MemberStatusChange { member: MemberId(HOSPITAL), reason: MemberReason::KeyIncident, approval: None };
    ledger.apply_ok(REGULATOR, Act::MemberSuspend(status_change.clone()));
    coverage.expect_refusal("rules.event.suspended", with_head(&mut ledger, |_| ()));
    let excluded = ledger.apply_approved(REGULATOR, 1, Act::MemberExclude(status_change), 3, |act, approval, _| {
        *approval_of(act).expect("a kind that validators approve") = Some(approval);
    });
    excluded.expect("approved");
    coverage.expect_refusal("rules.event.member", with_head(&mut ledger, |_| ()));
}

fn numbers(coverage: &mut TriggeredRefusalCodes) {
    let mut ledger = shipped();
    let mut number = |counter| {
        let act = Act::DocumentStore(medproof_rules::body::DocumentStore { documents: vec![Digest::ZERO] });
        let head = EventHeader { counter, ..ledger.head(HOSPITAL, 4, &act) };
        ledger.apply(&sign(head, EventBody::new(Digest::ZERO, act).to_bytes(), &signing_key("member 4")))
    };
    coverage.expect_refusal("rules.event.number-ahead", number(257));
    number(256).expect("the window");
    number(1).expect("out of order");
    coverage.expect_refusal("rules.event.number-used", number(1));
    number(300).expect("ahead");
    coverage.expect_refusal("rules.event.number-old", number(44));
    number(45).expect("still in the window");
}

fn products(coverage: &mut TriggeredRefusalCodes) {
    let mut ledger = TestLedger::stocked(&[]);
    coverage.expect_code("rules.product.present", ledger.refusal_code(WHOLESALER, register_product(1, None)));
    coverage.expect_code("rules.product.absent", ledger.refusal_code(MANUFACTURER, release_lot(2, "L1", 40_000)));
    let alias =
        |alias, canonical| Act::ProductAlias(ProductAlias { alias: product(alias), canonical: product(canonical) });
    coverage.expect_code("rules.issuer.other", ledger.refusal_code(WHOLESALER, alias(5, 1)));
    coverage.expect_code("rules.product.present", ledger.refusal_code(MANUFACTURER, alias(1, 1)));
    ledger.apply_ok(MANUFACTURER, alias(5, 1));
    coverage.expect_code("rules.alias.present", ledger.refusal_code(MANUFACTURER, alias(5, 1)));
    coverage.expect_code("rules.alias.present", ledger.refusal_code(MANUFACTURER, register_product(5, None)));
    coverage.expect_code("rules.alias.of-alias", ledger.refusal_code(MANUFACTURER, alias(6, 5)));
    coverage.expect_code("rules.alias.not-canonical", ledger.refusal_code(MANUFACTURER, release_lot(5, "L2", 40_000)));
    let change = |random_serials, new_issuer: Option<u32>| {
        let (product, info) = (product(1), product_info(None));
        Act::ProductChange(ProductChange { product, info, random_serials, new_issuer: new_issuer.map(MemberId) })
    };
    coverage.expect_code("rules.member.absent", ledger.refusal_code(MANUFACTURER, change(false, Some(99))));
    ledger.apply_ok(MANUFACTURER, change(false, None));
    coverage.expect_code("rules.product.random-serials", ledger.refusal_code(MANUFACTURER, change(true, None)));
    ledger.apply_ok(REGULATOR, change(false, Some(WHOLESALER)));
    coverage.expect_code("rules.issuer.other", ledger.refusal_code(MANUFACTURER, change(false, None)));
    let measure = ProductRestriction { product: product(1), severity: Severity::One, depth: RecallDepth::Patients };
    coverage
        .expect_code("rules.issuer.other", ledger.refusal_code(MANUFACTURER, Act::ProductWithdraw(measure.clone())));
    ledger.apply_ok(WHOLESALER, Act::ProductWithdraw(measure.clone()));
    ledger.apply_ok(REGULATOR, Act::ProductRecall(measure));
    let lift = ProductLift { product: product(1), reason: HoldReason::Mistake };
    coverage.expect_code("rules.event.sender", ledger.refusal_code(WHOLESALER, Act::ProductLift(lift.clone())));
    ledger.apply_ok(REGULATOR, Act::ProductLift(lift));
}

fn lots(coverage: &mut TriggeredRefusalCodes) {
    let mut ledger = TestLedger::stocked(&[]);
    let today = ledger.today().0;
    coverage.expect_code("rules.lot.present", ledger.refusal_code(MANUFACTURER, release_lot(1, "L1", today)));
    coverage.expect_code("rules.expired", ledger.refusal_code(MANUFACTURER, release_lot(1, "L2", today - 1)));
    coverage.expect_code("rules.issuer.other", ledger.refusal_code(WHOLESALER, release_lot(1, "L2", today)));
    ledger.apply_ok(MANUFACTURER, release_lot(1, "L2", today));
    let hold = |lot| LotHold { product: product(1), lot: lot_name(lot), reason: HoldReason::Quality };
    coverage.expect_code("rules.lot.absent", ledger.refusal_code(MANUFACTURER, Act::LotQuarantine(hold("L9"))));
    coverage.expect_code("rules.issuer.other", ledger.refusal_code(WHOLESALER, Act::LotQuarantine(hold("L2"))));
    let measure = LotRestriction {
        product: product(1),
        lot: lot_name("L2"),
        severity: Severity::Two,
        depth: RecallDepth::Dispensers,
    };
    ledger.apply_ok(REGULATOR, Act::LotWithdraw(measure.clone()));
    ledger.apply_ok(MANUFACTURER, Act::LotRecall(measure));
    // A lot is valid until 24:00 UTC on its expiry day.
    coverage.expect_code("rules.lot.absent", ledger.refusal_code(MANUFACTURER, register_packs(1, "L9", &["S1"])));
    ledger.apply_ok(MANUFACTURER, release_lot(1, "L3", today));
    ledger.now.0 = u64::from(today + 1) * DAY_MS - 1;
    ledger.apply_ok(MANUFACTURER, register_packs(1, "L3", &["S1"]));
    ledger.now.0 += 1;
    coverage.expect_code("rules.expired", ledger.refusal_code(MANUFACTURER, register_packs(1, "L3", &["S2"])));
    let items = ledger.held(&["S1"]);
    coverage.expect_code("rules.expired", ledger.refusal_code(MANUFACTURER, ship_to(HOSPITAL, items)));
}

fn packs(coverage: &mut TriggeredRefusalCodes) {
    let mut ledger = TestLedger::stocked_at(HOSPITAL, &["S1", "S2"]);
    coverage.expect_code("rules.pack.present", ledger.refusal_code(MANUFACTURER, register_packs(1, "L1", &["S1"])));
    coverage.expect_code("rules.issuer.other", ledger.refusal_code(WHOLESALER, register_packs(1, "L1", &["S9"])));
    let dispense = |ledger: &TestLedger, serial| Act::Dispense(at_site(ledger.held(&[serial])));
    let act = dispense(&ledger, "S9");
    coverage.expect_code("rules.pack.absent", ledger.refusal_code(HOSPITAL, act));
    let unknown = EventItems::new(Capacity::Holder).pack(pack(2, "S1"), EventSalt([1; 32]));
    coverage.expect_code("rules.product.absent", ledger.refusal_code(HOSPITAL, Act::Dispense(at_site(unknown))));
    let act = dispense(&ledger, "S1");
    coverage.expect_code("rules.holder.other", ledger.refusal_code(PHARMACY, act));
    let retired = leaf::RetiredPack {
        state: leaf::State::Active.into(),
        lot: ledger.pack("S2").lot,
        holder: Digest::ZERO,
        events: 3,
        custody: ledger.pack("S2").custody,
    };
    let path: Path = ledger.paths().pack(&pack(1, "S2"));
    ledger.values.insert(path, Leaf::RetiredPack(retired).to_value());
    let act = dispense(&ledger, "S2");
    coverage.expect_code("rules.pack.retired", ledger.refusal_code(HOSPITAL, act));
}

fn aliases(coverage: &mut TriggeredRefusalCodes) {
    let mut ledger = TestLedger::stocked(&["S1", "S2", "S3"]);
    let alias = |from, to| {
        let pair = AliasPair { alias: pack(5, from), canonical: pack(1, to) };
        Act::PackAlias(PackAlias { aliases: vec![pair] })
    };
    coverage.expect_code("rules.alias.product", ledger.refusal_code(MANUFACTURER, alias("A1", "S1")));
    ledger.apply_ok(MANUFACTURER, Act::ProductAlias(ProductAlias { alias: product(5), canonical: product(1) }));
    coverage.expect_code("rules.pack.absent", ledger.refusal_code(MANUFACTURER, alias("A1", "S9")));
    coverage.expect_code("rules.issuer.other", ledger.refusal_code(WHOLESALER, alias("A1", "S1")));
    ledger.apply_ok(MANUFACTURER, alias("A1", "S1"));
    coverage.expect_code("rules.alias.present", ledger.refusal_code(MANUFACTURER, alias("A1", "S2")));
    let pair = AliasPair { alias: pack(5, "A2"), canonical: pack(5, "A1") };
    let act = Act::PackAlias(PackAlias { aliases: vec![pair] });
    coverage.expect_code("rules.alias.of-alias", ledger.refusal_code(MANUFACTURER, act));
    let by_alias = EventItems::new(Capacity::Holder).pack(pack(5, "A1"), EventSalt([1; 32]));
    coverage.expect_code("rules.alias.not-canonical", ledger.refusal_code(MANUFACTURER, ship_to(HOSPITAL, by_alias)));
    let unregistered = EventItems::new(Capacity::Holder).pack(pack(5, "A7"), EventSalt([1; 32]));
    coverage
        .expect_code("rules.alias.not-canonical", ledger.refusal_code(MANUFACTURER, ship_to(HOSPITAL, unregistered)));
    // A product's new issuer does not become the issuer of existing lots, but is allowed to put them on hold.
    let mut moved = ledger.clone();
    moved.force_product(|leaf| leaf.issuer = MemberId(WHOLESALER));
    coverage.expect_code("rules.issuer.other", moved.refusal_code(WHOLESALER, alias("A3", "S3")));
    coverage.expect_code("rules.issuer.other", moved.refusal_code(WHOLESALER, register_packs(1, "L1", &["S9"])));
    let hold = LotHold { product: product(1), lot: lot_name("L1"), reason: HoldReason::Quality };
    moved.apply_ok(WHOLESALER, Act::LotQuarantine(hold.clone()));
    moved.apply_ok(MANUFACTURER, Act::LotReleaseQuarantine(hold));
    moved.apply_ok(WHOLESALER, Act::Stolen(at_site(moved.unsalted(Capacity::Issuer, &["S3"]))));
    let items = ledger.held(&["S2"]);
    ledger.apply_ok(MANUFACTURER, Act::PutAway(at_site(items)));
    coverage.expect_code("rules.alias.late", ledger.refusal_code(MANUFACTURER, alias("A2", "S2")));
    ledger.force_rules(1);
    let act = Act::TakeBack(TakeBack { items: ledger.held(&["S2"]) });
    coverage.expect_code("rules.pack.moved", ledger.refusal_code(MANUFACTURER, act));
}

fn returns(coverage: &mut TriggeredRefusalCodes) {
    use crate::returns::{dispense, put_back, stocked};
    let mut ledger = stocked();
    dispense(&mut ledger, 6);
    coverage.expect_code("rules.quantity.over", ledger.refusal_code(HOSPITAL, put_back(&ledger, 7)));
    let act = put_back(&ledger, 2);
    ledger.apply_ok(HOSPITAL, act.clone());
    coverage.expect_code("rules.undo.changed", ledger.refusal_code(HOSPITAL, act));
}

fn recorded_goods(coverage: &mut TriggeredRefusalCodes) {
    use crate::recorded::{EXPIRY, correct, details, recorded};
    let mut ledger = recorded();
    coverage.expect_code("rules.lot.recorded", ledger.refusal_code(HOSPITAL, register_packs(1, "L1", &["S2"])));
    coverage.expect_code("rules.lot.expiry", ledger.refusal_code(HOSPITAL, correct(EXPIRY, EXPIRY)));
    coverage.expect_code("rules.lot.expiry", ledger.refusal_code(HOSPITAL, correct(EXPIRY + 1, EXPIRY + 2)));
    ledger.apply_ok(HOSPITAL, Act::WardIssue(at_site(ledger.held(&["S1"]))));
    coverage.expect_code("rules.lot.moved", ledger.refusal_code(HOSPITAL, correct(EXPIRY, EXPIRY + 1)));
    ledger.force_rules(4);
    coverage.expect_code("rules.product.consent", ledger.refusal_code(MANUFACTURER, Act::ProductTakeOver(details())));
    ledger.force_rules(3);
    ledger.apply_ok(MANUFACTURER, Act::ProductTakeOver(details()));
    coverage.expect_code("rules.product.owned", ledger.refusal_code(MANUFACTURER, Act::ProductTakeOver(details())));
}

/// Aggregates items into a new unit.
fn aggregate_new_unit(ledger: &mut TestLedger, member: u32, into: ParentUnitId, items: EventItems) {
    ledger.apply_ok(member, Act::Aggregate(AggregationBody { unit: into, unit_salt: None, items }));
}

fn dissolve(ledger: &TestLedger, unit: ParentUnitId) -> Act {
    Act::Dissolve(Dissolve { unit, salt: ledger.salt(&ItemId::Unit(unit)) })
}

fn units(coverage: &mut TriggeredRefusalCodes) {
    let mut ledger = TestLedger::stocked(&["S1", "S2", "S3"]);
    let (case, next) = (unit(1, 1), unit(1, 2));
    let into = |ledger: &TestLedger, unit: ParentUnitId, serial: &str| {
        Act::Aggregate(AggregationBody { unit, unit_salt: None, items: ledger.held(&[serial]) })
    };
    let act = into(&ledger, next, "S1");
    coverage.expect_code("rules.unit.generation", ledger.refusal_code(MANUFACTURER, act));
    let salted = AggregationBody { unit: case, unit_salt: Some(EventSalt([1; 32])), items: ledger.held(&["S1"]) };
    coverage.expect_code("rules.event.body", ledger.refusal_code(MANUFACTURER, Act::Aggregate(salted)));
    let act = into(&ledger, case, "S1");
    ledger.apply_ok(MANUFACTURER, act);
    let act = into(&ledger, case, "S2");
    coverage.expect_code("rules.holder.other", ledger.refusal_code(MANUFACTURER, act));
    let act = into(&ledger, next, "S2");
    coverage.expect_code("rules.unit.live", ledger.refusal_code(MANUFACTURER, act));
    let items = ledger.held(&["S1"]);
    coverage.expect_code("rules.pack.inside-unit", ledger.refusal_code(MANUFACTURER, ship_to(HOSPITAL, items)));
    let absent = EventItems::new(Capacity::Holder).unit(unit(9, 1), EventSalt([1; 32]));
    coverage.expect_code("rules.unit.absent", ledger.refusal_code(MANUFACTURER, ship_to(HOSPITAL, absent)));
    let other = EventItems::new(Capacity::Holder).unit(unit(1, 7), EventSalt([1; 32]));
    coverage.expect_code("rules.unit.generation", ledger.refusal_code(MANUFACTURER, ship_to(HOSPITAL, other)));

    let mut lost = ledger.clone();
    let items = lost.held_unit(case);
    lost.apply_ok(MANUFACTURER, Act::Stolen(at_site(items)));
    let act = into(&lost, next, "S2");
    coverage.expect_code("rules.unit.final", lost.refusal_code(MANUFACTURER, act));

    let act = dissolve(&ledger, case);
    ledger.apply_ok(MANUFACTURER, act);
    let act = into(&ledger, case, "S2");
    coverage.expect_code("rules.unit.dissolved", ledger.refusal_code(MANUFACTURER, act));
    let act = into(&ledger, next, "S2");
    ledger.apply_ok(MANUFACTURER, act);
}

fn contents(coverage: &mut TriggeredRefusalCodes) {
    let mut ledger = TestLedger::stocked(&["S1", "S2", "S3", "S4"]);
    let (case, pallet) = (unit(1, 1), unit(2, 1));
    let items = ledger.held(&["S1"]);
    aggregate_new_unit(&mut ledger, MANUFACTURER, case, items);
    let itself = AggregationBody {
        unit: case,
        unit_salt: Some(ledger.salt(&ItemId::Unit(case))),
        items: ledger.held_unit(case),
    };
    coverage.expect_code("rules.unit.self", ledger.refusal_code(MANUFACTURER, Act::Aggregate(itself)));
    let out = |ledger: &TestLedger, unit: ParentUnitId, items| {
        Act::Disaggregate(DisaggregationBody { unit, unit_salt: ledger.salt(&ItemId::Unit(unit)), items })
    };
    let act = out(&ledger, case, ledger.unsalted(Capacity::Holder, &["S2"]));
    coverage.expect_code("rules.unit.not-child", ledger.refusal_code(MANUFACTURER, act));
    let items = ledger.held_unit(case);
    aggregate_new_unit(&mut ledger, MANUFACTURER, pallet, items);
    let items = ledger.held_unit(case);
    coverage.expect_code("rules.unit.inside-unit", ledger.refusal_code(MANUFACTURER, ship_to(HOSPITAL, items)));
    let mut full = ledger.clone();
    full.force_unit(pallet, |leaf| leaf.children = u32::MAX);
    let more = |ledger: &TestLedger, serial| {
        let unit_salt = Some(ledger.salt(&ItemId::Unit(pallet)));
        Act::Aggregate(AggregationBody { unit: pallet, unit_salt, items: ledger.held(&[serial]) })
    };
    let act = more(&full, "S2");
    coverage.expect_code("rules.unit.full", full.refusal_code(MANUFACTURER, act));
    let act = more(&ledger, "S2");
    ledger.apply_ok(MANUFACTURER, act);

    // Units may nest four deep, but not five.
    for level in 3..=5 {
        let items = ledger.held_unit(unit(level - 1, 1));
        let act = Act::Aggregate(AggregationBody { unit: unit(level, 1), unit_salt: None, items });
        if level < 5 {
            ledger.apply_ok(MANUFACTURER, act);
        } else {
            coverage.expect_code("rules.unit.too-deep", ledger.refusal_code(MANUFACTURER, act));
        }
    }

    // Two products cannot share a unit if their storage temperature ranges do not overlap.
    let warm = StorageLimits { min_decicelsius: 150, max_decicelsius: 250, ..LIMITS };
    ledger.apply_ok(MANUFACTURER, register_product(3, Some(warm)));
    let expiry = ledger.today().0 + 9;
    ledger.apply_ok(MANUFACTURER, release_lot(3, "L1", expiry));
    ledger.apply_ok(MANUFACTURER, register_packs(3, "L1", &["W1"]));
    let salt = ledger.salt(&ItemId::Pack(pack(3, "W1")));
    let items = ledger.held(&["S3"]).pack(pack(3, "W1"), salt);
    let act = Act::Aggregate(AggregationBody { unit: unit(9, 1), unit_salt: None, items });
    coverage.expect_code("rules.unit.limits", ledger.refusal_code(MANUFACTURER, act));
    // The combined exposure of two packs exceeds the limit.
    ledger.now.0 += DAY_MS;
    let hours = |first: u64, count: u64| {
        let start = first * 3_600_000 + ledger::GENESIS_MS;
        TemperatureRangeOverTime {
            start: UnixMillis(start),
            end: UnixMillis(start + count * 3_600_000),
            lowest_decicelsius: 90,
            highest_decicelsius: 90,
        }
    };
    for (serial, span) in [("S3", hours(0, 6)), ("S4", hours(10, 6))] {
        let items = ledger.held(&[serial]);
        ledger.apply_ok(MANUFACTURER, Act::Reading(Reading { items, temperatures: vec![span] }));
    }
    let items = ledger.held(&["S3", "S4"]);
    let act = Act::Aggregate(AggregationBody { unit: unit(9, 1), unit_salt: None, items });
    coverage.expect_code("rules.unit.exposure", ledger.refusal_code(MANUFACTURER, act));
}

fn movement_and_outcome(coverage: &mut TriggeredRefusalCodes) {
    let mut ledger = TestLedger::stocked(&["S1", "S2"]);
    let items = ledger.held(&["S1"]);
    coverage.expect_code("rules.consignee.role", ledger.refusal_code(MANUFACTURER, ship_to(REGULATOR, items.clone())));
    coverage.expect_code("rules.member.absent", ledger.refusal_code(MANUFACTURER, ship_to(99, items)));
    ledger.deliver(HOSPITAL, &["S1", "S2"]);
    for (consignee, code) in [(99, "rules.member.absent"), (REGULATOR, "rules.consignee.role")] {
        let (reason, consignee, items) = (ReturnReason::Recall, MemberId(consignee), ledger.held(&["S1"]));
        let act = Act::Return(Return { reason, consignee, site: SITE, trade: None, items });
        coverage.expect_code(code, ledger.refusal_code(HOSPITAL, act));
    }
    let amount = NonZeroU16::new(30).expect("not 0");
    let portion = DispensedPortion { pack: pack(1, "S1"), salt: ledger.salt(&ItemId::Pack(pack(1, "S1"))), amount };
    let all = Act::DispensePartly(PartialDispenseBody { site: SITE, portions: vec![portion] });
    coverage.expect_code("rules.quantity.short", ledger.refusal_code(HOSPITAL, all));
    let undo = |ledger: &TestLedger, undone, site| Act::Undo(Undo { undone, site, items: ledger.undoable(&["S1"]) });
    let act = undo(&ledger, number::DISPENSE, SITE);
    coverage.expect_code("rules.undo.nothing", ledger.refusal_code(HOSPITAL, act));
    let items = ledger.held(&["S1"]);
    ledger.apply_ok(HOSPITAL, Act::Sample(at_site(items)));
    let act = undo(&ledger, number::DISPENSE, SITE);
    coverage.expect_code("rules.undo.kind", ledger.refusal_code(HOSPITAL, act));
    let act = undo(&ledger, number::SAMPLE, SiteId(3));
    coverage.expect_code("rules.undo.place", ledger.refusal_code(HOSPITAL, act));
    ledger.pass_days(11);
    let act = undo(&ledger, number::SAMPLE, SITE);
    coverage.expect_code("rules.undo.days", ledger.refusal_code(HOSPITAL, act));
    // A sender acting as the shipper can report goods as stolen only while they are in transit.
    let items = ledger.held(&["S2"]);
    ledger.apply_ok(HOSPITAL, Act::PutAway(at_site(items)));
    let export = Export {
        country: medproof_rules::body::CountryCode::new(*b"DE").expect("letters"),
        site: SITE,
        items: ledger.held(&["S2"]),
    };
    coverage.expect_code("rules.event.sender", ledger.refusal_code(HOSPITAL, Act::Export(export)));
    let by_place = ItemsAtSite { site: SITE, items: ledger.undoable(&["S2"]) };
    coverage.expect_code("rules.undo.place", ledger.refusal_code(HOSPITAL, Act::Stolen(by_place)));
    let issuer = Act::Stolen(at_site(ledger.unsalted(Capacity::Issuer, &["S2"])));
    coverage.expect_code("rules.event.sender", ledger.refusal_code(PHARMACY, issuer.clone()));
    coverage.expect_code("rules.issuer.other", ledger.refusal_code(HOSPITAL, issuer));
    let regulator = Act::Stolen(at_site(ledger.unsalted(Capacity::Regulator, &["S2"])));
    coverage.expect_code("rules.regulator.only", ledger.refusal_code(HOSPITAL, regulator));
    coverage.expect_refusal("rules.regulator.only", {
        let act = Act::Stolen(at_site(ledger.unsalted(Capacity::Regulator, &["S2"])));
        ledger.act_as(ALL_ROLES, 4, act)
    });
    let destroy =
        Destroy { reason: DestroyReason::Order, site: SITE, items: ledger.unsalted(Capacity::Regulator, &["S2"]) };
    ledger.apply_ok(REGULATOR, Act::Destroy(destroy));
}

fn holds_and_readings(coverage: &mut TriggeredRefusalCodes) {
    let mut ledger = TestLedger::stocked_at(HOSPITAL, &["S1"]);
    let lock = |items| Act::Lock(Lock { reason: PackHoldReason::Quality, items });
    let unlock = |items| Act::Unlock(Unlock { items });
    let mine = ledger.held(&["S1"]);
    coverage.expect_code("rules.hold.none", ledger.refusal_code(HOSPITAL, unlock(mine.clone())));
    let issuers = ledger.unsalted(Capacity::Issuer, &["S1"]);
    ledger.apply_ok(MANUFACTURER, lock(issuers.clone()));
    coverage.expect_code("rules.hold.already", ledger.refusal_code(MANUFACTURER, lock(issuers.clone())));
    coverage.expect_code("rules.hold.none", ledger.refusal_code(HOSPITAL, unlock(mine.clone())));
    let destroy = |items| Act::Destroy(Destroy { reason: DestroyReason::Damaged, site: SITE, items });
    coverage.expect_code("rules.hold.authority", ledger.refusal_code(HOSPITAL, destroy(mine.clone())));
    ledger.apply_ok(HOSPITAL, Act::Quarantine(Quarantine { reason: PackHoldReason::Temperature, items: mine.clone() }));
    let release = |items| Act::Release(Release { allowance_minutes: 0, items });
    ledger.apply_ok(HOSPITAL, release(mine.clone()));
    coverage.expect_code("rules.hold.none", ledger.refusal_code(HOSPITAL, release(mine.clone())));
    ledger.apply_ok(MANUFACTURER, unlock(issuers));

    let now = ledger.now;
    let span = |start: u64, end: u64| TemperatureRangeOverTime {
        start: UnixMillis(start),
        end: UnixMillis(end),
        lowest_decicelsius: 90,
        highest_decicelsius: 90,
    };
    let read = |items, span| Act::Reading(Reading { items, temperatures: vec![span] });
    coverage
        .expect_code("rules.reading.future", ledger.refusal_code(HOSPITAL, read(mine.clone(), span(now.0, now.0 + 1))));
    ledger.apply_ok(MANUFACTURER, register_product(3, None));
    let expiry = ledger.today().0;
    ledger.apply_ok(MANUFACTURER, release_lot(3, "L1", expiry));
    ledger.apply_ok(MANUFACTURER, register_packs(3, "L1", &["W1"]));
    let salt = ledger.salt(&ItemId::Pack(pack(3, "W1")));
    let items = EventItems::new(Capacity::Holder).pack(pack(3, "W1"), salt);
    coverage.expect_code("rules.reading.no-limits", ledger.refusal_code(MANUFACTURER, read(items, span(1, 2))));
}

fn trade_and_records(coverage: &mut TriggeredRefusalCodes) {
    let mut ledger = TestLedger::new();
    let order = |counterparty| {
        let (trade, counterparty) = (TradeId([1; 32]), MemberId(counterparty));
        Act::Order(TradeStep { trade, follows: None, counterparty })
    };
    coverage.expect_code("rules.trade.document", ledger.refusal_code(HOSPITAL, order(WHOLESALER)));
    let mut send = |counterparty| {
        let body = EventBody::new(Digest::ZERO, order(counterparty)).with_documents(vec![Digest([2; 32])]);
        ledger.send(HOSPITAL, 4, body)
    };
    coverage.expect_refusal("rules.trade.self", send(HOSPITAL));
    coverage.expect_refusal("rules.member.absent", send(99));
    send(WHOLESALER).expect("accepted");
    let record = Act::RecordCommit(RecordCommit { record: [3; 32], commitment: Digest([4; 32]) });
    let with_document = EventBody::new(Digest::ZERO, record.clone()).with_documents(vec![Digest([2; 32])]);
    coverage.expect_refusal("rules.record.document", ledger.send(HOSPITAL, 4, with_document));
    ledger.apply_ok(HOSPITAL, record.clone());
    coverage.expect_code("rules.record.present", ledger.refusal_code(PHARMACY, record));
    let many = |ids: [u8; 2]| {
        let records = ids.map(|id| RecordCommit { record: [id; 32], commitment: Digest([4; 32]) }).into();
        Act::RecordCommitMany(RecordCommits { records })
    };
    coverage.expect_code("rules.event.kind", ledger.refusal_code(HOSPITAL, many([2, 5])));
    let mut ledger = crate::safety::activated(ledger);
    coverage.expect_code("rules.record.present", ledger.refusal_code(HOSPITAL, many([2, 3])));
    ledger.apply_ok(HOSPITAL, many([2, 5]));
    coverage.expect_code("rules.record.present", ledger.refusal_code(HOSPITAL, many([5, 6])));
}
