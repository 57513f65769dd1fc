//! The network checks of `medproof doctor`: a matching genesis, and a connection to each peer.

use super::{CommandContext, output::CommandError, run_file::RunningNodeInfo, status};
use medproof_basics::{
    clock::{Clock, format_time},
    code::Code,
    config::Config,
    error::{NodeError, Result},
    folder::DataFolder,
    keyring::public_key,
};
use medproof_consensus::PeerAddress;
use medproof_ledger::{
    chain,
    genesis_file::{self, GenesisFile, first_anchor},
    health::{NetworkHealth, NodeCondition},
    network_file::NetworkConfigFile,
    node::{peer_name, peers, store_key, validator_key},
};
use medproof_store::{Store, StoreOptions};
use std::{
    io,
    net::{SocketAddr, TcpStream, ToSocketAddrs},
    time::Duration,
};

/// Runs the checks and returns each result with its name. Returns nothing if the folder or configuration is unreadable,
/// which other checks report.
pub(super) fn checks(context: &CommandContext, run: Option<&RunningNodeInfo>) -> Vec<(&'static str, Result)> {
    let data = &context.folder;
    let (Ok(config), Ok(_)) = (Config::load(data), genesis_file::stored(data)) else { return Vec::new() };
    let mut checks = vec![("genesis", genesis(data))];
    let network = match run.map(|_| status::network(context)) {
        // A running node that does not respond is unhealthy.
        Some(Err(CommandError::Local(error))) if error.code() == Code::CliUnreachable => {
            checks.push(("api", Err(error)));
            None
        }
        answer => answer.and_then(std::result::Result::ok),
    };
    match peers(data, &config) {
        Err(error) => checks.push(("peers", Err(error))),
        Ok(peers) if peers.is_empty() => checks.push(("peers", require_sole_validator(data, network.as_ref()))),
        Ok(peers) => {
            checks.push(("address", own_address(data, config.consensus.listen, &peers, run.is_some())));
            checks.extend(peers.iter().map(|peer| ("peer", check_peer(data, peer, network.as_ref()))));
        }
    }
    checks
}

/// Checks that the genesis time has passed and that the shared files describe this chain.
fn genesis(data: &DataFolder) -> Result {
    let (genesis, path) = (genesis_file::stored(data)?, data.path().join("genesis.toml"));
    if genesis.time > Clock::wall().now() {
        return Err(NodeError::new(Code::CliDoctorFuture).with("found", format_time(genesis.time)));
    }
    if path.exists() && GenesisFile::load(&path)?.genesis()?.chain_id() != genesis.chain_id() {
        return Err(NodeError::new(Code::CliJoinOtherChain).with("path", path.display()));
    }
    NetworkConfigFile::load_from_folder(data)?.map_or(Ok(()), |file| file.require_chain_of(data, &data.network()))
}

/// Checks that a node without peers is the chain's only validator.
fn require_sole_validator(data: &DataFolder, network: Option<&NetworkHealth>) -> Result {
    let in_ledger = || -> Result<bool> {
        let store = Store::open(&data.store(), &store_key(data)?, &StoreOptions::default())?;
        let own = public_key(&validator_key(data)?.key);
        Ok(chain::signing_set(&store.view())?.validators().iter().any(|validator| validator.key != own))
    };
    let has_others = network.map_or_else(|| in_ledger() == Ok(true), |network| network.nodes.len() > 1);
    if has_others { Err(NodeError::new(Code::CliDoctorNoPeers)) } else { Ok(()) }
}

/// Checks that other machines can reach the listen address, and that the advertised address accepts connections.
fn own_address(data: &DataFolder, listen: SocketAddr, peers: &[PeerAddress], is_running: bool) -> Result {
    if is_unreachable_for_peers(listen, peers) {
        return Err(NodeError::new(Code::CliDoctorLoopback).with("address", listen));
    }
    let (file, name) = (NetworkConfigFile::load_from_folder(data)?.filter(|_| is_running), peer_name(data)?);
    let Some(own) = file.as_ref().and_then(|file| file.node(name)) else { return Ok(()) };
    check_connection(&own.peer()?, Code::CliDoctorOwnAddress)
}

fn is_unreachable_for_peers(listen: SocketAddr, peers: &[PeerAddress]) -> bool {
    let is_here = |place: &str| {
        place.rsplit_once(':').is_some_and(|(host, _)| host == "localhost")
            || place.parse::<SocketAddr>().is_ok_and(|place| place.ip().is_loopback())
    };
    listen.ip().is_loopback() && !peers.iter().all(|peer| is_here(peer.host_port()))
}

fn check_peer(data: &DataFolder, peer: &PeerAddress, network: Option<&NetworkHealth>) -> Result {
    check_connection(peer, Code::CliDoctorUnreachable)?;
    let (Some(network), Some(name)) = (network, peer.name().map(|name| name.to_string())) else { return Ok(()) };
    if network.nodes.iter().any(|node| name.starts_with(&node.id) && node.condition == NodeCondition::Unreachable) {
        let fingerprint = first_anchor(&genesis_file::stored(data)?)?.fingerprint();
        let error = NodeError::new(Code::CliDoctorTurnedAway).with("address", peer.host_port());
        return Err(error.with("key", peer_name(data)?).with("fingerprint", fingerprint));
    }
    Ok(())
}

/// Checks that the peer's address accepts a TCP connection.
fn check_connection(peer: &PeerAddress, error_code: Code) -> Result {
    let connect = || {
        let mut last = io::Error::from(io::ErrorKind::AddrNotAvailable);
        for address in peer.host_port().to_socket_addrs()? {
            let Err(cause) = TcpStream::connect_timeout(&address, CONNECT_TIMEOUT) else { return Ok(()) };
            last = cause;
        }
        Err(last)
    };
    connect().map_err(|cause| NodeError::new(error_code).with("address", peer.host_port()).caused_by(cause))
}

const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    #[test]
    fn a_node_on_loopback_is_hidden_from_other_machines_only() {
        let is_hidden = |listen: &str, peer: &str| {
            super::is_unreachable_for_peers(listen.parse().unwrap(), &[peer.parse().unwrap()])
        };
        assert!(is_hidden("127.0.0.1:1", "east.example:1") && is_hidden("[::1]:1", "192.0.2.1:1"));
        assert!(!is_hidden("0.0.0.0:1", "east.example:1") && !is_hidden("127.0.0.1:1", "127.0.0.1:2"));
    }
}
