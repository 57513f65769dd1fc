//! `medproof contract proposals`, `accept` and `decline`.

use super::{
    super::{
        CommandContext,
        labels::DisplayNameResolver,
        node_client::{NodeClient, typed},
        order::supplier_label,
        output::{CommandOutput, Printer, Result},
        table::{local_time_ms, table},
    },
    report,
};
use medproof_server::{
    contracts::types::{ContractProposal, ContractProposalList, DeclineRequest, ProposedOrder},
    trade::types::orders::OrderLine,
};
use serde_json::{Value, json};

pub(super) fn list(context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
    let (view, output, labels) = (node.get(PROPOSALS_PATH, &[])?, &context.output, DisplayNameResolver::new(context));
    let row = |proposal: ContractProposal| {
        let action = match &proposal.order {
            Some(order) => order_text(output, &labels, order),
            None => output.word("contract-action", proposal.action),
        };
        let reason = proposal.text.get(output.language()).to_owned();
        [proposal.number.to_string(), local_time_ms(proposal.time_ms), proposal.contract, action, reason]
    };
    let rows = typed::<ContractProposalList>(&view)?.proposals.into_iter().map(row);
    Ok(CommandOutput::lines(table(output, "columns.contract-proposals", rows), view))
}

pub(super) fn accept(context: &CommandContext, node: &NodeClient, number: u64) -> Result<CommandOutput> {
    let view = node.post(&format!("{PROPOSALS_PATH}/{number}/accept"), &[], &json!({}))?;
    decision_output(&context.output, "done.contract-accept", number, view)
}

pub(super) fn decline(
    context: &CommandContext,
    node: &NodeClient,
    number: u64,
    reason: Option<String>,
) -> Result<CommandOutput> {
    let view = node.post(&format!("{PROPOSALS_PATH}/{number}/decline"), &[], &DeclineRequest { reason })?;
    decision_output(&context.output, "done.contract-decline", number, view)
}

fn decision_output(output: &Printer, key: &str, number: u64, view: Value) -> Result<CommandOutput> {
    let lines = vec![output.phrase(key, &[("number", &number)]), report::activity_text(output, &typed(&view)?)];
    Ok(CommandOutput::lines(lines, view))
}

/// Describes the order itself, because the contract's sentence may say something else.
fn order_text(output: &Printer, labels: &DisplayNameResolver<'_>, order: &ProposedOrder) -> String {
    let currency = order.currency.as_deref().unwrap_or_default();
    let line = |line: &OrderLine| {
        let price = line.price.as_ref().map(|price| format!(" @ {price} {currency}")).unwrap_or_default();
        let product = labels.product(line.product.strip_prefix("1:").unwrap_or(&line.product));
        format!("{} × {product}{price}", line.ordered.unwrap_or_default())
    };
    let lines = output.list(&order.lines.iter().map(line).collect::<Vec<_>>());
    let supplier = supplier_label(labels, &order.supplier);
    output.phrase("contract.proposed-order", &[("supplier", &supplier), ("lines", &lines)])
}

const PROPOSALS_PATH: &str = "/v1/contract-proposals";
