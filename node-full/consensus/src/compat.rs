//! Deprecated names from earlier releases. New code must not use them.

pub use crate::{
    BlockValidity as Judgement, ChainStatus as Standing, DecidedBlock as Decided, Link as Spread, NextHeight as Next,
    StoredProposal as Kept, TimeoutConfig as Patience, predict_role as outlook,
};

impl crate::Peer {
    /// Returns the peer's `host:port`.
    #[deprecated(note = "renamed to `host_port`")]
    pub fn place(&self) -> &str {
        self.host_port()
    }
}

impl crate::Link {
    /// Sends `message` to all connected nodes.
    #[deprecated(note = "renamed to `broadcast`")]
    pub async fn spread(&self, message: bytes::Bytes) -> bool {
        self.broadcast(message).await
    }
}

impl crate::Handle {
    /// Returns the link to the other nodes.
    #[deprecated(note = "renamed to `link`")]
    pub fn spread(&self) -> crate::Link {
        self.link()
    }
}
