//! Submits the hash commitments of patient records to the ledger.

use futures_util::future::join_all;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::header::UnixMillis;
use medproof_ledger::{genesis_file::Role, node::Node};
use medproof_records::{PatientRecordStore, PendingCommitment};
use medproof_rules::{
    Rule,
    body::{Act, RecordCommit},
};
use std::collections::BTreeSet;

/// Submits the commitments that are due at `now`, a page at a time. Rejected ones stay queued and are retried.
///
/// Waits for the outcome of each event. Signing an event again while its outcome is unknown would leave gaps in the
/// event sequence numbers.
pub async fn commit(node: &Node, records: &PatientRecordStore, now: UnixMillis) -> Result {
    let (mut last, mut failed_members): (Option<PendingCommitment>, _) = (None, BTreeSet::new());
    loop {
        let mut due = records.due(now, last.as_ref())?;
        if due.is_empty() {
            return Ok(());
        }
        last = due.last().cloned();
        due.retain(|due| !failed_members.contains(&due.member));
        let outcomes = join_all(due.iter().map(|due| commit_one(node, due))).await;
        let mut committed = Vec::new();
        for (due, outcome) in due.into_iter().zip(outcomes) {
            match outcome {
                Ok(()) => committed.push(due),
                // A failure usually means that the member is suspended or has no key. Its other commitments would fail
                // too, so skip them in this run.
                Err(error) if failed_members.insert(due.member) => {
                    tracing::warn!(fault = %error, member = due.member.0, "commitments to records wait");
                }
                Err(_) => {}
            }
        }
        records.all_committed(&committed)?;
    }
}

async fn commit_one(node: &Node, due: &PendingCommitment) -> Result {
    let roles = node.roles(due.member)?;
    let role = roles.into_iter().find(|role| matches!(role, Role::Hospital | Role::Pharmacy));
    let role = role.ok_or_else(|| NodeError::new(Rule::EventSender))?;
    // Send the event without a request ID, because the ID would put a hash of the patient's record on the ledger.
    let act = Act::RecordCommit(RecordCommit { record: due.record, commitment: due.commitment });
    match node.submit_act(due.member, role, act).await {
        // `RecordPresent` counts as success: an earlier attempt reached the ledger, but this node crashed before it
        // saved the outcome.
        Err(error) if error.code() != Code::Rule(Rule::RecordPresent) => Err(error),
        _ => Ok(()),
    }
}
