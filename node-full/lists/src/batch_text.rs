//! Reads the batch numbers of a recall letter as they are printed: `250611、250702及250703，共3批`.
//!
//! The reader drops labels, and reports the expiry dates that it leaves out. It returns every meaning of a part that has
//! several, such as `7310401-7310403`, and never chooses.

use medproof_core::coverage::{LotKey, LotRange, RecallScope, gs1_lot, narrow};

/// The parts of a text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct BatchText {
    /// The parts between commas, lines and other separators.
    pub parts: Vec<BatchPart>,
    /// The remarks that name no batch, such as `exp. 05/2027`.
    pub remarks: Vec<String>,
    /// The number of batches that the text itself states.
    pub stated_count: Option<usize>,
}

/// One part, with its possible meanings.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BatchPart {
    /// The text.
    pub text: String,
    /// Its meaning as one batch.
    pub single: Option<RecallScope>,
    /// Its meaning as a range, a pattern or a list. Empty if it has none.
    pub several: Vec<RecallScope>,
    /// Whether it has words that the reader does not know, which may change its meaning.
    pub has_prose: bool,
}

/// Reads a text, in time proportional to its length.
pub fn read_batch_text(text: &str) -> BatchText {
    let mut text: String = text.chars().map(narrow).filter(|c| !INVISIBLE.contains(c)).collect();
    for (words, replacement) in REPLACEMENTS {
        text = words.split(' ').fold(text, |text, word| text.replace(word, replacement));
    }
    // A range may be wrapped onto the next line.
    let text = text.split('~').map(str::trim).collect::<Vec<_>>().join("~");
    let text = detach_dates(&text.replace("-\r\n", "-").replace("-\n", "-"));
    let mut result = BatchText::default();
    for clause in text.split(SEPARATORS) {
        let words = result.without_remarks(clause);
        let until = if words.iter().any(|word| is_listed("between", word)) { "and to" } else { "to through thru" };
        let words: Vec<_> = words.iter().map(|word| if is_listed(until, word) { "~" } else { word }).collect();
        for words in words.split(|word| is_listed("and or &", word)).filter(|words| !words.is_empty()) {
            let text = words.join(" ").replace(" ~ ", "~").replace(" - ", "-").replace(" / ", "/");
            if text.split(' ').all(|word| has_digit(word) && word.len() >= MIN_LISTED_LEN) {
                result.parts.extend(text.split(' ').map(BatchPart::new));
            } else {
                result.parts.push(BatchPart::new(&text));
            }
        }
    }
    result.offer_endings();
    result
}

/// Sets apart an expiry date that touches its batch: `250611(06/2031)` or `250611EXP2031-06`.
fn detach_dates(text: &str) -> String {
    let detach = |text: &str, mark: &str| {
        let mut pieces = text.split(mark);
        let mut result = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            let date = piece.split(|c| [')', ' '].contains(&c) || SEPARATORS.contains(&c)).next().unwrap_or_default();
            let is_date =
                date.contains(['-', '/', '.', '年']) && date.contains("20") && crate::date::read(date).is_some();
            let has_batch = result.trim_end_matches(' ').ends_with(|c: char| c.is_ascii_alphanumeric());
            result.extend([if is_date && has_batch { " exp " } else { mark }, piece]);
        }
        result
    };
    detach(&detach(text, "("), "EXP")
}

impl BatchText {
    /// Adds the second meaning of `12` in `250611, 12, 13`.
    fn offer_endings(&mut self) {
        let mut full = String::new();
        for part in self.parts.iter_mut().filter(|part| part.is_clear() && part.single.is_some()) {
            if part.text.len() >= MIN_LISTED_LEN {
                full.clone_from(&part.text);
            } else if part.text.bytes().all(|byte| byte.is_ascii_digit()) {
                part.several.extend(with_ending(&full, &part.text).as_deref().and_then(key).map(RecallScope::Lot));
            }
        }
    }

    /// Returns the words of a clause, without labels, expiry dates and the number of batches.
    fn without_remarks<'a>(&mut self, clause: &'a str) -> Vec<&'a str> {
        let mut kept = Vec::new();
        let mut words = clause.split_whitespace().map(unwrapped).filter(|word| !word.is_empty()).peekable();
        while let Some(word) = words.next() {
            if is_listed("exp expiry expires expiration bud 效期", word) {
                words.next_if(|next| is_listed("date", next));
                let month = words.next_if(|next| !has_digit(next) && crate::day(&format!("{next} 2030")).is_some());
                match words.next_if(|next| month.is_some() || crate::date::read(next).is_some()) {
                    Some(date) => {
                        self.remarks.push(Vec::from_iter([word].into_iter().chain(month).chain([date])).join(" "))
                    }
                    None => kept.push(word),
                }
            } else if let Some(count) = stated_count(word) {
                self.stated_count = Some(self.stated_count.unwrap_or(0).saturating_add(count));
            } else if !is_listed("lot lots batch batches number numbers no nos", word) {
                kept.push(word);
            }
        }
        kept
    }
}

impl BatchPart {
    fn new(text: &str) -> Self {
        let clear = |several| Self { text: text.into(), single: None, several, has_prose: false };
        if is_listed("all 全部 所有 全", text) {
            return clear(vec![RecallScope::All]);
        }
        let bare =
            ["from ", "From ", "between ", "Between ", "从", "從", "自"].iter().find_map(|it| text.strip_prefix(it));
        let ends = bare.unwrap_or(text).trim_end_matches('止');
        if let Some((first, last)) = ends.split_once('~').filter(|_| !has_prose(ends))
            && let Some(range) = range(first, last).or_else(|| short_range(first, last))
        {
            return clear(vec![range]);
        }
        let has_prose = has_prose(text);
        // A Chinese keyboard offers the numeral 一 in place of a dash.
        let several = if has_prose || has_long_bracket(text) {
            range_with_exception(text).unwrap_or_else(|| numbers_in(&text.replace('一', "~")))
        } else {
            several(text).unwrap_or_default()
        };
        let is_run_together = several.is_empty() && text.split(' ').filter(|word| has_digit(word)).count() > 1;
        let has_prose = has_prose || is_run_together || is_unfinished(text);
        Self { single: key(text).map(RecallScope::Lot), has_prose, ..clear(several) }
    }

    /// Returns true if the part has exactly one meaning.
    pub fn is_clear(&self) -> bool {
        !self.has_prose && self.single.is_some() == self.several.is_empty()
    }
}

fn several(text: &str) -> Option<Vec<RecallScope>> {
    let pattern = || {
        let prefix = text.strip_suffix('*').or_else(|| text.strip_suffix("XX").map(|rest| rest.trim_end_matches('X')));
        let prefix = prefix.and_then(|start| key(start.trim_end_matches('*'))).map(RecallScope::Prefix);
        prefix.or_else(|| key(text.strip_prefix('*')?).map(RecallScope::Suffix))
    };
    let labelled = || {
        let number = text.trim_start_matches(|c: char| c.is_ascii_alphabetic() || " :#/".contains(c));
        let label = text.strip_suffix(number)?.trim_end_matches([' ', ':', '#']);
        key(number).filter(|_| is_listed("bn b/n lot batch", label)).map(RecallScope::Lot)
    };
    hyphenated_range(text).or_else(pattern).or_else(labelled).map(|scope| vec![scope]).or_else(|| list(text))
}

fn hyphenated_range(text: &str) -> Option<RecallScope> {
    text.match_indices('-').take(MAX_HYPHENS).find_map(|(at, _)| {
        let (first, last) = text.split_at_checked(at)?;
        let last = last.trim_start_matches('-');
        let full = range(first, last).filter(|_| first.len().abs_diff(last.len()) <= 1 && has_digit(first));
        // One digit is a sub-batch, and the number after a year is a running one.
        full.or_else(|| short_range(first, last).filter(|_| last.len() > 1 && first.len() > last.len() + 2))
    })
}

fn range(first: &str, last: &str) -> Option<RecallScope> {
    LotRange::new(key(first)?, key(last)?).map(RecallScope::Range)
}

/// Reads `A10~A19(A13除外)` and `A10~A19 except A13` as the ranges on both sides of the exception.
fn range_with_exception(text: &str) -> Option<Vec<RecallScope>> {
    let text = text.trim_end_matches(')');
    let marks = [" except ", " excluding ", "(不含", "(不包括", "(除"];
    let marked = marks.iter().find_map(|mark| text.split_once(mark));
    let (ends, left_out) = marked.or_else(|| text.strip_suffix("除外")?.split_once('('))?;
    let (first, last) = ends.split_once('~')?;
    let stem = first.trim_end_matches(|c: char| c.is_ascii_digit());
    let number = |lot: &str| lot.strip_prefix(stem).filter(|_| lot.len() == first.len())?.parse::<u64>().ok();
    let [low, gap, high] = [number(first)?, number(left_out.trim_end_matches('外'))?, number(last)?];
    if has_prose(ends) || !(low..=high).contains(&gap) {
        return None;
    }
    let lot = |number: u64| format!("{stem}{number:0width$}", width = first.len() - stem.len());
    let sides = [(low < gap).then(|| [low, gap - 1]), (gap < high).then(|| [gap + 1, high])];
    let scope = |[from, to]: [String; 2]| if from == to { key(&from).map(RecallScope::Lot) } else { range(&from, &to) };
    sides.into_iter().flatten().map(|ends| scope(ends.map(lot))).collect()
}

/// Reads a range whose end repeats only the last characters: `7310401~03`.
fn short_range(first: &str, ending: &str) -> Option<RecallScope> {
    range(first, &with_ending(first, ending)?)
}

fn with_ending(first: &str, ending: &str) -> Option<String> {
    Some([first.get(..first.len().checked_sub(ending.len())?)?, ending].concat())
}

/// Reads numbers that are separated by a sign that one number may also contain: `250611/250702` or `250611/12/13`.
fn list(text: &str) -> Option<Vec<RecallScope>> {
    if text.contains(' ') {
        return text.split(' ').all(has_digit).then(|| numbers_in(text));
    }
    let words: Vec<_> = text.split(['/', '+', '&', '.']).collect();
    let first = words.first().filter(|_| words.len() > 1 && words.iter().all(|word| has_digit(word)))?;
    let number = |word: &&str| match word.len() {
        len if len >= MIN_LISTED_LEN || len == first.len() => key(word),
        2.. if first.len() >= MIN_LISTED_LEN => key(&with_ending(first, word)?).filter(|lot| *lot > LotKey::new(first)),
        _ => None,
    };
    words.iter().map(|word| hyphenated_range(word).or_else(|| number(word).map(RecallScope::Lot))).collect()
}

/// Picks the batch numbers and ranges out of a sentence.
fn numbers_in(text: &str) -> Vec<RecallScope> {
    let words = text.split(|c: char| !c.is_ascii_graphic() || "()".contains(c));
    let words = words.map(|word| unwrapped(word).trim_matches('~')).filter(|word| has_digit(word));
    words.map(BatchPart::new).flat_map(|part| part.single.into_iter().chain(part.several)).collect()
}

fn stated_count(word: &str) -> Option<usize> {
    let number = word.strip_prefix(['共', '等'])?.trim_start_matches(['计', '計']);
    number.trim_end_matches(['个', '個', '批']).parse().ok()
}

/// Removes the punctuation around a word, but keeps brackets inside a number such as `250611(2)`.
fn unwrapped(word: &str) -> &str {
    let word =
        word.trim_start_matches(['(', '[', '#', ':', '"', '\'', '•']).trim_end_matches(['.', ':', '#', '"', ']']);
    if word.contains('(') { word } else { word.trim_end_matches(')') }
}

fn has_prose(text: &str) -> bool {
    let is_sentence = text.contains(' ') || (text.len() > 3 && text.contains(char::is_lowercase));
    !text.is_ascii() || (is_sentence && text.split(' ').any(is_word))
}

/// Returns true for brackets that hold more than a sub-batch.
fn has_long_bracket(text: &str) -> bool {
    text.split_once('(').is_some_and(|(_, rest)| rest.len() > "02)".len())
}

fn is_unfinished(text: &str) -> bool {
    text.contains('~') || text.starts_with(['-', '<', '>']) || text.ends_with('-')
}

fn is_word(word: &str) -> bool {
    !has_digit(word) && (word.len() > 3 || word.contains(char::is_lowercase) || is_listed("all exp", word))
}

fn key(text: &str) -> Option<LotKey> {
    gs1_lot(text).ok().as_ref().map(LotKey::from)
}

fn has_digit(text: &str) -> bool {
    text.contains(|c: char| c.is_ascii_digit())
}

fn is_listed(words: &str, word: &str) -> bool {
    words.split(' ').any(|listed| listed.eq_ignore_ascii_case(word))
}

/// Words that no space sets apart, each group with its replacement.
const REPLACEMENTS: [(&str, &str); 8] = [
    ("(有效期至 有效期至 有效期限 (有效期 有效期 (效期至 效期至 (效期", " 效期 "),
    ("生产批号 产品批号 批号为 批號為 批次号 批号 批號 批次 “ ”", " "),
    ("Lot# LOT# lot# Lot: LOT: lot: Batch: No.", " "),
    ("(Exp. (exp. (EXP. Exp. exp. EXP. Exp: exp: EXP:", " exp "),
    ("以及 及 和 与 與 或", ","),
    ("起至 起到 至 到 ... .. …… … → ->", "~"),
    ("(共 共", ",共"),
    ("等", ",等"),
];
const SEPARATORS: [char; 8] = [',', ';', '、', '。', '|', '\n', '\r', '\t'];
const INVISIBLE: [char; 5] = ['\u{feff}', '\u{200b}', '\u{200e}', '\u{200f}', '\u{2060}'];
/// The length from which words are whole batch numbers, and not the groups of one.
const MIN_LISTED_LEN: usize = 5;
const MAX_HYPHENS: usize = 20;
