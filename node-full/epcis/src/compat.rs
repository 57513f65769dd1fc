//! Deprecated names from earlier releases. New code must not use them.

pub(crate) mod in_document {
    pub use crate::document::ReceivedEvent as Received;
}

pub(crate) mod in_event {
    pub use crate::event::TypedId as Typed;
}

pub(crate) mod in_identifier {
    pub use crate::identifier::IdentifierTarget as Named;
}

pub(crate) mod in_mapping {
    pub use crate::mapping::{
        Intent as Wish, IntentDetail as Detail, LedgerLot as LotStanding, LedgerPack as PackStanding,
        LedgerProduct as ProductStanding, LedgerUnit as UnitStanding, MappingResult as Answer,
    };
}

pub(crate) mod in_query {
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
