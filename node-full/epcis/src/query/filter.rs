//! Query conditions and their evaluation against events.

use super::{
    RecordedEvent,
    index::{all_classes, all_epcs, normalize_id},
    master_data::MasterDataField,
    pattern::EpcPattern,
};
use crate::{
    event::{EventAction, EventType, QuantityElement, TypedId},
    identifier::Identifier,
    time::UnixMicros,
};

/// One condition of a query.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum EventFilter {
    EventType(Vec<EventType>),
    Action(Vec<EventAction>),
    /// A lower or upper bound on a timestamp.
    Time(TimeField, TimeBound, UnixMicros),
    Word(VocabularyField, Vec<String>),
    /// A list of locations, optionally including their sub-locations.
    Place(LocationField, Vec<String>, SubLocationMode),
    Text(TextField, Vec<String>),
    Typed(TypedIdField, String, Vec<String>),
    Match(EpcMatchField, Vec<EpcPattern>),
    Quantity(Comparison, f64),
    HasError,
    MasterData(MasterDataField, Vec<String>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TimeField {
    Event,
    Record,
    ErrorDeclaration,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TimeBound {
    From,
    Before,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum VocabularyField {
    BizStep,
    Disposition,
    PersistentSet,
    PersistentUnset,
    ErrorReason,
    Measurement,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LocationField {
    ReadPoint,
    BizLocation,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SubLocationMode {
    Excluded,
    Included,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TextField {
    EventId,
    Transformation,
    CorrectiveEventId,
    Device,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TypedIdField {
    Transaction,
    Source,
    Destination,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EpcMatchField {
    Epc,
    Parent,
    Input,
    Output,
    Any,
    Class,
    InputClass,
    OutputClass,
    AnyClass,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Comparison {
    Equal,
    Greater,
    GreaterOrEqual,
    Less,
    LessOrEqual,
}

impl EventFilter {
    /// Returns true if `recorded` meets the condition.
    pub(crate) fn matches(&self, recorded: &RecordedEvent<'_, '_>) -> bool {
        let event = recorded.event;
        match self {
            Self::EventType(kinds) => kinds.contains(&event.kind),
            Self::Action(actions) => event.action.is_some_and(|action| actions.contains(&action)),
            Self::Time(field, bound, moment) => field.value(recorded).is_some_and(|time| bound.matches(time, *moment)),
            Self::Word(field, words) => field.any(recorded, |word| words.iter().any(|wanted| wanted == word)),
            Self::Place(field, places, parts) => {
                let place = match field {
                    LocationField::ReadPoint => event.read_point.as_deref(),
                    LocationField::BizLocation => event.biz_location.as_deref(),
                };
                place.map(normalize_id).is_some_and(|place| places.iter().any(|wanted| parts.matches(&place, wanted)))
            }
            Self::Text(field, texts) => field.any(recorded, |text| texts.iter().any(|wanted| wanted == text)),
            Self::Typed(field, kind, ids) => {
                let list = match field {
                    TypedIdField::Transaction => &event.transactions,
                    TypedIdField::Source => &event.sources,
                    TypedIdField::Destination => &event.destinations,
                };
                list.iter().any(|typed| has_kind(typed, kind) && ids.contains(&normalize_id(&typed.id)))
            }
            Self::Match(field, patterns) => field.any(recorded, patterns),
            Self::Quantity(compare, number) => {
                all_classes(event).filter_map(|quantity| quantity.quantity).any(|found| compare.matches(found, *number))
            }
            Self::HasError => event.error.is_some(),
            Self::MasterData(field, values) => field.any(event, |found| values.iter().any(|value| value == found)),
        }
    }
}

fn has_kind(typed: &TypedId<'_>, kind: &str) -> bool {
    typed.kind.as_ref().map_or("", |kind| kind.as_str()) == kind
}

impl TimeField {
    fn value(self, recorded: &RecordedEvent<'_, '_>) -> Option<UnixMicros> {
        match self {
            Self::Event => Some(recorded.event.event_time),
            Self::Record => Some(recorded.record_time),
            Self::ErrorDeclaration => recorded.event.error.as_ref().and_then(|error| error.time),
        }
    }
}

impl TimeBound {
    fn matches(self, time: UnixMicros, bound: UnixMicros) -> bool {
        match self {
            Self::From => time >= bound,
            Self::Before => time < bound,
        }
    }
}

impl VocabularyField {
    fn any(self, recorded: &RecordedEvent<'_, '_>, test: impl Fn(&str) -> bool) -> bool {
        let event = recorded.event;
        match self {
            Self::BizStep => event.biz_step.iter().any(|word| test(word.as_str())),
            Self::Disposition => event.disposition.iter().any(|word| test(word.as_str())),
            Self::PersistentSet => event.persistent_set.iter().any(|word| test(word.as_str())),
            Self::PersistentUnset => event.persistent_unset.iter().any(|word| test(word.as_str())),
            Self::ErrorReason => {
                event.error.iter().filter_map(|error| error.reason.as_ref()).any(|word| test(word.as_str()))
            }
            Self::Measurement => {
                let reports = event.sensors.iter().flat_map(|element| &element.reports);
                reports.filter_map(|report| report.kind.as_ref()).any(|word| test(word.as_str()))
            }
        }
    }
}

impl SubLocationMode {
    /// Returns true if `place` is the location `wanted`, or is one of its sub-locations when those are included. A
    /// sub-location has the same GLN plus an extension.
    fn matches(self, place: &str, wanted: &str) -> bool {
        let rest = place.strip_prefix(wanted);
        rest.is_some_and(|rest| rest.is_empty() || (self == Self::Included && rest.starts_with("/254/")))
    }
}

impl TextField {
    fn any(self, recorded: &RecordedEvent<'_, '_>, test: impl Fn(&str) -> bool) -> bool {
        let event = recorded.event;
        match self {
            Self::EventId => test(recorded.event_id),
            Self::Transformation => event.transformation_id.iter().any(|id| test(&normalize_id(id))),
            Self::CorrectiveEventId => {
                event.error.iter().flat_map(|error| &error.corrective_event_ids).any(|id| test(id))
            }
            Self::Device => {
                let of_reports = |report: &crate::sensor::SensorReport<'_>| {
                    report.device.as_ref().is_some_and(|device| test(&normalize_id(device)))
                };
                event.sensors.iter().any(|element| {
                    element.device.as_ref().is_some_and(|device| test(&normalize_id(device)))
                        || element.reports.iter().any(of_reports)
                })
            }
        }
    }
}

impl EpcMatchField {
    fn any(self, recorded: &RecordedEvent<'_, '_>, patterns: &[EpcPattern]) -> bool {
        let event = recorded.event;
        let fits = |epc: &Identifier<'_>| {
            let id = epc.canonical();
            patterns.iter().any(|pattern| pattern.matches(&id))
        };
        let class_fits = |quantity: &QuantityElement<'_>| fits(&quantity.class);
        match self {
            Self::Epc => event.epcs.iter().any(fits),
            Self::Parent => event.parent.iter().any(fits),
            Self::Input => event.inputs.iter().any(fits),
            Self::Output => event.outputs.iter().any(fits),
            Self::Any => all_epcs(event).any(fits),
            Self::Class => event.quantities.iter().any(class_fits),
            Self::InputClass => event.input_quantities.iter().any(class_fits),
            Self::OutputClass => event.output_quantities.iter().any(class_fits),
            Self::AnyClass => all_classes(event).any(class_fits),
        }
    }
}

impl Comparison {
    fn matches(self, found: f64, wanted: f64) -> bool {
        match self {
            Self::Equal => found == wanted,
            Self::Greater => found > wanted,
            Self::GreaterOrEqual => found >= wanted,
            Self::Less => found < wanted,
            Self::LessOrEqual => found <= wanted,
        }
    }
}
