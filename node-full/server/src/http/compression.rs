//! Gzip compression of responses and files for clients that accept it.

use super::response::SAFETY;
use axum::{
    body::{Body, HttpBody},
    http::{HeaderMap, HeaderValue, header},
    response::Response,
};
use bytes::Bytes;
use flate2::{Compression, write::GzEncoder};
use std::io::Write;

/// Returns true if the client accepts gzip (RFC 9110 section 12.5.3).
pub(crate) fn accepts_gzip(headers: &HeaderMap) -> bool {
    let listed = headers.get_all(header::ACCEPT_ENCODING).iter().filter_map(|value| value.to_str().ok());
    listed.flat_map(|value| value.split(',')).any(|coding| {
        let mut words = coding.split(';').map(str::trim);
        let is_gzip = words.next().is_some_and(|name| name.eq_ignore_ascii_case("gzip"));
        is_gzip && !words.any(|word| word.strip_prefix("q=").is_some_and(|weight| weight.parse() == Ok(0.0_f32)))
    })
}

/// Compresses `contents`. Returns `None` if that saves nothing.
pub(crate) fn gzip(contents: &[u8], level: Compression) -> Option<Bytes> {
    let mut encoder = GzEncoder::new(Vec::with_capacity(contents.len() / 3), level);
    encoder.write_all(contents).ok()?;
    encoder.finish().ok().filter(|compressed| compressed.len() < contents.len()).map(Bytes::from)
}

/// Returns true if a media type compresses well. Most proofs compress poorly, because they consist of hashes.
pub(crate) fn is_compressible(media_type: &str) -> bool {
    let name = media_type.split(';').next().unwrap_or_default();
    let kinds = ["text/", "application/json", "application/javascript", "application/wasm", "image/svg", SAFETY];
    name.ends_with("+json") || name != "text/event-stream" && kinds.iter().any(|kind| name.starts_with(kind))
}

/// Marks the body as gzip-encoded.
pub(crate) fn mark_gzip(headers: &mut HeaderMap) {
    headers.insert(header::CONTENT_ENCODING, HeaderValue::from_static("gzip"));
    headers.remove(header::CONTENT_LENGTH);
}

/// Compresses a response if that is worthwhile. Streamed responses, such as long exports, pass through unchanged.
pub(crate) async fn compress(response: Response) -> Response {
    let media_type = response.headers().get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok());
    let has_suitable_size =
        response.body().size_hint().exact().is_some_and(|len| (MIN_BYTES..MAX_BYTES).contains(&len));
    let is_compressed = response.headers().contains_key(header::CONTENT_ENCODING);
    if is_compressed || !has_suitable_size || !media_type.is_some_and(is_compressible) {
        return response;
    }
    // Every visitor downloads a part of the safety list, often over a mobile network.
    let level = if media_type == Some(SAFETY) { Compression::new(2) } else { Compression::fast() };
    let (mut parts, body) = response.into_parts();
    let Ok(contents) = axum::body::to_bytes(body, usize::MAX).await else {
        return Response::from_parts(parts, Body::empty());
    };
    let body = match gzip(&contents, level) {
        Some(compressed) => {
            mark_gzip(&mut parts.headers);
            compressed
        }
        None => contents,
    };
    Response::from_parts(parts, Body::from(body))
}

/// Minimum size of a response to compress. Smaller responses already fit in one packet.
const MIN_BYTES: u64 = 1_000;

/// Size limit for compression. Compressing a larger response would block a thread for too long.
const MAX_BYTES: u64 = 4_000_000;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_accept_encoding() {
        let reads = |value: &str| {
            let mut headers = HeaderMap::new();
            headers.extend(HeaderValue::from_str(value).map(|value| (header::ACCEPT_ENCODING, value)));
            accepts_gzip(&headers)
        };
        assert!(["gzip", "br, GZIP;q=0.5", "deflate,gzip ; q=1"].into_iter().all(reads));
        assert!(!["", "br", "gzip;q=0", "gzip;q=0.000, br", "x-gzip-not", "*"].into_iter().any(reads));
        assert!(!accepts_gzip(&HeaderMap::new()));
    }

    #[test]
    fn incompressible_content_is_left_unchanged() {
        assert!(
            ["application/json", "text/html; charset=utf-8", "application/fhir+json", "application/wasm"]
                .into_iter()
                .all(is_compressible)
        );
        assert!(!["text/event-stream", "image/png", "application/vnd.medproof.proof"].into_iter().any(is_compressible));
        assert_eq!(gzip(b"ab", Compression::best()), None);
    }
}
