//! `medproof peer`: adds and removes the nodes that this node connects to, also while it runs.

use super::{
    CommandContext,
    confirm::ConfirmationArgs,
    labels::DisplayNameResolver,
    node_client::{NodeClient, typed},
    output::{CommandOutput, OutputMessage, Result},
    run_file::RunningNodeInfo,
    table::table,
};
use clap::{Args, Subcommand};
use medproof_basics::{
    code::Code,
    config::Config,
    error::{self, NodeError},
    folder::DataFolder,
    keyring::to_hex,
};
use medproof_consensus::PeerAddress;
use medproof_ledger::{
    chain,
    genesis_file::GenesisFile,
    network_file::{NetworkConfigFile, NodeEntry},
    node::{peer_name, peers, store_key},
    peer_list::{PeerChanges, known_owners},
    report::NodeOwner,
};
use medproof_server::public::types::chain::ValidatorSetResponse;
use medproof_store::{Store, StoreOptions};
use serde_json::json;
use std::{
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr},
    path::PathBuf,
};

/// Add and remove the nodes that this node connects to, without a restart.
#[derive(Debug, Subcommand)]
pub(crate) enum PeerCommand {
    /// List the nodes that this node connects to.
    List,
    /// Let a node connect, or change its address.
    Add {
        /// The node's name and address, as `medproof join` prints them there.
        #[arg(value_name = "NAME@HOST:PORT")]
        peer: String,
    },
    /// Disconnect a node and refuse it from now on.
    Remove(RemoveArgs),
    /// Write a network file with the current nodes, for a node that wants to join.
    Export(ExportArgs),
}

#[derive(Debug, Args)]
pub(crate) struct RemoveArgs {
    /// The node's address, or at least the first 8 digits of its name.
    peer: String,
    /// Remove the node even if it is still a validator.
    #[arg(long)]
    force: bool,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

#[derive(Debug, Args)]
pub(crate) struct ExportArgs {
    /// The network file that the members share.
    file: PathBuf,
    /// The address at which other nodes reach this one.
    #[arg(long, value_name = "HOST:PORT")]
    address: String,
}

impl PeerCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let data = &context.folder;
        if !data.genesis().exists() {
            return Err(NodeError::new(Code::CliNoNode).with("path", data.path().display()).into());
        }
        let peers = peers(data, &Config::load(data)?)?;
        match self {
            Self::List => Ok(list(context, &peers)),
            Self::Add { peer } => add(data, &peer),
            Self::Remove(remove) => remove.perform(context, &peers),
            Self::Export(export) => export.perform(data),
        }
    }
}

fn list(context: &CommandContext, peers: &[PeerAddress]) -> CommandOutput {
    let labels = DisplayNameResolver::new(context);
    let entries: Vec<_> = peers.iter().map(|peer| entry(&context.folder, peer)).collect();
    let member = |entry: &NodeEntry| entry.member.map_or_else(|| "-".into(), |member| labels.member(member));
    let rows = entries.iter().map(|entry| [entry.peer.clone(), member(entry)]);
    CommandOutput::lines(table(&context.output, "columns.peers", rows), json!({ "peers": entries }))
}

pub(super) fn add(data: &DataFolder, text: &str) -> Result<CommandOutput> {
    let invalid = || NodeError::new(Code::CliPeerInvalid).with("address", text);
    let (peer, own) = (text.parse::<PeerAddress>().map_err(|_| invalid())?, peer_name(data)?);
    let name = peer.name().filter(|name| *name != own).ok_or_else(invalid)?;
    listen_for(peer.host_port())?;
    let mut changes = PeerChanges::load(data)?;
    changes.add(name, peer.host_port());
    changes.save(data)?;
    Ok(changed("cli.peer.added", &peer))
}

impl RemoveArgs {
    fn perform(self, context: &CommandContext, peers: &[PeerAddress]) -> Result<CommandOutput> {
        let found: Vec<_> = peers.iter().filter(|peer| self.matches(peer)).collect();
        let [peer] = found.as_slice() else {
            return Err(NodeError::new(Code::CliPeerUnknown).with("address", &self.peer).into());
        };
        if let Some(key) = entry(&context.folder, peer).validator
            && !self.force
            && validator_keys(context)?.contains(&key)
        {
            return Err(NodeError::new(Code::CliPeerValidator)
                .with("address", peer.host_port())
                .with("key", key)
                .into());
        }
        self.confirmation.require_for(&context.output, "ask.peer-remove", || peer.host_port().to_owned())?;
        let mut changes = PeerChanges::load(&context.folder)?;
        changes.remove(peer);
        changes.save(&context.folder)?;
        Ok(changed("cli.peer.removed", peer))
    }

    fn matches(&self, peer: &PeerAddress) -> bool {
        let has_prefix =
            |name: String| self.peer.len() >= MIN_NAME_DIGITS && name.starts_with(&self.peer.to_lowercase());
        self.peer == peer.host_port()
            || self.peer == peer.to_string()
            || peer.name().is_some_and(|name| has_prefix(name.to_string()))
    }
}

impl ExportArgs {
    fn perform(self, data: &DataFolder) -> Result<CommandOutput> {
        let file = network_file(data, &self.address)?;
        if self.file.exists() {
            return Err(NodeError::new(Code::CliExists).with("path", self.file.display()).into());
        }
        file.save(&self.file)?;
        let message = OutputMessage::new("cli.peer.exported").with("path", self.file.display());
        Ok(CommandOutput::message(message, json!({ "nodes": file.nodes })))
    }
}

/// Lists the chain's current nodes. `address` is this one's.
pub(super) fn network_file(data: &DataFolder, address: &str) -> Result<NetworkConfigFile> {
    listen_for(address)?;
    let peers = peers(data, &Config::load(data)?)?;
    let path = data.path().join("genesis.toml");
    let (genesis, name) = (GenesisFile::load(&path)?, peer_name(data)?);
    let NodeOwner { member, validator } = known_owners(data).remove(&name).unwrap_or_default();
    let own = NodeEntry { peer: format!("{name}@{address}"), member, validator };
    let mut nodes: Vec<_> = [own].into_iter().chain(peers.iter().map(|peer| entry(data, peer))).collect();
    // A network file has the validator keys of founders only.
    for node in &mut nodes {
        node.validator.take_if(|key| genesis.validators.iter().all(|founder| founder.key != *key));
    }
    let file = NetworkConfigFile { founders: genesis.validators.len().try_into().unwrap_or(u16::MAX), genesis, nodes };
    file.require_chain_of(data, &path)?;
    Ok(file)
}

fn entry(data: &DataFolder, peer: &PeerAddress) -> NodeEntry {
    let NodeOwner { member, validator } =
        peer.name().and_then(|name| known_owners(data).remove(&name)).unwrap_or_default();
    NodeEntry { peer: peer.to_string(), member, validator }
}

/// Returns the keys of the current validators, from the running node or else from its ledger.
fn validator_keys(context: &CommandContext) -> Result<Vec<String>> {
    let data = &context.folder;
    if RunningNodeInfo::find(data)?.is_some() {
        let set: ValidatorSetResponse = typed(&NodeClient::new(context)?.get("/v1/validators", &[])?)?;
        return Ok(set.validators.into_iter().map(|validator| validator.key).collect());
    }
    let store = Store::open(&data.store(), &store_key(data)?, &StoreOptions::default()).map_err(NodeError::from)?;
    Ok(chain::signing_set(&store.view())?.validators().iter().map(|validator| to_hex(&validator.key.0)).collect())
}

fn changed(code: &str, peer: &PeerAddress) -> CommandOutput {
    CommandOutput::message(
        OutputMessage::new(code).with("address", peer.host_port()),
        json!({ "peer": peer.to_string() }),
    )
}

const MIN_NAME_DIGITS: usize = 8;

/// Derives the listen address from the advertised `address`. Listens on all interfaces unless `address` is loopback,
/// because the node may be behind a router.
pub(super) fn listen_for(address: &str) -> error::Result<SocketAddr> {
    let wrong = || NodeError::new(Code::CliJoinAddress).with("address", address);
    let (host, port) = address.rsplit_once(':').filter(|_| address.parse::<PeerAddress>().is_ok()).ok_or_else(wrong)?;
    let is_name = !host.is_empty() && host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b".-_".contains(&byte));
    let ip: IpAddr = match address.parse::<SocketAddr>().map(|address| address.ip()) {
        Ok(ip) if ip.is_unspecified() => return Err(wrong()),
        Ok(ip) if ip.is_loopback() => ip,
        Ok(IpAddr::V6(_)) => Ipv6Addr::UNSPECIFIED.into(),
        _ if host == "localhost" => Ipv4Addr::LOCALHOST.into(),
        _ if is_name => Ipv4Addr::UNSPECIFIED.into(),
        _ => return Err(wrong()),
    };
    Ok(SocketAddr::new(ip, port.parse().ok().filter(|port| *port != 0).ok_or_else(wrong)?))
}

#[cfg(test)]
mod tests {
    #[test]
    fn derives_listen_address_from_advertised_address() {
        let listen = |address| super::listen_for(address).map(|listen| listen.to_string()).ok();
        for (address, expected) in [
            ("east.example:7411", "0.0.0.0:7411"),
            ("192.0.2.1:1", "0.0.0.0:1"),
            ("[2001:db8::1]:1", "[::]:1"),
            ("127.0.0.2:1", "127.0.0.2:1"),
            ("localhost:1", "127.0.0.1:1"),
        ] {
            assert_eq!(listen(address).as_deref(), Some(expected));
        }
        for wrong in [
            "east.example",
            "east.example：7411",
            "https://east.example:1",
            "0.0.0.0:1",
            "a:0",
            ":1",
            "a b:1",
            "2001:db8::1",
        ] {
            assert_eq!(listen(wrong), None, "{wrong}");
        }
    }
}
