//! The nodes that this node connects to: those of `config.toml` and `network.toml`, with the operator's later changes.

use crate::{consensus_errors, network_file::NetworkConfigFile, report::NodeOwner};
use medproof_basics::{
    config::Config,
    error::{NodeError, Result},
    folder::{self, DataFolder},
};
use medproof_consensus::{NodeName, PeerAddress};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The contents of `peers.toml`. It is a separate file because `run --network` replaces `network.toml` at each start.
#[derive(Debug, Default, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
pub struct PeerChanges {
    /// The names of removed nodes, or their addresses if they were listed without a name.
    removed: BTreeSet<String>,
    /// The addresses of added nodes, by name.
    added: BTreeMap<String, String>,
}

impl PeerChanges {
    /// Reads the changes of the node in `folder`.
    pub fn load(folder: &DataFolder) -> Result<Self> {
        let path = folder.peer_changes();
        if path.exists() { folder::read_toml(&path) } else { Ok(Self::default()) }
    }

    /// Writes the changes. A running node notices the new file.
    pub fn save(&self, folder: &DataFolder) -> Result {
        let path = folder.peer_changes();
        let text = toml::to_string(self).map_err(|cause| NodeError::invalid_file(&path, cause))?;
        folder::write_public(&path, text.as_bytes())
    }

    /// Adds a node, or changes its address.
    pub fn add(&mut self, name: NodeName, host_port: &str) {
        self.removed.remove(&name.to_string());
        self.added.insert(name.to_string(), host_port.to_owned());
    }

    /// Removes a node, whichever file lists it.
    pub fn remove(&mut self, peer: &PeerAddress) {
        self.added.remove(&identity(peer));
        self.removed.insert(identity(peer));
    }
}

/// Returns the nodes that `folder` lists. An address from `medproof peer add` overrides one in the configuration,
/// which overrides one in the network file.
pub(crate) fn listed(folder: &DataFolder, config: &Config) -> Result<Vec<PeerAddress>> {
    let (changes, file) = (PeerChanges::load(folder)?, NetworkConfigFile::load_from_folder(folder)?);
    let added = changes.added.iter().map(|(name, address)| format!("{name}@{address}")).collect();
    let shared = file.into_iter().flat_map(|file| file.nodes).map(|entry| entry.peer).collect();
    let mut peers = Vec::new();
    for source in [added, config.consensus.peers.clone(), shared] {
        let skipped: BTreeSet<String> = peers.iter().map(identity).chain(changes.removed.iter().cloned()).collect();
        for text in source {
            let peer: PeerAddress = text.parse().map_err(consensus_errors::from_error)?;
            if !skipped.contains(&identity(&peer)) {
                peers.push(peer);
            }
        }
    }
    Ok(peers)
}

/// Returns each known node's owner, from its last saved report or else from the network file. An unreadable file only
/// results in fewer names.
pub fn known_owners(folder: &DataFolder) -> BTreeMap<NodeName, NodeOwner> {
    let saved = folder::read(&folder.peers()).ok().and_then(|bytes| serde_json::from_slice(&bytes).ok());
    let saved: BTreeMap<String, NodeOwner> = saved.unwrap_or_default();
    let entries = NetworkConfigFile::load_from_folder(folder).ok().flatten().into_iter().flat_map(|file| file.nodes);
    let listed = entries
        .filter_map(|entry| Some((entry.name()?, NodeOwner { member: entry.member, validator: entry.validator })));
    listed.chain(saved.into_iter().filter_map(|(name, owner)| Some((name.parse().ok()?, owner)))).collect()
}

fn identity(peer: &PeerAddress) -> String {
    peer.name().map_or_else(|| peer.host_port().to_owned(), |name| name.to_string())
}
