//! The alert inbox, as staff read it.

use crate::{
    api::{
        alert::{Alerts, SettledAlert},
        problem::Problem,
    },
    http::{
        answer,
        app_state::{AppState, Shared, absent},
        ask::{self, Asked, parameter},
        gate,
    },
    service::alert::{self, Alert, TABLE},
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    response::Response,
};
use medproof_core::identity::MemberId;

/// The newest alerts that concern the caller's member, of one `cause` if it is given, from before the alert `before`;
/// with `open` those alone that nobody looked at.
pub(in crate::http) async fn list(State(app): State<Shared>, asked: Asked) -> std::result::Result<Response, Problem> {
    let (cause, member) = (asked.text("cause"), asked.caller()?.member);
    let wanted = |alert: &Alert| cause.is_none_or(|cause| alert.cause == cause) && alert.is_seen_by(member);
    let shown = |alerts: Vec<Alert>, next| {
        let alerts = alerts.into_iter().map(|alert| shown_to(&app, member, alert)).collect();
        Ok(answer::json(&Alerts { alerts, next }))
    };
    let most = asked.optional("most")?.unwrap_or(MOST).clamp(1, MOST);
    let mut end = asked.text("before").map(|id| id.as_bytes().to_vec());
    if asked.optional("open")?.unwrap_or_default() {
        let Alerts { alerts, next } = open(&app, end.as_deref(), &wanted, most)?;
        return shown(alerts, next);
    }
    let mut alerts: Vec<Alert> = Vec::new();
    let mut is_more = true;
    while is_more && alerts.len() < most {
        let rows = app.rows.last(TABLE, end.as_deref(), MOST)?;
        is_more = rows.len() == MOST;
        for (key, value) in rows {
            if alerts.len() == most {
                is_more = true;
                break;
            }
            let alert = serde_json::from_slice::<Alert>(&value).ok();
            alerts.extend(alert.filter(&wanted));
            end = Some(key);
        }
    }
    let next = alerts.last().filter(|_| is_more).map(|alert| alert.id.clone());
    shown(alerts, next)
}

/// Those alone that nobody looked at.
fn open(
    app: &AppState,
    end: Option<&[u8]>,
    wanted: &dyn Fn(&Alert) -> bool,
    most: usize,
) -> std::result::Result<Alerts, Problem> {
    let (mut alerts, mut next): (Vec<Alert>, _) = (Vec::new(), None);
    for name in alert::open(&*app.rows)?.iter().filter(|name| end.is_none_or(|end| name.as_slice() < end)) {
        let alert = app.rows.get(TABLE, name)?.and_then(|value| serde_json::from_slice::<Alert>(&value).ok());
        let Some(alert) = alert.filter(wanted) else { continue };
        if alerts.len() == most {
            next = alerts.last().map(|alert| alert.id.clone());
            break;
        }
        alerts.push(alert);
    }
    Ok(Alerts { alerts, next })
}

/// Says what became of an alert.
pub(in crate::http) async fn settle(
    State(app): State<Shared>,
    Path(id): Path<String>,
    asked: Asked,
    bytes: Bytes,
) -> std::result::Result<Response, Problem> {
    let SettledAlert { outcome: what } = ask::json(&asked, &bytes)?;
    let stored = app.rows.get(TABLE, id.as_bytes())?.ok_or_else(absent)?;
    let alert: Alert = serde_json::from_slice(&stored).map_err(|_| parameter("id"))?;
    if !alert.is_seen_by(asked.caller()?.member) {
        return Err(absent().into());
    }
    let caller = asked.caller()?;
    let by = if alert.member.is_some() { caller.subject.clone() } else { gate::actor(caller) };
    let alert = alert.settled(what, &by, app.gate.clock.now())?;
    app.rows.put(alert.changes()?)?;
    Ok(answer::json(&shown_to(&app, caller.member, alert)))
}

/// Hides other members' staff in an alert that all members see: `name@13` becomes `name` for member 13, and `@13` for others.
fn shown_to(app: &AppState, member: MemberId, mut alert: Alert) -> Alert {
    if alert.member.is_some() {
        return alert;
    }
    for outcome in alert.outcome.iter_mut().chain(&mut alert.earlier) {
        let parts = outcome.by.rsplit_once('@').and_then(|(name, number)| Some((name, number.parse::<u32>().ok()?)));
        outcome.by = match parts {
            Some((name, number)) if number == member.0 => name.to_owned(),
            Some((_, number)) => format!("@{number}"),
            // Earlier versions stored no member. The name is safe to show only if the node serves no other.
            None if app.node.author().members().iter().all(|served| *served == member) => continue,
            None => "@?".to_owned(),
        };
    }
    alert
}

/// The most alerts in one answer.
const MOST: usize = 500;
