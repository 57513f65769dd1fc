//! The node's own rows about orders.

use super::document::OrderDocument;
use crate::domain::trade::types::orders::OrderNote;
use medproof_basics::{
    db::{Json, Readable, Table},
    error::Result,
};
use medproof_core::hash::Digest;
use medproof_rules::body::TradeId;
use serde::{Deserialize, Serialize};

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
    /// True if it cancels a receipt or a return that never happened.
    #[serde(default)]
    pub(super) is_correction: bool,
    pub(super) override_reason: Option<String>,
    /// True while goods-in has accepted the goods but has not received them yet. They only count against the limit.
    #[serde(default)]
    pub(super) is_reserved: bool,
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

/// Lists an order's bookings, each with the ID of its request.
pub(super) fn bookings(rows: &impl Readable, order: TradeId) -> Result<Vec<(Digest, Booking)>> {
    BOOKINGS.under(rows, &order).map(|row| row.map(|((_, request), booking)| (request, booking))).collect()
}

pub(super) fn shipments(rows: &impl Readable, order: TradeId) -> Result<Vec<TradeId>> {
    SHIPMENTS.under(rows, &order).keys().map(|key| Ok(key?.1)).collect()
}

pub(super) const OUTSIDE_ORDERS: Table<TradeId, Json<OutsideOrder>> = Table::new("outside-order");

/// Bookings by order and request.
pub(super) const BOOKINGS: Table<(TradeId, Digest), Json<Booking>> = Table::new("order-booking");

/// For each order, the trade IDs of shipments whose despatch advices come later.
pub(super) const SHIPMENTS: Table<(TradeId, TradeId), ()> = Table::new("order-shipment");
