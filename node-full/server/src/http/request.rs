//! Request parsing: the caller, the body and the identifiers in it.

use super::{idempotency, limits::RateLimitKey, middleware::ClientOrigin, params::RoleParams, query::Query};
use axum::{
    extract::{self, FromRequestParts},
    http::{HeaderMap, header, request::Parts},
};
use medproof_basics::{caller::Caller, code::Code, messages::Language, text};
use medproof_core::hash::Digest;
use medproof_epcis::source;
pub(crate) use medproof_platform::api::names::{day, lot, parameter, product};
use medproof_platform::{api::problem::Problem, submit::call::MemberRequest};
use serde::de::DeserializeOwned;
use std::{borrow::Cow, net::IpAddr, ops::Deref};

/// The parts of a request, other than the body, that handlers need.
#[derive(Clone, Debug)]
pub(crate) struct RequestContext {
    /// The headers.
    pub(crate) headers: HeaderMap,
    /// The caller's language.
    pub(crate) language: Language,
    /// The authenticated caller, if the endpoint requires a token.
    pub(crate) caller: Option<Caller>,
    /// The key that identifies the caller for rate limits.
    pub(crate) key: RateLimitKey,
    /// The request hash to store in the body of a resulting event. All zeros if the request has no idempotency key.
    pub(crate) call: Digest,
    /// The request path.
    pub(crate) path: String,
}

impl<S: Sync> FromRequestParts<S> for RequestContext {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Problem> {
        let caller = parts.extensions.get::<Caller>().cloned();
        let address =
            parts.extensions.get::<ClientOrigin>().map_or(IpAddr::from([0, 0, 0, 0]), |origin| origin.address);
        Ok(Self {
            headers: parts.headers.clone(),
            language: parts.extensions.get().copied().unwrap_or_default(),
            key: RateLimitKey::of(caller.as_ref(), address),
            caller,
            call: parts.extensions.get::<idempotency::RequestDigest>().map_or(Digest::ZERO, |call| call.0),
            path: parts.uri.path().to_owned(),
        })
    }
}

impl RequestContext {
    /// Returns the caller. The middleware guarantees one on endpoints that require a token.
    pub(crate) fn caller(&self) -> Result<&Caller, Problem> {
        self.caller.as_ref().ok_or_else(|| Problem::new(Code::AccessToken))
    }
}

/// The context of a request that acts for a member. It adds the query parameter `as`.
pub(crate) struct MemberContext {
    request: RequestContext,
    role: Option<String>,
}

impl<S: Sync> FromRequestParts<S> for MemberContext {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let Query(RoleParams { role }) = Query::from_request_parts(parts, state).await?;
        Ok(Self { request: RequestContext::from_request_parts(parts, state).await?, role })
    }
}

impl Deref for MemberContext {
    type Target = RequestContext;

    fn deref(&self) -> &RequestContext {
        &self.request
    }
}

/// Returns the caller, role and idempotency id of a request that sends an event.
pub(crate) fn member_request(context: &MemberContext) -> Result<MemberRequest<'_>, Problem> {
    Ok(MemberRequest { caller: context.caller()?, role: context.role.as_deref(), id: context.call })
}

/// Parses a JSON body.
pub(crate) fn json<T: DeserializeOwned>(context: &RequestContext, bytes: &[u8]) -> Result<T, Problem> {
    require_json(context)?;
    medproof_basics::json::parse(body_text(context, bytes)?.as_bytes()).map_err(|error| {
        Problem::new(Code::RequestBody).because("invalid.body").with("cause", error.describe(context.language))
    })
}

/// Parses a JSON body that contains human-readable text. Rejects control characters and bidirectional formatting
/// characters.
pub(crate) fn json_with_names<T: DeserializeOwned>(context: &RequestContext, bytes: &[u8]) -> Result<T, Problem> {
    let parsed = json(context, bytes)?;
    text::check_json(&body_text(context, bytes)?)?;
    Ok(parsed)
}

/// Decodes a body as text, detecting the encoding from a byte-order mark, zero bytes or the request's charset.
pub(crate) fn body_text<'b>(context: &RequestContext, bytes: &'b [u8]) -> Result<Cow<'b, str>, Problem> {
    source::to_text(bytes, charset(context)).map_err(|error| {
        Problem::new(Code::RequestBody).with("cause", format!("expected {}, found {}", error.expected, error.found))
    })
}

/// Returns the charset from `Content-Type`.
pub(crate) fn charset(context: &RequestContext) -> Option<&str> {
    let value = context.headers.get(header::CONTENT_TYPE)?.to_str().ok()?;
    let mut parameters = value.split(';').skip(1).filter_map(|part| part.trim().split_once('='));
    let (_, charset) = parameters.find(|(name, _)| name.eq_ignore_ascii_case("charset"))?;
    Some(charset.trim_matches('"'))
}

/// Rejects a request whose content type is not JSON.
pub(crate) fn require_json(context: &RequestContext) -> Result<(), Problem> {
    let media_type = media_type(context).to_ascii_lowercase();
    let is_json = media_type == "application/json" || media_type.ends_with("+json");
    if is_json { Ok(()) } else { Err(Problem::new(Code::RequestMediaType)) }
}

/// Parses a query string, preserving repeated names.
pub(crate) fn pairs(query: &str) -> Result<Vec<(String, String)>, Problem> {
    let uri = format!("/?{query}").parse().map_err(|_| parameter("query"))?;
    extract::Query::try_from_uri(&uri).map(|query| query.0).map_err(|_| parameter("query"))
}

/// Parses a URL-encoded form body.
pub(crate) fn form(context: &RequestContext, bytes: &[u8]) -> Result<Vec<(String, String)>, Problem> {
    if !media_type(context).eq_ignore_ascii_case("application/x-www-form-urlencoded") {
        return Err(Problem::new(Code::RequestMediaType));
    }
    pairs(std::str::from_utf8(bytes).map_err(|_| parameter("form"))?)
}

fn media_type(context: &RequestContext) -> &str {
    let value = context.headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    value.split(';').next().unwrap_or_default().trim()
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use medproof_basics::clock::format_day;
    use medproof_platform::api::names::product_text;

    #[test]
    fn days_and_products_round_trip() {
        for text in ["1970-01-01", "2030-05-31", "2028-02-29"] {
            assert_eq!(format_day(day(text).expect("a day")), text);
        }
        assert!(day("2030-02-30").is_err() && day("2030-05").is_err() && day("x").is_err());
        let code = product("09504000059101").expect("a GTIN");
        assert_eq!(product(&product_text(&code)).expect("the same"), code);
        assert_eq!(product("9504000059101").expect("without its zero"), code);
        assert!(product("950400005910").is_err() && product("9504000059102").is_err());
        assert!(product("9:1").is_err() && product("1:1").is_err());
    }
}
