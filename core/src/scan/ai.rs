//! GS1 Application Identifiers and the formats of their values.
//!
//! A value has two parts. The *head* is a fixed number of digits and may contain a check digit or a date. The *tail*
//! follows it and has characters of a single class. No identifier is a prefix of another, so at most one matches the
//! start of a text.
//!
//! ```text
//! 17   head 6 (a date)            00    head 18 (check digit)
//! 10   tail 1 to 20 characters    253   head 13 (check digit), tail 0 to 17 characters
//! ```
//!
//! Limitation: currency, country, coupon, IBAN and global model number values are checked only for length and character
//! set. None of them is part of an identity.

use super::{ai_table::ROWS, error::ScanError, split::is_digits};
use crate::identity::{Day, IdentityError, check_mod10, is_cset82};

/// Looks up the Application Identifier at the start of `data`. Returns its format and the identifier's length in bytes.
pub(super) fn find(data: &[u8]) -> Option<(&'static AiFormat, usize)> {
    // The rows are sorted as text, so those that can match the first two digits are adjacent.
    let start = number(data.get(..2)?)?;
    let rows = ROWS.iter().skip(ROWS.partition_point(|row| first_two_digits(row.last) < start));
    let rows = rows.take_while(|row| first_two_digits(row.first) <= start);
    rows.map(|row| (row, row.label_len_bytes())).find(|(row, len)| {
        let number = data.get(..*len).and_then(number).unwrap_or(u16::MAX);
        row.first <= number && number <= row.last && (row.flags & TO5 == 0 || number % 10 <= 5)
    })
}

/// Returns the format for `label`, if all of `label` is one Application Identifier.
pub(super) fn format_of(label: &[u8]) -> Option<&'static AiFormat> {
    find(label).filter(|(_, len)| *len == label.len()).map(|(row, _)| row)
}

/// The value format of one Application Identifier, or of a range of them.
#[derive(Debug)]
pub(super) struct AiFormat {
    first: u16,
    last: u16,
    flags: u8,
    head: u8,
    tail: ValueSuffixFormat,
}

/// The format of the part of a value that follows the leading digits: a character class and the allowed lengths.
#[derive(Clone, Copy, Debug)]
pub(super) struct ValueSuffixFormat {
    class: CharClass,
    min: u8,
    max: u8,
    step: u8,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CharClass {
    Digits,
    Cset82,
    Cset39,
    Base64Url,
}

impl AiFormat {
    /// Returns true if the length is predefined, so no separator is needed (General Specifications section 7.8).
    pub(super) const fn is_predefined(&self) -> bool {
        self.flags & FIXED != 0
    }

    /// Returns true if the identifier is allowed in the query of a Digital Link.
    pub(super) const fn is_link_attribute(&self) -> bool {
        self.flags & LINK != 0
    }

    /// Returns the maximum value length, in bytes.
    pub(super) fn max_len_bytes(&self) -> usize {
        self.head_len_bytes() + usize::from(self.tail.max)
    }

    /// Returns the length of the head, in bytes.
    pub(super) fn head_len_bytes(&self) -> usize {
        usize::from(self.head)
    }

    /// Checks a value for length, characters, check digit and date.
    pub(super) fn check(&self, value: &[u8]) -> Result<(), ScanError> {
        let (head, tail) = value.split_at_checked(self.head_len_bytes()).ok_or(ScanError::BadValue)?;
        if !is_digits(head) || !self.tail.fits(tail) {
            return Err(ScanError::BadValue);
        }
        if self.flags & CHECK != 0 {
            check_digit(head)?;
        }
        let is_dated = self.flags & (DAY0 | DATE) == 0 || date(head, self.flags & DAY0 != 0).is_some();
        let is_timed = self.flags & TIME == 0 || value.get(6..10).is_none_or(is_time);
        if is_dated && is_timed { Ok(()) } else { Err(ScanError::BadValue) }
    }

    /// Returns the length of the identifier itself: two digits below 100, three below 1000, otherwise four.
    const fn label_len_bytes(&self) -> usize {
        match self.first {
            0..100 => 2,
            100..1000 => 3,
            _ => 4,
        }
    }
}

impl ValueSuffixFormat {
    fn fits(self, text: &[u8]) -> bool {
        let Ok(len) = u8::try_from(text.len()) else { return false };
        (self.min..=self.max).contains(&len)
            && len.checked_rem(self.step) == Some(0)
            && text.iter().all(|&c| match self.class {
                CharClass::Digits => c.is_ascii_digit(),
                CharClass::Cset82 => is_cset82(c),
                CharClass::Cset39 => c.is_ascii_digit() || c.is_ascii_uppercase() || matches!(c, b'#' | b'-' | b'/'),
                CharClass::Base64Url => c.is_ascii_alphanumeric() || matches!(c, b'-' | b'_' | b'='),
            })
    }
}

/// Parses a `YYMMDD…` date in the years 2000 to 2099. With `day0`, day `00` means the last day of the month.
///
/// The century is fixed because this crate has no clock. The General Specifications (section 7.12) use a sliding window
/// based on the current year. Both methods agree on every expiry date until 2050.
pub(super) fn date(text: &[u8], day0: bool) -> Option<Day> {
    let part = |at: usize| text.get(at..at + 2).and_then(number).map(u32::from);
    let year = 2000 + part(0)?;
    let month = part(2)?;
    match part(4)? {
        0 if day0 => Day::last_of_month(year, month),
        day => Day::from_date(year, month, day),
    }
}

/// Checks the modulo-10 check digit at the end of `digits`.
pub(super) fn check_digit(digits: &[u8]) -> Result<(), ScanError> {
    match check_mod10(core::str::from_utf8(digits).unwrap_or("")) {
        Ok(()) => Ok(()),
        Err(IdentityError::CheckDigit) => Err(ScanError::CheckDigit),
        Err(_) => Err(ScanError::BadValue),
    }
}

const fn first_two_digits(identifier: u16) -> u16 {
    match identifier {
        0..100 => identifier,
        100..1000 => identifier / 10,
        _ => identifier / 100,
    }
}

fn is_time(text: &[u8]) -> bool {
    number(text).is_some_and(|time| time / 100 < 24 && time % 100 < 60)
}

/// Parses up to four digits.
fn number(digits: &[u8]) -> Option<u16> {
    let value =
        digits.iter().fold(0_u16, |number, c| number.wrapping_mul(10).wrapping_add(u16::from(c.wrapping_sub(b'0'))));
    is_digits(digits).then_some(value)
}

/// Flag: the value's length is predefined, so no separator is needed.
pub(super) const FIXED: u8 = 1;
/// Flag: the identifier is allowed in the query of a Digital Link.
pub(super) const LINK: u8 = 2;
/// Flag: the value's leading digits end with a check digit.
pub(super) const CHECK: u8 = 4;
/// Flag: the value begins with a date whose day may be `00`.
pub(super) const DAY0: u8 = 8;
/// Flag: the value begins with a date.
pub(super) const DATE: u8 = 16;
/// Flag: hours and minutes follow the date.
pub(super) const TIME: u8 = 32;
/// Flag: the range includes only identifiers whose last digit is 0 to 5.
pub(super) const TO5: u8 = 64;

/// The tail format for a value that ends after its leading digits.
pub(super) const NONE: ValueSuffixFormat = digits(0, 0);

/// Creates a row for the identifiers from `first` to `last`.
pub(super) const fn row(first: u16, last: u16, flags: u8, head: u8, tail: ValueSuffixFormat) -> AiFormat {
    AiFormat { first, last, flags, head, tail }
}

/// Creates a tail format of `min` to `max` digits.
pub(super) const fn digits(min: u8, max: u8) -> ValueSuffixFormat {
    ValueSuffixFormat { class: CharClass::Digits, min, max, step: 1 }
}

/// Creates a tail format of up to `max` digits, in groups of `step`.
pub(super) const fn group(step: u8, max: u8) -> ValueSuffixFormat {
    ValueSuffixFormat { class: CharClass::Digits, min: 0, max, step }
}

/// Creates a tail format of `min` to `max` characters from GS1 character set 82.
pub(super) const fn text(min: u8, max: u8) -> ValueSuffixFormat {
    ValueSuffixFormat { class: CharClass::Cset82, min, max, step: 1 }
}

/// Creates a tail format of `min` to `max` characters from GS1 character set 39.
pub(super) const fn upper(min: u8, max: u8) -> ValueSuffixFormat {
    ValueSuffixFormat { class: CharClass::Cset39, min, max, step: 1 }
}

/// Creates a tail format of `min` to `max` URL-safe base64 characters.
pub(super) const fn base64(min: u8, max: u8) -> ValueSuffixFormat {
    ValueSuffixFormat { class: CharClass::Base64Url, min, max, step: 1 }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_are_sorted_by_their_first_two_digits() {
        assert!(ROWS.is_sorted_by(|one, next| first_two_digits(one.last) <= first_two_digits(next.first)));
    }
}
