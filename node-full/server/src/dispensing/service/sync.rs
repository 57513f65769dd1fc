//! Synchronizes patient records with the dispensings and returns on the ledger.
//!
//! A request updates its own record before it responds. In addition, a background task reads the log from a stored
//! cursor. That task handles events that arrive after a crash or a timeout, and undos that were sent through another
//! node. Updates are idempotent, so requests and the background task need no coordination.

use crate::{
    dispensing::service::actor::RequestActor,
    packs::service::history::{DispensingEvent, HistoryReader},
    services::Services,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    rows::RowChange,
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
};
use medproof_records::{AccessContext, DispensedPack, DispensingKey, ResourceId, record_for_product};
use medproof_rules::body::{EventBody, number};
use serde_json::{Value, json};
use std::{sync::Arc, time::Duration};
use tokio::task::block_in_place;

/// Reads the log from the stored cursor to its end, and updates the records.
pub fn catch_up(services: &Services) -> Result {
    let stored = services.rows.get(CURSOR, &[])?.and_then(|bytes| bytes.try_into().ok());
    let mut cursor = stored.map_or(0, u64::from_be_bytes);
    // Take the ledger snapshot before checking for patient links. Each link is stored before its event, so the links of
    // all events in the snapshot are already visible.
    let view = services.node.view();
    if !services.records.has_links()? {
        let end = view.log_size().0;
        return if end.saturating_sub(cursor) < BATCH_SIZE as u64 { Ok(()) } else { save_cursor(services, end) };
    }
    loop {
        let batch = LedgerIndex::new(&view).of_kinds_since(&KINDS, LeafIndex(cursor), BATCH_SIZE)?;
        let Some(last) = batch.last() else { return Ok(()) };
        apply(services, &batch)?;
        cursor = last.0 + 1;
        save_cursor(services, cursor)?;
    }
}

/// Runs [`catch_up`] at the start and after new blocks, until the node stops.
pub async fn run(services: Arc<Services>) {
    let mut tip = services.node.ledger().tip();
    loop {
        let result = block_in_place(|| catch_up(&services));
        if let Err(error) = &result {
            tracing::error!(code = error.code().as_str(), "patients' records lag behind the ledger");
        }
        // If the runtime shut down during the blocking call, it drops the task here. Starting a timer would panic.
        tokio::task::yield_now().await;
        tokio::time::sleep(if result.is_ok() { INTERVAL } else { RETRY_INTERVAL }).await;
        if result.is_ok() && tip.changed().await.is_err() {
            return;
        }
    }
}

/// Updates the records that these events affect.
pub(super) fn apply(services: &Services, events: &[LeafIndex]) -> Result {
    let (view, members) = (services.node.view(), services.node.author().members());
    let index = LedgerIndex::new(&view);
    for event in events {
        let Some(event) = index.event(*event)?.filter(|event| members.contains(&event.head().member)) else { continue };
        let (head, mut reader) = (event.head(), HistoryReader::new(&index));
        let Ok(body) = EventBody::decode(head.kind, event.body()) else { continue };
        let is_reversal = matches!(head.kind, number::UNDO | number::DISPENSE_RETURN);
        for item in items::affected_by(&body.act) {
            let CanonicalItem::Pack(pack) = item else { continue };
            let key = DispensingKey::new(head.member, &body.idempotency, &index.paths().pack(&pack));
            if !is_reversal && !services.records.is_linked(&key)? {
                continue;
            }
            let is_affected =
                |one: &&DispensingEvent| if is_reversal { one.returned > 0 } else { one.id == body.idempotency };
            for dispensing in reader.read(&pack)?.dispensings.iter().filter(is_affected) {
                update_record(services, &index, &pack, dispensing)?;
            }
        }
    }
    Ok(())
}

/// Writes the patient record for a dispensing and its returns. Returns the record's ID, or `None` if the dispensing is
/// not linked to a patient.
pub(super) fn update_record(
    services: &Services,
    index: &LedgerIndex<'_>,
    pack: &PackId,
    dispensing: &DispensingEvent,
) -> Result<Option<ResourceId>> {
    let (records, member, now) = (&services.records, dispensing.head.member, services.node.clock().now());
    let key = DispensingKey::new(member, &dispensing.id, &index.paths().pack(pack));
    if !records.is_linked(&key)? {
        return Ok(None);
    }
    let caller = actor_of(services, member, &dispensing.id)?.caller(member);
    let build = |patient| resource(index, pack, dispensing, patient);
    let record = records.record_dispensing(AccessContext { caller: &caller, now }, &key, build)?;
    if let Some(request) = &dispensing.returned_by {
        let actor = actor_of(services, member, request)?;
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
pub(super) fn actor_of(services: &Services, member: MemberId, request: &Digest) -> Result<RequestActor> {
    let unknown = || RequestActor { subject: UNKNOWN_ACTOR.into(), purpose: None, is_return: false };
    Ok(RequestActor::find(&*services.rows, member, request)?.unwrap_or_else(unknown))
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

fn save_cursor(services: &Services, next: u64) -> Result {
    services.rows.put(vec![RowChange { table: CURSOR, key: Vec::new(), value: Some(next.to_be_bytes().into()) }])
}

const KINDS: [EventKind; 4] = [number::DISPENSE, number::DISPENSE_PARTLY, number::UNDO, number::DISPENSE_RETURN];

/// Single-row table that holds the index of the first unread event.
const CURSOR: &str = "dispensing-cursor";

/// Maximum number of events processed between two saves of the cursor.
const BATCH_SIZE: usize = 1_000;

/// Minimum time between two runs, so that a busy node does not write the cursor for every block.
const INTERVAL: Duration = Duration::from_millis(500);
const RETRY_INTERVAL: Duration = Duration::from_secs(10);

/// The actor name that the access log shows if an undo was not requested at this node.
const UNKNOWN_ACTOR: &str = "ledger";
