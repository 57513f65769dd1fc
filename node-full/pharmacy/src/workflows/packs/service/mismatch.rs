//! Checks on a request's items that the node runs before the ledger rules. They cannot be part of the rules, because
//! they need data from the request, the outbox or the recall notices.

use super::{PackAction, entry::ParsedItem, uses_outbox};
use crate::domain::{
    action::ActionParams, pack_history::HistoryReader, restrictions::blocking::EventCheck,
    scanned::printed_data_mismatch, stock::counted::service::totals, trade::service::returns,
};
use medproof_basics::code::Code;
use medproof_core::event::EventKind;
use medproof_ledger::{index::LedgerIndex, items::CanonicalItem};
use medproof_platform::{api::problem::Problem, submit::outbox::refusal};
use medproof_rules::{Rule, body::number};

impl<S: ActionParams<Error = Problem>> PackAction<'_, S> {
    /// Returns the items that fail a check, each with its position in the request.
    pub(super) fn mismatches(
        &self,
        index: &LedgerIndex<'_>,
        entries: &[ParsedItem],
        resolved: &[(usize, CanonicalItem)],
    ) -> Result<Vec<(usize, Problem)>, Problem> {
        let (mut histories, mut found) = (HistoryReader::new(index), Vec::new());
        let mut check = EventCheck::new(self.submitter.node, *index, self.call.caller.member, self.kind);
        for (position, item) in resolved {
            let Some(entry) = entries.get(*position) else { continue };
            let code = self.mismatch(index, (&mut histories, &mut check), item, entry)?;
            let may_proceed = matches!(code, None | Some(Code::NodeUndoSingle));
            let problem = if may_proceed { self.undo_refusal(&mut histories, item, entry)? } else { None };
            let problem = problem.or_else(|| code.map(|code| Problem::new(code).of_kind(self.kind)));
            let problem = self.write_off_refusal(index, item, problem)?;
            found.extend(problem.map(|problem| (*position, problem)));
        }
        found.extend(returns::refusals(
            self.submitter.node,
            self.call.caller.member,
            self.kind,
            &self.params,
            resolved,
        )?);
        Ok(found)
    }

    fn mismatch(
        &self,
        index: &LedgerIndex<'_>,
        (histories, check): (&mut HistoryReader<'_>, &mut EventCheck<'_>),
        item: &CanonicalItem,
        entry: &ParsedItem,
    ) -> Result<Option<Code>, Problem> {
        let kind = self.kind;
        if (leaves_supply_chain(kind) || uses_outbox(kind) || kind == number::UNDO)
            && let Some(waiting) = self.submitter.outbox.waiting(item)?
        {
            return Ok(Some(refusal(waiting).code()));
        }
        if let Some(restriction) = check.restriction(item)? {
            return Ok(Some(restriction.code()));
        }
        let CanonicalItem::Pack(pack) = item else { return Ok(entry.amount.map(|_| Code::RequestAmount)) };
        // The ledger has such a box as dispensed, and would let it be destroyed.
        if kind == number::DESTROY && totals::is_box_sent_back(index, self.call.caller.member, pack)? {
            return Ok(Some(Code::RequestReturnedOutside));
        }
        // Compare the printed lot and expiry date when the pack leaves the supply chain.
        if leaves_supply_chain(kind)
            && let Ok((_, reading)) = &entry.read
            && let Some(rule) = printed_data_mismatch(index, reading)?
        {
            return Ok(Some(rule.into()));
        }
        // The ledger's date of a recorded batch may be later than the printed one.
        let printed = entry
            .read
            .as_ref()
            .ok()
            .and_then(|(_, reading)| reading.expiry)
            .filter(|_| leaves_supply_chain(kind) && kind != number::SAMPLE);
        if printed.is_some_and(|day| {
            day < self.submitter.node.earliest_valid_expiry()
                && Some(day) != index.lot_of(pack).ok().flatten().map(|leaf| leaf.expiry)
        }) {
            return Ok(Some(Rule::Expired.into()));
        }
        let undone = if kind == number::UNDO { Some(self.params.undone()?) } else { None };
        if let Some(undone @ (number::DISPENSE | number::DISPENSE_PARTLY)) = undone {
            let history = histories.read(pack)?;
            return Ok(history.undo_refusal(&self.submitter.node.view(), self.call.caller, undone, entry.amount)?);
        }
        let Some(amount) = entry.amount.filter(|_| kind != number::DISPENSE_PARTLY) else { return Ok(None) };
        // Skip the amount check if the request dispenses an empty pack. The ledger rules then refuse it as "already
        // dispensed", which raises an alert; the amount error below would not raise one.
        let left = index.quantity_left(pack)?.filter(|left| *left > 0 || kind != number::DISPENSE);
        Ok(left.is_some_and(|left| left != amount.get()).then_some(Code::RequestAmount))
    }
}

/// Returns true for the kinds that take a pack out of the supply chain.
const fn leaves_supply_chain(kind: EventKind) -> bool {
    matches!(kind, number::DISPENSE | number::DISPENSE_PARTLY | number::SAMPLE | number::EXPORT)
}
