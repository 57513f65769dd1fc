//! Evaluation and ranking of proofs, whether they come from a node or were stored earlier.

use super::{Finding, InquiryDetails};
use crate::{
    encoding::MessageType,
    plain::{Client, Opened, Reading, Settled, Verdict, read_scan, scan_codes, scan_parts},
    safety::SafetyList,
    verdict::{self, Freshness, IdentifierStatus, Policy, ProofOrigin, codes, fits},
};
use alloc::{string::String, vec::Vec};

/// The rank of a node's response. A greater rank is better, and the fields are compared in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Rank {
    pub(super) quality: ResponseQuality,
    /// The height of a seller's or contract's proof. Other responses of equal quality rank the same at any height.
    pub(super) height: Option<u64>,
    /// Whether the response proves everything that was requested, such as a bundle's names and timeline.
    pub(super) is_complete: bool,
}

impl Rank {
    /// Returns the rank of a complete response.
    pub(super) const fn of(quality: ResponseQuality) -> Self {
        Self { quality, height: None, is_complete: true }
    }

    /// Returns true if no other node can improve on the response.
    pub(super) fn is_final(&self) -> bool {
        self.quality == ResponseQuality::Newest && self.is_complete
    }
}

/// The quality of a node's response. The variants are ordered from worst to best.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ResponseQuality {
    /// The response proves nothing.
    Refused,
    /// The proof is certified, but it is too old or does not resolve an ambiguous scan.
    Old,
    /// The proof is fresh, but its header is older than the newest trusted header.
    OlderHeader,
    /// The proof is fresh and uses the newest header, or it is evidence of a fork.
    Newest,
}

impl ResponseQuality {
    pub(super) fn of(verdict: &verdict::Verdict) -> Self {
        let trust = verdict.trust.name();
        let is_signed = matches!(trust, "quorum" | "needs-newer-client");
        let is_fresh = matches!(verdict.freshness, Some(Freshness::Fresh { .. }));
        let is_newest = is_signed && is_fresh && !verdict.reasons.contains(&codes::OLDER_HEADER);
        if is_newest || trust == "fork" {
            Self::Newest
        } else if is_signed && is_fresh {
            Self::OlderHeader
        } else if is_signed || verdict.identifier == IdentifierStatus::Ambiguous {
            // An ambiguous verdict does not say whether the proof was signed. It must have been, because a rejected
            // proof never yields an ambiguous verdict.
            Self::Old
        } else {
            Self::Refused
        }
    }
}

/// Returns the reason code for trying another node, or `None` if no node can do better.
pub(super) fn retry_reason(verdict: &verdict::Verdict) -> Option<&'static str> {
    let is_open = ResponseQuality::of(verdict) < ResponseQuality::Newest;
    is_open.then(|| verdict.reasons.first().copied().unwrap_or(verdict.trust.name()))
}

/// Returns the code of the check that failed, if the proof could not be verified.
pub(super) fn problem(verdict: &verdict::Verdict) -> Option<&'static str> {
    verdict.trust.error().map(|error| error.code())
}

/// The evaluation of a node's response.
#[derive(Debug)]
pub(super) struct ResponseEvaluation {
    pub(super) rank: Rank,
    /// `None` if the response does not answer the query.
    pub(super) findings: Option<Findings>,
    /// The code of the check that the response failed.
    pub(super) problem: Option<&'static str>,
    /// The reason code for trying another node.
    pub(super) retry_reason: Option<&'static str>,
}

impl ResponseEvaluation {
    /// Evaluates a response that either answers the query for good or proves nothing.
    pub(super) fn all_or_nothing(result: Result<Findings, &'static str>) -> Self {
        let problem = result.as_ref().err().copied();
        let quality = if result.is_ok() { ResponseQuality::Newest } else { ResponseQuality::Refused };
        Self { rank: Rank::of(quality), findings: result.ok(), problem, retry_reason: problem }
    }
}

/// Everything that one response proves.
#[derive(Clone, Debug, Default)]
pub(super) struct Findings {
    pub(super) finding: Finding,
    pub(super) details: InquiryDetails,
    /// The verdicts for a product (`None`) and some of its lots.
    pub(super) lots: Vec<(Option<String>, Verdict)>,
    /// The full verdict for each scan, or for the product.
    pub(super) verdicts: Vec<verdict::Verdict>,
    pub(super) safety: Option<SafetyList>,
}

impl From<Finding> for Findings {
    fn from(finding: Finding) -> Self {
        Self { finding, ..Self::default() }
    }
}

impl From<InquiryDetails> for Findings {
    fn from(details: InquiryDetails) -> Self {
        Self { details, ..Self::default() }
    }
}

/// Verifies one scan against a proof, bucket or bundle, depending on the message type.
pub(super) fn judge(
    client: &mut Client,
    scan: &str,
    message: &[u8],
    now_ms: u64,
    policy: &Policy,
) -> (verdict::Verdict, Findings) {
    let policy = &policy.with_all_purposes();
    let is_bucket = MessageType::Bucket.is_type_of(message);
    let is_bundle = MessageType::Bundle.is_type_of(message);
    if !is_bucket
        && !is_bundle
        && let Some(settled) = client.judge_all(&[String::from(scan)], message, now_ms, policy).0.pop()
        // A stored proof might cover only the scan's primary interpretation. Such a proof is invalid when checked
        // against all interpretations, so fall through and check only the primary one.
        && (policy.mode == ProofOrigin::Online || settled.verdict.trust.name() != "invalid")
    {
        let Settled { verdict, reading, code } = Settled::from(&settled);
        let mut findings = Findings::from(Finding { verdict: Some(verdict), reading, code, ..Finding::default() });
        if settled.verdict.identifier == IdentifierStatus::Ambiguous {
            findings.details.choices = choices(client, scan, message, now_ms, policy);
        }
        findings.verdicts.push(settled.verdict.clone());
        return (settled.verdict, findings);
    }
    let opened = is_bundle.then(|| client.judge_bundle(scan, message, now_ms, policy));
    let verdict = match &opened {
        Some(opened) => opened.verdict.clone(),
        None if is_bucket => client.judge_bucket(scan, message, now_ms, policy),
        None => client.judge(scan, message, now_ms, policy),
    };
    let finding = Finding { opened: opened.map(Opened::from), ..primary_finding(scan, &verdict) };
    let verdicts = Vec::from([verdict.clone()]);
    (verdict, Findings { finding, verdicts, ..Findings::default() })
}

/// Returns the codes of the interpretations that match the ledger, or of all interpretations if none matches.
fn choices(client: &mut Client, scan: &str, proof: &[u8], now_ms: u64, policy: &Policy) -> Vec<String> {
    let codes = scan_codes(scan);
    let verdicts = client.judge_many(&codes, proof, now_ms, policy).verdicts;
    let matching = codes.iter().zip(&verdicts).filter(|(_, verdict)| fits(verdict));
    let matching: Vec<String> = matching.map(|(code, _)| code.clone()).collect();
    if matching.is_empty() { codes } else { matching }
}

/// Builds a `Finding` for the scan's first interpretation. Leaves `reading` empty if the verdict is ambiguous.
fn primary_finding(scan: &str, verdict: &verdict::Verdict) -> Finding {
    let is_read = verdict.identifier != IdentifierStatus::Ambiguous;
    let reading = scan_parts(&read_scan(scan, false)).2.first().filter(|_| is_read).map(Reading::from);
    let code = reading.as_ref().and_then(|_| scan_codes(scan).into_iter().next());
    Finding { verdict: Some(Verdict::from(verdict)), reading, code, ..Finding::default() }
}
