//! Tests of trade steps (orders, confirmations, despatch advices and deliveries) over the HTTP API: who can see them,
//! and which are still pending.

use crate::test_node::TestNode;
use axum::http::StatusCode;
use medproof_core::identity::MemberId;
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use serde_json::{Value, json};

#[tokio::test(flavor = "multi_thread")]
async fn steps_of_trades_are_read_from_the_newest_to_the_oldest() {
    let server = TestNode::region(&RateLimits::default()).await;
    let token = server.token_of(MemberId(7), &[StaffRole::GoodsIn], PurposeOfUse::Hoperat);
    for packs in [1, 2] {
        let order = json!({ "step": "order", "counterparty": 2, "document": { "packs": packs } }).to_string();
        assert_eq!(server.call("POST", "/v1/orders", Some(&token), &order).await.status, StatusCode::CREATED);
    }
    let steps = async |query: &str| server.call("GET", &format!("/v1/orders{query}"), Some(&token), "").await.json();
    let all = steps("").await;
    assert_eq!((&all["steps"][0]["documents"][0]["document"]["packs"], &all["next"]), (&json!(2), &Value::Null));
    let older = steps(&format!("?before={}", all["steps"][0]["index"])).await;
    assert_eq!(older["steps"].as_array(), all["steps"].as_array().map(|steps| steps[1..].to_vec()).as_ref());
    let newest = steps("?most=1").await;
    assert_eq!(newest, json!({ "steps": [all["steps"][0]], "next": all["steps"][0]["index"] }));

    // The counterparty sees the steps too, including those added after its first query. Other members see none.
    let steps_of = async |member| {
        let token = server.token_of(MemberId(member), &[StaffRole::GoodsIn], PurposeOfUse::Hoperat);
        server.call("GET", "/v1/orders", Some(&token), "").await.json()["steps"].clone()
    };
    assert_eq!((steps_of(2).await, steps_of(3).await), (all["steps"].clone(), json!([])));
    let confirmation =
        json!({ "step": "confirmation", "counterparty": 2, "follows": all["steps"][0]["trade"], "document": {} });
    assert_eq!(
        server.call("POST", "/v1/orders", Some(&token), &confirmation.to_string()).await.status,
        StatusCode::CREATED
    );
    assert_eq!(steps_of(2).await.as_array().map(Vec::len), Some(3));

    // `awaited=true` lists the despatch advices that have no delivery yet.
    let post_step = async |member, step: &str, counterparty: u32, follows: &Value| {
        let token = server.token_of(MemberId(member), &[StaffRole::GoodsIn], PurposeOfUse::Hoperat);
        let step =
            json!({ "step": step, "counterparty": counterparty, "follows": follows, "document": {} }).to_string();
        server.call("POST", "/v1/orders", Some(&token), &step).await.json()["trade"].clone()
    };
    let sent = [
        post_step(2, "despatch-advice", 7, &Value::Null).await,
        post_step(2, "despatch-advice", 7, &Value::Null).await,
    ];
    let awaited = async || {
        let steps = steps("?awaited=true").await["steps"].as_array().cloned().unwrap_or_default();
        steps.iter().map(|step| step["trade"].clone()).collect::<Vec<_>>()
    };
    assert_eq!(awaited().await, [sent[1].clone(), sent[0].clone()]);
    post_step(7, "delivery", 2, &sent[1]).await;
    assert_eq!(awaited().await, [sent[0].clone()]);

    // `unsent=true` lists an order until a despatch advice follows either the order or the order's confirmation.
    let ordered = [post_step(2, "order", 7, &Value::Null).await, post_step(2, "order", 7, &Value::Null).await];
    let confirmed = post_step(7, "confirmation", 2, &ordered[0]).await;
    let unsent = async || {
        let steps = steps("?unsent=true").await["steps"].as_array().cloned().unwrap_or_default();
        steps.iter().map(|step| step["trade"].clone()).collect::<Vec<_>>()
    };
    assert_eq!(unsent().await, [ordered[1].clone(), ordered[0].clone()]);
    post_step(7, "despatch-advice", 2, &confirmed).await;
    assert_eq!(unsent().await, [ordered[1].clone()]);

    // If the goods have already been shipped, the despatch advice can reuse the shipment's trade ID. A second step with
    // the same trade ID is rejected.
    let named = json!({ "step": "despatch-advice", "counterparty": 2, "follows": ordered[1], "trade": "ab".repeat(32), "document": {} });
    let first = server.call("POST", "/v1/orders", Some(&token), &named.to_string()).await;
    assert_eq!((first.status, &first.json()["trade"]), (StatusCode::CREATED, &named["trade"]));
    assert_eq!(server.call("POST", "/v1/orders", Some(&token), &named.to_string()).await.status, 400);
    assert_eq!(unsent().await, Vec::<Value>::new());
}
