//! Changes of the member that answers for a product, and disputes about a recorded one (rules version 4).

use super::{lots, products, recorded};
use crate::{
    body::field::fields,
    context::{ExecutionContext, REGULATOR},
    refusal::{ExecutionError, Rule, refuse, require},
};
use medproof_core::{
    identity::{Day, Lot, MemberId, ProductCode},
    info::ProductInfo,
    leaf::{Leaf, LeafPathBuilder, Product, RecordedProduct},
};

fields! {
    /// A regulator allows a member to take over a recorded product, or to give up its own.
    ProductConsent {
        /// The product.
        product: ProductCode,
        /// The member. It replaces the one of an earlier consent.
        member: MemberId,
    }
}

fields! {
    /// A hospital turns a product that it registered by mistake into a recorded one, and then each of its lots.
    ProductGiveUp {
        /// The product.
        product: ProductCode,
        /// The lot, or `None` for the product itself.
        lot: Option<Lot>,
    }
}

fields! {
    /// A hospital states that its packs differ from what another hospital recorded.
    ProductDispute {
        /// The product.
        product: ProductCode,
        /// The lot that the sender received.
        lot: Lot,
        /// The expiry date on its packs, if that differs.
        expiry: Option<Day>,
        /// The details on its packs, if those differ.
        info: Option<ProductInfo>,
    }
}

pub(crate) fn consent(context: &mut ExecutionContext<'_, '_>, fields: &ProductConsent) -> Result<(), ExecutionError> {
    context.product(&fields.product)?;
    context.admitted_member(fields.member)?;
    let path = LeafPathBuilder::product_consent(&context.product_path(&fields.product));
    context.put(path, consent_leaf(fields.member));
    Ok(())
}

/// Uses up a regulator's consent for the sender. A sender that is itself a regulator needs none.
pub(super) fn use_consent(context: &mut ExecutionContext<'_, '_>, product: &ProductCode) -> Result<(), ExecutionError> {
    if context.admitted_member(context.sender())?.has_role(REGULATOR) {
        return Ok(());
    }
    let path = LeafPathBuilder::product_consent(&context.product_path(product));
    let expected = consent_leaf(context.sender());
    require(context.leaves.leaf(&path)? == Some(&expected), Rule::ProductConsent)?;
    context.put(path, Leaf::RuleData(Vec::new()));
    Ok(())
}

/// Keeps the states of the product and the lot, so that a recall stays in force.
pub(crate) fn give_up(context: &mut ExecutionContext<'_, '_>, fields: &ProductGiveUp) -> Result<(), ExecutionError> {
    let before = context.product(&fields.product)?;
    let owner = context.product_issuer(&fields.product)?;
    let Some(lot) = &fields.lot else {
        context.require_issuer(owner.as_slice())?;
        use_consent(context, &fields.product)?;
        let earlier = context.recorded_product(&fields.product)?;
        let (last_expiry, restricted) =
            earlier.map_or((Day(0), Vec::new()), |leaf| (leaf.last_expiry, leaf.restricted));
        let product = Product { random_serials: false, ..before.clone() };
        let leaf = RecordedProduct { product, is_taken_over: false, last_expiry, restricted };
        products::put_recorded(context, &fields.product, Some(before), leaf, None);
        return Ok(());
    };
    require(owner.is_none(), Rule::ProductOwned)?;
    let (path, leaf) = lots::find(context, &fields.product, lot)?;
    require(!context.is_recorded_lot(&path)?, Rule::LotRecorded)?;
    context.require_issuer(&[leaf.issuer])?;
    context.put(path, Leaf::RecordedLot(leaf.clone()));
    lots::put(context, &fields.product, path, Some(leaf.clone()), leaf)
}

/// Marks the product if its details are disputed. A disputed date needs no mark, because each pack shows its own.
pub(crate) fn dispute(context: &mut ExecutionContext<'_, '_>, fields: &ProductDispute) -> Result<(), ExecutionError> {
    require(fields.info.is_some() || fields.expiry.is_some(), Rule::EventBody)?;
    context.product(&fields.product)?;
    let (path, _) = lots::find(context, &fields.product, &fields.lot)?;
    require(context.is_recorded_lot(&path)?, Rule::ProductOwned)?;
    if fields.info.is_none() {
        return Ok(());
    }
    let Some(mut leaf) = context.recorded_product(&fields.product)?.filter(|leaf| !leaf.is_taken_over) else {
        return refuse(Rule::ProductOwned);
    };
    leaf.restricted.retain(|(state, _)| *state != RecordedProduct::DISPUTED);
    leaf.restricted.push((RecordedProduct::DISPUTED, fields.lot.clone()));
    recorded::put_with_list(context, &fields.product, leaf);
    Ok(())
}

fn consent_leaf(member: MemberId) -> Leaf {
    Leaf::RuleData(member.0.to_be_bytes().to_vec())
}
