//! The FHIR R4 API for patients and their records (<https://hl7.org/fhir/R4/http.html>).
//!
//! | request | response |
//! |---|---|
//! | create, update | `Location` and `ETag`, plus the resource if requested |
//! | transaction, batch | the same for each resource in the bundle |
//! | read, search | the resource, or a bundle of matches |
//! | refused | an `OperationOutcome` with the stable code and the catalogue's message |
//!
//! Paths never contain patients' names or numbers. Query strings can, and proxies log them. To avoid this, search with
//! `POST …/_search`.

pub(crate) mod bundle;
mod capabilities;
pub(crate) mod merge;
pub(crate) mod patient_access;
mod preferences;
pub(crate) mod search;
mod view;

use crate::http::{
    app_state::{AppState, SharedState},
    idempotency::DoNotCache,
    query::Query,
    request,
    request::{RequestContext, parameter},
    response,
    response::{DISCLOSURE, JSON, ResponseFormat, negotiate},
    warnings,
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::{HeaderMap, HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use medproof_basics::{code::Code, text};
use medproof_interop::fhir::{
    service::{erasure, warnings::of_resource},
    types::RemovedRecords,
};
use medproof_pharmacy::workflows::recalls::service::erasure::require_reached;
use medproof_platform::api::problem::Problem;
use medproof_records::{
    AccessContext, FhirResource, FhirResourceType, FhirSearch, ResourceId, StoredResource, parse_etag,
};
use preferences::ClientPreferences;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::{sync::Semaphore, task::block_in_place};

/// The result of a handler.
type HandlerResult = Result<Response, Problem>;

/// Permits to create or update a resource. These writes take turns anyway, and each one that waits occupies a thread
/// with megabytes of heap. Sixteen are enough to share the disk's syncs.
static WRITE_PERMITS: Semaphore = Semaphore::const_new(16);

/// Returns the capability statement.
pub(crate) async fn metadata(context: RequestContext) -> HandlerResult {
    fhir_response(&context, &capabilities::statement())
}

/// Creates a resource. If `If-None-Exist` matches an existing resource, returns that one instead.
pub(crate) async fn create(
    State(app): State<SharedState>,
    Path(kind): Path<String>,
    preferences: ClientPreferences,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let _permit = WRITE_PERMITS.acquire().await;
    let resource = parse_resource(&app, &preferences, &context, find_kind(&kind)?, &bytes)?;
    let actor = request_actor(&app, &context)?;
    let unless = match context.headers.get(IF_NONE_EXIST).map(|search| str::from_utf8(search.as_bytes())) {
        Some(search) => {
            Some(FhirSearch::if_none_exist(resource.kind(), search.map_err(|_| parameter(IF_NONE_EXIST))?)?)
        }
        None => None,
    };
    let done = block_in_place(|| app.records.create_unless(actor, &context.call, (unless.as_ref(), resource)))?;
    let status = if done.is_new { StatusCode::CREATED } else { StatusCode::OK };
    let found = block_in_place(|| of_resource(&app.node, &app.records, actor.caller.member, &done.kept));
    Ok(warnings::attach(write_response(status, &preferences, &context, &done.kept)?, found))
}

/// Updates a resource. The client must state which version it replaces, in `If-Match` or else in the document's
/// `meta.versionId`.
pub(crate) async fn update(
    State(app): State<SharedState>,
    Path((kind, id)): Path<(String, String)>,
    preferences: ClientPreferences,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let _permit = WRITE_PERMITS.acquire().await;
    let resource = parse_resource(&app, &preferences, &context, find_kind(&kind)?, &bytes)?;
    // Require a matching id, so that one patient's document cannot overwrite another's.
    if resource.own_id() != Some(&id) {
        return Err(Problem::new(Code::RecordElement).with("name", "id"));
    }
    let is_named = context.headers.contains_key(header::IF_MATCH);
    let version = if is_named { if_match_version(&context.headers) } else { resource.version_seen() };
    let version = version.ok_or_else(|| parameter("If-Match (W/\"1\") | meta.versionId"))?;
    let (actor, id) = (request_actor(&app, &context)?, id.parse()?);
    let stored = block_in_place(|| app.records.update(actor, id, version, resource))?;
    let found = block_in_place(|| of_resource(&app.node, &app.records, actor.caller.member, &stored));
    Ok(warnings::attach(write_response(StatusCode::OK, &preferences, &context, &stored)?, found))
}

/// Returns the latest version of a resource.
pub(crate) async fn read_latest(
    State(app): State<SharedState>,
    Path((kind, id)): Path<(String, String)>,
    context: RequestContext,
) -> HandlerResult {
    resource_response(&app, &context, (&kind, &id), None)
}

/// Returns a specific version of a resource.
pub(crate) async fn read_version(
    State(app): State<SharedState>,
    Path((kind, id, version)): Path<(String, String, String)>,
    context: RequestContext,
) -> HandlerResult {
    let version = version.parse().map_err(|_| Problem::new(Code::RequestNotFound))?;
    resource_response(&app, &context, (&kind, &id), Some(version))
}

fn resource_response(
    app: &AppState,
    context: &RequestContext,
    (kind, id): (&str, &str),
    version: Option<u32>,
) -> HandlerResult {
    let (actor, kind, id) = (request_actor(app, context)?, find_kind(kind)?, id.parse()?);
    let stored = block_in_place(|| app.records.read(actor, kind, id, version))?;
    let mut response = fhir_response(context, &stored)?;
    response.headers_mut().insert(header::ETAG, etag(&stored)?);
    Ok(response)
}

/// The fields to disclose.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct DiscloseParams {
    /// Comma-separated element names.
    #[schemars(required)]
    fields: Option<String>,
}

/// Returns selected fields of a record in a form that anyone can verify against the ledger.
pub(crate) async fn disclose(
    State(app): State<SharedState>,
    Path((kind, id)): Path<(String, String)>,
    context: RequestContext,
    query: Query<DiscloseParams>,
) -> HandlerResult {
    let (actor, kind, id) = (request_actor(&app, &context)?, find_kind(&kind)?, id.parse()?);
    let names: Vec<&str> = query.fields.as_deref().ok_or_else(|| parameter("fields"))?.split(',').collect();
    let disclosure = block_in_place(|| app.records.disclose(actor, kind, id, &names))?;
    Ok(response::message(&disclosure, DISCLOSURE))
}

/// Erases a patient and all their data.
pub(crate) async fn erase(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    preferences: ClientPreferences,
    context: RequestContext,
) -> HandlerResult {
    let (actor, id) = (request_actor(&app, &context)?, id.parse::<ResourceId>()?);
    block_in_place(|| require_reached(&app.node, &app.records, actor, id))?;
    if preferences.is_async() {
        block_in_place(|| erasure::begin(&app.node, &app.records, actor, id))?;
        return Ok(StatusCode::ACCEPTED.into_response());
    }
    block_in_place(|| erasure::erase(&app.node, &app.records, actor, id))?;
    Ok(StatusCode::NO_CONTENT.into_response())
}

/// Removes records that can no longer be decrypted, so that the others can be read again.
pub(crate) async fn remove_unreadable(State(app): State<SharedState>) -> HandlerResult {
    let count = block_in_place(|| erasure::remove_unreadable(&app.node, &app.records))?;
    Ok(response::json(&RemovedRecords { count }))
}

fn request_actor<'a>(app: &AppState, context: &'a RequestContext) -> Result<AccessContext<'a>, Problem> {
    Ok(AccessContext { caller: context.caller()?, now: app.node.clock().now() })
}

fn find_kind(name: &str) -> Result<FhirResourceType, Problem> {
    FhirResourceType::find(name).ok_or_else(|| Problem::new(Code::RequestPath))
}

fn parse_resource(
    app: &AppState,
    preferences: &ClientPreferences,
    context: &RequestContext,
    kind: FhirResourceType,
    bytes: &[u8],
) -> Result<FhirResource, Problem> {
    let (actor, text) = (request_actor(app, context)?, normalized_body(preferences, context, bytes)?);
    Ok(block_in_place(|| app.records.read_resolved(actor, kind, &text))?)
}

/// Validates a JSON body and normalises it for storage.
fn normalized_body(preferences: &ClientPreferences, context: &RequestContext, bytes: &[u8]) -> Result<String, Problem> {
    request::require_json(context)?;
    let document = request::body_text(context, bytes)?;
    text::check_json(&document)?;
    Ok(preferences.with_relative_references(&document))
}

/// Returns the version from `If-Match`.
fn if_match_version(headers: &HeaderMap) -> Option<u32> {
    parse_etag(headers.get(header::IF_MATCH)?.to_str().ok()?)
}

/// Builds the response to a write, including the resource if the client wants it.
fn write_response(
    status: StatusCode,
    preferences: &ClientPreferences,
    context: &RequestContext,
    stored: &StoredResource,
) -> HandlerResult {
    let mut response = status.into_response();
    if preferences.wants_resource() {
        response = fhir_response(context, stored)?;
        *response.status_mut() = status;
        // The idempotency store is unencrypted, so do not cache this response; a retry rebuilds it from the record.
        response.extensions_mut().insert(DoNotCache);
    }
    let location = format!("/fhir/{}/{}/_history/{}", stored.resource.kind().name(), stored.id, stored.version);
    let location = HeaderValue::from_str(&location).map_err(|_| Problem::new(Code::NodeBusy))?;
    response.headers_mut().extend([(header::LOCATION, location), (header::ETAG, etag(stored)?)]);
    Ok(response)
}

fn etag(stored: &StoredResource) -> Result<HeaderValue, Problem> {
    HeaderValue::from_str(&format!("W/\"{}\"", stored.version)).map_err(|_| Problem::new(Code::NodeBusy))
}

fn fhir_response(context: &RequestContext, answer: &impl Serialize) -> HandlerResult {
    negotiate(&context.headers, &[(ResponseFormat::Json, FHIR_JSON), (ResponseFormat::Json, JSON)])?;
    let bytes = serde_json::to_vec(answer).map_err(|_| Problem::new(Code::RecordDamaged))?;
    Ok(response::bytes(bytes, FHIR_JSON))
}

/// FHIR's media type for JSON.
pub(crate) const FHIR_JSON: &str = "application/fhir+json";

/// FHIR's header for conditional create, which prevents duplicates.
const IF_NONE_EXIST: &str = "if-none-exist";
