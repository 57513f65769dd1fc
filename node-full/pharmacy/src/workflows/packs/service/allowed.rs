//! Finds out whether an action on an item would succeed, by running the same checks as a real request and sending nothing.

use super::{PackAction, RequestItem, capacity, packed::acts_in_place};
use crate::domain::action::ActionParams;
use medproof_basics::code::Code;
use medproof_core::{event::EventKind, identity::MemberId};
use medproof_platform::{
    api::{names::parameter, problem::Problem},
    submit::{Submitter, call::MemberRequest},
};
use medproof_rules::{
    body::{Capacity, CountryCode, SiteId, TradeId, number},
    kind,
};
use std::num::NonZeroU16;

/// An action to try.
#[derive(Clone, Copy)]
pub(crate) struct Trial {
    pub(crate) kind: EventKind,
    /// The kind that an undo reverses.
    pub(crate) undone: Option<EventKind>,
}

/// Parameters that the rules accept for any item.
struct TrialParams {
    site: SiteId,
    member: MemberId,
    undone: Option<EventKind>,
}

/// Returns the name of the first capacity, such as `holder`, in which the caller could take the action on a scanned item.
pub(crate) fn capacity_for(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    Trial { kind, undone }: Trial,
    code: &str,
) -> Result<Option<&'static str>, Problem> {
    let capacities = kind::find(kind).map(|kind| kind.capacities).unwrap_or_default();
    for name in ["holder", "shipper", "issuer", "regulator"] {
        let Some(capacity) = capacity(kind, call.caller, Some(name)).ok().filter(|it| capacities.contains(it)) else {
            continue;
        };
        let params =
            TrialParams { site: SiteId(submitter.node.config().member.site), member: call.caller.member, undone };
        if is_accepted(PackAction { submitter, kind, call, capacity, params }.dry_run(code))? {
            return Ok(Some(name));
        }
    }
    Ok(None)
}

/// Interprets the outcome of a dry run. Only a failure to read the node's data is an error.
pub(crate) fn is_accepted(outcome: Result<(), Problem>) -> Result<bool, Problem> {
    match outcome {
        Err(problem) if matches!(problem.known(), Some(Code::NodeStore | Code::NodeIndex | Code::NodeState)) => {
            Err(problem)
        }
        outcome => Ok(outcome.is_ok()),
    }
}

impl PackAction<'_, TrialParams> {
    fn dry_run(&self, code: &str) -> Result<(), Problem> {
        self.call.role(self.submitter.node, self.kind, Some(self.capacity))?;
        let amount = (self.kind == number::DISPENSE_PARTLY).then_some(NonZeroU16::MIN);
        let mut entries = self.entries(vec![RequestItem { code: code.to_owned(), amount }]);
        let (_, places) = self.resolve_items(&mut entries)?;
        if places.is_empty() {
            return Err(entries.pop().and_then(super::ParsedItem::into_problem).unwrap_or_else(|| parameter("code")));
        }
        let is_unpacked = self.capacity == Capacity::Holder && !acts_in_place(self.kind);
        let packed = if is_unpacked { self.packed(&places)? } else { Vec::new() };
        self.rehearse(&entries, &places, &packed)
    }
}

impl ActionParams for TrialParams {
    type Error = Problem;

    fn site(&self) -> Result<SiteId, Problem> {
        Ok(self.site)
    }

    /// Returns the caller's own member, which is a valid consignee whenever it may ship.
    fn consignee(&self) -> Result<MemberId, Problem> {
        Ok(self.member)
    }

    fn trade(&self) -> Result<Option<TradeId>, Problem> {
        Ok(None)
    }

    fn reason<T>(&self, _: fn(u8) -> Option<T>) -> Result<Option<T>, Problem> {
        Ok(None)
    }

    fn units(&self) -> Result<NonZeroU16, Problem> {
        Ok(NonZeroU16::MIN)
    }

    fn country(&self) -> Result<CountryCode, Problem> {
        CountryCode::new(*b"CN").map_err(|_| parameter("country"))
    }

    fn undone(&self) -> Result<EventKind, Problem> {
        self.undone.ok_or_else(|| parameter("kind"))
    }

    fn allowance_minutes(&self) -> Result<u16, Problem> {
        Ok(0)
    }
}
