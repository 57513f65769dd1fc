//! Traces an alert's counted stock again after a correction has shown that two batch numbers were one stock.

use super::{
    counted_history::{BatchHistory, ReturnedStays},
    incident::{EXPOSED, ExposedBatch},
    monitored::Stock,
};
use crate::{
    domain::{
        medicines::service::links,
        restrictions::types::HoldReason,
        stock::counted::{
            service::{
                Booking,
                batch::Batch,
                dispensing::RENUMBERED,
                mixes::{RETRACES_DUE, RetraceDue, mixed_batches},
                writer::{self, JournalWriter},
            },
            types::EntryKind,
        },
    },
    workflows::readings::types::StockFate,
};
use medproof_basics::{alert::Alert, code::Code, error::NodeError};
use medproof_core::hash::Digest;
use medproof_ledger::node::Node;
use medproof_platform::api::{names, problem::Problem};
use medproof_rules::body::SiteId;

/// Brings the holds and the patient lists of temperature alerts up to date with the corrections since the last call.
pub fn retrace(node: &Node) -> Result<(), NodeError> {
    for row in RETRACES_DUE.all(&node.view()) {
        let (key, due) = row?;
        let (member, product, _, lots) = &key;
        let booking = Booking { member: *member, staff: &due.staff, request: Digest::ZERO };
        let done = writer::commit(node, booking, EntryKind::Adjustment, |journal| {
            if RETRACES_DUE.contains(journal.tx, &key)? {
                let find = |lot| Batch::find(&journal.index, product, lot);
                update_alerts(node, journal, &[find(&lots.0)?, find(&lots.1)?], &due)?;
            }
            Ok(RETRACES_DUE.remove(journal.tx, &key)?)
        });
        done.map_err(|error| NodeError::new(error.known().unwrap_or(Code::NodeStore)))?;
    }
    Ok(())
}

fn update_alerts(
    node: &Node,
    journal: &JournalWriter<'_>,
    corrected: &[Batch; 2],
    due: &RetraceDue,
) -> Result<(), Problem> {
    let member = journal.booking.member;
    let products = links::products(&journal.index, member, &corrected[0].product)?;
    for row in EXPOSED.under(journal.index.view(), &member) {
        let (key, mut batches) = row?;
        // Goods that arrived after the import cannot have been mistaken for the stock that it traced.
        if Alert::load(journal.tx, &key.1)?.is_none_or(|alert| alert.time_ms < due.since_ms) {
            continue;
        }
        for exposed in &mut batches {
            let Some(site) = exposed.site.map(SiteId) else { continue };
            if !products.contains(&names::product(&exposed.product)?) {
                continue;
            }
            let mut related = related_batches(journal, exposed)?;
            let is_corrected = |batch: &Batch| corrected.iter().any(|it| it.lot == batch.lot);
            if related.iter().any(is_corrected) {
                related.retain(|batch| !is_corrected(batch));
                for batch in related.iter().chain(corrected) {
                    trace(node, journal, (exposed, site), batch, due.is_shared)?;
                }
            }
        }
        EXPOSED.insert(journal.tx, &key, &batches)?;
    }
    Ok(())
}

/// Adds the doses of `batch` that may be spoiled to `exposed`. If it `is_shared`, also holds the stock that may be.
fn trace(
    node: &Node,
    journal: &JournalWriter<'_>,
    (exposed, monitored): (&mut ExposedBatch, SiteId),
    batch: &Batch,
    is_shared: bool,
) -> Result<(), Problem> {
    let JournalWriter { tx, index, booking, now, .. } = journal;
    let log = (&exposed.cause, &ReturnedStays::new());
    let history = BatchHistory::read(*tx, index, (booking.member, batch), monitored, log)?;
    for one in history.on_hand(node, *tx, index)? {
        if let Stock::Counted(site) = one.stock
            && is_shared
            && !one.stays.intersection(&exposed.unusable).is_empty()
        {
            journal.hold_all((batch, site), &journal.new_hold(HoldReason::Temperature)?.unconfirmed())?;
        }
    }
    let doses = exposed.retraced.entry(batch.lot.as_str().to_owned()).or_default();
    doses.open_since_ms = exposed.is_still_usable.then_some(now.0);
    for departure in history.departures {
        if let Stock::Departed(time_ms) = departure.stock.stock
            && departure.stock.fate == StockFate::Dispensed
            && !departure.stock.stays.is_empty()
        {
            match departure.serial {
                Some(serial) => doses.serials.insert(serial.as_str().to_owned()),
                None => doses.times_ms.insert(time_ms),
            };
        }
    }
    Ok(())
}

/// Lists the batch of `exposed`, and those that have shared or taken over its stock.
fn related_batches(journal: &JournalWriter<'_>, exposed: &ExposedBatch) -> Result<Vec<Batch>, Problem> {
    let JournalWriter { tx, index, booking, .. } = journal;
    let mut found = Vec::<Batch>::new();
    let mut open = vec![Batch::find(index, &names::product(&exposed.product)?, &names::lot(&exposed.lot)?)?];
    while let Some(batch) = open.pop() {
        if found.iter().all(|it| it.lot != batch.lot) {
            open.extend(mixed_batches(index, (booking.member, &batch), exposed.since_ms)?);
            let renumbered = RENUMBERED.get(*tx, &batch.key(booking.member))?;
            if let Some((right, _)) = renumbered.filter(|(_, position)| *position > exposed.traced_until) {
                open.push(Batch::find(index, &batch.product, &right)?);
            }
            found.push(batch);
        }
    }
    Ok(found)
}
