//! Ledger events requested by an EPCIS event, modelled on the bodies in `docs/events.md` section 3.

use medproof_core::identity::{Day, Lot, MemberId, PackId, ProductCode, Serial, Sscc};
use std::num::NonZeroU16;

/// A ledger event to be submitted.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LedgerIntent {
    /// Its kind.
    pub kind: LedgerEventKind,
    /// The packs and units that it acts on, canonical and deduplicated.
    pub items: PacksAndUnits,
    /// The data specific to its kind.
    pub detail: IntentDetail,
}

/// Packs and units.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct PacksAndUnits {
    /// The units, ascending.
    pub units: Vec<Sscc>,
    /// The packs, ascending.
    pub packs: Vec<PackId>,
}

/// The kind-specific data of an intent.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum IntentDetail {
    /// No additional data.
    None,
    /// Kind 500: the lot and its expiry date.
    Release {
        /// The product.
        product: ProductCode,
        /// The lot.
        lot: Lot,
        /// The lot's expiry date.
        expiry: Day,
    },
    /// Kind 600: packs of one lot.
    Register {
        /// The product.
        product: ProductCode,
        /// The lot.
        lot: Lot,
        /// Number of units in each pack.
        quantity: NonZeroU16,
        /// The serials, ascending.
        serials: Vec<Serial>,
    },
    /// Kinds 506 and 507: the lot.
    Lot {
        /// The product.
        product: ProductCode,
        /// The lot.
        lot: Lot,
    },
    /// Kinds 700 to 702: the unit whose children are the items.
    Unit(Sscc),
    /// Kinds 800 to 804: the counterparty and the trade document.
    Trade {
        /// The other party.
        counterparty: MemberId,
        /// The identifier of the document, as in the event.
        document: String,
    },
    /// Kind 900: the consignee.
    Consignee(MemberId),
    /// Kind 902: the consignee and the reason.
    Return {
        /// The consignee.
        consignee: MemberId,
        /// The reason code.
        reason: u8,
    },
    /// Kind 1001: the amount taken from each pack, in item order.
    Amounts(Vec<u16>),
    /// Kind 1003: a two-letter ISO 3166-1 country code.
    Country([u8; 2]),
    /// Kinds 1004 and 1102: the reason code.
    Reason(u8),
    /// Kind 1200: up to 1,000 readings, sorted by start time.
    Readings(Vec<TemperatureReading>),
}

/// A temperature range over a time span.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct TemperatureReading {
    /// The start time, in Unix milliseconds.
    pub start_ms: u64,
    /// The end time, which is after the start.
    pub end_ms: u64,
    /// The lowest temperature, in 0.1 °C, rounded down.
    pub lowest_decicelsius: i16,
    /// The highest temperature, in 0.1 °C, rounded up.
    pub highest_decicelsius: i16,
}

/// The ledger event kinds that an EPCIS event can map to (`docs/events.md` section 3).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
#[repr(u16)]
pub enum LedgerEventKind {
    /// lot-release
    LotRelease = 500,
    /// lot-recall
    LotRecall = 506,
    /// lot-lift
    LotLift = 507,
    /// pack-register
    PackRegister = 600,
    /// aggregate
    Aggregate = 700,
    /// disaggregate
    Disaggregate = 701,
    /// dissolve
    Dissolve = 702,
    /// order
    Order = 800,
    /// confirmation
    Confirmation = 801,
    /// sale
    Sale = 802,
    /// despatch-advice
    DespatchAdvice = 803,
    /// delivery
    Delivery = 804,
    /// ship
    Ship = 900,
    /// ship-cancel
    ShipCancel = 901,
    /// return
    Return = 902,
    /// receive
    Receive = 903,
    /// put-away
    PutAway = 904,
    /// ward-issue
    WardIssue = 905,
    /// dispense
    Dispense = 1000,
    /// dispense-partly
    DispensePartly = 1001,
    /// sample
    Sample = 1002,
    /// export
    Export = 1003,
    /// destroy
    Destroy = 1004,
    /// stolen
    Stolen = 1005,
    /// undo
    Undo = 1006,
    /// quarantine
    Quarantine = 1102,
    /// release
    Release = 1103,
    /// reading
    Reading = 1200,
}

impl LedgerEventKind {
    /// Returns the kind's number on the ledger.
    pub const fn number(self) -> u16 {
        self as u16
    }
}

/// An explanation of why an event is stored without changing any state.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct StoredOnlyExplanation {
    /// The reason.
    pub reason: Reason,
    /// The identifier concerned, as written in the event.
    pub identifier: Option<String>,
    /// For an error declaration, the kind that may still reverse the erroneous event.
    pub take_back: Option<LedgerEventKind>,
}

macro_rules! reasons {
    ($($(#[$doc:meta])* $name:ident = $code:literal,)*) => {
        /// The reasons that an event is only stored.
        ///
        /// Codes starting with `rules.` or `agreement.` are shared with the rules and the verdict.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        #[non_exhaustive]
        pub enum Reason { $($(#[$doc])* $name,)* }

        impl Reason {
            /// All reasons.
            pub const ALL: &[Self] = &[$(Self::$name,)*];

            /// Returns the stable code.
            pub const fn code(self) -> &'static str {
                match self { $(Self::$name => $code,)* }
            }
        }
    };
}

reasons! {
    /// The event matches no row of the mapping table.
    NoKind = "epcis.stored.no-kind",
    /// The event declares an earlier event erroneous.
    ErrorDeclaration = "epcis.stored.error-declaration",
    /// The event refers to nothing that the ledger tracks.
    NotOnLedger = "epcis.stored.not-on-ledger",
    /// The event refers to a class instead of serial numbers.
    NoSerial = "epcis.stored.no-serial",
    /// The packs being registered have no lot.
    NoLot = "epcis.stored.no-lot",
    /// The destination is missing or is not a member.
    NoConsignee = "epcis.stored.no-consignee",
    /// The event does not name exactly one other member as a party.
    NoCounterparty = "epcis.stored.no-counterparty",
    /// The amount is missing or is not a whole number from 1 to 65,535.
    NoAmount = "epcis.stored.no-amount",
    /// The destination country is missing.
    NoCountry = "epcis.stored.no-country",
    /// The parent is not an SSCC.
    NoUnit = "epcis.stored.no-unit",
    /// The event has no business transaction type that the ledger supports.
    NoTrade = "epcis.stored.no-trade",
    /// The sender is neither hospital nor pharmacy.
    NotDispenser = "epcis.stored.not-dispenser",
    /// An item is not in quarantine.
    NotQuarantined = "epcis.stored.not-quarantined",
    /// The event has more packs and units than fit in one ledger event.
    TooManyItems = "epcis.stored.too-many-items",
    /// The pack is not registered.
    PackAbsent = "rules.pack.absent",
    /// The unit is not registered.
    UnitAbsent = "rules.unit.absent",
    /// The lot is not released.
    LotAbsent = "rules.lot.absent",
    /// The product is not registered.
    ProductAbsent = "rules.product.absent",
    /// The lot in the event differs from the pack's lot.
    LotMismatch = "agreement.lot-mismatch",
    /// The expiry date in the event differs from the lot's.
    ExpiryMismatch = "agreement.expiry-mismatch",
}

impl Reason {
    /// Builds a result with this reason and no identifier.
    pub(crate) const fn without_identifier(self) -> StoredOnlyExplanation {
        StoredOnlyExplanation { reason: self, identifier: None, take_back: None }
    }

    /// Builds a result with this reason for the given identifier.
    pub(crate) fn with_identifier(self, identifier: &str) -> StoredOnlyExplanation {
        StoredOnlyExplanation { reason: self, identifier: Some(identifier.into()), take_back: None }
    }
}
