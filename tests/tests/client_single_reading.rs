//! Verdicts for a scan that has several possible interpretations, when the proof, bucket or bundle covers only one of
//! them. Saved proofs cover only the literal interpretation.

use crate::client_support::{ChainFixture, policy};
use medproof_core::{
    bundle::Bundle,
    encoding::Message,
    prove::prove_bucket,
    scan::{ParseMode, parse},
    state::Prefix,
    verdict::{Purpose, Verdict},
};
use medproof_tests::stock::{gtin, pack_id, product_code};

/// Returns the verdicts from a proof, a bucket and a bundle for one pack.
fn verdicts(scene: &ChainFixture, scan: &str, serial: &str) -> [Verdict; 3] {
    let proof = scene.prove(&format!("]d201{}21{serial}", gtin(1))).to_bytes();
    let prefix = Prefix::new(&scene.ledger.paths().pack(&pack_id(1, serial)), 40);
    let (header, certificate) = (&scene.block.header, &scene.block.certificate);
    let bucket = prove_bucket(&scene.ledger.tree, &product_code(1), prefix, header, certificate).expect("a bucket");
    let bundle = Bundle { proof: proof.clone(), product: None, issuer: None, chains: Vec::new() };
    let (scan, policy) = (parse(scan, ParseMode::Tolerant), policy(Purpose::Dispenser));
    [
        scene.client().verify(&scan, &proof, scene.now(), &policy),
        scene.client().verify_bucket(&scan, &bucket.to_bytes(), scene.now(), &policy),
        scene.client().verify_bundle(&scan, &bundle.to_bytes(), scene.now(), &policy).verdict,
    ]
}

#[test]
fn single_reading_never_condemns_an_ambiguous_or_typed_scan() {
    let scene = ChainFixture::new(|ledger| {
        ledger.add_product(1);
        ["KZ47UM", "4711"].iter().for_each(|serial| ledger.add_pack(1, serial));
    });
    let keyboard = |serial: &str| format!("01{}21{serial}\u{1d}", gtin(1));
    let typed = |serial: &str| format!("(01){}(21){serial}", gtin(1));
    for (scan, serial, reason) in [
        (keyboard("KZ47UM"), "KZ47UM", "state.active"),
        (keyboard("KY47UM"), "KY47UM", "identifier.scan.ambiguous"),
        // The proof is for the registered pack, which matches only another interpretation of the scan (Y and Z
        // swapped).
        (keyboard("KY47UM"), "KZ47UM", "identifier.scan.ambiguous"),
        (typed("4711"), "4711", "state.active"),
        (format!("]d201{}214712", gtin(1)), "4712", "identifier.absent-pack"),
    ] {
        for verdict in verdicts(&scene, &scan, serial) {
            assert_eq!(verdict.reasons, [reason], "{scan}");
        }
    }
    let [_, bucket, bundle] = verdicts(&scene, &typed("4712"), "4712");
    assert_eq!([bucket.reasons, bundle.reasons], [["identifier.typed"], ["identifier.typed"]]);
}
