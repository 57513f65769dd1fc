//! User-facing errors that explain why the validator is not signing or why consensus stopped.

use crate::api::{code::Code, fault::Fault};
use medproof_consensus::{Error, Role, SigningError};
use medproof_store::StoreError;

/// Returns the reason why a node with a validator key does not vote in this role.
pub fn of_role(role: &Role) -> Option<Fault> {
    match role {
        Role::LostSigningState => Some(Fault::new(Code::NodeSigningLost)),
        Role::CopiedSigningState => Some(Fault::new(Code::NodeSigningCopied)),
        Role::LostBlocks(height) => Some(Fault::new(Code::NodeSigningBehind).with("height", height.0)),
        Role::LostLog(height) => Some(Fault::new(Code::NodeSigningLog).with("height", height.0)),
        Role::SpentKey => Some(Fault::new(Code::NodeSigningSpent)),
        _ => None,
    }
}

/// Converts an error that stopped consensus or prevented its start. Store errors are passed through.
pub fn of_error(error: Error) -> Fault {
    match &error {
        Error::Signing(SigningError::Spent) => Fault::new(Code::NodeSigningSpent),
        Error::Signing(SigningError::InUse) => Fault::new(Code::NodeSigningInUse),
        Error::Signing(SigningError::Contradiction | SigningError::Past) => Fault::new(Code::NodeSigningContradiction),
        Error::Signing(SigningError::Unreadable(_)) => Fault::new(Code::NodeSigningUnreadable),
        Error::Signing(SigningError::Foreign) => Fault::new(Code::NodeSigningForeign),
        Error::Chain(cause) => of_chain(cause.as_ref()).unwrap_or_else(|| other(&error)),
        _ => other(&error),
    }
    .with_source(error)
}

fn of_chain(cause: &(dyn std::error::Error + Send + Sync + 'static)) -> Option<Fault> {
    let store = || cause.downcast_ref::<StoreError>().cloned().map(Fault::from);
    cause.downcast_ref::<Fault>().cloned().or_else(store)
}

fn other(error: &Error) -> Fault {
    Fault::new(Code::NodeConsensus).with("cause", error)
}
