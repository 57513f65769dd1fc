//! The requests that need a trading partner.

use super::{TestRequest, json_request, scan};
use crate::test_node::{GTIN, ME, TestNode};
use medproof_basics::keyring::{MemberKey, to_hex};
use medproof_core::{identity::MemberId, keys::KeyNumber};
use medproof_demo::region::gtin;
use medproof_server::access::{PurposeOfUse, StaffRole};
use serde_json::{Value, json};

/// Admits a trading partner, and builds the requests that invoice its order and decide two proposals to order from it.
pub(super) async fn requests(server: &TestNode, token: &str) -> Vec<TestRequest> {
    let prepare = async |token: &str, uri: &str, body: Value| {
        let response = server.call("POST", uri, Some(token), &body.to_string()).await;
        assert!(response.status.is_success(), "{uri} {}", response.text());
    };
    let key = MemberKey::new(MemberId(9), KeyNumber(1), &[9; 32]);
    let partner = json!({
        "member": 9, "roles": ["wholesaler"], "name_zh": "伙伴", "name_en": "Partner", "key": to_hex(&key.public().0),
        "signature": to_hex(&key.register(&server.node.genesis().chain_id()).0),
    });
    prepare(token, "/v1/members", partner).await;
    server.node.author().add(key);
    let lines = json!([{ "product": GTIN, "quantity": 5 }]);
    let order = json!({ "number": "P1", "supplier": { "member": ME.0 }, "lines": lines });
    prepare(&server.token_of(MemberId(9), &[StaffRole::Machine], PurposeOfUse::Treat), "/v1/purchase-orders", order)
        .await;
    let partner = server.token_of(MemberId(9), &[StaffRole::Machine], PurposeOfUse::Treat);
    for (token, uri) in [
        (token, "/v1/packs/ship?consignee=9"),
        (&partner, "/v1/packs/receive"),
        (&partner, "/v1/packs/ship?consignee=1"),
        (token, "/v1/packs/receive"),
    ] {
        prepare(token, uri, json!([scan("S00017")])).await;
    }
    prepare(token, "/v1/purchase-orders", json!({ "number": "P2", "supplier": { "member": 9 }, "lines": lines })).await;
    for product in [gtin(720), gtin(721)] {
        server.product(&product, false).await;
        prepare(token, "/v1/stock/levels", json!({ "product": product, "level": 5 })).await;
    }
    prepare(token, "/v1/contracts", json!({ "code": "reorder", "parameters": { "supplier": 9 } })).await;
    server.app.run_node_contracts_once().await.expect("two proposals");
    let at = |row, uri: &str, body: Value| TestRequest { uri: uri.into(), ..json_request(row, "", body) };
    vec![
        at("/v1/orders/{order}/invoices", "/v1/orders/P1/invoices", json!({ "number": "I1", "lines": lines })),
        at("/v1/orders/{order}/credit-notes", "/v1/orders/P1/credit-notes", json!({ "number": "C1", "lines": lines })),
        at("/v1/purchase-orders/{order}/assign", "/v1/purchase-orders/P2/assign", json!({ "codes": [scan("S00017")] })),
        at("/v1/contract-proposals/{number}/accept", "/v1/contract-proposals/1/accept", json!({})),
        at("/v1/contract-proposals/{number}/decline", "/v1/contract-proposals/2/decline", json!({})),
    ]
}
