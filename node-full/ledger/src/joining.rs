//! Sets up a data folder for the chain that a network file describes.

use crate::{
    network_file::NetworkConfigFile,
    node::{init_with, peer_name, validator_key},
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    folder::DataFolder,
    keyring::{member_keys, public_key, to_hex},
};
use std::path::Path;

/// Initialises the data folder with the chain from the network file at `path`, unless it is already initialised. Also
/// saves a copy of the file, from which the node reads its peers.
pub fn adopt(data: &DataFolder, path: &Path) -> Result {
    let (file, error) = (NetworkConfigFile::load(path)?, |code| NodeError::new(code).with("path", path.display()));
    if file.missing() > 0 {
        return Err(error(Code::CliJoinIncomplete).with("count", file.missing()));
    }
    file.require_chain_of(data, path)?;
    if !data.genesis().exists() {
        if !data.keys().exists() || !has_own_keys(data, &file)? {
            return Err(error(Code::CliJoinAbsent));
        }
        init_with(data, file.genesis.clone())?;
    }
    file.save(&data.network())
}

/// Returns true if the network file lists this node. If the node is a founder, the file must also still contain its
/// keys. This is checked because other members edit the file after this node has added itself.
fn has_own_keys(data: &DataFolder, file: &NetworkConfigFile) -> Result<bool> {
    let (keys, genesis) = (member_keys(&data.keys())?, &file.genesis);
    let is_listed = file.node(peer_name(data)?).is_some();
    let Ok(validator) = validator_key(data).map(|own| to_hex(&public_key(&own.key).0)) else { return Ok(is_listed) };
    let is_member = keys.iter().any(|key| genesis.members.iter().any(|member| member.key == to_hex(&key.public().0)));
    Ok(is_listed && (keys.is_empty() || is_member && genesis.validators.iter().any(|first| first.key == validator)))
}
