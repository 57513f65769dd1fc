//! Follows the counted stock of a batch from a monitored location through the journal.
//!
//! Counted units have no identity. So all units at a location share the past of any that were moved there, until that
//! location has none left. Mixed batches count as one stock. Units that a count finds in place of another batch
//! share its past. Late entries and corrections count at the time when the goods really moved.

use super::{
    counted,
    monitored::{Goods, Monitored, Stock},
    periods::Periods,
};
use crate::{
    domain::{
        medicines::{service::own, types::quantity::PackContents},
        stock::counted::{
            service::{
                batch::{Batch, signed},
                corrections::{Correction, Moment},
                journal::{self, BATCH_ENTRIES},
                missing_holds::MAX_SURPLUS_AGE_MS,
                mixes::mixed_batches,
                restatement::without_cancelled,
                writer::counted_batches,
            },
            types::{EntryKind, EntryUnits, JournalEntry},
        },
        stock::notes::BATCH_CORRECTED,
    },
    workflows::readings::types::StockFate,
};
use medproof_basics::{db::Readable, error::Result};
use medproof_core::identity::{MemberId, Serial};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::problem::Problem;
use medproof_rules::body::SiteId;
use std::collections::HashMap;

/// The stays of the units that have come back from packs with serials, by the ID of their dispensing.
pub(super) type ReturnedStays = HashMap<String, Periods>;

/// The movements of a batch since a log began.
pub(super) struct BatchHistory<'a> {
    member: MemberId,
    batch: &'a Batch,
    contents: PackContents,
    monitored: SiteId,
    extent: &'a Periods,
    returned: &'a ReturnedStays,
    /// The stays of the units at each site. At the monitored site, the last stay has no end.
    stays: HashMap<u64, Periods>,
    /// The stays of the units that a move's first entry took.
    moving: Periods,
    /// All times at which the monitored site had any of the batch, before its current stay.
    ended_stays: Periods,
    /// The index in `departures` of each dispensing.
    dispensings: HashMap<String, usize>,
    pub(super) departures: Vec<Departure>,
    /// The counts that did not find units which had been at the monitored site.
    pub(super) losses: Vec<Loss>,
}

/// Units that may have been counted, or dispensed, under another batch.
pub(super) struct Loss {
    site: u64,
    time_ms: u64,
    stays: Periods,
}

/// Units that left the counted stock.
pub(super) struct Departure {
    pub(super) stock: Monitored,
    /// The serial under which the box went on the ledger.
    pub(super) serial: Option<Serial>,
    /// Whether they were booked under this batch, and not one that it is mixed with.
    is_own: bool,
}

impl<'a> BatchHistory<'a> {
    pub(super) fn read(
        rows: &impl Readable,
        index: &LedgerIndex<'_>,
        (member, batch): (MemberId, &'a Batch),
        monitored: SiteId,
        log @ (extent, _): (&'a Periods, &'a ReturnedStays),
    ) -> std::result::Result<Self, Problem> {
        let surpluses = surpluses(rows, (member, batch), extent)?;
        let others =
            if surpluses.is_empty() { Vec::new() } else { counted_batches(rows, index, member, &batch.product)? };
        let mut swapped = Vec::new();
        for other in others.iter().filter(|other| other.lot != batch.lot) {
            for loss in BatchHistory::follow(rows, index, (member, other), monitored, log, &[])?.losses {
                let is_near = |it: &&JournalEntry| {
                    it.site == loss.site && it.time_ms.abs_diff(loss.time_ms) <= MAX_SURPLUS_AGE_MS
                };
                let found_ms = surpluses.iter().filter(is_near).map(|it| it.time_ms).max();
                swapped.extend(found_ms.map(|time_ms| Loss { time_ms: time_ms.max(loss.time_ms), ..loss }));
            }
        }
        Ok(Self::follow(rows, index, (member, batch), monitored, log, &swapped)?)
    }

    /// Like [`Self::read`]. The `swapped` units of other batches were among its own until their time.
    fn follow(
        rows: &impl Readable,
        index: &LedgerIndex<'_>,
        (member, batch): (MemberId, &'a Batch),
        monitored: SiteId,
        (extent, returned): (&'a Periods, &'a ReturnedStays),
        swapped: &[Loss],
    ) -> Result<Self> {
        let start_ms = extent.start_ms().unwrap_or(0);
        let contents = own::batch_contents(rows, index, &batch.key(member))?;
        let mut balances = HashMap::<_, i64>::new();
        let mut entries = Vec::new();
        for one in mixed_batches(index, (member, batch), start_ms)?.iter().chain([batch]) {
            for site in one.sites(rows, member)? {
                *balances.entry(site.0).or_default() += signed(one.stock(rows, index, member, site)?.units);
            }
            let size = own::batch_contents(rows, index, &one.key(member))?.size();
            entries.extend(timeline(rows, (member, one), start_ms)?.into_iter().map(|it| (it.units_at(size), it)));
        }
        entries.sort_by_key(|(_, entry)| (entry.time_ms, entry.number));
        for (change, entry) in &entries {
            *balances.entry(entry.site).or_default() -= change;
        }
        let was_there = balances.get(&monitored.0).is_some_and(|units| *units > 0);
        let mut history = Self {
            member,
            batch,
            contents,
            monitored,
            extent,
            returned,
            stays: was_there.then(|| (monitored.0, Periods::always())).into_iter().collect(),
            moving: Periods::default(),
            ended_stays: Periods::default(),
            dispensings: HashMap::new(),
            departures: Vec::new(),
            losses: Vec::new(),
        };
        for &(change, ref entry) in &entries {
            for loss in swapped.iter().filter(|it| it.site == entry.site && entry.time_ms <= it.time_ms) {
                let stays = history.stays.entry(entry.site).or_default();
                *stays = stays.union(&loss.stays);
            }
            let balance = balances.entry(entry.site).or_default();
            *balance += change;
            if change > 0 {
                history.arrive(entry, change.unsigned_abs());
                continue;
            }
            if *balance < 0 {
                history.arrive(&JournalEntry { kind: EntryKind::Adjustment, ..entry.clone() }, 0);
            }
            history.depart(entry, change.unsigned_abs(), *balance == 0);
        }
        history.departures.retain(|departure| departure.is_own);
        Ok(history)
    }

    /// Lists today's stock at each location.
    pub(super) fn on_hand(&self, node: &Node, rows: &impl Readable, index: &LedgerIndex<'_>) -> Result<Vec<Monitored>> {
        counted::on_hand(node, rows, index, (self.member, self.batch), |site| self.stays_until(site.0, u64::MAX))
    }

    fn arrive(&mut self, entry: &JournalEntry, units: u64) {
        let anywhere = self.any_stays_until(entry.time_ms);
        let in_pack = entry.details.dispensing.as_ref().and_then(|id| self.returned.get(id));
        let earlier = entry.details.dispensing.as_ref().and_then(|id| self.dispensings.get(id));
        // The reversal of a removal has its time, so it comes right after it.
        let is_reversal = matches!(entry.kind, EntryKind::WriteOff | EntryKind::SupplierReturn);
        let is_its = |last: &&mut Departure| matches!(last.stock.stock, Stock::Departed(ms) if ms == entry.time_ms);
        let earlier = match earlier {
            Some(at) => self.departures.get_mut(*at),
            None if is_reversal => self.departures.last_mut().filter(is_its),
            None => None,
        };
        let earlier = earlier.map(|departure| &mut departure.stock);
        let (past, since_ms) = match (entry.kind, earlier) {
            (EntryKind::Move, _) => (self.moving.clone(), entry.time_ms),
            (
                EntryKind::Undo | EntryKind::PatientReturn | EntryKind::WriteOff | EntryKind::SupplierReturn,
                Some(Monitored { stock: Stock::Departed(time_ms), goods: Some(goods), stays, .. }),
            ) => {
                goods.units = goods.units.saturating_sub(units);
                (stays.clone(), if entry.kind == EntryKind::Undo { *time_ms } else { entry.time_ms })
            }
            _ if entry.corrects_receipt() => (anywhere, 0),
            (EntryKind::Receipt | EntryKind::PatientReturn, _) if entry.details.serial.is_none() => {
                (Periods::default(), entry.time_ms)
            }
            // A correction of the books: the units were there all along, or came from the monitored site unbooked.
            (EntryKind::Adjustment, _) => (anywhere, 0),
            _ => (Periods::default(), 0),
        };
        let stays = self.stays.entry(entry.site).or_default();
        *stays = stays
            .iter()
            .chain(past.iter())
            .chain(in_pack.into_iter().flat_map(Periods::iter))
            .chain((entry.site == self.monitored.0).then_some(since_ms..u64::MAX))
            .collect();
    }

    fn depart(&mut self, entry: &JournalEntry, units: u64, is_last: bool) {
        // A box whose batch was corrected may have come from any location of its true batch.
        let is_corrected = entry.details.reason.as_deref() == Some(BATCH_CORRECTED);
        let stays = if is_corrected {
            self.any_stays_until(entry.time_ms)
        } else {
            self.stays_until(entry.site, entry.time_ms)
        };
        if is_last {
            self.ended_stays = self.ended_stays.union(&stays);
            self.stays.remove(&entry.site);
        }
        if entry.kind == EntryKind::Adjustment && entry.details.dispensing.is_none() && !stays.is_empty() {
            self.losses.push(Loss { site: entry.site, time_ms: entry.time_ms, stays: stays.clone() });
        }
        let fate = match entry.kind {
            EntryKind::Dispense | EntryKind::Receipt if !entry.corrects_receipt() => StockFate::Dispensed,
            EntryKind::SupplierReturn => StockFate::SentOn,
            EntryKind::WriteOff => StockFate::WrittenOff,
            // A corrected return: the patient has kept these units.
            EntryKind::PatientReturn => {
                let earlier = entry.details.dispensing.as_ref().and_then(|id| self.dispensings.get(id));
                if let Some(goods) = earlier.and_then(|at| self.departures.get_mut(*at)?.stock.goods.as_mut()) {
                    goods.units += units;
                }
                return;
            }
            _ => {
                self.moving = stays;
                return;
            }
        };
        self.dispensings.extend(entry.details.dispensing.clone().map(|id| (id, self.departures.len())));
        let goods = Some(Goods::of(self.batch, self.contents, units));
        self.departures.push(Departure {
            stock: Monitored { stock: Stock::Departed(entry.time_ms), goods, fate, ward: None, stays },
            serial: entry.details.serial.as_deref().and_then(|serial| Serial::new(serial).ok()),
            is_own: entry.lot == self.batch.lot.as_str(),
        });
    }

    fn any_stays_until(&self, end_ms: u64) -> Periods {
        self.ended_stays.union(&self.stays_until(self.monitored.0, end_ms))
    }

    fn stays_until(&self, site: u64, end_ms: u64) -> Periods {
        let stays = self.stays.get(&site).into_iter().flat_map(|stays| stays.within(0..end_ms));
        self.extent.intersection(&stays.collect())
    }
}

/// Lists the counts and shortfalls that have found more of a batch than the books had, since a log began.
pub(super) fn surpluses(
    rows: &impl Readable,
    (member, batch): (MemberId, &Batch),
    extent: &Periods,
) -> Result<Vec<JournalEntry>> {
    let mut found = Vec::new();
    for entry in timeline(rows, (member, batch), extent.start_ms().unwrap_or(0))? {
        if entry.kind == EntryKind::Adjustment
            && entry.units.map_or(entry.change, |it| it.change) > 0
            && Correction::of_entry(rows, member, entry.number)?.is_none()
        {
            found.push(entry);
        }
    }
    Ok(found)
}

/// Lists the entries whose goods have moved since `since_ms`, with their real times.
fn timeline(rows: &impl Readable, (member, batch): (MemberId, &Batch), since_ms: u64) -> Result<Vec<JournalEntry>> {
    let numbers = BATCH_ENTRIES.under(rows, &batch.key(member)).descending().keys();
    let booked = numbers.map(|key| journal::entry(rows, member, key?.3));
    let newest_first: Vec<_> =
        booked.take_while(|entry| entry.as_ref().map_or(true, |it| it.time_ms >= since_ms)).collect();
    let mut entries = without_cancelled(rows, member, newest_first.into_iter().rev())?;
    let mut moves = Vec::new();
    for entry in &mut entries {
        // The units of a dose that is undone into another location may have stayed where they were until the undo.
        if entry.kind == EntryKind::Undo {
            let site = journal::entry(rows, member, Correction::root(rows, member, entry.number)?)?.site;
            if site != entry.site {
                let arrival = JournalEntry { kind: EntryKind::Move, ..entry.clone() };
                let units = arrival.units.map(|units| EntryUnits { change: -units.change, ..units });
                moves.extend([JournalEntry { site, change: -arrival.change, units, ..arrival.clone() }, arrival]);
                entry.site = site;
            }
        }
        entry.time_ms = Moment::time_of(rows, member, entry)?;
    }
    entries.append(&mut moves);
    entries.retain(|entry| entry.time_ms >= since_ms);
    Ok(entries)
}
