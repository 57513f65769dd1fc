//! Deprecated names from earlier releases. New code must not use them.

pub use crate::BlockOrigin as Origin;
pub use crate::ConsensusHandle as Handle;
pub use crate::ConsensusLink as Link;
pub use crate::PeerAddress as Peer;
pub use crate::SigningRequest as Ballot;
pub use crate::VotingRole as Role;
pub use crate::{
    BlockValidity as Judgement, ChainStatus as Standing, ConsensusLink as Spread, DecidedBlock as Decided,
    NextHeightInfo as Next, StoredProposal as Kept, TimeoutConfig as Patience, predict_role as outlook,
};

impl crate::PeerAddress {
    /// Returns the peer's `host:port`.
    #[deprecated(note = "renamed to `host_port`")]
    pub fn place(&self) -> &str {
        self.host_port()
    }
}

impl crate::ConsensusLink {
    /// Sends `message` to all connected nodes.
    #[deprecated(note = "renamed to `broadcast`")]
    pub async fn spread(&self, message: bytes::Bytes) -> bool {
        self.broadcast(message).await
    }
}

impl crate::ConsensusHandle {
    /// Returns the link to the other nodes.
    #[deprecated(note = "renamed to `link`")]
    pub fn spread(&self) -> crate::ConsensusLink {
        self.link()
    }
}
