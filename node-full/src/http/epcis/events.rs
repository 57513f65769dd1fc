//! `/epcis/events` and `/epcis/epcs/{epc}/events`: queries over the caller's own events.

use super::{
    super::{
        answer::{self, JSON},
        app_state::{AppState, Shared},
        ask::{Asked, parameter},
    },
    announced,
};
use crate::{
    api::{code::Code, problem::Problem},
    ledger::clock,
    service::{
        capture::{Kept, broken},
        epcis_query,
    },
};
use axum::{
    extract::{Path, Query as Parameters, State},
    http::{HeaderValue, header},
    response::Response,
};
use medproof_epcis::{
    answer::{EpcFormat, StoredEvent, query_document},
    context::Context,
    query::{Query, QueryError},
};

pub(super) type Pairs = Parameters<Vec<(String, String)>>;

/// Returns the caller's events that match the parameters.
pub(in crate::http) async fn find(
    State(app): State<Shared>,
    asked: Asked,
    Parameters(pairs): Pairs,
) -> Result<Response, Problem> {
    answer(&app, &asked, query(&pairs)?, (SIMPLE, &pairs))
}

/// Returns the events whose `name` parameter matches the path value, for resources such as objects and locations.
pub(in crate::http) async fn of(
    name: &'static str,
    State(app): State<Shared>,
    asked: Asked,
    Path(value): Path<String>,
    Parameters(pairs): Pairs,
) -> Result<Response, Problem> {
    let query = query(&pairs)?.and(name, &value).map_err(|error| wrong(&error))?;
    answer(&app, &asked, query, (SIMPLE, &pairs))
}

/// Returns the event with this id, along with its error declarations, which share the id.
pub(in crate::http) async fn one(
    State(app): State<Shared>,
    asked: Asked,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let events = epcis_query::named(&app, asked.caller()?.member, &id)?;
    let events = events.into_iter().map(|kept| Ok((kept.context()?, kept)));
    let events = events.collect::<Result<Vec<_>, Problem>>()?;
    document(&app, &asked, SIMPLE, events.iter().map(|(context, kept)| (kept, &**context)))
}

/// Returns a proof that the event is anchored, which anyone can verify.
pub(in crate::http) async fn proof(
    State(app): State<Shared>,
    asked: Asked,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let proof = epcis_query::proof(&app, asked.caller()?.member, &id)?;
    Ok(announced(answer::json(&serde_json::json!(proof))))
}

/// Builds the response for one page of the query `name`, requested with `pairs`.
pub(super) fn answer(
    app: &AppState,
    asked: &Asked,
    query: Query,
    (name, pairs): (&str, &[(String, String)]),
) -> Result<Response, Problem> {
    let (found, is_more) = epcis_query::matching(app, asked.caller()?.member, &query)?;
    let mut response = document(app, asked, name, found.iter().map(|event| (&event.kept, &*event.context)))?;
    if let (true, Some(last)) = (is_more, found.last()) {
        let link = next_page(&asked.path, pairs, &last.token);
        if let Ok(value) = HeaderValue::from_str(&link) {
            response.headers_mut().insert(header::LINK, value);
        }
    }
    Ok(response)
}

/// Builds the result document for the query `name`, in the caller's identifier format.
fn document<'a>(
    app: &AppState,
    asked: &Asked,
    name: &str,
    events: impl Iterator<Item = (&'a Kept, &'a Context)>,
) -> Result<Response, Problem> {
    let format = format(asked)?;
    let events: Vec<_> = events.map(|(kept, context)| (kept.recorded(), kept, context)).collect();
    let events: Vec<_> = events
        .iter()
        .map(|(record_time, kept, context)| StoredEvent { bytes: &kept.bytes, context, record_time })
        .collect();
    let now = clock::written(app.node.clock().now());
    let text = query_document(&events, name, &now, format).map_err(|_| Problem::from(broken()))?;
    Ok(announced(answer::bytes(text.into_bytes(), JSON)))
}

/// Parses a query from its parameters.
pub(super) fn query(pairs: &[(String, String)]) -> Result<Query, Problem> {
    Query::parse(pairs.iter().map(|(name, value)| (name.as_str(), value.as_str()))).map_err(|error| wrong(&error))
}

fn wrong(error: &QueryError) -> Problem {
    parameter(&error.parameter).extra("expected", error.expected.clone())
}

/// Returns the identifier format that the caller requested.
pub(super) fn format(asked: &Asked) -> Result<EpcFormat, Problem> {
    let Some(value) = asked.headers.get(EPC_FORMAT) else { return Ok(EpcFormat::default()) };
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

/// The standard's name for an unnamed query.
const SIMPLE: &str = "SimpleEventQuery";
