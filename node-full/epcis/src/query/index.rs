//! Index keys for looking up events.

use crate::{
    epc::canonical,
    event::{Event, QuantityElement},
    identifier::Identifier,
};
use std::collections::BTreeSet;

/// The event field that an index key belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
#[repr(u8)]
pub enum IndexField {
    /// The identifier of the event.
    EventId = 1,
    /// A pack, unit or other object, anywhere in the event.
    Epc = 2,
    /// A class of objects.
    Class = 3,
    /// A business transaction.
    Transaction = 4,
    /// A transformation.
    Transformation = 5,
    /// A business location.
    BizLocation = 6,
    /// A read point.
    ReadPoint = 7,
    /// A business step.
    BizStep = 8,
    /// A disposition.
    Disposition = 9,
    /// A type of event.
    EventType = 10,
}

/// Returns the canonical index keys of `event`, sorted and deduplicated.
pub fn index_keys(event: &Event<'_>, event_id: &str) -> Vec<(IndexField, String)> {
    let mut keys = BTreeSet::new();
    keys.insert((IndexField::EventId, event_id.to_owned()));
    keys.insert((IndexField::EventType, event.kind.name().to_owned()));
    keys.extend(all_epcs(event).map(|epc| (IndexField::Epc, epc.canonical().into_owned())));
    keys.extend(all_classes(event).map(|quantity| (IndexField::Class, quantity.class.canonical().into_owned())));
    keys.extend(event.transactions.iter().map(|typed| (IndexField::Transaction, normalize_id(&typed.id))));
    let mut one = |field, text: Option<&str>| keys.extend(text.map(|text| (field, normalize_id(text))));
    one(IndexField::Transformation, event.transformation_id.as_deref());
    one(IndexField::BizLocation, event.biz_location.as_deref());
    one(IndexField::ReadPoint, event.read_point.as_deref());
    one(IndexField::BizStep, event.biz_step.as_ref().map(|word| word.as_str()));
    one(IndexField::Disposition, event.disposition.as_ref().map(|word| word.as_str()));
    keys.into_iter().collect()
}

/// Iterates over all identifiers of individual objects in the event.
pub(super) fn all_epcs<'e, 'a>(event: &'e Event<'a>) -> impl Iterator<Item = &'e Identifier<'a>> {
    event.parent.iter().chain(&event.epcs).chain(&event.inputs).chain(&event.outputs)
}

/// Iterates over all entries of the event's quantity lists.
pub(super) fn all_classes<'e, 'a>(event: &'e Event<'a>) -> impl Iterator<Item = &'e QuantityElement<'a>> {
    event.quantities.iter().chain(&event.input_quantities).chain(&event.output_quantities)
}

/// Returns the canonical form of an identifier, or the text itself if it has none.
pub(super) fn normalize_id(text: &str) -> String {
    canonical(text).unwrap_or_else(|| text.into())
}
