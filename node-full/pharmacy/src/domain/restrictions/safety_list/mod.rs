//! The node's work for the safety list (`docs/reference/safety-list.md`). It is derived from the ledger's state, so it
//! resumes after a crash.

mod changes;
mod findings;
pub(crate) mod leaves;
pub(crate) mod lines;
mod linked;
mod names;
pub(super) mod orders;
mod upkeep;

use super::letters::received::{self, StockHistory};
use changes::{ChangedProducts, ListChanges};
use medproof_platform::{api::problem::Problem, submit::Submitter};
use medproof_rules::body::number;
use std::time::{Duration, Instant};
use tokio::task::block_in_place;

/// Publishes the members' letters and findings, applies others' orders, and maintains the list, until the node stops.
pub async fn run(submitter: Submitter<'_>, has_had: StockHistory) {
    while !submitter.node.supports(number::NOTICE_SET).unwrap_or(false) {
        tokio::time::sleep(INTERVAL).await;
    }
    let publishing = async {
        let mut log = FailureLog::default();
        loop {
            for member in submitter.node.author().members() {
                log.note(lines::publish(submitter, member).await);
            }
            tokio::time::sleep(INTERVAL).await;
        }
    };
    let upkeep = async {
        let mut log = FailureLog::default();
        loop {
            let result = upkeep::run(submitter, INTERVAL).await;
            let pause = if result.is_ok() { PRUNE_INTERVAL } else { INTERVAL };
            log.note(result.map_err(Problem::from));
            tokio::time::sleep(pause).await;
        }
    };
    tokio::join!(publishing, upkeep, follow(submitter, Work::Orders(has_had)), follow(submitter, Work::Names));
}

/// The work for each product whose entries have changed. Orders must not wait for names, which need a quorum.
#[derive(Clone, Copy)]
enum Work {
    Orders(StockHistory),
    Names,
}

async fn follow(submitter: Submitter<'_>, work: Work) {
    let mut changes = ListChanges::default();
    let mut pending = ChangedProducts::new();
    let mut log = FailureLog::default();
    loop {
        log.note(block_in_place(|| changes.read(submitter.node, &mut pending)).map_err(Problem::from));
        for (product, entries) in std::mem::take(&mut pending) {
            let result = match work {
                Work::Orders(has_had) => {
                    block_in_place(|| received::update(submitter.node, has_had, &product, &entries))
                }
                Work::Names => names::publish(submitter, &product, &entries).await,
            };
            pending.extend(result.as_ref().is_err_and(Problem::is_server_error).then_some((product, entries)));
            log.note(result);
            // The enforcement of recalls runs in the same task.
            tokio::task::yield_now().await;
        }
        tokio::time::sleep(if pending.is_empty() { FOLLOW_INTERVAL } else { INTERVAL }).await;
    }
}

/// Logs a failure at most every few minutes, because its cause can last for days.
#[derive(Default)]
struct FailureLog(Option<Instant>);

impl FailureLog {
    fn note(&mut self, result: Result<(), Problem>) {
        if let Err(problem) = result
            && self.0.is_none_or(|last| last.elapsed() > LOG_INTERVAL)
        {
            tracing::warn!(code = problem.code(), "the safety list could not be updated");
            self.0 = Some(Instant::now());
        }
    }
}

const INTERVAL: Duration = Duration::from_secs(5);
const FOLLOW_INTERVAL: Duration = Duration::from_secs(1);
const LOG_INTERVAL: Duration = Duration::from_secs(300);
const PRUNE_INTERVAL: Duration = Duration::from_secs(86_400);
