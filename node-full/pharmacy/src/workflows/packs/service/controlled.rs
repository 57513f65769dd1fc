//! Guards the stock of controlled medicines. Reporting a theft never waits for a second person.

use super::{PackAction, entry::ParsedItem};
use crate::domain::{action::ActionParams, controlled, pack_history::HistoryReader};
use medproof_ledger::{
    index::LedgerIndex,
    items::{CanonicalItem, ItemReference},
};
use medproof_platform::api::{invalid, problem::Problem};
use medproof_rules::body::number;
use std::collections::BTreeSet;

impl<S: ActionParams<Error = Problem>> PackAction<'_, S> {
    /// Refuses the whole request if one of its packs, or a pack in one of its cases, needs a second person.
    pub(super) fn require_countersigner(&self, entries: &[ParsedItem]) -> Result<(), Problem> {
        let (view, member) = (self.submitter.node.view(), self.call.caller.member);
        let index = LedgerIndex::new(&view);
        let changes_stock = matches!(
            self.kind,
            number::DISPENSE
                | number::DISPENSE_PARTLY
                | number::DESTROY
                | number::WRITE_OFF_PARTLY
                | number::SAMPLE
                | number::TAKE_BACK
                | number::SHIP
                | number::SHIP_OUTSIDE
                | number::RETURN
                | number::RETURN_OUTSIDE
                | number::EXPORT
                | number::RECEIVE
                | number::SHIP_CANCEL
                | number::UNDO
        );
        if !changes_stock || !controlled::lacks_countersigner(&index, member)? {
            return Ok(());
        }
        let mut products = BTreeSet::new();
        for (item, _) in entries.iter().filter_map(|entry| entry.read.as_ref().ok()) {
            match item {
                ItemReference::Pack(pack) => products.extend(index.canonical_pack(pack)?.map(|pack| pack.product)),
                ItemReference::Unit(sscc) => {
                    let contents = index.unit(*sscc)?.map(|unit| index.contents(unit)).transpose()?;
                    products.extend(contents.into_iter().flatten().map(|(product, ..)| product));
                }
            }
        }
        controlled::require_countersigner(&index, member, &products)
    }

    /// Returns the refusal of an undo that would put a discarded rest back into stock, or that needs a reason.
    pub(super) fn undo_refusal(
        &self,
        histories: &mut HistoryReader<'_>,
        item: &CanonicalItem,
        entry: &ParsedItem,
    ) -> Result<Option<Problem>, Problem> {
        let CanonicalItem::Pack(pack) = item else { return Ok(None) };
        if self.kind != number::UNDO || !matches!(self.params.undone()?, number::DISPENSE | number::DISPENSE_PARTLY) {
            return Ok(None);
        }
        let (node, caller, history) = (self.submitter.node, self.call.caller, histories.read(pack)?);
        let view = node.view();
        let Some(target) = history.default_target(&view, caller)?.filter(|it| it.head.member == caller.member) else {
            return Ok(None);
        };
        let needs_reason = entry.amount.is_none()
            && controlled::needs_undo_reason(&LedgerIndex::new(&view), caller.member, &pack.product)?;
        let lacks_reason = needs_reason.then(|| invalid::parameter("reason").because("invalid.undo-route"));
        Ok(controlled::require_intact(node, caller.member, target.id).err().or(lacks_reason))
    }
}
