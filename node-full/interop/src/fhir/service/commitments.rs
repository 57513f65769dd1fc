//! Submits the hash commitments of patient records to the ledger.

use futures_util::future::join_all;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_ledger::{genesis_file::Role, node::Node};
use medproof_records::{PatientRecordStore, PendingCommitment};
use medproof_rules::{
    Rule,
    body::{Act, RecordCommit, RecordCommits, number},
};
use std::collections::{BTreeMap, BTreeSet};

/// Submits the commitments that are due at `now`, a page at a time. Rejected ones stay queued and are retried.
///
/// Waits for the outcome of each event. Signing an event again while its outcome is unknown would leave gaps in the
/// event sequence numbers.
pub async fn commit(node: &Node, records: &PatientRecordStore, now: UnixMillis) -> Result {
    let (mut last, mut failed_members): (Option<PendingCommitment>, _) = (None, BTreeSet::new());
    loop {
        let page = records.due(now, last.as_ref())?;
        if page.is_empty() {
            return Ok(());
        }
        last = page.last().cloned();
        let mut by_member = BTreeMap::<_, Vec<_>>::new();
        for due in page.into_iter().filter(|due| !failed_members.contains(&due.member)) {
            by_member.entry(due.member).or_default().push(due);
        }
        for (member, due) in by_member {
            match commit_all(node, member, &due).await {
                Ok(()) => records.all_committed(&due)?,
                // A failure usually means that the member is suspended or has no key. Its other commitments would fail
                // too, so skip them in this run.
                Err(error) => {
                    failed_members.insert(member);
                    tracing::warn!(fault = %error, member = member.0, "commitments to records wait");
                }
            }
        }
    }
}

async fn commit_all(node: &Node, member: MemberId, due: &[PendingCommitment]) -> Result {
    let role = node.roles(member)?.into_iter().find(|role| matches!(role, Role::Hospital | Role::Pharmacy));
    let role = role.ok_or_else(|| NodeError::new(Rule::EventSender))?;
    // A record is present if an earlier attempt reached the ledger, but this node crashed before it saved the outcome.
    let is_present = |error: &NodeError| error.code() == Code::Rule(Rule::RecordPresent);
    // The events have no request ID, because the ID would put a hash of the patient's record on the ledger.
    let records = due.iter().map(|due| RecordCommit { record: due.record, commitment: due.commitment });
    if due.len() > 1 && node.supports(number::RECORD_COMMIT_MANY)? {
        let act = Act::RecordCommitMany(RecordCommits { records: records.clone().collect() });
        match node.submit_act(member, role, act).await {
            Err(error) if is_present(&error) => {}
            outcome => return outcome.map(drop),
        }
    }
    let outcomes = join_all(records.map(|it| node.submit_act(member, role, Act::RecordCommit(it)))).await;
    outcomes.into_iter().filter_map(Result::err).find(|error| !is_present(error)).map_or(Ok(()), Err)
}
