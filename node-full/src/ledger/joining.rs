//! A data folder takes on the chain of a network file.

use crate::{
    api::{
        code::Code,
        fault::{Fault, Result},
    },
    ledger::{
        folder::Folder,
        keyring::{member_keys, public_key, to_hex},
        network_file::NetworkFile,
        node::{init_with, peer_name, validator_key},
    },
};
use std::path::Path;

/// Begins the chain of the file at `path` in `data`, unless it has begun, and keeps the file there for its peers.
pub fn adopt(data: &Folder, path: &Path) -> Result {
    let (file, fault) = (NetworkFile::load(path)?, |code| Fault::new(code).with("path", path.display()));
    if file.missing() > 0 {
        return Err(fault(Code::CliJoinIncomplete).with("count", file.missing()));
    }
    file.require_chain_of(data, path)?;
    if !data.genesis().exists() {
        if !data.keys().exists() || !has_own_keys(data, &file)? {
            return Err(fault(Code::CliJoinAbsent));
        }
        init_with(data, file.genesis.clone())?;
    }
    file.save(&data.network())
}

/// Whether the file names this node, and still has the keys that it added as a founder: it has passed through other hands.
fn has_own_keys(data: &Folder, file: &NetworkFile) -> Result<bool> {
    let (keys, genesis) = (member_keys(&data.keys())?, &file.genesis);
    let is_listed = file.node(peer_name(data)?).is_some();
    let Ok(validator) = validator_key(data).map(|own| to_hex(&public_key(&own.key).0)) else { return Ok(is_listed) };
    let is_member = keys.iter().any(|key| genesis.members.iter().any(|member| member.key == to_hex(&key.public().0)));
    Ok(is_listed && (keys.is_empty() || is_member && genesis.validators.iter().any(|first| first.key == validator)))
}
