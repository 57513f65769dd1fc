//! The health of the chain's nodes, with member names and messages in the caller's language.

mod reload;
mod watch;

use medproof_basics::{code::Code, error::Result, messages, messages::Language};
use medproof_consensus::PeerConnection;
use medproof_core::identity::MemberId;
use medproof_ledger::{
    health::{HealthProblem, NetworkHealth, NodeCondition, PeerHealth},
    index::LedgerIndex,
    node::Node,
    peers::{NetworkStatus, NodeStatus, RestoreOutlook},
};
use medproof_platform::{
    submit::network::{network_status, report},
    witnesses::WitnessClient,
};
pub use reload::reload_peers;
use std::{collections::BTreeMap, time::Duration};
pub use watch::watch;

/// Returns the status of every node and the problems found.
pub fn health(node: &Node, witnesses: &WitnessClient, language: Language) -> Result<NetworkHealth> {
    let (survey, view) = (network_status(node)?, node.view());
    let to_health = |(place, one)| peer_health(one, place == 0, survey.height, &LedgerIndex::new(&view), language);
    let mut pairs: Vec<_> = survey.nodes.iter().zip(survey.nodes.iter().enumerate().map(to_health)).collect();
    pairs.sort_by_key(|(_, one)| (one.power == 0, one.member.is_none(), one.member));
    let nodes: Vec<_> = pairs.iter().map(|(_, one)| one.clone()).collect();
    let mut findings = Vec::new();
    if !survey.has_quorum && survey.is_isolated {
        findings.push(finding("node.isolated", &[], language));
    } else if !survey.has_quorum {
        let missing: Vec<&str> = nodes.iter().filter(|one| one.power > 0 && !one.votes).map(|one| &*one.name).collect();
        let comma = if language == Language::Chinese { "、" } else { ", " };
        findings.push(finding("node.quorum-lost", &[("name", missing.join(comma))], language));
    }
    findings.extend(
        witnesses.errors(view.log_size()).iter().map(|error| finding(error.code().as_str(), error.values(), language)),
    );
    // Leave the cause out of this public response, because it may contain host and user names. It appears only in the
    // log.
    for lag in node.lags().filter(|lag| lag.is_late()) {
        findings.push(finding("node.server-late", &[("name", lag.name.to_owned())], language));
    }
    findings.extend(peer_findings(&survey, &pairs, language));
    Ok(NetworkHealth { quorum: survey.has_quorum, nodes, findings })
}

/// Returns the problems of individual nodes.
fn peer_findings(
    survey: &NetworkStatus,
    nodes: &[(&NodeStatus, PeerHealth)],
    language: Language,
) -> Vec<HealthProblem> {
    let mut findings = Vec::new();
    for (status, one) in nodes.iter().filter(|(_, one)| !one.condition.is_healthy()) {
        let seconds = (one.clock_ms.unwrap_or(0).unsigned_abs() + 500) / 1_000;
        let values =
            [("name", one.name.clone()), ("seconds", seconds.to_string()), ("count", one.lag.unwrap_or(0).to_string())];
        let code = match (one.condition == NodeCondition::Restored).then(|| survey.outlook(status)) {
            Some(RestoreOutlook::Waiting) => "node.peer.restored-waiting",
            Some(RestoreOutlook::Stuck) => "node.peer.restored-stuck",
            Some(RestoreOutlook::Resumes) | None => one.condition.code(),
        };
        findings.push(finding(code, &values, language));
    }
    let label = |name| nodes.iter().find(|(status, _)| status.name == Some(name)).map(|(_, one)| one.name.clone());
    for (name, relay) in survey.sole_relays.iter().filter_map(|(name, relay)| label(*name).zip(label(*relay))) {
        findings.push(finding(Code::NodePeerOneRoute.as_str(), &[("name", name), ("member", relay)], language));
    }
    findings
}

/// Returns this node's connections, or none if the engine is too busy to answer.
pub async fn connections(node: &Node) -> Vec<PeerConnection> {
    let Some(link) = node.link() else { return Vec::new() };
    tokio::time::timeout(ENGINE_TIMEOUT, link.connections()).await.unwrap_or_default()
}

fn peer_health(node: &NodeStatus, own: bool, height: u64, index: &LedgerIndex<'_>, language: Language) -> PeerHealth {
    let id = node.name.map(|name| name.to_string()).or_else(|| node.owner.validator.clone());
    let id: String = id.unwrap_or_default().chars().take(ID_DIGITS).collect();
    // Ignore errors when looking up the member's name, so that the node's status is still reported.
    let info = node.owner.member.and_then(|member| index.member(MemberId(member)).ok()?);
    let names = info.map(|info| {
        if language == Language::Chinese { [info.name_zh, info.name_en] } else { [info.name_en, info.name_zh] }
    });
    let name = names.into_iter().flatten().find(|name| !name.is_empty());
    let report = node.report.as_ref();
    PeerHealth {
        name: name.map_or_else(|| id.clone(), |name| name.replace(char::is_control, " ")),
        id,
        member: node.owner.member,
        own,
        power: node.power,
        votes: node.votes(),
        condition: node.condition,
        condition_text: messages::render(node.condition.code(), &BTreeMap::new(), language).title,
        height: report.map(|report| report.height),
        lag: report.map(|report| height.saturating_sub(report.height)),
        clock_ms: report.map(|_| node.clock_ms),
        version: report.map(|report| report.version.clone()),
        rules_version: report.map(|report| report.rules_version),
    }
}

fn finding(code: &str, values: &[(&str, String)], language: Language) -> HealthProblem {
    let mut values: BTreeMap<String, String> =
        values.iter().map(|(name, value)| ((*name).to_owned(), value.clone())).collect();
    let message = messages::render(code, &values, language);
    HealthProblem {
        code: code.into(),
        name: values.remove("name").unwrap_or_default(),
        detail: message.detail,
        next: message.next,
    }
}

const ENGINE_TIMEOUT: Duration = Duration::from_secs(2);
const ID_DIGITS: usize = 12;
