//! `/epcis/capture` captures documents as jobs; `POST /epcis/events` captures a single event.

use super::{events, refused, with_gs1_headers};
use crate::http::{
    app_state::{SharedState, not_found},
    request::{RequestContext, charset, parameter},
    response,
    response::set,
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::{HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use medproof_basics::code::Code;
use medproof_epcis::{
    response::{EpcFormat, StoredEvent, bare_event},
    source,
};
use medproof_interop::epcis::service::capture::{
    CaptureService, CapturedEvent, corrupt_event, event_key, find_job, limits, load_event,
};
use medproof_platform::api::problem::Problem;
use serde_json::{
    Value,
    value::{RawValue, to_raw_value},
};
use std::{borrow::Cow, collections::BTreeMap};

/// Accepts a document and returns 202 with the job's location. An invalid document is rejected and nothing is stored.
pub(crate) async fn capture(
    State(app): State<SharedState>,
    request_context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let proceed = proceeds(&request_context)?;
    let bytes = read(&request_context, &bytes)?;
    let document = CaptureService::check(&bytes, proceed).map_err(|errors| refused(&errors))?;
    let job = app.captures.spawn_job(request_context.caller()?, proceed, &document, &bytes)?;
    let location = format!("/epcis/capture/{job}");
    Ok(with_gs1_headers(with_location(StatusCode::ACCEPTED.into_response(), &location)))
}

/// Returns a job's current status.
pub(crate) async fn job(
    State(app): State<SharedState>,
    request_context: RequestContext,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let job = find_job(&*app.rows, request_context.caller()?.member, &id)?.ok_or_else(not_found)?;
    Ok(with_gs1_headers(response::bytes(job, response::JSON)))
}

/// Captures one event and returns 201 with its location once it is on the ledger. The request fails if the ledger's
/// rules refuse the event, or if it should change packs but cannot. With the error behaviour `proceed`, a refused event
/// is stored all the same.
pub(crate) async fn event(
    State(app): State<SharedState>,
    request_context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let proceed = proceeds(&request_context)?;
    let bytes = read(&request_context, &bytes)?;
    let document = CaptureService::check(&bytes, false).map_err(|errors| refused(&errors))?;
    if document.events.len() != 1 {
        return Err(Problem::new(Code::RequestBody).with("cause", "not exactly one event"));
    }
    let (member, format) = (request_context.caller()?.member, events::format(&request_context)?);
    let order = app.captures.begin(request_context.caller()?, proceed, &bytes)?;
    let job = app.captures.run(order, &bytes).await?;
    if let Some(error) = job.refused {
        return Err(error.into());
    }
    let mut done = job.events.into_iter().next().unwrap_or_default();
    let id = done.get("eventID").and_then(|id| id.as_str()).unwrap_or_default().to_owned();
    set(&mut done, "captureID", job.id);
    let location = format!("/epcis/events/{}", encoded(&id));
    let event = document.events.first().and_then(|received| received.event.as_ref().ok());
    let stored = event.map(|event| load_event(&*app.rows, member, &event_key(event))).transpose()?.flatten();
    let answer = stored.map_or_else(|| Ok(done.to_string()), |stored| with_event(&done, &stored, format))?;
    let answer = response::bytes(answer.into_bytes(), response::JSON);
    Ok(with_gs1_headers(with_location((StatusCode::CREATED, answer).into_response(), &location)))
}

/// Renders the event in the EPCIS format, merged with its capture result.
fn with_event(done: &Value, stored: &CapturedEvent, format: EpcFormat) -> Result<String, Problem> {
    let (context, record_time) = (stored.context()?, stored.recorded());
    let event = StoredEvent { bytes: &stored.bytes, context: &context, record_time: &record_time };
    let text = bare_event(&event, format).map_err(|_| corrupt_event())?;
    let mut members: BTreeMap<String, Box<RawValue>> = serde_json::from_str(&text).map_err(|_| corrupt_event())?;
    for (name, value) in done.as_object().into_iter().flatten() {
        members.insert(name.clone(), to_raw_value(value).map_err(|_| corrupt_event())?);
    }
    serde_json::to_string(&members).map_err(|_| corrupt_event().into())
}

fn proceeds(request_context: &RequestContext) -> Result<bool, Problem> {
    match request_context.headers.get(BEHAVIOUR).map(HeaderValue::as_bytes) {
        None | Some(b"rollback") => Ok(false),
        Some(b"proceed") => Ok(true),
        Some(_) => Err(parameter("GS1-Capture-Error-Behaviour")),
    }
}

/// Converts the body to JSON. Requires a JSON or XML content type, unless the body itself is recognized as XML.
fn read<'b>(request_context: &RequestContext, bytes: &'b [u8]) -> Result<Cow<'b, [u8]>, Problem> {
    let media_type =
        request_context.headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let essence = media_type.split(';').next().unwrap_or_default().trim();
    if !MEDIA_TYPES.iter().any(|known| essence.eq_ignore_ascii_case(known)) && !source::is_xml(bytes) {
        return Err(Problem::new(Code::RequestMediaType));
    }
    source::to_json(bytes, charset(request_context), &limits()).map_err(|errors| refused(&errors))
}

pub(super) fn with_location(mut response: Response, location: &str) -> Response {
    if let Ok(value) = HeaderValue::from_str(location) {
        response.headers_mut().insert(header::LOCATION, value);
    }
    response
}

/// Percent-encodes text as one path segment.
pub fn encoded(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for byte in text.bytes() {
        if byte.is_ascii_alphanumeric() || b"-._~".contains(&byte) {
            out.push(char::from(byte));
        } else {
            out.push_str(&format!("%{byte:02X}"));
        }
    }
    out
}

const MEDIA_TYPES: [&str; 4] = ["application/json", "application/ld+json", "application/xml", "text/xml"];

const BEHAVIOUR: &str = "gs1-capture-error-behaviour";
