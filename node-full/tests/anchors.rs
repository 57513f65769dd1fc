//! Tests anchor renewal on a chain that runs for longer than the trusting period of its first anchor.

use crate::test_node::{GTIN, TestNode};
use axum::http::StatusCode;
use medproof_core::{
    anchor::Anchor,
    client::{Client, TrustError, Update},
    encoding::Message,
    header::UnixMillis,
};
use medproof_ledger::{anchors, node::validator_key};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    members::service::approval::ApprovalRequest,
};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::fs;

const DAY_MS: u64 = 86_400_000;

/// A node whose chain started 2,000 days ago. Its clock is initially set to the chain's start time.
struct OldChainFixture(TestNode);

impl OldChainFixture {
    async fn new() -> Self {
        let test_node = TestNode::created_hours_ago(2_000 * 24).await;
        test_node.stock(GTIN, 1).await;
        Self(test_node)
    }

    /// Sets the clock to `day` days after genesis, commits a block, and renews the node's anchors.
    async fn advance_to_day(&self, day: u64) {
        let node = &self.0.node;
        node.clock().set(UnixMillis(node.genesis().time.0 + day * DAY_MS));
        let lot = json!({ "product": GTIN, "lot": format!("D{day}"), "expiry": calendar::expiry_date() });
        self.post("/v1/lots", &lot).await;
        node.anchors().renew(&node.view()).expect("renewed");
    }

    async fn post(&self, uri: &str, body: &Value) -> Value {
        let token = self.0.token(&[StaffRole::Admin, StaffRole::Machine, StaffRole::Pharmacist], PurposeOfUse::Hoperat);
        let response = self.0.call("POST", uri, Some(&token), &body.to_string()).await;
        assert!(response.status.is_success(), "{uri}: {}", response.text());
        response.json()
    }

    async fn approve(&self, uri: &str, body: &Value) {
        let node = &self.0.node;
        let mut request: ApprovalRequest = serde_json::from_value(self.post(uri, body).await).expect("a request");
        let read = request.read(&node.genesis().chain_id()).expect("for this chain");
        request.sign(&read, &validator_key(node.folder()).expect("a key").key, node.clock().now()).expect("signed");
        self.post("/v1/approvals", &json!(request)).await;
    }

    /// Changes the validator's voting power, which causes a validator set change (a hand-over).
    async fn hand_over(&self, power: u64) {
        let key = medproof_basics::keyring::to_hex(&self.0.node.anchor().set().validators()[0].key.0);
        self.approve("/v1/validators", &json!({ "validators": [{ "key": key, "power": power }] })).await;
    }

    async fn get<T: Message>(&self, uri: &str) -> T {
        T::from_bytes(&self.0.call("GET", uri, None, "").await.body).expect(uri)
    }

    /// Returns the anchor in use and the newest one.
    async fn anchors(&self) -> [Anchor; 2] {
        [self.get("/v1/anchor").await, self.get("/v1/anchor?newest=true").await]
    }

    /// Returns the start day and the trusting period in days, for the anchor in use and for the newest one.
    async fn anchor_days(&self) -> [(u64, u64); 2] {
        let begun = self.0.node.genesis().time.0;
        self.anchors().await.map(|one| ((one.header().time().0 - begun) / DAY_MS, one.trusting_period_ms() / DAY_MS))
    }

    async fn begin_with(&self, anchor: Anchor) -> Result<(), TrustError> {
        let update: Update = self.get(&format!("/v1/updates?from={}", anchor.header().height().0)).await;
        Client::new(anchor).advance(&update, self.0.node.clock().now()).map(drop)
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn new_clients_and_the_node_itself_get_verdicts_year_after_year() {
    let chain = OldChainFixture::new().await;
    let node = &chain.0.node;
    for (day, in_use, newest) in [
        (182, 0, 0),
        (183, 0, 0),
        (189, 0, 0),
        (190, 0, 183),
        (357, 0, 183),
        (358, 183, 183),
        (366, 183, 183),
        (373, 183, 366),
        (541, 366, 366),
        // The node was offline for longer than any anchor lasts.
        (1_500, 1_500, 1_500),
    ] {
        chain.advance_to_day(day).await;
        assert_eq!(chain.anchor_days().await, [(in_use, 365), (newest, 365)], "day {day}");
        let [in_use, newest] = chain.anchors().await;
        assert_eq!(chain.get::<Anchor>("/anchor.mpanchor").await, in_use, "day {day}");
        assert_eq!(anchors::stored(node.folder()).expect("a file"), in_use, "day {day}");
        assert_eq!([chain.begin_with(in_use).await, chain.begin_with(newest).await], [Ok(()), Ok(())], "day {day}");
        assert_eq!(chain.begin_with(node.anchor().clone()).await.is_ok(), day <= 365, "day {day}");
        let verdicts = chain.post("/v1/packs/verify", &json!([format!("]d201{GTIN}21S00000")])).await;
        assert_eq!(verdicts["verdicts"][0]["overall"], "ok", "day {day}: {verdicts}");
        chain.hand_over(day).await;
    }
    let first = node.folder().path().join(format!("anchor-{}.mpanchor", node.anchor().fingerprint()));
    assert_eq!(fs::read(first).expect("kept"), node.anchor().to_bytes());
    assert_eq!(chain.0.call("GET", "/v1/anchor?newest=please", None, "").await.status, StatusCode::BAD_REQUEST);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_anchor_has_the_trusting_period_of_its_own_day_on_every_node() {
    let mut chain = OldChainFixture::new().await;
    for (day, period_ms) in [(10, 50 * DAY_MS), (20, 400 * DAY_MS), (183, 1), (384, 90 * DAY_MS)] {
        chain.advance_to_day(day).await;
        chain.approve("/v1/parameters", &json!({ "trusting_period_ms": period_ms })).await;
    }
    chain.advance_to_day(395).await;
    assert_eq!(chain.anchor_days().await, [(183, 400), (395, 90)]);
    let expected = chain.anchors().await;
    chain.0.stop_consensus().await;
    // Reopen the node with each of these anchor files: the current anchor (a restart), the genesis anchor (a node that
    // joined today), a damaged file, and another chain's anchor.
    let foreign = TestNode::stocked(1).await.node.anchor().to_bytes();
    for file in [expected[0].to_bytes(), chain.0.node.anchor().to_bytes(), b"damaged".to_vec(), foreign] {
        fs::write(chain.0.node.folder().anchor(), file).expect("written");
        chain = OldChainFixture(chain.0.reopened().await);
        chain.0.node.anchors().renew(&chain.0.node.view()).expect("renewed");
        assert_eq!(chain.anchors().await, expected);
        assert_eq!(anchors::stored(chain.0.node.folder()).expect("a file"), expected[0]);
    }
}
