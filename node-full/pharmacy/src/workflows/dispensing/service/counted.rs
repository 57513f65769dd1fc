//! Dispensing from stock without serials. It needs no event, so it works without a quorum.
//!
//! ```text
//! store the link to the patient ─► book the entry, and mark the record as due ─► write the record ─► respond
//!                                                        └─ after a crash: [`catch_up`] writes the record
//! ```

use super::{Handout, admission::Goods, counted_box::Identification, record::Given, returns, sync};
use crate::domain::{
    restrictions::{boxes, usability::Usability},
    stock::{counted::service::returned_boxes, late},
};
use crate::{
    domain::{
        medicines::{
            service::{links, own},
            types::quantity::{BaseUnit, PackContents},
        },
        stock::counted::{
            service as bulk,
            service::{
                Booking,
                batch::{Amount, Batch},
                dispensing as journal,
                dispensing::{Demand, Dispensing, Reversal},
                scan,
                scan::NamedBatch,
            },
            types::BatchName,
        },
    },
    workflows::dispensing::types::{CountedDispensing, DispensingList, DispensingRecord},
};
use medproof_basics::{
    caller::{Caller, StaffRole},
    code::Code,
    error::NodeError,
    keyring::{from_hex, to_hex},
    messages::Language,
};
use medproof_core::{
    hash::Digest,
    header::UnixMillis,
    identity::{MemberId, PackId},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{invalid, problem::Problem, warning::Warning},
    job::Job,
    permission,
    submit::{actor, actor::RequestActor, call::MemberRequest},
};
use medproof_records::{AccessContext, DispensingKey, PatientRecordStore, ResourceId};
use medproof_rules::body::SiteId;
use tokio::task::block_in_place;

/// Writes the records that a crash or an error left behind the journal.
pub fn catch_up(node: &Node, records: &PatientRecordStore) -> Result<(), NodeError> {
    let mut done = returns::catch_up(node, records);
    for dispensing in journal::with_record_due(&node.view())? {
        let updated = update_record(node, records, &dispensing);
        done = done.and(updated.map(drop).map_err(|error| NodeError::new(error.known().unwrap_or(Code::NodeStore))));
    }
    for row in bulk::mixes::BOX_RECORDS_DUE.all(&node.view()) {
        let (key, subject) = row?;
        let (member, pack, lot) = &key;
        if !Identification::PENDING.contains(&node.view(), &(*member, pack.clone()))? {
            let caller = Caller { subject, member: *member, staff: vec![StaffRole::Pharmacist], purpose: None };
            let revised = sync::revise_records(node, records, &caller, pack, (lot, None));
            done = done.and(
                revised.and_then(|()| node.db().write(*member, |tx| bulk::mixes::BOX_RECORDS_DUE.remove(tx, &key))),
            );
        }
    }
    done
}

/// Finds the counted batch that a request names. Returns `None` if it is about a pack with a serial.
pub(super) fn named_batch(handout: &Handout<'_>) -> Result<Option<NamedBatch>, Problem> {
    let Handout { node, call, .. } = handout;
    let name = handout.batch_name();
    let without_lot = BatchName { lot: None, ..name };
    if handout.may_mean_box() && name.code.is_some() && matches!(find(node, call.caller.member, without_lot), Ok(None))
    {
        return Ok(None);
    }
    find(node, call.caller.member, name)
}

/// Dispenses from stock without serials.
pub(super) fn dispense(handout: &Handout<'_>, named: &NamedBatch) -> Result<DispensingRecord, Problem> {
    let Handout { node, call, request, .. } = handout;
    let (view, site) = (node.view(), handout.location()?);
    let contents = named.batch.stock(&view, &LedgerIndex::new(&view), call.caller.member, site)?.contents;
    if handout.late.is_none() && Dispensing::find(&view, call.caller.member, &call.id)?.is_none() {
        let usability = Usability::new(node, LedgerIndex::new(&view), call.caller.member);
        usability.require_no_recalled_box(&named.batch.product, &named.batch.lot)?;
    }
    let released = Amount::packs(request.amount.map_or(1, |packs| packs.get().into()));
    let amount = match request.quantity.map(|quantity| Amount::requested(quantity, contents)).transpose()? {
        // Count base units, as the record of a pack with a serial does.
        Some(amount) if contents.size() > 1 => Amount { packs: 0, loose: amount.units(contents)?.unsigned_abs() },
        amount => amount.unwrap_or(released),
    };
    let allows_shortfall = request.quantity.is_none() || request.allow_shortfall;
    block_in_place(|| book(handout, Demand { allows_shortfall, ..handout.demand(named, site, amount) }, None))
}

/// Books a demand and writes its record. `counted_box` is the scanned box, if it does not go on the ledger.
pub(super) fn book(
    handout: &Handout<'_>,
    demand: Demand<'_>,
    counted_box: Option<&PackId>,
) -> Result<DispensingRecord, Problem> {
    let Handout { node, records, call, .. } = handout;
    let (member, batch) = (call.caller.member, &demand.named.batch);
    let link = || {
        let view = node.view();
        let contents = own::batch_contents(&view, &LedgerIndex::new(&view), &batch.key(member))?;
        let units = demand.amount.units(contents)?.unsigned_abs();
        handout.require_new_paper(batch, units, counted_box)?;
        handout.link(
            &link_key(node, member, &call.id, batch),
            &Goods { product: &batch.product, lot: Some(batch.lot.clone()), contents, units, counted_box },
        )
    };
    let dispensing = journal::dispense(node, booking(call), demand, link)?;
    if let Some(pack) = counted_box {
        node.db().write(member, |tx| boxes::remember(tx, member, pack, &batch.lot))?;
    }
    let record = update_record(node, records, &dispensing)?;
    let view = node.view();
    let is_part_held = batch.stock(&view, &LedgerIndex::new(&view), member, demand.site)?.held > 0;
    let warnings = Vec::from_iter(is_part_held.then_some(Warning::PartOnHold));
    Ok(DispensingRecord { warnings, ..response(node, records, &dispensing, record)? })
}

/// Finds a dispensing in the journal, if it was from stock without serials.
pub(super) fn booking_of(
    node: &Node,
    member: MemberId,
    done: &DispensingRecord,
) -> Result<Option<Dispensing>, Problem> {
    let Some(id) = done.counted.and_then(|_| from_hex(&done.id)).map(Digest) else { return Ok(None) };
    Ok(Dispensing::find(&node.view(), member, &id)?)
}

/// Reverses a dispensing from stock without serials. Returns `None` if `id` names no such dispensing.
pub(super) fn reverse(
    node: &Node,
    records: &PatientRecordStore,
    (call, site): (MemberRequest<'_>, SiteId),
    (id, code, location): (&Digest, &str, Option<&str>),
    late: Option<&late::LateEntry>,
    reversal: impl FnOnce(&Dispensing, PackContents) -> Result<Reversal, Problem>,
) -> Result<Option<DispensingRecord>, Problem> {
    let member = call.caller.member;
    let unknown = || {
        Problem::new(Code::NodeUndoUnknown).because("invalid.counted-dispensing").advise("advice.counted-dispensing")
    };
    let name = BatchName { code: Some(code), product: None, lot: None };
    let Some(dispensing) = Dispensing::find(&node.view(), member, id)? else {
        let is_counted = code.is_empty() || find(node, member, name)?.is_some();
        return if is_counted { Err(unknown()) } else { Ok(None) };
    };
    let (_, batch) = dispensing.entry_and_batch(node)?;
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let is_its_box = returned_boxes::scanned_box(&view, member, id)?
        .is_some_and(|pack| super::scanned_pack(&index, code).ok() == Some(pack));
    if !code.is_empty() && !is_its_box {
        let scanned = match scan::unrecorded_pack(&index, code)? {
            Some((pack, _)) => pack.product,
            None => {
                find(node, member, BatchName { lot: Some(batch.lot.as_str()), ..name })?
                    .ok_or_else(unknown)?
                    .batch
                    .product
            }
        };
        links::products(&index, member, &scanned)?.contains(&batch.product).then_some(()).ok_or_else(unknown)?;
    }
    let reversal = reversal(&dispensing, own::batch_contents(&view, &index, &batch.key(member))?)?;
    let (call, site) = (actor::ensure_request_id(call)?, chosen_site(node, member, location, site)?);
    RequestActor::save(node.db(), &call, !matches!(reversal, Reversal::Mistake))?;
    let dispensing = bulk::reversal::reverse(node, booking(&call), id, site, reversal, late)?;
    update_record(node, records, &dispensing)?;
    // Omit the record ID, because quality assurance staff can undo a dispensing but must not see the patient's record.
    let mut done = response(node, records, &dispensing, None)?;
    done.warnings.extend(bulk::repeats::return_warning(&node.view(), booking(&call)));
    Ok(Some(done))
}

/// Lists a page of the dispensings from a batch. Returns `None` if `name` is the scan of a pack with a serial.
pub fn list(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    name: BatchName<'_>,
    before: Option<u64>,
) -> Result<Option<DispensingList>, Problem> {
    let Some(NamedBatch { batch, .. }) = find(node, caller.member, name)? else { return Ok(None) };
    let may_read = permission::READ_RECORDS.check(caller, &node.roles(caller.member)?).is_ok();
    let context = AccessContext { caller, now: node.clock().now() };
    let (page, next) = journal::of_batch(&node.view(), caller.member, &batch, before)?;
    let mut dispensings = Vec::new();
    for dispensing in page {
        let key = dispensing.link_key(&LedgerIndex::new(&node.view()))?;
        let record = if may_read { records.linked_record(context, &key)? } else { None };
        dispensings.push(response(node, records, &dispensing, record)?);
    }
    let balances = bulk::balances(node, caller.member, Some(&batch.product), Some(&batch.lot))?;
    let left = u16::try_from(balances.iter().map(|balance| balance.quantity).sum::<u64>()).unwrap_or(u16::MAX);
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let units = balances.iter().map(|balance| Ok(batch.stock(&view, &index, caller.member, balance.site)?.units));
    let on_hand =
        own::batch_contents(&view, &index, &batch.key(caller.member))?.quantity(units.sum::<Result<u64, NodeError>>()?);
    Ok(Some(DispensingList { left, on_hand, dispensings, next }))
}

/// Brings the patient's record up to the state of `dispensing`. Returns `None` if the patient was erased or the record's
/// key file is missing.
pub(super) fn update_record(
    node: &Node,
    records: &PatientRecordStore,
    dispensing: &Dispensing,
) -> Result<Option<ResourceId>, Problem> {
    let (records, member, now) = (records, MemberId(dispensing.member), node.clock().now());
    let (entry, batch) = dispensing.entry_and_batch(node)?;
    let key = dispensing.link_key(&LedgerIndex::new(&node.view()))?;
    let caller = sync::actor_of(node, member, &Digest(dispensing.id))?.caller(member);
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let contents = own::batch_contents(&view, &index, &batch.key(member))?;
    let unit = if dispensing.is_in_units || contents.size() == 1 { contents.unit } else { BaseUnit::Pack };
    let pack = returned_boxes::box_of(&view, member, &Digest(dispensing.id))?;
    let given = Given {
        member,
        product: &batch.product,
        pack: pack.as_ref(),
        lot: &batch.lot,
        time: late::real_time(&view, (member, Digest(dispensing.id)), UnixMillis(entry.time_ms))?,
        amount: (dispensing.amount, unit),
        is_one_unit: u64::from(dispensing.amount) * dispensing.factor(contents) == 1,
    };
    let build = |patient| given.to_fhir(&index, patient);
    let record = records.record_dispensing(AccessContext { caller: &caller, now }, &key, build)?;
    for lot in dispensing.possible_lots.iter().filter(|_| record.is_some()) {
        records.add_possible_batch(AccessContext { caller: &caller, now }, &key, lot)?;
    }
    if let Some(number) = dispensing.corrected_entry.filter(|_| record.is_some()) {
        let caller = Caller { subject: bulk::journal::entry(&view, member, number)?.staff, ..caller };
        records.correct_batch(
            AccessContext { caller: &caller, now },
            &key,
            batch.lot.as_str(),
            batch.expiry(&index, member)?,
        )?;
    }
    if let Some(request) = dispensing.returned_by {
        let caller = sync::actor_of(node, member, &Digest(request))?.caller(member);
        let outstanding = (!dispensing.is_mistake).then_some(dispensing.amount - dispensing.returned);
        let unit = Some(unit.name(1, Language::English));
        let is_current = |_| {
            let newest = Dispensing::find(&node.view(), member, &Digest(dispensing.id))?;
            Ok(newest.is_some_and(|it| it.returned_by == dispensing.returned_by))
        };
        let state = (dispensing.returned, outstanding, unit);
        records.set_returned(AccessContext { caller: &caller, now }, &key, state, is_current)?;
    }
    // A link without a record is sealed with a missing key file, so its record stays due.
    if record.is_some() || !records.is_linked(&key)? {
        dispensing.mark_recorded(node.db())?;
    }
    Ok(record)
}

pub(super) fn response(
    node: &Node,
    records: &PatientRecordStore,
    dispensing: &Dispensing,
    record: Option<ResourceId>,
) -> Result<DispensingRecord, Problem> {
    let (entry, batch) = dispensing.entry_and_batch(node)?;
    let view = node.view();
    let contents = own::batch_contents(&view, &LedgerIndex::new(&view), &batch.key(MemberId(dispensing.member)))?;
    let quantity = |amount: u16| contents.quantity(u64::from(amount) * dispensing.factor(contents));
    let record_type = record.map_or(Ok(None), |record| records.record_type(record))?;
    Ok(DispensingRecord {
        id: to_hex(&dispensing.id),
        event: entry.hash,
        ledger: None,
        time_ms: entry.time_ms,
        amount: dispensing.amount,
        returned: dispensing.returned,
        quantity: quantity(dispensing.amount),
        returned_quantity: quantity(dispensing.returned),
        warnings: Vec::new(),
        staff: Some(entry.staff),
        record: record.map(|record| record.to_string()),
        record_type: record_type.map(|kind| kind.name().to_owned()),
        counted: Some(CountedDispensing { entry: entry.number, site: entry.site, shortfall: dispensing.shortfall }),
        late: late::LATE_REQUESTS.get(&view, &(MemberId(dispensing.member), Digest(dispensing.id)))?,
        prescription_check: None,
    })
}

/// Returns the location that a request names in its body or in its `site` parameter, which defaults to the store.
pub(super) fn chosen_site(
    node: &Node,
    member: MemberId,
    location: Option<&str>,
    site: SiteId,
) -> Result<Option<SiteId>, Problem> {
    let store = bulk::location(node, member, None)?;
    let from_query = Some(site).filter(|site| *site != store);
    let from_body = location.map(|name| bulk::location(node, member, Some(name))).transpose()?;
    if from_body.zip(from_query).is_some_and(|(one, other)| one != other) {
        return Err(invalid::parameter("site"));
    }
    Ok(from_body.or(from_query))
}

/// Refuses a location for a pack with a serial, because it would be ignored.
pub(super) fn refuse_location(location: Option<&str>) -> Result<(), Problem> {
    location.map_or(Ok(()), |_| Err(invalid::parameter("location").because("invalid.serial-location")))
}

fn find(node: &Node, member: MemberId, name: BatchName<'_>) -> Result<Option<NamedBatch>, Problem> {
    name.find(&LedgerIndex::new(&node.view()), member)
}

pub(super) fn link_key(node: &Node, member: MemberId, id: &Digest, batch: &Batch) -> DispensingKey {
    DispensingKey::new(member, id, &LedgerIndex::new(&node.view()).paths().lot(&batch.product, &batch.lot))
}

pub(super) fn booking<'a>(call: &MemberRequest<'a>) -> Booking<'a> {
    Booking { member: call.caller.member, staff: &call.caller.subject, request: call.id }
}
