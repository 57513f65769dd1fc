//! Recall notices: anyone can verify who recalled a lot, when and why, without trusting a node.

#![allow(clippy::expect_used, clippy::indexing_slicing, reason = "tests")]

use crate::test_node::{GTIN, TestNode};
use axum::http::{StatusCode, header};
use medproof_core::{
    encoding::Message,
    plain::{Client, Recalled},
    proof::Proof,
};
use medproof_server::access::{PurposeOfUse, StaffRole};
use serde_json::json;

#[tokio::test(flavor = "multi_thread")]
async fn recall_notice_proves_sender_date_and_reason() {
    let server = TestNode::stocked(2).await;
    let uri = format!("/v1/notices?product=1:{GTIN}&lot=L1&have=0");
    assert_eq!(server.call("GET", &uri, None, "").await.status, StatusCode::NOT_FOUND, "not recalled");

    let (qa, product) = (server.token(&[StaffRole::Qa], PurposeOfUse::Hoperat), format!("1:{GTIN}"));
    let recall = |fields| json!({ "measure": "recall", "product": GTIN, "lot": "L1", "severity": 1, "cause": fields });
    let unknown = server.call("POST", "/v1/recalls", Some(&qa), &recall(9).to_string()).await;
    assert_eq!((unknown.status.as_u16(), unknown.code().as_str()), (400, "request.parameter"));
    let done = server.call("POST", "/v1/recalls", Some(&qa), &recall(2).to_string()).await.json();
    assert_eq!(done["cause_recorded"], true, "{done}");

    let anchor = server.call("GET", "/v1/anchor", None, "").await.body;
    let notice = server.call("GET", &uri, None, "").await;
    assert_eq!(notice.headers[header::CONTENT_TYPE], "application/vnd.medproof.notice", "{}", notice.text());
    let read = |product: &str, lot, notice: &[u8]| {
        Client::new(&anchor).expect("an anchor").verify_notice(product, lot, notice, server.now_ms())
    };
    let recalled = read(&product, Some("L1"), &notice.body).expect("a notice");
    let sender = recalled.sender.as_ref().map(|sender| sender.name_en.is_empty());
    let today = u32::try_from(server.now_ms() / 86_400_000).expect("a day");
    assert_eq!(
        (recalled.kind, recalled.day, recalled.role, recalled.severity, recalled.reason, sender),
        (508, today, 4, 1, 2, Some(false))
    );

    // The notice is valid only for the recalled lot, and a modified notice cannot prove different details.
    for (product, lot) in [(&*product, Some("L2")), (&*product, None), ("1:09504000000011", Some("L1"))] {
        assert_eq!(read(product, lot, &notice.body).map_err(|problem| problem.code), Err("trust.proof.other-scan"));
    }
    assert!(read("GTIN", Some("L1"), &notice.body).is_err());
    let bare = Recalled { sender: None, ..recalled.clone() };
    for offset in 0..notice.body.len() {
        let mut changed = notice.body.clone();
        changed[offset] ^= 1;
        let read = read(&product, Some("L1"), &changed);
        assert!(read.as_ref().map_or(true, |read| *read == bare || *read == recalled), "byte {offset}: {read:?}");
    }

    // No notice is served once the recall is lifted, even if its data is still stored.
    let regulator = server.token(&[StaffRole::Regulator], PurposeOfUse::Hoperat);
    let lift = json!({ "measure": "lift", "product": GTIN, "lot": "L1" }).to_string();
    assert_eq!(server.call("POST", "/v1/recalls", Some(&regulator), &lift).await.status, StatusCode::CREATED);
    assert_eq!(server.call("GET", &uri, None, "").await.status, StatusCode::NOT_FOUND, "lifted");
}

#[tokio::test(flavor = "multi_thread")]
async fn anyone_can_list_the_lots_that_are_recalled_now() {
    let server = TestNode::stocked(2).await;
    let uri = format!("/v1/recalled-lots?product={GTIN}");
    assert_eq!(server.call("GET", &uri, None, "").await.json(), json!({ "lots": [] }));

    let regulator = server.token(&[StaffRole::Regulator], PurposeOfUse::Hoperat);
    for (measure, lots) in [("lock", &[][..]), ("unlock", &[]), ("recall", &["L1"]), ("lift", &[])] {
        let body = json!({ "measure": measure, "product": GTIN, "lot": "L1" }).to_string();
        let response = server.call("POST", "/v1/recalls", Some(&regulator), &body).await;
        assert_eq!(response.status, StatusCode::CREATED, "{measure}: {}", response.text());
        assert_eq!(server.call("GET", &uri, None, "").await.json(), json!({ "lots": lots }), "{measure}");
        // The proof also has a lot that is locked or in quarantine.
        for (named, keys) in [("", 2), ("L1%20L9%20L1", 3)] {
            let response = server.call("GET", &format!("/v1/proofs?product={GTIN}&lots={named}"), None, "").await;
            assert_eq!(Proof::from_bytes(&response.body).map(|proof| proof.keys().len()), Ok(keys), "{measure}");
        }
    }
    for named in ["L%23".into(), "L1%20".repeat(51)] {
        let response = server.call("GET", &format!("/v1/proofs?product={GTIN}&lots={named}"), None, "").await;
        assert_eq!(response.status, StatusCode::BAD_REQUEST, "{named}");
    }

    let unknown = server.call("GET", "/v1/recalled-lots?product=09504000000019", None, "").await;
    assert!(unknown.status.is_client_error(), "{}", unknown.text());
}
