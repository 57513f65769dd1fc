//! Quarantines packs that a customer has returned as faulty, once their receipt is on the ledger.

use crate::domain::{
    restrictions::{
        holds::{self, Hold},
        usability::{Restriction, Usability},
    },
    trade::service::returns::{is_fault, is_faulty},
};
use medproof_basics::db::{Scope, Table};
use medproof_core::{
    hash::Digest,
    identity::{MemberId, PackId},
    log::LeafIndex,
};
use medproof_ledger::{index::LedgerIndex, items, node::Node};
use medproof_platform::{api::problem::Problem, history, job::Job, submit::Submitter};
use medproof_rules::body::{Act, ReturnReason};
use std::collections::BTreeSet;
use tokio::task::block_in_place;

/// Gives a return the reason "quality" if its sender has blocked one of its batches, because the seller cannot see that.
pub(super) fn state_hold(node: &Node, member: MemberId, act: &mut Act) -> Result<(), Problem> {
    if !matches!(act, Act::Return(it) if !is_fault(it.reason)) {
        return Ok(());
    }
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut batches = BTreeSet::new();
    for pack in history::packs_at(&index, items::affected_by(act), LeafIndex(u64::MAX))? {
        batches.extend(index.lot_of(&pack)?.map(|leaf| (pack.product, leaf.lot)));
    }
    for (product, lot) in batches {
        let found = Usability::new(node, index, member).restrictions(&product, &lot)?;
        if let Act::Return(fields) = act
            && found.iter().any(|it| !matches!(it, Restriction::Ledger { .. }))
        {
            fields.reason = ReturnReason::Quality;
        }
    }
    Ok(())
}

/// The job. Its key is the request that receives the packs, and its intent is the time at which it stops waiting for that.
pub struct ReturnInspection<'a>(pub Submitter<'a>);

impl ReturnInspection<'_> {
    /// Stores the job before the receipt is sent.
    pub(super) fn queue(&self, key: &(MemberId, Digest)) -> Result<(), Problem> {
        let deadline_ms = self.0.node.clock().now().0 + MAX_WAIT_MS;
        Ok(self.0.node.db().write(key.0, |tx| Self::PENDING.insert(tx, key, &deadline_ms))?)
    }

    fn received_packs(&self, (member, request): &(MemberId, Digest)) -> Result<Option<Vec<PackId>>, Problem> {
        let view = self.0.node.view();
        let index = &LedgerIndex::new(&view);
        let Some(at) = index.find_by_request(*member, request)? else { return Ok(None) };
        let mut faulty = Vec::new();
        for item in items::affected_by(&history::act_at(index, at)?) {
            faulty.extend(is_faulty(index, &item.path(&index.paths()))?.then_some(item));
        }
        Ok(Some(history::packs_at(index, faulty, at)?))
    }
}

impl Job for ReturnInspection<'_> {
    type Key = (MemberId, Digest);
    type Intent = u64;
    type Output = ();

    const PENDING: Table<Self::Key, u64> = Table::new("return-inspection");

    fn scope((member, _): &Self::Key) -> Scope {
        (*member).into()
    }

    async fn advance(&self, key: &Self::Key, deadline_ms: &u64) -> Result<Option<()>, Problem> {
        let Some(packs) = block_in_place(|| self.received_packs(key))? else {
            return Ok((self.0.node.clock().now().0 > *deadline_ms).then_some(()));
        };
        let mut is_done = true;
        for chunk in packs.chunks(holds::BATCH_SIZE) {
            is_done &= holds::quarantine(self.0, key.0, chunk, Hold::Contract).await?;
        }
        Ok(is_done.then_some(()))
    }
}

/// Maximum time for which the ledger accepts a signed event.
const MAX_WAIT_MS: u64 = 7 * 86_400_000;
