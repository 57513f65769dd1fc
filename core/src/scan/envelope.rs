//! ISO/IEC 15434 envelopes: GS1 elements in format 05, ASC MH10 data identifiers in format 06.
//!
//! ```text
//! envelope = "[)>" RS format GS field { GS field } RS EOT
//! field    = AI value                          in format 05
//!          | { digit } letter value            in format 06
//! ```
//!
//! Under the IFA coding rules, a German pack uses format 06 with `9N` for the PPN, `1T` for the lot, `D` for the expiry
//! as `YYMMDD` (day `00` is the last of the month) and `S` for the serial. `8P` may give the GTIN in addition to or
//! instead of the PPN. Other fields are displayed but otherwise ignored.
//!
//! ```text
//! PPN   = "11" ‖ PZN-8 ‖ check          check = Σ (i + 2)·ASCII(cᵢ) mod 97 over the first ten, i from 0
//! ```

use super::{
    ParseMode, element_string,
    error::ScanError,
    reading::{ScanNotation, ScanRepair},
    split::{GS, cut, is_digits},
    target::InterpretationBuilder,
};
use crate::identity::{ProductCode, ProductCodeScheme};

/// The prefix of every envelope.
pub(super) const OPENING: &[u8] = b"[)>\x1e";

/// Parses the text after [`OPENING`].
pub(super) fn read(text: &[u8], draft: &mut InterpretationBuilder) -> Result<(), ScanError> {
    draft.begin(ScanNotation::IfaPpn);
    let mut body = text.strip_suffix(b"\x1e\x04");
    if body.is_none() && draft.mode == ParseMode::Tolerant {
        let unended = text.strip_suffix(b"\x04").unwrap_or(text);
        body = Some(unended.strip_suffix(b"\x1e").unwrap_or(unended));
        draft.record_repair(ScanRepair::EnvelopeEnd);
    }
    match body.ok_or(ScanError::Envelope)? {
        [b'0', b'5', GS, data @ ..] => {
            draft.form = ScanNotation::ElementString;
            element_string::read_into(data, &mut draft.elements)?;
        }
        [b'0', b'6', GS, data @ ..] => read_fields(data, draft)?,
        _ => return Err(ScanError::Envelope),
    }
    draft.finish()
}

/// Recovers the format 06 fields from an envelope whose header is incomplete. Returns `None` unless they start with a
/// product code.
pub(super) fn strip_partial_header(data: &[u8]) -> Option<&[u8]> {
    let mut fields = data;
    for part in [b"[)>".as_slice(), b"\x1e", b"06", &[GS]] {
        fields = fields.strip_prefix(part).unwrap_or(fields);
    }
    (fields.starts_with(b"9N11") || fields.starts_with(b"8P")).then_some(fields)
}

/// Parses the fields returned by [`strip_partial_header`].
pub(super) fn read_headless(fields: &[u8], draft: &mut InterpretationBuilder) -> Result<(), ScanError> {
    draft.begin(ScanNotation::IfaPpn);
    draft.record_repair(ScanRepair::EnvelopeEnd);
    let fields = fields.strip_suffix(b"\x04").unwrap_or(fields);
    read_fields(fields.strip_suffix(b"\x1e").unwrap_or(fields), draft)?;
    draft.finish()
}

/// Parses the fields. Each starts with a data identifier: up to three digits and a capital letter.
fn read_fields(data: &[u8], draft: &mut InterpretationBuilder) -> Result<(), ScanError> {
    let mut rest = Some(data);
    while let Some(text) = rest {
        let (field, tail) = cut(text, GS);
        let digits = field.iter().take_while(|c| c.is_ascii_digit()).count();
        let (label, value) = field.split_at_checked(digits + 1).ok_or(ScanError::Envelope)?;
        if digits > 3 || !label.last().is_some_and(u8::is_ascii_uppercase) || !value.is_ascii() {
            return Err(ScanError::Envelope);
        }
        draft.elements.add(label, value)?;
        rest = tail;
    }
    Ok(())
}

/// Builds the pharmacy product number (PPN) for a German PZN of at most eight digits.
pub(super) fn ppn_of(pzn: &[u8]) -> [u8; 12] {
    let mut ppn = *b"110000000000";
    for (slot, digit) in ppn.iter_mut().take(10).rev().zip(pzn.iter().rev()) {
        *slot = *digit;
    }
    let check = check_of(&ppn);
    let [.., tens, ones] = &mut ppn;
    (*tens, *ones) = (b'0' + check / 10, b'0' + check % 10);
    ppn
}

/// Computes the check number from the first ten characters of a pharmacy product number.
fn check_of(ppn: &[u8]) -> u8 {
    let sum = ppn.iter().take(10).zip(2..).fold(0, |sum, (c, weight)| sum + u32::from(*c) * weight);
    (sum % 97) as u8
}

/// Extracts the PZN from a pharmacy product number with agency code `11`.
pub(super) fn product_of_ppn(ppn: &[u8]) -> Result<ProductCode, ScanError> {
    let &[b'1', b'1', .., tens, ones] = ppn else { return Err(ScanError::BadValue) };
    if ppn.len() != 12 || !is_digits(ppn) {
        return Err(ScanError::BadValue);
    }
    if (tens - b'0') * 10 + (ones - b'0') != check_of(ppn) {
        return Err(ScanError::CheckDigit);
    }
    let pzn = core::str::from_utf8(ppn).ok().and_then(|ppn| ppn.get(2..10));
    ProductCode::new(ProductCodeScheme::Pzn, pzn.unwrap_or("")).map_err(|_| ScanError::CheckDigit)
}
