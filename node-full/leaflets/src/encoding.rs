//! Detection of file types and character encodings. Malformed bytes are refused, never replaced.

use crate::error::{Cause, Result};
use encoding_rs::{Encoding, GB18030, UTF_8, UTF_16BE, UTF_16LE};
use quick_xml::{Reader, events::Event};

/// Decodes a source, and converts its line ends to `\n`.
pub(crate) fn decode(source: &[u8]) -> Result<String> {
    if let Some((_, name)) = SIGNATURES.iter().find(|(start, _)| source.trim_ascii_start().starts_with(start)) {
        return Err(Cause::FileType.with("name", name));
    }
    let (encoding, bom_len) =
        Encoding::for_bom(source).or_else(|| Some((detect(source)?, 0))).ok_or(Cause::Encoding)?;
    let text = encoding.decode_without_bom_handling_and_without_replacement(source.get(bom_len..).unwrap_or_default());
    Ok(text.ok_or(Cause::Encoding)?.replace("\r\n", "\n").replace('\r', "\n"))
}

fn detect(source: &[u8]) -> Option<&'static Encoding> {
    let contains = |bytes: &[u8]| source.windows(bytes.len()).any(|window| window == bytes);
    let has_utf8_heading = || contains("【".as_bytes());
    if source.contains(&0) && !has_utf8_heading() {
        // The first `<`, `{` or `【` shows the byte order.
        return source.chunks(2).find_map(|unit| match unit {
            [b'<' | b'{', 0] | [0x10, 0x30] => Some(UTF_16LE),
            [0, b'<' | b'{'] | [0x30, 0x10] => Some(UTF_16BE),
            _ => None,
        });
    }
    // Editors save as UTF-8 without updating the XML declaration, and other encodings are almost never valid UTF-8.
    if str::from_utf8(source).is_ok() {
        return Some(UTF_8);
    }
    match source.trim_ascii_start().first()? {
        b'<' | b'{' => declared(source),
        // Most byte strings are valid GB18030, so require its `【` and `】`.
        _ => (contains(b"\xa1\xbe") && contains(b"\xa1\xbf") && !has_utf8_heading()).then_some(GB18030),
    }
}

fn declared(source: &[u8]) -> Option<&'static Encoding> {
    let start = source.utf8_chunks().next()?.valid();
    let Event::Decl(declaration) = Reader::from_str(start).read_event().ok()? else { return None };
    Encoding::for_label(declaration.encoding()?.ok()?.as_bytes())
}

const SIGNATURES: [(&[u8], &str); 5] = [
    (b"%PDF-", "PDF"),
    (b"PK\x03\x04", "Word/ZIP"),
    (b"\xd0\xcf\x11\xe0", "Word"),
    (b"{\\rtf", "RTF"),
    (b"\x1f\x8b", "gzip"),
];
