//! Exports the part of the audit log that a caller may read.

use super::{AuditEntry, AuditLog, AuditOutcome, LOGIN_ACTION};
use medproof_basics::error::Result;
use medproof_core::{header::UnixMillis, identity::MemberId};

/// A source of the members to which accounts belong.
pub trait AccountDirectory {
    /// Returns the member of the account with this name, if there is one.
    fn member_of(&self, name: &str) -> Option<MemberId>;
}

/// A caller who reads the audit log.
#[derive(Clone, Copy)]
pub struct AuditReader {
    /// The caller's member.
    pub member: MemberId,
    /// True for the node's operator, who also sees the entries of other members.
    pub is_operator: bool,
}

/// The parameters of an audit log export: who is asking, and for which entries.
pub struct AuditQuery {
    /// The caller.
    pub reader: AuditReader,
    /// The sequence number of the first entry. Takes precedence over `last`.
    pub from: Option<u64>,
    /// Number of most recent visible entries to export.
    pub last: Option<u64>,
}

impl AuditReader {
    /// Returns true if the reader may see `entry`.
    pub(super) fn may_see(self, accounts: &dyn AccountDirectory, entry: &AuditEntry) -> bool {
        self.is_operator || entry.actor.is_empty() || person_and_member(accounts, entry).1 == Some(self.member)
    }
}

/// Flushes the log and exports the requested entries.
pub fn export(
    audit: &AuditLog,
    accounts: &dyn AccountDirectory,
    query: &AuditQuery,
    now: UnixMillis,
) -> Result<String> {
    let is_visible = |entry: &AuditEntry| query.reader.may_see(accounts, entry);
    audit.flush(now)?;
    let from = match (query.from, query.last) {
        (None, Some(last)) => audit.start_of_last(last, &is_visible)?,
        (from, _) => from.unwrap_or(0),
    };
    audit.export_visible(from, &is_visible)
}

/// Splits an entry's actor into a name and a member. A refused login records only an account name, so its member is
/// looked up by that name.
pub(super) fn person_and_member<'e>(
    accounts: &dyn AccountDirectory,
    entry: &'e AuditEntry,
) -> (&'e str, Option<MemberId>) {
    if entry.action == LOGIN_ACTION && entry.decision == AuditOutcome::Refused {
        return (&entry.actor, accounts.member_of(&entry.actor));
    }
    let (name, member) = entry.actor.rsplit_once('@').unwrap_or((&entry.actor, ""));
    (name, member.parse().ok().map(MemberId))
}
