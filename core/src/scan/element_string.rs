//! GS1 element strings (General Specifications section 7.8).
//!
//! ```text
//! element string = element { [GS] element } [GS]
//! element        = identifier value
//! ```
//!
//! A variable-length value must be followed by a separator unless it is the last one. A redundant separator, after a
//! predefined-length value or at the end, is skipped as the General Specifications require.

use super::{
    ai::find,
    elements::ScanElements,
    error::ScanError,
    split::{GS, cut},
};

/// Parses an element string that starts with its first identifier.
pub fn elements(data: &str) -> Result<ScanElements, ScanError> {
    let mut elements = ScanElements::new();
    read_into(data.as_bytes(), &mut elements)?;
    Ok(elements)
}

/// Appends the elements of `data`.
pub(super) fn read_into(data: &[u8], elements: &mut ScanElements) -> Result<(), ScanError> {
    if data.is_empty() {
        return Err(ScanError::Empty);
    }
    if !data.first().is_some_and(u8::is_ascii_digit) {
        return Err(ScanError::NotMedicine);
    }
    let mut rest = data;
    while !rest.is_empty() {
        let (row, label_len) = find(rest).ok_or(ScanError::UnknownAi)?;
        let (label, body) = rest.split_at_checked(label_len).ok_or(ScanError::UnknownAi)?;
        let (to_separator, _) = cut(body, GS);
        let len = if row.is_predefined() { row.max_len_bytes().min(to_separator.len()) } else { to_separator.len() };
        let (value, tail) = body.split_at_checked(len).ok_or(ScanError::BadValue)?;
        row.check(value)?;
        elements.add(label, value)?;
        rest = tail.strip_prefix(&[GS]).unwrap_or(tail);
    }
    Ok(())
}
