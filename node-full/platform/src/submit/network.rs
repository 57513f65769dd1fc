//! This node's view of the other validators, which explains why an event waits.

use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    keyring::{public_key, to_hex},
};
use medproof_consensus::VotingRole;
use medproof_ledger::{
    chain,
    node::{Node, peer_name, validator_key},
    peers::NetworkStatus,
    report::{NodeOwner, SigningStatus, StatusReport},
};
use medproof_rules::RULES_VERSION;
use std::time::Instant;

/// Returns the reason why a pending event is not in a block yet.
pub(crate) fn delay_reason(node: &Node) -> NodeError {
    NodeError::new(if network_status(node).is_ok_and(|survey| survey.has_quorum) {
        Code::NodeSlow
    } else {
        Code::NodeQuorum
    })
}

/// Returns true if the node has peers, but gets no new blocks.
pub fn is_cut_off(node: &Node) -> bool {
    let age_ms = node.clock().now().0.saturating_sub(node.ledger().tip().borrow().time().0);
    !node.is_alone() && age_ms > FRESH_MS && !network_status(node).is_ok_and(|survey| survey.has_quorum)
}

/// Surveys this node and its peers.
pub fn network_status(node: &Node) -> Result<NetworkStatus> {
    let member = Some(node.config().member.id()).filter(|member| node.author().members().contains(member));
    let validator = to_hex(&public_key(&validator_key(node.folder())?.key).0);
    let own = (
        peer_name(node.folder())?,
        NodeOwner { member: member.map(|member| member.0), validator: Some(validator) },
        report(node)?,
    );
    let set = chain::signing_set(&node.view())?;
    Ok(node.ledger().peers().survey(own, &set, Instant::now()))
}

/// Describes this node for its peers.
pub fn report(node: &Node) -> Result<StatusReport> {
    let role = node.link().filter(|link| !link.has_ended()).map(|link| link.role());
    Ok(StatusReport {
        height: chain::tip(&node.view())?.height().0,
        time_ms: node.clock().now().0,
        signing: match role {
            Some(VotingRole::Validator) => SigningStatus::Yes,
            Some(VotingRole::LostLog(_)) => SigningStatus::Later,
            _ => SigningStatus::No,
        },
        version: env!("CARGO_PKG_VERSION").into(),
        rules_version: RULES_VERSION,
        connections: Some(node.ledger().peers().connections()),
        voted_height: if let Some(VotingRole::LostLog(height)) = role { Some(height.0) } else { None },
    })
}

/// The age up to which a block makes a survey needless.
const FRESH_MS: u64 = 2_000;
