//! Opening a store, committing blocks and taking views.

use crate::{
    batch::Batch,
    block::{Lineage, NewBlock, UndecidedProposal},
    block_writer::BlockWriter,
    check::{CheckProgress, CheckReport, SECTIONS, SectionChecker},
    disk::{Disk, FileDisk, sync_folder_of},
    engine::Engine,
    error::{DamageKind, HeaderRef, StoreError, StoreVersion},
    feed::WriteBarrier,
    layers::{Layers, RowVisitor},
    memtable::Memtable,
    published::PublishedState,
    record::RecordId,
    remote::RemoteSources,
    rows::{self, RowWrite},
    sealed::{FileHeader, StoreKey},
    sizes::{self, TableSize},
    tables,
    tip::{check_newest, check_tip},
    tree::{self, StagedChanges},
    view::StoreView,
    wal::{FileWalFolder, Wal, WalFolder, WalState},
    write_queue::WriteQueue,
    writer::{Writer, write_batch},
};
use medproof_core::{header::Height, log::LeafIndex, state::Path as LeafPath};
use std::{
    collections::BTreeMap,
    fmt, fs,
    path::Path,
    sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError, atomic::Ordering},
};

/// The store file format version that this build writes.
pub const STORE_VERSION: StoreVersion = StoreVersion(2);

/// The version of a store file while it has a write-ahead log. The file's layout is that of [`STORE_VERSION`].
pub(crate) const WAL_VERSION: StoreVersion = StoreVersion(3);

/// Leaf changes: the new value by path, `None` to remove the leaf.
pub type LeafChanges = BTreeMap<LeafPath, Option<Vec<u8>>>;

/// A callback that produces rows by passing each one to a visitor.
pub(crate) type RowProducer<'a> = dyn FnMut(&mut RowVisitor<'_>) -> Result<(), StoreError> + 'a;

/// Options for opening a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "constructed by the caller")]
pub struct StoreOptions {
    /// Maximum size of the page cache, in bytes. Changes that wait to be flushed use up to half as much again.
    pub cache_bytes: usize,
    /// The newest header recorded outside the store, used to detect rollbacks.
    pub newest: Option<HeaderRef>,
}

impl Default for StoreOptions {
    fn default() -> Self {
        Self { cache_bytes: 128 << 20, newest: None }
    }
}

/// An encrypted file holding all of a node's data. Each write is atomic and durable.
pub struct Store {
    queue: WriteQueue,
    shared: Arc<PublishedState>,
    /// Held from validating a block until it is written.
    committing: Mutex<()>,
    barrier: OnceLock<Arc<dyn WriteBarrier>>,
}

impl Store {
    /// Creates an empty store.
    ///
    /// The file appears at `path` only once it is fully initialized.
    pub fn create(path: &Path, key: &StoreKey, options: &StoreOptions) -> Result<Self, StoreError> {
        if path.try_exists()? {
            return Err(StoreError::Exists);
        }
        let unfinished = path.with_extension("unfinished");
        fs::remove_file(&unfinished).or_else(|error| match error.kind() {
            std::io::ErrorKind::NotFound => Ok(()),
            _ => Err(error),
        })?;
        let disk = Arc::new(FileDisk::create(&unfinished)?);
        let store = Self::create_with(disk, Some(FileWalFolder::of(&unfinished)?), key, options)?;
        fs::rename(&unfinished, path)?;
        sync_folder_of(path)?;
        Ok(store)
    }

    /// Opens a store and checks its newest block. After a crash, it first replays the write-ahead log.
    pub fn open(path: &Path, key: &StoreKey, options: &StoreOptions) -> Result<Self, StoreError> {
        Self::open_with(Arc::new(FileDisk::open(path)?), Some(FileWalFolder::of(path)?), key, options)
    }

    /// Like [`create`](Self::create), but on any empty disk and without a write-ahead log.
    pub fn create_on(disk: Arc<dyn Disk>, key: &StoreKey, options: &StoreOptions) -> Result<Self, StoreError> {
        Self::create_with(disk, None, key, options)
    }

    /// Like [`open`](Self::open), but on any disk and without a write-ahead log.
    pub fn open_on(disk: Arc<dyn Disk>, key: &StoreKey, options: &StoreOptions) -> Result<Self, StoreError> {
        Self::open_with(disk, None, key, options)
    }

    /// Like [`open`](Self::open), but on any disk and with the write-ahead log in `folder`.
    pub fn open_with(
        disk: Arc<dyn Disk>,
        folder: Option<Arc<dyn WalFolder>>,
        key: &StoreKey,
        options: &StoreOptions,
    ) -> Result<Self, StoreError> {
        let (shared, wal) = load(disk, folder.as_deref(), key, options)?;
        check_tip(&shared.view())?;
        check_newest(&shared.view(), options.newest)?;
        let store = Self::start(shared, folder, options);
        wal.map_or(Ok(()), |wal| store.queue.writer().finish_recovery(wal))?;
        Ok(store)
    }

    fn create_with(
        disk: Arc<dyn Disk>,
        folder: Option<Arc<dyn WalFolder>>,
        key: &StoreKey,
        options: &StoreOptions,
    ) -> Result<Self, StoreError> {
        let engine = Engine::create(disk, &FileHeader::generate(STORE_VERSION, key)?, key, options.cache_bytes)?;
        engine.write(|writer| tables::BUILT_IN.iter().try_for_each(|table| writer.write_sorted(table, &[])))?;
        let layers = Layers::of_file(engine.snapshot()?);
        Ok(Self::start(PublishedState::new(engine, layers)?, folder, options))
    }

    fn start(shared: PublishedState, folder: Option<Arc<dyn WalFolder>>, options: &StoreOptions) -> Self {
        let shared = Arc::new(shared);
        let queue = WriteQueue::new(Writer::new(Arc::clone(&shared), folder, options.cache_bytes));
        Self { queue, shared, committing: Mutex::default(), barrier: OnceLock::new() }
    }

    /// Makes the store use `remote` for data that is not in its file.
    pub fn with_remote(self, remote: RemoteSources) -> Result<Self, StoreError> {
        self.shared.publish(|_, current| *current = remote)?;
        Ok(self)
    }

    /// Makes writes of blocks and rows wait for `barrier` before they return. Only the first barrier counts.
    pub fn set_barrier(&self, barrier: Arc<dyn WriteBarrier>) {
        self.barrier.get_or_init(|| barrier);
    }

    /// Returns true if a barrier is set.
    pub fn has_barrier(&self) -> bool {
        self.barrier.get().is_some()
    }

    /// Returns a snapshot of the current state.
    pub fn view(&self) -> StoreView {
        self.shared.view()
    }

    /// Computes the state that results from applying `changes` to `view`, without writing it.
    pub fn stage(&self, view: &StoreView, changes: &LeafChanges) -> Result<StagedChanges, StoreError> {
        tree::stage(view, changes)
    }

    /// Like [`stage`](Self::stage), but applies the changes on top of uncommitted blocks. `below` lists those blocks,
    /// oldest first.
    pub fn stage_on(
        &self,
        view: &StoreView,
        below: &[&StagedChanges],
        changes: &LeafChanges,
    ) -> Result<StagedChanges, StoreError> {
        tree::stage_on(view, below, changes)
    }

    /// Validates a block against its header and writes it atomically and durably.
    pub fn commit(&self, block: &NewBlock) -> Result<StoreView, StoreError> {
        self.commit_as(block, Lineage::SameChain)
    }

    /// Like [`commit`](Self::commit), but for the first block of a successor chain. Its own `next_set` certifies it, and
    /// its time may be before its parent's. The caller must have its own reason to trust the block.
    pub fn commit_successor(&self, block: &NewBlock) -> Result<StoreView, StoreError> {
        self.commit_as(block, Lineage::Successor)
    }

    fn commit_as(&self, block: &NewBlock, lineage: Lineage) -> Result<StoreView, StoreError> {
        let _committing = self.committing.lock().unwrap_or_else(PoisonError::into_inner);
        // The view is dropped before the write, so that it does not keep flushed memory and replaced pages alive.
        let batch = {
            let view = &self.view();
            BlockWriter { view, block, checked: &block.check(view, lineage)? }.batch()?
        };
        self.write(batch)
    }

    /// Durably writes rows that are not part of a block. Concurrent writes share one sync.
    pub fn put_rows(&self, rows: &[RowWrite]) -> Result<StoreView, StoreError> {
        let mut batch = Batch::default();
        rows::add(&mut batch, rows)?;
        self.write(batch)
    }

    /// Clears the application-defined tables listed in `emptied` and writes `rows`, in one durable transaction. It starts
    /// with a [checkpoint](Self::checkpoint).
    pub fn replace_rows(&self, emptied: &[&str], rows: &[RowWrite]) -> Result<StoreView, StoreError> {
        let mut batch = Batch::default();
        rows::add(&mut batch, rows)?;
        self.queue.writer().write_to_file(|writer| {
            emptied.iter().try_for_each(|table| writer.delete_table(&tables::row_table(table)))?;
            write_batch(writer, &batch)
        })?;
        Ok(self.view())
    }

    /// Deletes the local copies of `events`, which are now held on a remote server, and records that any event with an
    /// index below `end` might be remote. The events' log entries are kept.
    pub fn move_events(&self, events: &[LeafIndex], end: LeafIndex) -> Result<StoreView, StoreError> {
        let (mut batch, end) = (Batch::default(), end.max(self.view().moved_before()));
        let moved = events.iter().filter(|index| **index < end);
        batch.add(tables::EVENT, moved.map(|index| (index.0.to_be_bytes(), None::<&[u8]>)))?;
        batch.put(tables::META, tables::META_MOVED, &end.0.to_be_bytes())?;
        self.write(batch)
    }

    /// Durably stores a block proposal that consensus has not decided yet, alongside any others for the same height and
    /// round. The proposal is removed when a block at that height is committed.
    pub fn put_undecided(&self, height: Height, proposal: &UndecidedProposal) -> Result<(), StoreError> {
        let (mut batch, key) =
            (Batch::default(), tables::undecided_key(height.0, proposal.round, &proposal.header_hash));
        batch.put(tables::UNDECIDED, &key, &proposal.bytes)?;
        self.queue.write(batch)
    }

    /// Flushes all changes to the store file and removes the write-ahead log, so that the file is complete by itself until
    /// the next write. Dropping the store does the same, but cannot report an error.
    pub fn checkpoint(&self) -> Result<(), StoreError> {
        self.queue.writer().checkpoint()
    }

    /// Returns the error that stopped the store, if any. Does not wait for a write in progress.
    pub fn failure(&self) -> Option<&StoreError> {
        self.shared.engine.health.failure()
    }

    /// Returns the size of the store file in bytes, without the write-ahead log.
    pub fn file_bytes(&self) -> Result<u64, StoreError> {
        Ok(self.shared.engine.disk.len_bytes()?)
    }

    /// Measures each table in the store file. This reads the whole file.
    pub fn table_sizes(&self) -> Result<Vec<TableSize>, StoreError> {
        sizes::measure(&self.view().layers().file)
    }

    /// Returns the number of rows that have been looked up or scanned since the store was opened.
    pub fn rows_read(&self) -> u64 {
        self.shared.engine.rows_read.load(Ordering::Relaxed)
    }

    /// Recomputes everything in the store and reports any inconsistencies.
    pub fn check(&self, progress: &mut dyn FnMut(CheckProgress)) -> CheckReport {
        let mut report = CheckReport::default();
        let view = self.view();
        for section in SECTIONS {
            report.record(SectionChecker::run(&view, section, progress));
        }
        report
    }

    /// Copies a table from another store. `table` is its name in the storage engine, including any `row.` prefix.
    pub(crate) fn copy_table(&self, source: &Layers, table: &str, step: &mut dyn FnMut()) -> Result<(), StoreError> {
        self.fill(table, &mut |put| {
            source.each_row(table, &mut |key, value| {
                step();
                put(key, value)
            })
        })
    }

    /// Inserts all rows produced by `rows` into a table of the store file, in one transaction.
    pub(crate) fn fill(&self, table: &str, rows: &mut RowProducer<'_>) -> Result<(), StoreError> {
        let mut writer = self.queue.writer();
        writer.write_to_file(|writer| writer.write_table(table, |sink| rows(&mut |key, value| sink(key, Some(value)))))
    }

    pub(crate) fn writer(&self) -> MutexGuard<'_, Writer> {
        self.queue.writer()
    }

    fn write(&self, batch: Batch) -> Result<StoreView, StoreError> {
        let barrier = self.barrier.get();
        barrier.map_or(Ok(()), |barrier| barrier.check())?;
        self.queue.write(batch)?;
        let view = self.view();
        barrier.map_or(Ok(()), |barrier| barrier.wait(&view))?;
        Ok(view)
    }
}

impl fmt::Debug for Store {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Store").field("disk", &self.shared.engine.disk).finish_non_exhaustive()
    }
}

/// Opens a store file and replays its write-ahead log into memory, if it has one. Does not check the contents.
pub(crate) fn load(
    disk: Arc<dyn Disk>,
    folder: Option<&dyn WalFolder>,
    key: &StoreKey,
    options: &StoreOptions,
) -> Result<(PublishedState, Option<Wal>), StoreError> {
    let (found, known) = (FileHeader::read(&*disk)?.version, STORE_VERSION);
    if found > WAL_VERSION {
        return Err(StoreError::NewerVersion { found, known });
    }
    if found < known {
        return Err(StoreError::OlderVersion { found, known });
    }
    let engine = Engine::open(disk, key, options.cache_bytes)?;
    let (file, mut active, mut wal) = (Layers::of_file(engine.snapshot()?), Memtable::default(), None);
    if found == WAL_VERSION {
        let located = folder.zip(WalState::read(&file)?);
        let (folder, state) = located.ok_or(StoreError::damaged(RecordId::Wal, DamageKind::Absent))?;
        wal = Some(Wal::replay(folder, Arc::clone(&engine.disk), state, &mut |batch| {
            active.apply(batch, &|table, key| file.is_stored(table, key))
        })?);
    }
    Ok((PublishedState::new(engine, Layers { active: Arc::new(active), ..file })?, wal))
}
