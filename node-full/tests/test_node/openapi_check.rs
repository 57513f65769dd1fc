//! Validation of request and response bodies against `/openapi.json`.

use super::openapi_schemas::{self, REQUEST, RESPONSE};
use jsonschema::Validator;
use serde_json::Value;
use std::{
    collections::HashMap,
    sync::{Arc, LazyLock, Mutex, PoisonError},
};

/// Compiled validators, keyed by method, path and part. A body without a schema has `None`.
type Validators = HashMap<String, Option<Arc<Validator>>>;

static VALIDATORS: LazyLock<Mutex<Validators>> = LazyLock::new(Mutex::default);

/// Panics if the request or response body of a successful request violates its schema.
pub(crate) fn assert_conforms(method: &str, uri: &str, request_body: &[u8], response_body: &[u8]) {
    let Some(path) = path_template(uri) else { return };
    for (part, body) in [(REQUEST, request_body), (RESPONSE, response_body)] {
        let Some(validator) = validator(method, path, part) else { continue };
        let Ok(body) = serde_json::from_slice::<Value>(body) else { continue };
        let errors: Vec<String> = validator.iter_errors(&body).map(|error| error.to_string()).collect();
        assert!(errors.is_empty(), "{method} {uri} is not as {part} of {path} says: {errors:#?}\n{body:#}");
    }
}

/// Returns a request's path template. If several match, the one with the fewest placeholders wins.
fn path_template(uri: &str) -> Option<&'static str> {
    let parts: Vec<&str> = uri.split('?').next()?.split('/').collect();
    let fits = |path: &&str| {
        let mut names = path.split('/');
        parts.iter().all(|part| names.next().is_some_and(|name| name.starts_with('{') || name == *part))
            && names.next().is_none()
    };
    openapi_schemas::paths().filter(fits).min_by_key(|path| path.matches('{').count())
}

fn validator(method: &str, path: &str, part: &str) -> Option<Arc<Validator>> {
    let mut validators = VALIDATORS.lock().unwrap_or_else(PoisonError::into_inner);
    let build = || {
        let schema = openapi_schemas::find(method, path, part)?;
        Some(Arc::new(jsonschema::validator_for(&schema).expect("a schema")))
    };
    validators.entry(format!("{method} {path} {part}")).or_insert_with(build).clone()
}

#[test]
#[should_panic(expected = "7 is not of type")]
fn a_wrong_field_in_a_nested_definition_is_found() {
    assert_conforms("GET", "/v1/wards?most=1", b"", br#"{ "wards": [{ "site": 1, "name": 7 }] }"#);
}
