//! The readings that stay in a member's own books.

use super::MINUTE_MS;
use crate::domain::{medicines::service::own::BatchKey, stock::inventory::service::book::Location};
use medproof_basics::{
    db::{Codec, Readable, Table, Transaction},
    error::Result,
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_rules::body::TemperatureRangeOverTime as Reading;

/// Stores the readings that an owner lacks, and returns them.
pub(crate) fn add<Owner: Codec + Clone>(
    tx: &Transaction<'_>,
    table: Table<ReadingKey<Owner>, ()>,
    owner: &Owner,
    readings: &[Reading],
) -> Result<Vec<Reading>> {
    let mut added = Vec::new();
    for reading in readings {
        let temperatures = [reading.lowest_decicelsius, reading.highest_decicelsius].map(i64::from).into();
        let key = (owner.clone(), reading.start, reading.end, temperatures);
        if !table.contains(tx, &key)? {
            table.insert(tx, &key, &())?;
            added.push(*reading);
        }
    }
    Ok(added)
}

/// Returns a batch's readings, oldest first.
pub(crate) fn of_batch(rows: &impl Readable, batch: &BatchKey) -> Result<Vec<Reading>> {
    OF_BATCHES.under(rows, batch).keys().map(|key| reading(&key?)).collect()
}

/// Returns a location's readings of 62 days, up to the last that starts before `until_ms`.
pub(crate) fn of_location(rows: &impl Readable, owner: (MemberId, Location), until_ms: u64) -> Result<Vec<Reading>> {
    let earlier = || OF_LOCATIONS.under(rows, &owner).before(&(owner, UnixMillis(until_ms)));
    let last_ms = earlier().descending().first()?.map_or(0, |((_, start, ..), ())| start.0);
    earlier().from(&(owner, UnixMillis(last_ms.saturating_sub(SERIES_MS)))).keys().map(|key| reading(&key?)).collect()
}

/// Returns a location's readings that may last beyond `since_ms`.
pub(crate) fn since(rows: &impl Readable, owner: (MemberId, Location), since_ms: u64) -> Result<Vec<Reading>> {
    let start = (owner, UnixMillis(since_ms.saturating_sub(SERIES_MS)));
    OF_LOCATIONS.under(rows, &owner).from(&start).keys().map(|key| reading(&key?)).collect()
}

fn reading<Owner>((_, start, end, (lowest, highest)): &ReadingKey<Owner>) -> Result<Reading> {
    let narrow = |value: &i64| i16::try_from(*value).map_err(|_| OF_BATCHES.damaged());
    Ok(Reading { start: *start, end: *end, lowest_decicelsius: narrow(lowest)?, highest_decicelsius: narrow(highest)? })
}

/// An owner, and a reading's start, end, and lowest and highest temperature.
type ReadingKey<Owner> = (Owner, UnixMillis, UnixMillis, (i64, i64));

/// The readings of counted stock, and of packs whose limits are not on the ledger.
pub(crate) const OF_BATCHES: Table<ReadingKey<BatchKey>, ()> = Table::new("stock-reading");
pub(crate) const OF_LOCATIONS: Table<ReadingKey<(MemberId, Location)>, ()> = Table::new("location-reading");

const SERIES_MS: u64 = 62 * 24 * 60 * MINUTE_MS;
