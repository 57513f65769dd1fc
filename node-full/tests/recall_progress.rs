//! Tests the progress of a recall.

use crate::{
    supply_chain::{AUTHORITY, CASE, HOSPITAL, MAKER, OTHER_HOSPITAL, OUTSIDE, SupplyChain, scan, scans},
    test_node::GTIN,
};
use medproof_core::{
    hash::Digest,
    identity::{Lot, MemberId, PackId, ProductCode, Serial},
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, ItemReference},
};
use medproof_records::AccessContext;
use medproof_rules::body::{Act, Capacity, ReturnOutside, ReturnReason, SiteId};
use medproof_server::{
    access::Caller,
    bulk::service::{self as bulk, Booking, Delivery, StockLine},
};
use serde_json::{Map, Value, json};

async fn holders(chain: &SupplyChain, member: MemberId, product: &str, lot: &str) -> Vec<Value> {
    let progress = chain.get(member, &format!("/v1/recalls/progress?product={product}{lot}")).await;
    progress["holders"].as_array().unwrap().clone()
}

/// Drops the figures that are zero.
fn figures(counts: &Value) -> Value {
    let counts = counts.as_object().unwrap().clone();
    counts.into_iter().filter(|(_, count)| *count != 0).collect::<Map<_, _>>().into()
}

#[tokio::test(flavor = "multi_thread")]
async fn each_holder_has_its_figures_and_only_the_regulator_and_the_issuer_see_all() {
    let chain = SupplyChain::new().await;
    let case = json!([format!("(00){CASE}")]);
    chain.ok(MAKER, "/v1/units/pack", &json!({ "sscc": CASE, "items": scans(&["S6", "S7"]) })).await;
    chain.deliver(OTHER_HOSPITAL, &case).await;
    chain.ok(MAKER, "/v1/packs/ship?consignee=14", &scans(&["S8"])).await;
    for (action, serial) in [
        ("dispense", "S0"),
        ("quarantine", "S1"),
        ("destroy", "S2"),
        ("return?consignee=2", "S3"),
        ("return?consignee=2", "S4"),
        ("ship-cancel", "S4"),
        ("ship?consignee=14", "S4"),
    ] {
        chain.ok(HOSPITAL, &format!("/v1/packs/{action}"), &scans(&[serial])).await;
    }
    chain.ok(MAKER, "/v1/recalls", &json!({ "measure": "recall", "product": GTIN, "lot": "L1" })).await;
    chain.ok(OTHER_HOSPITAL, "/v1/packs/return?consignee=2", &case).await;
    chain.ok(MAKER, "/v1/packs/receive", &case).await;
    chain.ok(MAKER, "/v1/units/unpack", &json!({ "sscc": CASE, "items": [] })).await;
    chain.ok(MAKER, "/v1/packs/destroy", &scans(&["S6"])).await;
    let expected = [
        json!([2, { "on_hand": 2, "in_transit": 1, "destroyed": 1 }]),
        json!([13, { "on_hand": 1, "quarantined": 1, "returned": 1, "destroyed": 1, "dispensed": 1 }]),
        json!([14, { "in_transit": 2, "returned": 2 }]),
    ];
    for (member, visible) in [(AUTHORITY, &expected[..]), (MAKER, &expected[..]), (OTHER_HOSPITAL, &expected[2..])] {
        let found = holders(&chain, member, GTIN, "&lot=L1").await;
        let found: Vec<_> = found.iter().map(|holder| json!([holder["member"], figures(&holder["packs"])])).collect();
        assert_eq!(found, visible, "{member:?}");
    }
    assert_eq!(holders(&chain, HOSPITAL, GTIN, "").await[0]["packs"]["on_hand"], 2);
    let mistyped = format!("/v1/recalls/progress?product={GTIN}&lot=L7");
    assert_eq!(chain.0.call("GET", &mistyped, Some(&chain.token(HOSPITAL)), "").await.code(), "rules.lot.absent");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_patient_is_reached_once_the_last_call_about_each_lot_succeeded() {
    let chain = SupplyChain::new().await;
    let mut patients = Vec::new();
    for serials in [&["S0", "S1", "T0"][..], &["S2"], &[]] {
        let patient = json!({ "resourceType": "Patient", "name": [{ "text": "Test Patient" }] });
        let patient = chain.post(HOSPITAL, "/fhir/Patient", &patient).await;
        let patient = patient.headers["location"].to_str().unwrap().split('/').nth(3).unwrap().to_owned();
        for serial in serials {
            chain.ok(HOSPITAL, "/v1/dispensings", &json!({ "code": scan(serial), "patient": patient })).await;
        }
        patients.push(patient);
    }
    for (patient, status, day) in [(0, "not-done", 1), (0, "completed", 2), (1, "not-done", 1), (2, "completed", 1)] {
        let call = json!({
            "resourceType": "Communication", "status": status, "sent": format!("2026-01-0{day}T10:00:00Z"),
            "subject": { "reference": format!("Patient/{}", patients[patient]) },
            "topic": { "text": format!("recall 1:{GTIN} L1") },
        });
        assert_eq!(chain.post(HOSPITAL, "/fhir/Communication", &call).await.status, 201);
    }
    assert_eq!(holders(&chain, HOSPITAL, GTIN, "&lot=L1").await[0]["patients"], json!({ "affected": 2, "reached": 1 }));
    assert_eq!(holders(&chain, HOSPITAL, GTIN, "").await[0]["patients"], json!({ "affected": 2, "reached": 0 }));
    assert_eq!(holders(&chain, OTHER_HOSPITAL, GTIN, "").await[0]["patients"]["affected"], 0);
    let all = holders(&chain, AUTHORITY, GTIN, "&lot=L1").await;
    assert!(all[0]["patients"].is_null() && all[1]["patients"]["reached"] == 1, "{all:?}");
    let [kept, duplicate] = [0, 1].map(|at| patients[at].parse().unwrap());
    let caller = Caller { subject: "tester".into(), member: HOSPITAL, staff: Vec::new(), purpose: None };
    chain
        .0
        .app
        .records
        .merge(AccessContext { caller: &caller, now: chain.0.node.clock().now() }, duplicate, kept)
        .unwrap();
    assert_eq!(holders(&chain, HOSPITAL, GTIN, "&lot=L1").await[0]["patients"], json!({ "affected": 1, "reached": 1 }));
}

#[tokio::test(flavor = "multi_thread")]
async fn outside_returns_and_stock_without_serials_are_counted() {
    let chain = SupplyChain::new().await;
    chain.record_outside().await;
    let (services, product) = (&chain.0.app.services, ProductCode::from_gtin14(OUTSIDE).unwrap());
    let site = SiteId(services.node.config().member.site);
    let pack = ItemReference::Pack(PackId { product: product.clone(), serial: Serial::new("X0").unwrap() });
    let items = items::resolve(&LedgerIndex::new(&services.node.view()), Capacity::Holder, &[pack]).unwrap().items;
    chain.submit(HOSPITAL, Act::ReturnOutside(ReturnOutside { reason: ReturnReason::Recall, site, items })).await;
    let line =
        |quantity| [StockLine { product: product.clone(), lot: Lot::new("B1").unwrap(), site, quantity, expiry: None }];
    let (booking, delivery) =
        (Booking { member: HOSPITAL, staff: "tester", request: Digest::ZERO }, Delivery::default());
    bulk::receive(services, booking, &delivery, &line(600)).unwrap();
    chain.ok(HOSPITAL, "/v1/recalls/notices", &json!({ "product": OUTSIDE, "lot": "B1", "issuer": "Example" })).await;
    assert_eq!(bulk::receive(services, booking, &delivery, &line(1)).unwrap_err().code(), "node.notice.recalled");
    bulk::write_off(services, booking, "Recalled", &line(20)).unwrap();
    bulk::return_to_supplier(services, booking, &delivery, None, &line(500)).unwrap();
    let own = holders(&chain, HOSPITAL, OUTSIDE, "&lot=B1").await.remove(0);
    assert_eq!(figures(&own["packs"]), json!({ "quarantined": 2, "returned": 1, "returned_outside": 1 }));
    assert_eq!(
        figures(&own["without_serials"]),
        json!({ "on_hand": 80, "destroyed": 20, "returned": 500, "returned_outside": 500 })
    );
    assert!(holders(&chain, AUTHORITY, OUTSIDE, "&lot=B1").await[0]["without_serials"].is_null());
}

#[tokio::test(flavor = "multi_thread")]
async fn holders_report_counted_stock_and_complete_before_the_regulator_closes() {
    let chain = SupplyChain::new().await;
    chain.record_outside().await;
    let lines = json!([{ "product": OUTSIDE, "lot": "B1", "quantity": 20 }]);
    chain.ok(OTHER_HOSPITAL, "/v1/stock/receive", &json!({ "lines": lines })).await;
    let batch = json!({ "product": OUTSIDE, "lot": "B1" });
    assert_eq!(chain.post(AUTHORITY, "/v1/recalls/close", &batch).await.status, 400);
    chain.ok(AUTHORITY, "/v1/recalls", &json!({ "measure": "recall", "product": OUTSIDE, "lot": "B1" })).await;
    let row = async || holders(&chain, AUTHORITY, OUTSIDE, "&lot=B1").await.remove(1);
    assert_eq!(row().await["collection"]["uncollected"], 20);
    assert_eq!(chain.post(OTHER_HOSPITAL, "/v1/recalls/complete", &batch).await.status, 400);
    chain.ok(OTHER_HOSPITAL, "/v1/stock/holds", &json!({ "reason": "recall", "lines": lines })).await;
    chain.ok(OTHER_HOSPITAL, "/v1/recalls/complete", &batch).await;
    assert!(row().await["completed_ms"].is_u64());
    let hold = chain.get(OTHER_HOSPITAL, "/v1/stock/quarantine").await["holds"][0]["id"].clone();
    chain
        .ok(
            OTHER_HOSPITAL,
            &format!("/v1/stock/holds/{}/release", hold.as_str().unwrap()),
            &json!({ "reason": "Oops" }),
        )
        .await;
    assert!(row().await["completed_ms"].is_null());
    assert_eq!(chain.post(AUTHORITY, "/v1/recalls/close", &batch).await.status, 400);
    let confirmed = json!({ "product": OUTSIDE, "lot": "B1", "confirmed": true });
    assert_eq!(chain.post(HOSPITAL, "/v1/recalls/close", &confirmed).await.status, 403);
    chain.ok(AUTHORITY, "/v1/recalls/close", &confirmed).await;
    assert!(chain.get(HOSPITAL, &format!("/v1/recalls/progress?product={OUTSIDE}&lot=B1")).await["closed_ms"].is_u64());
    assert_eq!(chain.get(HOSPITAL, "/v1/recalls").await["lots"][0]["state"], "recalled");
}
