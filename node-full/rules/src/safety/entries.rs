//! Writes the list's leaves, and keeps its directory in step.

use super::Supporters;
use crate::{
    body::{RecallReason, Severity},
    context::ExecutionContext,
    overlay::ReadError,
    refusal::ExecutionError,
};
use medproof_core::{
    header::UnixMillis,
    identity::{Day, Lot, ProductCode},
    leaf::{
        Leaf, SafetyDirectory, SafetyEntry, SafetyKey, SafetyMeasure, SafetyScope, SafetySlice, SafetySource,
        SafetyStatus,
    },
    state::Path,
};

/// The class and the causes that a notice states.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct NoticeDetails {
    severity: u8,
    causes: u16,
}

impl NoticeDetails {
    /// Describes a notice.
    pub const fn new(severity: Severity, reason: RecallReason) -> Self {
        Self { severity: severity as u8, causes: 1 << reason as u8 & !1 }
    }

    /// Returns true if the notice has a cause that `entry` lacks.
    pub const fn has_new_cause(self, entry: &SafetyEntry) -> bool {
        self.causes & !entry.causes != 0
    }

    /// Returns true if the notice has a new cause or a more serious class.
    pub fn adds_to(self, entry: &SafetyEntry) -> bool {
        self.with(Self::of(entry)) != Self::of(entry)
    }

    pub(super) fn with(self, other: Self) -> Self {
        let stated = [self.severity, other.severity].into_iter().filter(|class| *class != 0);
        Self { severity: stated.min().unwrap_or(0), causes: self.causes | other.causes }
    }

    /// Returns the details that an entry has.
    pub const fn of(entry: &SafetyEntry) -> Self {
        Self { severity: entry.severity, causes: entry.causes }
    }
}

pub(super) fn find(
    context: &mut ExecutionContext<'_, '_>,
    key: &SafetyKey,
) -> Result<Option<SafetyEntry>, ExecutionError> {
    context.safety_entry_at(&context.paths.safety_entry(key))
}

/// Returns the order that a link copies.
pub(super) fn find_order(
    context: &mut ExecutionContext<'_, '_>,
    key: &SafetyKey,
) -> Result<Option<SafetyEntry>, ExecutionError> {
    key.linked_order().map_or(Ok(None), |order| find(context, &order))
}

/// Sets an entry's status, and adds to its details. Those of a lifted entry do not carry over to a new notice.
pub(super) fn update(
    context: &mut ExecutionContext<'_, '_>,
    key: &SafetyKey,
    status: SafetyStatus,
    details: NoticeDetails,
) -> Result<(), ExecutionError> {
    let expiry = expiry(context, key)?;
    update_with_expiry(context, key, (status, details), expiry)
}

/// Like [`update`], for goods with this result of [`expiry`].
pub(super) fn update_with_expiry(
    context: &mut ExecutionContext<'_, '_>,
    key: &SafetyKey,
    (status, details): (SafetyStatus, NoticeDetails),
    (expiry, is_released): (Day, bool),
) -> Result<(), ExecutionError> {
    let before = find(context, key)?;
    // A regulator leaves the supporters listed, so that their nodes can tell its decision from a withdrawal.
    if status == SafetyStatus::Active && before.as_ref().is_some_and(|it| it.status != status) {
        Supporters::default().save(context, key)?;
    }
    let continued = before.as_ref().filter(|it| {
        !matches!((it.status, status), (SafetyStatus::Lifted | SafetyStatus::Exempt, SafetyStatus::Active))
    });
    let NoticeDetails { severity, causes } = details.with(continued.map(NoticeDetails::of).unwrap_or_default());
    let is_reliable = is_released && causes >> RecallReason::Falsified as u8 & 1 == 0;
    let released_expiry = is_released.then_some(expiry);
    let order = find_order(context, key)?;
    let order_changed = order.as_ref().map_or(UnixMillis(0), |it| it.changed);
    let kept = before.iter().chain(&order).map(|it| it.keep_until);
    let keep_until = kept.fold(keep_until(context.today, expiry, is_reliable), Day::max);
    let after = SafetyEntry {
        key: key.clone(),
        status,
        severity,
        causes,
        changed: context.now,
        keep_until,
        released_expiry,
        order_changed,
    };
    if before.is_some_and(|before| SafetyEntry { changed: context.now, ..before } == after) {
        return Ok(());
    }
    write(context, context.paths.safety_entry(key), Some(Leaf::SafetyEntry(after)))
}

/// Writes or removes a leaf of the list.
pub(super) fn write(
    context: &mut ExecutionContext<'_, '_>,
    path: Path,
    leaf: Option<Leaf>,
) -> Result<(), ExecutionError> {
    let was_present = context.leaves.leaf(&path)?.is_some();
    let mut directory = directory(context)?;
    directory.note_change(SafetySlice::of(&path));
    directory.leaves = directory.leaves.saturating_add(leaf.is_some().into()).saturating_sub(was_present.into());
    context.put(context.paths.safety_directory(), Leaf::SafetyDirectory(directory));
    context.leaves.set(path, leaf);
    Ok(())
}

pub(super) fn directory(context: &mut ExecutionContext<'_, '_>) -> Result<SafetyDirectory, ExecutionError> {
    let path = context.paths.safety_directory();
    Ok(context.safety_directory_at(&path)?.ok_or(ReadError::Tree(path))?)
}

/// Returns the key that says that a lot expires on `day`, earlier than its packs state.
pub(super) fn shortening(product: &ProductCode, lot: &Lot, day: Day) -> SafetyKey {
    let (scope, measure) = (SafetyScope::Lot(lot.clone()), SafetyMeasure::Expiry(day));
    SafetyKey { product: product.clone(), scope, measure, source: SafetySource::Report }
}

/// Returns the date on the packs of a released lot, if the key of a [`shortening`] is active.
pub(super) fn printed_expiry(
    context: &mut ExecutionContext<'_, '_>,
    key: &SafetyKey,
) -> Result<Option<Day>, ExecutionError> {
    let SafetyMeasure::Expiry(day) = key.measure else { return Ok(None) };
    let active = find(context, key)?.filter(|entry| entry.status == SafetyStatus::Active);
    Ok(active.and_then(|entry| entry.released_expiry).filter(|printed| *printed > day))
}

/// Returns the last expiry date of the goods, or else today, and whether their maker has released them with it.
fn expiry(context: &mut ExecutionContext<'_, '_>, key: &SafetyKey) -> Result<(Day, bool), ExecutionError> {
    if let SafetyScope::Lot(lot) = &key.scope
        && let path = context.paths.lot(&key.product, lot)
        && let Some(leaf) = context.lot_at(&path)?
    {
        let printed = printed_expiry(context, &shortening(&key.product, lot, leaf.expiry))?;
        return Ok((printed.unwrap_or(leaf.expiry), !context.is_recorded_lot(&path)?));
    }
    Ok((if let SafetyScope::Expiry(_, last) = key.scope { last } else { context.today }, false))
}

/// Returns a year after the goods expire. Only a reliable date can shorten the default.
fn keep_until(Day(today): Day, Day(expiry): Day, is_reliable: bool) -> Day {
    let last = expiry.clamp(today, today.saturating_add(MAX_SHELF_DAYS)).saturating_add(YEAR_DAYS);
    Day(if is_reliable { last } else { last.max(today.saturating_add(DEFAULT_KEEP_DAYS)) })
}

/// The number of days for which the list keeps an entry whose goods have no reliable expiry date.
const DEFAULT_KEEP_DAYS: u32 = 6 * YEAR_DAYS;
/// A later expiry date is taken for a placeholder.
const MAX_SHELF_DAYS: u32 = 15 * YEAR_DAYS;
const YEAR_DAYS: u32 = 366;
