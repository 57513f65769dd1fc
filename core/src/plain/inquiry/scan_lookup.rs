//! The lookup strategy for a single scan, which limits what nodes learn about it.

use super::{
    Finding,
    judge::{Evaluation, Rank, judge, retry_reason},
    question::Query,
};
use crate::{
    plain::{Client, Opened, Problem, Reading, policy, read_scan, scan_codes, scan_parts},
    verdict::{Mode, Policy, fits},
};
use alloc::{string::String, vec::Vec};

/// A scan and its lookup settings.
#[derive(Clone, Debug)]
pub(super) struct ScanLookup {
    text: String,
    /// One code per reading. Empty if the scan is unreadable.
    codes: Vec<String>,
    /// The policy for proofs from nodes.
    policy: Policy,
    lookup: LookupMode,
    /// An earlier proof to use if no node sends one.
    carried: Option<Vec<u8>>,
}

/// The type of request that may be sent to nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum LookupMode {
    /// A bucket, falling back to a proof for the pack.
    Bucket,
    /// A bucket, which hides the pack.
    BucketOnly,
    /// A proof about the pack.
    Exact,
    /// A proof for the pack, with names and timeline.
    Bundle,
    /// No request: only the carried proof is used.
    Carried,
}

impl ScanLookup {
    pub(super) fn new(text: &str, purpose: &str, lookup: &str, carried: Option<&[u8]>) -> Result<Self, Problem> {
        let lookup = match lookup {
            "bucket" => LookupMode::Bucket,
            "bucket-only" => LookupMode::BucketOnly,
            "exact" => LookupMode::Exact,
            "bundle" => LookupMode::Bundle,
            "carried" => LookupMode::Carried,
            _ => return Err(Problem::new("policy.lookup")),
        };
        let (text, codes, policy) = (text.into(), scan_codes(text), policy(purpose, "online", [None; 3])?);
        Ok(Self { text, codes, policy, lookup, carried: carried.map(<[u8]>::to_vec) })
    }

    pub(super) fn needs_nodes(&self) -> bool {
        !self.is_carried() && !self.codes.is_empty()
    }

    pub(super) fn is_carried(&self) -> bool {
        self.lookup == LookupMode::Carried
    }

    /// Returns the first query to send to a node.
    pub(super) fn first_query(&self, client: &Client) -> Option<Query> {
        let has_bucket = || client.bucket_prefix(&self.text, Query::MIN_BITS).is_some();
        match self.lookup {
            LookupMode::Bucket | LookupMode::BucketOnly if has_bucket() => {
                Some(Query::bucket(self.text.clone(), self.product()))
            }
            LookupMode::Bundle if self.codes.len() == 1 => Some(Query::Bundle { code: self.text.clone() }),
            LookupMode::Bucket | LookupMode::Exact | LookupMode::Bundle => Some(self.exact()),
            LookupMode::BucketOnly | LookupMode::Carried => None,
        }
    }

    /// Returns the query to send if a node's bucket is unusable.
    pub(super) fn fallback_query(&self, query: &Query) -> Option<Query> {
        let is_allowed = self.lookup == LookupMode::Bucket && matches!(query, Query::Bucket { .. });
        is_allowed.then(|| self.exact())
    }

    /// Returns a follow-up query for the chosen reading's names, since a proof for several codes has none.
    pub(super) fn names_query(&self, query: &Query, found: &Finding) -> Option<Query> {
        let is_wanted = self.lookup == LookupMode::Bundle && matches!(query, Query::Proofs { .. });
        found.code.clone().filter(|_| is_wanted).map(|code| Query::Names { code })
    }

    /// Verifies a node's bundle and returns its proved contents.
    pub(super) fn open(&self, client: &mut Client, code: &str, bundle: &[u8], now_ms: u64) -> Option<Opened> {
        judge(client, code, bundle, now_ms, &self.policy).1.opened
    }

    pub(super) fn judge(&self, client: &mut Client, query: &Query, response: &[u8], now_ms: u64) -> Evaluation {
        let (verdict, finding) = judge(client, &self.text, response, now_ms, &self.policy);
        let rank = Rank::of(&verdict);
        let lookup = match query {
            Query::Bucket { .. } => "bucket",
            Query::Bundle { .. } => "bundle",
            _ => "exact",
        };
        // A bucket covers only the code exactly as typed, but the pack may be registered in a different letter case.
        let is_other = lookup == "bucket" && self.codes.len() > 1 && rank > Rank::Refused && !fits(&verdict);
        if is_other {
            return Evaluation { rank, finding: None, doubt: None };
        }
        Evaluation { rank, finding: Some(Finding { lookup: Some(lookup), ..finding }), doubt: retry_reason(&verdict) }
    }

    /// Returns the result from the carried proof or the scan alone. It is empty if a proof is needed and there is none.
    pub(super) fn without_nodes(&self, client: &mut Client, now_ms: u64) -> Finding {
        let is_alone = !self.is_carried() && (self.codes.is_empty() || client.0.forked_at().is_some());
        if is_alone {
            return judge(client, &self.text, &[], now_ms, &self.policy).1;
        }
        let Some(carried) = &self.carried else { return Finding::default() };
        let policy = Policy::new(self.policy.purpose, Mode::Carried);
        let found = judge(client, &self.text, carried, now_ms, &policy).1;
        Finding { proof: Some(carried.clone()), lookup: Some("carried"), ..found }
    }

    /// Builds the exact query. A scan with one reading is sent unchanged.
    fn exact(&self) -> Query {
        match self.codes.as_slice() {
            [_] => Query::Proof { code: self.text.clone() },
            codes => Query::Proofs { codes: codes.to_vec() },
        }
    }

    /// Returns the first product code of the first reading.
    fn product(&self) -> String {
        let reading = scan_parts(&read_scan(&self.text, false)).2.first().map(Reading::from);
        reading.and_then(|reading| reading.products.into_iter().next()).unwrap_or_default()
    }
}
