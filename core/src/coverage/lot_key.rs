//! Compares batch numbers as people print and type them.
//!
//! The ledger takes only GS1's 82 characters. The *GS1 form* of a printed number has no spaces, ASCII for full-width
//! characters and dashes, `%` and four hex digits for a Chinese character, and `_` for any other sign.

use super::{Coverage, grade};
use crate::{
    identity::{IdentityError, Lot, is_cset82},
    text::is_unprintable,
};
use alloc::{string::String, vec::Vec};

/// A batch number in GS1 form and upper case. Two numbers with equal keys name the same batch.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LotKey(String);

impl LotKey {
    /// Builds the key of any text.
    pub fn new(printed: &str) -> Self {
        Self(gs1_text(printed).to_ascii_uppercase())
    }

    /// Returns the key's text, which is ASCII.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns true if two different numbers may mean one batch. They differ only in punctuation, leading zeros, O and 0
    /// or I and 1, or in the century of a date; or one is a sub-batch of the other, a list that includes it, or
    /// its long number without the letters before it.
    pub fn is_similar(&self, other: &Self) -> bool {
        let has_stem = |long: &Self, short: &Self| {
            long.short_forms().any(|form| form == short.0)
                || long.stems().into_iter().any(|stem| looks_alike(stem, &short.0))
        };
        self != other && (has_stem(self, other) || has_stem(other, self))
    }

    /// Matches `lot` against a recall of this batch.
    pub fn coverage(&self, lot: &Self) -> Coverage {
        grade(self == lot, || self.is_similar(lot))
    }

    pub(super) fn has_affix(&self, affix: &Self, has: fn(&str, &str) -> bool) -> Coverage {
        grade(has(&self.0, &affix.0), || {
            let affix = skeleton(&affix.0);
            let mut stems = self.stems().into_iter().map(skeleton);
            !affix.is_empty()
                && stems
                    .any(|stem| has(&stem, &affix) || has(&unpadded(&stem), &unpadded(&affix)) && stem.starts_with('0'))
        })
    }

    /// Iterates over the number without its year, or without more and more of its leading letters.
    pub(super) fn short_forms(&self) -> impl Iterator<Item = &str> {
        let len = self.0.len();
        let is_date = ["YYMMDD".len(), "YYYYMMDD".len()].contains(&len) && self.0.bytes().all(|it| it.is_ascii_digit());
        let letters = self.0.bytes().take_while(u8::is_ascii_alphabetic).count();
        let starts = (1..=letters).filter(move |_| letters < len).chain(is_date.then(|| len - "MMDD".len()));
        starts.filter_map(|start| self.0.get(start..)).filter(|rest| rest.len() >= MIN_BARE_LEN)
    }

    pub(super) fn is_placeholder(&self) -> bool {
        ["", "NA", "N0NE", "NULL", "UNK", "UNKN0WN"].contains(&skeleton(&self.0).trim_start_matches('0'))
    }

    /// Lists the number itself, and the numbers that it may be a sub-batch, a padded or labelled form, or a list of.
    pub(super) fn stems(&self) -> Vec<&str> {
        let text = self.as_str();
        let mut stems = Vec::from([text]);
        let splits = (1..=MAX_SUFFIX_LEN + 1).filter_map(|len| text.split_at_checked(text.len().checked_sub(len)?));
        stems.extend(splits.filter(|(stem, suffix)| is_sub_batch(stem, suffix)).map(|(stem, _)| stem));
        stems.extend(text.strip_prefix("LOT"));
        stems.extend(
            text.strip_prefix("20")
                .filter(|rest| rest.bytes().take_while(u8::is_ascii_digit).count() >= "YYMMDD".len()),
        );
        stems.extend(Some(text.trim_start_matches('0')).filter(|rest| (2..text.len()).contains(&rest.len())));
        let parts = || text.split([',', ';', '/', '+', '&', '_']);
        if parts().nth(1).is_some() && parts().all(|part| part.len() > MAX_SUFFIX_LEN) {
            stems.extend(parts());
        }
        stems
    }
}

impl From<&Lot> for LotKey {
    fn from(lot: &Lot) -> Self {
        Self::new(lot.as_str())
    }
}

impl Lot {
    /// Returns true if both numbers name the same batch. The ledger may still have a leaf for each spelling.
    pub fn is_same(&self, other: &Self) -> bool {
        is_same_lot(self.as_str(), other.as_str())
    }
}

/// Returns true if two texts name the same batch.
pub fn is_same_lot(one: &str, other: &str) -> bool {
    LotKey::new(one) == LotKey::new(other)
}

/// Converts a printed batch number to its GS1 form, keeping its case.
///
/// # Errors
///
/// Fails if the result is empty or too long, or if the text has an invisible character or a letter of another alphabet.
pub fn gs1_lot(printed: &str) -> Result<Lot, IdentityError> {
    let is_allowed = |c: char| c.is_ascii_graphic() || matches!(c, ' ' | '·') || is_chinese(c);
    if printed.chars().map(narrow).all(is_allowed) {
        Lot::new(&gs1_text(printed))
    } else {
        Err(IdentityError::Character)
    }
}

/// Returns the ASCII form of a full-width character, a dash or a wide space, and any other character unchanged.
pub fn narrow(character: char) -> char {
    match character {
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(u32::from(character) - 0xfee0).unwrap_or(character),
        '\u{2010}'..='\u{2015}' | '\u{2212}' => '-',
        '\u{301c}' | '\u{223c}' => '~',
        '\u{a0}' | '\u{202f}' | '\u{3000}' => ' ',
        _ => character,
    }
}

fn gs1_text(printed: &str) -> String {
    let mut text = String::with_capacity(printed.len());
    for character in printed.chars().map(narrow).filter(|c| *c != ' ' && !is_unprintable(*c)) {
        if is_chinese(character) {
            let digit = |shift: u32| char::from_digit(u32::from(character) >> shift & 15, 16);
            text.push('%');
            text.extend([12, 8, 4, 0].into_iter().filter_map(digit).map(|digit| digit.to_ascii_uppercase()));
        } else {
            text.push(if u8::try_from(character).is_ok_and(is_cset82) { character } else { '_' });
        }
    }
    text
}

const fn is_chinese(character: char) -> bool {
    matches!(character, '\u{4e00}'..='\u{9fff}')
}

/// Returns true for endings such as `-2`, the `A` of `250611A` and the `02` of `KM02`. More digits count only after a
/// long number, because `L10` is a neighbour of `L1`.
fn is_sub_batch(stem: &str, suffix: &str) -> bool {
    let (Some(last), Some(next)) = (stem.bytes().last(), suffix.bytes().next()) else { return false };
    if stem.len() < 2 || !last.is_ascii_alphanumeric() || !stem.contains(|c: char| c.is_ascii_digit()) {
        return false;
    }
    let is_new_run = last.is_ascii_digit() != next.is_ascii_digit();
    !next.is_ascii_alphanumeric() || (suffix.len() <= 2 && (is_new_run || stem.len() >= LONG_STEM_LEN))
}

fn looks_alike(one: &str, other: &str) -> bool {
    let is_equal = |one: &str, other: &str| unpadded(&skeleton(one)) == unpadded(&skeleton(other));
    is_equal(one, other) || is_equal(&unpadded(one), &unpadded(other))
}

/// Keeps the Latin letters and the digits of a key, and replaces the letters that look like digits.
pub(super) fn skeleton(key: &str) -> String {
    let parts = key.split('%').enumerate().map(|(at, part)| match part.split_at_checked(4) {
        Some((code, rest)) if at > 0 && code.bytes().all(|byte| byte.is_ascii_hexdigit()) => rest,
        _ => part,
    });
    parts.flat_map(str::chars).filter(char::is_ascii_alphanumeric).map(as_digit).collect()
}

/// Replaces a capital letter that looks like a digit.
pub(super) const fn as_digit(character: char) -> char {
    match character {
        'O' => '0',
        'I' => '1',
        other => other,
    }
}

/// Removes the leading zeros of each number in a text.
fn unpadded(text: &str) -> String {
    let mut result = String::with_capacity(text.len());
    let mut characters = text.chars().peekable();
    while let Some(character) = characters.next() {
        let is_leading = character == '0' && !result.ends_with(|c: char| c.is_ascii_digit());
        if !(is_leading && characters.peek().is_some_and(char::is_ascii_digit)) {
            result.push(character);
        }
    }
    result
}

const MAX_SUFFIX_LEN: usize = 3;
const MIN_BARE_LEN: usize = 3;
const LONG_STEM_LEN: usize = 6;
