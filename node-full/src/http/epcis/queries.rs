//! `/epcis/queries`: named queries and their results.

use super::{
    super::{
        answer,
        app_state::{AppState, Shared, absent},
        ask::{self, Asked, parameter},
    },
    announced,
    capture::{encoded, located},
    events, watch,
};
use crate::{
    api::problem::Problem,
    service::named_queries::{self, NamedQuery},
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

/// Lists the named queries of the caller's member.
pub(in crate::http) async fn list(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    Ok(announced(answer::json(&named_queries::all(&*app.rows, asked.caller()?.member)?)))
}

/// Creates a named query. Repeating the request changes nothing; a different query with the same name is rejected.
pub(in crate::http) async fn keep(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Result<Response, Problem> {
    let named: NamedQuery = ask::json_with_names(&asked, &bytes)?;
    let member = asked.caller()?.member;
    let is_name = !named.name.is_empty() && named.name.len() <= MAX_NAME && !named.name.chars().any(char::is_control);
    if !is_name {
        return Err(parameter("name"));
    }
    events::query(&named.pairs().ok_or_else(|| parameter("query"))?)?;
    named_queries::create(&*app.rows, member, &named)?;
    let place = format!("/epcis/queries/{}", encoded(&named.name));
    Ok(announced(located(StatusCode::CREATED.into_response(), &place)))
}

/// Looks up the caller's query by name.
pub(super) fn named(app: &AppState, asked: &Asked, name: &str) -> Result<NamedQuery, Problem> {
    Ok(named_queries::find(&*app.rows, asked.caller()?.member, name)?.ok_or_else(absent)?)
}

/// Returns one named query.
pub(in crate::http) async fn one(
    State(app): State<Shared>,
    Path(name): Path<String>,
    asked: Asked,
) -> Result<Response, Problem> {
    let named = named(&app, &asked, &name)?;
    Ok(announced(answer::json(&named)))
}

/// Deletes a named query and its subscriptions.
pub(in crate::http) async fn forget(
    State(app): State<Shared>,
    Path(name): Path<String>,
    asked: Asked,
) -> Result<Response, Problem> {
    let member = asked.caller()?.member;
    named(&app, &asked, &name)?;
    app.subscriptions.delete_query(member, &name)?;
    Ok(announced(StatusCode::NO_CONTENT.into_response()))
}

/// Returns the events that currently match, paged as the URL specifies. A WebSocket client receives new events instead.
pub(in crate::http) async fn answered(
    State(app): State<Shared>,
    Path(name): Path<String>,
    asked: Asked,
    Parameters(pairs): events::Pairs,
    upgrade: Result<WebSocketUpgrade, WebSocketUpgradeRejection>,
) -> Result<Response, Problem> {
    let named = named(&app, &asked, &name)?;
    if let Ok(upgrade) = upgrade {
        return watch::begin(app, &asked, &named, upgrade);
    }
    let mut all = named.pairs().ok_or_else(|| parameter("query"))?;
    all.retain(|(name, _)| !pairs.iter().any(|(other, _)| other == name));
    all.extend(pairs.iter().cloned());
    events::answer(&app, &asked, events::query(&all)?, (&named.name, &pairs))
}

/// Maximum length of a query name, in bytes.
const MAX_NAME: usize = 200;
