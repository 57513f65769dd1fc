//! The journal and the balances of stock without serials.

use crate::domain::{
    medicines::types::quantity::{PackContents, Quantity},
    trade::service::orders::statement::SaleReference,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// One change to one balance. It never names a patient.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct JournalEntry {
    /// The position in the member's journal, from 1.
    pub number: u64,
    /// The time of booking, Unix ms.
    pub time_ms: u64,
    /// The kind of change.
    pub kind: EntryKind,
    /// The product's canonical code, `scheme:code`.
    pub product: String,
    /// The batch number.
    pub lot: String,
    /// The site number of the location whose balance changes.
    pub site: u64,
    /// The change in packs: positive if stock arrives, negative if it leaves. An opened pack counts until it is empty.
    pub change: i64,
    /// The location's balance after the change.
    pub balance: u64,
    /// The change and the balance in base units. Entries of earlier releases have none, and count whole packs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub units: Option<EntryUnits>,
    /// The person or client application that booked it.
    pub staff: String,
    /// The second person who confirmed it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub countersigner: Option<String>,
    /// The details that depend on the kind.
    #[serde(flatten)]
    pub details: EntryDetails,
    /// The hash of the journal up to and including this entry, hexadecimal.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub hash: String,
}

/// The quantities of a journal entry in base units.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct EntryUnits {
    /// The change.
    pub change: i64,
    /// The location's balance after the change.
    pub balance: u64,
    /// The unit and the pack size.
    #[serde(flatten)]
    pub contents: PackContents,
}

/// The kind of a journal entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "JournalEntryKind")]
pub enum EntryKind {
    /// Goods received from a supplier, or the hospital's own preparation. With a `serial`, one pack of an earlier
    /// receipt leaves the journal, because the ledger has it from then on. With only a `reason`, it corrects an earlier
    /// receipt.
    Receipt,
    /// One half of a move. A move has two entries: out of one location, then into the other.
    Move,
    /// Dispensed to a patient.
    Dispense,
    /// A dispensing reversed as a mistake.
    Undo,
    /// Returned by a patient.
    PatientReturn,
    /// Destroyed, broken or lost.
    WriteOff,
    /// Returned to the supplier. With an `order` of `sale:ID` or `return:ID`, shipped to a customer or taken back.
    SupplierReturn,
    /// A correction of the books.
    Adjustment,
}

/// The optional details of a journal entry.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "JournalEntryDetails")]
pub struct EntryDetails {
    /// The site number of the other location of a move.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub other_site: Option<u64>,
    /// The reason for a write-off, a return or an adjustment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The supplier of a receipt or a return.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub supplier: Option<String>,
    /// The number of the delivery note.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub delivery_note: Option<String>,
    /// The number of the order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order: Option<String>,
    /// The ID of the dispensing that the entry belongs to, hexadecimal.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dispensing: Option<String>,
    /// The serial of a counted pack that was scanned.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub serial: Option<String>,
}

impl JournalEntry {
    /// Returns the change in base units at the batch's present pack size.
    pub(crate) fn units_at(&self, size: u64) -> i64 {
        let loose = self.units.map_or(0, |it| it.change - self.change * it.contents.size().cast_signed());
        self.change * size.cast_signed() + loose
    }

    /// Returns true if the entry writes goods off or returns them to the supplier.
    pub(crate) fn is_removal(&self) -> bool {
        matches!(self.kind, EntryKind::WriteOff | EntryKind::SupplierReturn)
            && self.units.map_or(self.change, |it| it.change) < 0
    }

    /// Returns the sale that the entry ships or takes back.
    pub fn sale(&self) -> Option<SaleReference> {
        SaleReference::parse(self.details.order.as_deref().filter(|_| self.kind == EntryKind::SupplierReturn)?)
    }

    /// Returns the name of its kind, or `shipment` or `customer-return` for a sale.
    pub fn kind_name(&self) -> &'static str {
        self.sale().map_or(self.kind.name(), |it| if it.is_return { "customer-return" } else { "shipment" })
    }

    /// Returns true if the entry changes the quantity of an earlier receipt.
    pub(crate) fn corrects_receipt(&self) -> bool {
        self.kind == EntryKind::Receipt && self.details.serial.is_none() && self.details.reason.is_some()
    }
}

impl EntryKind {
    /// Returns the name that the API uses.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Receipt => "receipt",
            Self::Move => "move",
            Self::Dispense => "dispense",
            Self::Undo => "undo",
            Self::PatientReturn => "patient-return",
            Self::WriteOff => "write-off",
            Self::SupplierReturn => "supplier-return",
            Self::Adjustment => "adjustment",
        }
    }
}

/// A batch, named by a scan without a serial or by its product code and batch number.
#[derive(Clone, Copy, Debug)]
pub struct BatchName<'a> {
    /// A scan.
    pub code: Option<&'a str>,
    /// A product code.
    pub product: Option<&'a str>,
    /// A batch number.
    pub lot: Option<&'a str>,
}

/// A [`RequestLine`] of whole packs.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CountedLine {
    /// The scan of a pack without a serial. If it has no batch number, `lot` is needed too.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
    /// The product's code: a GTIN, or `scheme:code`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub product: Option<String>,
    /// The batch number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lot: Option<String>,
    /// The number of packs, such as bags or bottles.
    pub quantity: u64,
}

/// A quantity of one batch. It needs `code`, or `product` and `lot`.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "CountedLine")]
pub struct RequestLine {
    /// The scan of a pack without a serial. If it has no batch number, `lot` is needed too.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
    /// The product's code: a GTIN, or `scheme:code`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub product: Option<String>,
    /// The batch number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lot: Option<String>,
    /// The number of packs, such as bags or boxes.
    #[serde(default)]
    pub quantity: u64,
    /// The number of further base units, such as tablets from an opened box.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub loose_units: Option<u32>,
    /// The ID of the hold that these units are under. Without it, units that are not on hold go first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hold: Option<String>,
}

impl RequestLine {
    pub(crate) fn name(&self) -> BatchName<'_> {
        BatchName { code: self.code.as_deref(), product: self.product.as_deref(), lot: self.lot.as_deref() }
    }
}

/// A request to receive stock, or to return it to the supplier.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "StockDeliveryRequest")]
pub struct StockDeliveryRequest<L = CountedLine> {
    /// The batches and their quantities.
    pub lines: Vec<L>,
    /// A ward's name or a site number. Defaults to the store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub location: Option<String>,
    /// The supplier's name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub supplier: Option<String>,
    /// The number of the delivery note.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub delivery_note: Option<String>,
    /// The number of the order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order: Option<String>,
    /// The reason for a return. A receipt has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}

/// A request to ship whole packs by count under a member's order, or to take them back.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct StockSaleRequest {
    /// The order's number or ID.
    pub order: String,
    /// The batches and their quantities. Only a return can have loose units.
    pub lines: Vec<RequestLine>,
    /// A ward's name or a site number. Defaults to the store.
    pub location: Option<String>,
    /// The reason for a return, or for shipping goods that do not fit the order.
    pub reason: Option<String>,
    /// Whether to take back more than the customer has booked as returned.
    #[serde(default)]
    pub confirmed: bool,
}

/// A request to move stock between two locations.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "StockMoveRequest")]
pub struct StockMoveRequest<L = CountedLine> {
    /// The batches and their quantities.
    pub lines: Vec<L>,
    /// The ward's name or the site number that the stock leaves. Defaults to the store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// The ward's name or the site number at which it arrives. Defaults to the store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
}

/// A request to write off stock.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "StockWriteOffRequest")]
pub struct StockWriteOffRequest<L = CountedLine> {
    /// The batches and their quantities.
    pub lines: Vec<L>,
    /// A ward's name or a site number. Defaults to the store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub location: Option<String>,
    /// The reason. It must not name a patient.
    pub reason: String,
}

/// Journal entries: those of one booking in their order, or a page of the journal with the newest first.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct JournalPage {
    /// The entries.
    pub entries: Vec<JournalEntry>,
    /// The `before` value for the next page, if there may be older entries.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<u64>,
}

/// The packs without serials of one batch at one location.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct CountedBalance {
    /// The product's canonical code.
    pub product: String,
    /// The product's name in Chinese.
    pub name_zh: String,
    /// The product's name in English.
    pub name_en: String,
    /// The batch number.
    pub lot: String,
    /// The batch's expiry date, `YYYY-MM-DD`.
    pub expiry: String,
    /// The name of the batch's state, or of the product's state if that is not active.
    pub state: String,
    /// Whether the batch may be dispensed now.
    pub is_usable: bool,
    /// The location's site number.
    pub site: u64,
    /// The number of packs on hand, including an opened one.
    pub quantity: u64,
    /// The same stock in base units.
    #[serde(default)]
    pub on_hand: Quantity,
    /// The part of it that is on hold.
    #[serde(default)]
    pub held: Quantity,
    /// The held part that is known to be off the shelf. A recall counts it as collected.
    #[serde(default)]
    pub set_aside: Quantity,
}

/// The stock without serials of the caller's member.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct CountedBalances {
    /// The site number of the store.
    pub store: u64,
    /// The balances that are not zero, grouped by product and batch.
    pub balances: Vec<CountedBalance>,
}

/// The result of checking a journal against its hashes, its balances and the ledger.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct JournalCheck {
    /// Whether every check passed.
    pub is_intact: bool,
    /// The number of entries that the journal should have.
    pub entries: u64,
    /// The number of the newest entry that a matching anchor covers, or 0.
    pub anchored_entries: u64,
    /// The number of the journal's anchors on the ledger.
    pub anchors: u64,
    /// The first 100 faults.
    pub faults: Vec<JournalFault>,
}

/// A fault in a journal.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(tag = "fault", rename_all = "kebab-case")]
pub enum JournalFault {
    /// An entry was changed, removed or added. Later entries, balances and anchors were not checked.
    Entry {
        /// The number of the first such entry.
        number: u64,
    },
    /// A balance is not the sum of its entries.
    Balance {
        /// The product's canonical code.
        product: String,
        /// The batch number.
        lot: String,
        /// The location's site number.
        site: u64,
        /// The sum of the entries.
        expected: i64,
        /// The stored balance.
        found: i64,
    },
    /// An anchor on the ledger commits to entries that the journal does not have.
    Anchor {
        /// The log index of the anchor's event.
        event: u64,
    },
}

/// The result of anchoring a journal.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, JsonSchema)]
pub struct JournalAnchored {
    /// The number of the newest entry that is anchored on the ledger, or 0.
    pub anchored_entries: u64,
}
