//! Decides what a log means for monitored stock. The preview and the import share this decision.

use super::{
    curve::{Curve, period_ms, reading},
    file::LoggerFile,
    handled::{HANDLED, HandledKey},
    limits,
    lookup::index_error,
    monitored::Monitored,
    periods::Periods,
    storage,
};
use crate::{
    domain::{medicines::service::own::BatchKey, stock::inventory::service::book::Location},
    workflows::readings::types::{StockFate, TemperatureFinding},
};
use medproof_basics::{db::Readable, error::Result};
use medproof_core::{
    header::UnixMillis,
    identity::MemberId,
    leaf::{ExcursionInterval, StorageLimits},
};
use medproof_ledger::index::LedgerIndex;
use medproof_lists::LoggerAlarm;
use medproof_rules::{body::TemperatureRangeOverTime, would_exceed_limits};
use std::collections::{BTreeMap, btree_map::Entry};

/// A log, and the means to assess stock by it.
pub(super) struct Assessor {
    pub(super) file: LoggerFile,
    pub(super) member: MemberId,
    pub(super) location: Option<Location>,
    holds_unknown: bool,
    bands: BTreeMap<(i16, i16), Band>,
    /// The excursions of each batch in other logs.
    earlier: BTreeMap<(BatchKey, (i16, i16)), Periods>,
}

/// The log, as seen from one range of storage temperatures.
struct Band {
    excursions: Curve,
    /// The time of the alarms that no excursion explains.
    alarms: Periods,
}

/// The result for one piece of stock.
pub(super) struct Assessment {
    pub(super) monitored: Monitored,
    pub(super) key: HandledKey,
    pub(super) limits: Option<StorageLimits>,
    /// Whether its readings go on the ledger.
    pub(super) has_ledger_limits: bool,
    /// The time that it spent outside the limits.
    pub(super) outside: Periods,
    /// The periods in which it may have been spoiled. Empty if there is nothing to report.
    pub(super) cause: Periods,
    pub(super) is_exceeded: bool,
    pub(super) finding: TemperatureFinding,
    pub(super) needs_hold: bool,
}

impl Assessor {
    pub(super) const fn new(
        file: LoggerFile,
        member: MemberId,
        location: Option<Location>,
        holds_unknown: bool,
    ) -> Self {
        Self { file, member, location, holds_unknown, bands: BTreeMap::new(), earlier: BTreeMap::new() }
    }

    pub(super) fn assess(
        &mut self,
        rows: &impl Readable,
        index: &LedgerIndex<'_>,
        stock: Vec<Monitored>,
    ) -> Result<Vec<Assessment>> {
        let mut all = stock.into_iter().map(|monitored| self.begin(index, monitored)).collect::<Result<Vec<_>>>()?;
        self.add_bands(all.iter().filter_map(|assessment| assessment.limits));
        all.iter_mut().try_for_each(|assessment| self.decide(rows, index, assessment))?;
        Ok(all)
    }

    /// Returns the readings to record for stock. A location keeps its whole curve, and its stock only the excursions.
    pub(super) fn readings(&self, assessment: &Assessment) -> Vec<TemperatureRangeOverTime> {
        if self.location.is_none() {
            return self.file.readings.clone();
        }
        self.band(assessment).map(|band| band.excursions.readings(&assessment.monitored.stays)).unwrap_or_default()
    }

    /// Returns true if stock with this finding must go on hold.
    pub(super) fn is_unusable(&self, finding: TemperatureFinding) -> bool {
        finding == TemperatureFinding::Exceeded || (finding == TemperatureFinding::Unknown && self.holds_unknown)
    }

    /// Returns an alarm that concerns stock which the temperatures alone would pass.
    pub(super) fn open_alarm(&self, assessment: &Assessment) -> Option<&LoggerAlarm> {
        let open = self.band(assessment)?.alarms.intersection(&assessment.monitored.stays);
        let limits =
            assessment.limits.filter(|_| assessment.finding == TemperatureFinding::Unknown && !open.is_empty())?;
        self.file.alarms.iter().find(|alarm| concerns(alarm, &limits) && open.overlaps(period_ms(&alarm.period)))
    }

    fn begin(&self, index: &LedgerIndex<'_>, monitored: Monitored) -> Result<Assessment> {
        let (path, limits, on_ledger) = match (monitored.item(), &monitored.goods) {
            (Some(item), _) => {
                (item.path(&index.paths()), limits::of_item(index, self.member, item)?, limits::on_ledger(index, item)?)
            }
            (None, Some(goods)) => (
                index.paths().lot(&goods.product, &goods.lot),
                limits::of_product(index, self.member, &goods.product)?,
                None,
            ),
            (None, None) => return Err(index_error()),
        };
        Ok(Assessment {
            monitored,
            key: (self.member, self.location, path),
            limits,
            has_ledger_limits: on_ledger.is_some(),
            outside: Periods::default(),
            cause: Periods::default(),
            is_exceeded: false,
            finding: TemperatureFinding::NoLimits,
            needs_hold: false,
        })
    }

    /// Prepares the bands that are new. A mark is explained by an excursion in any band, because the logger's alarm
    /// limits fit only some of the medicines around it.
    fn add_bands(&mut self, limits: impl Iterator<Item = StorageLimits>) {
        let new: BTreeMap<_, _> =
            limits.map(|limits| (range(&limits), limits)).filter(|(key, _)| !self.bands.contains_key(key)).collect();
        let curves: Vec<_> = new.into_values().map(|limits| (limits, self.file.curve.outside(&limits))).collect();
        let explained =
            curves.iter().fold(Periods::default(), |all, (_, curve)| all.union(&curve.periods(&Periods::always())));
        for (limits, excursions) in curves {
            let is_open = |alarm: &&LoggerAlarm| {
                concerns(alarm, &limits)
                    && (alarm.millicelsius.is_some() || !explained.overlaps(period_ms(&alarm.period)))
            };
            let alarms = self.file.alarms.iter().filter(is_open).map(|alarm| period_ms(&alarm.period)).collect();
            self.bands.insert(range(&limits), Band { excursions, alarms });
        }
    }

    fn decide(&mut self, rows: &impl Readable, index: &LedgerIndex<'_>, assessment: &mut Assessment) -> Result {
        let Some((band, limits)) = self.band(assessment).zip(assessment.limits) else { return Ok(()) };
        let stays = &assessment.monitored.stays;
        let possible = band.excursions.possible_periods(stays);
        let unknown = self.file.unknown.intersection(stays).union(&band.alarms.intersection(stays));
        assessment.outside = band.excursions.periods(stays);
        let held = HANDLED.get(rows, &assessment.key)?.unwrap_or_default().held;
        let is_on_hand = assessment.monitored.fate == StockFate::OnHand;
        let is_new = |periods: &Periods| !(periods.is_empty() || (is_on_hand && held.covers(periods)));
        // Nobody can say how far a temperature beyond the sensor's range went, so no allowance applies to it.
        let is_off_scale = is_new(&self.file.off_scale.intersection(stays));
        assessment.is_exceeded =
            is_off_scale || (!possible.is_empty() && self.is_exceeded(rows, index, assessment, &limits)?);
        assessment.finding = if assessment.is_exceeded && is_new(&assessment.outside) {
            TemperatureFinding::Exceeded
        } else if is_new(&unknown) {
            TemperatureFinding::Unknown
        } else if is_new(&assessment.outside) {
            TemperatureFinding::Tolerated
        } else if possible.is_empty() && unknown.is_empty() {
            TemperatureFinding::Within
        } else {
            TemperatureFinding::HeldBefore
        };
        assessment.needs_hold = is_on_hand && self.is_unusable(assessment.finding);
        assessment.cause = if assessment.is_exceeded { possible.union(&unknown) } else { unknown };
        Ok(())
    }

    fn is_exceeded(
        &mut self,
        rows: &impl Readable,
        index: &LedgerIndex<'_>,
        assessment: &Assessment,
        limits: &StorageLimits,
    ) -> Result<bool> {
        let exposures =
            assessment.monitored.item().map(|item| limits::exposures(index, item)).transpose()?.unwrap_or_default();
        let mut outside = assessment.outside.clone();
        if let Some(batch) = assessment.monitored.batch_key(self.member).filter(|_| !assessment.has_ledger_limits) {
            outside = outside.union(match self.earlier.entry((batch, range(limits))) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(entry) => {
                    let stored = storage::of_batch(rows, &entry.key().0)?;
                    let all = Periods::of_readings(stored.iter().filter(|reading| reading.is_out_of_range(limits)));
                    entry.insert(all.without(&self.file.curve.outside(limits).possible_periods(&Periods::always())))
                }
            });
        }
        let intervals = outside
            .iter()
            .map(|period| ExcursionInterval { start: UnixMillis(period.start), end: UnixMillis(period.end) });
        Ok(would_exceed_limits(&exposures, &intervals.collect::<Vec<_>>(), limits))
    }

    fn band(&self, assessment: &Assessment) -> Option<&Band> {
        self.bands.get(&range(&assessment.limits?))
    }
}

/// Returns false if an alarm names a temperature that is within the limits.
fn concerns(alarm: &LoggerAlarm, limits: &StorageLimits) -> bool {
    alarm.millicelsius.is_none_or(|value| reading(0..1, value, value).is_out_of_range(limits))
}

pub(super) const fn range(limits: &StorageLimits) -> (i16, i16) {
    (limits.min_decicelsius, limits.max_decicelsius)
}
