//! `medproof status`: the running node's warnings, and the chain's nodes as it sees them.

use super::{
    CommandContext,
    node_client::{NodeClient, typed},
    output::{CommandError, CommandOutput, OutputMessage, Printer, Result},
    problem::ProblemDetails,
    table::align,
};
use medproof_ledger::health::{HealthProblem, NetworkHealth, PeerHealth};
use medproof_server::{
    public::types::chain::ReadinessResponse,
    status::types::{NodeWarning, NodeWarnings},
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The JSON output.
#[derive(Serialize)]
struct StatusView {
    #[serde(flatten)]
    network: NetworkHealth,
    warnings: Vec<NodeWarning>,
}

pub(super) fn perform(context: &CommandContext) -> Result<CommandOutput> {
    let (network, mut warnings, output) = (network(context)?, warnings(context)?, &context.output);
    // The table is a moment older than the warnings. Never call a table with a fault healthy.
    if !warnings.iter().any(NodeWarning::is_failure) {
        warnings.extend(network.findings.iter().cloned().map(NodeWarning::from));
    }
    let title = match warnings.as_slice() {
        [] => "cli.status",
        found if found.iter().any(|warning| warning.check == NodeWarning::NETWORK) => "cli.status.faults",
        _ => "cli.status.warnings",
    };
    let mut lines = vec![output.title(&OutputMessage::new(title))];
    lines.extend(warnings.iter().map(|found| format!("{} {}", mark(found), found.text("\n  "))));
    lines.push(String::new());
    lines.extend(table(output, &network.nodes));
    let exit = u8::from(warnings.iter().any(NodeWarning::is_failure));
    Ok(CommandOutput { exit, ..CommandOutput::lines(lines, json!(StatusView { network, warnings })) })
}

/// Fetches the warnings of the running node. A node of an earlier release has only its network's findings.
pub(super) fn warnings(context: &CommandContext) -> Result<Vec<NodeWarning>> {
    match NodeClient::new(context)?.get("/health/warnings", &[]) {
        Err(CommandError::Refused(problem)) if ProblemDetails::read(&problem).status == Some(404) => {
            Ok(network(context)?.findings.into_iter().map(NodeWarning::from).collect())
        }
        answer => Ok(typed::<NodeWarnings>(&answer?)?.warnings),
    }
}

/// Returns the sign that starts a warning's line.
pub(super) fn mark(warning: &NodeWarning) -> char {
    if warning.is_failure() { '-' } else { '!' }
}

/// Fetches the network health from the running node, whether it is ready or not.
pub(super) fn network(context: &CommandContext) -> Result<NetworkHealth> {
    match NodeClient::new(context)?.get("/health/ready", &[]) {
        Ok(answer) => Ok(typed::<ReadinessResponse>(&answer)?.network),
        Err(CommandError::Refused(problem)) => health_from_error(problem),
        Err(failure) => Err(failure),
    }
}

/// Extracts the network health from the error that a node returns when it is not ready. If the health report has no
/// findings, adds the error itself as a finding.
fn health_from_error(problem: Value) -> Result<NetworkHealth> {
    #[derive(Deserialize)]
    struct NotReady {
        network: Option<NetworkHealth>,
    }
    let Some(mut network) = typed::<NotReady>(&problem)?.network else { return Err(CommandError::Refused(problem)) };
    if network.findings.is_empty() {
        let ProblemDetails { code, title, next, .. } = ProblemDetails::read(&problem);
        let name = network.nodes.iter().find(|node| node.own).map(|node| node.name.clone()).unwrap_or_default();
        network.findings.push(HealthProblem { code, name, detail: title, next });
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
