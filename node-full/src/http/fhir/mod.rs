//! The FHIR R4 API for patients and their records (<https://hl7.org/fhir/R4/http.html>).
//!
//! | request | response |
//! |---|---|
//! | create, update | `Location` and `ETag`, plus the resource if requested |
//! | transaction, batch | the same for each resource in the bundle |
//! | read, search | the resource, or a bundle of matches |
//! | refused | an `OperationOutcome` with the stable code and the catalogue's message |
//!
//! Paths never contain patients' names or numbers. To keep them out of query strings too, which proxies log, search
//! with `POST …/_search`.

pub(super) mod bundle;
mod capabilities;
mod manner;
pub(super) mod own;
pub(super) mod search;
mod view;

use super::{
    answer::{self, DISCLOSURE, Form, JSON, choose},
    app_state::{AppState, Shared},
    ask::{self, Asked, parameter},
    replay::Passing,
};
use crate::{
    api::{code::Code, problem::Problem, text},
    service::records::{By, Id, Kept, Kind, Resource, Search, version_in},
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::{HeaderMap, HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use manner::Manner;
use serde::Serialize;
use serde_json::json;
use tokio::task::block_in_place;

/// The result of a handler.
type Answer = Result<Response, Problem>;

/// Returns the capability statement.
pub(super) async fn metadata(asked: Asked) -> Answer {
    shown(&asked, &capabilities::statement())
}

/// Creates a resource, or returns the existing one that `If-None-Exist` matches.
pub(super) async fn create(
    State(app): State<Shared>,
    Path(kind): Path<String>,
    manner: Manner,
    asked: Asked,
    bytes: Bytes,
) -> Answer {
    let resource = read(&manner, &asked, find_kind(&kind)?, &bytes)?;
    let by = by(&app, &asked)?;
    let unless = match asked.headers.get(IF_NONE_EXIST).map(|search| search.to_str()) {
        Some(search) => Some(Search::unless(resource.kind(), search.map_err(|_| parameter(IF_NONE_EXIST))?)?),
        None => None,
    };
    let done = block_in_place(|| app.records.create_unless(by, &asked.call, (unless.as_ref(), resource)))?;
    let status = if done.is_new { StatusCode::CREATED } else { StatusCode::OK };
    written(status, &manner, &asked, &done.kept)
}

/// Replaces the version of a resource named by `If-Match`, or else by the document's `meta.versionId`.
pub(super) async fn update(
    State(app): State<Shared>,
    Path((kind, id)): Path<(String, String)>,
    manner: Manner,
    asked: Asked,
    bytes: Bytes,
) -> Answer {
    let resource = read(&manner, &asked, find_kind(&kind)?, &bytes)?;
    // Require a matching id, so that one patient's document cannot overwrite another's.
    if resource.own_id() != Some(&id) {
        return Err(Problem::new(Code::RecordElement).with("name", "id"));
    }
    let is_named = asked.headers.contains_key(header::IF_MATCH);
    let version = if is_named { seen(&asked.headers) } else { resource.version_seen() };
    let version = version.ok_or_else(|| parameter("If-Match (W/\"1\") | meta.versionId"))?;
    let (by, id) = (by(&app, &asked)?, id.parse()?);
    let kept = block_in_place(|| app.records.update(by, id, version, resource))?;
    written(StatusCode::OK, &manner, &asked, &kept)
}

/// Returns the latest version of a resource.
pub(super) async fn one(State(app): State<Shared>, Path((kind, id)): Path<(String, String)>, asked: Asked) -> Answer {
    version_of(&app, &asked, (&kind, &id), None)
}

/// Returns a specific version of a resource.
pub(super) async fn version(
    State(app): State<Shared>,
    Path((kind, id, version)): Path<(String, String, String)>,
    asked: Asked,
) -> Answer {
    let version = version.parse().map_err(|_| Problem::new(Code::RequestNotFound))?;
    version_of(&app, &asked, (&kind, &id), Some(version))
}

fn version_of(app: &AppState, asked: &Asked, (kind, id): (&str, &str), version: Option<u32>) -> Answer {
    let (by, kind, id) = (by(app, asked)?, find_kind(kind)?, id.parse()?);
    let kept = block_in_place(|| app.records.read(by, kind, id, version))?;
    let mut response = shown(asked, &kept)?;
    response.headers_mut().insert(header::ETAG, tag(&kept)?);
    Ok(response)
}

/// Returns selected fields of a record in a form that anyone can verify against the ledger.
pub(super) async fn disclose(
    State(app): State<Shared>,
    Path((kind, id)): Path<(String, String)>,
    asked: Asked,
) -> Answer {
    let (by, kind, id) = (by(&app, &asked)?, find_kind(&kind)?, id.parse()?);
    let names: Vec<&str> = asked.text("fields").ok_or_else(|| parameter("fields"))?.split(',').collect();
    let disclosure = block_in_place(|| app.records.disclose(by, kind, id, &names))?;
    Ok(answer::message(&disclosure, DISCLOSURE))
}

/// Erases a patient and all their data.
pub(super) async fn erase(State(app): State<Shared>, Path(id): Path<String>, asked: Asked) -> Answer {
    let (by, id) = (by(&app, &asked)?, id.parse::<Id>()?);
    block_in_place(|| app.records.erase(by, id))?;
    Ok(StatusCode::NO_CONTENT.into_response())
}

/// Removes records that can no longer be decrypted, so that the others can be read again.
pub(super) async fn give_up_lost(State(app): State<Shared>) -> Answer {
    let count = block_in_place(|| app.records.give_up_lost())?;
    Ok(answer::json(&json!({ "count": count })))
}

fn by<'a>(app: &AppState, asked: &'a Asked) -> Result<By<'a>, Problem> {
    Ok(By { caller: asked.caller()?, now: app.node.clock().now() })
}

fn find_kind(name: &str) -> Result<Kind, Problem> {
    Kind::find(name).ok_or_else(|| Problem::new(Code::RequestPath))
}

fn read(manner: &Manner, asked: &Asked, kind: Kind, bytes: &[u8]) -> Result<Resource, Problem> {
    Ok(Resource::read(kind, &document(manner, asked, bytes)?)?)
}

/// Validates a JSON body and normalises it for storage.
fn document(manner: &Manner, asked: &Asked, bytes: &[u8]) -> Result<String, Problem> {
    ask::require_json(asked)?;
    let document = ask::body_text(asked, bytes)?;
    text::check_json(&document)?;
    Ok(manner.at_home(&document))
}

/// Returns the version from `If-Match`.
fn seen(headers: &HeaderMap) -> Option<u32> {
    version_in(headers.get(header::IF_MATCH)?.to_str().ok()?)
}

/// Builds the response to a write, including the resource if the client wants it.
fn written(status: StatusCode, manner: &Manner, asked: &Asked, kept: &Kept) -> Answer {
    let mut response = status.into_response();
    if manner.wants_resource() {
        response = shown(asked, kept)?;
        *response.status_mut() = status;
        // The idempotency store is unencrypted, so do not cache this response; a retry rebuilds it from the record.
        response.extensions_mut().insert(Passing);
    }
    let place = format!("/fhir/{}/{}/_history/{}", kept.resource.kind().name(), kept.id, kept.version);
    let place = HeaderValue::from_str(&place).map_err(|_| Problem::new(Code::NodeBusy))?;
    response.headers_mut().extend([(header::LOCATION, place), (header::ETAG, tag(kept)?)]);
    Ok(response)
}

fn tag(kept: &Kept) -> Result<HeaderValue, Problem> {
    HeaderValue::from_str(&format!("W/\"{}\"", kept.version)).map_err(|_| Problem::new(Code::NodeBusy))
}

fn shown(asked: &Asked, answer: &impl Serialize) -> Answer {
    choose(&asked.headers, &[(Form::Json, FHIR_JSON), (Form::Json, JSON)])?;
    let bytes = serde_json::to_vec(answer).map_err(|_| Problem::new(Code::RecordDamaged))?;
    Ok(answer::bytes(bytes, FHIR_JSON))
}

/// FHIR's media type for JSON.
pub(super) const FHIR_JSON: &str = "application/fhir+json";

/// FHIR's header for conditional create, which prevents duplicates.
const IF_NONE_EXIST: &str = "if-none-exist";
