//! An ordered set of byte strings, stored as a B+ tree whose pages are encrypted rows.
//!
//! ```text
//! row   = page number u64 ─► epoch u32 ‖ the page, sealed by the epoch's secret
//! page  = is a branch u8 ‖ for each entry, ascending: length u16 ‖ entry ‖ zeros up to 1,280 bytes
//! entry = in a leaf: key;  in a branch: the lowest key under a child ‖ the child's page number u64
//! ```
//!
//! One row per key, even a hashed one, would show in an old backup which patients share a name or a lot. Pages all have
//! the same length, so without the epoch's secret only their number shows. Branches hold only keys that are in the set,
//! so a removed key leaves no copy. Empty pages are deleted, but small ones are not merged: removals are rare.

use crate::{
    PAGE, damaged,
    tables::{EpochSealed, RecordTransaction},
};
use medproof_basics::{db::Table, error::Result};
use std::{borrow::Cow, collections::BTreeMap, mem};

/// The set, as one transaction sees it.
#[derive(Clone, Copy)]
pub(super) struct SealedSet<'a>(pub(super) &'a RecordTransaction<'a>);

/// Keys to insert (`true`) or remove (`false`).
pub(super) type Changes = BTreeMap<Vec<u8>, bool>;

/// A decrypted page. It is wiped from memory when dropped.
struct Page(Vec<u8>);

type Entries<'a> = Vec<Cow<'a, [u8]>>;

/// A callback that receives a key, and returns false to end the scan.
type Visitor<'a> = dyn FnMut(&[u8]) -> Result<bool> + 'a;

impl SealedSet<'_> {
    /// Visits the keys that start with `prefix` in ascending order, beginning at `prefix ‖ from`.
    pub(super) fn scan(self, prefix: &[u8], from: &[u8], visit: &mut Visitor<'_>) -> Result {
        self.scan_page(ROOT, prefix, &[prefix, from].concat(), visit).map(drop)
    }

    /// Applies changes. Each key must have 1 to [`MAX_KEY_BYTES`] bytes.
    pub(super) fn apply(self, changes: Changes) -> Result {
        if changes.keys().any(|key| !(1..=MAX_KEY_BYTES).contains(&key.len())) {
            return Err(damaged());
        }
        if changes.is_empty() { Ok(()) } else { self.update(ROOT, &Vec::from_iter(changes)).map(drop) }
    }

    /// Fails if the root cannot be decrypted.
    pub(super) fn check(self) -> Result {
        self.read(ROOT).map(drop)
    }

    /// Encrypts the next pages after `last` with the newest epoch's secret, and returns the number of the last one.
    pub(super) fn renew(self, last: Option<u64>) -> Result<Option<u64>> {
        self.0.renew(PAGES, last.as_ref())
    }

    /// Deletes some pages without decrypting them. Returns true once none is left.
    pub(super) fn clear_some(self) -> Result<bool> {
        let numbers = PAGES.all(self.0.tx).limit(PAGE).keys().collect::<Result<Vec<_>>>()?;
        numbers.iter().try_for_each(|number| PAGES.remove(self.0.tx, number))?;
        Ok(numbers.len() < PAGE)
    }

    /// Scans a subtree. Returns false if the scan has ended.
    fn scan_page(self, number: u64, prefix: &[u8], start: &[u8], visit: &mut Visitor<'_>) -> Result<bool> {
        let page = self.read(number)?;
        let is_branch = page.is_branch();
        let entries = page.entries()?;
        let below = entries.partition_point(|entry| key_of(is_branch, entry) < start);
        for entry in entries.iter().skip(below.saturating_sub(is_branch.into())) {
            let key = key_of(is_branch, entry);
            let goes_on = (key < start || key.starts_with(prefix))
                && if is_branch { self.scan_page(child_of(entry)?, prefix, start, visit)? } else { visit(key)? };
            if !goes_on {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Applies sorted changes to a subtree. Returns the entries that stand for it in its parent.
    fn update(self, number: u64, changes: &[(Vec<u8>, bool)]) -> Result<Entries<'static>> {
        let page = self.read(number)?;
        let old = page.entries()?;
        let new = if page.is_branch() { self.updated_branch(&old, changes)? } else { updated_leaf(&old, changes) };
        if new == old {
            return Ok(Vec::from_iter(reference(number, page.is_branch(), &old)));
        }
        self.store(number, page.is_branch(), &new)
    }

    fn updated_branch<'a>(self, old: &Entries<'a>, mut changes: &[(Vec<u8>, bool)]) -> Result<Entries<'a>> {
        let mut new = old.clone();
        // Go from the last child to the first, so that the positions of the remaining ones stay valid.
        while let Some((highest, _)) = changes.last() {
            let at = old.partition_point(|entry| key_of(true, entry) <= highest.as_slice()).saturating_sub(1);
            let entry = old.get(at).ok_or_else(damaged)?;
            let lower = changes.partition_point(|(key, _)| at > 0 && key.as_slice() < key_of(true, entry));
            let (rest, own) = changes.split_at(lower);
            new.splice(at..=at, self.update(child_of(entry)?, own)?);
            changes = rest;
        }
        Ok(new)
    }

    /// Writes entries to the page `number`, and to new pages if they do not fit. Returns the entries for the parent.
    fn store(self, number: u64, is_branch: bool, entries: &[Cow<'_, [u8]>]) -> Result<Entries<'static>> {
        if entries.is_empty() {
            PAGES.remove(self.0.tx, &number)?;
        } else if let Some(page) = Page::new(is_branch, entries) {
            PAGES.insert(self.0.tx, &number, &self.0.seal(PAGES.name(), &number.to_be_bytes(), &page.0)?)?;
        } else if number == ROOT {
            return self.store(ROOT, true, &self.store(self.unused_number()?, is_branch, entries)?);
        } else {
            let (low, high) = entries.split_at(entries.len() / 2);
            let low = self.store(number, is_branch, low)?;
            return Ok([low, self.store(self.unused_number()?, is_branch, high)?].concat());
        }
        Ok(Vec::from_iter(reference(number, is_branch, entries)))
    }

    fn unused_number(self) -> Result<u64> {
        Ok(PAGES.all(self.0.tx).descending().first()?.map_or(ROOT, |(last, _)| last) + 1)
    }

    fn read(self, number: u64) -> Result<Page> {
        match PAGES.get(self.0.tx, &number)? {
            Some(sealed) => Ok(Page(mem::take(&mut *self.0.unseal(PAGES.name(), &number.to_be_bytes(), &sealed)?))),
            None if PAGES.all(self.0.tx).first()?.is_none() => Ok(Page(Vec::new())),
            None => Err(damaged()),
        }
    }
}

impl Page {
    /// Encodes a page. Returns `None` if the entries do not fit.
    fn new(is_branch: bool, entries: &[Cow<'_, [u8]>]) -> Option<Self> {
        let mut page = Self(vec![0; PAGE_BYTES]);
        let (flag, mut rest) = page.0.split_first_mut()?;
        *flag = is_branch.into();
        for entry in entries {
            rest.split_off_mut(..2)?.copy_from_slice(&u16::try_from(entry.len()).ok()?.to_be_bytes());
            rest.split_off_mut(..entry.len())?.copy_from_slice(entry);
        }
        Some(page)
    }

    fn is_branch(&self) -> bool {
        self.0.first() == Some(&1)
    }

    fn entries(&self) -> Result<Entries<'_>> {
        let mut entries = Vec::with_capacity(64);
        let mut rest = self.0.get(1..).unwrap_or_default();
        while let [high, low, tail @ ..] = rest
            && high | low != 0
        {
            let (entry, tail) = tail.split_at_checked(u16::from_be_bytes([*high, *low]).into()).ok_or_else(damaged)?;
            entries.push(Cow::Borrowed(entry));
            rest = tail;
        }
        Ok(entries)
    }
}

impl Drop for Page {
    fn drop(&mut self) {
        // `Zeroizing` writes one byte at a time, which takes longer than decrypting the page.
        self.0.fill(0);
        zeroize::optimization_barrier(self.0.as_slice());
    }
}

fn updated_leaf<'a>(old: &Entries<'a>, changes: &'a [(Vec<u8>, bool)]) -> Entries<'a> {
    let mut new = old.clone();
    for (key, is_present) in changes {
        match (new.binary_search(&key.into()), is_present) {
            (Err(at), true) => new.insert(at, key.into()),
            (Ok(at), false) => drop(new.remove(at)),
            _ => {}
        }
    }
    new
}

/// Returns the branch entry for a page, unless the page is empty.
fn reference(number: u64, is_branch: bool, entries: &[Cow<'_, [u8]>]) -> Option<Cow<'static, [u8]>> {
    Some([key_of(is_branch, entries.first()?), &number.to_be_bytes()].concat().into())
}

fn key_of(is_branch: bool, entry: &[u8]) -> &[u8] {
    entry.split_last_chunk::<8>().filter(|_| is_branch).map_or(entry, |(key, _)| key)
}

fn child_of(entry: &[u8]) -> Result<u64> {
    entry.last_chunk().map(|number| u64::from_be_bytes(*number)).ok_or_else(damaged)
}

pub(super) const PAGES: Table<u64, EpochSealed> = Table::new("record-index");

const ROOT: u64 = 0;

/// Length of a page. Three fit into a page of the store.
const PAGE_BYTES: usize = 1_280;

/// Maximum length of a key. Four entries always fit into a page, so each half of a split has at least two.
pub(super) const MAX_KEY_BYTES: usize = 300;
