//! The event that puts a product's names into the list, so that devices can search it.

use super::{Supporters, entries};
use crate::{
    body::field::fields,
    context::ExecutionContext,
    refusal::{ExecutionError, Rule, require},
};
use medproof_core::{
    identity::ProductCode,
    info::ProductInfo,
    leaf::{Leaf, SafetyKey, SafetyStatus},
};

fields! {
    /// The names of a product in the safety list.
    ListName {
        /// An active entry of the product.
        key: SafetyKey,
        /// The details that the product's leaf commits to. If no manufacturer answers for it, also those in a letter.
        info: ProductInfo,
    }
}

/// Returns the leaf with the details by which people recognise a product.
pub fn name_leaf(product: &ProductCode, info: &ProductInfo) -> Leaf {
    let ProductInfo { name_zh, name_en, holder, strength, .. } = info.clone();
    Leaf::SafetyName(
        product.clone(),
        Box::new(ProductInfo { name_zh, name_en, holder, strength, ..ProductInfo::default() }),
    )
}

pub(crate) fn set(
    context: &mut ExecutionContext<'_, '_>,
    ListName { key, info }: &ListName,
) -> Result<(), ExecutionError> {
    require(entries::find(context, key)?.is_some_and(|it| it.status == SafetyStatus::Active), Rule::SafetyUpkeep)?;
    let path = context.paths.safety_name(&key.product);
    let before = context.leaves.leaf(&path)?.cloned();
    let (committed, is_typed) = match context.leaves.leaf(&context.paths.product(&key.product))? {
        Some(Leaf::Product(product)) => (Some(product.info_hash), false),
        Some(Leaf::RecordedProduct(recorded)) => (Some(recorded.product.info_hash), !recorded.is_taken_over),
        _ => (None, false),
    };
    let is_allowed = match committed.filter(|hash| *hash != ProductInfo::default().hash()) {
        Some(hash) => hash == info.hash() || (is_typed && context.is_regulator()),
        None if context.is_regulator() => true,
        None => before.is_none() && Supporters::load(context, key)?.contains(context.sender()),
    };
    let after = Some(name_leaf(&key.product, info));
    require(is_allowed && after != before, Rule::SafetyUpkeep)?;
    entries::write(context, path, after)
}
