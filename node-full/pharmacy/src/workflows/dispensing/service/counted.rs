//! Dispensing from stock without serials. It needs no event, so it works without a quorum.
//!
//! ```text
//! store the link to the patient ─► book the entry, and mark the record as due ─► write the record ─► respond
//!                                                        └─ after a crash: [`catch_up`] writes the record
//! ```

use super::sync;
use crate::{
    domain::stock::counted::{
        service as bulk,
        service::{Booking, batch::Batch, dispensing as journal, dispensing::Dispensing, scan::NamedBatch},
        types::{BatchName, JournalEntry},
    },
    workflows::dispensing::types::{
        CountedDispensing, DispenseRequest, DispensingList, DispensingRecord, UndoDispensingRequest,
    },
};
use medproof_basics::{
    caller::Caller,
    code::Code,
    error::NodeError,
    keyring::{from_hex, to_hex},
};
use medproof_core::{hash::Digest, header::UnixMillis, identity::MemberId};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{invalid, problem::Problem, warning::Warning},
    permission,
    submit::{actor, actor::RequestActor, call::MemberRequest},
};
use medproof_records::{AccessContext, DispensedBatch, DispensingKey, PatientRecordStore, ResourceId};
use medproof_rules::body::SiteId;
use serde_json::Value;
use std::num::NonZeroU16;

/// Writes the records that a crash or an error left behind the journal.
pub fn catch_up(node: &Node, records: &PatientRecordStore) -> Result<(), NodeError> {
    let mut done = Ok(());
    for dispensing in journal::with_record_due(&node.view())? {
        let updated = update_record(node, records, &dispensing);
        done = done.and(updated.map(drop).map_err(|error| NodeError::new(error.known().unwrap_or(Code::NodeStore))));
    }
    done
}

/// Dispenses from stock without serials. Returns `None` if the request is about a pack with a serial.
pub(super) fn dispense(
    node: &Node,
    records: &PatientRecordStore,
    call: &MemberRequest<'_>,
    site: SiteId,
    patient: ResourceId,
    request: &DispenseRequest,
) -> Result<Option<DispensingRecord>, Problem> {
    let code = Some(request.code.as_str()).filter(|code| !code.is_empty());
    let name = BatchName { code, product: request.product.as_deref(), lot: request.lot.as_deref() };
    let Some(named) = find(node, name)? else { return refuse_location(request.location.as_deref()) };
    let member = call.caller.member;
    let site = chosen_site(node, member, request.location.as_deref(), site)?.unwrap_or(site);
    let link = || -> Result<(), Problem> {
        let context = AccessContext { caller: call.caller, now: node.clock().now() };
        records.link(context, &link_key(node, member, &call.id, &named.batch), patient)?;
        Ok(RequestActor::save(node.db(), call, false)?)
    };
    let amount = request.amount.unwrap_or(NonZeroU16::MIN);
    let dispensing = journal::dispense(node, booking(call), &named, site, amount, link)?;
    let record = update_record(node, records, &dispensing)?;
    Ok(Some(response(node, records, &dispensing, record)?))
}

/// Warns if the patient of `done` got packs of the same batch just before. Without serials, the node cannot tell a
/// second dose from a request that was entered twice.
pub fn repeat_warning(
    node: &Node,
    records: &PatientRecordStore,
    member: MemberId,
    done: &DispensingRecord,
) -> Result<Option<Warning>, Problem> {
    let Some(id) = done.counted.and_then(|_| from_hex(&done.id)).map(Digest) else { return Ok(None) };
    let Some(dispensing) = Dispensing::find(&node.view(), member, &id)? else { return Ok(None) };
    let (entry, batch) = dispensing.entry_and_batch(node)?;
    let key = |id| link_key(node, member, &id, &batch);
    for earlier in journal::of_batch(&node.view(), member, &batch, Some(entry.number))?.0 {
        if earlier.entry_and_batch(node)?.0.time_ms.saturating_add(REPEAT_WINDOW_MS) < entry.time_ms {
            break;
        }
        if earlier.returned < earlier.amount && records.is_same_patient(&key(id), &key(Digest(earlier.id)))? {
            return Ok(Some(Warning::RepeatedDispensing));
        }
    }
    Ok(None)
}

/// Reverses a dispensing from stock without serials. Returns `None` if `id` names no such dispensing.
pub(super) fn undo(
    node: &Node,
    records: &PatientRecordStore,
    call: MemberRequest<'_>,
    site: SiteId,
    id: &Digest,
    request: &UndoDispensingRequest,
) -> Result<Option<DispensingRecord>, Problem> {
    let member = call.caller.member;
    let unknown = || {
        Problem::new(Code::NodeUndoUnknown).because("invalid.counted-dispensing").advise("advice.counted-dispensing")
    };
    let name = BatchName { code: Some(&request.code), product: None, lot: None };
    let Some(dispensing) = Dispensing::find(&node.view(), member, id)? else {
        let is_counted = request.code.is_empty() || find(node, name)?.is_some();
        return if is_counted { Err(unknown()) } else { refuse_location(request.location.as_deref()) };
    };
    let (entry, batch) = dispensing.entry_and_batch(node)?;
    if !request.code.is_empty() {
        let scanned = find(node, BatchName { lot: Some(&entry.lot), ..name })?;
        scanned.filter(|named| named.batch.product == batch.product).ok_or_else(unknown)?;
    }
    let (call, site) = (actor::ensure_request_id(call)?, chosen_site(node, member, request.location.as_deref(), site)?);
    RequestActor::save(node.db(), &call, request.amount.is_some())?;
    let dispensing = journal::reverse(node, booking(&call), id, site, request.amount)?;
    update_record(node, records, &dispensing)?;
    // Omit the record ID, because quality assurance staff can undo a dispensing but must not see the patient's record.
    Ok(Some(response(node, records, &dispensing, None)?))
}

/// Lists a page of the dispensings from a batch. Returns `None` if `name` is the scan of a pack with a serial.
pub fn list(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    name: BatchName<'_>,
    before: Option<u64>,
) -> Result<Option<DispensingList>, Problem> {
    let Some(NamedBatch { batch, .. }) = find(node, name)? else { return Ok(None) };
    let may_read = permission::READ_RECORDS.check(caller, &node.roles(caller.member)?).is_ok();
    let context = AccessContext { caller, now: node.clock().now() };
    let (page, next) = journal::of_batch(&node.view(), caller.member, &batch, before)?;
    let mut dispensings = Vec::new();
    for dispensing in page {
        let key = link_key(node, caller.member, &Digest(dispensing.id), &batch);
        let record = if may_read { records.linked_record(context, &key)? } else { None };
        dispensings.push(response(node, records, &dispensing, record)?);
    }
    let balances = bulk::balances(node, caller.member, Some(&batch.product), Some(&batch.lot))?;
    let left = u16::try_from(balances.iter().map(|balance| balance.quantity).sum::<u64>()).unwrap_or(u16::MAX);
    Ok(Some(DispensingList { left, dispensings, next }))
}

/// Brings the patient's record up to the state of `dispensing`. Returns `None` if the patient was erased or the record's
/// key file is missing.
fn update_record(
    node: &Node,
    records: &PatientRecordStore,
    dispensing: &Dispensing,
) -> Result<Option<ResourceId>, Problem> {
    let (records, member, now) = (records, MemberId(dispensing.member), node.clock().now());
    let (entry, batch) = dispensing.entry_and_batch(node)?;
    let key = link_key(node, member, &Digest(dispensing.id), &batch);
    let caller = sync::actor_of(node, member, &Digest(dispensing.id))?.caller(member);
    let build = |patient| resource(node, &batch, &entry, patient);
    let record = records.record_dispensing(AccessContext { caller: &caller, now }, &key, build)?;
    if let Some(request) = dispensing.returned_by {
        let caller = sync::actor_of(node, member, &Digest(request))?.caller(member);
        let outstanding = (!dispensing.is_mistake).then_some(dispensing.amount - dispensing.returned);
        records.record_return(AccessContext { caller: &caller, now }, &key, dispensing.returned, outstanding)?;
    }
    // A link without a record is sealed with a missing key file, so its record stays due.
    if record.is_some() || !records.is_linked(&key)? {
        dispensing.mark_recorded(node.db())?;
    }
    Ok(record)
}

fn resource(node: &Node, batch: &Batch, entry: &JournalEntry, patient: ResourceId) -> Result<Value, NodeError> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let given = DispensedBatch {
        patient: &patient.to_string(),
        product: &batch.product,
        name: &sync::medicine_name(&index, &batch.product)?,
        lot: Some(batch.lot.as_str()),
        expiry: Some(batch.expiry),
        time: UnixMillis(entry.time_ms),
    };
    sync::finish_resource(&index, &batch.product, given.to_fhir(), entry.change.unsigned_abs())
}

fn response(
    node: &Node,
    records: &PatientRecordStore,
    dispensing: &Dispensing,
    record: Option<ResourceId>,
) -> Result<DispensingRecord, Problem> {
    let entry = dispensing.entry_and_batch(node)?.0;
    let record_type = record.map_or(Ok(None), |record| records.record_type(record))?;
    Ok(DispensingRecord {
        id: to_hex(&dispensing.id),
        event: entry.hash,
        ledger: None,
        time_ms: entry.time_ms,
        amount: dispensing.amount,
        returned: dispensing.returned,
        staff: Some(entry.staff),
        record: record.map(|record| record.to_string()),
        record_type: record_type.map(|kind| kind.name().to_owned()),
        counted: Some(CountedDispensing { entry: entry.number, site: entry.site, shortfall: dispensing.shortfall }),
    })
}

/// Returns the location that a request names in its body or in its `site` parameter, which defaults to the store.
fn chosen_site(node: &Node, member: MemberId, location: Option<&str>, site: SiteId) -> Result<Option<SiteId>, Problem> {
    let store = bulk::location(node, member, None)?;
    let from_query = Some(site).filter(|site| *site != store);
    let from_body = location.map(|name| bulk::location(node, member, Some(name))).transpose()?;
    if from_body.zip(from_query).is_some_and(|(one, other)| one != other) {
        return Err(invalid::parameter("site"));
    }
    Ok(from_body.or(from_query))
}

/// Passes on a request about a pack with a serial, unless it has a location, which would be ignored.
fn refuse_location(location: Option<&str>) -> Result<Option<DispensingRecord>, Problem> {
    location.map_or(Ok(None), |_| Err(invalid::parameter("location").because("invalid.serial-location")))
}

fn find(node: &Node, name: BatchName<'_>) -> Result<Option<NamedBatch>, Problem> {
    name.find(&LedgerIndex::new(&node.view()))
}

fn link_key(node: &Node, member: MemberId, id: &Digest, batch: &Batch) -> DispensingKey {
    DispensingKey::new(member, id, &LedgerIndex::new(&node.view()).paths().lot(&batch.product, &batch.lot))
}

fn booking<'a>(call: &MemberRequest<'a>) -> Booking<'a> {
    Booking { member: call.caller.member, staff: &call.caller.subject, request: call.id }
}

/// The time within which a second dispensing may be a repeated entry.
const REPEAT_WINDOW_MS: u64 = 10 * 60_000;
