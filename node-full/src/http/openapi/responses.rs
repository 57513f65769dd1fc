//! The statuses and media types with which each call answers.

use super::{
    super::{
        answer::{self, JSON, set},
        fhir::FHIR_JSON,
    },
    shapes::Shapes,
};
use crate::service::access::{Endpoint, Verb};
use serde_json::{Value, json};

/// Builds the `responses` object of a call.
pub(super) fn describe(row: &Endpoint, shapes: &mut Shapes) -> Value {
    let mut content = shapes.answered(row.verb, row.path).unwrap_or_else(|| json!({}));
    for media_type in untyped(row) {
        if content.get(media_type).is_none() {
            set(&mut content, media_type, json!({}));
        }
    }
    let mut done = json!({ "description": "Done." });
    if content != json!({}) {
        set(&mut done, "content", content);
    }
    let refusal = if row.path.starts_with("/fhir") { "OperationOutcome" } else { "Problem" };
    // 201 where something is made, 202 where it waits, 207 where some of it was left out.
    let mut responses =
        json!({ "200": done, "2XX": done, "default": { "$ref": format!("#/components/responses/{refusal}") } });
    if let Some(status) = empty_status(row) {
        set(&mut responses, status, json!({ "description": "Done. The answer has no body." }));
    }
    responses
}

/// Returns the status with which a call answers without a body, if it has one.
fn empty_status(row: &Endpoint) -> Option<&'static str> {
    match (row.verb, row.path) {
        (Verb::Delete, _) | (_, "/v1/login/renew" | "/v1/login/password" | "/fhir/Patient/{id}/$erase") => Some("204"),
        (_, "/epcis/capture") => Some("202"),
        _ => None,
    }
}

/// Returns the media types of a call's answers that have no schema here.
fn untyped(row: &Endpoint) -> &'static [&'static str] {
    match row.path {
        _ if empty_status(row).is_some() => &[],
        "/" => &["text/html"],
        "/{*page}" => &["*/*"],
        "/01/{*link}" | "/00/{*link}" => &["text/html", "application/linkset+json", JSON, answer::PROOF],
        "/checkpoint" | "/metrics" | "/v1/audit" | "/v1/proofs" => &["text/plain"],
        "/tile/{*tile}" => &["application/octet-stream"],
        "/v1/notices" => &[answer::NOTICE],
        "/v1/events/stream" => &["text/event-stream"],
        "/v1/export/{list}" => &["text/csv", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"],
        "/fhir/{kind}/{id}/$disclose" => &[answer::DISCLOSURE],
        "/openapi.json" | "/demo.json" | "/fhir/$give-up-lost" | "/fhir/Patient/{id}/$invite" => &[JSON],
        path if path.starts_with("/fhir") => &[FHIR_JSON],
        path if path.starts_with("/epcis") => &[JSON],
        _ => &[],
    }
}
