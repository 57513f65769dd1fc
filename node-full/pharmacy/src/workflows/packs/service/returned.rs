//! Quarantines packs that a customer has returned as faulty, or that their receiver has confirmed as suspect, once their receipt is on the ledger.

use crate::domain::{
    restrictions::{
        boxes,
        holds::{self, Hold},
        usability::{Restriction, Usability},
    },
    trade::service::returns::{is_fault, is_faulty},
};
use medproof_basics::{
    db::{Scope, Table, Transaction},
    error::Result as NodeResult,
};
use medproof_core::{
    identity::{MemberId, PackId},
    log::LeafIndex,
};
use medproof_ledger::{index::LedgerIndex, items, node::Node};
use medproof_platform::{
    api::problem::Problem,
    history,
    job::{self, Job},
    projection::{self, Cursor, Projection, events_of},
    submit::Submitter,
};
use medproof_rules::body::{Act, Return, ReturnOutside, ReturnReason, number};
use std::collections::BTreeSet;
use tokio::task::block_in_place;

/// Gives a return the reason "quality" if its sender has blocked one of its batches, because the seller cannot see that.
/// A company that is not a member cannot see the ledger's restrictions either.
pub(super) fn state_hold(node: &Node, member: MemberId, act: &mut Act) -> Result<(), Problem> {
    let returned = items::affected_by(act);
    let is_outside = matches!(act, Act::ReturnOutside(_));
    let (Act::Return(Return { reason, .. }) | Act::ReturnOutside(ReturnOutside { reason, .. })) = act else {
        return Ok(());
    };
    if is_fault(*reason) {
        return Ok(());
    }
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut batches = BTreeSet::new();
    for pack in history::packs_at(&index, returned, LeafIndex(u64::MAX))? {
        batches.extend(index.lot_of(&pack)?.map(|leaf| (pack.product, leaf.lot)));
    }
    for (product, lot) in batches {
        let found = Usability::new(node, index, member).restrictions(&product, &lot)?;
        if found.iter().any(|it| !matches!(it, Restriction::Ledger { .. })) {
            *reason = ReturnReason::Quality;
        } else if is_outside && !found.is_empty() && !is_fault(*reason) {
            *reason = ReturnReason::Recall;
        }
    }
    Ok(())
}

/// The job, and the projection that stores one for each arrival of such packs. Its key is that event's log index.
pub struct ReturnInspection<'a>(pub Submitter<'a>);

impl ReturnInspection<'_> {
    /// Inspects the receipts that are new on the ledger, whichever route has sent them.
    pub async fn resume(&self) {
        if let Err(error) = block_in_place(|| projection::catch_up(self.0.node, self)) {
            tracing::error!(code = error.code().as_str(), "receipts were not checked for faulty returns");
        }
        job::resume_all(self.0.node.db(), self).await;
    }

    /// Skips the receipts of an earlier release, whose packs staff have already judged. Call it before the node sends events.
    pub fn start(node: &Node) -> NodeResult {
        CURSOR.start_at(node, node.view().log_size().0)
    }
}

impl Projection for ReturnInspection<'_> {
    fn cursor(&self) -> Cursor {
        CURSOR
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> NodeResult<Vec<u64>> {
        events_of(index, &[number::RECEIVE, number::RETURN], first, limit)
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> NodeResult {
        let event = history::event_at(index, LeafIndex(position))?;
        let member = if let Act::Return(it) = history::act_of(&event)? { it.consignee } else { event.head().member };
        let at = LeafIndex(position);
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

    async fn advance(&self, position: &u64, member: &MemberId) -> Result<Option<()>, Problem> {
        let at = LeafIndex(*position);
        let suspect = block_in_place(|| suspect_packs(&LedgerIndex::new(&self.0.node.view()), *member, at))?;
        let faulty = block_in_place(|| faulty_packs(&LedgerIndex::new(&self.0.node.view()), at))?;
        let mut is_done = true;
        for (packs, hold) in [(suspect, Hold::Suspect), (faulty, Hold::Contract)] {
            for chunk in packs.chunks(holds::BATCH_SIZE) {
                is_done &= holds::quarantine(self.0, *member, chunk, hold).await?;
            }
        }
        Ok(is_done.then_some(()))
    }
}

/// Lists the packs that arrive with the event `at`, and that a confirmed alert of `member` blocks.
fn suspect_packs(index: &LedgerIndex<'_>, member: MemberId, at: LeafIndex) -> NodeResult<Vec<PackId>> {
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
fn faulty_packs(index: &LedgerIndex<'_>, at: LeafIndex) -> NodeResult<Vec<PackId>> {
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
