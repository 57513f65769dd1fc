//! Integrity check (`fsck`) that recomputes everything in the store.
//!
//! Pages are already authenticated on read. This module checks that records are consistent with each other: headers
//! with their parents, certificates with validator sets, entries with events, tiles with entries, and nodes with
//! leaves.

use crate::{
    block::Lineage,
    error::{DamageKind, StoreError},
    log::{LogTail, decode_tile},
    record::RecordId,
    tables::{self, ROW_PREFIX},
    tip::check_certificate,
    tree::{BUCKET_LEAVES, NodeKey, StateTreeReader, SubtreeSummary, recompute_summary},
    view::StoreView,
};
use medproof_core::{
    header::{Header, Height},
    log::LeafIndex,
};

/// A part of the store that is checked separately.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum StoreSection {
    /// Headers, certificates, validator sets.
    Chain,
    /// Entries, events, tiles.
    Log,
    /// Leaves and nodes of the state tree.
    State,
    /// Rows of the caller's own tables, and undecided proposals.
    Rows,
}

/// The progress of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a report of two numbers")]
pub struct CheckProgress {
    /// The section being checked.
    pub section: StoreSection,
    /// Number of records checked so far.
    pub done: u64,
    /// Total number of records in the section.
    pub total: u64,
}

/// The result of a check.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CheckReport {
    /// Number of records checked.
    pub checked: u64,
    /// The damage found. Checking a section stops at its first error, so there is at most one per section.
    pub damage: Vec<StoreError>,
}

impl CheckReport {
    /// Records the result of checking one section.
    pub(crate) fn record(&mut self, result: Result<u64, StoreError>) {
        match result {
            Ok(checked) => self.checked += checked,
            Err(error) => self.damage.push(error),
        }
    }

    /// Returns true if no damage was found.
    pub fn is_clean(&self) -> bool {
        self.damage.is_empty()
    }
}

/// Every section, in the order in which they are checked.
pub(crate) const SECTIONS: [StoreSection; 4] =
    [StoreSection::Chain, StoreSection::Log, StoreSection::State, StoreSection::Rows];

/// The state of an integrity check of one section.
pub(crate) struct SectionChecker<'a> {
    view: &'a StoreView,
    section: StoreSection,
    done: u64,
    total: u64,
    progress: &'a mut dyn FnMut(CheckProgress),
}

impl<'a> SectionChecker<'a> {
    /// Checks one section and returns the number of records in it.
    pub(crate) fn run(
        view: &'a StoreView,
        section: StoreSection,
        progress: &'a mut dyn FnMut(CheckProgress),
    ) -> Result<u64, StoreError> {
        let mut check = Self { view, section, done: 0, total: 0, progress };
        match section {
            StoreSection::Chain => check.chain()?,
            StoreSection::Log => check.log()?,
            StoreSection::State => check.state()?,
            StoreSection::Rows => check.rows()?,
        }
        check.report();
        Ok(check.done)
    }

    fn step(&mut self) {
        self.done += 1;
        if self.done.is_multiple_of(STEPS_PER_REPORT) {
            self.report();
        }
    }

    fn report(&mut self) {
        (self.progress)(CheckProgress { section: self.section, done: self.done, total: self.total });
    }

    fn chain(&mut self) -> Result<(), StoreError> {
        let mut previous: Option<Header> = None;
        let successors = self.view.successors()?;
        self.total = self.view.tip().map_or(0, |tip| tip.height().0 + 1);
        for height in (0..self.total).map(Height) {
            let header = self.view.header(height)?.ok_or(absent(RecordId::Header(height)))?;
            let lineage = if successors.contains(&height) { Lineage::Successor } else { Lineage::SameChain };
            let follows =
                header.height() == height && previous.as_ref().is_none_or(|previous| lineage.links(previous, &header));
            ensure(follows, RecordId::Header(height))?;
            check_certificate(self.view, &header)?;
            for hash in [header.set_hash(), header.next_set_hash()] {
                let set = self.view.set(hash)?.ok_or(absent(RecordId::Set(*hash)))?;
                ensure(set.hash() == hash, RecordId::Set(*hash))?;
            }
            previous = Some(header);
            self.step();
        }
        let changes = self.view.hand_overs(Height(0), usize::MAX)?;
        let wrong = changes.iter().find(|change| change.header.set_hash() == change.header.next_set_hash());
        wrong.map_or(Ok(()), |change| ensure(false, RecordId::HandOver(change.header.height())))
    }

    fn log(&mut self) -> Result<(), StoreError> {
        self.total = self.view.log_size().0;
        let mut tail = LogTail::empty();
        for height in (0..self.view.tip().map_or(0, |tip| tip.height().0 + 1)).map(Height) {
            let range = self.view.block_entries(height)?.ok_or(absent(RecordId::Header(height)))?;
            ensure(range.start == tail.size().0 && range.start <= range.end, RecordId::Header(height))?;
            let entries: Result<Vec<_>, _> = range.map(|index| self.entry(LeafIndex(index), height)).collect();
            let (next, tiles) = tail.append_rows(entries?.iter().map(Vec::as_slice))?;
            for (key, hashes) in tiles {
                self.tile(&key, &hashes)?;
            }
            tail = next;
            let log = self.view.header(height)?.and_then(|header| header.log());
            ensure(log == Some((tail.size(), tail.root())), RecordId::Header(height))?;
        }
        Ok(())
    }

    fn entry(&mut self, index: LeafIndex, height: Height) -> Result<Vec<u8>, StoreError> {
        let entry = match self.view.own_event(index)? {
            Some(event) => self.view.check_event(index, &event)?,
            None if index < self.view.moved_before() => {
                self.view.entry(index)?.ok_or(absent(RecordId::Entry(index)))?
            }
            None => return Err(absent(RecordId::Event(index))),
        };
        ensure(self.view.height_of(index)? == Some(height), RecordId::Start(index))?;
        self.step();
        Ok(entry)
    }

    /// Checks that the stored tile starts with `hashes`. The stored tile can be longer, because later blocks append to
    /// it.
    fn tile(&self, key: &[u8; 9], hashes: &[u8]) -> Result<(), StoreError> {
        let [level, index @ ..] = key;
        let (level, index) = (*level, u64::from_be_bytes(*index));
        let width = u16::try_from(decode_tile(hashes).map_or(0, |hashes| hashes.len())).unwrap_or(u16::MAX);
        ensure(self.view.tile(level, index, width)?.as_deref() == Some(hashes), RecordId::Tile { level, index })
    }

    fn state(&mut self) -> Result<(), StoreError> {
        let root = StateTreeReader::root(self.view);
        self.total = root.leaves;
        let expected = self.view.tip().and_then(Header::state_root);
        ensure(expected.is_none_or(|expected| expected == root.hash), NodeKey::ROOT.record())?;
        let nodes = self.subtree(&NodeKey::ROOT, root)?;
        let counts = self.view.counts()?;
        // Compare the number of rows reached from the root with the number stored. A row that is not reachable counts
        // as damage, just like a missing row.
        ensure(nodes == counts.nodes && counts.leaves == self.view.layers().len(tables::LEAF)?, NodeKey::ROOT.record())
    }

    /// Checks a subtree against its expected summary and returns the number of node rows in it.
    fn subtree(&mut self, key: &NodeKey, expected: SubtreeSummary) -> Result<u64, StoreError> {
        ensure(recompute_summary(self.view, key, expected.leaves)? == expected, key.record())?;
        if expected.leaves <= BUCKET_LEAVES {
            (0..expected.leaves).for_each(|_| self.step());
            return Ok(0);
        }
        let mut nodes = 1;
        for (nibble, child) in (0..16).zip(self.view.node(key)?.0) {
            if child.leaves > 0 {
                nodes += self.subtree(&key.child(nibble), child)?;
            }
        }
        Ok(nodes)
    }

    fn rows(&mut self) -> Result<(), StoreError> {
        let tables = self.view.layers().table_names();
        for table in tables.into_iter().filter(|name| name.starts_with(ROW_PREFIX) || *name == tables::UNDECIDED) {
            self.view.layers().each_row(table, &mut |_, _| {
                self.done += 1;
                Ok(())
            })?;
        }
        self.total = self.done;
        Ok(())
    }
}

fn ensure(condition: bool, record: RecordId) -> Result<(), StoreError> {
    if condition { Ok(()) } else { Err(StoreError::damaged(record, DamageKind::Contradicts)) }
}

const fn absent(record: RecordId) -> StoreError {
    StoreError::damaged(record, DamageKind::Absent)
}

const STEPS_PER_REPORT: u64 = 4096;
