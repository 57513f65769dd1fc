//! Events that put a letter's lines into the list, and end them. They change no lot and no product.

use super::{
    ReportQuota, Supporters,
    entries::{self, NoticeDetails},
    mirror::is_on_ledger,
};
use crate::{
    body::{RecallReason, Severity, field::fields, number},
    context::ExecutionContext,
    kind,
    refusal::{ExecutionError, Rule, require},
};
use medproof_core::leaf::{Leaf, SafetyKey, SafetyMeasure, SafetyStatus};

fields! {
    /// The sender supports entries of the safety list with a letter.
    NoticeSet {
        /// The letter's class.
        severity: Severity,
        /// The letter's cause.
        reason: RecallReason,
        /// The entries.
        keys: Vec<SafetyKey>,
    }
}

fields! {
    /// The sender withdraws its support for entries, or a regulator ends them for everybody.
    NoticeEnd {
        /// Whether a regulator lifts the orders and dismisses the reports, whoever supports them.
        is_for_all: bool,
        /// The entries.
        keys: Vec<SafetyKey>,
    }
}

pub(crate) fn set(context: &mut ExecutionContext<'_, '_>, fields: &NoticeSet) -> Result<(), ExecutionError> {
    let details = NoticeDetails::new(fields.severity, fields.reason);
    let mut keys = fields.keys.iter().enumerate();
    keys.try_for_each(|(index, key)| support(context, key, details).map_err(|error| error.at_item(index)))
}

pub(crate) fn end(context: &mut ExecutionContext<'_, '_>, fields: &NoticeEnd) -> Result<(), ExecutionError> {
    require(!fields.is_for_all || context.is_regulator(), Rule::RegulatorOnly)?;
    let end = if fields.is_for_all { end_for_all } else { withdraw };
    fields.keys.iter().enumerate().try_for_each(|(index, key)| end(context, key).map_err(|error| error.at_item(index)))
}

fn support(
    context: &mut ExecutionContext<'_, '_>,
    key: &SafetyKey,
    details: NoticeDetails,
) -> Result<(), ExecutionError> {
    require_authority(context, key)?;
    let (status, details) = copy_order(context, key)?.unwrap_or((SafetyStatus::Active, details));
    let before = entries::find(context, key)?;
    let is_dismissed =
        before.as_ref().is_some_and(|it| it.status == SafetyStatus::Dismissed && !details.has_new_cause(it));
    let is_new = !is_dismissed && before.is_none_or(|it| it.status != SafetyStatus::Active);
    if is_new && key.is_report() {
        ReportQuota::count_report(context)?;
    }
    entries::update(context, key, if is_dismissed { SafetyStatus::Dismissed } else { status }, details)?;
    let mut supporters = Supporters::load(context, key)?;
    if supporters.can_add(context.sender()) {
        supporters.0.push(context.sender());
    }
    supporters.save(context, key)
}

/// Returns the status and the details that a link takes from its order, or `None` for any other key.
fn copy_order(
    context: &mut ExecutionContext<'_, '_>,
    key: &SafetyKey,
) -> Result<Option<(SafetyStatus, NoticeDetails)>, ExecutionError> {
    let order = entries::find_order(context, key)?.filter(|it| is_in_force(it.status) && it.key.product != key.product);
    require(order.is_some() || key.linked_order().is_none(), Rule::SafetyLink)?;
    Ok(order.map(|it| (it.status, NoticeDetails::of(&it))))
}

const fn is_in_force(status: SafetyStatus) -> bool {
    matches!(status, SafetyStatus::Active | SafetyStatus::Exempt)
}

fn withdraw(context: &mut ExecutionContext<'_, '_>, key: &SafetyKey) -> Result<(), ExecutionError> {
    let mut supporters = Supporters::load(context, key)?;
    require(supporters.contains(context.sender()), Rule::HoldNone)?;
    supporters.0.retain(|member| *member != context.sender());
    supporters.save(context, key)?;
    let Some(entry) = entries::find(context, key)? else { return Ok(()) };
    let has_ended = match entries::find_order(context, key)? {
        Some(order) => is_in_force(entry.status) && (supporters.0.is_empty() || order.status != entry.status),
        None => entry.status == SafetyStatus::Active && supporters.0.is_empty() && !is_on_ledger(context, key)?,
    };
    if has_ended {
        entries::update(context, key, SafetyStatus::Lifted, NoticeDetails::default())?;
    }
    Ok(())
}

/// Ends an entry. It may be absent, so that devices can forget a notice that a recovery has lost.
fn end_for_all(context: &mut ExecutionContext<'_, '_>, key: &SafetyKey) -> Result<(), ExecutionError> {
    require(!is_on_ledger(context, key)?, Rule::SafetyState)?;
    // Clearing away the link of an ended order says nothing against the next order.
    let is_outdated = entries::find_order(context, key)?.is_some_and(|it| it.status != SafetyStatus::Active);
    let status = if key.is_report() && !is_outdated { SafetyStatus::Dismissed } else { SafetyStatus::Lifted };
    entries::update(context, key, status, NoticeDetails::default())
}

fn require_authority(context: &mut ExecutionContext<'_, '_>, key: &SafetyKey) -> Result<(), ExecutionError> {
    let path = context.product_path(&key.product);
    require(!matches!(context.leaves.leaf(&path)?, Some(Leaf::ProductAlias(_))), Rule::AliasNotCanonical)?;
    if key.is_report() {
        let may_report = kind::find(number::LOT_REPORT).is_some_and(|it| !it.senders_of(context.head.role).is_empty());
        return require(may_report, Rule::EventSender);
    }
    require(context.is_regulator() || key.measure != SafetyMeasure::Lock, Rule::RegulatorOnly)?;
    if context.is_regulator() {
        return Ok(());
    }
    let issuer = context.product_issuer(&key.product)?;
    context.require_issuer(issuer.as_slice())
}
