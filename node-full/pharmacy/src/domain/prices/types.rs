//! Requests and responses about prices. A price is that of one pack, as a decimal string such as `"12.50"`.

use crate::domain::medicines::types::quantity::PackContents;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A request to set a medicine's selling price. Earlier dispensings keep theirs.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewPrice {
    /// Any code of the medicine.
    pub product: String,
    /// The price of one pack, with at most four decimal places. Null removes it.
    pub price: Option<String>,
}

/// A member's current selling prices.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct PriceList {
    /// The currency.
    pub currency: String,
    /// The medicines that have a price in it.
    pub prices: Vec<SellingPrice>,
}

/// The selling price of one product.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct SellingPrice {
    /// The product's code.
    pub product: String,
    /// The price of one pack.
    pub price: String,
    /// The contents of that pack.
    pub contents: PackContents,
    /// The time at which it was set, in Unix ms.
    pub since_ms: u64,
    /// The person or client application that set it.
    pub staff: String,
}

/// A request to enter the cost of stock after it was received.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewCost {
    /// Any code of the medicine.
    pub product: String,
    /// The batch number. Without it, the cost applies to all batches.
    pub lot: Option<String>,
    /// The cost of one pack.
    pub price: String,
    /// False gives this cost to the receipts so far that have none. True revalues the stock on hand, and
    /// earlier dispensings keep their cost.
    #[serde(default)]
    pub revalue: bool,
}

/// The cost of one medicine in a delivery.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DeliveryPrice {
    /// The product's code. It may be left out if the delivery has only one product.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub product: Option<String>,
    /// The cost of one pack.
    pub price: String,
}
