//! `/epcis/events` and `/epcis/epcs/{epc}/events`: queries over the caller's own events.

use super::with_gs1_headers;
use crate::http::{
    app_state::{AppState, SharedState},
    request::{RequestContext, parameter},
    response,
    response::JSON,
};
use axum::{
    extract::{Path, Query as Parameters, State},
    http::{HeaderValue, header},
    response::Response,
};
use medproof_basics::{clock, code::Code};
use medproof_epcis::{
    context::JsonLdContext,
    query::{EventQuery, QueryError},
    response::{EpcFormat, StoredEvent, query_document},
};
use medproof_interop::epcis::service::{
    capture::{CapturedEvent, corrupt_event},
    query as epcis_query,
};
use medproof_platform::api::problem::Problem;

pub(super) type QueryPairs = Parameters<Vec<(String, String)>>;

/// Returns the caller's events that match the parameters.
pub(crate) async fn find(
    State(app): State<SharedState>,
    request_context: RequestContext,
    Parameters(pairs): QueryPairs,
) -> Result<Response, Problem> {
    query_response(&app, &request_context, query(&pairs)?, (SIMPLE, &pairs))
}

/// Returns the caller's events, using the value in the URL path as the EPCIS query parameter `name`. Serves routes such
/// as `/epcis/epcs/{epc}/events`.
pub(crate) async fn find_by(
    name: &'static str,
    State(app): State<SharedState>,
    request_context: RequestContext,
    Path(value): Path<String>,
    Parameters(pairs): QueryPairs,
) -> Result<Response, Problem> {
    let query = query(&pairs)?.and(name, &value).map_err(|error| invalid_parameter(&error))?;
    query_response(&app, &request_context, query, (SIMPLE, &pairs))
}

/// Returns the event with this id, along with its error declarations, which share the id.
pub(crate) async fn one(
    State(app): State<SharedState>,
    request_context: RequestContext,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let events = epcis_query::find_by_id(&*app.events, request_context.caller()?.member, &id)?;
    let events = events.into_iter().map(|stored| Ok((stored.context()?, stored)));
    let events = events.collect::<Result<Vec<_>, Problem>>()?;
    document(&app, &request_context, SIMPLE, events.iter().map(|(context, stored)| (stored, &**context)))
}

/// Returns a proof that the ledger holds a commitment to the event. Anyone can verify the proof.
pub(crate) async fn proof(
    State(app): State<SharedState>,
    request_context: RequestContext,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let proof = epcis_query::proof(&app.node, &*app.events, request_context.caller()?.member, &id)?;
    Ok(with_gs1_headers(response::json(&serde_json::json!(proof))))
}

/// Builds the response for one page of the query `name`. `pairs` are the request's query parameters.
pub(super) fn query_response(
    app: &AppState,
    request_context: &RequestContext,
    query: EventQuery,
    (name, pairs): (&str, &[(String, String)]),
) -> Result<Response, Problem> {
    let (found, has_more) = epcis_query::matching(&*app.events, request_context.caller()?.member, &query)?;
    let mut response =
        document(app, request_context, name, found.iter().map(|event| (&event.stored, &*event.context)))?;
    if let (true, Some(last)) = (has_more, found.last()) {
        let link = next_page(&request_context.path, pairs, &last.token);
        if let Ok(value) = HeaderValue::from_str(&link) {
            response.headers_mut().insert(header::LINK, value);
        }
    }
    Ok(response)
}

/// Builds the result document for the query `name`, in the caller's identifier format.
fn document<'a>(
    app: &AppState,
    request_context: &RequestContext,
    name: &str,
    events: impl Iterator<Item = (&'a CapturedEvent, &'a JsonLdContext)>,
) -> Result<Response, Problem> {
    let format = format(request_context)?;
    let events: Vec<_> = events.map(|(stored, context)| (stored.recorded(), stored, context)).collect();
    let events: Vec<_> = events
        .iter()
        .map(|(record_time, stored, context)| StoredEvent { bytes: &stored.bytes, context, record_time })
        .collect();
    let now = clock::format_time(app.node.clock().now());
    let text = query_document(&events, name, &now, format).map_err(|_| Problem::from(corrupt_event()))?;
    Ok(with_gs1_headers(response::bytes(text.into_bytes(), JSON)))
}

/// Parses a query from its parameters.
pub(super) fn query(pairs: &[(String, String)]) -> Result<EventQuery, Problem> {
    EventQuery::parse(pairs.iter().map(|(name, value)| (name.as_str(), value.as_str())))
        .map_err(|error| invalid_parameter(&error))
}

fn invalid_parameter(error: &QueryError) -> Problem {
    parameter(&error.parameter).extra("expected", error.expected.clone())
}

/// Returns the identifier format that the caller requested.
pub(super) fn format(request_context: &RequestContext) -> Result<EpcFormat, Problem> {
    let Some(value) = request_context.headers.get(EPC_FORMAT) else { return Ok(EpcFormat::default()) };
    let format = value.to_str().ok().and_then(EpcFormat::of_header);
    format.ok_or_else(|| Problem::new(Code::RequestNotAcceptable))
}

fn next_page(path: &str, pairs: &[(String, String)], token: &str) -> String {
    let mut link = format!("<{path}?");
    for (name, value) in pairs.iter().filter(|(name, _)| name != "nextPageToken") {
        link.extend([super::capture::encoded(name).as_str(), "=", &super::capture::encoded(value), "&"]);
    }
    link + "nextPageToken=" + token + ">; rel=\"next\""
}

/// The header that selects the identifier format.
pub(super) const EPC_FORMAT: &str = "gs1-epc-format";

/// The name that EPCIS uses for an unnamed query.
const SIMPLE: &str = "SimpleEventQuery";
