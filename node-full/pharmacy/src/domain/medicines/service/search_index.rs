//! The in-memory index for the medicine search.
//!
//! It holds each product's searchable texts, with their pinyin and spelling variants, and lists the products in which each
//! pair of adjacent bytes occurs. The first search after a product has changed rebuilds it, and reuses the texts of the
//! other products.

use super::mass;
use medproof_basics::search::medicine_keys;
use medproof_basics::{
    error::NodeError,
    search::{
        initials::{initials, pinyin_spellings},
        spelling::spellings,
    },
};
use medproof_core::{identity::ProductCode, info::ProductInfo};
use medproof_ledger::index::LedgerIndex;
use medproof_store::TableRevision;
use std::{
    collections::{BTreeSet, HashMap},
    sync::{Arc, Mutex, PoisonError},
};

/// The searchable texts of all products.
pub(super) struct SearchIndex {
    revision: [TableRevision; 2],
    /// The products, in the order of the ledger's index.
    entries: Vec<Arc<SearchEntry>>,
    /// The ascending positions in `entries` of the texts that contain each pair of bytes.
    by_pair: HashMap<[u8; 2], Vec<u32>>,
}

struct SearchEntry {
    product: ProductCode,
    info: ProductInfo,
    aliases: Vec<ProductCode>,
    /// The lower-case texts, one per line.
    text: String,
    masses: BTreeSet<u64>,
    numbers: Vec<String>,
}

impl SearchIndex {
    /// Returns the index for the products in `ledger`.
    pub(super) fn of(ledger: &LedgerIndex<'_>) -> Result<Arc<Self>, NodeError> {
        // Revisions are unique within the process, so nodes that share one never get each other's index.
        static LATEST: Mutex<Option<Arc<SearchIndex>>> = Mutex::new(None);
        let mut latest = LATEST.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(index) = latest.as_ref().filter(|index| index.revision == ledger.product_revision()) {
            return Ok(Arc::clone(index));
        }
        let index = Self::build(ledger, latest.as_ref().map_or(&[], |index| &index.entries))?;
        Ok(Arc::clone(latest.insert(Arc::new(index))))
    }

    fn build(ledger: &LedgerIndex<'_>, previous: &[Arc<SearchEntry>]) -> Result<Self, NodeError> {
        let previous: HashMap<_, _> = previous.iter().map(|entry| (&entry.product, entry)).collect();
        let mut index = Self { revision: ledger.product_revision(), entries: Vec::new(), by_pair: HashMap::new() };
        for (position, (product, info)) in (0..).zip(ledger.products()?) {
            let aliases = ledger.aliases(&product)?;
            let entry = match previous.get(&product).filter(|entry| entry.info == info && entry.aliases == aliases) {
                Some(entry) => Arc::clone(entry),
                None => Arc::new(SearchEntry::new(product, info, aliases)),
            };
            for pair in byte_pairs(&entry.text) {
                let positions = index.by_pair.entry(pair).or_default();
                if positions.last() != Some(&position) {
                    positions.push(position);
                }
            }
            index.entries.push(entry);
        }
        Ok(index)
    }

    /// Returns the products whose names, pinyin, strength, codes, holder or ATC code contain all lower-case `words`.
    pub(super) fn exact(&self, words: &[String]) -> Vec<&ProductCode> {
        self.matching(words, |_| true, |text, word| text.contains(word))
    }

    /// Returns the products whose NDC or approval number has this key.
    pub(super) fn with_number(&self, key: &String) -> Vec<&ProductCode> {
        self.entries.iter().filter(|entry| entry.numbers.contains(key)).map(|entry| &entry.product).collect()
    }

    /// Like [`Self::exact`], but allows typos.
    pub(super) fn similar(&self, words: &[String]) -> Vec<&ProductCode> {
        if words.iter().all(|word| max_typos(word) == 0) {
            return Vec::new();
        }
        self.matching(words, |word| max_typos(word) == 0, fuzzy_contains)
    }

    /// Tests the products that have the rarest pair of bytes in those words for which `is_literal` returns true.
    fn matching(
        &self,
        words: &[String],
        is_literal: fn(&str) -> bool,
        has: fn(&str, &str) -> bool,
    ) -> Vec<&ProductCode> {
        let words: Vec<(&str, Option<u64>)> = words.iter().map(|word| (word.as_str(), mass::parse(word))).collect();
        let literals = words.iter().filter(|(word, mass)| mass.is_none() && is_literal(word));
        let lists = literals.flat_map(|(word, _)| byte_pairs(word)).map(|pair| self.by_pair.get(&pair));
        let candidates: Vec<&Arc<SearchEntry>> = match lists.min_by_key(|list| list.map_or(0, Vec::len)) {
            Some(rarest) => rarest.into_iter().flatten().filter_map(|at| self.entries.get(*at as usize)).collect(),
            None => self.entries.iter().collect(),
        };
        // A mass must be equal, because `5mg` is also a part of `25mg`.
        let has_word = |entry: &SearchEntry, (word, mass): &(&str, Option<u64>)| {
            mass.map_or_else(|| has(&entry.text, word), |mass| entry.masses.contains(&mass))
        };
        let found = candidates.into_iter().filter(|entry| words.iter().all(|word| has_word(entry, word)));
        found.map(|entry| &entry.product).collect()
    }
}

impl SearchEntry {
    fn new(product: ProductCode, info: ProductInfo, aliases: Vec<ProductCode>) -> Self {
        let mut texts = vec![info.name_zh.clone(), info.name_en.to_lowercase(), info.holder.to_lowercase()];
        texts.extend([info.strength.to_lowercase(), info.strength.replace(' ', "").to_lowercase()]);
        texts.extend(initials(&info.name_zh));
        texts.extend(pinyin_spellings(&info.name_zh));
        texts.extend(spellings(&info.name_en));
        texts.extend([info.atc.to_lowercase(), info.approval_number.to_lowercase(), product.code().to_lowercase()]);
        texts.extend(aliases.iter().map(|alias| alias.code().to_lowercase()));
        let with_masses = [&info.strength, &info.name_zh, &info.name_en];
        let masses = with_masses.into_iter().flat_map(|text| mass::find_all(&text.to_lowercase())).collect();
        let numbers = [medicine_keys::of_code(&product), medicine_keys::of_number(&info.approval_number)].concat();
        Self { product, info, aliases, text: texts.join("\n"), masses, numbers }
    }
}

fn byte_pairs(text: &str) -> impl Iterator<Item = [u8; 2]> {
    text.bytes().zip(text.bytes().skip(1)).map(Into::into)
}

/// Returns true if `text` contains `word`, allowing for typos.
fn fuzzy_contains(text: &str, word: &str) -> bool {
    let (typos, len) = (max_typos(word), word.chars().count());
    let is_close = |own: &str| own.chars().count().abs_diff(len) <= typos && strsim::osa_distance(own, word) <= typos;
    text.contains(word) || text.split_whitespace().any(is_close)
}

/// Returns the edit distance allowed for `word`: zero for codes and short words, and one otherwise. Allowing more could
/// confuse different medicines with similar names, such as amoxicillin and ampicillin.
fn max_typos(word: &str) -> usize {
    usize::from(word.chars().count() >= MIN_FUZZY_LENGTH && word.chars().all(char::is_alphabetic))
}

const MIN_FUZZY_LENGTH: usize = 5;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn typos_are_tolerated_only_in_long_words() {
        for (text, word, is_found) in [
            ("amoxicillin", "amoxicilin", true),
            ("amoxicillin", "amoxycillin", true),
            ("amoxicillin", "ampicillin", false),
            ("amoxicillin capsules", "capsuels", true),
            ("insulin", "inulin", true),
            ("iron", "iran", false),
            ("1:09504000059101", "09504000059102", false),
        ] {
            assert_eq!(fuzzy_contains(text, word), is_found, "{text} {word}");
        }
    }
}
