//! Blocks on their way into the archive, and out of it into a ledger.

use super::{
    Archive, SENT_TABLE,
    segment::{self, Span},
};
use crate::{
    api::{code::Code, fault::Result},
    ledger::chain::{self, Ledger, tip},
};
use medproof_consensus::Block;
use medproof_core::{certificate::Certificate, header::Height};
use medproof_store::{Row, Store, View};

impl Archive {
    /// A writer stores the blocks and full tiles that the archive lacks; a reader notes which blocks it has. Gives the last.
    pub fn catch_up(&self, store: &Store) -> Result<Height> {
        let newest = tip(&store.view())?.height().0;
        loop {
            let view = store.view();
            let stored = segment::stored(&view)?;
            let next = if stored < newest { self.next_segment(&view, stored + 1)? } else { None };
            let Some(span) = next else { return Ok(Height(stored)) };
            self.note(store, span)?;
        }
    }

    /// Executes the archive's blocks that `ledger` lacks.
    pub fn replay(&self, ledger: &Ledger, progress: &mut dyn FnMut(u64)) -> Result {
        loop {
            let first = segment::stored(&ledger.view())? + 1;
            let Some(blocks) = self.segment(first)? else { return self.require_end(first) };
            let span = self.compared(&ledger.view(), first, &blocks)?;
            let own = tip(&ledger.view())?.height();
            for (block, certificate) in blocks.into_iter().filter(|(block, _)| block.header.height() > own) {
                ledger.apply(&block, certificate)?;
                progress(block.header.height().0);
            }
            self.note(ledger.store(), span)?;
        }
    }

    /// Forgets the last segments if the storage has lost them, so that they are stored again.
    pub(super) fn forget_lost(&self, store: &Store) -> Result {
        while let Some(span) = Span::up_to(&store.view(), u64::MAX)? {
            if self.segment(span.first)?.is_some_and(|blocks| blocks.len() as u64 == span.last + 1 - span.first) {
                break;
            }
            if Height(span.first) < chain::first_whole(&store.view())? {
                return Err(self.objects.fault(Code::NodeObjectsAbsent, &segment::name(span.first)));
            }
            store.replace_rows(&[SENT_TABLE], &[Row { value: None, ..span.row() }])?;
        }
        Ok(())
    }

    pub(super) fn segment(&self, first: u64) -> Result<Option<Vec<(Block, Certificate)>>> {
        let name = segment::name(first);
        let read = |bytes: Vec<u8>| {
            segment::read(&bytes, first).ok_or_else(|| self.objects.fault(Code::NodeObjectsSealed, &name))
        };
        self.get(&name)?.map(read).transpose()
    }

    /// The span of a segment whose blocks are those of `view`, as far as that has them. Certificates may have other signers.
    pub(super) fn compared(&self, view: &View, first: u64, blocks: &[(Block, Certificate)]) -> Result<Span> {
        for (block, _) in blocks {
            let own = chain::decided(view, block.header.height())?;
            if own.is_some_and(|own| own.block.header != block.header || own.block.body != block.body) {
                return Err(self.objects.fault(Code::NodeObjectsDiffers, &segment::name(first)));
            }
        }
        Ok(Span { first, last: first + blocks.len() as u64 - 1 })
    }

    /// Whoever stores a segment first says where it ends: another writer, or this one before a crash.
    fn next_segment(&self, view: &View, first: u64) -> Result<Option<Span>> {
        if self.writes() {
            let (span, bytes) = segment::write(view, first)?;
            if self.create(&segment::name(first), &bytes)? {
                return Ok(Some(span));
            }
        }
        let Some(blocks) = self.segment(first)? else { return Ok(None) };
        let span = self.compared(view, first, &blocks)?;
        Ok((span.last <= tip(view)?.height().0).then_some(span))
    }

    fn note(&self, store: &Store, span: Span) -> Result {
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

    /// Tells the archive's end from a hole in it.
    fn require_end(&self, first: u64) -> Result {
        let name = segment::name(first);
        if !self.objects.list("blocks", &name)?.is_empty() && self.objects.get(&name)?.is_none() {
            return Err(self.objects.fault(Code::NodeObjectsAbsent, &name));
        }
        Ok(())
    }
}
