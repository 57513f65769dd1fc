//! Validation of request and response bodies against `/openapi.json`.

#![allow(clippy::indexing_slicing, reason = "a test fails by panicking")]

use jsonschema::Validator;
use medproof_server::http::openapi;
use serde_json::Value;
use std::{
    collections::HashMap,
    sync::{Arc, LazyLock, Mutex, PoisonError},
};

static DOCUMENT: LazyLock<Value> = LazyLock::new(openapi::document);

/// Compiled validators, keyed by the JSON pointer of their schema.
static VALIDATORS: LazyLock<Mutex<HashMap<String, Arc<Validator>>>> = LazyLock::new(Mutex::default);

/// Panics if the request or response body of a successful request violates its schema.
pub(crate) fn assert_conforms(method: &str, uri: &str, request_body: &[u8], response_body: &[u8]) {
    let Some(operation) = operation(method, uri) else { return };
    let json = "content/application~1json/schema";
    for (pointer, body) in [("requestBody", request_body), ("responses/200", response_body)] {
        let pointer = format!("{operation}/{pointer}/{json}");
        let (Some(_), Ok(body)) = (DOCUMENT.pointer(&pointer), serde_json::from_slice::<Value>(body)) else { continue };
        let errors: Vec<String> = validator(&pointer).iter_errors(&body).map(|error| error.to_string()).collect();
        assert!(errors.is_empty(), "{method} {uri} is not as {pointer} says: {errors:#?}\n{body:#}");
    }
}

/// Returns the JSON pointer of a request's operation. If several paths match, the one with the fewest placeholders
/// wins.
fn operation(method: &str, uri: &str) -> Option<String> {
    let parts: Vec<&str> = uri.split('?').next()?.split('/').collect();
    let fits = |path: &&String| {
        let names: Vec<&str> = path.split('/').collect();
        names.len() == parts.len() && names.iter().zip(&parts).all(|(name, part)| name.starts_with('{') || name == part)
    };
    let paths = DOCUMENT["paths"].as_object()?;
    let path = paths.keys().filter(fits).min_by_key(|path| path.matches('{').count())?;
    Some(format!("/paths/{}/{}", path.replace('/', "~1"), method.to_lowercase()))
}

fn validator(pointer: &str) -> Arc<Validator> {
    let mut validators = VALIDATORS.lock().unwrap_or_else(PoisonError::into_inner);
    let build = || {
        let mut schema = DOCUMENT.pointer(pointer).cloned().unwrap_or_default();
        schema["components"] = DOCUMENT["components"].clone();
        Arc::new(jsonschema::validator_for(&schema).expect("a schema"))
    };
    Arc::clone(validators.entry(pointer.to_owned()).or_insert_with(build))
}
