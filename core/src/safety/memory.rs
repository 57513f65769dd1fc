//! The device's copy of the list. An entry ends only by a later one of the same key, or when it expires. Absence clears
//! nothing, so a recovery that loses blocks needs no rule of its own.
//!
//! ```text
//! state = rest | "MPL1" ‖ history 32 ‖ 256 × slice ‖ rest
//! slice = flag ‖ (revision u32, if 1) ‖ length u32 ‖ (entry bytes8)… ‖ length u32 ‖ (alias bytes8)…
//! ```

use super::SafetyList;
use crate::{
    encoding::{DecodeError, DecodeField, Reader, WireFormat, put, put_bytes8, put_number},
    hash::Digest,
    identity::{Day, ProductCode},
    leaf::{Leaf, LeafPathBuilder, SafetyEntry, SafetySlice, SafetyStatus},
    stored::Stored,
};
use alloc::vec::Vec;

/// A verified entry, with a code that it applies to: its own or an alias.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct KnownNotice {
    pub(crate) code: ProductCode,
    pub(crate) entry: SafetyEntry,
}

/// The slices that a device has verified.
#[derive(Clone, Debug, Default)]
pub(crate) struct NoticeMemory {
    /// The hash of the header at which trust started. Revisions are only comparable within one history.
    history: [u8; 32],
    /// None, or all 256.
    slices: Vec<StoredSlice>,
}

/// The leaves stay encoded, because every check restores the whole state and reads one product.
#[derive(Clone, Debug, Default)]
struct StoredSlice {
    revision: Option<u32>,
    entries: Vec<u8>,
    aliases: Vec<u8>,
}

impl KnownNotice {
    /// Updates the entries of one item. An ended entry that it never had is left out.
    pub(crate) fn merge_into(self, known: &mut Vec<Self>) {
        match known.iter_mut().find(|old| old.entry.key == self.entry.key && old.code == self.code) {
            Some(old) if replaces(&self.entry, &old.entry) => *old = self,
            None if self.entry.status == SafetyStatus::Active => known.push(self),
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
        let alias = code.to_wire();
        let stored = records(self.slice(paths.safety_slice(code)).map_or(&[], |it| &it.aliases));
        let mut codes = Vec::from([code.clone()]);
        codes.extend(stored.filter_map(|record| ProductCode::from_wire(record.strip_prefix(alias.as_slice())?).ok()));
        codes
    }

    /// Lists the entries that apply to a code, also the ended ones.
    pub(crate) fn notices(&self, paths: &LeafPathBuilder<'_>, code: &ProductCode) -> Vec<KnownNotice> {
        let mut notices = Vec::new();
        for owner in self.with_canonical(paths, code) {
            let start = owner.to_wire();
            let stored = records(self.slice(paths.safety_slice(&owner)).map_or(&[], |it| &it.entries));
            for entry in stored.filter(|record| record.starts_with(&start)).flat_map(SafetyEntry::from_wire) {
                notices.push(KnownNotice { code: code.clone(), entry });
            }
        }
        notices
    }

    /// Splits a stored state into the copy and the rest.
    pub(crate) fn split(state: &[u8]) -> Result<(Self, &[u8]), DecodeError> {
        let Some(tagged) = state.strip_prefix(TAG) else { return Ok((Self::default(), state)) };
        let mut reader = Reader::new(tagged);
        let history = reader.array()?;
        let slices = SafetySlice::all().map(|_| StoredSlice::load(&mut reader)).collect();
        reader.check((Self { history, slices }, reader.rest()))
    }

    /// Returns the state to store.
    pub(crate) fn join(&self, rest: Vec<u8>) -> Vec<u8> {
        if self.is_empty() {
            return rest;
        }
        let mut state = TAG.to_vec();
        put(&mut state, &self.history);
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
            put_bytes8(&mut merged.entries, &old.to_wire());
        }
        for old in records(&self.aliases) {
            if position(list.paths().safety_alias(&ProductCode::read(&mut Reader::new(old)))).is_none() {
                put_bytes8(&mut merged.aliases, old);
            }
        }
        for leaf in new.into_iter().flatten() {
            match leaf {
                Leaf::SafetyEntry(entry) => put_bytes8(&mut merged.entries, &entry.to_wire()),
                Leaf::SafetyAlias(alias, code) => {
                    put_bytes8(&mut merged.aliases, &[alias.to_wire(), code.to_wire()].concat())
                }
                _ => {}
            }
        }
        *self = merged;
    }
}

impl Stored for StoredSlice {
    fn store(&self, out: &mut Vec<u8>) {
        self.revision.store(out);
        for bytes in [&self.entries, &self.aliases] {
            put_number(out, bytes.len() as u64, 4);
            put(out, bytes);
        }
    }

    fn load(reader: &mut Reader<'_>) -> Self {
        let revision = Stored::load(reader);
        let [entries, aliases] = [(); 2].map(|()| reader.vector(4, 0, usize::MAX).to_vec());
        Self { revision, entries, aliases }
    }
}

impl Stored for KnownNotice {
    fn store(&self, out: &mut Vec<u8>) {
        self.code.put(out);
        self.entry.put(out);
    }

    fn load(reader: &mut Reader<'_>) -> Self {
        Self { code: ProductCode::read(reader), entry: SafetyEntry::read(reader) }
    }
}

/// Compares two entries of one key. An active one always counts, because the chain may have lost its lifting.
fn replaces(new: &SafetyEntry, old: &SafetyEntry) -> bool {
    new.changed > old.changed || (new.status == SafetyStatus::Active && old.status != SafetyStatus::Active)
}

fn records(bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    let mut reader = Reader::new(bytes);
    core::iter::from_fn(move || reader.bytes8(1..=u8::MAX.into()).ok())
}

const TAG: &[u8] = b"MPL1";
