//! The OpenAPI 3.1 document, built from the route declarations.

mod content;

use super::{
    response::{self, set},
    route::Route,
    router,
};
use crate::access::{AccessPolicy, Endpoint, role_name};
use axum::response::Response;
use content::SchemaGenerators;
use medproof_basics::caller::{PurposeOfUse, StaffRole};
use serde_json::{Map, Value, json};
use std::sync::LazyLock;

/// Serves the OpenAPI document. It depends only on the program, so the first request builds it for all.
pub(crate) async fn serve() -> Response {
    static BODY: LazyLock<Vec<u8>> = LazyLock::new(|| serde_json::to_vec(&document()).unwrap_or_default());
    response::cacheable_for(300, response::bytes(BODY.clone(), response::JSON))
}

/// Builds the OpenAPI 3.1 document.
pub fn document() -> Value {
    let (mut paths, mut schemas) = (Map::new(), SchemaGenerators::new());
    for route in router::all() {
        let path = route.endpoint.path.replace("{*", "{");
        let item = paths.entry(path).or_insert_with(|| json!({}));
        set(item, &route.endpoint.verb.name().to_lowercase(), operation(route, &mut schemas));
    }
    let mut schemas = schemas.into_definitions();
    schemas.insert("Problem".into(), problem_schema());
    json!({
        "openapi": "3.1.0",
        "info": {
            "title": "MedProof node",
            "version": env!("CARGO_PKG_VERSION"),
            "description": "Proofs are verified by whoever asks; JSON is a view that nobody verifies from.",
            "license": { "name": "Apache-2.0 OR MIT", "identifier": "Apache-2.0 OR MIT" },
        },
        "servers": [{ "url": "/" }],
        "paths": paths,
        "components": {
            "securitySchemes": { "token": { "type": "http", "scheme": "bearer", "bearerFormat": "JWT" } },
            "schemas": schemas,
            "responses": { "Problem": {
                "description": "Why not, and what to do: RFC 9457. `type` is a stable code.",
                "content": { "application/problem+json": { "schema": { "$ref": "#/components/schemas/Problem" } } },
            }, "OperationOutcome": {
                "description": "The refusal as a FHIR R4 `OperationOutcome`. Its `details.coding` has the stable code.",
                "content": {
                    crate::fhir::handlers::FHIR_JSON: { "schema": { "type": "object" } },
                    // Keep this media type in the list, because clients generated from an earlier OpenAPI document have
                    // a type for it.
                    "application/problem+json": { "schema": { "$ref": "#/components/schemas/Problem" } },
                },
            } },
        },
    })
}

fn operation(route: &Route, schemas: &mut SchemaGenerators) -> Value {
    let endpoint = &route.endpoint;
    let mut operation = json!({
        "summary": endpoint.about,
        "operationId": operation_id(endpoint),
        "tags": [tag(endpoint.path)],
        "parameters": parameters(route),
        "responses": schemas.responses(route),
    });
    if endpoint.body_limit_bytes > 0 {
        set(
            &mut operation,
            "requestBody",
            json!({
                "required": true,
                "description": format!("At most {} bytes.", endpoint.body_limit_bytes),
                "content": schemas.request_content(route),
            }),
        );
    }
    if let AccessPolicy::Staff(staff) = endpoint.access {
        set(&mut operation, "security", json!([{ "token": [] }]));
        set(&mut operation, "x-staff-roles", staff.iter().copied().map(StaffRole::name).collect::<Vec<_>>());
        set(&mut operation, "x-member-roles", endpoint.members.iter().copied().map(role_name).collect::<Vec<_>>());
        set(
            &mut operation,
            "x-purposes",
            endpoint.purposes.iter().copied().map(PurposeOfUse::name).collect::<Vec<_>>(),
        );
    } else {
        set(&mut operation, "security", json!([]));
    }
    operation
}

fn parameters(route: &Route) -> Vec<Value> {
    let endpoint = &route.endpoint;
    let in_path = endpoint.path.split('{').skip(1).filter_map(|rest| rest.split('}').next());
    let mut parameters: Vec<Value> =
        in_path.map(|name| parameter("path", name.trim_start_matches('*'), true, "")).collect();
    let in_query = route.bind().params.into_iter();
    parameters.extend(in_query.map(|param| parameter("query", param.name, param.is_required, &param.description)));
    if endpoint.is_change() {
        parameters.push(parameter(
            "header",
            "Idempotency-Key",
            false,
            "The same key and body have the same answer for 30 days.",
        ));
        parameters.push(parameter("header", "MedProof-Override", false, OVERRIDE_HELP));
        parameters.push(parameter("header", "MedProof-Countersigner", false, COUNTERSIGNER_HELP));
    }
    parameters
}

const COUNTERSIGNER_HELP: &str = "A second person: `badge=…` or `name=…&password=…`, form-encoded.";
const OVERRIDE_HELP: &str = "Overrides ledger contracts, on record: `contract=3&reason=…`, form-encoded.";

fn parameter(location: &str, name: &str, is_required: bool, about: &str) -> Value {
    json!({ "in": location, "name": name, "required": is_required, "description": about, "schema": { "type": "string" } })
}

fn operation_id(endpoint: &Endpoint) -> String {
    let words =
        endpoint.path.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty() && *word != "v1");
    words.fold(endpoint.verb.name().to_lowercase(), |id, word| format!("{id}_{word}"))
}

fn tag(path: &str) -> &str {
    path.strip_prefix("/v1/")
        .unwrap_or(path)
        .trim_start_matches('/')
        .split('/')
        .next()
        .filter(|tag| !tag.is_empty() && !tag.starts_with('{'))
        .unwrap_or("pages")
}

fn problem_schema() -> Value {
    json!({
        "type": "object",
        "required": ["type", "title", "status"],
        "properties": {
            "type": { "type": "string", "description": "the stable code" },
            "title": { "type": "string" },
            "detail": { "type": "string" },
            "next": { "type": "string", "description": "what to do" },
            "status": { "type": "integer" },
            "instance": { "type": "string", "description": "the call's id" },
            "item": { "type": "integer", "description": "which item caused it" },
            "emvs_alert": { "type": "string" },
            "nmvs_code": { "type": "string" },
        },
    })
}

#[cfg(test)]
#[expect(clippy::indexing_slicing, reason = "tests")]
mod tests {
    use super::*;
    use crate::http::ENDPOINTS;
    use std::collections::BTreeSet;

    #[test]
    fn every_endpoint_is_described_once() {
        let document = document();
        let mut ids = BTreeSet::new();
        for endpoint in ENDPOINTS {
            let operation = &document["paths"][endpoint.path.replace("{*", "{")][endpoint.verb.name().to_lowercase()];
            assert_eq!(operation["summary"], endpoint.about, "{}", endpoint.path);
            assert!(ids.insert(operation["operationId"].as_str().map(String::from)), "{}", endpoint.path);
            assert_eq!(operation.get("requestBody").is_some(), endpoint.body_limit_bytes > 0, "{}", endpoint.path);
        }
    }
}
