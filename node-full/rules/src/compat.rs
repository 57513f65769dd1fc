//! Deprecated names from earlier releases. New code must not use them.

pub use crate::BlockExecutor as Executor;
pub use crate::ItemId as ItemName;
pub use crate::LeafEffect as Effect;
pub use crate::RefusedObjectKind as Level;
pub use crate::StateChanges as Changes;
pub use crate::StateReader as State;
pub use crate::{AppliedEvent as Applied, ExecutionError as Fault, NewHolder as Held, VerifiedEvent as Signed};

pub(crate) mod in_body {
    pub use crate::body::AggregationBody as Aggregate;
    pub use crate::body::AuditLogCommitment as AuditAnchor;
    pub use crate::body::CountryCode as Country;
    pub use crate::body::DisaggregationBody as Disaggregate;
    pub use crate::body::DispensedPortion as Portion;
    pub use crate::body::EventBody as Body;
    pub use crate::body::EventItems as Items;
    pub use crate::body::EventPackRef as PackItem;
    pub use crate::body::EventUnitRef as UnitItem;
    pub use crate::body::PackIdList as Packs;
    pub use crate::body::PartialDispenseBody as DispensePartly;
    pub use crate::body::SiteId as Site;
    pub use crate::body::TemperatureRangeOverTime as Temperature;
    pub use crate::body::ValidatorSetChangeBody as ValidatorsChange;
    pub use crate::body::{
        LotRestriction as LotMeasure, MemberStatusChange as MemberStanding, ParametersChange as ParametersSet,
        ProductRestriction as ProductMeasure, RecallDepth as Depth,
    };
}

pub(crate) mod in_effect {
    pub use crate::effect::ItemId as ItemName;
    pub use crate::effect::LeafEffect as Effect;
    pub use crate::effect::NewHolder as Held;
}

pub(crate) mod in_nmvs {
    pub use crate::nmvs::AlertMapping as Row;
}

pub(crate) mod in_table {
    pub use crate::table::ItemColumn as Column;
    pub use crate::table::RestrictionRow as MarketRow;
    pub use crate::table::StateTransition as Cell;
}

pub(crate) mod in_kind {
    pub use crate::kind::EventKindDefinition as Kind;
}
