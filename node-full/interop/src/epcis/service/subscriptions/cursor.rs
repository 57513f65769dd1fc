//! Tracks a subscriber's position and builds batches of new events.

use super::schedule::Schedule;
use crate::epcis::service::capture::{corrupt_event, events_since, load_event, next_arrival, number_legacy_events};
use jiff::tz::TimeZone;
use medproof_basics::{
    clock,
    error::{NodeError, Result},
    rows::RowStore,
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_epcis::{
    query::EventQuery,
    response::{EpcFormat, StoredEvent, query_document, subscription_document},
};
use serde::{Deserialize, Serialize};

/// The trigger for notifying a subscriber.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub enum DeliveryTrigger {
    /// As soon as there are new events.
    Stream,
    /// On a schedule.
    Schedule(Schedule),
}

/// A subscriber's position in the event stream, and the time of its next notification.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub struct SubscriptionCursor {
    when: DeliveryTrigger,
    #[serde(rename = "tells_nothing_new")]
    report_if_empty: bool,
    /// The arrival number of the next event to read. Each member's events are numbered in order of arrival.
    next: u64,
    /// A filter for subscribers that requested a start time, as (start time, arrival number limit). An event is skipped
    /// if its arrival number is below the limit and it was recorded before the start time.
    earlier: Option<(u64, u64)>,
    /// The next scheduled time.
    due_ms: Option<u64>,
    /// Whether anything has been sent since the schedule last fired.
    #[serde(rename = "is_told")]
    has_sent: bool,
}

/// A query that a subscriber follows.
#[derive(Clone, Copy, Debug)]
pub struct SubscribedQuery<'a> {
    /// The member that owns the events.
    pub member: MemberId,
    /// The query's name.
    pub name: &'a str,
    /// The parsed query.
    pub query: &'a EventQuery,
    /// The subscription ID, if the subscription is stored.
    pub subscription: Option<&'a str>,
    /// The identifier format.
    pub format: EpcFormat,
}

/// The next group of matching events to send to a subscriber.
pub(super) struct EventBatch {
    /// The document to send, if there is one.
    pub(super) document: Option<String>,
    /// The IDs of its events.
    pub(super) event_ids: Vec<String>,
    /// The total size of its events in bytes, without the surrounding document.
    pub(super) len_bytes: usize,
    /// True if no more events are waiting.
    pub(super) is_end: bool,
}

impl SubscriptionCursor {
    /// Creates a cursor that starts at `now`, or at `since` if given. Returns `None` if the schedule never fires. With
    /// `report_if_empty`, a scheduled subscriber is also notified when there are no events.
    pub fn begin(
        rows: &dyn RowStore,
        member: MemberId,
        (when, report_if_empty): (DeliveryTrigger, bool),
        since: Option<UnixMillis>,
        now: UnixMillis,
    ) -> Result<Option<Self>> {
        let end = next_arrival(rows, member)?;
        let mut cursor = Self { when, report_if_empty, next: end, earlier: None, due_ms: None, has_sent: false };
        if !cursor.schedule_next(now) {
            return Ok(None);
        }
        if let Some(since) = since {
            number_legacy_events(rows, member)?;
            // If the start time is in the future, the time filter must also apply to events that have not arrived yet.
            cursor.earlier = Some((since.0, if since.0 > now.0 { u64::MAX } else { end }));
            cursor.next = 1;
        }
        Ok(Some(cursor))
    }

    /// Returns the trigger.
    pub const fn when(&self) -> &DeliveryTrigger {
        &self.when
    }

    /// Returns true if a notification is due.
    pub fn is_due(&self, rows: &dyn RowStore, member: MemberId, now: UnixMillis) -> Result<bool> {
        match (&self.when, self.due_ms) {
            (DeliveryTrigger::Schedule(_), Some(due_ms)) => Ok(due_ms <= now.0),
            _ => Ok(!events_since(rows, member, self.next, 1)?.is_empty()),
        }
    }

    /// Passes all new events to `send`, one document at a time, and calls `save` each time the cursor advances. If
    /// `send` fails, that document is sent again on the next call.
    pub fn deliver<E: From<NodeError>>(
        &mut self,
        rows: &dyn RowStore,
        subscribed: SubscribedQuery<'_>,
        now: UnixMillis,
        mut send: impl FnMut(String) -> std::result::Result<(), E>,
        mut save: impl FnMut(&Self) -> std::result::Result<(), E>,
    ) -> std::result::Result<(), E> {
        loop {
            let mut ahead = self.clone();
            let (document, is_end) = ahead.step(rows, subscribed, now)?;
            document.map_or(Ok(()), &mut send)?;
            if ahead != *self {
                *self = ahead;
                save(self)?;
            }
            if is_end {
                return Ok(());
            }
        }
    }

    /// Advances by one batch. Returns the batch's document (if any events matched) and whether the subscriber has
    /// caught up.
    pub fn step(
        &mut self,
        rows: &dyn RowStore,
        subscribed: SubscribedQuery<'_>,
        now: UnixMillis,
    ) -> Result<(Option<String>, bool)> {
        let batch = self.next_batch(rows, subscribed, now, MAX_BATCH_BYTES)?;
        Ok((batch.document, batch.is_end))
    }

    /// Returns the next batch and advances past it. A batch has at most `max_bytes` of events, unless its only event is
    /// larger.
    pub(super) fn next_batch(
        &mut self,
        rows: &dyn RowStore,
        subscribed: SubscribedQuery<'_>,
        now: UnixMillis,
        max_bytes: usize,
    ) -> Result<EventBatch> {
        let (mut batch, next) = self.read_batch(rows, subscribed, now, max_bytes)?;
        self.next = next;
        self.has_sent |= batch.document.is_some();
        if batch.is_end && matches!(self.when, DeliveryTrigger::Schedule(_)) {
            if !self.has_sent && self.report_if_empty {
                batch.document = Some(build_document(&[], subscribed, now)?);
            }
            self.has_sent = false;
            self.schedule_next(now);
        }
        Ok(batch)
    }

    /// Scans the next events in order of arrival. Returns those that match the query, and the arrival number at which
    /// the next scan should start.
    fn read_batch(
        &self,
        rows: &dyn RowStore,
        subscribed: SubscribedQuery<'_>,
        now: UnixMillis,
        max_bytes: usize,
    ) -> Result<(EventBatch, u64)> {
        let (mut found, mut len_bytes, mut next) = (Vec::new(), 0, self.next);
        for (number, key) in events_since(rows, subscribed.member, self.next, SCAN_LIMIT)? {
            if let Some(stored) = load_event(rows, subscribed.member, &key)? {
                let is_too_old = self.earlier.is_some_and(|(since, end)| number < end && stored.record_ms < since);
                let context = stored.context()?;
                if !is_too_old && stored.matches(&context, subscribed.query)? {
                    if !found.is_empty() && len_bytes + stored.bytes.len() > max_bytes {
                        break;
                    }
                    len_bytes += stored.bytes.len();
                    found.push((stored.recorded(), stored, context));
                }
            }
            next = number + 1;
        }
        let events: Vec<_> = found
            .iter()
            .map(|(record_time, stored, context)| StoredEvent { bytes: &stored.bytes, context, record_time })
            .collect();
        let document = if events.is_empty() { None } else { Some(build_document(&events, subscribed, now)?) };
        let event_ids = found.iter().map(|(_, stored, _)| stored.id.clone()).collect();
        Ok((EventBatch { document, event_ids, len_bytes, is_end: next == self.next }, next))
    }

    /// Sets the next scheduled time. Returns false if there is none.
    fn schedule_next(&mut self, now: UnixMillis) -> bool {
        let DeliveryTrigger::Schedule(schedule) = &self.when else { return true };
        self.due_ms = schedule.next(now, &TimeZone::system()).map(|time| time.0);
        self.due_ms.is_some()
    }
}

fn build_document(events: &[StoredEvent<'_>], subscribed: SubscribedQuery<'_>, now: UnixMillis) -> Result<String> {
    let now = clock::format_time(now);
    let document = match subscribed.subscription {
        Some(subscription) => subscription_document(events, (subscribed.name, subscription), &now, subscribed.format),
        None => query_document(events, subscribed.name, &now, subscribed.format),
    };
    document.map_err(|_| corrupt_event())
}

/// Number of events examined per document.
const SCAN_LIMIT: usize = 500;

/// Maximum size of the events in one document, unless a single event is larger.
pub(super) const MAX_BATCH_BYTES: usize = 1 << 20;
