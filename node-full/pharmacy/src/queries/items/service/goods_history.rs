//! The history of a product or a lot.
//!
//! Their leaves have no custody chain, so the node indexes their events in its own rows.

use super::Viewer;
use crate::queries::items::types::HistoryEntry;
use medproof_basics::{
    clock::format_day,
    db::{Codec, CodecError, Table, Transaction},
    error::Result,
};
use medproof_core::{
    encoding::Reader,
    identity::{Lot, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::{genesis_file::Role, index::LedgerIndex};
use medproof_platform::{
    history::{act_at, goods_kinds, product_and_lot},
    projection::{Cursor, Projected, Projection, events_of},
};
use medproof_rules::body::Act;

/// Returns the events of a lot, or of the product itself, oldest first.
pub(super) fn read(viewer: &Viewer<'_>, product: &ProductCode, lot: Option<&Lot>) -> Result<Vec<HistoryEntry>> {
    let projected = Projected::read(viewer.submitter.node, &[&GoodsEvents])?;
    let index = viewer.index();
    let sees_all = viewer.oversees(product)?;
    let mut history = Vec::new();
    let subject = (product.clone(), SubjectLot(lot.cloned()));
    // The projection may have events that are newer than the viewer's ledger.
    let end = (subject.0.clone(), subject.1.clone(), LeafIndex(viewer.view.log_size().0));
    for key in EVENTS.under(&projected, &subject).before(&end).keys() {
        let (_, _, position) = key?;
        let (act, mut entry) = (viewer.act(position)?, viewer.entry(position)?);
        let sender = index.sender(act.kind(), position)?;
        // The name of a hospital that recorded goods would reveal what it stocks.
        let is_recorded = index.is_recorded(&index.paths().product(product))?;
        if sees_all || sender == viewer.member() || !is_recorded || entry.role != Role::Hospital as u8 {
            entry.member = viewer.name(sender)?;
        }
        add_details(&mut entry, &act);
        history.push(entry);
    }
    Ok(history)
}

/// The projection of the events on products and lots.
pub struct GoodsEvents;

impl Projection for GoodsEvents {
    fn cursor(&self) -> Cursor {
        Cursor::new("goods-event-cursor", EVENTS.name())
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        events_of(index, &goods_kinds(), first, limit)
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        let act = act_at(index, LeafIndex(position))?;
        let Some((product, lot)) = product_and_lot(&act) else { return Ok(()) };
        EVENTS.insert(tx, &(product.clone(), SubjectLot(lot.cloned()), LeafIndex(position)), &())
    }
}

/// A lot, or `None` for the product itself.
#[derive(Clone)]
struct SubjectLot(Option<Lot>);

/// `None` is a zero byte. A lot's encoding starts with its length, which is never zero.
impl Codec for SubjectLot {
    fn encode(&self, out: &mut Vec<u8>) {
        out.extend(self.0.as_ref().map_or_else(|| vec![0], Codec::encoded));
    }

    fn decode(reader: &mut Reader<'_>) -> std::result::Result<Self, CodecError> {
        if reader.rest().first() == Some(&0) {
            reader.u8()?;
            return Ok(Self(None));
        }
        Ok(Self(Some(Codec::decode(reader)?)))
    }
}

fn add_details(entry: &mut HistoryEntry, act: &Act) {
    let (mut reason, mut severity) = (0, 0);
    match act {
        Act::ProductRegister(it) => entry.info = Some((&it.info).into()),
        Act::ProductChange(it) => entry.info = Some((&it.info).into()),
        Act::ProductRecord(it) | Act::ProductTakeOver(it) => entry.info = Some((&it.info).into()),
        Act::ProductWithdraw(it) | Act::ProductRecall(it) => severity = it.severity as u8,
        Act::ProductRecallReason(it) => (reason, severity) = (it.reason as u8, it.measure.severity as u8),
        Act::ProductLift(it) => reason = it.reason as u8,
        Act::LotRelease(it) | Act::LotRecord(it) => entry.expiry = Some(format_day(it.expiry)),
        Act::LotQuarantine(it)
        | Act::LotReleaseQuarantine(it)
        | Act::LotLock(it)
        | Act::LotUnlock(it)
        | Act::LotLift(it) => reason = it.reason as u8,
        Act::LotWithdraw(it) | Act::LotRecall(it) => severity = it.severity as u8,
        Act::LotRecallReason(it) => (reason, severity) = (it.reason as u8, it.measure.severity as u8),
        Act::LotCorrect(it) => {
            (entry.expiry, entry.previous_expiry) = (Some(format_day(it.expiry)), Some(format_day(it.previous)));
            reason = it.reason as u8;
        }
        _ => {}
    }
    // Zero means "not stated".
    (entry.reason, entry.severity) = ((reason != 0).then_some(reason), (severity != 0).then_some(severity));
}

const EVENTS: Table<(ProductCode, SubjectLot, LeafIndex), ()> = Table::new("goods-event");
