//! The node's way to running consensus. It stays valid when the engine starts again.

use crate::{
    config::NodeName,
    engine::context::{Ledger, Part},
    gossip::MAX_MESSAGE_BYTES,
    role::Role,
    streams::new_name,
};
use arc_malachitebft_app::streaming::{StreamContent, StreamMessage};
use arc_malachitebft_app_channel::{NetworkMsg, NetworkRequest};
use bytes::Bytes;
use std::sync::Arc;
use tokio::sync::{Notify, mpsc, watch};

/// Spreads messages to the other nodes, and says who is connected and whether this node votes.
#[derive(Clone, Debug)]
pub struct Link(pub(crate) watch::Receiver<Running>);

/// The engine that runs now.
#[derive(Debug)]
pub(crate) struct Running {
    pub(crate) role: Role,
    pub(crate) network: mpsc::Sender<NetworkMsg<Ledger>>,
    pub(crate) requests: mpsc::Sender<NetworkRequest>,
    pub(crate) restart: Arc<Notify>,
}

impl Link {
    /// Sends `message` to all nodes that are connected now, once; it may be lost. Longer than
    /// [`MAX_MESSAGE_BYTES`] it is not sent, and the answer is false, as it is after the end.
    pub async fn spread(&self, message: Bytes) -> bool {
        if message.len() > MAX_MESSAGE_BYTES {
            return false;
        }
        let message = StreamMessage::new(new_name(), 0, StreamContent::Data(Part::Gossip(message)));
        let network = self.0.borrow().network.clone();
        network.send(NetworkMsg::PublishProposalPart(message)).await.is_ok()
    }

    /// The nodes that this one is connected with; none after the end.
    pub async fn peers(&self) -> Vec<NodeName> {
        let requests = self.0.borrow().requests.clone();
        if requests.is_closed() {
            return Vec::new();
        }
        let dump = NetworkRequest::dump_state(&requests).await.ok().flatten();
        dump.iter().flat_map(|dump| dump.peers.keys()).filter_map(|id| NodeName::of_peer_id(&id.to_bytes())).collect()
    }

    /// Starts the engine again, with new connections. It recovers its votes as after a crash.
    pub fn restart(&self) {
        self.0.borrow().restart.notify_one();
    }

    /// Whether this node votes now, and if not, why.
    pub fn role(&self) -> Role {
        self.0.borrow().role
    }

    /// Whether consensus has ended.
    pub fn has_ended(&self) -> bool {
        self.0.has_changed().is_err()
    }
}
