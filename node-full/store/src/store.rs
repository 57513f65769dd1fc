//! Opening a store, committing blocks and taking views.

use crate::{
    block::{NewBlock, UndecidedProposal},
    block_writer::BlockWriter,
    check::{CheckProgress, CheckReport, SECTIONS, SectionChecker},
    disk::{Disk, FileDisk, sync_folder_of},
    error::{DamageKind, HeaderRef, StoreError, StoreVersion},
    record::RecordId,
    remote::RemoteSources,
    rows::{self, RowWrite},
    sealed::{DamageTracker, EncryptedDisk, FileHeader, StoreKey},
    source::{RowCopySource, RowVisitor},
    tables::{self, BytesTable},
    tip::{check_newest, check_tip},
    tree::{self, NodeCache, StagedChanges},
    view::StoreView,
};
use medproof_core::{header::Height, log::LeafIndex, state::Path as LeafPath};
use redb::{Database, WriteTransaction};
use std::{
    collections::BTreeMap,
    fmt, fs,
    path::Path,
    sync::{Arc, PoisonError, RwLock},
};

/// The store file format version that this build writes.
pub const STORE_VERSION: StoreVersion = StoreVersion(2);

/// Leaf changes: the new value by path, `None` to remove the leaf.
pub type LeafChanges = BTreeMap<LeafPath, Option<Vec<u8>>>;

/// A callback that produces rows by passing each one to a visitor.
pub(crate) type RowProducer<'a> = dyn FnMut(&mut RowVisitor<'_>) -> Result<(), StoreError> + 'a;

/// Options for opening a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "constructed by the caller")]
pub struct StoreOptions {
    /// Maximum size of the page cache, in bytes.
    pub cache_bytes: usize,
    /// The newest header recorded outside the store, used to detect rollbacks.
    pub newest: Option<HeaderRef>,
}

impl Default for StoreOptions {
    fn default() -> Self {
        Self { cache_bytes: 128 << 20, newest: None }
    }
}

/// An encrypted file holding all of a node's data, updated in one transaction per block.
pub struct Store {
    db: Database,
    health: Arc<DamageTracker>,
    cache: Arc<NodeCache>,
    disk: Arc<dyn Disk>,
    remote: RemoteSources,
    current: RwLock<StoreView>,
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
        let store = Self::create_on(Arc::new(FileDisk::create(&unfinished)?), key, options)?;
        fs::rename(&unfinished, path)?;
        sync_folder_of(path)?;
        Ok(store)
    }

    /// Opens a store and checks its newest block.
    pub fn open(path: &Path, key: &StoreKey, options: &StoreOptions) -> Result<Self, StoreError> {
        Self::open_on(Arc::new(FileDisk::open(path)?), key, options)
    }

    /// Like [`create`](Self::create), but on any empty disk.
    pub fn create_on(disk: Arc<dyn Disk>, key: &StoreKey, options: &StoreOptions) -> Result<Self, StoreError> {
        let header = FileHeader::generate(STORE_VERSION, key)?;
        let sealed = EncryptedDisk::create(Arc::clone(&disk), &header, key)?;
        let store = Self::start(disk, sealed, options)?;
        store.write(|txn| {
            for table in tables::BUILT_IN {
                txn.open_table(table).map_err(|e| store.health.to_error(e, RecordId::Engine))?;
            }
            txn.open_table(tables::LEAF).map_err(|e| store.health.to_error(e, RecordId::Engine))?;
            Ok(())
        })?;
        store.load()
    }

    /// Like [`open`](Self::open), but on any disk.
    pub fn open_on(disk: Arc<dyn Disk>, key: &StoreKey, options: &StoreOptions) -> Result<Self, StoreError> {
        let store = Self::open_unchecked(disk, key, options)?;
        let view = store.view();
        check_tip(&view)?;
        check_newest(&view, options.newest)?;
        Ok(store)
    }

    pub(crate) fn open_unchecked(
        disk: Arc<dyn Disk>,
        key: &StoreKey,
        options: &StoreOptions,
    ) -> Result<Self, StoreError> {
        let header = FileHeader::read(&*disk)?;
        let (found, known) = (header.version, STORE_VERSION);
        if found > known {
            return Err(StoreError::NewerVersion { found, known });
        }
        if found < known {
            return Err(StoreError::OlderVersion { found, known });
        }
        let sealed = EncryptedDisk::open(Arc::clone(&disk), &header, key)?;
        Self::start(disk, sealed, options)?.load()
    }

    /// Makes the store use `remote` for data that is not in its file.
    pub fn with_remote(mut self, remote: RemoteSources) -> Result<Self, StoreError> {
        self.remote = remote;
        self.refresh()?;
        Ok(self)
    }

    /// Returns a snapshot of the current state.
    pub fn view(&self) -> StoreView {
        self.current.read().unwrap_or_else(PoisonError::into_inner).clone()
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
        let view = self.view();
        let checked = block.check(&view)?;
        self.write(|txn| BlockWriter { txn, health: &self.health, block, checked: &checked }.write(view.log_size()))?;
        self.refresh()
    }

    /// Durably writes rows that are not part of a block.
    pub fn put_rows(&self, rows: &[RowWrite]) -> Result<StoreView, StoreError> {
        self.write(|txn| rows::write(txn, rows, &self.health))?;
        self.refresh()
    }

    /// Clears the application-defined tables listed in `emptied` and writes `rows`, in one durable transaction.
    pub fn replace_rows(&self, emptied: &[&str], rows: &[RowWrite]) -> Result<StoreView, StoreError> {
        self.write(|txn| {
            for table in emptied {
                txn.delete_table(BytesTable::new(&tables::row_table(table)))
                    .map_err(|e| self.health.to_error(e, RecordId::Engine))?;
            }
            rows::write(txn, rows, &self.health)
        })?;
        self.refresh()
    }

    /// Deletes the local copies of `events`, which are now held on a remote server, and records that any event with an
    /// index below `end` might be remote. The events' log entries are kept.
    pub fn move_events(&self, events: &[LeafIndex], end: LeafIndex) -> Result<StoreView, StoreError> {
        let to_error = |e: redb::Error| self.health.to_error(e, RecordId::Event(end));
        let end = end.max(self.view().moved_before());
        self.write(|txn| {
            let mut table = txn.open_table(tables::EVENT).map_err(|e| to_error(e.into()))?;
            for index in events.iter().filter(|index| **index < end) {
                table.remove(&index.0.to_be_bytes()[..]).map_err(|e| to_error(e.into()))?;
            }
            let mut meta = txn.open_table(tables::META).map_err(|e| to_error(e.into()))?;
            meta.insert(tables::META_MOVED, &end.0.to_be_bytes()[..]).map(drop).map_err(|e| to_error(e.into()))
        })?;
        self.refresh()
    }

    /// Durably stores a block proposal that consensus has not decided yet, alongside any others for the same height and
    /// round. The proposal is removed when a block at that height is committed.
    pub fn put_undecided(&self, height: Height, proposal: &UndecidedProposal) -> Result<(), StoreError> {
        let to_error = |e: redb::Error| self.health.to_error(e, RecordId::Undecided(height));
        self.write(|txn| {
            let mut table = txn.open_table(tables::UNDECIDED).map_err(|e| to_error(e.into()))?;
            let key = tables::undecided_key(height.0, proposal.round, &proposal.header_hash);
            table.insert(&key[..], &proposal.bytes[..]).map_err(|e| to_error(e.into()))?;
            Ok(())
        })?;
        self.refresh().map(drop)
    }

    /// Returns the file size in bytes.
    pub fn file_bytes(&self) -> Result<u64, StoreError> {
        Ok(self.disk.len_bytes()?)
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
    pub(crate) fn copy_table(
        &self,
        source: RowCopySource<'_>,
        table: &str,
        step: &mut dyn FnMut(),
    ) -> Result<(), StoreError> {
        let mut copy = |put: &mut RowVisitor<'_>| {
            source.each_row(table, &mut |key, value| {
                step();
                put(key, value)
            })
        };
        self.fill_table(table, &mut copy)
    }

    /// Like [`Self::fill`], but takes the table's name in the storage engine and also supports the leaf table.
    pub(crate) fn fill_table(&self, table: &str, rows: &mut RowProducer<'_>) -> Result<(), StoreError> {
        if table == tables::LEAF_NAME { self.fill_leaves(rows) } else { self.fill(BytesTable::new(table), rows) }
    }

    /// Inserts all rows produced by `rows` into a table, in one transaction.
    pub(crate) fn fill(&self, table: BytesTable<'_>, rows: &mut RowProducer<'_>) -> Result<(), StoreError> {
        self.write(|txn| {
            let mut open = txn.open_table(table).map_err(|e| self.health.to_error(e, RecordId::Engine))?;
            rows(&mut |key, value| {
                open.insert(key, value).map(drop).map_err(|e| self.health.to_error(e, RecordId::Engine))
            })
        })
    }

    fn fill_leaves(&self, rows: &mut RowProducer<'_>) -> Result<(), StoreError> {
        self.write(|txn| {
            let mut open = txn.open_table(tables::LEAF).map_err(|e| self.health.to_error(e, RecordId::Engine))?;
            rows(&mut |path, value| {
                let path: &[u8; 32] =
                    path.try_into().map_err(|_| StoreError::damaged(RecordId::Engine, DamageKind::Malformed))?;
                open.insert(path, value).map(drop).map_err(|e| self.health.to_error(e, RecordId::Engine))
            })
        })
    }

    /// Opens the engine on an encrypted disk without checking the store version.
    pub(crate) fn open_engine(
        disk: Arc<dyn Disk>,
        key: &StoreKey,
        options: &StoreOptions,
    ) -> Result<(Database, Arc<DamageTracker>), StoreError> {
        let sealed = EncryptedDisk::open(Arc::clone(&disk), &FileHeader::read(&*disk)?, key)?;
        let started = Self::start(disk, sealed, options)?;
        Ok((started.db, started.health))
    }

    fn start(
        disk: Arc<dyn Disk>,
        sealed: EncryptedDisk,
        options: &StoreOptions,
    ) -> Result<PartlyOpenedStore, StoreError> {
        let health = sealed.health();
        let db = Database::builder().set_cache_size(options.cache_bytes).create_with_backend(sealed);
        let db = db.map_err(|e| health.to_error(e, RecordId::Engine))?;
        Ok(PartlyOpenedStore { db, health, disk })
    }

    fn write(&self, fill: impl FnOnce(&WriteTransaction) -> Result<(), StoreError>) -> Result<(), StoreError> {
        write(&self.db, &self.health, fill)
    }

    /// Updates the current view to include the latest writes.
    pub(crate) fn refresh(&self) -> Result<StoreView, StoreError> {
        let mut current = self.current.write().unwrap_or_else(PoisonError::into_inner);
        *current = StoreView::open(&self.db, &self.health, &self.cache, &self.remote)?;
        Ok(current.clone())
    }
}

impl fmt::Debug for Store {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Store").field("disk", &self.disk).finish_non_exhaustive()
    }
}

/// A store whose engine is open but whose tables have not been read yet.
struct PartlyOpenedStore {
    db: Database,
    health: Arc<DamageTracker>,
    disk: Arc<dyn Disk>,
}

impl PartlyOpenedStore {
    fn write(&self, fill: impl FnOnce(&WriteTransaction) -> Result<(), StoreError>) -> Result<(), StoreError> {
        write(&self.db, &self.health, fill)
    }

    fn load(self) -> Result<Store, StoreError> {
        let (cache, remote) = (Arc::default(), RemoteSources::default());
        let current = RwLock::new(StoreView::open(&self.db, &self.health, &cache, &remote)?);
        Ok(Store { db: self.db, health: self.health, cache, disk: self.disk, remote, current })
    }
}

/// Runs `fill` in one atomic, durable transaction.
fn write(
    db: &Database,
    health: &DamageTracker,
    fill: impl FnOnce(&WriteTransaction) -> Result<(), StoreError>,
) -> Result<(), StoreError> {
    let mut txn = db.begin_write().map_err(|e| health.to_error(e, RecordId::Engine))?;
    txn.set_quick_repair(true);
    fill(&txn)?;
    txn.commit().map_err(|e| health.to_error(e, RecordId::Engine))
}
