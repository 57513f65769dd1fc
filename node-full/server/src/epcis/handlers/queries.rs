//! `/epcis/queries`: named queries and their results.

use super::{
    capture::{encoded, with_location},
    events, watch, with_gs1_headers,
};
use crate::http::{
    app_state::{AppState, SharedState, not_found},
    request,
    request::{RequestContext, parameter},
    response,
};
use axum::{
    body::Bytes,
    extract::{
        Path, Query as Parameters, State,
        ws::{WebSocketUpgrade, rejection::WebSocketUpgradeRejection},
    },
    http::StatusCode,
    response::{IntoResponse, Response},
};
use medproof_interop::epcis::service::{named_queries, named_queries::NamedQuery};
use medproof_platform::api::problem::Problem;

/// Lists the named queries of the caller's member.
pub(crate) async fn list(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    Ok(with_gs1_headers(response::json(&named_queries::all(&*app.rows, context.caller()?.member)?)))
}

/// Creates a named query. Repeating the request changes nothing; a different query with the same name is rejected.
pub(crate) async fn create(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let named: NamedQuery = request::json_with_names(&context, &bytes)?;
    let member = context.caller()?.member;
    let is_name =
        !named.name.is_empty() && named.name.len() <= MAX_NAME_BYTES && !named.name.chars().any(char::is_control);
    if !is_name {
        return Err(parameter("name"));
    }
    events::query(&named.pairs().ok_or_else(|| parameter("query"))?)?;
    named_queries::create(&*app.rows, member, &named)?;
    let location = format!("/epcis/queries/{}", encoded(&named.name));
    Ok(with_gs1_headers(with_location(StatusCode::CREATED.into_response(), &location)))
}

/// Looks up the caller's query by name.
pub(super) fn named(app: &AppState, context: &RequestContext, name: &str) -> Result<NamedQuery, Problem> {
    Ok(named_queries::find(&*app.rows, context.caller()?.member, name)?.ok_or_else(not_found)?)
}

/// Returns one named query.
pub(crate) async fn one(
    State(app): State<SharedState>,
    Path(name): Path<String>,
    context: RequestContext,
) -> Result<Response, Problem> {
    let named = named(&app, &context, &name)?;
    Ok(with_gs1_headers(response::json(&named)))
}

/// Deletes a named query and its subscriptions.
pub(crate) async fn delete(
    State(app): State<SharedState>,
    Path(name): Path<String>,
    context: RequestContext,
) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    named(&app, &context, &name)?;
    app.subscriptions.delete_query(member, &name)?;
    Ok(with_gs1_headers(StatusCode::NO_CONTENT.into_response()))
}

/// Returns one page of the events that match a named query. URL parameters override the stored ones. If the client
/// requests a WebSocket upgrade, streams new events instead.
pub(crate) async fn results(
    State(app): State<SharedState>,
    Path(name): Path<String>,
    context: RequestContext,
    Parameters(pairs): events::QueryPairs,
    upgrade: Result<WebSocketUpgrade, WebSocketUpgradeRejection>,
) -> Result<Response, Problem> {
    let named = named(&app, &context, &name)?;
    if let Ok(upgrade) = upgrade {
        return watch::begin(app, &context, &named, &pairs, upgrade);
    }
    let mut all = named.pairs().ok_or_else(|| parameter("query"))?;
    all.retain(|(name, _)| !pairs.iter().any(|(other, _)| other == name));
    all.extend(pairs.iter().cloned());
    events::query_response(&app, &context, events::query(&all)?, (&named.name, &pairs))
}

/// Maximum length of a query name, in bytes.
const MAX_NAME_BYTES: usize = 200;
