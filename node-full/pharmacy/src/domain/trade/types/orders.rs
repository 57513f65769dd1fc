//! Purchase orders: their lines, their progress, and the comparison of goods with them.

use crate::domain::trade::types::DeliveryReport;
use clap::ValueEnum;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::num::NonZeroU32;

/// An order that the caller's member places.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewOrder {
    /// The order number, unique for the buyer. The node generates one if it is omitted.
    pub number: Option<String>,
    /// The supplier.
    pub supplier: Supplier,
    /// The ISO 4217 code of the prices' currency, such as `CNY`. Required if a line has a price.
    pub currency: Option<String>,
    /// The last day on which the goods should arrive, `YYYY-MM-DD`. Without it, they are due within 14 days.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub delivery_date: Option<String>,
    /// The lines, one for each product.
    pub lines: Vec<NewOrderLine>,
}

/// A supplier. Exactly one of the two fields is set.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Supplier {
    /// The member ID of a supplier who is a member.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub member: Option<u32>,
    /// The name of a supplier who is not a member.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
}

/// A line of a new order.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewOrderLine {
    /// The product's code. If it is not on the ledger, an order to a member needs `name`.
    pub product: String,
    /// The product's name, for a product that is not on the ledger yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The number of packs.
    pub quantity: NonZeroU32,
    /// The price of one pack as a decimal string, such as `"12.50"`, with at most four decimal places.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub price: Option<String>,
}

/// A request to cancel the outstanding part of an order.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CancelOrderRequest {
    /// The reason.
    pub reason: Option<String>,
}

/// A request to count a delivery for an order that neither its shipment nor its receipt names.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct OrderAssignment {
    /// The codes of packs or cases. The node also counts the supplier's other packs that were received with them.
    pub codes: Vec<String>,
    /// Counts only these packs and cases.
    #[serde(default)]
    pub only: bool,
    /// The reason for accepting packs that do not fit the order.
    #[serde(default)]
    pub override_reason: Option<String>,
    /// Takes the delivery off the order again.
    #[serde(default)]
    pub undo: bool,
}

/// An order with its progress.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct PurchaseOrder {
    /// Its ID. For an order between members, this is also the ID of its first trade step.
    pub id: String,
    /// Its number; null while this node lacks the order's document.
    pub number: Option<String>,
    /// The day on which it was placed, `YYYY-MM-DD`.
    pub day: String,
    /// The buyer's member ID.
    pub buyer: u32,
    /// The supplier.
    pub supplier: Supplier,
    /// Its status.
    pub status: OrderStatus,
    /// False for an order to an outside supplier. It stays on this node, so staff must send it themselves.
    #[serde(default)]
    pub is_sent: bool,
    /// The last day on which the goods should arrive, `YYYY-MM-DD`, if the buyer gave one.
    #[serde(default)]
    pub delivery_date: Option<String>,
    /// True if goods are outstanding after the delivery date or, without one, more than 14 days after the order.
    #[serde(default)]
    pub is_overdue: bool,
    /// The comparison of all goods shipped or received so far with its lines.
    pub comparison: OrderMatch,
    /// The currency of the prices.
    pub currency: Option<String>,
    /// The sum of the lines' amounts, if every line has a price.
    pub total: Option<String>,
    /// The ordered products, followed by any other products that were shipped or received under the order.
    pub lines: Vec<OrderLine>,
    /// The cancellation, if any.
    pub cancellation: Option<OrderNote>,
    /// The overrides that were entered on this node, with which goods were shipped or received despite a difference.
    pub overrides: Vec<OrderNote>,
}

/// The progress of one product of an order. All quantities count packs.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
pub struct OrderLine {
    /// The product's code.
    pub product: String,
    /// The name that the buyer gave, if any.
    pub name: Option<String>,
    /// The ordered quantity: 0 for a product that was not ordered, null if this node lacks the order's lines.
    pub ordered: Option<u64>,
    /// The price of one pack.
    pub price: Option<String>,
    /// The price multiplied by the ordered quantity, rounded to the currency's minor unit.
    pub amount: Option<String>,
    /// The quantity that was shipped and has not been received.
    pub in_transit: u64,
    /// The quantity that was received and not returned.
    pub received: u64,
    /// The quantity that was returned to the supplier.
    pub returned: u64,
    /// The quantity that the buyer still expects, including packs in transit; null if `ordered` is null.
    pub outstanding: Option<u64>,
}

/// A cancellation or an override.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct OrderNote {
    /// Its day, `YYYY-MM-DD`.
    pub day: String,
    /// The acting member.
    pub member: u32,
    /// The reason, if one was given and this node has it.
    pub reason: Option<String>,
}

/// The status of an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema, ValueEnum)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum OrderStatus {
    /// None of the ordered products has been received.
    Open,
    /// A part has been received.
    PartlyDelivered,
    /// Every line has been received in full.
    Delivered,
    /// Nothing more is expected. Earlier deliveries still count.
    Cancelled,
}

/// The result of comparing goods with an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum OrderMatch {
    /// Every product was ordered, and none exceeds its quantity. A partial delivery matches too.
    Matches,
    /// Some goods do not fit the order.
    Differs,
    /// This node lacks the order's lines, or cannot read them.
    NotCompared,
}

/// A page of orders, newest first.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct PurchaseOrderPage {
    /// The orders on this page. With filters, a page can be short or empty although more pages follow.
    pub orders: Vec<PurchaseOrder>,
    /// The `before` value for the next page; null on the last page.
    pub next: Option<String>,
}

/// An invoice that the caller's member issues as the seller of an order.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewInvoice {
    /// The invoice number, unique for the order.
    pub number: String,
    /// The lines, one for each product. The default is the packs that were shipped and not yet invoiced, at the
    /// order's prices. A line without a price also gets the order's.
    pub lines: Option<Vec<NewOrderLine>>,
}

/// An invoice for an order.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct OrderInvoice {
    /// Its ID, which is also the ID of its trade step.
    pub id: String,
    /// Its number.
    pub number: String,
    /// The day on which it was issued, `YYYY-MM-DD`.
    pub day: String,
    /// The currency of the prices.
    pub currency: Option<String>,
    /// The sum of the lines' amounts, if every line has a price. Each is rounded to the currency's minor unit.
    pub total: Option<String>,
    /// The lines.
    #[schemars(with = "Vec<InvoiceLine>")]
    pub lines: Vec<NewOrderLine>,
}

/// A line of an invoice.
#[derive(JsonSchema)]
#[allow(dead_code, reason = "the schema of `NewOrderLine` in responses, which leaves the request's schema as released")]
struct InvoiceLine {
    /// The product's code.
    product: String,
    /// The product's name, if the seller gave one.
    #[schemars(skip_serializing_if = "Option::is_none")]
    name: Option<String>,
    /// The number of packs.
    quantity: NonZeroU32,
    /// The price of one pack as a decimal string.
    #[schemars(skip_serializing_if = "Option::is_none")]
    price: Option<String>,
}

/// The invoices of an order.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct OrderInvoiceList {
    /// The invoices whose documents this node has, oldest first.
    pub invoices: Vec<OrderInvoice>,
}

/// The credit notes of an order.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct CreditNoteList {
    /// The credit notes whose documents this node has, oldest first. Their amounts are positive.
    pub credit_notes: Vec<CreditNote>,
    /// The invoices without the credited packs. One whose packs are all credited is left out.
    pub net_invoices: Vec<OrderInvoice>,
    /// The number of invoices and credit notes whose documents have not reached this node.
    pub missing: usize,
    /// The goods that the seller has got back, and not credited yet. A credit note without `lines` has these.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub due: Option<DueCredit>,
    /// The units of opened returns that the buyer has kept without being billed for them. To charge for them, the seller
    /// bills one more pack and then issues a credit note without `lines`.
    #[serde(default)]
    pub unbilled: Vec<UnbilledUnits>,
}

/// Base units, such as tablets, that no invoice covers.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct UnbilledUnits {
    /// The product's code.
    pub product: String,
    /// The number of units.
    pub units: u64,
}

/// A credit note.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct CreditNote {
    /// The fields that it shares with an invoice. Its total includes `loose_units`.
    #[serde(flatten)]
    pub document: OrderInvoice,
    /// The corrections for packs that came back opened.
    pub loose_units: Vec<LooseCredit>,
}

/// The contents of a credit note that has not been issued.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct DueCredit {
    /// The packs, at their invoiced prices.
    #[schemars(with = "Vec<InvoiceLine>")]
    pub lines: Vec<NewOrderLine>,
    /// The corrections for packs that came back opened.
    pub loose_units: Vec<LooseCredit>,
    /// The sum of both, if everything has a price.
    pub total: Option<String>,
}

/// The base units, such as tablets, by which a credit note differs from its whole packs.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct LooseCredit {
    /// The product's code.
    pub product: String,
    /// Negative for units that did not come back with their pack, and positive if they are credited later.
    pub units: i64,
    /// The base units of a full pack.
    pub pack_size: u32,
    /// Their share of the invoiced price, with the same sign.
    pub amount: Option<String>,
}

/// The order that goods were compared with, and the result.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct OrderComparison {
    /// The order's ID.
    pub id: String,
    /// The order's number, if this node has it.
    pub number: Option<String>,
    /// The result.
    pub comparison: OrderMatch,
}

/// A comparison of a delivery with its despatch advice and its order.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct CheckedDelivery {
    /// The comparison with the despatch advice. Its `over` also lists the scans that do not fit the order.
    #[serde(flatten)]
    pub report: DeliveryReport,
    /// The comparison of the scans with the order, if the despatch advice follows one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub order: Option<OrderComparison>,
}

/// The counted shipments and the returns of one or several orders.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ShippedBatches {
    /// The batches.
    pub batches: Vec<ShippedBatch>,
    /// True if the other party has newer figures that have not reached this node.
    pub is_outdated: bool,
    /// For one order: true if the other party cannot know this member's newest figures yet.
    pub is_unsent: bool,
    /// The batches about which the parties disagree.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub disputes: Vec<BatchDispute>,
    /// The products of which the buyer has received more than the seller has shipped by count.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unshipped: Vec<UnshippedReceipt>,
}

/// Packs that a buyer has received on an order, and that are still on the seller's books.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct UnshippedReceipt {
    /// The order's number.
    pub number: String,
    /// The product's code, as in the order's lines.
    pub product: String,
    /// The number of packs.
    pub packs: u64,
}

/// Counted goods that one party has sent as one batch, and the other has received as another.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct BatchDispute {
    /// The order's number.
    pub number: String,
    /// The buyer's member ID.
    pub buyer: u32,
    /// The product's code, as ordered.
    pub product: String,
    /// The seller's batch number.
    pub shipped_lot: String,
    /// The buyer's batch number.
    pub received_lot: String,
    /// Whether the goods are a return, which the buyer has sent and the seller has taken back.
    #[serde(default)]
    pub is_return: bool,
}

/// The packs of one batch under one order.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ShippedBatch {
    /// The order's ID.
    pub order: String,
    /// The order's number.
    pub number: String,
    /// The buyer's member ID.
    pub buyer: u32,
    /// The seller's member ID.
    pub seller: u32,
    /// The product's code, as ordered.
    pub product: String,
    /// The batch number.
    pub lot: String,
    /// Whether the line lists returned packs with serials, which the seller scans at goods-in.
    pub has_serials: bool,
    /// The packs that the seller has shipped by count.
    pub shipped: u64,
    /// The part of them that the buyer has not received.
    pub in_transit: u64,
    /// The packs that the buyer has sent back, and that the seller has not received.
    pub returning: u64,
    /// The base units in one of them, if that is opened.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub returning_units: Option<u64>,
    /// The packs that the seller has taken back.
    pub taken_back: u64,
    /// The part of them that is still on the buyer's books.
    #[serde(default)]
    pub counted_twice: u64,
}
