//! A hospital's reports beside its letters: suspected and probably recalled batches, shortened expiry dates, and orders under a linked code.
//!
//! Other holds and corrections stay local. One broken refrigerator must not warn other hospitals' patients.

use super::linked;
use crate::domain::{
    medicines::service::{corrections, links, own},
    restrictions::{
        letters::{
            probable,
            types::{LetterKind, RecallLetter},
        },
        lookalikes, stock_holds,
        types::HoldReason,
        usability::{Restriction, Usability},
    },
};
use medproof_basics::{error::Result, identifiers::product_text};
use medproof_core::{
    identity::{Lot, MemberId, ProductCode},
    leaf::{SafetyKey, SafetyMeasure, SafetyScope, SafetySource},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::permission::CARE_PROVIDERS;
use medproof_rules::body::RecallReason;

/// Lists the member's findings, each as a notice without lines and the keys to publish for it.
pub(super) fn list(node: &Node, member: MemberId) -> Result<Vec<(RecallLetter, Vec<SafetyKey>)>> {
    let mut found = Vec::new();
    if !node.roles(member)?.iter().any(|role| CARE_PROVIDERS.contains(role)) {
        return Ok(found);
    }
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let notice = |id, cause| RecallLetter { id, cause, kind: LetterKind::Notice, ..RecallLetter::default() };
    let under_all_codes = |product: &ProductCode, scope: SafetyScope, measure| -> Result<Vec<_>> {
        let key = |product| SafetyKey { product, scope: scope.clone(), measure, source: SafetySource::Report };
        Ok(links::products(&index, member, product)?.into_iter().map(key).collect())
    };
    for (product, hold) in stock_holds::all(&view, member)? {
        if hold.reason == HoldReason::SuspectedFalsification && hold.part.is_none() {
            let scope = hold.lot.and_then(|lot| Lot::new(&lot).ok()).map_or(SafetyScope::All, SafetyScope::Lot);
            let keys = under_all_codes(&product, scope, SafetyMeasure::Quarantine)?;
            found.push((notice(format!("hold {}", hold.id), RecallReason::Falsified as u8), keys));
        }
    }
    for (product, lot) in probably_recalled(node, index, member)? {
        let keys = under_all_codes(&product, SafetyScope::Lot(lot), SafetyMeasure::Quarantine)?;
        found.push((notice(format!("question {}", product_text(&product)), 0), keys));
    }
    for ((_, product, lot), day) in corrections::shortened(&index, member)? {
        let keys = under_all_codes(&product, SafetyScope::Lot(lot), SafetyMeasure::Expiry(day))?;
        found.push((notice(format!("expiry {}", product_text(&product)), 0), keys));
    }
    for product in links::all_linked(&index, member)? {
        let codes = links::products(&index, member, &product)?;
        // The first is the canonical code, if the linked one has become an alias.
        for ordered in codes.first().filter(|it| **it != product).into_iter().chain([&product]) {
            let orders = linked::orders_of(&index, ordered)?;
            let keys = codes.iter().flat_map(|code| linked::keys(&orders, code)).collect();
            found.extend((!orders.is_empty()).then(|| (notice(format!("link {}", product_text(ordered)), 0), keys)));
        }
    }
    Ok(found)
}

/// Lists the member's outside batches that wait for a decision about their medicine. A member maker names its own codes.
fn probably_recalled(node: &Node, index: LedgerIndex<'_>, member: MemberId) -> Result<Vec<(ProductCode, Lot)>> {
    let usability = Usability::new(node, index, member);
    let mut products = probable::products(index.view(), member)?;
    products.extend(lookalikes::questions(&index, member)?.into_iter().map(|(product, _)| product));
    let mut batches = Vec::new();
    for product in products {
        for leaf in index.lots(&product)?.into_iter().filter(|leaf| !usability.has_passed(leaf.expiry)) {
            let Some(recorder) = own::batch_recorder(&index, &product, &leaf.lot)? else { continue };
            let is_own = recorder == member
                || index.stock(Some(&product), Some(&leaf.lot))?.iter().any(|it| it.member == member);
            if is_own && usability.restrictions(&product, &leaf.lot)?.contains(&Restriction::SimilarMedicine) {
                batches.push((product.clone(), leaf.lot));
            }
        }
    }
    Ok(batches)
}
