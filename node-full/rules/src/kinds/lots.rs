//! Events that release lots, and that place and lift restrictions on them.

use super::products::{HoldReason, RecallDepth, RecallReason, Severity, check_state as check_product};
use crate::{
    body::field::fields,
    context::ExecutionContext,
    effect::LeafEffect,
    refusal::{ExecutionError, RefusedObjectKind, Rule, refuse, require},
    table::{LotColumn, ProductColumn, StateTransition, lot_cell},
};
use medproof_core::{
    identity::{Day, Lot, ProductCode},
    leaf::{self, Leaf, State},
    state::Path,
};

fields! {
    /// A lot is released by its product's issuer.
    LotRelease {
        /// Its product.
        product: ProductCode,
        /// The lot number, as printed on the packs.
        lot: Lot,
        /// The last day on which the lot can be used. It cannot be changed later.
        expiry: Day,
    }
}

fields! {
    /// An event that quarantines or locks a lot, or lifts a restriction on it.
    LotHold {
        /// Its product.
        product: ProductCode,
        /// The lot.
        lot: Lot,
        /// The reason.
        reason: HoldReason,
    }
}

fields! {
    /// A lot is withdrawn or recalled.
    LotRestriction {
        /// Its product.
        product: ProductCode,
        /// The lot.
        lot: Lot,
        /// The severity.
        severity: Severity,
        /// How far down the supply chain the restriction reaches.
        depth: RecallDepth,
    }
}

fields! {
    /// A lot is recalled with a stated reason.
    LotRecallReason {
        /// The lot, severity and depth.
        measure: LotRestriction,
        /// The reason for the recall.
        reason: RecallReason,
    }
}

pub(crate) fn release(context: &mut ExecutionContext<'_, '_>, fields: &LotRelease) -> Result<(), ExecutionError> {
    let product = context.product(&fields.product)?;
    check_product(context, &product, ProductColumn::LotRelease)?;
    let path = context.paths.lot(&fields.product, &fields.lot);
    require(context.lot_at(&path)?.is_none(), Rule::LotPresent)?;
    require(fields.expiry >= context.today, Rule::Expired)?;
    context.require_issuer(&[product.issuer])?;
    let after = leaf::Lot {
        state: State::Active.into(),
        expiry: fields.expiry,
        issuer: context.sender(),
        issuer_role: context.head.role,
        key_number: context.head.key_number,
        released: context.today,
        lot: fields.lot.clone(),
    };
    put(context, &fields.product, path, None, after);
    Ok(())
}

pub(crate) fn hold(
    context: &mut ExecutionContext<'_, '_>,
    fields: &LotHold,
    column: LotColumn,
) -> Result<(), ExecutionError> {
    transition(context, &fields.product, &fields.lot, column)
}

pub(crate) fn restrict(
    context: &mut ExecutionContext<'_, '_>,
    fields: &LotRestriction,
    column: LotColumn,
) -> Result<(), ExecutionError> {
    transition(context, &fields.product, &fields.lot, column)
}

/// Loads a lot and returns it with its path.
pub(crate) fn find(
    context: &mut ExecutionContext<'_, '_>,
    product: &ProductCode,
    lot: &Lot,
) -> Result<(Path, leaf::Lot), ExecutionError> {
    let path = context.paths.lot(product, lot);
    match context.lot_at(&path)? {
        Some(leaf) => Ok((path, leaf)),
        None => refuse(Rule::LotAbsent),
    }
}

/// Looks up the lot's state in the state table and rejects a forbidden transition.
pub(crate) fn check_state(
    context: &mut ExecutionContext<'_, '_>,
    leaf: &leaf::Lot,
    column: LotColumn,
) -> Result<StateTransition, ExecutionError> {
    let state = context.decode_state(leaf.state)?;
    match lot_cell(state, column) {
        StateTransition::Refused => refuse(Rule::State(state, RefusedObjectKind::Lot)),
        cell => Ok(cell),
    }
}

fn transition(
    context: &mut ExecutionContext<'_, '_>,
    product: &ProductCode,
    lot: &Lot,
    column: LotColumn,
) -> Result<(), ExecutionError> {
    let of_product = context.product(product)?;
    let (path, before) = find(context, product, lot)?;
    let cell = check_state(context, &before, column)?;
    if !context.is_regulator() {
        context.require_issuer(&[before.issuer, of_product.issuer])?;
    }
    let state = if let StateTransition::Becomes(state) = cell { state.into() } else { before.state };
    let after = leaf::Lot { state, ..before.clone() };
    put(context, product, path, Some(before), after);
    Ok(())
}

fn put(
    context: &mut ExecutionContext<'_, '_>,
    product: &ProductCode,
    path: Path,
    before: Option<leaf::Lot>,
    after: leaf::Lot,
) {
    context.put(path, Leaf::Lot(after.clone()));
    context.effects.push(LeafEffect::Lot { product: product.clone(), before, after });
}
