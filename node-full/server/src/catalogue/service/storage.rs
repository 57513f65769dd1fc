//! Stores catalogues in the node's own rows.
//!
//! | table | key | value |
//! |---|---|---|
//! | catalogue | member u32 ‖ name | [`StoredCatalogue`] |
//! | catalogue-page | version u64 ‖ page u32 | one line for each entry, with tabs between its fields |
//! | catalogue-words | version u64 ‖ page u32 | one line of search text for each entry |
//! | catalogue-code | version u64 ‖ product code | the entry's position u32 |
//!
//! An import writes a new version in small transactions, so that blocks are committed in between. Its last write points
//! the name to that version. Versions that no name points to are deleted, including those left by a crash.

use super::words;
use crate::catalogue::types::CatalogueSummary;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    identifiers::{parse_product, product_text},
    rows::{RowChange, RowStore},
};
use medproof_core::{
    identity::{MemberId, ProductCode},
    info::ProductInfo,
};
use medproof_lists::CatalogueRow;
use medproof_store::StoreView;
use serde::{Deserialize, Serialize};

/// A catalogue's summary, and the version under which its entries are stored.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub(super) struct StoredCatalogue {
    pub(super) version: u64,
    pub(super) summary: CatalogueSummary,
}

/// A stored entry.
pub(super) struct StoredEntry {
    pub(super) row: u32,
    pub(super) codes: Vec<ProductCode>,
    pub(super) list_code: String,
    pub(super) info: ProductInfo,
}

impl StoredCatalogue {
    /// Returns the position of the entry with this code.
    pub(super) fn position(&self, view: &StoreView, product: &ProductCode) -> Result<Option<usize>> {
        let value = view.row(CODES, &code_key(self.version, product))?;
        let position = |bytes: Vec<u8>| bytes.try_into().map(u32::from_be_bytes).map_err(|_| damaged());
        Ok(value.map(position).transpose()?.map(|position| position as usize))
    }

    /// Returns the positions of the entries whose search text contains all `words`.
    pub(super) fn matches(&self, view: &StoreView, words: &[String]) -> Result<Vec<usize>> {
        let has_all = |text: &str| words.iter().all(|word| text.contains(word.as_str()));
        let mut positions = Vec::new();
        for page in 0..self.summary.entries.div_ceil(PAGE_ENTRIES) {
            let text = self.page(view, WORDS, page)?;
            if has_all(&text) {
                let lines = text.split('\n').zip(page * PAGE_ENTRIES..);
                positions.extend(lines.filter(|(line, _)| has_all(line)).map(|(_, position)| position));
            }
        }
        Ok(positions)
    }

    /// Returns the entry at `position`.
    pub(super) fn entry(&self, view: &StoreView, position: usize) -> Result<StoredEntry> {
        let page = self.page(view, PAGES, position / PAGE_ENTRIES)?;
        page.split('\n').nth(position % PAGE_ENTRIES).and_then(decode).ok_or_else(damaged)
    }

    fn page(&self, view: &StoreView, table: &str, page: usize) -> Result<String> {
        let bytes = view.row(table, &page_key(self.version, page))?;
        bytes.and_then(|bytes| String::from_utf8(bytes).ok()).ok_or_else(damaged)
    }
}

/// Returns a member's catalogues, newest first.
pub(super) fn of_member(view: &StoreView, member: MemberId) -> Result<Vec<StoredCatalogue>> {
    let rows = view.rows_under(CATALOGUES, &member.0.to_be_bytes())?;
    let mut catalogues = rows.iter().map(|(_, value)| parse(value)).collect::<Result<Vec<_>>>()?;
    catalogues.sort_by_key(|catalogue| std::cmp::Reverse(catalogue.version));
    Ok(catalogues)
}

/// Stores a catalogue, replacing the one of the same name. The caller must exclude other writers.
pub(super) fn save(
    rows: &dyn RowStore,
    member: MemberId,
    summary: CatalogueSummary,
    entries: &[CatalogueRow],
) -> Result {
    let version = delete_unused(rows)?.into_iter().max().unwrap_or(0) + 1;
    for (batch, first_page) in entries.chunks(PAGE_ENTRIES * BATCH_PAGES).zip((0..).step_by(BATCH_PAGES)) {
        let mut changes = Vec::new();
        for (page, number) in batch.chunks(PAGE_ENTRIES).zip(first_page..) {
            let lines = |line: fn(&CatalogueRow) -> String| page.iter().map(line).collect::<Vec<_>>().join("\n");
            changes.push(put(PAGES, page_key(version, number), lines(encode).into_bytes()));
            changes.push(put(WORDS, page_key(version, number), lines(words::of_entry).into_bytes()));
        }
        rows.put(changes)?;
    }
    let positions = entries.iter().zip(0_u32..);
    let mut codes: Vec<_> = positions.flat_map(|(entry, at)| entry.codes.iter().map(move |code| (code, at))).collect();
    // In key order, each transaction touches only a few pages of the store.
    codes.sort_unstable();
    for batch in codes.chunks(BATCH_ROWS) {
        rows.put(
            batch.iter().map(|(code, at)| put(CODES, code_key(version, code), at.to_be_bytes().into())).collect(),
        )?;
    }
    let key = name_key(member, &summary.name);
    let value = serde_json::to_vec(&StoredCatalogue { version, summary }).map_err(|_| damaged())?;
    switch(rows, put(CATALOGUES, key, value))
}

/// Deletes a catalogue. The caller must exclude other writers.
pub(super) fn delete(rows: &dyn RowStore, member: MemberId, name: &str) -> Result {
    switch(rows, RowChange { table: CATALOGUES, key: name_key(member, name), value: None })
}

/// Changes what a name points to, and then frees the old version. The change counts even if freeing fails.
fn switch(rows: &dyn RowStore, change: RowChange) -> Result {
    rows.put(vec![change])?;
    if let Err(error) = delete_unused(rows) {
        tracing::warn!(code = error.code().as_str(), "an old catalogue will be deleted at the next import");
    }
    Ok(())
}

/// Deletes the versions that no name points to, and returns the others.
fn delete_unused(rows: &dyn RowStore) -> Result<Vec<u64>> {
    let catalogues = rows.from(CATALOGUES, &[], usize::MAX)?;
    let used = catalogues.iter().map(|(_, value)| Ok(parse(value)?.version)).collect::<Result<Vec<_>>>()?;
    for (table, batch_rows) in [(PAGES, BATCH_PAGES), (WORDS, BATCH_PAGES), (CODES, BATCH_ROWS)] {
        let mut from = 0_u64;
        while let Some((key, _)) = rows.from(table, &from.to_be_bytes(), 1)?.pop() {
            let prefix = key.first_chunk::<8>().ok_or_else(damaged)?;
            from = u64::from_be_bytes(*prefix);
            if used.contains(&from) {
                from += 1;
            } else {
                let unused = rows.under(table, prefix, prefix, batch_rows)?;
                rows.put(unused.into_iter().map(|(key, _)| RowChange { table, key, value: None }).collect())?;
            }
        }
    }
    Ok(used)
}

/// Writes an entry as one line. The list reader has replaced all tabs and line breaks in its texts.
fn encode(entry: &CatalogueRow) -> String {
    let codes = entry.codes.iter().map(product_text).collect::<Vec<_>>().join(" ");
    let ProductInfo { name_zh, name_en, holder, form, strength, pack_size, approval_number, atc, .. } = &entry.info;
    let (row, own) = (&entry.row.to_string(), &entry.list_code);
    [row, &codes, own, name_zh, name_en, holder, form, strength, pack_size, approval_number, atc]
        .map(String::as_str)
        .join("\t")
}

fn decode(line: &str) -> Option<StoredEntry> {
    let fields: [String; 11] = line.split('\t').map(String::from).collect::<Vec<_>>().try_into().ok()?;
    let [row, codes, list_code, name_zh, name_en, holder, form, strength, pack_size, approval_number, atc] = fields;
    Some(StoredEntry {
        row: row.parse().ok()?,
        codes: codes.split_whitespace().map(parse_product).collect::<Option<_>>()?,
        list_code,
        info: ProductInfo { name_zh, name_en, holder, form, strength, pack_size, approval_number, atc, limits: None },
    })
}

fn parse(value: &[u8]) -> Result<StoredCatalogue> {
    serde_json::from_slice(value).map_err(|_| damaged())
}

const fn put(table: &'static str, key: Vec<u8>, value: Vec<u8>) -> RowChange {
    RowChange { table, key, value: Some(value) }
}

fn name_key(member: MemberId, name: &str) -> Vec<u8> {
    [&member.0.to_be_bytes()[..], name.as_bytes()].concat()
}

fn page_key(version: u64, page: usize) -> Vec<u8> {
    [&version.to_be_bytes()[..], &u32::try_from(page).unwrap_or(u32::MAX).to_be_bytes()].concat()
}

fn code_key(version: u64, product: &ProductCode) -> Vec<u8> {
    [&version.to_be_bytes()[..], product_text(product).as_bytes()].concat()
}

fn damaged() -> NodeError {
    NodeError::new(Code::NodeIndex).with("table", CATALOGUES)
}

const CATALOGUES: &str = "catalogue";
const PAGES: &str = "catalogue-page";
const WORDS: &str = "catalogue-words";
const CODES: &str = "catalogue-code";

const PAGE_ENTRIES: usize = 64;

/// Pages in one transaction.
const BATCH_PAGES: usize = 64;

/// Codes in one transaction.
const BATCH_ROWS: usize = 4_096;
