//! The comparison of a shipment's or receipt's items with their order.

use super::{PackAction, entry::ParsedItem};
use crate::domain::{
    action::ActionParams,
    trade::service::orders::{movement, movement::OrderCheck},
};
use medproof_platform::api::problem::Problem;
use tokio::task::block_in_place;

impl<'a, S: ActionParams<Error = Problem>> PackAction<'a, S> {
    /// Skips the items that do not fit their order, unless the caller overrides the comparison. The member's orders
    /// stay locked until the result is dropped.
    pub(super) async fn compare_with_order(
        &self,
        entries: &mut [ParsedItem],
    ) -> Result<Option<OrderCheck<'a>>, Problem> {
        if !movement::is_compared(self.kind) {
            return Ok(None);
        }
        let check =
            block_in_place(|| OrderCheck::new(self.submitter.node, self.call.caller.member, self.kind, &self.params));
        let Some(mut check) = check? else { return Ok(None) };
        check.lock().await?;
        block_in_place(|| self.skip_differences(&mut check, entries))?;
        Ok(Some(check))
    }

    fn skip_differences(&self, check: &mut OrderCheck<'_>, entries: &mut [ParsedItem]) -> Result<(), Problem> {
        for (position, problem) in check.unshipped(&self.resolve_items(entries)?.1)? {
            self.refuse(entries.get_mut(position), problem)?;
        }
        if check.differences(&self.resolve_items(entries)?.1)?.is_empty() {
            return Ok(());
        }
        // Items that the rules refuse must not use up the ordered quantity, so skip them and compare again.
        for (position, problem) in self.rejected_items(entries)? {
            self.refuse(entries.get_mut(position), problem)?;
        }
        let differences = check.differences(&self.resolve_items(entries)?.1)?;
        if differences.is_empty() || check.use_override()? {
            return Ok(());
        }
        differences.into_iter().try_for_each(|(position, problem)| self.refuse(entries.get_mut(position), problem))
    }
}
