//! Writing blocks to the archive, and replaying them into a ledger.

use super::{
    ArchiveClient, SENT_TABLE,
    segment::{self, SegmentRange},
};
use crate::chain::{self, Ledger, tip};
use medproof_basics::{code::Code, error::Result};
use medproof_consensus::Block;
use medproof_core::{certificate::Certificate, header::Height};
use medproof_store::{RowWrite, Store, StoreView};

impl ArchiveClient {
    /// Uploads the blocks and full log tiles that the archive lacks. A read-only node uploads nothing and only records
    /// which blocks the archive has. Returns the last archived height.
    pub fn catch_up(&self, store: &Store) -> Result<Height> {
        let newest = tip(&store.view())?.height().0;
        loop {
            let view = store.view();
            let stored = segment::last_archived_height(&view)?;
            let next = if stored < newest { self.next_segment(&view, stored + 1)? } else { None };
            let Some(span) = next else { return Ok(Height(stored)) };
            self.record_segment(store, span)?;
        }
    }

    /// Executes the archive's blocks that `ledger` lacks.
    pub fn replay(&self, ledger: &Ledger, progress: &mut dyn FnMut(u64)) -> Result {
        loop {
            let first = segment::last_archived_height(&ledger.view())? + 1;
            let Some(blocks) = self.segment(first)? else { return self.require_end(first) };
            let span = self.verify_segment(&ledger.view(), first, &blocks)?;
            let own = tip(&ledger.view())?.height();
            for (block, certificate) in blocks.into_iter().filter(|(block, _)| block.header.height() > own) {
                ledger.apply(&block, certificate)?;
                progress(block.header.height().0);
            }
            self.record_segment(ledger.store(), span)?;
        }
    }

    /// Checks whether the object storage has lost the newest segments. If so, deletes their local records, so that the
    /// segments are uploaded again.
    pub(super) fn forget_lost(&self, store: &Store) -> Result {
        while let Some(span) = SegmentRange::up_to(&store.view(), u64::MAX)? {
            if self.segment(span.first)?.is_some_and(|blocks| blocks.len() as u64 == span.last + 1 - span.first) {
                break;
            }
            if Height(span.first) < chain::first_local_height(&store.view())? {
                return Err(self.objects.error(Code::NodeObjectsAbsent, &segment::name(span.first)));
            }
            store.replace_rows(&[SENT_TABLE], &[RowWrite { value: None, ..span.row() }])?;
        }
        Ok(())
    }

    pub(super) fn segment(&self, first: u64) -> Result<Option<Vec<(Block, Certificate)>>> {
        let name = segment::name(first);
        let read = |bytes: Vec<u8>| {
            segment::read(&bytes, first).ok_or_else(|| self.objects.error(Code::NodeObjectsSealed, &name))
        };
        self.get(&name)?.map(read).transpose()
    }

    /// Checks a segment's blocks against those in `view`, and returns the segment's height range. Certificates are not
    /// compared, because two valid ones may have different signers.
    pub(super) fn verify_segment(
        &self,
        view: &StoreView,
        first: u64,
        blocks: &[(Block, Certificate)],
    ) -> Result<SegmentRange> {
        for (block, _) in blocks {
            let own = chain::decided(view, block.header.height())?;
            if own.is_some_and(|own| own.block.header != block.header || own.block.body != block.body) {
                return Err(self.objects.error(Code::NodeObjectsDiffers, &segment::name(first)));
            }
        }
        Ok(SegmentRange { first, last: first + blocks.len() as u64 - 1 })
    }

    /// Returns the height range of the segment that starts at height `first`, uploading the segment if this node is a
    /// writer. If the segment already exists, it is checked against the ledger instead. Returns `None` if there is no
    /// such segment, or if it extends past this node's newest block.
    fn next_segment(&self, view: &StoreView, first: u64) -> Result<Option<SegmentRange>> {
        if self.writes() {
            let (span, bytes) = segment::write(view, first)?;
            if self.create(&segment::name(first), &bytes)? {
                return Ok(Some(span));
            }
        }
        let Some(blocks) = self.segment(first)? else { return Ok(None) };
        let span = self.verify_segment(view, first, &blocks)?;
        Ok((span.last <= tip(view)?.height().0).then_some(span))
    }

    fn record_segment(&self, store: &Store, span: SegmentRange) -> Result {
        let view = store.view();
        if self.writes() {
            self.store_full_tiles(
                &view,
                segment::log_size(&view, span.first - 1)?..segment::log_size(&view, span.last)?,
            )?;
        }
        store.put_rows(&[span.row()])?;
        Ok(())
    }

    /// Fails if the segment at height `first` is missing although later segments exist.
    fn require_end(&self, first: u64) -> Result {
        let name = segment::name(first);
        let has_later = self.objects.list_tail("blocks", &name)?.iter().any(|later| super::is_named_by_height(later));
        if has_later && self.objects.get(&name)?.is_none() {
            return Err(self.objects.error(Code::NodeObjectsAbsent, &name));
        }
        Ok(())
    }
}
