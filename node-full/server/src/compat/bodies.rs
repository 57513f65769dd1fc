//! Request and response bodies with their released fields, for programs that build or match them field by field. The
//! node still reads and writes this JSON; its own types have further fields.

#![expect(missing_docs, clippy::exhaustive_structs, reason = "the current types document the fields")]

use medproof_pharmacy::{domain::trade::types::orders::*, workflows::goods_in::types::MedicineDetails};
use serde::{Deserialize, Serialize};
use std::num::{NonZeroU16, NonZeroU32};

#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct NewDelivery {
    pub supplier: Option<String>,
    pub delivery_note: Option<String>,
    pub order: Option<String>,
    pub override_reason: Option<String>,
    #[serde(default)]
    pub confirmed: bool,
    pub lines: Vec<DeliveryLine>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub refused: Vec<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub advices: Vec<String>,
}

#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct DeliveryLine {
    pub code: String,
    pub lot: Option<String>,
    pub expiry: Option<String>,
    pub quantity: Option<NonZeroU32>,
    pub units_per_pack: Option<NonZeroU16>,
    pub case: Option<String>,
    pub medicine: Option<MedicineDetails>,
}

#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct DispenseRequest {
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub code: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub product: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lot: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub location: Option<String>,
    pub patient: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amount: Option<NonZeroU16>,
}

#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct NewStocktake {
    pub location: Option<String>,
}

#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct CountRequest {
    #[serde(default)]
    pub scans: Vec<String>,
    #[serde(default)]
    pub batches: Vec<BatchCount>,
}

#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct BatchCount {
    pub product: String,
    pub lot: String,
    pub quantity: u32,
}

#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct NewOrder {
    pub number: Option<String>,
    pub supplier: Supplier,
    pub currency: Option<String>,
    pub lines: Vec<NewOrderLine>,
}

#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct PurchaseOrder {
    pub id: String,
    pub number: Option<String>,
    pub day: String,
    pub buyer: u32,
    pub supplier: Supplier,
    pub status: OrderStatus,
    pub comparison: OrderMatch,
    pub currency: Option<String>,
    pub total: Option<String>,
    pub lines: Vec<OrderLine>,
    pub cancellation: Option<OrderNote>,
    pub overrides: Vec<OrderNote>,
}

#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct OpenedPacks {
    pub opened: Vec<OpenedPack>,
}

#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct OpenedPack {
    pub product: String,
    pub serial: String,
    pub lot: Option<String>,
    pub left: u16,
    pub since: String,
}
