//! Parsing of query parameters.

use super::{
    EventQuery, OrderBy, QueryError,
    filter::{
        Comparison, EpcMatchField, EventFilter, LocationField, SubLocationMode, TextField, TimeBound, TimeField,
        TypedIdField, VocabularyField,
    },
    index::normalize_id,
    master_data::MasterDataField,
    pattern::EpcPattern,
};
use crate::{
    context::JsonLdContext,
    event::{EventAction, EventType},
    time::UnixMicros,
    uri::is_uri,
    words::{BIZ_STEP, DISPOSITION, ERROR_REASON, MEASUREMENT, PARTY_TYPE, TRANSACTION_TYPE, Vocabulary},
};
use std::borrow::Cow;

impl EventQuery {
    /// Applies one parameter to the query.
    pub(super) fn read(&mut self, name: &str, value: &str) -> Result<(), QueryError> {
        match name {
            "orderBy" => self.order_by = order_by(name, value)?,
            "orderDirection" => self.is_descending = is_descending(name, value)?,
            "eventCountLimit" => self.event_count_limit = Some(count(name, value, usize::MAX)?),
            "maxEventCount" => self.max_event_count = Some(count(name, value, usize::MAX)?),
            "perPage" => self.per_page = count(name, value, usize::MAX)?.min(Self::MAX_PER_PAGE),
            "nextPageToken" => self.next_page_token = Some(value.into()),
            // The value `false` adds no filter, so events match whether or not they have an error declaration.
            "EXISTS_errorDeclaration" if value == "false" => {}
            _ => {
                let filter = filter_of(name, value)?;
                self.filters.push(filter);
            }
        }
        Ok(())
    }
}

fn filter_of(name: &str, value: &str) -> Result<EventFilter, QueryError> {
    let time = |field, bound| Ok(EventFilter::Time(field, bound, moment(name, value)?));
    let word = |field, vocabulary| Ok(EventFilter::Word(field, words(name, value, vocabulary)?));
    let place = |field, parts| Ok(EventFilter::Place(field, ids(name, value)?, parts));
    let matching =
        |field| Ok(EventFilter::Match(field, uris(name, value)?.into_iter().map(EpcPattern::read).collect()));
    match name {
        "eventType" => Ok(EventFilter::EventType(listed(name, value, EventType::of_name, "a type of event")?)),
        "EQ_action" => Ok(EventFilter::Action(listed(name, value, EventAction::of_name, "ADD, OBSERVE or DELETE")?)),
        "GE_eventTime" => time(TimeField::Event, TimeBound::From),
        "LT_eventTime" => time(TimeField::Event, TimeBound::Before),
        "GE_recordTime" => time(TimeField::Record, TimeBound::From),
        "LT_recordTime" => time(TimeField::Record, TimeBound::Before),
        "GE_errorDeclarationTime" => time(TimeField::ErrorDeclaration, TimeBound::From),
        "LT_errorDeclarationTime" => time(TimeField::ErrorDeclaration, TimeBound::Before),
        "EQ_bizStep" => word(VocabularyField::BizStep, &BIZ_STEP),
        "EQ_disposition" => word(VocabularyField::Disposition, &DISPOSITION),
        "EQ_persistentDisposition_set" => word(VocabularyField::PersistentSet, &DISPOSITION),
        "EQ_persistentDisposition_unset" => word(VocabularyField::PersistentUnset, &DISPOSITION),
        "EQ_errorReason" => word(VocabularyField::ErrorReason, &ERROR_REASON),
        "EQ_type" => word(VocabularyField::Measurement, &MEASUREMENT),
        "EQ_readPoint" => place(LocationField::ReadPoint, SubLocationMode::Excluded),
        "WD_readPoint" => place(LocationField::ReadPoint, SubLocationMode::Included),
        "EQ_bizLocation" => place(LocationField::BizLocation, SubLocationMode::Excluded),
        "WD_bizLocation" => place(LocationField::BizLocation, SubLocationMode::Included),
        "EQ_transformationID" => Ok(EventFilter::Text(TextField::Transformation, ids(name, value)?)),
        "EQ_deviceID" => Ok(EventFilter::Text(TextField::Device, ids(name, value)?)),
        "EQ_eventID" => Ok(EventFilter::Text(TextField::EventId, plain(name, value)?)),
        "EQ_correctiveEventID" => Ok(EventFilter::Text(TextField::CorrectiveEventId, plain(name, value)?)),
        "MATCH_epc" => matching(EpcMatchField::Epc),
        "MATCH_parentID" => matching(EpcMatchField::Parent),
        "MATCH_inputEPC" => matching(EpcMatchField::Input),
        "MATCH_outputEPC" => matching(EpcMatchField::Output),
        "MATCH_anyEPC" => matching(EpcMatchField::Any),
        "MATCH_epcClass" => matching(EpcMatchField::Class),
        "MATCH_inputEPCClass" => matching(EpcMatchField::InputClass),
        "MATCH_outputEPCClass" => matching(EpcMatchField::OutputClass),
        "MATCH_anyEPCClass" => matching(EpcMatchField::AnyClass),
        "EXISTS_errorDeclaration" if value == "true" => Ok(EventFilter::HasError),
        "EXISTS_errorDeclaration" => Err(QueryError::new(name, "true or false")),
        _ => quantity_filter(name, value)
            .or_else(|| typed_filter(name, value))
            .or_else(|| master_data(name, value))
            .unwrap_or_else(|| Err(unknown(name))),
    }
}

fn unknown(name: &str) -> QueryError {
    QueryError::new(name, "a parameter that this node knows")
}

/// Parses `EQ_quantity`, `GT_quantity` and the other quantity comparisons.
fn quantity_filter(name: &str, value: &str) -> Option<Result<EventFilter, QueryError>> {
    let compare = match name.strip_suffix("_quantity")? {
        "EQ" => Comparison::Equal,
        "GT" => Comparison::Greater,
        "GE" => Comparison::GreaterOrEqual,
        "LT" => Comparison::Less,
        "LE" => Comparison::LessOrEqual,
        _ => return None,
    };
    let number = value.parse().ok().filter(|number: &f64| number.is_finite());
    Some(number.map(|number| EventFilter::Quantity(compare, number)).ok_or_else(|| QueryError::new(name, "a number")))
}

/// Parses `EQ_bizTransaction_<type>`, `EQ_source_<type>` and `EQ_destination_<type>`.
fn typed_filter(name: &str, value: &str) -> Option<Result<EventFilter, QueryError>> {
    let lists: [(&str, TypedIdField, &Vocabulary); 3] = [
        ("EQ_bizTransaction_", TypedIdField::Transaction, &TRANSACTION_TYPE),
        ("EQ_source_", TypedIdField::Source, &PARTY_TYPE),
        ("EQ_destination_", TypedIdField::Destination, &PARTY_TYPE),
    ];
    lists.into_iter().find_map(|(start, field, vocabulary)| {
        let kind = name.strip_prefix(start)?;
        let kind =
            words(name, kind, vocabulary).and_then(|kinds| kinds.into_iter().next().ok_or_else(|| unknown(name)));
        Some(kind.and_then(|kind| Ok(EventFilter::Typed(field, kind, ids(name, value)?))))
    })
}

/// Parses `EQ_ILMD_<name>`, such as `EQ_ILMD_cbvmda:lotNumber`.
fn master_data(name: &str, value: &str) -> Option<Result<EventFilter, QueryError>> {
    let wanted = name.strip_prefix("EQ_ILMD_")?;
    let values = split(name, value).map(|values| values.into_iter().map(String::from).collect());
    Some(values.and_then(|values| {
        let field = MasterDataField::read(wanted).ok_or_else(|| QueryError::new(name, "a name with its namespace"))?;
        Ok(EventFilter::MasterData(field, values))
    }))
}

fn order_by(name: &str, value: &str) -> Result<OrderBy, QueryError> {
    match value {
        "eventTime" => Ok(OrderBy::EventTime),
        "recordTime" => Ok(OrderBy::RecordTime),
        _ => Err(QueryError::new(name, "eventTime or recordTime")),
    }
}

fn is_descending(name: &str, value: &str) -> Result<bool, QueryError> {
    match value {
        "DESC" => Ok(true),
        "ASC" => Ok(false),
        _ => Err(QueryError::new(name, "ASC or DESC")),
    }
}

fn count(name: &str, value: &str, max: usize) -> Result<usize, QueryError> {
    let count = value.parse().ok().filter(|count| (1..=max).contains(count));
    count.ok_or_else(|| QueryError::new(name, "a whole number from 1 on"))
}

/// Parses a timestamp. Spaces are read as `+`, because URL decoding turns an unescaped `+` into a space.
fn moment(name: &str, value: &str) -> Result<UnixMicros, QueryError> {
    let moment = UnixMicros::read(&value.replace(' ', "+"));
    moment.ok_or_else(|| QueryError::new(name, "a date and time with offset, such as 2026-01-31T09:30:00Z"))
}

/// Splits a value at `|`, rejecting empty parts and overlong lists.
fn split<'v>(name: &str, value: &'v str) -> Result<Vec<&'v str>, QueryError> {
    let values: Vec<_> = value.split('|').collect();
    if values.len() > MAX_VALUES || values.iter().any(|value| value.is_empty()) {
        return Err(QueryError::new(name, format!("1 to {MAX_VALUES} values between `|`")));
    }
    Ok(values)
}

fn listed<T>(name: &str, value: &str, of_name: fn(&str) -> Option<T>, expected: &str) -> Result<Vec<T>, QueryError> {
    let values =
        split(name, value)?.into_iter().map(|value| of_name(value).ok_or_else(|| QueryError::new(name, expected)));
    values.collect()
}

fn words(name: &str, value: &str, vocabulary: &Vocabulary) -> Result<Vec<String>, QueryError> {
    let context = JsonLdContext::default();
    let read = |value| {
        let word = vocabulary.read(&Cow::Borrowed(value), &context);
        word.map(|word| word.as_str().to_owned()).ok_or_else(|| QueryError::new(name, vocabulary.name))
    };
    split(name, value)?.into_iter().map(read).collect()
}

fn uris<'v>(name: &str, value: &'v str) -> Result<Vec<&'v str>, QueryError> {
    let values = split(name, value)?;
    if values.iter().all(|value| is_uri(value)) { Ok(values) } else { Err(QueryError::new(name, "URIs")) }
}

fn ids(name: &str, value: &str) -> Result<Vec<String>, QueryError> {
    Ok(uris(name, value)?.into_iter().map(normalize_id).collect())
}

fn plain(name: &str, value: &str) -> Result<Vec<String>, QueryError> {
    Ok(uris(name, value)?.into_iter().map(String::from).collect())
}

/// Maximum number of values in one parameter.
const MAX_VALUES: usize = 100;
