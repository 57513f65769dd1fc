//! Finds validators that reach the others only through one member, from the connections that the nodes report.

use super::NodeStatus;
use crate::{health::NodeCondition, report::short_name};
use medproof_consensus::NodeName;
use std::collections::BTreeMap;

/// Maps each validator that one member's failure would cut off to a node of that member.
pub(super) fn sole_relays(nodes: &[NodeStatus]) -> BTreeMap<NodeName, NodeName> {
    let is_up = |node: &&NodeStatus| node.report.is_some() || node.condition == NodeCondition::Unreported;
    let nodes = nodes.iter().filter(is_up).filter_map(|node| Some((node.name?, node)));
    let mut found = BTreeMap::new();
    for network in components(nodes.collect()) {
        for (relay, failed) in &network {
            let mut rest = network.clone();
            rest.retain(|name, node| {
                name != relay && (node.owner.member.is_none() || node.owner.member != failed.owner.member)
            });
            let mut parts = components(rest);
            // The part with the most voting power is the one that the others are cut off from.
            parts.sort_by_key(|part| part.values().map(|node| u64::from(node.power)).sum::<u64>());
            parts.pop();
            found.extend(parts.iter().flatten().filter(|(_, node)| node.power > 0).map(|(name, _)| (*name, *relay)));
        }
    }
    found
}

type Nodes<'a> = BTreeMap<NodeName, &'a NodeStatus>;

/// Splits the nodes into groups that can reach each other.
fn components(mut rest: Nodes<'_>) -> Vec<Nodes<'_>> {
    let mut parts = Vec::new();
    while let Some(first) = rest.pop_first() {
        let (mut part, mut pending) = (Nodes::new(), vec![first]);
        while let Some((name, node)) = pending.pop() {
            part.insert(name, node);
            rest.retain(|other_name, other| {
                let is_linked = lists(node, *other_name) && lists(other, name);
                pending.extend(is_linked.then_some((*other_name, *other)));
                !is_linked
            });
        }
        parts.push(part);
    }
    parts
}

/// Returns true if `node` reports a connection to `peer`. Older programs report none, so the other end decides.
fn lists(node: &NodeStatus, peer: NodeName) -> bool {
    let connections = node.report.as_ref().and_then(|report| report.connections.as_ref());
    connections.is_none_or(|connections| connections.contains(&short_name(peer)))
}
