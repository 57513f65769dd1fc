//! The node's work for the safety list (`docs/safety-list.md`). It is derived from the ledger's state, so it resumes after
//! a crash.

mod findings;
mod lines;
pub(super) mod orders;
mod upkeep;

use medproof_platform::{api::problem::Problem, submit::Submitter};
use medproof_rules::body::number;
use std::time::{Duration, Instant};

/// Publishes the members' letters and findings, and sweeps and prunes the list, until the node stops.
pub async fn run(submitter: Submitter<'_>) {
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
    tokio::join!(publishing, upkeep);
}

/// Logs a failure at most every few minutes, because a used-up quota lasts for weeks.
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
const LOG_INTERVAL: Duration = Duration::from_secs(300);
const PRUNE_INTERVAL: Duration = Duration::from_secs(86_400);
