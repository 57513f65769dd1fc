//! The device's copy of the list. An entry ends only by a later one of the same key, or when it expires. Absence clears
//! nothing, so a recovery that loses blocks needs no rule of its own.
//!
//! ```text
//! state = rest | "MPL1" ‖ history 32 ‖ flag ‖ (time u64, if 1) ‖ 256 × slice ‖ rest
//! slice = flag ‖ (revision u32, if 1) ‖ entries ‖ aliases ‖ names, each as length u32 ‖ (leaf's fields bytes16)…
//! ```

use super::SafetyList;
use crate::{
    coverage::{Coverage, ItemLabel, LotKey},
    encoding::{DecodeError, DecodeField, Reader, WireFormat, put, put_bytes16, put_number},
    hash::Digest,
    identity::{Day, ProductCode},
    info::ProductInfo,
    leaf::{Leaf, LeafPathBuilder, SafetyEntry, SafetySlice, SafetyStatus},
    stored::{MAX_LIST_LEN, Stored},
};
use alloc::{string::String, vec::Vec};

/// A verified entry, with a code that it applies to: its own or an alias.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct KnownNotice {
    pub(crate) code: ProductCode,
    pub(crate) entry: SafetyEntry,
    /// The lots that a regulator has taken out of it.
    exempt: Vec<String>,
}

/// The slices that a device has verified.
#[derive(Clone, Debug, Default)]
pub(crate) struct NoticeMemory {
    /// The hash of the header at which trust started. Revisions are only comparable within one history.
    history: [u8; 32],
    /// The time of the newest header under which this was a copy of the whole, complete list.
    pub(crate) whole_ms: Option<u64>,
    /// None, or all 256.
    slices: Vec<StoredSlice>,
}

/// The leaves stay encoded, because every check restores the whole state and reads one product.
#[derive(Clone, Debug, Default)]
struct StoredSlice {
    revision: Option<u32>,
    entries: Vec<u8>,
    aliases: Vec<u8>,
    names: Vec<u8>,
}

impl KnownNotice {
    pub(crate) fn coverage(&self, label: &ItemLabel) -> Coverage {
        let is_exempt = self.exempt.iter().any(|lot| label.lot == Some(LotKey::new(lot)));
        if is_exempt { Coverage::NotCovered } else { self.entry.coverage(&self.code, label) }
    }

    /// Updates the entries of one item. Unless `is_new_wanted`, only replaces one that it has.
    pub(crate) fn merge_into(self, known: &mut Vec<Self>, is_new_wanted: bool) {
        match known.iter_mut().find(|old| old.entry.key == self.entry.key && old.code == self.code) {
            Some(old) if self.entry == old.entry || replaces(&self.entry, &old.entry) => *old = self,
            None if is_new_wanted => known.push(self),
            _ => {}
        }
    }
}

impl NoticeMemory {
    pub(crate) const fn is_empty(&self) -> bool {
        self.slices.is_empty()
    }

    /// Returns the revision of a slice, if it is a true copy from this history.
    pub(crate) fn revision(&self, history: &Digest, slice: SafetySlice) -> Option<u32> {
        self.slice(slice).filter(|_| self.history == history.0)?.revision
    }

    /// Takes the whole slices of a list. Those of an outdated one still warn, and must be fetched again.
    pub(crate) fn learn(&mut self, list: &SafetyList, is_current: bool, history: &Digest, today: Day) {
        let is_same_history = core::mem::replace(&mut self.history, history.0) == history.0;
        self.slices.resize(SafetySlice::all().count(), StoredSlice::default());
        for (slice, stored) in SafetySlice::all().zip(&mut self.slices) {
            if list.has_slice(slice) {
                stored.merge(list, slice, today);
                stored.revision = list.directory().filter(|_| is_current).map(|it| it.revision(slice));
            } else if !is_same_history {
                stored.revision = None;
            }
        }
    }

    /// Lists a code and, if it is an alias, its canonical code.
    pub(crate) fn with_canonical(&self, paths: &LeafPathBuilder<'_>, code: &ProductCode) -> Vec<ProductCode> {
        let stored = self.slice(paths.safety_slice(code)).and_then(|it| find(&it.aliases, code));
        let mut codes = Vec::from([code.clone()]);
        codes.extend(stored.and_then(|rest| ProductCode::from_wire(rest).ok()));
        codes
    }

    /// Lists the entries that apply to a code, also the ended ones.
    pub(crate) fn notices(&self, paths: &LeafPathBuilder<'_>, code: &ProductCode) -> Vec<KnownNotice> {
        let mut notices = Vec::new();
        for owner in self.with_canonical(paths, code) {
            let start = owner.to_wire();
            let stored = records(self.slice(paths.safety_slice(&owner)).map_or(&[], |it| &it.entries));
            let entries = Vec::from_iter(stored.filter(|it| it.starts_with(&start)).flat_map(SafetyEntry::from_wire));
            for entry in &entries {
                let exempt = entry.exempt_lots(&entries).into_iter().take(MAX_LIST_LEN).map(|lot| lot.as_str().into());
                notices.push(KnownNotice { code: code.clone(), entry: entry.clone(), exempt: exempt.collect() });
            }
        }
        notices
    }

    pub(crate) fn names(&self, paths: &LeafPathBuilder<'_>, code: &ProductCode) -> Option<ProductInfo> {
        ProductInfo::from_wire(find(&self.slice(paths.safety_slice(code))?.names, code)?).ok()
    }

    /// Lists the products that have entries.
    pub(crate) fn products(&self) -> Vec<ProductCode> {
        let mut products = Vec::new();
        for slice in &self.slices {
            let start = products.len();
            for code in records(&slice.entries).map(owner) {
                if !products.iter().skip(start).any(|known| *known == code) {
                    products.push(code);
                }
            }
        }
        products
    }

    /// Splits a stored state into the copy and the rest.
    pub(crate) fn split(state: &[u8]) -> Result<(Self, &[u8]), DecodeError> {
        let Some(tagged) = state.strip_prefix(TAG) else { return Ok((Self::default(), state)) };
        let mut reader = Reader::new(tagged);
        let history = reader.array()?;
        let whole_ms = Stored::load(&mut reader);
        let slices = SafetySlice::all().map(|_| StoredSlice::load(&mut reader)).collect();
        reader.check((Self { history, whole_ms, slices }, reader.rest()))
    }

    /// Returns the state to store.
    pub(crate) fn join(&self, rest: Vec<u8>) -> Vec<u8> {
        if self.is_empty() {
            return rest;
        }
        let mut state = TAG.to_vec();
        put(&mut state, &self.history);
        self.whole_ms.store(&mut state);
        self.slices.iter().for_each(|slice| slice.store(&mut state));
        put(&mut state, &rest);
        state
    }

    fn slice(&self, slice: SafetySlice) -> Option<&StoredSlice> {
        self.slices.get(usize::from(slice.0))
    }
}

impl StoredSlice {
    fn merge(&mut self, list: &SafetyList, slice: SafetySlice, today: Day) {
        let leaves = list.leaves_in(slice);
        let mut new: Vec<_> = leaves.iter().map(|(_, leaf)| Some(leaf)).collect();
        let position = |path| leaves.binary_search_by_key(&path, |(path, _)| *path).ok();
        let mut merged = Self::default();
        for old in records(&self.entries).flat_map(SafetyEntry::from_wire).filter(|it| !it.has_expired(today)) {
            match position(list.paths().safety_entry(&old.key)).and_then(|at| new.get_mut(at)) {
                Some(Some(Leaf::SafetyEntry(entry))) if replaces(entry, &old) => continue,
                Some(outdated) => *outdated = None,
                None => {}
            }
            put_bytes16(&mut merged.entries, &old.to_wire());
        }
        for old in records(&self.aliases) {
            if position(list.paths().safety_alias(&owner(old))).is_none() {
                put_bytes16(&mut merged.aliases, old);
            }
        }
        for leaf in new.into_iter().flatten() {
            match leaf {
                Leaf::SafetyEntry(entry) => put_bytes16(&mut merged.entries, &entry.to_wire()),
                Leaf::SafetyAlias(alias, code) => {
                    put_bytes16(&mut merged.aliases, &[alias.to_wire(), code.to_wire()].concat())
                }
                Leaf::SafetyName(code, info) => {
                    put_bytes16(&mut merged.names, &[code.to_wire(), info.to_wire()].concat())
                }
                _ => {}
            }
        }
        for old in records(&self.names) {
            if find(&merged.names, &owner(old)).is_none() && find(&merged.entries, &owner(old)).is_some() {
                put_bytes16(&mut merged.names, old);
            }
        }
        *self = merged;
    }
}

impl Stored for StoredSlice {
    fn store(&self, out: &mut Vec<u8>) {
        self.revision.store(out);
        for bytes in [&self.entries, &self.aliases, &self.names] {
            put_number(out, bytes.len() as u64, 4);
            put(out, bytes);
        }
    }

    fn load(reader: &mut Reader<'_>) -> Self {
        let revision = Stored::load(reader);
        let [entries, aliases, names] = [(); 3].map(|()| reader.vector(4, 0, usize::MAX).to_vec());
        Self { revision, entries, aliases, names }
    }
}

impl Stored for KnownNotice {
    fn store(&self, out: &mut Vec<u8>) {
        self.code.put(out);
        self.entry.put(out);
        self.exempt.store(out);
    }

    fn load(reader: &mut Reader<'_>) -> Self {
        Self { code: ProductCode::read(reader), entry: SafetyEntry::read(reader), exempt: Stored::load(reader) }
    }
}

/// Compares two entries of one key. An active one always counts, because the chain may have lost its lifting.
fn replaces(new: &SafetyEntry, old: &SafetyEntry) -> bool {
    new.changed > old.changed || (new.status == SafetyStatus::Active && old.status != SafetyStatus::Active)
}

fn records(bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    let mut reader = Reader::new(bytes);
    core::iter::from_fn(move || reader.bytes16(1..=u16::MAX.into()).ok())
}

fn owner(record: &[u8]) -> ProductCode {
    ProductCode::read(&mut Reader::new(record))
}

/// Returns the rest of the first record that starts with `code`.
fn find<'a>(bytes: &'a [u8], code: &ProductCode) -> Option<&'a [u8]> {
    let start = code.to_wire();
    records(bytes).find_map(|record| record.strip_prefix(start.as_slice()))
}

const TAG: &[u8] = b"MPL1";
