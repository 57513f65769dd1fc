//! A product's batches, the details of one batch, and the member's packs of it.

use super::{Viewer, goods_history};
use crate::{
    domain::{
        medicines::service::corrections::is_own_correction,
        stock::inventory::service::book::{StockBook, StockKey},
    },
    queries::items::types::{
        BatchDetails, BatchPackPage, BatchPage, BatchQuantity, GoodsAction, ItemSummary, LocationCount,
    },
    workflows::goods_in::service::receipts,
};
use medproof_basics::{clock::format_day, error};
use medproof_core::identity::{Day, Lot, ProductCode};
use medproof_ledger::items::CanonicalItem;
use medproof_platform::{
    api::{page::Page, problem::Problem},
    permission::{CORRECT_LOT, Permission, STOCK_READERS},
};
use medproof_rules::body::{Act, HoldReason, LotCorrection};
use std::cmp::Reverse;

/// Returns a page of a product's batches, latest expiry date first.
pub fn list(viewer: &Viewer<'_>, product: &ProductCode, page: Page) -> Result<BatchPage, Problem> {
    let (product, _) = viewer.product(product)?;
    let (mut lots, stock) = (viewer.index().lots(&product)?, on_hand(viewer, &product, None)?);
    lots.sort_by_key(|lot| Reverse(lot.expiry));
    let mut batches = Vec::new();
    for lot in page.of(&lots).map(|leaf| &leaf.lot) {
        let count =
            |rows: &[(StockKey, u64)]| rows.iter().filter(|row| row.0.lot == *lot).map(|row| row.1).sum::<u64>();
        batches.push(BatchQuantity { batch: viewer.batch(&product, lot)?, packs: stock.as_deref().map(count) });
    }
    Ok(BatchPage { batches, total: lots.len() })
}

/// Describes one batch.
pub fn details(viewer: &Viewer<'_>, product: &ProductCode, lot: &Lot) -> Result<BatchDetails, Problem> {
    let (product, _) = viewer.product(product)?;
    let (batch, leaf) = (viewer.batch(&product, lot)?, viewer.lot(&product, lot)?);
    let mut actions = Vec::new();
    for (action, days) in [(GoodsAction::ShortenExpiry, -1), (GoodsAction::ExtendExpiry, 1)] {
        let (previous, expiry) = (leaf.expiry, Day(leaf.expiry.0.saturating_add_signed(days)));
        let (product, lot) = (product.clone(), lot.clone());
        let fields = LotCorrection { product, lot, previous, expiry, reason: HoldReason::Mistake };
        let is_own = || is_own_correction(viewer.submitter.node, &viewer.call, &fields);
        if viewer.has(CORRECT_LOT) && (is_own()? || viewer.accepts(Act::LotCorrect(fields.clone()))?) {
            actions.push(action);
        }
    }
    actions.extend(viewer.notice_action(batch.notice.as_ref()));
    let count = |(key, packs): (StockKey, u64)| LocationCount {
        ward: viewer.ward(key.location),
        is_serialised: key.is_serialised,
        packs,
    };
    Ok(BatchDetails {
        batch,
        issuer: viewer.name(leaf.issuer)?,
        released: format_day(leaf.released),
        receipts: if viewer.has(Permission::staff(STOCK_READERS)) {
            receipts::of_batch(&viewer.view, &(viewer.member(), product.clone(), lot.clone()))?
        } else {
            Vec::new()
        },
        stock: on_hand(viewer, &product, Some(lot))?.map(|rows| rows.into_iter().map(count).collect()),
        history: goods_history::read(viewer, &product, Some(lot))?,
        measures: viewer.measures(&product, Some(lot))?,
        actions,
    })
}

/// Returns a page of the packs with serials that the member has on hand.
pub fn packs(viewer: &Viewer<'_>, product: &ProductCode, lot: &Lot, page: Page) -> Result<BatchPackPage, Problem> {
    let (product, _) = viewer.product(product)?;
    viewer.lot(&product, lot)?;
    let book = StockBook::open(viewer.submitter.node, viewer.member())?;
    let total = book.totals_of(&product, Some(lot))?.iter().filter(|row| row.0.is_serialised).map(|row| row.1).sum();
    let listed = book.packs_of(&product, lot, page)?;

    // The book may have packs that are newer than the first view.
    let viewer = Viewer::new(viewer.submitter, viewer.call.caller)?;
    let mut packs = Vec::new();
    for (location, pack) in listed {
        packs.push(ItemSummary { ward: viewer.ward(location), ..viewer.item(&CanonicalItem::Pack(pack))? });
    }
    Ok(BatchPackPage { packs, total })
}

/// Returns the member's packs on hand by batch and location, if the caller may read the stock.
pub(super) fn on_hand(
    viewer: &Viewer<'_>,
    product: &ProductCode,
    lot: Option<&Lot>,
) -> error::Result<Option<Vec<(StockKey, u64)>>> {
    if !viewer.has(Permission::staff(STOCK_READERS)) {
        return Ok(None);
    }
    StockBook::open(viewer.submitter.node, viewer.member())?.totals_of(product, lot).map(Some)
}
