//! EPC URNs (EPC Tag Data Standard): SGTIN, SSCC, LGTIN, and the SGTIN class pattern.
//!
//! ```text
//! urn:epc:id:sgtin:      prefix . indicator item . serial     prefix and item are 13 digits together
//! urn:epc:idpat:sgtin:   prefix . indicator item . *
//! urn:epc:class:lgtin:   prefix . indicator item . lot
//! urn:epc:id:sscc:       prefix . extension reference         17 digits together
//! ```
//!
//! The GTIN is indicator ‖ prefix ‖ item ‖ check digit. The SSCC is extension ‖ prefix ‖ reference ‖ check digit.

use super::{
    digital_link::unescape,
    error::ScanError,
    reading::ScanNotation,
    split::{cut, is_digits, look_up},
    target::InterpretationBuilder,
};
use crate::identity::is_cset82;
use alloc::vec::Vec;

/// Strips the `urn:epc:` prefix, if present. `urn` is case-insensitive (RFC 8141 section 3.1).
pub(super) fn strip(text: &[u8]) -> Option<&[u8]> {
    let (scheme, rest) = cut(text, b':');
    rest?.strip_prefix(b"epc:").filter(|_| scheme.eq_ignore_ascii_case(b"urn"))
}

/// Parses the text after `urn:epc:`.
pub(super) fn read(urn: &[u8], draft: &mut InterpretationBuilder) -> Result<(), ScanError> {
    let (class, rest) = cut(urn, b':');
    let (scheme, body) = cut(rest.ok_or(ScanError::Urn)?, b':');
    let kind = urn.get(..class.len() + 1 + scheme.len()).unwrap_or(urn);
    let (label, ai) = cut(look_up(KINDS, kind).ok_or(ScanError::Urn)?, b'/');
    let (prefix, rest) = cut(body.ok_or(ScanError::Urn)?, b'.');
    let (reference, rest) = cut(rest.ok_or(ScanError::Urn)?, b'.');
    draft.begin(ScanNotation::EpcUrn);
    draft.elements.add(label, &key(prefix, reference, if label == b"00" { 17 } else { 13 })?)?;
    match (ai, rest) {
        (None, None) | (Some(b"*"), Some(b"*")) => {}
        (Some(ai), Some(text)) if ai != b"*" => draft.elements.add(ai, &component(text)?)?,
        _ => return Err(ScanError::Urn),
    }
    draft.finish()
}

/// Builds a GS1 key from the reference's first digit, the company prefix (6 to 12 digits), the rest of the reference
/// and the check digit.
fn key(prefix: &[u8], reference: &[u8], len: usize) -> Result<Vec<u8>, ScanError> {
    let (first, rest) = reference.split_at_checked(1).ok_or(ScanError::Urn)?;
    let mut digits = Vec::from(first);
    digits.extend_from_slice(prefix);
    digits.extend_from_slice(rest);
    if !(6..=12).contains(&prefix.len()) || digits.len() != len || !is_digits(&digits) {
        return Err(ScanError::Urn);
    }
    digits.push(check_digit(&digits));
    Ok(digits)
}

/// Decodes a serial or lot, in which `" % & / < > ?` must be escaped (EPC Tag Data Standard).
fn component(text: &[u8]) -> Result<Vec<u8>, ScanError> {
    if text.iter().any(|c| matches!(c, b'"' | b'&' | b'/' | b'<' | b'>' | b'?')) {
        return Err(ScanError::Urn);
    }
    let value = unescape(text, false)?;
    let fits = (1..=20).contains(&value.len()) && value.iter().all(|c| is_cset82(*c));
    if fits { Ok(value) } else { Err(ScanError::BadValue) }
}

/// Computes the modulo-10 check digit for `digits` (General Specifications section 7.9).
pub(super) fn check_digit(digits: &[u8]) -> u8 {
    let mut sum = 0;
    let mut weight = 3;
    for digit in digits.iter().rev() {
        sum += u32::from(digit.wrapping_sub(b'0')) * weight;
        weight = 4 - weight;
    }
    b'0' + ((10 - sum % 10) % 10) as u8
}

/// Maps each kind of URN to two GS1 Application Identifiers: one for its key and one for its last component, if any.
const KINDS: &[u8] = b"\
id:sgtin>01/21
idpat:sgtin>01/*
class:lgtin>01/10
id:sscc>00";
