//! Synchronizes patient records with the dispensings and returns on the ledger.
//!
//! A request updates its own record before it responds. In addition, a background task reads the log from a stored
//! cursor. That task handles events that arrive after a crash or a timeout, and undos that were sent through another
//! node. Updates are idempotent, so requests and the background task need no coordination.

use super::{lost, record::Given};
use crate::domain::{
    medicines::service::own,
    pack_history::{DispensingEvent, HistoryReader},
    restrictions::{handed_over, mixed},
    stock::{
        counted::service::{Booking, returned_boxes, surplus},
        late,
    },
};
use medproof_basics::{
    caller::Caller,
    code::Code,
    db::Transaction,
    error::{NodeError, Result},
};
use medproof_core::{
    event::EventKind,
    hash::Digest,
    identity::{Day, Lot, MemberId, PackId},
    log::LeafIndex,
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, CanonicalItem},
    node::Node,
};
use medproof_platform::{
    projection,
    projection::{Cursor, Projection, events_of},
    submit::actor::RequestActor,
};
use medproof_records::{AccessContext, DispensingKey, PatientRecordStore, ResourceId};
use medproof_rules::body::{EventBody, number};
use serde_json::Value;
use std::time::Duration;

/// Reads the log from the stored cursor to its end, and updates the records.
pub fn catch_up(node: &Node, records: &PatientRecordStore) -> Result {
    projection::catch_up(node, &PatientRecords(node, records))
}

/// Runs [`catch_up`] at the start and after new blocks, until the node stops.
pub async fn run(node: &Node, records: &PatientRecordStore) {
    projection::follow(node, &PatientRecords(node, records), INTERVAL).await;
}

/// The projection of dispensings into patients' records. The record store has its own transactions, so records are
/// written in [`Projection::prepare`].
struct PatientRecords<'a>(&'a Node, &'a PatientRecordStore);

impl Projection for PatientRecords<'_> {
    fn cursor(&self) -> Cursor {
        Cursor::new("dispensing-cursor", "dispensing-cursor")
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        // Each link is stored before its event, so the links of all events in `index` are already visible.
        if self.1.has_links()? || lost::recovery_time(index.view(), u64::MAX)?.is_some() {
            return events_of(index, &KINDS, first, limit);
        }
        let end = index.view().log_size().0;
        Ok(Vec::from_iter((end.saturating_sub(first) >= MIN_SKIPPED_EVENTS).then(|| end - 1)))
    }

    fn prepare(&self, positions: &[u64]) -> Result {
        apply(self.0, self.1, &positions.iter().copied().map(LeafIndex).collect::<Vec<_>>())
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        lost::detect(self.0, self.1, tx, index, position)
    }
}

/// Updates the records that these events affect.
pub(crate) fn apply(node: &Node, records: &PatientRecordStore, events: &[LeafIndex]) -> Result {
    let (view, members) = (node.view(), node.author().members());
    let index = LedgerIndex::new(&view);
    for event in events {
        let Some(event) = index.event(*event)?.filter(|event| members.contains(&event.head().member)) else { continue };
        let (head, mut reader) = (event.head(), HistoryReader::new(&index));
        let Ok(body) = EventBody::decode(head.kind, event.body()) else { continue };
        let is_reversal = matches!(head.kind, number::UNDO | number::DISPENSE_RETURN);
        for item in items::affected_by(&body.act) {
            let CanonicalItem::Pack(pack) = item else { continue };
            if head.kind == number::PACK_LOT_CORRECT {
                correct_records(node, records, &index, &pack, &body.idempotency)?;
                continue;
            }
            let is_late = late::LATE_REQUESTS.contains(&view, &(head.member, body.idempotency))?;
            if is_reversal || is_late || head.kind == number::PACK_SIZE_CORRECT {
                explain_surplus(node, head.member, &body.idempotency, &pack)?;
                handed_over::requeue_missing(node, head.member, &pack)?;
            }
            let key = DispensingKey::new(head.member, &body.idempotency, &index.paths().pack(&pack));
            if !is_reversal && (!records.is_linked(&key)? || records.is_recorded(&key)?) {
                continue;
            }
            let is_affected =
                |one: &&DispensingEvent| if is_reversal { one.returned > 0 } else { one.id == body.idempotency };
            for dispensing in reader.read(&pack)?.dispensings.iter().filter(is_affected) {
                update_record(node, records, &index, &pack, dispensing)?;
            }
        }
    }
    Ok(())
}

/// Takes back the surplus that the undo or correction `request` explains, or restores it for a late entry.
pub(super) fn explain_surplus(node: &Node, member: MemberId, request: &Digest, pack: &PackId) -> Result {
    let booking = Booking { member, staff: &actor_of(node, member, request)?.subject, request: Digest::ZERO };
    surplus::explain(node, booking, pack).map_err(|problem| NodeError::new(problem.known().unwrap_or(Code::NodeStore)))
}

/// Writes a pack's batch into the records of all its dispensings.
fn correct_records(
    node: &Node,
    records: &PatientRecordStore,
    index: &LedgerIndex<'_>,
    pack: &PackId,
    request: &Digest,
) -> Result {
    let leaf = index.lot_of(pack)?.ok_or_else(|| NodeError::new(Code::NodeState).with("leaf", "lot"))?;
    for dispensing in HistoryReader::new(index).read(pack)?.dispensings {
        if update_record(node, records, index, pack, &dispensing)?.is_none() {
            continue;
        }
        let member = dispensing.head.member;
        let caller = actor_of(node, member, request)?.caller(member);
        let context = AccessContext { caller: &caller, now: node.clock().now() };
        let key = DispensingKey::new(member, &dispensing.id, &index.paths().pack(pack));
        records.correct_batch(context, &key, leaf.lot.as_str(), own::expiry(index, member, &pack.product, &leaf)?)?;
    }
    Ok(())
}

/// Adds a `possible` batch to the records of a pack that stays as it is on the ledger, and gives them the `right` one.
pub(super) fn revise_records(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    pack: &PackId,
    (possible, right): (&Lot, Option<(&Lot, Day)>),
) -> Result {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let context = AccessContext { caller, now: node.clock().now() };
    for dispensing in HistoryReader::new(&index).read(pack)?.dispensings {
        if update_record(node, records, &index, pack, &dispensing)?.is_some() {
            let key = DispensingKey::new(caller.member, &dispensing.id, &index.paths().pack(pack));
            records.add_possible_batch(context, &key, possible.as_str())?;
            right.iter().try_for_each(|(lot, expiry)| records.correct_batch(context, &key, lot.as_str(), *expiry))?;
        }
    }
    for dispensing in returned_boxes::dispensings(&view, &(caller.member, pack.clone()))? {
        let key = dispensing.link_key(&index)?;
        if records.is_recorded(&key)? {
            records.add_possible_batch(context, &key, right.map_or(possible, |(lot, _)| lot).as_str())?;
        }
    }
    Ok(())
}

/// Writes the patient record for a dispensing and its returns. Returns the record's ID, or `None` if the dispensing is
/// not linked to a patient.
pub(super) fn update_record(
    node: &Node,
    records: &PatientRecordStore,
    index: &LedgerIndex<'_>,
    pack: &PackId,
    dispensing: &DispensingEvent,
) -> Result<Option<ResourceId>> {
    let (records, member, now) = (records, dispensing.head.member, node.clock().now());
    let key = DispensingKey::new(member, &dispensing.id, &index.paths().pack(pack));
    if !records.is_linked(&key)? {
        return Ok(None);
    }
    let caller = actor_of(node, member, &dispensing.id)?.caller(member);
    let build = |patient| build_record(index, pack, dispensing, patient);
    let record = records.record_dispensing(AccessContext { caller: &caller, now }, &key, build)?;
    for lot in mixed::lots_of_box(index, member, pack)?.iter().filter(|_| record.is_some()) {
        records.add_possible_batch(AccessContext { caller: &caller, now }, &key, lot.as_str())?;
    }
    if let Some(request) = &dispensing.returned_by {
        let actor = actor_of(node, member, request)?;
        let is_mistake = dispensing.outstanding() == 0 && !actor.is_return;
        let outstanding = (!is_mistake).then_some(dispensing.outstanding());
        let is_current = |_| {
            let history = HistoryReader::new(&LedgerIndex::new(&node.view())).read(pack)?;
            Ok(history.find(&dispensing.id).is_some_and(|it| it.returned == dispensing.returned))
        };
        let state = (dispensing.returned, outstanding, None);
        records.set_returned(AccessContext { caller: &actor.caller(member), now }, &key, state, is_current)?;
    }
    Ok(record)
}

/// Like [`update_record`], for the dispensing that is linked under `key`. Usually occupies no thread while it waits.
pub(super) async fn update_record_async(
    node: &Node,
    records: &PatientRecordStore,
    key: &DispensingKey,
    pack: &PackId,
    dispensing: &DispensingEvent,
) -> Result<Option<ResourceId>> {
    let is_doubtful = !mixed::lots_of_box(&LedgerIndex::new(&node.view()), dispensing.head.member, pack)?.is_empty();
    if dispensing.returned_by.is_some() || is_doubtful {
        return update_record(node, records, &LedgerIndex::new(&node.view()), pack, dispensing);
    }
    let caller = actor_of(node, dispensing.head.member, &dispensing.id)?.caller(dispensing.head.member);
    let build = |patient| build_record(&LedgerIndex::new(&node.view()), pack, dispensing, patient);
    records.record_dispensing_async(AccessContext { caller: &caller, now: node.clock().now() }, key, build).await
}

fn build_record(
    index: &LedgerIndex<'_>,
    pack: &PackId,
    dispensing: &DispensingEvent,
    patient: ResourceId,
) -> Result<Value> {
    let member = dispensing.head.member;
    let leaf = index.lot_of(pack)?.ok_or_else(|| NodeError::new(Code::NodeState).with("leaf", "lot"))?;
    let unit = own::pack_contents_of(index, member, &pack.product, dispensing.full)?.unit;
    let given = Given {
        member,
        product: &pack.product,
        pack: Some(pack),
        lot: &leaf.lot,
        time: late::real_time(index.view(), (member, dispensing.id), dispensing.head.time)?,
        amount: (dispensing.amount, unit),
        is_one_unit: dispensing.amount == 1,
    };
    given.to_fhir(index, patient)
}

/// Returns the actor who made a request, for the patient's access log.
pub(super) fn actor_of(node: &Node, member: MemberId, request: &Digest) -> Result<RequestActor> {
    let unknown = || RequestActor { subject: UNKNOWN_ACTOR.into(), purpose: None, is_return: false };
    Ok(RequestActor::find(&node.view(), member, request)?.unwrap_or_else(unknown))
}

const KINDS: [EventKind; 6] = [
    number::PACK_LOT_CORRECT,
    number::PACK_SIZE_CORRECT,
    number::DISPENSE,
    number::DISPENSE_PARTLY,
    number::UNDO,
    number::DISPENSE_RETURN,
];

/// The number of events after which a node without patients moves the cursor to the end of the log.
const MIN_SKIPPED_EVENTS: u64 = 1_000;

/// Minimum time between two runs, so that a busy node does not write the cursor for every block.
const INTERVAL: Duration = Duration::from_millis(500);

/// The actor name that the access log shows if an undo was not requested at this node.
const UNKNOWN_ACTOR: &str = "ledger";
