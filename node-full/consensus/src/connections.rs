//! Inspects and changes the engine's connections while it runs.

use crate::{
    config::{NodeName, PeerAddress, peer_id},
    link::ConsensusLink,
    traffic::PeerTraffic,
};
use arc_malachitebft_app::{config::GossipSubConfig, engine::network::NetworkStateDump, net::Multiaddr};
use arc_malachitebft_app_channel::NetworkRequest;

/// The state of the connection to one peer.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct PeerConnection {
    /// The peer.
    pub name: NodeName,
    /// Whether this node lacks a subscription of the peer, and so sends it no votes or no blocks. With more than four
    /// peers, the engine's state does not always show this.
    pub is_unsubscribed: bool,
    /// The traffic received from the peer.
    pub traffic: PeerTraffic,
}

impl ConsensusLink {
    /// Returns the connections to admitted peers. The list is empty once consensus has ended.
    pub async fn connections(&self) -> Vec<PeerConnection> {
        let Some(state) = self.network_state().await else { return Vec::new() };
        let traffic = self.0.borrow().traffic.clone();
        // The engine shows only each topic's mesh. A mesh below its minimum size contains every subscriber.
        let mesh_size = |topic: &String| state.peers.values().filter(|peer| peer.topics.contains(topic)).count();
        let topics = state.local_node.subscribed_topics.iter();
        let complete: Vec<_> =
            topics.filter(|topic| mesh_size(topic) < GossipSubConfig::default().mesh_n_low()).collect();
        // A peer that is being turned away has no direction.
        let admitted = state.peers.iter().filter(|(_, peer)| peer.connection_direction.is_some());
        admitted
            .filter_map(|(id, peer)| {
                let name = NodeName::of_peer_id(&id.to_bytes())?;
                let is_unsubscribed = complete.iter().any(|topic| !peer.topics.contains(*topic));
                Some(PeerConnection { name, is_unsubscribed, traffic: traffic.of(name) })
            })
            .collect()
    }

    /// Replaces the configured peers: dials new ones, and disconnects and refuses removed ones. A restarting engine can
    /// miss the change, so call this periodically.
    pub async fn set_peers(&self, peers: Vec<PeerAddress>) {
        let wanted: Vec<Multiaddr> = peers.iter().map(|peer| peer.address.clone()).collect();
        self.0.borrow().peers.send_replace(peers);
        let Some(current) = self.network_state().await.map(|state| state.persistent_peer_addrs) else { return };
        let requests = self.0.borrow().requests.clone();
        for address in current.iter().filter(|address| !wanted.contains(address)) {
            let _ = NetworkRequest::remove_persistent_peer(&requests, address.clone()).await;
        }
        for address in wanted.into_iter().filter(|address| !current.contains(address)) {
            let _ = NetworkRequest::add_persistent_peer(&requests, address).await;
        }
    }

    /// Closes all connections to one peer. Both sides then dial again.
    pub(crate) async fn disconnect(&self, name: NodeName) {
        let Some(address) = peer_id(name).ok().and_then(|id| Multiaddr::empty().with_p2p(id).ok()) else { return };
        let requests = self.0.borrow().requests.clone();
        // The engine disconnects a peer only when one of its entries is removed. Add and remove a second entry without
        // a host, so that the peer stays admitted throughout.
        let _ = NetworkRequest::add_persistent_peer(&requests, address.clone()).await;
        let _ = NetworkRequest::remove_persistent_peer(&requests, address).await;
    }

    async fn network_state(&self) -> Option<NetworkStateDump> {
        let requests = Some(self.0.borrow().requests.clone()).filter(|requests| !requests.is_closed())?;
        NetworkRequest::dump_state(&requests).await.ok()?
    }
}
