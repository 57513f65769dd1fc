//! The details of one medicine.

use super::{Viewer, batch::on_hand, goods_history, index_error};
use crate::{
    domain::{medicines::service::describe, restrictions::notices::covering},
    queries::items::types::{GoodsAction, MedicineOverview},
};
use medproof_core::identity::ProductCode;
use medproof_platform::{
    api::problem::Problem,
    permission::{CHANGE_PRODUCT, TAKE_OVER_PRODUCT},
};
use medproof_rules::body::{Act, ProductChange, ProductRecord};

/// Describes the product that `code` names, directly or as an alias.
pub fn details(viewer: &Viewer<'_>, code: &ProductCode) -> Result<MedicineOverview, Problem> {
    let (index, (product, leaf)) = (viewer.index(), viewer.product(code)?);
    let info = index.product_info(&product)?.ok_or_else(index_error)?;
    let notice = covering(&index, viewer.member(), (&product, None))?;
    let (random_serials, mut actions) = (leaf.random_serials, Vec::new());
    let change = ProductChange { product: product.clone(), info: info.clone(), random_serials, new_issuer: None };
    if viewer.has(CHANGE_PRODUCT) && viewer.accepts(Act::ProductChange(change))? {
        actions.push(GoodsAction::Change);
    }
    let take_over = Act::ProductTakeOver(ProductRecord { product: product.clone(), info });
    if viewer.has(TAKE_OVER_PRODUCT) && viewer.accepts(take_over)? {
        actions.push(GoodsAction::TakeOver);
    }
    actions.extend(viewer.notice_action(notice.as_ref()));
    Ok(MedicineOverview {
        product: describe(&index, &product, &leaf)?,
        owner: viewer.name(leaf.issuer)?,
        notice,
        on_hand: on_hand(viewer, &product, None)?.map(|rows| rows.iter().map(|row| row.1).sum()),
        history: goods_history::read(viewer, &product, None)?,
        measures: viewer.measures(&product, None)?,
        actions,
    })
}
