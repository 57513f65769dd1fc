//! Test vectors with valid proofs. They cover scans of products, lots, packs and logistic units, conditions that
//! override a pack's own state (such as a recall), aliases, and proofs of different ages.

use super::case::VectorCase;
use crate::{
    ledger::{CertifiedHeader, Ledger, TestValidators},
    stock::{self, LOT, gtin, pack_id, pack_scan, parent, product_code, unit, unit_scan},
};
use medproof_core::{
    anchor::Anchor,
    client::Client,
    encoding::Message,
    event::MemberRole,
    header::UnixMillis,
    identity::{self, MemberId, PackId, ProductCode, ProductCodeScheme, Serial},
    keys::{KeyNumber, PublicKey},
    leaf::{
        self, HoldFlags, Leaf, Member, MemberKeyLeaf, Pack, PackLocation, PriorState, Product, RetiredPack, State,
        StateCode, UnitLocation,
    },
    proof::QrProof,
    scan::{ParseMode as Reading, parse},
    verdict::{Policy, ProofOrigin, Purpose},
};
use serde_json::Value;

/// A ledger whose example products, lots, packs and units are all sealed in one block.
struct Fixture {
    ledger: Ledger,
    anchor: Anchor,
    block: CertifiedHeader,
}

impl Fixture {
    fn case(&self, name: &str, scan: &str) -> VectorCase {
        let proof = self.ledger.prove(&self.block, &[scan]).to_bytes();
        VectorCase::new(name, &self.anchor, scan, proof, self.now())
    }

    fn now(&self) -> u64 {
        self.block.header.time().0 + 1_000
    }
}

pub(super) fn cases() -> Vec<Value> {
    let fixture = build_fixture();
    let mut cases = levels(&fixture);
    cases.extend(overrides(&fixture));
    cases.extend(aliases(&fixture));
    cases.extend(units(&fixture));
    cases.extend(newer(&fixture));
    cases.extend(ages(&fixture));
    cases.extend(short_forms(&fixture));
    cases.extend(client_memory_cases());
    cases
}

/// Builds a case on its own small ledger, modified by `change`.
pub(super) fn case_on_modified_ledger(name: &str, scan: &str, change: impl Fn(&mut Ledger)) -> VectorCase {
    let mut ledger = Ledger::new(name, TestValidators::new(name, &[1]));
    let anchor = ledger.anchor();
    ledger.add_product(1);
    ledger.add_pack(1, "S1");
    change(&mut ledger);
    let block = ledger.seal(60_000);
    Fixture { ledger, anchor, block }.case(name, scan)
}

fn build_fixture() -> Fixture {
    let mut ledger = Ledger::new("shelf", TestValidators::new("shelf", &[2, 1]));
    let anchor = ledger.anchor();
    for n in 1..=9 {
        ledger.add_product(n);
    }
    ledger.add_pack(1, "S1");
    stock_states(&mut ledger);
    stock_issuers(&mut ledger);
    stock_aliases(&mut ledger);
    stock_units(&mut ledger);
    stock_newer(&mut ledger);
    let block = ledger.seal(60_000);
    Fixture { ledger, anchor, block }
}

/// Recalls product 2, recalls the lot of product 3, expires the lot of product 4, and adds a retired pack of product 1.
fn stock_states(ledger: &mut Ledger) {
    ledger.put_product(2, Product { state: State::Recalled.into(), ..stock::product() });
    ledger.add_pack(2, "S2");
    ledger.put_lot(3, leaf::Lot { state: State::Recalled.into(), ..stock::lot() });
    ledger.add_pack(3, "S3");
    ledger.put_lot(4, leaf::Lot { expiry: stock::day((2025, 12, 31)), ..stock::lot() });
    ledger.add_pack(4, "S4");
    let lot = identity::Lot::new(LOT).expect("a lot");
    let retired = RetiredPack {
        state: State::Active.into(),
        lot: ledger.paths().lot_ref(&product_code(1), &lot),
        holder: stock::commitment(MemberId(4)),
        events: 9,
        custody: medproof_core::hash::sha256(b"retired"),
    };
    let path = ledger.paths().pack(&pack_id(1, "OLD"));
    ledger.put(path, &Leaf::RetiredPack(retired));
}

/// Adds lots of product 5, each issued by a member with a problem. The key of member 11 was compromised before the
/// lot's release, and the key of member 12 after it. Member 13 is suspended, the keys of members 14 and 16 are revoked,
/// and member 15 registered a pack with a compromised second key.
fn stock_issuers(ledger: &mut Ledger) {
    let released = stock::day((2026, 1, 2)).end_ms();
    let never =
        MemberKeyLeaf { key: PublicKey([9; 32]), valid_from: UnixMillis(1), revoked_at: None, compromised_since: None };
    let issuers = [
        (11, 1, MemberKeyLeaf { compromised_since: Some(UnixMillis(released - 1)), ..never.clone() }),
        (12, 1, MemberKeyLeaf { compromised_since: Some(UnixMillis(released + 86_400_000 * 2)), ..never.clone() }),
        (13, 2, never.clone()),
        (14, 1, MemberKeyLeaf { revoked_at: Some(UnixMillis(released)), ..never.clone() }),
        (15, 1, never.clone()),
        // This key is revoked after the block's time, but before the proof is verified.
        (16, 1, MemberKeyLeaf { revoked_at: Some(UnixMillis(crate::ledger::GENESIS_MS + 60_001)), ..never.clone() }),
    ];
    for (number, state, key) in issuers {
        let member = MemberId(number);
        let info_hash = medproof_core::hash::sha256(b"member");
        let leaf = Member { state, roles: 0b10, newest_key: KeyNumber(2), info_hash };
        let (at, key_at) = (ledger.paths().member(member), ledger.paths().key(member, KeyNumber(1)));
        ledger.put(at, &Leaf::Member(leaf));
        ledger.put(key_at, &Leaf::Key(key));
        let text = format!("L{number}");
        let lot = identity::Lot::new(&text).expect("a lot");
        ledger.put_lot(5, leaf::Lot { issuer: member, lot: lot.clone(), ..stock::lot() });
        let reference = ledger.paths().lot_ref(&product_code(5), &lot);
        let registering_key = KeyNumber(if number == 15 { 2 } else { 1 });
        let pack = Pack { lot: reference, registering_key, ..stock::pack(ledger, 5, MemberId(4)) };
        ledger.put_pack(5, &format!("I{number}"), pack);
    }
    let second = ledger.paths().key(MemberId(15), KeyNumber(2));
    ledger.put(second, &Leaf::Key(MemberKeyLeaf { compromised_since: Some(UnixMillis(1)), ..never }));
}

/// Adds a Chinese and a French code as aliases of product 1. Also adds pack aliases, and one pack that has no alias of
/// its own and is found through the product alias.
fn stock_aliases(ledger: &mut Ledger) {
    let chain_id = ledger.chain_id;
    let paths = leaf::LeafPathBuilder::new(&chain_id);
    let china = ProductCode::new(ProductCodeScheme::China, "8100001").expect("a code");
    ledger.put(paths.product(&china), &Leaf::ProductAlias(product_code(1)));
    let alias = PackId { product: china.clone(), serial: Serial::new("0000000000123").expect("a serial") };
    ledger.put(paths.pack(&alias), &Leaf::PackAlias(pack_id(1, "S1")));
    let france = ProductCode::new(ProductCodeScheme::National, "FR3400930000001").expect("a code");
    ledger.put(paths.product(&france), &Leaf::ProductAlias(product_code(1)));
    // Serial S9 identifies two different packs: pack S9 under the GTIN, and pack S8 under the French code.
    ledger.add_pack(1, "S9");
    ledger.add_pack(1, "S8");
    let other = PackId { product: france, serial: Serial::new("S9").expect("a serial") };
    ledger.put(paths.pack(&other), &Leaf::PackAlias(pack_id(1, "S8")));
    ledger.add_pack(1, "0000000000777");
}

/// Adds packs of product 6 that are nested one to four units deep, and units that are recalled, stolen or dissolved.
fn stock_units(ledger: &mut Ledger) {
    for depth in 1..=4 {
        ledger.add_nested(6, &format!("D{depth}"), depth * 10, depth);
    }
    let inside =
        |ledger: &Ledger, n| Pack { place: PackLocation::Inside(parent(n, 1)), ..stock::pack(ledger, 6, MemberId(3)) };
    let holder = stock::commitment(MemberId(3));
    for (n, serial, state, place) in [
        (60, "Q1", State::Quarantined, UnitLocation::Holder(holder)),
        (61, "Q2", State::Stolen, UnitLocation::Holder(holder)),
        (62, "Q3", State::InTransit, UnitLocation::Holder(holder)),
        (63, "Q4", State::Active, UnitLocation::Dissolved(holder)),
        (64, "Q5", State::Quarantined, UnitLocation::Dissolved(holder)),
    ] {
        let leaf = inside(ledger, n);
        ledger.put_pack(6, serial, leaf);
        ledger.put_unit(n, 1, leaf::LogisticUnitLeaf { state: state.into(), ..unit(1, place) });
    }
    let held =
        |bits| Some(PriorState::Held { state: State::Active.into(), holds: HoldFlags::new(bits).expect("a bit") });
    for (serial, bits) in [("H8", 8), ("H1", 1), ("H16", 16), ("H32", 32)] {
        let pack = Pack { state: State::Quarantined.into(), prior: held(bits), ..stock::pack(ledger, 6, MemberId(3)) };
        ledger.put_pack(6, serial, pack);
    }
    let undo = PriorState::Undo { state: State::Active.into(), quantity: 30, place: holder };
    let pack = Pack { state: State::Dispensed.into(), prior: Some(undo), ..stock::pack(ledger, 6, MemberId(4)) };
    ledger.put_pack(6, "U1", pack);
    let unit_held = leaf::LogisticUnitLeaf {
        state: State::Quarantined.into(),
        prior: held(8),
        ..unit(1, UnitLocation::Holder(holder))
    };
    ledger.put_unit(65, 1, unit_held);
    let leaf = inside(ledger, 65);
    ledger.put_pack(6, "H65", leaf);
    // Reuse the SSCC of a dissolved unit for a new, recalled unit. The recall must not affect the pack in the old unit.
    ledger.put_unit(
        63,
        2,
        leaf::LogisticUnitLeaf { state: State::Recalled.into(), ..unit(0, UnitLocation::Holder(holder)) },
    );
    let quarantined_top = UnitLocation::Holder(holder);
    ledger.put_unit(71, 1, leaf::LogisticUnitLeaf { state: State::Quarantined.into(), ..unit(1, quarantined_top) });
    ledger.put_unit(70, 1, unit(1, UnitLocation::Inside(parent(71, 1))));
    let leaf = inside(ledger, 70);
    ledger.put_pack(6, "Q6", leaf);
}

/// Adds leaves and states that only a newer client understands.
fn stock_newer(ledger: &mut Ledger) {
    let state = StateCode(13);
    let pack = Pack { state, ..stock::pack(ledger, 7, MemberId(4)) };
    ledger.put_pack(7, "N1", pack);
    ledger.put_product(8, Product { state: State::Recalled.into(), ..stock::product() });
    let pack = Pack { state, ..stock::pack(ledger, 8, MemberId(4)) };
    ledger.put_pack(8, "N2", pack);
    let mut value = Leaf::Pack(stock::pack(ledger, 7, MemberId(4))).to_value();
    value[0] = 1;
    let path = ledger.paths().pack(&pack_id(7, "N3"));
    ledger.put_value(path, value);
    let path = ledger.paths().pack(&pack_id(7, "N4"));
    ledger.put_value(path, vec![0, 200, 1, 2, 3]);
    let path = ledger.paths().pack(&pack_id(8, "N5"));
    ledger.put_value(path, vec![3]);
    let path = ledger.paths().product(&product_code(90));
    ledger.put_value(path, vec![0, 99]);
    ledger.put_lot(9, leaf::Lot { issuer_role: MemberRole(77), ..stock::lot() });
    ledger.add_pack(9, "R77");
}

fn levels(fixture: &Fixture) -> Vec<Value> {
    let product = format!("]d201{}", gtin(1));
    let lot = format!("{product}10{LOT}");
    let absent_lot = format!("{product}10NOLOT");
    vec![
        fixture.case("level/pack", &pack_scan(1, "S1")).gives("ok", &["state.active"]),
        fixture.case("level/pack-no-lot", &format!("{product}21S1")).gives("ok", &["state.active"]),
        fixture.case("level/lot", &lot).gives("warn", &["identifier.lot-only"]),
        fixture.case("level/product", &product).gives("warn", &["identifier.product-only"]),
        fixture
            .case("level/lot-recalled", &format!("]d201{}10{LOT}", gtin(3)))
            .gives("do-not-use", &["identifier.lot-only", "state.recalled-lot"]),
        fixture.case("level/unit", &unit_scan(10)).policy("receiver", "online").gives("ok", &["identifier.unit-only"]),
        fixture.case("absent/pack", &pack_scan(1, "NONE")).gives("do-not-use", &["identifier.absent-pack"]),
        fixture.case("absent/lot", &absent_lot).gives("do-not-use", &["identifier.absent-lot"]),
        fixture.case("absent/unit", &unit_scan(999)).gives("do-not-use", &["identifier.absent-unit"]),
        fixture.case("absent/product", &pack_scan(999, "S1")).gives("unknown", &["identifier.unknown-product"]),
        fixture
            .case("absent/product-scan", &format!("]d201{}", gtin(998)))
            .gives("unknown", &["identifier.unknown-product"]),
        fixture
            .case("absent/lot-of-unknown-product", &format!("]d201{}10{LOT}", gtin(998)))
            .gives("unknown", &["identifier.unknown-product"]),
        fixture
            .case("absent/pack-of-recalled-product", &pack_scan(2, "NONE"))
            .gives("do-not-use", &["identifier.absent-pack", "state.recalled-product"]),
    ]
}

fn overrides(fixture: &Fixture) -> Vec<Value> {
    let issuer = |n: u32| format!("]d201{}21I{n}\u{1d}10L{n}", gtin(5));
    let boxed = |lot: &str, expiry: &str| format!("]d201{}21S1\u{1d}10{lot}\u{1d}17{expiry}", gtin(1));
    let expired_day = stock::day((2028, 5, 31));
    let at = |case: VectorCase, now: u64| VectorCase { now_ms: now, ..case };
    let mut cases = vec![
        fixture.case("override/recalled-product", &pack_scan(2, "S2")).gives("do-not-use", &["state.recalled-product"]),
        fixture.case("override/recalled-lot", &pack_scan(3, "S3")).gives("do-not-use", &["state.recalled-lot"]),
        fixture
            .case("override/expired", &format!("]d201{}21S4", gtin(4)))
            .gives("do-not-use", &["state.active", "expiry.expired"]),
        fixture
            .case("override/expired-and-mismatch", &pack_scan(4, "S4"))
            .gives("do-not-use", &["agreement.expiry-mismatch", "state.active", "expiry.expired"]),
        fixture
            .case("override/unknown-product-expired", &format!("]d201{}1720013121S4", gtin(77)))
            .gives("do-not-use", &["identifier.unknown-product", "expiry.expired-on-pack"]),
        fixture
            .case("override/unknown-product-in-date", &format!("]d201{}1745013121S4", gtin(77)))
            .gives("unknown", &["identifier.unknown-product"]),
        fixture
            .case("override/product-only-expired", &format!("]d201{}17200131", gtin(1)))
            .gives("do-not-use", &["identifier.product-only", "expiry.expired-on-pack"]),
        fixture
            .case("override/lot-mismatch", &boxed("OTHER", "280531"))
            .gives("do-not-use", &["agreement.lot-mismatch", "state.active"]),
        fixture
            .case("override/lot-case-differs", &boxed("lot-7a", "280531"))
            .gives("do-not-use", &["agreement.lot-mismatch", "state.active"]),
        fixture
            .case("override/expiry-mismatch", &boxed(LOT, "290531"))
            .gives("do-not-use", &["agreement.expiry-mismatch", "state.active"]),
        fixture
            .case("override/both-mismatch", &boxed("X", "290531"))
            .gives("do-not-use", &["agreement.lot-mismatch", "agreement.expiry-mismatch", "state.active"]),
        fixture.case("override/expiry-day-00", &boxed(LOT, "280500")).gives("ok", &["state.active"]),
        fixture
            .case("override/retired", &format!("]d201{}21OLD", gtin(1)))
            .gives("do-not-use", &["state.retired-pack", "state.active"]),
        fixture
            .case("issuer/compromised-before-release", &issuer(11))
            .gives("do-not-use", &["state.active", "issuer.key-compromised"]),
        fixture.case("issuer/compromised-after-release", &issuer(12)).gives("ok", &["state.active"]),
        VectorCase {
            now_ms: fixture.now() + 86_400_000,
            ..fixture.case("issuer/revoked-since", &issuer(16)).policy("buyer", "carried")
        }
        .gives("cannot-tell", &["freshness.stale", "state.active"]),
        fixture.case("issuer/suspended", &issuer(13)).gives("ok", &["state.active", "issuer.not-admitted"]),
        fixture.case("issuer/revoked-now", &issuer(14)).gives("ok", &["state.active"]),
        fixture
            .case("issuer/registering-key-compromised", &issuer(15))
            .gives("do-not-use", &["state.active", "issuer.key-compromised"]),
        fixture.case("issuer/unknown-role", &pack_scan(9, "R77")).gives("ok", &["state.active"]),
    ];
    // Test the milliseconds on both sides of the end of the trusting period.
    let carried = |name: &str, now: u64| {
        let mut case = at(fixture.case(name, &pack_scan(1, "S1")).policy("dispenser", "carried"), now);
        case.policy.max_age_carried_ms = Some(u64::MAX);
        case
    };
    let period_end = fixture.anchor.header().time().0 + fixture.anchor.trusting_period_ms();
    assert!(expired_day.end_ms() > period_end, "the lot outlives the trusting period");
    cases.push(carried("period/last-ms", period_end).gives("ok", &["freshness.carried", "state.active"]));
    cases.push(carried("period/over", period_end + 1).fails("trust.needs-new-anchor"));
    cases.extend(expiry_day_cases());
    cases
}

/// Builds cases that show a lot is valid until 24:00 UTC on its expiry day.
fn expiry_day_cases() -> Vec<Value> {
    let mut ledger = Ledger::new("last day", TestValidators::new("last day", &[1]));
    let anchor = ledger.anchor();
    let expiry = stock::day((2026, 1, 1));
    ledger.put_product(1, stock::product());
    ledger.put_lot(1, leaf::Lot { expiry, ..stock::lot() });
    ledger.add_pack(1, "S1");
    let end = expiry.end_ms();
    let block = ledger.seal(end - 1_000 - ledger.newest.time().0);
    let scan = format!("]d201{}21S1", gtin(1));
    let proof = ledger.prove(&block, &[&scan]).to_bytes();
    let case = |name: &str, now| VectorCase::new(name, &anchor, &scan, proof.clone(), now);
    let block_after = ledger.seal(2_000);
    let after = ledger.prove(&block_after, &[&scan]);
    // A client that has not seen the validator hand-over cannot advance to the new validator set, but it still learns
    // the time from the header.
    let handed = ledger.hand_over(2_000, TestValidators::new("next day", &[1]));
    let last_block = CertifiedHeader { header: handed.header, certificate: handed.certificate };
    let last = ledger.prove(&last_block, &[&scan]);
    vec![
        case("expiry/last-ms", end - 1).gives("ok", &["state.active"]),
        case("expiry/first-ms-after", end).gives("do-not-use", &["state.active", "expiry.expired"]),
        // If a lot has expired according to the header's time, a slow device clock cannot make it valid again.
        VectorCase::new("expiry/device-clock-behind", &anchor, &scan, after.to_bytes(), end - 1_000)
            .gives("do-not-use", &["state.active", "expiry.expired"]),
        VectorCase::new("expiry/device-clock-behind-new-set", &anchor, &scan, last.to_bytes(), end - 1_000)
            .gives("do-not-use", &["state.active", "expiry.expired"]),
    ]
}

fn aliases(fixture: &Fixture) -> Vec<Value> {
    let two_codes = |serial: &str| format!("]d201{}21{serial}\u{1d}7113400930000001", gtin(1));
    vec![
        fixture.case("alias/pack", "81000010000000000123").gives("ok", &["state.active"]),
        fixture.case("alias/product-same-serial", "81000010000000000777").gives("ok", &["state.active"]),
        fixture.case("alias/absent", "81000010000000000999").gives("do-not-use", &["identifier.absent-pack"]),
        fixture.case("alias/unknown", "89999990000000000999").gives("unknown", &["identifier.unknown-product"]),
        fixture.case("alias/two-codes-one-pack", &two_codes("S1")).gives("ok", &["state.active"]),
        fixture
            .case("alias/two-codes-two-packs", &two_codes("S9"))
            .gives("do-not-use", &["agreement.codes-differ", "state.active"]),
        fixture
            .case("alias/second-code-unknown", &format!("]d201{}21S1\u{1d}7129999999", gtin(1)))
            .gives("ok", &["state.active"]),
        fixture
            .case("alias/main-code-unknown", &format!("]d201{}21S1\u{1d}7113400930000001", gtin(999)))
            .gives("warn", &["agreement.main-code-unknown", "state.active"]),
        foreign_code("foreign-main-code", 2, 1),
        foreign_code("foreign-second-code", 1, 2),
    ]
}

/// Builds a case for a box whose main code and French code belong to different products.
fn foreign_code(name: &str, main: u32, french: u32) -> Value {
    let scan = format!("]d201{}21S1\u{1d}7113400930000001", gtin(main));
    let case = case_on_modified_ledger(&format!("alias/{name}"), &scan, |ledger| {
        ledger.add_product(1);
        ledger.add_product(2);
        ledger.add_pack(1, "S1");
        let france = ProductCode::new(ProductCodeScheme::National, "FR3400930000001").expect("a code");
        ledger.put(ledger.paths().product(&france), &Leaf::ProductAlias(product_code(french)));
    });
    case.gives("do-not-use", &["agreement.codes-differ", "state.active"])
}

fn units(fixture: &Fixture) -> Vec<Value> {
    let mut cases = Vec::new();
    for depth in 1..=4 {
        let scan = pack_scan(6, &format!("D{depth}"));
        cases.push(fixture.case(&format!("unit/depth-{depth}"), &scan).gives("ok", &["state.active"]));
        let scan = unit_scan(depth * 10);
        let case = fixture.case(&format!("unit/scan-depth-{depth}"), &scan).policy("receiver", "online");
        cases.push(case.gives("ok", &["identifier.unit-only"]));
    }
    // Scanning a unit does not verify its contents, so users who might mistake the unit for a pack get a warning.
    for purpose in ["holder", "buyer", "dispenser"] {
        let case = fixture.case(&format!("unit/scan-{purpose}"), &unit_scan(10)).policy(purpose, "online");
        cases.push(case.gives("warn", &["identifier.unit-only"]));
    }
    let expected: [(&str, &str, &[&str]); 12] = [
        ("H8", "do-not-use", &["state.quarantined-pack", "state.excursion"]),
        ("H1", "do-not-use", &["state.quarantined-pack"]),
        ("H16", "do-not-use", &["state.quarantined-pack"]),
        ("H32", "do-not-use", &["trust.newer-client.leaf", "state.quarantined-pack"]),
        ("H65", "do-not-use", &["state.quarantined-unit", "state.excursion"]),
        ("U1", "do-not-use", &["state.dispensed-pack"]),
        ("Q1", "do-not-use", &["state.quarantined-unit"]),
        ("Q2", "do-not-use", &["state.stolen-unit"]),
        ("Q3", "warn", &["state.in-transit-unit"]),
        ("Q4", "ok", &["state.active"]),
        ("Q5", "do-not-use", &["state.quarantined-unit"]),
        ("Q6", "do-not-use", &["state.quarantined-unit"]),
    ];
    for (serial, overall, reasons) in expected {
        cases.push(fixture.case(&format!("unit/state-{serial}"), &pack_scan(6, serial)).gives(overall, reasons));
    }
    cases.push(
        fixture
            .case("unit/in-transit-receiver", &pack_scan(6, "Q3"))
            .policy("receiver", "online")
            .gives("ok", &["state.in-transit-unit"]),
    );
    cases.push(
        fixture
            .case("unit/dissolved-scan", &unit_scan(64))
            .gives("do-not-use", &["identifier.unit-only", "state.quarantined-unit", "state.dissolved-unit"]),
    );
    cases.push(
        fixture
            .case("unit/second-generation", &unit_scan(63))
            .gives("do-not-use", &["identifier.unit-only", "state.recalled-unit"]),
    );
    cases
}

fn newer(fixture: &Fixture) -> Vec<Value> {
    let newer = "trust.newer-client.leaf";
    vec![
        fixture.case("newer/state", &pack_scan(7, "N1")).gives("cannot-tell", &[newer]),
        fixture
            .case("newer/state-beside-recall", &pack_scan(8, "N2"))
            .gives("do-not-use", &[newer, "state.recalled-product"]),
        fixture.case("newer/leaf-version", &pack_scan(7, "N3")).gives("cannot-tell", &[newer]),
        fixture.case("newer/leaf-type", &pack_scan(7, "N4")).gives("cannot-tell", &[newer]),
        fixture
            .case("newer/leaf-beside-recall", &pack_scan(8, "N5"))
            .gives("do-not-use", &[newer, "state.recalled-product"]),
        fixture.case("newer/product", &pack_scan(90, "S1")).gives("cannot-tell", &[newer]),
    ]
}

fn ages(fixture: &Fixture) -> Vec<Value> {
    let time = fixture.block.header.time().0;
    let mut cases = Vec::new();
    let limits = [
        ("holder", "online", 300_000),
        ("buyer", "online", 300_000),
        ("dispenser", "online", 300_000),
        ("receiver", "online", 300_000),
        ("holder", "carried", 86_400_000),
        ("buyer", "carried", 86_400_000),
        ("dispenser", "carried", 900_000),
        ("receiver", "carried", 900_000),
    ];
    for (purpose, mode, limit) in limits {
        let good = if purpose == "holder" { "warn" } else { "ok" };
        let note = if mode == "carried" { vec!["freshness.carried"] } else { vec![] };
        for (name, age, overall, first) in [
            ("before", limit - 1, good, note.clone()),
            ("at", limit, good, note),
            ("after", limit + 1, "cannot-tell", vec!["freshness.stale"]),
        ] {
            let mut reasons = first;
            reasons.push("state.active");
            reasons.extend((purpose == "holder").then_some("state.not-dispensed"));
            let case = fixture.case(&format!("age/{purpose}-{mode}-{name}"), &pack_scan(1, "S1"));
            cases.push(VectorCase { now_ms: time + age, ..case }.policy(purpose, mode).gives(overall, &reasons));
        }
    }
    for (name, ahead, overall, reasons) in [
        ("tolerance", 30_000, "ok", vec!["state.active"]),
        ("future", 30_001, "cannot-tell", vec!["freshness.future", "state.active"]),
    ] {
        let case = fixture.case(&format!("age/{name}"), &pack_scan(1, "S1"));
        cases.push(VectorCase { now_ms: time - ahead, ..case }.gives(overall, &reasons));
    }
    let case = fixture.case("age/future-recalled", &pack_scan(2, "S2"));
    cases.push(
        VectorCase { now_ms: time - 40_000, ..case }
            .gives("do-not-use", &["freshness.future", "state.recalled-product"]),
    );
    let case = fixture.case("age/stale-unknown", &pack_scan(999, "S1"));
    cases.push(
        VectorCase { now_ms: time + 400_000, ..case }
            .gives("unknown", &["freshness.stale", "identifier.unknown-product"]),
    );
    cases
}

fn short_forms(fixture: &Fixture) -> Vec<Value> {
    let mut cases = Vec::new();
    let two_codes = format!("]d201{}21S1\u{1d}7113400930000001", gtin(1));
    for (name, scan, overall, reasons) in [
        ("pack", pack_scan(1, "S1"), "ok", vec!["state.active"]),
        ("depth-2", pack_scan(6, "D2"), "ok", vec!["state.active"]),
        ("depth-4", pack_scan(6, "D4"), "ok", vec!["state.active"]),
        ("absent", pack_scan(1, "NONE"), "do-not-use", vec!["identifier.absent-pack"]),
        ("unknown", pack_scan(999, "S1"), "unknown", vec!["identifier.unknown-product"]),
        ("alias", "81000010000000000123".to_string(), "ok", vec!["state.active"]),
        ("two-codes", two_codes, "ok", vec!["state.active"]),
        ("unit", unit_scan(10), "warn", vec!["identifier.unit-only"]),
        ("recalled", pack_scan(2, "S2"), "do-not-use", vec!["state.recalled-product"]),
        ("newer", pack_scan(7, "N3"), "cannot-tell", vec!["trust.newer-client.leaf"]),
    ] {
        let full = fixture.ledger.prove(&fixture.block, &[&scan]);
        let short = QrProof::from_proof(&full).expect("has a short form");
        let case = VectorCase::new(&format!("qr/{name}"), &fixture.anchor, &scan, short.to_bytes(), fixture.now());
        cases.push(case.gives(overall, &reasons));
    }
    cases
}

/// Builds cases that depend on what the client has seen before.
fn client_memory_cases() -> Vec<Value> {
    let mut ledger = Ledger::new("memory", TestValidators::new("memory", &[1; 4]));
    let anchor = ledger.anchor();
    ledger.add_product(1);
    ledger.add_pack(1, "S1");
    ledger.add_pack(1, "S2");
    let old = ledger.seal(60_000);
    let (scan, other) = (pack_scan(1, "S1"), pack_scan(1, "S2"));
    let (old_proof, old_other) = (ledger.prove(&old, &[&scan]), ledger.prove(&old, &[&other]));
    ledger.add_pack_in(1, "S1", State::Dispensed);
    let new = ledger.seal(10_000);
    let new_proof = ledger.prove(&new, &[&scan]);
    let now = new.header.time().0 + 1_000;
    let mut client = Client::new(anchor.clone());
    client.verify(
        &parse(&scan, Reading::Tolerant),
        &new_proof.to_bytes(),
        UnixMillis(now),
        &Policy::new(Purpose::Dispenser, ProofOrigin::Online),
    );
    let memory = client.to_bytes();
    let later = ledger.seal(86_400_000);
    let update = ledger.update(Vec::new(), &later, None);
    client.advance(&update, UnixMillis(later.header.time().0 + 1_000)).expect("later");
    let later_memory = client.to_bytes();
    let case = |name: &str, scan: &str, proof: Vec<u8>| {
        VectorCase::new(name, &anchor, scan, proof, now).with_saved_state(memory.clone())
    };
    vec![
        case("memory/same-again", &scan, new_proof.to_bytes()).gives("do-not-use", &["state.dispensed-pack"]),
        case("memory/superseded", &scan, old_proof.to_bytes())
            .gives("cannot-tell", &["trust.older-header", "freshness.superseded", "state.active"]),
        VectorCase { now_ms: now + 400_000, ..case("memory/superseded-and-stale", &scan, old_proof.to_bytes()) }
            .gives("cannot-tell", &["trust.older-header", "freshness.superseded", "state.active"]),
        VectorCase { now_ms: now - 60_000, ..case("memory/superseded-and-future", &scan, old_proof.to_bytes()) }
            .gives("cannot-tell", &["trust.older-header", "freshness.future", "state.active"]),
        case("memory/older-header", &other, old_other.to_bytes()).gives("ok", &["trust.older-header", "state.active"]),
        VectorCase::new("memory/older-without-memory", &anchor, &scan, old_proof.to_bytes(), now)
            .gives("ok", &["state.active"]),
        // The device clock was set back, and the client already knows a header from a day later.
        VectorCase::new("memory/clock-set-back", &anchor, &other, old_other.to_bytes(), old.header.time().0 + 1_000)
            .with_saved_state(later_memory.clone())
            .gives("cannot-tell", &["trust.older-header", "freshness.stale", "state.active"]),
        VectorCase::new("memory/after-update", &anchor, &other, old_other.to_bytes(), now)
            .update(&ledger.update(Vec::new(), &new, None))
            .gives("ok", &["trust.older-header", "state.active"]),
    ]
}
