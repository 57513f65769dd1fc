//! GS1 Digital Link URIs, uncompressed (GS1 Digital Link Standard: URI Syntax).
//!
//! ```text
//! link  = ("http://" | "https://" | "HTTP://" | "HTTPS://") host { "/" stem }
//!         "/" key "/" value { "/" qualifier "/" value } [ "?" query ] [ "#" fragment ]
//! query = { attribute "=" value | word [ "=" text ] } joined by "&"
//! ```
//!
//! The data starts at the rightmost GS1 primary key, such as `01`. The path before it is called the stem and is
//! ignored. Only the path identifies the item, not the query. A link is treated purely as data: its host is never
//! contacted.

use super::{
    ParseMode,
    ai::{AiFormat, format_of},
    elements::{ElementIdentifier, ScanElements},
    error::ScanError,
    gtin::gtin14,
    reading::{ScanNotation, ScanRepair, ScanRepairSet},
    split::{any_part, cut, cut_last, is_digits, look_up},
    target::InterpretationBuilder,
};
#[doc(hidden)]
pub use crate::compat::in_scan_digital_link::*;
use alloc::{string::String, vec::Vec};

/// The parts of a Digital Link.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct DigitalLinkParts {
    /// The host with its port: untrusted, and never contacted.
    pub host: String,
    /// The elements of the path, then those of the query.
    pub elements: ScanElements,
    /// The number of elements in the path.
    pub path_len: usize,
    /// The legacy syntax that was accepted: short GTINs and word aliases.
    pub repairs: ScanRepairSet,
}

/// Returns the qualifiers that may follow the primary key `ai`, in their required order. Alternative sequences are
/// separated by `|`. Returns `None` if `ai` is not a primary key.
pub fn qualifiers(ai: &str) -> Option<&'static str> {
    look_up(KEYS, ai.as_bytes()).and_then(|sequences| core::str::from_utf8(sequences).ok())
}

/// Parses `uri`. With `older`, the syntax of older editions is also accepted.
///
/// Older editions allow GTINs of 8, 12 and 13 digits, and the words `gtin`, `itip`, `cpid`, `sscc`, `cpv`, `lot`, `ser`
/// and `exp` for 01, 8006, 8010, 00, 22, 10, 21 and 17.
pub fn parse(uri: &str, older: bool) -> Result<DigitalLinkParts, ScanError> {
    let mut draft = InterpretationBuilder::new(if older { ParseMode::Tolerant } else { ParseMode::Strict });
    let path_len = read_into(uri.as_bytes(), &mut draft)?;
    let InterpretationBuilder { elements, repairs, host, .. } = draft;
    Ok(DigitalLinkParts { host: host.unwrap_or_default(), elements, path_len, repairs })
}

/// Returns the text after the scheme, which must be all lowercase or all uppercase.
pub(super) fn after_scheme(uri: &[u8]) -> Option<&[u8]> {
    let (scheme, rest) = cut(uri, b':');
    let rest = rest?.strip_prefix(b"//")?;
    matches!(scheme, b"http" | b"https" | b"HTTP" | b"HTTPS").then_some(rest)
}

/// Parses a link. Tolerant mode also accepts older editions.
pub(super) fn read(uri: &[u8], draft: &mut InterpretationBuilder) -> Result<(), ScanError> {
    let path_len = read_into(uri, draft)?;
    draft.finish_with(path_len)
}

/// Adds the link's elements and host to `draft`, and returns the number of elements in the path.
fn read_into(uri: &[u8], draft: &mut InterpretationBuilder) -> Result<usize, ScanError> {
    draft.begin(ScanNotation::DigitalLink);
    let rest = after_scheme(uri).filter(|_| uri.iter().all(is_uri_character)).ok_or(ScanError::Link)?;
    if has_second_link(rest) {
        return Err(ScanError::Contradiction);
    }
    let (rest, _fragment) = cut(rest, b'#');
    let (rest, query) = cut(rest, b'?');
    let (host, path) = cut(rest, b'/');
    if !is_host(host) {
        return Err(ScanError::Link);
    }
    draft.host = core::str::from_utf8(host).ok().map(String::from);
    let mut link = LinkParser { allow_legacy: draft.mode == ParseMode::Tolerant, draft, sequences: b"" };
    link.read_path(path.ok_or(ScanError::NoKey)?)?;
    let path_len = link.draft.elements.len();
    if let Some(query) = query {
        link.read_query(query)?;
    }
    Ok(path_len)
}

/// Returns true for two links in a row, as from scanning twice into one field. One of the packs would go unchecked.
fn has_second_link(text: &[u8]) -> bool {
    let mut keys = 0;
    let mut is_new_link = true;
    for window in text.windows(4) {
        is_new_link |= window.starts_with(b"://");
        if is_new_link && matches!(window, b"/01/" | b"/00/") {
            keys += 1;
            is_new_link = false;
        }
    }
    keys > 1
}

struct LinkParser<'a> {
    draft: &'a mut InterpretationBuilder,
    allow_legacy: bool,
    /// The qualifier sequences that the path's primary key allows. Once the first qualifier has been read, only one
    /// sequence remains possible.
    sequences: &'static [u8],
}

impl LinkParser<'_> {
    /// Parses the path, starting at the rightmost key.
    fn read_path(&mut self, path: &[u8]) -> Result<(), ScanError> {
        let mut path = path;
        while let Some(shorter) = path.strip_suffix(b"/").filter(|_| self.allow_legacy) {
            path = shorter;
            self.draft.record_repair(ScanRepair::TrailingByte);
        }
        let mut rest = Some(key_part(path, self.allow_legacy)?);
        let mut open: Option<&'static [u8]> = None;
        while let Some(text) = rest {
            let (label, tail) = cut(text, b'/');
            let (value, tail) = cut(tail.ok_or(ScanError::Link)?, b'/');
            let ai = self.ai_of(label);
            open = Some(match open {
                None => {
                    self.sequences = look_up(KEYS, ai).unwrap_or_default();
                    self.sequences
                }
                Some(sequences) => self.allowed_after(sequences, ai).ok_or_else(|| self.misplaced(ai))?,
            });
            self.add(ai, format_of(ai).ok_or(ScanError::UnknownAi)?, value, false)?;
            rest = tail;
        }
        Ok(())
    }

    /// Returns the qualifiers allowed after `ai` in `sequences`, or `None` if `ai` itself is not allowed.
    fn allowed_after(&mut self, sequences: &'static [u8], ai: &[u8]) -> Option<&'static [u8]> {
        let mut alternatives = Some(sequences);
        while let Some(text) = alternatives {
            let (sequence, others) = cut(text, b'|');
            let mut names = Some(sequence);
            while let Some(text) = names {
                let (name, tail) = cut(text, b',');
                if name == ai {
                    self.sequences = if self.draft.elements.len() == 1 { sequence } else { self.sequences };
                    return Some(tail.unwrap_or_default());
                }
                names = tail;
            }
            alternatives = others;
        }
        None
    }

    /// Returns the error for a qualifier that is out of order or not allowed at all.
    fn misplaced(&self, ai: &[u8]) -> ScanError {
        let is_of = |names: &[u8]| any_part(names, b',', &mut |name| name == ai);
        let is_new = self.draft.elements.first(ElementIdentifier::of(ai), self.draft.elements.len()).is_none();
        if is_new && any_part(self.sequences, b'|', &mut |names| is_of(names)) {
            ScanError::LinkOrder
        } else {
            ScanError::Link
        }
    }

    fn read_query(&mut self, query: &[u8]) -> Result<(), ScanError> {
        let mut rest = Some(query);
        while let Some(text) = rest {
            let (pair, tail) = cut(text, b'&');
            rest = tail;
            let (key, value) = cut(pair, b'=');
            let Some(value) = value else { continue };
            let ai = self.ai_of(key);
            if ai.is_empty() || !is_digits(ai) {
                continue;
            }
            let row = format_of(ai).filter(|row| row.is_link_attribute()).ok_or(ScanError::UnknownAi)?;
            // Reject a qualifier of the primary key in the query string, because it belongs in the path.
            if any_part(self.sequences, b'|', &mut |names| any_part(names, b',', &mut |name| name == ai)) {
                return Err(ScanError::Link);
            }
            self.add(ai, row, value, true)?;
        }
        Ok(())
    }

    fn add(&mut self, ai: &[u8], row: &AiFormat, text: &[u8], query: bool) -> Result<(), ScanError> {
        let elements = &mut self.draft.elements;
        if elements.first(ElementIdentifier::of(ai), elements.len()).is_some() {
            return Err(ScanError::Repeated);
        }
        let mut value = unescape(text, query)?;
        if self.allow_legacy && ai == b"01" && value.len() < 14 {
            value = Vec::from(gtin14(&value)?);
            self.draft.record_repair(ScanRepair::ShortGtin);
        }
        row.check(&value)?;
        self.draft.elements.add(ai, &value)
    }

    /// Resolves a path segment or query key to an Application Identifier.
    fn ai_of<'a>(&mut self, label: &'a [u8]) -> &'a [u8] {
        match look_up(WORDS, label).filter(|_| self.allow_legacy) {
            Some(ai) => {
                self.draft.record_repair(ScanRepair::LinkWord);
                ai
            }
            None => label,
        }
    }
}

/// Returns the part of `path` that starts at its rightmost GS1 primary key. Segments alternate between identifiers and
/// values, so only every second one from the end is checked.
fn key_part(path: &[u8], older: bool) -> Result<&[u8], ScanError> {
    let mut rest = Some(path);
    while let Some(text) = rest {
        let (Some(before), _value) = cut_last(text, b'/') else { break };
        let (before, label) = cut_last(before, b'/');
        let word = look_up(WORDS, label).filter(|_| older);
        if look_up(KEYS, word.unwrap_or(label)).is_some() {
            let start = before.map_or(0, |before| before.len() + 1);
            return path.get(start..).ok_or(ScanError::NoKey);
        }
        rest = before;
    }
    let (_, last) = cut_last(path, b'/');
    Err(if is_compressed(last) { ScanError::CompressedLink } else { ScanError::NoKey })
}

/// Returns true if `segment` is base64url that starts like a compressed GTIN: one byte for AI 01 or for a sequence of
/// identifiers that starts with it, then the GTIN in 47 bits. This tells a compressed link from a maker's short link.
fn is_compressed(segment: &[u8]) -> bool {
    let sextet = |c: &u8| BASE64URL.iter().position(|known| known == c);
    if segment.len() < 10 || !segment.iter().all(|c| sextet(c).is_some()) {
        return false;
    }
    let bits = segment.iter().take(10).filter_map(sextet).fold(0_u64, |bits, next| bits << 6 | next as u64);
    let (header, mut gtin) = (bits >> 52, bits >> 5 & ((1 << 47) - 1));
    let mut sum = 0_u64;
    for weight in [1, 3].into_iter().cycle().take(14) {
        sum += gtin % 10 * weight;
        gtin /= 10;
    }
    (header == 1 || header < 0x40 && header & 0xf >= 0xa) && gtin == 0 && sum.is_multiple_of(10)
}

/// Returns true for a registered name, IPv4 address or bracketed IPv6 address with an optional port (RFC 3986 section
/// 3.2). User information is rejected.
fn is_host(host: &[u8]) -> bool {
    let (name, port) = match host.strip_prefix(b"[") {
        Some(inner) => {
            let (address, rest) = cut(inner, b']');
            let is_address = cut(address, b':').1.is_some()
                && address.iter().all(|c| c.is_ascii_hexdigit() || matches!(c, b':' | b'.'));
            match rest {
                Some(b"") if is_address => (address, None),
                Some([b':', port @ ..]) if is_address => (address, Some(port)),
                _ => return false,
            }
        }
        None => cut(host, b':'),
    };
    let is_name = |c: &u8| c.is_ascii_alphanumeric() || matches!(c, b'.' | b'-' | b':');
    let is_port = |port: &[u8]| {
        let value = |port: &[u8]| port.iter().fold(0_u32, |number, c| number * 10 + u32::from(c.wrapping_sub(b'0')));
        (1..=5).contains(&port.len()) && is_digits(port) && value(port) <= 65_535
    };
    !name.is_empty() && name.iter().all(is_name) && port.is_none_or(is_port)
}

/// Returns true for characters allowed in a URI (RFC 3986 section 2).
fn is_uri_character(c: &u8) -> bool {
    c.is_ascii_alphanumeric()
        || matches!(c, b'!' | b'#'..=b'/' | b':' | b';' | b'=' | b'?' | b'@' | b'[' | b']' | b'_' | b'~')
}

/// Decodes `%hh` escapes and, in a query, `+` as a space (RFC 3986 section 2.1).
pub(super) fn unescape(text: &[u8], query: bool) -> Result<Vec<u8>, ScanError> {
    let mut out = Vec::with_capacity(text.len());
    let mut bytes = text.iter();
    while let Some(&byte) = bytes.next() {
        out.push(match byte {
            b'%' => hex(bytes.next())? << 4 | hex(bytes.next())?,
            b'+' if query => b' ',
            _ => byte,
        });
    }
    Ok(out)
}

fn hex(digit: Option<&u8>) -> Result<u8, ScanError> {
    match digit {
        Some(c @ b'0'..=b'9') => Ok(c - b'0'),
        Some(c @ (b'A'..=b'F' | b'a'..=b'f')) => Ok((c | 0x20) - b'a' + 10),
        _ => Err(ScanError::BadValue),
    }
}

const BASE64URL: &[u8] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

const KEYS: &[u8] = b"\
01>22,10,21|235
8006>22,10,21
414>254|7040
415>8020
417,8004>7040
8010>8011
8017,8018>8019
00,253,255,401,402,8003,8013>";

const WORDS: &[u8] = b"\
gtin>01
itip>8006
cpid>8010
sscc>00
cpv>22
lot>10
ser>21
exp>17";
