//! The CORS, security and caching headers of every response.

use super::router;
use crate::access::{AccessPolicy, HttpMethod};
use axum::{
    http::{HeaderName, HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use medproof_basics::code::Code;
use medproof_platform::api::problem::Problem;

/// Adds the standard headers to the response for `path`.
pub(crate) fn add(path: &str, response: &mut Response) {
    let is_open = router::endpoints_at(path).any(|row| row.access == AccessPolicy::Open);
    let is_page = is_page_or_script(response);
    let headers = response.headers_mut();
    for (name, value) in SECURITY_HEADERS {
        headers.insert(name, HeaderValue::from_static(value));
    }
    let policy = if is_page { PAGE_POLICY } else { DATA_POLICY };
    headers.entry(header::CONTENT_SECURITY_POLICY).or_insert(HeaderValue::from_static(policy));
    headers.append(header::VARY, HeaderValue::from_static("accept, accept-encoding, accept-language"));
    if is_open {
        headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));
        headers.insert(header::ACCESS_CONTROL_EXPOSE_HEADERS, HeaderValue::from_static(EXPOSED_HEADERS));
        headers.insert("cross-origin-resource-policy", HeaderValue::from_static("cross-origin"));
        headers.entry(header::CACHE_CONTROL).or_insert(HeaderValue::from_static("no-cache"));
    } else {
        headers.insert("cross-origin-resource-policy", HeaderValue::from_static("same-origin"));
        headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    }
}

/// Responds to a CORS preflight for `path`. Only public endpoints are allowed, and never with credentials.
pub(crate) fn preflight(path: &str) -> Response {
    let mut verbs: Vec<_> =
        router::endpoints_at(path).filter(|row| row.access == AccessPolicy::Open).map(|row| row.verb.name()).collect();
    if verbs.is_empty() {
        return Problem::new(Code::RequestMethod).into_response();
    }
    if verbs.contains(&HttpMethod::Get.name()) {
        verbs.push("HEAD");
    }
    let allowed = HeaderValue::from_str(&verbs.join(", ")).unwrap_or(HeaderValue::from_static("GET"));
    let mut response = StatusCode::NO_CONTENT.into_response();
    let headers = response.headers_mut();
    headers.insert(header::ACCESS_CONTROL_ALLOW_METHODS, allowed);
    headers.insert(
        header::ACCESS_CONTROL_ALLOW_HEADERS,
        HeaderValue::from_static("accept, accept-language, content-type"),
    );
    headers.insert(header::ACCESS_CONTROL_MAX_AGE, HeaderValue::from_static("86400"));
    response
}

/// Returns true for HTML and scripts. Scripts need [`PAGE_POLICY`] too, because a web worker runs under the policy that
/// was sent with its script.
fn is_page_or_script(response: &Response) -> bool {
    let media_type = response.headers().get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok());
    media_type
        .is_some_and(|media_type| ["text/html", "text/javascript"].iter().any(|kind| media_type.starts_with(kind)))
}

const SECURITY_HEADERS: [(HeaderName, &str); 4] = [
    (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    (header::REFERRER_POLICY, "no-referrer"),
    (HeaderName::from_static("permissions-policy"), "camera=(self), geolocation=(), microphone=()"),
    (HeaderName::from_static("cross-origin-opener-policy"), "same-origin"),
];

/// The content security policy for pages. They run only their own scripts and wasm. They may query any node, because
/// they verify the proofs that it returns.
const PAGE_POLICY: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; \
    img-src 'self' data: blob:; media-src 'self' blob:; font-src 'self'; connect-src 'self' https: http://127.0.0.1:*; \
    worker-src 'self'; manifest-src 'self'; form-action 'self'; base-uri 'self'; frame-ancestors 'none'";

/// The policy for the manual. Its generator colours code with `style` attributes, and it queries no other server.
pub(super) const MANUAL_POLICY: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self' 'unsafe-inline'; \
    img-src 'self' data: blob:; connect-src 'self'; form-action 'self'; base-uri 'self'; frame-ancestors 'none'";

/// The content security policy for all other responses.
const DATA_POLICY: &str = "default-src 'none'; frame-ancestors 'none'";

const EXPOSED_HEADERS: &str =
    "content-language, idempotency-replayed, link, medproof-warning, retry-after, x-request-id";
