//! Runs a contract in the real host, on state that lives only in memory.

use crate::{Budget, EntryPoint, Limits, Program, RunOutput, Scope};
use medproof_contract::{Value, abi::Input};
use medproof_rules::contract::{RunError, Visibility};
use std::collections::BTreeMap;

/// A contract with its state in memory.
#[derive(Debug)]
pub struct Simulator<'a> {
    program: &'a Program,
    /// Private values by key: those of the ledger under `None`, and those of each member's node under its ID.
    values: BTreeMap<(Option<u32>, String), Vec<u8>>,
}

impl<'a> Simulator<'a> {
    /// Starts with empty state.
    pub const fn new(program: &'a Program) -> Self {
        Self { program, values: BTreeMap::new() }
    }

    /// Runs an entry point. The state keeps its writes unless it refused and `is_overridden` is false. An error
    /// describes the contract's failure.
    pub fn run(&mut self, entry: EntryPoint, mut input: Input, is_overridden: bool) -> Result<RunOutput, String> {
        let is_node_contract = self.program.manifest().is_ok_and(|manifest| manifest.node.is_some());
        let owner = (is_node_contract && entry != EntryPoint::Event).then_some(input.member);
        if is_node_contract && entry == EntryPoint::Event {
            // The ledger part is shared, so it has no member's parameters.
            input.parameters = Value::Null;
        }
        let limits = match input.data.get("lots") {
            Some(Value::List(lots)) if entry == EntryPoint::Event => Budget::Propose.limits(lots.len()),
            _ => Limits::NODE,
        };
        let mut read = |scope, key: &str| {
            Ok(self.values.get(&(owner.filter(|_| scope == Scope::Private), key.to_owned())).cloned())
        };
        let output = self.program.run(entry, input, &mut read, limits).0.map_err(|error| match error {
            RunError::Failed(cause) => cause,
            RunError::Read(error) => error.to_string(),
        })?;
        if output.refusal.is_none() || is_overridden {
            let private = output.writes.iter().filter(|((visibility, _), _)| *visibility == Visibility::Private);
            self.values.extend(private.map(|((_, key), value)| ((owner, key.clone()), value.clone())));
        }
        Ok(output)
    }
}
