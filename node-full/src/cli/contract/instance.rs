//! Commands on one contract: switching it on and off, changing, reading and calling it.

use super::{
    super::{
        CommandContext,
        list_args::PageArgs,
        node_client::{NodeClient, typed},
        output::{CommandOutput, Printer, Result},
    },
    CONTRACTS_PATH, code, report,
    settings::SettingArgs,
};
use clap::Args;
use medproof_basics::{json, text::printable_name};
use medproof_contracts::Manifest;
use medproof_server::contracts::types::{
    Contract, ContractActivity, ContractAnswer, ContractList, ContractQueryRequest, ContractState, ContractStatus,
    NewContract, NewContractCall,
};
use serde_json::{Value, json};

/// An existing contract.
#[derive(Debug, Args)]
pub(crate) struct ContractArgs {
    /// The contract's ID, such as 3 or n1, or the name of a contract in force.
    contract: String,
}

/// A page of a contract's state or activity.
#[derive(Debug, Args)]
pub(crate) struct PageOfContractArgs {
    #[command(flatten)]
    target: ContractArgs,
    #[command(flatten)]
    page: PageArgs,
}

/// A contract to switch on.
#[derive(Debug, Args)]
pub(crate) struct EnableArgs {
    /// The code's name, or at least the first eight digits of its hash.
    code: String,
    #[command(flatten)]
    form: FormArgs,
}

/// Changes to a contract.
#[derive(Debug, Args)]
pub(crate) struct ChangeArgs {
    #[command(flatten)]
    target: ContractArgs,
    /// The name or hash of new code to upgrade to.
    #[arg(long)]
    code: Option<String>,
    #[command(flatten)]
    form: FormArgs,
}

/// A contract's parameters, and the settings of a node contract.
#[derive(Debug, Args)]
struct FormArgs {
    #[command(flatten)]
    settings: SettingArgs,
    /// Let a node contract act without asking a person; `--automatic=false` makes it ask again.
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    automatic: Option<bool>,
    /// The most actions that a node contract sends by itself in one day; 20 at first.
    #[arg(long, value_name = "NUMBER")]
    daily_limit: Option<u32>,
}

/// A question to a contract.
#[derive(Debug, Args)]
pub(crate) struct QueryArgs {
    #[command(flatten)]
    target: ContractArgs,
    /// The query's name, as listed by `contract show`.
    query: String,
    #[command(flatten)]
    settings: SettingArgs,
}

/// A call to a ledger contract.
#[derive(Debug, Args)]
pub(crate) struct CallArgs {
    #[command(flatten)]
    target: ContractArgs,
    /// The argument, as JSON.
    #[arg(default_value = "null", allow_negative_numbers = true)]
    argument: String,
}

impl ContractArgs {
    pub(super) fn show(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let (path, output) = (self.path(&context.output, node)?, &context.output);
        let newest = |list: &str| node.get(&format!("{path}/{list}"), &[("most", SHOWN_ROWS)]);
        let view =
            json!({ "contract": node.get(&path, &[])?, "state": newest("state")?, "activity": newest("activity")? });
        let Overview { contract, state, activity } = typed(&view)?;
        let more = |list: &str| output.phrase("contract.more", &[("list", &list), ("id", &contract.id)]);
        let mut lines = report::contract(context, &contract);
        lines.push(String::new());
        lines.extend(report::state(output, &state.values));
        lines.extend(state.has_more.then(|| more("state")));
        lines.push(String::new());
        lines.extend(report::activity(context, &activity.entries));
        lines.extend(activity.has_more.then(|| more("activity")));
        Ok(CommandOutput::lines(lines, view))
    }

    /// Follows or leaves the contract.
    pub(super) fn switch(self, context: &CommandContext, node: &NodeClient, action: &str) -> Result<CommandOutput> {
        let (path, output) = (self.path(&context.output, node)?, &context.output);
        let Contract { id, status, .. } = typed(&node.get(&path, &[])?)?;
        if action == "leave" && status == ContractStatus::Off {
            return Err(output.invalid_argument("invalid.contract-not-in-force", &[("id", &id)]));
        }
        let view = node.post(&format!("{path}/{action}"), &[], &json!({}))?;
        if action == "leave" {
            output.note(&output.phrase("note.contract-resume", &[("id", &id)]));
        }
        switched_output(context, node, view)
    }

    /// Returns the contract's path in the API.
    fn path(&self, output: &Printer, node: &NodeClient) -> Result<String> {
        let name = &self.contract;
        if name.strip_prefix('n').unwrap_or(name).parse::<u32>().is_ok() {
            return Ok(format!("{CONTRACTS_PATH}/{name}"));
        }
        let ContractList { mut contracts, .. } = typed(&node.get(CONTRACTS_PATH, &[])?)?;
        contracts.retain(|contract| contract.code.manifest.as_ref().is_some_and(|manifest| manifest.name == *name));
        let (ids, name): (Vec<_>, _) = (contracts.into_iter().map(|it| it.id).collect(), printable_name(name));
        match &ids[..] {
            [id] => Ok(format!("{CONTRACTS_PATH}/{id}")),
            [] => Err(output.invalid_argument("invalid.contract-absent", &[("value", &name)])),
            _ => {
                Err(output
                    .invalid_argument("invalid.contract-several", &[("value", &name), ("expected", &ids.join(", "))]))
            }
        }
    }
}

/// The responses that `contract show` combines.
#[derive(serde::Deserialize)]
struct Overview {
    contract: Contract,
    state: ContractState,
    activity: ContractActivity,
}

impl PageOfContractArgs {
    pub(super) fn state(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let (view, output) = (self.get(&context.output, node, "state")?, &context.output);
        let ContractState { values, has_more } = typed(&view)?;
        let more = has_more.then(|| self.page.more(output));
        Ok(CommandOutput::lines(report::state(output, &values).into_iter().chain(more).collect(), view))
    }

    pub(super) fn activity(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let view = self.get(&context.output, node, "activity")?;
        let ContractActivity { entries, has_more } = typed(&view)?;
        let more = has_more.then(|| self.page.more(&context.output));
        Ok(CommandOutput::lines(report::activity(context, &entries).into_iter().chain(more).collect(), view))
    }

    fn get(&self, output: &Printer, node: &NodeClient, list: &str) -> Result<Value> {
        self.page.get(node, &format!("{}/{list}", self.target.path(output, node)?), &[])
    }
}

impl EnableArgs {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let (hash, manifest) = code::resolve(node, &self.code)?;
        switched_output(
            context,
            node,
            node.post(CONTRACTS_PATH, &[], &self.form.request(&context.output, hash, &manifest)?)?,
        )
    }
}

impl ChangeArgs {
    /// Replaces the contract. Parameters and settings that are not given keep their values.
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let old: Contract = typed(&node.get(&self.target.path(&context.output, node)?, &[])?)?;
        let (hash, manifest) = code::resolve(node, self.code.as_ref().unwrap_or(&old.code.hash))?;
        let mut new = self.form.request(&context.output, hash, &manifest)?;
        for parameter in &manifest.parameters {
            if let Some(value) = old.parameters.get(&parameter.name) {
                new.parameters.entry(&parameter.name).or_insert_with(|| value.clone());
            }
        }
        let old_values = old.parameters.as_object().into_iter().flatten();
        for (name, value) in old_values.filter(|(name, _)| manifest.parameters.iter().all(|it| it.name != **name)) {
            let (name, value) = (printable_name(name), report::value_text(value));
            context.output.note(&context.output.phrase("note.contract-dropped", &[("name", &name), ("value", &value)]));
        }
        if let Some(settings) = old.node {
            new.is_automatic.get_or_insert(settings.is_automatic);
            new.daily_limit.get_or_insert(settings.daily_limit);
        }
        contract_output(context, node.post(CONTRACTS_PATH, &[], &NewContract { replaces: Some(old.id), ..new })?)
    }
}

impl FormArgs {
    fn request(&self, output: &Printer, code: String, manifest: &Manifest) -> Result<NewContract> {
        let parameters = self.settings.parse(output, &manifest.parameters)?;
        let (is_automatic, daily_limit) = (self.automatic, self.daily_limit);
        Ok(NewContract { code, parameters, replaces: None, is_automatic, daily_limit })
    }
}

impl QueryArgs {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let (path, output) = (self.target.path(&context.output, node)?, &context.output);
        let mut queries =
            typed::<Contract>(&node.get(&path, &[])?)?.code.manifest.into_iter().flat_map(|it| it.queries);
        let form = queries.find(|query| query.name == self.query).map(|query| query.parameters).unwrap_or_default();
        let request = ContractQueryRequest { parameters: self.settings.parse(output, &form)?, name: self.query };
        let view = node.post(&format!("{path}/query"), &[], &request)?;
        let ContractAnswer { answer } = typed(&view)?;
        output.note(&output.phrase("note.contract-unproved", &[]));
        Ok(CommandOutput::lines(vec![report::value_text(&answer)], view))
    }
}

impl CallArgs {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let output = &context.output;
        let argument = json::parse(self.argument.as_bytes()).map_err(|error| {
            output.invalid_argument("invalid.contract-argument", &[("cause", &error.describe(output.language()))])
        })?;
        let path = format!("{}/call", self.target.path(output, node)?);
        let receipt = node.post(&path, &[], &NewContractCall { argument })?;
        output.recorded("done.contract-call", &[("id", &self.target.contract)], receipt)
    }
}

/// Like [`contract_output`], and names the other contracts of the same name that are still in force.
fn switched_output(context: &CommandContext, node: &NodeClient, view: Value) -> Result<CommandOutput> {
    let (switched, list): (Contract, ContractList) = (typed(&view)?, typed(&node.get(CONTRACTS_PATH, &[])?)?);
    let name = |contract: &Contract| contract.code.manifest.as_ref().map(|manifest| manifest.name.clone());
    for other in list.contracts.iter().filter(|other| other.id != switched.id && name(other) == name(&switched)) {
        context.output.note(&context.output.phrase("note.contract-also", &[("id", &other.id)]));
    }
    contract_output(context, view)
}

fn contract_output(context: &CommandContext, view: Value) -> Result<CommandOutput> {
    Ok(CommandOutput::lines(report::contract(context, &typed(&view)?), view))
}

/// The number of values and of activity entries that `contract show` prints.
const SHOWN_ROWS: &str = "20";
