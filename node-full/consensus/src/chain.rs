//! The interface that consensus needs from the chain: proposing, validating and storing blocks.

use crate::config::NodeName;
use async_trait::async_trait;
use bytes::Bytes;
use medproof_core::{
    certificate::Certificate,
    hash::Digest,
    header::{Header, Height},
    keys::PublicKey,
    validators::ValidatorSet,
};

/// An internal chain failure, such as a store or disk error. It stops consensus, because a node that cannot persist
/// what it has seen must not vote.
pub type ChainError = Box<dyn std::error::Error + Send + Sync>;

/// The index of a voting round within a height, starting at 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Round(pub u32);

/// A block, made of a header and the body that the header commits to. Consensus reads only the header.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Block {
    /// The header; its hash is what validators vote on.
    pub header: Header,
    /// The body, opaque to consensus.
    pub body: Bytes,
}

/// The next height to decide and its validator set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NextHeightInfo {
    /// The height of the newest block plus one.
    pub height: Height,
    /// The validator set that is active at that height.
    pub set: ValidatorSet,
}

/// A block that was stored before its height was decided.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredProposal {
    /// The round in which it was proposed.
    pub round: Round,
    /// The block.
    pub block: Block,
}

/// A decided block with its certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DecidedBlock {
    /// The block.
    pub block: Block,
    /// The certificate over its header.
    pub certificate: Certificate,
    /// The validator set that signed the certificate.
    pub set: ValidatorSet,
}

/// The source of a block, which determines whether its timestamp is checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BlockOrigin {
    /// Proposed for the first time. Its timestamp must be within the allowed drift from this node's clock.
    First,
    /// The block is proposed again, with proof that a quorum prevoted for it. Its timestamp is not checked: validators
    /// are locked on this block, so rejecting it as too old would halt the chain.
    Locked,
    /// Certified by a quorum, or stored by this node before a restart. Its timestamp is not checked.
    Synced,
}

/// The result of validating a block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BlockValidity {
    /// The block is valid on top of the parent state.
    Valid,
    /// The block is permanently invalid.
    Invalid,
    /// The block cannot be validated yet, because it depends on data that this node lacks.
    NotYet,
}

/// The chain interface used by consensus.
///
/// Consensus calls one method at a time, except that [`Self::ready`] runs concurrently with the others. A call always
/// runs to completion, unless the [`ConsensusHandle`](crate::ConsensusHandle) is dropped or the engine is
/// [restarted](crate::ConsensusLink::restart).
#[async_trait]
pub trait Chain: Send + Sync + 'static {
    /// Returns the chain ID, which is part of everything that a validator signs.
    fn chain_id(&self) -> Digest;

    /// Runs after a vote is recorded in the signing state in `folder`, and before it is signed. It may block, and runs
    /// concurrently with the other methods. An error prevents the signature and stops consensus.
    fn before_signing(&self, _folder: &std::path::Path) -> Result<(), ChainError> {
        Ok(())
    }

    /// Returns the next height to decide. Called at startup.
    async fn next(&self) -> Result<NextHeightInfo, ChainError>;

    /// Returns the lowest height whose block this node can serve to peers.
    async fn first_height(&self) -> Result<Height, ChainError>;

    /// Waits until `height` should start, because there is something to propose or a heartbeat block is due.
    ///
    /// The future can be dropped at any time, when another validator starts the height or this node stops. The first
    /// height after startup begins without waiting for this method.
    async fn ready(&self, height: Height);

    /// Builds a block for this height on top of the newest one. Consensus stores the block, so the same one is proposed
    /// for this height and round after a restart.
    async fn propose(&self, height: Height, round: Round) -> Result<Block, ChainError>;

    /// Validates a block for the next height. The header's chain ID, height and validator set have already been
    /// checked.
    async fn check(&self, block: &Block, origin: BlockOrigin) -> Result<BlockValidity, ChainError>;

    /// Durably stores an undecided block alongside any others for the same height and round. The node sends its vote
    /// for the block only after this returns.
    async fn keep(&self, height: Height, round: Round, block: &Block) -> Result<(), ChainError>;

    /// Returns the undecided blocks stored for `height`.
    async fn kept(&self, height: Height) -> Result<Vec<StoredProposal>, ChainError>;

    /// Commits a block and its already verified certificate in one durable step. Undecided blocks at this height may
    /// then be discarded.
    async fn decided(&self, block: Block, certificate: Certificate) -> Result<NextHeightInfo, ChainError>;

    /// Returns the decided blocks in `from..=to`, in ascending order without gaps. Returns fewer if the chain is
    /// shorter.
    async fn decided_range(&self, from: Height, to: Height) -> Result<Vec<DecidedBlock>, ChainError>;

    /// Receives a message that `publisher` sent with [`ConsensusLink::broadcast`](crate::ConsensusLink::broadcast). The
    /// message's size is bounded, and the network has verified the publisher's signature. Consensus waits for this
    /// method to return, so the method should only enqueue the message.
    async fn gossiped(&self, publisher: NodeName, message: Bytes);

    /// Reports a validator that signed two conflicting votes of the same kind for one height and round. Either its node
    /// is faulty or its key is in use on two nodes.
    async fn equivocated(&self, validator: PublicKey);
}
