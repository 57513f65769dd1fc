//! Writes a block to the tables.

use crate::{
    block::{CheckedBlock, NewBlock},
    dense,
    error::StoreError,
    log::{TILE_WIDTH, put_entry},
    record::RecordId,
    rows,
    sealed::DamageTracker,
    tables::{self, BytesTable},
};
use medproof_core::{
    encoding::WireFormat,
    log::{LeafIndex, TreeSize},
};
use redb::{ReadableTable, WriteTransaction};

/// A writer for one block within a write transaction.
pub(crate) struct BlockWriter<'a> {
    pub(crate) txn: &'a WriteTransaction,
    pub(crate) health: &'a DamageTracker,
    pub(crate) block: &'a NewBlock,
    pub(crate) checked: &'a CheckedBlock,
}

impl BlockWriter<'_> {
    /// Writes the whole block. `size` is the size of the log before the block.
    pub(crate) fn write(&self, size: TreeSize) -> Result<(), StoreError> {
        self.write_chain()?;
        self.write_log(size.0)?;
        self.write_tree()?;
        self.prune_undecided()?;
        rows::write(self.txn, &self.block.rows, self.health)
    }

    fn write_chain(&self) -> Result<(), StoreError> {
        let fields = &self.checked.fields;
        let height = fields.height.0.to_be_bytes();
        self.put(tables::HEADER, &height, self.block.header.raw(), RecordId::Header(fields.height))?;
        if let Some(certificate) = &self.block.certificate {
            let bytes = certificate.to_wire();
            self.put(tables::CERTIFICATE, &height, &bytes, RecordId::Certificate(fields.height))?;
        }
        if let Some(set) = &self.block.next_set {
            self.put(tables::SET, &set.hash().0, &set.to_wire(), RecordId::Set(*set.hash()))?;
        }
        if fields.set_hash != fields.next_set_hash {
            self.put(tables::HANDOVER, &height, &[], RecordId::HandOver(fields.height))?;
        }
        Ok(())
    }

    fn write_log(&self, first: u64) -> Result<(), StoreError> {
        let events = &self.block.events;
        if !events.is_empty() {
            let height = self.checked.fields.height.0.to_be_bytes();
            self.put(tables::START, &first.to_be_bytes(), &height, RecordId::Engine)?;
        }
        let position = |offset: usize| (first + offset as u64).to_be_bytes();
        let events = || events.iter().enumerate();
        self.write_bundles(first)?;
        self.put_all(tables::EVENT, events().map(|(offset, event)| (position(offset), &event.event[..])))?;
        self.put_all(tables::TILE, self.checked.tiles.iter().map(|(key, hashes)| (*key, &hashes[..])))
    }

    /// Appends the block's log entries to the last bundle (a row of up to 256 entries), starting new bundles as needed.
    /// `first` is the log index of the block's first entry.
    fn write_bundles(&self, first: u64) -> Result<(), StoreError> {
        let to_error = |e: redb::Error| self.health.to_error(e, RecordId::Entry(LeafIndex(first)));
        let mut table = self.txn.open_table(tables::BUNDLE).map_err(|e| to_error(e.into()))?;
        let mut rest = self.block.events.as_slice();
        let mut position = first;
        while !rest.is_empty() {
            let key = (position / TILE_WIDTH).to_be_bytes();
            let mut bundle = match table.get(&key[..]).map_err(|e| to_error(e.into()))? {
                Some(bundle) => bundle.value().to_vec(),
                None => Vec::new(),
            };
            let room = usize::try_from(TILE_WIDTH - position % TILE_WIDTH).unwrap_or(rest.len());
            let (now, later) = rest.split_at(room.min(rest.len()));
            now.iter().for_each(|event| put_entry(&mut bundle, &event.entry));
            table.insert(&key[..], &bundle[..]).map_err(|e| to_error(e.into()))?;
            position += now.len() as u64;
            rest = later;
        }
        Ok(())
    }

    fn write_tree(&self) -> Result<(), StoreError> {
        let staged = &self.block.staged;
        let to_error = |e: redb::Error| self.health.to_error(e, RecordId::Engine);
        let mut leaves = self.txn.open_table(tables::LEAF).map_err(|e| to_error(e.into()))?;
        for &(path, value) in dense::order(&Vec::from_iter(&staged.leaves)) {
            let done = match value {
                Some(value) => leaves.insert(path.as_bytes(), &value[..]).map(drop),
                None => leaves.remove(path.as_bytes()).map(drop),
            };
            done.map_err(|e| self.health.to_error(e, RecordId::Leaf(*path)))?;
        }
        let mut nodes = self.txn.open_table(tables::NODE).map_err(|e| to_error(e.into()))?;
        for (key, node) in &staged.nodes {
            let done = match node {
                Some(node) => nodes.insert(&key.to_bytes()[..], &node.to_bytes()[..]).map(drop),
                None => nodes.remove(&key.to_bytes()[..]).map(drop),
            };
            done.map_err(|e| self.health.to_error(e, key.record()))?;
        }
        match staged.root.leaves {
            0 => self.remove(tables::META, tables::META_ROOT),
            _ => self.put(tables::META, tables::META_ROOT, &staged.root.to_bytes(), RecordId::Meta),
        }
    }

    fn prune_undecided(&self) -> Result<(), StoreError> {
        let end = (self.checked.fields.height.0 + 1).to_be_bytes();
        let to_error = |e: redb::Error| self.health.to_error(e, RecordId::Undecided(self.checked.fields.height));
        let mut table = self.txn.open_table(tables::UNDECIDED).map_err(|e| to_error(e.into()))?;
        table.retain_in::<&[u8], _>(..&end[..], |_, _| false).map_err(|e| to_error(e.into()))
    }

    fn put(&self, table: BytesTable<'_>, key: &[u8], value: &[u8], record: RecordId) -> Result<(), StoreError> {
        let mut table = self.txn.open_table(table).map_err(|e| self.health.to_error(e, record.clone()))?;
        table.insert(key, value).map_err(|e| self.health.to_error(e, record))?;
        Ok(())
    }

    fn put_all<'a, const N: usize>(
        &self,
        table: BytesTable<'_>,
        rows: impl Iterator<Item = ([u8; N], &'a [u8])>,
    ) -> Result<(), StoreError> {
        let to_error = |e: redb::Error| self.health.to_error(e, RecordId::Engine);
        let mut table = self.txn.open_table(table).map_err(|e| to_error(e.into()))?;
        for (key, value) in rows {
            table.insert(&key[..], value).map_err(|e| to_error(e.into()))?;
        }
        Ok(())
    }

    fn remove(&self, table: BytesTable<'_>, key: &[u8]) -> Result<(), StoreError> {
        let to_error = |e: redb::Error| self.health.to_error(e, RecordId::Engine);
        let mut table = self.txn.open_table(table).map_err(|e| to_error(e.into()))?;
        table.remove(key).map_err(|e| to_error(e.into()))?;
        Ok(())
    }
}
