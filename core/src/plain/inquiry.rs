//! The client's network flow (`docs/client.md`) as a sans-I/O state machine. It decides which requests to send and
//! evaluates the responses.
//!
//! ```text
//! begin ──► questions ──► the caller sends them, all at once ──► replies ──► next ──► questions …
//!                                      no questions left: store `memory`, then show `finding`
//! ```
//!
//! The caller supplies the time and the order in which nodes are tried. This module uses no clock or randomness.

mod judge;
mod question;
mod scan_lookup;
mod subject;

pub use question::Question;

use super::{Client, Many, Opened, Problem, Reading, Recalled, Verdict};
use alloc::{format, string::String, vec, vec::Vec};
use core::mem;
use judge::{ResponseEvaluation, ResponseQuality};
use question::NodeQuery;
use scan_lookup::ScanLookup;
use subject::InquiryTarget;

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
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Fault {
    /// The node's base URL, exactly as the caller supplied it.
    pub node: String,
    /// A stable code, or `network: ` followed by the transport error.
    pub reason: String,
}

/// The result of an inquiry. If `verdict`, `many` and `recalled` are all `None`, no node proved anything.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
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
    pub proof: Option<Vec<u8>>,
    /// The type of request that was sent to nodes (`bucket`, `exact` or `bundle`), or `carried` if a stored proof was
    /// used.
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
    best: Option<(ResponseQuality, Finding)>,
    /// Whether the pack was revealed to any node, even if the best result came from a bucket.
    is_pack_revealed: bool,
    history_shown: bool,
    failures: Vec<Fault>,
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

    /// Creates an inquiry that looks up a lot's recall. If `lot` is `None`, it looks up a recall of the whole product.
    /// No pack is revealed to nodes.
    ///
    /// The `product` argument has the form `<scheme number>:<code>`.
    pub fn recalled(product: &str, lot: Option<&str>) -> Self {
        Self::new(InquiryTarget::Recall { product: product.into(), lot: lot.map(String::from) })
    }

    fn new(subject: InquiryTarget) -> Self {
        Self {
            target: subject,
            order: Vec::new().into_iter(),
            pending: Vec::new(),
            best: None,
            is_pack_revealed: false,
            history_shown: false,
            failures: Vec::new(),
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
        for ((node, query), reply) in mem::take(&mut self.pending).into_iter().zip(replies) {
            let query = self.handle_reply(client, &node, &query, reply, now_ms);
            follow_up.extend(query.map(|query| (node, query)));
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
        let best = self.best.as_ref().map(|(_, best)| best.clone()).unwrap_or_default();
        let is_exact = self.is_pack_revealed && best.node.is_some();
        let lookup = if is_exact { Some("exact") } else { best.lookup };
        Finding { lookup, history_shown: self.history_shown, faults: self.failures.clone(), ..best }
    }

    /// Issues the given queries. If there are none, moves on to the next node and issues its first query.
    fn issue_queries(
        &mut self,
        client: &mut Client,
        mut queries: Vec<(String, NodeQuery)>,
        now_ms: u64,
    ) -> Vec<Question> {
        while queries.is_empty() && client.0.forked_at().is_none() && !self.has_reached(ResponseQuality::Newest) {
            let Some(node) = self.order.next() else { break };
            queries.extend(self.target.first_query(client).map(|query| (node, query)));
        }
        if queries.is_empty() && self.best.is_none() {
            self.best = Some((ResponseQuality::Refused, self.target.without_nodes(client, now_ms)));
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
                    self.record_failure(node, code.unwrap_or_else(|| format!("network: status {status}")));
                }
                longer.or_else(|| self.target.scan()?.fallback_query(query))
            }
            Reply::Broken { cause } => {
                self.record_failure(node, format!("network: {cause}"));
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
                self.best.iter_mut().for_each(|(_, best)| best.opened.clone_from(&opened));
            }
            _ => return self.update_best(client, node, query, response, now_ms),
        }
        None
    }

    fn advance(&mut self, client: &mut Client, node: &str, update: &[u8], now_ms: u64) {
        match client.advance(update, now_ms) {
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
        let ResponseEvaluation { rank, finding, retry_reason: doubt } =
            self.target.judge(client, query, &response, now_ms);
        if let Some(doubt) = doubt {
            self.record_failure(node, doubt.into());
        }
        let is_signed = finding.is_some() && rank > ResponseQuality::Refused;
        let finding = finding.filter(|_| !self.has_reached(rank));
        let follow_up = self.target.scan().and_then(|scan| match &finding {
            _ if !is_signed => scan.fallback_query(query),
            Some(finding) => scan.names_query(query, finding),
            None => None,
        });
        if let Some(finding) = finding {
            self.best = Some((rank, Finding { node: Some(node.into()), proof: Some(response), ..finding }));
        }
        follow_up
    }

    /// Returns true if the best result so far has at least this rank.
    fn has_reached(&self, rank: ResponseQuality) -> bool {
        self.best.as_ref().is_some_and(|(best, _)| *best >= rank)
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
