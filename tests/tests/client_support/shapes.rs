//! One ledger and a list of example scans. Together they cover every combination ("shape") of leaves that a scan can
//! require.

use super::ChainFixture;
use medproof_core::{
    header::UnixMillis,
    identity::{self, MemberId, PackId, ProductCode, ProductCodeScheme, Serial},
    keys::KeyNumber,
    leaf::{Leaf, MemberKeyLeaf, Pack, PackLocation, RetiredPack, State, UnitLocation},
    state::Path,
    verdict::Overall,
};
use medproof_tests::{
    ledger::{GENESIS_MS, Ledger, public_key, signing_key},
    rng::Rng,
    stock::{
        LOT, MANUFACTURER, commitment, gtin, pack, pack_id, pack_scan, parent, product_code, sscc, unit, unit_scan,
    },
};

/// An example scan and the verdict that a dispenser gets for it from an honest node.
pub(crate) struct ExampleScan {
    pub(crate) name: &'static str,
    pub(crate) scan: String,
    pub(crate) overall: Overall,
    pub(crate) reasons: &'static [&'static str],
}

/// The number of the test product whose code is an alias of product 1.
pub(crate) const ALIAS: u32 = 101;

/// Returns the Spanish code that is another alias of product 1.
pub(crate) fn spanish_code() -> ProductCode {
    ProductCode::new(ProductCodeScheme::National, "ES7654321").expect("a national code")
}

/// Returns the scan of a pack of product 1 that also carries a Spanish code.
pub(crate) fn two_code_scan(serial: &str, code: &str) -> String {
    format!("]d201{}21{serial}\u{1d}712{code}", gtin(1))
}

/// Builds the ledger with the leaves for all example scans, and some unrelated leaves.
pub(crate) fn scene() -> ChainFixture {
    ChainFixture::new(fill)
}

/// Adds the leaves of [`scene`].
pub(crate) fn fill(ledger: &mut Ledger) {
    ledger.add_product(1);
    ledger.add_product(2);
    let mut rng = Rng(1);
    (0..60).for_each(|_| ledger.add_pack(1, &rng.serial()));
    (0..20).for_each(|_| ledger.add_pack(2, &rng.serial()));
    (900..920).for_each(|n| ledger.put_unit(n, 1, unit(0, UnitLocation::Holder(commitment(MANUFACTURER)))));
    ledger.add_pack(1, "LOOSE");
    put_aliases(ledger);
    (1..=4).for_each(|depth| ledger.add_nested(1, &format!("DEEP{depth}"), 100 * depth, depth));
    put_dissolved(ledger);
    put_retired(ledger);
    let other_key = Pack { registering_key: KeyNumber(2), ..pack(ledger, 1, MANUFACTURER) };
    put_key(ledger, 2);
    ledger.put_pack(1, "KEY2", other_key);
}

fn put_aliases(ledger: &mut Ledger) {
    for code in [product_code(ALIAS), spanish_code()] {
        let path = ledger.paths().product(&code);
        ledger.put(path, &Leaf::ProductAlias(product_code(1)));
    }
    ledger.add_pack(1, "VIA");
    ledger.add_pack(1, "OTHER");
    ledger.add_pack(1, "NAT");
    let other = PackId { product: product_code(ALIAS), serial: Serial::new("X-OTHER").expect("a serial") };
    let national = PackId { product: spanish_code(), serial: Serial::new("NAT").expect("a serial") };
    for (alias, serial) in [(other, "OTHER"), (national, "NAT")] {
        let path = ledger.paths().pack(&alias);
        ledger.put(path, &Leaf::PackAlias(pack_id(1, serial)));
    }
}

/// Adds an unpacked case, a case on an unpacked pallet, and four nested units. The outermost of the four is unpacked.
fn put_dissolved(ledger: &mut Ledger) {
    let holder = commitment(MemberId(3));
    for (first, depth) in [(500, 1), (600, 2), (700, 4)] {
        ledger.add_nested(1, &format!("DIS{depth}"), first, depth);
        ledger.put_unit(first + depth - 1, 1, unit(1, UnitLocation::Dissolved(holder)));
    }
    ledger.put_unit(500, 2, unit(0, UnitLocation::Holder(holder)));
}

fn put_retired(ledger: &mut Ledger) {
    let Pack { lot, events, custody, .. } = pack(ledger, 1, MANUFACTURER);
    let leaf = RetiredPack { state: State::Active.into(), lot, holder: commitment(MANUFACTURER), events, custody };
    let path = ledger.paths().pack(&pack_id(1, "RETIRED"));
    ledger.put(path, &Leaf::RetiredPack(leaf));
}

/// Registers the manufacturer's key `number`.
pub(crate) fn put_key(ledger: &mut Ledger, number: u16) {
    let key = public_key(&signing_key(&format!("member/2/{number}")));
    let leaf = MemberKeyLeaf { key, valid_from: UnixMillis(GENESIS_MS), revoked_at: None, compromised_since: None };
    let path = ledger.paths().key(MANUFACTURER, KeyNumber(number));
    ledger.put(path, &Leaf::Key(leaf));
}

/// Registers a pack of product 1 inside generation 1 of unit `n`.
pub(crate) fn put_inside(ledger: &mut Ledger, serial: &str, n: u64) {
    let leaf = Pack { place: PackLocation::Inside(parent(n, 1)), ..pack(ledger, 1, MANUFACTURER) };
    ledger.put_pack(1, serial, leaf);
}

/// Returns all example scans for the ledger that [`scene`] builds.
pub(crate) fn shapes() -> Vec<ExampleScan> {
    use Overall::{DoNotUse, Ok, Unknown, Warn};
    const UNIT: &[&str] = &["identifier.unit-only"];
    const ACTIVE: &[&str] = &["state.active"];
    const NO_PACK: &[&str] = &["identifier.absent-pack"];
    const LOT_ONLY: &[&str] = &["identifier.lot-only"];
    const PRODUCT_ONLY: &[&str] = &["identifier.product-only"];
    let shape = |name, scan, overall, reasons| ExampleScan { name, scan, overall, reasons };
    let lot_scan = |product, lot| format!("]d201{}10{lot}", gtin(product));
    let product_scan = |product| format!("]d201{}", gtin(product));
    vec![
        shape("loose pack", pack_scan(1, "LOOSE"), Ok, ACTIVE),
        shape("product alias", pack_scan(ALIAS, "VIA"), Ok, ACTIVE),
        shape("pack alias", pack_scan(ALIAS, "X-OTHER"), Ok, ACTIVE),
        shape("second code", two_code_scan("VIA", "7654321"), Ok, ACTIVE),
        shape("second code with pack alias", two_code_scan("NAT", "7654321"), Ok, ACTIVE),
        shape("second code unknown", two_code_scan("LOOSE", "1234567"), Ok, ACTIVE),
        shape("other registering key", pack_scan(1, "KEY2"), Ok, ACTIVE),
        shape("one unit deep", pack_scan(1, "DEEP1"), Ok, ACTIVE),
        shape("two units deep", pack_scan(1, "DEEP2"), Ok, ACTIVE),
        shape("three units deep", pack_scan(1, "DEEP3"), Ok, ACTIVE),
        shape("four units deep", pack_scan(1, "DEEP4"), Ok, ACTIVE),
        shape("dissolved generation", pack_scan(1, "DIS1"), Ok, ACTIVE),
        shape("below a dissolved generation", pack_scan(1, "DIS2"), Ok, ACTIVE),
        shape("four deep, top dissolved", pack_scan(1, "DIS4"), Ok, ACTIVE),
        shape("retired pack", pack_scan(1, "RETIRED"), DoNotUse, &["state.retired-pack", "state.active"]),
        shape("absent pack", pack_scan(1, "NONE"), DoNotUse, NO_PACK),
        shape("absent pack, product alias", pack_scan(ALIAS, "NONE"), DoNotUse, NO_PACK),
        shape("absent pack, two codes", two_code_scan("NONE", "7654321"), DoNotUse, NO_PACK),
        shape("unknown product", pack_scan(77, "NONE"), Unknown, &["identifier.unknown-product"]),
        shape("lot", lot_scan(1, LOT), Warn, LOT_ONLY),
        shape("lot, product alias", lot_scan(ALIAS, LOT), Warn, LOT_ONLY),
        shape("absent lot", lot_scan(1, "NO-LOT"), DoNotUse, &["identifier.absent-lot"]),
        shape("product", product_scan(1), Warn, PRODUCT_ONLY),
        shape("product alias alone", product_scan(ALIAS), Warn, PRODUCT_ONLY),
        shape("unit", unit_scan(100), Warn, UNIT),
        shape("unit in a unit", unit_scan(200), Warn, UNIT),
        shape("unit three below the top", unit_scan(400), Warn, UNIT),
        shape("unit under a dissolved one", unit_scan(600), Warn, UNIT),
        shape("dissolved unit", unit_scan(601), Warn, &["identifier.unit-only", "state.dissolved-unit"]),
        shape("absent unit", unit_scan(999), DoNotUse, &["identifier.absent-unit"]),
    ]
}

/// Returns paths of existing leaves, most of which are unrelated to any one scan.
pub(crate) fn present_paths(scene: &ChainFixture) -> Vec<Path> {
    let mut all: Vec<Path> = shapes().iter().flat_map(|shape| scene.required(&shape.scan)).collect();
    let paths = scene.ledger.paths();
    all.push(paths.product(&product_code(2)));
    all.push(paths.lot(&product_code(2), &identity::Lot::new(LOT).expect("a lot")));
    all.extend((900..920).map(|n| paths.unit_head(sscc(n))));
    all.extend((1..=5).map(|n| paths.member(MemberId(n))));
    all.push(paths.parameters());
    all.sort_unstable();
    all.dedup();
    all.retain(|path| scene.ledger.tree.get(path).is_some());
    all
}
