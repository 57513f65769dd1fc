//! Tests the details of packs, cases, batches and medicines, and the actions that they offer.

use crate::{
    supply_chain::{AUTHORITY, CASE, HOSPITAL, MAKER, OTHER_HOSPITAL, OTHER_MAKER, OUTSIDE, SupplyChain, scan, scans},
    test_node::GTIN,
};
use medproof_core::identity::MemberId;
use medproof_server::access::{PurposeOfUse, StaffRole};
use medproof_tests::calendar;
use serde_json::{Value, json};

const WHOLESALER: MemberId = MemberId(7);

async fn item(chain: &SupplyChain, member: MemberId, code: &str) -> Value {
    let code: String = form_urlencoded::byte_serialize(code.as_bytes()).collect();
    chain.get(member, &format!("/v1/items?code={code}")).await
}

/// Joins one field of each entry of a list. A missing field is `-`.
pub(crate) fn column(list: &Value, pointer: &str) -> String {
    let text = |entry: &Value| match entry.pointer(pointer) {
        Some(Value::String(text)) => text.clone(),
        None | Some(Value::Null) => "-".to_owned(),
        Some(value) => value.to_string(),
    };
    list.as_array().unwrap().iter().map(text).collect::<Vec<_>>().join(" ")
}

async fn actions(chain: &SupplyChain, member: MemberId, code: &str) -> String {
    column(&item(chain, member, code).await["actions"], "/action")
}

#[tokio::test(flavor = "multi_thread")]
async fn actions_follow_the_state_and_the_member() {
    let chain = SupplyChain::new().await;
    let (first, one) = (scan("S0"), scans(&["S0"]));
    assert_eq!(
        actions(&chain, HOSPITAL, &first).await,
        "dispense dispense-partly ward-issue quarantine lock ship ship-outside return sample \
         write-off-partly stolen destroy"
    );
    assert_eq!(actions(&chain, OTHER_HOSPITAL, &first).await, "");
    assert_eq!(actions(&chain, AUTHORITY, &first).await, "lock sample stolen destroy");
    let of_issuer = item(&chain, MAKER, &first).await;
    assert_eq!(
        [column(&of_issuer["actions"], "/action"), column(&of_issuer["actions"], "/capacity")],
        ["lock stolen", "issuer issuer"]
    );
    chain.ok(HOSPITAL, "/v1/packs/quarantine?reason=3", &one).await;
    let held = actions(&chain, HOSPITAL, &first).await;
    assert!(held.starts_with("release lock") && !held.contains("dispense"), "{held}");
    chain.ok(HOSPITAL, "/v1/packs/release", &one).await;
    chain.ok(HOSPITAL, "/v1/packs/dispense", &one).await;
    assert_eq!(actions(&chain, HOSPITAL, &first).await, "undo-dispensing destroy");
    chain.ok(HOSPITAL, "/v1/packs/sample", &scans(&["S1"])).await;
    assert_eq!(item(&chain, HOSPITAL, &scan("S1")).await["actions"][0]["kind"], 1002);
    chain.ok(MAKER, &format!("/v1/packs/ship?consignee={}", HOSPITAL.0), &scans(&["S6"])).await;
    assert!(actions(&chain, HOSPITAL, &scan("S6")).await.starts_with("receive quarantine"));
    assert!(actions(&chain, MAKER, &scan("S6")).await.contains("ship-cancel"));
}

#[tokio::test(flavor = "multi_thread")]
async fn actions_follow_the_staff_role_the_printed_batch_and_recall_notices() {
    let chain = SupplyChain::new().await;
    let uri = format!("/v1/items?code=(01){GTIN}(21)S0");
    for (staff, purpose, expected) in [
        (StaffRole::Nurse, PurposeOfUse::Treat, "dispense dispense-partly ward-issue quarantine"),
        (StaffRole::Nurse, PurposeOfUse::Hoperat, "ward-issue quarantine"),
        (StaffRole::Auditor, PurposeOfUse::Hoperat, ""),
    ] {
        let found = chain.0.call("GET", &uri, Some(&chain.0.token_of(HOSPITAL, &[staff], purpose)), "").await.json();
        assert_eq!(column(&found["actions"], "/action"), expected);
    }
    let forged = item(&chain, HOSPITAL, &format!("(01){GTIN}(21)S0(10)L2")).await;
    assert!(forged["mismatch"].is_string() && !column(&forged["actions"], "/action").contains("dispense"), "{forged}");
    let notice = json!({ "product": GTIN, "lot": "L2", "issuer": "Example Authority", "reference": "R-1" });
    chain.ok(HOSPITAL, "/v1/recalls/notices", &notice).await;
    let recalled = item(&chain, HOSPITAL, &scan("T0")).await;
    let offered = column(&recalled["actions"], "/action");
    assert_eq!(recalled["batch"]["state"], "recalled");
    assert!(!offered.contains("dispense") && !offered.contains("release") && offered.contains("destroy"), "{offered}");
    let unknown =
        chain.0.call("GET", &format!("/v1/items?code={}", scan("S77")), Some(&chain.token(HOSPITAL)), "").await;
    assert_eq!(unknown.code(), medproof_rules::Rule::PackAbsent.code());
}

#[tokio::test(flavor = "multi_thread")]
async fn history_names_only_the_members_that_the_caller_dealt_with() {
    let chain = SupplyChain::new().await;
    let (case, pack) = (format!("(00){CASE}"), scan("S6"));
    chain.ok(MAKER, "/v1/units/pack", &json!({ "sscc": CASE, "items": scans(&["S6", "S7"]) })).await;
    chain.deliver(WHOLESALER, &json!([case])).await;
    chain.ok(WHOLESALER, &format!("/v1/packs/ship?consignee={}", HOSPITAL.0), &json!([case])).await;
    chain.ok(HOSPITAL, "/v1/packs/receive", &json!([case])).await;
    let whole = item(&chain, HOSPITAL, &case).await;
    assert_eq!(
        [column(&whole["contents"]["items"], "/serial"), column(&whole["contents"]["batches"], "/packs")],
        ["S6 S7", "2"]
    );
    assert!(column(&whole["actions"], "/action").starts_with("ward-issue unpack"), "{whole}");
    assert_eq!(item(&chain, OTHER_HOSPITAL, &case).await["contents"], Value::Null);
    let packed = item(&chain, HOSPITAL, &pack).await;
    assert_eq!((&packed["inside"], &packed["actions"][0]["action"]), (&json!([CASE]), &json!("dispense")));

    let site = &chain.ok(HOSPITAL, "/v1/wards", &json!({ "name": "ICU" })).await["wards"][0]["site"];
    chain.ok(HOSPITAL, &format!("/v1/packs/ward-issue?site={site}"), &json!([pack])).await;
    chain.ok(HOSPITAL, "/v1/packs/dispense-partly", &json!([{ "code": pack, "amount": 3 }])).await;
    let own = item(&chain, HOSPITAL, &pack).await;
    assert_eq!(
        column(&own["history"], "/kind"),
        "pack-register aggregate ship receive ship receive disaggregate ward-issue dispense-partly"
    );
    assert_eq!(column(&own["history"], "/member/member"), "2 2 2 7 7 13 13 13 13");
    assert_eq!(column(&own["history"], "/is_indirect"), "false false true true true true false false false");
    assert_eq!((&own["ward"]["name"], &own["units_left"]), (&json!("ICU"), &json!(7)));
    assert_eq!((&own["history"][7]["ward"]["name"], &own["history"][8]["amount"]), (&json!("ICU"), &json!(3)));
    assert_eq!(item(&chain, HOSPITAL, own["code"].as_str().unwrap()).await, own);

    let stranger = item(&chain, OTHER_HOSPITAL, &pack).await;
    assert_eq!(column(&stranger["history"], "/member/member"), "2 2 2 - - - - - -");
    assert_eq!((&stranger["holder"], &stranger["history"][2]["consignee"]), (&Value::Null, &Value::Null));
    for member in [OTHER_HOSPITAL, WHOLESALER, MAKER, AUTHORITY] {
        let text = item(&chain, member, &pack).await.to_string();
        assert!(!text.contains("\"site\"") && !text.contains("\"amount\""), "{text}");
    }
    assert_eq!(item(&chain, AUTHORITY, &pack).await["holder"]["member"], HOSPITAL.0);
    chain.ok(HOSPITAL, "/v1/units/unpack", &json!({ "sscc": CASE, "items": [] })).await;
    let empty = item(&chain, HOSPITAL, &case).await;
    assert_eq!(empty["contents"], Value::Null);
    assert_eq!(
        (&empty["state"], &empty["actions"], &empty["is_on_hand"]),
        (&json!("unpacked"), &json!([]), &json!(false))
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn batch_has_its_history_actions_and_own_packs() {
    let chain = SupplyChain::new().await;
    let [details, packs] = ["details", "packs"].map(|part| format!("/v1/lots/{part}?product={GTIN}&lot=L1"));
    for (member, measures, actions) in [
        (MAKER, "recall withdraw quarantine", "shorten-expiry"),
        (AUTHORITY, "recall withdraw lock", "shorten-expiry extend-expiry"),
        (HOSPITAL, "", "shorten-expiry enter-notice"),
        (OTHER_MAKER, "", ""),
    ] {
        let batch = chain.get(member, &details).await;
        assert_eq!([column(&batch["measures"], ""), column(&batch["actions"], "")], [measures, actions]);
    }
    chain.ok(HOSPITAL, "/v1/packs/dispense", &scans(&["S1"])).await;
    chain.ok(HOSPITAL, "/v1/packs/ward-issue?site=77", &scans(&["S0"])).await;
    chain.ok(HOSPITAL, "/v1/packs/quarantine", &scans(&["S5"])).await;
    let page = chain.get(HOSPITAL, &format!("{packs}&offset=2&most=3")).await;
    assert_eq!([column(&page["packs"], "/serial"), column(&page["packs"], "/ward/site")], ["S4 S5 S0", "- - 77"]);
    assert_eq!((&page["total"], &page["packs"][1]["state"]), (&json!(5), &json!("quarantined")));
    assert_eq!(column(&chain.get(MAKER, &packs).await["packs"], "/serial"), "S6 S7 S8 S9");
    assert_eq!(chain.get(OTHER_HOSPITAL, &packs).await["total"], 0);

    let recall = json!({ "measure": "recall", "product": GTIN, "lot": "L1", "severity": 2, "cause": 4 });
    chain.ok(MAKER, "/v1/recalls", &recall).await;
    let batch = chain.get(HOSPITAL, &details).await;
    assert_eq!(
        [column(&batch["history"], "/kind"), column(&batch["stock"], "/packs")],
        ["lot-release lot-recall-reason", "4 1"]
    );
    assert_eq!(
        (&batch["history"][0]["expiry"], &batch["history"][1]["severity"]),
        (&json!(calendar::expiry_date()), &json!(2))
    );
    assert_eq!(chain.get(AUTHORITY, &details).await["measures"], json!(["lift"]));
    let listed = chain.get(HOSPITAL, &format!("/v1/lots?product={GTIN}")).await;
    assert_eq!(
        [column(&listed["batches"], "/state"), column(&listed["batches"], "/packs")],
        ["recalled active", "5 1"]
    );
    let nurse = chain.0.token_of(HOSPITAL, &[StaffRole::Nurse], PurposeOfUse::Treat);
    assert_eq!(chain.0.call("GET", &details, Some(&nurse), "").await.json()["stock"], Value::Null);
}

#[tokio::test(flavor = "multi_thread")]
async fn recorded_medicine_can_be_taken_over_and_hides_the_hospital() {
    let chain = SupplyChain::new().await;
    chain.record_outside().await;
    let uri = format!("/v1/medicines/details?product={OUTSIDE}");
    let (own, maker) = (chain.get(HOSPITAL, &uri).await, chain.get(MAKER, &uri).await);
    assert_eq!((&own["on_hand"], &own["history"][0]["member"]["member"]), (&json!(3), &json!(HOSPITAL.0)));
    assert_eq!(own["actions"], json!(["change", "enter-notice", "link"]));
    assert_eq!((&maker["actions"], &maker["owner"]), (&json!(["take-over", "link"]), &Value::Null));
    assert_eq!(column(&maker["history"], "/member/member"), "-");
    let mut medicine = maker["info"].clone();
    medicine["product"] = OUTSIDE.into();
    chain.ok(AUTHORITY, "/v1/medicines/consent", &json!({ "product": OUTSIDE, "member": MAKER.0 })).await;
    chain.ok(MAKER, "/v1/medicines/take-over", &medicine).await;
    let taken = chain.get(MAKER, &uri).await;
    assert_eq!((&taken["actions"], &taken["owner"]["member"]), (&json!(["change", "link"]), &json!(MAKER.0)));
    assert_eq!(column(&taken["history"], "/kind"), "product-record product-consent product-take-over");
    assert_eq!(chain.get(HOSPITAL, &uri).await["actions"], json!(["enter-notice", "link"]));
}
