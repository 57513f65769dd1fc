//! Queries for `GET /events`: parameter parsing, event filtering and index keys (EPCIS 2.0 sections 8.2.7 and 12).
//!
//! Parameters are combined with AND, and the values of one parameter with OR. List values are separated by `|`.
//!
//! Not supported: filters on extensions, on nested master data (`EQ_INNER_…`, `EQATTR_…`), and on sensor fields other
//! than type and device.

mod filter;
mod index;
mod master_data;
mod parameter;
mod pattern;

#[doc(hidden)]
pub use crate::compat::in_query::*;
pub use index::{IndexField, index_keys};

use crate::{event::Event, problem::ProblemType, time::UnixMicros};
use filter::{EpcMatchField, EventFilter, LocationField, TextField, TypedIdField, VocabularyField};
use std::fmt;

/// An event query.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct EventQuery {
    filters: Vec<EventFilter>,
    /// The timestamp by which results are ordered.
    pub order_by: OrderBy,
    /// Whether the newest event comes first.
    pub is_descending: bool,
    /// Maximum number of events to return. Any further results are dropped.
    pub event_count_limit: Option<usize>,
    /// The maximum number of results. A query with more fails with [`ProblemType::QueryTooLarge`].
    pub max_event_count: Option<usize>,
    /// Number of events per page.
    pub per_page: usize,
    /// The pagination token issued by the node.
    pub next_page_token: Option<String>,
}

/// The sort key of query results.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum OrderBy {
    /// The time at which the event happened.
    EventTime,
    /// The time at which the event was recorded.
    RecordTime,
}

/// An event with the metadata recorded by the node.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::exhaustive_structs, reason = "constructed by the node")]
pub struct RecordedEvent<'e, 'a> {
    /// The event.
    pub event: &'e Event<'a>,
    /// Its identifier.
    pub event_id: &'e str,
    /// The time at which the node recorded the event.
    pub record_time: UnixMicros,
}

/// An error in a query parameter.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct QueryError {
    /// The problem type.
    pub problem: ProblemType,
    /// The parameter.
    pub parameter: String,
    /// A description of the expected value.
    pub expected: String,
}

/// The index keys to look up for a query. Every event that matches the query has at least one of them.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct IndexLookup {
    /// The indexed field.
    pub field: IndexField,
    /// The keys.
    pub keys: Vec<String>,
}

impl EventQuery {
    /// Maximum page size.
    pub const MAX_PER_PAGE: usize = 1000;

    /// Parses decoded URL parameters. A repeated parameter adds another condition.
    pub fn parse<'p>(parameters: impl IntoIterator<Item = (&'p str, &'p str)>) -> Result<Self, QueryError> {
        let mut query = Self::default();
        for (name, value) in parameters {
            query.read(name, value)?;
        }
        if query.event_count_limit.is_some() && query.max_event_count.is_some() {
            return Err(QueryError::new("maxEventCount", "eventCountLimit or maxEventCount, not both"));
        }
        Ok(query)
    }

    /// Adds the condition implied by a route such as `/epcs/{epc}/events`.
    pub fn and(mut self, name: &str, value: &str) -> Result<Self, QueryError> {
        self.read(name, value)?;
        Ok(self)
    }

    /// Returns true if the event matches the query.
    pub fn matches(&self, recorded: &RecordedEvent<'_, '_>) -> bool {
        self.filters.iter().all(|filter| filter.matches(recorded))
    }

    /// Returns the most selective index lookup that covers all results, or `None` if a full scan is needed.
    pub fn lookup(&self) -> Option<IndexLookup> {
        let lookups = self.filters.iter().filter_map(lookup_of);
        lookups.min_by_key(|lookup| lookup.field)
    }

    /// Returns the query's time range, with an inclusive start and an exclusive end. The range applies to the timestamp
    /// by which results are sorted.
    pub fn time_range(&self) -> (Option<UnixMicros>, Option<UnixMicros>) {
        let field = match self.order_by {
            OrderBy::EventTime => filter::TimeField::Event,
            OrderBy::RecordTime => filter::TimeField::Record,
        };
        let bound = |wanted| {
            self.filters.iter().filter_map(move |filter| match filter {
                EventFilter::Time(of, bound, moment) if *of == field && *bound == wanted => Some(*moment),
                _ => None,
            })
        };
        (bound(filter::TimeBound::From).max(), bound(filter::TimeBound::Before).min())
    }
}

impl Default for EventQuery {
    /// Returns the standard's defaults: all events, newest first by event time, 30 per page.
    fn default() -> Self {
        Self {
            filters: Vec::new(),
            order_by: OrderBy::EventTime,
            is_descending: true,
            event_count_limit: None,
            max_event_count: None,
            per_page: 30,
            next_page_token: None,
        }
    }
}

impl QueryError {
    pub(crate) fn new(parameter: &str, expected: impl Into<String>) -> Self {
        Self { problem: ProblemType::QueryParameter, parameter: parameter.into(), expected: expected.into() }
    }
}

impl fmt::Display for QueryError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: parameter `{}`: expected {}", self.problem.uri(), self.parameter, self.expected)
    }
}

impl std::error::Error for QueryError {}

fn lookup_of(filter: &EventFilter) -> Option<IndexLookup> {
    let (field, keys) = match filter {
        EventFilter::Text(TextField::EventId, ids) => (IndexField::EventId, ids.clone()),
        EventFilter::Text(TextField::Transformation, ids) => (IndexField::Transformation, ids.clone()),
        EventFilter::Typed(TypedIdField::Transaction, _, ids) => (IndexField::Transaction, ids.clone()),
        EventFilter::Match(field, patterns) => {
            let keys: Option<Vec<_>> = patterns.iter().map(|pattern| pattern.exact().map(String::from)).collect();
            let is_class = matches!(
                field,
                EpcMatchField::Class | EpcMatchField::InputClass | EpcMatchField::OutputClass | EpcMatchField::AnyClass
            );
            (if is_class { IndexField::Class } else { IndexField::Epc }, keys?)
        }
        EventFilter::Place(field, places, filter::SubLocationMode::Excluded) => match field {
            LocationField::BizLocation => (IndexField::BizLocation, places.clone()),
            LocationField::ReadPoint => (IndexField::ReadPoint, places.clone()),
        },
        EventFilter::Word(VocabularyField::BizStep, words) => (IndexField::BizStep, words.clone()),
        EventFilter::Word(VocabularyField::Disposition, words) => (IndexField::Disposition, words.clone()),
        EventFilter::EventType(kinds) => (IndexField::EventType, kinds.iter().map(|kind| kind.name().into()).collect()),
        _ => return None,
    };
    Some(IndexLookup { field, keys })
}
