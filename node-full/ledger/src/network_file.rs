//! `network.toml`, a file that all members share. It holds the chain's genesis and each node's address, and contains no
//! secrets.

use crate::{consensus_errors, genesis_file::GenesisFile};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    folder::{self, DataFolder},
};
use medproof_consensus::{NodeName, PeerAddress};
use serde::{Deserialize, Serialize};
use std::path::Path;

/// The contents of `network.toml`: a chain's genesis and its nodes.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct NetworkConfigFile {
    /// The expected number of founding members. A node does not start until all have joined, because an incomplete
    /// genesis would define a different chain.
    pub founders: u16,
    /// The chain's genesis.
    pub genesis: GenesisFile,
    /// The founders' nodes and any nodes that joined later.
    #[serde(rename = "node")]
    pub nodes: Vec<NodeEntry>,
}

/// One node's entry in the network file.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct NodeEntry {
    /// The node's address, in the form `name@host:port`.
    pub peer: String,
    /// The id of the member that runs the node.
    pub member: Option<u32>,
    /// A founder's validator key, hexadecimal.
    pub validator: Option<String>,
}

impl NetworkConfigFile {
    /// Reads the file.
    pub fn load(path: &Path) -> Result<Self> {
        let file: Self = folder::read_toml(path)?;
        file.nodes.iter().try_for_each(|node| node.peer().map(|_| ()))?;
        Ok(file)
    }

    /// Loads the copy in a data folder, if there is one.
    pub fn load_from_folder(folder: &DataFolder) -> Result<Option<Self>> {
        folder.network().exists().then(|| Self::load(&folder.network())).transpose()
    }

    /// Writes the file.
    pub fn save(&self, path: &Path) -> Result {
        folder::write_public(
            path,
            toml::to_string(self).map_err(|cause| NodeError::invalid_file(path, cause))?.as_bytes(),
        )
    }

    /// Returns the number of founders that have yet to join.
    pub fn missing(&self) -> usize {
        usize::from(self.founders).saturating_sub(self.genesis.validators.len())
    }

    /// Returns the entry of the node `name`.
    pub fn node(&self, name: NodeName) -> Option<&NodeEntry> {
        self.nodes.iter().find(|node| node.name() == Some(name))
    }

    /// Fails if `folder` already has a different chain. `path` is this file's path, for the error.
    pub fn require_chain_of(&self, folder: &DataFolder, path: &Path) -> Result {
        if folder.genesis().exists()
            && crate::genesis_file::stored(folder)?.chain_id() != self.genesis.genesis()?.chain_id()
        {
            return Err(NodeError::new(Code::CliJoinOtherChain).with("path", path.display()));
        }
        Ok(())
    }
}

impl NodeEntry {
    /// Parses the node's name and address.
    pub fn peer(&self) -> Result<PeerAddress> {
        self.peer.parse().map_err(consensus_errors::from_error)
    }

    /// Returns the node's name.
    pub fn name(&self) -> Option<NodeName> {
        self.peer().ok()?.name()
    }
}
