//! Helpers for splitting text and searching small text tables.

use alloc::vec::Vec;

/// Group separator, which scanners send for FNC1 between elements (General Specifications section 7.8).
pub(super) const GS: u8 = 0x1d;

/// Splits `text` at the first `separator`, which is dropped.
pub(super) fn cut(text: &[u8], separator: u8) -> (&[u8], Option<&[u8]>) {
    match text.iter().position(|byte| *byte == separator) {
        Some(at) => (text.get(..at).unwrap_or(text), text.get(at + 1..)),
        None => (text, None),
    }
}

/// Splits `text` at the last `separator`, which is dropped. Without one, the whole text is the second part.
pub(super) fn cut_last(text: &[u8], separator: u8) -> (Option<&[u8]>, &[u8]) {
    match text.iter().rposition(|byte| *byte == separator) {
        Some(at) => (text.get(..at), text.get(at + 1..).unwrap_or_default()),
        None => (None, text),
    }
}

/// Returns the value of the first line in `table` with a pattern that matches `name`.
///
/// A table has lines `pattern,pattern>value`.
pub(super) fn look_up(table: &'static [u8], name: &[u8]) -> Option<&'static [u8]> {
    let mut rest = Some(table);
    while let Some(text) = rest {
        let (line, tail) = cut(text, b'\n');
        let (patterns, value) = cut(line, b'>');
        if any_part(patterns, b',', &mut |pattern| pattern.len() == name.len() && matches(pattern, name)) {
            return value;
        }
        rest = tail;
    }
    None
}

/// Returns true if any item in the `separator`-delimited `list` satisfies `test`.
pub(super) fn any_part<'a>(list: &'a [u8], separator: u8, test: &mut dyn FnMut(&'a [u8]) -> bool) -> bool {
    let mut rest = Some(list);
    while let Some(text) = rest {
        let (part, tail) = cut(text, separator);
        if test(part) {
            return true;
        }
        rest = tail;
    }
    false
}

/// Returns true if `name` starts with `pattern`, in which `#` matches any byte.
pub(super) fn matches(pattern: &[u8], name: &[u8]) -> bool {
    !pattern.is_empty()
        && pattern.len() <= name.len()
        && pattern.iter().zip(name).all(|(wanted, byte)| *wanted == b'#' || wanted == byte)
}

/// Returns true if `text` contains only decimal digits.
pub(super) fn is_digits(text: &[u8]) -> bool {
    text.iter().all(u8::is_ascii_digit)
}

/// Returns true for the characters that people type between groups of digits.
pub(super) const fn is_group_separator(c: &u8) -> bool {
    c.is_ascii_whitespace() || *c == b'-'
}

/// Joins groups of digits. Returns `None` if `text` contains anything else.
pub(super) fn digit_groups(text: &[u8]) -> Option<Vec<u8>> {
    let digits: Vec<u8> = text.iter().copied().filter(|c| !is_group_separator(c)).collect();
    is_digits(&digits).then_some(digits)
}
