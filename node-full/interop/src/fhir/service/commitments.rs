//! Submits the hash commitments of patient records to the ledger.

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

/// Submits the commitments that are due at `now`, one at a time. Rejected ones stay queued and are retried.
///
/// Waits for the outcome of each event. Signing an event again while its outcome is unknown would leave gaps in the
/// event sequence numbers.
pub async fn commit(node: &Node, records: &PatientRecordStore, now: UnixMillis) -> Result {
    let (mut last, mut failed_members): (Option<PendingCommitment>, _) = (None, BTreeSet::new());
    loop {
        let due = records.due(now, last.as_ref())?;
        if due.is_empty() {
            return Ok(());
        }
        last = due.last().cloned();
        for due in due {
            let member = due.member;
            if failed_members.contains(&member) {
                continue;
            }
            if let Err(error) = commit_one(node, records, due).await {
                // A failure usually means that the member is suspended or has no key. Its other commitments would fail
                // too, so skip them in this run.
                tracing::warn!(fault = %error, member = member.0, "commitments to records wait");
                failed_members.insert(member);
            }
        }
    }
}

async fn commit_one(node: &Node, records: &PatientRecordStore, due: PendingCommitment) -> Result {
    let roles = node.roles(due.member)?;
    let role = roles.into_iter().find(|role| matches!(role, Role::Hospital | Role::Pharmacy));
    let role = role.ok_or_else(|| NodeError::new(Rule::EventSender))?;
    // Send the event without a request ID, because the ID would put a hash of the patient's record on the ledger.
    let act = Act::RecordCommit(RecordCommit { record: due.record, commitment: due.commitment });
    match node.submit_act(due.member, role, act).await {
        // `RecordPresent` counts as success: an earlier attempt reached the ledger, but this node crashed before it
        // saved the outcome.
        Err(error) if error.code() != Code::Rule(Rule::RecordPresent) => Err(error),
        _ => records.committed(due),
    }
}
