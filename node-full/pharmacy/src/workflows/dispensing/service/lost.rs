//! Finds the dispensings whose patient was lost in a recovery.
//!
//! Other nodes return the blocks after a backup, but not this node's own rows. The node stores a request's actor before it
//! signs a dispensing. So a dispensing in its lane that has neither an actor nor a patient was made after the backup.

use crate::{
    domain::{medicines::service::links, pack_history::HistoryReader},
    workflows::dispensing::types::LostDispensing,
};
use medproof_basics::{
    alert::Alert,
    clock::Clock,
    code::Code,
    db::{Database, Readable, Table, Transaction},
    error::Result,
    identifiers::product_text,
};
use medproof_core::{
    coverage::is_same_lot,
    hash::Digest,
    header::UnixMillis,
    identity::{MemberId, PackId, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::{
    chain::Ledger,
    index::LedgerIndex,
    items::{self, CanonicalItem},
    node::Node,
};
use medproof_platform::submit::actor::RequestActor;
use medproof_records::{DispensingKey, PatientRecordStore};
use medproof_rules::body::{EventBody, number};
use serde_json::json;
use std::sync::Arc;

/// Records that `ledger` was just restored from a backup that may lack the latest changes.
pub fn note_recovery(ledger: &Arc<Ledger>) -> Result {
    let end = ledger.view().log_size().0;
    let db = Database::new(Arc::<Ledger>::clone(ledger));
    db.write(RECOVERIES.name(), |tx| RECOVERIES.insert(tx, &end, &Clock::wall().now()))
}

/// Lists a member's lost dispensings of a medicine or batch, oldest first. Leaves out those that came back in full, and
/// those whose request was repeated.
pub fn list(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
    lot: Option<&str>,
) -> Result<Vec<LostDispensing>> {
    let mut reader = HistoryReader::new(index);
    let mut found = Vec::new();
    for product in links::products(index, member, &links::canonical(index, product)?)? {
        for key in LOST.under(index.view(), &(member, product)).keys() {
            let (_, _, pack, request) = key?;
            // The batch is read now, because staff can correct it.
            let Some(leaf) = index.lot_of(&pack)? else { continue };
            let is_other_lot = lot.is_some_and(|lot| !is_same_lot(leaf.lot.as_str(), lot));
            if is_other_lot || RequestActor::find(index.view(), member, &request)?.is_some() {
                continue;
            }
            let history = reader.read(&pack)?;
            found.extend(history.find(&request).filter(|event| event.outstanding() > 0).map(|event| LostDispensing {
                product: product_text(&pack.product),
                lot: leaf.lot.as_str().into(),
                serial: pack.serial.as_str().into(),
                time_ms: event.head.time.0,
            }));
        }
    }
    found.sort_by_key(|dispensing| dispensing.time_ms);
    Ok(found)
}

/// Returns the time of the latest recovery whose backup lacked the event at `position`.
pub(super) fn recovery_time(rows: &impl Readable, position: u64) -> Result<Option<UnixMillis>> {
    let recoveries = RECOVERIES.all(rows).collect::<Result<Vec<_>>>()?;
    Ok(recoveries.into_iter().filter(|(end, _)| *end <= position).map(|(_, time)| time).max())
}

/// Stores the event at `position` and raises an alert, if it is a lost dispensing.
pub(super) fn detect(
    node: &Node,
    records: &PatientRecordStore,
    tx: &Transaction<'_>,
    index: &LedgerIndex<'_>,
    position: u64,
) -> Result {
    let Some(recovered) = recovery_time(index.view(), position)? else { return Ok(()) };
    let Some(event) = index.event(LeafIndex(position))? else { return Ok(()) };
    let head = event.head();
    let is_candidate = matches!(head.kind, number::DISPENSE | number::DISPENSE_PARTLY)
        && head.time.0 <= recovered.0.saturating_add(MAX_OVERLAP_MS)
        && head.lane == node.config().member.lane
        && node.author().members().contains(&head.member);
    if !is_candidate {
        return Ok(());
    }
    let Ok(EventBody { idempotency, act, .. }) = EventBody::decode(head.kind, event.body()) else { return Ok(()) };
    if idempotency == Digest::ZERO || RequestActor::find(index.view(), head.member, &idempotency)?.is_some() {
        return Ok(());
    }
    let mut packs = Vec::new();
    for item in items::affected_by(&act) {
        if let CanonicalItem::Pack(pack) = item
            && !records.is_linked(&DispensingKey::new(head.member, &idempotency, &index.paths().pack(&pack)))?
        {
            packs.push(json!({ "product": product_text(&pack.product), "serial": pack.serial.as_str() }));
            LOST.insert(tx, &(head.member, pack.product.clone(), pack, idempotency), &())?;
        }
    }
    packs.chunks(MAX_PACKS_PER_ALERT).try_for_each(|packs| {
        let details = json!({ "items": packs, "dispensed_ms": head.time.0 });
        Alert::new("stock", Code::NodePatientUnknown.as_str(), node.clock().now(), details)?
            .for_member(head.member)
            .save(tx)
    })
}

/// The time of each recovery, by the size of its backup's log.
const RECOVERIES: Table<u64, UnixMillis> = Table::new("recovery-time");

/// The lost dispensings, with their request IDs.
const LOST: Table<(MemberId, ProductCode, PackId, Digest), ()> = Table::new("lost-dispensing");

/// The time after a recovery in which an event can still be the old node's: it may have run on, or its clock differed.
const MAX_OVERLAP_MS: u64 = 86_400_000;

const MAX_PACKS_PER_ALERT: usize = 100;
