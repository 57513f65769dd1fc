//! Copies the restrictions, reports and aliases of products and lots into the list.

use super::{
    Supporters,
    entries::{self, NoticeDetails},
};
use crate::{
    RecallReports,
    body::{Act, HoldReason, LotCorrection, RecallReason, Severity},
    context::ExecutionContext,
    effect::LeafEffect,
    refusal::ExecutionError,
};
use medproof_core::{
    identity::{Lot, ProductCode},
    leaf::{
        Leaf, SafetyDirectory, SafetyKey, SafetyMeasure, SafetyScope, SafetySource, SafetyStatus, State, StateCode,
    },
    state::Path,
};

/// Updates the list from the effects of an event. The event that activates the list starts its sweep.
pub(crate) fn mirror(context: &mut ExecutionContext<'_, '_>, act: &Act) -> Result<(), ExecutionError> {
    if context.rules_version()? < SafetyDirectory::RULES_VERSION {
        return Ok(());
    }
    let effects = std::mem::take(&mut context.effects);
    for effect in &effects {
        match effect {
            LeafEffect::RulesVersion(_) if context.leaves.leaf(&context.paths.safety_directory())?.is_none() => {
                let directory = SafetyDirectory::new(Some(Path::new([0; 32])));
                context.put(context.paths.safety_directory(), Leaf::SafetyDirectory(directory));
            }
            LeafEffect::Product { product, before: Some(before), after, .. } if before.state != after.state => {
                order(context, (product, SafetyScope::All), [before.state, after.state], order_details(act))?;
            }
            LeafEffect::Lot { product, before: Some(before), after } => {
                if let Act::LotCorrect(correction) = act {
                    corrected_expiry(context, correction)?;
                }
                let goods = (product, SafetyScope::Lot(after.lot.clone()));
                order(context, goods, [before.state, after.state], order_details(act))?;
                reports(context, product, &after.lot, Some(act))?;
            }
            LeafEffect::ProductAlias { alias: code, canonical } => alias(context, code, canonical)?,
            _ => {}
        }
    }
    context.effects = effects;
    Ok(())
}

/// Ends the entry of the state that goods have left, and activates that of their present state.
pub(super) fn order(
    context: &mut ExecutionContext<'_, '_>,
    (product, scope): (&ProductCode, SafetyScope),
    [before, after]: [StateCode; 2],
    details: NoticeDetails,
) -> Result<(), ExecutionError> {
    let key =
        |measure| SafetyKey { product: product.clone(), scope: scope.clone(), measure, source: SafetySource::Order };
    if let Some(key) = measure_of(before).filter(|_| before != after).map(key) {
        // An issuer that releases its own quarantine does not end another member's order.
        if context.is_regulator() || Supporters::load(context, &key)?.0.is_empty() {
            let is_recall = |measure| measure <= SafetyMeasure::Withdrawal;
            let is_cleared = is_recall(key.measure) && !measure_of(after).is_some_and(is_recall);
            let is_exempt = is_cleared && context.is_regulator() && scope != SafetyScope::All;
            let status = if is_exempt { SafetyStatus::Exempt } else { SafetyStatus::Lifted };
            entries::update(context, &key, status, NoticeDetails::default())?;
        }
    }
    measure_of(after).map_or(Ok(()), |measure| entries::update(context, &key(measure), SafetyStatus::Active, details))
}

/// Lists a released lot while its date is shortened for reasons of quality. The entry keeps the date on the packs,
/// so that a barcode warns until then.
fn corrected_expiry(context: &mut ExecutionContext<'_, '_>, fields: &LotCorrection) -> Result<(), ExecutionError> {
    if context.is_recorded_lot(&context.paths.lot(&fields.product, &fields.lot))? {
        return Ok(());
    }
    let [old, new] = [fields.previous, fields.expiry].map(|day| entries::shortening(&fields.product, &fields.lot, day));
    let listed = entries::printed_expiry(context, &old)?;
    let printed = listed.or((fields.reason == HoldReason::Quality).then_some(fields.previous));
    if let Some(printed) = printed.filter(|printed| *printed > fields.expiry) {
        entries::update_with_expiry(context, &new, (SafetyStatus::Active, NoticeDetails::default()), (printed, true))?;
    }
    if listed.is_some() && Supporters::load(context, &old)?.0.is_empty() {
        entries::update(context, &old, SafetyStatus::Lifted, NoticeDetails::default())?;
    }
    Ok(())
}

/// Updates the entry for a lot's reports, after `act` or in the sweep.
pub(super) fn reports(
    context: &mut ExecutionContext<'_, '_>,
    product: &ProductCode,
    lot: &Lot,
    act: Option<&Act>,
) -> Result<(), ExecutionError> {
    let scope = SafetyScope::Lot(lot.clone());
    let key =
        SafetyKey { product: product.clone(), scope, measure: SafetyMeasure::Recall, source: SafetySource::Report };
    let reports = RecallReports::load(context, &context.paths.lot(product, lot))?;
    let status = match (act, entries::find(context, &key)?.map(|entry| entry.status)) {
        _ if reports.open().next().is_some() => SafetyStatus::Active,
        (Some(Act::LotReportDismiss(_)), _) => SafetyStatus::Dismissed,
        (_, None) if !reports.0.is_empty() => SafetyStatus::Dismissed,
        (Some(Act::LotReportWithdraw(_)), None | Some(SafetyStatus::Active))
            if Supporters::load(context, &key)?.0.is_empty() =>
        {
            if reports.0.is_empty() {
                SafetyStatus::Lifted
            } else {
                SafetyStatus::Dismissed
            }
        }
        _ => return Ok(()),
    };
    let severity = if let Some(Act::LotReport(report)) = act { report.severity } else { Severity::NotStated };
    let reasons = reports.0.iter().filter_map(|report| RecallReason::from_number(report.reason));
    let details = reasons.map(|reason| NoticeDetails::new(severity, reason)).reduce(NoticeDetails::with);
    entries::update(context, &key, status, details.unwrap_or_default())
}

pub(super) fn alias(
    context: &mut ExecutionContext<'_, '_>,
    alias: &ProductCode,
    canonical: &ProductCode,
) -> Result<(), ExecutionError> {
    entries::write(
        context,
        context.paths.safety_alias(alias),
        Some(Leaf::SafetyAlias(alias.clone(), canonical.clone())),
    )
}

/// Returns true if the leaves of a lot or product keep an entry active.
pub(super) fn is_on_ledger(context: &mut ExecutionContext<'_, '_>, key: &SafetyKey) -> Result<bool, ExecutionError> {
    let path = match &key.scope {
        _ if key.linked_order().is_some() => return Ok(false),
        SafetyScope::Lot(lot) => context.paths.lot(&key.product, lot),
        SafetyScope::All if !key.is_report() => context.paths.product(&key.product),
        _ => return Ok(false),
    };
    if let SafetyMeasure::Expiry(day) = key.measure {
        let is_current = context.lot_at(&path)?.is_some_and(|lot| lot.expiry == day);
        return Ok(is_current && entries::printed_expiry(context, key)?.is_some());
    }
    if key.is_report() {
        return Ok(key.measure == SafetyMeasure::Recall && RecallReports::load(context, &path)?.open().next().is_some());
    }
    Ok(context.leaves.leaf(&path)?.and_then(state_of).and_then(measure_of) == Some(key.measure))
}

/// Returns the state of a product or lot.
pub(super) const fn state_of(leaf: &Leaf) -> Option<StateCode> {
    match leaf {
        Leaf::Product(product) => Some(product.state),
        Leaf::RecordedProduct(recorded) => Some(recorded.product.state),
        Leaf::Lot(lot) | Leaf::RecordedLot(lot) => Some(lot.state),
        Leaf::ReportedLot(reported) => Some(reported.lot.state),
        _ => None,
    }
}

fn measure_of(state: StateCode) -> Option<SafetyMeasure> {
    match state.known()? {
        State::Recalled => Some(SafetyMeasure::Recall),
        State::Withdrawn => Some(SafetyMeasure::Withdrawal),
        State::Locked => Some(SafetyMeasure::Lock),
        State::Quarantined => Some(SafetyMeasure::Quarantine),
        _ => None,
    }
}

fn order_details(act: &Act) -> NoticeDetails {
    match act {
        Act::ProductWithdraw(it) | Act::ProductRecall(it) => NoticeDetails::new(it.severity, RecallReason::NotStated),
        Act::LotWithdraw(it) | Act::LotRecall(it) => NoticeDetails::new(it.severity, RecallReason::NotStated),
        Act::ProductRecallReason(it) => NoticeDetails::new(it.measure.severity, it.reason),
        Act::LotRecallReason(it) => NoticeDetails::new(it.measure.severity, it.reason),
        Act::LotLock(it) | Act::LotQuarantine(it) if it.reason == HoldReason::SuspectedFalsification => {
            NoticeDetails::new(Severity::NotStated, RecallReason::Falsified)
        }
        _ => NoticeDetails::default(),
    }
}
