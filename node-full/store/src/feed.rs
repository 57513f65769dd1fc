//! The change feed: a copy of every write, kept until a backup has taken it.
//!
//! A change is stored in the same atomic write as the rows that it describes, so the feed survives crashes and includes
//! the writes of every program that opens the store. Applying the changes to a backup, in order, gives the same store.
//!
//! ```text
//! table feed:  number u64 → batch, or nothing for a gap
//!              "state"    → term ‖ next ‖ first ‖ complete from ‖ pending bytes ‖ is recording, each u64
//! ```
//!
//! A gap replaces a write that was not recorded: an import, a cleared table, or a write beyond the size limits. Only a
//! later full backup gets past it.

use crate::{
    batch::Batch,
    error::{DamageKind, StoreError},
    layers::Value,
    record::RecordId,
    store::Store,
    tables::FEED,
    view::StoreView,
    writer::write_batch,
};
use serde::{Deserialize, Serialize};

/// The position of a change in the feed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
#[expect(clippy::exhaustive_structs, reason = "a plain pair")]
pub struct FeedPosition {
    /// The writer's term. It increases whenever another store takes the feed over.
    pub term: u64,
    /// The number of the change within its term, from 0.
    pub number: u64,
}

/// The state of a store's feed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FeedState {
    /// The position of the next change.
    pub next: FeedPosition,
    /// The number of the oldest change that is not discarded.
    pub first: u64,
    /// The number after this term's last gap, or 0 if it has none.
    pub complete_from: u64,
    /// True if the store records its own writes; false if it applies another store's.
    pub is_recording: bool,
    pending_bytes: u64,
}

/// A condition that a write must meet before it is acknowledged, such as having reached a backup.
pub trait WriteBarrier: Send + Sync {
    /// Fails if no more writes may start.
    fn check(&self) -> Result<(), StoreError>;

    /// Waits until the writes in `view` may be acknowledged. After an error, [`Self::check`] must fail too.
    fn wait(&self, view: &StoreView) -> Result<(), StoreError>;
}

impl StoreView {
    /// Returns the state of the feed, if the store has one.
    pub fn feed(&self) -> Result<Option<FeedState>, StoreError> {
        let bytes = self.layers().get(FEED, STATE_KEY, || RecordId::Engine)?;
        bytes.map(|bytes| FeedState::from_bytes(&bytes).ok_or(MALFORMED)).transpose()
    }

    /// Returns the changes from number `from` on, and stops once they reach `max_bytes`. An empty change is a gap.
    pub fn changes(&self, from: u64, max_bytes: usize) -> Result<Vec<Vec<u8>>, StoreError> {
        let (mut changes, mut len_bytes) = (Vec::new(), 0);
        for number in from..self.feed()?.map_or(0, |state| state.next.number) {
            if len_bytes >= max_bytes {
                break;
            }
            let change = self.change(number)?;
            len_bytes += size_of::<u32>() + change.len();
            changes.push(change.to_vec());
        }
        Ok(changes)
    }

    fn change(&self, number: u64) -> Result<Value<'_>, StoreError> {
        let change = self.layers().get(FEED, &number.to_be_bytes(), || RecordId::Engine)?;
        change.ok_or(StoreError::damaged(RecordId::Engine, DamageKind::Absent))
    }
}

impl Store {
    /// Starts recording all writes as the changes of `term`, in place of any earlier feed.
    pub fn start_feed(&self, term: u64) -> Result<(), StoreError> {
        let state = FeedState { next: FeedPosition { term, number: 0 }, is_recording: true, ..FeedState::default() };
        self.replace_feed(&state.to_batch()?)
    }

    /// Stops recording, and removes the feed.
    pub fn stop_feed(&self) -> Result<(), StoreError> {
        self.replace_feed(&Batch::default())
    }

    /// Adds a gap to the feed.
    pub fn add_feed_gap(&self) -> Result<(), StoreError> {
        self.writer().write_to_file(|_| Ok(()))
    }

    /// Lets later writes remove the changes below number `end`.
    pub fn discard_changes(&self, end: u64) {
        self.writer().discard_end = end;
    }

    /// Applies another store's changes atomically, and saves `next` as the position after them. Refuses a gap.
    pub fn apply_changes(&self, changes: &[Vec<u8>], next: FeedPosition) -> Result<(), StoreError> {
        let mut batch = FeedState { next, first: next.number, ..FeedState::default() }.to_batch()?;
        for change in changes {
            batch.append(&Batch::from_bytes(change).filter(|batch| !batch.is_empty()).ok_or(MALFORMED)?);
        }
        self.writer().write_unrecorded(&batch)
    }

    fn replace_feed(&self, batch: &Batch) -> Result<(), StoreError> {
        let mut writer = self.writer();
        writer.discard_end = 0;
        writer.write_to_file_unrecorded(|file| file.delete_table(FEED).and_then(|()| write_batch(file, batch)))
    }
}

/// Returns the rows that record `batch`, or a gap for `None`, and that remove changes below `discard_end`. Returns no rows
/// unless the store is recording.
pub(crate) fn record(view: &StoreView, batch: Option<&Batch>, discard_end: u64) -> Result<Batch, StoreError> {
    let Some(mut state) = view.feed()?.filter(|state| state.is_recording) else { return Ok(Batch::default()) };
    let mut rows = Vec::new();
    while state.first < discard_end.min(state.next.number) && rows.len() < MAX_DISCARDS_PER_WRITE {
        state.pending_bytes = state.pending_bytes.saturating_sub(view.change(state.first)?.len() as u64);
        rows.push((state.first.to_be_bytes(), None));
        state.first += 1;
    }
    let fits = |batch: &&Batch| batch.len_bytes() <= MAX_CHANGE_BYTES && state.pending_bytes < MAX_PENDING_BYTES;
    let change = batch.filter(fits).map_or_else(Vec::new, Batch::to_bytes);
    rows.push((state.next.number.to_be_bytes(), Some(&change)));
    state.next.number += 1;
    state.pending_bytes += change.len() as u64;
    if change.is_empty() {
        state.complete_from = state.next.number;
    }
    let mut recorded = state.to_batch()?;
    recorded.add(FEED, rows)?;
    Ok(recorded)
}

impl FeedState {
    fn to_batch(self) -> Result<Batch, StoreError> {
        let Self { next, first, complete_from, pending_bytes, is_recording } = self;
        let fields = [next.term, next.number, first, complete_from, pending_bytes, is_recording.into()];
        let mut batch = Batch::default();
        batch.put(FEED, STATE_KEY, fields.map(u64::to_be_bytes).as_flattened())?;
        Ok(batch)
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (fields, []) = bytes.as_chunks() else { return None };
        let [term, number, first, complete_from, pending_bytes, recording] =
            <[[u8; 8]; 6]>::try_from(fields).ok()?.map(u64::from_be_bytes);
        let next = FeedPosition { term, number };
        Some(Self { next, first, complete_from, pending_bytes, is_recording: recording == 1 })
    }
}

const STATE_KEY: &[u8] = b"state";

const MALFORMED: StoreError = StoreError::damaged(RecordId::Engine, DamageKind::Malformed);

const MAX_CHANGE_BYTES: usize = 128 << 20;

/// Maximum size of the changes that wait for the backup, so that its outage cannot fill the disk.
const MAX_PENDING_BYTES: u64 = 1 << 30;

const MAX_DISCARDS_PER_WRITE: usize = 10_000;
