//! A single in-process node with its HTTP router, for use in tests.

#![allow(dead_code, reason = "each test file uses its own part")]

pub(crate) mod epcis_check;
mod openapi_check;
mod openapi_schemas;
mod token_clock;

use crate::goods::amoxicillin;
use axum::{
    Router,
    body::Body,
    extract::ConnectInfo,
    http::{HeaderMap, Request, StatusCode},
};
use http_body_util::BodyExt;
use medproof_basics::{clock::Clock, config::Config, folder::DataFolder};
use medproof_core::{
    header::UnixMillis,
    identity::{Lot, MemberId, ProductCode, Serial},
};
use medproof_ledger::{
    genesis_file::{self, Role},
    node::{self, Node},
};
use medproof_rules::body::{Act, LotRelease, PackRegister, ProductRegister};
use medproof_server::{
    access::{Caller, PurposeOfUse, StaffRole},
    auth::service::token::{TokenIssuer, issuer},
    http::{self, AppState, limits::RateLimits},
};
use medproof_tests::calendar;
use serde_json::Value;
use std::{net::SocketAddr, num::NonZero, sync::Arc};
use tower::ServiceExt;

pub(crate) const ME: MemberId = MemberId(1);
pub(crate) const GTIN: &str = "09504000059101";

/// An HTTP response with its body fully read.
pub(crate) struct TestResponse {
    pub(crate) status: StatusCode,
    pub(crate) headers: HeaderMap,
    pub(crate) body: Vec<u8>,
}

impl TestResponse {
    pub(crate) fn text(&self) -> String {
        String::from_utf8_lossy(&self.body).into_owned()
    }

    pub(crate) fn json(&self) -> Value {
        serde_json::from_slice(&self.body).unwrap_or_else(|_| panic!("{} {}", self.status, self.text()))
    }

    pub(crate) fn code(&self) -> String {
        let body: Option<Value> = serde_json::from_slice(&self.body).ok();
        // The error code is normally in the field `type`. Responses under `/epcis` use `code` instead, because the
        // EPCIS standard defines its own values for `type`. FHIR responses put the error code in an `OperationOutcome`.
        let coded = |body: &Value| body.pointer("/issue/0/details/coding/0/code").cloned();
        let text = |body: Value| {
            let code = coded(&body).or_else(|| body.get("code").or_else(|| body.get("type")).cloned())?;
            Some(code.as_str()?.to_owned())
        };
        body.and_then(text).unwrap_or_default()
    }
}

pub(crate) struct TestNode {
    pub(crate) node: Arc<Node>,
    pub(crate) router: Router,
    pub(crate) app: http::SharedState,
    issuer: TokenIssuer,
    consensus: Option<medproof_consensus::ConsensusHandle>,
    temp_dir: tempfile::TempDir,
}

impl TestNode {
    pub(crate) async fn new(quotas: &RateLimits) -> Self {
        Self::create(jiff::Timestamp::now(), Clock::wall(), quotas).await
    }

    /// Creates a node whose genesis and clock are `hours` in the past. [`Self::restarted`] switches it to the wall
    /// clock.
    pub(crate) async fn created_hours_ago(hours: i64) -> Self {
        let then = jiff::Timestamp::now() - jiff::SignedDuration::from_hours(hours);
        let time = UnixMillis(then.as_millisecond().try_into().expect("after 1970"));
        Self::create(then, Clock::injected(time), &RateLimits::default()).await
    }

    /// Creates a node whose chain starts with the given rules version.
    pub(crate) async fn with_rules_version(rules_version: u32) -> Self {
        Self::with_rules_and_clock(rules_version, jiff::Timestamp::now(), Clock::wall()).await
    }

    pub(crate) async fn with_rules_and_clock(rules_version: u32, genesis: jiff::Timestamp, clock: Clock) -> Self {
        let temp_dir = tempfile::tempdir().expect("a folder");
        let folder = DataFolder::new(temp_dir.path().join("data"));
        let mut file = genesis_file::GenesisFile::new("Hospital", genesis);
        file.rules_version = rules_version;
        let (key, _) = node::founding_keys(&folder, ME).expect("keys");
        file.members.push(genesis_file::MemberEntry::new(&key, &Role::ALL, "Hospital"));
        node::init_with(&folder, file).expect("made");
        let mut this = Self::opened(temp_dir, clock, &RateLimits::default());
        this.start_consensus().await;
        this.product(GTIN, false).await;
        this
    }

    async fn create(genesis: jiff::Timestamp, clock: Clock, quotas: &RateLimits) -> Self {
        let temp_dir = tempfile::tempdir().expect("a folder");
        let folder = DataFolder::new(temp_dir.path().join("data"));
        node::init(&folder, "Hospital", genesis).expect("made");
        let mut this = Self::opened(temp_dir, clock, quotas);
        this.start_consensus().await;
        this.product(GTIN, false).await;
        this
    }

    /// Creates a node for the demo region, with the keys of all its members and no events yet.
    pub(crate) async fn region(quotas: &RateLimits) -> Self {
        Self::region_with(quotas, |_| ()).await
    }

    pub(crate) async fn region_with(quotas: &RateLimits, configure: fn(&mut Config)) -> Self {
        let temp_dir = tempfile::tempdir().expect("a folder");
        let folder = DataFolder::new(temp_dir.path().join("data"));
        medproof_demo::create(&folder, Config::default()).expect("made");
        let mut config = config(&folder, quotas);
        configure(&mut config);
        let node = medproof_demo::open(folder, config).expect("opened");
        Self::started(temp_dir, node).await
    }

    pub(crate) fn opened(temp_dir: tempfile::TempDir, clock: Clock, quotas: &RateLimits) -> Self {
        let folder = DataFolder::new(temp_dir.path().join("data"));
        let config = config(&folder, quotas);
        let open = || Node::open(folder.clone(), config.clone(), clock.clone());
        let mut node = open();
        // Another thread may still be closing the store of an earlier node.
        for _ in 0..1_200 {
            if node.as_ref().is_err_and(|error| error.code().as_str() == medproof_store::StoreError::InUse.code()) {
                std::thread::sleep(std::time::Duration::from_millis(50));
                node = open();
            }
        }
        Self::without_consensus(temp_dir, Arc::new(node.expect("opened")))
    }

    async fn started(temp_dir: tempfile::TempDir, node: Arc<Node>) -> Self {
        let mut this = Self::without_consensus(temp_dir, node);
        this.start_consensus().await;
        this
    }

    /// Creates a node that serves requests but produces no blocks.
    pub(crate) fn without_consensus(temp_dir: tempfile::TempDir, node: Arc<Node>) -> Self {
        let app = AppState::new(Arc::clone(&node)).expect("a state");
        let issuer = issuer(&node).expect("a key");
        Self { node, router: app.router(), app, issuer, consensus: None, temp_dir }
    }

    /// Stops block production.
    pub(crate) async fn stop_consensus(&mut self) {
        self.consensus.take().expect("running").stop().await.expect("stopped");
    }

    /// Starts block production without restarting the node.
    pub(crate) async fn start_consensus(&mut self) {
        self.consensus = Some(self.node.start().await.expect("started"));
    }

    /// Restarts the node.
    pub(crate) async fn restarted(self) -> Self {
        let mut this = self.reopened().await;
        this.start_consensus().await;
        this
    }

    /// Reopens the node without starting consensus.
    pub(crate) async fn reopened(self) -> Self {
        let Self { node, router, app, consensus, temp_dir, .. } = self;
        let quotas = node.config().api.limits.clone();
        if let Some(consensus) = consensus {
            consensus.stop().await.expect("stopped");
        }
        // Wait for the remaining background tasks to release the ledger.
        let ledger = Arc::downgrade(node.ledger());
        drop((router, app, node));
        for _ in 0..2_400 {
            if ledger.strong_count() == 0 {
                break;
            }
            tokio::time::sleep(std::time::Duration::from_millis(50)).await;
        }
        Self::opened(temp_dir, Clock::wall(), &quotas)
    }

    pub(crate) async fn stocked(count: usize) -> Self {
        let this = Self::new(&RateLimits::default()).await;
        this.stock(GTIN, count).await;
        this
    }

    pub(crate) async fn stock(&self, gtin: &str, count: usize) {
        let (product, lot) = self.release_lot(gtin, "L1").await;
        let serials = (0..count).map(|number| Serial::new(&format!("S{number:05}")).expect("a serial")).collect();
        self.submit(Act::PackRegister(PackRegister { product, lot, quantity: NonZero::<u16>::MIN, serials })).await;
    }

    /// Releases a lot without a request, so that it leaves no audit entry.
    pub(crate) async fn release_lot(&self, gtin: &str, lot: &str) -> (ProductCode, Lot) {
        let product = ProductCode::from_gtin14(gtin).expect("a GTIN");
        let lot = Lot::new(lot).expect("a lot");
        let expiry = calendar::expiry_day();
        self.submit(Act::LotRelease(LotRelease { product: product.clone(), lot: lot.clone(), expiry })).await;
        (product, lot)
    }

    pub(crate) fn now_ms(&self) -> u64 {
        self.node.clock().now().0
    }

    pub(crate) fn token(&self, staff: &[StaffRole], purpose: PurposeOfUse) -> String {
        self.token_of(ME, staff, purpose)
    }

    pub(crate) fn token_of(&self, member: MemberId, staff: &[StaffRole], purpose: PurposeOfUse) -> String {
        self.token_from(member, staff, purpose, 0)
    }

    /// Issues a token whose subject (the user name) is `subject`.
    pub(crate) fn token_named(&self, subject: &str, staff: &[StaffRole], purpose: PurposeOfUse) -> String {
        self.token_as(ME, subject, staff, purpose)
    }

    /// Like [`Self::token_named`], for any member.
    pub(crate) fn token_as(
        &self,
        member: MemberId,
        subject: &str,
        staff: &[StaffRole],
        purpose: PurposeOfUse,
    ) -> String {
        let caller = Caller { subject: subject.into(), member, staff: staff.to_vec(), purpose: Some(purpose) };
        format!("Bearer {}", self.issuer.issue(&caller, Clock::wall().now(), 1).expect("a token"))
    }

    /// Issues a token that expires in `seconds`.
    pub(crate) fn expiring_token(&self, staff: &[StaffRole], purpose: PurposeOfUse, seconds: u64) -> String {
        self.token_from(ME, staff, purpose, 3_600 - seconds)
    }

    fn token_from(&self, member: MemberId, staff: &[StaffRole], purpose: PurposeOfUse, age_s: u64) -> String {
        let caller = Caller { subject: "tester".into(), member, staff: staff.to_vec(), purpose: Some(purpose) };
        let then = UnixMillis(Clock::wall().now().0 - age_s * 1_000);
        format!("Bearer {}", self.issuer.issue(&caller, then, 1).expect("a token"))
    }

    pub(crate) async fn call(&self, method: &str, uri: &str, token: Option<&str>, body: &str) -> TestResponse {
        let headers: Vec<(&str, &str)> = token.map(|token| ("authorization", token)).into_iter().collect();
        self.call_with(method, uri, &headers, body).await
    }

    pub(crate) async fn call_with(
        &self,
        method: &str,
        uri: &str,
        headers: &[(&str, &str)],
        body: &str,
    ) -> TestResponse {
        let mut headers = headers.to_vec();
        if !body.is_empty() || method == "POST" {
            headers.insert(0, ("content-type", "application/json"));
        }
        self.call_bytes(method, uri, &headers, body.as_bytes().to_vec()).await
    }

    pub(crate) async fn call_bytes(
        &self,
        method: &str,
        uri: &str,
        headers: &[(&str, &str)],
        body: Vec<u8>,
    ) -> TestResponse {
        let mut request = Request::builder().method(method).uri(uri);
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        let peer = ConnectInfo(SocketAddr::from(([127, 0, 0, 1], 50_000)));
        let is_json = headers.iter().any(|(name, value)| *name == "content-type" && *value == "application/json");
        let request_body = if is_json { body.clone() } else { Vec::new() };
        let request = request.extension(peer).body(Body::from(body)).expect("a request");
        let response = self.router.clone().oneshot(request).await.expect("an answer");
        let (parts, body) = response.into_parts();
        let is_stream = parts.headers.get("content-type").is_some_and(|kind| kind == "text/event-stream");
        let body = if is_stream { Vec::new() } else { body.collect().await.expect("a body").to_bytes().to_vec() };
        epcis_check::assert_conforms(method, uri, parts.status, &parts.headers, &body);
        let is_refusal =
            parts.headers.get("content-type").is_some_and(|kind| kind == "application/vnd.medproof.refusal+json");
        if parts.status.is_success() && !is_refusal {
            openapi_check::assert_conforms(method, uri, &request_body, &body);
        }
        TestResponse { status: parts.status, headers: parts.headers, body }
    }

    pub(crate) async fn product(&self, gtin: &str, random_serials: bool) {
        let product = ProductCode::from_gtin14(gtin).expect("a GTIN");
        self.submit(Act::ProductRegister(ProductRegister { product, info: amoxicillin(), random_serials })).await;
    }

    async fn submit(&self, act: Act) {
        self.node.submit_act(ME, Role::Manufacturer, act).await.expect("accepted");
    }
}

/// Loads the folder's configuration and lets the OS choose the consensus port.
fn config(folder: &DataFolder, quotas: &RateLimits) -> Config {
    let mut config = Config::load(folder).expect("read");
    config.consensus.listen.set_port(0);
    config.api.limits = quotas.clone();
    config.api.webhook_hosts = vec!["127.0.0.1".into()];
    config
}
