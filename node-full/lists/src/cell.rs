//! A cell as a file has it.

use icu_normalizer::ComposingNormalizerBorrowed;
use medproof_core::identity::Day;

/// What stands in one cell.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Cell {
    /// Text, without the blanks around it; empty where nothing stands.
    Text(Box<str>),
    /// A number of a spreadsheet, which has no leading zeros and 15 digits at most.
    Number(f64),
    /// A day of a spreadsheet; the last of the month where it shows the month alone.
    Day(Day),
    /// What a spreadsheet shows in place of a value: `#N/A`.
    Broken(Box<str>),
}

/// A row with the number that a spreadsheet gives it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Record {
    pub(crate) number: u32,
    pub(crate) cells: Vec<Cell>,
}

/// The rows of a file, without the empty ones.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Table {
    pub(crate) records: Vec<Record>,
    /// Whether its cells are text, numbers or dates as somebody chose: text that looks like a number was meant as text.
    pub(crate) is_typed: bool,
    /// Whether each line is one value: nothing separates columns.
    pub(crate) is_plain: bool,
    /// The sheet that was read, and how many others have something in them.
    pub(crate) sheet: Option<(String, usize)>,
    /// The encoding of text, where little speaks for it.
    pub(crate) encoding: Option<&'static str>,
}

impl Cell {
    /// Text as a person sees it in the cell.
    pub(crate) fn text(text: &str) -> Self {
        Self::Text(clean(text).into())
    }

    /// Whether nothing stands in it.
    pub(crate) fn is_empty(&self) -> bool {
        matches!(self, Self::Text(text) if text.is_empty())
    }

    /// Returns the length of the text that the cell holds.
    pub(crate) fn len_bytes(&self) -> usize {
        match self {
            Self::Text(text) | Self::Broken(text) => text.len(),
            Self::Number(_) | Self::Day(_) => 0,
        }
    }

    /// What a sentence about the cell quotes.
    pub(crate) fn shown(&self) -> String {
        match self {
            Self::Text(text) | Self::Broken(text) => text.to_string(),
            Self::Number(number) => format!("{number}"),
            Self::Day(day) => crate::date::written(*day),
        }
    }
}

impl Record {
    /// Whether nothing stands in the row.
    pub(crate) fn is_empty(&self) -> bool {
        self.cells.iter().all(Cell::is_empty)
    }
}

/// Whether `c` shows nothing.
pub(crate) fn is_blank(c: char) -> bool {
    c.is_whitespace() || matches!(c, '\u{feff}' | '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{202a}'..='\u{202e}')
}

/// Text without blanks around it, without the signs that keep a spreadsheet from computing it, with the letters and digits
/// of a Chinese keyboard as those of others.
fn clean(text: &str) -> String {
    let text = text.trim_matches(is_blank);
    let text = text.strip_prefix("=\"").and_then(|text| text.strip_suffix('"')).unwrap_or(text);
    let text = if is_guarded(text) { text.get(1..).unwrap_or_default() } else { text };
    let text: String = text.chars().map(narrow).collect();
    // Apple writes an accent as a sign of its own: a search for the name would not find it.
    if text.is_ascii() { text } else { ComposingNormalizerBorrowed::new_nfc().normalize(&text).into_owned() }
}

/// Whether `text` is one that [`guarded`] made.
fn is_guarded(text: &str) -> bool {
    text.starts_with('\'') && begins_like_a_formula(text)
}

/// Whether a spreadsheet would take a text for a formula, but for apostrophes before it.
fn begins_like_a_formula(text: &str) -> bool {
    text.trim_start_matches('\'').starts_with(['=', '+', '-', '@', '\t', '\r'])
}

/// Text that stays text when a spreadsheet opens a file of text: with an apostrophe where it looks like a formula.
pub(crate) fn guarded(text: &str) -> String {
    if begins_like_a_formula(text) { format!("'{text}") } else { text.to_owned() }
}

/// The narrow form of wide letters, digits, brackets and blanks. Other signs stay, so that none becomes part of a serial.
fn narrow(c: char) -> char {
    match c {
        '\u{3000}' | '\u{a0}' => ' ',
        '０'..='９' | 'Ａ'..='Ｚ' | 'ａ'..='ｚ' | '（' | '）' => {
            char::from_u32(u32::from(c) - 0xfee0).unwrap_or(c)
        }
        _ => c,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_guarded_is_read_as_it_was() {
        for text in ["=1+1", "+49", "-5", "@x", "'=1", "''-1", "'a", "a", "", "'", "=\"A\"x"] {
            assert_eq!(clean(&guarded(text)), text);
            assert!(!guarded(text).starts_with(['=', '+', '-', '@']));
        }
    }

    #[test]
    fn cells_are_what_a_person_sees() {
        assert_eq!(clean("\u{feff}\u{a0} A1\t"), "A1");
        assert_eq!(clean("=\"007\""), "007");
        assert_eq!(clean("Parace\u{301}tamol"), "Paracétamol");
        assert_eq!(clean("（０１）０９５，Ａ"), "(01)095，A");
    }
}
