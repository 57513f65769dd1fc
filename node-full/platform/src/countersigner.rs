//! The second person who confirms a request about a controlled medicine. They enter their own credentials for each
//! request, and the node stores their name with the movement.

use crate::auth::{service::accounts::AuthenticatedUser, types::account::Account};
use medproof_basics::{
    caller::{Caller, StaffRole},
    db::{Readable, Table, Transaction},
    error::Result,
};
use medproof_core::{hash::Digest, identity::MemberId};

tokio::task_local! {
    static NAME: Option<String>;
}

/// Returns true if `second` may confirm a request of `caller`: a colleague who handles medicines. An administrator
/// knows a first password, so that does not count.
pub fn may_confirm(user: &AuthenticatedUser, caller: &Caller) -> bool {
    let second = user.caller();
    second.staff.iter().any(|role| ROLES.contains(role))
        && !user.is_initial
        && second.member == caller.member
        && second.subject.to_lowercase() != caller.subject.to_lowercase()
}

/// Returns true if one of the member's accounts could confirm a request of `caller`.
pub fn has_colleague(accounts: &[Account], caller: &Caller) -> bool {
    let has_role = |account: &Account| ROLES.iter().any(|role| account.staff.iter().any(|name| name == role.name()));
    accounts.iter().any(|it| !it.is_closed && has_role(it) && it.name.to_lowercase() != caller.subject.to_lowercase())
}

/// Like [`scope`], for the part of a request that runs in a transaction.
pub fn sync_scope<T>(name: Option<String>, work: impl FnOnce() -> T) -> T {
    NAME.sync_scope(name, work)
}

/// Runs a request that the person `name` has confirmed.
pub fn scope<F: Future>(name: Option<String>, request: F) -> impl Future<Output = F::Output> {
    NAME.scope(name, request)
}

/// Returns the person who confirmed the running request.
pub fn current() -> Option<String> {
    NAME.try_with(Clone::clone).ok().flatten()
}

/// Returns the person who confirmed an earlier request.
pub fn find(rows: &impl Readable, member: MemberId, request: &Digest) -> Result<Option<String>> {
    NAMES.get(rows, &(member, *request))
}

/// Stores the person who confirmed the running request, if there is one.
pub(crate) fn save(tx: &Transaction<'_>, member: MemberId, request: &Digest) -> Result {
    current().map_or(Ok(()), |name| NAMES.insert(tx, &(member, *request), &name))
}

const ROLES: [StaffRole; 3] = [StaffRole::Nurse, StaffRole::Pharmacist, StaffRole::Qa];
const NAMES: Table<(MemberId, Digest), String> = Table::new("countersigner");
