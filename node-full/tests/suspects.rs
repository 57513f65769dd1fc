//! Tests that suspect packs raise alerts, and that a suspicion reaches the regulator and the issuer.

use crate::{
    capture::{document, object},
    cli_fixture::CliFixture,
    supply_chain::{
        AUTHORITY, HOSPITAL, MAKER, OTHER_HOSPITAL, OTHER_MAKER, OUTSIDE, SupplyChain, eventually, link, scan, scans,
    },
    test_node::{GTIN, ME, TestNode},
};
use medproof_core::identity::{MemberId, PackId, ProductCode, Serial};
use medproof_rules::body::{Act, PackIdList, Suspicion, SuspicionReason};
use medproof_server::{
    access::{Caller, PurposeOfUse, StaffRole},
    suspects::service::refused_at_goods_in,
};
use serde_json::{Value, json};
use std::sync::Arc;
use tokio::task::JoinHandle;

const VERIFY: &str = "/v1/packs/verify?purpose=dispenser";

fn start_reports(chain: &SupplyChain) -> JoinHandle<()> {
    tokio::spawn(Arc::clone(&chain.0.app.services).run_suspect_reports())
}

fn pack(serial: &str) -> PackId {
    PackId { product: ProductCode::from_gtin14(GTIN).unwrap(), serial: Serial::new(serial).unwrap() }
}

fn path(alert: &Value) -> String {
    format!("/v1/alerts/{}", alert["id"].as_str().unwrap())
}

/// Returns the serial and reason of each open suspicion, sorted.
async fn suspicions(chain: &SupplyChain, member: MemberId) -> Vec<String> {
    let alerts = chain.alerts(member).await;
    let suspects = alerts.iter().filter_map(|alert| alert["details"]["suspects"].as_array()).flatten();
    let mut found: Vec<_> = suspects
        .map(|one| format!("{} {}", one["serial"].as_str().unwrap(), one["reason"].as_str().unwrap()))
        .collect();
    found.sort();
    found
}

#[tokio::test(flavor = "multi_thread")]
async fn a_check_and_a_refusal_raise_one_alert_for_each_suspect_pack() {
    let chain = SupplyChain::new().await;
    chain.deliver(OTHER_HOSPITAL, &scans(&["S6"])).await;
    chain.ok(OTHER_HOSPITAL, "/v1/packs/dispense", &scans(&["S6"])).await;
    let bad = json!([scan("NOBODY"), scan("S6"), format!("{}\u{1d}10L9", scan("S0"))]);
    for (member, uri) in [(HOSPITAL, "/v1/packs/verify?lookup=true"), (MAKER, VERIFY)] {
        chain.ok(member, uri, &bad).await;
        assert!(chain.alerts(member).await.is_empty(), "{uri}");
    }
    let expected = ["NOBODY not-registered", "S0 mislabelled", "S6 dispensed-twice"];
    for uri in [VERIFY, VERIFY, "/v1/packs/dispense"] {
        chain.post(HOSPITAL, uri, &bad).await;
        assert_eq!(suspicions(&chain, HOSPITAL).await, expected, "{uri}");
        assert_eq!(chain.alerts(HOSPITAL).await.len(), 3, "{uri}");
    }
    assert!(chain.alerts(OTHER_HOSPITAL).await.is_empty());
    for alert in chain.alerts(HOSPITAL).await {
        chain.ok(HOSPITAL, &path(&alert), &json!({ "outcome": "technical" })).await;
    }
    chain.post(HOSPITAL, "/v1/packs/dispense", &bad).await;
    assert_eq!(suspicions(&chain, HOSPITAL).await, expected, "a closed alert does not hide a new one");
}

#[tokio::test(flavor = "multi_thread")]
async fn double_scans_unknown_products_and_unrecorded_serials_are_not_suspect() {
    let chain = SupplyChain::new().await;
    chain.record_outside().await;
    chain.ok(HOSPITAL, "/v1/packs/dispense", &scans(&["S0"])).await;
    let unrecorded = json!([format!("]d201{OUTSIDE}21NEW"), format!("]d201{OUTSIDE}21NEW\u{1d}10B1")]);
    let harmless = json!([scan("S0"), "]d2010950400005912521A"]);
    chain.ok(HOSPITAL, VERIFY, &harmless).await;
    chain.ok(HOSPITAL, VERIFY, &unrecorded).await;
    chain.post(HOSPITAL, "/v1/packs/dispense", &unrecorded).await;
    assert_eq!(chain.alerts(HOSPITAL).await, Vec::<Value>::new());
    chain.post(HOSPITAL, "/v1/packs/dispense", &harmless).await;
    assert!(suspicions(&chain, HOSPITAL).await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pack_that_a_colleague_dispensed_is_suspect() {
    let node = TestNode::stocked(1).await;
    let body = scans(&["S00000"]).to_string();
    let token = |name| node.token_named(name, &[StaffRole::Pharmacist], PurposeOfUse::Treat);
    node.call("POST", "/v1/packs/dispense", Some(&token("first")), &body).await;
    node.call("POST", VERIFY, Some(&token("second")), &body).await;
    let chain = SupplyChain(node);
    let alerts =
        chain.0.call("GET", "/v1/alerts", Some(&chain.0.token(&[StaffRole::Qa], PurposeOfUse::Hoperat)), "").await;
    assert_eq!(alerts.json()["alerts"][0]["details"]["suspects"][0]["reason"], "dispensed-twice");
    let details = chain.get(ME, &path(&alerts.json()["alerts"][0])).await;
    assert_eq!(details["packs"][0]["report"], "not-started", "only another member's dispensing is proof");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_serial_that_another_member_dispensed_is_reported_without_confirmation() {
    let chain = SupplyChain::new().await;
    let _task = start_reports(&chain);
    chain.ok(HOSPITAL, "/v1/packs/dispense", &scans(&["S0", "S1", "S2"])).await;
    chain.ok(HOSPITAL, "/v1/packs/dispense-partly", &json!([{ "code": scan("S3"), "amount": 2 }])).await;
    chain.post(OTHER_HOSPITAL, "/v1/packs/dispense", &scans(&["S0", "S3", "NOBODY"])).await;
    chain.post(OTHER_HOSPITAL, "/v1/packs/receive", &scans(&["S0", "S1"])).await;
    let caller = Caller { subject: "dock".into(), member: OTHER_HOSPITAL, staff: Vec::new(), purpose: None };
    refused_at_goods_in(&chain.0.app, &caller, &[pack("S2"), pack("S4")]).unwrap();
    let proven = ["S0", "S1", "S2", "S3"].map(|serial| format!("{serial} dispensed-twice"));
    for member in [AUTHORITY, MAKER, HOSPITAL] {
        eventually(async || suspicions(&chain, member).await == proven).await;
    }
    assert!(suspicions(&chain, OTHER_HOSPITAL).await.contains(&"S4 held-elsewhere".to_owned()));
    assert_eq!(chain.alerts(AUTHORITY).await[0]["details"]["reporter"], OTHER_HOSPITAL.0);
    assert!(chain.alerts(OTHER_MAKER).await.is_empty());
    let confirm = json!({ "outcome": "confirmed" });
    let own = chain.alerts(OTHER_HOSPITAL).await.into_iter().find(|alert| alert["details"]["item"]["serial"] == "S0");
    chain.ok(OTHER_HOSPITAL, &path(&own.unwrap()), &confirm).await;
    chain.ok(AUTHORITY, &path(&chain.alerts(AUTHORITY).await[0]), &confirm).await;
    assert_eq!(chain.reports(), 4);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_serial_that_arrives_at_a_second_hospital_warns_its_holder() {
    let chain = SupplyChain::new().await;
    let _task = start_reports(&chain);
    chain.record_outside().await;
    let delivery = json!({ "lines": [{ "code": format!("]d201{OUTSIDE}21X0") }] });
    let refused = chain.post(OTHER_HOSPITAL, "/v1/goods-in", &delivery).await.json();
    assert!(
        refused["detail"].as_str().unwrap().contains("falsified") && refused["nothing_received"] == true,
        "{refused}"
    );
    let alert = chain.alerts(OTHER_HOSPITAL).await.remove(0);
    chain.ok(OTHER_HOSPITAL, &path(&alert), &json!({ "outcome": "confirmed" })).await;
    for member in [AUTHORITY, HOSPITAL] {
        eventually(async || suspicions(&chain, member).await == ["X0 held-elsewhere"]).await;
    }
    assert!(chain.alerts(MAKER).await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_confirmation_reports_and_quarantines_once_even_after_a_restart() {
    let mut chain = SupplyChain::new().await;
    let alert = chain.ok(HOSPITAL, "/v1/alerts", &json!({ "code": scan("S0"), "signs": ["seal-broken"] })).await;
    let steps = |details: Value| [details["packs"][0]["report"].clone(), details["packs"][0]["quarantine"].clone()];
    assert_eq!(steps(chain.get(HOSPITAL, &path(&alert)).await), ["not-started"; 2]);
    assert_eq!(chain.0.call("GET", &path(&alert), Some(&chain.token(MAKER)), "").await.status, 404);
    chain.0.stop_consensus().await;
    let confirm = json!({ "outcome": "confirmed" });
    chain.ok(HOSPITAL, &path(&alert), &confirm).await;
    assert_eq!(steps(chain.get(HOSPITAL, &path(&alert)).await), ["pending"; 2]);
    assert_eq!(chain.post(HOSPITAL, "/v1/packs/dispense", &scans(&["S0"])).await.code(), "node.outbox.aside");

    let chain = SupplyChain(chain.0.restarted().await);
    let _tasks = (start_reports(&chain), tokio::spawn(Arc::clone(&chain.0.app.services).run_maintenance()));
    eventually(async || steps(chain.get(HOSPITAL, &path(&alert)).await) == ["recorded"; 2]).await;
    eventually(async || suspicions(&chain, AUTHORITY).await == ["S0 looks-falsified"]).await;
    chain.ok(HOSPITAL, &path(&alert), &confirm).await;
    assert!(chain.is_quarantined("S0").await && chain.reports() == 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_queued_dispensing_that_another_member_made_first_is_reported() {
    let mut chain = SupplyChain::new().await;
    chain.0.stop_consensus().await;
    assert_eq!(chain.post(HOSPITAL, "/v1/packs/dispense", &scans(&["S0"])).await.status, 202);
    let chain = SupplyChain(chain.0.restarted().await);
    chain.ok(HOSPITAL, &format!("/v1/packs/ship?consignee={}", OTHER_HOSPITAL.0), &scans(&["S0"])).await;
    chain.ok(OTHER_HOSPITAL, "/v1/packs/receive", &scans(&["S0"])).await;
    // The outbox of this node blocks the pack for every member, so dispense it as another node would.
    let event = object("OBSERVE", "dispensing", "dispensed", &[link("S0")]);
    chain.0.capture_with_token(&chain.token(OTHER_HOSPITAL), &document(&[event]), "rollback").await;
    let _tasks = (start_reports(&chain), tokio::spawn(Arc::clone(&chain.0.app.services).run_maintenance()));
    for member in [HOSPITAL, AUTHORITY] {
        eventually(async || suspicions(&chain, member).await == ["S0 dispensed-twice"]).await;
    }
    assert_eq!(chain.alerts(HOSPITAL).await[0]["cause"], "outbox");
}

#[tokio::test(flavor = "multi_thread")]
async fn epcis_dispensings_raise_alerts() {
    let chain = SupplyChain::new().await;
    chain.ok(HOSPITAL, "/v1/packs/dispense", &scans(&["S0"])).await;
    let mislabelled = format!("https://id.gs1.org/01/{GTIN}/10/L9/21/S1");
    for (epc, behaviour) in [(link("NOBODY"), "proceed"), (link("S0"), "rollback"), (mislabelled, "proceed")] {
        let event = object("OBSERVE", "dispensing", "dispensed", &[epc]);
        chain.0.capture_with_token(&chain.token(OTHER_HOSPITAL), &document(&[event]), behaviour).await;
    }
    let expected = ["NOBODY not-registered", "S0 dispensed-twice", "S1 mislabelled"];
    assert_eq!(suspicions(&chain, OTHER_HOSPITAL).await, expected);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_flood_of_reports_waits_and_hides_no_other_report() {
    let chain = SupplyChain::new().await;
    let report = |serial: String| {
        Act::Suspicion(Suspicion { reason: SuspicionReason::NotRegistered, packs: PackIdList(vec![pack(&serial)]) })
    };
    for first in (0..105).step_by(35) {
        futures_util::future::join_all(
            (first..first + 35).map(|at| chain.submit(OTHER_MAKER, report(format!("F{at}")))),
        )
        .await;
    }
    chain.submit(HOSPITAL, report("REAL".into())).await;
    let _task = start_reports(&chain);
    eventually(async || suspicions(&chain, AUTHORITY).await.contains(&"REAL not-registered".to_owned())).await;
    let alerts = chain.alerts(AUTHORITY).await;
    assert_eq!(alerts.len(), 101);
    let flood: Vec<_> = alerts.iter().filter(|alert| alert["details"]["reporter"] == OTHER_MAKER.0).collect();
    assert_eq!(chain.get(AUTHORITY, &path(flood[0])).await["waiting_reports"], 5);
    chain.ok(AUTHORITY, &path(flood[0]), &json!({ "outcome": "technical" })).await;
    eventually(async || chain.get(AUTHORITY, &path(flood[1])).await["waiting_reports"] == 4).await;
    assert_eq!(chain.alerts(AUTHORITY).await.len(), 101);
}

#[test]
fn commands_report_confirm_and_dismiss() {
    let cli = CliFixture::new();
    let _node = cli.run();
    cli.add_medicine();
    cli.json(&["pack", "register", "--product", GTIN, "--lot", "L1", "A1", "A2"]);
    let [first, second] =
        ["A1", "A2"].map(|serial| cli.json(&["alert", "report", &scan(serial)])["id"].as_str().unwrap().to_owned());
    assert_eq!(cli.json(&["alert", "show", &first])["packs"][0]["quarantine"], "recorded");
    let confirmed = cli.json(&["alert", "confirm", &first]);
    assert_eq!([&confirmed["packs"][0]["report"], &confirmed["packs"][0]["quarantine"]], ["recorded"; 2]);
    assert_eq!(cli.json(&["alert", "dismiss", &second])["packs"][0]["report"], "not-started");
    assert_eq!(cli.json(&["alert", "list", "--open"])["alerts"], json!([]));
    let shown = String::from_utf8(cli.call(&["alert", "show", &first, "--language", "zh"]).stdout).unwrap();
    assert!(shown.contains("已确认") && shown.contains("疑似假药"), "{shown}");
}

#[tokio::test(flavor = "multi_thread")]
async fn one_request_reports_and_quarantines_a_pack_even_without_a_quorum() {
    let mut chain = SupplyChain::new().await;
    let report = |serial| json!({ "code": scan(serial), "quarantine": true });
    chain.ok(HOSPITAL, "/v1/alerts", &report("S0")).await;
    assert!(chain.is_quarantined("S0").await);
    chain.ok(OTHER_HOSPITAL, "/v1/alerts", &report("S1")).await;
    assert!(!chain.is_quarantined("S1").await, "only the holder quarantines");
    assert_eq!(chain.post(AUTHORITY, "/v1/alerts", &report("S1")).await.status, 403);
    chain.0.stop_consensus().await;
    chain.ok(HOSPITAL, "/v1/alerts", &report("S2")).await;
    assert_eq!(chain.post(HOSPITAL, "/v1/packs/dispense", &scans(&["S2"])).await.code(), "node.outbox.aside");
}

#[tokio::test(flavor = "multi_thread")]
async fn goods_in_raises_alerts_for_refused_packs_and_tells_the_sender() {
    let chain = SupplyChain::new().await;
    let step = json!({ "step": "despatch-advice", "counterparty": OTHER_HOSPITAL.0, "document": {} });
    let advice = chain.ok(MAKER, "/v1/orders", &step).await["trade"].as_str().unwrap().to_owned();
    chain
        .ok(MAKER, &format!("/v1/packs/ship?consignee={}&trade={advice}", OTHER_HOSPITAL.0), &scans(&["S6", "S7"]))
        .await;
    let awaited =
        async || chain.get(OTHER_HOSPITAL, "/v1/orders?awaited=true").await["steps"].as_array().unwrap().len();

    let unrelated = json!({ "lines": [], "refused": [scan("S0")], "advices": [advice] });
    assert_eq!(chain.post(OTHER_HOSPITAL, "/v1/goods-in", &unrelated).await.code(), "request.parameter");
    assert_eq!(awaited().await, 1);

    let mislabelled = format!("{}\u{1d}10L9", scan("S7"));
    let delivery =
        json!({ "lines": [{ "code": scan("S6") }], "refused": [scan("NOBODY"), mislabelled], "advices": [advice] });
    assert_eq!(chain.ok(OTHER_HOSPITAL, "/v1/goods-in", &delivery).await["lines"][0]["packs"], 1);
    assert_eq!(
        suspicions(&chain, OTHER_HOSPITAL).await,
        ["NOBODY not-registered", "S0 held-elsewhere", "S7 mislabelled"]
    );
    let told = chain.get(MAKER, "/v1/orders").await["steps"][0].clone();
    assert_eq!((&told["step"], &told["follows"]), (&json!("delivery"), &json!(advice)));
    assert_eq!(told["documents"][0]["document"], json!({ "advised": 2, "arrived": 2 }));
    assert_eq!(awaited().await, 0);

    let all_refused = json!({ "lines": [], "refused": [scan("NOBODY")] });
    assert_eq!(chain.ok(OTHER_HOSPITAL, "/v1/goods-in", &all_refused).await["lines"], json!([]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reported_pack_goes_into_quarantine_when_its_dispensing_is_undone() {
    let chain = SupplyChain::new().await;
    let _task = start_reports(&chain);
    chain.ok(HOSPITAL, "/v1/packs/dispense", &scans(&["S0"])).await;
    chain.ok(HOSPITAL, "/v1/alerts", &json!({ "code": scan("S0"), "quarantine": true })).await;
    chain.ok(HOSPITAL, "/v1/packs/undo?kind=1000", &scans(&["S0"])).await;
    eventually(async || chain.is_quarantined("S0").await).await;
}
