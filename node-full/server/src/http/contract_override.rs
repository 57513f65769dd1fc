//! The request header with which a person overrides ledger contracts.

use axum::http::HeaderMap;
use medproof_core::leaf::ContractId;
use medproof_ledger::contracts::OverrideRequest;
use medproof_platform::api::problem::Problem;

/// The header's name. Its value is form-encoded: `contract=3&contract=5&reason=Urgent+need`.
pub const HEADER: &str = "medproof-override";

/// Parses the header, if the request has it.
pub(super) fn parse(headers: &HeaderMap) -> Result<Option<OverrideRequest>, Problem> {
    let Some(value) = headers.get(HEADER) else { return Ok(None) };
    let pairs: Vec<_> = form_urlencoded::parse(value.as_bytes()).collect();
    let values = |wanted| pairs.iter().filter(move |(name, _)| name == wanted).map(|(_, value)| &**value);
    let contracts: Option<Vec<_>> = values("contract").map(|number| number.parse().ok().map(ContractId)).collect();
    Ok(Some(OverrideRequest::new(contracts.unwrap_or_default(), values("reason").next().unwrap_or_default())?))
}
