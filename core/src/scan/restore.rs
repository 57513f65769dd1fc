//! Restores lost separators at every position that yields a valid GS1 element string.
//!
//! A separator may have been replaced by a character that is also valid in a value, such as `_`, or by the digits `029`
//! from a keyboard Alt code. In that case both interpretations are returned.

use super::{
    MAX_READINGS, ParseMode,
    ai::{AiFormat, find},
    carrier::{ScanDataKind, ScanEnvelope},
    elements::{ElementIdentifier, ScanElements},
    reading::{CryptoTailStatus, ScanInterpretation, ScanNotation},
    split::{GS, cut},
    target::InterpretationBuilder,
};
use alloc::{vec, vec::Vec};

/// Maximum length of a text that is searched for missing separators, in bytes.
const MAX_LEN_BYTES: usize = 256;

/// Maximum number of elements in a restored scan. This also limits the recursion depth.
const MAX_DEPTH: usize = 16;

/// Maximum number of steps in one search.
const MAX_STEPS: u32 = 20_000;

/// The error returned when the search finds too many interpretations or takes too many steps.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct SearchLimitExceeded;

/// Returns all interpretations of `text` as an element string, with separators restored before AI 01, 10, 11, 17, 21,
/// 7003, 710–717, 91, 92 and 93.
///
/// Every interpretation is valid: no identifier repeats, the pairing rules hold, and AI 91, 92 and 93 have the lengths
/// of a Russian verification code.
pub(super) fn restored(text: &[u8]) -> Result<Vec<ScanInterpretation>, SearchLimitExceeded> {
    let Ok(ScanEnvelope { symbology, kind, data }) = ScanEnvelope::open(text) else { return Ok(Vec::new()) };
    let data = data.strip_prefix(&[GS]).unwrap_or(data);
    if matches!(kind, ScanDataKind::Gtin(_)) || data.len() > MAX_LEN_BYTES {
        return Ok(Vec::new());
    }
    let (readable, draft) = (vec![false; data.len() + 1], InterpretationBuilder::new(ParseMode::Strict));
    let mut search = SeparatorSearch { data, readable, steps: 0, path: ScanElements::new(), mark: None, draft };
    search.mark_readable();
    search.walk(0)?;
    let mut readings = search.draft.readings;
    for reading in &mut readings {
        reading.symbology = symbology;
    }
    Ok(readings)
}

struct SeparatorSearch<'a> {
    data: &'a [u8],
    /// For each offset, whether the rest of the text can be parsed.
    readable: Vec<bool>,
    steps: u32,
    path: ScanElements,
    mark: Option<SeparatorGuess>,
    draft: InterpretationBuilder,
}

/// A guess about a punctuation character that precedes an identifier: it is either a separator or part of a value.
/// Within one interpretation, guesses about the same character must agree.
#[derive(Clone, Copy)]
struct SeparatorGuess {
    character: u8,
    is_separator: bool,
}

/// An element that could start at a given offset of the scan.
struct CandidateElement<'a> {
    label: &'a [u8],
    value: &'a [u8],
    /// The offset after the element and its separator.
    next: usize,
    mark: Option<SeparatorGuess>,
}

impl<'a> SeparatorSearch<'a> {
    /// Computes `readable` for every offset, working backwards from the end of the text.
    fn mark_readable(&mut self) {
        for at in (0..=self.data.len()).rev() {
            let is_readable = at == self.data.len() || self.candidate(at, 0).is_some();
            if let Some(slot) = self.readable.get_mut(at) {
                *slot = is_readable;
            }
        }
    }

    /// Explores every way to parse the text from offset `at`.
    fn walk(&mut self, at: usize) -> Result<(), SearchLimitExceeded> {
        if at == self.data.len() {
            self.draft.begin(ScanNotation::ElementString);
            self.draft.elements = self.path.clone();
            // Ignore the error: an invalid interpretation is simply not added.
            let _ = self.draft.finish();
            let readings = &mut self.draft.readings;
            readings.pop_if(|reading| reading.crypto_tail == CryptoTailStatus::WrongLength);
            return if readings.len() > MAX_READINGS { Err(SearchLimitExceeded) } else { Ok(()) };
        }
        let mut len = 0;
        while let Some(CandidateElement { label, value, next, mark }) = self.candidate(at, len) {
            self.steps += 1;
            if self.steps > MAX_STEPS {
                return Err(SearchLimitExceeded);
            }
            len = value.len() + 1;
            let is_new =
                self.path.first(ElementIdentifier::of(label), MAX_DEPTH).is_none() && self.path.len() < MAX_DEPTH;
            if is_new && !self.contradicts(mark) && self.path.add(label, value).is_ok() {
                let before = self.mark;
                self.mark = mark.or(before);
                self.walk(next)?;
                self.mark = before;
                self.path.pop();
            }
        }
        Ok(())
    }

    fn contradicts(&self, mark: Option<SeparatorGuess>) -> bool {
        let (Some(one), Some(other)) = (self.mark, mark) else { return false };
        one.character == other.character && one.is_separator != other.is_separator
    }

    /// Returns the first possible element at `at` with a value of at least `len` bytes.
    fn candidate(&self, at: usize, len: usize) -> Option<CandidateElement<'a>> {
        let rest = self.data.get(at..)?;
        let (row, label_len) = find(rest)?;
        let (label, body) = rest.split_at_checked(label_len)?;
        let natural = cut(body, GS).0.len();
        let longest = row.max_len_bytes().min(natural);
        let shortest = if row.is_predefined() { longest } else { row.head_len_bytes() };
        for len in len.max(shortest)..=longest {
            let (value, tail) = body.split_at_checked(len)?;
            let gap_len = if row.is_predefined() && tail.starts_with(b"0") { 0 } else { separator_len(tail) };
            let next = at + label_len + len + gap_len;
            let is_end = row.is_predefined() || len == natural || gap_len > 0 || may_follow_separator(tail);
            if is_end && self.readable.get(next) == Some(&true) && fits(row, label, value) {
                let mark =
                    if len == natural || row.is_predefined() { None } else { guess_separator(value, tail, gap_len) };
                return Some(CandidateElement { label, value, next, mark });
            }
        }
        None
    }
}

/// Returns true if a separator may be restored before `rest`.
fn may_follow_separator(rest: &[u8]) -> bool {
    // Matching on prefixes is enough, because no identifier is a prefix of another.
    matches!(
        rest,
        [b'0', b'1', ..]
            | [b'1', b'0' | b'1' | b'7', ..]
            | [b'2', b'1', ..]
            | [b'7', b'0', b'0', b'3', ..]
            | [b'7', b'1', b'0'..=b'7', ..]
            | [b'9', b'1'..=b'3', ..]
    )
}

/// Returns the length of the separator, or of its substitute, at the start of `tail`.
fn separator_len(tail: &[u8]) -> usize {
    match tail {
        [GS, ..] => 1,
        [b'0', b'2', b'9', rest @ ..] if may_follow_separator(rest) => 3,
        [c, rest @ ..] if !c.is_ascii_alphanumeric() && may_follow_separator(rest) => 1,
        _ => 0,
    }
}

/// Returns a guess about the character before the next identifier: it is either a separator after `value` or the last
/// character of `value`. Returns `None` if it is alphanumeric.
fn guess_separator(value: &[u8], tail: &[u8], gap_len: usize) -> Option<SeparatorGuess> {
    let is_separator = gap_len == 1;
    let character = *if is_separator { tail.first() } else { value.last() }?;
    (!character.is_ascii_alphanumeric()).then_some(SeparatorGuess { character, is_separator })
}

fn fits(row: &AiFormat, label: &[u8], value: &[u8]) -> bool {
    let has_valid_length = match label {
        b"91" | b"93" => value.len() == 4,
        b"92" => matches!(value.len(), 44 | 88),
        _ => true,
    };
    has_valid_length && row.check(value).is_ok()
}
