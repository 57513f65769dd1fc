//! What is new for somebody who follows a query.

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

/// When somebody is told.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub enum When {
    /// As soon as there is something.
    Stream,
    /// At these times.
    Schedule(Schedule),
}

/// Up to where somebody has been told, and when they are told again.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub struct Place {
    when: When,
    tells_nothing_new: bool,
    /// The arrival that comes next.
    next: u64,
    /// Of arrivals before the second number, those count that were recorded from the first time on.
    earlier: Option<(u64, u64)>,
    /// When a schedule comes next.
    due_ms: Option<u64>,
    /// Whether something was told since it came.
    is_told: bool,
}

/// A query that somebody follows.
#[derive(Clone, Copy, Debug)]
pub struct Followed<'a> {
    /// Whose events.
    pub member: MemberId,
    /// Its name.
    pub name: &'a str,
    /// What it asks.
    pub query: &'a Query,
    /// The subscription, where it is kept.
    pub subscription: Option<&'a str>,
    /// How identifiers are written.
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
    /// A place from `now` on, or from the time `since` on. Nothing where the schedule names no time. With `tells_nothing_new`
    /// somebody with a schedule is told that there is nothing, too.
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
            // A time to come holds for all that comes before it.
            place.earlier = Some((since.0, if since.0 > now.0 { u64::MAX } else { end }));
            place.next = 1;
        }
        Ok(Some(place))
    }

    /// When somebody is told.
    pub const fn when(&self) -> &When {
        &self.when
    }

    /// Whether it is time to tell.
    pub fn is_due(&self, rows: &dyn Rows, member: MemberId, now: UnixMillis) -> Result<bool> {
        match (&self.when, self.due_ms) {
            (When::Schedule(_), Some(due_ms)) => Ok(due_ms <= now.0),
            _ => Ok(!arrived(rows, member, self.next, 1)?.is_empty()),
        }
    }

    /// Tells all that is new by `tell`, document by document. What `tell` did not get rid of comes again the next time; `keep` is
    /// told up to where it got.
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

    /// The next document, if there is one among the next arrivals, and whether this was all for now.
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

    /// The next events that the query asks for, if there are any among the next arrivals, and where the part behind them begins.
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

    /// Waits for the next time of the schedule; says whether there is one.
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

/// Events that are looked at for one document.
const AT_ONCE: usize = 500;

/// Maximum size of the events in one document, unless a single event is larger.
pub(super) const MAX_BATCH_BYTES: usize = 1 << 20;
