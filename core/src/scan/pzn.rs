//! The German PZN in Code 39: a dash and eight digits, or seven on older packs.
//!
//! The printed forms `PZN-12345678` and `PZN 12345678` are also accepted.

use super::{
    envelope::{ppn_of, product_of_ppn},
    error::ScanError,
    reading::ScanNotation,
    split::is_digits,
    target::InterpretationBuilder,
};

/// Returns the digits if `data` looks like a PZN.
pub(super) fn strip(data: &[u8]) -> Option<&[u8]> {
    let rest = match data.split_first_chunk::<3>() {
        Some((word, rest)) if word.eq_ignore_ascii_case(b"PZN") => rest,
        _ => data.starts_with(b"-").then_some(data)?,
    };
    let digits = rest.trim_ascii_start();
    let digits = digits.strip_prefix(b"-").or_else(|| digits.strip_prefix(b":")).unwrap_or(digits).trim_ascii_start();
    (matches!(digits.len(), 7 | 8) && is_digits(digits)).then_some(digits)
}

/// Parses the digits returned by [`strip`].
pub(super) fn read(digits: &[u8], draft: &mut InterpretationBuilder) -> Result<(), ScanError> {
    draft.begin(ScanNotation::IfaPpn);
    let ppn = ppn_of(digits);
    product_of_ppn(&ppn)?;
    draft.elements.add(b"9N", &ppn)?;
    draft.finish()
}
