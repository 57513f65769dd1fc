//! Checks a contract's form against the ledger, and runs its queries.

use crate::automation::contracts::types::{ContractAnswer, ContractQueryRequest};
use medproof_basics::{
    clock::day_of,
    code::Code,
    error::{NodeError, Result},
    identifiers::parse_typed_product,
    text::printable_name,
};
use medproof_contracts::{
    EntryPoint, Limits, Program, StateReader, json,
    parameters::{self, ContractParameter, ParameterType},
    sdk::{Day, Value, abi::Input},
};
use medproof_core::identity::MemberId;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, names::product_text, problem::Problem};
use medproof_rules::{body::MAX_PARAMETER_BYTES, contract::RunError};
use serde_json::{Map, Value as Json};
use std::collections::BTreeSet;

/// Validates the values of a form, fills in its defaults, and replaces product codes with their canonical form.
pub(super) fn complete(node: &Node, form: &[ContractParameter], given: &Map<String, Json>) -> Result<Value> {
    let view = node.view();
    let values =
        parameters::complete(form, given, &|parameter, value| resolve(LedgerIndex::new(&view), parameter, value))?;
    if values.to_bytes().len() > MAX_PARAMETER_BYTES {
        return Err(parameters::error("parameters", "invalid.contract-size").with("expected", MAX_PARAMETER_BYTES));
    }
    Ok(values)
}

/// Runs a query on a contract's parameters and state.
pub(super) fn answer(
    node: &Node,
    (member, program, parameters): (MemberId, &Program, Value),
    query: &ContractQueryRequest,
    state: &mut StateReader<'_>,
) -> std::result::Result<ContractAnswer, Problem> {
    let queries = &program.manifest()?.queries;
    let Some(declared) = queries.iter().find(|declared| declared.name == query.name) else {
        let names: Vec<_> = queries.iter().map(|declared| declared.name.as_str()).collect();
        return Err(invalid::parameter("name").because("invalid.contract-query").with("expected", names.join(", ")));
    };
    let data = (&query.name, complete(node, &declared.parameters, &query.parameters)?).into();
    let input = Input { member: member.0, today: Day(day_of(node.clock().now()).0.into()), parameters, data };
    match program.run(EntryPoint::Query, input, state, Limits::NODE).0 {
        Ok(output) => Ok(ContractAnswer { answer: json::from_value(&output.answer) }),
        Err(RunError::Failed(cause)) => Err(Problem::new(Code::NodeContractInvalid).with("cause", cause)),
        Err(RunError::Read(error)) => Err(NodeError::from(error).into()),
    }
}

fn resolve(index: LedgerIndex<'_>, parameter: &ContractParameter, value: Json) -> Result<Json> {
    let product = |code: &Json| {
        let code = code.as_str().unwrap_or_default().trim();
        let found = parse_typed_product(code).map(|code| index.product(&code)).transpose()?.flatten();
        let absent = || {
            parameters::error(&parameter.name, "invalid.contract-product")
                .with("value", printable_name(&format!("{code:.40}")))
        };
        found.map(|(canonical, _)| product_text(&canonical)).ok_or_else(absent)
    };
    Ok(match parameter.kind {
        ParameterType::Product => product(&value)?.into(),
        ParameterType::Products => {
            // A product that is listed twice would be counted twice.
            value.as_array().into_iter().flatten().map(product).collect::<Result<BTreeSet<_>>>()?.into_iter().collect()
        }
        ParameterType::Member => {
            let member = MemberId(value.as_u64().and_then(|id| id.try_into().ok()).unwrap_or(0));
            index
                .leaf(&index.paths().member(member))?
                .ok_or_else(|| parameters::error(&parameter.name, "invalid.contract-member"))?;
            value
        }
        _ => value,
    })
}
