//! Traces an alert's counted stock again after a late entry, a correction or a count has changed its past.

use super::{
    counted_history::{BatchHistory, ReturnedStays},
    incident::{EXPOSED, ExposedBatch, RetracedDoses},
    monitored::Stock,
};
use crate::{
    domain::{
        medicines::service::{links, own::BatchKey},
        restrictions::types::HoldReason,
        stock::counted::{
            service::{
                Booking,
                batch::Batch,
                dispensing::RENUMBERED,
                mixes::mixed_batches,
                retraces::RETRACES_DUE,
                writer::{self, JournalWriter},
            },
            types::EntryKind,
        },
    },
    workflows::readings::types::StockFate,
};
use medproof_basics::{alert::Alert, code::Code, db::Readable, error::NodeError};
use medproof_core::hash::Digest;
use medproof_ledger::node::Node;
use medproof_platform::api::{names, problem::Problem};
use medproof_rules::body::SiteId;
use std::collections::BTreeMap;

/// The part of a batch that the books trace to an alert.
#[derive(Default)]
struct Traced {
    /// The base units at each site whose stock must not be used.
    stock: BTreeMap<u64, u64>,
    doses: RetracedDoses,
}

/// The stock that a new trace puts on hold.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Scope {
    /// None of it.
    Patients,
    /// The stock that the open booking has affected. Other stock has been held, and may have been set aside or released.
    Booking,
    All,
}

/// Brings the holds and the patient lists of temperature alerts up to date with the changes since the last call.
pub fn retrace(node: &Node) -> Result<(), NodeError> {
    for row in RETRACES_DUE.all(&node.view()) {
        let (key, due) = row?;
        let (_, one @ (member, ..), other) = &key;
        let booking = Booking { member: *member, staff: &due.staff, request: Digest::ZERO };
        let done = writer::commit(node, booking, EntryKind::Adjustment, |journal| {
            if RETRACES_DUE.contains(journal.tx, &key)? {
                let find = |(_, product, lot): &BatchKey| Batch::find(&journal.index, product, lot);
                let scope = if due.needs_holds { Scope::All } else { Scope::Patients };
                update_alerts(node, journal, &[find(one)?, find(other)?], due.since_ms, scope)?;
            }
            Ok(RETRACES_DUE.remove(journal.tx, &key)?)
        });
        done.map_err(|error| NodeError::new(error.known().unwrap_or(Code::NodeStore)))?;
    }
    Ok(())
}

/// Like [`retrace`], for a move that `journal` has just dated back to `time_ms`.
pub(crate) fn retrace_move(
    node: &Node,
    journal: &JournalWriter<'_>,
    batch: &Batch,
    time_ms: u64,
) -> Result<(), Problem> {
    update_alerts(node, journal, std::slice::from_ref(batch), time_ms, Scope::Booking)
}

fn update_alerts(
    node: &Node,
    journal: &JournalWriter<'_>,
    changed: &[Batch],
    since_ms: u64,
    scope: Scope,
) -> Result<(), Problem> {
    let (member, Some(first)) = (journal.booking.member, changed.first()) else { return Ok(()) };
    let products = links::products(&journal.index, member, &first.product)?;
    let is_changed = |batch: &Batch| changed.iter().any(|it| it.lot == batch.lot);
    for key in EXPOSED.under(journal.index.view(), &member).keys() {
        let key = key?;
        // Anything that happened after the import has met its holds.
        if Alert::load(journal.tx, &key.1)?.is_none_or(|alert| alert.time_ms < since_ms) {
            continue;
        }
        let mut batches = EXPOSED.require(journal.tx, &key)?;
        for exposed in &mut batches {
            let Some(site) = exposed.site.map(SiteId) else { continue };
            if !products.contains(&names::product(&exposed.product)?) {
                continue;
            }
            let related = related_batches(journal, exposed)?;
            if related.iter().any(is_changed) {
                for batch in related.iter().filter(|it| !is_changed(it)).chain(changed) {
                    update_batch(node, journal, (exposed, site), batch, scope)?;
                }
            }
        }
        EXPOSED.insert(journal.tx, &key, &batches)?;
    }
    Ok(())
}

/// Adds the doses of `batch` that may be spoiled to `exposed`, and holds its stock.
fn update_batch(
    node: &Node,
    journal: &JournalWriter<'_>,
    (exposed, site): (&mut ExposedBatch, SiteId),
    batch: &Batch,
    scope: Scope,
) -> Result<(), Problem> {
    let after = trace(node, (journal, journal.tx), (exposed, site), batch)?;
    let before = match scope {
        Scope::Booking => trace(node, (journal, journal.index.view()), (exposed, site), batch)?,
        Scope::Patients | Scope::All => Traced::default(),
    };
    for (site, units) in after.stock {
        if scope != Scope::Patients && before.stock.get(&site).is_none_or(|earlier| *earlier < units) {
            journal.hold_all((batch, SiteId(site)), &journal.new_hold(HoldReason::Temperature)?.unconfirmed())?;
        }
    }
    let doses = exposed.retraced.entry(batch.lot.as_str().to_owned()).or_default();
    doses.times_ms.extend(&after.doses.times_ms - &before.doses.times_ms);
    doses.serials.extend(&after.doses.serials - &before.doses.serials);
    doses.open_since_ms = doses.open_since_ms.or(exposed.is_still_usable.then_some(journal.now.0));
    Ok(())
}

fn trace(
    node: &Node,
    (journal, rows): (&JournalWriter<'_>, &impl Readable),
    (exposed, monitored): (&ExposedBatch, SiteId),
    batch: &Batch,
) -> Result<Traced, Problem> {
    let log = (&exposed.cause, &ReturnedStays::new());
    let history = BatchHistory::read(rows, &journal.index, (journal.booking.member, batch), monitored, log)?;
    let mut traced = Traced::default();
    for one in history.on_hand(node, rows, &journal.index)? {
        if let (Stock::Counted(site), Some(goods)) = (one.stock, one.goods)
            && !one.stays.intersection(&exposed.unusable).is_empty()
        {
            traced.stock.insert(site.0, goods.units);
        }
    }
    for departure in history.departures {
        if let Stock::Departed(time_ms) = departure.stock.stock
            && departure.stock.fate == StockFate::Dispensed
            && !departure.stock.stays.is_empty()
        {
            match departure.serial {
                Some(serial) => traced.doses.serials.insert(serial.as_str().to_owned()),
                None => traced.doses.times_ms.insert(time_ms),
            };
        }
    }
    Ok(traced)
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
