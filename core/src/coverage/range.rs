//! Ranges of batch numbers, such as `K12-0017` to `K12-0055`.
//!
//! A number is a sequence of *runs*: digits, letters or signs. Numbers with the same kinds of runs are ordered run by
//! run, digits by their value.

use super::{Coverage, LotKey, grade, lot_key::skeleton};
use alloc::vec::Vec;

/// The batches from one number to another, including both.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LotRange {
    first: LotKey,
    last: LotKey,
}

/// The kind of a run, and its length and text without leading zeros.
type Run<'a> = ((bool, bool), usize, &'a [u8]);

impl LotRange {
    /// Builds a range. Returns `None` unless the numbers have one pattern and `first` comes before `last`.
    pub fn new(first: LotKey, last: LotKey) -> Option<Self> {
        let [low, high] = [&first, &last].map(|lot| runs(lot.as_str()));
        (has_pattern(&low, &high) && low < high).then_some(Self { first, last })
    }

    /// Returns the first and the last number.
    pub const fn ends(&self) -> [&LotKey; 2] {
        [&self.first, &self.last]
    }

    pub(super) fn coverage(&self, lot: &LotKey) -> Coverage {
        let [first, last] = self.ends().map(LotKey::as_str);
        let has_length = (first.len().min(last.len())..=first.len().max(last.len())).contains(&lot.as_str().len());
        grade(has_length && is_between(first, lot.as_str(), last) && self.has_common_ending(lot), || {
            let [low, high] = [first, last].map(skeleton);
            let is_near = |stem| is_between(first, stem, last) || is_between(&low, &skeleton(stem), &high);
            let mut bare_ends = self.first.short_forms().zip(self.last.short_forms());
            lot.stems().into_iter().chain(lot.short_forms()).any(is_near)
                || bare_ends.any(|(first, last)| is_between(first, lot.as_str(), last))
                || self.ends().iter().any(|end| end.is_similar(lot))
        })
    }

    /// Returns false for `A05C` in `A01B` to `A20B`, which may be another series.
    fn has_common_ending(&self, lot: &LotKey) -> bool {
        let [first, last, lot] = [&self.first, &self.last, lot].map(|lot| runs(lot.as_str()).pop());
        first != last || first == lot
    }
}

fn is_between(first: &str, lot: &str, last: &str) -> bool {
    let [first, lot, last] = [first, lot, last].map(runs);
    has_pattern(&first, &lot) && first <= lot && lot <= last
}

fn has_pattern(one: &[Run<'_>], other: &[Run<'_>]) -> bool {
    one.iter().map(|run| run.0).eq(other.iter().map(|run| run.0))
}

fn runs(text: &str) -> Vec<Run<'_>> {
    let kind = |byte: &u8| (byte.is_ascii_digit(), byte.is_ascii_alphabetic());
    let mut runs = Vec::new();
    for run in text.as_bytes().chunk_by(|one, next| kind(one) == kind(next)) {
        let value = run.get(run.iter().take_while(|byte| **byte == b'0').count()..).unwrap_or_default();
        runs.push((run.first().map(kind).unwrap_or_default(), value.len(), value));
    }
    runs
}
