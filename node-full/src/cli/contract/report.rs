//! Formats contracts, their state and their activity.

use super::{
    super::{
        CommandContext,
        labels::DisplayNameResolver,
        node_client::typed,
        output::{CommandOutput, Printer, Result},
        table::{local_time_ms, table},
    },
    settings,
};
use medproof_basics::text::printable_name;
use medproof_contracts::{Manifest, manifest::ContractQuery, parameters::ContractParameter};
use medproof_server::contracts::types::{ActivityEntry, Contract, ContractCode, ContractList, ContractValue};
use serde_json::Value;

/// Formats the member's contracts, those that it can follow, and the available code.
pub(super) fn list(context: &CommandContext, view: Value) -> Result<CommandOutput> {
    let ContractList { contracts, others, available } = typed(&view)?;
    let (output, labels) = (&context.output, DisplayNameResolver::new(context));
    let row = |contract: &Contract| {
        let [name, title, place] = names(output, &contract.code);
        let status = output.word("contract-status", contract.status);
        [contract.id.clone(), name, title, place, status, labels.member(contract.owner)]
    };
    let shared = others.iter().filter(|contract| contract.is_shared);
    let mut lines = table(output, "columns.contracts", contracts.iter().chain(shared).map(row));
    lines.push(String::new());
    lines.extend(table(output, "columns.contract-code", available.iter().map(|code| code_cells(output, code))));
    Ok(CommandOutput::lines(lines, view))
}

/// Describes a contract with its parameters and queries.
pub(super) fn contract(context: &CommandContext, contract: &Contract) -> Vec<String> {
    let (output, labels) = (&context.output, DisplayNameResolver::new(context));
    let ([name, title, place], status) =
        (names(output, &contract.code), output.word("contract-status", contract.status));
    let mut lines =
        vec![output.phrase("contract.heading", &[("id", &contract.id), ("title", &title), ("status", &status)])];
    let manifest = contract.code.manifest.as_ref();
    lines.extend(manifest.map(|manifest| manifest.description.get(output.language()).to_owned()));
    lines.push(output.phrase("contract.code", &[("name", &name), ("hash", &contract.code.hash)]));
    lines.push(output.phrase("contract.runs", &[("place", &place), ("count", &contract.runs)]));
    lines.extend(contract.predecessor.iter().map(|id| output.phrase("contract.predecessor", &[("id", id)])));
    if contract.is_shared {
        let members: Vec<_> = contract.followers.iter().map(|member| labels.member(*member)).collect();
        lines.push(output.phrase("contract.followers", &[("members", &output.list(&members))]));
    }
    if let Some(node) = &contract.node {
        let key = if node.is_automatic { "contract.automatic" } else { "contract.asks-first" };
        lines.push(output.phrase(key, &[("count", &node.sent_today), ("limit", &node.daily_limit)]));
        lines.extend(node.ledger_part.iter().map(|id| output.phrase("contract.ledger-part", &[("id", id)])));
    }
    lines.extend(manifest.iter().flat_map(|manifest| &manifest.queries).map(|query| query_line(output, query)));
    if let Some(manifest) = manifest.filter(|manifest| !manifest.parameters.is_empty()) {
        let row = |parameter: &ContractParameter| {
            let value = contract.parameters.get(&parameter.name).map(settings::format).unwrap_or_default();
            [parameter.name.clone(), parameter.label.get(output.language()).to_owned(), value]
        };
        lines.push(String::new());
        lines.extend(table(output, "columns.contract-parameters", manifest.parameters.iter().map(row)));
    }
    lines
}

/// Formats stored values as a table.
pub(super) fn state(output: &Printer, values: &[ContractValue]) -> Vec<String> {
    let row = |stored: &ContractValue| {
        let is_public = output.phrase(if stored.is_public { "word.yes" } else { "word.no" }, &[]);
        [stored.key.clone(), is_public, value_text(&stored.value)]
    };
    table(output, "columns.contract-state", values.iter().map(row))
}

/// Formats activity as a table.
pub(super) fn activity(context: &CommandContext, entries: &[ActivityEntry]) -> Vec<String> {
    let (output, labels) = (&context.output, DisplayNameResolver::new(context));
    let row = |entry: &ActivityEntry| {
        let kind = if is_unsent_order(entry) {
            output.phrase("contract-activity.saved", &[])
        } else {
            output.word("contract-activity", entry.kind)
        };
        [local_time_ms(entry.time_ms), labels.member(entry.member), kind, activity_text(output, entry)]
    };
    table(output, "columns.contract-activity", entries.iter().map(row))
}

/// Returns the contract's sentence, followed by the order and the person's reason if the entry has them.
pub(crate) fn activity_text(output: &Printer, entry: &ActivityEntry) -> String {
    let mut parts = vec![entry.text.get(output.language()).to_owned()];
    parts.extend(entry.order.iter().map(|number| output.phrase("contract.order", &[("number", number)])));
    parts.extend(is_unsent_order(entry).then(|| output.phrase("order.not-sent", &[])));
    parts.extend(entry.reason.iter().map(|reason| output.phrase("contract.reason", &[("reason", reason)])));
    parts.join(" ")
}

/// Returns true for an order to an outside supplier. It has no event, because it never leaves the node.
const fn is_unsent_order(entry: &ActivityEntry) -> bool {
    entry.order.is_some() && entry.event_index.is_none()
}

/// Formats a text as itself, and any other value as JSON.
pub(super) fn value_text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), printable_name)
}

/// Returns a label such as "shelf-life (ac0f546ed5af)".
pub(super) fn code_label(output: &Printer, name: &str, hash: &str) -> String {
    output.phrase("label.product", &[("name", &name), ("code", &short_hash(hash))])
}

/// Returns enough of a hash to name its code in a command.
pub(super) fn short_hash(hash: &str) -> String {
    format!("{hash:.12}")
}

/// Returns the code's name, its title, and where it runs.
fn names(output: &Printer, code: &ContractCode) -> [String; 3] {
    let Some(Manifest { name, title, node, .. }) = &code.manifest else { return ["?"; 3].map(String::from) };
    let place = output.phrase(if node.is_some() { "contract.on-node" } else { "contract.on-ledger" }, &[]);
    [name.clone(), title.get(output.language()).to_owned(), place]
}

fn code_cells(output: &Printer, code: &ContractCode) -> [String; 6] {
    let [name, title, place] = names(output, code);
    let status = match code {
        ContractCode { is_frozen: true, .. } => "contract-status.frozen",
        ContractCode { is_standard: true, .. } => "contract.standard",
        ContractCode { is_published: true, .. } => "contract.published",
        _ => "contract.stored",
    };
    let form = code.manifest.as_ref().map(|manifest| parameter_names(&manifest.parameters));
    [name, title, place, output.phrase(status, &[]), short_hash(&code.hash), form.unwrap_or_default()]
}

fn query_line(output: &Printer, query: &ContractQuery) -> String {
    let options = query.parameters.iter().map(|parameter| format!(" --set {}=…", parameter.name));
    let usage = query.name.clone() + &options.collect::<String>();
    output.phrase("contract.query", &[("usage", &usage), ("label", &query.label.get(output.language()))])
}

fn parameter_names(form: &[ContractParameter]) -> String {
    form.iter().map(|parameter| parameter.name.as_str()).collect::<Vec<_>>().join(", ")
}
