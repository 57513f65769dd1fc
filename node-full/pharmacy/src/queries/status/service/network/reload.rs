//! Reloads the node's peers on SIGHUP, and when `medproof peer` has changed them.

use super::watch::load_owners;
use medproof_ledger::node::Node;
use std::{fs, io, sync::Arc, time::Duration};
use tokio::signal::unix::{SignalKind, signal};

/// Listens for SIGHUP at once, and returns the task that reloads the peers until the node stops.
pub fn reload_peers(node: Arc<Node>) -> io::Result<impl Future<Output = ()>> {
    let mut hangups = signal(SignalKind::hangup())?;
    Ok(async move {
        let mut loaded = None;
        loop {
            let is_requested = tokio::select! {
                Some(()) = hangups.recv() => true,
                () = tokio::time::sleep(POLL_INTERVAL) => false,
            };
            let changes = fs::read(node.folder().peer_changes()).ok();
            if !is_requested && changes == loaded {
                continue;
            }
            loaded = changes;
            match node.reload_peers() {
                Ok(()) => tracing::info!(count = node.peers().len(), "reloaded the peers"),
                Err(error) => tracing::error!(fault = %error, "cannot reload the peers; keeping the current ones"),
            }
            load_owners(&node);
        }
    })
}

const POLL_INTERVAL: Duration = Duration::from_secs(1);
