//! The response header that lists warnings.

use axum::{http::HeaderValue, response::Response};
use medproof_platform::api::warning::Warning;

/// Adds the warnings to those of `response`.
pub(crate) fn attach(mut response: Response, warnings: impl IntoIterator<Item = Warning>) -> Response {
    let earlier = response.headers().get(Warning::HEADER).and_then(|value| value.to_str().ok()).map(str::to_owned);
    let names: Vec<_> = earlier.into_iter().chain(warnings.into_iter().map(Warning::name)).collect();
    if let Some(value) = HeaderValue::from_str(&names.join(", ")).ok().filter(|_| !names.is_empty()) {
        response.headers_mut().insert(Warning::HEADER, value);
    }
    response
}
