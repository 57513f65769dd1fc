//! Detection of two barcodes that a scanner sent as one text.

use super::{ai::check_digit, gtin::gtin14, split::is_digits};
use alloc::vec::Vec;

/// Removes an extra EAN from the start or end of `text`, and returns the rest. The EAN must be for the same product as
/// the rest of the scan. There are several results if it is unclear which zeros belong to the EAN.
///
/// An extra EAN appears when both barcodes on a pack are scanned into one input field. It matches the GTIN except for
/// the packaging indicator (the first digit) and the check digit.
pub(super) fn without_ean(text: &[u8]) -> Vec<Vec<u8>> {
    let mut shorter = Vec::new();
    let Some((at, gtin)) = gtins(text).next().filter(|_| matches!(text.first(), Some(b']' | b'0'..=b'9'))) else {
        return shorter;
    };
    let is_ean = |digits: &[u8]| gtin14(digits).is_ok_and(|other| other.get(1..13) == gtin.get(1..13));
    let (front, tail) = text.split_at_checked(at).unwrap_or_default();
    // The EAN comes from a separate barcode, so it can have its own symbology identifier.
    let front = front.strip_prefix(b"]E0").unwrap_or(front);
    for len in [14, 13, 12, 8] {
        if front.get(..len).is_some_and(is_ean) {
            let start = text.len() - tail.len() - front.len() + len;
            shorter.extend(text.get(start..).map(Vec::from));
        }
    }
    for len in [13, 12, 8] {
        if let Some(end) = tail.len().checked_sub(len)
            && end >= 16
            && tail.get(end..).is_some_and(is_ean)
        {
            let trimmed = without_identifier(text.get(..at + end).unwrap_or_default());
            shorter.push(Vec::from(trimmed.trim_ascii_end()));
        }
    }
    shorter
}

/// Strips a trailing symbology identifier from `text`.
fn without_identifier(text: &[u8]) -> &[u8] {
    match text {
        [rest @ .., b']', _, b'0'..=b'9'] => rest,
        _ => text,
    }
}

/// Returns true if `text` contains the codes of two packs, or the same code twice.
pub(super) fn is_double_scan(text: &[u8]) -> bool {
    let (front, back) = text.split_at(text.len() / 2);
    let is_identifier =
        |three: &[u8]| matches!(three, [b']', letter, digit] if letter.is_ascii_alphabetic() && digit.is_ascii_digit());
    let identifiers = text.windows(3).skip(1).filter(|three| is_identifier(three)).count();
    let composites = text.windows(4).filter(|four| four == b"|]e0").count();
    let mut products = gtins(text).map(|(at, gtin)| (gtin, text.get(at + 16..).unwrap_or_default()));
    let first = products.next().map(|(gtin, _)| gtin);
    // Other digits can look like a second GTIN by chance. Count one only if it repeats the first GTIN or is followed by
    // a serial number (AI 21).
    let is_again = products.any(|(gtin, tail)| Some(gtin) == first || tail.starts_with(b"21"));
    front.len() >= 8 && front == back || identifiers > composites || is_again
}

/// Finds non-overlapping occurrences of `01` followed by a valid GTIN. Yields each offset and GTIN.
fn gtins(text: &[u8]) -> impl Iterator<Item = (usize, &[u8])> {
    let mut from = 0;
    text.windows(16).enumerate().filter_map(move |(at, window)| {
        let gtin = window.strip_prefix(b"01")?;
        let is_one = at >= from && is_digits(gtin) && check_digit(gtin).is_ok();
        from = if is_one { at + 16 } else { from };
        is_one.then_some((at, gtin))
    })
}
