//! Proofs of absence, both honest and forged.

use crate::client_support::{
    ChainFixture, assert_refused, assert_verdict,
    parts::{QrParts, StateProofParts, TerminalNodeContent},
    policy, prove_paths, qr, shapes, verify_scan,
};
use medproof_core::{
    encoding::Message,
    proof::{Proof, QrProof},
    state::{Path, ValueHash},
    verdict::{IdentifierStatus, ItemLevel, Overall, Purpose},
};
use medproof_tests::{
    ledger::Ledger,
    report::ran,
    rng::Rng,
    stock::{LOT, gtin, pack_id, pack_scan, product_code, sscc, unit_scan},
};

const FORGED: &str = "trust.state.forged";

#[test]
fn absence_is_proved_for_each_level_in_both_forms() {
    let scene = shapes::scene();
    let cases = [
        ("absent pack", IdentifierStatus::Absent(ItemLevel::Pack)),
        ("absent pack, product alias", IdentifierStatus::Absent(ItemLevel::Pack)),
        ("absent pack, two codes", IdentifierStatus::Absent(ItemLevel::Pack)),
        ("unknown product", IdentifierStatus::UnknownProduct),
        ("absent lot", IdentifierStatus::Absent(ItemLevel::Lot)),
        ("absent unit", IdentifierStatus::Absent(ItemLevel::Unit)),
    ];
    for (name, identifier) in cases {
        let shape = shapes::shapes().into_iter().find(|shape| shape.name == name).expect("a shape of that name");
        let proof = scene.prove(&shape.scan);
        for bytes in [proof.to_bytes(), qr(&proof)] {
            for purpose in Purpose::ALL {
                let verdict = verify_scan(&mut scene.client(), &shape.scan, &bytes, scene.now(), &policy(purpose));
                assert_eq!(verdict.identifier, identifier);
                let reasons: Vec<&str> =
                    verdict.reasons.iter().copied().filter(|code| *code != "state.not-dispensed").collect();
                assert_eq!((verdict.overall, reasons.as_slice()), (shape.overall, shape.reasons));
            }
        }
    }
    ran("client: absence proved", cases.len() * 8);
}

/// Builds a proof of `paths` for the scan `text`, and forges its last terminal node so that the leaf there looks
/// absent.
fn forge_absence_proof(scene: &ChainFixture, text: &str, paths: &[Path]) -> Proof {
    let honest = scene.prove_paths(text, paths);
    let mut parts = StateProofParts::from_proof(honest.state());
    parts.forge_last();
    let (header, certificate) = (honest.header().clone(), honest.certificate().clone());
    Proof::new(honest.keys().to_vec(), Vec::new(), header, certificate, parts.to_proof()).expect("sorted keys")
}

/// Asserts that a forged absence proof is rejected in both its full and its QR form, and leaves the client unchanged.
fn assert_forgery_rejected(scene: &ChainFixture, text: &str, paths: &[Path]) {
    let proof = forge_absence_proof(scene, text, paths);
    let client = scene.warm_client();
    let short = QrProof::from_proof(&proof).expect("what a careless verifier would ask");
    for bytes in [proof.to_bytes(), short.to_bytes()] {
        let mut verifier = client.clone();
        assert_refused(&verify_scan(&mut verifier, text, &bytes, scene.now(), &policy(Purpose::Dispenser)), FORGED);
        assert_eq!(verifier.to_bytes(), client.to_bytes());
    }
}

/// Builds a chain with `count` random packs, 250 more products and 250 pallets. Also returns the packs' serials.
fn populated_scene(count: usize) -> (ChainFixture, Vec<String>) {
    let mut rng = Rng(9);
    let serials: Vec<String> = (0..count).map(|_| rng.serial()).collect();
    let scene = ChainFixture::new(|ledger: &mut Ledger| {
        ledger.add_product(1);
        serials.iter().for_each(|serial| ledger.add_pack(1, serial));
        (0..250).for_each(|n| ledger.add_product(100 + n));
        (0..250).for_each(|n| ledger.add_pallet(1, n, &[]));
    });
    (scene, serials)
}

#[test]
fn absence_forged_for_1000_packs_is_refused() {
    let (scene, serials) = populated_scene(1_000);
    let paths = scene.ledger.paths();
    for serial in &serials {
        let queried = [paths.product(&product_code(1)), paths.pack(&pack_id(1, serial))];
        assert_forgery_rejected(&scene, &pack_scan(1, serial), &queried);
    }
    println!("client\tforged absence refused, packs\t{0} of {0}", serials.len());
    ran("client: forged absence of packs, two forms", 2 * serials.len());
}

#[test]
fn absence_forged_for_products_lots_and_units_is_refused() {
    let (scene, _) = populated_scene(100);
    let paths = scene.ledger.paths();
    for n in 0..250 {
        let product = paths.product(&product_code(100 + n));
        assert_forgery_rejected(&scene, &format!("]d201{}", gtin(100 + n)), &[product]);
        let lot = paths.lot(&product_code(100 + n), &medproof_tests::stock::lot().lot);
        assert_forgery_rejected(&scene, &format!("]d201{}10{LOT}", gtin(100 + n)), &[product, lot]);
        assert_forgery_rejected(&scene, &unit_scan(u64::from(n)), &[paths.unit_head(sscc(u64::from(n)))]);
    }
    ran("client: forged absence of products, lots and units, two forms", 1_500);
}

/// Tries to make a registered pack look absent by replacing its leaf, or by presenting the proof for another pack.
#[test]
fn an_absent_answer_for_a_registered_pack_is_never_accepted() {
    let scene = shapes::scene();
    let text = pack_scan(1, "LOOSE");
    let paths = scene.ledger.paths();
    let (product, own) = (paths.product(&product_code(1)), paths.pack(&pack_id(1, "LOOSE")));
    let honest = scene.prove_paths(&text, &[product, own]);
    let parts = StateProofParts::from_proof(honest.state());
    let at = parts.ends.iter().position(|end| end.path == own).expect("the pack's end");
    let with = |change: &dyn Fn(&mut StateProofParts)| {
        let mut changed = parts.clone();
        change(&mut changed);
        let (header, certificate) = (honest.header().clone(), honest.certificate().clone());
        let proof = Proof::new(honest.keys().to_vec(), Vec::new(), header, certificate, changed.to_proof());
        scene.verify_scan(&text, &proof.expect("sorted keys").to_bytes())
    };
    let neighbour = |byte: usize| {
        let mut path = *own.as_bytes();
        path[byte] ^= 1;
        Path::new(path)
    };
    let TerminalNodeContent::Leaf(value) = parts.ends[at].content.clone() else { panic!("the pack is present") };
    let hash = *ValueHash::of(&value).as_bytes();
    // Replace the leaf with an empty terminal node, then with only its hash, then move it to another path. (In a real
    // tree, an empty terminal node is never the sibling of a leaf.)
    assert_refused(&with(&|parts| parts.ends[at].content = TerminalNodeContent::Nothing), FORGED);
    assert_refused(&with(&|parts| parts.ends[at].content = TerminalNodeContent::Other(hash)), "trust.proof.incomplete");
    for byte in [8, 31] {
        let other = |parts: &mut StateProofParts| {
            parts.ends[at].path = neighbour(byte);
            parts.ends[at].content = TerminalNodeContent::Other(hash);
        };
        assert_refused(&with(&other), "trust.state.root");
        let leaf = |parts: &mut StateProofParts| parts.ends[at].path = neighbour(byte);
        assert_refused(&with(&leaf), "trust.state.root");
    }
    // A valid proof of a neighbour's absence, presented under this pack's key.
    let neighbour_proof = prove_paths(&scene.ledger.tree, &scene.block, &text, &[product, neighbour(8)]);
    assert_refused(&scene.verify_scan(&text, &neighbour_proof.to_bytes()), "trust.proof.incomplete");
    let absent = scene.prove(&pack_scan(1, "NONE"));
    assert_refused(&scene.verify_scan(&text, &absent.to_bytes()), "trust.proof.other-scan");
    // A QR proof in which the pack's leaf value has been emptied, to claim that the pack is absent.
    let whole = scene.prove(&text);
    let mut short = QrParts::from_bytes(&qr(&whole));
    short.answers.truncate(2);
    short.answers[1].clear();
    let verdict = scene.verify_scan(&text, &short.to_bytes());
    assert_refused(&verdict, "trust.message.value");
    ran("client: absent answers for a registered pack", 9);
}

/// An absence proof from before the pack's registration is still valid. The verdict notes that the proof uses an older
/// header.
#[test]
fn absence_before_registration_is_flagged_as_older_header() {
    let mut scene = ChainFixture::new(|ledger| ledger.add_product(1));
    let text = pack_scan(1, "LATE");
    let before = scene.prove(&text).to_bytes();
    scene.ledger.add_pack(1, "LATE");
    scene.block = scene.ledger.seal(1_000);
    let mut client = scene.warm_client();
    let verdict = verify_scan(&mut client, &text, &before, scene.now(), &policy(Purpose::Buyer));
    let reasons = ["trust.older-header", "identifier.absent-pack"];
    assert_verdict(&verdict, Overall::DoNotUse, &reasons);
    let after = scene.prove(&text).to_bytes();
    assert_verdict(
        &verify_scan(&mut client, &text, &after, scene.now(), &policy(Purpose::Buyer)),
        Overall::Ok,
        &["state.active"],
    );
    ran("client: absence before registration", 2);
}
