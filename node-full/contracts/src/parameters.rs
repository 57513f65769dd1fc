//! The fields of a contract's form, and the validation of their values.

use crate::{json, manifest::BilingualText};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    phrases::CAUSE_PHRASE,
    text,
};
use medproof_contract::Value;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value as Json};

/// One field of a contract's form, or of a query's argument.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ContractParameter {
    /// Its name.
    pub name: String,
    /// Its type.
    #[serde(rename = "type")]
    pub kind: ParameterType,
    /// Its label.
    pub label: BilingualText,
    /// The value if none is given.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default: Option<Json>,
    /// Whether it may stay empty without a default.
    #[serde(default)]
    pub optional: bool,
    /// The smallest integer, or the minimum length of a list or text.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub min: Option<i64>,
    /// The largest integer, or the maximum length of a list or text.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max: Option<i64>,
}

/// The type of a parameter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ParameterType {
    /// A whole number.
    Integer,
    /// True or false.
    Boolean,
    /// A text of one line.
    Text,
    /// A member's ID.
    Member,
    /// A product's code.
    Product,
    /// A list of product codes.
    Products,
}

/// Checks `given` against a form and fills in the defaults. `resolve` checks and normalizes each value further, for
/// example against the ledger.
pub fn complete(
    form: &[ContractParameter],
    given: &Map<String, Json>,
    resolve: &dyn Fn(&ContractParameter, Json) -> Result<Json>,
) -> Result<Value> {
    if let Some(unknown) = given.keys().find(|name| form.iter().all(|parameter| parameter.name != **name)) {
        let names: Vec<_> = form.iter().map(|parameter| parameter.name.as_str()).collect();
        return Err(error(unknown, "invalid.contract-unknown").with("expected", names.join(", ")));
    }
    let mut fields = Vec::new();
    for parameter in form {
        let value = match given.get(&parameter.name).filter(|value| !value.is_null()).or(parameter.default.as_ref()) {
            Some(value) => resolve(parameter, parameter.check(value).map(|()| value.clone())?)?,
            None if parameter.optional => Json::Null,
            None => return Err(error(&parameter.name, "invalid.missing")),
        };
        fields.push((parameter.name.clone(), json::to_value(&value).unwrap_or_default()));
    }
    Ok(Value::Map(fields))
}

impl ContractParameter {
    pub(crate) fn has_valid_default(&self) -> bool {
        self.default.as_ref().is_none_or(|value| self.check(value).is_ok())
    }

    fn check(&self, value: &Json) -> Result {
        let is_line = |value: &Json| value.as_str().is_some_and(|line| !line.contains(text::is_unsafe_in_name));
        let (size, cause) = match self.kind {
            ParameterType::Integer => (value.as_i64(), "invalid.contract-integer"),
            ParameterType::Boolean => (value.as_bool().map(i64::from), "invalid.contract-boolean"),
            ParameterType::Member => {
                (value.as_i64().filter(|id| u32::try_from(*id).is_ok()), "invalid.contract-member")
            }
            ParameterType::Text | ParameterType::Product => (
                value.as_str().filter(|_| is_line(value)).map(|line| line.chars().count() as i64),
                "invalid.contract-text",
            ),
            ParameterType::Products => {
                let codes = value.as_array().filter(|codes| codes.iter().all(is_line));
                (codes.map(|codes| codes.len() as i64), "invalid.contract-products")
            }
        };
        let size = size.ok_or_else(|| error(&self.name, cause))?;
        let is_number = self.kind == ParameterType::Integer;
        match (self.min.filter(|min| size < *min), self.max.filter(|max| size > *max)) {
            (Some(min), _) if is_number => Err(error(&self.name, "invalid.contract-min").with("expected", min)),
            (_, Some(max)) if is_number => Err(error(&self.name, "invalid.contract-max").with("expected", max)),
            (Some(min), _) => Err(error(&self.name, "invalid.contract-min-length").with("expected", min)),
            (_, Some(max)) => Err(error(&self.name, "invalid.contract-max-length").with("expected", max)),
            (None, None) => Ok(()),
        }
    }
}

/// Creates the error for an invalid parameter. `cause` is the key of the phrase that explains it.
pub fn error(name: &str, cause: &'static str) -> NodeError {
    let name = text::printable_name(&format!("{name:.40}"));
    NodeError::new(Code::RequestParameter).with("name", name).with(CAUSE_PHRASE, cause)
}
