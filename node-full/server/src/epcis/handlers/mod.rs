//! The REST binding of EPCIS 2.0: capture and query of the caller's own events.
//!
//! Documents can also be submitted as XML; responses are always JSON.

pub(crate) mod capture;
pub(crate) mod events;
pub(crate) mod queries;
pub(crate) mod subscriptions;
mod watch;

use axum::{
    http::{HeaderValue, StatusCode},
    response::{IntoResponse, Response},
};
use medproof_basics::code::Code;
use medproof_epcis::{document::ParseLimits, error::DocumentError};
use medproof_interop::epcis::service::capture::error_view;
use medproof_platform::api::problem::Problem;

/// Builds the error response for an invalid document. The first error sets the code and message, and the `errors` field
/// lists up to [`MAX_ERRORS`] of them.
fn refused(errors: &[DocumentError]) -> Problem {
    let code = errors.first().map_or(Code::RequestBody, |error| error.rule.into());
    let mut problem = Problem::new(code);
    if let Some(first) = errors.first() {
        problem = problem.with("pointer", &first.pointer).with("expected", &first.expected).with("found", &first.found);
        problem = problem.extra("pointer", first.pointer.clone());
    }
    problem.extra("errors", errors.iter().take(MAX_ERRORS).map(error_view).collect::<Vec<_>>())
}

/// Responds to `OPTIONS` with the supported versions and limits. This is public, since it reveals nothing about any
/// member.
pub(crate) fn discovery() -> Response {
    let mut response = with_gs1_headers(StatusCode::NO_CONTENT.into_response());
    response.headers_mut().insert("gs1-capture-error-behaviour", HeaderValue::from_static("rollback"));
    response
}

/// Adds the EPCIS version and limit headers to a response.
fn with_gs1_headers(mut response: Response) -> Response {
    let limits: ParseLimits = medproof_interop::epcis::service::capture::limits();
    let numbers = [("gs1-epcis-capture-limit", limits.events), ("gs1-epcis-capture-file-size-limit", limits.bytes)];
    let headers = response.headers_mut();
    for (name, number) in numbers {
        headers.insert(name, HeaderValue::from(number));
    }
    for (name, text) in VERSION_HEADERS {
        headers.insert(name, HeaderValue::from_static(text));
    }
    response
}

const VERSION_HEADERS: [(&str, &str); 5] = [
    ("gs1-epcis-version", "2.0.0"),
    ("gs1-epcis-min", "2.0.0"),
    ("gs1-epcis-max", "2.0.0"),
    ("gs1-cbv-version", "2.0.0"),
    ("gs1-vendor-version", env!("CARGO_PKG_VERSION")),
];

/// Maximum number of errors listed in a response.
const MAX_ERRORS: usize = 100;
