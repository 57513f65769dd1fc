//! The things that an inquiry can look up: one scan, several scans or a recall.

use super::{
    Finding,
    judge::{ResponseEvaluation, ResponseQuality, retry_reason},
    question::NodeQuery,
    scan_lookup::ScanLookup,
};
use crate::{
    plain::{Client, Many, Problem, policy, read_scan, scan_parts},
    verdict::{Policy, TrustStatus},
};
use alloc::{string::String, vec::Vec};

/// The item that an inquiry looks up.
#[derive(Clone, Debug)]
pub(super) enum InquiryTarget {
    /// One scan.
    Scan(ScanLookup),
    /// Several scans, and the codes of the readable ones.
    Scans { texts: Vec<String>, codes: Vec<String>, policy: Policy },
    /// The recall of a lot or product.
    Recall { product: String, lot: Option<String> },
}

impl InquiryTarget {
    pub(super) fn scans(texts: &[String], purpose: &str) -> Result<Self, Problem> {
        let is_read = |text: &&String| scan_parts(&read_scan(text, false)).0 == "read";
        let codes = texts.iter().filter(is_read).cloned().collect();
        Ok(Self::Scans { texts: texts.to_vec(), codes, policy: policy(purpose, "online", [None; 3])? })
    }

    pub(super) const fn scan(&self) -> Option<&ScanLookup> {
        match self {
            Self::Scan(scan) => Some(scan),
            _ => None,
        }
    }

    /// Returns true if any node has to be queried.
    pub(super) fn needs_nodes(&self) -> bool {
        match self {
            Self::Scan(scan) => scan.needs_nodes(),
            Self::Scans { codes, .. } => !codes.is_empty(),
            Self::Recall { .. } => true,
        }
    }

    /// Returns true if the client must first update to the newest header. Recall lookups skip this, because recall
    /// notices do not go stale.
    pub(super) const fn needs_newest_header(&self) -> bool {
        !matches!(self, Self::Recall { .. })
    }

    /// Returns true if the client's state may have changed and must be saved.
    pub(super) fn may_change_client(&self) -> bool {
        self.needs_nodes() || self.scan().is_some_and(ScanLookup::is_carried)
    }

    /// Returns the first query to send to a node, or `None` if the lookup mode allows none.
    pub(super) fn first_query(&self, client: &Client) -> Option<NodeQuery> {
        match self {
            Self::Scan(scan) => scan.first_query(client),
            Self::Scans { codes, .. } => Some(NodeQuery::Proofs { codes: codes.clone() }),
            Self::Recall { product, lot } => Some(NodeQuery::Notice { product: product.clone(), lot: lot.clone() }),
        }
    }

    pub(super) fn judge(
        &self,
        client: &mut Client,
        query: &NodeQuery,
        response: &[u8],
        now_ms: u64,
    ) -> ResponseEvaluation {
        match self {
            Self::Scan(scan) => scan.judge(client, query, response, now_ms),
            Self::Scans { texts, policy, .. } => judge_many(client, texts, response, now_ms, policy),
            Self::Recall { product, lot } => match client.verify_notice(product, lot.as_deref(), response, now_ms) {
                Ok(recalled) => {
                    let finding = Finding { recalled: Some(recalled), ..Finding::default() };
                    ResponseEvaluation { rank: ResponseQuality::Newest, finding: Some(finding), retry_reason: None }
                }
                Err(problem) => ResponseEvaluation {
                    rank: ResponseQuality::Refused,
                    finding: None,
                    retry_reason: Some(problem.code),
                },
            },
        }
    }

    /// Returns the result to use if no node sent a usable response.
    pub(super) fn without_nodes(&self, client: &mut Client, now_ms: u64) -> Finding {
        match self {
            Self::Scan(scan) => scan.without_nodes(client, now_ms),
            Self::Scans { texts, codes, policy } if codes.is_empty() || client.0.forked_at().is_some() => {
                let many = judge_many(client, texts, &[], now_ms, policy).finding;
                Finding { lookup: None, ..many.unwrap_or_default() }
            }
            _ => Finding::default(),
        }
    }
}

/// Evaluates a proof for several scans. The worst verdict determines the proof's rank.
fn judge_many(client: &mut Client, scans: &[String], proof: &[u8], now_ms: u64, policy: &Policy) -> ResponseEvaluation {
    let many = client.judge_many(scans, proof, now_ms, policy);
    let checked = many.verdicts.iter().filter(|verdict| verdict.trust != TrustStatus::NotChecked);
    let worst = checked.min_by_key(|verdict| ResponseQuality::of(verdict));
    let finding = Finding { many: Some(Many::from(&many)), lookup: Some("exact"), ..Finding::default() };
    ResponseEvaluation {
        rank: worst.map_or(ResponseQuality::Newest, ResponseQuality::of),
        finding: Some(finding),
        retry_reason: worst.and_then(retry_reason),
    }
}
