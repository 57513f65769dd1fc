//! Reasons for refusing an event: all codes of `docs/reference/events.md` in one table.

use crate::overlay::ReadError;
use medproof_core::{leaf::State, verdict::codes};

/// The rule that an event violates, and the offending item.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a rule and a place")]
pub struct Refusal {
    /// The rule.
    pub rule: Rule,
    /// The index of the offending item in body order: units first, then packs.
    pub item: Option<u32>,
}

/// An error in applying an event.
#[derive(Debug)]
#[expect(clippy::exhaustive_enums, reason = "either the rules or the store say no")]
pub enum ExecutionError {
    /// The rules refused the event. Every node reaches the same result.
    Refused(Refusal),
    /// The state could not be read. This is a local failure and says nothing about the event.
    Read(ReadError),
}

impl Refusal {
    /// Creates a refusal that is not tied to an item.
    pub const fn new(rule: Rule) -> Self {
        Self { rule, item: None }
    }

    /// Returns the rule's stable code.
    pub const fn code(&self) -> &'static str {
        self.rule.code()
    }
}

impl core::fmt::Display for Refusal {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        match self.item {
            Some(item) => write!(f, "{} (item {item})", self.code()),
            None => f.write_str(self.code()),
        }
    }
}

impl core::error::Error for Refusal {}

impl ExecutionError {
    /// Attributes a refusal to the item at `index`.
    #[must_use]
    pub(crate) fn at_item(self, index: usize) -> Self {
        match self {
            Self::Refused(refusal) => Self::Refused(Refusal { item: u32::try_from(index).ok(), ..refusal }),
            Self::Read(error) => Self::Read(error),
        }
    }
}

impl From<ReadError> for ExecutionError {
    fn from(error: ReadError) -> Self {
        Self::Read(error)
    }
}

impl core::fmt::Display for ExecutionError {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        match self {
            Self::Refused(refusal) => refusal.fmt(f),
            Self::Read(error) => error.fmt(f),
        }
    }
}

impl core::error::Error for ExecutionError {}

/// Returns a refusal for `rule`.
pub(crate) const fn refuse<T>(rule: Rule) -> Result<T, ExecutionError> {
    Err(ExecutionError::Refused(Refusal::new(rule)))
}

/// Returns a refusal for `rule` unless `is_met`.
pub(crate) const fn require(is_met: bool, rule: Rule) -> Result<(), ExecutionError> {
    if is_met { Ok(()) } else { refuse(rule) }
}

/// The kind of object whose state caused a refusal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_enums, reason = "only these have a state")]
pub enum RefusedObjectKind {
    /// A pack.
    Pack,
    /// A logistic unit.
    Unit,
    /// A lot.
    Lot,
    /// A product.
    Product,
}

/// Returns the refusal code for a state that forbids the action.
const fn state_code(state: State, level: RefusedObjectKind) -> &'static str {
    macro_rules! of {
        ($level:literal) => {
            match state {
                State::Active => concat!("rules.state.active-", $level),
                State::InTransit => concat!("rules.state.in-transit-", $level),
                State::PartlyDispensed => concat!("rules.state.partly-dispensed-", $level),
                State::Dispensed => concat!("rules.state.dispensed-", $level),
                State::Sample => concat!("rules.state.sample-", $level),
                State::Exported => concat!("rules.state.exported-", $level),
                State::Locked => concat!("rules.state.locked-", $level),
                State::Quarantined => concat!("rules.state.quarantined-", $level),
                State::Withdrawn => concat!("rules.state.withdrawn-", $level),
                State::Recalled => concat!("rules.state.recalled-", $level),
                State::Stolen => concat!("rules.state.stolen-", $level),
                _ => concat!("rules.state.destroyed-", $level),
            }
        };
    }
    match level {
        RefusedObjectKind::Pack => of!("pack"),
        RefusedObjectKind::Unit => of!("unit"),
        RefusedObjectKind::Lot => of!("lot"),
        RefusedObjectKind::Product => of!("product"),
    }
}

macro_rules! rules {
    ($($name:ident = $code:literal,)* ; $($state:literal,)*) => {
        /// A rule that an event can violate. Each has a stable code.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[non_exhaustive]
        pub enum Rule {
            $(#[doc = concat!("`", $code, "`")] $name,)*
            /// The action is not allowed in this state.
            State(State, RefusedObjectKind),
            /// The identifiers printed on one pack refer to two different packs. Nodes check this before they send an
            /// event, as they do for `LotMismatch` and `ExpiryMismatch`.
            CodesDiffer,
            /// The lot on the pack differs from the ledger.
            LotMismatch,
            /// The expiry date on the pack differs from the ledger.
            ExpiryMismatch,
        }

        impl Rule {
            /// Returns the stable code.
            pub const fn code(self) -> &'static str {
                match self {
                    $(Self::$name => $code,)*
                    Self::State(state, level) => state_code(state, level),
                    Self::CodesDiffer => codes::CODES_DIFFER,
                    Self::LotMismatch => codes::LOT_MISMATCH,
                    Self::ExpiryMismatch => codes::EXPIRY_MISMATCH,
                }
            }

            /// Looks up a rule by its code.
            pub fn find(code: &str) -> Option<Self> {
                let levels = [RefusedObjectKind::Pack, RefusedObjectKind::Unit, RefusedObjectKind::Lot, RefusedObjectKind::Product];
                let states = State::ALL.into_iter().flat_map(|state| levels.map(|level| Self::State(state, level)));
                let others = [$(Self::$name,)* Self::CodesDiffer, Self::LotMismatch, Self::ExpiryMismatch];
                others.into_iter().chain(states).find(|rule| rule.code() == code)
            }
        }

        /// All refusal codes, as listed in `docs/reference/events.md` section 14.
        pub const CODES: &[&str] = &[$($code,)* $($state,)*];
    };
}

rules! {
    EventChain = "rules.event.chain",
    EventMember = "rules.event.member",
    EventSuspended = "rules.event.suspended",
    EventKey = "rules.event.key",
    EventSignature = "rules.event.signature",
    EventRole = "rules.event.role",
    EventLate = "rules.event.late",
    EventEarly = "rules.event.early",
    EventDay = "rules.event.day",
    EventNumberAhead = "rules.event.number-ahead",
    EventNumberOld = "rules.event.number-old",
    EventNumberUsed = "rules.event.number-used",
    EventKind = "rules.event.kind",
    EventSender = "rules.event.sender",
    EventBody = "rules.event.body",
    MemberPresent = "rules.member.present",
    MemberAbsent = "rules.member.absent",
    MemberRoles = "rules.member.roles",
    MemberExcluded = "rules.member.excluded",
    MemberSuspended = "rules.member.suspended",
    MemberNotSuspended = "rules.member.not-suspended",
    MemberOther = "rules.member.other",
    KeyRefused = "rules.key.refused",
    KeyTime = "rules.key.time",
    KeyFull = "rules.key.full",
    KeyAbsent = "rules.key.absent",
    KeyRevoked = "rules.key.revoked",
    GovernanceApproval = "rules.governance.approval",
    GovernanceSet = "rules.governance.set",
    GovernancePowerShort = "rules.governance.power-short",
    GovernanceSignature = "rules.governance.signature",
    GovernanceNewKey = "rules.governance.new-key",
    GovernanceSame = "rules.governance.same",
    GovernanceVersion = "rules.governance.version",
    ProductPresent = "rules.product.present",
    ProductAbsent = "rules.product.absent",
    ProductRandomSerials = "rules.product.random-serials",
    LotPresent = "rules.lot.present",
    LotAbsent = "rules.lot.absent",
    Expired = "rules.expired",
    PackPresent = "rules.pack.present",
    PackAbsent = "rules.pack.absent",
    PackRetired = "rules.pack.retired",
    PackMoved = "rules.pack.moved",
    PackInsideUnit = "rules.pack.inside-unit",
    AliasPresent = "rules.alias.present",
    AliasNotCanonical = "rules.alias.not-canonical",
    AliasOfAlias = "rules.alias.of-alias",
    AliasProduct = "rules.alias.product",
    AliasLate = "rules.alias.late",
    UnitAbsent = "rules.unit.absent",
    UnitGeneration = "rules.unit.generation",
    UnitLive = "rules.unit.live",
    UnitFinal = "rules.unit.final",
    UnitDissolved = "rules.unit.dissolved",
    UnitInsideUnit = "rules.unit.inside-unit",
    UnitSelf = "rules.unit.self",
    UnitNotChild = "rules.unit.not-child",
    UnitFull = "rules.unit.full",
    UnitTooDeep = "rules.unit.too-deep",
    UnitLimits = "rules.unit.limits",
    UnitExposure = "rules.unit.exposure",
    HolderOther = "rules.holder.other",
    IssuerOther = "rules.issuer.other",
    RegulatorOnly = "rules.regulator.only",
    ConsigneeRole = "rules.consignee.role",
    QuantityShort = "rules.quantity.short",
    UndoNothing = "rules.undo.nothing",
    UndoKind = "rules.undo.kind",
    UndoDays = "rules.undo.days",
    UndoPlace = "rules.undo.place",
    HoldAlready = "rules.hold.already",
    HoldNone = "rules.hold.none",
    HoldAuthority = "rules.hold.authority",
    ReadingNoLimits = "rules.reading.no-limits",
    ReadingFuture = "rules.reading.future",
    TradeDocument = "rules.trade.document",
    TradeSelf = "rules.trade.self",
    RecordPresent = "rules.record.present",
    RecordDocument = "rules.record.document",
    KeyLast = "rules.key.last",
    QuantityOver = "rules.quantity.over",
    UndoChanged = "rules.undo.changed",
    ProductOwned = "rules.product.owned",
    ProductConsent = "rules.product.consent",
    LotRecorded = "rules.lot.recorded",
    LotExpiry = "rules.lot.expiry",
    LotMoved = "rules.lot.moved",
    ContractCodePresent = "rules.contract.code-present",
    ContractCodeAbsent = "rules.contract.code-absent",
    ContractPresent = "rules.contract.present",
    ContractAbsent = "rules.contract.absent",
    ContractNotShared = "rules.contract.not-shared",
    ContractNotFollowed = "rules.contract.not-followed",
    ContractTooMany = "rules.contract.too-many",
    ContractFrozen = "rules.contract.frozen",
    ContractRefused = "rules.contract.refused",
    ContractFailed = "rules.contract.failed",
    LeafletOutdated = "rules.leaflet.outdated",
    LeafletFile = "rules.leaflet.file",
    LeafletTooMany = "rules.leaflet.too-many",
    LeafletAbsent = "rules.leaflet.absent",
    SafetyQuota = "rules.safety.quota",
    SafetyState = "rules.safety.state",
    SafetyUpkeep = "rules.safety.upkeep",
    SafetyLink = "rules.safety.link",
    ;
    "rules.state.active-pack",
    "rules.state.in-transit-pack",
    "rules.state.partly-dispensed-pack",
    "rules.state.dispensed-pack",
    "rules.state.sample-pack",
    "rules.state.exported-pack",
    "rules.state.locked-pack",
    "rules.state.quarantined-pack",
    "rules.state.stolen-pack",
    "rules.state.destroyed-pack",
    "rules.state.active-unit",
    "rules.state.in-transit-unit",
    "rules.state.exported-unit",
    "rules.state.locked-unit",
    "rules.state.quarantined-unit",
    "rules.state.stolen-unit",
    "rules.state.destroyed-unit",
    "rules.state.active-lot",
    "rules.state.locked-lot",
    "rules.state.quarantined-lot",
    "rules.state.withdrawn-lot",
    "rules.state.recalled-lot",
    "rules.state.active-product",
    "rules.state.withdrawn-product",
    "rules.state.recalled-product",
}
