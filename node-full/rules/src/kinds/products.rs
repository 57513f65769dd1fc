//! Events that register, change, withdraw and recall products.

use crate::{
    body::field::{fields, words},
    context::ExecutionContext,
    effect::LeafEffect,
    refusal::{ExecutionError, RefusedObjectKind, Rule, refuse, require},
    table::{ProductColumn, StateTransition, product_cell},
};
use medproof_core::{
    identity::{MemberId, ProductCode},
    info::ProductInfo,
    leaf::{Leaf, Product, RecordedProduct, State},
};

words! {
    /// The severity of a recall or withdrawal. Class 1 is the most severe.
    Severity {
        /// Not stated.
        NotStated = 0,
        /// May be fatal or cause serious harm.
        One = 1,
        /// May cause illness or mistreatment.
        Two = 2,
        /// May not pose a significant risk.
        Three = 3,
    }
}

words! {
    /// How far down the supply chain a recall or withdrawal reaches.
    RecallDepth {
        /// To wholesalers.
        Wholesalers = 1,
        /// To dispensers.
        Dispensers = 2,
        /// To patients.
        Patients = 3,
    }
}

words! {
    /// The reason for placing or lifting a restriction on a lot or product.
    HoldReason {
        /// Not stated.
        NotStated = 0,
        /// A quality concern.
        Quality = 1,
        /// An inspection.
        Inspection = 2,
        /// Suspected falsification.
        SuspectedFalsification = 3,
        /// A problem with the documents.
        Documents = 4,
        /// The concern has been resolved.
        Cleared = 5,
        /// Entered by mistake.
        Mistake = 6,
    }
}

words! {
    /// The reason for a recall.
    RecallReason {
        /// Not stated.
        NotStated = 0,
        /// A quality defect that no other reason covers.
        Quality = 1,
        /// Contaminated, or not sterile.
        Contaminated = 2,
        /// Too much or too little of the substance, or the wrong substance.
        WrongContents = 3,
        /// A wrong or missing label or leaflet.
        WrongLabel = 4,
        /// A damaged or leaking pack.
        DamagedPack = 5,
        /// Stored or transported incorrectly.
        WrongStorage = 6,
        /// Falsified.
        Falsified = 7,
        /// Side effects.
        SideEffects = 8,
    }
}

fields! {
    /// A new product under its canonical code.
    ProductRegister {
        /// Its code.
        product: ProductCode,
        /// Names, details and storage limits.
        info: ProductInfo,
        /// Whether serials carry at least 64 random bits.
        random_serials: bool,
    }
}

fields! {
    /// A change of a product's information or issuer.
    ProductChange {
        /// The product.
        product: ProductCode,
        /// The complete new information.
        info: ProductInfo,
        /// Whether serials have at least 64 random bits. Once false, it cannot become true again.
        random_serials: bool,
        /// The issuer from now on, if it changes.
        new_issuer: Option<MemberId>,
    }
}

fields! {
    /// A product is withdrawn or recalled.
    ProductRestriction {
        /// The product.
        product: ProductCode,
        /// The severity.
        severity: Severity,
        /// How far down the supply chain the restriction reaches.
        depth: RecallDepth,
    }
}

fields! {
    /// A product is recalled with a stated reason.
    ProductRecallReason {
        /// The product, severity and depth.
        measure: ProductRestriction,
        /// The reason for the recall.
        reason: RecallReason,
    }
}

fields! {
    /// The lifting of a product's recall or withdrawal.
    ProductLift {
        /// The product.
        product: ProductCode,
        /// The reason.
        reason: HoldReason,
    }
}

fields! {
    /// An alias (an additional code) for a product.
    ProductAlias {
        /// The additional code.
        alias: ProductCode,
        /// The product's canonical code.
        canonical: ProductCode,
    }
}

pub(crate) fn register(context: &mut ExecutionContext<'_, '_>, fields: &ProductRegister) -> Result<(), ExecutionError> {
    let path = context.require_free_product(&fields.product)?;
    let after = Product {
        state: State::Active.into(),
        issuer: context.sender(),
        info_hash: fields.info.hash(),
        random_serials: fields.random_serials,
        limits: fields.info.limits,
    };
    context.put(path, Leaf::Product(after.clone()));
    let (product, info) = (fields.product.clone(), Some(fields.info.clone()));
    context.effects.push(LeafEffect::Product { product, before: None, after, info });
    Ok(())
}

pub(crate) fn change(context: &mut ExecutionContext<'_, '_>, fields: &ProductChange) -> Result<(), ExecutionError> {
    let before = context.product(&fields.product)?;
    check_state(context, &before, ProductColumn::Change)?;
    // The hospital that recorded a product may correct its details, but may not give it away.
    let is_correction = before.issuer == context.sender() && fields.new_issuer.is_none();
    if !is_correction {
        require_issuer_or_regulator(context, &fields.product)?;
    }
    require(before.random_serials || !fields.random_serials, Rule::ProductRandomSerials)?;
    if let Some(issuer) = fields.new_issuer {
        context.admitted_member(issuer)?;
    }
    let after = Product {
        issuer: fields.new_issuer.unwrap_or(before.issuer),
        info_hash: fields.info.hash(),
        random_serials: fields.random_serials,
        limits: fields.info.limits,
        ..before.clone()
    };
    if let (Some(recorded), Some(_)) = (context.recorded_product(&fields.product)?, fields.new_issuer) {
        let path = context.product_path(&fields.product);
        context.put(path, Leaf::RecordedProduct(RecordedProduct { is_taken_over: true, ..recorded }));
    }
    put(context, &fields.product, before, after, Some(fields.info.clone()))
}

pub(crate) fn withdraw(
    context: &mut ExecutionContext<'_, '_>,
    fields: &ProductRestriction,
) -> Result<(), ExecutionError> {
    transition(context, &fields.product, ProductColumn::Withdraw)
}

pub(crate) fn recall(
    context: &mut ExecutionContext<'_, '_>,
    fields: &ProductRestriction,
) -> Result<(), ExecutionError> {
    transition(context, &fields.product, ProductColumn::Recall)
}

pub(crate) fn lift(context: &mut ExecutionContext<'_, '_>, fields: &ProductLift) -> Result<(), ExecutionError> {
    transition(context, &fields.product, ProductColumn::Lift)
}

pub(crate) fn add_alias(context: &mut ExecutionContext<'_, '_>, fields: &ProductAlias) -> Result<(), ExecutionError> {
    let canonical_path = context.product_path(&fields.canonical);
    let is_alias = matches!(context.leaves.leaf(&canonical_path)?, Some(Leaf::ProductAlias(_)));
    require(!is_alias, Rule::AliasOfAlias)?;
    let product = context.product(&fields.canonical)?;
    check_state(context, &product, ProductColumn::Alias)?;
    require_issuer_or_regulator(context, &fields.canonical)?;
    let path = context.require_free_product(&fields.alias)?;
    context.put(path, Leaf::ProductAlias(fields.canonical.clone()));
    let (alias, canonical) = (fields.alias.clone(), fields.canonical.clone());
    context.effects.push(LeafEffect::ProductAlias { alias, canonical });
    Ok(())
}

/// Looks up the product's state in the state table and rejects a forbidden transition.
pub(crate) fn check_state(
    context: &mut ExecutionContext<'_, '_>,
    leaf: &Product,
    column: ProductColumn,
) -> Result<StateTransition, ExecutionError> {
    let state = context.decode_state(leaf.state)?;
    match product_cell(state, column) {
        StateTransition::Refused => refuse(Rule::State(state, RefusedObjectKind::Product)),
        cell => Ok(cell),
    }
}

fn transition(
    context: &mut ExecutionContext<'_, '_>,
    product: &ProductCode,
    column: ProductColumn,
) -> Result<(), ExecutionError> {
    let before = context.product(product)?;
    let cell = check_state(context, &before, column)?;
    require_issuer_or_regulator(context, product)?;
    let state = if let StateTransition::Becomes(state) = cell { state.into() } else { before.state };
    let after = Product { state, ..before.clone() };
    put(context, product, before, after, None)
}

fn put(
    context: &mut ExecutionContext<'_, '_>,
    product: &ProductCode,
    before: Product,
    after: Product,
    info: Option<ProductInfo>,
) -> Result<(), ExecutionError> {
    if let Some(recorded) = context.recorded_product(product)? {
        put_recorded(context, product, Some(before), RecordedProduct { product: after, ..recorded }, info);
        return Ok(());
    }
    let path = context.product_path(product);
    context.put(path, Leaf::Product(after.clone()));
    context.effects.push(LeafEffect::Product { product: product.clone(), before: Some(before), after, info });
    Ok(())
}

/// Writes the leaf of a recorded product.
pub(super) fn put_recorded(
    context: &mut ExecutionContext<'_, '_>,
    product: &ProductCode,
    before: Option<Product>,
    mut leaf: RecordedProduct,
    info: Option<ProductInfo>,
) {
    // Stating the details again settles a dispute about them.
    leaf.restricted.retain(|(state, _)| info.is_none() || *state != RecordedProduct::DISPUTED);
    let (path, after) = (context.product_path(product), leaf.product.clone());
    context.put(path, Leaf::RecordedProduct(leaf));
    context.effects.push(LeafEffect::Product { product: product.clone(), before, after, info });
}

pub(super) fn require_issuer_or_regulator(
    context: &mut ExecutionContext<'_, '_>,
    code: &ProductCode,
) -> Result<(), ExecutionError> {
    let issuer = context.product_issuer(code)?;
    if context.is_regulator() { Ok(()) } else { context.require_issuer(issuer.as_slice()) }
}
