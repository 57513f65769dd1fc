//! Explanations of, and alerts about, the items that an action refused.

use super::{PackAction, entry::ParsedItem};
use crate::domain::{
    action::ActionParams,
    restrictions::{handed_over, types::HoldReason},
    stock::counted::service::returned_boxes,
    suspects::{
        service as suspects,
        service::{Incident, Inspector, Sighting},
    },
};
use medproof_basics::{code::Code, error::Result};
use medproof_core::leaf::{Leaf, State};
use medproof_ledger::{
    index::LedgerIndex,
    items::{CanonicalItem, ItemReference},
};
use medproof_platform::api::{names::product_text, problem::Problem};
use medproof_rules::{Rule, body::number};

impl<S: ActionParams<Error = Problem>> PackAction<'_, S> {
    /// Rewords a refusal whose general message would mislead.
    pub(super) fn explain(&self, entry: &ParsedItem, problem: Problem) -> Result<Problem> {
        Ok(match problem.known() {
            Some(Code::Rule(Rule::State(State::InTransit, _)))
                if matches!(self.kind, number::SHIP | number::SHIP_OUTSIDE) =>
            {
                problem.advise("advice.shipped-before")
            }
            Some(Code::Rule(Rule::State(State::Dispensed, _))) if self.has_counted_units(entry)? => {
                problem.advise("advice.box-counted")
            }
            Some(Code::Rule(Rule::UnitTooDeep)) if self.kind == number::SHIP_OUTSIDE => {
                problem.because("invalid.pallet-outside").advise("advice.pallet-outside")
            }
            Some(Code::Rule(Rule::State(State::Exported, _))) if self.is_returned_outside(entry)? => {
                // A repeated return is a slip, but any other use of the pack still deserves its alert.
                let alert = problem.member("emvs_alert").filter(|_| self.kind != number::RETURN_OUTSIDE);
                let returned = Problem::new(Code::RequestReturnedOutside);
                alert.into_iter().fold(returned, |problem, alert| problem.extra("emvs_alert", alert))
            }
            _ => problem,
        })
    }

    /// Names a due write-off as the cause of a hold. It also prevents a release, which would show the pack as usable.
    pub(super) fn write_off_refusal(
        &self,
        index: &LedgerIndex<'_>,
        item: &CanonicalItem,
        problem: Option<Problem>,
    ) -> Result<Option<Problem>> {
        let is_held =
            problem.as_ref().map_or(self.kind == number::RELEASE, |it| it.known() == Some(Code::NodeStockHeld));
        if let (true, CanonicalItem::Pack(pack)) = (is_held, item)
            && handed_over::needs_write_off(index, self.call.caller.member, pack)?
        {
            return Ok(Some(
                Problem::new(Code::NodeStockHeld).because("invalid.write-off-due").advise("advice.write-off-due"),
            ));
        }
        Ok(problem)
    }

    /// Returns the places of the items with packs of the lot that a contract refused. The contract judged them together,
    /// so leaving them out one by one would let some of them pass.
    pub(super) fn in_refused_lot(&self, problem: &Problem, places: &[(usize, CanonicalItem)]) -> Result<Vec<usize>> {
        let is_of_contract = problem.known() == Some(Code::Rule(Rule::ContractRefused));
        let Some((product, lot)) = problem.value("product").zip(problem.value("lot")).filter(|_| is_of_contract) else {
            return Ok(Vec::new());
        };
        let view = self.submitter.node.view();
        let (index, mut refused) = (LedgerIndex::new(&view), Vec::new());
        for (place, item) in places {
            let lots = match item {
                CanonicalItem::Unit(unit) => index.contents(*unit)?,
                CanonicalItem::Pack(pack) => {
                    let lot = index.item(&index.paths().pack(pack))?.and_then(|row| row.lot);
                    lot.map(|lot| (pack.product.clone(), lot, 1)).into_iter().collect()
                }
            };
            if lots.iter().any(|(code, number, _)| number.as_str() == lot && product_text(code) == product) {
                refused.push(*place);
            }
        }
        Ok(refused)
    }

    /// Returns true if the entry names a box whose contents the member has as counted stock.
    fn has_counted_units(&self, entry: &ParsedItem) -> Result<bool> {
        let view = self.submitter.node.view();
        let index = LedgerIndex::new(&view);
        let Ok((ItemReference::Pack(pack), _)) = &entry.read else { return Ok(false) };
        let Some(pack) = index.canonical_pack(pack)? else { return Ok(false) };
        returned_boxes::has_units(&index, self.call.caller.member, &pack)
    }

    /// Returns true if the pack went back to an outside supplier. The ledger shows it as exported, but unlike a real
    /// export it has no prior state.
    fn is_returned_outside(&self, entry: &ParsedItem) -> Result<bool> {
        let view = self.submitter.node.view();
        let index = LedgerIndex::new(&view);
        let Ok((ItemReference::Pack(pack), _)) = &entry.read else { return Ok(false) };
        let Some(pack) = index.canonical_pack(pack)? else { return Ok(false) };
        let leaf = index.leaf(&index.paths().pack(&pack))?;
        Ok(matches!(leaf, Some(Leaf::Pack(leaf)) if leaf.state == State::Exported.into() && leaf.prior.is_none()))
    }

    /// Raises an alert for each suspect pack, and for each other refusal that would raise one in the European system
    /// (EMVS).
    pub(super) fn raise_alerts(&self, entries: &[ParsedItem]) -> Result {
        let view = self.submitter.node.view();
        let inspector = suspects::inspector(self.submitter.node, LedgerIndex::new(&view), self.call.caller);
        let mut incidents = Vec::new();
        for entry in entries {
            incidents.extend(self.incident(&inspector, entry)?);
        }
        suspects::raise(self.submitter.node.db(), inspector.member, inspector.now, incidents).map(drop)
    }

    fn incident(&self, inspector: &Inspector<'_>, entry: &ParsedItem) -> Result<Option<Incident>> {
        let (Some(problem), Ok((item, reading))) = (&entry.problem, &entry.read) else { return Ok(None) };
        // A recall letter quarantines its packs before staff collect them, so that is no repeated action.
        let is_collecting =
            matches!(self.params.reason(Some), Ok(Some(it)) if it == HoldReason::Recall.to_ledger() as u8);
        if is_collecting && problem.known() == Some(Rule::HoldAlready.into()) {
            return Ok(None);
        }
        if let ItemReference::Pack(pack) = item {
            let sighting = Sighting::scanned(&inspector.index, pack, reading)?;
            if inspector.is_unrecorded(&sighting)? {
                return Ok(None);
            }
            let is_use =
                matches!(self.kind, number::RECEIVE | number::WARD_ISSUE | number::DISPENSE | number::DISPENSE_PARTLY);
            if is_use && let Some(finding) = inspector.inspect_use(&sighting, self.kind)? {
                return Ok(Some(Incident::suspect(finding, Some(self.kind))));
            }
        }
        Ok(problem.member("emvs_alert").map(|alert| Incident::refusal(item, self.kind, problem.code(), alert)))
    }
}
