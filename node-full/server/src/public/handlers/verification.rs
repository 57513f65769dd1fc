//! Verification requests from other systems: GS1's Lightweight Messaging Standard for Verification of Product
//! Identifiers 1.1.
//!
//! US wholesalers use it to verify returned packs. The node responds for every registered product.

use super::proof::guess_quota;
use crate::http::{app_state::SharedState, query::Query, request::RequestContext, response};
use axum::{
    extract::{Path, State},
    http::{HeaderValue, header},
    response::Response,
};
use medproof_core::identity::{Lot, Serial};
use medproof_pharmacy::queries::public::{
    service::{
        verification,
        verification::{VerificationRequest, own_gln},
    },
    types::verification::ConnectivityResponse,
};
use medproof_platform::api::{names::parameter, problem::Problem};
use schemars::JsonSchema;
use serde::Deserialize;

/// A connectivity check.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ConnectivityParams {
    /// The product to verify.
    #[schemars(required)]
    gtin: Option<String>,
    /// The requester's GLN.
    #[serde(rename = "reqGLN")]
    #[schemars(required)]
    requester_gln: Option<String>,
}

/// Responds to a connectivity check.
pub(crate) async fn connectivity(
    State(app): State<SharedState>,
    query: Query<ConnectivityParams>,
) -> Result<Response, Problem> {
    check_gln(query.requester_gln.as_deref())?;
    gtin(query.gtin.as_deref().unwrap_or_default())?;
    Ok(private_json(&ConnectivityResponse { responder_gln: own_gln(&app.node)? }))
}

/// The parts of a verification request that are not in its path.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct VerifyParams {
    /// The expiry date, YYMMDD.
    #[schemars(required)]
    exp: Option<String>,
    /// The requester's GLN.
    #[serde(rename = "reqGLN")]
    #[schemars(required)]
    requester_gln: Option<String>,
    /// A random UUID, repeated in the response.
    #[serde(rename = "corrUUID")]
    #[schemars(required)]
    corr_uuid: Option<String>,
}

/// Checks whether a pack is registered with the given lot number and expiry date.
pub(crate) async fn verify(
    State(app): State<SharedState>,
    Path((code, lot, serial)): Path<(String, String, String)>,
    context: RequestContext,
    query: Query<VerifyParams>,
) -> Result<Response, Problem> {
    check_gln(query.requester_gln.as_deref())?;
    let corr_uuid = query.corr_uuid.as_deref().filter(|text| is_uuid(text)).ok_or_else(|| parameter("corrUUID"))?;
    let expiry =
        query.exp.as_deref().filter(|text| text.len() == 6 && is_digits(text)).ok_or_else(|| parameter("exp"))?;
    let (code, responder_gln) = (gtin(&code)?, own_gln(&app.node)?);
    let lot = Lot::new(&lot).map_err(|_| parameter("lot"))?;
    let serial = Serial::new(&serial).map_err(|_| parameter("ser"))?;
    let request = VerificationRequest { gtin: code, lot, serial, expiry, corr_uuid, responder_gln };
    Ok(private_json(&verification::verify(&app.node, request, app.auth().clock.now(), guess_quota(&app, &context))?))
}

fn check_gln(text: Option<&str>) -> Result<(), Problem> {
    // Do not validate the GLN's check digit, because the example in the GS1 standard itself has a wrong one.
    let is_valid = text.is_some_and(|text| text.len() == 13 && is_digits(text));
    if is_valid { Ok(()) } else { Err(parameter("reqGLN")) }
}

/// Pads a GTIN of 8, 12, 13 or 14 digits to 14.
fn gtin(text: &str) -> Result<String, Problem> {
    let is_valid = matches!(text.len(), 8 | 12..=14) && is_digits(text);
    if is_valid { Ok(format!("{text:0>14}")) } else { Err(parameter("gtin")) }
}

fn is_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Returns true for a version 4 (random) UUID.
fn is_uuid(text: &str) -> bool {
    let is_valid_at = |(position, byte): (usize, u8)| match position {
        8 | 13 | 18 | 23 => byte == b'-',
        14 => byte == b'4',
        19 => b"89abAB".contains(&byte),
        _ => byte.is_ascii_hexdigit(),
    };
    text.len() == 36 && text.bytes().enumerate().all(is_valid_at)
}

/// Builds a JSON response that shared caches must not store.
fn private_json(value: &impl serde::Serialize) -> Response {
    let mut response = response::json(value);
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("private, no-cache"));
    response
}
