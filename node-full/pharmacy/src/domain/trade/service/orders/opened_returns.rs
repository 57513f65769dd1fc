//! Follows the returns of loose units under an order, which counts only whole packs.

use super::statement::{BatchFlow, Statement};
use crate::domain::pack_history::HistoryReader;
use medproof_core::{
    coverage::is_same_lot,
    identity::{PackId, ProductCode},
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::{names, problem::Problem};

/// A batch whose counted returns include an opened pack.
pub(super) struct OpenedReturn<'a> {
    pub(super) product: ProductCode,
    pub(super) lot: &'a str,
    /// The units on their way back beyond whole packs. Negative if the seller has taken back too many.
    pub(super) loose: i64,
    /// Whether the parties' packs do not show these units, because both have already counted an opened one.
    pub(super) is_extra: bool,
}

/// Compares the parties' returns in units. `removed` has the scanned boxes, each with whether it went back.
pub(super) fn compare<'a>(
    seller: &Statement,
    buyer: &'a Statement,
    removed: &[(PackId, bool)],
) -> Result<Vec<OpenedReturn<'a>>, Problem> {
    let mut found = Vec::new();
    for sent in &buyer.batches {
        let product = buyer.as_ordered(&sent.product)?;
        let taken = seller
            .batches
            .iter()
            .find(|it| is_same_lot(&it.lot, &sent.lot) && seller.as_ordered(&it.product).is_ok_and(|it| it == product));
        let packs = sent.sent.checked_sub(taken.map_or(0, |it| it.received));
        // The units of a scanned box that went back are in no statement.
        let has_boxes = removed.iter().any(|(pack, is_return)| *is_return && pack.product == product);
        let opened = sent.opened.or(taken.and_then(|it| it.opened).filter(|_| !has_boxes));
        let Some((packs, (_, size))) = packs.zip(opened) else { continue };
        let units = taken.map_or(0, BatchFlow::lacking_units) - sent.lacking_units();
        let loose = if units < 0 && packs > 0 { units + i64::from(size) } else { units };
        found.push(OpenedReturn { product, lot: &sent.lot, loose, is_extra: units > 0 });
    }
    Ok(found)
}

/// Counts the packs of a batch's counted returns whose units only fill up opened packs that went back on the ledger.
pub(super) fn packs_counted_twice(
    index: &LedgerIndex<'_>,
    returned: &[PackId],
    batch: &BatchFlow,
) -> Result<u64, Problem> {
    let mut reader = HistoryReader::new(index);
    let mut room = 0;
    let mut size = batch.opened.map_or(1, |(_, size)| size.max(1).into());
    for pack in returned.iter().filter(|it| names::product_text(&it.product) == batch.product) {
        if index.lot_of(pack)?.is_some_and(|it| is_same_lot(it.lot.as_str(), &batch.lot)) {
            let history = reader.read(pack)?;
            let given = history.dispensings.iter().map(|it| u64::from(it.amount)).sum::<u64>();
            room += given.min(history.full.saturating_sub(history.leaf.quantity_left).into());
            size = u64::from(history.full).max(size);
        }
    }
    Ok((room.saturating_add_signed(batch.lacking_units()) / size).min(batch.sent.into()))
}
