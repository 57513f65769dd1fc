//! Conversion between the core crate's records and JavaScript values.

use js_sys::{BigInt, Object, Reflect};
use medproof_core::plain::{Policy, Problem};
use serde::Serialize;
use serde_wasm_bindgen::Serializer;
use tsify::{Ts, Tsify};
use wasm_bindgen::{JsCast, JsValue};

/// A result whose error, a `Problem`, is thrown in JavaScript.
pub(crate) type JsResult<T> = Result<T, Object>;

/// Converts a record to a JavaScript object of the record's TypeScript type.
pub(crate) fn record<T: Tsify + Serialize>(record: Result<T, Problem>) -> JsResult<Ts<T>> {
    Ok(Ts::new_unchecked(serialize(&record.map_err(thrown)?)?))
}

/// Converts any serializable value to a JavaScript value.
pub(crate) fn serialize(value: &impl Serialize) -> JsResult<JsValue> {
    value.serialize(&SERIALIZER).map_err(|_| thrown(MALFORMED))
}

/// Reads a policy from a JavaScript object. Deserializing it would add 8 KB to the download, because serde's error
/// messages format floating-point numbers.
pub(crate) fn policy(policy: Ts<Policy>) -> JsResult<Policy> {
    let policy = JsValue::from(policy);
    let field = |name: &str| Reflect::get(&policy, &name.into()).map_err(|_| thrown(MALFORMED));
    let text = |name: &str| field(name)?.as_string().ok_or_else(|| thrown(MALFORMED));
    let limit = |name: &str| match field(name)? {
        value if value.is_null_or_undefined() => Ok(None),
        value => unsigned(&value).map(Some).ok_or_else(|| thrown(MALFORMED)),
    };
    Ok(Policy {
        purpose: text("purpose")?,
        mode: text("mode")?,
        max_age_online_ms: limit("max_age_online_ms")?,
        max_age_carried_ms: limit("max_age_carried_ms")?,
        clock_tolerance_ms: limit("clock_tolerance_ms")?,
    })
}

/// Converts a whole `number` or a `bigint` that fits into 64 bits.
fn unsigned(value: &JsValue) -> Option<u64> {
    u64::try_from(JsValue::from(BigInt::new(value).ok()?)).ok()
}

/// Converts a problem to the object that is thrown.
pub(crate) fn thrown(problem: Problem) -> Object {
    problem.serialize(&SERIALIZER).map(JsCast::unchecked_into).unwrap_or_default()
}

const SERIALIZER: Serializer =
    Serializer::new().serialize_missing_as_null(true).serialize_large_number_types_as_bigints(true);

const MALFORMED: Problem = Problem { code: "request.malformed", expected: None, found: None };
