//! The ledger events that an EPCIS event maps to, modelled on the event bodies in `docs/reference/events.md` section 3.

use medproof_core::identity::{Day, Lot, MemberId, PackId, ProductCode, Serial, Sscc};
use std::num::NonZeroU16;

/// A ledger event to be submitted.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LedgerIntent {
    /// Its kind.
    pub kind: LedgerEventKind,
    /// The packs and units that the ledger event acts on, with aliases resolved and duplicates removed.
    pub items: PacksAndUnits,
    /// The data specific to its kind.
    pub detail: LedgerIntentData,
}

/// The packs and logistic units that a ledger event acts on.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct PacksAndUnits {
    /// The units, ascending.
    pub units: Vec<Sscc>,
    /// The packs, ascending.
    pub packs: Vec<PackId>,
}

/// The kind-specific data of a [`LedgerIntent`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum LedgerIntentData {
    /// No additional data.
    None,
    /// For a lot release (event kind 500): the lot and its expiry date.
    Release {
        /// The product.
        product: ProductCode,
        /// The lot.
        lot: Lot,
        /// The lot's expiry date.
        expiry: Day,
    },
    /// For a pack registration (event kind 600): the packs of one lot.
    Register {
        /// The product.
        product: ProductCode,
        /// The lot.
        lot: Lot,
        /// The quantity of medicine in each pack, such as the number of tablets.
        quantity: NonZeroU16,
        /// The serials, ascending.
        serials: Vec<Serial>,
    },
    /// The lot to recall, or whose recall to lift.
    Lot {
        /// The product.
        product: ProductCode,
        /// The lot.
        lot: Lot,
    },
    /// The logistic unit that the items are packed into or unpacked from.
    Unit(Sscc),
    /// The counterparty and the document of a trade step.
    Trade {
        /// The other party.
        counterparty: MemberId,
        /// The identifier of the trade document, as written in the EPCIS event.
        document: String,
    },
    /// For a shipment (event kind 900): the consignee.
    Consignee(MemberId),
    /// For a return (event kind 902): the consignee and the reason.
    Return {
        /// The consignee.
        consignee: MemberId,
        /// The reason code.
        reason: u8,
    },
    /// The amount taken from each pack in a partial dispensing, in the order of the packs.
    Amounts(Vec<u16>),
    /// The country of an export, as a two-letter ISO 3166-1 code.
    Country([u8; 2]),
    /// The reason code for a destruction or quarantine.
    Reason(u8),
    /// Up to 1,000 temperature readings, sorted by start time.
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

/// The ledger event kinds that an EPCIS event can map to (`docs/reference/events.md` section 3).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
#[repr(u16)]
pub enum LedgerEventKind {
    /// A lot is released.
    LotRelease = 500,
    /// A lot is recalled.
    LotRecall = 506,
    /// A lot's recall is lifted.
    LotLift = 507,
    /// Packs are registered.
    PackRegister = 600,
    /// Items are packed into a logistic unit.
    Aggregate = 700,
    /// Items are removed from a logistic unit.
    Disaggregate = 701,
    /// A logistic unit is completely unpacked.
    Dissolve = 702,
    /// A buyer places an order.
    Order = 800,
    /// A seller confirms an order.
    Confirmation = 801,
    /// A seller invoices a sale.
    Sale = 802,
    /// A seller sends a despatch advice.
    DespatchAdvice = 803,
    /// A buyer confirms a delivery.
    Delivery = 804,
    /// Items are shipped.
    Ship = 900,
    /// A shipment is cancelled.
    ShipCancel = 901,
    /// Items are returned.
    Return = 902,
    /// Items are received.
    Receive = 903,
    /// Items are put into storage.
    PutAway = 904,
    /// Items are issued to a ward.
    WardIssue = 905,
    /// Packs are dispensed.
    Dispense = 1000,
    /// Part of a pack's contents is dispensed.
    DispensePartly = 1001,
    /// Packs are taken as samples.
    Sample = 1002,
    /// Items are exported.
    Export = 1003,
    /// Items are destroyed.
    Destroy = 1004,
    /// Items are reported stolen.
    Stolen = 1005,
    /// An earlier event, such as a dispensing, is undone.
    Undo = 1006,
    /// Items are put in quarantine.
    Quarantine = 1102,
    /// Items are released from quarantine.
    Release = 1103,
    /// Temperature readings are recorded.
    Reading = 1200,
}

impl LedgerEventKind {
    /// Returns the numeric code that the ledger uses for this kind.
    pub const fn number(self) -> u16 {
        self as u16
    }
}

/// An explanation of why an EPCIS event is stored without changing the ledger's state.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct NoLedgerEffectExplanation {
    /// The reason.
    pub reason: Reason,
    /// The identifier concerned, as written in the event.
    pub identifier: Option<String>,
    /// The kind of ledger event that could reverse an earlier event. Set only if this EPCIS event declares the earlier
    /// one erroneous.
    pub take_back: Option<LedgerEventKind>,
}

macro_rules! reasons {
    ($($(#[$doc:meta])* $name:ident = $code:literal,)*) => {
        /// The reasons why an EPCIS event is stored without changing the ledger's state.
        ///
        /// The ledger's rules also use the codes that start with `rules.`. Verdicts also use the codes that start with
        /// `agreement.`.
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
    /// The event refers to a product or lot instead of serial numbers.
    NoSerial = "epcis.stored.no-serial",
    /// The packs being registered have no lot.
    NoLot = "epcis.stored.no-lot",
    /// The destination is missing or is not a member organisation.
    NoConsignee = "epcis.stored.no-consignee",
    /// The event does not name exactly one member organisation other than the sender.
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
    /// The event takes items out of use in a form that no row of the mapping table covers.
    NotRemoved = "epcis.stored.not-removed",
    /// The decommissioned items are already out of use.
    OutOfUse = "epcis.stored.out-of-use",
    /// The event is history: its packs have expired since it happened.
    ExpiredLot = "epcis.stored.expired-lot",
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
    /// Builds a [`NoLedgerEffectExplanation`] with this reason and no identifier.
    pub(crate) const fn without_identifier(self) -> NoLedgerEffectExplanation {
        NoLedgerEffectExplanation { reason: self, identifier: None, take_back: None }
    }

    /// Builds a [`NoLedgerEffectExplanation`] with this reason and the given identifier.
    pub(crate) fn with_identifier(self, identifier: &str) -> NoLedgerEffectExplanation {
        NoLedgerEffectExplanation { reason: self, identifier: Some(identifier.into()), take_back: None }
    }
}
