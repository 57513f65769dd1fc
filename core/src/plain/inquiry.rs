//! The client's network flow (`docs/reference/client.md`) as a sans-I/O state machine. It decides which requests to
//! send and evaluates the responses.
//!
//! ```text
//! begin ──► questions ──► the caller sends them, all at once ──► replies ──► next ──► questions …
//!                                      no questions left: store `memory`, then show `finding`
//! ```
//!
//! The caller supplies the time and the order in which nodes are tried. This module uses no clock or randomness.

mod details;
mod judge;
mod leaflet;
mod lots;
mod purposes;
mod question;
mod safety;
mod scan_lookup;
mod subject;

pub use details::{Attempt, InquiryDetails};
pub use question::Question;

use super::{Client, Many, Opened, Problem, Reading, Recalled, Verdict};
use crate::recalls::RecallKey;
use alloc::{format, string::String, vec, vec::Vec};
use core::mem;
use judge::{Findings, Rank, ResponseEvaluation, ResponseQuality};
use question::NodeQuery;
use scan_lookup::ScanLookup;
use subject::InquiryTarget;

#[cfg(feature = "serde")]
use serde::Serialize;
#[cfg(feature = "typescript")]
use tsify::Tsify;

/// The outcome of a request.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_enums, reason = "callers construct one per request")]
pub enum Reply {
    /// A complete response with a 2xx status.
    Answered {
        /// The body.
        body: Vec<u8>,
    },
    /// The node returned an error status.
    Refused {
        /// The HTTP status.
        status: u16,
        /// The `type` of the problem document, if there is one.
        code: Option<String>,
        /// The bucket prefix length that the node suggests, from the problem document's `bits` property.
        bits: Option<u32>,
    },
    /// The response was missing or incomplete.
    Broken {
        /// A technical description of the failure.
        cause: String,
    },
}

/// A request to a node that failed or produced no usable result.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Fault {
    /// The node's base URL, exactly as the caller supplied it.
    pub node: String,
    /// A stable code, or `network: ` followed by the transport error.
    pub reason: String,
}

/// The result of an inquiry. If `verdict`, `many` and `recalled` are all `None`, no node proved anything.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Finding {
    /// The verdict for a single scan.
    pub verdict: Option<Verdict>,
    /// The interpretation of the scan that the verdict applies to, if any.
    pub reading: Option<Reading>,
    /// An unambiguous code that parses to exactly `reading`.
    pub code: Option<String>,
    /// The verified contents of the bundle.
    pub opened: Option<Opened>,
    /// The verdicts for several scans.
    pub many: Option<Many>,
    /// The recall of a lot or product.
    pub recalled: Option<Recalled>,
    /// The node that supplied the proof, or `None` if the result is based on a stored proof or on the scan alone.
    pub node: Option<String>,
    /// The proof behind the result, either from a node or stored earlier.
    #[cfg_attr(feature = "serde", serde(serialize_with = "serialize_bytes"))]
    #[cfg_attr(feature = "typescript", tsify(type = "Uint8Array | null"))]
    pub proof: Option<Vec<u8>>,
    /// The type of request that was sent to nodes (`bucket`, `exact` or `bundle`), or `carried` if a stored proof was
    /// used.
    #[cfg_attr(feature = "typescript", tsify(type = r#""bucket" | "exact" | "bundle" | "carried" | null"#))]
    pub lookup: Option<&'static str>,
    /// Whether a node proved that the log is append-only.
    pub history_shown: bool,
    /// The failed requests, in the order they were sent.
    pub faults: Vec<Fault>,
}

/// The state machine for one lookup against untrusted nodes.
#[derive(Clone, Debug)]
pub struct Inquiry {
    target: InquiryTarget,
    /// The nodes not yet tried.
    order: vec::IntoIter<String>,
    /// The outstanding requests and their nodes.
    pending: Vec<(String, NodeQuery)>,
    /// The best result so far. Later failures from any node do not replace it.
    best: Option<(Rank, Findings)>,
    /// Whether the pack was revealed to any node, even if the best result came from a bucket.
    is_pack_revealed: bool,
    /// Whether the client has followed a succession. Updates are requested again only once.
    has_followed: bool,
    history_shown: bool,
    failures: Vec<Fault>,
    attempts: Vec<Attempt>,
}

impl Inquiry {
    /// Creates an inquiry for one scan.
    ///
    /// The `lookup` argument selects what is requested from nodes. `bucket-only` requests a group of packs, which hides
    /// the scanned one. `exact` requests a proof for the pack itself. `bucket` tries the group first and falls back to
    /// `exact`. `bundle` requests the pack's proof with its names and timeline.
    ///
    /// If no node sends a proof, the stored proof in `carried` is used.
    pub fn check(scan: &str, purpose: &str, lookup: &str, carried: Option<&[u8]>) -> Result<Self, Problem> {
        Ok(Self::new(InquiryTarget::Scan(ScanLookup::new(scan, purpose, lookup, carried)?)))
    }

    /// Creates an inquiry that checks one scan against a stored proof, without contacting any node.
    pub fn check_carried(scan: &str, purpose: &str, proof: &[u8]) -> Result<Self, Problem> {
        Self::check(scan, purpose, "carried", Some(proof))
    }

    /// Creates an inquiry for several scans under one proof, such as a pallet and its packs. Unreadable scans are not
    /// sent to nodes.
    pub fn check_many(scans: &[String], purpose: &str) -> Result<Self, Problem> {
        Ok(Self::new(InquiryTarget::scans(scans, purpose)?))
    }

    /// Creates an inquiry like [`Self::check_many`] that also lets the ledger choose between the interpretations of
    /// each scan. A typed code takes up to four of the 10,000 codes that one proof can cover.
    pub fn settle_many(scans: &[String], purpose: &str) -> Result<Self, Problem> {
        Ok(Self::new(InquiryTarget::ambiguous_scans(scans, purpose)?))
    }

    /// Creates an inquiry for a product's names. `code` names the product alone, so that no pack is revealed to nodes.
    pub fn product(code: &str) -> Self {
        Self::new(InquiryTarget::Product { code: code.into() })
    }

    /// Creates an inquiry for the seller at `domain`, a lowercase host name. A malformed domain is not sent to nodes.
    pub fn seller(domain: &str) -> Self {
        Self::new(InquiryTarget::Seller { domain: domain.into() })
    }

    /// Creates an inquiry for the public value that a ledger contract has under `key`. A malformed key is not sent to
    /// nodes.
    pub fn contract_value(contract: u32, key: &str) -> Self {
        Self::new(InquiryTarget::ContractValue { contract, key: key.into() })
    }

    /// Creates an inquiry that looks up a lot's recall. If `lot` is `None`, it looks up a recall of the whole product.
    /// No pack is revealed to nodes.
    ///
    /// The `product` argument has the form `<scheme number>:<code>`.
    pub fn recalled(product: &str, lot: Option<&str>) -> Self {
        Self::new(InquiryTarget::Recall { product: product.into(), lot: lot.map(String::from) })
    }

    /// Creates an inquiry for the event that lifted a recall which a recovery may have lost.
    pub(crate) fn lifting(RecallKey { product, lot, measure }: RecallKey<'_>) -> Self {
        Self::new(InquiryTarget::Lifting { product: product.into(), lot: lot.map(String::from), measure })
    }

    /// Creates an inquiry that only moves the client to the newest header. Several checks can share it.
    pub fn header() -> Self {
        Self::new(InquiryTarget::Header)
    }

    /// Creates an inquiry for ascending slices. Lookups beside it may advance the client, so it fixes the height now.
    pub(crate) fn safety_list(client: &Client, slices: Vec<u8>) -> Self {
        Self::new(InquiryTarget::Safety { slices, min_height: client.0.newest().height() })
    }

    fn new(subject: InquiryTarget) -> Self {
        Self {
            target: subject,
            order: Vec::new().into_iter(),
            pending: Vec::new(),
            best: None,
            is_pack_revealed: false,
            has_followed: false,
            history_shown: false,
            failures: Vec::new(),
            attempts: Vec::new(),
        }
    }

    /// Returns the first requests. All `nodes` are queried for their newest header at once; then the nodes in `order`
    /// are tried one by one.
    pub fn begin(&mut self, client: &mut Client, nodes: &[String], order: Vec<String>, now_ms: u64) -> Vec<Question> {
        let mut queries = Vec::new();
        if self.target.needs_nodes() {
            self.order = order.into_iter();
            let nodes = nodes.iter().filter(|_| self.target.needs_newest_header());
            queries.extend(nodes.map(|node| (node.clone(), NodeQuery::Update)));
        }
        self.issue_queries(client, queries, now_ms)
    }

    /// Takes one reply per outstanding request, in order, and returns the next requests. An empty list means the
    /// inquiry is finished.
    pub fn next(&mut self, client: &mut Client, replies: Vec<Reply>, now_ms: u64) -> Vec<Question> {
        let mut follow_up = Vec::new();
        let generation = client.0.generation();
        let pending = mem::take(&mut self.pending);
        for ((node, query), reply) in pending.iter().zip(replies) {
            let query = self.handle_reply(client, node, query, reply, now_ms);
            follow_up.extend(query.map(|query| (node.clone(), query)));
        }
        // The nodes built their updates for the replaced chain.
        if client.0.generation() != generation && !mem::replace(&mut self.has_followed, true) {
            follow_up = pending;
            self.failures.retain(|_| client.is_forked());
        }
        // Once a fork has been detected, no result can be trusted. Drop the follow-up queries, which would only reveal
        // more to the nodes.
        follow_up.retain(|_| client.0.forked_at().is_none());
        self.issue_queries(client, follow_up, now_ms)
    }

    /// Returns the client state, which the caller must save before showing the result. Returns `None` if this inquiry
    /// cannot have changed the state.
    pub fn memory(&self, client: &Client) -> Option<Vec<u8>> {
        self.target.may_change_client().then(|| client.memory())
    }

    /// Returns the result. Call this once no requests are left.
    pub fn finding(&self) -> Finding {
        let best = self.best.as_ref().map(|(_, best)| best.finding.clone()).unwrap_or_default();
        let is_exact = self.is_pack_revealed && best.node.is_some();
        let lookup = if is_exact { Some("exact") } else { best.lookup };
        Finding { lookup, history_shown: self.history_shown, faults: self.failures.clone(), ..best }
    }

    /// Returns the parts of the result that [`Finding`] has no fields for. Call this once no requests are left.
    pub fn details(&self) -> InquiryDetails {
        let best = self.best.as_ref().map(|(_, best)| best.details.clone()).unwrap_or_default();
        InquiryDetails { attempts: self.attempts.clone(), ..best }
    }

    /// Issues the given queries. If there are none, moves on to the next node and issues its first query.
    fn issue_queries(
        &mut self,
        client: &mut Client,
        mut queries: Vec<(String, NodeQuery)>,
        now_ms: u64,
    ) -> Vec<Question> {
        while queries.is_empty() && client.0.forked_at().is_none() && !self.has_final_result() {
            let Some(node) = self.order.next() else { break };
            queries.extend(self.target.first_query(client).map(|query| (node, query)));
        }
        if queries.is_empty() && self.best.is_none() {
            self.best = Some((Rank::of(ResponseQuality::Refused), self.target.without_nodes(client, now_ms)));
        }
        self.is_pack_revealed |= queries.iter().any(|(_, query)| query.reveals_pack());
        self.pending = queries;
        self.pending.iter().map(|(node, query)| query.question(client, node)).collect()
    }

    /// Processes a reply and returns the follow-up query for the same node, if any.
    fn handle_reply(
        &mut self,
        client: &mut Client,
        node: &str,
        query: &NodeQuery,
        reply: Reply,
        now_ms: u64,
    ) -> Option<NodeQuery> {
        match reply {
            Reply::Answered { body } => self.handle_body(client, node, query, body, now_ms),
            Reply::Refused { status, code, bits } => {
                let code = code.filter(|code| is_code(code));
                let longer = query.with_longer_prefix(code.as_deref(), bits);
                if longer.is_none() {
                    self.record_attempt(node, query, format!("status {status}"));
                    self.record_failure(node, code.unwrap_or_else(|| format!("network: status {status}")));
                }
                longer.or_else(|| self.target.scan()?.fallback_query(query))
            }
            Reply::Broken { cause } => {
                self.record_failure(node, format!("network: {cause}"));
                self.record_attempt(node, query, cause);
                None
            }
        }
    }

    fn handle_body(
        &mut self,
        client: &mut Client,
        node: &str,
        query: &NodeQuery,
        response: Vec<u8>,
        now_ms: u64,
    ) -> Option<NodeQuery> {
        match query {
            NodeQuery::Update => self.advance(client, node, &response, now_ms),
            NodeQuery::Names { code } => {
                let opened = self.target.scan().and_then(|scan| scan.open(client, code, &response, now_ms));
                self.record_attempt(node, query, Attempt::TAKEN.into());
                self.best.iter_mut().for_each(|(_, best)| best.finding.opened.clone_from(&opened));
            }
            _ => return self.update_best(client, node, query, response, now_ms),
        }
        None
    }

    fn advance(&mut self, client: &mut Client, node: &str, update: &[u8], now_ms: u64) {
        let advanced = client.advance(update, now_ms);
        let outcome = advanced.as_ref().map_or_else(|problem| problem.code, |_| Attempt::TAKEN);
        self.record_attempt(node, &NodeQuery::Update, outcome.into());
        match advanced {
            Ok(advanced) => self.history_shown |= advanced.history_shown,
            Err(problem) => self.record_failure(node, problem.code.into()),
        }
    }

    /// Evaluates a response and stores it if it is the best so far.
    fn update_best(
        &mut self,
        client: &mut Client,
        node: &str,
        query: &NodeQuery,
        response: Vec<u8>,
        now_ms: u64,
    ) -> Option<NodeQuery> {
        let ResponseEvaluation { rank, findings, problem, retry_reason } =
            self.target.judge(client, query, &response, now_ms);
        self.record_attempt(node, query, problem.unwrap_or(Attempt::TAKEN).into());
        if let Some(reason) = retry_reason {
            self.record_failure(node, reason.into());
        }
        let is_signed = findings.is_some() && rank.quality > ResponseQuality::Refused;
        let better = findings.filter(|_| self.best.as_ref().is_none_or(|(best, _)| rank > *best));
        let follow_up = self.target.scan().and_then(|scan| match &better {
            _ if !is_signed => scan.fallback_query(query),
            Some(better) => scan.names_query(query, &better.finding),
            None => None,
        });
        if let Some(mut better) = better {
            (better.finding.node, better.finding.proof) = (Some(node.into()), Some(response));
            self.best = Some((rank, better));
        }
        follow_up
    }

    /// Returns true if no other node can improve on the best result so far.
    fn has_final_result(&self) -> bool {
        self.best.as_ref().is_some_and(|(best, _)| best.is_final())
    }

    fn record_attempt(&mut self, node: &str, query: &NodeQuery, outcome: String) {
        self.attempts.push(Attempt { node: node.into(), asked: query.name(), outcome });
    }

    fn record_failure(&mut self, node: &str, reason: String) {
        self.failures.push(Fault { node: node.into(), reason });
    }
}

/// Returns true if the `type` in a node's error response looks like a stable error code. Other text from a node is
/// never shown to the user.
fn is_code(text: &str) -> bool {
    let is_known = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b".-".contains(&byte);
    (1..=100).contains(&text.len()) && text.bytes().all(is_known)
}

/// Serializes bytes as a byte string. By default, serde writes a list of numbers.
#[cfg(feature = "serde")]
fn serialize_bytes<S: serde::Serializer>(bytes: &Option<Vec<u8>>, serializer: S) -> Result<S::Ok, S::Error> {
    match bytes {
        Some(bytes) => serializer.serialize_bytes(bytes),
        None => serializer.serialize_none(),
    }
}
