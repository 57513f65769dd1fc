//! The limit on a member's new reports.

use crate::{
    context::ExecutionContext,
    refusal::{ExecutionError, Rule, require},
};
use medproof_core::{identity::Day, leaf::Leaf};

/// The reports of the current period. Stored as salt 32 ‖ first day u32 ‖ count u32.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReportQuota {
    first_day: u32,
    count: u32,
}

impl ReportQuota {
    /// Reads the leaf at a member's path of the quota.
    pub fn from_leaf(leaf: Option<&Leaf>, Day(today): Day) -> Self {
        let stored = if let Some(Leaf::RuleData(bytes)) = leaf { bytes.as_slice() } else { &[] };
        let stored = stored.as_chunks().0.last_chunk::<2>().map(|numbers| numbers.map(u32::from_be_bytes));
        let [first_day, count] = stored.filter(|[day, _]| today < day.saturating_add(QUOTA_DAYS)).unwrap_or([today, 0]);
        Self { first_day, count }
    }

    /// Returns the number of entries that the member may still activate.
    pub const fn remaining(self) -> u32 {
        MAX_NEW_REPORTS.saturating_sub(self.count)
    }

    pub(super) fn count_report(context: &mut ExecutionContext<'_, '_>) -> Result<(), ExecutionError> {
        let path = context.paths.safety_quota(context.sender());
        let quota = Self::from_leaf(context.leaves.leaf(&path)?, context.today);
        require(quota.remaining() > 0, Rule::SafetyQuota)?;
        let bytes = [&context.salt().0[..], &quota.first_day.to_be_bytes(), &(quota.count + 1).to_be_bytes()].concat();
        context.put(path, Leaf::RuleData(bytes));
        Ok(())
    }
}

const MAX_NEW_REPORTS: u32 = 2_000;
const QUOTA_DAYS: u32 = 30;
