//! Listing and resolving the alerts that a member is allowed to see.

use crate::domain::suspects::{service as suspects, types::AlertDetails};
use medproof_basics::{
    alert::{Alert, AlertList, AlertOutcomeKind, storage as alert, storage::AlertFilter},
    caller::Caller,
    code::Code,
    db::Readable,
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_ledger::node::Node;
use medproof_platform::{api::problem::Problem, audit::service as audit, submit::Submitter};

/// Filters and paging for a list of alerts.
pub struct AlertQuery<'a> {
    /// Lists only alerts with this cause.
    pub cause: Option<&'a str>,
    /// Page size, capped at 500.
    pub limit: Option<usize>,
    /// Lists only alerts older than the one with this id.
    pub before: Option<&'a str>,
    /// Lists only alerts without an outcome.
    pub only_open: bool,
}

/// Returns one page of a member's alerts, newest first.
pub fn list(node: &Node, member: MemberId, query: &AlertQuery<'_>) -> Result<AlertList, Problem> {
    let limit = query.limit.unwrap_or(MAX_PAGE_SIZE).clamp(1, MAX_PAGE_SIZE);
    let filter = AlertFilter { member, cause: query.cause, only_open: query.only_open, before: query.before };
    let mut alerts = alert::newest(&node.view(), filter, limit + 1)?;
    let has_more = alerts.len() > limit;
    alerts.truncate(limit);
    let next = alerts.last().filter(|_| has_more).map(|alert| alert.id.clone());
    Ok(AlertList { alerts: alerts.into_iter().map(|alert| redact_for(node, member, alert)).collect(), next })
}

/// Returns an alert with the state of its packs.
pub fn details(node: &Node, member: MemberId, id: &str) -> Result<AlertDetails, Problem> {
    let alert = redact_for(node, member, find(&node.view(), member, id)?);
    Ok(suspects::details(node, member, alert)?)
}

/// Records the outcome of an alert. Confirming an alert about packs also reports and quarantines them.
pub async fn resolve(
    submitter: Submitter<'_>,
    caller: &Caller,
    id: &str,
    outcome: AlertOutcomeKind,
    now: UnixMillis,
) -> Result<Alert, Problem> {
    let alert = submitter.node.db().write(alert::SCOPE, |tx| {
        let alert = find(tx, caller.member, id)?;
        let by = if alert.member.is_some() { caller.subject.clone() } else { audit::actor(caller) };
        let alert = alert.resolve(outcome, &by, now)?;
        alert.save(tx)?;
        suspects::note_outcome(submitter.node, tx, caller.member, &alert)?;
        Ok::<_, Problem>(alert)
    })?;
    suspects::act_on(submitter, caller.member, &alert).await?;
    Ok(redact_for(submitter.node, caller.member, alert))
}

fn find(rows: &impl Readable, member: MemberId, id: &str) -> Result<Alert, Problem> {
    let alert = Alert::load(rows, id)?.filter(|alert| alert.is_visible_to(member));
    alert.ok_or_else(|| Problem::new(Code::RequestNotFound).advise("advice.own-alerts"))
}

/// Hides the names of other members' staff in an alert that all members can see. For example, `name@13` is shown as
/// `name` to member 13, and as `@13` to other members.
fn redact_for(node: &Node, member: MemberId, mut alert: Alert) -> Alert {
    if alert.member.is_some() {
        return alert;
    }
    for outcome in alert.outcome.iter_mut().chain(&mut alert.earlier) {
        let parts = outcome.by.rsplit_once('@').and_then(|(name, number)| Some((name, number.parse::<u32>().ok()?)));
        outcome.by = match parts {
            Some((name, number)) if number == member.0 => name.to_owned(),
            Some((_, number)) => format!("@{number}"),
            // Older records have a name but no member number. Show the name only if this node serves no other member.
            None if node.author().members().iter().all(|served| *served == member) => continue,
            None => "@?".to_owned(),
        };
    }
    alert
}

/// Maximum number of alerts in one page.
const MAX_PAGE_SIZE: usize = 500;
