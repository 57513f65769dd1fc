//! `/epcis/queries/{name}/subscriptions`: webhooks that receive new events.

use super::{
    capture::{encoded, with_location},
    events::{self, EPC_FORMAT},
    queries, with_gs1_headers,
};
use crate::http::{
    app_state::{SharedState, not_found},
    request,
    request::{RequestContext, parameter},
    response,
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::StatusCode,
    response::{IntoResponse, Response},
};
use medproof_basics::code::Code;
use medproof_core::header::UnixMillis;
use medproof_interop::epcis::service::subscriptions::{
    DeliveryTrigger, Schedule, Subscription, SubscriptionParams, format_time,
};
use medproof_platform::api::problem::Problem;
use serde::Deserialize;
use serde_json::{Value, json};

/// A subscription request in the EPCIS 2.0 format.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct SubscriptionRequest {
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
pub(crate) async fn list(
    State(app): State<SharedState>,
    Path(name): Path<String>,
    context: RequestContext,
) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    queries::named(&app, &context, &name)?;
    let all = app.subscriptions.all(member)?;
    let shown: Vec<Value> = all.iter().filter(|subscription| subscription.query == name).map(to_json).collect();
    Ok(with_gs1_headers(response::json(&shown)))
}

/// Creates a subscription.
pub(crate) async fn create(
    State(app): State<SharedState>,
    Path(name): Path<String>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    queries::named(&app, &context, &name)?;
    let body: SubscriptionRequest = request::json_with_names(&context, &bytes)?;
    let epc_format = context.headers.get(EPC_FORMAT).and_then(|format| format.to_str().ok()).map(str::to_owned);
    events::format(&context)?;
    let wanted = SubscriptionParams {
        when: delivery_mode(body.stream, body.schedule)?,
        since: body.initial_record_time.as_deref().map(time).transpose()?,
        dest: body.dest,
        signature_token: body.signature_token,
        report_if_empty: body.report_if_empty,
        epc_format,
    };
    let subscription = app.subscriptions.create(member, &name, wanted)?;
    let place = format!("/epcis/queries/{}/subscriptions/{}", encoded(&name), subscription.id);
    Ok(with_gs1_headers(with_location(response::with_status(StatusCode::CREATED, &to_json(&subscription)), &place)))
}

/// Returns one subscription.
pub(crate) async fn one(
    State(app): State<SharedState>,
    Path(path): Path<(String, String)>,
    context: RequestContext,
) -> Result<Response, Problem> {
    Ok(with_gs1_headers(response::json(&to_json(&find(&app, &context, &path)?))))
}

/// Deletes a subscription.
pub(crate) async fn delete(
    State(app): State<SharedState>,
    Path(path): Path<(String, String)>,
    context: RequestContext,
) -> Result<Response, Problem> {
    let subscription = find(&app, &context, &path)?;
    app.subscriptions.delete(context.caller()?.member, &subscription.id)?;
    Ok(with_gs1_headers(StatusCode::NO_CONTENT.into_response()))
}

fn find(app: &SharedState, context: &RequestContext, (name, id): &(String, String)) -> Result<Subscription, Problem> {
    let all = app.subscriptions.all(context.caller()?.member)?.into_iter();
    let mut found = all.filter(|subscription| (&subscription.query, &subscription.id) == (name, id));
    Ok(found.next().ok_or_else(not_found)?)
}

/// Returns the delivery trigger. The client must request either streaming or a schedule, but not both; there is no
/// default.
pub(super) fn delivery_mode(is_stream: bool, schedule: Option<Schedule>) -> Result<DeliveryTrigger, Problem> {
    match (is_stream, schedule) {
        (true, None) => Ok(DeliveryTrigger::Stream),
        (false, Some(schedule)) => Ok(DeliveryTrigger::Schedule(schedule)),
        _ => Err(Problem::new(Code::RequestSchedule)),
    }
}

/// Parses a timestamp with a UTC offset.
pub(super) fn time(text: &str) -> Result<UnixMillis, Problem> {
    let time = text.parse::<jiff::Timestamp>().ok().and_then(|time| time.as_millisecond().try_into().ok());
    time.map(UnixMillis).ok_or_else(|| parameter("initialRecordTime"))
}

/// Renders a subscription in the EPCIS 2.0 format, without its signature token.
fn to_json(subscription: &Subscription) -> Value {
    let mut shown = json!({
        "subscriptionID": subscription.id,
        "dest": subscription.dest,
        "createdAt": format_time(subscription.created_ms),
    });
    let (name, value) = match subscription.when() {
        DeliveryTrigger::Stream => ("stream", Value::from(true)),
        DeliveryTrigger::Schedule(schedule) => ("schedule", json!(schedule)),
    };
    response::set(&mut shown, name, value);
    if let Some(format) = &subscription.epc_format {
        response::set(&mut shown, "epcFormat", format.as_str());
    }
    if let Some(notified_ms) = subscription.notified_ms {
        response::set(&mut shown, "lastNotifiedAt", format_time(notified_ms));
    }
    if let Some(error) = &subscription.last_error {
        response::set(&mut shown, "lastError", error.as_str());
    }
    if subscription.skipped_count > 0 {
        let skipped = json!({ "count": subscription.skipped_count, "eventIDs": subscription.skipped_ids });
        response::set(&mut shown, "skippedEvents", skipped);
    }
    shown
}
