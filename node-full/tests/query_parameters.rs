//! Tests that endpoints read the query parameters that they document, and document those that they read.

use crate::test_node::TestNode;
use axum::http::StatusCode;
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::openapi,
};
use serde_json::json;

#[tokio::test(flavor = "multi_thread")]
async fn goods_receipts_are_limited_by_most_or_limit() {
    let node = TestNode::stocked(1).await;
    let token = node.token(&[StaffRole::Pharmacist], PurposeOfUse::Treat);
    for note in ["A", "B", "C"] {
        let line = json!({ "code": crate::goods_in::batch(crate::goods_in::SALINE, "B"), "quantity": 1, "medicine": { "name_en": "Saline" } });
        let delivery = json!({ "delivery_note": note, "lines": [line] }).to_string();
        let received = node.call("POST", "/v1/goods-in", Some(&token), &delivery).await;
        assert_eq!(received.status, StatusCode::CREATED, "{}", received.text());
    }
    for (query, count) in [("", 3), ("most=1", 1), ("limit=2", 2), ("most=1&limit=2", 1)] {
        let page = node.call("GET", &format!("/v1/goods-in?{query}"), Some(&token), "").await.json();
        assert_eq!(page["receipts"].as_array().unwrap().len(), count, "{query}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refusal_names_the_parameter_and_the_cause() {
    let node = TestNode::stocked(1).await;
    let token = node.token(&[StaffRole::Pharmacist, StaffRole::GoodsIn], PurposeOfUse::Treat);
    for (method, uri, detail) in [
        ("GET", "/v1/items", "The parameter code is required."),
        ("GET", "/v1/timeline", "Check the parameter code."),
        ("GET", "/v1/alerts?open=1", "The parameter open must be `true` or `false`, not `1`."),
        ("GET", "/v1/goods-in?most=x", "The parameter most must be a whole number within its range, not `x`."),
        ("POST", "/v1/packs/ship", "The parameter consignee is required."),
    ] {
        assert_eq!(
            node.call(method, uri, Some(&token), if method == "GET" { "" } else { "[]" }).await.json()["detail"],
            detail,
            "{uri}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_change_accepts_only_its_own_parameters() {
    let node = TestNode::stocked(1).await;
    let token = node.token(&[StaffRole::Pharmacist, StaffRole::GoodsIn], PurposeOfUse::Treat);
    for (uri, code) in [
        // A misspelt name is reported before the parameter that it leaves missing.
        ("/v1/packs/ship?consigne=2", "request.unknown-parameter"),
        ("/v1/packs/dispense?consignee=2", "request.unknown-parameter"),
        // The query is accepted, so the empty body is the error.
        ("/v1/packs/ship?consignee=2&consignee=2", "request.body"),
        ("/v1/packs/dispense?reason=unused", "request.body"),
        ("/v1/orders?most=1", "request.body"),
        ("/v1/stock/receive?as=hospital", "request.body"),
    ] {
        assert_eq!(node.call("POST", uri, Some(&token), "{").await.code(), code, "{uri}");
    }
}

#[test]
fn the_parameters_of_a_handler_are_documented_in_order() {
    let document = openapi::document();
    for (method, path, expected) in [
        ("get", "/v1/goods-in", &["before", "most", "limit"][..]),
        ("get", "/v1/products/{scheme}/{code}", &["have"]),
        ("get", "/01/{link}", &["linkType", "have"]),
        ("get", "/v1/leaflets", &["product", "as"]),
        ("post", "/v1/recalls", &["as"]),
        ("post", "/v1/packs/return", &["as", "capacity", "site", "reason", "consignee", "trade"]),
    ] {
        let parameters = document["paths"][path][method]["parameters"].as_array().unwrap();
        let names: Vec<_> = parameters.iter().filter(|it| it["in"] == "query").map(|it| &it["name"]).collect();
        assert_eq!(json!(names), json!(expected), "{path}");
    }
}
