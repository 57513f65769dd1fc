//! The node's handle to running consensus. It stays valid across engine restarts.

use crate::{
    config::{NodeName, PeerAddress},
    engine::context::{LedgerContext, StreamPart},
    gossip::MAX_MESSAGE_BYTES,
    role::VotingRole,
    streams::new_stream_id,
    traffic::TrafficCounter,
};
use arc_malachitebft_app::streaming::{StreamContent, StreamMessage};
use arc_malachitebft_app_channel::{NetworkMsg, NetworkRequest};
use bytes::Bytes;
use std::sync::Arc;
use tokio::sync::{Notify, mpsc, watch};

/// A handle for broadcasting messages and querying the connected peers and this node's role.
#[derive(Clone, Debug)]
pub struct ConsensusLink(pub(crate) watch::Receiver<RunningEngine>);

/// The channels and role of the current engine instance.
#[derive(Debug)]
pub(crate) struct RunningEngine {
    pub(crate) role: VotingRole,
    pub(crate) network: mpsc::Sender<NetworkMsg<LedgerContext>>,
    pub(crate) requests: mpsc::Sender<NetworkRequest>,
    pub(crate) restart: Arc<Notify>,
    pub(crate) traffic: TrafficCounter,
    /// The peers with which the next engine starts.
    pub(crate) peers: watch::Sender<Vec<PeerAddress>>,
}

impl ConsensusLink {
    /// Sends `message` once to all currently connected nodes, without guaranteeing delivery. Returns false if it
    /// exceeds [`MAX_MESSAGE_BYTES`] or consensus has ended.
    pub async fn broadcast(&self, message: Bytes) -> bool {
        if message.len() > MAX_MESSAGE_BYTES {
            return false;
        }
        let message = StreamMessage::new(new_stream_id(), 0, StreamContent::Data(StreamPart::Gossip(message)));
        let network = self.0.borrow().network.clone();
        network.send(NetworkMsg::PublishProposalPart(message)).await.is_ok()
    }

    /// Returns the connected nodes. The list is empty once consensus has ended.
    pub async fn peers(&self) -> Vec<NodeName> {
        self.connections().await.iter().map(|connection| connection.name).collect()
    }

    /// Restarts the engine with new connections. It recovers its votes as it would after a crash.
    pub fn restart(&self) {
        self.0.borrow().restart.notify_one();
    }

    /// Returns this node's current role.
    pub fn role(&self) -> VotingRole {
        self.0.borrow().role
    }

    /// Returns true if consensus has ended.
    pub fn has_ended(&self) -> bool {
        self.0.has_changed().is_err()
    }
}
