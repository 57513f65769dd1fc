//! Shutdown of the engine's actors.

use crate::{engine::context::LedgerContext, error::Error};
use arc_malachitebft_app::engine::network::{NetworkMsg, NetworkRef};
use arc_malachitebft_app_channel::EngineHandle;
use std::time::Duration;

/// The actors of one engine. They are killed on drop.
pub(crate) struct EngineActors {
    supervisor: EngineHandle,
    pub(crate) network: NetworkRef<LedgerContext>,
}

impl EngineActors {
    pub(crate) fn new(supervisor: EngineHandle) -> Result<Self, Error> {
        let mut children = supervisor.actor.get_children().into_iter();
        let Some(network) =
            children.find(|child| child.is_message_type_of::<NetworkMsg<LedgerContext>>() == Some(true))
        else {
            supervisor.actor.kill();
            return Err(Error::Engine("its network has ended".to_owned()));
        };
        Ok(Self { supervisor, network: network.into() })
    }

    /// Kills all actors except the network actor, which gets `timeout` to shut down cleanly. A killed network actor
    /// would keep its port and connections open until the next activity from a peer.
    pub(crate) async fn shut_down(&self, timeout: Duration) {
        self.network.unlink(self.supervisor.actor.get_cell());
        let _ = self.supervisor.actor.kill_and_wait(None).await;
        let _ = self.network.stop_and_wait(None, Some(timeout)).await;
    }

    /// Returns true if the supervisor exits within `timeout`.
    pub(crate) async fn wait_for_exit(&mut self, timeout: Duration) -> bool {
        tokio::time::timeout(timeout, &mut self.supervisor.handle).await.is_ok()
    }
}

impl Drop for EngineActors {
    fn drop(&mut self) {
        self.supervisor.actor.kill();
        self.network.kill();
    }
}
