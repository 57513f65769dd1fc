//! The effects of the requests that change members and their keys.

use super::{member_requests, scan};
use crate::test_node::TestNode;
use axum::http::StatusCode;
use medproof_server::access::{PurposeOfUse, StaffRole};
use serde_json::{Value, json};

/// Checks that the regulator manages members. Also checks key rotation: the node generates the member's next key, and
/// that key replaces the old one immediately.
#[tokio::test(flavor = "multi_thread")]
async fn a_key_is_rotated_by_the_node_and_members_are_governed_by_the_authority() {
    let server = TestNode::stocked(2).await;
    let authority = server.token(&[StaffRole::Regulator], PurposeOfUse::Hoperat);
    let admin = server.token(&[StaffRole::Admin], PurposeOfUse::Hoperat);
    for call in member_requests(&server.node.genesis().chain_id()).into_iter().take(3) {
        let headers = [("authorization", authority.as_str()), ("content-type", call.media_type)];
        let response = server.call_bytes("POST", &call.uri, &headers, call.body).await;
        assert_eq!(response.status, StatusCode::CREATED, "{} {}", call.uri, response.text());
    }
    let member = |number: usize| {
        let call = server.call("GET", "/v1/members", Some(&admin), "");
        async move { call.await.json()["members"][number - 1].clone() }
    };
    let second = member(2).await;
    assert_eq!((&second["state"], &second["roles"]), (&json!("admitted"), &json!(["wholesaler", "pharmacy"])));
    let send = |uri: &'static str, token: &str, body: Value| {
        let (server, token) = (&server, token.to_owned());
        async move { server.call("POST", uri, Some(&token), &body.to_string()).await }
    };
    for (change, state) in [("suspend", "suspended"), ("resume", "admitted")] {
        let done = send("/v1/members/2", &authority, json!({ "change": change, "reason": 2 })).await;
        assert_eq!(done.status, StatusCode::CREATED, "{change} {}", done.text());
        assert_eq!(member(2).await["state"], state);
    }
    // Irreversible changes to another member need the validators' approval.
    for (uri, change) in [
        ("/v1/members/2", json!({ "change": "exclude" })),
        ("/v1/members/2/keys", json!({ "change": "revoke", "number": 1 })),
        ("/v1/members/2/keys", json!({ "change": "compromised", "number": 1, "since_ms": 1 })),
    ] {
        let refused = send(uri, &authority, change).await;
        assert_eq!((refused.status, refused.code().as_str()), (StatusCode::CONFLICT, "rules.governance.approval"));
    }
    // Only the member itself can rotate its key.
    let other = send("/v1/members/2/keys", &admin, json!({ "change": "rotate" })).await;
    assert_eq!(other.code(), "access.member-other");
    let rotated = send("/v1/members/1/keys", &admin, json!({ "change": "rotate" })).await;
    assert_eq!(rotated.status, StatusCode::CREATED, "{}", rotated.text());
    let keys = member(1).await["keys"].clone();
    assert_eq!([0, 1, 2].map(|key: usize| keys[key]["revoked_at_ms"].is_u64()), [true, false, false], "{keys}");
    let nurse = server.token(&[StaffRole::Nurse], PurposeOfUse::Treat);
    let dispensed = send("/v1/packs/dispense", &nurse, json!([scan("S00000")])).await;
    assert_eq!(dispensed.status, StatusCode::OK, "{}", dispensed.text());
    assert_eq!(medproof_basics::keyring::member_keys(&server.node.folder().keys()).expect("read").len(), 2);
    let marked = json!({ "change": "compromised", "number": 1, "since_ms": server.now_ms() - 1 });
    assert_eq!(send("/v1/members/1/keys", &admin, marked).await.status, StatusCode::CREATED);
    assert!(member(1).await["keys"][0]["compromised_since_ms"].is_u64());
    // The node reports an error if it has no valid member key.
    assert_eq!(send("/v1/members/1/keys", &admin, json!({ "change": "revoke", "number": 3 })).await.status, 201);
    let refused = send("/v1/packs/dispense", &nurse, json!([scan("S00001")])).await;
    assert_eq!((refused.status, refused.code().as_str()), (StatusCode::FORBIDDEN, "node.member.no-key"));
}
