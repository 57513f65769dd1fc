//! The details of one medicine.

use super::{Viewer, batch::on_hand, goods_history, index_error};
use crate::{
    domain::{
        medicines::service::{describe_for, links, own},
        restrictions::notices::covering,
    },
    queries::items::types::{GoodsAction, MedicineOverview},
};
use medproof_basics::role::Role;
use medproof_core::identity::ProductCode;
use medproof_platform::{
    api::{names::product_text, problem::Problem},
    permission::{CHANGE_PRODUCT, GIVE_UP_PRODUCT, LINK_CODES, REGULATE, TAKE_OVER_PRODUCT},
    submit::role::may_record,
};
use medproof_rules::{
    Rule,
    body::{Act, ProductChange, ProductRecord},
};

/// Describes the product that `code` names, directly or as an alias.
pub fn details(viewer: &Viewer<'_>, code: &ProductCode) -> Result<MedicineOverview, Problem> {
    let (index, (product, leaf)) = (viewer.index(), viewer.product(code)?);
    let info = index.product_info(&product)?.ok_or_else(index_error)?;
    let notice = covering(&index, viewer.member(), (&product, None))?;
    let (random_serials, mut actions) = (leaf.random_serials, Vec::new());
    let change = ProductChange { product: product.clone(), info: info.clone(), random_serials, new_issuer: None };
    let (node, member) = (viewer.submitter.node, viewer.member());
    let is_recorder = may_record(node, member)?;
    let is_recorded = own::product_recorder(&index, &product)?.is_some();
    if viewer.has(CHANGE_PRODUCT) && ((is_recorded && is_recorder) || viewer.accepts(Act::ProductChange(change))?) {
        actions.push(GoodsAction::Change);
    }
    let take_over = Act::ProductTakeOver(ProductRecord { product: product.clone(), info });
    // Without the regulator's consent, the refusal says how to get it.
    let lacks_consent = || {
        viewer
            .call
            .check(node, take_over.clone())
            .is_err_and(|problem| problem.known() == Some(Rule::ProductConsent.into()))
    };
    if viewer.has(TAKE_OVER_PRODUCT) && (viewer.accepts(take_over.clone())? || lacks_consent()) {
        actions.push(GoodsAction::TakeOver);
    }
    actions.extend(viewer.notice_action(notice.as_ref()));
    let issuer_is_hospital = !is_recorded && node.roles(leaf.issuer).is_ok_and(|roles| roles.contains(&Role::Hospital));
    let offered = [
        (GoodsAction::Link, viewer.has(LINK_CODES)),
        (GoodsAction::GiveUp, viewer.has(GIVE_UP_PRODUCT) && !is_recorded && leaf.issuer == member),
        (GoodsAction::Consent, viewer.has(REGULATE) && (is_recorded || issuer_is_hospital)),
    ];
    actions.extend(offered.into_iter().filter(|(_, is_offered)| *is_offered).map(|(action, _)| action));
    Ok(MedicineOverview {
        product: describe_for(&index, member, &product, &leaf)?,
        contents: own::contents(&index, member, &product)?,
        linked_codes: links::products(&index, member, &product)?.iter().skip(1).map(product_text).collect(),
        owner: viewer.name(leaf.issuer)?,
        notice,
        on_hand: on_hand(viewer, &product, None)?.map(|rows| rows.iter().map(|row| row.1).sum()),
        history: goods_history::read(viewer, &product, None)?,
        measures: viewer.measures(&product, None)?,
        actions,
    })
}
