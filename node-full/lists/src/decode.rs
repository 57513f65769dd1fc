//! Decodes text files saved by Windows, spreadsheet applications and Chinese software, with or without a byte-order
//! mark.

use crate::{
    error::{Code, ListError, Result},
    heading,
};
use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, GB18030, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

/// Decodes a file and converts all line endings to line feeds. Also returns the encoding's name if it is an uncertain
/// guess.
pub(crate) fn text(bytes: &[u8]) -> Result<(String, Option<&'static str>)> {
    let (encoding, is_sure) = match Encoding::for_bom(bytes) {
        Some((encoding, _)) => (encoding, true),
        None if is_utf8(bytes) => (UTF_8, true),
        None => guess_encoding(bytes),
    };
    let (text, has_errors) = encoding.decode_with_bom_removal(bytes);
    if has_errors {
        return Err(ListError::new(Code::Encoding).with("found", encoding.name()));
    }
    if text.contains('\0') {
        return Err(ListError::new(Code::Kind));
    }
    let mut text = text.into_owned();
    text.truncate(text.trim_end_matches('\u{1a}').len());
    for ending in ["\r\n", "\r"] {
        if text.contains('\r') {
            text = text.replace(ending, "\n");
        }
    }
    if !text.ends_with('\n') {
        text.reserve_exact(1);
        text.push('\n');
    }
    Ok((text, (!is_sure).then_some(encoding.name())))
}

/// Guesses the encoding of non-UTF-8 text without a byte-order mark, and returns whether the guess is confident.
fn guess_encoding(bytes: &[u8]) -> (&'static Encoding, bool) {
    if bytes.contains(&0) {
        let zeros = |offset: usize| bytes.iter().skip(offset).step_by(2).filter(|byte| **byte == 0).count();
        // Zero bytes indicate UTF-16, where every ASCII separator or digit contains a zero byte. The byte order depends
        // on whether most zero bytes are at even or odd offsets.
        return (if zeros(0) > zeros(1) { UTF_16BE } else { UTF_16LE }, true);
    }
    let sample = bytes.get(..SAMPLE_BYTES).unwrap_or(bytes);
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(sample, sample.len() == bytes.len());
    let guess = detector.guess(None, Utf8Detection::Deny);
    let guess = if guess == encoding_rs::GBK { GB18030 } else { guess };
    // Short samples fit many languages, so prefer the common Chinese and Western encodings.
    let is_short = sample.iter().filter(|byte| !byte.is_ascii()).count() < MIN_NON_ASCII_BYTES;
    let usual = if is_chinese(sample) { GB18030 } else { WINDOWS_1252 };
    // Recognized headings are stronger evidence than the detector's guess.
    let known = |encoding: &'static Encoding| heading::count_in(&encoding.decode_without_bom_handling(sample).0);
    let first = if is_short { usual } else { guess };
    let mut best = (first, known(first));
    for other in [GB18030, WINDOWS_1252] {
        let count = known(other);
        if count > best.1 {
            best = (other, count);
        }
    }
    (best.0, best.0 == guess || best.1 > known(guess))
}

/// Returns true if the bytes are really UTF-8 text. Validity is not enough, because two GB18030 characters can also be
/// valid UTF-8 for two Arabic letters.
fn is_utf8(bytes: &[u8]) -> bool {
    let Ok(text) = std::str::from_utf8(bytes) else { return false };
    !bytes.contains(&0) && (!is_chinese(bytes.get(..SAMPLE_BYTES).unwrap_or(bytes)) || is_of_one_script(text))
}

/// Returns true if the text plausibly uses only one script besides Latin.
fn is_of_one_script(text: &str) -> bool {
    let (mut script, mut before) = (None, ' ');
    for letter in text.chars() {
        match letter {
            ..'\u{250}' => {}
            // A combining accent, as written by Apple software.
            '\u{300}'..'\u{370}' if before.is_ascii_alphabetic() => {}
            '\u{370}'..'\u{800}' if *script.get_or_insert(u32::from(letter) >> 8) == u32::from(letter) >> 8 => {}
            '\u{800}'.. => return true,
            _ => return false,
        }
        before = letter;
    }
    true
}

/// Returns true if most non-ASCII bytes form common GB18030 characters. Windows-1252 text fails this test, because an
/// accented letter and the byte after it decode as a rare GB18030 character.
fn is_chinese(bytes: &[u8]) -> bool {
    let (mut usual, mut others, mut rest) = (0, 0, bytes);
    while let Some(start) = rest.iter().position(|byte| !byte.is_ascii()) {
        let (len, is_usual) = match rest.get(start..).unwrap_or_default() {
            [0xa1..=0xf7, 0xa1..=0xfe, ..] => (2, true),
            // GB18030 uses four-byte sequences for letters of other languages. Count them as common characters.
            [_, b'0'..=b'9', 0x81..=0xfe, b'0'..=b'9', ..] => (4, true),
            [_, 0x40..=0xfe, ..] => (2, false),
            _ => (1, false),
        };
        *(if is_usual { &mut usual } else { &mut others }) += 1;
        rest = rest.get(start + len..).unwrap_or_default();
    }
    usual > others
}

/// Number of bytes sampled to detect the encoding.
const SAMPLE_BYTES: usize = 64 << 10;

/// Minimum number of non-ASCII bytes needed to tell languages apart.
const MIN_NON_ASCII_BYTES: usize = 64;
