//! Test vectors for products, lots and packs that a hospital recorded.
//!
//! Only the cases named `manufacturer/…` find a lot that a member released, and those named `reported/…` a lot whose
//! recall a hospital has reported. All others are named `recorded/…`. `tests/conformance/released_verifier.py` relies on this.

mod reported;

use super::case::VectorCase;
use crate::{
    ledger::{CertifiedHeader, Ledger, TestValidators, parse_unambiguous},
    stock::{self, EXPIRY, LOT, gtin, pack_id, pack_scan, parent, product_code},
};
use medproof_core::{
    anchor::Anchor,
    bundle::Bundle,
    custody::{CustodyChain, CustodyStep},
    encoding::Message,
    event::{EventKind, LogEntry, MemberRole},
    hash::sha256,
    identity::{self, MemberId, PackId, ProductCode, ProductCodeScheme, Serial},
    info::MemberInfo,
    keys::KeyNumber,
    leaf::{
        self, Leaf, Member, Pack, PackLocation, PriorState, Product, RecordedProduct, State, StateCode, UnitLocation,
    },
    plain::scan_codes,
    proof::{Proof, QrProof},
    prove::{prove_bucket, required_paths, scan_keys},
    state::{Path, Prefix},
};
use serde_json::Value;

/// A product that a member registered.
const MEMBERS: u32 = 1;
/// A recorded product.
const OUTSIDE: u32 = 2;
/// A recorded product that its manufacturer has taken over. Its recorded lots last until [`EXPIRY`].
const TAKEN: u32 = 3;
/// Like [`TAKEN`], but all recorded lots have expired.
const TAKEN_LONG_AGO: u32 = 4;
/// A recorded product that is recalled as a whole.
const RECALLED: u32 = 5;

const HOSPITAL: MemberId = MemberId(4);
/// A recalled lot of [`OUTSIDE`] and of [`TAKEN`].
const RECALLED_LOT: &str = "2401";
const PAST: (u32, u32, u32) = (2025, 12, 31);
/// The element that adds the code of a recorded French product to a scan.
const FRENCH_CODE: &str = "\u{1d}7113400930000001";

const RECORDED: &str = "issuer.recorded-by-hospital";
const NOT_RECORDED: &str = "identifier.not-recorded";
const ABSENT: &str = "identifier.absent-pack";
const ACTIVE: &str = "state.active";
const LOT_RECALLED: &str = "state.recalled-lot";
const BAD: &str = "do-not-use";

pub(super) fn cases() -> Vec<Value> {
    let fixture = Fixture::new();
    let groups: [fn(&Fixture) -> Vec<Value>; 10] = [
        purposes,
        packs,
        unrecorded,
        cancelled,
        lots_and_products,
        takeover,
        several_codes,
        forms,
        refused,
        reported::cases,
    ];
    groups.into_iter().flat_map(|group| group(&fixture)).collect()
}

fn purposes(fixture: &Fixture) -> Vec<Value> {
    let dispensed: &[&str] = &["state.dispensed-pack", RECORDED];
    let rows: [(&str, &str, &str, &[&str]); 12] = [
        ("ACTIVE", "holder", "warn", &[ACTIVE, "state.not-dispensed", RECORDED]),
        ("ACTIVE", "buyer", "warn", &[ACTIVE, RECORDED]),
        ("ACTIVE", "dispenser", "ok", &[ACTIVE, RECORDED]),
        ("ACTIVE", "receiver", "ok", &[ACTIVE, RECORDED]),
        ("DISPENSED", "holder", "ok", dispensed),
        ("DISPENSED", "buyer", BAD, dispensed),
        ("DISPENSED", "dispenser", BAD, dispensed),
        ("DISPENSED", "receiver", BAD, dispensed),
        ("NONE", "holder", "unknown", &[NOT_RECORDED]),
        ("NONE", "buyer", "unknown", &[NOT_RECORDED]),
        ("NONE", "dispenser", "unknown", &[NOT_RECORDED]),
        ("NONE", "receiver", "unknown", &[NOT_RECORDED]),
    ];
    let cases = rows.map(|(serial, purpose, overall, reasons)| {
        let case = fixture.case(&format!("{}-{purpose}", serial.to_lowercase()), &pack_scan(OUTSIDE, serial));
        case.policy(purpose, "online").gives(overall, reasons)
    });
    cases.into()
}

fn packs(fixture: &Fixture) -> Vec<Value> {
    let case = |name: &str, scan: String| fixture.case(name, &scan);
    vec![
        case("in-a-case", pack_scan(OUTSIDE, "PACKED")).gives("ok", &[ACTIVE, RECORDED]),
        case("lot-recalled", scan(OUTSIDE, "BAD", "", "")).gives(BAD, &[LOT_RECALLED, RECORDED]),
        case("lot-expired", scan(OUTSIDE, "OLD", "", "")).gives(BAD, &[ACTIVE, "expiry.expired", RECORDED]),
        case("product-recalled", pack_scan(RECALLED, "ACTIVE")).gives(BAD, &["state.recalled-product", RECORDED]),
        // The lot's own leaf counts, not the product's list.
        case("other-lot-printed", scan(OUTSIDE, "ACTIVE", RECALLED_LOT, ""))
            .gives(BAD, &["agreement.lot-mismatch", ACTIVE, RECORDED]),
        case("other-expiry-printed", scan(OUTSIDE, "ACTIVE", LOT, "290531"))
            .gives("warn", &["agreement.expiry-differs", ACTIVE, RECORDED]),
        case("earlier-expiry-printed", scan(OUTSIDE, "ACTIVE", LOT, "251231"))
            .gives(BAD, &["agreement.expiry-differs", ACTIVE, "expiry.expired-on-pack", RECORDED]),
        case("lot-in-other-case", scan(OUTSIDE, "ACTIVE", &LOT.to_lowercase(), "")).gives("ok", &[ACTIVE, RECORDED]),
    ]
}

fn unrecorded(fixture: &Fixture) -> Vec<Value> {
    let case = |name: &str, scan: String| fixture.case(&format!("unrecorded/{name}"), &scan);
    vec![
        case("serial-alone", scan(OUTSIDE, "NONE", "", "")).gives("unknown", &[NOT_RECORDED]),
        case("lot-too", scan(OUTSIDE, "NONE", "OTHER", "350531")).gives("unknown", &[NOT_RECORDED]),
        case("lot-recalled", scan(OUTSIDE, "NONE", RECALLED_LOT, "")).gives(BAD, &[NOT_RECORDED, LOT_RECALLED]),
        case("lot-in-a-newer-state", scan(OUTSIDE, "NONE", "NEWER", ""))
            .gives("cannot-tell", &["trust.newer-client.leaf", NOT_RECORDED]),
        case("product-recalled", pack_scan(RECALLED, "NONE")).gives(BAD, &[NOT_RECORDED, "state.recalled-product"]),
        case("expired", scan(OUTSIDE, "NONE", LOT, "251231")).gives(BAD, &[NOT_RECORDED, "expiry.expired-on-pack"]),
    ]
}

/// Builds the cases of packs that were taken back or returned, and of leaves that only resemble theirs.
fn cancelled(fixture: &Fixture) -> Vec<Value> {
    let case = |serial: &str| fixture.case(&serial.to_lowercase(), &scan(OUTSIDE, serial, "", ""));
    let members = |serial: &str| fixture.manufacturers(&serial.to_lowercase(), &pack_scan(MEMBERS, serial));
    vec![
        case("TAKEN-BACK").gives("unknown", &[NOT_RECORDED]),
        case("RETURNED").gives("unknown", &[NOT_RECORDED]),
        case("RETURNED-RECALLED").gives(BAD, &[NOT_RECORDED, LOT_RECALLED, RECORDED]),
        case("RETURNED-EXPIRED").gives(BAD, &[NOT_RECORDED, "expiry.expired", RECORDED]),
        case("RETURNED-EMPTY").gives(BAD, &["state.exported-pack", RECORDED]),
        case("EXPORTED").gives(BAD, &["state.exported-pack", RECORDED]),
        case("DESTROYED").gives(BAD, &["state.destroyed-pack", RECORDED]),
        case("DESTROYED-EMPTY").gives(BAD, &["state.destroyed-pack", RECORDED]),
        members("TAKEN-BACK").gives(BAD, &["state.destroyed-pack"]),
        members("RETURNED").gives(BAD, &["state.exported-pack"]),
    ]
}

fn lots_and_products(fixture: &Fixture) -> Vec<Value> {
    let lot = |name: &str, n: u32, lot: &str| fixture.case(&format!("lot/{name}"), &scan(n, "", lot, ""));
    let product = |name: &str, n: u32| fixture.case(&format!("product/{name}"), &scan(n, "", "", ""));
    let (lot_only, product_only) = ("identifier.lot-only", "identifier.product-only");
    vec![
        lot("active", OUTSIDE, LOT).gives("warn", &[lot_only, RECORDED]),
        lot("recalled", OUTSIDE, RECALLED_LOT).gives(BAD, &[lot_only, LOT_RECALLED, RECORDED]),
        lot("unrecorded", OUTSIDE, "OTHER").gives("unknown", &[NOT_RECORDED]),
        lot("after-a-takeover", TAKEN, LOT).gives("warn", &[lot_only, RECORDED]),
        lot("absent-after-a-takeover", TAKEN, "OTHER").gives(BAD, &["identifier.absent-lot"]),
        product("active", OUTSIDE).gives("warn", &[product_only, RECORDED]),
        product("recalled", RECALLED).gives(BAD, &[product_only, "state.recalled-product", RECORDED]),
        product("after-a-takeover", TAKEN).gives("warn", &[product_only]),
        fixture.manufacturers("lot-after-a-takeover", &scan(TAKEN, "", "OWN", "")).gives("warn", &[lot_only]),
    ]
}

fn takeover(fixture: &Fixture) -> Vec<Value> {
    let case = |name: &str, scan: String| fixture.case(&format!("takeover/{name}"), &scan);
    let own = fixture.manufacturers("pack-after-a-takeover", &scan(TAKEN, "OWN", "OWN", "290531"));
    vec![
        own.policy("buyer", "online").gives("ok", &[ACTIVE]),
        case("recorded-pack", pack_scan(TAKEN, "ACTIVE")).gives("ok", &[ACTIVE, RECORDED]),
        case("until-the-last-expiry", pack_scan(TAKEN, "NONE")).gives("unknown", &[NOT_RECORDED]),
        case("a-day-later", scan(TAKEN, "NONE", LOT, "280601")).gives(BAD, &[ABSENT]),
        case("forged-serial", scan(TAKEN, "NONE", "OWN", "290531")).gives(BAD, &[ABSENT]),
        case("no-date", scan(TAKEN, "NONE", "", "")).gives("unknown", &[NOT_RECORDED]),
        case("no-date-and-all-expired", scan(TAKEN_LONG_AGO, "NONE", "", "")).gives(BAD, &[ABSENT]),
        case("lot-recalled", scan(TAKEN, "NONE", RECALLED_LOT, "280531")).gives(BAD, &[NOT_RECORDED, LOT_RECALLED]),
    ]
}

fn several_codes(fixture: &Fixture) -> Vec<Value> {
    let with_french = |n: u32, serial: &str| format!("{}{FRENCH_CODE}", scan(n, serial, "", ""));
    let case = |name: &str, n: u32, serial: &str| fixture.case(&format!("two-codes/{name}"), &with_french(n, serial));
    let alias = |name: &str, serial: &str| fixture.case(&format!("alias/{name}"), &format!("8100001{serial}"));
    vec![
        case("both-unrecorded", OUTSIDE, "NONE").gives("unknown", &[NOT_RECORDED]),
        // A recorded product's code next to a member's must not excuse a forged serial.
        case("forged-serial", MEMBERS, "NONE").gives(BAD, &[ABSENT]),
        case("forged-serial-after-a-takeover", TAKEN_LONG_AGO, "NONE").gives(BAD, &[ABSENT]),
        case("forged-serial-and-a-recorded-pack", MEMBERS, "FRENCH")
            .gives(BAD, &["agreement.codes-differ", ACTIVE, RECORDED]),
        alias("recorded", "0000000000123").gives("ok", &[ACTIVE, RECORDED]),
        alias("unrecorded", "0000000000999").gives("unknown", &[NOT_RECORDED]),
    ]
}

/// Builds the cases of QR proofs and old proofs.
fn forms(fixture: &Fixture) -> Vec<Value> {
    let short = |name: &str, scan: String| {
        let proof = QrProof::from_proof(&fixture.prove(&scan)).expect("one pack").to_bytes();
        VectorCase { proof, ..fixture.case(&format!("qr/{name}"), &scan) }
    };
    let stale = fixture.case("stale", &pack_scan(OUTSIDE, "ACTIVE"));
    let stale = VectorCase { now_ms: stale.now_ms + 3_600_000, ..stale };
    vec![
        short("pack", pack_scan(OUTSIDE, "ACTIVE")).gives("ok", &[ACTIVE, RECORDED]),
        short("lot-recalled", scan(OUTSIDE, "NONE", RECALLED_LOT, "")).gives(BAD, &[NOT_RECORDED, LOT_RECALLED]),
        stale.gives("cannot-tell", &["freshness.stale", ACTIVE, RECORDED]),
    ]
}

/// Builds the cases in which a leaf has the wrong type or does not decode.
fn refused(fixture: &Fixture) -> Vec<Value> {
    let paths = fixture.ledger.paths();
    let (product, pack) = (paths.product(&product_code(OUTSIDE)), paths.pack(&pack_id(OUTSIDE, "ACTIVE")));
    let lot = paths.lot(&product_code(OUTSIDE), &lot_number(LOT));
    let of_product = Leaf::RecordedProduct(recorded_product()).to_value();
    let of_lot = Leaf::RecordedLot(stock::lot()).to_value();
    let listing = |count: usize| {
        let restricted = vec![(State::Recalled.into(), lot_number("X")); count];
        Leaf::RecordedProduct(RecordedProduct { restricted, ..recorded_product() }).to_value()
    };
    let mut other_flag = listing(0);
    // The flag is followed by the last expiry (4 bytes) and the count.
    let flag = other_flag.len() - 6;
    other_flag[flag] = 2;
    let (wrong_type, malformed) = ("trust.proof.leaf-type", "trust.proof.leaf");
    let rows = [
        ("lot-for-a-product", product, of_lot.clone(), wrong_type),
        ("product-for-a-lot", lot, of_product.clone(), wrong_type),
        ("lot-for-a-pack", pack, of_lot.clone(), wrong_type),
        ("moved-flag-for-a-lot", lot, Leaf::LotMoved(true).to_value(), wrong_type),
        ("moved-flag-2", lot, vec![0, 19, 2], malformed),
        ("taken-over-flag-2", product, other_flag, malformed),
        ("list-too-long", product, listing(RecordedProduct::MAX_RESTRICTED + 1), malformed),
        ("list-cut", product, of_product[..of_product.len() - 1].to_vec(), malformed),
        ("lot-cut", lot, of_lot[..of_lot.len() - 1].to_vec(), malformed),
    ];
    let mut cases: Vec<Value> = rows
        .map(|(name, path, value, code)| fixture.with_value(&format!("refused/{name}"), path, value).fails(code))
        .into();
    let longest = fixture.with_value("longest-list", product, listing(RecordedProduct::MAX_RESTRICTED));
    cases.push(longest.gives("ok", &[ACTIVE, RECORDED]));
    cases
}

pub(super) fn bundle_cases() -> Vec<Value> {
    let fixture = Fixture::new();
    let scan = pack_scan(OUTSIDE, "ACTIVE");
    let chains = vec![(fixture.ledger.paths().pack(&pack_id(OUTSIDE, "ACTIVE")), recording())];
    let proof = fixture.prove(&scan).to_bytes();
    let bundle = Bundle { proof, product: Some(stock::amoxicillin()), issuer: None, chains };
    // The hospital's information matches its member leaf, but the hospital is no issuer.
    let with_issuer = Bundle { issuer: Some(hospital_info()), ..bundle.clone() };
    let rows = [("no-issuer", bundle, vec![]), ("hospital-as-issuer", with_issuer, vec!["bundle.issuer-refused"])];
    let cases = rows.map(|(name, bundle, refused)| {
        let case = VectorCase { proof: bundle.to_bytes(), ..fixture.case(&format!("bundle/{name}"), &scan) };
        let (json, opened) = case.open_bundle();
        assert_eq!((opened.verdict.overall, opened.verdict.reasons), ("ok", vec![ACTIVE, RECORDED]), "{name}");
        assert_eq!((opened.product.is_some(), opened.issuer, opened.refused), (true, None, refused), "{name}");
        assert_eq!(opened.timeline.map(|timeline| timeline[0].kind), Some(602), "{name}");
        json
    });
    cases.into()
}

/// Builds the case of a bucket, which is refused because recorded serials count as guessable.
pub(super) fn bucket_cases() -> Vec<Value> {
    let fixture = Fixture::new();
    let Fixture { ledger, block, .. } = &fixture;
    let prefix = Prefix::new(&ledger.paths().pack(&pack_id(OUTSIDE, "ACTIVE")), 40);
    let bucket = prove_bucket(&ledger.tree, &product_code(OUTSIDE), prefix, &block.header, &block.certificate);
    let proof = bucket.expect("a bucket").to_bytes();
    let case = VectorCase { proof, ..fixture.case("bucket", &pack_scan(OUTSIDE, "ACTIVE")) };
    vec![case.gives_bucket("cannot-tell", &["trust.bucket.refused"])]
}

/// Builds the cases of typed codes.
pub(super) fn settle_cases() -> Vec<Value> {
    let fixture = Fixture::new();
    let typed = |n: u32, rest: &str| format!("(01){}(21){rest}", gtin(n));
    let rows = [
        ("pack", typed(OUTSIDE, "active"), "ok", RECORDED),
        ("unrecorded", typed(OUTSIDE, "none"), "unknown", NOT_RECORDED),
        ("lot-recalled", typed(OUTSIDE, &format!("none(10){RECALLED_LOT}")), BAD, LOT_RECALLED),
        ("expired", typed(OUTSIDE, "none(17)251231"), BAD, "expiry.expired-on-pack"),
        ("absent-after-a-takeover", typed(TAKEN, "none(17)290531"), "cannot-tell", "identifier.typed"),
    ];
    let cases = rows.map(|(name, scan, overall, reason)| {
        let codes = scan_codes(&scan);
        let texts: Vec<&str> = codes.iter().map(String::as_str).collect();
        let proof = fixture.ledger.prove(&fixture.block, &texts).to_bytes();
        let name = format!("recorded/typed/{name}");
        let (json, verdict, _) = VectorCase::new(&name, &fixture.anchor, &scan, proof, now(&fixture.block)).settle();
        assert!(verdict.overall == overall && verdict.reasons.contains(&reason), "{name}: {verdict:?}");
        json
    });
    cases.into()
}

struct Fixture {
    ledger: Ledger,
    anchor: Anchor,
    block: CertifiedHeader,
}

impl Fixture {
    fn new() -> Self {
        let mut ledger = Ledger::new("recorded", TestValidators::new("recorded", &[1]));
        let anchor = ledger.anchor();
        let hospital = Member { state: 1, roles: 8, newest_key: KeyNumber(1), info_hash: hospital_info().hash() };
        ledger.put(ledger.paths().member(HOSPITAL), &Leaf::Member(hospital));
        add_products(&mut ledger);
        add_packs(&mut ledger);
        add_cancelled_packs(&mut ledger);
        add_other_codes(&mut ledger);
        let block = ledger.seal(60_000);
        Self { ledger, anchor, block }
    }

    fn prove(&self, scan: &str) -> Proof {
        self.ledger.prove(&self.block, &[scan])
    }

    fn case(&self, name: &str, scan: &str) -> VectorCase {
        let proof = self.prove(scan).to_bytes();
        VectorCase::new(&format!("recorded/{name}"), &self.anchor, scan, proof, now(&self.block))
    }

    /// Builds a case about a lot that a member released.
    fn manufacturers(&self, name: &str, scan: &str) -> VectorCase {
        VectorCase { name: format!("manufacturer/{name}"), ..self.case(name, scan) }
    }

    /// Builds a case about an active pack, one of whose leaves is replaced by `value`.
    fn with_value(&self, name: &str, path: Path, value: Vec<u8>) -> VectorCase {
        let scan = pack_scan(OUTSIDE, "ACTIVE");
        let keys = scan_keys(&parse_unambiguous(&scan));
        let required = required_paths(&self.ledger.paths(), &self.ledger.tree, std::slice::from_ref(&keys));
        let required: Vec<Path> = required.expect("consistent leaves").into_iter().collect();
        let mut ledger = self.ledger.clone();
        ledger.put_value(path, value);
        let block = ledger.seal(1_000);
        let state = ledger.tree.prove(&required).expect("few paths");
        let proof = Proof::new(keys, Vec::new(), block.header.clone(), block.certificate.clone(), state);
        VectorCase { proof: proof.expect("a proof").to_bytes(), now_ms: now(&block), ..self.case(name, &scan) }
    }
}

fn add_products(ledger: &mut Ledger) {
    ledger.add_product(MEMBERS);
    let outside = recorded_product();
    let owned = Product { issuer: stock::MANUFACTURER, ..outside.product.clone() };
    let taken = RecordedProduct { product: owned, is_taken_over: true, ..outside.clone() };
    let long_ago = RecordedProduct { last_expiry: stock::day(PAST), ..taken.clone() };
    let recalled = Product { state: State::Recalled.into(), ..outside.product.clone() };
    let recalled = RecordedProduct { product: recalled, ..outside.clone() };
    for (n, leaf) in [(OUTSIDE, outside), (TAKEN, taken), (TAKEN_LONG_AGO, long_ago), (RECALLED, recalled)] {
        ledger.put(ledger.paths().product(&product_code(n)), &Leaf::RecordedProduct(leaf));
    }
    for n in [OUTSIDE, TAKEN, RECALLED] {
        record_lot(ledger, &product_code(n), LOT, State::Active, EXPIRY);
        record_lot(ledger, &product_code(n), RECALLED_LOT, State::Recalled, EXPIRY);
    }
    record_lot(ledger, &product_code(OUTSIDE), "OLD", State::Active, PAST);
    ledger.put_lot(TAKEN, leaf::Lot { lot: lot_number("OWN"), expiry: stock::day((2029, 5, 31)), ..stock::lot() });
}

fn add_packs(ledger: &mut Ledger) {
    for (n, serial, lot) in [
        (OUTSIDE, "ACTIVE", LOT),
        (OUTSIDE, "0000000000123", LOT),
        (OUTSIDE, "BAD", RECALLED_LOT),
        (OUTSIDE, "OLD", "OLD"),
        (TAKEN, "ACTIVE", LOT),
        (TAKEN, "OWN", "OWN"),
        (RECALLED, "ACTIVE", LOT),
    ] {
        ledger.put_pack(n, serial, pack(ledger, &product_code(n), lot));
    }
    ledger.add_pack_in(OUTSIDE, "DISPENSED", State::Dispensed);
    ledger.put_unit(1, 1, stock::unit(1, UnitLocation::Holder(stock::commitment(HOSPITAL))));
    let packed = Pack { place: PackLocation::Inside(parent(1, 1)), ..stock::pack(ledger, OUTSIDE, HOSPITAL) };
    ledger.put_pack(OUTSIDE, "PACKED", packed);
}

fn add_cancelled_packs(ledger: &mut Ledger) {
    let undo = Some(PriorState::Undo { state: State::Active.into(), quantity: 30, place: sha256(b"place") });
    for (n, serial, lot, state, quantity_left, events, prior) in [
        (OUTSIDE, "TAKEN-BACK", LOT, State::Destroyed, 0, 2, None),
        (MEMBERS, "TAKEN-BACK", LOT, State::Destroyed, 0, 2, None),
        (OUTSIDE, "DESTROYED", LOT, State::Destroyed, 30, 2, None),
        (OUTSIDE, "DESTROYED-EMPTY", LOT, State::Destroyed, 0, 3, None),
        (OUTSIDE, "RETURNED", LOT, State::Exported, 30, 2, None),
        (MEMBERS, "RETURNED", LOT, State::Exported, 30, 2, None),
        (OUTSIDE, "RETURNED-RECALLED", RECALLED_LOT, State::Exported, 30, 2, None),
        (OUTSIDE, "RETURNED-EXPIRED", "OLD", State::Exported, 30, 2, None),
        (OUTSIDE, "RETURNED-EMPTY", LOT, State::Exported, 0, 3, None),
        (OUTSIDE, "EXPORTED", LOT, State::Exported, 30, 2, undo),
    ] {
        let active = pack(ledger, &product_code(n), lot);
        ledger.put_pack(n, serial, Pack { state: state.into(), quantity_left, events, prior, ..active });
    }
}

/// Adds a Chinese alias of [`OUTSIDE`], and a recorded French product with one pack.
fn add_other_codes(ledger: &mut Ledger) {
    let china = ProductCode::new(ProductCodeScheme::China, "8100001").expect("a code");
    ledger.put(ledger.paths().product(&china), &Leaf::ProductAlias(product_code(OUTSIDE)));
    let product = ProductCode::new(ProductCodeScheme::National, "FR3400930000001").expect("a code");
    ledger.put(ledger.paths().product(&product), &Leaf::RecordedProduct(recorded_product()));
    record_lot(ledger, &product, LOT, State::Active, EXPIRY);
    let leaf = Leaf::Pack(pack(ledger, &product, LOT));
    ledger.put(ledger.paths().pack(&PackId { product, serial: Serial::new("FRENCH").expect("a serial") }), &leaf);
}

/// Returns a recorded product that lists a lot in an unknown state and [`RECALLED_LOT`].
fn recorded_product() -> RecordedProduct {
    let info_hash = stock::amoxicillin().hash();
    RecordedProduct {
        product: Product { issuer: HOSPITAL, info_hash, random_serials: false, ..stock::product() },
        is_taken_over: false,
        last_expiry: stock::day(EXPIRY),
        restricted: vec![(StateCode(200), lot_number("NEWER")), (State::Recalled.into(), lot_number(RECALLED_LOT))],
    }
}

fn record_lot(ledger: &mut Ledger, product: &ProductCode, lot: &str, state: State, expiry: (u32, u32, u32)) {
    let (state, expiry, lot) = (state.into(), stock::day(expiry), lot_number(lot));
    let leaf = leaf::Lot { state, expiry, lot, issuer: HOSPITAL, issuer_role: MemberRole(4), ..stock::lot() };
    ledger.put(ledger.paths().lot(product, &leaf.lot), &Leaf::RecordedLot(leaf));
}

/// Returns an active pack whose only event is [`recording`].
fn pack(ledger: &Ledger, product: &ProductCode, lot: &str) -> Pack {
    let (lot, head) = (ledger.paths().lot_ref(product, &lot_number(lot)), recording().replay());
    Pack { lot, events: head.events, custody: head.hash, ..stock::pack(ledger, OUTSIDE, HOSPITAL) }
}

fn recording() -> CustodyChain {
    let (day, envelope) = (stock::day((2026, 1, 3)), sha256(b"pack-record"));
    CustodyChain(vec![CustodyStep::Own(LogEntry { kind: EventKind(602), day, role: MemberRole(4), envelope })])
}

fn hospital_info() -> MemberInfo {
    let text = str::to_string;
    MemberInfo {
        name_zh: text("示例医院"),
        name_en: text("Example Hospital"),
        gln: text("9520123456788"),
        domains: vec![],
    }
}

/// Returns the scan of product `n`, leaving out the elements that are empty.
fn scan(n: u32, serial: &str, lot: &str, expiry: &str) -> String {
    let elements = [("17", expiry), ("10", lot), ("21", serial)].into_iter().filter(|(_, value)| !value.is_empty());
    let mut text = format!("]d201{}", gtin(n));
    for (ai, value) in elements {
        let separator = if ai == "21" && !lot.is_empty() { "\u{1d}" } else { "" };
        text.extend([separator, ai, value]);
    }
    text
}

fn lot_number(text: &str) -> identity::Lot {
    identity::Lot::new(text).expect("a lot")
}

fn now(block: &CertifiedHeader) -> u64 {
    block.header.time().0 + 1_000
}
