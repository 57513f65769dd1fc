//! Counts the messages that arrive over each peer's connection.
//!
//! The counter listens to the engine's network actor, so it keeps counting while the application executes a block.

use crate::{config::NodeName, engine::context::LedgerContext, error::Error};
use arc_malachitebft_app::{
    engine::network::{NetworkEvent, NetworkMsg, NetworkRef},
    types::PeerId,
};
use async_trait::async_trait;
use ractor::{Actor, ActorProcessingErr, ActorRef};
use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Instant,
};

/// The messages received since a peer connected. Only the first copy of each message counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PeerTraffic {
    /// When the peer connected.
    pub since: Instant,
    /// Votes that the peer delivered.
    pub votes: u64,
    /// Block parts and broadcasts that the peer delivered.
    pub direct: u64,
    /// Block parts and broadcasts that the peer published and another node delivered.
    pub relayed: u64,
}

impl Default for PeerTraffic {
    fn default() -> Self {
        Self { since: Instant::now(), votes: 0, direct: 0, relayed: 0 }
    }
}

/// The traffic of all connected peers of one engine.
#[derive(Clone, Debug, Default)]
pub(crate) struct TrafficCounter(Arc<Mutex<BTreeMap<NodeName, PeerTraffic>>>);

impl TrafficCounter {
    /// Starts counting. The counter's actor ends with `network`.
    pub(crate) async fn attach(network: &NetworkRef<LedgerContext>) -> Result<Self, Error> {
        let counter = Self::default();
        let spawned = Actor::spawn_linked(None, counter.clone(), (), network.get_cell()).await;
        let (actor, _) = spawned.map_err(|error| Error::Engine(error.to_string()))?;
        network.cast(NetworkMsg::Subscribe(Box::new(actor))).map_err(|error| Error::Engine(error.to_string()))?;
        Ok(counter)
    }

    /// Returns the traffic of a connected peer.
    pub(crate) fn of(&self, name: NodeName) -> PeerTraffic {
        // An overloaded engine drops events, so the peer may have no entry yet.
        *self.peers().entry(name).or_default()
    }

    fn record(&self, event: NetworkEvent<LedgerContext>) -> Option<()> {
        let (mut peers, name) = (self.peers(), |id: PeerId| NodeName::of_peer_id(&id.to_bytes()));
        match event {
            NetworkEvent::PeerConnected(peer) => _ = peers.insert(name(peer)?, PeerTraffic::default()),
            NetworkEvent::PeerDisconnected(peer) => _ = peers.remove(&name(peer)?),
            NetworkEvent::Vote(from, _) => peers.get_mut(&name(from)?)?.votes += 1,
            NetworkEvent::ProposalPart(from, publisher, _) => {
                peers.get_mut(&name(from)?)?.direct += 1;
                peers.get_mut(&name(publisher.filter(|publisher| *publisher != from)?)?)?.relayed += 1;
            }
            _ => {}
        }
        Some(())
    }

    fn peers(&self) -> MutexGuard<'_, BTreeMap<NodeName, PeerTraffic>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[async_trait]
impl Actor for TrafficCounter {
    type Msg = NetworkEvent<LedgerContext>;
    type State = ();
    type Arguments = ();

    async fn pre_start(&self, _: ActorRef<Self::Msg>, _: ()) -> Result<(), ActorProcessingErr> {
        Ok(())
    }

    async fn handle(&self, _: ActorRef<Self::Msg>, event: Self::Msg, _: &mut ()) -> Result<(), ActorProcessingErr> {
        self.record(event);
        Ok(())
    }
}
