//! Importing lists of medicines, lots and packs: previews and results.

use crate::domain::medicines::types::quantity::Quantity;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The outcome of importing a product, lot or pack.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "Fate")]
pub enum RowOutcome {
    /// It will be registered.
    New,
    /// It is already registered with the same data.
    Known,
    /// The row cannot be registered. An error in the preview's `refused` list gives the reason.
    Refused,
}

/// The number of items with each outcome.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Count")]
pub struct OutcomeCounts {
    /// The number of items that will be registered.
    pub new: usize,
    /// The number of items that are already registered.
    pub known: usize,
    /// The number of items that cannot be registered.
    pub refused: usize,
}

/// A preview of importing a list.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct ListPreview {
    /// Product counts by outcome.
    pub products: OutcomeCounts,
    /// Lot counts by outcome.
    pub lots: OutcomeCounts,
    /// Pack counts by outcome.
    pub packs: OutcomeCounts,
    /// The outcome for each product and lot.
    pub fates: RowOutcomes,
    /// The outcomes for the first rows.
    pub rows: Vec<ListRow>,
    /// The number of rows that cannot be registered.
    pub refused_rows: usize,
    /// The errors, as problem documents with the row and column.
    pub refused: Vec<Value>,
    /// Warnings, in the same format.
    pub notes: Vec<Value>,
    /// The list split into request bodies for `/v1/import`, if requested.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub parts: Option<Value>,
}

/// The outcome for each product and lot of a list, in list order.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Fates")]
pub struct RowOutcomes {
    /// Product outcomes.
    pub products: Vec<RowOutcome>,
    /// Lot outcomes.
    pub lots: Vec<RowOutcome>,
}

/// One row of a list and its outcome.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct ListRow {
    /// The row's number.
    pub row: u32,
    /// The row's outcome.
    pub fate: RowOutcome,
    /// The product's code.
    pub product: String,
    /// The product's name in Chinese.
    pub name_zh: Option<String>,
    /// The product's name in English.
    pub name_en: Option<String>,
    /// The lot number, if the row has one.
    pub lot: Option<String>,
    /// The expiry date, `YYYY-MM-DD`.
    pub expiry: Option<String>,
    /// The serial number, if the row describes a pack.
    pub serial: Option<String>,
}

/// The result of importing a list.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "ListRegistered")]
pub struct ListImportResult {
    /// The preview computed before the import.
    #[serde(flatten)]
    pub preview: ListPreview,
    /// The number of items registered.
    pub done: RegisteredCounts,
    /// The height of the last block of the import.
    pub height: u64,
    /// Rows that the ledger refused, as problem documents.
    pub failed: Vec<Value>,
}

/// A preview or a result, with the list's stock without serials.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "{T}WithStock")]
pub struct WithStock<T> {
    /// The medicines, lots and packs with serials.
    #[serde(flatten)]
    pub list: T,
    /// The quantities of lots without serials.
    pub stock: ListedStock,
    /// Case counts by outcome. In a result, `new` is the number of cases that were packed.
    pub cases: OutcomeCounts,
}

/// The relation of a member to the new medicines in its list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema, clap::ValueEnum)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum GoodsOrigin {
    /// Other companies made them, and the member has them in stock.
    Outside,
    /// The member makes them, and answers for all of their batches and serials.
    Own,
}

/// The quantities in a list, which an import receives like a delivery.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ListedStock {
    /// Counts of the lots with a quantity, by outcome.
    pub batches: OutcomeCounts,
    /// The number of packs that the import will receive or, in a result, has received.
    pub packs: u64,
    /// The first lots with a quantity.
    pub rows: Vec<ListedStockRow>,
    /// The number of new medicines that count as another company's goods.
    #[serde(default)]
    pub outside_products: usize,
    /// The number of new medicines that the member registers as their manufacturer.
    #[serde(default)]
    pub own_products: usize,
    /// True if the node had to guess whose goods the new medicines are. Ask the user, and pass `goods`.
    #[serde(default)]
    pub is_origin_assumed: bool,
    /// Whether the goods count as opening stock, or else as purchases.
    #[serde(default)]
    pub is_opening: bool,
    /// The number of new selling prices.
    #[serde(default)]
    pub prices: usize,
    /// The number of the hospital's own codes that are mapped for prescriptions.
    #[serde(default)]
    pub own_codes: usize,
}

/// The total quantity of one lot in a list.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ListedStockRow {
    /// The first row that mentions the lot.
    pub row: u32,
    /// The outcome. `known` means that an earlier import received this quantity.
    pub fate: RowOutcome,
    /// The product's code.
    pub product: String,
    /// The lot number.
    pub lot: String,
    /// The number of whole packs.
    pub quantity: u64,
    /// The whole quantity in base units.
    #[serde(default)]
    pub units: Quantity,
    /// The location that the list names.
    #[serde(default)]
    pub location: Option<String>,
    /// The cost of one pack.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cost: Option<String>,
    /// The new selling price of one pack.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub price: Option<String>,
}

/// The number of items that an import registered.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Registered")]
pub struct RegisteredCounts {
    /// The number of products registered.
    pub products: usize,
    /// The number of lots registered.
    pub lots: usize,
    /// The number of packs registered.
    pub packs: usize,
}
