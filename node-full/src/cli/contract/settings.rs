//! The `--set` option, whose values get their types from a contract's manifest.

use super::super::output::{Printer, Result};
use clap::Args;
use medproof_basics::text::printable_name;
use medproof_contracts::parameters::{ContractParameter, ParameterType};
use serde_json::{Map, Value};

/// Values for a form.
#[derive(Debug, Args)]
pub(crate) struct SettingArgs {
    /// A parameter's value; separate several product codes with commas. Repeatable.
    #[arg(long = "set", value_name = "NAME=VALUE")]
    settings: Vec<String>,
}

impl SettingArgs {
    /// Converts the values to the types of `form`. Any other value stays text, so that the node explains its fault.
    pub(super) fn parse(&self, output: &Printer, form: &[ContractParameter]) -> Result<Map<String, Value>> {
        let mut values = Map::new();
        for setting in &self.settings {
            let invalid = |key, value: &str| output.invalid_argument(key, &[("value", &printable_name(value))]);
            let (name, text) = setting.split_once(['=', '＝']).ok_or_else(|| invalid("invalid.setting", setting))?;
            let parameter = form.iter().find(|parameter| parameter.name == name);
            let value = parameter.and_then(|parameter| convert(parameter, text)).unwrap_or_else(|| text.into());
            if values.insert(name.to_owned(), value).is_some() {
                return Err(invalid("invalid.setting-twice", name));
            }
        }
        Ok(values)
    }
}

/// Formats a value as `--set` takes it.
pub(super) fn format(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        Value::Array(values) => values.iter().map(format).collect::<Vec<_>>().join(","),
        other => other.to_string(),
    }
}

fn convert(parameter: &ContractParameter, text: &str) -> Option<Value> {
    match parameter.kind {
        // An empty value clears an optional parameter. For a required one it is more likely a script's unset variable.
        _ if parameter.optional && text.is_empty() => Some(Value::Null),
        ParameterType::Integer | ParameterType::Member => text.trim().parse::<i64>().ok().map(Value::from),
        ParameterType::Boolean => text.trim().parse::<bool>().ok().map(Value::from),
        ParameterType::Products => {
            Some(text.split([',', '，', '、']).map(str::trim).filter(|code| !code.is_empty()).collect())
        }
        ParameterType::Text | ParameterType::Product => None,
    }
}
