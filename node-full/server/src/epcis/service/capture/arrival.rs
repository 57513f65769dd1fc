//! Numbers a member's events in order of arrival, so that subscribers can resume where they left off.
//!
//! | table | key | value |
//! |---|---|---|
//! | epcis-arrival | member u32 ‖ number u64 | event key 32 |
//!
//! Unlike timestamps, arrival numbers never go backwards. Older versions stored events without a number, and those
//! events are later given numbers below [`FIRST`]. Row 0 has no event; it marks that this migration is complete.

use super::storage::{list_event_keys, load_event};
use medproof_basics::{
    error::Result,
    rows::{RowChange, RowStore},
};
use medproof_core::identity::MemberId;

/// Builds the row that assigns `number` to `event`.
pub(crate) fn row(member: MemberId, number: u64, event: &[u8]) -> RowChange {
    RowChange { table: ARRIVAL, key: key(member, number), value: Some(event.to_vec()) }
}

/// Returns the arrival number for the member's next event.
pub(crate) fn next_arrival(rows: &dyn RowStore, member: MemberId) -> Result<u64> {
    let last = rows.last(ARRIVAL, Some(&key(member, u64::MAX)), 1)?.pop();
    let number = last.and_then(|(key, _)| number_in(member, &key));
    Ok(number.map_or(FIRST, |number| FIRST.max(number + 1)))
}

/// Returns the arrival number and key of up to `limit` of the member's events, starting at arrival number `from`.
pub(crate) fn events_since(
    rows: &dyn RowStore,
    member: MemberId,
    from: u64,
    limit: usize,
) -> Result<Vec<(u64, Vec<u8>)>> {
    let found = rows.from(ARRIVAL, &key(member, from.max(1)), limit)?.into_iter();
    Ok(found.map_while(|(key, event)| Some((number_in(member, &key)?, event))).collect())
}

/// Numbers the events stored by older versions, in order of record time.
pub(crate) fn number_legacy_events(rows: &dyn RowStore, member: MemberId) -> Result {
    if rows.get(ARRIVAL, &key(member, 0))?.is_some() {
        return Ok(());
    }
    let mut earlier = Vec::new();
    for (_, event) in list_event_keys(rows, member, None, 0, usize::MAX)? {
        if let Some(stored) = load_event(rows, member, &event)?.filter(|stored| stored.arrival.is_none()) {
            earlier.push((stored.record_ms, event));
        }
    }
    earlier.sort();
    // The numbering is deterministic, so if this loop is interrupted, the next run assigns the same numbers.
    for (part, first) in earlier.chunks(BATCH_SIZE).zip((1..).step_by(BATCH_SIZE)) {
        rows.put(part.iter().zip(first..).map(|((_, event), number)| row(member, number, event)).collect())?;
    }
    rows.put(vec![row(member, 0, &[])])
}

fn key(member: MemberId, number: u64) -> Vec<u8> {
    [&member.0.to_be_bytes()[..], &number.to_be_bytes()].concat()
}

fn number_in(member: MemberId, key: &[u8]) -> Option<u64> {
    let number = key.strip_prefix(&member.0.to_be_bytes())?;
    number.try_into().ok().map(u64::from_be_bytes)
}

const ARRIVAL: &str = "epcis-arrival";

/// The first number assigned on arrival.
const FIRST: u64 = 1 << 32;

/// Number of rows written per transaction.
const BATCH_SIZE: usize = 1_000;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use medproof_basics::rows::InMemoryRowStore;

    const ME: MemberId = MemberId(7);

    #[test]
    fn numbers_increase_per_member() {
        let rows = InMemoryRowStore::default();
        assert_eq!(next_arrival(&rows, ME), Ok(FIRST));
        number_legacy_events(&rows, ME).expect("counted");
        assert_eq!((next_arrival(&rows, ME), events_since(&rows, ME, 0, 9)), (Ok(FIRST), Ok(Vec::new())));
        rows.put(vec![row(ME, FIRST, b"a"), row(MemberId(8), FIRST + 5, b"b")]).expect("written");
        assert_eq!((next_arrival(&rows, ME), next_arrival(&rows, MemberId(8))), (Ok(FIRST + 1), Ok(FIRST + 6)));
        assert_eq!(events_since(&rows, ME, 0, 9), Ok(vec![(FIRST, b"a".to_vec())]));
        assert_eq!(events_since(&rows, ME, FIRST + 1, 9), Ok(Vec::new()));
    }
}
