//! The time in which a prescription may be filled. Dates without a time are days in the node's time zone.

use super::types::LineState;
use jiff::{Timestamp, ToSpan, civil::Date, tz::TimeZone};
use medproof_core::header::UnixMillis;
use medproof_records::Prescription;

/// The moment of a check, and the member's limit for prescriptions without an end.
pub(super) struct Validity<'a> {
    pub(super) zone: &'a TimeZone,
    pub(super) now: UnixMillis,
    pub(super) default_days: u16,
}

impl Validity<'_> {
    /// Returns the line's state, without regard to its quantity.
    pub(super) fn state(&self, line: &Prescription) -> LineState {
        let (order, now) = (&line.order, timestamp(self.now));
        match order.status.as_str() {
            "draft" | "entered-in-error" | "unknown" => LineState::NotOrdered,
            _ if !order.is_order => LineState::NotOrdered,
            status if status != "active" || order.do_not_perform => LineState::Stopped,
            _ if self.last_moment(line).is_none_or(|last| last < now) => LineState::Expired,
            _ if order.start.as_deref().is_some_and(|start| self.span(start).is_none_or(|(first, _)| now < first)) => {
                LineState::NotStarted
            }
            _ => LineState::Open,
        }
    }

    /// Returns the last day on which the line may be filled.
    pub(super) fn last_day(&self, line: &Prescription) -> String {
        self.last_moment(line).map(|last| self.zone.to_datetime(last).date().to_string()).unwrap_or_default()
    }

    fn last_moment(&self, line: &Prescription) -> Option<Timestamp> {
        if let Some(end) = &line.order.end {
            return Some(self.span(end)?.1);
        }
        let start = line.order.start.as_ref().or(line.order.authored.as_ref());
        let first = start.map_or(Some(timestamp(line.received)), |start| Some(self.span(start)?.0))?;
        self.moment_before(self.zone.to_datetime(first).date().checked_add(i64::from(self.default_days).days()).ok()?)
    }

    /// Returns the first and the last moment of a FHIR `dateTime`, which may be a year, a month or a day.
    fn span(&self, text: &str) -> Option<(Timestamp, Timestamp)> {
        let (first, length) = match text.len() {
            4 => (format!("{text}-01-01"), 1.year()),
            7 => (format!("{text}-01"), 1.month()),
            10 => (text.to_owned(), 1.day()),
            _ => return text.parse().ok().map(|moment| (moment, moment)),
        };
        let first: Date = first.parse().ok()?;
        // Systems write 9999-12-31 for "no end", which has no following day.
        let last = first.checked_add(length).ok().and_then(|next| self.moment_before(next)).unwrap_or(Timestamp::MAX);
        Some((first.to_zoned_datetime(self.zone.clone()).map_or(Timestamp::MAX, |start| start.timestamp()), last))
    }

    fn moment_before(&self, day: Date) -> Option<Timestamp> {
        day.to_zoned_datetime(self.zone.clone()).ok()?.timestamp().checked_sub(1.millisecond()).ok()
    }
}

fn timestamp(time: UnixMillis) -> Timestamp {
    time.0.try_into().ok().and_then(|ms| Timestamp::from_millisecond(ms).ok()).unwrap_or(Timestamp::MAX)
}
