//! Verification of product identifiers for other systems (GS1 Lightweight Messaging Standard 1.1).

use super::proofs::{self, GuessQuota};
use crate::{
    queries::{
        public::types::verification::{VerificationData, VerificationResponse},
        status::service as status,
    },
    workflows::packs::service::verdicts,
};
use medproof_basics::code::Code;
use medproof_core::{
    header::UnixMillis,
    identity::{Lot, Serial},
    plain::Settled,
    scan::{self, ParseMode, ScanInterpretation},
    verdict::codes::{NOT_RECORDED, RECORDED, vrs_additional_info, vrs_failure_reason},
};
use medproof_ledger::node::Node;
use medproof_platform::api::problem::Problem;

/// A validated verification request.
pub struct VerificationRequest<'a> {
    /// GTIN, padded to 14 digits.
    pub gtin: String,
    /// The batch number.
    pub lot: Lot,
    /// The serial number.
    pub serial: Serial,
    /// Expiry date as `YYMMDD`.
    pub expiry: &'a str,
    /// Correlation id, which the response repeats.
    pub corr_uuid: &'a str,
    /// This node's GLN, from [`own_gln`].
    pub responder_gln: String,
}

/// Checks whether a pack is registered with the requested lot and expiry date.
pub fn verify(
    node: &Node,
    request: VerificationRequest<'_>,
    now: UnixMillis,
    quota: GuessQuota<'_>,
) -> Result<VerificationResponse, Problem> {
    let VerificationRequest { gtin, lot, serial, expiry, corr_uuid, responder_gln } = request;
    // Build the text that a scanner would read from the pack.
    let scan = exact_code(format!("]d201{gtin}17{expiry}10{}\u{1d}21{}", lot.as_str(), serial.as_str()));
    let anchor = node.anchors().in_use();
    let proof = proofs::prove(node, &[&scan], Some(anchor.header().height()), quota)?;
    let settled = verdicts::for_receiver(&anchor, &scan, &proof, now)?;
    // Refuse to answer from stale state, which may lack the pack or its recall. The state counts as stale only if the
    // newest block is old and the next one is overdue. Age alone is not enough, because an idle chain may be configured
    // to produce blocks rarely.
    let axes = &settled.verdict.axes;
    if axes.freshness != Some("fresh") && status::is_late(node, axes.age_ms.unwrap_or(0))? {
        return Err(Problem::new(Code::NodeOutdated));
    }
    Ok(VerificationResponse {
        verification_timestamp: format_timestamp(now),
        responder_gln,
        corr_uuid: corr_uuid.to_owned(),
        data: verified(&settled, &lot, &serial),
    })
}

/// Returns the GLN from the node's configuration.
pub fn own_gln(node: &Node) -> Result<String, Problem> {
    node.config().member.gln().ok_or_else(|| Problem::new(Code::NodeMemberGln))
}

/// Rewrites a scan so that it can only be parsed literally. The request gives each field explicitly, so the parser must
/// not try to correct scanner errors.
fn exact_code(scan: String) -> String {
    let readings = scan::parse(&scan, ParseMode::Tolerant).plausible();
    readings.iter().find(|reading| reading.repairs.is_empty()).and_then(ScanInterpretation::code).unwrap_or(scan)
}

/// Reports success only if the proof shows exactly this pack, with this lot and expiry.
fn verified(Settled { verdict, reading, .. }: &Settled, lot: &Lot, serial: &Serial) -> VerificationData {
    let axes = &verdict.axes;
    let is_requested_pack = reading.as_ref().is_some_and(|reading| {
        (reading.lot.as_deref(), reading.serial.as_deref()) == (Some(lot.as_str()), Some(serial.as_str()))
    });
    let is_proved = (axes.trust, axes.identifier, axes.level) == ("quorum", "registered", Some("pack"));
    // In this standard, "verified" is the manufacturer's word, which a hospital's record cannot give.
    let is_recorded = [RECORDED, NOT_RECORDED].iter().any(|code| verdict.reasons.contains(code));
    let verified = is_requested_pack && is_proved && !is_recorded && (axes.lot, axes.expiry) == ("match", "match");
    let failure = (!verified).then(|| vrs_failure_reason(&verdict.reasons).unwrap_or("No_reason_provided"));
    VerificationData {
        verified,
        verification_failure_reason: failure.map(str::to_owned),
        additional_info: vrs_additional_info(&verdict.reasons).map(str::to_owned),
    }
}

/// Formats a timestamp with three fractional digits, as the standard requires.
fn format_timestamp(time: UnixMillis) -> String {
    let ms = i64::try_from(time.0).unwrap_or(i64::MAX);
    jiff::Timestamp::from_millisecond(ms).map(|time| format!("{time:.3}")).unwrap_or_default()
}
