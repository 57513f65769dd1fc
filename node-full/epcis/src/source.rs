//! Converts request bodies, which may be JSON or XML in any detectable character encoding, to UTF-8.

use crate::{document::ParseLimits, encoding, error::DocumentError, xml};
use std::borrow::Cow;

/// Converts a document to UTF-8 JSON for [`Document::read`](crate::document::Document::read). `charset` comes from the
/// request's content type.
pub fn to_json<'b>(
    bytes: &'b [u8],
    charset: Option<&str>,
    limits: &ParseLimits,
) -> Result<Cow<'b, [u8]>, Vec<DocumentError>> {
    if bytes.len() > limits.bytes {
        // The body exceeds the size limit. Return it unconverted, because the JSON parser will reject it as too large
        // anyway.
        return Ok(Cow::Borrowed(bytes));
    }
    let text = encoding::decode(bytes, charset).map_err(|error| vec![error])?;
    if is_markup(&text) {
        return xml::to_json(&text, limits).map(|json| Cow::Owned(json.into_bytes())).map_err(|error| vec![error]);
    }
    Ok(match text {
        Cow::Borrowed(text) => Cow::Borrowed(text.as_bytes()),
        Cow::Owned(text) => Cow::Owned(text.into_bytes()),
    })
}

/// Decodes a body of any format to text. `charset` comes from the request's content type.
pub fn to_text<'b>(bytes: &'b [u8], charset: Option<&str>) -> Result<Cow<'b, str>, DocumentError> {
    encoding::decode(bytes, charset)
}

/// Returns true if a body is XML, regardless of its media type.
pub fn is_xml(bytes: &[u8]) -> bool {
    let start = bytes.get(..64).unwrap_or(bytes);
    // Find the first printable ASCII byte. This skips byte-order marks and the zero bytes of UTF-16.
    start.iter().find(|byte| byte.is_ascii_graphic()) == Some(&b'<')
}

fn is_markup(text: &str) -> bool {
    text.trim_start().starts_with('<')
}
