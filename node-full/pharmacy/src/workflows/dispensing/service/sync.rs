//! Synchronizes patient records with the dispensings and returns on the ledger.
//!
//! A request updates its own record before it responds. In addition, a background task reads the log from a stored
//! cursor. That task handles events that arrive after a crash or a timeout, and undos that were sent through another
//! node. Updates are idempotent, so requests and the background task need no coordination.

use crate::domain::pack_history::{DispensingEvent, HistoryReader};
use medproof_basics::{
    code::Code,
    db::Transaction,
    error::{NodeError, Result},
};
use medproof_core::{
    event::EventKind,
    hash::Digest,
    identity::{MemberId, PackId, ProductCode},
    leaf::Leaf,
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
use medproof_records::{
    AccessContext, DispensedPack, DispensingKey, PatientRecordStore, ResourceId, record_for_product,
};
use medproof_rules::body::{EventBody, number};
use serde_json::{Value, json};
use std::time::Duration;

/// Reads the log from the stored cursor to its end, and updates the records.
pub fn catch_up(node: &Node, records: &PatientRecordStore) -> Result {
    projection::catch_up(node, &PatientRecords(node, records))
}

/// Runs [`catch_up`] at the start and after new blocks, until the node stops.
pub async fn run(node: &Node, records: &PatientRecordStore) {
    projection::follow(node, &PatientRecords(node, records), INTERVAL).await;
}

/// The projection of dispensings into patients' records. The record store has its own transactions, so all of the work
/// is in [`Projection::prepare`].
struct PatientRecords<'a>(&'a Node, &'a PatientRecordStore);

impl Projection for PatientRecords<'_> {
    fn cursor(&self) -> Cursor {
        Cursor::new("dispensing-cursor", "dispensing-cursor")
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        // Each link is stored before its event, so the links of all events in `index` are already visible.
        if self.1.has_links()? {
            return events_of(index, &KINDS, first, limit);
        }
        let end = index.view().log_size().0;
        Ok(Vec::from_iter((end.saturating_sub(first) >= MIN_SKIPPED_EVENTS).then(|| end - 1)))
    }

    fn prepare(&self, positions: &[u64]) -> Result {
        apply(self.0, self.1, &positions.iter().copied().map(LeafIndex).collect::<Vec<_>>())
    }

    fn apply(&self, _: &Transaction<'_>, _: &LedgerIndex<'_>, _: u64) -> Result {
        Ok(())
    }
}

/// Updates the records that these events affect.
pub(super) fn apply(node: &Node, records: &PatientRecordStore, events: &[LeafIndex]) -> Result {
    let (view, members) = (node.view(), node.author().members());
    let index = LedgerIndex::new(&view);
    for event in events {
        let Some(event) = index.event(*event)?.filter(|event| members.contains(&event.head().member)) else { continue };
        let (head, mut reader) = (event.head(), HistoryReader::new(&index));
        let Ok(body) = EventBody::decode(head.kind, event.body()) else { continue };
        let is_reversal = matches!(head.kind, number::UNDO | number::DISPENSE_RETURN);
        for item in items::affected_by(&body.act) {
            let CanonicalItem::Pack(pack) = item else { continue };
            let key = DispensingKey::new(head.member, &body.idempotency, &index.paths().pack(&pack));
            if !is_reversal && !records.is_linked(&key)? {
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
    let build = |patient| resource(index, pack, dispensing, patient);
    let record = records.record_dispensing(AccessContext { caller: &caller, now }, &key, build)?;
    if let Some(request) = &dispensing.returned_by {
        let actor = actor_of(node, member, request)?;
        let is_mistake = dispensing.outstanding() == 0 && !actor.is_return;
        let outstanding = Some(dispensing.outstanding()).filter(|_| !is_mistake);
        records.record_return(
            AccessContext { caller: &actor.caller(member), now },
            &key,
            dispensing.returned,
            outstanding,
        )?;
    }
    Ok(record)
}

/// Returns the actor who made a request, for the patient's access log.
pub(super) fn actor_of(node: &Node, member: MemberId, request: &Digest) -> Result<RequestActor> {
    let unknown = || RequestActor { subject: UNKNOWN_ACTOR.into(), purpose: None, is_return: false };
    Ok(RequestActor::find(&node.view(), member, request)?.unwrap_or_else(unknown))
}

/// Builds the FHIR `MedicationDispense` or, for a vaccine, `Immunization`. It uses the ledger's product and lot data, so
/// that the record can be found if the lot is recalled.
fn resource(
    index: &LedgerIndex<'_>,
    pack: &PackId,
    dispensing: &DispensingEvent,
    patient: ResourceId,
) -> Result<Value> {
    let (path, missing) = (index.paths().pack(pack), || NodeError::new(Code::NodeState).with("leaf", "lot"));
    let Some(Leaf::Pack(leaf)) = index.leaf(&path)? else { return Err(missing()) };
    let Some(Leaf::Lot(lot)) = index.leaf(&leaf.lot.path(&path))? else { return Err(missing()) };
    let name = medicine_name(index, &pack.product)?;
    let (patient, time) = (patient.to_string(), dispensing.head.time);
    let given = DispensedPack {
        patient: &patient,
        pack,
        name: &name,
        lot: Some(lot.lot.as_str()),
        expiry: Some(lot.expiry),
        time,
    };
    finish_resource(index, &pack.product, given.to_fhir(), dispensing.amount.into())
}

/// Returns a medicine's names and strength, for its record.
pub(super) fn medicine_name(index: &LedgerIndex<'_>, product: &ProductCode) -> Result<String> {
    let words = index.product_info(product)?.into_iter().flat_map(|info| [info.name_zh, info.name_en, info.strength]);
    Ok(words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" "))
}

/// Adds the quantity to a `MedicationDispense`, and turns a vaccine's into an `Immunization`.
pub(super) fn finish_resource(
    index: &LedgerIndex<'_>,
    product: &ProductCode,
    mut resource: Value,
    amount: u64,
) -> Result<Value> {
    if let Value::Object(members) = &mut resource {
        members.insert("quantity".into(), json!({ "value": amount }));
    }
    Ok(match index.product_info(product)? {
        Some(product) => record_for_product(resource, &product),
        None => resource,
    })
}

const KINDS: [EventKind; 4] = [number::DISPENSE, number::DISPENSE_PARTLY, number::UNDO, number::DISPENSE_RETURN];

/// The number of events after which a node without patients moves the cursor to the end of the log.
const MIN_SKIPPED_EVENTS: u64 = 1_000;

/// Minimum time between two runs, so that a busy node does not write the cursor for every block.
const INTERVAL: Duration = Duration::from_millis(500);

/// The actor name that the access log shows if an undo was not requested at this node.
const UNKNOWN_ACTOR: &str = "ledger";
