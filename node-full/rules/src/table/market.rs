//! Section 6.5: the effect of lot state, product state and expiry on pack events.

use super::Column;

/// A group of event kinds that lot and product restrictions affect in the same way.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct MarketRow {
    /// The kinds.
    pub columns: &'static [Column],
    /// Whether these kinds move goods forward. If so, they are refused for lot states 7 to 10, product states 9 and 10,
    /// and after expiry.
    pub is_forward: bool,
}

/// The kinds that move goods forward, followed by all others.
pub const MARKET: [MarketRow; 2] = [
    MarketRow {
        columns: &[Column::Ship, Column::WardIssue, Column::Dispense, Column::DispensePartly, Column::Export],
        is_forward: true,
    },
    MarketRow {
        columns: &[
            Column::AggregateChild,
            Column::DisaggregateChild,
            Column::ShipCancel,
            Column::Return,
            Column::Receive,
            Column::PutAway,
            Column::Sample,
            Column::Destroy,
            Column::Stolen,
            Column::Undo,
            Column::Lock,
            Column::Unlock,
            Column::Quarantine,
            Column::Release,
            Column::Reading,
        ],
        is_forward: false,
    },
];

/// Returns true if `column` moves packs forward, which is forbidden after expiry or while the lot or product is
/// restricted.
pub fn goes_forward(column: Column) -> bool {
    MARKET.iter().any(|row| row.is_forward && row.columns.contains(&column))
}
