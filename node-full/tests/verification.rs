//! Verification requests as defined by the GS1 Lightweight Messaging Standard 1.1.

use crate::test_node::{GTIN, TestNode};
use medproof_basics::config::{Config, MemberConfig};
use medproof_server::access::{PurposeOfUse, StaffRole};
use medproof_tests::calendar;
use serde_json::{Value, json};

const COMMON_PARAMS: &str = "linkType=verificationService&context=dscsaSaleableReturn&reqGLN=0321012345676";
const UUID: &str = "21EC2020-3AEA-4069-A2DD-08002B30309D";

async fn with_gln() -> TestNode {
    let server = TestNode::stocked(2).await;
    let member = MemberConfig { site: 614_141_000_005, ..MemberConfig::default() };
    Config { member, ..Config::default() }.save(server.node.folder()).expect("written");
    server.restarted().await
}

async fn get_json(server: &TestNode, path: &str) -> (u16, Value) {
    let response = server.call("GET", path, None, "").await;
    (response.status.as_u16(), response.json())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_returned_pack_is_verified_by_what_is_printed_on_it() {
    let server = with_gln().await;
    let verify = async |lot: &str, serial: &str, expiry: &str| {
        let path = format!("/verify/gtin/{GTIN}/lot/{lot}/ser/{serial}?exp={expiry}&{COMMON_PARAMS}&corrUUID={UUID}");
        let (status, response) = get_json(&server, &path).await;
        assert_eq!(
            (status, &response["corrUUID"], &response["responderGLN"]),
            (200, &json!(UUID), &json!("0614141000005"))
        );
        let time = response["verificationTimestamp"].as_str().expect("a time");
        assert!(time.len() == "2018-08-14T23:29:00.000Z".len() && time.ends_with('Z'), "{time}");
        response["data"].clone()
    };
    let (exp, wrong) = (calendar::expiry_yymmdd(), calendar::expiry_yymmdd().replace("0531", "0630"));
    let failed = |reason: &str| json!({ "verified": false, "verificationFailureReason": reason });
    assert_eq!(verify("L1", "S00000", &exp).await, json!({ "verified": true }));
    assert_eq!(verify("L2", "S00000", &exp).await, failed("No_match_GTIN_Serial_Lot"));
    assert_eq!(verify("L1", "S00000", &exp).await, json!({ "verified": true }));
    assert_eq!(verify("L1", "S00000", &wrong).await, failed("No_match_GTIN_Serial_Expiry"));
    assert_eq!(verify("L2", "S00000", &wrong).await, failed("No_match_GTIN_Serial_Lot_Expiry"));
    assert_eq!(verify("L1", "nobody", &exp).await, failed("No_match_GTIN_Serial"));
    // A recalled pack still matches, but the response flags the recall.
    let qa = server.token(&[StaffRole::Qa], PurposeOfUse::Hoperat);
    let recall = json!({ "measure": "recall", "product": GTIN, "lot": "L1", "severity": 1 }).to_string();
    assert_eq!(server.call("POST", "/v1/recalls", Some(&qa), &recall).await.status, 201);
    assert_eq!(verify("L1", "S00001", &exp).await, json!({ "verified": true, "additionalInfo": "Recalled" }));
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_literal_fields_of_a_request_are_verified() {
    let server = with_gln().await;
    let exp = calendar::expiry_yymmdd();
    let no_match = json!({ "verified": false, "verificationFailureReason": "No_match_GTIN_Serial" });
    for (gtin, lot, serial) in [
        // Each of these combinations would be ambiguous if it were joined into one scanned text.
        ("04012345678901", "X", "A4012345678901"),
        (GTIN, "L1", "A4012345678901"),
        (GTIN, "L1", format!("S0000017{exp}").as_str()),
        (GTIN, "L1", "S0000010L1"),
        (GTIN, "L121S00000", "A1"),
        (GTIN, "l1", "s00000"),
    ] {
        let path = format!("/verify/gtin/{gtin}/lot/{lot}/ser/{serial}?exp={exp}&{COMMON_PARAMS}&corrUUID={UUID}");
        let (status, response) = get_json(&server, &path).await;
        assert_eq!((status, &response["data"]), (200, &no_match), "{path}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_with_an_old_state_does_not_verify() {
    let server = TestNode::created_hours_ago(1).await;
    server.stock(GTIN, 1).await;
    let member = MemberConfig { site: 614_141_000_005, ..MemberConfig::default() };
    Config { member, ..Config::default() }.save(server.node.folder()).expect("written");
    // Reopen the node without starting consensus, so that it produces no new block and its ledger stays outdated.
    let server = server.reopened().await;
    let exp = calendar::expiry_yymmdd();
    let path = format!("/verify/gtin/{GTIN}/lot/L1/ser/S00000?exp={exp}&{COMMON_PARAMS}&corrUUID={UUID}");
    let (status, response) = get_json(&server, &path).await;
    assert_eq!((status, response["type"].as_str()), (503, Some("node.outdated")), "{response}");
}

#[tokio::test(flavor = "multi_thread")]
async fn error_names_the_missing_or_invalid_parameter() {
    let server = with_gln().await;
    let path = format!("/verify/gtin/{GTIN}/lot/L1/ser/S00000");
    for (path, name) in [
        (format!("{path}?exp=300531&corrUUID={UUID}"), "reqGLN"),
        (format!("{path}?exp=300531&{COMMON_PARAMS}"), "corrUUID"),
        (format!("{path}?exp=300531&{COMMON_PARAMS}&corrUUID=21EC2020-3AEA-1069-A2DD-08002B30309D"), "corrUUID"),
        (format!("{path}?exp=2030&{COMMON_PARAMS}&corrUUID={UUID}"), "exp"),
        (format!("/verify/gtin/12345/lot/L1/ser/S1?exp=300531&{COMMON_PARAMS}&corrUUID={UUID}"), "gtin"),
        (format!("/checkConnectivity?gtin={GTIN}"), "reqGLN"),
    ] {
        let (status, response) = get_json(&server, &path).await;
        assert_eq!((status, response["type"].as_str()), (400, Some("request.parameter")), "{path}");
        assert!(response["detail"].as_str().expect("text").contains(name), "{response}");
    }
    let connected = get_json(&server, &format!("/checkConnectivity?gtin={GTIN}&{COMMON_PARAMS}")).await;
    assert_eq!(connected, (200, json!({ "responderGLN": "0614141000005" })));
    // A node without a GLN returns a specific error.
    let other = TestNode::stocked(1).await;
    let (status, response) = get_json(&other, &format!("/checkConnectivity?gtin={GTIN}&{COMMON_PARAMS}")).await;
    assert_eq!((status, response["type"].as_str()), (404, Some("node.member.gln")));
}
