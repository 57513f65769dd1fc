//! Keeps the ledger in line with the recall notices: their packs are in quarantine until the notice is lifted.
//!
//! The work is derived from the ledger's state, so it resumes after a crash and also finds packs that arrive later.

use super::{blocking, notices};
use crate::{
    packs::service::holds::{self, Hold},
    recalls::types::notice::StockNotice,
    services::Services,
};
use medproof_basics::error::Result;
use medproof_core::identity::{MemberId, PackId};
use medproof_ledger::index::{LedgerIndex, StockEntry, StockStatus};
use std::{
    collections::HashMap,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{sync::Mutex, task::block_in_place, time::timeout};

/// For each notice, the member's stock at the last time that all of it was in quarantine.
type CheckedStock = HashMap<String, Vec<StockEntry>>;

/// Enforces all notices, until the node stops.
pub(crate) async fn run(services: Arc<Services>) {
    let (mut checked, mut since) = (CheckedStock::new(), Instant::now());
    loop {
        if since.elapsed() > RECHECK_INTERVAL {
            (checked, since) = (CheckedStock::new(), Instant::now());
        }
        for member in services.node.author().members() {
            if let Err(error) = enforce(&services, member, &mut checked).await {
                tracing::error!(code = error.code().as_str(), "the ledger lags behind a recall notice");
            }
        }
        tokio::time::sleep(INTERVAL).await;
    }
}

/// Waits a few seconds for `work`, and returns true if it is complete. The background task finishes the rest.
pub(super) async fn attempt(work: impl Future<Output = Result<bool>>) -> bool {
    timeout(REQUEST_TIMEOUT, work).await.unwrap_or(Ok(false)).unwrap_or_else(|error| {
        tracing::warn!(code = error.code().as_str(), "a recall notice is not on the ledger yet");
        false
    })
}

/// Quarantines the member's packs that a notice covers. Returns true once the ledger shows all of them in quarantine.
pub(super) async fn quarantine(services: &Services, member: MemberId, notice: &StockNotice) -> Result<bool> {
    let _lock = WORK.lock().await;
    let mut is_done = true;
    for packs in block_in_place(|| unquarantined(services, member, notice))?.chunks(holds::BATCH_SIZE) {
        is_done &= holds::quarantine(services, member, packs, Hold::Notice).await?;
    }
    Ok(is_done)
}

/// Releases the packs of the member's lifted notices. Returns true once none is left.
pub(super) async fn release(services: &Services, member: MemberId) -> Result<bool> {
    let rows = &*services.rows;
    let Some(lifted) = notices::unreleased(rows, member)? else { return Ok(true) };
    let _lock = WORK.lock().await;
    let is_done =
        holds::release(services, member, |index, pack| blocking::is_recalled(index, rows, member, pack)).await?;
    if is_done {
        notices::mark_released(rows, member, &lifted)?;
    }
    Ok(is_done)
}

async fn enforce(services: &Services, member: MemberId, checked: &mut CheckedStock) -> Result {
    let mut result = release(services, member).await.map(drop);
    for notice in notices::in_force(&*services.rows, member)? {
        // Finding the packs reads every pack of the product, so do it only when the member's counts have changed.
        let stock = block_in_place(|| stock(services, member, &notice))?;
        if checked.get(&notice.id) != Some(&stock) {
            match quarantine(services, member, &notice).await {
                Ok(true) => drop(checked.insert(notice.id, stock)),
                unfinished => result = result.and(unfinished.map(drop)),
            }
        }
    }
    result
}

fn stock(services: &Services, member: MemberId, notice: &StockNotice) -> Result<Vec<StockEntry>> {
    let view = services.node.view();
    let index = LedgerIndex::new(&view);
    let Some((product, lots)) = notices::scope(&index, notice)? else { return Ok(Vec::new()) };
    let mut stock = Vec::new();
    for lot in &lots {
        stock.extend(index.stock(Some(&product), Some(lot))?.into_iter().filter(|row| row.member == member));
    }
    Ok(stock)
}

fn unquarantined(services: &Services, member: MemberId, notice: &StockNotice) -> Result<Vec<PackId>> {
    let is_in_stock = |row: &StockEntry| matches!(row.standing, StockStatus::Held | StockStatus::InTransit);
    // The notice may have been lifted while this task waited for its turn.
    if !notices::is_in_force(&*services.rows, member, notice)?
        || !stock(services, member, notice)?.iter().any(is_in_stock)
    {
        return Ok(Vec::new());
    }
    let view = services.node.view();
    let index = LedgerIndex::new(&view);
    let Some((product, lots)) = notices::scope(&index, notice)? else { return Ok(Vec::new()) };
    holds::unquarantined(&index, member, &product, &lots)
}

/// The lock that keeps a release from overtaking a quarantine of the same packs.
static WORK: Mutex<()> = Mutex::const_new(());

const INTERVAL: Duration = Duration::from_secs(5);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(20);

/// The interval of full checks, which find changes that leave the counts as they were.
const RECHECK_INTERVAL: Duration = Duration::from_secs(3_600);
