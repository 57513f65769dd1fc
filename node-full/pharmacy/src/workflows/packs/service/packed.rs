//! Takes a request's items out of their cases and pallets before an action that needs them loose.

use super::{COMMIT_TIMEOUT, PackAction, entry::ParsedItem, uses_outbox};
use crate::domain::action::ActionParams;
use medproof_basics::code::Code;
use medproof_core::event::EventKind;
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, CanonicalItem, ItemReference},
    node::SubmitStatus,
};
use medproof_platform::{
    api::problem::Problem,
    submit::{
        call::{RETRY_S, commit_timeout},
        outbox::refusal,
        unpacking,
    },
};
use medproof_rules::body::{Capacity, EventBody, number};
use std::collections::HashSet;
use tokio::task::block_in_place;

/// An item with its position in the request.
type PlacedItem = (usize, CanonicalItem);

impl<S: ActionParams<Error = Problem>> PackAction<'_, S> {
    /// Unpacks the items on which the action would then succeed, and marks the other packed items as refused.
    ///
    /// Returns a status only for a dispensing that was queued, because there is no quorum to unpack its packs.
    pub(super) async fn unpack_items(&self, entries: &mut [ParsedItem]) -> Result<Option<SubmitStatus>, Problem> {
        if self.capacity != Capacity::Holder || acts_in_place(self.kind) || !self.has_packed_item(entries)? {
            return Ok(None);
        }
        for _ in 0..MAX_ATTEMPTS {
            if !block_in_place(|| self.refuse_before_unpacking(entries))? {
                return Ok(None);
            }
            let (items, places) = self.resolve_items(entries)?;
            let all: Vec<_> = places.iter().map(|(_, item)| item.clone()).collect();
            // Locking fails if another request has just queued an event for one of the items. The next attempt skips it.
            let Ok(held) = self.lock_items(&all).await else { continue };
            let packed: Vec<_> = self.packed(&places)?.into_iter().map(|(_, item)| item).collect();
            let sender =
                (self.call.caller.member, self.call.role(self.submitter.node, self.kind, Some(self.capacity))?);
            let timeout = if uses_outbox(self.kind) { COMMIT_TIMEOUT } else { commit_timeout(self.submitter.node) };
            match (self.submitter.outbox.unpack(sender, &packed, timeout).await, &held) {
                (Ok(()), _) => return Ok(None),
                (Err(error), Some(held)) if unpacking::is_delay(&error) => {
                    let body = EventBody::new(self.call.id, self.build(items, entries, &places)?);
                    let queued = block_in_place(|| self.submitter.outbox.defer(held, sender, &body))?;
                    return Ok(Some(SubmitStatus::Waiting(queued)));
                }
                (Err(error), _) if unpacking::is_delay(&error) => {
                    return Err(Problem::from(error).retry_after_s(RETRY_S));
                }
                // A unit has changed since the dry run. The next attempt finds the items that this affects.
                (Err(error), _) if error.is_rule_refusal() => {}
                (Err(error), _) => return Err(error.into()),
            }
        }
        Err(Problem::new(Code::NodeBusy).retry_after_s(1))
    }

    /// Returns true if any item may be inside a unit. This is much cheaper than resolving the items.
    fn has_packed_item(&self, entries: &[ParsedItem]) -> Result<bool, Problem> {
        let view = self.submitter.node.view();
        let index = LedgerIndex::new(&view);
        for (subject, _) in entries.iter().filter_map(|entry| entry.read.as_ref().ok()) {
            let item = match subject {
                ItemReference::Pack(pack) => index.canonical_pack(pack)?.map(CanonicalItem::Pack),
                ItemReference::Unit(sscc) => index.unit(*sscc)?.map(CanonicalItem::Unit),
            };
            if let Some(item) = item
                && index.packed_in(&item.path(&index.paths()))?.is_some()
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Marks the items that would be refused. Returns true if any of the others must be unpacked.
    fn refuse_before_unpacking(&self, entries: &mut [ParsedItem]) -> Result<bool, Problem> {
        let (_, places) = self.resolve_items(entries)?;
        let packed = self.packed(&places)?;
        if packed.is_empty() {
            return Ok(false);
        }
        // Include the loose items, because one refused item would make the ledger refuse a whole queued dispensing.
        let is_accepted = self.rehearse(entries, &places, &packed).is_ok();
        let packed_places: HashSet<usize> = packed.iter().map(|(place, _)| *place).collect();
        let mut is_needed = false;
        for placed in &places {
            let (one, is_packed) = (std::slice::from_ref(placed), packed_places.contains(&placed.0));
            let outcome = match self.submitter.outbox.waiting(&placed.1)? {
                // A hold that is queued for the case would not reach a pack that left it.
                Some(kind) if is_packed => Err(refusal(kind).into()),
                _ if is_accepted => Ok(()),
                _ => self.rehearse(entries, one, if is_packed { one } else { &[] }),
            };
            match outcome {
                Ok(()) => is_needed |= is_packed,
                Err(problem) if is_about_item(&problem) => {
                    self.refuse(entries.get_mut(placed.0), problem.of_kind(self.kind))?;
                }
                Err(problem) => return Err(problem),
            }
        }
        Ok(is_needed)
    }

    /// Dry-runs the action on `places` after unpacking `packed`.
    pub(super) fn rehearse(
        &self,
        entries: &[ParsedItem],
        places: &[PlacedItem],
        packed: &[PlacedItem],
    ) -> Result<(), Problem> {
        let sender = (self.call.caller.member, self.call.role(self.submitter.node, self.kind, Some(self.capacity))?);
        let packed: Vec<_> = packed.iter().map(|(_, item)| item.clone()).collect();
        let subjects: Vec<_> = places.iter().map(|(_, item)| ItemReference::from(item.clone())).collect();
        unpacking::rehearse(self.submitter.node, sender, &packed, |index| {
            self.build(items::resolve(index, self.capacity, &subjects)?.items, entries, places)
        })
    }

    /// Returns the items that are inside a unit. An item whose unit is in the same request stays inside it.
    pub(super) fn packed(&self, places: &[PlacedItem]) -> Result<Vec<PlacedItem>, Problem> {
        let view = self.submitter.node.view();
        let index = LedgerIndex::new(&view);
        let units = places.iter().filter(|(_, item)| matches!(item, CanonicalItem::Unit(_)));
        let requested: HashSet<_> = units.map(|(_, unit)| unit.path(&index.paths())).collect();
        let mut packed = Vec::new();
        for placed in places {
            let around = unpacking::enclosing(&index, &placed.1)?;
            if !around.is_empty() && !around.iter().any(|unit| requested.contains(&unit.path)) {
                packed.push(placed.clone());
            }
        }
        Ok(packed)
    }
}

const fn is_about_item(problem: &Problem) -> bool {
    matches!(
        problem.known(),
        Some(Code::Rule(_) | Code::RequestScanCase | Code::NodeOutboxWaiting | Code::NodeOutboxAside)
    )
}

/// Returns true for the kinds that never take an item out of its unit.
pub(super) const fn acts_in_place(kind: EventKind) -> bool {
    matches!(
        kind,
        number::LOCK
            | number::UNLOCK
            | number::QUARANTINE
            | number::RELEASE
            | number::STOLEN
            | number::TAKE_BACK
            | number::UNDO
    )
}

const MAX_ATTEMPTS: usize = 5;
