//! Exports the part of the audit log that a caller may read.

use super::{AuditEntry, AuditOutcome, LOGIN_ACTION};
use crate::services::Services;
use medproof_basics::error::Result;
use medproof_core::{header::UnixMillis, identity::MemberId};

/// The parameters of an audit log export: who is asking, and for which entries.
pub(crate) struct AuditQuery {
    pub(crate) member: MemberId,
    /// True for the node's operator, who also sees the entries of other members.
    pub(crate) is_operator: bool,
    /// The sequence number of the first entry. Takes precedence over `last`.
    pub(crate) from: Option<u64>,
    /// Number of most recent visible entries to export.
    pub(crate) last: Option<u64>,
}

/// Flushes the log and exports the requested entries.
pub(crate) fn export(services: &Services, query: &AuditQuery, now: UnixMillis) -> Result<String> {
    let is_visible = |entry: &AuditEntry| {
        query.is_operator || entry.actor.is_empty() || actor_member(services, entry) == Some(query.member)
    };
    services.audit.flush(now)?;
    let from = match (query.from, query.last) {
        (None, Some(last)) => services.audit.start_of_last(last, &is_visible)?,
        (from, _) => from.unwrap_or(0),
    };
    services.audit.export_visible(from, &is_visible)
}

/// Returns the member that an entry's actor belongs to. A refused login records only an account name, so its member is
/// looked up by that name.
fn actor_member(services: &Services, entry: &AuditEntry) -> Option<MemberId> {
    if entry.action == LOGIN_ACTION && entry.decision == AuditOutcome::Refused {
        return services.accounts.member_of(&entry.actor);
    }
    entry.actor.rsplit_once('@')?.1.parse().ok().map(MemberId)
}
