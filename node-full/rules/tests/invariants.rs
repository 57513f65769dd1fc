//! Checks the invariants of `docs/reference/events.md` section 8 on random event sequences in a small consortium.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use crate::ledger::{
    CLINIC, DAY_MS, HOSPITAL, MANUFACTURER, REGULATOR, SITE, TestLedger, WHOLESALER, at_site, pack, receive, ship_to,
    sign, signing_key, unit,
};
use medproof_core::{
    custody::{holder, holder_salt},
    event::Event,
    hash::Digest,
    header::UnixMillis,
    identity::MemberId,
    leaf::{
        Leaf, LogisticUnitLeaf, MAX_UNIT_DEPTH, Pack, PackLocation, ParentUnitId, PriorState, State, StateCode,
        UnitLocation,
    },
    state::{InMemoryTree, Path},
};
use medproof_rules::{
    BlockExecutor, ItemId,
    body::{
        Act, AggregationBody, Capacity, Destroy, DestroyReason, DisaggregationBody, DispensedPortion, Dissolve,
        EventBody, EventItems, Lock, PackHoldReason, PartialDispenseBody, Quarantine, Reading, Release, Return,
        ReturnReason, TemperatureRangeOverTime, Undo, Unlock, number,
    },
};
use std::{
    cell::Cell,
    collections::{BTreeMap, BTreeSet},
    num::NonZeroU16,
};

const SERIALS: [&str; 6] = ["P0", "P1", "P2", "P3", "P4", "P5"];
const MEMBERS: [u32; 4] = [MANUFACTURER, WHOLESALER, HOSPITAL, CLINIC];
const UNITS: u64 = 6;

/// A seeded random number generator (splitmix64).
struct Rng(u64);

impl Rng {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.0;
        mixed = (mixed ^ mixed >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ mixed >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        (mixed ^ mixed >> 31) % bound
    }

    fn choose<T: Copy>(&mut self, of: &[T]) -> T {
        of[self.below(of.len() as u64) as usize]
    }
}

/// Returns the leaves of all packs and units.
fn leaves(ledger: &TestLedger) -> (BTreeMap<Path, Pack>, BTreeMap<ParentUnitId, LogisticUnitLeaf>) {
    let packs = ledger.values.iter().filter_map(|(path, value)| match Leaf::from_value(value) {
        Ok(Leaf::Pack(leaf)) => Some((*path, leaf)),
        _ => None,
    });
    let units = ledger.index.units.keys().map(|unit| (*unit, ledger.unit(*unit)));
    (packs.collect(), units.collect())
}

fn check(ledger: &TestLedger, before: &BTreeMap<Path, Pack>) {
    let (packs, units) = leaves(ledger);
    assert_eq!(packs.len(), SERIALS.len(), "packs are conserved");
    for (path, leaf) in &packs {
        if let Some(was) = before.get(path).filter(|was| was.state >= State::Stolen.into()) {
            assert_eq!(was, leaf, "final stays final");
        }
        check_holds(leaf.state, leaf.prior);
        assert!(leaf.quantity_left <= 30 && (leaf.quantity_left == 0) == (was_emptied(leaf)), "{leaf:?}");
        assert!(depth(&units, leaf.place.into_unit()) <= MAX_UNIT_DEPTH);
    }
    for (name, unit) in &units {
        check_holds(unit.state, unit.prior);
        let levels = usize::from(unit.levels) - 1 + depth(&units, Some(*name));
        assert!(levels <= MAX_UNIT_DEPTH, "no pack in it can be deeper");
        let in_packs = packs.values().filter(|leaf| leaf.place == PackLocation::Inside(*name)).count();
        let in_units = units.values().filter(|leaf| leaf.place == UnitLocation::Inside(*name)).count();
        if !matches!(unit.place, UnitLocation::Dissolved(_)) {
            assert_eq!(unit.children as usize, in_packs + in_units, "children are those that name it");
        }
    }
    check_holders(ledger);
    ledger.check_chains();
}

trait IntoParentUnit {
    fn into_unit(self) -> Option<ParentUnitId>;
}

impl IntoParentUnit for PackLocation {
    fn into_unit(self) -> Option<ParentUnitId> {
        match self {
            Self::Inside(unit) => Some(unit),
            Self::Holder(_) => None,
        }
    }
}

/// Counts `unit` and its enclosing units.
fn depth(units: &BTreeMap<ParentUnitId, LogisticUnitLeaf>, mut unit: Option<ParentUnitId>) -> usize {
    let mut depth = 0;
    while let Some(name) = unit {
        depth += 1;
        unit = match units[&name].place {
            UnitLocation::Inside(above) => Some(above),
            _ => None,
        };
    }
    depth
}

/// Returns true if the pack was fully dispensed, even if it was destroyed afterwards.
fn was_emptied(leaf: &Pack) -> bool {
    leaf.state == State::Dispensed.into() || leaf.state == State::Destroyed.into() && leaf.quantity_left == 0
}

fn check_holds(state: StateCode, prior: Option<PriorState>) {
    let is_held = matches!(prior, Some(PriorState::Held { .. }));
    let has_held_state = [State::Locked, State::Quarantined].map(StateCode::from).contains(&state);
    assert_eq!(is_held, has_held_state, "{state:?} {prior:?}");
}

/// Checks that each holder and salt reported in an effect opens the holder commitment in the item's leaf.
fn check_holders(ledger: &TestLedger) {
    for (name, (member, salt)) in &ledger.index.held {
        let (path, commitment) = match name {
            ItemId::Pack(pack) => {
                let path = ledger.paths().pack(pack);
                match ledger.index.packs[pack].1.place {
                    PackLocation::Holder(commitment) => (path, commitment),
                    PackLocation::Inside(_) => continue,
                }
            }
            ItemId::Unit(unit) => match ledger.unit(*unit).place {
                UnitLocation::Holder(commitment) | UnitLocation::Dissolved(commitment) => {
                    (ledger.paths().unit(*unit), commitment)
                }
                UnitLocation::Inside(_) => continue,
            },
        };
        assert_eq!(holder(&holder_salt(&salt.0, &path), *member), commitment, "{name:?}");
    }
}

/// Returns an item's holder according to the index.
fn holder_of(ledger: &TestLedger, item: &ItemId) -> Option<u32> {
    let inside = match item {
        ItemId::Pack(pack) => ledger.index.packs[pack].1.place.into_unit(),
        ItemId::Unit(unit) => match ledger.index.units.get(unit)?.place {
            UnitLocation::Inside(above) => Some(above),
            _ => None,
        },
    };
    match inside {
        Some(above) => holder_of(ledger, &ItemId::Unit(above)),
        None => ledger.index.held.get(item).map(|(member, _)| member.0),
    }
}

/// Picks a random item with its salt: usually a pack, sometimes a unit.
fn random_item(ledger: &TestLedger, rng: &mut Rng, capacity: Capacity, packs_only: bool) -> (ItemId, EventItems) {
    let units: Vec<ParentUnitId> = ledger.index.units.keys().copied().collect();
    let name = if packs_only || units.is_empty() || rng.below(3) > 0 {
        ItemId::Pack(pack(1, rng.choose(&SERIALS)))
    } else {
        ItemId::Unit(rng.choose(&units))
    };
    // When acting as a shipper, prefer an item whose last event can be undone.
    let undoable: Vec<&ItemId> = ledger.index.undo.keys().filter(|name| can_be_undone(ledger, name)).collect();
    let name = match (capacity, undoable.is_empty()) {
        (Capacity::Shipper, false) => rng.choose(&undoable).clone(),
        _ => name,
    };
    let salt = match capacity {
        Capacity::Holder => Some(ledger.salt(&name)),
        Capacity::Shipper => Some(ledger.index.undo.get(&name).copied().unwrap_or(ledger.salt(&name))),
        _ => None,
    };
    let items = EventItems::new(capacity);
    let items = match &name {
        ItemId::Pack(pack) => items.pack(pack.clone(), salt),
        ItemId::Unit(unit) => items.unit(*unit, salt),
    };
    (name, items)
}

fn can_be_undone(ledger: &TestLedger, name: &ItemId) -> bool {
    let prior = match name {
        ItemId::Pack(pack) => ledger.index.packs[pack].1.prior,
        ItemId::Unit(unit) => ledger.index.units[unit].prior,
    };
    matches!(prior, Some(PriorState::Undo { .. }))
}

/// Generates a random action with its sender and role.
fn random_action(ledger: &TestLedger, rng: &mut Rng) -> (u32, u8, Act) {
    // The choices are weighted so that the random event sequences reach every state.
    let choice =
        rng.choose(&[0, 1, 2, 3, 2, 3, 4, 5, 6, 6, 6, 7, 7, 7, 8, 8, 8, 9, 10, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19]);
    let capacity = match choice {
        5 | 6 => Capacity::Shipper,
        13 | 14 => rng.choose(&[Capacity::Holder, Capacity::Issuer, Capacity::Regulator]),
        10 => rng.choose(&[Capacity::Holder, Capacity::Regulator]),
        _ => Capacity::Holder,
    };
    let packs_only = matches!(choice, 6..=9) || capacity == Capacity::Issuer;
    let (name, items) = random_item(ledger, rng, capacity, packs_only);
    let honest = match capacity {
        Capacity::Issuer => Some(MANUFACTURER),
        Capacity::Regulator => Some(REGULATOR),
        Capacity::Holder => holder_of(ledger, &name),
        Capacity::Shipper if choice == 6 => Some(rng.choose(&[HOSPITAL, HOSPITAL, CLINIC])),
        Capacity::Shipper => Some(rng.choose(&MEMBERS)),
    };
    let sender = honest.filter(|_| rng.below(10) > 0).unwrap_or_else(|| rng.choose(&MEMBERS));
    let role = if sender == CLINIC { 4 } else { sender as u8 };
    let (site, consignee) = (SITE, MemberId(rng.choose(&[HOSPITAL, HOSPITAL, CLINIC, WHOLESALER, MANUFACTURER])));
    let (reason, hold) = (ReturnReason::Quality, PackHoldReason::Quality);
    let act = match choice {
        0 | 1 => ship_to(consignee.0, items),
        2 | 3 => receive(items),
        4 => Act::Return(Return { reason, consignee, site, trade: None, items }),
        5 => Act::ShipCancel(at_site(items)),
        6 => {
            let undone =
                rng.choose(&[number::DISPENSE, number::DISPENSE_PARTLY, number::DISPENSE_PARTLY, number::SAMPLE]);
            Act::Undo(Undo { undone, site, items })
        }
        7 => Act::Dispense(at_site(items)),
        8 => {
            let amount = NonZeroU16::new(1 + rng.below(12) as u16).expect("not 0");
            let item = items.packs[0].clone();
            let portion = DispensedPortion { pack: item.pack, salt: item.salt.expect("a salt"), amount };
            Act::DispensePartly(PartialDispenseBody { site, portions: vec![portion] })
        }
        9 => Act::Sample(at_site(items)),
        10 if rng.below(4) == 0 => Act::Destroy(Destroy { reason: DestroyReason::Expired, site, items }),
        10 if rng.below(4) == 0 => Act::Stolen(at_site(items)),
        10 => Act::Release(Release { allowance_minutes: rng.below(90) as u16, items }),
        11 => Act::Quarantine(Quarantine { reason: hold, items }),
        12 => {
            let start = ledger.now.0 - DAY_MS + rng.below(20) * 3_600_000;
            let span = TemperatureRangeOverTime {
                start: UnixMillis(start),
                end: UnixMillis(start + (1 + rng.below(8)) * 600_000),
                lowest_decicelsius: 50,
                highest_decicelsius: 75 + rng.below(10) as i16,
            };
            Act::Reading(Reading { items, temperatures: vec![span] })
        }
        13 => Act::Lock(Lock { reason: hold, items }),
        14 => Act::Unlock(Unlock { items }),
        15 => Act::PutAway(at_site(items)),
        16 | 17 => {
            let sscc = 1 + rng.below(UNITS);
            let generation = (1..).find(|generation| {
                let unit = ledger.index.units.get(&unit(sscc, *generation));
                unit.is_none_or(|unit| !matches!(unit.place, UnitLocation::Dissolved(_)))
            });
            let unit = unit(sscc, generation.expect("one is free"));
            let is_there = ledger.index.units.contains_key(&unit);
            let unit_salt = is_there.then(|| ledger.salt(&ItemId::Unit(unit)));
            Act::Aggregate(AggregationBody { unit, unit_salt, items })
        }
        18 => {
            let around = ledger.index.packs.values().filter_map(|(_, leaf)| leaf.place.into_unit()).next();
            let unit = around.unwrap_or(unit(1, 1));
            let inside = |leaf: &Pack| leaf.place == PackLocation::Inside(unit);
            let packs = ledger.index.packs.iter().filter(|(_, (_, leaf))| inside(leaf)).map(|(pack, _)| pack.clone());
            let items = packs.take(2).fold(EventItems::new(Capacity::Holder), |items, pack| items.pack(pack, None));
            Act::Disaggregate(DisaggregationBody { unit, unit_salt: ledger.salt(&ItemId::Unit(unit)), items })
        }
        _ => {
            let units: Vec<ParentUnitId> = ledger.index.units.keys().copied().collect();
            let unit = if units.is_empty() { unit(1, 1) } else { rng.choose(&units) };
            Act::Dissolve(Dissolve { unit, salt: ledger.salt(&ItemId::Unit(unit)) })
        }
    };
    let sender_of_unit = match &act {
        Act::Disaggregate(DisaggregationBody { unit, .. }) | Act::Dissolve(Dissolve { unit, .. }) => {
            holder_of(ledger, &ItemId::Unit(*unit))
        }
        _ => None,
    };
    match sender_of_unit {
        Some(CLINIC) => (CLINIC, 4, act),
        Some(member) => (member, member as u8, act),
        None => (sender, role, act),
    }
}

fn root(values: &BTreeMap<Path, Vec<u8>>) -> medproof_core::state::NodeHash {
    let mut tree = InMemoryTree::new();
    let leaves = values.iter().map(|(path, value)| (*path, Some(value.clone()))).collect();
    tree.update(leaves).expect("values are short enough");
    tree.root()
}

#[test]
fn invariants_hold_on_random_walks_and_replay_gives_the_same_root() {
    let mut accepted: BTreeMap<u16, usize> = BTreeMap::new();
    let mut refusals: BTreeSet<&'static str> = BTreeSet::new();
    for seed in 0..60 {
        let mut rng = Rng(seed);
        let mut ledger = TestLedger::stocked(&SERIALS);
        ledger.now.0 += DAY_MS;
        let start = ledger.clone();
        let mut events: Vec<Event> = Vec::new();
        for _ in 0..150 {
            let (before, _) = leaves(&ledger);
            let (member, role, act) = random_action(&ledger, &mut rng);
            let kind = act.kind();
            let head = ledger.head(member, role, &act);
            let body = EventBody::new(Digest::ZERO, act).to_bytes();
            let event = sign(head, body, &signing_key(&format!("member {member}")));
            let values = ledger.values.clone();
            match ledger.apply(&event) {
                Ok(_) => {
                    *accepted.entry(kind.0).or_default() += 1;
                    events.push(event);
                    check(&ledger, &before);
                }
                Err(refusal) => {
                    refusals.insert(refusal.code());
                    assert_eq!(ledger.values, values, "a refused event changes nothing");
                }
            }
        }
        // Replay all events in one block.
        let mut executor = BlockExecutor::new(start.chain_id, &start, start.now);
        for event in &events {
            executor.apply(event).expect("what was accepted is accepted again");
        }
        let mut replayed = start.values.clone();
        for (path, value) in executor.finish().leaves {
            replayed.insert(path, value.expect("nothing is removed"));
        }
        assert_eq!(root(&replayed), root(&ledger.values), "seed {seed}");
    }
    // Check that the random sequences exercised every event kind listed here.
    for kind in
        [700, 701, 702, 900, 901, 902, 903, 904, 1000, 1001, 1002, 1004, 1005, 1006, 1100, 1101, 1102, 1103, 1200]
    {
        assert!(accepted.get(&kind).copied().unwrap_or(0) >= 10, "kind {kind}: {accepted:?}");
    }
    assert!(refusals.len() > 20, "{refusals:?}");
}

/// Returns all permutations of `items`.
fn permutations<T: Clone>(items: &[T]) -> Vec<Vec<T>> {
    if items.is_empty() {
        return vec![Vec::new()];
    }
    let with_first = |place: usize| {
        let mut rest = items.to_vec();
        let first = rest.remove(place);
        permutations(&rest).into_iter().map(move |mut order| {
            order.insert(0, first.clone());
            order
        })
    };
    (0..items.len()).flat_map(with_first).collect()
}

#[test]
fn no_order_of_concurrent_events_dispenses_a_pack_twice() {
    let mut ledger = TestLedger::stocked_at(HOSPITAL, &["P0"]);
    let mut events = Vec::new();
    let mut add = |ledger: &mut TestLedger, member: u32, act: Act| {
        let head = ledger.head(member, 4, &act);
        let kind = act.kind();
        let body = EventBody::new(Digest::ZERO, act).to_bytes();
        events.push((kind, sign(head, body, &signing_key(&format!("member {member}")))));
    };
    // Concurrent events: three dispenses at the hospital, one at the clinic, a put-away and a sample.
    for _ in 0..3 {
        let items = ledger.held(&["P0"]);
        add(&mut ledger, HOSPITAL, Act::Dispense(at_site(items)));
    }
    let items = ledger.held(&["P0"]);
    add(&mut ledger, CLINIC, Act::Dispense(at_site(items)));
    let items = ledger.held(&["P0"]);
    add(&mut ledger, HOSPITAL, Act::PutAway(at_site(items)));
    let items = ledger.held(&["P0"]);
    add(&mut ledger, HOSPITAL, Act::Sample(at_site(items)));
    let orders = permutations(&events);
    assert_eq!(orders.len(), 720);
    for order in orders {
        let mut executor = BlockExecutor::new(ledger.chain_id, &ledger, ledger.now);
        let accepted: Vec<_> =
            order.iter().filter(|(_, event)| executor.apply(event).is_ok()).map(|(kind, _)| *kind).collect();
        let ends = accepted.iter().filter(|kind| **kind != number::PUT_AWAY).count();
        assert_eq!(ends, 1, "one of the dispenses, or the sample");
    }
}

#[test]
fn an_undo_lets_a_pack_be_dispensed_once_more_and_not_twice() {
    let mut ledger = TestLedger::stocked_at(HOSPITAL, &["P0"]);
    for _ in 0..4 {
        let items = ledger.held(&["P0"]);
        ledger.apply_ok(HOSPITAL, Act::Dispense(at_site(items.clone())));
        assert_eq!(ledger.refusal_code(HOSPITAL, Act::Dispense(at_site(items))), "rules.state.dispensed-pack");
        let items = ledger.undoable(&["P0"]);
        ledger.apply_ok(HOSPITAL, Act::Undo(Undo { undone: number::DISPENSE, site: SITE, items }));
    }
}

#[test]
fn rejects_duplicate_event() {
    let mut ledger = TestLedger::stocked_at(HOSPITAL, &["P0"]);
    let act = Act::PutAway(at_site(ledger.held(&["P0"])));
    let head = ledger.head(HOSPITAL, 4, &act);
    let event = sign(head, EventBody::new(Digest::ZERO, act).to_bytes(), &signing_key("member 4"));
    let mut executor = BlockExecutor::new(ledger.chain_id, &ledger, ledger.now);
    assert!(executor.apply(&event).is_ok());
    assert!(executor.apply(&event).is_err_and(|error| error.to_string() == "rules.event.number-used"));
    drop(executor);
    ledger.apply(&event).expect("once");
    assert_eq!(ledger.apply(&event).err().map(|refusal| refusal.code()), Some("rules.event.number-used"));
}

#[test]
fn interrupted_batch_changes_nothing() {
    let mut ledger = TestLedger::stocked_at(HOSPITAL, &["P0", "P1"]);
    let mut events = Vec::new();
    for serial in ["P0", "P1"] {
        let act = Act::Dispense(at_site(ledger.held(&[serial])));
        let head = ledger.head(HOSPITAL, 4, &act);
        events.push(sign(head, EventBody::new(Digest::ZERO, act).to_bytes(), &signing_key("member 4")));
    }
    let calls = Cell::new(0);
    let should_continue = || {
        calls.set(calls.get() + 1);
        calls.get() < 2
    };
    let mut executor = BlockExecutor::new(ledger.chain_id, &ledger, ledger.now);
    assert!(executor.apply_all_while(&events, should_continue).is_ok_and(|applied| applied.is_none()));
    assert!(executor.finish().leaves.is_empty());
    let mut executor = BlockExecutor::new(ledger.chain_id, &ledger, ledger.now);
    assert!(executor.apply_all(&events).is_ok_and(|applied| applied.len() == 2));
}
