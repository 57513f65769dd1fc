//! Finds likely typing errors in a batch's number and expiry date.

use medproof_core::{coverage::is_same_lot, identity::Day};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{names, warning::Warning};

/// Returns true if no medicine is likely to keep until `expiry`.
pub(crate) fn is_distant(node: &Node, expiry: Day) -> bool {
    expiry.0 > node.today().0 + MAX_SHELF_LIFE_DAYS
}

/// Returns the warnings about a batch as a request spells it. Invalid values get none, because the request fails.
pub fn lot_warnings(node: &Node, product: &str, lot: &str, expiry: &str) -> Vec<Warning> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let lots = names::product(product).ok().and_then(|code| index.lots(&index.product(&code).ok()??.0).ok());
    let is_similar = |known: &str| known != lot && is_same_lot(known, lot);
    let has_similar = lots.unwrap_or_default().iter().any(|known| is_similar(known.lot.as_str()));
    let is_far = names::day(expiry).is_ok_and(|expiry| is_distant(node, expiry));
    [is_far.then_some(Warning::DistantExpiry), has_similar.then_some(Warning::SimilarLot)]
        .into_iter()
        .flatten()
        .collect()
}

/// Ten years.
const MAX_SHELF_LIFE_DAYS: u32 = 3_653;
