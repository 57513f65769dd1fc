//! Validates `/epcis` responses against the OpenAPI document of the EPCIS standard. Validation is skipped if that
//! document is not in `../shared`.

#![allow(clippy::indexing_slicing, reason = "a test fails by panicking")]

use axum::http::{HeaderMap, StatusCode};
use jsonschema::Validator;
use serde_json::{Value, json};
use std::{
    collections::{BTreeSet, HashMap},
    path::PathBuf,
    sync::{Arc, LazyLock, Mutex, PoisonError},
};

static STANDARD: LazyLock<Option<Value>> = LazyLock::new(|| {
    let suites =
        std::env::var_os("MEDPROOF_SUITES").map_or_else(|| PathBuf::from("../../shared/suites"), PathBuf::from);
    let text = std::fs::read(suites.join("epcis/reference/epcis_openapi.json")).ok()?;
    let mut standard: Value = serde_json::from_slice(&text).expect("JSON");
    let schemas = standard["components"]["schemas"].as_object_mut().expect("schemas");
    for schema in schemas.values_mut().filter_map(Value::as_object_mut) {
        // Drop patterns with subexpression calls, which no JSON Schema engine supports.
        if schema.get("pattern").and_then(Value::as_str).is_some_and(|pattern| pattern.contains("\\g<")) {
            schema.remove("pattern");
        }
    }
    // Relax two schemas that the standard's own example events violate. The examples have sensor reports without a
    // type, and measurement types that the standard does not list.
    schemas["sensorReport"].as_object_mut().expect("a schema").remove("required");
    schemas["measurementType"] = json!({ "type": "string" });
    Some(standard)
});

/// Compiled schemas, keyed by operation and status.
static SCHEMAS: LazyLock<Mutex<HashMap<String, Arc<ResponseSchema>>>> = LazyLock::new(Mutex::default);

/// The responses that `docs/reference/epcis.md` lists as deviating from the standard, as labels such as "POST /queries,
/// 400".
pub(crate) static DOCUMENTED_DEVIATIONS: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    let page = include_str!("../../../docs/reference/epcis.md");
    let rows = page.lines().filter_map(|line| line.strip_prefix("- `")?.split_once(": "));
    rows.map(|(labels, _)| labels.replace('`', "")).filter(|labels| labels.contains(" /")).collect()
});

/// Generic HTTP statuses that any endpoint may return, even if the standard does not list them for that endpoint.
const GENERIC_STATUSES: [StatusCode; 3] =
    [StatusCode::PAYLOAD_TOO_LARGE, StatusCode::TOO_MANY_REQUESTS, StatusCode::SERVICE_UNAVAILABLE];

/// The compiled schema of one response.
struct ResponseSchema {
    validator: Validator,
    /// Schema paths that the standard's own example violates. Errors at these paths are ignored.
    ignored_errors: BTreeSet<String>,
}

/// Asserts that a response matches the standard or is a documented deviation.
pub(crate) fn assert_conforms(method: &str, uri: &str, status: StatusCode, headers: &HeaderMap, body: &[u8]) {
    let Some((label, errors)) = compare(method, uri, status, headers, body) else { return };
    assert!(
        errors.is_empty() || DOCUMENTED_DEVIATIONS.contains(&label),
        "{label} is not as the standard says: {errors:#?}"
    );
}

/// Compares a response with the standard. Returns a label such as "POST /queries, 400" and the list of deviations, or
/// `None` if the standard does not cover the request.
pub(crate) fn compare(
    method: &str,
    uri: &str,
    status: StatusCode,
    headers: &HeaderMap,
    body: &[u8],
) -> Option<(String, Vec<String>)> {
    let standard = STANDARD.as_ref()?;
    let path = path_template(standard, uri.split('?').next()?.strip_prefix("/epcis")?)?;
    let responses = standard["paths"][path].get(method.to_lowercase())?.get("responses")?;
    let label = format!("{method} {path}, {}", status.as_u16());
    let Some(response) = responses.get(status.as_str()) else {
        if GENERIC_STATUSES.contains(&status) {
            return None;
        }
        return Some((label, vec!["the standard has no such status here".into()]));
    };
    let Some(content) = resolved(standard, response)["content"].as_object() else {
        let errors = if body.is_empty() { Vec::new() } else { vec!["the standard has no content here".into()] };
        return Some((label, errors));
    };
    let kind = headers.get("content-type").and_then(|kind| kind.to_str().ok()).unwrap_or_default();
    let Some(content) = content.get(kind) else {
        return Some((label, vec![format!("{kind:?} is none of {:?}", content.keys().collect::<Vec<_>>())]));
    };
    let body: Value = serde_json::from_slice(body).expect("JSON");
    let described = response_schema(standard, &label, content);
    let errors = described.validator.iter_errors(&body);
    let errors = errors.filter(|error| !described.ignored_errors.contains(&error.schema_path().to_string()));
    Some((label, errors.map(|error| format!("{}: {error}", error.instance_path())).collect()))
}

/// Returns the standard's path template that matches the URL path `url_path`.
fn path_template<'a>(standard: &'a Value, url_path: &str) -> Option<&'a str> {
    let parts: Vec<&str> = url_path.split('/').collect();
    let fits = |path: &&String| {
        let names: Vec<&str> = path.split('/').collect();
        names.len() == parts.len() && names.iter().zip(&parts).all(|(name, part)| name.starts_with('{') || name == part)
    };
    standard["paths"].as_object()?.keys().find(fits).map(String::as_str)
}

fn resolved<'a>(standard: &'a Value, value: &'a Value) -> &'a Value {
    let pointer = value["$ref"].as_str().and_then(|pointer| pointer.strip_prefix('#'));
    pointer.and_then(|pointer| standard.pointer(pointer)).unwrap_or(value)
}

fn response_schema(standard: &Value, label: &str, content: &Value) -> Arc<ResponseSchema> {
    let mut known = SCHEMAS.lock().unwrap_or_else(PoisonError::into_inner);
    let build = || {
        let schema = json!({ "allOf": [content["schema"]], "components": standard["components"] });
        // Turn on validation of the JSON Schema `format` keyword. Without it, an `ObjectEvent` would match both its own
        // schema and the schema for extension event types.
        let options = jsonschema::options().with_draft(jsonschema::Draft::Draft4).should_validate_formats(true);
        let validator = options.build(&schema).expect("a schema");
        let example = content.get("example").or_else(|| resolved(standard, &content["schema"]).get("example"));
        let errors = example.into_iter().flat_map(|example| validator.iter_errors(example));
        let ignored_errors = errors.map(|error| error.schema_path().to_string()).collect();
        Arc::new(ResponseSchema { validator, ignored_errors })
    };
    Arc::clone(known.entry(label.to_owned()).or_insert_with(build))
}
