//! The things that an inquiry can look up: scans, a product, a recall, a seller, a contract's value or a leaflet.

use super::{
    Finding, InquiryDetails,
    judge::{Findings, Rank, ResponseEvaluation, ResponseQuality, problem, retry_reason},
    leaflet::{LeafletLookup, judge_picture},
    lots::judge_lots,
    question::NodeQuery,
    safety::judge_list,
    scan_lookup::ScanLookup,
};
use crate::{
    client::{ContractFailureReason, ContractVerdict},
    header::{Height, UnixMillis},
    info::is_domain,
    leaf::ContractId,
    plain::{
        Client, Contents, ContractValue, Many, Problem, Reading, Seller, Verdict, policy, read_scan, scan_codes,
        scan_parts,
    },
    proof::ContractValueKey,
    recalls::{Measure, RecallKey},
    verdict::{self, Policy, ProofOrigin, Purpose, TrustStatus},
};
use alloc::{boxed::Box, string::String, vec::Vec};

/// The item that an inquiry looks up.
#[derive(Clone, Debug)]
pub(super) enum InquiryTarget {
    /// Only the newest header.
    Header,
    /// The recalled lots of a product, and those in `lots`, which are separated by spaces.
    Lots { product: String, lots: String },
    /// Slices of the safety list.
    Safety { slices: Vec<u8>, min_height: Height },
    /// One scan.
    Scan(ScanLookup),
    /// Several scans under one proof.
    Scans(ScanList),
    /// The names of a product.
    Product { code: String },
    /// The recall of a lot or product.
    Recall { product: String, lot: Option<String> },
    /// The lifting of such a recall.
    Lifting { product: String, lot: Option<String>, measure: Measure },
    /// The seller at a domain.
    Seller { domain: String },
    /// A contract's public value.
    ContractValue { contract: u32, key: String },
    /// A product's leaflet.
    Leaflet(Box<LeafletLookup>),
    /// A leaflet's picture.
    LeafletPicture { hash: String },
}

/// Several scans, and the codes to request for them.
#[derive(Clone, Debug)]
pub(super) struct ScanList {
    pub(super) texts: Vec<String>,
    codes: Vec<String>,
    policy: Policy,
    /// Whether `codes` has every interpretation of each scan, for the ledger to choose from.
    has_all_readings: bool,
}

impl InquiryTarget {
    pub(super) fn scans(texts: &[String], purpose: &str) -> Result<Self, Problem> {
        let is_read = |text: &&String| scan_parts(&read_scan(text, false)).0 == "read";
        let (codes, policy) = (texts.iter().filter(is_read).cloned().collect(), policy(purpose, "online", [None; 3])?);
        Ok(Self::Scans(ScanList { texts: texts.to_vec(), codes, policy, has_all_readings: false }))
    }

    pub(super) fn ambiguous_scans(texts: &[String], purpose: &str) -> Result<Self, Problem> {
        let codes = texts.iter().flat_map(|text| scan_codes(text)).collect();
        let policy = policy(purpose, "online", [None; 3])?;
        Ok(Self::Scans(ScanList { texts: texts.to_vec(), codes, policy, has_all_readings: true }))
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
            Self::Scans(scans) => !scans.codes.is_empty(),
            Self::Seller { domain } => is_domain(domain),
            Self::ContractValue { contract, key } => ContractValueKey::new(ContractId(*contract), key).is_some(),
            _ => true,
        }
    }

    /// Returns true if the client must first update to the newest header. Names, notices and pictures do not go stale.
    pub(super) const fn needs_newest_header(&self) -> bool {
        !matches!(self, Self::Product { .. } | Self::Recall { .. } | Self::LeafletPicture { .. })
    }

    /// Returns true if the client's state may have changed and must be saved.
    pub(super) fn may_change_client(&self) -> bool {
        self.needs_nodes() || self.scan().is_some_and(ScanLookup::is_carried)
    }

    /// Returns the first query to send to a node, or `None` if the lookup mode allows none.
    pub(super) fn first_query(&self, client: &Client) -> Option<NodeQuery> {
        match self {
            Self::Header => None,
            Self::Lots { product, lots } => Some(NodeQuery::Lots { product: product.clone(), lots: lots.clone() }),
            Self::Safety { slices, .. } => Some(NodeQuery::Safety { slices: slices.clone() }),
            Self::Scan(scan) => scan.first_query(client),
            Self::Scans(scans) => Some(NodeQuery::Proofs { codes: scans.codes.clone() }),
            Self::Product { code } => Some(NodeQuery::Bundle { code: code.clone() }),
            Self::Recall { product, lot } => {
                Some(NodeQuery::Notice { product: product.clone(), lot: lot.clone(), ended: None })
            }
            Self::Lifting { product, lot, measure } => {
                Some(NodeQuery::Notice { product: product.clone(), lot: lot.clone(), ended: Some(*measure) })
            }
            Self::Seller { domain } => Some(NodeQuery::Seller { domain: domain.clone() }),
            Self::ContractValue { contract, key } => {
                Some(NodeQuery::ContractValue { contract: *contract, key: key.clone() })
            }
            Self::Leaflet(lookup) => Some(lookup.node_query()),
            Self::LeafletPicture { hash } => Some(NodeQuery::LeafletPicture { hash: hash.clone() }),
        }
    }

    pub(super) fn judge(
        &mut self,
        client: &mut Client,
        query: &NodeQuery,
        response: &[u8],
        now_ms: u64,
    ) -> ResponseEvaluation {
        match self {
            Self::Header => ResponseEvaluation::all_or_nothing(Ok(Findings::default())),
            Self::Lots { product, .. } => judge_lots(client, product, response, now_ms),
            Self::Safety { slices, min_height } => judge_list(client, (slices, *min_height), response, now_ms),
            Self::Scan(scan) => scan.judge(client, query, response, now_ms),
            Self::Scans(scans) => scans.judge(client, response, now_ms),
            Self::Product { code } => judge_product(client, code, response, now_ms),
            Self::Recall { product, lot } => {
                let recalled = client.verify_notice(product, lot.as_deref(), response, now_ms);
                let findings =
                    recalled.map(|recalled| Finding { recalled: Some(recalled), ..Finding::default() }.into());
                ResponseEvaluation::all_or_nothing(findings.map_err(|problem| problem.code))
            }
            Self::Lifting { product, lot, measure } => {
                let key = RecallKey { product, lot: lot.as_deref(), measure: *measure };
                let lifted = client.take_lifting(key, response, now_ms);
                ResponseEvaluation::all_or_nothing(lifted.map(|()| Findings::default()).map_err(|problem| problem.code))
            }
            Self::Seller { domain } => judge_seller(client, domain, response, now_ms),
            Self::ContractValue { contract, key } => judge_contract(client, *contract, key, response, now_ms),
            Self::Leaflet(lookup) => lookup.judge(client, response, now_ms),
            Self::LeafletPicture { hash } => judge_picture(hash, response),
        }
    }

    /// Returns the result to use if no node sent a usable response.
    pub(super) fn without_nodes(&mut self, client: &mut Client, now_ms: u64) -> Findings {
        let needs_no_proof = !self.needs_nodes() || client.0.forked_at().is_some();
        let findings = match self {
            Self::Scan(scan) => return scan.without_nodes(client, now_ms),
            Self::Leaflet(lookup) => return lookup.without_nodes(client, now_ms),
            Self::Scans(scans) if needs_no_proof => scans.judge(client, &[], now_ms).findings,
            Self::Seller { domain } if needs_no_proof => judge_seller(client, domain, &[], now_ms).findings,
            Self::ContractValue { contract, key } if needs_no_proof => {
                judge_contract(client, *contract, key, &[], now_ms).findings
            }
            Self::ContractValue { .. } => {
                rank_contract(ContractVerdict::rejected(ContractFailureReason::NoAnswer)).findings
            }
            _ => None,
        };
        let mut findings = findings.unwrap_or_default();
        findings.finding.lookup = None;
        findings
    }
}

impl ScanList {
    /// Evaluates a proof for all scans. The worst verdict determines the proof's rank.
    fn judge(&self, client: &mut Client, proof: &[u8], now_ms: u64) -> ResponseEvaluation {
        let mut details = InquiryDetails::default();
        let (verdicts, contents): (Vec<verdict::Verdict>, _) = if self.has_all_readings {
            let (settled, contents) = client.judge_all(&self.texts, proof, now_ms, &self.policy.with_all_purposes());
            details.readings = settled.iter().map(|settled| settled.reading.as_ref().map(Reading::from)).collect();
            (settled.into_iter().map(|settled| settled.verdict).collect(), contents)
        } else {
            let many = client.judge_many(&self.texts, proof, now_ms, &self.policy);
            (many.verdicts, many.contents)
        };
        let many = Many {
            verdicts: verdicts.iter().map(Verdict::from).collect(),
            contents: contents.iter().map(Contents::from).collect(),
        };
        let finding = Finding { many: Some(many), lookup: Some("exact"), ..Finding::default() };
        let checked = verdicts.iter().filter(|verdict| verdict.trust != TrustStatus::NotChecked);
        let worst = checked.min_by_key(|verdict| ResponseQuality::of(verdict));
        ResponseEvaluation {
            rank: Rank::of(worst.map_or(ResponseQuality::Newest, ResponseQuality::of)),
            problem: worst.and_then(problem),
            retry_reason: worst.and_then(retry_reason),
            findings: Some(Findings { finding, details, verdicts, ..Findings::default() }),
        }
    }
}

fn judge_product(client: &mut Client, code: &str, bundle: &[u8], now_ms: u64) -> ResponseEvaluation {
    let opened = client.judge_bundle(code, bundle, now_ms, &Policy::new(Purpose::Holder, ProofOrigin::Online));
    let reason = opened.refused.first().map(|part| part.code()).or(opened.verdict.reasons.first().copied());
    let product = opened.product.ok_or(reason.unwrap_or("bundle.product-refused"));
    let details = product.map(|product| InquiryDetails { product: Some(product.into()), ..InquiryDetails::default() });
    ResponseEvaluation::all_or_nothing(details.map(Findings::from))
}

/// Evaluates a seller's bundle. A node can answer with any member, so a proof that lists the domain ranks above one that
/// does not. It is final if its header is the newest, even if it shows that the seller is suspended.
fn judge_seller(client: &mut Client, domain: &str, bundle: &[u8], now_ms: u64) -> ResponseEvaluation {
    let policy = Policy::new(Purpose::Buyer, ProofOrigin::Online);
    let seller = Seller::from(client.0.verify_seller(domain, bundle, UnixMillis(now_ms), &policy));
    let quality = match (seller.trust, &seller.info) {
        ("fork", _) => ResponseQuality::Newest,
        (_, Some(_)) if seller.height >= Some(client.height()) => ResponseQuality::Newest,
        (_, Some(_)) => ResponseQuality::OlderHeader,
        ("quorum", None) => ResponseQuality::Old,
        _ => ResponseQuality::Refused,
    };
    let rank =
        Rank { quality, height: seller.height, is_complete: seller.proved || quality == ResponseQuality::Newest };
    let problem = seller.problem.as_ref().map(|problem| problem.code).or(seller.reason);
    let findings = Findings {
        finding: Finding { lookup: Some("exact"), ..Finding::default() },
        details: InquiryDetails { seller: Some(seller), ..InquiryDetails::default() },
        ..Findings::default()
    };
    ResponseEvaluation { rank, findings: Some(findings), problem, retry_reason: problem.filter(|_| !rank.is_final()) }
}

fn judge_contract(client: &mut Client, contract: u32, key: &str, proof: &[u8], now_ms: u64) -> ResponseEvaluation {
    let policy = Policy::new(Purpose::Holder, ProofOrigin::Online);
    rank_contract(client.0.verify_contract_value(ContractId(contract), key, proof, UnixMillis(now_ms), &policy))
}

/// Ranks the result of a contract's proof. Only a current proof or a fork is final.
fn rank_contract(verdict: ContractVerdict) -> ResponseEvaluation {
    let value = ContractValue::from(verdict);
    let quality = match (value.reason, value.trust) {
        (None, _) | (_, "fork") => ResponseQuality::Newest,
        (_, "quorum") => ResponseQuality::Old,
        _ => ResponseQuality::Refused,
    };
    let (rank, problem) = (Rank { quality, height: value.height, is_complete: true }, value.reason);
    let findings = Findings {
        finding: Finding { lookup: Some("exact"), ..Finding::default() },
        details: InquiryDetails { contract_value: Some(value), ..InquiryDetails::default() },
        ..Findings::default()
    };
    ResponseEvaluation { rank, findings: Some(findings), problem, retry_reason: problem.filter(|_| !rank.is_final()) }
}
