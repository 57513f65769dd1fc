//! Section 6.5: the effect of lot state, product state and expiry on pack events.

use super::ItemColumn;

/// A group of event kinds that lot and product restrictions affect in the same way.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RestrictionRow {
    /// The kinds.
    pub columns: &'static [ItemColumn],
    /// Whether these kinds move goods forward. If so, they are refused for lot states 7 to 10, product states 9 and 10,
    /// and after expiry.
    pub is_forward: bool,
}

/// The kinds that move goods forward, followed by all others.
pub const MARKET: [RestrictionRow; 2] = [
    RestrictionRow {
        columns: &[
            ItemColumn::Ship,
            ItemColumn::WardIssue,
            ItemColumn::Dispense,
            ItemColumn::DispensePartly,
            ItemColumn::Export,
        ],
        is_forward: true,
    },
    RestrictionRow {
        columns: &[
            ItemColumn::AggregateChild,
            ItemColumn::DisaggregateChild,
            ItemColumn::ShipCancel,
            ItemColumn::Return,
            ItemColumn::Receive,
            ItemColumn::PutAway,
            ItemColumn::Sample,
            ItemColumn::Destroy,
            ItemColumn::Stolen,
            ItemColumn::Undo,
            ItemColumn::Lock,
            ItemColumn::Unlock,
            ItemColumn::Quarantine,
            ItemColumn::Release,
            ItemColumn::Reading,
        ],
        is_forward: false,
    },
];

/// Returns true if `column` moves packs forward, which is forbidden after expiry or while the lot or product is
/// restricted.
pub fn goes_forward(column: ItemColumn) -> bool {
    MARKET.iter().any(|row| row.is_forward && row.columns.contains(&column))
}
