//! Parses the state tables in `docs/reference/events.md` and tests every cell with an event.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, clippy::type_complexity, reason = "tests")]

use crate::ledger::{
    ALL_ROLES, DAY_MS, GENESIS_MS, HOSPITAL, LIMITS, SITE, TestLedger, at_site, lot_name, pack, product, product_info,
    receive, register_packs, register_product, release_lot, ship_to, unit,
};
use crate::spec::{column, section_text, states, tables};
use medproof_core::{
    custody::{holder, holder_salt, place},
    header::UnixMillis,
    identity::MemberId,
    leaf::{HoldFlags, PackLocation, ParentUnitId, PriorState, State, UnitLocation},
    state::Path,
};
use medproof_rules::{
    CODES,
    body::{
        Act, AggregationBody, AliasPair, Capacity, CountryCode, Destroy, DestroyReason, DisaggregationBody,
        DispensedPortion, Dissolve, EventItems, EventSalt, Export, HoldReason, Lock, LotHold, LotRestriction,
        PackAlias, PackHoldReason, PartialDispenseBody, ProductAlias, ProductChange, ProductLift, ProductRestriction,
        Quarantine, Reading, RecallDepth, Release, Return, ReturnReason, Severity, TemperatureRangeOverTime, Undo,
        Unlock, number,
    },
    table::ItemColumn,
};
use std::{collections::BTreeSet, num::NonZeroU16};

/// The salts for the holder and undo commitments that these tests write into leaves.
const HOLDER_SALT: EventSalt = EventSalt([2; 32]);
const PLACE_SALT: EventSalt = EventSalt([1; 32]);
const CASE: u64 = 1;
const PALLET: u64 = 2;

/// The expected or observed outcome of an event. The expected outcome comes from a table cell.
#[derive(Clone, Debug, PartialEq, Eq)]
enum TransitionOutcome {
    Becomes(State),
    Refuses(String),
}

/// A test case for a state table cell: the leaf's `prior` field, whether a regulator acts, and the expected outcome.
struct TransitionTestCase {
    prior: Option<PriorState>,
    as_regulator: bool,
    expected: TransitionOutcome,
}

fn held(state: State, bits: u8) -> Option<PriorState> {
    Some(PriorState::Held { state: state.into(), holds: HoldFlags::new(bits).expect("a bit") })
}

fn undoable(place: medproof_core::hash::Digest, quantity: u16) -> Option<PriorState> {
    Some(PriorState::Undo { state: State::Active.into(), quantity, place })
}

/// Returns a typical value of the `prior` field (saved holds or undo data) for a leaf in `state`.
fn default_prior(
    state: State,
    column: ItemColumn,
    place: medproof_core::hash::Digest,
    quantity: u16,
) -> Option<PriorState> {
    match (state, column) {
        (State::InTransit | State::PartlyDispensed | State::Dispensed | State::Sample | State::Exported, _) => {
            undoable(place, quantity)
        }
        (State::Locked, ItemColumn::Destroy) => held(State::Active, HoldFlags::HOLDER),
        (State::Locked, _) => held(State::Active, HoldFlags::ISSUER),
        (State::Quarantined, ItemColumn::Release | ItemColumn::Return | ItemColumn::Destroy) => {
            held(State::Active, HoldFlags::EXCURSION)
        }
        (State::Quarantined, _) => held(State::Active, HoldFlags::EXCURSION | HoldFlags::ISSUER),
        _ => None,
    }
}

/// Builds the test cases for a table cell.
fn cell_cases(
    cell: &str,
    state: State,
    column: ItemColumn,
    level: &str,
    place: medproof_core::hash::Digest,
) -> Vec<TransitionTestCase> {
    let quantity = if level == "pack" { 30 } else { 0 };
    let prior = default_prior(state, column, place, quantity);
    let refuses = |code: &str| TransitionOutcome::Refuses(code.to_string());
    let in_state = |name: &str| refuses(&format!("rules.state.{name}-{level}"));
    let as_regulator = matches!(column, ItemColumn::Unlock);
    let one = |expected| vec![TransitionTestCase { prior, as_regulator, expected }];
    let next = |text: &str| match text {
        "" => state,
        "p" => State::Active,
        number => State::ALL[number.parse::<usize>().expect("a state") - 1],
    };
    match cell.split_once(' ').unwrap_or((cell, "")) {
        ("×", _) => one(in_state(state.name())),
        ("=", "t") => {
            let holds = if state == State::Locked { HoldFlags::HOLDER } else { HoldFlags::QUARANTINE };
            let in_transit = TransitionTestCase {
                prior: held(State::InTransit, holds),
                as_regulator,
                expected: in_state("in-transit"),
            };
            one(TransitionOutcome::Becomes(state)).into_iter().chain([in_transit]).collect()
        }
        ("=", "a") | ("12", "a") => {
            let to = if cell.starts_with('=') { state } else { State::Destroyed };
            let others = if state == State::Locked { 0 } else { HoldFlags::EXCURSION };
            let authority = |bit| TransitionTestCase {
                prior: held(State::Active, others | bit),
                as_regulator: false,
                expected: refuses("rules.hold.authority"),
            };
            let mut trials = one(TransitionOutcome::Becomes(to));
            trials.extend([authority(HoldFlags::ISSUER), authority(HoldFlags::REGULATOR)]);
            if column == ItemColumn::Destroy {
                let expected = TransitionOutcome::Becomes(to);
                let prior = held(State::Active, others | HoldFlags::REGULATOR);
                trials.push(TransitionTestCase { prior, as_regulator: true, expected });
            }
            trials
        }
        ("=", "") => one(TransitionOutcome::Becomes(state)),
        ("p", "") => one(TransitionOutcome::Becomes(State::Active)),
        ("u", "") => one(refuses("rules.undo.nothing")),
        ("h", "") => one(refuses("rules.hold.none")),
        ("H", to) => one(TransitionOutcome::Becomes(next(to))),
        (number, "") => one(TransitionOutcome::Becomes(next(number))),
        _ => panic!("{cell} is no cell"),
    }
}

/// The pack or unit that a test case acts on, the state table column to test, and whether a regulator acts.
struct TestTarget<'a> {
    serial: Option<&'a str>,
    unit: ParentUnitId,
    column: ItemColumn,
    as_regulator: bool,
}

impl TestTarget<'_> {
    fn items(&self) -> EventItems {
        let (capacity, salt) = match self.column {
            _ if self.as_regulator => (Capacity::Regulator, None),
            ItemColumn::ShipCancel | ItemColumn::Undo => (Capacity::Shipper, Some(PLACE_SALT)),
            _ => (Capacity::Holder, Some(HOLDER_SALT)),
        };
        let items = EventItems::new(capacity);
        match self.serial {
            Some(serial) => items.pack(pack(1, serial), salt),
            None => items.unit(self.unit, salt),
        }
    }

    fn items_without_salt(&self) -> EventItems {
        match self.serial {
            Some(serial) => EventItems::new(Capacity::Holder).pack(pack(1, serial), None),
            None => EventItems::new(Capacity::Holder).unit(self.unit, None),
        }
    }
}

/// Builds the action that tests `target.column` on the target item. Returns the sender's role and the action.
fn event(ledger: &TestLedger, target: &TestTarget<'_>, state: State) -> (u8, Act) {
    let items = target.items();
    let reason = PackHoldReason::NotStated;
    let undone = match state {
        State::PartlyDispensed => number::DISPENSE_PARTLY,
        State::Sample => number::SAMPLE,
        State::Exported => number::EXPORT,
        _ => number::DISPENSE,
    };
    let (site, consignee) = (SITE, MemberId(HOSPITAL));
    let act = match target.column {
        ItemColumn::Alias => {
            let pair = AliasPair { alias: pack(5, "ALIAS"), canonical: pack(1, target.serial.expect("a pack")) };
            Act::PackAlias(PackAlias { aliases: vec![pair] })
        }
        ItemColumn::AggregateParent => {
            let items = ledger.held(&["LOOSE"]);
            Act::Aggregate(AggregationBody { unit: target.unit, unit_salt: Some(HOLDER_SALT), items })
        }
        ItemColumn::AggregateChild => Act::Aggregate(AggregationBody { unit: unit(9, 1), unit_salt: None, items }),
        ItemColumn::DisaggregateParent => {
            let items = EventItems::new(Capacity::Holder).pack(pack(1, "INNER"), None);
            Act::Disaggregate(DisaggregationBody { unit: target.unit, unit_salt: HOLDER_SALT, items })
        }
        ItemColumn::DisaggregateChild => {
            let parent = if target.serial.is_some() { unit(CASE, 1) } else { unit(PALLET, 1) };
            let unit_salt = ledger.salt(&medproof_rules::ItemId::Unit(parent));
            Act::Disaggregate(DisaggregationBody { unit: parent, unit_salt, items: target.items_without_salt() })
        }
        ItemColumn::Dissolve => Act::Dissolve(Dissolve { unit: target.unit, salt: HOLDER_SALT }),
        ItemColumn::Ship => ship_to(HOSPITAL, items),
        ItemColumn::ShipCancel => Act::ShipCancel(at_site(items)),
        ItemColumn::Return => Act::Return(Return { reason: ReturnReason::Recall, consignee, site, trade: None, items }),
        ItemColumn::Receive => receive(items),
        ItemColumn::PutAway => Act::PutAway(at_site(items)),
        ItemColumn::WardIssue => Act::WardIssue(at_site(items)),
        ItemColumn::Dispense => Act::Dispense(at_site(items)),
        ItemColumn::DispensePartly => {
            let (pack, amount) = (pack(1, target.serial.expect("a pack")), NonZeroU16::MIN);
            Act::DispensePartly(PartialDispenseBody {
                site,
                portions: vec![DispensedPortion { pack, salt: HOLDER_SALT, amount }],
            })
        }
        ItemColumn::Sample => Act::Sample(at_site(items)),
        ItemColumn::Export => Act::Export(Export { country: CountryCode::new(*b"CN").expect("letters"), site, items }),
        ItemColumn::Destroy => Act::Destroy(Destroy { reason: DestroyReason::NotStated, site, items }),
        ItemColumn::Stolen => Act::Stolen(at_site(items)),
        ItemColumn::Undo => Act::Undo(Undo { undone, site, items }),
        ItemColumn::Lock => Act::Lock(Lock { reason, items }),
        ItemColumn::Unlock => Act::Unlock(Unlock { items }),
        ItemColumn::Quarantine => Act::Quarantine(Quarantine { reason, items }),
        ItemColumn::Release => Act::Release(Release { allowance_minutes: 0, items }),
        _ => {
            let (start, end) = (UnixMillis(GENESIS_MS), UnixMillis(GENESIS_MS + 11 * 3_600_000));
            let span = TemperatureRangeOverTime { start, end, lowest_decicelsius: 81, highest_decicelsius: 90 };
            Act::Reading(Reading { items, temperatures: vec![span] })
        }
    };
    let role = match target.column {
        _ if target.as_regulator => 1,
        ItemColumn::Alias => 2,
        ItemColumn::Export => 3,
        _ => 4,
    };
    (role, act)
}

/// Builds a ledger with packs and a unit created by a member that has every role.
fn stock() -> TestLedger {
    let mut ledger = TestLedger::new();
    ledger.now.0 += DAY_MS;
    let mut ok = |role, act| ledger.act_as(ALL_ROLES, role, act).expect("accepted");
    ok(2, register_product(1, Some(LIMITS)));
    ok(2, Act::ProductAlias(ProductAlias { alias: product(5), canonical: product(1) }));
    ok(2, release_lot(1, "L1", 30_000));
    ok(2, register_packs(1, "L1", &["LOOSE", "INNER", "TRIED"]));
    let fill = |ledger: &mut TestLedger, unit, items| {
        let act = Act::Aggregate(AggregationBody { unit, unit_salt: None, items });
        ledger.act_as(ALL_ROLES, 4, act).expect("accepted");
    };
    let items = ledger.held(&["INNER"]);
    fill(&mut ledger, unit(CASE, 1), items);
    ledger
}

fn outcome_of(
    result: Result<medproof_rules::AppliedEvent, medproof_rules::Refusal>,
    state: impl Fn() -> State,
) -> TransitionOutcome {
    match result {
        Ok(_) => TransitionOutcome::Becomes(state()),
        Err(refusal) => TransitionOutcome::Refuses(refusal.code().to_string()),
    }
}

fn commitments(path: &Path) -> (medproof_core::hash::Digest, medproof_core::hash::Digest) {
    let member = MemberId(ALL_ROLES);
    (holder(&holder_salt(&HOLDER_SALT.0, path), member), place(&holder_salt(&PLACE_SALT.0, path), member, SITE.0))
}

/// Tests every table cell in a section of `docs/reference/events.md`, and asserts that there are `cells` of them.
/// Returns the refusal codes seen.
fn try_all(
    section: &str,
    cells: usize,
    try_one: &dyn Fn(&str, State, ItemColumn) -> Vec<(TransitionOutcome, TransitionOutcome)>,
) -> BTreeSet<String> {
    let (mut codes, mut tried) = (BTreeSet::new(), 0);
    for table in tables(&section_text(section)) {
        for row in &table[1..] {
            for state in
                states(&row[0]).into_iter().filter(|state| !matches!(state, State::Withdrawn | State::Recalled))
            {
                for (heading, cell) in table[0].iter().zip(row).skip(1) {
                    let Some(column) = column(heading) else { continue };
                    tried += 1;
                    for (expected, found) in try_one(cell, state, column) {
                        assert_eq!(found, expected, "{section}: {state:?} × {heading}: {cell}");
                        if let TransitionOutcome::Refuses(code) = found {
                            codes.insert(code);
                        }
                    }
                }
            }
        }
    }
    assert_eq!(tried, cells, "{section}");
    codes
}

/// Returns the `rules.state.*` codes for the given level.
fn state_codes(level: &str) -> BTreeSet<String> {
    let suffix = format!("-{level}");
    CODES
        .iter()
        .filter(|code| code.starts_with("rules.state.") && code.ends_with(&suffix))
        .map(|code| code.to_string())
        .collect()
}

#[test]
fn pack_transitions_match_the_table() {
    let stock = stock();
    let path = stock.paths().pack(&pack(1, "TRIED"));
    let (holder, place) = commitments(&path);
    let seen_codes = try_all("### 6.1", 10 * 21, &|cell, state, column| {
        let attempt = |cell_case: TransitionTestCase| {
            let mut ledger = stock.clone();
            let is_inside = column == ItemColumn::DisaggregateChild;
            ledger.force_pack("TRIED", |leaf| {
                (leaf.state, leaf.prior) = (state.into(), cell_case.prior);
                leaf.place = if is_inside { PackLocation::Inside(unit(CASE, 1)) } else { PackLocation::Holder(holder) };
            });
            ledger.force_unit(unit(CASE, 1), |leaf| leaf.children = 2);
            let target =
                TestTarget { serial: Some("TRIED"), unit: unit(CASE, 1), column, as_regulator: cell_case.as_regulator };
            let (role, act) = event(&ledger, &target, state);
            let result = ledger.act_as(ALL_ROLES, role, act);
            (cell_case.expected, outcome_of(result, || ledger.pack("TRIED").state.known().expect("a state")))
        };
        cell_cases(cell, state, column, "pack", place).into_iter().map(attempt).collect()
    });
    let missing: Vec<_> = state_codes("pack").difference(&seen_codes).cloned().collect();
    assert_eq!(missing, Vec::<String>::new());
}

#[test]
fn unit_transitions_match_the_table() {
    let stock = stock();
    let case = unit(CASE, 1);
    let (holder, place) = commitments(&stock.paths().unit(case));
    let seen_codes = try_all("### 6.2", 7 * 20, &|cell, state, column| {
        let attempt = |cell_case: TransitionTestCase| {
            let mut ledger = stock.clone();
            if column == ItemColumn::DisaggregateChild {
                let items = ledger.held_unit(case);
                let act = Act::Aggregate(AggregationBody { unit: unit(PALLET, 1), unit_salt: None, items });
                ledger.act_as(ALL_ROLES, 4, act).expect("accepted");
            }
            let is_inside = column == ItemColumn::DisaggregateChild;
            ledger.force_unit(case, |leaf| {
                (leaf.state, leaf.prior) = (state.into(), cell_case.prior);
                leaf.place =
                    if is_inside { UnitLocation::Inside(unit(PALLET, 1)) } else { UnitLocation::Holder(holder) };
            });
            let target = TestTarget { serial: None, unit: case, column, as_regulator: cell_case.as_regulator };
            let (role, act) = event(&ledger, &target, state);
            let result = ledger.act_as(ALL_ROLES, role, act);
            (cell_case.expected, outcome_of(result, || ledger.unit(case).state.known().expect("a state")))
        };
        cell_cases(cell, state, column, "unit", place).into_iter().map(attempt).collect()
    });
    let missing: Vec<_> = state_codes("unit").difference(&seen_codes).cloned().collect();
    assert_eq!(missing, Vec::<String>::new());
}

#[test]
fn lot_transitions_match_the_table() {
    let stock = stock();
    let mut seen_codes = BTreeSet::new();
    let table = &tables(&section_text("### 6.3"))[0];
    for row in &table[1..] {
        for state in states(&row[0]) {
            for (heading, cell) in table[0].iter().zip(row).skip(1) {
                let mut ledger = stock.clone();
                ledger.force_lot("L1", |leaf| leaf.state = state.into());
                let result = ledger.act_as(ALL_ROLES, lot_role(heading), lot_act(heading));
                let state_after = || match ledger.leaf(ledger.paths().lot(&product(1), &lot_name("L1"))) {
                    Some(medproof_core::leaf::Leaf::Lot(leaf)) => leaf.state.known().expect("a state"),
                    other => panic!("{other:?}"),
                };
                let expected = match cell.as_str() {
                    "×" => TransitionOutcome::Refuses(format!("rules.state.{}-lot", state.name())),
                    "yes" => TransitionOutcome::Becomes(state),
                    number => TransitionOutcome::Becomes(State::ALL[number.parse::<usize>().expect("a state") - 1]),
                };
                let found = outcome_of(result, state_after);
                assert_eq!(found, expected, "{state:?} × {heading}");
                if let TransitionOutcome::Refuses(code) = found {
                    seen_codes.insert(code);
                }
            }
        }
    }
    assert_eq!(seen_codes, state_codes("lot"));
}

fn lot_act(heading: &str) -> Act {
    let hold = LotHold { product: product(1), lot: lot_name("L1"), reason: HoldReason::NotStated };
    let (severity, depth) = (Severity::NotStated, RecallDepth::Patients);
    let restriction = LotRestriction { product: product(1), lot: lot_name("L1"), severity, depth };
    match &heading[..3] {
        "501" => Act::LotQuarantine(hold),
        "502" => Act::LotReleaseQuarantine(hold),
        "503" => Act::LotLock(hold),
        "504" => Act::LotUnlock(hold),
        "505" => Act::LotWithdraw(restriction),
        "506" => Act::LotRecall(restriction),
        "507" => Act::LotLift(hold),
        _ => register_packs(1, "L1", &["NEW"]),
    }
}

fn lot_role(heading: &str) -> u8 {
    if matches!(&heading[..3], "503" | "504" | "507") { 1 } else { 2 }
}

#[test]
fn product_transitions_match_the_table() {
    let stock = stock();
    let mut seen_codes = BTreeSet::new();
    let table = &tables(&section_text("### 6.4"))[0];
    let (severity, depth) = (Severity::NotStated, RecallDepth::Patients);
    let restriction = ProductRestriction { product: product(1), severity, depth };
    for row in &table[1..] {
        for state in states(&row[0]) {
            for (heading, cell) in table[0].iter().zip(row).skip(1) {
                let mut ledger = stock.clone();
                ledger.force_product(|leaf| leaf.state = state.into());
                let (role, act) = match &heading[..3] {
                    "401" => {
                        let (product, info) = (product(1), product_info(None));
                        let random_serials = true;
                        (2, Act::ProductChange(ProductChange { product, info, random_serials, new_issuer: None }))
                    }
                    "402" => (2, Act::ProductWithdraw(restriction.clone())),
                    "403" => (2, Act::ProductRecall(restriction.clone())),
                    "404" => (1, Act::ProductLift(ProductLift { product: product(1), reason: HoldReason::Cleared })),
                    "405" => (2, Act::ProductAlias(ProductAlias { alias: product(6), canonical: product(1) })),
                    "500" => (2, release_lot(1, "L2", 30_000)),
                    _ => (2, register_packs(1, "L1", &["NEW"])),
                };
                let result = ledger.act_as(ALL_ROLES, role, act);
                let state_after = || match ledger.leaf(ledger.paths().product(&product(1))) {
                    Some(medproof_core::leaf::Leaf::Product(leaf)) => leaf.state.known().expect("a state"),
                    other => panic!("{other:?}"),
                };
                let expected = match cell.as_str() {
                    "×" => TransitionOutcome::Refuses(format!("rules.state.{}-product", state.name())),
                    "yes" | "=" => TransitionOutcome::Becomes(state),
                    number => TransitionOutcome::Becomes(State::ALL[number.parse::<usize>().expect("a state") - 1]),
                };
                let found = outcome_of(result, state_after);
                assert_eq!(found, expected, "{state:?} × {heading}");
                if let TransitionOutcome::Refuses(code) = found {
                    seen_codes.insert(code);
                }
            }
        }
    }
    assert_eq!(seen_codes, state_codes("product"));
}

/// Tests the table in `docs/reference/events.md` section 6.5. The pack is first put in a state that allows the event
/// kind under test, so only the lot or product can cause a refusal.
#[test]
fn lot_and_product_state_block_forward_movement() {
    let stock = stock();
    let path = stock.paths().pack(&pack(1, "TRIED"));
    let (holder, place) = commitments(&path);
    let changes: [(&str, &dyn Fn(&mut TestLedger)); 7] = [
        ("rules.state.locked-lot", &|ledger| ledger.force_lot("L1", |leaf| leaf.state = State::Locked.into())),
        ("rules.state.quarantined-lot", &|ledger| {
            ledger.force_lot("L1", |leaf| leaf.state = State::Quarantined.into())
        }),
        ("rules.state.withdrawn-lot", &|ledger| ledger.force_lot("L1", |leaf| leaf.state = State::Withdrawn.into())),
        ("rules.state.recalled-lot", &|ledger| ledger.force_lot("L1", |leaf| leaf.state = State::Recalled.into())),
        ("rules.state.withdrawn-product", &|ledger| ledger.force_product(|leaf| leaf.state = State::Withdrawn.into())),
        ("rules.state.recalled-product", &|ledger| ledger.force_product(|leaf| leaf.state = State::Recalled.into())),
        ("rules.expired", &|ledger| {
            let yesterday = medproof_core::identity::Day(ledger.today().0 - 1);
            ledger.force_lot("L1", |leaf| leaf.expiry = yesterday);
        }),
    ];
    for row in medproof_rules::table::MARKET {
        for &column in row.columns {
            let state = match column {
                ItemColumn::ShipCancel | ItemColumn::Receive => State::InTransit,
                ItemColumn::Undo => State::Dispensed,
                ItemColumn::Unlock => State::Locked,
                ItemColumn::Release => State::Quarantined,
                _ => State::Active,
            };
            for (code, change) in changes {
                let mut ledger = stock.clone();
                let is_inside = column == ItemColumn::DisaggregateChild;
                ledger.force_pack("TRIED", |leaf| {
                    (leaf.state, leaf.prior) = (state.into(), default_prior(state, column, place, 30));
                    leaf.place =
                        if is_inside { PackLocation::Inside(unit(CASE, 1)) } else { PackLocation::Holder(holder) };
                });
                ledger.force_unit(unit(CASE, 1), |leaf| leaf.children = 2);
                change(&mut ledger);
                let as_regulator = column == ItemColumn::Unlock;
                let target = TestTarget { serial: Some("TRIED"), unit: unit(CASE, 1), column, as_regulator };
                let (role, act) = event(&ledger, &target, state);
                let refused = ledger.act_as(ALL_ROLES, role, act).err().map(|refusal| refusal.code());
                assert_eq!(refused, row.is_forward.then_some(code), "{column:?}");
            }
        }
    }
}
