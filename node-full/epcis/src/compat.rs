//! Deprecated names from earlier releases. New code must not use them.

pub(crate) mod in_document {
    pub use crate::document::ParseLimits as Limits;
    pub use crate::document::ReceivedEvent as Received;
}

pub(crate) mod in_event {
    pub use crate::event::EventAction as Action;
    pub use crate::event::QuantityElement as Quantity;
    pub use crate::event::TypedId as Typed;
}

pub(crate) mod in_identifier {
    pub use crate::identifier::IdentifierTarget as Named;
}

pub(crate) mod in_mapping {
    pub use crate::mapping::LedgerEventKind as Kind;
    pub use crate::mapping::LedgerLookup as Registry;
    pub use crate::mapping::NoLedgerEffectExplanation as StoredOnly;
    pub use crate::mapping::PacksAndUnits as Items;
    pub use crate::mapping::PartyOrLocation as Place;
    pub use crate::mapping::TemperatureReading as Reading;
    pub use crate::mapping::{
        LedgerIntent as Wish, LedgerIntentData as Detail, LedgerLot as LotStanding, LedgerPack as PackStanding,
        LedgerProduct as ProductStanding, LedgerUnit as UnitStanding, MappingResult as Answer,
    };
}

pub(crate) mod in_query {
    pub use crate::query::EventQuery as Query;
    pub use crate::query::{IndexLookup as Lookup, RecordedEvent as Recorded};
}

/// The former name of [`crate::response`].
pub mod answer {
    pub use crate::response::*;
}

/// The former name of [`crate::error`].
pub mod fault {
    pub use crate::error::{DocumentError as Fault, *};
}

pub(crate) mod in_context {
    pub use crate::context::ContextEdition as Edition;
    pub use crate::context::JsonLdContext as Context;
}

pub(crate) mod in_problem {
    pub use crate::problem::ProblemType as Problem;
}

pub(crate) mod in_time {
    pub use crate::time::UnixMicros as Moment;
}

pub(crate) mod in_words {
    pub use crate::words::VocabularyTerm as Word;
}
