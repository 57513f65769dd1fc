//! The lots that are recalled, withdrawn, quarantined or locked, so that listing them does not read all others.

use medproof_basics::{
    db::{Table, Transaction},
    error::Result,
};
use medproof_core::{
    identity::{Lot, ProductCode},
    leaf::{Leaf, State, StateCode},
    log::LeafIndex,
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::{
    history,
    projection::{Cursor, Projected, Projection, events_of},
};

/// The projection of the events on lots.
pub struct RestrictedLots;

impl Projection for RestrictedLots {
    fn cursor(&self) -> Cursor {
        Cursor::new("restricted-lot-cursor", LOTS.name())
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        events_of(index, &history::goods_kinds(), first, limit)
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        let act = history::act_at(index, LeafIndex(position))?;
        let Some((product, Some(lot))) = history::product_and_lot(&act) else { return Ok(()) };
        let Some((product, _)) = index.product(product)? else { return Ok(()) };
        let leaf = index.leaf(&index.paths().lot(&product, lot))?;
        let is_listed = matches!(leaf, Some(Leaf::Lot(leaf)) if is_restricted(leaf.state.known()));
        LOTS.set(tx, &(product, lot.clone()), is_listed.then_some(&()))
    }
}

/// Lists the restricted lots of a product. `rows` must include [`RestrictedLots`].
pub(crate) fn of_product(rows: &Projected, product: &ProductCode) -> Result<Vec<Lot>> {
    LOTS.under(rows, product).keys().map(|key| Ok(key?.1)).collect()
}

/// Lists the restricted lots of all products.
pub(super) fn all(rows: &Projected) -> Result<Vec<(ProductCode, Lot)>> {
    LOTS.all(rows).keys().collect()
}

/// Returns true for the states in which a lot or product must not be used.
pub(crate) const fn is_restricted(state: Option<State>) -> bool {
    matches!(state, Some(State::Recalled | State::Withdrawn | State::Quarantined | State::Locked))
}

/// Returns true for a recall or a withdrawal.
pub(crate) fn is_recalled(state: StateCode) -> bool {
    matches!(state.known(), Some(State::Recalled | State::Withdrawn))
}

const LOTS: Table<(ProductCode, Lot), ()> = Table::new("restricted-lot");

/// A restricted batch, or without a number a whole medicine.
pub(crate) type RestrictedBatch = (ProductCode, Option<Lot>);
