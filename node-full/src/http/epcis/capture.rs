//! `/epcis/capture` captures documents as jobs; `POST /epcis/events` captures a single event.

use super::{
    super::{
        answer::{self, set},
        app_state::{Shared, absent},
        ask::{Asked, charset, parameter},
    },
    announced, events, refused,
};
use crate::{
    api::{code::Code, problem::Problem},
    service::capture::{Captures, Kept, broken, event_key, find_job, kept, limits},
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::{HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use medproof_epcis::{
    answer::{EpcFormat, StoredEvent, bare_event},
    source,
};
use serde_json::{
    Value,
    value::{RawValue, to_raw_value},
};
use std::{borrow::Cow, collections::BTreeMap};

/// Accepts a document and returns 202 with the job's location. An invalid document is rejected and nothing is stored.
pub(in crate::http) async fn capture(
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let proceed = proceeds(&asked)?;
    let bytes = read(&asked, &bytes)?;
    let document = Captures::check(&bytes, proceed).map_err(|faults| refused(&faults))?;
    let job = app.captures.spawn_job(asked.caller()?, proceed, &document, &bytes)?;
    let place = format!("/epcis/capture/{job}");
    Ok(announced(located(StatusCode::ACCEPTED.into_response(), &place)))
}

/// Returns a job's current status.
pub(in crate::http) async fn job(
    State(app): State<Shared>,
    asked: Asked,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let job = find_job(&*app.rows, asked.caller()?.member, &id)?.ok_or_else(absent)?;
    Ok(announced(answer::bytes(job, answer::JSON)))
}

/// Captures one event and returns 201 with its location once it is on the ledger. An event that the rules refuse is
/// rejected, unless the caller sets `proceed`; it is then only stored.
pub(in crate::http) async fn event(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Result<Response, Problem> {
    let proceed = proceeds(&asked)?;
    let bytes = read(&asked, &bytes)?;
    let document = Captures::check(&bytes, false).map_err(|faults| refused(&faults))?;
    if document.events.len() != 1 {
        return Err(Problem::new(Code::RequestBody).with("cause", "not exactly one event"));
    }
    let (member, format) = (asked.caller()?.member, events::format(&asked)?);
    let order = app.captures.begin(asked.caller()?, proceed, &bytes)?;
    let job = app.captures.run(order, &bytes).await?;
    if let Some(fault) = job.refused {
        return Err(fault.into());
    }
    let mut done = job.events.into_iter().next().unwrap_or_default();
    let id = done.get("eventID").and_then(|id| id.as_str()).unwrap_or_default().to_owned();
    set(&mut done, "captureID", job.id);
    let place = format!("/epcis/events/{}", encoded(&id));
    let event = document.events.first().and_then(|received| received.event.as_ref().ok());
    let kept = event.map(|event| kept(&*app.rows, member, &event_key(event))).transpose()?.flatten();
    let answer = kept.map_or_else(|| Ok(done.to_string()), |kept| with_event(&done, &kept, format))?;
    let answer = answer::bytes(answer.into_bytes(), answer::JSON);
    Ok(announced(located((StatusCode::CREATED, answer).into_response(), &place)))
}

/// Renders the event in the standard's format, merged with its capture result.
fn with_event(done: &Value, kept: &Kept, format: EpcFormat) -> Result<String, Problem> {
    let (context, record_time) = (kept.context()?, kept.recorded());
    let event = StoredEvent { bytes: &kept.bytes, context: &context, record_time: &record_time };
    let text = bare_event(&event, format).map_err(|_| broken())?;
    let mut members: BTreeMap<String, Box<RawValue>> = serde_json::from_str(&text).map_err(|_| broken())?;
    for (name, value) in done.as_object().into_iter().flatten() {
        members.insert(name.clone(), to_raw_value(value).map_err(|_| broken())?);
    }
    serde_json::to_string(&members).map_err(|_| broken().into())
}

fn proceeds(asked: &Asked) -> Result<bool, Problem> {
    match asked.headers.get(BEHAVIOUR).map(HeaderValue::as_bytes) {
        None | Some(b"rollback") => Ok(false),
        Some(b"proceed") => Ok(true),
        Some(_) => Err(parameter("GS1-Capture-Error-Behaviour")),
    }
}

/// Converts the body to JSON. Accepts JSON and XML content types, and XML bodies of any content type.
fn read<'b>(asked: &Asked, bytes: &'b [u8]) -> Result<Cow<'b, [u8]>, Problem> {
    let media_type = asked.headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let essence = media_type.split(';').next().unwrap_or_default().trim();
    if !MEDIA_TYPES.iter().any(|known| essence.eq_ignore_ascii_case(known)) && !source::is_xml(bytes) {
        return Err(Problem::new(Code::RequestMediaType));
    }
    source::to_json(bytes, charset(asked), &limits()).map_err(|faults| refused(&faults))
}

pub(super) fn located(mut response: Response, place: &str) -> Response {
    if let Ok(value) = HeaderValue::from_str(place) {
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
