//! Writes off the counted units in a box that a patient has brought back, once the ledger shows that box as destroyed.

use super::{
    batch::{Batch, signed},
    location,
    returned_boxes::{self, RELEASED},
    scan, surplus_boxes,
    writer::{self, Booking, JournalWriter},
};
use crate::domain::{
    medicines::service::own,
    stock::{
        counted::types::{EntryDetails, EntryKind},
        inventory::service::book::{Flow, StockBook},
    },
};
use medproof_basics::{
    code::Code,
    db::Transaction,
    error::{NodeError, Result},
};
use medproof_core::{hash::sha256, identity::PackId, log::LeafIndex};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::problem::Problem,
    countersigner, history,
    projection::{Cursor, Projection, events_of},
    submit::actor::RequestActor,
};
use medproof_rules::body::{SiteId, number};

/// The projection from destructions to write-offs.
pub struct DestroyedBoxes<'a>(pub &'a Node);

impl DestroyedBoxes<'_> {
    /// Skips the events of an earlier release, whose units staff have written off. Call it before the node sends events.
    pub fn start(node: &Node) -> Result {
        CURSOR.start_at(node, node.view().log_size().0)
    }

    fn write_off(&self, at: LeafIndex) -> std::result::Result<(), Problem> {
        let (node, view) = (self.0, self.0.view());
        let index = LedgerIndex::new(&view);
        let member = history::event_at(&index, at)?.head().member;
        if !node.author().members().contains(&member) {
            return Ok(());
        }
        let body = history::body_at(&index, at)?;
        let book = StockBook::open(node, member)?;
        let mut boxes = Vec::new();
        for pack in history::packs_of(&body.act) {
            let was_dispensed = book.pack(&pack)?.is_none_or(|it| it.left_by == Some(Flow::Dispensed));
            boxes.extend(was_dispensed.then_some(pack));
        }
        if boxes.is_empty() {
            return Ok(());
        }
        let staff = RequestActor::find(&view, member, &body.idempotency)?.map(|it| it.subject).unwrap_or_default();
        let request = sha256(&[&b"medproof destroyed box"[..], &at.0.to_be_bytes()].concat());
        let commit = || {
            writer::commit(node, Booking { member, staff: &staff, request }, EntryKind::WriteOff, |journal| {
                boxes.iter().try_for_each(|pack| {
                    journal.write_off_held(pack)?;
                    journal.write_off_released(pack, location::store(node))
                })
            })
        };
        countersigner::sync_scope(countersigner::find(&view, member, &body.idempotency)?, commit).map(drop)
    }
}

impl Projection for DestroyedBoxes<'_> {
    fn cursor(&self) -> Cursor {
        CURSOR
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        events_of(index, &[number::DESTROY], first, limit)
    }

    fn prepare(&self, positions: &[u64]) -> Result {
        let done = positions.iter().try_for_each(|at| self.write_off(LeafIndex(*at)));
        done.map_err(|problem| NodeError::new(problem.known().unwrap_or(Code::NodeStore)))
    }

    fn apply(&self, _: &Transaction<'_>, _: &LedgerIndex<'_>, _: u64) -> Result {
        Ok(())
    }
}

impl JournalWriter<'_> {
    fn write_off_held(&mut self, pack: &PackId) -> std::result::Result<(), Problem> {
        for batch in scan::in_stock(&self.index, self.booking.member, &pack.product, None)? {
            for site in batch.sites(self.tx, self.booking.member)? {
                for (hold, units) in self.holds_at(&batch, site)? {
                    if hold.returned_box.is_some() && hold.held_box().as_ref() == Some(pack) {
                        let holds = self.take_from_hold((&batch, site), &hold.id, units, false)?;
                        let number = self.append_destroyed((&batch, site), pack, units)?;
                        self.note_returned(&holds, number)?;
                    }
                }
            }
        }
        Ok(())
    }

    /// Writes off the released units. If several locations have their batch, asks for a count of each.
    fn write_off_released(&mut self, pack: &PackId, store: SiteId) -> std::result::Result<(), Problem> {
        let key = (self.booking.member, pack.clone());
        let Some((product, lot, released)) = RELEASED.get(self.tx, &key)? else { return Ok(()) };
        let batch = Batch::find(&self.index, &product, &lot)?;
        let contents = own::batch_contents(self.tx, &self.index, &batch.key(key.0))?;
        let left = released.saturating_sub(returned_boxes::dispensed(self.tx, &key, contents, None)?);
        let sites = batch.sites(self.tx, key.0)?;
        let known = surplus_boxes::known_site(self.tx, &key, &batch)?;
        let site = known.or_else(|| sites.iter().copied().min_by_key(|site| *site != store));
        let Some(site) = site.filter(|_| left > 0) else { return Ok(()) };
        let units = left.min(self.stock(&batch, site)?.free());
        if units < left || (known.is_none() && sites.len() > 1) {
            sites.iter().try_for_each(|site| self.request_recount(&batch, *site))?;
        }
        if units > 0 {
            self.append_destroyed((&batch, site), pack, units)?;
        }
        Ok(returned_boxes::remove(self.tx, &key, left, false)?)
    }

    fn append_destroyed(
        &mut self,
        (batch, site): (&Batch, SiteId),
        pack: &PackId,
        units: u64,
    ) -> std::result::Result<u64, Problem> {
        let details = EntryDetails { reason: Some(pack.serial.as_str().to_owned()), ..EntryDetails::default() };
        self.append(EntryKind::WriteOff, batch, site, -signed(units), details)
    }
}

const CURSOR: Cursor = Cursor::new("destroyed-box-cursor", "destroyed-box");
