//! Packs that must go into quarantine on arrival: those that a customer has returned as faulty, and those that their
//! receiver has confirmed as suspect.
//!
//! The quarantine is a second event. Until the ledger has it, `awaiting_quarantine` blocks the packs.

use super::{
    boxes,
    quarantines::{self, Placement},
};
use medproof_basics::{
    db::{Scope, Table, Transaction},
    error::Result,
};
use medproof_core::{
    identity::{MemberId, PackId},
    leaf::{Leaf, State},
    log::LeafIndex,
    state::Path,
};
use medproof_ledger::{index::LedgerIndex, items, node::Node};
use medproof_platform::{
    api::problem::Problem,
    history,
    job::{self, Job},
    projection::{self, Cursor, Projection, events_of},
    submit::Submitter,
};
use medproof_rules::body::{Act, PackHoldReason, Return, ReturnOutside, ReturnReason, number};
use std::collections::HashSet;
use tokio::task::block_in_place;

/// The job, and the projection that stores one for each arrival of such packs. Its key is that event's log index.
pub struct ReturnInspection<'a>(pub Submitter<'a>);

impl ReturnInspection<'_> {
    /// Inspects the receipts that are new on the ledger, whichever route has sent them. Returns false after an error.
    pub async fn resume(&self) -> bool {
        let read = block_in_place(|| projection::catch_up(self.0.node, self));
        if let Err(error) = &read {
            tracing::error!(code = error.code().as_str(), "receipts were not checked for faulty returns");
        }
        job::resume_all(self.0.node.db(), self).await && read.is_ok()
    }

    /// Skips the receipts of an earlier release, whose packs staff have already judged. Call it before the node sends events.
    pub fn start(node: &Node) -> Result {
        CURSOR.start_at(node, node.view().log_size().0)
    }
}

impl Projection for ReturnInspection<'_> {
    fn cursor(&self) -> Cursor {
        CURSOR
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        arrivals(index, first, limit)
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        let at = LeafIndex(position);
        let member = receiver(index, at)?;
        if self.0.node.author().members().contains(&member)
            && !(faulty_packs(index, at)?.is_empty() && suspect_packs(index, member, at)?.is_empty())
        {
            Self::PENDING.insert(tx, &position, &member)?;
        }
        Ok(())
    }
}

impl Job for ReturnInspection<'_> {
    type Key = u64;
    type Intent = MemberId;
    type Output = ();

    const PENDING: Table<u64, MemberId> = Table::new(TABLE);

    fn scope(_: &u64) -> Scope {
        TABLE.into()
    }

    async fn advance(&self, position: &u64, member: &MemberId) -> std::result::Result<Option<()>, Problem> {
        let at = LeafIndex(*position);
        let suspect = block_in_place(|| suspect_packs(&LedgerIndex::new(&self.0.node.view()), *member, at))?;
        let faulty = block_in_place(|| faulty_packs(&LedgerIndex::new(&self.0.node.view()), at))?;
        let mut is_done = true;
        for (packs, reason) in [(suspect, PackHoldReason::SuspectedFalsification), (faulty, PackHoldReason::Quality)] {
            for chunk in packs.chunks(quarantines::BATCH_SIZE) {
                is_done &= quarantines::quarantine_for(self.0, *member, chunk, (Placement::SetAside, reason)).await?;
            }
        }
        Ok(is_done.then_some(()))
    }
}

/// Lists a member's packs that the job has yet to quarantine.
pub(crate) fn awaiting_quarantine(index: &LedgerIndex<'_>, member: MemberId) -> Result<HashSet<PackId>> {
    let mut positions = ReturnInspection::PENDING.all(index.view()).keys().collect::<Result<Vec<_>>>()?;
    if let Some(first) = CURSOR.get(index.view())? {
        positions.extend(arrivals(index, first, usize::MAX)?);
    }
    let mut found = HashSet::new();
    for at in positions.into_iter().map(LeafIndex) {
        if receiver(index, at)? != member {
            continue;
        }
        for pack in [suspect_packs(index, member, at)?, faulty_packs(index, at)?].concat() {
            if let Some(Leaf::Pack(leaf)) = index.leaf(&index.paths().pack(&pack))?
                && matches!(leaf.state.known(), Some(State::Active | State::PartlyDispensed))
            {
                found.insert(pack);
            }
        }
    }
    Ok(found)
}

/// Returns true if a reason questions the goods themselves.
pub(crate) const fn is_fault(reason: ReturnReason) -> bool {
    matches!(reason, ReturnReason::Recall | ReturnReason::Expired | ReturnReason::Damaged | ReturnReason::Quality)
}

/// Returns true if an item's newest shipment was a return for such a reason.
pub(crate) fn is_faulty(index: &LedgerIndex<'_>, item: &Path) -> Result<bool> {
    let Some((at, number::RETURN | number::RETURN_OUTSIDE)) = history::last_journey(index, item, LeafIndex(u64::MAX))?
    else {
        return Ok(false);
    };
    Ok(matches!(
        history::act_at(index, at)?,
        Act::Return(Return { reason, .. }) | Act::ReturnOutside(ReturnOutside { reason, .. }) if is_fault(reason)
    ))
}

/// Lists the events with which packs can arrive.
fn arrivals(index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
    events_of(index, &[number::RECEIVE, number::RETURN], first, limit)
}

fn receiver(index: &LedgerIndex<'_>, at: LeafIndex) -> Result<MemberId> {
    let event = history::event_at(index, at)?;
    Ok(if let Act::Return(it) = history::act_of(&event)? { it.consignee } else { event.head().member })
}

/// Lists the packs that arrive with the event `at`, and that a confirmed alert of `member` blocks.
fn suspect_packs(index: &LedgerIndex<'_>, member: MemberId, at: LeafIndex) -> Result<Vec<PackId>> {
    let mut suspect = Vec::new();
    if boxes::has_suspects(index, member)? {
        for pack in history::packs_at(index, items::affected_by(&history::act_at(index, at)?), at)? {
            suspect.extend(boxes::is_suspect(index, member, &pack)?.then_some(pack));
        }
    }
    Ok(suspect)
}

/// Lists the faulty packs that arrive with the event `at`, except those that staff have released since. An opened pack
/// arrives with its return.
fn faulty_packs(index: &LedgerIndex<'_>, at: LeafIndex) -> Result<Vec<PackId>> {
    let act = history::act_at(index, at)?;
    let mut faulty = Vec::new();
    for item in items::affected_by(&act) {
        let has_arrived = matches!(act, Act::Receive(_)) || history::arrived_with_return(index, &item, at)?;
        faulty.extend((has_arrived && is_faulty(index, &item.path(&index.paths()))?).then_some(item));
    }
    let mut packs = Vec::new();
    for pack in history::packs_at(index, faulty, at)? {
        let steps = index.custody(&index.paths().pack(&pack))?;
        let is_released = steps.iter().any(|(it, step)| *it > at && step.entry().kind == number::RELEASE);
        packs.extend((!is_released).then_some(pack));
    }
    Ok(packs)
}

const TABLE: &str = "faulty-return-job";
const CURSOR: Cursor = Cursor::new("faulty-return-cursor", TABLE);
