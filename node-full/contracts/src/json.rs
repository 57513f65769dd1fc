//! Converts between contracts' values and JSON.

use medproof_contract::Value;
use serde_json::Value as Json;

/// Converts a value to JSON.
pub fn from_value(value: &Value) -> Json {
    match value {
        Value::Null => Json::Null,
        Value::Bool(flag) => Json::Bool(*flag),
        Value::Int(number) => Json::from(*number),
        Value::Text(text) => Json::String(text.clone()),
        Value::List(values) => values.iter().map(from_value).collect(),
        Value::Map(fields) => fields.iter().map(|(name, value)| (name.clone(), from_value(value))).collect(),
    }
}

/// Converts an encoded value to JSON. Returns null if the bytes are not a value.
pub fn from_bytes(bytes: &[u8]) -> Json {
    from_value(&Value::from_bytes(bytes).unwrap_or_default())
}

/// Converts JSON to a value. Returns `None` if it contains a number that is not a whole number of 64 bits.
pub fn to_value(json: &Json) -> Option<Value> {
    Some(match json {
        Json::Null => Value::Null,
        Json::Bool(flag) => Value::Bool(*flag),
        Json::Number(number) => Value::Int(number.as_i64()?),
        Json::String(text) => Value::Text(text.clone()),
        Json::Array(values) => Value::List(values.iter().map(to_value).collect::<Option<_>>()?),
        Json::Object(fields) => Value::Map(
            fields.iter().map(|(name, value)| Some((name.clone(), to_value(value)?))).collect::<Option<_>>()?,
        ),
    })
}
