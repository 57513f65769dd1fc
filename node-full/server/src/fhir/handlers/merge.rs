//! The operations `$merge` (<https://hl7.org/fhir/patient-operation-merge.html>) and `$unmerge` on patients.

use super::{HandlerResult, fhir_response, normalized_body, preferences::ClientPreferences, request_actor};
use crate::http::{app_state::SharedState, request::RequestContext};
use axum::{
    body::Bytes,
    extract::{Path, State},
};
use medproof_basics::{code::Code, text::printable_name};
use medproof_platform::api::problem::Problem;
use medproof_records::ResourceId;
use serde_json::{Value, json};
use tokio::task::block_in_place;

/// Merges the `source-patient` into the `target-patient`.
pub(crate) async fn merge(
    State(app): State<SharedState>,
    preferences: ClientPreferences,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let body = normalized_body(&preferences, &context, &bytes)?;
    let body: Value = serde_json::from_str(&body).map_err(|_| invalid_element("Parameters"))?;
    let (actor, [duplicate, kept]) = (request_actor(&app, &context)?, patients(&body)?);
    block_in_place(|| app.records.merge(actor, duplicate, kept))?;
    outcome(&context, &format!("Patient/{duplicate} is merged into Patient/{kept}"))
}

/// Undoes the merge of a duplicate patient.
pub(crate) async fn unmerge(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
) -> HandlerResult {
    let (actor, duplicate) = (request_actor(&app, &context)?, id.parse::<ResourceId>()?);
    block_in_place(|| app.records.unmerge(actor, duplicate))?;
    outcome(&context, &format!("Patient/{duplicate} is no longer merged"))
}

/// Reads the source and the target. Refuses all other parameters, because ignoring `preview` would merge for real.
fn patients(body: &Value) -> Result<[ResourceId; 2], Problem> {
    let parameters = body.get("parameter").and_then(Value::as_array).ok_or_else(|| invalid_element("parameter"))?;
    let (mut source, mut target) = (None, None);
    for parameter in parameters {
        let name = parameter.get("name").and_then(Value::as_str).unwrap_or("parameter.name");
        let slot = match name {
            SOURCE if source.is_none() => &mut source,
            TARGET if target.is_none() => &mut target,
            _ => return Err(invalid_element(&printable_name(name).chars().take(MAX_NAME_CHARS).collect::<String>())),
        };
        let reference = parameter.pointer("/valueReference/reference").and_then(Value::as_str);
        let id = reference.and_then(|reference| reference.strip_prefix("Patient/")?.parse::<ResourceId>().ok());
        *slot = Some(id.ok_or_else(|| invalid_element(&format!("{name}.valueReference.reference (Patient/ID)")))?);
    }
    let source = source.ok_or_else(|| invalid_element(SOURCE))?;
    Ok([source, target.ok_or_else(|| invalid_element(TARGET))?])
}

/// Builds the response. It has no personal data, because the idempotency cache is not encrypted.
fn outcome(context: &RequestContext, text: &str) -> HandlerResult {
    let issue = json!({ "severity": "information", "code": "informational", "details": { "text": text } });
    let outcome = json!({ "name": "outcome", "resource": { "resourceType": "OperationOutcome", "issue": [issue] } });
    fhir_response(context, &json!({ "resourceType": "Parameters", "parameter": [outcome] }))
}

fn invalid_element(name: &str) -> Problem {
    Problem::new(Code::RecordElement).with("name", name)
}

const SOURCE: &str = "source-patient";
const TARGET: &str = "target-patient";
const MAX_NAME_CHARS: usize = 64;
