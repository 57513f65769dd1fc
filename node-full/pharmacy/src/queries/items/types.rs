//! The details of packs, cases, batches and medicines. States have the names that verdicts use, such as `in-transit`.

use crate::{
    domain::{
        medicines::types::{
            MedicineInfo, Product,
            quantity::{PackContents, Quantity},
        },
        scanned::ItemIdentifier,
        stock::inventory::types::Ward,
    },
    workflows::{goods_in::types::ReceiptReference, recalls::types::RestrictionAction},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A pack, case or pallet as the caller may see it.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ItemDetails {
    /// The item's identifier and state.
    #[serde(flatten)]
    pub item: ItemSummary,
    /// The number of units, such as tablets, left in a pack.
    pub units_left: Option<u16>,
    /// The same with its unit.
    #[serde(default)]
    pub quantity_left: Option<Quantity>,
    /// The goods receipt under which the caller's member received the pack.
    #[serde(default)]
    pub receipt: Option<ReceiptReference>,
    /// Whether the caller may correct the pack's batch with `POST /v1/packs/correct-batch`.
    #[serde(default)]
    pub can_correct_batch: bool,
    /// The member that has the item, had it last or is to receive it. Null if the caller may not know.
    pub holder: Option<MemberName>,
    /// Whether the item is on hand at the caller's member.
    pub is_on_hand: bool,
    /// The SSCCs of the cases and pallets around the item, innermost first.
    pub inside: Vec<String>,
    /// The contents of a case or pallet. Null for a pack, and if the caller may not see the holder.
    pub contents: Option<UnitContentsView>,
    /// The error code if the scanned batch, expiry date or codes differ from the ledger.
    pub mismatch: Option<String>,
    /// The kind of an event that is queued for the item and not yet on the ledger, such as `dispense`.
    pub waiting: Option<String>,
    /// The events of the item, and of its cases and pallets while it was inside them, oldest first.
    pub history: Vec<HistoryEntry>,
    /// The actions that the caller may take now.
    pub actions: Vec<AllowedItemAction>,
}

/// A pack, case or pallet in a list.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ItemSummary {
    /// The canonical identifier.
    #[serde(flatten)]
    pub name: ItemIdentifier,
    /// A scan that names the item. Null for a pack whose product has only a national code.
    pub code: Option<String>,
    /// The worst state of the item and the units around it; `unpacked` for an emptied case. A pack's batch has its own
    /// state.
    pub state: String,
    /// A pack's batch.
    pub batch: Option<BatchSummary>,
    /// The ward, if the caller's member has the item on one. Its name is empty if the ward has none.
    pub ward: Option<Ward>,
}

/// The contents of a case or pallet.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct UnitContentsView {
    /// The packs at any depth, by batch.
    pub batches: Vec<BatchQuantity>,
    /// The first 200 items that are directly inside.
    pub items: Vec<ItemSummary>,
    /// The number of items that are directly inside.
    pub total: usize,
}

/// A number of packs of one batch.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct BatchQuantity {
    /// The batch.
    #[serde(flatten)]
    pub batch: BatchSummary,
    /// The number of packs. In a list of batches it counts the member's packs on hand, and is null if the caller may not
    /// read the stock.
    pub packs: Option<u64>,
}

/// A batch with the details of its medicine.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct BatchSummary {
    /// The product's canonical code.
    pub product: String,
    /// The product's details.
    pub info: Option<MedicineInfo>,
    /// The batch number.
    pub lot: String,
    /// The batch number as printed, if it has characters that `lot` cannot have.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub printed_lot: Option<String>,
    /// The expiry date, `YYYY-MM-DD`. Empty for a batch that was recalled before anybody received it.
    pub expiry: String,
    /// Whether the expiry date has passed.
    pub is_expired: bool,
    /// The codes of the reasons why the caller's member must not use it, such as `node.stock.held`.
    #[serde(default)]
    pub restrictions: Vec<String>,
    /// Whether a hospital has reported a recall of it.
    #[serde(default)]
    pub is_reported: bool,
    /// The worse state of the batch and its product; `recalled` under one of the member's recall notices.
    pub state: String,
    /// The ID of that notice.
    pub notice: Option<String>,
}

/// A page of a product's batches.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct BatchPage {
    /// The batches on this page.
    pub batches: Vec<BatchQuantity>,
    /// The number of batches on all pages.
    pub total: usize,
}

/// A batch as the caller may see it.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct BatchDetails {
    /// The batch.
    #[serde(flatten)]
    pub batch: BatchSummary,
    /// The member that released it. Null if a hospital recorded it.
    pub issuer: Option<MemberName>,
    /// The day on which it was released or recorded, `YYYY-MM-DD`.
    pub released: String,
    /// The member's newest goods receipts of it.
    #[serde(default)]
    pub receipts: Vec<ReceiptReference>,
    /// The member's packs on hand at each location. Null if the caller may not read the stock.
    pub stock: Option<Vec<LocationCount>>,
    /// The events of the batch, oldest first.
    pub history: Vec<HistoryEntry>,
    /// The restrictions that the caller may impose or lift now, with `POST /v1/recalls`.
    pub measures: Vec<RestrictionAction>,
    /// The other actions that the caller may take now.
    pub actions: Vec<GoodsAction>,
}

/// The packs of a batch at one location.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct LocationCount {
    /// The ward; null for the store.
    pub ward: Option<Ward>,
    /// False for stock without serials.
    pub is_serialised: bool,
    /// The number of packs.
    pub packs: u64,
}

/// A page of the member's packs of one batch, sorted by location and serial.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct BatchPackPage {
    /// The packs on this page, without their batch.
    pub packs: Vec<ItemSummary>,
    /// The number of packs on all pages.
    pub total: u64,
}

/// A medicine as the caller may see it.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct MedicineOverview {
    /// The product.
    #[serde(flatten)]
    pub product: Product,
    /// The member responsible for it. Null if a hospital recorded it and no manufacturer has taken it over.
    pub owner: Option<MemberName>,
    /// The ID of the member's recall notice for the whole product.
    pub notice: Option<String>,
    /// The member's packs on hand. Null if the caller may not read the stock.
    pub on_hand: Option<u64>,
    /// The base unit and the pack size.
    #[serde(default)]
    pub contents: PackContents,
    /// The other codes that the caller's member treats as this medicine.
    #[serde(default)]
    pub linked_codes: Vec<String>,
    /// The events of the product, oldest first.
    pub history: Vec<HistoryEntry>,
    /// The restrictions that the caller may impose or lift now, with `POST /v1/recalls`.
    pub measures: Vec<RestrictionAction>,
    /// The other actions that the caller may take now.
    pub actions: Vec<GoodsAction>,
}

/// A member's ID and names.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct MemberName {
    /// The member's ID.
    pub member: u32,
    /// The name in Chinese.
    pub name_zh: String,
    /// The name in English.
    pub name_en: String,
}

/// One event in a history. Fields that do not apply, or that the caller may not see, are omitted.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct HistoryEntry {
    /// The name of the event's kind, such as `ship`.
    pub kind: String,
    /// The number of the event's kind.
    pub kind_number: u16,
    /// The event's day, as in proofs, `YYYY-MM-DD`.
    pub day: String,
    /// The time of its block, Unix ms.
    pub time_ms: u64,
    /// The height of its block.
    pub height: u64,
    /// The role in which the member acted: 1 regulator, 2 manufacturer, 3 wholesaler, 4 hospital, 5 pharmacy.
    pub role: u8,
    /// Whether the event was recorded for a case or pallet around the item, and not for the item itself.
    pub is_indirect: bool,
    /// The member that acted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub member: Option<MemberName>,
    /// The consignee of a shipment or return.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub consignee: Option<MemberName>,
    /// The ward to which the caller's member issued the item.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ward: Option<Ward>,
    /// The number of units that the caller's member took from the pack or put back.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub amount: Option<u16>,
    /// The reason, numbered for each kind in `docs/reference/events.md`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<u8>,
    /// The reason that the caller's member gave for a release or unlock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// The class of a recall or withdrawal; 1 is the most severe.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub severity: Option<u8>,
    /// The batch's expiry date from then on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expiry: Option<String>,
    /// The expiry date before a correction.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub previous_expiry: Option<String>,
    /// The product's details from then on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub info: Option<MedicineInfo>,
}

/// An action on an item, with the parameters under which the rules accept it.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct AllowedItemAction {
    /// The action.
    pub action: ItemAction,
    /// The value for the parameter `capacity`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub capacity: Option<String>,
    /// The value for the parameter `kind` of an undo.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kind: Option<u16>,
}

/// An action on a pack or unit. Unless stated otherwise, its endpoint is `POST /v1/packs/` followed by its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum ItemAction {
    /// Receive it.
    Receive,
    /// Dispense all of it.
    Dispense,
    /// Dispense a part.
    DispensePartly,
    /// Reverse a dispensing, with `POST /v1/dispensings/undo`.
    UndoDispensing,
    /// Release it from quarantine.
    Release,
    /// Lift a lock.
    Unlock,
    /// Issue it to a ward.
    WardIssue,
    /// Move it from a ward to the store.
    PutAway,
    /// Empty a case or pallet, with `POST /v1/units/unpack`.
    Unpack,
    /// Quarantine it.
    Quarantine,
    /// Lock it.
    Lock,
    /// Ship it to a member.
    Ship,
    /// Cancel its shipment.
    ShipCancel,
    /// Return it to a member.
    Return,
    /// Return it to a supplier that is not a member.
    ReturnOutside,
    /// Take it as a sample.
    Sample,
    /// Export it.
    Export,
    /// Undo a sample or an export.
    Undo,
    /// Remove a registration that was a mistake.
    TakeBack,
    /// Report it stolen.
    Stolen,
    /// Record its destruction.
    Destroy,
    /// Write off some of its units.
    WriteOffPartly,
    /// Ship it to a company that is not a member.
    ShipOutside,
}

/// An action on a batch or a medicine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum GoodsAction {
    /// Correct the batch's expiry date to an earlier one, with `POST /v1/lots/correct`.
    ShortenExpiry,
    /// Correct the batch's expiry date to a later one.
    ExtendExpiry,
    /// Correct the medicine's details, with `POST /v1/medicines/change`.
    Change,
    /// Take the medicine over, with `POST /v1/medicines/take-over`.
    TakeOver,
    /// Enter a recall notice, with `POST /v1/recalls/notices`.
    EnterNotice,
    /// Link another code for the member's own stock.
    Link,
    /// Stop being the manufacturer of a medicine that was registered by mistake.
    GiveUp,
    /// Consent to a takeover or to giving the medicine up.
    Consent,
}
