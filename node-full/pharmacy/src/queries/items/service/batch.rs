//! A product's batches, the details of one batch, and the member's packs of it.

use super::{Viewer, goods_history};
use crate::{
    domain::stock::inventory::service::book::{StockBook, StockKey},
    queries::items::types::{
        BatchDetails, BatchPackPage, BatchPage, BatchQuantity, GoodsAction, ItemSummary, LocationCount,
    },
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
        let act = Act::LotCorrect(LotCorrection { product, lot, previous, expiry, reason: HoldReason::Mistake });
        if viewer.has(CORRECT_LOT) && viewer.accepts(act)? {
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
