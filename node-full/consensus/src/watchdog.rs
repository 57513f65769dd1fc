//! Finds connections that are open but carry no votes, and repairs each separately.
//!
//! Gossipsub sends its subscriptions only on the first connection to a peer (rust-libp2p#5097). If one side has closed
//! a connection, and the other accepts a new one before it notices, the first side never learns what to send. Closing
//! all connections between the two makes both subscribe again.

use crate::{config::NodeName, connections::PeerConnection, link::ConsensusLink, traffic::PeerTraffic};
use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

/// A monitor of the connection to each peer.
#[derive(Debug, Default)]
pub struct ConnectionWatchdog {
    peers: BTreeMap<NodeName, PeerWatch>,
    last_tick: Option<Instant>,
    /// When this process was paused, if it woke up at the previous tick.
    paused_at: Option<Instant>,
}

impl ConnectionWatchdog {
    /// Checks and repairs the connections. Call it once a second, with the peers whose regular broadcasts have stopped.
    ///
    /// Returns the peers that have stayed connected since the previous call, which excludes those that turn this node
    /// away.
    pub async fn tick(&mut self, link: &ConsensusLink, silent: &[NodeName]) -> Vec<NodeName> {
        let pause = self.last_tick.replace(Instant::now()).filter(|last| last.elapsed() >= LONG_PAUSE);
        let paused_at = std::mem::replace(&mut self.paused_at, pause);
        let mut connected = Vec::new();
        for connection in link.connections().await {
            let (peer, watch) = (connection.name, self.peers.entry(connection.name).or_default());
            connected.extend(watch.previous(&connection).map(|_| peer));
            let is_stale = paused_at.is_some_and(|paused_at| connection.traffic.since < paused_at);
            match watch
                .check(&connection, silent.contains(&peer))
                .or(is_stale.then_some(Repair::Reconnect(Fault::Stale)))
            {
                Some(Repair::Reconnect(fault)) => {
                    tracing::warn!(%peer, ?fault, "a connection carries no votes: reconnecting to this peer");
                    link.disconnect(peer).await;
                }
                Some(Repair::RestartEngine) => {
                    tracing::warn!(%peer, "a dead connection does not close: reconnecting to all peers");
                    link.restart();
                }
                None => {}
            }
        }
        connected
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    /// This node lacks the peer's subscriptions.
    Unsubscribed,
    /// The peer's messages arrive only through other nodes.
    Relayed,
    /// Nothing arrives from the peer.
    Silent,
    /// The peer disconnected while this process was paused, and this node has not seen it leave.
    Stale,
}

#[derive(Debug, PartialEq, Eq)]
enum Repair {
    Reconnect(Fault),
    /// The last resort: a connection cannot close while its send buffer is full.
    RestartEngine,
}

#[derive(Debug, Default)]
struct PeerWatch {
    traffic: Option<PeerTraffic>,
    faulty_ticks: u32,
    healthy_ticks: u32,
    /// Repairs since the peer was last healthy for [`STABLE_TICKS`].
    repairs: u32,
    is_closing: bool,
}

impl PeerWatch {
    /// Returns the traffic at the previous tick, unless the peer has reconnected since.
    fn previous(&self, connection: &PeerConnection) -> Option<PeerTraffic> {
        self.traffic.filter(|traffic| traffic.since == connection.traffic.since)
    }

    fn check(&mut self, connection: &PeerConnection, is_silent: bool) -> Option<Repair> {
        let (before, now) = (self.previous(connection), connection.traffic);
        if before.is_none() {
            *self = Self { repairs: self.repairs, ..Self::default() };
        }
        self.traffic = Some(now);
        let before = before.unwrap_or(now);
        if connection.is_unsubscribed {
            self.count_fault(Fault::Unsubscribed)
        } else if now.direct > before.direct {
            self.count_healthy();
            None
        } else if now.relayed > before.relayed {
            self.count_fault(Fault::Relayed)
        } else if is_silent {
            self.count_fault(Fault::Silent)
        } else {
            None
        }
    }

    fn count_healthy(&mut self) {
        (self.faulty_ticks, self.healthy_ticks, self.is_closing) = (0, self.healthy_ticks.saturating_add(1), false);
        if self.healthy_ticks >= STABLE_TICKS {
            self.repairs = 0;
        }
    }

    fn count_fault(&mut self, fault: Fault) -> Option<Repair> {
        (self.faulty_ticks, self.healthy_ticks) = (self.faulty_ticks + 1, 0);
        let ticks = match fault {
            _ if self.is_closing => CLOSE_TICKS,
            Fault::Unsubscribed => UNSUBSCRIBED_TICKS,
            Fault::Relayed | Fault::Silent | Fault::Stale => QUIET_TICKS,
        };
        // Back off if repairs do not help, as when the route through another node is simply faster.
        if self.faulty_ticks < ticks << self.repairs.saturating_sub(PROMPT_RETRIES).min(MAX_DOUBLINGS) {
            return None;
        }
        (self.faulty_ticks, self.repairs) = (0, self.repairs.saturating_add(1));
        Some(if std::mem::replace(&mut self.is_closing, true) {
            Repair::RestartEngine
        } else {
            Repair::Reconnect(fault)
        })
    }
}

/// Peers disconnect a node that has been silent for this long.
const LONG_PAUSE: Duration = Duration::from_secs(10);

/// The engine refreshes its state once a second, so a new connection can look unsubscribed twice.
const UNSUBSCRIBED_TICKS: u32 = 3;
const QUIET_TICKS: u32 = 4;
const CLOSE_TICKS: u32 = 8;
const STABLE_TICKS: u32 = 3;
const PROMPT_RETRIES: u32 = 2;
const MAX_DOUBLINGS: u32 = 6;

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the repairs of 40 ticks. `step` changes the connection at each tick, and returns whether it is silent.
    fn repairs(closes: bool, step: impl Fn(&mut PeerConnection) -> bool) -> Vec<(u32, Repair)> {
        let (mut watch, traffic) = (PeerWatch::default(), PeerTraffic::default());
        let mut connection = PeerConnection { name: NodeName([1; 32]), is_unsubscribed: false, traffic };
        let tick = |tick| {
            let is_silent = step(&mut connection);
            let repair = watch.check(&connection, is_silent)?;
            connection.traffic.since += Duration::from_secs(closes.into());
            Some((tick, repair))
        };
        (1..=40).filter_map(tick).collect()
    }

    #[test]
    fn an_unsubscribed_peer_is_reconnected_with_backoff_although_it_sends() {
        let found = repairs(true, |connection| {
            connection.is_unsubscribed = true;
            connection.traffic.direct += 1;
            false
        });
        assert_eq!(found, [3, 6, 9, 15, 27].map(|tick| (tick, Repair::Reconnect(Fault::Unsubscribed))));
    }

    #[test]
    fn a_peer_heard_only_through_others_is_reconnected() {
        let found = repairs(true, |connection| {
            connection.traffic.relayed += 1;
            false
        });
        assert_eq!(found[0], (5, Repair::Reconnect(Fault::Relayed)));
    }

    #[test]
    fn the_engine_restarts_only_if_a_connection_does_not_close() {
        assert!(repairs(true, |_| true).iter().all(|(_, repair)| *repair != Repair::RestartEngine));
        assert_eq!(repairs(false, |_| true)[..2], [(4, Repair::Reconnect(Fault::Silent)), (12, Repair::RestartEngine)]);
    }

    #[test]
    fn working_connections_are_left_alone() {
        assert_eq!(repairs(true, |_| false), [], "older programs send no reports");
        let unread = repairs(true, |connection| {
            connection.traffic.direct += 1;
            true
        });
        assert_eq!(unread, [], "a busy application has not read the reports yet");
    }
}
