//! Raw cells, rows and tables, as read from a file.

use calamine::Dimensions;
use icu_normalizer::ComposingNormalizerBorrowed;
use medproof_core::identity::Day;

/// The contents of one cell.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Cell {
    /// Trimmed text. An empty cell has an empty string.
    Text(Box<str>),
    /// A spreadsheet number, which has no leading zeros and at most 15 digits.
    Number(f64),
    /// A spreadsheet date. If the cell's format shows only the month, this is the last day of that month.
    Day(Day),
    /// A spreadsheet error value, such as `#N/A`.
    Invalid(Box<str>),
}

/// A row's cells, with its row number in the spreadsheet.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct RawRow {
    pub(crate) number: u32,
    pub(crate) cells: Vec<Cell>,
}

/// The non-empty rows of a file.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct RawTable {
    pub(crate) records: Vec<RawRow>,
    /// Whether cells have explicit types. If so, a text cell that looks like a number was meant as text.
    pub(crate) is_typed: bool,
    /// Whether the file has one value per line, with no column separator.
    pub(crate) is_plain: bool,
    /// The name of the sheet that was read, and the number of other non-empty sheets.
    pub(crate) sheet: Option<(String, usize)>,
    /// The names of all sheets in the workbook.
    pub(crate) sheet_names: Vec<String>,
    /// The zero-based ranges that are merged across rows. Each of their rows has a copy of the value.
    pub(crate) merged: Vec<Dimensions>,
    /// The numbers of the rows that are hidden, or have a struck-through cell.
    pub(crate) marked: std::collections::HashSet<u32>,
    /// The guessed text encoding, if the guess is uncertain.
    pub(crate) encoding: Option<&'static str>,
}

impl Cell {
    /// Creates a text cell, normalized to what a user would see.
    pub(crate) fn text(text: &str) -> Self {
        Self::Text(clean(text).into())
    }

    /// Returns true if the cell is empty.
    pub(crate) fn is_empty(&self) -> bool {
        matches!(self, Self::Text(text) if text.is_empty())
    }

    /// Returns the length of the text that the cell holds.
    pub(crate) fn len_bytes(&self) -> usize {
        match self {
            Self::Text(text) | Self::Invalid(text) => text.len(),
            Self::Number(_) | Self::Day(_) => 0,
        }
    }

    /// Formats the cell for use in messages.
    pub(crate) fn display_text(&self) -> String {
        match self {
            Self::Text(text) | Self::Invalid(text) => text.to_string(),
            Self::Number(number) => format!("{number}"),
            Self::Day(day) => crate::date::format_day(*day),
        }
    }
}

impl RawRow {
    /// Returns true if all cells are empty.
    pub(crate) fn is_empty(&self) -> bool {
        self.cells.iter().all(Cell::is_empty)
    }
}

/// Returns true for whitespace and invisible characters.
pub(crate) fn is_blank(c: char) -> bool {
    c.is_whitespace() || matches!(c, '\u{feff}' | '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{202a}'..='\u{202e}')
}

/// Trims text, removes formula escapes, and converts full-width letters and digits to ASCII.
fn clean(text: &str) -> String {
    let text = text.trim_matches(is_blank);
    let text = text.strip_prefix("=\"").and_then(|text| text.strip_suffix('"')).unwrap_or(text);
    let text = if is_escaped_formula(text) { text.get(1..).unwrap_or_default() } else { text };
    let text: String = text.chars().map(to_half_width).collect();
    // Apple software writes accents as combining characters, which a search by name would miss.
    if text.is_ascii() { text } else { ComposingNormalizerBorrowed::new_nfc().normalize(&text).into_owned() }
}

/// Returns true if `text` was escaped by [`escape_formula`].
fn is_escaped_formula(text: &str) -> bool {
    text.starts_with('\'') && begins_like_a_formula(text)
}

/// Returns true if a spreadsheet would treat `text` as a formula, ignoring leading apostrophes.
fn begins_like_a_formula(text: &str) -> bool {
    text.trim_start_matches('\'').starts_with(['=', '+', '-', '@', '\t', '\r'])
}

/// Prefixes formula-like text with an apostrophe, so that a spreadsheet opening the file treats it as text.
pub(crate) fn escape_formula(text: &str) -> String {
    if begins_like_a_formula(text) { format!("'{text}") } else { text.to_owned() }
}

/// Converts full-width letters, digits, parentheses and spaces to ASCII. Other symbols are left alone so that they
/// cannot become part of a valid serial.
fn to_half_width(c: char) -> char {
    match c {
        '\u{3000}' | '\u{a0}' => ' ',
        '０'..='９' | 'Ａ'..='Ｚ' | 'ａ'..='ｚ' | '（' | '）' => {
            char::from_u32(u32::from(c) - 0xfee0).unwrap_or(c)
        }
        _ => c,
    }
}

/// The value of a cell in an exported list.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::exhaustive_enums, reason = "these are all the cell types")]
pub enum CellValue {
    /// Text. Codes are always written as text, even if they have only digits.
    Text(String),
    /// A numeric value.
    Number(f64),
    /// A date.
    Day(Day),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formula_escaping_round_trips() {
        for text in ["=1+1", "+49", "-5", "@x", "'=1", "''-1", "'a", "a", "", "'", "=\"A\"x"] {
            assert_eq!(clean(&escape_formula(text)), text);
            assert!(!escape_formula(text).starts_with(['=', '+', '-', '@']));
        }
    }

    #[test]
    fn normalizes_cell_text() {
        assert_eq!(clean("\u{feff}\u{a0} A1\t"), "A1");
        assert_eq!(clean("=\"007\""), "007");
        assert_eq!(clean("Parace\u{301}tamol"), "Paracétamol");
        assert_eq!(clean("（０１）０９５，Ａ"), "(01)095，A");
    }
}
