//! The effect of lot state, product state and expiry on pack events (`docs/reference/events.md` section 6.5).

use super::ItemColumn;

/// A group of event kinds that are all affected in the same way by lot and product restrictions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RestrictionRow {
    /// The event kinds in the group, as state table columns.
    pub columns: &'static [ItemColumn],
    /// Whether these kinds move goods onward in the supply chain. If so, they are refused after expiry, while the lot
    /// is locked or quarantined, and while the lot or product is withdrawn or recalled.
    pub is_forward: bool,
}

/// The two groups of event kinds: those that move goods onward in the supply chain, and all others.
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

/// Returns true if the action in `column` ships, issues, dispenses or exports packs. These actions are forbidden after
/// expiry, and while the lot or product is restricted.
pub fn goes_forward(column: ItemColumn) -> bool {
    MARKET.iter().any(|row| row.is_forward && row.columns.contains(&column))
}
