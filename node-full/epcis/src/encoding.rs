//! Character encoding detection and decoding.
//!
//! The encoding is determined by the first of these that is present: a byte-order mark, a zero byte in the first
//! character (which indicates UTF-16), the request's `charset`, or the XML declaration. The default is UTF-8.

use crate::{
    error::{DocumentError, Rule},
    pointer::JsonPath,
};
use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE};
use std::borrow::Cow;

/// Decodes `bytes` and strips any byte-order mark.
pub(crate) fn decode<'b>(bytes: &'b [u8], charset: Option<&str>) -> Result<Cow<'b, str>, DocumentError> {
    let (encoding, bytes) = match Encoding::for_bom(bytes) {
        Some((encoding, mark_len)) => (encoding, bytes.get(mark_len..).unwrap_or_default()),
        None => (detect_encoding(bytes, charset)?, bytes),
    };
    if encoding == UTF_8 {
        let found = |error: std::str::Utf8Error| format!("a fault at byte {}", error.valid_up_to());
        return std::str::from_utf8(bytes)
            .map(Cow::Borrowed)
            .map_err(|error| encoding_error(UTF_8.name(), &found(error)));
    }
    let text = encoding.decode_without_bom_handling_and_without_replacement(bytes);
    text.ok_or_else(|| encoding_error(encoding.name(), "bytes that are none"))
}

fn detect_encoding(bytes: &[u8], charset: Option<&str>) -> Result<&'static Encoding, DocumentError> {
    match bytes {
        [0, other, ..] if *other != 0 => return Ok(UTF_16BE),
        [other, 0, ..] if *other != 0 => return Ok(UTF_16LE),
        _ => {}
    }
    let Some(label) = charset.map(str::to_owned).or_else(|| declared_encoding(bytes)) else { return Ok(UTF_8) };
    let encoding = Encoding::for_label(label.as_bytes());
    let encoding =
        encoding.ok_or_else(|| encoding_error("an encoding of the web, such as UTF-8 or GB18030", &label))?;
    // Some senders declare UTF-16 but write UTF-8. Real UTF-16 would have been detected above by its zero bytes.
    Ok(if [UTF_16BE, UTF_16LE].contains(&encoding) { UTF_8 } else { encoding })
}

/// Returns the encoding named in `<?xml … encoding="…"?>`.
fn declared_encoding(bytes: &[u8]) -> Option<String> {
    let start = String::from_utf8_lossy(bytes.get(..MAX_DECLARATION_BYTES).unwrap_or(bytes)).into_owned();
    let (declaration, _) = start.trim_start().strip_prefix("<?xml")?.split_once("?>")?;
    let value = declaration.split_once("encoding")?.1.trim_start().strip_prefix('=')?.trim_start();
    let quote = value.chars().next().filter(|quote| matches!(quote, '"' | '\''))?;
    value.split(quote).nth(1).map(str::to_owned)
}

fn encoding_error(expected: &str, found: &str) -> DocumentError {
    DocumentError::new(&JsonPath::Root(""), Rule::Syntax, format!("text in {expected}"), found)
}

const MAX_DECLARATION_BYTES: usize = 256;

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "<?xml version='1.0'?><a>收货</a>";

    fn utf_16(text: &str, to_bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(to_bytes).collect()
    }

    fn read(bytes: &[u8], charset: Option<&str>) -> Result<String, String> {
        decode(bytes, charset).map(Cow::into_owned).map_err(|error| format!("{}, {}", error.expected, error.found))
    }

    #[test]
    fn detects_each_encoding() {
        let with_mark = format!("\u{feff}{TEXT}");
        for bytes in [
            TEXT.as_bytes().to_vec(),
            with_mark.as_bytes().to_vec(),
            utf_16(&with_mark, u16::to_le_bytes),
            utf_16(&with_mark, u16::to_be_bytes),
            utf_16(TEXT, u16::to_le_bytes),
            utf_16(TEXT, u16::to_be_bytes),
        ] {
            assert_eq!(read(&bytes, None).as_deref(), Ok(TEXT));
        }
        for (label, text) in [("GB18030", "收货"), ("ISO-8859-1", "Prüfung")] {
            let text = format!("<?xml version=\"1.0\" encoding = \"{label}\"?><a>{text}</a>");
            let encoding = Encoding::for_label(label.as_bytes()).unwrap_or(UTF_8);
            let (bytes, _, _) = encoding.encode(&text);
            assert_eq!(read(&bytes, None).as_deref(), Ok(text.as_str()));
        }
        assert_eq!(read(b"{\"a\":\"\xca\xd5\"}", Some("gbk")).as_deref(), Ok("{\"a\":\"收\"}"));
        let wrong_label = "<?xml version='1.0' encoding='utf-16'?><a>收</a>";
        assert_eq!(read(wrong_label.as_bytes(), None).as_deref(), Ok(wrong_label));
    }

    #[test]
    fn decoding_errors_name_the_encoding() {
        assert_eq!(read(b"<a>\xca\xd5</a>", None), Err("text in UTF-8, a fault at byte 3".into()));
        assert_eq!(read(b"<a>\xff</a>", Some("GB18030")), Err("text in gb18030, bytes that are none".into()));
        let unknown = read(b"<?xml version='1.0' encoding='utf-9'?><a/>", None);
        assert!(unknown.is_err_and(|error| error.ends_with("utf-9")));
    }
}
