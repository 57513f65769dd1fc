//! Selection of the most helpful error for an unreadable scan.

use super::{
    ai::find,
    carrier::ScanEnvelope,
    control_names, element_string,
    elements::ScanElements,
    error::ScanError,
    split::{GS, cut, is_digits},
};

/// Returns a more specific error than `error` if possible. `error` is the result of parsing `text` without repairs.
pub(super) fn refine_error(text: &[u8], error: ScanError) -> ScanError {
    let is_general = matches!(
        error,
        ScanError::NotMedicine | ScanError::NoKey | ScanError::UnknownAi | ScanError::BadValue | ScanError::Envelope
    );
    if !is_general && error != ScanError::Symbology {
        return error;
    }
    let exchanged = control_names::replace_names(text);
    let text = exchanged.as_deref().unwrap_or(text);
    let Ok(ScanEnvelope { symbology, data, .. }) = ScanEnvelope::open(text) else {
        return if looks_like_other_keyboard(text) { ScanError::Keyboard } else { error };
    };
    if symbology.is_none() && looks_like_other_keyboard(text) {
        ScanError::Keyboard
    } else if symbology.is_none_or(|id| id.starts_with(b"]A")) && is_code_32(data) {
        ScanError::Code32
    } else if lacks_separator(data) {
        ScanError::SeparatorLost
    } else if error == ScanError::NoKey && names_no_product(data) {
        ScanError::NoProduct
    } else {
        error
    }
}

/// Returns true if the text looks like a scan, but has characters that no scanner sends.
fn looks_like_other_keyboard(text: &[u8]) -> bool {
    let has_separator = text.iter().any(|c| c.is_ascii_control() && !c.is_ascii_whitespace());
    let is_code = has_separator || text.iter().filter(|c| c.is_ascii_digit()).count() >= 8;
    // A blank or a Chinese character before the first digit shows that a person wrote the text.
    let is_prose = text.iter().take_while(|c| !c.is_ascii_digit()).any(|c| matches!(c, b' ' | 0xe3..));
    // In ASCII, the only sign is another character in place of the `]` of a DataMatrix's symbology identifier.
    if text.is_ascii() { matches!(text, [_, b'd', b'2', b'0', b'1', ..]) } else { is_code && !is_prose }
}

/// Returns true for an Italian AIC number, either as six Code 32 characters or in its printed nine-digit form.
fn is_code_32(data: &[u8]) -> bool {
    let is_letter = |c: &u8| c.is_ascii_alphanumeric() && !matches!(c | 0x20, b'a' | b'e' | b'i' | b'o');
    match data {
        [b'A' | b'a', digits @ ..] if digits.len() == 9 => is_digits(digits),
        [b'0'..=b'2', ..] => data.len() == 6 && data.iter().all(is_letter),
        _ => false,
    }
}

/// Returns true if a value exceeds its maximum length or an envelope has no field separators.
fn lacks_separator(data: &[u8]) -> bool {
    if data.contains(&GS) {
        return false;
    }
    let mut rest = data;
    while let Some((row, len)) = find(rest) {
        let remaining = rest.get(len..).unwrap_or_default();
        if !row.is_predefined() {
            return remaining.len() > row.max_len_bytes();
        }
        rest = remaining.get(row.max_len_bytes()..).unwrap_or_default();
    }
    data.starts_with(b"[)>")
}

/// Returns true if `data` has a lot, expiry or serial. Called when no product code was found, which suggests that the
/// product code is in another barcode.
fn names_no_product(data: &[u8]) -> bool {
    let mut elements = ScanElements::new();
    let (first, _) = cut(data, 0);
    element_string::read_into(first, &mut elements).is_ok()
        && ["10", "17", "21"].iter().any(|label| elements.get(label).is_some())
}
