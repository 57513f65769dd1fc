//! Tests that the node takes packs out of their cases and pallets by itself.

use crate::{
    test_node::TestNode,
    ward::{CASE, PALLET, VACCINE, Ward, ok, pack, unit},
};
use axum::http::StatusCode;
use medproof_core::identity::{MemberId, Sscc};
use medproof_ledger::{genesis_file::Role, index::LedgerIndex};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use medproof_tests::calendar;
use serde_json::{Value, json};

fn packs_in(ward: &Ward, sscc: &str) -> Vec<String> {
    let view = ward.0.node.view();
    let index = LedgerIndex::new(&view);
    let packs = index.packs_in(index.unit(Sscc::new(sscc).unwrap()).unwrap().unwrap()).unwrap();
    let mut serials: Vec<_> = packs.iter().map(|pack| pack.serial.as_str().to_owned()).collect();
    serials.sort();
    serials
}

#[tokio::test(flavor = "multi_thread")]
async fn nurses_dispense_from_one_case_on_a_pallet_at_once() {
    let ward = Ward::with_pallet().await;
    let patient = ward.patient("Example").await;
    let (one, two, three) = tokio::join!(
        ward.dispense("one", "A", &patient),
        ward.dispense("two", "B", &patient),
        ward.dispense("three", "B", &patient)
    );
    let (first, _, _) = (ok(&one), ok(&two), ok(&three));
    assert_eq!(packs_in(&ward, CASE), ["C"]);
    assert_eq!(ok(&ward.dispense("one", "A", &patient).await)["id"], first["id"]);
    assert_eq!([ward.left("A").await, ward.left("B").await], [9, 8]);
}

#[tokio::test(flavor = "multi_thread")]
async fn other_actions_unpack_only_what_they_need() {
    let ward = Ward::with_pallet().await;
    ok(&ward.post("/v1/packs/quarantine", json!([pack("C")])).await);
    assert_eq!(packs_in(&ward, PALLET), ["A", "B", "C"], "a hold applies in place");
    ok(&ward.post("/v1/packs/put-away", json!([unit(CASE)])).await);
    assert!(packs_in(&ward, PALLET).is_empty());
    let issued = ward.post("/v1/packs/ward-issue", json!(["A", "C", "D"].map(pack))).await.json();
    let statuses: Vec<_> = issued["items"].as_array().unwrap().iter().map(|item| item["status"].clone()).collect();
    assert_eq!(statuses, [200, 409, 200], "{issued}");
    assert_eq!(packs_in(&ward, CASE), ["B", "C"]);
    ok(&ward.post("/v1/packs/sample", json!([pack("B")])).await);
    ok(&ward.post("/v1/packs/destroy", json!([pack("C")])).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refused_action_opens_nothing_and_holds_are_inherited() {
    let ward = Ward::with_pallet().await;
    let patient = ward.patient("Example").await;
    let too_many = ward.post("/v1/dispensings", json!({ "code": pack("A"), "patient": patient, "amount": 11 })).await;
    assert_eq!(too_many.status, StatusCode::CONFLICT, "{}", too_many.text());
    assert!(ward.post("/v1/packs/ship?consignee=99", json!([pack("A")])).await.status.is_client_error());
    ok(&ward.post("/v1/packs/quarantine", json!([unit(PALLET)])).await);
    let events = ward.events();
    assert!(ward.dispense("held", "A", &patient).await.code().contains("quarantined"));
    assert_eq!((ward.events(), packs_in(&ward, PALLET).len()), (events, 3));
    ok(&ward.post("/v1/packs/put-away", json!([pack("A")])).await);
    assert_eq!(packs_in(&ward, CASE), ["B", "C"]);
    assert!(ward.dispense("still held", "A", &patient).await.code().contains("quarantined"));
}

#[tokio::test(flavor = "multi_thread")]
async fn without_a_quorum_the_dispensing_waits_for_its_case_to_open() {
    let mut ward = Ward::with_pallet().await;
    let patient = ward.patient("Example").await;
    ward.0.stop_consensus().await;
    for _ in 0..2 {
        let queued = ward.dispense("night", "A", &patient).await;
        assert_eq!(queued.status, StatusCode::ACCEPTED, "{}", queued.text());
    }
    assert_eq!(ward.post("/v1/packs/dispense", json!([pack("B")])).await.status, StatusCode::ACCEPTED);
    assert_eq!(ward.dispense("again", "A", &patient).await.code(), "node.outbox.waiting");
    let ward = Ward(ward.0.restarted().await);
    for _ in 0..20 {
        assert!(ward.0.app.outbox.retry_all(|_, _| Ok(Vec::new())).await.unwrap().is_empty());
    }
    assert_eq!(ward.get("/v1/outbox").await["waiting"], json!([]));
    assert_eq!([ward.left("A").await, ward.left("B").await], [9, 0]);
    assert_eq!(packs_in(&ward, CASE), ["C"]);
    assert_eq!(ward.search(&format!("Immunization?patient={patient}")).await.len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_case_in_transit_or_of_another_member_stays_closed() {
    let node = TestNode::region(&RateLimits::default()).await;
    let with_role = |role| (1..30).map(MemberId).find(|id| node.node.roles(*id).is_ok_and(|roles| roles == [role]));
    let (maker, hospital) = (with_role(Role::Manufacturer).unwrap(), with_role(Role::Hospital).unwrap());
    let post = async |member, path: &str, body: Value| {
        let token = node.token_of(member, &[StaffRole::Qa, StaffRole::Machine], PurposeOfUse::Treat);
        node.call("POST", path, Some(&token), &body.to_string()).await
    };
    let medicine = json!({
        "product": VACCINE, "name_zh": "示例", "name_en": "Example", "holder": "Maker", "form": "tablet",
        "strength": "1 mg", "pack_size": "20",
    });
    ok(&post(maker, "/v1/medicines", medicine).await);
    ok(&post(maker, "/v1/lots", json!({ "product": VACCINE, "lot": "V1", "expiry": calendar::expiry_date() })).await);
    ok(&post(maker, "/v1/packs/register", json!({ "product": VACCINE, "lot": "V1", "serials": ["A", "B"] })).await);
    ok(&post(maker, "/v1/units/pack", json!({ "sscc": CASE, "items": (["A", "B"].map(pack)) })).await);
    assert_eq!(post(hospital, "/v1/packs/dispense", json!([pack("A")])).await.code(), "rules.holder.other");
    ok(&post(maker, &format!("/v1/packs/ship?consignee={}", hospital.0), json!([unit(CASE)])).await);
    let events = node.node.view().log_size();
    for action in ["receive", "dispense"] {
        let refused = post(hospital, &format!("/v1/packs/{action}"), json!([pack("A")])).await;
        assert_eq!(refused.code(), "request.scan-case");
        assert!(refused.text().contains(CASE));
    }
    assert_eq!(post(maker, "/v1/packs/put-away", json!([pack("A")])).await.status, StatusCode::CONFLICT);
    assert_eq!(node.node.view().log_size(), events);
    ok(&post(hospital, "/v1/packs/receive", json!([unit(CASE)])).await);
    ok(&post(hospital, &format!("/v1/packs/return?consignee={}", maker.0), json!([pack("A")])).await);
}
