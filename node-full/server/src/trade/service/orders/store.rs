//! The node's own rows about orders.
//!
//! | table | key | value |
//! |---|---|---|
//! | outside-order | order ID | [`OutsideOrder`] |
//! | order-booking | order ID ‖ request digest | [`Booking`] |
//! | order-shipment | order ID ‖ trade ID of a shipment whose despatch advice comes later | empty |

use super::document::OrderDocument;
use crate::trade::types::orders::OrderNote;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    rows::{RowChange, RowStore},
};
use medproof_core::hash::Digest;
use medproof_rules::body::TradeId;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

/// An order to a supplier who is not a member. It is not on the ledger.
#[derive(Debug, Deserialize, Serialize)]
pub(super) struct OutsideOrder {
    pub(super) buyer: u32,
    pub(super) supplier: String,
    pub(super) time_ms: u64,
    pub(super) document: OrderDocument,
    pub(super) cancellation: Option<OrderNote>,
}

/// A receipt or return that no shipment on the ledger covers.
#[derive(Debug, Deserialize, Serialize)]
pub(super) struct Booking {
    pub(super) day: String,
    /// Product codes with their quantities.
    pub(super) lines: Vec<(String, u32)>,
    pub(super) is_return: bool,
    pub(super) override_reason: Option<String>,
    #[serde(default)]
    pub(super) recorded: Option<RecordedPacks>,
}

/// The outside packs that a receipt recorded on the ledger.
#[derive(Debug, Deserialize, Serialize)]
pub(super) struct RecordedPacks {
    /// The log index of the newest event at the time of the receipt.
    pub(super) after: u64,
    /// Each pack's product and serial.
    pub(super) packs: Vec<(String, String)>,
}

pub(super) fn save_order(rows: &dyn RowStore, id: TradeId, order: &OutsideOrder) -> Result {
    rows.put(vec![RowChange { table: ORDERS, key: id.0.to_vec(), value: Some(encode(order)?) }])
}

pub(super) fn order(rows: &dyn RowStore, id: TradeId) -> Result<OutsideOrder> {
    decode(&rows.get(ORDERS, &id.0)?.ok_or_else(damaged)?)
}

pub(super) fn order_ids(rows: &dyn RowStore) -> Result<Vec<TradeId>> {
    rows.from(ORDERS, &[], usize::MAX)?.iter().map(|(key, _)| key_end(key).map(TradeId)).collect()
}

/// Saves a booking, unless the order already has one for `request`.
pub(super) fn save_booking(rows: &dyn RowStore, order: TradeId, request: &Digest, booking: &Booking) -> Result {
    let key = [order.0, request.0].concat();
    if rows.get(BOOKINGS, &key)?.is_some() {
        return Ok(());
    }
    rows.put(vec![RowChange { table: BOOKINGS, key, value: Some(encode(booking)?) }])
}

pub(super) fn bookings(rows: &dyn RowStore, order: TradeId) -> Result<Vec<(Digest, Booking)>> {
    let found = rows.under(BOOKINGS, &order.0, &order.0, usize::MAX)?;
    found.iter().map(|(key, value)| Ok((Digest(key_end(key)?), decode(value)?))).collect()
}

pub(super) fn save_shipment(rows: &dyn RowStore, order: TradeId, shipment: TradeId) -> Result {
    rows.put(vec![RowChange { table: SHIPMENTS, key: [order.0, shipment.0].concat(), value: Some(Vec::new()) }])
}

pub(super) fn shipments(rows: &dyn RowStore, order: TradeId) -> Result<Vec<TradeId>> {
    rows.under(SHIPMENTS, &order.0, &order.0, usize::MAX)?.iter().map(|(key, _)| key_end(key).map(TradeId)).collect()
}

fn key_end(key: &[u8]) -> Result<[u8; 32]> {
    key.last_chunk().copied().ok_or_else(damaged)
}

fn encode(value: &impl Serialize) -> Result<Vec<u8>> {
    serde_json::to_vec(value).map_err(|cause| damaged().with_source(cause))
}

fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T> {
    serde_json::from_slice(bytes).map_err(|cause| damaged().with_source(cause))
}

fn damaged() -> NodeError {
    NodeError::new(Code::NodeIndex).with("table", ORDERS)
}

const ORDERS: &str = "outside-order";
const BOOKINGS: &str = "order-booking";
const SHIPMENTS: &str = "order-shipment";
