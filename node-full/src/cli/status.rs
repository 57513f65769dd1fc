//! `medproof status`: the chain's nodes, as seen by the running node.

use super::{
    CommandContext,
    node_client::{NodeClient, typed},
    output::{CommandError, CommandOutput, OutputMessage, Printer, Result},
    table::align,
};
use medproof_ledger::health::{HealthProblem, NetworkHealth, PeerHealth};
use serde_json::{Value, json};

pub(super) fn perform(context: &CommandContext) -> Result<CommandOutput> {
    let (network, output) = (network(context)?, &context.output);
    let is_healthy = network.findings.is_empty();
    let mut lines =
        vec![output.title(&OutputMessage::new(if is_healthy { "cli.status" } else { "cli.status.faults" }))];
    lines.extend(network.findings.iter().map(|found| format!("- {}\n  {}", found.detail, found.next)));
    lines.push(String::new());
    lines.extend(table(output, &network.nodes));
    Ok(CommandOutput { exit: u8::from(!is_healthy), ..CommandOutput::lines(lines, json!(network)) })
}

/// Fetches the network health from the running node, whether it is ready or not.
pub(super) fn network(context: &CommandContext) -> Result<NetworkHealth> {
    match NodeClient::new(context)?.get("/health/ready", &[]) {
        Ok(answer) => typed(answer.get("network").unwrap_or(&answer)),
        Err(CommandError::Refused(problem)) => health_from_error(problem),
        Err(failure) => Err(failure),
    }
}

/// Extracts the network health from the error that a node returns when it is not ready. If the health report has no
/// findings, adds the error itself as a finding.
fn health_from_error(problem: Value) -> Result<NetworkHealth> {
    let Some(network) = problem.get("network") else { return Err(CommandError::Refused(problem)) };
    let mut network: NetworkHealth = typed(network)?;
    if network.findings.is_empty() {
        let text = |name| problem.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
        let name = network.nodes.iter().find(|node| node.own).map(|node| node.name.clone()).unwrap_or_default();
        network.findings.push(HealthProblem { code: text("type"), name, detail: text("title"), next: text("next") });
    }
    Ok(network)
}

fn table(output: &Printer, nodes: &[PeerHealth]) -> Vec<String> {
    let legend = output.message(&OutputMessage::new("cli.status.columns"));
    let head = legend.title.split(", ").map(String::from).collect();
    let rows: Vec<Vec<String>> = [head].into_iter().chain(nodes.iter().map(cells)).collect();
    align(&rows).into_iter().chain([legend.detail]).collect()
}

fn cells(node: &PeerHealth) -> Vec<String> {
    let cells = [
        Some(format!("{}{}", node.name, if node.own { " *" } else { "" })),
        Some(node.condition_text.clone()),
        node.height.map(|height| height.to_string()),
        node.lag.map(|lag| lag.to_string()),
        node.clock_ms.map(|ms| format!("{:+.1} s", (ms / 100) as f64 / 10.0)),
        node.version.clone(),
        node.rules_version.map(|version| version.to_string()),
    ];
    cells.map(|cell| cell.unwrap_or_else(|| "-".into())).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unready_node_always_has_a_finding() {
        let network = json!({ "quorum": true, "nodes": [], "findings": [] });
        let found = health_from_error(json!({ "type": "node.not-ready", "title": "Not ready", "network": network }));
        let codes = found.ok().map(|network| network.findings.into_iter().map(|finding| finding.code).collect());
        assert_eq!(codes, Some(vec!["node.not-ready".to_owned()]));
    }
}
