//! Tests the recall notices that a hospital enters for its own stock.

use crate::{
    capture::{document, object},
    cli_fixture::CliFixture,
    supply_chain::{
        AUTHORITY, CASE, HOSPITAL, MAKER, OTHER_HOSPITAL, OUTSIDE, SupplyChain, eventually, link, scan, scans,
    },
    test_node::GTIN,
};
use medproof_core::identity::{Lot, ProductCode};
use medproof_server::recalls::service::require_no_notice;
use serde_json::{Value, json};
use std::sync::Arc;

const NOTICES: &str = "/v1/recalls/notices";
const RECALLED: &str = "node.notice.recalled";

fn notice(product: &str, lot: Option<&str>) -> Value {
    json!({ "product": product, "lot": lot, "severity": 2, "cause": 2, "issuer": "Example Pharma", "reference": "R-7" })
}

async fn lift(chain: &SupplyChain, notice: &Value) -> Value {
    let uri = format!("{NOTICES}/{}/lift", notice["id"].as_str().unwrap());
    chain.ok(HOSPITAL, &uri, &json!({ "reason": "The tests passed" })).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_notice_blocks_and_quarantines_only_the_members_own_stock() {
    let chain = SupplyChain::new().await;
    chain.deliver(OTHER_HOSPITAL, &scans(&["S6"])).await;
    chain.ok(MAKER, "/v1/packs/ship?consignee=13", &scans(&["S7"])).await;
    chain.ok(HOSPITAL, "/v1/units/pack", &json!({ "sscc": CASE, "items": scans(&["S1"]) })).await;
    let entered = chain.ok(HOSPITAL, NOTICES, &notice(GTIN, Some("l1"))).await;
    assert_eq!(
        [&entered["lot"], &entered["is_known"], &entered["is_pending"]],
        [&json!("L1"), &json!(true), &json!(false)]
    );
    for (serial, expected) in [("S0", true), ("S1", true), ("S7", true), ("S6", false), ("S8", false), ("T0", false)] {
        assert_eq!(chain.is_quarantined(serial).await, expected, "{serial}");
    }
    let case = format!("(00){CASE}");
    for (action, code) in
        [("dispense", scan("S0")), ("release", scan("S0")), ("receive", scan("S7")), ("ward-issue", case)]
    {
        assert_eq!(
            chain.post(HOSPITAL, &format!("/v1/packs/{action}"), &json!([code])).await.code(),
            RECALLED,
            "{action}"
        );
    }
    let event = object("OBSERVE", "receiving", "in_progress", &[link("S7")]);
    let job = chain.0.capture_with_token(&chain.token(HOSPITAL), &document(&[event]), "rollback").await;
    assert!(job["success"] == false && job.to_string().contains(RECALLED), "{job}");
    let verdicts = chain.ok(HOSPITAL, "/v1/packs/verify", &json!([format!("]d201{GTIN}10L1")])).await;
    assert_eq!(
        [&verdicts["verdicts"][0]["overall"], &verdicts["verdicts"][0]["recall_notice"]],
        [&json!("do-not-use"), &entered["id"]]
    );
    assert_eq!(chain.get(HOSPITAL, "/v1/recalls").await["lots"][0]["state"], "recalled");

    assert_eq!(chain.get(OTHER_HOSPITAL, "/v1/recalls").await["lots"], json!([]));
    assert_eq!(chain.get(OTHER_HOSPITAL, NOTICES).await["notices"], json!([]));
    chain.ok(OTHER_HOSPITAL, "/v1/packs/dispense", &scans(&["S6"])).await;
    chain.ok(HOSPITAL, "/v1/packs/dispense", &scans(&["T0"])).await;
    chain.ok(HOSPITAL, "/v1/packs/return?consignee=2", &scans(&["S0", "S7"])).await;
    let causes: Vec<_> = chain.alerts(HOSPITAL).await.iter().map(|alert| alert["cause"].clone()).collect();
    assert_eq!(causes, ["epcis"], "only the refused document raises an alert");
}

#[tokio::test(flavor = "multi_thread")]
async fn lifting_releases_only_the_packs_that_nothing_else_holds() {
    let chain = SupplyChain::new().await;
    chain.ok(HOSPITAL, "/v1/packs/quarantine", &scans(&["S1"])).await;
    let of_lot = chain.ok(HOSPITAL, NOTICES, &notice(GTIN, Some("L1"))).await;
    let of_product = chain.ok(HOSPITAL, NOTICES, &notice(GTIN, None)).await;
    let alert = chain.ok(HOSPITAL, "/v1/alerts", &json!({ "code": scan("S2") })).await;
    chain
        .ok(HOSPITAL, &format!("/v1/alerts/{}", alert["id"].as_str().unwrap()), &json!({ "outcome": "confirmed" }))
        .await;
    assert!(chain.is_quarantined("T0").await);
    lift(&chain, &of_product).await;
    assert!(!chain.is_quarantined("T0").await && chain.is_quarantined("S0").await);
    let foreign = format!("{NOTICES}/{}/lift", of_lot["id"].as_str().unwrap());
    assert_eq!(chain.post(OTHER_HOSPITAL, &foreign, &json!({ "reason": "None" })).await.status, 404);
    assert_eq!(chain.post(HOSPITAL, &foreign, &json!({ "reason": " " })).await.status, 400);
    assert_eq!(lift(&chain, &of_lot).await["lifted"]["reason"], "The tests passed");
    assert!(chain.is_quarantined("S1").await && chain.is_quarantined("S2").await);
    chain.ok(HOSPITAL, "/v1/packs/dispense", &scans(&["S0"])).await;
    assert_eq!(chain.get(HOSPITAL, "/v1/recalls").await["lots"], json!([]));
    assert_eq!(chain.get(HOSPITAL, NOTICES).await["notices"].as_array().unwrap().len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_notice_survives_a_restart_and_catches_later_arrivals() {
    let mut chain = SupplyChain::new().await;
    chain.0.stop_consensus().await;
    assert_eq!(chain.ok(HOSPITAL, NOTICES, &notice(GTIN, Some("L1"))).await["is_pending"], true);
    let chain = SupplyChain(chain.0.restarted().await);
    let services = &chain.0.app.services;
    let _tasks =
        (tokio::spawn(Arc::clone(services).run_recall_notices()), tokio::spawn(Arc::clone(services).run_maintenance()));
    eventually(async || chain.is_quarantined("S0").await).await;
    chain.ok(MAKER, "/v1/packs/ship?consignee=13", &scans(&["S9"])).await;
    eventually(async || chain.is_quarantined("S9").await).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_notice_may_come_before_the_goods_and_is_entered_once() {
    let chain = SupplyChain::new().await;
    let entered = chain.ok(HOSPITAL, NOTICES, &notice(OUTSIDE, Some("b1"))).await;
    assert_eq!(entered["is_known"], false);
    let product = ProductCode::from_gtin14(OUTSIDE).unwrap();
    let is_blocked = |member, lot| require_no_notice(&chain.0.app, member, &product, &Lot::new(lot).unwrap()).is_err();
    assert!(is_blocked(HOSPITAL, "B1") && !is_blocked(HOSPITAL, "B2") && !is_blocked(OTHER_HOSPITAL, "B1"));
    let mut again = notice(OUTSIDE, Some("B1"));
    assert_eq!(chain.ok(HOSPITAL, NOTICES, &again).await["id"], entered["id"]);
    again["severity"] = json!(1);
    let raised = chain.ok(HOSPITAL, NOTICES, &again).await;
    assert_eq!([&raised["id"], &raised["severity"]], [&entered["id"], &json!(1)]);
    for (field, value, code) in [
        ("severity", json!(3), "node.notice.exists"),
        ("issuer", json!("a\u{1b}[2J"), "request.character"),
        ("issuer", json!("x".repeat(201)), "request.parameter"),
    ] {
        again[field] = value;
        assert_eq!(chain.post(HOSPITAL, NOTICES, &again).await.code(), code);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_regulator_recalls_a_recorded_lot_and_a_hospital_is_pointed_to_the_notice() {
    let chain = SupplyChain::new().await;
    chain.record_outside().await;
    let recall = json!({ "measure": "recall", "product": OUTSIDE, "lot": "B1", "cause": 2 });
    let refused = chain.post(HOSPITAL, "/v1/recalls", &recall).await;
    assert!(refused.status.is_client_error() && refused.text().contains("recall notice"), "{}", refused.text());
    chain.ok(AUTHORITY, "/v1/recalls", &recall).await;
    let pack = json!([format!("]d201{OUTSIDE}21X0")]);
    assert_eq!(chain.post(HOSPITAL, "/v1/packs/dispense", &pack).await.code(), "rules.state.recalled-lot");
    assert_eq!(chain.get(OTHER_HOSPITAL, "/v1/recalls").await["lots"][0]["lot"], "B1");
}

#[test]
fn commands_enter_a_notice_reach_a_patient_and_lift_it() {
    let cli = CliFixture::new();
    let _node = cli.run();
    cli.add_medicine();
    let run = |line: String| cli.json(&line.split(' ').collect::<Vec<_>>());
    let target = format!("--product {GTIN} --lot L1");
    run(format!("pack register {target} A1 A2"));
    let patient = run("patient add --family Li".into())["id"].as_str().unwrap().to_owned();
    run(format!("patient dispense {patient} {}", scan("A1")));
    let id = run(format!("recall notice add {target} --issuer Example --class 1"))["id"].as_str().unwrap().to_owned();
    assert_eq!(cli.call(&["query", &scan("A2")]).status.code(), Some(4));
    let other = run("patient add --family Wu".into())["id"].as_str().unwrap().to_owned();
    for (called, is_listed) in [(&patient, true), (&other, false)] {
        let output = cli.call(&["recall", "reached", called, "--product", GTIN, "--lot", "L1", "--no-answer"]);
        let notes = String::from_utf8(output.stderr).unwrap();
        assert!(output.status.success(), "{notes}");
        assert_eq!(notes.contains("is not on this recall's list"), !is_listed, "{notes}");
    }
    let holder = run(format!("recall reached {patient} {target}"))["holders"][0].clone();
    assert_eq!(
        (&holder["packs"]["quarantined"], &holder["patients"]),
        (&json!(1), &json!({ "affected": 1, "reached": 1 }))
    );
    let table = String::from_utf8(cli.call(&["recall", "progress", "--product", GTIN]).stdout).unwrap();
    assert!(table.starts_with("Holder") && table.contains("1/1"), "{table}");
    let lifted =
        String::from_utf8(cli.call(&["recall", "notice", "lift", &id, "--reason", "cleared", "--yes"]).stdout).unwrap();
    assert!(!lifted.contains("stock hold"), "{lifted}");
    assert_eq!(run("recall notice list".into())["notices"][0]["lifted"]["reason"], "cleared");
    assert_eq!(cli.call(&["query", &scan("A2")]).status.code(), Some(0));
}
