//! The node's own rows about orders.

use super::document::OrderDocument;
use crate::domain::trade::types::orders::OrderNote;
use medproof_basics::{
    db::{Json, Readable, Table},
    error::Result,
    identifiers::parse_product,
};
use medproof_core::{
    hash::Digest,
    identity::{MemberId, PackId, Serial},
    log::LeafIndex,
};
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
    /// The packs that were received on no order, and that it puts on this one. A return takes them off again.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) assigned: Vec<AssignedPacks>,
}

/// The packs of one product that came with one event.
#[derive(Debug, Deserialize, Serialize)]
pub(super) struct AssignedPacks {
    /// The log index of their receipt.
    pub(super) receipt: u64,
    pub(super) product: String,
    pub(super) serials: Vec<String>,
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

/// Packs, each after the log index of its receipt.
pub(crate) type ReceivedPacks = BTreeSet<(LeafIndex, PackId)>;

/// Returns the packs that the bookings leave assigned to their order.
pub(super) fn assigned<'a>(bookings: impl IntoIterator<Item = &'a Booking>) -> ReceivedPacks {
    let mut counts = BTreeMap::<_, i64>::new();
    for booking in bookings {
        for AssignedPacks { receipt, product, serials } in &booking.assigned {
            let Some(product) = parse_product(product) else { continue };
            for serial in serials.iter().filter_map(|it| Serial::new(it).ok()) {
                let key = (LeafIndex(*receipt), PackId { product: product.clone(), serial });
                *counts.entry(key).or_default() += if booking.is_return { -1 } else { 1 };
            }
        }
    }
    counts.into_iter().filter_map(|(pack, count)| (count > 0).then_some(pack)).collect()
}

pub(super) fn shipments(rows: &impl Readable, order: TradeId) -> Result<Vec<TradeId>> {
    SHIPMENTS.under(rows, &order).keys().map(|key| Ok(key?.1)).collect()
}

pub(super) const OUTSIDE_ORDERS: Table<TradeId, Json<OutsideOrder>> = Table::new("outside-order");

/// Bookings by order and request.
pub(super) const BOOKINGS: Table<(TradeId, Digest), Json<Booking>> = Table::new("order-booking");

/// For each receipt, the orders that a booking has ever put some of its packs on.
pub(super) const ASSIGNED: Table<(LeafIndex, TradeId), ()> = Table::new("order-assigned-receipt");

/// Each seller's events that may change the order of its shipments: receipts that name one, and its buyers' statements.
/// Each has a row for every receipt that it concerns.
pub(super) const REASSIGNMENTS: Table<(MemberId, LeafIndex, LeafIndex), ()> = Table::new("order-reassignment");

/// For each order, the trade IDs of shipments whose despatch advices come later.
pub(super) const SHIPMENTS: Table<(TradeId, TradeId), ()> = Table::new("order-shipment");
