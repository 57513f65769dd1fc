//! The response header that lists warnings.

use crate::api::warning::Warning;
use axum::{http::HeaderValue, response::Response};

/// Adds the header to `response`, unless there are no warnings.
pub(crate) fn attach(mut response: Response, warnings: impl IntoIterator<Item = Warning>) -> Response {
    let names: Vec<_> = warnings.into_iter().map(Warning::name).collect();
    if let Some(value) = HeaderValue::from_str(&names.join(", ")).ok().filter(|_| !names.is_empty()) {
        response.headers_mut().insert(Warning::HEADER, value);
    }
    response
}
