//! `/epcis/queries/{name}/subscriptions`: webhooks that receive new events.

use super::{
    super::{
        answer,
        app_state::{Shared, absent},
        ask::{self, Asked, parameter},
    },
    announced,
    capture::{encoded, located},
    events::{self, EPC_FORMAT},
    queries,
};
use crate::{
    api::{code::Code, problem::Problem},
    service::subscriptions::{Schedule, Subscription, Wanted, When, moment},
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::StatusCode,
    response::{IntoResponse, Response},
};
use medproof_core::header::UnixMillis;
use serde::Deserialize;
use serde_json::{Value, json};

/// A subscription request in the standard's format.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Body {
    dest: String,
    signature_token: Option<String>,
    #[serde(default)]
    report_if_empty: bool,
    initial_record_time: Option<String>,
    #[serde(default)]
    stream: bool,
    schedule: Option<Schedule>,
}

/// Lists a query's subscriptions.
pub(in crate::http) async fn list(
    State(app): State<Shared>,
    Path(name): Path<String>,
    asked: Asked,
) -> Result<Response, Problem> {
    let member = asked.caller()?.member;
    queries::named(&app, &asked, &name)?;
    let all = app.subscriptions.all(member)?;
    let shown: Vec<Value> = all.iter().filter(|subscription| subscription.query == name).map(shown).collect();
    Ok(announced(answer::json(&shown)))
}

/// Creates a subscription.
pub(in crate::http) async fn begin(
    State(app): State<Shared>,
    Path(name): Path<String>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let member = asked.caller()?.member;
    queries::named(&app, &asked, &name)?;
    let body: Body = ask::json_with_names(&asked, &bytes)?;
    let epc_format = asked.headers.get(EPC_FORMAT).and_then(|format| format.to_str().ok()).map(str::to_owned);
    events::format(&asked)?;
    let wanted = Wanted {
        when: when(body.stream, body.schedule)?,
        since: body.initial_record_time.as_deref().map(time).transpose()?,
        dest: body.dest,
        signature_token: body.signature_token,
        tells_nothing_new: body.report_if_empty,
        epc_format,
    };
    let subscription = app.subscriptions.begin(member, &name, wanted)?;
    let place = format!("/epcis/queries/{}/subscriptions/{}", encoded(&name), subscription.id);
    Ok(announced(located(answer::with_status(StatusCode::CREATED, &shown(&subscription)), &place)))
}

/// Returns one subscription.
pub(in crate::http) async fn one(
    State(app): State<Shared>,
    Path(path): Path<(String, String)>,
    asked: Asked,
) -> Result<Response, Problem> {
    Ok(announced(answer::json(&shown(&find(&app, &asked, &path)?))))
}

/// Deletes a subscription.
pub(in crate::http) async fn end(
    State(app): State<Shared>,
    Path(path): Path<(String, String)>,
    asked: Asked,
) -> Result<Response, Problem> {
    let subscription = find(&app, &asked, &path)?;
    app.subscriptions.end(asked.caller()?.member, &subscription.id)?;
    Ok(announced(StatusCode::NO_CONTENT.into_response()))
}

fn find(app: &Shared, asked: &Asked, (name, id): &(String, String)) -> Result<Subscription, Problem> {
    let all = app.subscriptions.all(asked.caller()?.member)?.into_iter();
    let mut found = all.filter(|subscription| (&subscription.query, &subscription.id) == (name, id));
    Ok(found.next().ok_or_else(absent)?)
}

/// Requires either streaming or a schedule. There is no default, so that deliveries never surprise the client.
pub(super) fn when(is_stream: bool, schedule: Option<Schedule>) -> Result<When, Problem> {
    match (is_stream, schedule) {
        (true, None) => Ok(When::Stream),
        (false, Some(schedule)) => Ok(When::Schedule(schedule)),
        _ => Err(Problem::new(Code::RequestSchedule)),
    }
}

/// Parses a timestamp with a UTC offset.
pub(super) fn time(text: &str) -> Result<UnixMillis, Problem> {
    let time = text.parse::<jiff::Timestamp>().ok().and_then(|time| time.as_millisecond().try_into().ok());
    time.map(UnixMillis).ok_or_else(|| parameter("initialRecordTime"))
}

/// Renders a subscription in the standard's format, without its signature token.
fn shown(subscription: &Subscription) -> Value {
    let mut shown = json!({
        "subscriptionID": subscription.id,
        "dest": subscription.dest,
        "createdAt": moment(subscription.created_ms),
    });
    let (name, value) = match subscription.when() {
        When::Stream => ("stream", Value::from(true)),
        When::Schedule(schedule) => ("schedule", json!(schedule)),
    };
    answer::set(&mut shown, name, value);
    if let Some(format) = &subscription.epc_format {
        answer::set(&mut shown, "epcFormat", format.as_str());
    }
    if let Some(notified_ms) = subscription.notified_ms {
        answer::set(&mut shown, "lastNotifiedAt", moment(notified_ms));
    }
    if let Some(error) = &subscription.last_error {
        answer::set(&mut shown, "lastError", error.as_str());
    }
    if subscription.skipped_count > 0 {
        let skipped = json!({ "count": subscription.skipped_count, "eventIDs": subscription.skipped_ids });
        answer::set(&mut shown, "skippedEvents", skipped);
    }
    shown
}
