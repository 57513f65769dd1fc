//! Traces an alert's counted stock again after a late entry, a correction or a count has changed its past.

use super::{
    counted_history::{BatchHistory, ReturnedStays},
    import::apply_stored,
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
                retraces::{RETRACES_DUE, RetraceGap},
                writer::{self, JournalWriter},
            },
            types::EntryKind,
        },
    },
    workflows::readings::types::StockFate,
};
use medproof_basics::{
    alert::{Alert, storage},
    code::Code,
    db::{Readable, Table},
    error::NodeError,
};
use medproof_core::hash::Digest;
use medproof_ledger::node::Node;
use medproof_platform::api::{names, problem::Problem};
use medproof_rules::body::SiteId;
use std::collections::BTreeSet;

/// The part of a batch that the books trace to an alert.
#[derive(Default)]
struct Traced {
    /// The sites whose stock must not be used.
    sites: BTreeSet<u64>,
    doses: RetracedDoses,
}

/// The part of a new trace that counts.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Scope {
    Gap(RetraceGap),
    /// The changes by an open move to this site. Other stock has been held, and may have been set aside or released.
    Move(SiteId),
}

/// Brings the holds and the patient lists of temperature alerts up to date with the changes since the last call.
pub fn retrace(node: &Node) -> Result<(), NodeError> {
    for row in RETRACES_DUE.all(&node.view()) {
        let (key, due) = row?;
        let (_, one @ (member, ..), other) = &key;
        let booking = Booking { member: *member, staff: &due.staff, request: Digest::ZERO };
        let update = |journal: &mut JournalWriter<'_>| {
            if RETRACES_DUE.contains(journal.tx, &key)? {
                let find = |(_, product, lot): &BatchKey| Batch::find(&journal.index, product, lot);
                update_alerts(node, journal, &[find(one)?, find(other)?], due.since_ms, Scope::Gap(due.gap))?;
            }
            Ok(RETRACES_DUE.remove(journal.tx, &key)?)
        };
        let applied = if due.has_moved { apply_stored(node, booking, &one.1, due.since_ms) } else { Ok(()) };
        let done = applied.and_then(|()| writer::commit(node, booking, EntryKind::Adjustment, update));
        done.map_err(|error| NodeError::new(error.known().unwrap_or(Code::NodeStore)))?;
    }
    REOPENINGS_DUE.all(&node.view()).keys().try_for_each(|id| reopen(node, &id?))
}

/// Puts an alert back among the open ones.
fn reopen(node: &Node, id: &String) -> Result<(), NodeError> {
    node.db().write(storage::SCOPE, |tx| {
        if let Some(mut alert) = Alert::load(tx, id)?.filter(|alert| alert.outcome.is_some()) {
            alert.earlier.extend(alert.outcome.take());
            alert.save(tx)?;
        }
        REOPENINGS_DUE.remove(tx, id)
    })
}

/// Like [`retrace`], for a move that `journal` has just dated back to `time_ms`.
pub(crate) fn retrace_move(
    node: &Node,
    journal: &JournalWriter<'_>,
    (batch, to): (&Batch, SiteId),
    time_ms: u64,
) -> Result<(), Problem> {
    journal.retrace_arrival(batch, time_ms, RetraceGap::EarlierDoses)?;
    update_alerts(node, journal, std::slice::from_ref(batch), time_ms, Scope::Move(to))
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
        let Some(alert) = Alert::load(journal.tx, &key.1)?.filter(|alert| alert.time_ms >= since_ms) else { continue };
        let mut batches = EXPOSED.require(journal.tx, &key)?;
        let listed = count_doses(&batches);
        for exposed in &mut batches {
            let Some(site) = exposed.site.map(SiteId) else { continue };
            if !products.contains(&names::product(&exposed.product)?) {
                continue;
            }
            let related = related_batches(journal, exposed)?;
            if related.iter().any(is_changed) {
                for batch in related.iter().filter(|it| !is_changed(it)).chain(changed) {
                    update_batch(node, journal, (exposed, site), batch, (scope, alert.time_ms))?;
                }
            }
        }
        if count_doses(&batches) > listed {
            REOPENINGS_DUE.insert(journal.tx, &alert.id, &())?;
        }
        EXPOSED.insert(journal.tx, &key, &batches)?;
    }
    Ok(())
}

/// Counts the different dispensings and boxes that an alert names.
fn count_doses(batches: &[ExposedBatch]) -> usize {
    let retraced = || batches.iter().flat_map(|it| it.retraced.values());
    let times = batches.iter().flat_map(|it| &it.dispensings).chain(retraced().flat_map(|it| &it.times_ms));
    let serials = batches.iter().flat_map(|it| it.packs.keys()).chain(retraced().flat_map(|it| &it.serials));
    times.collect::<BTreeSet<_>>().len() + serials.collect::<BTreeSet<_>>().len()
}

/// Adds the doses of `batch` that may be spoiled to `exposed`, and holds its stock.
fn update_batch(
    node: &Node,
    journal: &JournalWriter<'_>,
    (exposed, site): (&mut ExposedBatch, SiteId),
    batch: &Batch,
    (scope, alert_ms): (Scope, u64),
) -> Result<(), Problem> {
    let until_ms = if scope == Scope::Gap(RetraceGap::EarlierDoses) { alert_ms } else { u64::MAX };
    let after = trace(node, (journal, journal.tx), (exposed, site), (batch, until_ms))?;
    let before = match scope {
        Scope::Move(_) => trace(node, (journal, journal.index.view()), (exposed, site), (batch, until_ms))?,
        Scope::Gap(_) => Traced::default(),
    };
    for site in after.sites {
        let needs_hold = match scope {
            Scope::Move(to) => site == to.0 || !before.sites.contains(&site),
            Scope::Gap(gap) => gap == RetraceGap::Holds,
        };
        if needs_hold {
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
    (batch, until_ms): (&Batch, u64),
) -> Result<Traced, Problem> {
    let log = (&exposed.cause, &ReturnedStays::new());
    let history = BatchHistory::read(rows, &journal.index, (journal.booking.member, batch), monitored, log)?;
    let mut traced = Traced::default();
    for one in history.on_hand(node, rows, &journal.index)? {
        if let Stock::Counted(site) = one.stock
            && !one.stays.intersection(&exposed.unusable).is_empty()
        {
            traced.sites.insert(site.0);
        }
    }
    for departure in history.departures {
        if let Stock::Departed(time_ms) = departure.stock.stock
            && time_ms <= until_ms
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

/// The IDs of the alerts that have gained patients. Only a transaction of another scope may change an alert.
const REOPENINGS_DUE: Table<String, ()> = Table::new("reading-reopening-due");
