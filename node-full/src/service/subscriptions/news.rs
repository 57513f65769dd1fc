//! Tracks a subscriber's position and builds batches of new events.

use super::schedule::Schedule;
use crate::{
    api::fault::{Fault, Result},
    ledger::{clock, rows::Rows},
    service::capture::{arrived, broken, count_earlier, kept, next_arrival},
};
use jiff::tz::TimeZone;
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_epcis::{
    answer::{EpcFormat, StoredEvent, query_document, subscription_document},
    query::Query,
};
use serde::{Deserialize, Serialize};

/// The trigger for notifying a subscriber.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub enum When {
    /// As soon as there are new events.
    Stream,
    /// On a schedule.
    Schedule(Schedule),
}

/// A subscriber's position in the event stream, and the time of its next notification.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub struct Place {
    when: When,
    tells_nothing_new: bool,
    /// The next arrival number.
    next: u64,
    /// A start time and an arrival number. Events below that number are included only if recorded at or after that
    /// time.
    earlier: Option<(u64, u64)>,
    /// The next scheduled time.
    due_ms: Option<u64>,
    /// Whether anything has been sent since the schedule last fired.
    is_told: bool,
}

/// A query that a subscriber follows.
#[derive(Clone, Copy, Debug)]
pub struct Followed<'a> {
    /// The member that owns the events.
    pub member: MemberId,
    /// The query's name.
    pub name: &'a str,
    /// The parsed query.
    pub query: &'a Query,
    /// The subscription ID, if the subscription is stored.
    pub subscription: Option<&'a str>,
    /// The identifier format.
    pub format: EpcFormat,
}

/// The result of one step through the new events.
pub(super) struct Batch {
    /// The document to send, if there is one.
    pub(super) document: Option<String>,
    /// The IDs of its events.
    pub(super) event_ids: Vec<String>,
    /// The size of its events, without the envelope.
    pub(super) len_bytes: usize,
    /// True if no more events are waiting.
    pub(super) is_end: bool,
}

impl Place {
    /// Creates a cursor that starts at `now`, or at `since` if given. Returns `None` if the schedule never fires. With
    /// `tells_nothing_new`, a scheduled subscriber is also notified when there are no events.
    pub fn begin(
        rows: &dyn Rows,
        member: MemberId,
        (when, tells_nothing_new): (When, bool),
        since: Option<UnixMillis>,
        now: UnixMillis,
    ) -> Result<Option<Self>> {
        let end = next_arrival(rows, member)?;
        let mut place = Self { when, tells_nothing_new, next: end, earlier: None, due_ms: None, is_told: false };
        if !place.wait(now) {
            return Ok(None);
        }
        if let Some(since) = since {
            count_earlier(rows, member)?;
            // If the start time is in the future, it must filter all later arrivals too.
            place.earlier = Some((since.0, if since.0 > now.0 { u64::MAX } else { end }));
            place.next = 1;
        }
        Ok(Some(place))
    }

    /// Returns the trigger.
    pub const fn when(&self) -> &When {
        &self.when
    }

    /// Returns true if a notification is due.
    pub fn is_due(&self, rows: &dyn Rows, member: MemberId, now: UnixMillis) -> Result<bool> {
        match (&self.when, self.due_ms) {
            (When::Schedule(_), Some(due_ms)) => Ok(due_ms <= now.0),
            _ => Ok(!arrived(rows, member, self.next, 1)?.is_empty()),
        }
    }

    /// Passes all new events to `tell`, one document at a time, and calls `keep` after each advance. A document that
    /// fails is sent again next time.
    pub fn tell<E: From<Fault>>(
        &mut self,
        rows: &dyn Rows,
        followed: Followed<'_>,
        now: UnixMillis,
        mut tell: impl FnMut(String) -> std::result::Result<(), E>,
        mut keep: impl FnMut(&Self) -> std::result::Result<(), E>,
    ) -> std::result::Result<(), E> {
        loop {
            let mut ahead = self.clone();
            let (document, is_end) = ahead.step(rows, followed, now)?;
            document.map_or(Ok(()), &mut tell)?;
            if ahead != *self {
                *self = ahead;
                keep(self)?;
            }
            if is_end {
                return Ok(());
            }
        }
    }

    /// Advances by one batch. Returns its document, if any events matched, and true if no more are waiting.
    pub fn step(&mut self, rows: &dyn Rows, followed: Followed<'_>, now: UnixMillis) -> Result<(Option<String>, bool)> {
        let batch = self.next_batch(rows, followed, now, MAX_BATCH_BYTES)?;
        Ok((batch.document, batch.is_end))
    }

    /// Moves past the next batch, which has at most `max_bytes` of events, or a single larger event.
    pub(super) fn next_batch(
        &mut self,
        rows: &dyn Rows,
        followed: Followed<'_>,
        now: UnixMillis,
        max_bytes: usize,
    ) -> Result<Batch> {
        let (mut batch, next) = self.part(rows, followed, now, max_bytes)?;
        self.next = next;
        self.is_told |= batch.document.is_some();
        if batch.is_end && matches!(self.when, When::Schedule(_)) {
            if !self.is_told && self.tells_nothing_new {
                batch.document = Some(written(&[], followed, now)?);
            }
            self.is_told = false;
            self.wait(now);
        }
        Ok(batch)
    }

    /// Returns the matching events among the next arrivals, and the arrival number at which to continue.
    fn part(&self, rows: &dyn Rows, followed: Followed<'_>, now: UnixMillis, max_bytes: usize) -> Result<(Batch, u64)> {
        let (mut found, mut len_bytes, mut next) = (Vec::new(), 0, self.next);
        for (number, key) in arrived(rows, followed.member, self.next, AT_ONCE)? {
            if let Some(kept) = kept(rows, followed.member, &key)? {
                let is_too_old = self.earlier.is_some_and(|(since, end)| number < end && kept.record_ms < since);
                let context = kept.context()?;
                if !is_too_old && kept.fits(&context, followed.query)? {
                    if !found.is_empty() && len_bytes + kept.bytes.len() > max_bytes {
                        break;
                    }
                    len_bytes += kept.bytes.len();
                    found.push((kept.recorded(), kept, context));
                }
            }
            next = number + 1;
        }
        let events: Vec<_> = found
            .iter()
            .map(|(record_time, kept, context)| StoredEvent { bytes: &kept.bytes, context, record_time })
            .collect();
        let document = if events.is_empty() { None } else { Some(written(&events, followed, now)?) };
        let event_ids = found.iter().map(|(_, kept, _)| kept.id.clone()).collect();
        Ok((Batch { document, event_ids, len_bytes, is_end: next == self.next }, next))
    }

    /// Sets the next scheduled time. Returns false if there is none.
    fn wait(&mut self, now: UnixMillis) -> bool {
        let When::Schedule(schedule) = &self.when else { return true };
        self.due_ms = schedule.next(now, &TimeZone::system()).map(|time| time.0);
        self.due_ms.is_some()
    }
}

fn written(events: &[StoredEvent<'_>], followed: Followed<'_>, now: UnixMillis) -> Result<String> {
    let now = clock::written(now);
    let document = match followed.subscription {
        Some(subscription) => subscription_document(events, (followed.name, subscription), &now, followed.format),
        None => query_document(events, followed.name, &now, followed.format),
    };
    document.map_err(|_| broken())
}

/// Number of events examined per document.
const AT_ONCE: usize = 500;

/// Maximum size of the events in one document, unless a single event is larger.
pub(super) const MAX_BATCH_BYTES: usize = 1 << 20;
