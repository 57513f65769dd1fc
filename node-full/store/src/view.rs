//! Read-only snapshots of the store.

use crate::{
    block::UndecidedProposal,
    error::{DamageKind, HeaderRef, StoreError},
    layers::{Layers, Scan, Value},
    log::{LogTail, TILE_WIDTH, decode_tile, entries_of, merkle_root, put_entry},
    record::RecordId,
    remote::{RemoteRowReader, RemoteSources},
    revision::TableRevision,
    rows::{KeyValue, RowRange},
    tables::{self, tile_key},
    tree::{
        self, HashedBucket, HashedNode, LeafRow, NodeKey, StateTreeReader, StoredSubtree, SubtreeSummary, TreeCache,
        TreeNode,
    },
};
use medproof_core::{
    certificate::Certificate,
    encoding::{Message, WireFormat},
    event::Event,
    handover::ValidatorSetChange,
    hash::Digest,
    header::{Header, Height},
    log::{self, LeafIndex, LogHash, LogNodeSource, LogProof, TreeSize},
    state::{self, BucketProof, NodeHash, Path, Prefix, StateProof},
    validators::ValidatorSet,
};
use std::{ops::Bound, sync::Arc};

/// An immutable snapshot of the store. It is cheap to clone and can be shared between threads.
#[derive(Clone)]
pub struct StoreView(Arc<Snapshot>);

struct Snapshot {
    layers: Layers,
    cache: Arc<TreeCache>,
    remote: RemoteSources,
    moved_before: LeafIndex,
    root: SubtreeSummary,
    tip: Option<Header>,
}

/// An event and its position in its block.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "plain data")]
pub struct EventWithPosition {
    /// The block's height.
    pub height: Height,
    /// The event's zero-based index in the block.
    pub place: u32,
    /// The event's bytes.
    pub event: Vec<u8>,
}

/// Record counts of a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RecordCounts {
    /// Number of blocks, including the genesis block.
    pub blocks: u64,
    /// Number of log entries.
    pub entries: u64,
    /// Number of leaves in the state tree.
    pub leaves: u64,
    /// Number of node rows in the state tree.
    pub nodes: u64,
    /// Number of undecided proposals.
    pub undecided: u64,
}

impl StoreView {
    pub(crate) fn open(layers: Layers, cache: Arc<TreeCache>, remote: RemoteSources) -> Result<Self, StoreError> {
        let meta = |key| layers.get(tables::META, key, || RecordId::Meta);
        let root = match meta(tables::META_ROOT)? {
            Some(root) => SubtreeSummary::from_bytes(&root).ok_or(malformed(RecordId::Meta))?,
            None => SubtreeSummary::EMPTY,
        };
        let moved = meta(tables::META_MOVED)?.map_or(Some(0), |moved| decode_u64(&moved));
        let moved_before = LeafIndex(moved.ok_or(malformed(RecordId::Meta))?);
        let tip = last_header(&layers)?;
        Ok(Self(Arc::new(Snapshot { layers, cache, remote, moved_before, root, tip })))
    }

    /// Returns a view with changed layers or remote sources.
    pub(crate) fn changed(&self, change: impl FnOnce(&mut Layers, &mut RemoteSources)) -> Result<Self, StoreError> {
        let (mut layers, mut remote) = (self.0.layers.clone(), self.0.remote.clone());
        change(&mut layers, &mut remote);
        Self::open(layers, Arc::clone(&self.0.cache), remote)
    }

    /// Returns the newest header, or `None` before the first block.
    pub fn tip(&self) -> Option<&Header> {
        self.0.tip.as_ref()
    }

    /// Returns the height and hash of the newest header.
    pub fn mark(&self) -> Option<HeaderRef> {
        self.tip().map(|tip| HeaderRef { height: tip.height(), hash: tip.hash() })
    }

    /// Returns the header at `height`.
    pub fn header(&self, height: Height) -> Result<Option<Header>, StoreError> {
        let record = || RecordId::Header(height);
        let bytes = self.layers().get(tables::HEADER, &height.0.to_be_bytes(), record)?;
        bytes.map(|bytes| Header::from_bytes(&bytes).map_err(|_| malformed(record()))).transpose()
    }

    /// Returns the certificate at `height`. Height 0 has none.
    pub fn certificate(&self, height: Height) -> Result<Option<Certificate>, StoreError> {
        self.decoded(tables::CERTIFICATE, &height.0.to_be_bytes(), || RecordId::Certificate(height))
    }

    /// Looks up a validator set by its hash.
    pub fn set(&self, hash: &Digest) -> Result<Option<ValidatorSet>, StoreError> {
        self.decoded(tables::SET, &hash.0, || RecordId::Set(*hash))
    }

    /// Returns up to `limit` validator set changes at or above height `from`, in ascending order.
    pub fn hand_overs(&self, from: Height, limit: usize) -> Result<Vec<ValidatorSetChange>, StoreError> {
        let record = || RecordId::HandOver(from);
        let scan = Scan { bounds: (Bound::Included(&from.0.to_be_bytes()), Bound::Unbounded), reverse: false, limit };
        let heights = self.layers().collect(tables::HANDOVER, scan, record, |key, _| decode_u64(key))?;
        heights.into_iter().map(|height| self.hand_over(Height(height.ok_or(malformed(record()))?))).collect()
    }

    /// Returns the heights at which successor chains start, in ascending order.
    pub fn successors(&self) -> Result<Vec<Height>, StoreError> {
        let decode = |key: &[u8], _: &[u8]| decode_u64(key).map(Height).ok_or(malformed(RecordId::Meta));
        self.layers().collect(tables::SUCCESSOR, Scan::ALL, || RecordId::Meta, decode)?.into_iter().collect()
    }

    fn hand_over(&self, height: Height) -> Result<ValidatorSetChange, StoreError> {
        let header = self.header(height)?.ok_or(absent(RecordId::Header(height)))?;
        let certificate = self.certificate(height)?.ok_or(absent(RecordId::Certificate(height)))?;
        let hash = *header.next_set_hash();
        let new_set = self.set(&hash)?.ok_or(absent(RecordId::Set(hash)))?;
        Ok(ValidatorSetChange { header, certificate, new_set })
    }

    /// Returns the state root.
    pub fn state_root(&self) -> NodeHash {
        self.0.root.hash
    }

    /// Returns the value of a leaf.
    pub fn leaf(&self, path: &Path) -> Result<Option<Vec<u8>>, StoreError> {
        Ok(self.layers().get(tables::LEAF, path.as_bytes(), || RecordId::Leaf(*path))?.map(|value| value.to_vec()))
    }

    /// Returns up to `limit` leaves starting at `from`, in ascending order.
    pub fn leaves_from(&self, from: &Path, limit: usize) -> Result<Vec<(Path, Vec<u8>)>, StoreError> {
        self.scan(from, &Path::new([0xff; 32]), limit)
    }

    /// Builds the minimal proof for `paths`, which can be in any order. Returns `None` if `paths` is empty or exceeds
    /// the limit for one proof.
    ///
    /// Every row in the proof is verified against the root, so the store never returns a proof that a client would reject.
    pub fn prove(&self, paths: &[Path]) -> Result<Option<StateProof>, StoreError> {
        state::prove(StoredSubtree::whole(self), paths)
    }

    /// Builds the minimal proof for `paths` and for all leaves under the prefix `bucket`. Returns `None` if that
    /// exceeds the limits for one proof.
    pub fn prove_bucket(&self, bucket: &Prefix, paths: &[Path]) -> Result<Option<BucketProof>, StoreError> {
        state::prove_bucket(StoredSubtree::whole(self), bucket, paths)
    }

    /// Returns the number of log entries.
    pub fn log_size(&self) -> TreeSize {
        self.tip().and_then(Header::log).map_or(TreeSize(0), |(size, _)| size)
    }

    /// Returns the log's root hash.
    pub fn log_root(&self) -> LogHash {
        self.tip().and_then(Header::log).map_or_else(LogHash::empty_root, |(_, root)| root)
    }

    /// Returns the log's right edge, for appending.
    pub fn log_tail(&self) -> Result<LogTail, StoreError> {
        LogTail::read(self.log_size(), |level, index| self.partial_tile(level, index))
    }

    fn partial_tile(&self, level: u8, index: u64) -> Result<Vec<LogHash>, StoreError> {
        let width = (self.log_size().0 >> (8 * u32::from(level))) % TILE_WIDTH;
        let mut hashes = self.tile_hashes(level, index)?;
        hashes.truncate(usize::try_from(width).unwrap_or(usize::MAX));
        Ok(hashes)
    }

    /// Proves that the entry at `index` is among the first `size` entries. Returns `None` if out of range.
    pub fn inclusion(&self, index: LeafIndex, size: TreeSize) -> Result<Option<LogProof>, StoreError> {
        log::inclusion_proof(self, index, size)
    }

    /// Proves that the first `size1` entries are a prefix of the first `size2`. Returns `None` if out of range.
    pub fn consistency(&self, size1: TreeSize, size2: TreeSize) -> Result<Option<LogProof>, StoreError> {
        log::consistency_proof(self, size1, size2)
    }

    /// Returns the root of the first `size` entries, or `None` if the log is shorter.
    pub fn log_root_at(&self, size: TreeSize) -> Result<Option<LogHash>, StoreError> {
        log::root_at(self, size)
    }

    /// Returns the first `width` (1 to 256) hashes of a tile, or `None` if it has fewer.
    pub fn tile(&self, level: u8, index: u64, width: u16) -> Result<Option<Vec<u8>>, StoreError> {
        let record = || RecordId::Tile { level, index };
        let tile = self.layers().get(tables::TILE, &tile_key(level, index), record)?;
        let part = tile.and_then(|tile| Some(tile.get(..usize::from(width) * 32)?.to_vec()));
        Ok(part.filter(|part| !part.is_empty()))
    }

    /// Returns the first `width` log entries of bundle `index`, each length-prefixed, or `None` if the bundle has
    /// fewer. A bundle holds up to 256 consecutive entries.
    pub fn entry_bundle(&self, index: u64, width: u16) -> Result<Option<Vec<u8>>, StoreError> {
        let Some(bundle) = self.bundle(index)? else { return Ok(None) };
        let entries: Vec<&[u8]> = entries_of(&bundle).take(usize::from(width)).collect();
        if width == 0 || entries.len() < usize::from(width) {
            return Ok(None);
        }
        let mut part = Vec::new();
        entries.iter().for_each(|entry| put_entry(&mut part, entry));
        Ok(Some(part))
    }

    /// Returns the log entry at `index`.
    pub fn entry(&self, index: LeafIndex) -> Result<Option<Vec<u8>>, StoreError> {
        let place = (index.0 % TILE_WIDTH) as usize;
        let bundle = self.bundle(index.0 / TILE_WIDTH)?;
        Ok(bundle.and_then(|bundle| entries_of(&bundle).nth(place).map(<[u8]>::to_vec)))
    }

    /// Returns the stored bundle with this number.
    pub(crate) fn bundle(&self, number: u64) -> Result<Option<Value<'_>>, StoreError> {
        let record = || RecordId::Entry(LeafIndex(number.saturating_mul(TILE_WIDTH)));
        self.layers().get(tables::BUNDLE, &number.to_be_bytes(), record)
    }

    /// Returns the event at a log index.
    pub fn event(&self, index: LeafIndex) -> Result<Option<EventWithPosition>, StoreError> {
        let own = self.own_event(index)?;
        if own.is_none() && index >= self.moved_before() {
            return Ok(None);
        }
        let (first, height) = self.block_of(index)?;
        let place = u32::try_from(index.0 - first).map_err(|_| malformed(RecordId::Start(index)))?;
        let event = own.map_or_else(|| self.moved_event(index, height, place), Ok)?;
        Ok(Some(EventWithPosition { height, place, event }))
    }

    /// Returns an event's bytes if they are in the local file.
    pub fn own_event(&self, index: LeafIndex) -> Result<Option<Vec<u8>>, StoreError> {
        let event = self.layers().get(tables::EVENT, &index.0.to_be_bytes(), || RecordId::Event(index))?;
        Ok(event.map(|event| event.to_vec()))
    }

    /// Returns the log index from which all events are in the local file. Earlier events might have been moved to a
    /// remote server.
    pub fn moved_before(&self) -> LeafIndex {
        self.0.moved_before
    }

    fn moved_event(&self, index: LeafIndex, height: Height, place: u32) -> Result<Vec<u8>, StoreError> {
        let event = self.0.remote.events.as_ref().ok_or(StoreError::Away("objects"))?.event(self, height, place)?;
        self.check_event(index, &event).map(|_| event)
    }

    /// Verifies `event` against the log entry at `index` and returns the entry.
    pub(crate) fn check_event(&self, index: LeafIndex, event: &[u8]) -> Result<Vec<u8>, StoreError> {
        let entry = self.entry(index)?.ok_or(absent(RecordId::Entry(index)))?;
        let found = Event::from_bytes(event).map_err(|_| malformed(RecordId::Event(index)))?.log_entry().to_wire();
        if found == entry {
            Ok(entry)
        } else {
            Err(StoreError::damaged(RecordId::Event(index), DamageKind::Contradicts))
        }
    }

    /// Returns the height of the block that contains an entry, without reading its event.
    pub fn height_of(&self, index: LeafIndex) -> Result<Option<Height>, StoreError> {
        if index.0 >= self.log_size().0 {
            return Ok(None);
        }
        self.block_of(index).map(|(_, height)| Some(height))
    }

    /// Returns the log indexes of a block's events, or `None` if there is no such block.
    pub fn block_entries(&self, height: Height) -> Result<Option<std::ops::Range<u64>>, StoreError> {
        let size = |height| Ok::<_, StoreError>(self.header(height)?.and_then(|header| header.log()));
        let Some((end, _)) = size(height)? else { return Ok(None) };
        let first = match height.0.checked_sub(1) {
            Some(before) => size(Height(before))?.ok_or(absent(RecordId::Header(Height(before))))?.0.0,
            None => 0,
        };
        Ok(Some(first..end.0))
    }

    /// Finds the block that contains an entry and returns its first log index and its height.
    fn block_of(&self, index: LeafIndex) -> Result<(u64, Height), StoreError> {
        let record = || RecordId::Start(index);
        let key = index.0.to_be_bytes();
        let decode = |first: &[u8], height: &[u8]| Some((decode_u64(first)?, Height(decode_u64(height)?)));
        let last = self.layers().collect(tables::START, Scan::last(Bound::Included(&key)), record, decode)?.pop();
        last.ok_or(absent(record()))?.ok_or(malformed(record()))
    }

    /// Returns the undecided proposals at `height`, ordered by round and hash.
    pub fn undecided(&self, height: Height) -> Result<Vec<UndecidedProposal>, StoreError> {
        let (from, to) = (height.0.to_be_bytes(), (height.0 + 1).to_be_bytes());
        let scan = Scan { bounds: (Bound::Included(&from), Bound::Excluded(&to)), ..Scan::ALL };
        let decode = |key: &[u8], value: &[u8]| {
            let (key, hash) = key.split_last_chunk()?;
            let round = u32::from_be_bytes(*key.last_chunk()?);
            Some(UndecidedProposal { round, header_hash: Digest(*hash), bytes: value.to_vec() })
        };
        let found = self.layers().collect(tables::UNDECIDED, scan, || RecordId::Undecided(height), decode)?;
        found.into_iter().collect::<Option<_>>().ok_or(malformed(RecordId::Undecided(height)))
    }

    /// Returns the value stored under `key` in an application-defined table.
    pub fn row(&self, table: &str, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        if let Some(remote) = self.remote_for(table) {
            return Ok(remote
                .under(self, table, key)?
                .into_iter()
                .find(|(found, _)| found == key)
                .map(|(_, value)| value));
        }
        let record = || RecordId::Row { table: table.into(), key: key.to_vec() };
        Ok(self.layers().get(&tables::row_table(table), key, record)?.map(|value| value.to_vec()))
    }

    /// Reads an application-defined table and returns all rows whose keys start with `prefix`, in ascending order.
    pub fn rows_under(&self, table: &str, prefix: &[u8]) -> Result<Vec<KeyValue>, StoreError> {
        match self.remote_for(table) {
            Some(remote) => remote.under(self, table, prefix),
            None => self.rows(table, &RowRange::prefix(prefix, usize::MAX)),
        }
    }

    fn remote_for(&self, table: &str) -> Option<&dyn RemoteRowReader> {
        self.0.remote.rows.as_deref().filter(|remote| remote.holds(table))
    }

    /// Returns the rows in `range` from an application-defined table. Reads only the local file, never a remote server.
    pub fn rows(&self, table: &str, range: &RowRange) -> Result<Vec<KeyValue>, StoreError> {
        let bounds = (range.from.as_ref().map(Vec::as_slice), range.to.as_ref().map(Vec::as_slice));
        let scan = Scan { bounds, reverse: range.reverse, limit: if range.is_empty() { 0 } else { range.limit } };
        let record = || RecordId::Row { table: table.into(), key: Vec::new() };
        self.layers().collect(&tables::row_table(table), scan, record, |key, value| (key.to_vec(), value.to_vec()))
    }

    /// Returns the revision of an application-defined table. Views with equal revisions have the same local rows in it.
    pub fn revision(&self, table: &str) -> TableRevision {
        self.layers().revisions.get(&tables::row_table(table))
    }

    /// Returns the store's record counts.
    pub fn counts(&self) -> Result<RecordCounts, StoreError> {
        Ok(RecordCounts {
            blocks: self.layers().len(tables::HEADER)?,
            entries: self.log_size().0,
            leaves: self.0.root.leaves,
            nodes: self.layers().len(tables::NODE)?,
            undecided: self.layers().len(tables::UNDECIDED)?,
        })
    }

    pub(crate) fn root_summary(&self) -> SubtreeSummary {
        self.0.root
    }

    /// Returns true if the stored root hash matches the hash recomputed from the root node or, in a small tree, from
    /// the leaves.
    pub(crate) fn root_is_valid(&self) -> Result<bool, StoreError> {
        tree::recompute_summary(self, &NodeKey::ROOT, self.0.root.leaves).map(|root| root == self.0.root)
    }

    /// Returns the identifier of the tree's root node, for use in errors.
    pub(crate) fn root_record(&self) -> RecordId {
        NodeKey::ROOT.record()
    }

    /// Returns the tables.
    pub(crate) fn layers(&self) -> &Layers {
        &self.0.layers
    }

    fn decoded<T: WireFormat>(
        &self,
        table: &str,
        key: &[u8],
        record: impl Fn() -> RecordId,
    ) -> Result<Option<T>, StoreError> {
        let bytes = self.layers().get(table, key, &record)?;
        bytes.map(|bytes| T::from_wire(&bytes).map_err(|_| malformed(record()))).transpose()
    }

    fn scan(&self, from: &Path, to: &Path, limit: usize) -> Result<Vec<LeafRow>, StoreError> {
        let bounds = (Bound::Included(&from.as_bytes()[..]), Bound::Included(&to.as_bytes()[..]));
        let decode = |path: &[u8], value: &[u8]| Some((Path::new(path.try_into().ok()?), value.to_vec()));
        let record = || RecordId::Leaf(*from);
        let leaves = self.layers().collect(tables::LEAF, Scan { bounds, reverse: false, limit }, record, decode)?;
        leaves.into_iter().collect::<Option<_>>().ok_or_else(|| malformed(record()))
    }

    fn tile_hashes(&self, level: u8, index: u64) -> Result<Vec<LogHash>, StoreError> {
        let record = || RecordId::Tile { level, index };
        let tile = self.layers().get(tables::TILE, &tile_key(level, index), record)?.ok_or(absent(record()))?;
        decode_tile(&tile).ok_or(malformed(record()))
    }
}

impl StateTreeReader for StoreView {
    fn root(&self) -> SubtreeSummary {
        self.0.root
    }

    fn node(&self, key: &NodeKey) -> Result<TreeNode, StoreError> {
        let row = self.layers().get(tables::NODE, &key.to_bytes(), || key.record())?.ok_or(absent(key.record()))?;
        TreeNode::from_bytes(&row).ok_or(malformed(key.record()))
    }

    fn hashed(&self, key: &NodeKey, expected: &SubtreeSummary) -> Result<Arc<HashedNode>, StoreError> {
        self.0.cache.node((key, &expected.hash), || HashedNode::new(StateTreeReader::node(self, key)?, key, expected))
    }

    fn leaves(&self, key: &NodeKey) -> Result<Vec<LeafRow>, StoreError> {
        self.scan(key.first(), &key.last(), usize::MAX)
    }

    fn bucket(&self, key: &NodeKey, summary: &SubtreeSummary) -> Result<Arc<HashedBucket>, StoreError> {
        self.0.cache.bucket((key, &summary.hash), || HashedBucket::new(self.leaves(key)?, key, summary))
    }
}

impl LogNodeSource for StoreView {
    type Error = StoreError;

    fn size(&self) -> TreeSize {
        self.log_size()
    }

    fn node(&self, level: u32, index: u64) -> Result<LogHash, StoreError> {
        let (tile_level, height) = ((level / 8) as u8, level % 8);
        let first = index << height;
        let record = RecordId::Tile { level: tile_level, index: first / TILE_WIDTH };
        let hashes = self.tile_hashes(tile_level, first / TILE_WIDTH)?;
        let offset = (first % TILE_WIDTH) as usize;
        let part = hashes.get(offset..offset + (1 << height));
        part.map(merkle_root).ok_or(StoreError::damaged(record, DamageKind::Malformed))
    }
}

fn last_header(layers: &Layers) -> Result<Option<Header>, StoreError> {
    let decode = |key: &[u8], bytes: &[u8]| {
        let height = Height(decode_u64(key).ok_or(malformed(RecordId::Engine))?);
        let header = Header::from_bytes(bytes).ok().filter(|header| header.height() == height);
        header.ok_or(malformed(RecordId::Header(height)))
    };
    layers.collect(tables::HEADER, Scan::last(Bound::Unbounded), || RecordId::Engine, decode)?.pop().transpose()
}

fn decode_u64(bytes: &[u8]) -> Option<u64> {
    bytes.try_into().ok().map(u64::from_be_bytes)
}

const fn malformed(record: RecordId) -> StoreError {
    StoreError::damaged(record, DamageKind::Malformed)
}

const fn absent(record: RecordId) -> StoreError {
    StoreError::damaged(record, DamageKind::Absent)
}
