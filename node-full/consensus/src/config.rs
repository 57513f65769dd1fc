//! Consensus configuration.

use crate::{candidates::HEIGHTS_AHEAD, error::Error, gossip::MAX_MESSAGE_BYTES};
use arc_malachitebft_app::{
    config::{ConsensusConfig, NodeConfig, P2pConfig, ProtocolNames, ValueSyncConfig},
    net::{Multiaddr, PeerId},
    types::core::LinearTimeouts,
};
use ed25519_dalek::SigningKey;
use medproof_core::hash::Digest;
use std::{fmt, net::SocketAddr, path::PathBuf, str::FromStr, time::Duration};

/// The consensus configuration. [`Config::alone`] is enough for a chain with one validator.
#[derive(Clone)]
pub struct Config {
    /// The validator key, or `None` on a follower. If the key is not in the validator set, the node starts voting as
    /// soon as it is added.
    pub validator: Option<ValidatorKey>,
    /// The key that identifies the node to its peers: 32 random bytes. Must differ from the validator key.
    pub node_key: [u8; 32],
    /// The address to listen on for other nodes. Port 0 selects any free port.
    pub listen: SocketAddr,
    /// The nodes to stay connected with.
    pub peers: Vec<PeerAddress>,
    /// Whether to accept connections from nodes that are not in [`Self::peers`], such as followers with unknown
    /// addresses.
    pub open: bool,
    /// The folder for the signing state and write-ahead log. It must be excluded from backups.
    pub folder: PathBuf,
    /// The consensus timeouts.
    pub patience: TimeoutConfig,
    /// Maximum size of a block body accepted from peers, in bytes.
    pub max_body_bytes: usize,
}

/// A validator's signing key and the path of its marker file. The marker file records that the key has been used.
#[derive(Clone)]
pub struct ValidatorKey {
    /// The key.
    pub key: SigningKey,
    /// Path of a marker file that is written before the first vote. The file is always copied together with the key,
    /// including into backups.
    ///
    /// If the marker exists without a signing state, the node does not vote with the key. Either the key was used
    /// elsewhere, or its signing state was lost.
    pub used_marker: PathBuf,
}

/// A peer's address: `name@host:port`, where `name` is its [`NodeName`]. With only `host:port`, the peer's identity is
/// not verified.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PeerAddress {
    name: Option<NodeName>,
    host_port: String,
    pub(crate) address: Multiaddr,
}

/// The identity of a node on the network: its public node key, written as 64 hex digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct NodeName(pub [u8; 32]);

/// Timeouts after which a validator votes nil, and their increase per round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimeoutConfig {
    /// Timeout for the proposer's block.
    pub propose: Duration,
    /// Timeout for prevotes or precommits to agree, once a quorum of them has arrived.
    pub vote: Duration,
    /// The amount by which each timeout grows per round.
    pub step: Duration,
    /// Interval at which a node reports its height to its peers.
    pub status: Duration,
}

impl Default for TimeoutConfig {
    fn default() -> Self {
        Self {
            propose: Duration::from_secs(3),
            vote: Duration::from_secs(1),
            step: Duration::from_millis(500),
            status: Duration::from_secs(1),
        }
    }
}

impl Config {
    /// Builds the configuration for a single validator, with no peers and any free loopback port.
    pub fn alone(validator: ValidatorKey, node_key: [u8; 32], folder: PathBuf) -> Self {
        Self {
            validator: Some(validator),
            node_key,
            listen: SocketAddr::from(([127, 0, 0, 1], 0)),
            peers: Vec::new(),
            open: false,
            folder,
            patience: TimeoutConfig::default(),
            max_body_bytes: 8 * 1024 * 1024,
        }
    }

    /// Returns the name of this node.
    pub fn node_name(&self) -> NodeName {
        NodeName(SigningKey::from_bytes(&self.node_key).verifying_key().to_bytes())
    }

    /// Returns the engine's timeouts.
    pub(crate) fn timeouts(&self) -> LinearTimeouts {
        let TimeoutConfig { propose, vote, step, .. } = self.patience;
        LinearTimeouts {
            propose,
            prevote: vote,
            precommit: vote,
            propose_delta: step,
            prevote_delta: step,
            precommit_delta: step,
            // A validator that reconnects learns the current round only when its peers rebroadcast their votes, so
            // rebroadcast often.
            rebroadcast: 2 * vote,
            ..LinearTimeouts::default()
        }
    }

    /// Builds the engine's configuration. Protocol names include the chain ID, so nodes of different chains cannot
    /// communicate.
    pub(crate) fn engine(&self, chain_id: &Digest) -> Result<EngineConfig, Error> {
        let size = |bytes: usize| format!("{bytes} B").parse().map_err(Error::Config);
        let response_bytes = 2 * self.max_body_bytes + SLACK_BYTES;
        let mut p2p = P2pConfig {
            listen_addr: multiaddr(&self.listen.ip().to_string(), self.listen.port(), None)?,
            persistent_peers: self.peers.iter().map(|peer| peer.address.clone()).collect(),
            persistent_peers_only: !self.open,
            rpc_max_size: size(response_bytes)?,
            pubsub_max_size: size(MAX_MESSAGE_BYTES + SLACK_BYTES)?,
            protocol_names: protocol_names(chain_id),
            ..P2pConfig::default()
        };
        p2p.discovery.max_connections_per_ip = MAX_CONNECTIONS_PER_IP;
        p2p.discovery.dial_max_retries = DIAL_RETRIES;
        // The engine would refuse an IP address for 30 seconds after each disconnect, unless a peer is listed with it.
        // That locks out peers that are listed by host name or have moved.
        p2p.discovery.ip_throttle_duration = Duration::ZERO;
        let sync = ValueSyncConfig {
            status_update_interval: self.patience.status,
            max_response_size: size(response_bytes)?,
            batch_size: SYNC_BATCH,
            ..ValueSyncConfig::default()
        };
        Ok(EngineConfig {
            consensus: ConsensusConfig { p2p, queue_capacity: HEIGHTS_AHEAD, ..ConsensusConfig::default() },
            sync,
        })
    }
}

impl fmt::Debug for Config {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Config")
            .field("validator", &self.validator.is_some())
            .field("name", &self.node_name().to_string())
            .field("listen", &self.listen)
            .field("peers", &self.peers)
            .field("open", &self.open)
            .field("folder", &self.folder)
            .finish_non_exhaustive()
    }
}

impl PeerAddress {
    /// Returns the node name that the peer must authenticate as, if any.
    pub const fn name(&self) -> Option<NodeName> {
        self.name
    }

    /// Returns the peer's `host:port`.
    pub fn host_port(&self) -> &str {
        &self.host_port
    }
}

impl fmt::Display for PeerAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.name.map_or(Ok(()), |name| write!(f, "{name}@"))?;
        f.write_str(&self.host_port)
    }
}

impl NodeName {
    /// Extracts the name from the bytes of an engine peer ID.
    pub(crate) fn of_peer_id(bytes: &[u8]) -> Option<Self> {
        bytes.strip_prefix(PEER_ID_PREFIX)?.try_into().ok().map(Self)
    }
}

impl fmt::Display for NodeName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&hex::encode(self.0))
    }
}

impl FromStr for NodeName {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let wrong = || Error::Config(format!("`{text}` is no node name: 64 hex digits"));
        hex::FromHex::from_hex(text).map(Self).map_err(|_| wrong())
    }
}

impl FromStr for PeerAddress {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let (name, place) = match text.split_once('@') {
            Some((name, place)) => (Some(name.parse::<NodeName>()?), place),
            None => (None, text),
        };
        let wrong = || Error::Config(format!("`{text}` is no peer: name@host:port"));
        let (host, port) = place.rsplit_once(':').ok_or_else(wrong)?;
        let port = port.parse().map_err(|_| wrong())?;
        Ok(Self { name, host_port: place.to_owned(), address: multiaddr(host.trim_matches(['[', ']']), port, name)? })
    }
}

fn protocol_names(chain_id: &Digest) -> ProtocolNames {
    let chain = hex::encode(&chain_id.0[..8]);
    let name = |protocol: &str| format!("/medproof/{chain}/{protocol}");
    ProtocolNames {
        consensus: name("consensus"),
        discovery_kad: name("kad"),
        discovery_regres: name("discovery"),
        sync: name("sync"),
        validator_proof: name("validator-proof"),
    }
}

fn multiaddr(host: &str, port: u16, name: Option<NodeName>) -> Result<Multiaddr, Error> {
    let kind = match host.parse() {
        Ok(std::net::IpAddr::V4(_)) => "ip4",
        Ok(std::net::IpAddr::V6(_)) => "ip6",
        Err(_) => "dns",
    };
    let suffix = match name {
        Some(name) => format!("/p2p/{}", peer_id(name)?),
        None => String::new(),
    };
    let text = format!("/{kind}/{host}/tcp/{port}{suffix}");
    text.parse().map_err(|error| Error::Config(format!("`{text}`: {error}")))
}

/// Builds a node's engine peer ID: an identity hash of its protobuf-encoded key.
pub(crate) fn peer_id(name: NodeName) -> Result<PeerId, Error> {
    let bytes = [PEER_ID_PREFIX, &name.0].concat();
    PeerId::from_bytes(&bytes).map_err(|error| Error::Config(error.to_string()))
}

/// The configuration in the form that the engine requires.
#[derive(Clone, Debug)]
pub(crate) struct EngineConfig {
    consensus: ConsensusConfig,
    sync: ValueSyncConfig,
}

impl NodeConfig for EngineConfig {
    fn moniker(&self) -> &str {
        "medproof"
    }

    fn consensus(&self) -> &ConsensusConfig {
        &self.consensus
    }

    fn consensus_mut(&mut self) -> &mut ConsensusConfig {
        &mut self.consensus
    }

    fn value_sync(&self) -> &ValueSyncConfig {
        &self.sync
    }

    fn value_sync_mut(&mut self) -> &mut ValueSyncConfig {
        &mut self.sync
    }
}

const PEER_ID_PREFIX: &[u8] = &[0x00, 0x24, 0x08, 0x01, 0x12, 0x20];

/// The engine redials a peer after 1, 2, 3, 5 and 8 seconds, and starts over when it runs out of retries. Allowing only
/// three retries means that it reconnects within 3 seconds of the network recovering.
const DIAL_RETRIES: usize = 3;

/// Extra message size allowed for headers, certificates and framing.
const SLACK_BYTES: usize = 4 * 1024 * 1024;

/// Maximum number of connections from one IP address. It is high because the nodes of several organisations can share
/// an address.
const MAX_CONNECTIONS_PER_IP: usize = 64;

/// Number of blocks that a lagging node requests at once.
const SYNC_BATCH: usize = 16;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_peer_addresses() {
        let name = "ab".repeat(32);
        for (text, place) in [
            ("10.0.0.1:7411", "/ip4/10.0.0.1/tcp/7411"),
            ("[::1]:7411", "/ip6/::1/tcp/7411"),
            ("node.example:7411", "/dns/node.example/tcp/7411"),
        ] {
            assert_eq!(text.parse::<PeerAddress>().unwrap().address.to_string(), place);
            let named = format!("{name}@{text}").parse::<PeerAddress>().unwrap().address.to_string();
            assert!(named.starts_with(place) && named.contains("/p2p/12D3KooW"), "{named}");
        }
        for wrong in ["", "host", "host:port", "host:70000", "xy@host:1", &format!("{name}0@host:1"), "@host:1"] {
            assert!(wrong.parse::<PeerAddress>().is_err(), "{wrong}");
        }
    }

    #[test]
    fn a_name_is_the_public_half_of_the_node_key() {
        let keys = arc_malachitebft_app::types::Keypair::ed25519_from_bytes([7; 32]).unwrap();
        let key = ValidatorKey { key: SigningKey::from_bytes(&[1; 32]), used_marker: PathBuf::new() };
        let config = Config::alone(key, [7; 32], PathBuf::new());
        assert_eq!(peer_id(config.node_name()).unwrap(), keys.public().to_peer_id());
        assert_eq!(config.node_name().to_string().parse::<NodeName>().unwrap(), config.node_name());
        assert!(!format!("{config:?}").contains("0101"), "no key is printed");
    }
}
