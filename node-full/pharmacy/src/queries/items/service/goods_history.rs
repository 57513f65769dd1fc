//! The history of a product or a lot.

use super::Viewer;
use crate::{
    domain::medicines::service::goods_events::{self, GoodsEvents},
    queries::items::types::HistoryEntry,
};
use medproof_basics::{clock::format_day, error::Result};
use medproof_core::identity::{Lot, ProductCode};
use medproof_ledger::genesis_file::Role;
use medproof_platform::{projection::Projected, submit::role};
use medproof_rules::body::Act;

/// Returns the events of a lot, or of the product itself, oldest first.
pub(super) fn read(viewer: &Viewer<'_>, product: &ProductCode, lot: Option<&Lot>) -> Result<Vec<HistoryEntry>> {
    let projected = Projected::read(viewer.submitter.node, &[&GoodsEvents])?;
    let index = viewer.index();
    let sees_all = viewer.oversees(product)?;
    let mut history = Vec::new();
    let events = goods_events::of_subject(&projected, product, lot)?;
    // The projection may have events that are newer than the viewer's ledger.
    for position in events.into_iter().filter(|position| position.0 < viewer.view.log_size().0) {
        let (act, mut entry) = (viewer.act(position)?, viewer.entry(position)?);
        let sender = index.sender(act.kind(), position)?;
        // The name of a hospital that recorded goods would reveal what it stocks.
        let is_recorded = index.is_recorded(&index.paths().product(product))?;
        let is_report = matches!(act, Act::LotReport(_) | Act::LotReportWithdraw(_));
        let is_public = !is_report && (!is_recorded || entry.role < Role::Wholesaler as u8);
        if is_public
            || sender == viewer.member()
            || (sees_all && (!is_report || role::is_regulator(viewer.submitter.node, viewer.call.caller)?))
        {
            entry.member = viewer.name(sender)?;
        }
        add_details(&mut entry, &act);
        history.push(entry);
    }
    Ok(history)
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
        Act::LotReport(it) => (reason, severity) = (it.reason as u8, it.severity as u8),
        Act::LotCorrect(it) => {
            (entry.expiry, entry.previous_expiry) = (Some(format_day(it.expiry)), Some(format_day(it.previous)));
            reason = it.reason as u8;
        }
        _ => {}
    }
    // Zero means "not stated".
    (entry.reason, entry.severity) = ((reason != 0).then_some(reason), (severity != 0).then_some(severity));
}
