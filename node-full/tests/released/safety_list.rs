//! Activates the safety list on a released pharmacy's data.

use super::{
    api::ApiClient,
    data::{ReleaseFixture, expected_verdicts, query},
    pharmacy::{WITH_PRESCRIPTIONS, activate},
};
use crate::testnet::wait_until;
use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_basics::{clock::Clock, folder::DataFolder};
use medproof_core::{
    anchor::Anchor,
    client::Client,
    coverage::ItemLabel,
    encoding::Message,
    identity::ProductCode,
    leaf::{Leaf, SafetySlice},
    safety::SafetyList,
};
use medproof_ledger::{index::LedgerIndex, node::store_key};
use medproof_store::{Store, StoreOptions};
use medproof_tests::{calendar, suites};
use serde_json::{Value, json};
use std::{fs, path::Path, process::Command};

#[test]
fn a_whole_product_notice_reaches_an_unknown_batch_after_a_kill_during_the_sweep() {
    let Some(release) = suites::find(WITH_PRESCRIPTIONS) else { return };
    // On a stalled machine, the sweep can finish before the kill.
    let mut attempts = (0..3).map(|_| ReleaseFixture::unpack(release.clone()));
    let fixture = attempts.find(activate_and_kill).expect("a kill during the sweep");
    fs::remove_file(fixture.data().join("run.json")).unwrap();
    let node = fixture.run();
    let api = ApiClient::new(&fixture);
    let check = |gtin, lot| {
        let list = download(&api, "all");
        let check = list.check(&ProductCode::from_gtin14(gtin).unwrap(), &ItemLabel::of_lot(lot), list.as_of().time);
        let mut entries = SafetySlice::all().flat_map(|slice| list.entries(slice));
        check.gap.is_none().then(|| (!check.matches.is_empty(), entries.any(|entry| !entry.key.is_report())))
    };
    wait_until("the list has the notice and the year's orders", || {
        check("09504000059101", "UNSEEN") == Some((true, true))
    });
    assert_eq!(["m5", "M6"].map(|lot| check("09504000059118", lot)), [Some((true, true)), Some((false, true))]);
    // Released verifiers read only single proofs, which must say what they said before.
    fixture.assert_verdicts();
    assert_released_verifier_agrees(&fixture, &api, &release);
    node.stop();
    fixture.assert_fsck_clean();
}

/// Activates the safety list and kills the node after the sweep's first step. Returns true if the directory was still sweeping.
fn activate_and_kill(fixture: &ReleaseFixture) -> bool {
    let node = fixture.upgrade_and_run();
    let api = ApiClient::with_token(fixture, &["--staff", "goods-in"]);
    add_lots(&api);
    activate(fixture, "5");
    wait_until("the sweep has begun", || {
        download(&api, "").directory().is_some_and(|it| it.sweep.is_none_or(|from| *from.as_bytes() != [0; 32]))
    });
    drop(node);
    // Read a copy, so that the node has to recover from the kill by itself.
    let copy = fixture.file("killed");
    assert!(Command::new("cp").arg("-R").arg(fixture.data()).arg(&copy).status().unwrap().success());
    let key = store_key(&DataFolder::new(fixture.data())).unwrap();
    let store = Store::open(&DataFolder::new(copy).store(), &key, &StoreOptions::default()).unwrap();
    let view = store.view();
    let index = LedgerIndex::new(&view);
    let leaf = index.leaf(&index.paths().safety_directory()).unwrap();
    let Some(Leaf::SafetyDirectory(directory)) = leaf else { panic!("the kill lost the activation") };
    directory.sweep.is_some()
}

/// Adds enough lots for a sweep of three steps.
fn add_lots(api: &ApiClient) {
    for delivery in 0..20 {
        let line = |number| {
            let lot = format!("W{delivery:02}{number:02}");
            json!({ "code": "09504000059118", "lot": lot, "expiry": calendar::expiry_date(), "quantity": 1 })
        };
        api.post(
            "/v1/goods-in",
            &format!("lots-{delivery}"),
            &json!({ "lines": Value::from_iter((0..100).map(line)) }),
        );
    }
}

fn download(api: &ApiClient, slices: &str) -> SafetyList {
    let mut client = Client::new(Anchor::from_bytes(&api.get_bytes("/v1/anchor")).unwrap());
    client.verify_safety_list(&api.get_bytes(&format!("/v1/safety?slices={slices}")), client.newest().time()).unwrap()
}

/// Has the release's own Python verifier judge the node's proofs. It must agree with today's.
fn assert_released_verifier_agrees(fixture: &ReleaseFixture, api: &ApiClient, release: &Path) {
    let anchor = STANDARD.encode(api.get_bytes("/v1/anchor"));
    let case = |(scan, purpose, _): (String, String, String)| {
        let code: String = form_urlencoded::byte_serialize(scan.as_bytes()).collect();
        json!({
            "anchor": anchor, "have": null, "updates": [], "scan": scan,
            "proof": STANDARD.encode(api.get_bytes(&format!("/v1/proofs?code={code}"))),
            "policy": { "mode": "online", "purpose": purpose },
            "now_ms": Clock::wall().now().0,
            "overall": query(fixture, &scan, &purpose).split(' ').next(),
        })
    };
    let file = fixture.file("cases.json");
    fs::write(&file, Value::from_iter(expected_verdicts(release).into_iter().map(case)).to_string()).unwrap();
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/conformance/released_verifier.py");
    // The check names a Python that has the package `cryptography`.
    let python = std::env::var_os("MEDPROOF_PYTHON").unwrap_or("python3".into());
    let output = Command::new(python).arg("-B").arg(script).args(["ebfe16b", &file]).output().unwrap();
    assert!(output.status.success(), "{output:?}");
}
