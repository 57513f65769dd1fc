//! Listing and resolving the alerts that a member is allowed to see.

use crate::{
    access::Caller,
    api::problem::Problem,
    audit::service as audit,
    services::Services,
    suspects::{service as suspects, types::AlertDetails},
};
use medproof_basics::{
    alert::{
        Alert, AlertList, AlertOutcomeKind,
        storage::{self as alert, TABLE},
    },
    code::Code,
    error::{self, NodeError},
    rows::RowStore,
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_ledger::node::Node;
use tokio::task::block_in_place;

/// Filters and paging for a list of alerts.
pub(crate) struct AlertQuery<'a> {
    pub(crate) cause: Option<&'a str>,
    /// Page size, capped at [`MAX_PAGE_SIZE`].
    pub(crate) limit: Option<usize>,
    /// Lists only alerts older than the one with this id.
    pub(crate) before: Option<&'a str>,
    /// Lists only alerts without an outcome.
    pub(crate) only_open: bool,
}

/// Returns one page of a member's alerts, newest first.
pub(crate) fn list(services: &Services, member: MemberId, query: &AlertQuery<'_>) -> Result<AlertList, Problem> {
    let wanted = |alert: &Alert| query.cause.is_none_or(|cause| alert.cause == cause) && alert.is_visible_to(member);
    let limit = query.limit.unwrap_or(MAX_PAGE_SIZE).clamp(1, MAX_PAGE_SIZE);
    let (rows, end) = (&*services.rows, query.before.map(str::as_bytes));
    let AlertList { alerts, next } = if query.only_open {
        read_unresolved_page(rows, end, &wanted, limit)?
    } else {
        read_page(rows, end, &wanted, limit)?
    };
    Ok(AlertList { alerts: alerts.into_iter().map(|alert| redact_for(&services.node, member, alert)).collect(), next })
}

/// Returns an alert with the state of its packs.
pub(crate) fn details(services: &Services, member: MemberId, id: &str) -> Result<AlertDetails, Problem> {
    let alert = redact_for(&services.node, member, find(services, member, id)?);
    Ok(suspects::details(services, member, alert)?)
}

/// Records the outcome of an alert. Confirming an alert about packs also reports and quarantines them.
pub(crate) async fn resolve(
    services: &Services,
    caller: &Caller,
    id: &str,
    outcome: AlertOutcomeKind,
    now: UnixMillis,
) -> Result<Alert, Problem> {
    let alert = block_in_place(|| {
        let _lock = suspects::lock_alerts();
        let alert = find(services, caller.member, id)?;
        let by = if alert.member.is_some() { caller.subject.clone() } else { audit::actor(caller) };
        let alert = alert.resolve(outcome, &by, now)?;
        services.rows.put([alert.changes()?, suspects::outcome_rows(services, caller.member, &alert)?].concat())?;
        Ok::<_, Problem>(alert)
    })?;
    suspects::act_on(services, caller.member, &alert).await?;
    Ok(redact_for(&services.node, caller.member, alert))
}

/// Reads an alert, whichever member it belongs to.
pub(crate) fn load(rows: &dyn RowStore, id: &[u8]) -> error::Result<Option<Alert>> {
    let decode =
        |json: Vec<u8>| serde_json::from_slice(&json).map_err(|cause| NodeError::new(Code::NodeStore).caused_by(cause));
    rows.get(TABLE, id)?.map(decode).transpose()
}

fn find(services: &Services, member: MemberId, id: &str) -> Result<Alert, Problem> {
    let alert = load(&*services.rows, id.as_bytes())?.filter(|alert| alert.is_visible_to(member));
    alert.ok_or_else(|| Problem::new(Code::RequestNotFound).advise("advice.own-alerts"))
}

/// Reads a page of alerts, whether resolved or not.
fn read_page(
    rows: &dyn RowStore,
    end: Option<&[u8]>,
    wanted: &dyn Fn(&Alert) -> bool,
    limit: usize,
) -> Result<AlertList, Problem> {
    let mut end = end.map(<[u8]>::to_vec);
    let mut alerts: Vec<Alert> = Vec::new();
    let mut is_more = true;
    while is_more && alerts.len() < limit {
        let batch = rows.last(TABLE, end.as_deref(), MAX_PAGE_SIZE)?;
        is_more = batch.len() == MAX_PAGE_SIZE;
        for (key, value) in batch {
            if alerts.len() == limit {
                is_more = true;
                break;
            }
            let alert = serde_json::from_slice::<Alert>(&value).ok();
            alerts.extend(alert.filter(wanted));
            end = Some(key);
        }
    }
    let next = alerts.last().filter(|_| is_more).map(|alert| alert.id.clone());
    Ok(AlertList { alerts, next })
}

/// Reads a page of alerts without an outcome.
fn read_unresolved_page(
    rows: &dyn RowStore,
    end: Option<&[u8]>,
    wanted: &dyn Fn(&Alert) -> bool,
    limit: usize,
) -> Result<AlertList, Problem> {
    let (mut alerts, mut next): (Vec<Alert>, _) = (Vec::new(), None);
    for name in alert::unresolved_ids(rows)?.iter().filter(|name| end.is_none_or(|end| name.as_slice() < end)) {
        let alert = rows.get(TABLE, name)?.and_then(|value| serde_json::from_slice::<Alert>(&value).ok());
        let Some(alert) = alert.filter(wanted) else { continue };
        if alerts.len() == limit {
            next = alerts.last().map(|alert| alert.id.clone());
            break;
        }
        alerts.push(alert);
    }
    Ok(AlertList { alerts, next })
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
