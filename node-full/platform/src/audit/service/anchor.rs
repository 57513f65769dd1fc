//! Records (anchors) the newest audit log hash on the ledger once a day.

use super::AuditLog;
use medproof_basics::{
    db::Table,
    error::{NodeError, Result},
    rows::RowStore,
};
use medproof_core::header::UnixMillis;
use medproof_ledger::{node::Node, pool::EventReceipt};
use medproof_rules::{
    Rule,
    body::{Act, AuditLogCommitment},
};

/// Records the audit log's newest hash on the ledger. Does nothing if there are no new entries.
pub async fn anchor(node: &Node, audit: &AuditLog, rows: &dyn RowStore) -> Result<Option<EventReceipt>> {
    audit.flush(node.clock().now())?;
    let (head, (_, first)) = (audit.head(), last_anchoring(rows)?);
    let Some(last) = head.count.checked_sub(1).filter(|last| *last >= first) else { return Ok(None) };
    let member = node.config().member.id();
    let Some(role) = node.roles(member)?.pop() else { return Err(NodeError::new(Rule::EventMember)) };
    let receipt =
        node.submit_act(member, role, Act::AuditAnchor(AuditLogCommitment { first, last, head: head.hash })).await?;
    audit.db.append(|tx| ANCHORED.insert(tx, &(), &(node.clock().now().0, head.count))).await?;
    Ok(Some(receipt))
}

/// Returns true if a day has passed since the last anchoring. Also returns true if that is unreadable, so that
/// [`anchor`] reports the error.
pub fn is_due(rows: &dyn RowStore, now: UnixMillis) -> bool {
    last_anchoring(rows).ok().is_none_or(|(time_ms, _)| time_ms + DAY_MS <= now.0)
}

/// Returns the time at which a hash was last recorded on the ledger, and the number of audit entries at that time.
fn last_anchoring(rows: &dyn RowStore) -> Result<(u64, u64)> {
    Ok(ANCHORED.get(rows, &())?.unwrap_or_default())
}

const ANCHORED: Table<(), (u64, u64)> = Table::new("audit-anchored");

const DAY_MS: u64 = 86_400_000;
