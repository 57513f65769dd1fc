//! Identifiers in brackets, as they are printed on the pack and as people type them (General Specifications section 4.14).
//!
//! ```text
//! printed = "(" identifier ")" value { "(" identifier ")" value }
//! ```
//!
//! A bracket is part of a value unless it encloses an allocated GS1 identifier. A bracket after a backslash is always
//! part of the value. Tolerant mode also accepts square brackets, skips whitespace, pads short GTINs with zeros and
//! drops invalid trailing characters.
//!
//! A dash, comma or semicolon before a bracket could be part of the value or a typed separator, so both interpretations
//! are returned. After a value of four or more digits, it is always treated as a separator, and strict mode rejects it.

use super::{
    ParseMode,
    ai::format_of,
    error::ScanError,
    gtin::gtin14,
    reading::{ScanNotation, ScanRepair},
    split::is_digits,
    target::InterpretationBuilder,
};
use crate::identity::is_cset82;
use alloc::vec::Vec;

/// Returns true if `data` starts with a number in brackets.
pub(super) fn is_bracketed(data: &[u8], mode: ParseMode) -> bool {
    opening(data, mode).is_some()
}

/// Parses `data`, for which [`is_bracketed`] must be true.
pub(super) fn read(data: &[u8], draft: &mut InterpretationBuilder) -> Result<(), ScanError> {
    let parts = parts(data, draft.mode);
    let dashed = || parts.iter().filter(|part| part.undashed().len() < part.value.len());
    let is_number = |part: &BracketedElement<'_>| part.undashed().len() >= 4 && is_digits(part.undashed());
    if dashed().next().is_none() {
        return add(&parts, false, draft);
    }
    let whole = if dashed().all(is_number) { Err(ScanError::BadValue) } else { add(&parts, false, draft) };
    if draft.mode == ParseMode::Strict { whole } else { add(&parts, true, draft).or(whole) }
}

/// One identifier with its value.
struct BracketedElement<'a> {
    label: &'a [u8],
    value: Vec<u8>,
    is_last: bool,
}

impl BracketedElement<'_> {
    /// Returns the value without its trailing dash, comma or semicolon. The last value of a scan is returned unchanged.
    fn undashed(&self) -> &[u8] {
        match self.value.as_slice() {
            [value @ .., b'-' | b',' | b';'] if !self.is_last => value,
            value => value,
        }
    }
}

/// Builds one interpretation from `parts` and adds it to `draft`.
fn add(parts: &[BracketedElement<'_>], is_undashed: bool, draft: &mut InterpretationBuilder) -> Result<(), ScanError> {
    draft.begin(ScanNotation::ElementString);
    draft.record_repair(ScanRepair::Brackets);
    if is_undashed {
        draft.record_repair(ScanRepair::SeparatorReplaced);
    }
    for part in parts {
        let row = format_of(part.label).ok_or(ScanError::UnknownAi)?;
        let value = if is_undashed { part.undashed() } else { &part.value };
        if part.label == b"01" && value.len() < 14 && draft.mode == ParseMode::Tolerant {
            draft.elements.add(part.label, &gtin14(value)?)?;
            draft.record_repair(ScanRepair::ShortGtin);
        } else {
            row.check(value)?;
            draft.elements.add(part.label, value)?;
        }
    }
    draft.finish()
}

fn parts(data: &[u8], mode: ParseMode) -> Vec<BracketedElement<'_>> {
    let mut parts = Vec::new();
    let mut next = opening(data, mode);
    while let Some((label, rest)) = next {
        let (value, remaining) = value(rest, mode);
        next = opening(remaining, mode);
        parts.push(BracketedElement { label, value, is_last: next.is_none() });
    }
    parts
}

/// Splits `text` into the leading value and the rest, which starts at the next bracket.
fn value(text: &[u8], mode: ParseMode) -> (Vec<u8>, &[u8]) {
    let is_tolerant = mode == ParseMode::Tolerant;
    let (mut value, mut rest) = (Vec::new(), text);
    while let Some((c, tail)) = rest.split_first() {
        if opening(rest, mode).is_some_and(|(label, _)| format_of(label).is_some()) {
            break;
        }
        let (c, tail) = match tail.split_first() {
            Some((bracket @ (b'(' | b')'), tail)) if *c == b'\\' => (bracket, tail),
            _ => (c, tail),
        };
        if !(is_tolerant && c.is_ascii_whitespace()) {
            value.push(*c);
        }
        rest = tail;
    }
    while is_tolerant && value.pop_if(|c| !is_cset82(*c)).is_some() {}
    (value, rest)
}

/// Splits `text` into a leading bracketed label of two to four digits and the rest.
fn opening(text: &[u8], mode: ParseMode) -> Option<(&[u8], &[u8])> {
    let (bracket, inner) = text.split_first()?;
    let closing = match (bracket, mode) {
        (b'(', _) => b')',
        (b'[', ParseMode::Tolerant) => b']',
        _ => return None,
    };
    let end = inner.iter().take(8).position(|c| *c == closing)?;
    let (label, rest) = (inner.get(..end)?, inner.get(end + 1..)?);
    let label = if mode == ParseMode::Tolerant { label.trim_ascii() } else { label };
    ((2..=4).contains(&label.len()) && is_digits(label)).then_some((label, rest))
}
