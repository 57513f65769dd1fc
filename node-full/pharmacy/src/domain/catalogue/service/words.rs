//! The search text of entries and queries.

use icu_normalizer::DecomposingNormalizerBorrowed;
use medproof_basics::search::initials::initials;
use medproof_lists::CatalogueRow;
use std::collections::BTreeSet;

/// Builds the text in which an entry is searched: names, pinyin initials, strength, holder and codes.
pub(super) fn of_entry(entry: &CatalogueRow) -> String {
    let info = &entry.info;
    let mut parts =
        vec![&*info.name_zh, &info.strength, &info.holder, &info.approval_number, &info.atc, &entry.list_code];
    parts.extend((info.name_en != info.name_zh).then_some(&*info.name_en));
    parts.extend(entry.codes.iter().map(|code| code.code()));
    let is_chinese = info.name_zh.contains(|c| ('\u{3400}'..='\u{9fff}').contains(&c));
    let initials = if is_chinese { initials(&info.name_zh) } else { BTreeSet::new() };
    parts.extend(initials.iter().map(String::as_str));
    format!(" {} ", fold(&parts.join(" ")))
}

/// Splits a query into the texts that an entry must contain. A long number must match a whole word, because it may be a
/// barcode that happens to be part of another medicine's code.
pub(super) fn of_query(text: &str) -> Vec<String> {
    let is_barcode = |word: &str| word.len() >= 12 && word.bytes().all(|byte| byte.is_ascii_digit());
    let pattern = |word: &str| if is_barcode(word) { format!(" {word} ") } else { word.to_owned() };
    fold(text).split_whitespace().map(pattern).collect()
}

/// Converts to lower case and removes accents and full-width forms, so that `PARACETAMOL` finds `paracétamol`.
fn fold(text: &str) -> String {
    if text.is_ascii() {
        return text.to_ascii_lowercase();
    }
    let mut folded = DecomposingNormalizerBorrowed::new_nfkd().normalize(text).to_lowercase();
    folded.retain(|c| !('\u{300}'..'\u{370}').contains(&c));
    folded
}
