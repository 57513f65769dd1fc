//! The node's own rows about orders.

use super::document::OrderDocument;
use crate::domain::trade::types::orders::OrderNote;
use medproof_basics::{
    db::{Json, Readable, Table},
    error::Result,
};
use medproof_core::{hash::Digest, identity::MemberId, log::LeafIndex};
use medproof_rules::body::TradeId;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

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
    /// The log indexes of receipts that named no order, and that it puts on this one. A return takes them off again.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) assigned: Vec<u64>,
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

/// Returns the receipts that the bookings leave on their order.
pub(super) fn assigned<'a>(bookings: impl IntoIterator<Item = &'a Booking>) -> BTreeSet<LeafIndex> {
    let mut counts = BTreeMap::<u64, i64>::new();
    for booking in bookings {
        for at in &booking.assigned {
            *counts.entry(*at).or_default() += if booking.is_return { -1 } else { 1 };
        }
    }
    counts.into_iter().filter(|(_, count)| *count > 0).map(|(at, _)| LeafIndex(at)).collect()
}

pub(super) fn shipments(rows: &impl Readable, order: TradeId) -> Result<Vec<TradeId>> {
    SHIPMENTS.under(rows, &order).keys().map(|key| Ok(key?.1)).collect()
}

pub(super) const OUTSIDE_ORDERS: Table<TradeId, Json<OutsideOrder>> = Table::new("outside-order");

/// Bookings by order and request.
pub(super) const BOOKINGS: Table<(TradeId, Digest), Json<Booking>> = Table::new("order-booking");

/// For each receipt, the orders that a booking has ever put it on.
pub(super) const ASSIGNED: Table<(LeafIndex, TradeId), ()> = Table::new("order-assigned-receipt");

/// Each seller's events that may change the order of its shipments: receipts that name one, and its buyers' statements.
/// Each has a row for every receipt that it concerns.
pub(super) const REASSIGNMENTS: Table<(MemberId, LeafIndex, LeafIndex), ()> = Table::new("order-reassignment");

/// For each order, the trade IDs of shipments whose despatch advices come later.
pub(super) const SHIPMENTS: Table<(TradeId, TradeId), ()> = Table::new("order-shipment");
