//! The list of a product's current leaflets, and the choice of the one that applies.
//!
//! ```text
//! list    = version u32 ‖ withdrawn safety version u32 ‖ count u8 (≤ 128) ‖ entries, newest first
//! entry   = edition ‖ lots: count u16 (≤ 500) ‖ lots ‖ version u32 ‖ safety version u32 ‖ day u32
//!         ‖ publisher u32 ‖ role u8 ‖ name zh ‖ name en ‖ document hash 32 ‖ flag ‖ photo hash 32, if the flag is 1
//! edition = language ‖ market
//! ```

use super::document::{put_file, read_file};
use crate::{
    encoding::{DecodeError, DecodeField, Reader, WireFormat, put_bytes8, put_count16, put_number},
    event::MemberRole,
    hash::Digest,
    identity::{Day, Lot, MemberId},
};
use alloc::{string::String, vec::Vec};

/// A product's current leaflets. The rules maintain it, and a leaf holds the SHA-256 hash of its encoding.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf type")]
pub struct LeafletList {
    /// The number of the latest publication.
    pub version: LeafletVersion,
    /// The latest safety change among withdrawn leaflets, which their replacements still announce.
    pub withdrawn_safety_version: LeafletVersion,
    /// The leaflets, newest first. No two of one edition name the same lot, or both name none.
    pub entries: Vec<LeafletEntry>,
}

/// One current leaflet.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf type")]
pub struct LeafletEntry {
    /// The language and market.
    pub edition: Edition,
    /// The lots that it applies to. If there are none, it applies to every lot without a leaflet of its own.
    pub lots: Vec<Lot>,
    /// The number of its publication.
    pub version: LeafletVersion,
    /// The latest safety change in this leaflet or in those that it replaced, or 0.
    pub safety_version: LeafletVersion,
    /// The day of publication.
    pub day: Day,
    /// The member that published it.
    pub publisher: MemberId,
    /// The role in which the publisher acted.
    pub role: MemberRole,
    /// The publisher's Chinese name on that day.
    pub publisher_zh: String,
    /// The publisher's English name on that day.
    pub publisher_en: String,
    /// The hash of its [`Document`](super::Document).
    pub document: Digest,
    /// The hash of a photo of the pack.
    pub photo: Option<Digest>,
}

/// The number of a publication. Each product counts from 1, across all its languages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(clippy::exhaustive_structs, reason = "a number with a unit")]
pub struct LeafletVersion(pub u32);

/// A language and a market.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Edition {
    language: String,
    market: String,
}

/// Maximum number of a product's current leaflets.
pub const MAX_ENTRIES: usize = 128;
/// Maximum number of current leaflets in one edition. A device downloads all of them.
pub const MAX_EDITION_ENTRIES: usize = 8;
/// Maximum number of lots that one leaflet names.
pub const MAX_LOTS: usize = 500;
/// Maximum size of an encoded list.
pub const MAX_LIST_BYTES: usize = 30_000;

impl LeafletList {
    /// Returns the index of an entry in the edition that suits a reader best, or `None` if the list is empty.
    ///
    /// The language counts first: the same, then the same in another script, then English. Next comes the market: the
    /// same, then all markets. The newest entry breaks a tie.
    pub fn choose_edition(&self, language: &str, market: &str) -> Option<u8> {
        let (mut best, mut best_score) = (None, 0);
        for (index, LeafletEntry { edition, .. }) in (0..=u8::MAX).zip(&self.entries) {
            let criteria = [
                has_prefix(language, &edition.language),
                has_prefix(language, edition.primary_language()),
                edition.language == "en",
                edition.market.eq_ignore_ascii_case(market),
                edition.market.is_empty(),
            ];
            let score = criteria.iter().fold(1, |score, is_met| score * 2 + u8::from(*is_met));
            if score > best_score {
                (best, best_score) = (Some(index), score);
            }
        }
        best
    }

    /// Returns the entries that have the same edition as the one at `index`.
    pub fn edition_entries(&self, index: u8) -> impl Iterator<Item = &LeafletEntry> {
        let edition = self.entries.get(usize::from(index)).map(|entry| &entry.edition);
        self.entries.iter().filter(move |entry| Some(&entry.edition) == edition)
    }
}

impl Edition {
    /// Creates an edition, or returns `None` if a part is malformed.
    ///
    /// `language` is a lowercase BCP 47 language with an optional script, such as `en` or `zh-hans`. `market` is an
    /// uppercase ISO 3166-1 alpha-2 code, or empty for all markets.
    pub fn new(language: &str, market: &str) -> Option<Self> {
        let edition = Self { language: language.into(), market: market.into() };
        edition.is_valid().then_some(edition)
    }

    /// Returns the language.
    pub fn language(&self) -> &str {
        &self.language
    }

    /// Returns the market, which is empty for all markets.
    pub fn market(&self) -> &str {
        &self.market
    }

    /// Returns the language without its script.
    fn primary_language(&self) -> &str {
        let len = self.language.len();
        self.language.get(..len.checked_sub(SCRIPT_SUFFIX_LEN).unwrap_or(len)).unwrap_or_default()
    }

    fn is_valid(&self) -> bool {
        let hyphen = self.primary_language().len();
        let fits = |(index, byte): (usize, u8)| if index == hyphen { byte == b'-' } else { byte.is_ascii_lowercase() };
        matches!((hyphen, self.market.len()), (2 | 3, 0 | 2))
            && self.language.bytes().enumerate().all(fits)
            && self.market.bytes().all(|byte| byte.is_ascii_uppercase())
    }
}

impl WireFormat for Edition {
    fn put(&self, out: &mut Vec<u8>) {
        put_bytes8(out, self.language.as_bytes());
        put_bytes8(out, self.market.as_bytes());
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for Edition {
    fn read(reader: &mut Reader<'_>) -> Self {
        let edition = Self { language: reader.text(2, 8).into(), market: reader.text(0, 2).into() };
        reader.require(edition.is_valid(), DecodeError::Text);
        edition
    }
}

impl WireFormat for LeafletList {
    fn put(&self, out: &mut Vec<u8>) {
        put_number(out, self.version.0.into(), 4);
        put_number(out, self.withdrawn_safety_version.0.into(), 4);
        put_number(out, self.entries.len() as u64, 1);
        self.entries.iter().for_each(|entry| put_entry(entry, out));
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let (version, withdrawn_safety_version) = (read_version(reader), read_version(reader));
        let count = reader.count(1, 0, MAX_ENTRIES, MIN_ENTRY_BYTES);
        let entries = reader.fields(count);
        reader.check(Self { version, withdrawn_safety_version, entries })
    }
}

impl DecodeField for LeafletEntry {
    fn read(reader: &mut Reader<'_>) -> Self {
        let (edition, lot_count) = (Edition::read(reader), reader.count(2, 0, MAX_LOTS, 2));
        Self {
            edition,
            lots: reader.fields(lot_count),
            version: read_version(reader),
            safety_version: read_version(reader),
            day: Day(reader.number(4) as u32),
            publisher: MemberId(reader.number(4) as u32),
            role: MemberRole(reader.number(1) as u8),
            publisher_zh: reader.text(0, MAX_NAME_BYTES).into(),
            publisher_en: reader.text(0, MAX_NAME_BYTES).into(),
            document: Digest::read(reader),
            photo: read_file(reader),
        }
    }
}

fn put_entry(entry: &LeafletEntry, out: &mut Vec<u8>) {
    entry.edition.put(out);
    put_count16(out, entry.lots.len());
    entry.lots.iter().for_each(|lot| lot.put(out));
    for number in [entry.version.0, entry.safety_version.0, entry.day.0, entry.publisher.0] {
        put_number(out, number.into(), 4);
    }
    out.push(entry.role.0);
    put_bytes8(out, entry.publisher_zh.as_bytes());
    put_bytes8(out, entry.publisher_en.as_bytes());
    entry.document.put(out);
    put_file(entry.photo.as_ref(), out);
}

fn read_version(reader: &mut Reader<'_>) -> LeafletVersion {
    LeafletVersion(reader.number(4) as u32)
}

/// Returns true if the language tag starts with all the subtags of `prefix`, in any letter case.
fn has_prefix(tag: &str, prefix: &str) -> bool {
    matches!(tag.as_bytes().split_at_checked(prefix.len()),
        Some((head, [] | [b'-' | b'_', ..])) if head.eq_ignore_ascii_case(prefix.as_bytes()))
}

/// The length of a hyphen and a script, such as `-hans`.
const SCRIPT_SUFFIX_LEN: usize = 5;
const MIN_ENTRY_BYTES: usize = 58;
const MAX_NAME_BYTES: usize = 200;
