//! Collects the details of a request's audit entry while its handler runs.
//!
//! The details live in a task-local value, so the few places that write to the ledger or the stock journal can report
//! a change without every service passing it back. Outside a request, the `note` functions do nothing.

use crate::audit::{
    summary,
    summary::ChangeSummary,
    types::{AccountChange, AuditDetails},
};
use medproof_rules::body::Act;
use std::cell::RefCell;

tokio::task_local! {
    static DETAILS: RefCell<AuditDetails>;
}

/// Runs `work`, and returns its output with the details that it noted.
pub async fn collect<T>(work: impl Future<Output = T>) -> (T, AuditDetails) {
    DETAILS.scope(RefCell::default(), async { (work.await, DETAILS.with(RefCell::take)) }).await
}

/// Notes an action that is on the ledger.
pub(crate) fn note_act(act: &Act) {
    update(|details| add(details, summary::of_act(act)));
}

/// Notes an action that waits in the outbox.
pub(crate) fn note_queued(act: &Act) {
    note_act(act);
    update(|details| details.was_queued = true);
}

/// Notes a change that is not on the ledger, such as an entry of the stock journal.
pub fn note_change(change: ChangeSummary) {
    update(|details| add(details, change));
}

/// Notes the name of the account or API key that the request created.
pub fn note_target(name: &str) {
    update(|details| details.target = Some(name.to_owned()));
}

/// Notes the roles, state and credentials that the request gave to an account.
pub fn note_account(change: AccountChange) {
    update(|details| details.account = Some(change));
}

/// Notes the number of items that goods-in set aside.
pub fn note_set_aside(count: usize) {
    update(|details| details.set_aside = Some(count).filter(|count| *count > 0));
}

/// Notes that a contract quarantined packs.
pub(crate) fn note_quarantine() {
    update(|details| details.was_quarantined = true);
}

fn update(change: impl FnOnce(&mut AuditDetails)) {
    // The only error is that no request is running.
    let _ = DETAILS.try_with(|details| change(&mut details.borrow_mut()));
}

fn add(details: &mut AuditDetails, change: ChangeSummary) {
    match details.changes.iter_mut().find(|known| known.kind == change.kind && known.member == change.member) {
        Some(known) => known.merge(change),
        None => details.changes.push(change),
    }
}
