//! Reports suspect packs on the ledger and quarantines them.
//!
//! A step is stored together with the alert that asks for it, and removed once the ledger has it. A report's request ID
//! derives from the member, the pack and the reason, so no retry and no second node of the member records it twice.
//!
//! | table | key | value |
//! |---|---|---|
//! | suspect-step | member u32 ‖ pack ‖ the report's reason u8, or 255 for the quarantine | for a quarantine, the alert's ID |

use crate::{
    alerts::service::load,
    packs::service::holds::{self, Hold},
    services::Services,
    suspects::types::{FollowUpState, SuspectReason},
};
use futures_util::future::join_all;
use medproof_basics::{
    alert::Alert,
    code::Code,
    error::{NodeError, Result},
    rows::RowChange,
};
use medproof_core::{
    encoding::{DecodeError, Reader, WireFormat},
    hash::{Digest, sha256},
    identity::{MemberId, PackId},
    leaf::Leaf,
};
use medproof_ledger::index::{LedgerIndex, StockStatus};
use medproof_rules::body::{self, Act, EventBody, PackIdList, Suspicion, SuspicionReason};

/// Builds the row that queues a report.
pub(super) fn report_row(member: MemberId, pack: &PackId, reason: SuspectReason) -> RowChange {
    RowChange { table: STEPS, key: key(member, pack, ledger_reason(reason)), value: Some(Vec::new()) }
}

/// Builds the row that queues a quarantine for `alert`.
pub(super) fn quarantine_row(member: MemberId, pack: &PackId, alert: &Alert) -> RowChange {
    RowChange { table: STEPS, key: key(member, pack, QUARANTINE), value: Some(alert.id.clone().into_bytes()) }
}

/// Tries each queued step once. A step that fails stays queued and does not hold up the others.
pub(super) async fn take_all(services: &Services) -> Result {
    let (mut from, mut result) = (Vec::new(), Ok(()));
    loop {
        let page = services.rows.from(STEPS, &from, MAX_CONCURRENT_STEPS)?;
        let Some((last, _)) = page.last() else { return result };
        from = [&last[..], &[0]].concat();
        result = result.and(take(services, page.into_iter().map(|(key, _)| key).collect()).await);
    }
}

/// Tries the steps with these keys concurrently, so that they can share a block.
pub(super) async fn take(services: &Services, keys: Vec<Vec<u8>>) -> Result {
    let steps: Vec<_> = keys.into_iter().take(MAX_CONCURRENT_STEPS).map(|key| take_one(services, key)).collect();
    join_all(steps).await.into_iter().collect()
}

/// Returns the state of the member's report of a pack.
pub(super) fn report_state(
    services: &Services,
    member: MemberId,
    pack: &PackId,
    reason: SuspectReason,
) -> Result<FollowUpState> {
    let key = key(member, pack, ledger_reason(reason));
    let is_queued = services.rows.get(STEPS, &key)?.is_some();
    Ok(state(is_reported(services, member, &key)?, is_queued))
}

/// Returns the state of a pack's quarantine, or `None` if the member does not have the pack in stock.
pub(super) fn quarantine_state(services: &Services, member: MemberId, pack: &PackId) -> Result<Option<FollowUpState>> {
    let is_queued = services.rows.get(STEPS, &key(member, pack, QUARANTINE))?.is_some();
    let view = services.node.view();
    let index = LedgerIndex::new(&view);
    let path = index.paths().pack(pack);
    let Some(Leaf::Pack(leaf)) = index.leaf(&path)? else { return Ok(None) };
    let is_quarantined = holds::is_quarantined(&leaf);
    Ok(holds::is_in_stock(&index, member, &path, &leaf)?.then_some(state(is_quarantined, is_queued)))
}

async fn take_one(services: &Services, key: Vec<u8>) -> Result {
    let (member, pack, step) = parse(&key).map_err(|cause| damaged().with_source(cause))?;
    if step == QUARANTINE {
        if may_come_back(services, member, &pack, &key)?
            || !holds::quarantine(services, member, &[pack], Hold::Suspect).await?
        {
            return Ok(());
        }
    } else if !is_reported(services, member, &key)? {
        let reason = SuspicionReason::from_number(step).ok_or_else(damaged)?;
        let act = Act::Suspicion(Suspicion { reason, packs: PackIdList(vec![pack]) });
        holds::send(services, member, &EventBody::new(request_id(member, &key), act)).await?;
    }
    services.rows.put(vec![RowChange { table: STEPS, key, value: None }])
}

/// Returns true if the member has dispensed the pack and its alert is not dismissed. The quarantine then waits, because
/// an undo or a patient's return would put the pack back on the shelf.
fn may_come_back(services: &Services, member: MemberId, pack: &PackId, key: &[u8]) -> Result<bool> {
    let view = services.node.view();
    let index = LedgerIndex::new(&view);
    let path = index.paths().pack(pack);
    let Some(Leaf::Pack(leaf)) = index.leaf(&path)? else { return Ok(false) };
    let standing = index.pack_standing(&path, &leaf)?;
    if (standing.holder, standing.status) != (member, StockStatus::Dispensed) {
        return Ok(false);
    }
    let alert = services.rows.get(STEPS, key)?.map(|id| load(&*services.rows, &id)).transpose()?.flatten();
    Ok(alert.is_some_and(|alert| super::raise::is_open(&alert) || super::is_confirmed(&alert)))
}

fn is_reported(services: &Services, member: MemberId, key: &[u8]) -> Result<bool> {
    Ok(LedgerIndex::new(&services.node.view()).find_by_request(member, &request_id(member, key))?.is_some())
}

const fn state(is_recorded: bool, is_queued: bool) -> FollowUpState {
    match (is_recorded, is_queued) {
        (true, _) => FollowUpState::Recorded,
        (false, true) => FollowUpState::Pending,
        (false, false) => FollowUpState::NotStarted,
    }
}

fn request_id(member: MemberId, key: &[u8]) -> Digest {
    body::idempotency(member, &sha256(key).0, STEPS.as_bytes())
}

/// Returns the number that a report has on the ledger. The ledger has none for a pack that is held elsewhere; readers
/// infer that reason from the pack's holder.
const fn ledger_reason(reason: SuspectReason) -> u8 {
    if matches!(reason, SuspectReason::HeldElsewhere) { SuspectReason::Other as u8 } else { reason as u8 }
}

fn key(member: MemberId, pack: &PackId, step: u8) -> Vec<u8> {
    [&member.0.to_be_bytes()[..], &pack.to_wire(), &[step]].concat()
}

fn parse(key: &[u8]) -> std::result::Result<(MemberId, PackId, u8), DecodeError> {
    let mut reader = Reader::new(key);
    Ok((MemberId(reader.u32()?), PackId::get(&mut reader)?, reader.u8()?))
}

fn damaged() -> NodeError {
    NodeError::new(Code::NodeIndex).with("table", STEPS)
}

const STEPS: &str = "suspect-step";
const QUARANTINE: u8 = u8::MAX;
const MAX_CONCURRENT_STEPS: usize = 32;
