//! The chain of a test network: a demonstration chain with one member for each node. Each member has every role.

use super::process::TestnetProcess;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    folder,
};
use medproof_core::identity::MemberId;
use medproof_ledger::{
    genesis_file::{GenesisFile, GenesisValidatorEntry, MemberEntry},
    node::founding_keys,
};
use medproof_server::members::types::Role;
use std::path::Path;

/// Creates the genesis file and any missing data folders. Each node's ledger is initialised by the binary that will run
/// that node, because an older binary might be unable to open a ledger created by the current one.
pub(super) fn create_folders(dir: &Path, nodes: &[TestnetProcess], validators: usize, has_first_rules: bool) -> Result {
    let path = dir.join("genesis.toml");
    if !path.exists() {
        let mut table = toml::Table::try_from(genesis(nodes, validators)?)
            .map_err(|cause| NodeError::invalid_file(&path, cause))?;
        if has_first_rules {
            table.remove("rules_version");
        }
        folder::write_public(&path, table.to_string().as_bytes())?;
    }
    let file = GenesisFile::load(&path)?;
    if !file.demo || (file.validators.len(), file.members.len()) != (validators, nodes.len()) {
        return Err(NodeError::new(Code::CliTestnetOther).with("path", dir.display()));
    }
    for node in nodes.iter().filter(|node| !node.folder.genesis().exists()) {
        let output = node.command().args(["init", "--genesis"]).arg(&path).output();
        let output = output.map_err(|cause| NodeError::file(&node.program, &cause))?;
        if !output.status.success() {
            return Err(NodeError::new(Code::NodeGenesis).with("cause", String::from_utf8_lossy(&output.stderr).trim()));
        }
    }
    Ok(())
}

fn genesis(nodes: &[TestnetProcess], validators: usize) -> Result<GenesisFile> {
    let mut file = GenesisFile { demo: true, ..GenesisFile::new("Testnet", jiff::Timestamp::now()) };
    for (node, number) in nodes.iter().zip(1..) {
        let (member, key) = founding_keys(&node.folder, MemberId(number))?;
        let entry = MemberEntry::new(&member, &Role::ALL, &format!("Member {number}"));
        file.members.push(MemberEntry { name_zh: format!("成员{number}"), ..entry });
        file.validators.push(GenesisValidatorEntry { key, power: 1 });
    }
    file.validators.truncate(validators);
    Ok(file)
}
