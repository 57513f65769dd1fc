//! `/epcis/events` and `/epcis/epcs/{epc}/events`: the caller's own events, found again.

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

/// The caller's events that fit the parameters.
pub(in crate::http) async fn find(
    State(app): State<Shared>,
    asked: Asked,
    Parameters(pairs): Pairs,
) -> Result<Response, Problem> {
    answer(&app, &asked, query(&pairs)?, (SIMPLE, &pairs))
}

/// Those with one value of the parameter `name`: the interface's resources, such as objects and places.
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

/// One event by its identifier, with those that declare it wrong: they have the same one.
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

/// What shows to anybody that the event is anchored.
pub(in crate::http) async fn proof(
    State(app): State<Shared>,
    asked: Asked,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let proof = epcis_query::proof(&app, asked.caller()?.member, &id)?;
    Ok(announced(answer::json(&serde_json::json!(proof))))
}

/// The events that fit a query, as an answer to the query `name` that was asked with `pairs`.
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

/// An answer to the query `name` with these events, in the form that the caller wants.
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

/// A query from its parameters.
pub(super) fn query(pairs: &[(String, String)]) -> Result<Query, Problem> {
    Query::parse(pairs.iter().map(|(name, value)| (name.as_str(), value.as_str()))).map_err(|error| wrong(&error))
}

fn wrong(error: &QueryError) -> Problem {
    parameter(&error.parameter).extra("expected", error.expected.clone())
}

/// In which form the caller wants identifiers.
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

/// The header that says how identifiers are written.
pub(super) const EPC_FORMAT: &str = "gs1-epc-format";

/// What the standard calls a query without a name.
const SIMPLE: &str = "SimpleEventQuery";
