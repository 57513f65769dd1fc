//! Response helpers: content negotiation, binary messages and their JSON views.

use axum::{
    body::Body,
    http::{HeaderMap, HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use medproof_basics::code::Code;
use medproof_core::encoding::Message;
use medproof_lists::ListFileFormat;
use medproof_platform::api::problem::Problem;
use serde::Serialize;
use serde_json::Value;

/// A response format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub(crate) enum ResponseFormat {
    /// The binary form, which clients verify.
    Bytes,
    /// JSON for display and integration; never used for verification.
    Json,
    /// `MP1:` text, for a QR code.
    Text,
    /// An HTML page.
    Html,
    /// A link set, RFC 9264.
    Links,
}

/// Picks the client's preferred format from `served` (RFC 9110 section 12.5.1). The first entry is the default.
pub(crate) fn negotiate(headers: &HeaderMap, served: &[(ResponseFormat, &str)]) -> Result<ResponseFormat, Problem> {
    let accept = headers.get(header::ACCEPT).and_then(|value| value.to_str().ok()).unwrap_or("*/*");
    let mut best: Option<(u32, ResponseFormat)> = None;
    for range in accept.split(',') {
        let mut words = range.split(';').map(str::trim);
        let name = words.next().unwrap_or_default();
        let weight = words.find_map(|word| word.strip_prefix("q=")?.parse::<f32>().ok()).unwrap_or(1.0);
        let weight = (weight.clamp(0.0, 1.0) * 1_000.0) as u32;
        let found = served.iter().find(|(_, media_type)| matches_range(name, media_type));
        if let Some((form, _)) = found
            && weight > best.map_or(0, |(weight, _)| weight)
        {
            best = Some((weight, *form));
        }
    }
    best.map(|(_, form)| form).ok_or_else(|| Problem::new(Code::RequestNotAcceptable))
}

fn matches_range(range: &str, media_type: &str) -> bool {
    let kind = range.strip_suffix("/*").filter(|kind| *kind != "*");
    range == "*/*"
        || range.eq_ignore_ascii_case(media_type)
        || kind.is_some_and(|kind| media_type.split('/').next() == Some(kind))
}

/// Builds a response with an encoded message.
pub(crate) fn message(message: &impl Message, media_type: &'static str) -> Response {
    bytes(message.to_bytes(), media_type)
}

/// Builds a response from raw bytes.
pub(crate) fn bytes(bytes: Vec<u8>, media_type: &'static str) -> Response {
    ([(header::CONTENT_TYPE, HeaderValue::from_static(media_type))], bytes).into_response()
}

/// Builds a response that a browser saves as a file called `name`.
pub(crate) fn spreadsheet(content: impl Into<Body>, name: &str, format: ListFileFormat) -> Response {
    let (media_type, extension) = match format {
        ListFileFormat::Csv => ("text/csv; charset=utf-8", "csv"),
        _ => (XLSX, "xlsx"),
    };
    let mut response = ([(header::CONTENT_TYPE, media_type)], content.into()).into_response();
    if let Ok(value) = HeaderValue::from_str(&format!("attachment; filename=\"{name}.{extension}\"")) {
        response.headers_mut().insert(header::CONTENT_DISPOSITION, value);
    }
    response
}

/// Builds a 200 JSON response.
pub(crate) fn json(value: &impl Serialize) -> Response {
    with_status(StatusCode::OK, value)
}

/// Builds a JSON response with the given status.
pub(crate) fn with_status(status: StatusCode, value: &impl Serialize) -> Response {
    (status, bytes(serde_json::to_vec(value).unwrap_or_default(), JSON)).into_response()
}

/// Adds a field to a JSON object.
pub(crate) fn set(object: &mut Value, name: &str, value: impl Into<Value>) {
    if let Value::Object(members) = object {
        members.insert(name.to_owned(), value.into());
    }
}

/// Marks the response as publicly cacheable for `seconds`.
pub(crate) fn cacheable_for(seconds: u32, mut response: Response) -> Response {
    if let Ok(value) = HeaderValue::from_str(&format!("public, max-age={seconds}")) {
        response.headers_mut().insert(header::CACHE_CONTROL, value);
    }
    response
}

/// The Content-Security-Policy of a file that somebody else wrote.
pub(crate) const SANDBOX_POLICY: &str = "default-src 'none'; frame-ancestors 'none'; sandbox";

pub(crate) const BINARY: &str = "application/octet-stream";
pub(crate) const JSON: &str = "application/json";
pub(crate) const CSV: &str = "text/csv";
pub(crate) const XLSX: &str = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";
pub(crate) const JPEG: &str = "image/jpeg";
pub(crate) const ANCHOR: &str = "application/vnd.medproof.anchor";
pub(crate) const UPDATE: &str = "application/vnd.medproof.update";
pub(crate) const PROOF: &str = "application/vnd.medproof.proof";
pub(crate) const BUCKET: &str = "application/vnd.medproof.bucket";
pub(crate) const REFUSAL: &str = "application/vnd.medproof.refusal+json";
pub(crate) const BUNDLE: &str = "application/vnd.medproof.bundle";
pub(crate) const SAFETY: &str = "application/vnd.medproof.safety";
pub(crate) const NOTICE: &str = "application/vnd.medproof.notice";
pub(crate) const LEAFLET: &str = "application/vnd.medproof.leaflet";
pub(crate) const DISCLOSURE: &str = "application/vnd.medproof.disclosure";
pub(crate) const FORK: &str = "application/vnd.medproof.fork";
pub(crate) const EVENT: &str = "application/vnd.medproof.event";

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn picks_the_preferred_supported_format() {
        let served =
            [(ResponseFormat::Bytes, PROOF), (ResponseFormat::Json, JSON), (ResponseFormat::Html, "text/html")];
        let choose = |accept: &'static str| {
            let headers = HeaderMap::from_iter([(header::ACCEPT, HeaderValue::from_static(accept))]);
            negotiate(&headers, &served).map_err(|problem| problem.status().as_u16())
        };
        assert_eq!(choose("*/*"), Ok(ResponseFormat::Bytes));
        assert_eq!(choose("application/json"), Ok(ResponseFormat::Json));
        assert_eq!(choose("text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8"), Ok(ResponseFormat::Html));
        assert_eq!(choose("application/*"), Ok(ResponseFormat::Bytes));
        assert_eq!(choose("application/json;q=0.1, application/vnd.medproof.proof"), Ok(ResponseFormat::Bytes));
        assert_eq!(choose("image/png"), Err(406));
        assert_eq!(choose("application/json;q=0"), Err(406));
        assert_eq!(super::negotiate(&HeaderMap::new(), &served).expect("a form"), ResponseFormat::Bytes);
    }
}
