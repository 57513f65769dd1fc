//! Keeps the ledger in line with the recall notices: their packs are in quarantine until the notice is lifted.
//!
//! The work is derived from the ledger's state, so it resumes after a crash and also finds packs that arrive later.

use super::{blocking, notices};
use crate::domain::restrictions::{holds, holds::Hold, types::StockNotice};
use medproof_basics::{
    db::{Scope, Table},
    error::Result,
};
use medproof_core::identity::{MemberId, PackId};
use medproof_ledger::{
    index::{LedgerIndex, StockEntry, StockStatus},
    node::Node,
};
use medproof_platform::{api::problem::Problem, job, job::Job, submit::Submitter};
use std::{
    collections::HashMap,
    time::{Duration, Instant},
};
use tokio::{task::block_in_place, time::timeout};

/// For each notice, the member's stock at the last time that all of it was in quarantine.
type CheckedStock = HashMap<String, Vec<StockEntry>>;

/// Enforces all notices, until the node stops.
pub async fn run(submitter: Submitter<'_>) {
    let (mut checked, mut since) = (CheckedStock::new(), Instant::now());
    loop {
        if since.elapsed() > RECHECK_INTERVAL {
            (checked, since) = (CheckedStock::new(), Instant::now());
        }
        job::resume_all(submitter.node.db(), &NoticeRelease(submitter)).await;
        for member in submitter.node.author().members() {
            if let Err(error) = enforce(submitter, member, &mut checked).await {
                tracing::error!(code = error.code().as_str(), "the ledger lags behind a recall notice");
            }
        }
        tokio::time::sleep(INTERVAL).await;
    }
}

/// Waits a few seconds for `work`, and returns true if it is complete. The background task finishes the rest.
pub(super) async fn attempt<E: Into<Problem>>(work: impl Future<Output = std::result::Result<bool, E>>) -> bool {
    timeout(REQUEST_TIMEOUT, work).await.unwrap_or(Ok(false)).unwrap_or_else(|error| {
        tracing::warn!(code = error.into().code(), "a recall notice is not on the ledger yet");
        false
    })
}

/// Quarantines the member's packs that a notice covers. Returns true once the ledger shows all of them in quarantine.
pub(super) async fn quarantine(submitter: Submitter<'_>, member: MemberId, notice: &StockNotice) -> Result<bool> {
    // A release must not overtake a quarantine of the same packs.
    let _guard = submitter.node.db().mutex(NoticeRelease::PENDING.name(), &member).lock_owned().await;
    let mut is_done = true;
    for packs in block_in_place(|| unquarantined(submitter.node, member, notice))?.chunks(holds::BATCH_SIZE) {
        is_done &= holds::quarantine(submitter, member, packs, Hold::Notice).await?;
    }
    Ok(is_done)
}

/// Releases the packs of the member's lifted notices. Returns true once none is left.
pub(super) async fn release(submitter: Submitter<'_>, member: MemberId) -> std::result::Result<bool, Problem> {
    job::run(submitter.node.db(), &NoticeRelease(submitter), &member).await
}

/// The job that releases the packs of a member's lifted notices. Its intent is the ID of the newest one.
pub(super) struct NoticeRelease<'a>(Submitter<'a>);

impl Job for NoticeRelease<'_> {
    type Key = MemberId;
    type Intent = String;
    type Output = ();

    const PENDING: Table<MemberId, String> = Table::new("notice-lifted");

    fn scope(member: &MemberId) -> Scope {
        (*member).into()
    }

    async fn advance(&self, member: &MemberId, _: &String) -> std::result::Result<Option<()>, Problem> {
        let is_done =
            holds::release(self.0, *member, |index, pack| blocking::is_recalled(index, *member, pack)).await?;
        Ok(is_done.then_some(()))
    }
}

async fn enforce(submitter: Submitter<'_>, member: MemberId, checked: &mut CheckedStock) -> Result {
    let mut result = Ok(());
    for notice in notices::in_force(&submitter.node.view(), member)? {
        // Finding the packs reads every pack of the product, so do it only when the member's counts have changed.
        let stock = block_in_place(|| stock(submitter.node, member, &notice))?;
        if checked.get(&notice.id) != Some(&stock) {
            match quarantine(submitter, member, &notice).await {
                Ok(true) => drop(checked.insert(notice.id, stock)),
                unfinished => result = result.and(unfinished.map(drop)),
            }
        }
    }
    result
}

fn stock(node: &Node, member: MemberId, notice: &StockNotice) -> Result<Vec<StockEntry>> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let Some((product, lots)) = notices::scope(&index, notice)? else { return Ok(Vec::new()) };
    let mut stock = Vec::new();
    for lot in &lots {
        stock.extend(index.stock(Some(&product), Some(lot))?.into_iter().filter(|row| row.member == member));
    }
    Ok(stock)
}

fn unquarantined(node: &Node, member: MemberId, notice: &StockNotice) -> Result<Vec<PackId>> {
    let is_in_stock = |row: &StockEntry| matches!(row.standing, StockStatus::Held | StockStatus::InTransit);
    // The notice may have been lifted while this task waited for its turn.
    if !notices::is_in_force(&node.view(), member, notice)? || !stock(node, member, notice)?.iter().any(is_in_stock) {
        return Ok(Vec::new());
    }
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let Some((product, lots)) = notices::scope(&index, notice)? else { return Ok(Vec::new()) };
    holds::unquarantined(&index, member, &product, &lots)
}

const INTERVAL: Duration = Duration::from_secs(5);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(20);

/// The interval of full checks, which find changes that leave the counts as they were.
const RECHECK_INTERVAL: Duration = Duration::from_secs(3_600);
