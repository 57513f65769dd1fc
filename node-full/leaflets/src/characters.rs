//! Characters that a device would not show as their author saw them.

use crate::error::{Cause, Result};

/// The class of a font. Symbol fonts draw other glyphs in place of Latin letters: `mg` appears as `μγ`.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Font {
    #[default]
    Ordinary,
    Symbol,
    Dingbats,
}

impl Font {
    /// Classifies the first family of a CSS `font` or `font-family` value in lower case.
    pub(crate) fn from_css(value: &str) -> Self {
        let family = value.split(',').next().unwrap_or_default();
        let is_any = |names: &[&str]| names.iter().any(|name| family.contains(name));
        if is_any(&["wingdings", "webdings", "dingbats", "mt extra"]) {
            Self::Dingbats
        } else if family.contains("symbol") && !is_any(&["segoe", "symbols", "symbola"]) {
            Self::Symbol
        } else {
            Self::Ordinary
        }
    }

    /// Returns the Unicode character for `c`, or `None` if browsers and word processors disagree about it.
    fn decode(self, c: char) -> Option<char> {
        match (self, c) {
            // Word's default bullets.
            (Self::Ordinary | Self::Symbol, '\u{f0b7}') | (Self::Dingbats, '\u{f0a7}') => Some('•'),
            (Self::Symbol, '\u{f020}'..='\u{f0ff}') => symbol(c as u8),
            (Self::Ordinary, _) | (_, '?' | '\u{100}'..) | (Self::Symbol, '-' | '*' | '·') => Some(c),
            (Self::Symbol, _) if symbol(c as u8) == Some(c) => Some(c),
            _ => c.is_whitespace().then_some(c),
        }
    }
}

/// Returns `text` as ordinary Unicode, or refuses it.
pub(crate) fn readable(text: &str, font: Font) -> Result<String> {
    let decoded: Option<String> = text.chars().filter(|c| *c != '\u{feff}').map(|c| font.decode(c)).collect();
    let decoded = decoded.ok_or_else(|| Cause::Font.with("value", text))?;
    let position = decoded.find(is_unreadable).or_else(|| MOJIBAKE.iter().find_map(|sign| decoded.find(sign)));
    let Some((before, rest)) = position.map(|position| decoded.split_at(position)) else { return Ok(decoded) };
    let start = before.char_indices().nth_back(20).map_or(0, |(start, _)| start);
    let code = rest.chars().next().map_or(0, u32::from);
    Err(Cause::Character.with("name", format!("U+{code:04X}")).with("value", decoded.split_at(start).1))
}

/// Returns the start of `text` as one printable line.
pub(crate) fn excerpt(text: &str, max_chars: usize) -> String {
    let mut chars = text.trim().chars().map(|c| match c {
        _ if is_unreadable(c) => char::REPLACEMENT_CHARACTER,
        _ if c.is_whitespace() => ' ',
        _ => c,
    });
    let mut start: String = chars.by_ref().take(max_chars).collect();
    start.extend(chars.next().map(|_| '…'));
    start
}

fn is_unreadable(c: char) -> bool {
    let is_bidi_control = matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let is_private = matches!(c, '\u{e000}'..='\u{f8ff}' | '\u{f0000}'..);
    let is_special = matches!(c, '\u{fff9}'..='\u{ffff}' | '\u{e0000}'..='\u{e007f}');
    (c.is_control() && !c.is_whitespace()) || is_bidi_control || is_private || is_special
}

/// Decodes the commonly used part of Adobe's Symbol encoding, which Word stores at U+F000.
fn symbol(code: u8) -> Option<char> {
    let (first, characters) = match code {
        0x20..=0x5f => (0x20, " !∀#∃%&∋()∗+,−./0123456789:;<=>?≅ΑΒΧΔΕΦΓΗΙϑΚΛΜΝΟΠΘΡΣΤΥςΩΞΨΖ[∴]⊥_"),
        0x61..=0x7e => (0x61, "αβχδεφγηιϕκλμνοπθρστυϖωξψζ{|}∼"),
        0xa1..=0xbc => (0xa1, "ϒ′≤⁄∞ƒ♣♦♥♠↔←↑→↓°±″≥×∝∂•÷≠≡≈…"),
        0xd2..=0xd4 => (0xd2, "®©™"),
        0xe2..=0xe4 => (0xe2, "®©™"),
        _ => return None,
    };
    characters.chars().nth(usize::from(code - first))
}

/// The remains of `µ`, `μ`, `°`, `½`, `≤`, dashes and U+FFFD after UTF-8 was read in another encoding.
const MOJIBAKE: [&str; 7] = ["Âµ", "Î¼", "Â°", "Â½", "â‰", "â€", "锟斤拷"];
