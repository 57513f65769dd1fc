//! Deprecated names from earlier releases. New code must not use them.

pub use crate::{AppliedEvent as Applied, ExecutionError as Fault, NewHolder as Held, VerifiedEvent as Signed};

pub(crate) mod in_body {
    pub use crate::body::{
        LotRestriction as LotMeasure, MemberStatusChange as MemberStanding, ParametersChange as ParametersSet,
        ProductRestriction as ProductMeasure, RecallDepth as Depth,
    };
}

pub(crate) mod in_effect {
    pub use crate::effect::NewHolder as Held;
}

pub(crate) mod in_nmvs {
    pub use crate::nmvs::AlertMapping as Row;
}
