//! Sends the node's status to its peers once a second, and logs when problems start and end.

use super::{health, network_status, report};
use crate::public::service::witnesses::WitnessClient;
use medproof_basics::{
    error::{NodeError, Result},
    folder,
    messages::Language,
};
use medproof_ledger::{
    health::HealthProblem,
    index::LedgerIndex,
    network_file::NetworkConfigFile,
    node::{Node, peer_name, validator_key},
    report::{NodeOwner, SignedReport, claim},
};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use tokio::time::MissedTickBehavior;

/// Monitors the network until the node stops.
pub async fn watch(node: Arc<Node>, witnesses: Arc<WitnessClient>) {
    let (mut owners, mut finding_log, mut silent_ticks) = (load_owners(&node), ProblemLog::default(), 0);
    let mut tick = tokio::time::interval(Duration::from_secs(1));
    tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        tick.tick().await;
        let done = exchange(&node, &mut silent_ticks).await.and_then(|()| {
            finding_log.log(health(&node, &witnesses, Language::English)?.findings);
            save_owners(&node, &mut owners)
        });
        if let Err(error) = done {
            tracing::error!(fault = %error, "the node cannot watch its peers");
        }
    }
}

/// Records the connected peers and sends them this node's status report.
///
/// Reconnects if nothing arrives from any peer, because the consensus engine keeps a dead connection open even when its
/// pings fail.
async fn exchange(node: &Node, silent_ticks: &mut u64) -> Result {
    let Some(link) = node.link().filter(|_| !node.is_alone()) else { return Ok(()) };
    let (connected, survey) = (link.peers().await, network_status(node)?);
    node.ledger().peers().tick(&connected, survey.height);
    *silent_ticks = if survey.are_all_peers_silent() { *silent_ticks + 1 } else { 0 };
    if *silent_ticks % RECONNECT_EVERY == LOGGED_AFTER {
        tracing::warn!("nothing arrives from any peer: this node connects anew");
        link.restart();
    } else if !connected.is_empty() {
        link.broadcast(signed_report(node)?.to_bytes().into()).await;
    }
    Ok(())
}

fn signed_report(node: &Node) -> Result<SignedReport> {
    let view = node.view();
    let member = node.author().key(node.config().member.id(), &|path| LedgerIndex::new(&view).leaf(path)).ok();
    let claim = claim(node.ledger().chain_id(), peer_name(node.folder())?);
    Ok(SignedReport::new(report(node)?, &claim, &validator_key(node.folder())?.key, member.as_ref()))
}

/// Loads the owner (member and validator) of each peer, so that peers can be named before they send a status report.
///
/// Owners are loaded from the network file and from saved status reports. The return value has only the owners from the
/// saved reports. If either source is missing, the node just shows fewer names.
fn load_owners(node: &Node) -> BTreeMap<String, NodeOwner> {
    let saved = folder::read(&node.folder().peers()).ok().and_then(|bytes| serde_json::from_slice(&bytes).ok());
    let saved: BTreeMap<String, NodeOwner> = saved.unwrap_or_default();
    let entries =
        NetworkConfigFile::load_from_folder(node.folder()).ok().flatten().into_iter().flat_map(|file| file.nodes);
    let listed = entries
        .filter_map(|entry| Some((entry.name()?, NodeOwner { member: entry.member, validator: entry.validator })));
    let reported = saved.iter().filter_map(|(name, owner)| Some((name.parse().ok()?, owner.clone())));
    listed.chain(reported).for_each(|(name, owner)| node.ledger().peers().set_initial_owner(name, owner));
    saved
}

fn save_owners(node: &Node, saved: &mut BTreeMap<String, NodeOwner>) -> Result {
    let (owners, path) = (node.ledger().peers().owners(), node.folder().peers());
    if owners == *saved {
        return Ok(());
    }
    *saved = owners;
    folder::write_public(&path, &serde_json::to_vec(saved).map_err(|cause| NodeError::invalid_file(&path, cause))?)
}

/// A record of how many ticks each network problem has lasted, keyed by problem code and node name.
#[derive(Default)]
struct ProblemLog(BTreeMap<(String, String), u64>);

impl ProblemLog {
    fn log(&mut self, findings: Vec<HealthProblem>) {
        let before = std::mem::take(&mut self.0);
        for HealthProblem { code, name, detail, next } in findings {
            let key = (code, name);
            let ticks = before.get(&key).map_or(1, |ticks| ticks + 1);
            if ticks == LOGGED_AFTER {
                tracing::warn!(code = key.0, "{detail} {next}");
            }
            self.0.insert(key, ticks);
        }
        for ((code, name), _) in
            before.iter().filter(|(key, ticks)| **ticks >= LOGGED_AFTER && !self.0.contains_key(key))
        {
            tracing::info!(code, name, "this warning has ended");
        }
    }
}

/// Ticks between reconnection attempts.
const RECONNECT_EVERY: u64 = 60;

/// Ticks before a problem is logged. A node that starts or wakes up needs a moment to hear from its peers.
const LOGGED_AFTER: u64 = 4;
