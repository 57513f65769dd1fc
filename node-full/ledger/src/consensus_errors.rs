//! User-facing errors that explain why the validator is not signing or why consensus stopped.

use medproof_basics::{code::Code, error::NodeError};
use medproof_consensus::{Error, SigningError, VotingRole};
use medproof_store::StoreError;

/// Returns the error that explains why a node with a validator key is not voting, if its consensus `role` indicates a
/// problem.
pub fn from_role(role: &VotingRole) -> Option<NodeError> {
    match role {
        VotingRole::LostSigningState => Some(NodeError::new(Code::NodeSigningLost)),
        VotingRole::CopiedSigningState => Some(NodeError::new(Code::NodeSigningCopied)),
        VotingRole::LostBlocks(height) => Some(NodeError::new(Code::NodeSigningBehind).with("height", height.0)),
        VotingRole::LostLog(height) => Some(NodeError::new(Code::NodeSigningLog).with("height", height.0)),
        VotingRole::SpentKey => Some(NodeError::new(Code::NodeSigningSpent)),
        _ => None,
    }
}

/// Converts an error that stopped consensus or prevented its start. Store errors are passed through.
pub fn from_error(error: Error) -> NodeError {
    match &error {
        Error::Signing(SigningError::Spent) => NodeError::new(Code::NodeSigningSpent),
        Error::Signing(SigningError::InUse) => NodeError::new(Code::NodeSigningInUse),
        Error::Signing(SigningError::Contradiction | SigningError::Past) => {
            NodeError::new(Code::NodeSigningContradiction)
        }
        Error::Signing(SigningError::Unreadable(_)) => NodeError::new(Code::NodeSigningUnreadable),
        Error::Signing(SigningError::Foreign) => NodeError::new(Code::NodeSigningForeign),
        Error::Chain(cause) => from_chain_error(cause.as_ref()).unwrap_or_else(|| other(&error)),
        _ => other(&error),
    }
    .with_source(error)
}

fn from_chain_error(cause: &(dyn std::error::Error + Send + Sync + 'static)) -> Option<NodeError> {
    let store = || cause.downcast_ref::<StoreError>().cloned().map(NodeError::from);
    cause.downcast_ref::<NodeError>().cloned().or_else(store)
}

fn other(error: &Error) -> NodeError {
    NodeError::new(Code::NodeConsensus).with("cause", error)
}
