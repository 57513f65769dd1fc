//! The readings of counted stock. They stay in the member's own books, and an excursion puts the stock on hold.

use super::series::excursions;
use crate::domain::{
    medicines::service::{links, own},
    restrictions::{stock_holds, types::HoldReason},
    stock::counted::{
        service::{Booking, batch::Batch, holds::hold_on_hand, writer},
        types::{BatchName, EntryKind},
    },
};
use medproof_basics::{
    db::{Readable, Table},
    error,
    identifiers::parse_product,
};
use medproof_core::{header::UnixMillis, identity::MemberId, leaf::StorageLimits};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::problem::Problem;
use medproof_rules::body::{SiteId, TemperatureRangeOverTime};

/// Returns the batch that a scan without a serial, the scan of a counted box, or the text `PRODUCT LOT` names.
pub(super) fn find_batch(index: &LedgerIndex<'_>, member: MemberId, scan: &str) -> Result<Option<Batch>, Problem> {
    let name = match scan.split_once(' ').filter(|(product, _)| parse_product(product).is_some()) {
        Some((product, lot)) => BatchName { code: None, product: Some(product), lot: Some(lot.trim()) },
        None => BatchName { code: Some(scan), product: None, lot: None },
    };
    if let Some(found) = name.find_box(index, member, SiteId(0))? {
        return Ok(Some(found.named.batch));
    }
    Ok(name.find(index, member)?.map(|named| named.batch))
}

/// Stores the readings that the batch lacks, and returns them. If they take it beyond its limits, holds its stock.
pub(super) fn record(
    node: &Node,
    booking: Booking<'_>,
    batch: &Batch,
    readings: &[TemperatureRangeOverTime],
) -> Result<Vec<TemperatureRangeOverTime>, Problem> {
    let (member, mut added) = (booking.member, Vec::new());
    writer::commit(node, booking, EntryKind::Adjustment, |journal| {
        let sites = batch.sites(journal.tx, member)?;
        for reading in readings.iter().filter(|_| !sites.is_empty()) {
            let temperatures = [reading.lowest_decicelsius, reading.highest_decicelsius].map(i64::from).into();
            let key = (batch.key(member), reading.start, reading.end, temperatures);
            if !READINGS.contains(journal.tx, &key)? {
                READINGS.insert(journal.tx, &key, &())?;
                added.push(*reading);
            }
        }
        let limits = limits(&journal.index, member, batch)?;
        let total_ms: u64 = excursions(&stored(journal.tx, member, batch)?, limits)
            .iter()
            .map(|period| period.end_ms - period.start_ms)
            .sum();
        let is_exceeded =
            limits.is_some_and(|limits| total_ms > u64::from(limits.cumulative_minutes) * super::MINUTE_MS);
        // A release accepts the excursions so far, so only a new one holds the stock again.
        if is_exceeded && !excursions(&added, limits).is_empty() {
            hold_on_hand(journal, batch, &sites, || journal.new_hold(HoldReason::Temperature))?;
        }
        Ok(())
    })?;
    Ok(added)
}

/// Returns the batch's readings, oldest first.
pub(super) fn stored(
    rows: &impl Readable,
    member: MemberId,
    batch: &Batch,
) -> error::Result<Vec<TemperatureRangeOverTime>> {
    let read = |(_, start, end, (lowest, highest)): ReadingKey| {
        let narrow = |value: i64| i16::try_from(value).map_err(|_| READINGS.damaged());
        Ok(TemperatureRangeOverTime {
            start,
            end,
            lowest_decicelsius: narrow(lowest)?,
            highest_decicelsius: narrow(highest)?,
        })
    };
    READINGS.under(rows, &batch.key(member)).keys().map(|key| read(key?)).collect()
}

/// Returns the storage limits of the batch's medicine, under any of its codes.
pub(super) fn limits(index: &LedgerIndex<'_>, member: MemberId, batch: &Batch) -> error::Result<Option<StorageLimits>> {
    for product in links::products(index, member, &batch.product)? {
        if let Some(limits) = own::info(index, member, &product)?.and_then(|info| info.limits) {
            return Ok(Some(limits));
        }
    }
    Ok(None)
}

/// Returns true if any of the batch is on hold because of its temperature.
pub(super) fn is_held(rows: &impl Readable, member: MemberId, batch: &Batch) -> error::Result<bool> {
    Ok(stock_holds::on_parts(rows, &batch.key(member))?.iter().any(|(hold, _)| hold.reason == HoldReason::Temperature))
}

/// A member's batch, and a reading's start, end, and lowest and highest temperature.
type ReadingKey = (own::BatchKey, UnixMillis, UnixMillis, (i64, i64));

const READINGS: Table<ReadingKey, ()> = Table::new("stock-reading");
