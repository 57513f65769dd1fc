//! Numbers a member's events in order of arrival, so that subscribers can resume where they left off.
//!
//! Unlike timestamps, arrival numbers never go backwards. Older versions stored events without a number, and those
//! events are later given numbers below [`FIRST`]. Row 0 has no event; it marks that this migration is complete.

use super::storage::{EVENT_SCOPE, event_keys, load_event};
use medproof_basics::{
    db::{self, Readable, Table, Transaction},
    error::Result,
    rows::RowStore,
};
use medproof_core::identity::MemberId;

/// Assigns `number` to `event`.
pub(crate) fn assign(tx: &Transaction<'_>, member: MemberId, number: u64, event: &[u8]) -> Result {
    ARRIVALS.insert(tx, &(member, number), &event.to_vec())
}

/// Returns the arrival number for the member's next event.
pub(crate) fn next_arrival(source: &(impl Readable + ?Sized), member: MemberId) -> Result<u64> {
    let last = ARRIVALS.under(source, &member).descending().first()?;
    Ok(last.map_or(FIRST, |((_, number), _)| FIRST.max(number + 1)))
}

/// Returns the arrival number and key of up to `limit` of the member's events, starting at arrival number `from`.
pub(crate) fn events_since(
    source: &(impl Readable + ?Sized),
    member: MemberId,
    from: u64,
    limit: usize,
) -> Result<Vec<(u64, Vec<u8>)>> {
    let found = ARRIVALS.under(source, &member).from(&(member, from.max(1))).limit(limit);
    found.map(|row| row.map(|((_, number), event)| (number, event))).collect()
}

/// Numbers the events stored by older versions, in order of record time.
pub(crate) fn number_legacy_events(rows: &dyn RowStore, member: MemberId) -> Result {
    if ARRIVALS.contains(rows, &(member, 0))? {
        return Ok(());
    }
    let mut earlier = Vec::new();
    for event in event_keys(rows, member) {
        let event = event?;
        if let Some(stored) = load_event(rows, member, &event)?.filter(|stored| stored.arrival.is_none()) {
            earlier.push((stored.record_ms, event));
        }
    }
    earlier.sort();
    // The numbering is deterministic, so if this loop is interrupted, the next run assigns the same numbers.
    for (part, first) in earlier.chunks(BATCH_SIZE).zip((1..).step_by(BATCH_SIZE)) {
        db::write_to(rows, EVENT_SCOPE, |tx| {
            part.iter().zip(first..).try_for_each(|((_, event), number)| assign(tx, member, number, event))
        })?;
    }
    db::write_to(rows, EVENT_SCOPE, |tx| assign(tx, member, 0, &[]))
}

/// Event keys, by member and arrival number.
const ARRIVALS: Table<(MemberId, u64), Vec<u8>> = Table::new("epcis-arrival");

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
        db::write_to(&rows, EVENT_SCOPE, |tx| {
            assign(tx, ME, FIRST, b"a").and(assign(tx, MemberId(8), FIRST + 5, b"b"))
        })
        .expect("written");
        assert_eq!((next_arrival(&rows, ME), next_arrival(&rows, MemberId(8))), (Ok(FIRST + 1), Ok(FIRST + 6)));
        assert_eq!(events_since(&rows, ME, 0, 9), Ok(vec![(FIRST, b"a".to_vec())]));
        assert_eq!(events_since(&rows, ME, FIRST + 1, 9), Ok(Vec::new()));
    }
}
