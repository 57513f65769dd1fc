//! Events that release and correct lots, and that place and lift restrictions on them.

use super::{
    products::{HoldReason, RecallDepth, RecallReason, Severity, check_state as check_product},
    recorded,
    reports::RecallReports,
};
use crate::{
    body::field::fields,
    context::ExecutionContext,
    effect::LeafEffect,
    refusal::{ExecutionError, RefusedObjectKind, Rule, refuse, require},
    table::{LotColumn, ProductColumn, StateTransition, lot_cell},
};
use medproof_core::{
    identity::{Day, Lot, ProductCode},
    leaf::{self, Leaf, LeafPathBuilder, ReportedLot, State},
    state::Path,
};

fields! {
    /// A lot is released by its product's issuer, or recorded by a hospital.
    LotRelease {
        /// Its product.
        product: ProductCode,
        /// The lot number, as printed on the packs.
        lot: Lot,
        /// The last day on which the lot can be used.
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

fields! {
    /// A correction of a lot's expiry date. Needs rules version 3.
    LotCorrection {
        /// Its product.
        product: ProductCode,
        /// The lot.
        lot: Lot,
        /// The date that the ledger has now.
        previous: Day,
        /// The correct date.
        expiry: Day,
        /// The reason.
        reason: HoldReason,
    }
}

fields! {
    /// A regulator ends the work on a recall or withdrawal. The goods stay blocked (rules version 5).
    RecallClose {
        /// The product.
        product: ProductCode,
        /// The lot, or `None` for the whole product.
        lot: Option<Lot>,
    }
}

pub(crate) fn close_recall(context: &mut ExecutionContext<'_, '_>, fields: &RecallClose) -> Result<(), ExecutionError> {
    let product = context.product(&fields.product)?;
    let state = match &fields.lot {
        Some(lot) => find(context, &fields.product, lot)?.1.state,
        None => product.state,
    };
    require(matches!(state.known(), Some(State::Recalled | State::Withdrawn)), Rule::HoldNone)
}

pub(crate) fn release(context: &mut ExecutionContext<'_, '_>, fields: &LotRelease) -> Result<(), ExecutionError> {
    let (path, lot) = new_lot(context, fields, false)?;
    let issuer = context.product_issuer(&fields.product)?;
    context.require_issuer(issuer.as_slice())?;
    mark_unmoved(context, &path)?;
    put(context, &fields.product, path, None, lot)
}

/// Checks that the lot can be added, and returns its path and leaf.
pub(super) fn new_lot(
    context: &mut ExecutionContext<'_, '_>,
    fields: &LotRelease,
    is_recorded: bool,
) -> Result<(Path, leaf::Lot), ExecutionError> {
    let product = context.product(&fields.product)?;
    check_product(context, &product, ProductColumn::LotRelease)?;
    let path = context.paths.lot(&fields.product, &fields.lot);
    require(context.lot_at(&path)?.is_none(), Rule::LotPresent)?;
    // A hospital's books must be able to hold the expired goods on its shelves.
    require(fields.expiry >= context.today || (is_recorded && context.rules_version()? >= 5), Rule::Expired)?;
    let lot = leaf::Lot {
        state: State::Active.into(),
        expiry: fields.expiry,
        issuer: context.sender(),
        issuer_role: context.head.role,
        key_number: context.head.key_number,
        released: context.today,
        lot: fields.lot.clone(),
    };
    Ok((path, lot))
}

pub(crate) fn correct(context: &mut ExecutionContext<'_, '_>, fields: &LotCorrection) -> Result<(), ExecutionError> {
    context.product(&fields.product)?;
    let (path, before) = find(context, &fields.product, &fields.lot)?;
    require(before.expiry == fields.previous && fields.expiry != fields.previous, Rule::LotExpiry)?;
    if !context.is_regulator() {
        let is_issuer = context.lot_issuers(&fields.product, &path)?.contains(&context.sender());
        require(is_issuer || before.issuer == context.sender(), Rule::IssuerOther)?;
        // The hospital that recorded a lot may shorten its date only if that cannot block another hospital's packs.
        let is_only_holder = context.rules_version()? >= 4
            && context.leaves.leaf(&LeafPathBuilder::lot_shared(&path))? == Some(&recorded::shared_flag(false));
        let is_unmoved = context.moved_at(&LeafPathBuilder::lot_moved(&path))? == Some(false);
        require(is_unmoved || ((is_issuer || is_only_holder) && fields.expiry < before.expiry), Rule::LotMoved)?;
    }
    let after = leaf::Lot { expiry: fields.expiry, ..before.clone() };
    put(context, &fields.product, path, Some(before), after)
}

/// Notes that no pack of a new lot has moved. Lots from before rules version 3 have no such leaf and count as moved.
pub(super) fn mark_unmoved(context: &mut ExecutionContext<'_, '_>, lot: &Path) -> Result<(), ExecutionError> {
    if context.rules_version()? >= 3 {
        context.put(LeafPathBuilder::lot_moved(lot), Leaf::LotMoved(false));
    }
    Ok(())
}

/// Notes that a pack of the lot has moved.
pub(crate) fn mark_moved(context: &mut ExecutionContext<'_, '_>, lot: &Path) -> Result<(), ExecutionError> {
    let path = LeafPathBuilder::lot_moved(lot);
    if context.moved_at(&path)? == Some(false) {
        context.put(path, Leaf::LotMoved(true));
    }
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
    context.product(product)?;
    let (path, before) = find(context, product, lot)?;
    let cell = check_state(context, &before, column)?;
    if !context.is_regulator() {
        let issuers = context.lot_issuers(product, &path)?;
        context.require_issuer(&issuers)?;
    }
    let state = if let StateTransition::Becomes(state) = cell { state.into() } else { before.state };
    let after = leaf::Lot { state, ..before.clone() };
    put(context, product, path, Some(before), after)
}

/// Writes a lot's leaf. A recorded lot stays recorded. A report shows only while the lot is active, so that clients
/// that do not know reports still see a recall.
pub(super) fn put(
    context: &mut ExecutionContext<'_, '_>,
    product: &ProductCode,
    path: Path,
    before: Option<leaf::Lot>,
    after: leaf::Lot,
) -> Result<(), ExecutionError> {
    let is_recorded = context.is_recorded_lot(&path)?;
    let reports = RecallReports::load(context, &path)?;
    let reason = reports.open().next().map(|report| report.reason).filter(|_| after.state == State::Active.into());
    let lot = after.clone();
    let leaf = match reason {
        Some(reason) => Leaf::ReportedLot(ReportedLot { lot, is_recorded, reason }),
        None if is_recorded => Leaf::RecordedLot(lot),
        None => Leaf::Lot(lot),
    };
    context.put(path, leaf);
    if is_recorded {
        recorded::update_product(context, product, &after, reason.is_some())?;
    }
    context.effects.push(LeafEffect::Lot { product: product.clone(), before, after });
    Ok(())
}
