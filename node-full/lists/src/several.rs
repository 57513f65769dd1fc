//! Recognizes several serials, pack codes or batches in one cell.

use crate::{
    error::{Code, ListError, Result},
    sample::{is_digits, is_pack_code},
    scan::is_whole_code,
};

/// Splits a cell that lists several complete pack codes. Returns `None` for any other cell.
pub(crate) fn codes(text: &str) -> Option<Vec<&str>> {
    let parts = parts(text, |c| c != '/' && is_separator(c));
    (parts.len() > 1 && parts.iter().all(|part| is_pack_code(part))).then_some(parts)
}

/// Splits a cell that lists several serials. Returns `None` for one serial.
///
/// Commas, semicolons and slashes are valid in a serial, and people type spaces into one. They separate serials only if
/// the row's `quantity` confirms it. Without that evidence, a cell that looks like a list is refused.
pub(crate) fn serials(text: &str, quantity: Option<u64>) -> Result<Option<Vec<&str>>> {
    if !text.contains(|c| is_separator(c) || c == '-') {
        return Ok(None);
    }
    if let Some(codes) = codes(text) {
        return Ok(Some(codes));
    }
    let parts = parts(text, is_separator);
    let is_plain = |part: &&str| part.chars().all(|c| c.is_ascii_alphanumeric() || c == '-');
    let refusal = || Err(ListError::new(Code::Serials).with("found", text));
    if is_range(text, quantity) && quantity != Some(1) {
        return refusal();
    }
    if parts.len() < 2 || !parts.iter().all(is_plain) || parts.first().is_some_and(|first| is_whole_code(first)) {
        return Ok(None);
    }
    let is_even = parts.windows(2).all(|pair| matches!(pair, [one, other] if one.len() == other.len()));
    let has_commas = text.contains([',', ';']);
    // `1,007` is a number that a spreadsheet has formatted.
    let is_grouped = !is_even && parts.iter().all(|part| is_digits(part) && part.len() <= 3);
    let is_clear = text.contains(['\n', '|', '，', '；', '、']) || text.contains(", ") || text.contains("; ");
    match quantity {
        Some(count) if count == parts.len() as u64 && !is_grouped => Ok(Some(parts)),
        None if is_clear && is_even => Ok(Some(parts)),
        Some(1) if !is_clear => Ok(None),
        _ if is_clear || has_commas || is_even && text.contains('/') && (quantity.is_some() || is_series(&parts)) => {
            refusal()
        }
        _ => Ok(None),
    }
}

/// Returns true for two batch numbers in one cell, such as `240101/240102`.
pub(crate) fn has_lots(text: &str) -> bool {
    let parts = parts(text, |c| is_separator(c) || "+&".contains(c));
    let is_lot = |part: &&str| part.len() >= 4 && part.contains(|c: char| c.is_ascii_digit());
    let is_alike =
        |one: &str, other: &str| one.len() == other.len() && (one.len() > 4 || one.get(..2) == other.get(..2));
    matches!(parts[..], [one, other, ..] if parts.iter().all(is_lot) && (is_alike(one, other) || text.contains([',', ';'])))
}

fn parts(text: &str, is_separator: fn(char) -> bool) -> Vec<&str> {
    text.split(is_separator).filter(|part| !part.is_empty()).collect()
}

fn is_separator(c: char) -> bool {
    c.is_whitespace() || ",;/|，；、".contains(c)
}

/// Returns true for parts such as `K01` and `K02`, which differ only in the number at their end.
fn is_series(parts: &[&str]) -> bool {
    let stem = |part: &&str| part.trim_end_matches(|c: char| c.is_ascii_digit()).to_owned();
    let stems: Vec<String> = parts.iter().map(stem).collect();
    stems.iter().zip(parts).all(|(own, part)| !own.is_empty() && own != part && Some(own) == stems.first())
}

/// Returns true for `A100-A105`, and for `100-105` or `A100-105` beside the quantity 6.
fn is_range(text: &str, quantity: Option<u64>) -> bool {
    fn prefix_and_number(text: &str) -> Option<(&str, u64)> {
        let prefix = text.trim().trim_end_matches(|c: char| c.is_ascii_digit());
        Some((prefix, text.trim().get(prefix.len()..)?.parse().ok()?))
    }
    let ends = text.split_once('-').and_then(|(first, last)| prefix_and_number(first).zip(prefix_and_number(last)));
    ends.is_some_and(|((prefix, first), (other, last))| {
        let is_counted = || other.is_empty() && quantity == (last - first).checked_add(1);
        first < last && (prefix == other && !prefix.is_empty() || is_counted())
    })
}
