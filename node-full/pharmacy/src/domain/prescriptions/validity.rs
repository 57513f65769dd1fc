//! The time in which a prescription may be filled. Dates without a time are days in the node's time zone.

use super::types::LineState;
use crate::domain::settings::PharmacySettings;
use jiff::{Span, Timestamp, ToSpan, civil::Date, tz::TimeZone};
use medproof_core::header::UnixMillis;
use medproof_ledger::node::Node;
use medproof_records::{Course, MedicationOrder};

/// The moment of a check, and the member's limit for prescriptions without an end.
pub(super) struct Validity<'a> {
    zone: &'a TimeZone,
    now: Timestamp,
    default_days: u16,
}

impl<'a> Validity<'a> {
    pub(super) fn new(node: &'a Node, settings: &PharmacySettings) -> Self {
        Self { zone: node.time_zone(), now: timestamp(node.clock().now()), default_days: settings.prescription_days }
    }

    /// Moves the check to another time.
    pub(super) fn at(self, time: UnixMillis) -> Self {
        Self { now: timestamp(time), ..self }
    }

    /// Returns the state that an order's own status and dates give it.
    pub(super) fn state(&self, order: &MedicationOrder, received: UnixMillis) -> LineState {
        match order.status.as_str() {
            "draft" | "entered-in-error" | "unknown" => LineState::NotOrdered,
            _ if !order.is_order => LineState::NotOrdered,
            status if status != "active" || order.do_not_perform => LineState::Stopped,
            _ if self.has_expired(order, received) => LineState::Expired,
            _ if !self.has_started(order, received) => LineState::NotStarted,
            _ => LineState::Open,
        }
    }

    pub(super) fn has_expired(&self, order: &MedicationOrder, received: UnixMillis) -> bool {
        self.last_moment(order, received).is_none_or(|last| last < self.now)
    }

    /// Returns true for a prohibition that applies now.
    pub(super) fn forbids(&self, order: &MedicationOrder) -> bool {
        order.do_not_perform
            && matches!(order.status.as_str(), "active" | "unknown")
            && self.last_moment(order, UnixMillis(0)).is_none_or(|last| last >= self.now)
            && self.has_started(order, UnixMillis(0))
    }

    /// Returns true if a course without dates would be over, had it begun when it was ordered.
    pub(super) fn may_be_over(&self, order: &MedicationOrder, received: UnixMillis) -> bool {
        let length_s: Option<f64> = order.courses.iter().map(|course| course.length_s).sum();
        let days = length_s.filter(|_| !order.courses.is_empty() && order.end.is_none() && order.fill_limits.is_none());
        let last = days.and_then(|it| self.days_after(self.first_moment(order, received)?, whole_days(it) + 1));
        last.is_some_and(|last| last < self.now)
    }

    /// Returns the time from which dispensings belong to the current fill: today, or the prescriber's interval.
    pub(super) fn fill_start(&self, interval_s: Option<f64>) -> UnixMillis {
        let start = match interval_s {
            // A dispensing's time is rounded down to a quarter of an hour.
            Some(seconds) if seconds < DAY_S => self.now.checked_sub((seconds as i64 + 15 * 60).seconds()).ok(),
            _ => self.days_after(self.now, 1 - interval_s.map_or(1, whole_days)),
        };
        UnixMillis(start.and_then(|start| start.as_millisecond().try_into().ok()).unwrap_or(0))
    }

    /// Returns the time from one `dateTime` to another, or `None` if they overlap.
    pub(super) fn gap_ms(&self, from: &str, to: &str) -> Option<i64> {
        let (from, to) = (self.span(from)?, self.span(to)?);
        (to.0 > from.1 || from.0 > to.1).then(|| to.0.as_millisecond() - from.0.as_millisecond())
    }

    /// Returns the last day on which the line may be filled.
    pub(super) fn last_day(&self, order: &MedicationOrder, received: UnixMillis) -> String {
        let day = |last| if last == Timestamp::MAX { Date::MAX } else { self.zone.to_datetime(last).date() };
        self.last_moment(order, received).map(|last| day(last).to_string()).unwrap_or_default()
    }

    /// Returns false before the validity starts. Without one, a course may be supplied from the day before it begins.
    fn has_started(&self, order: &MedicationOrder, received: UnixMillis) -> bool {
        let limit = if order.start.is_some() { Some(self.now) } else { self.days_after(self.now, 2) };
        self.first_moment(order, received).zip(limit).is_some_and(|(first, limit)| first <= limit)
    }

    fn first_moment(&self, order: &MedicationOrder, received: UnixMillis) -> Option<Timestamp> {
        let first = |text: &String| Some(self.span(text)?.0);
        if let Some(start) = &order.start {
            return first(start);
        }
        let course = order.courses.iter().map(|course| first(course.start.as_ref()?)).min().flatten();
        order
            .authored
            .as_ref()
            .map_or_else(|| course.or_else(|| Some(timestamp(received))), |authored| first(authored).max(course))
    }

    fn last_moment(&self, order: &MedicationOrder, received: UnixMillis) -> Option<Timestamp> {
        let end_of = |course: &Course| Some(self.span(course.end.as_ref()?)?.1);
        let ends: Option<Vec<_>> = order.courses.iter().map(end_of).collect();
        let course = ends.and_then(|ends| ends.into_iter().max());
        if let Some(end) = &order.end {
            return Some(self.span(end)?.1.min(course.unwrap_or(Timestamp::MAX)));
        }
        if course.is_some() || order.do_not_perform {
            return course.or(Some(Timestamp::MAX));
        }
        let has_start = order.courses.iter().any(|course| course.start.is_some());
        let is_standing = has_start && (order.is_inpatient || order.quantity.is_none());
        let days = if is_standing { self.default_days.max(STANDING_ORDER_DAYS) } else { self.default_days };
        self.days_after(self.first_moment(order, received)?, days.into())
    }

    /// Returns the last moment of a number of days that start with the day of `first`.
    fn days_after(&self, first: Timestamp, days: i64) -> Option<Timestamp> {
        self.moment_before(self.zone.to_datetime(first).date().checked_add(Span::new().try_days(days).ok()?).ok()?)
    }

    /// Returns the first and the last moment of a FHIR `dateTime`, which may be a year, a month or a day.
    fn span(&self, text: &str) -> Option<(Timestamp, Timestamp)> {
        let (first, length) = match text.len() {
            4 => (format!("{text}-01-01"), 1.year()),
            7 => (format!("{text}-01"), 1.month()),
            10 => (text.to_owned(), 1.day()),
            _ if text.starts_with("9999-") => return Some((Timestamp::MAX, Timestamp::MAX)),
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

fn whole_days(seconds: f64) -> i64 {
    (seconds / DAY_S).ceil() as i64
}

const DAY_S: f64 = 86_400.0;
/// The least validity of a ward's course that has a start and no end. Rules for outpatients' prescriptions do not fit it.
const STANDING_ORDER_DAYS: u16 = 90;
