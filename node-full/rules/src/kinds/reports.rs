//! Recalls that hospitals and pharmacies report after a notice by letter (rules version 4).
//!
//! A report restricts nobody. It turns the lot's leaf into a warning, until the reporter withdraws it or a regulator
//! dismisses it or recalls the lot. The reporter can also mark the packs that it has dispensed as recalled.

use super::{
    lots::{self, LotHold},
    products::{RecallReason, Severity},
};
use crate::{
    body::{EventItems, field::fields},
    check::ItemRequirements,
    context::ExecutionContext,
    item::ItemLeaf,
    overlay::ReadError,
    refusal::{ExecutionError, Rule, require},
    table::ItemColumn,
};
use medproof_core::{
    identity::{Lot, MemberId, ProductCode},
    leaf::{Leaf, LeafPathBuilder, State},
    state::Path,
};

fields! {
    /// A member reports that a lot is recalled.
    LotReport {
        /// Its product.
        product: ProductCode,
        /// The lot.
        lot: Lot,
        /// The severity.
        severity: Severity,
        /// The reason for the recall.
        reason: RecallReason,
    }
}

fields! {
    /// The member that dispensed packs marks them as recalled, or removes that mark.
    PackRecall {
        /// The packs.
        items: EventItems,
    }
}

/// The reports of one lot, oldest first. Stored as salt 32 ‖ (member u32 ‖ reason u8 ‖ dismissed flag u8) for each. The
/// salt hides the members from anybody who sees the leaf's hash in a proof.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a newtype")]
pub struct RecallReports(pub Vec<RecallReport>);

/// One member's report.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RecallReport {
    /// The reporter.
    pub member: MemberId,
    /// The number of the [`RecallReason`].
    pub reason: u8,
    /// Whether a regulator has dismissed it.
    pub is_dismissed: bool,
}

impl RecallReports {
    /// Maximum number of reports of one lot, which keeps the leaf below 1,024 bytes.
    pub const MAX_LEN: usize = 160;

    /// Reads the leaf at [`LeafPathBuilder::lot_reports`]. Returns `None` if it is malformed.
    pub fn from_leaf(leaf: Option<&Leaf>) -> Option<Self> {
        let Some(leaf) = leaf else { return Some(Self::default()) };
        let Leaf::RuleData(bytes) = leaf else { return None };
        let (entries, rest) = bytes.get(SALT_LEN_BYTES..)?.as_chunks();
        let read = |&[a, b, c, d, reason, flag]: &[u8; 6]| RecallReport {
            member: MemberId(u32::from_be_bytes([a, b, c, d])),
            reason,
            is_dismissed: flag != 0,
        };
        rest.is_empty().then(|| Self(entries.iter().map(read).collect()))
    }

    /// Returns the report of `member`.
    pub fn of_member(&self, member: MemberId) -> Option<&RecallReport> {
        self.0.iter().find(|report| report.member == member)
    }

    /// Iterates over the reports that no regulator has dismissed.
    pub fn open(&self) -> impl Iterator<Item = &RecallReport> {
        self.0.iter().filter(|report| !report.is_dismissed)
    }

    pub(crate) fn load(context: &mut ExecutionContext<'_, '_>, lot: &Path) -> Result<Self, ExecutionError> {
        let path = LeafPathBuilder::lot_reports(lot);
        Ok(Self::from_leaf(context.leaves.leaf(&path)?).ok_or(ReadError::Tree(path))?)
    }

    fn to_leaf(&self, salt: [u8; SALT_LEN_BYTES]) -> Leaf {
        let mut bytes = salt.to_vec();
        for report in &self.0 {
            bytes.extend(report.member.0.to_be_bytes());
            bytes.extend([report.reason, report.is_dismissed.into()]);
        }
        Leaf::RuleData(bytes)
    }
}

pub(crate) fn report(context: &mut ExecutionContext<'_, '_>, fields: &LotReport) -> Result<(), ExecutionError> {
    let member = context.sender();
    update(context, &fields.product, &fields.lot, |reports| {
        require(reports.of_member(member).is_none(), Rule::HoldAlready)?;
        // A full list makes room by dropping dismissed reports. If it stays full, the warning is already in force.
        if reports.0.len() == RecallReports::MAX_LEN {
            reports.0.retain(|report| !report.is_dismissed);
        }
        require(reports.0.len() < RecallReports::MAX_LEN, Rule::HoldAlready)?;
        reports.0.push(RecallReport { member, reason: fields.reason as u8, is_dismissed: false });
        Ok(())
    })
}

pub(crate) fn withdraw(context: &mut ExecutionContext<'_, '_>, fields: &LotHold) -> Result<(), ExecutionError> {
    let member = context.sender();
    update(context, &fields.product, &fields.lot, |reports| {
        require(reports.of_member(member).is_some(), Rule::HoldNone)?;
        reports.0.retain(|report| report.member != member);
        Ok(())
    })
}

/// Dismisses all reports of a lot. They stay listed, so that their senders do not repeat them.
pub(crate) fn dismiss(context: &mut ExecutionContext<'_, '_>, fields: &LotHold) -> Result<(), ExecutionError> {
    update(context, &fields.product, &fields.lot, |reports| {
        require(reports.open().next().is_some(), Rule::HoldNone)?;
        reports.0.iter_mut().for_each(|report| report.is_dismissed = true);
        Ok(())
    })
}

/// Sets or removes the mark on dispensed packs. A marked pack has the state "recalled", which every client rejects. The
/// rules go on treating it as dispensed.
pub(crate) fn mark_packs(
    context: &mut ExecutionContext<'_, '_>,
    fields: &PackRecall,
    is_recalled: bool,
) -> Result<(), ExecutionError> {
    // Destruction has the same checks, and is the one column that accepts a dispensed pack.
    let check = ItemRequirements::new(ItemColumn::Destroy, fields.items.capacity);
    context.update_items(&fields.items, check, |_, item| {
        if item.state != State::Dispensed.into() {
            return item.refuse_state(item.known_state()?);
        }
        let was_recalled =
            matches!(&item.leaf, ItemLeaf::Pack { before, .. } if before.state == State::Recalled.into());
        require(was_recalled != is_recalled, if is_recalled { Rule::HoldAlready } else { Rule::HoldNone })?;
        if is_recalled {
            item.state = State::Recalled.into();
        }
        Ok(())
    })
}

/// Changes a lot's reports, and rewrites its leaf to match.
fn update(
    context: &mut ExecutionContext<'_, '_>,
    product: &ProductCode,
    lot: &Lot,
    change: impl FnOnce(&mut RecallReports) -> Result<(), ExecutionError>,
) -> Result<(), ExecutionError> {
    context.product(product)?;
    let (path, leaf) = lots::find(context, product, lot)?;
    let mut reports = RecallReports::load(context, &path)?;
    change(&mut reports)?;
    context.put(LeafPathBuilder::lot_reports(&path), reports.to_leaf(context.salt().0));
    lots::put(context, product, path, Some(leaf.clone()), leaf)
}

const SALT_LEN_BYTES: usize = 32;
