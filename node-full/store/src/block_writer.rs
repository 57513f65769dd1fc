//! Turns a block into changes of the tables.

use crate::{
    batch::Batch,
    block::{CheckedBlock, Lineage, NewBlock},
    error::StoreError,
    layers::Scan,
    log::{TILE_WIDTH, put_entry},
    record::RecordId,
    rows, tables,
    view::StoreView,
};
use medproof_core::encoding::WireFormat;
use std::ops::Bound;

/// A builder for the batch of one block.
pub(crate) struct BlockWriter<'a> {
    /// The store before the block.
    pub(crate) view: &'a StoreView,
    pub(crate) block: &'a NewBlock,
    pub(crate) checked: &'a CheckedBlock,
}

impl BlockWriter<'_> {
    /// Returns all changes of the block.
    pub(crate) fn batch(&self) -> Result<Batch, StoreError> {
        let mut batch = Batch::default();
        self.write_chain(&mut batch)?;
        self.write_log(&mut batch)?;
        self.write_tree(&mut batch)?;
        self.prune_undecided(&mut batch)?;
        rows::add(&mut batch, &self.block.rows)?;
        Ok(batch)
    }

    fn write_chain(&self, batch: &mut Batch) -> Result<(), StoreError> {
        let fields = &self.checked.fields;
        let height = fields.height.0.to_be_bytes();
        batch.put(tables::HEADER, &height, self.block.header.raw())?;
        if let Some(certificate) = &self.block.certificate {
            batch.put(tables::CERTIFICATE, &height, &certificate.to_wire())?;
        }
        if let Some(set) = &self.block.next_set {
            batch.put(tables::SET, &set.hash().0, &set.to_wire())?;
        }
        if self.checked.lineage == Lineage::Successor {
            batch.put(tables::SUCCESSOR, &height, &[])?;
        }
        if fields.set_hash != fields.next_set_hash {
            batch.put(tables::HANDOVER, &height, &[])?;
        }
        Ok(())
    }

    fn write_log(&self, batch: &mut Batch) -> Result<(), StoreError> {
        let (events, first) = (&self.block.events, self.view.log_size().0);
        if !events.is_empty() {
            batch.put(tables::START, &first.to_be_bytes(), &self.checked.fields.height.0.to_be_bytes())?;
        }
        batch.add(tables::BUNDLE, self.bundles(first)?)?;
        batch.add(
            tables::EVENT,
            (first..).zip(events).map(|(index, event)| (index.to_be_bytes(), Some(&event.event))),
        )?;
        batch.add(tables::TILE, self.checked.tiles.iter().map(|(key, hashes)| (key, Some(hashes))))
    }

    /// Appends the block's log entries to the last bundle (a row of up to 256 entries), starting new bundles as needed.
    /// `first` is the log index of the block's first entry.
    fn bundles(&self, first: u64) -> Result<Vec<BundleRow>, StoreError> {
        let (mut rest, mut position, mut bundles) = (self.block.events.as_slice(), first, Vec::new());
        while !rest.is_empty() {
            let number = position / TILE_WIDTH;
            let mut bundle = self.view.bundle(number)?.map_or_else(Vec::new, |bundle| bundle.to_vec());
            let room = usize::try_from(TILE_WIDTH - position % TILE_WIDTH).unwrap_or(rest.len());
            let (now, later) = rest.split_at(room.min(rest.len()));
            now.iter().for_each(|event| put_entry(&mut bundle, &event.entry));
            bundles.push((number.to_be_bytes(), Some(bundle)));
            position += now.len() as u64;
            rest = later;
        }
        Ok(bundles)
    }

    fn write_tree(&self, batch: &mut Batch) -> Result<(), StoreError> {
        let staged = &self.block.staged;
        batch.add(tables::LEAF, staged.leaves.iter().map(|(path, value)| (path.as_bytes(), value.as_ref())))?;
        let nodes = staged.nodes.iter().map(|(key, node)| (key.to_bytes(), node.as_ref().map(|node| node.to_bytes())));
        batch.add(tables::NODE, nodes)?;
        batch.add(tables::META, [(tables::META_ROOT, (staged.root.leaves > 0).then(|| staged.root.to_bytes()))])
    }

    fn prune_undecided(&self, batch: &mut Batch) -> Result<(), StoreError> {
        let height = self.checked.fields.height;
        let end = (height.0 + 1).to_be_bytes();
        let scan = Scan { bounds: (Bound::Unbounded, Bound::Excluded(&end)), ..Scan::ALL };
        let removal = |key: &[u8], _: &[u8]| (key.to_vec(), None::<&[u8]>);
        let removals = self.view.layers().collect(tables::UNDECIDED, scan, || RecordId::Undecided(height), removal)?;
        batch.add(tables::UNDECIDED, removals)
    }
}

/// A bundle's number and entries.
type BundleRow = ([u8; 8], Option<Vec<u8>>);
