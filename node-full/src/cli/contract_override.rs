//! The options with which a person overrides ledger contracts, on any command.

use super::output::{Printer, Result};
use clap::Args;
use medproof_rules::Rule;
use medproof_server::http::path_segment;
use serde_json::Value;
use std::collections::BTreeSet;

/// The contracts to override, and the reason.
#[derive(Clone, Debug, Args)]
pub(super) struct OverrideArgs {
    /// Go ahead even if these contracts refuse; separate several numbers with commas.
    #[arg(long, global = true, value_name = "NUMBER", value_delimiter = ',')]
    override_contract: Vec<u32>,
    /// The reason for overriding contracts. Every member can read it, so do not name a patient.
    #[arg(long = "override-reason", global = true, value_name = "TEXT")]
    contract_reason: Option<String>,
}

impl OverrideArgs {
    /// Returns the value of the request header, if the options are given. Fails if only one of them is, or if the
    /// command cannot carry an override.
    pub(super) fn header(&self, output: &Printer, is_supported: bool) -> Result<Option<String>> {
        match (&self.override_contract[..], &self.contract_reason) {
            ([], None) => Ok(None),
            _ if !is_supported => Err(output.invalid_argument("invalid.override-unsupported", &[])),
            ([], _) | (_, None) => Err(output.invalid_argument("invalid.override-options", &[])),
            (contracts, Some(reason)) => {
                let contracts = contracts.iter().map(|number| format!("contract={number}&"));
                Ok(Some(format!("{}reason={}", contracts.collect::<String>(), path_segment(reason))))
            }
        }
    }

    /// Returns the options that would override the contracts' refusals in `response`, if it has any.
    pub(super) fn hint(&self, output: &Printer, response: &Value) -> Option<String> {
        let mut contracts = BTreeSet::new();
        add_refusing(response, &mut contracts);
        contracts.first()?;
        contracts.extend(self.override_contract.iter().copied().map(u64::from));
        let numbers = contracts.iter().map(u64::to_string).collect::<Vec<_>>().join(",");
        Some(output.phrase("note.contract-override", &[("numbers", &numbers)]))
    }
}

/// Collects the contracts of all problem documents in `value`, at any depth.
fn add_refusing(value: &Value, contracts: &mut BTreeSet<u64>) {
    match value {
        Value::Array(values) => values.iter().for_each(|value| add_refusing(value, contracts)),
        Value::Object(fields) => {
            let code = fields.get("type").and_then(Value::as_str);
            if [Rule::ContractRefused, Rule::ContractFailed].iter().any(|rule| code == Some(rule.code())) {
                contracts.extend(fields.get("contract").and_then(Value::as_u64));
            }
            fields.values().for_each(|value| add_refusing(value, contracts));
        }
        _ => {}
    }
}
