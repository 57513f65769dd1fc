//! Verification requests of other systems: GS1's Lightweight Messaging Standard for Verification of Product Identifiers 1.1.
//!
//! A wholesaler in the United States asks so about a pack that came back. The node answers for every registered product.

use super::proof;
use crate::{
    api::{
        code::Code,
        names::parameter,
        problem::Problem,
        verification::{Connectivity, Verification, Verified},
    },
    http::{
        answer,
        app_state::{AppState, Shared},
        ask::Asked,
        health,
    },
    service::verdicts,
};
use axum::{
    extract::{Path, State},
    http::{HeaderValue, header},
    response::Response,
};
use medproof_core::{
    header::UnixMillis,
    identity::{Lot, Serial},
    plain::Settled,
    scan::{self, Mode, Reading},
    verdict::codes::{vrs_additional_info, vrs_failure_reason},
};

/// Whether the service answers.
pub(in crate::http) async fn connectivity(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    gln(asked.text("reqGLN"))?;
    gtin(asked.text("gtin").unwrap_or_default())?;
    Ok(private(&Connectivity { responder_gln: own_gln(&app)? }))
}

/// Whether a pack is registered with this batch and expiry date.
pub(in crate::http) async fn verify(
    State(app): State<Shared>,
    Path((code, lot, serial)): Path<(String, String, String)>,
    asked: Asked,
) -> Result<Response, Problem> {
    gln(asked.text("reqGLN"))?;
    let corr_uuid = asked.text("corrUUID").filter(|text| is_uuid(text)).ok_or_else(|| parameter("corrUUID"))?;
    let expiry = asked.text("exp").filter(|text| text.len() == 6 && is_digits(text)).ok_or_else(|| parameter("exp"))?;
    let (code, responder_gln) = (gtin(&code)?, own_gln(&app)?);
    let lot = Lot::new(&lot).map_err(|_| parameter("lot"))?;
    let serial = Serial::new(&serial).map_err(|_| parameter("ser"))?;
    // As a scanner reads it from the pack.
    let scan = exact_code(format!("]d201{code}17{expiry}10{}\u{1d}21{}", lot.as_str(), serial.as_str()));
    let (anchor, now) = (app.node.anchors().in_use(), app.gate.clock.now());
    let proof = proof::prove(&app, &asked, &[&scan], Some(anchor.header().height()))?;
    let settled = verdicts::for_receiver(&anchor, &scan, &proof, now)?;
    // An old state may lack the pack, or its recall. On a chain with a long heartbeat it is current until a block is overdue.
    let axes = &settled.verdict.axes;
    if axes.freshness != Some("fresh") && health::is_late(&app, axes.age_ms.unwrap_or(0))? {
        return Err(Problem::new(Code::NodeOutdated));
    }
    Ok(private(&Verification {
        verification_timestamp: written(now),
        responder_gln,
        corr_uuid: corr_uuid.to_owned(),
        data: verified(&settled, &lot, &serial),
    }))
}

/// Rewrites a scan so that it has only its literal reading. A request names its fields, so no scanner's fault needs repair.
fn exact_code(scan: String) -> String {
    let readings = scan::parse(&scan, Mode::Tolerant).plausible();
    readings.iter().find(|reading| reading.repairs.is_empty()).and_then(Reading::code).unwrap_or(scan)
}

/// Says yes only if the proof shows this very pack, with this lot and expiry.
fn verified(Settled { verdict, reading, .. }: &Settled, lot: &Lot, serial: &Serial) -> Verified {
    let axes = &verdict.axes;
    let is_requested_pack = reading.as_ref().is_some_and(|reading| {
        (reading.lot.as_deref(), reading.serial.as_deref()) == (Some(lot.as_str()), Some(serial.as_str()))
    });
    let is_proved = (axes.trust, axes.identifier, axes.level) == ("quorum", "registered", Some("pack"));
    let verified = is_requested_pack && is_proved && (axes.lot, axes.expiry) == ("match", "match");
    let failure = (!verified).then(|| vrs_failure_reason(&verdict.reasons).unwrap_or("No_reason_provided"));
    Verified {
        verified,
        verification_failure_reason: failure.map(str::to_owned),
        additional_info: vrs_additional_info(&verdict.reasons).map(str::to_owned),
    }
}

fn own_gln(app: &AppState) -> Result<String, Problem> {
    app.node.config().member.gln().ok_or_else(|| Problem::new(Code::NodeMemberGln))
}

fn gln(text: Option<&str>) -> Result<(), Problem> {
    // Not its check digit: the standard's own example has a wrong one.
    let is_right = text.is_some_and(|text| text.len() == 13 && is_digits(text));
    if is_right { Ok(()) } else { Err(parameter("reqGLN")) }
}

/// A GTIN of 8, 12, 13 or 14 digits, with 14.
fn gtin(text: &str) -> Result<String, Problem> {
    let is_right = matches!(text.len(), 8 | 12..=14) && is_digits(text);
    if is_right { Ok(format!("{text:0>14}")) } else { Err(parameter("gtin")) }
}

fn is_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}

/// A random UUID (version 4).
fn is_uuid(text: &str) -> bool {
    let is_fit = |(place, byte): (usize, u8)| match place {
        8 | 13 | 18 | 23 => byte == b'-',
        14 => byte == b'4',
        19 => b"89abAB".contains(&byte),
        _ => byte.is_ascii_hexdigit(),
    };
    text.len() == 36 && text.bytes().enumerate().all(is_fit)
}

/// A moment with all three digits of its milliseconds, as the standard asks.
fn written(time: UnixMillis) -> String {
    let ms = i64::try_from(time.0).unwrap_or(i64::MAX);
    jiff::Timestamp::from_millisecond(ms).map(|time| format!("{time:.3}")).unwrap_or_default()
}

/// An answer that nobody on the way keeps.
fn private(value: &impl serde::Serialize) -> Response {
    let mut response = answer::json(value);
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("private, no-cache"));
    response
}
