//! The safety list: mirrored restrictions, letters, the sweep and pruning.

use crate::ledger::{
    CLINIC, HOSPITAL, MANUFACTURER, PHARMACY, REGULATOR, TestLedger, WHOLESALER, lot_name, product, register_packs,
    register_product, release_lot,
};
use medproof_core::{
    identity::Day,
    info::ProductInfo,
    leaf::{
        Leaf, LeafPathBuilder, SafetyDirectory, SafetyEntry, SafetyKey, SafetyMeasure, SafetyScope, SafetySlice,
        SafetySource,
        SafetyStatus::{Active, Dismissed, Lifted},
        State,
    },
    safety::list_prefix,
    state::Path,
};
use medproof_rules::{
    RecallReports,
    body::{
        Act, HoldReason, ListName, ListPrune, ListSweep, LotCorrection, LotHold, LotReport, LotRestriction, NoticeEnd,
        NoticeSet, ProductAlias, ProductLift, ProductRestriction, RecallDepth, RecallReason, RulesVersion, Severity,
        approval_of,
    },
};
use std::{collections::BTreeSet, ops::Range};

pub(crate) fn activated(mut ledger: TestLedger) -> TestLedger {
    let act = Act::RulesVersion(RulesVersion { version: 5, approval: None });
    ledger.apply_approved(REGULATOR, 1, act, 3, |act, it, _| *approval_of(act).unwrap() = Some(it)).unwrap();
    ledger
}

/// Returns the keys of reports about product 1's lots with these numbers.
pub(crate) fn reports(numbers: Range<u32>) -> Vec<SafetyKey> {
    numbers.map(|number| key(1, SafetyScope::Lot(lot_name(&format!("L{number}"))), true)).collect()
}

pub(crate) fn set(keys: Vec<SafetyKey>, reason: RecallReason) -> Act {
    Act::NoticeSet(NoticeSet { severity: Severity::Two, reason, keys })
}

pub(crate) fn end(keys: Vec<SafetyKey>, is_for_all: bool) -> Act {
    Act::NoticeEnd(NoticeEnd { is_for_all, keys })
}

pub(crate) fn sweep(from: Path, products: Range<u32>) -> Act {
    Act::ListSweep(ListSweep { from, products: (!products.is_empty()).then(|| products.map(product).collect()) })
}

pub(crate) fn prune(keys: Vec<SafetyKey>) -> Act {
    Act::ListPrune(ListPrune { keys })
}

pub(crate) fn name(number: u32, name_en: &str) -> Act {
    let info = ProductInfo { name_en: name_en.into(), ..ProductInfo::default() };
    Act::ListName(ListName { key: key(number, SafetyScope::Lot(lot_name("L1")), true), info })
}

fn key(number: u32, scope: SafetyScope, is_report: bool) -> SafetyKey {
    let source = if is_report { SafetySource::Report } else { SafetySource::Order };
    SafetyKey { product: product(number), scope, measure: SafetyMeasure::Recall, source }
}

/// Returns the key that copies the recall of product 9 to another product.
pub(crate) fn link(number: u32) -> Vec<SafetyKey> {
    vec![SafetyKey { source: SafetySource::Link(product(9)), ..key(number, SafetyScope::All, true) }]
}

fn directory(ledger: &TestLedger) -> SafetyDirectory {
    let Some(Leaf::SafetyDirectory(found)) = ledger.leaf(ledger.paths().safety_directory()) else { panic!("none") };
    found
}

fn listed(ledger: &TestLedger) -> BTreeSet<(Path, Vec<u8>)> {
    ledger.values.range(list_prefix().first()..).map(|(path, value)| (*path, value.clone())).collect()
}

fn entries(ledger: &TestLedger) -> Vec<SafetyEntry> {
    let leaves = listed(ledger).into_iter().filter_map(|(path, _)| ledger.leaf(path));
    leaves.filter_map(|leaf| if let Leaf::SafetyEntry(entry) = leaf { Some(entry) } else { None }).collect()
}

/// Returns one of the older events that restrict or release goods, with its sender.
fn random_act(seed: &mut u64) -> (u32, Act) {
    let mut below = |count: u32| {
        *seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (*seed >> 33) as u32 % count
    };
    let hold = LotHold {
        product: product(1 + below(3)),
        lot: lot_name(&format!("L{}", below(4))),
        reason: HoldReason::Quality,
    };
    let LotHold { product, lot, reason } = hold.clone();
    let severity = Severity::One;
    let depth = RecallDepth::Patients;
    let reporter = [HOSPITAL, CLINIC][below(2) as usize];
    match below(13) {
        0 => (MANUFACTURER, Act::LotQuarantine(hold)),
        1 => (MANUFACTURER, Act::LotReleaseQuarantine(hold)),
        2 => (REGULATOR, Act::LotLock(hold)),
        3 => (REGULATOR, Act::LotUnlock(hold)),
        4 => (MANUFACTURER, Act::LotWithdraw(LotRestriction { product, lot, severity, depth })),
        5 => (REGULATOR, Act::LotRecall(LotRestriction { product, lot, severity, depth })),
        6 => (REGULATOR, Act::LotLift(hold)),
        7 => (reporter, Act::LotReport(LotReport { product, lot, severity, reason: RecallReason::Quality })),
        8 => (reporter, Act::LotReportWithdraw(hold)),
        9 => (REGULATOR, Act::LotReportDismiss(hold)),
        10 => (MANUFACTURER, Act::ProductWithdraw(ProductRestriction { product, severity, depth })),
        11 => (REGULATOR, Act::ProductRecall(ProductRestriction { product, severity, depth })),
        _ => (REGULATOR, Act::ProductLift(ProductLift { product, reason })),
    }
}

/// Derives the keys that must be active from the leaves of the products and lots.
fn restricted(ledger: &TestLedger) -> BTreeSet<SafetyKey> {
    let mut keys = BTreeSet::new();
    for number in 1..4 {
        let Some(Leaf::Product(leaf)) = ledger.leaf(ledger.paths().product(&product(number))) else { panic!("none") };
        let mut states = vec![(SafetyScope::All, leaf.state)];
        for lot in (0..4).map(|it| lot_name(&format!("L{it}"))) {
            let path = ledger.paths().lot(&product(number), &lot);
            let reports = RecallReports::from_leaf(ledger.leaf(LeafPathBuilder::lot_reports(&path)).as_ref()).unwrap();
            keys.extend(reports.open().map(|_| key(number, SafetyScope::Lot(lot.clone()), true)));
            if let Some(Leaf::Lot(leaf)) = ledger.leaf(path) {
                states.push((SafetyScope::Lot(lot), leaf.state));
            }
        }
        for (scope, state) in states {
            let measure = match state.known().unwrap() {
                State::Active => continue,
                State::Recalled => SafetyMeasure::Recall,
                State::Withdrawn => SafetyMeasure::Withdrawal,
                State::Locked => SafetyMeasure::Lock,
                _ => SafetyMeasure::Quarantine,
            };
            keys.insert(SafetyKey { measure, ..key(number, scope, false) });
        }
    }
    keys
}

#[test]
fn a_complete_list_has_exactly_the_restrictions_from_before_during_and_after_the_sweep() {
    let mut start = TestLedger::new();
    start.force_rules(4);
    for number in 1..4 {
        start.apply_ok(MANUFACTURER, register_product(number, None));
        for lot in 0..400 {
            start.apply_ok(MANUFACTURER, release_lot(number, &format!("L{lot}"), start.today().0 + 365));
        }
        start.apply_ok(MANUFACTURER, register_packs(number, "L1", &["S1", "S2"]));
    }
    for mut seed in 0..8 {
        let mut ledger = start.clone();
        for (member, act) in (0..40).map(|_| random_act(&mut seed)) {
            drop(ledger.act(member, act));
        }
        assert!(listed(&ledger).is_empty() && !restricted(&ledger).is_empty());
        ledger = activated(ledger);
        let mut steps = 0;
        for round in 1..200 {
            let (old, old_leaves) = (directory(&ledger), listed(&ledger));
            let (member, act) = random_act(&mut seed);
            drop(ledger.act(member, act));
            if let Some(from) = old.sweep.filter(|_| round % 10 == 0) {
                ledger.apply_ok(PHARMACY, sweep(from, 1..4));
                steps += 1;
            }
            let (new, new_leaves) = (directory(&ledger), listed(&ledger));
            assert_eq!(new.leaves as usize, new_leaves.len());
            let changed: BTreeSet<_> = (&old_leaves ^ &new_leaves).iter().map(|it| SafetySlice::of(&it.0)).collect();
            assert_eq!(changed, SafetySlice::all().filter(|it| old.revision(*it) != new.revision(*it)).collect());
            let active: BTreeSet<_> =
                entries(&ledger).into_iter().filter(|it| it.status == Active).map(|it| it.key).collect();
            assert!(active == restricted(&ledger) || (new.sweep.is_some() && active.is_subset(&restricted(&ledger))));
        }
        assert_eq!(steps, 2);
    }
}

#[test]
fn the_sweep_cannot_skip_a_report_or_an_alias() {
    let mut ledger = TestLedger::stocked(&["S1"]);
    ledger.force_rules(4);
    ledger.apply_ok(HOSPITAL, crate::reports::report());
    let alias = |number| Act::ProductAlias(ProductAlias { alias: product(number), canonical: product(1) });
    ledger.apply_ok(MANUFACTURER, alias(2));
    let start = Path::new([0; 32]);
    assert_eq!(ledger.refusal_code(CLINIC, sweep(start, 1..3)), "rules.event.kind");
    let mut ledger = activated(ledger);
    for act in [sweep(start, 0..0), sweep(start, 1..2), sweep(start, 2..3), sweep(Path::new([15; 32]), 1..3)] {
        assert_eq!(ledger.refusal_code(CLINIC, act), "rules.safety.upkeep");
    }
    ledger.apply_ok(CLINIC, sweep(start, 1..3));
    assert_eq!(ledger.refusal_code(CLINIC, sweep(start, 1..3)), "rules.safety.upkeep");
    ledger.apply_ok(MANUFACTURER, alias(3));
    for code in [product(2), product(3)] {
        assert_eq!(ledger.leaf(ledger.paths().safety_alias(&code)), Some(Leaf::SafetyAlias(code, product(1))));
    }
    let under_alias = set(vec![key(2, SafetyScope::All, true)], RecallReason::Quality);
    assert_eq!(ledger.refusal_code(CLINIC, under_alias), "rules.alias.not-canonical");
}

#[test]
fn a_report_lasts_while_anybody_supports_it_and_a_dismissal_until_a_new_cause() {
    let mut ledger = activated(TestLedger::stocked(&[]));
    let report = |reason| set(reports(1..2), reason);
    let withdrawal = || end(reports(1..2), false);
    let lot_withdrawal = || Act::LotReportWithdraw(crate::reports::lot());
    for (member, act, expected) in [
        (HOSPITAL, report(RecallReason::Quality), (Active, 2, 0b10)),
        (PHARMACY, report(RecallReason::Contaminated), (Active, 2, 0b110)),
        (CLINIC, crate::reports::report(), (Active, 1, 0b110)),
        (HOSPITAL, withdrawal(), (Active, 1, 0b110)),
        (CLINIC, lot_withdrawal(), (Active, 1, 0b110)),
        (CLINIC, crate::reports::report(), (Active, 1, 0b110)),
        (PHARMACY, withdrawal(), (Active, 1, 0b110)),
        (CLINIC, lot_withdrawal(), (Lifted, 1, 0b110)),
        (HOSPITAL, report(RecallReason::Quality), (Active, 2, 0b10)),
        (REGULATOR, end(reports(1..2), true), (Dismissed, 2, 0b10)),
        (CLINIC, report(RecallReason::Quality), (Dismissed, 2, 0b10)),
        (CLINIC, report(RecallReason::NotStated), (Dismissed, 2, 0b10)),
        (CLINIC, withdrawal(), (Dismissed, 2, 0b10)),
        (CLINIC, report(RecallReason::Contaminated), (Active, 2, 0b110)),
        (HOSPITAL, crate::reports::report(), (Active, 1, 0b110)),
        (REGULATOR, Act::LotReportDismiss(crate::reports::lot()), (Dismissed, 1, 0b110)),
        (PHARMACY, crate::reports::report(), (Active, 1, 0b110)),
        (PHARMACY, lot_withdrawal(), (Dismissed, 1, 0b110)),
    ] {
        ledger.apply_ok(member, act.clone());
        let found = Vec::from_iter(entries(&ledger).iter().map(|it| (it.status, it.severity, it.causes)));
        assert_eq!(found, [expected], "{member} {act:?}");
    }
    assert_eq!(ledger.refusal_code(PHARMACY, withdrawal()), "rules.hold.none");
    assert_eq!(ledger.refusal_code(CLINIC, end(reports(1..2), true)), "rules.regulator.only");
    assert_eq!(ledger.refusal_code(MANUFACTURER, report(RecallReason::Quality)), "rules.event.sender");
}

#[test]
fn only_an_issuer_or_a_regulator_orders_and_an_issuer_cannot_end_a_regulators_order() {
    let mut ledger = activated(TestLedger::stocked(&[]));
    let order = |key: &SafetyKey| set(vec![key.clone()], RecallReason::Quality);
    let held = SafetyKey { measure: SafetyMeasure::Quarantine, ..key(1, SafetyScope::Lot(lot_name("L1")), false) };
    let unknown = key(9, SafetyScope::All, false);
    assert_eq!(ledger.refusal_code(HOSPITAL, order(&held)), "rules.issuer.other");
    assert_eq!(ledger.refusal_code(MANUFACTURER, order(&unknown)), "rules.product.absent");
    let lock = SafetyKey { measure: SafetyMeasure::Lock, ..held.clone() };
    assert_eq!(ledger.refusal_code(MANUFACTURER, order(&lock)), "rules.regulator.only");
    ledger.apply_ok(REGULATOR, set(vec![held.clone(), unknown], RecallReason::Quality));
    let lot = crate::reports::lot;
    for act in [order(&held), end(vec![held], false), Act::LotQuarantine(lot()), Act::LotReleaseQuarantine(lot())] {
        ledger.apply_ok(MANUFACTURER, act);
        assert_eq!(Vec::from_iter(entries(&ledger).iter().map(|it| it.status)), [Active; 2]);
    }
}

#[test]
fn a_link_takes_its_orders_details_and_ends_with_it() {
    let mut ledger = activated(TestLedger::stocked(&[]));
    let order = || set(vec![key(9, SafetyScope::All, false)], RecallReason::Quality);
    let lifting = || end(vec![key(9, SafetyScope::All, false)], true);
    let copy = |number| set(link(number), RecallReason::Falsified);
    ledger.apply_ok(REGULATOR, order());
    assert_eq!(ledger.refusal_code(HOSPITAL, copy(9)), "rules.safety.link");
    assert_eq!(ledger.refusal_code(MANUFACTURER, copy(1)), "rules.event.sender");
    for (steps, status) in [
        (vec![(HOSPITAL, copy(1)), (CLINIC, copy(1)), (PHARMACY, copy(1))], Active),
        (vec![(REGULATOR, end(vec![key(1, SafetyScope::All, true)], true))], Active),
        (vec![(CLINIC, end(link(1), false))], Active),
        (vec![(REGULATOR, lifting()), (HOSPITAL, end(link(1), false))], Lifted),
        (vec![(REGULATOR, end(link(1), true)), (REGULATOR, order()), (HOSPITAL, copy(1))], Active),
        (vec![(REGULATOR, end(link(1), true)), (CLINIC, copy(1)), (REGULATOR, lifting())], Dismissed),
    ] {
        for (member, act) in steps {
            ledger.apply_ok(member, act);
        }
        let found = entries(&ledger).into_iter().find(|it| it.key == link(1)[0]).unwrap();
        assert_eq!((found.status, found.causes), (status, 0b10));
    }
    assert_eq!(ledger.refusal_code(HOSPITAL, copy(2)), "rules.safety.link");
}

#[test]
fn an_entry_outlasts_its_goods() {
    let start = activated(TestLedger::stocked(&[]));
    for (keys, reason, days) in [
        (reports(1..2), RecallReason::Quality, 365 + 366),
        (reports(1..2), RecallReason::Falsified, 6 * 366),
        (reports(2..3), RecallReason::Quality, 6 * 366),
    ] {
        let mut ledger = start.clone();
        ledger.apply_ok(HOSPITAL, set(keys.clone(), reason));
        ledger.pass_days(days);
        assert_eq!(ledger.refusal_code(CLINIC, prune(keys.clone())), "rules.safety.upkeep");
        ledger.pass_days(1);
        ledger.apply_ok(CLINIC, prune(keys.clone()));
        assert_eq!((entries(&ledger), directory(&ledger).leaves), (Vec::new(), 0));
        assert_eq!(ledger.leaf(ledger.paths().safety_supporters(&keys[0])), None);
    }
    let mut ledger = start;
    let all = vec![key(1, SafetyScope::All, false)];
    for (act, days) in [(set(all.clone(), RecallReason::Quality), 10_000), (end(all.clone(), true), 6 * 366)] {
        ledger.apply_ok(REGULATOR, act);
        ledger.pass_days(days);
        assert_eq!(ledger.refusal_code(CLINIC, prune(all.clone())), "rules.safety.upkeep");
    }
}

#[test]
fn a_product_gets_its_registered_names_or_else_those_of_a_letter() {
    let mut ledger = activated(TestLedger::stocked(&[]));
    let keys = [1, 9].map(|number| key(number, SafetyScope::Lot(lot_name("L1")), true));
    assert_eq!(ledger.refusal_code(REGULATOR, name(9, "Early")), "rules.safety.upkeep");
    ledger.apply_ok(HOSPITAL, set(keys.to_vec(), RecallReason::Quality));
    let Act::ProductRegister(registered) = register_product(1, Some(crate::ledger::LIMITS)) else {
        panic!("another act")
    };
    let own = || Act::ListName(ListName { key: keys[0].clone(), info: registered.info.clone() });
    for (member, act, is_accepted) in [
        (REGULATOR, name(1, "Other"), false),
        (WHOLESALER, own(), true),
        (WHOLESALER, own(), false),
        (CLINIC, name(9, "First"), false),
        (HOSPITAL, name(9, "First"), true),
        (HOSPITAL, name(9, "Second"), false),
        (REGULATOR, name(9, "Second"), true),
    ] {
        assert_eq!(ledger.act(member, act.clone()).is_ok(), is_accepted, "{member} {act:?}");
    }
    assert_eq!(directory(&ledger).leaves, 4);
    ledger.pass_days(7 * 366);
    ledger.apply_ok(CLINIC, prune(keys.to_vec()));
    assert_eq!((listed(&ledger).len(), directory(&ledger).leaves), (0, 0));
}

#[test]
fn a_lot_is_listed_with_its_printed_date_while_that_is_shortened_for_quality() {
    let mut ledger = activated(TestLedger::stocked(&[]));
    let Some(Leaf::Lot(lot)) = ledger.leaf(ledger.paths().lot(&product(1), &lot_name("L1"))) else { panic!("none") };
    let mut previous = lot.expiry;
    let (printed, mistake, quality) = (Day(previous.0 - 1), HoldReason::Mistake, HoldReason::Quality);
    for (days_early, reason) in [(0, mistake), (100, quality), (200, mistake), (50, quality), (0, mistake)] {
        let expiry = Day(printed.0 - days_early);
        let correction = LotCorrection { product: product(1), lot: lot_name("L1"), previous, expiry, reason };
        ledger.apply_ok(REGULATOR, Act::LotCorrect(correction));
        previous = expiry;
        let active = Vec::from_iter(entries(&ledger).into_iter().filter(|it| it.status == Active));
        let found = Vec::from_iter(active.iter().map(|it| (it.key.measure, it.released_expiry)));
        assert_eq!(found, Vec::from_iter((days_early > 0).then_some((SafetyMeasure::Expiry(expiry), Some(printed)))));
        for entry in active {
            assert_eq!(ledger.refusal_code(REGULATOR, end(vec![entry.key], true)), "rules.safety.state");
            let mut recalled = ledger.clone();
            recalled.apply_ok(HOSPITAL, set(reports(1..2), RecallReason::Quality));
            assert!(entries(&recalled).iter().all(|it| it.released_expiry == Some(printed)));
        }
    }
}
