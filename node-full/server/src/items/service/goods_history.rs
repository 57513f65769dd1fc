//! The history of a product or a lot.
//!
//! Their leaves have no custody chain, so the node indexes their events in its own rows before each use. Concurrent
//! requests write the same rows and need no lock.
//!
//! | table | key | value |
//! |---|---|---|
//! | `goods-event` | product ‖ lot, or a zero byte for the product itself ‖ log index u64 | empty |
//! | `goods-event-cursor` | | log index of the first unread event |

use super::Viewer;
use crate::{inventory::service::decode_u64, items::types::HistoryEntry};
use medproof_basics::{clock::format_day, error::Result, rows::RowChange};
use medproof_core::{
    encoding::WireFormat,
    event::EventKind,
    identity::{Lot, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::genesis_file::Role;
use medproof_rules::{
    body::{Act, number},
    kind::KINDS,
};

/// Returns the events of a lot, or of the product itself, oldest first.
pub(super) fn read(viewer: &Viewer<'_>, product: &ProductCode, lot: Option<&Lot>) -> Result<Vec<HistoryEntry>> {
    catch_up(viewer)?;
    let (index, prefix, sees_all) = (viewer.index(), prefix(product, lot), viewer.oversees(product)?);
    let mut history = Vec::new();
    for (key, _) in viewer.services.rows.under(EVENTS, &prefix, &prefix, usize::MAX)? {
        let position = LeafIndex(decode_u64(key.get(prefix.len()..).unwrap_or_default())?);
        // Another request may have indexed events that are newer than this view.
        if position.0 >= viewer.view.log_size().0 {
            break;
        }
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

fn catch_up(viewer: &Viewer<'_>) -> Result {
    let (rows, kinds) = (&viewer.services.rows, kinds());
    let mut cursor = rows.get(CURSOR, &[])?.as_deref().map_or(Ok(0), decode_u64)?;
    loop {
        let batch = viewer.index().of_kinds_since(&kinds, LeafIndex(cursor), BATCH_SIZE)?;
        let Some(last) = batch.last() else { return Ok(()) };
        cursor = last.0 + 1;
        let mut changes = vec![RowChange { table: CURSOR, key: Vec::new(), value: Some(cursor.to_be_bytes().into()) }];
        for position in batch {
            if let Some((product, lot)) = subject(&viewer.act(position)?) {
                let key = [prefix(product, lot), position.0.to_be_bytes().into()].concat();
                changes.push(RowChange { table: EVENTS, key, value: Some(Vec::new()) });
            }
        }
        rows.put(changes)?;
    }
}

/// Returns the kinds of events on products and lots. Leaflets have their own history.
fn kinds() -> Vec<EventKind> {
    let range = number::PRODUCT_REGISTER..number::PACK_REGISTER;
    let leaflets = number::LEAFLET_FILE..=number::LEAFLET_WITHDRAW;
    KINDS.iter().map(|kind| kind.number).filter(|kind| range.contains(kind) && !leaflets.contains(kind)).collect()
}

/// Builds the prefix of a subject's keys. A lot's encoding starts with its length, which is never zero.
fn prefix(product: &ProductCode, lot: Option<&Lot>) -> Vec<u8> {
    [product.to_wire(), lot.map_or_else(|| vec![0], WireFormat::to_wire)].concat()
}

const fn subject(act: &Act) -> Option<(&ProductCode, Option<&Lot>)> {
    Some(match act {
        Act::ProductRegister(it) => (&it.product, None),
        Act::ProductChange(it) => (&it.product, None),
        Act::ProductWithdraw(it) | Act::ProductRecall(it) => (&it.product, None),
        Act::ProductRecallReason(it) => (&it.measure.product, None),
        Act::ProductLift(it) => (&it.product, None),
        Act::ProductAlias(it) => (&it.canonical, None),
        Act::ProductRecord(it) | Act::ProductTakeOver(it) => (&it.product, None),
        Act::LotRelease(it) | Act::LotRecord(it) => (&it.product, Some(&it.lot)),
        Act::LotQuarantine(it)
        | Act::LotReleaseQuarantine(it)
        | Act::LotLock(it)
        | Act::LotUnlock(it)
        | Act::LotLift(it) => (&it.product, Some(&it.lot)),
        Act::LotWithdraw(it) | Act::LotRecall(it) => (&it.product, Some(&it.lot)),
        Act::LotRecallReason(it) => (&it.measure.product, Some(&it.measure.lot)),
        Act::LotCorrect(it) => (&it.product, Some(&it.lot)),
        _ => return None,
    })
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

const EVENTS: &str = "goods-event";
const CURSOR: &str = "goods-event-cursor";
const BATCH_SIZE: usize = 1_000;
