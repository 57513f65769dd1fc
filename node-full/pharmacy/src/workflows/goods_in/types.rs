//! Deliveries and goods receipts.

use crate::domain::medicines::types::{
    MedicineInfo, TemperatureLimits,
    quantity::{PackContents, Quantity},
};
use crate::domain::prices::types::DeliveryPrice;
use medproof_core::{info::ProductInfo, leaf::StorageLimits};
use medproof_platform::api::warning::Warning;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::num::{NonZeroU16, NonZeroU32};

/// A delivery to receive.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewDelivery {
    /// The supplier's name; it need not be a member. Defaults to the order's supplier.
    pub supplier: Option<String>,
    /// The number of the delivery note. A batch without serials is received only once under one number.
    pub delivery_note: Option<String>,
    /// The number of the order to compare the goods with.
    pub order: Option<String>,
    /// The reason for accepting goods that differ from the order.
    pub override_reason: Option<String>,
    /// True if the user has compared the new batches with their packs. Goods-in then accepts an expiry date that is
    /// more than ten years away, a batch number that differs from a known one only in case, and details or a date that
    /// differ from what another hospital recorded.
    #[serde(default)]
    pub confirmed: bool,
    /// True receives a new code that looks like a known medicine without asking. The question becomes a task.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub ask_later: bool,
    /// The ward's name or the site number that receives the goods. Defaults to the store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub location: Option<String>,
    /// The scanned or typed lines, at most 10,000. May be empty only if `refused` is not.
    pub lines: Vec<DeliveryLine>,
    /// The scans of the packs that arrived and were set aside. The suspect ones raise alerts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub refused: Vec<String>,
    /// The IDs of the despatch advices that announced the goods, at most 100. The node records a delivery step for
    /// each, which tells the sender how many packs arrived.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub advices: Vec<String>,
    /// The cost of each product, in the member's currency. Defaults to the order's prices.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub prices: Vec<DeliveryPrice>,
}

/// One pack, one case, or a number of packs without serials.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DeliveryLine {
    /// The scan, or a product code.
    pub code: String,
    /// The batch number, if the code has none.
    pub lot: Option<String>,
    /// The expiry date, `YYYY-MM-DD`, if neither the code nor the ledger has it.
    pub expiry: Option<String>,
    /// The number of packs, for a code without a serial.
    pub quantity: Option<NonZeroU32>,
    /// The tablets or other units in an outside pack. Defaults to the medicine's pack size, and is needed if it has
    /// none.
    pub units_per_pack: Option<NonZeroU16>,
    /// The SSCC of the outside case that the pack arrived in.
    pub case: Option<String>,
    /// The details of a medicine that is not on the ledger. One line for each medicine is enough.
    pub medicine: Option<MedicineDetails>,
    /// The pack's serial, if `code` is a product code.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub serial: Option<String>,
    /// True ignores the serial in `code`, so that the scan of one box counts `quantity` boxes.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub without_serials: bool,
    /// The number of further base units, such as the tablets of an opened box.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub loose_units: Option<NonZeroU32>,
    /// The location of this line, if it differs from the delivery's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub location: Option<String>,
    /// A code of the known medicine that `code` is another code of. Goods-in links the two.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub same_as: Option<String>,
    /// True answers that `code` is not the medicine that it looks like.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_other_medicine: bool,
}

/// Details of a medicine. A field that is left out keeps its value from the catalogue or the ledger.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct MedicineDetails {
    /// The name in Chinese.
    pub name_zh: Option<String>,
    /// The name in English.
    pub name_en: Option<String>,
    /// The marketing authorisation holder.
    pub holder: Option<String>,
    /// The dosage form, such as `capsule`.
    pub form: Option<String>,
    /// The strength, such as `500 mg`.
    pub strength: Option<String>,
    /// The quantity in one pack.
    pub pack_size: Option<String>,
    /// The approval number.
    pub approval_number: Option<String>,
    /// The ATC code.
    pub atc: Option<String>,
    /// The storage limits.
    pub limits: Option<TemperatureLimits>,
}

impl MedicineDetails {
    /// Fills in the fields that were left out from `base`.
    pub fn over(self, base: Option<ProductInfo>) -> ProductInfo {
        let field = |given: Option<String>, of: fn(&ProductInfo) -> &String| {
            given.map(|text| text.trim().to_owned()).or_else(|| base.as_ref().map(of).cloned()).unwrap_or_default()
        };
        ProductInfo {
            name_zh: field(self.name_zh, |info| &info.name_zh),
            name_en: field(self.name_en, |info| &info.name_en),
            holder: field(self.holder, |info| &info.holder),
            form: field(self.form, |info| &info.form),
            strength: field(self.strength, |info| &info.strength),
            pack_size: field(self.pack_size, |info| &info.pack_size),
            approval_number: field(self.approval_number, |info| &info.approval_number),
            atc: field(self.atc, |info| &info.atc),
            limits: self.limits.map(StorageLimits::from).or_else(|| base.as_ref()?.limits),
        }
    }
}

/// The way in which a line enters stock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum ReceiptAction {
    /// A member shipped the pack or case, and the hospital confirms its arrival.
    Receive,
    /// The manufacturer did not register the pack, so the hospital records it.
    Record,
    /// The packs have no serials and are counted.
    Count,
    /// The pack or case is in stock already, so nothing changes.
    InStock,
}

/// The result of checking a delivery.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct DeliveryPreview {
    /// Whether the delivery can be received as it is.
    pub is_ready: bool,
    /// One entry for each line.
    pub lines: Vec<LinePreview>,
    /// The numbers of the open orders that expect these goods, if the delivery names no order.
    #[serde(default)]
    pub open_orders: Vec<String>,
}

/// The result of checking one line.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct LinePreview {
    /// The planned action, or null if the line has a problem.
    pub action: Option<ReceiptAction>,
    /// The product's code, if the line names one.
    pub product: Option<String>,
    /// The product of the order line that the goods count for, which may be a linked code.
    #[serde(default)]
    pub order_product: Option<String>,
    /// The batch number, from the code, the line or the ledger.
    pub lot: Option<String>,
    /// The expiry date, from the code, the line or the ledger.
    pub expiry: Option<String>,
    /// The pack's serial.
    pub serial: Option<String>,
    /// The medicine's details, from the ledger, or else from the line and the catalogue.
    pub medicine: Option<MedicineInfo>,
    /// The fields that the line still needs: `medicine`, `lot`, `expiry`, `quantity` or `units_per_pack`.
    pub missing: Vec<String>,
    /// The tablets or other units that a pack will be recorded with.
    #[serde(default)]
    pub units_per_pack: Option<NonZeroU16>,
    /// The medicine's base unit and pack size.
    #[serde(default)]
    pub contents: PackContents,
    /// The reasons to check a line that can be received.
    #[serde(default)]
    pub warnings: Vec<Warning>,
    /// The sentence of a contract that will put the goods into quarantine.
    #[serde(default)]
    pub quarantine: Option<String>,
    /// The reason why the line cannot be received, as a problem document.
    pub problem: Option<Value>,
}

/// The record of a received delivery.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct GoodsReceipt {
    /// The receipt's number, counted for each member.
    pub number: u64,
    /// The time at which receiving began, in Unix ms.
    pub time_ms: u64,
    /// The person or client application that received the goods.
    pub staff: String,
    /// The supplier's name.
    pub supplier: Option<String>,
    /// The number of the delivery note.
    pub delivery_note: Option<String>,
    /// The number of the order.
    pub order: Option<String>,
    /// False if receiving was interrupted. Sending the same delivery again completes it.
    pub is_complete: bool,
    /// The packs by batch and action.
    pub lines: Vec<ReceiptLine>,
    /// The currency of the prices, if a line has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub currency: Option<String>,
    /// The sum of the amounts, if every received line has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub total: Option<String>,
    /// The warnings of all lines.
    #[serde(default)]
    pub warnings: Vec<Warning>,
    /// The corrections, oldest first. The other fields include them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub corrections: Vec<ReceiptCorrection>,
    /// The real time of arrival, if it was entered later.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub late: Option<crate::domain::stock::late::LateEntry>,
}

/// A request to correct a goods receipt.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct NewReceiptCorrection {
    /// The reason. It must not name a patient.
    pub reason: String,
    /// True sets the quantity of every line to zero.
    #[serde(default)]
    pub reverse: bool,
    /// Takes the receipt off its order, which then expects the goods again.
    #[serde(default)]
    pub without_order: bool,
    /// The number or ID of the order that the goods were for. The receipt must have none, or leave it with `without_order`.
    pub order: Option<String>,
    /// The right supplier.
    pub supplier: Option<String>,
    /// The lines to change.
    #[serde(default)]
    pub lines: Vec<ReceiptLineChange>,
}

/// The right values of one line of a receipt.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ReceiptLineChange {
    /// The line's position in the receipt, from 1.
    pub line: usize,
    /// The batch number. A scanned line gets one only together with the other lines of its batch.
    pub lot: Option<String>,
    /// The batch number of the packs that a smaller `quantity` takes off a counted line. They become a new line.
    pub rest_lot: Option<String>,
    /// The expiry date of a new batch number, `YYYY-MM-DD`. Defaults to the line's.
    pub expiry: Option<String>,
    /// The whole packs of a counted line. A scanned line can only be set to 0.
    pub quantity: Option<u32>,
    /// Its further base units.
    pub loose_units: Option<u32>,
    /// The cost of one pack. It applies to all lines of the batch.
    pub price: Option<String>,
}

/// One correction of a receipt, with the values that it replaced.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ReceiptCorrection {
    /// The time, in Unix ms.
    pub time_ms: u64,
    /// The person who made it.
    pub staff: String,
    /// The second person who confirmed it.
    pub countersigner: Option<String>,
    /// The reason.
    pub reason: String,
    /// The supplier before and after, if it changed.
    pub supplier: Option<[String; 2]>,
    /// The order that the receipt was taken off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order: Option<String>,
    /// The order that the receipt was put on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub new_order: Option<String>,
    /// Each changed line before and after.
    pub lines: Vec<[ReceiptLine; 2]>,
}

/// The packs of one batch that entered stock in the same way.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ReceiptLine {
    /// The product's code.
    pub product: String,
    /// The batch number.
    pub lot: String,
    /// The way in which they entered stock.
    pub action: ReceiptAction,
    /// The number of packs.
    pub packs: u64,
    /// The tablets or other units in each recorded pack.
    #[serde(default)]
    pub units_per_pack: Option<NonZeroU16>,
    /// The quantity in base units. Receipts of earlier releases have none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quantity: Option<Quantity>,
    /// The site number of the ward that received them. Absent for the store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ward: Option<u64>,
    /// The expiry date, `YYYY-MM-DD`. Absent in receipts of earlier releases.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expiry: Option<String>,
    /// The cost of one pack, if it is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub price: Option<String>,
    /// The cost of the line.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amount: Option<String>,
}

/// A page of goods receipts, newest first.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct GoodsReceiptPage {
    /// The receipts on this page.
    pub receipts: Vec<GoodsReceipt>,
    /// The `before` value for the next page; null on the last page.
    pub next: Option<u64>,
}

/// The receipt under which goods arrived.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ReceiptReference {
    /// The receipt's number.
    pub number: u64,
    /// The time of receiving, in Unix ms.
    pub time_ms: u64,
    /// The supplier's name.
    pub supplier: Option<String>,
    /// The number of the delivery note.
    pub delivery_note: Option<String>,
    /// The number of the order.
    pub order: Option<String>,
}

impl GoodsReceipt {
    /// Returns true if the rest of its delivery was refused.
    pub fn is_partial(&self) -> bool {
        self.warnings.contains(&Warning::PartlyReceived)
    }
}
