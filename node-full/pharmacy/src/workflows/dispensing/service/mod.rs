//! Dispensing to a patient: one operation that both submits the ledger event and writes the patient's record.
//!
//! ```text
//! store the link to the patient ─► sign and send the event ─► write the record ─► respond
//!                                            └─ after a crash: [`sync`] finds the event in the log and writes the record
//! ```
//!
//! The ledger is authoritative: the stored link between a dispensing and a patient has no effect unless the event
//! reaches the ledger or the outbox.

pub mod counted;
pub mod sync;
mod undo;

use crate::{
    domain::{action::ActionParams, pack_history as history, pack_history::HistoryReader, scanned},
    workflows::{
        dispensing::types::{DispenseRequest, DispensingList, DispensingRecord},
        packs::{
            service as packs,
            service::{ActionRequest, ActionResult, RequestItem},
        },
    },
};
use medproof_basics::{caller::Caller, code::Code, keyring::to_hex};
use medproof_core::{
    event::{Event, EventKind},
    hash::Digest,
    identity::PackId,
};
use medproof_ledger::{
    index::LedgerIndex,
    items::ItemReference,
    node::{Node, SubmitStatus},
};
use medproof_platform::{
    api::problem::Problem,
    permission,
    submit::{Submitter, actor, actor::RequestActor, call::MemberRequest},
};
use medproof_records::{AccessContext, DispensingKey, PatientRecordStore, ResourceId};
use medproof_rules::body::number;
use std::num::NonZeroU16;
use tokio::task::block_in_place;
pub(crate) use undo::has_reversible;
pub use undo::{default_kind, undo, undo_items};

/// Dispenses from a pack and writes the patient's record. A retry with the same idempotency key does not repeat either
/// step.
pub async fn dispense<S: ActionParams<Error = Problem> + Copy>(
    submitter: Submitter<'_>,
    records: &PatientRecordStore,
    call: MemberRequest<'_>,
    params: S,
    request: &DispenseRequest,
) -> Result<DispensingRecord, Problem> {
    let call = actor::ensure_request_id(call)?;
    let patient: ResourceId = request
        .patient
        .parse()
        .map_err(|_| Problem::new(Code::RecordPatient).because("invalid.patient-id").advise("advice.find-patient"))?;
    let site = params.site()?;
    if let Some(done) = block_in_place(|| counted::dispense(submitter.node, records, &call, site, patient, request))? {
        return Ok(done);
    }
    let pack = block_in_place(|| {
        let view = submitter.node.view();
        let index = LedgerIndex::new(&view);
        let pack = scanned_pack(&index, &request.code)?;
        let key = DispensingKey::new(call.caller.member, &call.id, &index.paths().pack(&pack));
        records.link(AccessContext { caller: call.caller, now: submitter.node.clock().now() }, &key, patient)?;
        Ok::<_, Problem>(pack)
    })?;
    let acted = send(submitter, call, params, &pack, request).await?;
    block_in_place(|| match acted {
        SubmitStatus::Accepted(_) => completed(submitter.node, records, &pack, &call.id),
        SubmitStatus::Waiting(event) => pending(submitter.node, records, &pack, &call.id, &event, request.amount),
    })
}

/// Lists the dispensings that the caller's member made from a pack.
pub fn list(node: &Node, records: &PatientRecordStore, caller: &Caller, code: &str) -> Result<DispensingList, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let pack = scanned_pack(&index, code)?;
    let history = HistoryReader::new(&index).read(&pack)?;
    let roles = node.roles(caller.member)?;
    let may_read = permission::READ_RECORDS.check(caller, &roles).is_ok();
    let context = AccessContext { caller, now: node.clock().now() };
    let mut dispensings = Vec::new();
    for dispensing in history.dispensings.iter().rev().filter(|dispensing| dispensing.head.member == caller.member) {
        let key = DispensingKey::new(caller.member, &dispensing.id, &index.paths().pack(&pack));
        let is_shown = may_read && records.is_linked(&key)?;
        let record = if is_shown { records.linked_record(context, &key)? } else { None };
        dispensings.push(response(node, records, dispensing, record)?);
    }
    Ok(DispensingList { left: history.leaf.quantity_left, dispensings, next: None })
}

/// Submits the dispensing event. The event kind depends on whether the pack is emptied, so this function retries if
/// another request has changed the pack's quantity in the meantime.
async fn send<S: ActionParams<Error = Problem> + Copy>(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    params: S,
    pack: &PackId,
    request: &DispenseRequest,
) -> Result<SubmitStatus, Problem> {
    let mut kind = kind_for(submitter.node, pack, request.amount)?;
    for _ in 0..MAX_ATTEMPTS {
        let item = RequestItem { code: request.code.clone(), amount: request.amount };
        let action_request = ActionRequest { kind, call, capacity: None, params };
        let ActionResult { acted, left_out } = packs::act(submitter, action_request, vec![item]).await?;
        let Some(problem) = left_out.into_iter().flatten().next() else {
            return acted.ok_or_else(|| Problem::new(Code::NodeIndex));
        };
        let tried = std::mem::replace(&mut kind, kind_for(submitter.node, pack, request.amount)?);
        if tried == kind && problem.known() != Some(Code::RequestAmount) {
            return Err(problem);
        }
    }
    Err(Problem::new(Code::NodeBusy).retry_after_s(1))
}

fn kind_for(node: &Node, pack: &PackId, amount: Option<NonZeroU16>) -> Result<EventKind, Problem> {
    let left = LedgerIndex::new(&node.view()).quantity_left(pack)?;
    let is_all = amount.is_none_or(|amount| Some(amount.get()) == left);
    Ok(if is_all { number::DISPENSE } else { number::DISPENSE_PARTLY })
}

/// Writes the record of a dispensing that is on the ledger.
fn completed(
    node: &Node,
    records: &PatientRecordStore,
    pack: &PackId,
    id: &Digest,
) -> Result<DispensingRecord, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let history = HistoryReader::new(&index).read(pack)?;
    let dispensing = history.find(id).ok_or_else(|| Problem::new(Code::NodeIndex))?;
    let record = sync::update_record(node, records, &index, pack, dispensing)?;
    response(node, records, dispensing, record)
}

/// Writes the record of a dispensing that is queued in the outbox. The record is written now because the patient has
/// the medicine, even if the ledger later refuses the event.
fn pending(
    node: &Node,
    records: &PatientRecordStore,
    pack: &PackId,
    id: &Digest,
    event: &Event,
    amount: Option<NonZeroU16>,
) -> Result<DispensingRecord, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let history = HistoryReader::new(&index).read(pack)?;
    if history.find(id).is_some() {
        return completed(node, records, pack, id);
    }
    let amount = amount.map_or(history.leaf.quantity_left, NonZeroU16::get);
    let dispensing = history::DispensingEvent::new(*id, event.head().clone(), amount);
    let record = sync::update_record(node, records, &index, pack, &dispensing)?;
    Ok(DispensingRecord { ledger: Some("pending".into()), ..response(node, records, &dispensing, record)? })
}

fn response(
    node: &Node,
    records: &PatientRecordStore,
    dispensing: &history::DispensingEvent,
    record: Option<ResourceId>,
) -> Result<DispensingRecord, Problem> {
    let record_type = record.map_or(Ok(None), |record| records.record_type(record))?;
    Ok(DispensingRecord {
        id: to_hex(&dispensing.id.0),
        event: to_hex(&dispensing.head.id().0),
        ledger: None,
        time_ms: dispensing.head.time.0,
        amount: dispensing.amount,
        returned: dispensing.returned,
        staff: RequestActor::find(&node.view(), dispensing.head.member, &dispensing.id)?.map(|actor| actor.subject),
        record: record.map(|record| record.to_string()),
        record_type: record_type.map(|kind| kind.name().to_owned()),
        counted: None,
    })
}

/// Returns the scanned pack, using its canonical identity if it is registered.
fn scanned_pack(index: &LedgerIndex<'_>, code: &str) -> Result<PackId, Problem> {
    match scanned::subject(index, code)? {
        ItemReference::Pack(pack) => Ok(index.canonical_pack(&pack)?.unwrap_or(pack)),
        ItemReference::Unit(_) => Err(Problem::new(Code::RequestPacksOnly)),
    }
}

const MAX_ATTEMPTS: usize = 5;
