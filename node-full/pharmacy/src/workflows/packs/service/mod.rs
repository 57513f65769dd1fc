//! Actions on packs and units. All valid items of a request go into one event, and the others are skipped with a
//! reason.

pub(crate) mod allowed;
mod controlled;
mod entry;
pub mod goods;
mod mismatch;
pub mod notes;
mod order;
mod packed;
mod refusals;
mod returned;
pub(crate) mod undoable;
pub(crate) mod units;
pub mod verdicts;

use crate::domain::{
    REPEAT_WINDOW_MS,
    action::{self, ActionParams},
    pack_history::HistoryReader,
    restrictions::{arrivals::ReturnInspection, quarantines},
    stock::{
        counted::service::destroyed_boxes::DestroyedBoxes, inventory::service::book::MOVEMENT_KINDS,
        notes::MovementNote,
    },
    trade::service::{
        orders::{movement::OrderCheck, suggest_for_shipped},
        returns,
    },
};
use crate::workflows::stocktakes::service::booking::follow_surpluses;
use entry::ParsedItem;
pub use entry::RequestItem;
use medproof_basics::{
    caller::{Caller, StaffRole},
    code::Code,
};
use medproof_core::{
    event::{Event, EventKind},
    hash::Digest,
    identity::MemberId,
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, CanonicalItem, ItemReference},
    node::{Node, SubmitStatus},
    pool::EventReceipt,
};
use medproof_platform::{
    api::{names::parameter, problem::Problem, warning::Warning},
    history, projection,
    submit::{Submitter, actor, actor::RequestActor, call::MemberRequest, outbox::ItemLockGuard},
};
use medproof_rules::body::{Act, Capacity, DispensedPortion, EventBody, EventItems, EventPackRef, number};
use std::time::Duration;
use tokio::task::block_in_place;

/// A requested action and its caller.
pub struct ActionRequest<'a, S> {
    /// The kind of event to send.
    pub kind: EventKind,
    /// The request.
    pub call: MemberRequest<'a>,
    /// The role in which the member acts on the items (`holder`, `issuer`, `regulator` or `shipper`), if the caller
    /// gave one.
    pub capacity: Option<&'a str>,
    /// The action's other parameters.
    pub params: S,
}

/// The result of an action.
pub struct ActionResult {
    /// The event, or `None` if all items were skipped.
    pub acted: Option<SubmitStatus>,
    /// For each item, the reason why it was skipped, if any.
    pub left_out: Vec<Option<Problem>>,
}

/// An action that is being applied to items.
struct PackAction<'a, S> {
    submitter: Submitter<'a>,
    kind: EventKind,
    call: MemberRequest<'a>,
    capacity: Capacity,
    params: S,
}

/// Applies the requested action to every eligible item.
pub async fn act<S: ActionParams<Error = Problem>>(
    submitter: Submitter<'_>,
    request: ActionRequest<'_, S>,
    items: Vec<RequestItem>,
) -> Result<ActionResult, Problem> {
    if items.is_empty() || items.len() > MAX_ITEMS {
        return Err(Problem::new(Code::ProofKeys).with("most", MAX_ITEMS));
    }
    let ActionRequest { kind, mut call, capacity: named, params } = request;
    if MOVEMENT_KINDS.contains(&kind) {
        call = actor::ensure_request_id(call)?;
        let is_return = kind == number::UNDO && items.iter().any(|item| item.amount.is_some());
        match params.papers()? {
            papers if papers.is_empty() => RequestActor::save_async(submitter.node.db(), &call, is_return).await?,
            papers => MovementNote::Document(papers).save(submitter.node.db(), &call).await?,
        }
    }
    let action = PackAction { submitter, kind, call, capacity: capacity(kind, call.caller, named)?, params };
    let mut entries = action.entries(items);
    if kind == number::QUARANTINE {
        action.keep_in_quarantine(&entries)?;
    }
    let acted = action.act(&mut entries).await?;
    if kind == number::DESTROY {
        block_in_place(|| projection::catch_up(submitter.node, &DestroyedBoxes(submitter.node)))?;
    }
    if kind == number::RECEIVE {
        ReturnInspection(submitter).resume().await;
    } else if !matches!(kind, number::DISPENSE | number::DISPENSE_PARTLY) {
        follow_surpluses(submitter.node, action.call.caller.member);
    }
    Ok(ActionResult { acted, left_out: entries.into_iter().map(ParsedItem::into_problem).collect() })
}

/// Warns if a receipt has packs that come from outside the network. The event is recorded, so a failed read is no error.
pub fn custody_warning(node: &Node, kind: EventKind, done: &ActionResult) -> Option<Warning> {
    let (number::RECEIVE, Some(SubmitStatus::Accepted(receipt))) = (kind, &done.acted) else { return None };
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let has_gap = |item: &CanonicalItem| {
        history::receipts_from_outside(&index, &item.path(&index.paths())).is_ok_and(|it| it.contains(&receipt.index))
    };
    items::affected_by(&history::act_at(&index, receipt.index).ok()?).iter().any(has_gap).then_some(Warning::CustodyGap)
}

/// Warns if an event writes off or puts back the same units of a pack as one just before. A failed read is no error.
pub fn repeat_warning(node: &Node, receipt: &EventReceipt) -> Option<Warning> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let act = history::act_at(&index, receipt.index).ok()?;
    if !matches!(act, Act::WriteOffPartly(_) | Act::DispenseReturn(_)) {
        return None;
    }
    let mut reader = HistoryReader::new(&index);
    let is_repeat = |item: &CanonicalItem| match item {
        CanonicalItem::Pack(pack) => reader.read(pack).is_ok_and(|it| it.is_repeat(receipt.index, REPEAT_WINDOW_MS)),
        CanonicalItem::Unit(_) => false,
    };
    items::affected_by(&act).iter().any(is_repeat).then_some(Warning::RepeatedEntry)
}

/// Warns if an order expects the goods of a shipment or a receipt whose request named none, or if a return misses its
/// order. A failed read is no error.
pub fn order_warning(node: &Node, member: MemberId, kind: EventKind, done: &ActionResult) -> Option<Warning> {
    let (number::SHIP | number::RECEIVE | number::RETURN, Some(SubmitStatus::Accepted(receipt))) = (kind, &done.acted)
    else {
        return None;
    };
    if kind == number::RETURN {
        return returns::skips_supplier(node, member, receipt.index).ok()?.then_some(Warning::ReturnedPastSupplier);
    }
    let act = history::act_at(&LedgerIndex::new(&node.view()), receipt.index).ok()?;
    let warning = if kind == number::SHIP { Warning::ShippedWithoutOrder } else { Warning::OpenOrder };
    (!suggest_for_shipped(node, member, items::affected_by(&act)).ok()?.is_empty()).then_some(warning)
}

/// Returns the reason why the action would refuse one pack, and raises its alert. Sends nothing.
pub(crate) fn refusal<S: ActionParams<Error = Problem>>(
    submitter: Submitter<'_>,
    ActionRequest { kind, call, capacity: named, params }: ActionRequest<'_, S>,
    item: RequestItem,
) -> Result<Option<Problem>, Problem> {
    let action = PackAction { submitter, kind, call, capacity: capacity(kind, call.caller, named)?, params };
    let mut entries = action.entries(vec![item]);
    for (place, problem) in action.rejected_items(&mut entries)? {
        action.refuse(entries.get_mut(place), problem)?;
    }
    action.raise_alerts(&entries)?;
    Ok(entries.pop().and_then(ParsedItem::into_problem))
}

impl<S: ActionParams<Error = Problem>> PackAction<'_, S> {
    fn entries(&self, items: Vec<RequestItem>) -> Vec<ParsedItem> {
        let view = self.submitter.node.view();
        let index = LedgerIndex::new(&view);
        items.into_iter().map(|item| ParsedItem::new(&index, item, self.kind)).collect()
    }

    async fn act(&self, entries: &mut [ParsedItem]) -> Result<Option<SubmitStatus>, Problem> {
        let (submitter, call) = (self.submitter, &self.call);
        if let Some((event, receipt)) = call.sent_before(submitter.node)? {
            self.mark_skipped(&event, entries)?;
            return Ok(Some(SubmitStatus::Accepted(receipt)));
        }
        if let Some(event) = submitter.outbox.find_by_request(call.caller.member, &call.id)? {
            self.mark_skipped(&event, entries)?;
            return Ok(Some(SubmitStatus::Waiting(event)));
        }
        if let Some(event) = submitter.sent.waiting(submitter.node, &call.id) {
            self.mark_skipped(&event, entries)?;
        }
        self.require_countersigner(entries)?;
        let problems: Vec<_> = entries.iter().map(|entry| entry.problem.clone()).collect();
        let sent = match self.compare_with_order(entries).await {
            Ok(order) => self.send_valid_items(entries, order.as_ref()).await,
            Err(problem) => Err(problem),
        };
        // If sending failed, look for this request on the ledger again. An attempt made before the node restarted may
        // have been committed in the meantime, and may be the reason why this attempt was refused.
        if !matches!(sent, Ok(Some(_)))
            && let Some((event, receipt)) = call.sent_before(submitter.node)?
        {
            entries.iter_mut().zip(problems).for_each(|(entry, problem)| entry.problem = problem);
            self.mark_skipped(&event, entries)?;
            return Ok(Some(SubmitStatus::Accepted(receipt)));
        }
        let acted = sent?;
        if entries.iter().any(|entry| entry.problem.is_some()) {
            block_in_place(|| self.raise_alerts(entries))?;
        }
        Ok(acted)
    }

    /// Keeps the scanned packs in quarantine after a recall notice. The ledger refuses a second quarantine, so it would
    /// not show the new reason.
    fn keep_in_quarantine(&self, entries: &[ParsedItem]) -> Result<(), Problem> {
        let items = entries.iter().filter_map(|entry| Some(entry.read.as_ref().ok()?.0.clone()));
        Ok(quarantines::keep_items_in_quarantine(self.submitter.node, self.call.caller.member, items)?)
    }

    /// Marks the items that are missing from `event` as skipped.
    fn mark_skipped(&self, event: &Event, entries: &mut [ParsedItem]) -> Result<(), Problem> {
        let body = EventBody::decode(event.head().kind, event.body()).map_err(|_| Problem::new(Code::NodeIndex))?;
        let (view, named) = (self.submitter.node.view(), in_body_order(&body));
        let index = LedgerIndex::new(&view);
        for entry in entries {
            let is_named = match &entry.read {
                Ok((ItemReference::Pack(pack), _)) => {
                    index.canonical_pack(pack)?.is_some_and(|pack| named.contains(&CanonicalItem::Pack(pack)))
                }
                Ok((ItemReference::Unit(sscc), _)) => {
                    named.iter().any(|name| matches!(name, CanonicalItem::Unit(unit) if unit.sscc == *sscc))
                }
                Err(_) => true,
            };
            if !is_named && entry.problem.is_none() {
                entry.problem = Some(Problem::new(Code::RequestItemLeftOut));
            }
        }
        Ok(())
    }

    /// Sends the items in one event. Drops each rejected item and retries, until the event is accepted or no items
    /// remain.
    ///
    /// After the first rejection, checks all items individually, because one retry per rejected item could take too
    /// long.
    async fn send_valid_items(
        &self,
        entries: &mut [ParsedItem],
        order_check: Option<&OrderCheck<'_>>,
    ) -> Result<Option<SubmitStatus>, Problem> {
        if let Some(queued) = self.unpack_items(entries).await? {
            return Ok(Some(queued));
        }
        for round in 0..MAX_ROUNDS {
            let (items, places) = self.resolve_items(entries)?;
            if items.is_empty() {
                return Ok(None);
            }
            let mut body = EventBody::new(self.call.id, self.build(items.clone(), entries, &places)?);
            order_check.map_or(Ok(()), |check| check.complete(&mut body))?;
            returned::state_hold(self.submitter.node, self.call.caller.member, &mut body.act)?;
            let order = in_body_order(&body);
            let sent = match self.lock_items(&order).await {
                // Another request may have changed the packs' quantity or history while this one waited for the lock.
                // If so, start over with the new state.
                Ok(Some(_)) if self.depends_on_quantity(entries) && self.resolve_items(entries)?.0 != items => continue,
                Ok(Some(held)) if uses_outbox(self.kind) => self.send_or_queue(&held, &body).await,
                Ok(_held) => {
                    self.call.send(self.submitter, body, Some(self.capacity)).await.map(SubmitStatus::Accepted)
                }
                Err(problem) => Err(problem),
            };
            let problem = match sent {
                Ok(acted) => return Ok(Some(acted)),
                Err(problem) => problem,
            };
            let named = problem.item().and_then(|item| order.get(item));
            let culprit = named.and_then(|name| places.iter().find(|(_, of)| of == name));
            let Some((place, _)) = culprit else { return Err(problem) };
            for other in block_in_place(|| self.in_refused_lot(&problem, &places))? {
                self.refuse(entries.get_mut(other), problem.clone())?;
            }
            self.refuse(entries.get_mut(*place), problem)?;
            if round == 0 {
                for (place, problem) in block_in_place(|| self.rejected_items(entries))? {
                    self.refuse(entries.get_mut(place), problem)?;
                }
            }
        }
        Err(Problem::new(Code::NodeBusy).retry_after_s(1))
    }

    /// Checks each item individually against the newest state, and returns the rejected ones with their indexes.
    fn rejected_items(&self, entries: &mut [ParsedItem]) -> Result<Vec<(usize, Problem)>, Problem> {
        let (items, places) = self.resolve_items(entries)?;
        let (mut packs, mut units) = (items.packs.into_iter(), items.units.into_iter());
        let mut bodies = Vec::with_capacity(places.len());
        for (_, canonical) in &places {
            let mut single_item = EventItems::new(self.capacity);
            match canonical {
                CanonicalItem::Pack(_) => single_item.packs.extend(packs.next()),
                CanonicalItem::Unit(_) => single_item.units.extend(units.next()),
            }
            bodies.push(EventBody::new(Digest::ZERO, self.build(single_item, entries, &places)?));
        }
        let role = self.call.role(self.submitter.node, self.kind, Some(self.capacity))?;
        let checked = self.submitter.node.check_each(self.call.caller.member, role, &bodies)?;
        let refused = places.into_iter().zip(checked).filter_map(|((place, _), checked)| Some((place, checked.err()?)));
        Ok(refused.map(|(place, error)| (place, Problem::from(error).of_kind(self.kind))).collect())
    }

    /// Records why an item is skipped.
    fn refuse(&self, entry: Option<&mut ParsedItem>, problem: Problem) -> Result<(), Problem> {
        let Some(entry) = entry else { return Err(problem) };
        let problem = if self.was_last_changed_by_caller(entry)? { problem.by_own_event(self.kind) } else { problem };
        entry.problem = Some(self.explain(entry, problem)?);
        Ok(())
    }

    /// Locks the items against concurrent requests. Returns `None` if this event kind needs no lock.
    async fn lock_items(&self, items: &[CanonicalItem]) -> Result<Option<ItemLockGuard<'_>>, Problem> {
        if !uses_outbox(self.kind) && self.kind != number::UNDO {
            return Ok(None);
        }
        self.submitter.outbox.hold(items).await.map(Some).map_err(|error| Problem::from(error).of_kind(self.kind))
    }

    fn depends_on_quantity(&self, entries: &[ParsedItem]) -> bool {
        self.kind == number::UNDO || entries.iter().any(|entry| entry.amount.is_some())
    }

    /// Sends the event through the outbox. Staff on a ward cannot wait until enough validators are reachable, so the
    /// event is queued if the ledger does not accept it quickly.
    async fn send_or_queue(&self, held: &ItemLockGuard<'_>, body: &EventBody) -> Result<SubmitStatus, Problem> {
        let to_problem = |error| Problem::from(error).of_kind(self.kind);
        let role = self.call.role(self.submitter.node, self.kind, Some(self.capacity))?;
        let acted = self.submitter.outbox.submit(held, (self.call.caller.member, role), body, COMMIT_TIMEOUT).await;
        acted.map_err(to_problem)
    }

    /// Returns true if the caller's member made the pack's last undoable change.
    fn was_last_changed_by_caller(&self, entry: &ParsedItem) -> Result<bool, Problem> {
        let view = self.submitter.node.view();
        let index = LedgerIndex::new(&view);
        let Ok((ItemReference::Pack(pack), _)) = &entry.read else { return Ok(false) };
        let Some(canonical) = index.canonical_pack(pack)? else { return Ok(false) };
        let last = index.undo(&index.paths().pack(&canonical))?;
        Ok(last.is_some_and(|(member, _)| member == self.call.caller.member))
    }

    /// Resolves the items that have not been rejected, and returns them with their indexes.
    fn resolve_items(&self, entries: &mut [ParsedItem]) -> Result<(EventItems, Vec<(usize, CanonicalItem)>), Problem> {
        let view = self.submitter.node.view();
        let index = LedgerIndex::new(&view);
        let open: Vec<(usize, ItemReference)> =
            entries.iter().enumerate().filter_map(|(place, entry)| entry.pending_subject(place)).collect();
        let subjects: Vec<ItemReference> = open.iter().map(|(_, subject)| subject.clone()).collect();
        let named = items::resolve(&index, self.capacity, &subjects)?;
        let mut places = Vec::new();
        for ((place, _), found) in open.iter().zip(named.found) {
            let Some(entry) = entries.get_mut(*place) else { continue };
            match found {
                Ok(canonical) => places.push((*place, canonical)),
                Err(error) => entry.problem = Some(Problem::from(error).of_kind(self.kind)),
            }
        }
        let mismatched = self.mismatches(&index, entries, &places)?;
        if mismatched.is_empty() {
            return Ok((named.items, places));
        }
        for (place, problem) in mismatched {
            if let Some(entry) = entries.get_mut(place) {
                entry.problem = Some(problem);
            }
        }
        self.resolve_items(entries)
    }

    fn build(
        &self,
        items: EventItems,
        entries: &[ParsedItem],
        places: &[(usize, CanonicalItem)],
    ) -> Result<Act, Problem> {
        action::act(self.kind, items, &self.params, |items| portions(items, entries, places))
    }
}

fn portions(
    items: EventItems,
    entries: &[ParsedItem],
    places: &[(usize, CanonicalItem)],
) -> Result<Vec<DispensedPortion>, Problem> {
    let portion = |item: EventPackRef| {
        let place = places.iter().find(|(_, name)| matches!(name, CanonicalItem::Pack(pack) if *pack == item.pack));
        let amount = place.and_then(|(place, _)| entries.get(*place)).and_then(|entry| entry.amount);
        let (Some(amount), Some(salt)) = (amount, item.salt) else { return Err(parameter("amount")) };
        Ok(DispensedPortion { pack: item.pack, salt, amount })
    };
    items.packs.into_iter().map(portion).collect()
}

/// Returns the items in the order in which they appear in the encoded body. The rules identify an item by its index in
/// this order.
fn in_body_order(body: &EventBody) -> Vec<CanonicalItem> {
    EventBody::decode(body.kind(), &body.to_bytes()).map_or_else(|_| Vec::new(), |read| items::affected_by(&read.act))
}

/// Returns the role in which the member acts on the items, such as holder or shipper. If `named` is `None`, the default
/// depends on the event kind and on whether the caller is a regulator.
fn capacity(kind: EventKind, caller: &Caller, named: Option<&str>) -> Result<Capacity, Problem> {
    let is_regulator = caller.staff.contains(&StaffRole::Regulator);
    match named {
        Some("holder") => return Ok(Capacity::Holder),
        Some("issuer") => return Ok(Capacity::Issuer),
        Some("regulator") if is_regulator => return Ok(Capacity::Regulator),
        Some("regulator") => return Err(Problem::new(Code::AccessStaffRole)),
        Some("shipper") => return Ok(Capacity::Shipper),
        Some(_) => return Err(parameter("capacity")),
        None => {}
    }
    Ok(match kind {
        number::SHIP_CANCEL | number::UNDO => Capacity::Shipper,
        number::LOCK | number::UNLOCK | number::RELEASE | number::SAMPLE | number::DESTROY | number::STOLEN
            if is_regulator =>
        {
            Capacity::Regulator
        }
        _ => Capacity::Holder,
    })
}

/// Returns true for the event kinds that are queued when the validators have no quorum: dispensing, quarantine and
/// lock.
const fn uses_outbox(kind: EventKind) -> bool {
    matches!(kind, number::DISPENSE | number::DISPENSE_PARTLY | number::QUARANTINE | number::LOCK)
}

/// Time to wait for the ledger before queuing the event.
const COMMIT_TIMEOUT: Duration = Duration::from_secs(3);

/// Maximum items per request.
const MAX_ITEMS: usize = 10_000;

/// Maximum send attempts before the caller is asked to retry.
const MAX_ROUNDS: usize = 200;
