//! Transaction bundles, which are atomic, and batch bundles, whose entries are independent.

use super::{
    HandlerResult, etag, fhir_response, find_kind, normalized_body, preferences::ClientPreferences, request_actor,
    search,
};
use crate::http::{
    app_state::{AppState, SharedState},
    idempotency::DoNotCache,
    query::Query,
    request::RequestContext,
    response::set,
    warnings,
};
use axum::{body::Bytes, extract::State};
use medproof_basics::{clock, code::Code, error::NodeError};
use medproof_interop::fhir::service::warnings::of_given;
use medproof_platform::api::{problem::Problem, warning::Warning};
use medproof_records::{FhirBundle, WriteResult};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{
    Value, json,
    value::{RawValue, to_raw_value},
};
use std::collections::BTreeSet;
use tokio::task::block_in_place;

/// One entry of a response bundle.
#[derive(Serialize)]
struct ResponseEntry {
    #[serde(skip_serializing_if = "Option::is_none")]
    resource: Option<Box<RawValue>>,
    response: Value,
}

/// The options for a bundle.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct BundleParams {
    /// `true` skips the resource types that the node does not store, and new prescriptions that it cannot store.
    #[serde(rename = "skip-unsupported", default)]
    skip_unsupported: bool,
}

/// Processes a bundle of type `transaction` or `batch`.
pub(crate) async fn process(
    State(app): State<SharedState>,
    preferences: ClientPreferences,
    context: RequestContext,
    query: Query<BundleParams>,
    bytes: Bytes,
) -> HandlerResult {
    let is_skipping = query.skip_unsupported;
    let read = if is_skipping { FhirBundle::read_skipping_unsupported } else { FhirBundle::read };
    let mut bundle = read(&normalized_body(&preferences, &context, &bytes)?)?;
    if bundle.is_batch() {
        return process_batch(&app, &preferences, &context, &bundle, is_skipping);
    }
    let actor = request_actor(&app, &context)?;
    let written = block_in_place(|| {
        if is_skipping {
            app.records.transact_skipping(actor, &context.call, &mut bundle, is_refusal)
        } else {
            app.records.transact(actor, &context.call, &bundle)
        }
    })?;
    let check = |written: &WriteResult| of_given(&app.node, &app.records, actor.caller.member, &written.kept);
    let mut found: BTreeSet<_> = block_in_place(|| written.iter().filter_map(check).collect());
    found.extend((0..bundle.len()).find_map(|at| bundle.refusal(at)).map(|_| Warning::PrescriptionSkipped));
    let mut written = written.into_iter();
    let respond = |at| match bundle.unsupported_type(at) {
        Some(name) => Ok(skipped_entry(name, bundle.refusal(at), &context)),
        None => entry(&written.next().ok_or_else(|| Problem::new(Code::RecordDamaged))?),
    };
    let entry = (0..bundle.len()).map(respond).collect::<Result<Vec<ResponseEntry>, Problem>>()?;
    let body = json!({ "resourceType": "Bundle", "type": "transaction-response", "entry": entry });
    Ok(warnings::attach(fhir_response(&context, &body)?, found))
}

/// Processes each entry of a batch. A refused entry does not affect the others.
fn process_batch(
    app: &AppState,
    preferences: &ClientPreferences,
    context: &RequestContext,
    bundle: &FhirBundle,
    is_skipping: bool,
) -> HandlerResult {
    #[derive(Serialize)]
    #[serde(rename_all = "camelCase")]
    struct BatchResponse {
        resource_type: &'static str,
        r#type: &'static str,
        entry: Vec<ResponseEntry>,
    }
    let (actor, mut len_bytes) = (request_actor(app, context)?, 0);
    let mut found = BTreeSet::new();
    let mut process_entry = |at| match bundle.query_url(at) {
        Some(_) if len_bytes > MAX_RESPONSE_BYTES => Err(Problem::new(Code::RequestTooLarge)),
        Some(query) => {
            let entry = read_entry(app, preferences, context, query)?;
            len_bytes += entry.resource.as_ref().map_or(0, |resource| resource.get().len());
            Ok(entry)
        }
        None => match bundle.unsupported_type(at).filter(|_| is_skipping) {
            Some(name) => Ok(skipped_entry(name, bundle.refusal(at), context)),
            None => block_in_place(|| {
                let written = app.records.write_one(actor, &context.call, bundle, at)?;
                found.extend(of_given(&app.node, &app.records, actor.caller.member, &written.kept));
                entry(&written)
            }),
        },
    };
    let entry = (0..bundle.len())
        .map(|at| process_entry(at).unwrap_or_else(|problem| error_entry(&problem, context)))
        .collect();
    let mut response =
        fhir_response(context, &BatchResponse { resource_type: "Bundle", r#type: "batch-response", entry })?;
    if (0..bundle.len()).any(|at| bundle.query_url(at).is_some()) {
        // The idempotency store is unencrypted, so it must not cache this response, which has patient data.
        response.extensions_mut().insert(DoNotCache);
    }
    Ok(warnings::attach(response, found))
}

/// Executes an entry that reads a resource by id or runs a search.
fn read_entry(
    app: &AppState,
    preferences: &ClientPreferences,
    context: &RequestContext,
    query: &str,
) -> Result<ResponseEntry, Problem> {
    let query = query.trim_start_matches('/');
    let resource = match query.split_once('/') {
        Some((kind, id)) => {
            let (actor, kind, id) = (request_actor(app, context)?, find_kind(kind)?, id.parse()?);
            let stored = block_in_place(|| app.records.read(actor, kind, id, None))?;
            to_raw_value(&stored).map_err(|_| Problem::new(Code::RecordDamaged))?
        }
        None => search::in_bundle(app, preferences, context, query)?,
    };
    Ok(ResponseEntry { resource: Some(resource), response: json!({ "status": "200 OK" }) })
}

fn entry(written: &WriteResult) -> Result<ResponseEntry, Problem> {
    let stored = &written.kept;
    let response = json!({
        "status": if written.is_new { "201 Created" } else { "200 OK" },
        "location": format!("{}/{}/_history/{}", stored.resource.kind().name(), stored.id, stored.version),
        "etag": etag(stored)?.to_str().unwrap_or_default(),
        "lastModified": clock::format_time(stored.time),
    });
    Ok(ResponseEntry { resource: None, response })
}

/// Builds the response to a skipped entry: no location, and a warning that names the resource type or the refusal.
fn skipped_entry(name: &str, refusal: Option<&NodeError>, context: &RequestContext) -> ResponseEntry {
    let problem = refusal.cloned().map_or_else(|| Problem::new(Code::RecordSkipped).with("name", name), Problem::from);
    let mut outcome = problem.to_outcome(context.language);
    if let Some(issue) = outcome.pointer_mut("/issue/0") {
        set(issue, "severity", "warning");
        set(issue, "code", "not-supported");
    }
    ResponseEntry { resource: None, response: json!({ "status": "204 No Content", "outcome": outcome }) }
}

fn is_refusal(error: &NodeError) -> bool {
    !Problem::from(error.clone()).is_server_error()
}

/// Once a response exceeds this size, further reads in the batch are refused.
const MAX_RESPONSE_BYTES: usize = 4 << 20;

fn error_entry(problem: &Problem, context: &RequestContext) -> ResponseEntry {
    let response = json!({ "status": problem.status().to_string(), "outcome": problem.to_outcome(context.language) });
    ResponseEntry { resource: None, response }
}
