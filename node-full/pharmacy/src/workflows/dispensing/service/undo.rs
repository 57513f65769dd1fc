//! Reverses one dispensing, or a part of it, on the ledger and in the patient's record.
//!
//! An `Undo` event reverses a pack's newest dispensing in full, and exists in every rules version. Any other reversal
//! needs a `DispenseReturn` event, which requires rules version 3. On older chains such a request is rejected, because
//! an undo would change the pack's quantity by the wrong amount.
//!
//! After the undo period, or once the pack has left the stock, only a correction is possible: a pharmacist or quality
//! assurance undoes all of the dispensing, with a reason.

use super::{
    completed, counted, departed_pack, late_pack, repeats::mixed_return_warning, scanned_pack, sync, witnessed,
};
use crate::{
    domain::{
        action::ActionParams,
        pack_history::HistoryReader,
        stock::counted::service::{
            batch::Amount,
            dispensing::{Dispensing, Reversal},
        },
    },
    workflows::{
        dispensing::types::{DispensingRecord, UndoDispensingRequest},
        holds,
        packs::{
            service as packs,
            service::{ActionRequest, ActionResult, RequestItem},
        },
    },
};
use medproof_basics::{
    caller::{Caller, StaffRole},
    clock::day_of,
    code::Code,
    error::NodeError,
};
use medproof_core::{event::EventKind, hash::Digest, identity::PackId};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, CanonicalItem, ItemReference},
    node::{Node, SubmitStatus},
    pool::EventReceipt,
};
use medproof_platform::{
    api::problem::Problem,
    submit::{
        Submitter, actor,
        actor::RequestActor,
        call::{MemberRequest, event_with_receipt},
    },
};
use medproof_records::PatientRecordStore;
use medproof_rules::{
    Rule,
    body::{Act, Capacity, DispenseReturn, EventBody, SiteId, Undo, number},
    kind,
};
use std::num::NonZeroU16;
use tokio::task::block_in_place;

/// A request to put dose units from one dispensing back into the pack.
struct ReversalRequest {
    pack: PackId,
    dispensing: Digest,
    /// The number of dose units to put back, or `None` for all that have not been returned yet.
    amount: Option<NonZeroU16>,
    site: SiteId,
    /// Whether it may come after the undo period.
    is_correction: bool,
}

/// Reverses the dispensing that the request names, and updates its record.
pub async fn undo(
    submitter: Submitter<'_>,
    records: &PatientRecordStore,
    call: MemberRequest<'_>,
    site: SiteId,
    request: &UndoDispensingRequest,
) -> Result<DispensingRecord, Problem> {
    reverse(submitter, records, (call, site), request, false).await
}

/// Like [`undo`], for a request that may have a reason.
pub(super) async fn reverse(
    submitter: Submitter<'_>,
    records: &PatientRecordStore,
    (call, site): (MemberRequest<'_>, SiteId),
    request: &UndoDispensingRequest,
    has_reason: bool,
) -> Result<DispensingRecord, Problem> {
    let dispensing = witnessed::parse_id(&request.dispensing)?;
    witnessed::require_countersigner(
        submitter.node,
        call.caller.member,
        (&dispensing, &request.code),
        request.amount.is_none(),
    )?;
    let reversal = |found: &Dispensing, _| {
        Ok(match request.amount.map(|amount| u64::from(amount.get())) {
            None => Reversal::Mistake,
            Some(loose) if found.is_in_units => Reversal::Restock(Amount { packs: 0, loose }),
            Some(packs) => Reversal::Restock(Amount::packs(packs)),
        })
    };
    let named = (&dispensing, request.code.as_str(), request.location.as_deref());
    if let Some(done) =
        block_in_place(|| counted::reverse(submitter.node, records, (call, site), named, None, reversal))?
    {
        return Ok(done);
    }
    counted::refuse_location(request.location.as_deref())?;
    let pack = scanned_pack(&LedgerIndex::new(&submitter.node.view()), &request.code)?;
    let is_correction = has_reason && request.amount.is_none() && may_correct(call.caller);
    let reversal = ReversalRequest { pack, dispensing, amount: request.amount, site, is_correction };
    let call = actor::ensure_request_id(call)?;
    let member = call.caller.member;
    let has_departed = call.sent_before(submitter.node)?.is_none()
        && block_in_place(|| departed_pack::has_departed(submitter.node, member, &reversal.pack))?;
    let mut warning = None;
    if has_departed && is_correction {
        block_in_place(|| departed_pack::undo(submitter.node, &call, &reversal.pack, dispensing))?;
    } else {
        let receipt = reversal
            .send(submitter, call)
            .await
            .map_err(|problem| advise_correction(problem, has_departed, is_correction))?;
        warning = block_in_place(|| {
            packs::repeat_warning(submitter.node, &receipt)
                .or_else(|| mixed_return_warning(submitter.node, member, &reversal.pack, &dispensing))
        });
        block_in_place(|| sync::explain_surplus(submitter.node, member, &call.id, &reversal.pack))?;
        late_pack::restore_missing(submitter, member, &reversal.pack).await?;
        holds::quarantine_spoiled(submitter, call, vec![request.code.clone()]).await;
    }
    // Omit the record ID, because quality assurance staff can undo a dispensing but must not see the patient's record.
    let mut done = block_in_place(|| completed(submitter.node, records, &reversal.pack, &dispensing))?;
    done.warnings.extend(warning);
    Ok(DispensingRecord { record: None, record_type: None, ..done })
}

/// Undoes the last change to packs and units. If a pack has several dispensings, reverses the caller's most recent one.
///
/// Returns the event kind that was used (undo or return) and the result.
pub async fn undo_items<S: ActionParams<Error = Problem> + Copy>(
    submitter: Submitter<'_>,
    records: &PatientRecordStore,
    action_request: ActionRequest<'_, S>,
    items: Vec<RequestItem>,
) -> Result<(EventKind, ActionResult), Problem> {
    let (call, params) = (actor::ensure_request_id(action_request.call)?, action_request.params);
    let single = if let [item] = items.as_slice() { Some(item.clone()) } else { None };
    let codes: Vec<_> = items.iter().map(|item| item.code.clone()).collect();
    let mut done = packs::act(submitter, ActionRequest { call, ..action_request }, items).await?;
    let needs_return = done.left_out.iter().flatten().any(|problem| problem.known() == Some(Code::NodeUndoSingle));
    if let Some(item) = single.filter(|_| needs_return) {
        let reversal = block_in_place(|| ReversalRequest::by_default(submitter.node, &call, &item, params.site()?))?;
        done = match reversal.send(submitter, call).await {
            Ok(receipt) => ActionResult { acted: Some(SubmitStatus::Accepted(receipt)), left_out: vec![None] },
            Err(problem) if !problem.is_server_error() => ActionResult { acted: None, left_out: vec![Some(problem)] },
            Err(problem) => return Err(problem),
        };
    }
    let Some(SubmitStatus::Accepted(receipt)) = &done.acted else { return Ok((number::UNDO, done)) };
    for code in &codes {
        let Ok(pack) = scanned_pack(&LedgerIndex::new(&submitter.node.view()), code) else { continue };
        late_pack::restore_missing(submitter, call.caller.member, &pack).await?;
    }
    holds::quarantine_spoiled(submitter, call, codes).await;
    if let Err(error) = block_in_place(|| sync::apply(submitter.node, records, &[receipt.index])) {
        // Updating the records failed, but the undo is already on the ledger. Only log the error, because the
        // background task will retry the update.
        tracing::error!(code = error.code().as_str(), "patients' records were not updated after an undo");
    }
    Ok((event_with_receipt(submitter.node, receipt.index)?.0.head().kind, done))
}

/// Returns true if the caller's member could now reverse one of its dispensings from a pack.
pub(crate) fn has_reversible(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    pack: &PackId,
) -> Result<bool, Problem> {
    if submitter.outbox.waiting(&CanonicalItem::Pack(pack.clone()))?.is_some() {
        return Ok(false);
    }
    let view = submitter.node.view();
    let index = LedgerIndex::new(&view);
    let (history, site) = (HistoryReader::new(&index).read(pack)?, SiteId(submitter.node.config().member.site));
    let mut own = history.dispensings.iter().filter(|it| it.head.member == call.caller.member && it.site == Some(site));
    // If the newest dispensing cannot be reversed, an older one cannot either.
    let Some(newest) = own.rfind(|dispensing| dispensing.outstanding() > 0) else { return Ok(false) };
    let is_correction = may_correct(call.caller);
    if departed_pack::has_departed(submitter.node, call.caller.member, pack)? {
        return Ok(is_correction);
    }
    let reversal = ReversalRequest { pack: pack.clone(), dispensing: newest.id, amount: None, site, is_correction };
    packs::allowed::is_accepted(reversal.plan(submitter.node, call).and_then(|act| call.check(submitter.node, act)))
}

/// Returns the event kind to undo when the request does not specify one. For a single pack, this is the kind of the
/// dispensing that would be reversed.
pub fn default_kind(node: &Node, caller: &Caller, items: &[RequestItem]) -> EventKind {
    let [item] = items else { return number::DISPENSE };
    let view = node.view();
    let index = LedgerIndex::new(&view);
    // Ignore errors here, because the undo itself will report them.
    let history = scanned_pack(&index, &item.code).ok().and_then(|pack| HistoryReader::new(&index).read(&pack).ok());
    let target = history.as_ref().and_then(|history| history.default_target(&node.view(), caller).ok()?);
    target.map_or(number::DISPENSE, |target| target.head.kind)
}

impl ReversalRequest {
    fn by_default(node: &Node, call: &MemberRequest<'_>, item: &RequestItem, site: SiteId) -> Result<Self, Problem> {
        let view = node.view();
        let index = LedgerIndex::new(&view);
        let pack = scanned_pack(&index, &item.code)?;
        let history = HistoryReader::new(&index).read(&pack)?;
        let target = history.default_target(&node.view(), call.caller)?.ok_or(Problem::new(Rule::UndoNothing))?;
        Ok(Self { pack, dispensing: target.id, amount: item.amount, site, is_correction: false })
    }

    async fn send(&self, submitter: Submitter<'_>, call: MemberRequest<'_>) -> Result<EventReceipt, Problem> {
        if let Some((_, receipt)) = call.sent_before(submitter.node)? {
            return Ok(receipt);
        }
        let _held = submitter.outbox.hold(&[CanonicalItem::Pack(self.pack.clone())]).await?;
        let act = match block_in_place(|| self.plan(submitter.node, &call)) {
            Ok(act) => act,
            // This request may also have been sent before a restart. If that earlier attempt reached the ledger after
            // the check above, planning can fail. In that case, return the earlier attempt's receipt instead of the
            // error.
            Err(problem) => return call.sent_before(submitter.node)?.map(|(_, receipt)| receipt).ok_or(problem),
        };
        block_in_place(|| RequestActor::save(submitter.node.db(), &call, self.amount.is_some()))?;
        let capacity = act.items().map(|items| items.capacity);
        call.send(submitter, EventBody::new(call.id, act), capacity).await
    }

    /// Builds an undo or return event from the pack's history. If the history changes before the event is committed,
    /// the rules refuse the event.
    fn plan(&self, node: &Node, call: &MemberRequest<'_>) -> Result<Act, Problem> {
        let (view, ledger) = (node.view(), node.ledger());
        let index = LedgerIndex::new(&view);
        let history = HistoryReader::new(&index).read(&self.pack)?;
        let own = history.find(&self.dispensing).filter(|found| found.head.member == call.caller.member);
        let dispensing = own.ok_or(Problem::new(Code::NodeUndoUnknown))?;
        let outstanding = NonZeroU16::new(dispensing.outstanding()).ok_or(Problem::new(Rule::UndoNothing))?;
        let amount = self.amount.unwrap_or(outstanding);
        if amount > outstanding {
            return Err(Problem::new(Rule::QuantityOver));
        }
        let items = |capacity| {
            Ok::<_, NodeError>(items::resolve(&index, capacity, &[ItemReference::Pack(self.pack.clone())])?.items)
        };
        let version = ledger.rules_version(&view)?;
        let last_day = dispensing.head.day.0.saturating_add(ledger.parameters(&view)?.undo_days.into());
        let is_late = day_of(node.clock().now()).0 > last_day;
        let is_late_correction = is_late && self.is_correction && version >= 5;
        if !is_late_correction && history.is_undo_exact(dispensing, Some(amount)) {
            return Ok(Act::Undo(Undo {
                undone: dispensing.head.kind,
                site: self.site,
                items: items(Capacity::Shipper)?,
            }));
        }
        if kind::find(number::DISPENSE_RETURN).is_none_or(|kind| version < kind.rules_version) {
            return Err(Problem::new(Code::NodeUndoOldRules));
        }
        if dispensing.site != Some(self.site) {
            return Err(Problem::new(Rule::UndoPlace));
        }
        if is_late && !is_late_correction {
            return Err(Problem::new(Rule::UndoDays));
        }
        // The pack comes back with its old size, and converting it again adds the difference.
        let on_ledger = u16::try_from(i32::from(amount.get()) - dispensing.correction).ok().and_then(NonZeroU16::new);
        let amount = on_ledger.ok_or_else(|| Problem::new(Rule::QuantityShort))?;
        Ok(Act::DispenseReturn(DispenseReturn {
            site: self.site,
            dispensing: dispensing.head.id(),
            events: history.leaf.events,
            left: history.leaf.quantity_left,
            amount,
            items: items(Capacity::Holder)?,
        }))
    }
}

/// Tells how a refused undo can still be corrected.
fn advise_correction(problem: Problem, has_departed: bool, is_correction: bool) -> Problem {
    match problem.known() {
        Some(Code::Rule(_)) if has_departed => problem.because("invalid.undo-departed"),
        Some(Code::Rule(Rule::UndoDays)) if is_correction => problem.because("invalid.undo-late-rules"),
        Some(Code::Rule(Rule::UndoDays)) => problem.because("invalid.undo-late"),
        _ => problem,
    }
}

fn may_correct(caller: &Caller) -> bool {
    caller.staff.iter().any(|role| matches!(role, StaffRole::Pharmacist | StaffRole::Qa))
}
