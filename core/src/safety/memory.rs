//! The entries that a device remembers. One ends only by a later entry of the same key, or when it expires. Absence clears
//! nothing, so a recovery that loses blocks needs no rule of its own.
//!
//! ```text
//! state = rest | "MPL1" ‖ notices ‖ rest
//! ```

use crate::{
    encoding::{DecodeError, DecodeField, Reader, WireFormat},
    identity::ProductCode,
    leaf::{SafetyEntry, SafetyStatus},
    stored::{MAX_LIST_LEN, Stored},
};
use alloc::vec::Vec;

/// A verified entry, with a code that it applies to: its own or an alias.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct KnownNotice {
    pub(crate) code: ProductCode,
    pub(crate) entry: SafetyEntry,
}

/// The entries that were active when the device saw them, the least recently seen first.
#[derive(Clone, Debug, Default)]
pub(crate) struct NoticeMemory(pub(crate) Vec<KnownNotice>);

impl NoticeMemory {
    /// Takes a verified entry. An active one always counts, because the chain may have lost its lifting.
    pub(crate) fn learn(&mut self, mut new: KnownNotice) {
        let is_active = new.entry.status == SafetyStatus::Active;
        match self.0.iter().position(|old| old.entry.key == new.entry.key && old.code == new.code) {
            Some(index) => {
                let old = self.0.remove(index);
                let is_revived = is_active && old.entry.status != SafetyStatus::Active;
                if new.entry.changed <= old.entry.changed && !is_revived {
                    new = old;
                }
            }
            None if !is_active => return,
            None => {}
        }
        self.0.push(new);
    }

    /// Drops an entry if a stored state has no room for all: the oldest ended one, or else report, or else order.
    pub(crate) fn trim(&mut self) {
        let weight = |entry: &SafetyEntry| (entry.status == SafetyStatus::Active, !entry.key.is_report);
        if self.0.len() > MAX_LIST_LEN
            && let Some((index, _)) = self.0.iter().enumerate().min_by_key(|(_, it)| weight(&it.entry))
        {
            self.0.remove(index);
        }
    }

    /// Splits a stored state into the entries and the rest.
    pub(crate) fn split(state: &[u8]) -> Result<(Self, &[u8]), DecodeError> {
        let Some(tagged) = state.strip_prefix(TAG) else { return Ok((Self::default(), state)) };
        let mut reader = Reader::new(tagged);
        let notices = Self(Stored::load(&mut reader));
        reader.check((notices, reader.rest()))
    }

    /// Returns the state to store.
    pub(crate) fn join(&self, rest: Vec<u8>) -> Vec<u8> {
        if self.0.is_empty() {
            return rest;
        }
        let mut state = TAG.to_vec();
        self.0.store(&mut state);
        state.extend_from_slice(&rest);
        state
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

const TAG: &[u8] = b"MPL1";
